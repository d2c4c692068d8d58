//! Tests on random systems that adding history to components does not change behavior.

use std::collections::BTreeMap;

use paramcheck_explicit::result::Limits;
use paramcheck_rewriting_engine::nets::system::search::{Reduction, Until, explore_net};
use paramcheck_rewriting_instance::enumerate::trees;
use paramcheck_rewriting_instance::unfold::unfold;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::history::{History, with_history};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Budget;

use super::support::scale::assert_enough;
use super::support::{errors, random, seeds};

/// The maximum size of the instances that are compared.
const SIZES: usize = 4;
/// Systems with more instances of one size are skipped.
const MAX_INSTANCES: usize = 40;

/// Counts the instances by size and by the length of a shortest trace to the error. Returns `None` if a size
/// has too many instances. A sample would not do, because history changes the order of enumeration.
fn distances(system: &System, error: &NamedError) -> Option<BTreeMap<(usize, Option<usize>), usize>> {
    let mut counted = BTreeMap::new();
    for size in 1..=SIZES {
        let all: Vec<_> = trees(system, size).take(MAX_INSTANCES + 1).collect();
        if all.len() > MAX_INSTANCES {
            return None;
        }
        for tree in all {
            let net = unfold(system, &tree);
            let unlimited = Budget::unlimited();
            let mut found = explore_net(
                system,
                &net,
                &[&error.formula],
                Reduction::default(),
                &Limits { max_states: 100_000, ..Limits::new(&unlimited) },
                Until::Reached,
            );
            let steps = found.errors.remove(0).trace.map(|trace| trace.steps.len());
            *counted.entry((size, steps)).or_default() += 1;
        }
    }
    Some(counted)
}

#[test]
fn history_preserves_behavior() {
    let mut compared = 0;
    for (seed, text, system) in random::mixed(seeds(40, 400)) {
        for error in errors(&system).iter().take(2) {
            let Some(before) = distances(&system, error) else { continue };
            for (component, definition) in system.types.enumerate() {
                for state in definition.states.indices() {
                    for history in [History::Visited(state), History::CameBy(state)] {
                        let Some(after) = with_history(&system, error, component, history) else { continue };
                        let found = distances(&after.system, &after.error);
                        assert_eq!(
                            found.as_ref(),
                            Some(&before),
                            "seed {seed}, {history:?}, {}\n{text}",
                            error.name
                        );
                        compared += 1;
                    }
                }
            }
        }
    }
    assert_enough!(compared > 100, "{compared}");
}
