//! The numbers in the output of `check`, `explore` and `instances`, compared with a naive exploration.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_ccs::semantics::explore::{after, with_interpreter};
use paramcheck_ccs::semantics::network::Interpreter;
use paramcheck_ccs::syntax::{Language, load};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support::plain::numbers;
use paramcheck_rewriting_test_support::{errors, plain, system};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::marking::{ErrorCheck, Marking};
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_rewriting_unfolding::unfold::unfold;
use serde_json::{Value, json};

use super::run;

/// Models with several instances of a size, with final states, and with sizes that have no instance.
const MODELS: [&str; 6] = [
    "examples/ring.rs",
    "examples/chains/election.rws",
    "examples/rings/token-ring-generic.rws",
    "examples/philosophers/alt-philo-sym.rws",
    "examples/stars/jury.rws",
    "examples/trees/two-phase-impatient.rws",
];
const MAX_SIZE: usize = 6;

fn read(file: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(file)).unwrap()
}

fn document(call: &[&str]) -> Value {
    serde_json::from_str(&run(&[call, &["--json"]].concat()).output).unwrap()
}

/// Asserts that `found` has every entry of `expected`.
fn assert_includes(found: &Value, expected: &Value, about: &str) {
    for (key, value) in expected.as_object().unwrap() {
        assert_eq!(&found[key], value, "{about}: {key}");
    }
}

/// The state space of an instance as `explore` reports it, and the distance to each error that is reachable.
fn explored(system: &System, net: &Net) -> (Value, Vec<Option<usize>>) {
    let mut markings: Vec<Marking> = Vec::new();
    let plain = plain::explore(net, 20_000, |marking| markings.push(marking.clone())).unwrap();
    let is_deadlock = |marking: &&Marking| {
        let mut components = net.components().iter().zip(marking.iter());
        net.transitions().indices().all(|id| net.fire(id, marking).is_none())
            && !components
                .all(|(component, &state)| system.types[component.component_type].states[state].is_final)
    };
    let distances = errors(system).into_iter().map(|error| {
        let check = ErrorCheck::new(system, net, &error.formula);
        let found = markings.iter().filter(|marking| check.holds(net, marking) == Some(true));
        found.map(|marking| plain.distances[&numbers(marking)]).min()
    });
    let space = json!({
        "states": plain.distances.len().to_string(),
        "transitions": plain.transitions.to_string(),
        "deadlocks": markings.iter().filter(is_deadlock).count().to_string(),
        "depth": plain.distances.values().max(),
        "incomplete": null,
    });
    (space, distances.collect())
}

#[test]
fn state_spaces_and_counterexamples_of_instances() {
    for file in MODELS {
        let system = system(&read(file));
        let max_size = MAX_SIZE.to_string();
        let spaces =
            document(&["explore", file, "--max-size", &max_size, "--reduction", "none", "--limit", "1000"]);
        let all = (1..=MAX_SIZE).flat_map(|size| trees(&system, size));
        let mut violations = vec![None; errors(&system).len()];
        for (tree, found) in all.zip_eq(spaces["state_spaces"].as_array().unwrap()) {
            let term = print_term(&system, &tree);
            let (space, distances) = explored(&system, &unfold(&system, &tree));
            assert_includes(&found["scope"], &json!({ "instance": term, "size": tree.size() }), file);
            assert_includes(found, &space, &format!("{file}, {term}"));
            for (first, distance) in violations.iter_mut().zip(distances) {
                *first = first.or(distance.map(|steps| (tree.size(), steps)));
            }
        }
        let checked = document(&[file, "--max-size", &max_size, "--reduction", "none"]);
        for ((error, first), found) in
            errors(&system).iter().zip(violations).zip(checked["results"].as_array().unwrap())
        {
            let verdict = if first.is_some() { "violated" } else { "proved" };
            assert_includes(found, &json!({ "property": error.name, "verdict": verdict }), file);
            let size = found["scope"]["size"].as_u64().map(|size| size as usize);
            assert_eq!(
                size.zip(found["trace"]["steps"].as_array().map(Vec::len)),
                first,
                "{file}, {}",
                error.name
            );
        }
    }
}

#[test]
fn counts_of_instances() {
    for file in MODELS {
        let system = system(&read(file));
        let document = document(&["instances", file, "--max-size", &MAX_SIZE.to_string(), "--limit", "1000"]);
        let [counts, listed] =
            ["counts", "listed"].map(|key| document["instances"][0][key].as_array().unwrap());
        let mut listed = listed.iter();
        for size in 1..=MAX_SIZE {
            for tree in trees(&system, size) {
                let net = unfold(&system, &tree);
                let places: usize = net.components().iter().map(|component| component.state_count).sum();
                let found = listed.next().unwrap();
                assert_includes(
                    found,
                    &json!({ "instance": print_term(&system, &tree), "size": size }),
                    file,
                );
                let expected = json!({ "places": places, "transitions": net.transitions().len() });
                assert_eq!(found["details"][0]["value"], expected, "{file}, size {size}");
            }
            let expected = json!({ "size": size, "instances": trees(&system, size).count().to_string() });
            assert_includes(&counts[size - 1], &expected, file);
        }
        assert_eq!(listed.next(), None, "{file}");
    }
}

/// The state space of a process as `explore` reports it.
fn state_space(interpreter: &mut Interpreter<'_>) -> Value {
    let mut pending = vec![interpreter.initial()];
    let mut known = BTreeSet::from_iter(pending.clone());
    let mut transitions = BTreeSet::new();
    let mut deadlocks = 0;
    while let Some(state) = pending.pop() {
        let steps = interpreter.steps(&state).unwrap();
        deadlocks += usize::from(steps.is_empty() && !interpreter.is_terminated(&state));
        for step in steps {
            let next = after(&state, &step);
            transitions.insert((state.clone(), step.label, next.clone()));
            if known.insert(next.clone()) {
                pending.push(next);
            }
        }
    }
    let [states, transitions, deadlocks] =
        [known.len(), transitions.len(), deadlocks].map(|count| count.to_string());
    json!({ "states": states, "transitions": transitions, "deadlocks": deadlocks, "incomplete": null })
}

#[test]
fn state_spaces_of_processes() {
    for file in [
        "examples/ccs/2pc.ccs",
        "examples/ccs/2pc-unrestricted.ccs",
        "examples/ccs/flags-only.ccs",
        "examples/ccs/peterson.ccs",
        "examples/chor/news.chor",
        "examples/chor/repair.chor",
    ] {
        let language = Language::of_extension(file.rsplit('.').next().unwrap()).unwrap();
        let process = load(&read(file), language).system.unwrap();
        let expected = with_interpreter(&process, &Budget::unlimited(), state_space).unwrap();
        assert_includes(&document(&["explore", file])["state_spaces"][0], &expected, file);
    }
}
