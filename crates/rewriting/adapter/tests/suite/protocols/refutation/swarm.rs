//! Every counterexample from a random run is still one after shrinking, and the runs find the bugs of small instances.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Kind, Model, Options, Verdict};
use paramcheck_rewriting_strategy::table::method_names;
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_test_support::{Context, random};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, is_fresh, seeds};

use super::harness::Case;
use super::oracles::{Search, replays};
use super::provers::decide;
use super::{generate, valid};
use crate::suite::protocols::sized;

/// The work of the random runs on one model.
const WORK: u64 = 60;

const SEARCH: Search = Search { sizes: 1..=3, max_states: 500, work: 2_000 };

/// Returns the names of the properties that a finite run can violate.
fn names(model: &dyn Model) -> Vec<String> {
    let properties =
        model.properties().iter().filter(|property| matches!(property.kind, Kind::Error | Kind::Invariant));
    properties.map(|property| property.name.clone()).collect()
}

/// Returns the properties that a check with these `options` finds violated. Each counterexample must replay.
fn violated(
    case: &Case,
    model: &mut dyn Model,
    names: &[&str],
    options: &Options<'_>,
    work: u64,
) -> BTreeSet<String> {
    let mut violated = BTreeSet::new();
    // An instance may lack an initial state.
    for result in decide(model, names, options, &Budget::unlimited().with_work(work)).unwrap_or_default() {
        if let Some(trace) = result.trace() {
            replays(case, &result.property.name, trace);
            violated.insert(result.property.name);
        }
    }
    violated
}

/// Compares the swarm, and `--simulate`, with an exhaustive search of the smallest instances.
fn compare(cases: Vec<Case>) {
    let others =
        method_names().into_iter().filter(|name| name != "swarm" && name != "swarm/random").join(",");
    let alone = Options { skip: Some(&others), ..Options::default() };
    let simulation = Options { simulate: Some(10), max_steps: Some(40), ..Options::default() };

    let mut known = 0;
    let mut found = 0;
    let mut simulated = 0;
    for case in &cases {
        let _context = Context(case.seed, &case.text);
        let mut model = case.model();
        let names = names(&*model);
        let names = names.iter().map(String::as_str).collect_vec();

        let expected = SEARCH.each_size(case, &names);
        known += expected.len();
        found += violated(case, &mut *model, &names, &alone, WORK).intersection(&expected).count();
        if let Ok(mut instances) = sized(&*model, 3..=3) {
            simulated += violated(case, &mut *instances, &names, &simulation, 2_000).len();
        }
    }

    let fixed = cases.iter().filter(|case| !is_fresh(case.seed)).count();
    assert_enough!(known >= fixed / 2, "only {known} violations");
    assert_enough!(4 * found >= 3 * known, "the swarm finds {found} of {known} violations");
    assert_enough!(4 * simulated >= known, "simulation finds {simulated} of {known} violations");
}

#[test]
fn random_runs_of_the_whole_language() {
    compare(valid(generate(seeds(30, 500), |seed| random::protocol::text(seed, Fragment::Whole))));
}

#[test]
fn random_runs_with_numbers_and_collections() {
    compare(valid(generate(seeds(20, 300), random::unbounded::small_text)));
}

#[test]
fn random_runs_with_locks() {
    compare(valid(generate(seeds(20, 200), random::locks::text)));
}

#[test]
#[ignore = "it takes about a minute"]
fn slow_nine_of_ten_runs_find_a_bug_behind_a_capacity() {
    let bugs = [
        ("credit-line.rws", "local_deadlock"),
        ("event-channel.rws", "local_deadlock"),
        ("mailbox.rws", "deadlock"),
        ("mesh.rws", "local_deadlock"),
        ("sequence-window.rws", "deadlock"),
        ("starved-pool.rws", "local_deadlock"),
        ("thread-pool.rws", "deadlock"),
        ("yards.rws", "deadlock"),
    ];

    let mut missed = Vec::new();
    for ((file, property), seed) in bugs.into_iter().cartesian_product(1..=5) {
        let text = corpus::read_case(&format!("rewriting/capacities/{file}")).text;
        let text = text.replace("const BUG = 0;", "const BUG = 1;").replace("const K = 2;", "const K = 8;");

        let options = Options { seed, ..Options::default() };
        let results =
            decide(&mut *Case { seed, text }.model(), &[property], &options, &Budget::unlimited()).unwrap();
        if results[0].verdict() != Verdict::Violated {
            missed.push((file, seed));
        }
    }
    assert!(10 * missed.len() <= 5 * bugs.len(), "{missed:?}");
}
