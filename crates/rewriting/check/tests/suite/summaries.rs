//! Proofs about quantified interactions: known results, a reference implementation that enumerates every
//! choice, exploration, and forged certificates. [`support::scale`] sets the number of random systems.

mod forged;
mod reference;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::{Direct, Outcome};
use paramcheck_rewriting_automata::summary::Plan;
use paramcheck_rewriting_certificate::check::check;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_strategy::{InvariantChoice, Status, Tuning};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::support;
use super::support::nets::decide;
use super::support::{NoExplorer, oracle, random};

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

/// `decide` itself rechecks certificates and replays traces.
#[test]
fn verdicts_agree_with_exploration() {
    let mut proved = 0;
    let mut violated = 0;
    let mut unknown = 0;
    let texts =
        seeds(20, 20).map(|seed| (format!("seed {seed}"), random::quantified_interaction::system(seed).0));
    let past = corpus::regressions("summaries").into_iter().map(|model| (model.name, model.text));
    for (label, text) in texts.chain(past) {
        let system = support::system(&text);
        for error in support::errors(&system) {
            let budget = Budget::unlimited().with_work(10_000);
            let verdict = decide(&system, &error, &Tuning { max_states: 2_000, budget, ..Tuning::default() });
            match verdict.unwrap_or_else(|bug| panic!("{label}, {}: {bug:?}\n{text}", error.name)).status {
                Status::Proved(_) => {
                    assert!(
                        !is_reached(&system, &error),
                        "{label}, {}: proved, but reached\n{text}",
                        error.name
                    );
                    proved += 1;
                }
                Status::Violated(_) => violated += 1,
                Status::Unknown(_) => unknown += 1,
            }
        }
    }
    assert_enough!(
        proved.min(violated) > 10 + 2 * unknown,
        "{proved} proved, {violated} violated, {unknown} unknown"
    );
}
