//! Uniform invariants: the engine restarts with them when the smallest invariants do not generalize.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::{Direct, Outcome};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::outcome::NoExplorer;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_certificate::check::check;
use paramcheck_rewriting_test_support::case;

/// Without the restart, this proof takes millions of joins and lists over 500 configurations.
#[test]
fn an_election_in_a_tree_has_a_small_proof() {
    let system = case("invariants/slow-election.rws");
    let budget = Budget::unlimited();
    let error = system.error_named("critical").unwrap();
    let engine = Direct::new(&system).with_effort(100_000);
    let outcome = engine.decide(&error, &InvariantChoice::default(), &mut NoExplorer, &budget);
    let Outcome::Proved { invariants, evidence, .. } = outcome else { panic!("{outcome:?}") };
    assert_eq!(invariants, [InvariantKind::MUTEX]);
    assert!(evidence.proof.configurations.len() < 250, "{}", evidence.proof.configurations.len());
    assert_eq!(check(&system, &error, &evidence, &budget), Ok(()));
}
