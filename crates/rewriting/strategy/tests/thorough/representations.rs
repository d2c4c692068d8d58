//! A flat instance and an interned one have the same states, verdicts and shortest counterexamples.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::result::Limits;
use paramcheck_rewriting_protocol::instance::{Instance, Representation, State, signature};
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_protocol::property::{Definitions, Goal, Violation};
use paramcheck_rewriting_search::safety::search;
use paramcheck_rewriting_search::subject::obligations;
use paramcheck_rewriting_search::system::Searchable;
use paramcheck_rewriting_search::temporal::check;
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_successors::interpreted::Interpreted;
use paramcheck_rewriting_successors::nets::system::search::Reduction;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_syntax::parser::parse;
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_test_support::{Context, nets, random};
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, every, seeds};

const MAX_STATES: usize = 1_000;

/// The work for the flat instance, in budget checks.
const MAX_WORK: u64 = 300;

/// The results of the searches of one instance.
#[derive(Debug, PartialEq, Eq)]
struct Summary {
    states: usize,
    deadlocks: u64,
    faulty: u64,
    /// The verdict on each property, with the length of its counterexample if that is a shortest one.
    verdicts: Vec<String>,
}

/// Checks that the text of each variable in `state` determines its slots.
fn reads_back(instance: &Instance<'_>, state: &State) {
    for entry in instance.entries() {
        let text = instance.entry_value(entry, state);
        assert_eq!(
            instance.entry_named(entry, &text),
            Some(instance.entry_slots(entry).map(|slot| state[slot]).collect()),
            "{text}"
        );
    }
}

/// Returns `None` if a limit is reached.
fn summary(
    instance: &Instance<'_>,
    system: &dyn Searchable,
    goals: &[Goal],
    budget: &Budget,
) -> Option<Summary> {
    let all = search(
        instance,
        system,
        &[],
        Reduction::None,
        &Limits { max_states: MAX_STATES, ..Limits::new(budget) },
    );
    if all.incomplete.is_some() {
        return None;
    }

    let limits = &Limits::new(budget);
    let mut verdicts = Vec::new();
    for goal in goals {
        let status = match goal {
            Goal::Safety(violation) => search(instance, system, &[violation], Reduction::None, limits)
                .found
                .remove(0)
                .unwrap()
                .try_map(|run| {
                    reads_back(instance, run.last());
                    Ok(run.steps.len())
                }),
            Goal::Temporal(temporal) => {
                let assumption = instance.protocol.fairness.clone();
                let required = obligations(instance, temporal).ok()?.ok()?;
                check(instance, system, &required, &assumption, limits).status.unwrap().try_map(|_| Ok(0))
            }
        };
        verdicts.push(match status.unwrap() {
            Status::Proved(()) => "proved".to_owned(),
            Status::Violated(steps) => format!("violated in {steps}"),
            Status::Unknown(why) => why.text,
        });
    }
    budget.check().ok()?;
    Some(Summary { states: all.states, deadlocks: all.deadlocks, faulty: all.faulty, verdicts })
}

/// Compares two small instances, and returns the features of those that were small enough.
fn compare(text: &str) -> BTreeSet<&'static str> {
    let mut features = BTreeSet::new();
    let Some(protocol) = &lower::load(text).protocol else { return features };
    let declared = Definitions { protocol }.declared(&parse(text).model);
    let open = protocol.value_sorts.open.clone().map(|open| Goal::Safety(Violation::Condition(open)));
    let goals =
        open.iter().cloned().chain(declared.into_iter().map(|definition| definition.goal)).collect_vec();
    let signature = &signature(protocol, goals.iter().flat_map(Goal::conditions));

    // A name with few values is not narrowed, so one bound must be large.
    let system = &*protocol.architecture;
    let written = system.without_bounds();
    let smallest = (0..=4).filter_map(|size| nets(&written, size).next()).take(2).collect_vec();
    for (own, bound) in smallest.iter().cycle().zip([5, 2]) {
        let net = &unfold(system, &system.with_bounds(own.tree().clone(), &system.bounds_from(bound)));
        let budget = &Budget::unlimited().with_work(MAX_WORK);
        let Ok(flat) = &Instance::new(protocol, net, signature, budget) else { continue };
        let Ok(ground) = &ProtocolSystem::new(flat, MAX_STATES, budget) else { continue };
        let Some(expected) = summary(flat, ground, &goals, budget) else { continue };

        let budget = &Budget::unlimited().with_work(30 * MAX_WORK);
        let interned =
            &Instance::represented(protocol, net, signature, Representation::interned(), budget).unwrap();
        let found = Interpreted::new(interned, usize::MAX, budget)
            .ok()
            .and_then(|it| summary(interned, &it, &goals, budget));
        if budget.check().is_err() {
            continue;
        }
        assert_eq!(found.as_ref(), Some(&expected), "with the bound {bound}");

        features.insert("compared");
        features.extend((interned.table_bytes() > 0).then_some("tables"));
        features.extend((expected.faulty > 0).then_some("runtime errors"));
        features.extend((open.is_some() && expected.verdicts[0] != "proved").then_some("cut runs"));
    }
    features
}

#[test]
fn both_representations_agree_on_random_models() {
    let generators: [fn(u64) -> String; 9] = [
        random::arithmetic::text,
        random::unbounded::small_text,
        random::unbounded::text,
        random::optional::small_text,
        random::messages::small_text,
        random::idioms::text,
        random::blocks::text,
        |seed| random::queues::with_abstraction(seed)[0].clone(),
        |seed| random::protocol::text(seed, Fragment::Notation),
    ];
    let mut features = Vec::new();
    for (seed, generate) in seeds(30, 250).cartesian_product(generators) {
        let text = generate(seed);
        let _context = Context(seed, &text);
        features.extend(compare(&text));
    }

    let counts = features.into_iter().counts();
    assert_enough!(counts.len() == 4 && counts.values().all(|count| *count >= 10), "{counts:?}");
}

#[test]
fn both_representations_agree_on_the_corpus() {
    let folders = ["examples", "tests/cases/rewriting"].map(corpus::folders).concat();
    let mut entries = folders
        .iter()
        .filter(|folder| !folder.ends_with("limits"))
        .flat_map(|folder| corpus::entries(folder))
        .collect_vec();
    entries.retain(|entry| {
        entry.case.position == 0 && entry.source.name.ends_with(".rws") && entry.source.text.contains("var ")
    });

    let mut compared = 0;
    for entry in every(10, 1, entries) {
        let _context = Context(0, &entry.source.name);
        compared += usize::from(!compare(&entry.source.text).is_empty());
    }
    assert_enough!(compared >= 20, "{compared}");
}
