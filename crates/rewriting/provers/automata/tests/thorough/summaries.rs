//! Proofs about quantified interactions: known results, a reference implementation that enumerates every
//! choice, and forged certificates. [`paramcheck_test_support::scale`] sets the number of random systems.

mod forged;
mod reference;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::{Direct, Outcome};
use paramcheck_rewriting_automata::outcome::NoExplorer;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_automata::summary::Plan;
use paramcheck_rewriting_certificate::check::check;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::oracle;

/// The outcome of the direct engine. Asserts that the checker accepts any proof.
fn outcome(system: &System, error: &NamedError, choice: &InvariantChoice, budget: &Budget) -> Outcome {
    let outcome = Direct::new(system).decide(error, choice, &mut NoExplorer, budget);
    if let Outcome::Proved { evidence, .. } = &outcome {
        assert_eq!(check(system, error, evidence, &Budget::unlimited()), Ok(()), "{}", error.name);
    }
    outcome
}

fn proof(system: &System, error: &str, choice: &InvariantChoice) -> Option<Certificate> {
    match outcome(system, &system.error_named(error).expect("it is defined"), choice, &Budget::unlimited()) {
        Outcome::Proved { evidence, .. } => Some(*evidence),
        _ => None,
    }
}

fn is_reached(system: &System, error: &NamedError) -> bool {
    oracle::search(system, &error.formula, 5, 5_000).reached().is_some()
}

#[test]
fn traps_and_mutexes_prove_what_they_are_known_to() {
    let mut compared = 0;
    for (model, error, entry) in support::expected("quantified") {
        let system = support::case(&model);
        for kinds in ["trap", "mutex", "trap+mutex"] {
            let Some(suffices) = entry.notes["alone"][kinds].as_bool() else { continue };
            let choice = InvariantChoice::only(kinds.split('+').map(|kind| kind.parse().expect("a kind")));
            assert_eq!(proof(&system, &error, &choice).is_some(), suffices, "{model} {error} by {kinds}");
            compared += 1;
        }
    }
    assert!(compared > 250, "{compared}");
}

/// Summaries are only computed if there is a plan.
#[test]
fn models_without_quantified_interactions_pay_for_none() {
    for (model, has_plan) in
        [("table1/star.rws", false), ("quantified/mutex-scan.rws", false), ("quantified/mesi.rws", true)]
    {
        let system = support::case(model);
        assert_eq!(Plan::new(&system, &Budget::unlimited()).expect("no limit").is_some(), has_plan);
    }
}
