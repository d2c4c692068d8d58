//! A search by novelty that ends has the states and the verdicts of breadth-first search, however often it is interrupted.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_checker::Status;
use paramcheck_explicit::novelty::NoveltySearch;
use paramcheck_explicit::result::{Limits, Traversal};
use paramcheck_interface::Reason;
use paramcheck_rewriting_protocol::instance::{Instance, Representation, signature};
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_protocol::model::build::truth;
use paramcheck_rewriting_protocol::property::Violation;
use paramcheck_rewriting_search::safety::{Found, Searched, search};
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_search::system::Searchable;
use paramcheck_rewriting_successors::interpreted::Interpreted;
use paramcheck_rewriting_successors::nets::system::search::Reduction;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_test_support::Context;
use paramcheck_rewriting_test_support::random::protocol::{Fragment, protocol};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::scale::{assert_enough, seeds};

const MAX_STATES: usize = 1_500;

/// The facts about an exhaustive search that do not depend on its order.
#[derive(Debug, PartialEq)]
struct Summary {
    states: usize,
    transitions: u64,
    deadlocks: u64,
    faulty: u64,
    is_violated: Vec<Option<bool>>,
}

fn summary(searched: &Searched) -> Summary {
    let mut is_violated = Vec::new();
    for found in &searched.found {
        is_violated.push(match found.as_ref().unwrap() {
            Status::Proved(()) => Some(false),
            Status::Violated(_) => Some(true),
            Status::Unknown(_) => None,
        });
    }
    let Searched { states, transitions, deadlocks, faulty, .. } = *searched;
    Summary { states, transitions, deadlocks, faulty, is_violated }
}

/// Compares the two orders. Returns the number of interruptions, unless the instance is too large.
fn compare(
    instance: &Instance<'_>,
    system: &dyn Searchable,
    reduction: Reduction,
    seed: u64,
) -> Option<usize> {
    // A condition that never holds keeps the searches going.
    let errors = instance.protocol.properties.iter().map(|property| property.error.clone());
    let errors = errors.chain([instance.protocol.deadlock(), truth(false)]);
    let violations = errors.map(Violation::Condition).chain([Violation::Fault]).collect_vec();
    let violations = &violations.iter().collect_vec();

    let unlimited = &Budget::unlimited();
    let limits = Limits { max_states: MAX_STATES, ..Limits::new(unlimited) };
    let expected = search(instance, system, violations, reduction, &limits);
    if expected.incomplete.is_some() {
        return None;
    }

    let progress = &NoveltySearch::new(seed);
    for interruptions in 0.. {
        let budget = &unlimited.with_work(3 + interruptions as u64);
        let limits = Limits { traversal: Traversal::Resumed(progress), budget, ..limits };
        let found = search(instance, system, violations, reduction, &limits);
        let is_paused =
            |status: &Found| matches!(status, Ok(Status::Unknown(why)) if why.reason == Reason::WorkLimit);
        if !found.found.iter().any(is_paused) {
            assert_eq!(summary(&found), summary(&expected), "{reduction:?}");
            return Some(interruptions);
        }
    }
    unreachable!("the work grows")
}

#[test]
fn a_search_by_novelty_that_ends_has_the_states_of_breadth_first_search() {
    let mut interrupted = [0; 3];
    for seed in seeds(80, 600) {
        let fragment = [Fragment::Finite, Fragment::Whole, Fragment::Notation][seed as usize % 3];
        let (text, protocol) = &protocol(seed, fragment);
        let _context = Context(seed, text);
        let budget = &Budget::unlimited();
        let signature = &signature(protocol, protocol.properties.iter().map(|property| &property.error));

        for tree in (2..=6).flat_map(|size| trees(&protocol.architecture, size).take(1)).take(2) {
            let net = &unfold(&protocol.architecture, &tree);
            let Ok(flat) = &Instance::new(protocol, net, signature, budget) else { continue };
            let Ok(system) = &ProtocolSystem::new(flat, MAX_STATES, budget) else { continue };
            let mut counts =
                [Reduction::None, Reduction::Symmetry].map(|it| compare(flat, system, it, seed)).to_vec();

            if let Ok(interned) =
                &Instance::represented(protocol, net, signature, Representation::interned(), budget)
                && let Ok(system) = &Interpreted::new(interned, MAX_STATES, budget)
            {
                counts.push(compare(interned, system, Reduction::None, seed));
            }
            for (total, count) in interrupted.iter_mut().zip(counts) {
                *total += usize::from(count > Some(0));
            }
        }
    }
    assert_enough!(interrupted.iter().all(|count| *count >= 10), "{interrupted:?}");
}

#[test]
fn a_search_by_novelty_gives_up_on_many_large_initial_states() {
    // The set makes the instance interned. It has a million initial states, which would fill almost a gigabyte.
    let text = "component P { var x: bool = false; } system many P;
        var free[0..19]: bool = any; var fixed[0..99]: bool = false; var seen: set of nat = {};
        action see(p: P, n: nat) when n < 3 & free[0] & fixed[0] { seen += n; p.x := true; }";
    let protocol = &lower::load(text).protocol.unwrap();
    let ideal_errors = &BTreeMap::new();
    let subject =
        Subject { protocol, trivial: None, properties: &[], goals: &[], ideal_errors, fairness: None };
    let tree = (1..=4).find_map(|size| trees(&protocol.architecture, size).next()).unwrap();
    let net = &unfold(&protocol.architecture, &tree);

    let budget = &Budget::unlimited();
    let limits = &Limits { traversal: Traversal::Novelty { seed: 0 }, ..Limits::new(budget) };
    let limit = subject.intern(net, limits).unwrap().err();
    assert_eq!(limit.map(|why| why.reason), Some(Reason::StateLimit));
}
