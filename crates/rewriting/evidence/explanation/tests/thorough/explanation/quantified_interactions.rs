//! Explanations of proofs with quantified interactions are true in every reachable marking, and exclude the
//! errors.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::{Direct, Outcome};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::outcome::NoExplorer;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_strategy::InvariantChoice;
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::random;
use paramcheck_test_support::scale::{assert_enough, every, seeds};

use super::{Proved, assert_excludes, assert_true, of_proof};

/// Explains and checks the proofs of a system that need no lemmas. Returns the number of invariants that were
/// evaluated.
fn evaluated(system: &System, what: &str) -> usize {
    let choice = InvariantChoice::only([InvariantKind::TRAP, InvariantKind::MUTEX, InvariantKind::Parity]);
    let proofs = support::errors(system).into_iter().filter_map(|error| {
        let budget = Budget::unlimited().with_work(3_000);
        let Outcome::Proved { invariants, .. } =
            Direct::new(system).decide(&error, &choice, &mut NoExplorer, &budget)
        else {
            return None;
        };
        let explained = of_proof(system, &error, &Proved { invariants, ..Proved::default() })?;
        assert_excludes(system, &error, &explained, what);
        Some(assert_true(system, &explained, what))
    });
    proofs.sum()
}

#[test]
fn invariants_of_classic_systems_hold() {
    for name in
        every(3, 1, ["bakery", "mesi", "named-borrowed", "clusters", "parity-flip", "herd", "tree-wave"])
    {
        assert!(evaluated(&support::case(&format!("quantified/{name}.rws")), name) > 0, "{name}");
    }
}

#[test]
fn invariants_of_random_systems_hold() {
    // Few systems have a proof that needs invariants.
    let systems = seeds(12, 8).map(random::quantified_interaction::system);
    let sets: usize = systems.map(|(text, system)| evaluated(&system, &text)).sum();
    assert_enough!(sets > 10, "{sets} sets");
}
