//! Verdicts on R-CHECK systems: the reference semantics accepts their evidence, and runtime errors are results.

use std::collections::BTreeSet;
use std::convert::Infallible;

use paramcheck_base::limits::Budget;
use paramcheck_checker::{Proof, Status};
use paramcheck_interface::{End, Failure, Fairness, Options, Reason, Unknown};
use paramcheck_rcheck::replayed;
use paramcheck_rcheck::runs::{Run, starved, truth};
use paramcheck_rcheck::semantics::initial::initial_states;
use paramcheck_rcheck::semantics::step::{enabled_instances, steps};
use paramcheck_rcheck::syntax::load;
use paramcheck_rcheck::syntax::model::System;
use paramcheck_rcheck::syntax::parser::Options as Reading;
use paramcheck_reference::graph::Graph;
use paramcheck_test_support::models::rcheck as random;

use crate::suite::support::{Outcome, decide};

fn system(text: &str, as_rcheck: bool) -> Option<System> {
    load(text, Reading { as_rcheck }).system
}

/// The outcomes for the specifications of a system, and for its runtime errors.
struct Decision {
    results: Vec<Outcome>,
    fault: Outcome,
}

fn within(system: &System, fairness: Fairness, max_states: usize) -> Result<Decision, Failure> {
    let options = Options { max_states: Some(max_states), ..Options::default() };
    let mut results = decide(system, fairness, &options, &Budget::unlimited())?;
    assert!(results.iter().all(|result| result.status.is_ok()), "{results:?}");
    let fault = results.split_off(system.specs.len()).remove(1);
    Ok(Decision { results, fault })
}

fn decided(system: &System, fairness: Fairness) -> Decision {
    within(system, fairness, 1_000_000).unwrap()
}

fn word(result: &Outcome) -> &'static str {
    match result.status.as_ref().unwrap() {
        Status::Proved(_) => "holds",
        Status::Violated(_) => "violated",
        Status::Unknown(_) => "unknown",
    }
}

#[test]
fn the_enabled_instances_are_those_that_take_part_in_a_step() {
    let mut faulty = 0;
    let mut partly_enabled = 0;
    let plain = (1..60).map(|seed| (random::Systems::new(seed).text(1), false));
    let sensitive = (1..30).map(|seed| (random::Systems::sensitive(seed), true));
    for (text, as_rcheck) in plain.chain(sensitive) {
        let system = system(&text, as_rcheck).unwrap();
        let Ok(initial) = initial_states(&system, &Budget::unlimited()) else { continue };

        Graph::explore_partly(initial.iter().take(10), 100, |state, each| {
            let enabled = enabled_instances(&system, state);
            let Ok(steps) = steps(&system, state) else {
                assert!(enabled.is_err(), "{state:?}:\n{text}");
                faulty += 1;
                return Ok(());
            };

            let mut acting = BTreeSet::new();
            for step in steps {
                acting.extend(step.message.commands().map(|(instance, _)| instance));
                each((), step.target);
            }
            partly_enabled += usize::from((1..system.instances.len()).contains(&acting.len()));
            assert_eq!(enabled, Ok(acting), "{state:?}:\n{text}");
            Ok::<(), Infallible>(())
        });
    }
    assert!(faulty > 0 && partly_enabled > 50, "{faulty} {partly_enabled}");
}

#[test]
fn evidence_about_random_systems_passes_its_recheck() {
    let mut violated = 0;
    let mut proved = 0;
    let plain = (1..60).map(|seed| (seed, random::Systems::new(seed).text(3), false));
    let sensitive = (1..30).map(|seed| (seed, random::Systems::sensitive(seed), true));
    for (seed, text, as_rcheck) in plain.chain(sensitive) {
        let system = system(&text, as_rcheck).unwrap();
        for fairness in [Fairness::None, Fairness::Weak, Fairness::Strong] {
            let Ok(decision) = within(&system, fairness, 3_000) else { continue };
            for (result, spec) in decision.results.iter().zip(&system.specs) {
                if let Some(trace) = result.violation() {
                    let run = replayed(&system, trace).unwrap();
                    assert_eq!(truth(&system, spec, &run), Ok(Some(false)), "seed {seed}:\n{text}");
                    assert_eq!(
                        starved(&system, paramcheck_checker::temporal_fairness(fairness), &run),
                        Ok(None),
                        "seed {seed}:\n{text}"
                    );
                    assert!(prefixes_agree(&system, &run), "seed {seed}:\n{text}");
                }
                violated += usize::from(word(result) == "violated");
                proved += usize::from(word(result) == "holds");
                let is_fault = word(&decision.fault) == "violated";
                assert!(!is_fault || word(result) != "holds", "seed {seed}:\n{text}");
            }
        }
    }
    assert!(violated > 50 && proved > 50, "{violated} {proved}");
}

/// Whether every truth value that a prefix of `run` determines is also the value on the whole run.
fn prefixes_agree(system: &System, run: &Run) -> bool {
    (0..=run.steps.len()).all(|length| {
        let prefix =
            Run { steps: run.steps[..length].to_vec(), initial: run.initial.clone(), end: End::Open };
        system.specs.iter().all(|spec| match (truth(system, spec, &prefix), truth(system, spec, run)) {
            (Ok(early), Ok(whole)) => early.is_none() || early == whole,
            (_, whole) => whole.is_err(),
        })
    })
}

#[test]
fn a_large_property_of_few_states_is_not_checked_again() {
    let instances: Vec<String> = (0..8).map(|number| format!("A(a{number}, true)")).collect();
    let agent = "agent A local: x : bool init: !x repeat: {true} *! (false)()[x := !x]";
    let specs = "SPEC exists k : A . G (k-x -> F !k-x); SPEC exists k : A . G F k-x";
    let text = format!("{agent} system = {} {specs}", instances.join(" || "));
    let decision = decided(&system(&text, false).unwrap(), Fairness::None);
    assert!(matches!(decision.results[0].status, Ok(Status::Proved(Proof::Explored))));
    // Recurrences are conditions on cycles, and do not enlarge the automaton.
    assert!(matches!(decision.results[1].status, Ok(Status::Proved(Proof::Rechecked))));
}

#[test]
fn an_implication_between_conditions_may_be_vacuous() {
    let specs = "SPEC G (one-n = 1 -> one-n = 0); SPEC G forall k : A . k-n = 1 -> k-n = 2; \
        SPEC G (one-n > 0 -> one-n = 2); SPEC G (one-n = 1 -> false)";
    let decision =
        decided(&one("n : 0..2", "n = 0", "{true} c! (true)()[n := 2 - n]", specs), Fairness::None);
    assert_eq!(
        decision.results.iter().map(|result| result.vacuity.is_some()).collect::<Vec<_>>(),
        [true, true, false, false]
    );
}

fn one(local: &str, init: &str, command: &str, specs: &str) -> System {
    let text = format!(
        "enum channel {{c}}\nmessage-structure: M : 0..1\nagent A local: {local} init: {init}\n\
         receive-guard: false repeat: ( {command} )\nsystem = A(one, true)\n{specs}"
    );
    system(&text, false).unwrap()
}

#[test]
fn nothing_is_proved_of_a_model_with_an_error() {
    let specs = "SPEC F one-n = 1; SPEC G one-n = 0; SPEC G one-n < 5";
    let system = one("n : 0..2", "n = 0", "{true} c! (true)()[n := n + 1]", specs);
    let decision = decided(&system, Fairness::None);
    let words: Vec<_> = decision.results.iter().map(word).collect();
    assert_eq!(words, ["unknown", "violated", "unknown"]);
    assert!(
        matches!(&decision.results[0].status, Ok(Status::Unknown(why)) if why.reason == Reason::RuntimeError)
    );
    let Ok(Status::Violated(found)) = decision.fault.status else { panic!() };
    let message = "`n := 3` is outside the range 0..2, in one".to_owned();
    assert_eq!((found.steps.len(), found.end), (2, End::Fault { message }));
}

#[test]
fn a_proof_about_few_states_is_rechecked() {
    let system = one("n : 0..2", "n = 0", "{true} c! (true)()[n := 2 - n]", "SPEC G F one-n = 2");
    let decision = decided(&system, Fairness::None);
    assert!(matches!(decision.results[0].status, Ok(Status::Proved(Proof::Rechecked))));
    assert_eq!(word(&decision.fault), "holds");
}

#[test]
fn a_proof_counts_the_successors_of_the_states_that_it_searched() {
    let chain = "{n = 0} c! (true)()[n := 1] + {n = 1} c! (true)()[n := 2] + {n = 2} c! (true)()[n := 3]";
    for (spec, states) in [
        ("one-n = 0", 2),
        ("F one-n = 1", 3),
        ("(one-n = 0) W (one-n = 1)", 3),
        ("F <<chan = c>> true", 2),
        ("G F one-n = 3", 4),
    ] {
        let system = one("n : 0..3", "n = 0", chain, &format!("SPEC {spec}"));
        let outcomes = decide(&system, Fairness::None, &Options::default(), &Budget::unlimited()).unwrap();
        assert_eq!((word(&outcomes[0]), outcomes[0].states), ("holds", states), "{spec}");
    }
}

#[test]
fn a_violation_comes_before_a_missing_value_in_any_order() {
    for (first, second) in [(0, 2), (2, 0)] {
        let choice = format!("{{n = 1}} c! (true)()[n := {first}] + {{n = 1}} c! (true)()[n := {second}]");
        let specs = "SPEC G (2 / one-n) != 1; SPEC G (2 / one-n) > 0";
        let decision = decided(&one("n : 0..2", "n = 1", &choice, specs), Fairness::None);
        assert_eq!(decision.results.iter().map(word).collect::<Vec<_>>(), ["violated", "unknown"]);
    }
}

#[test]
fn variables_that_cannot_influence_a_property_are_sliced_away() {
    let command = "{true} c! (true)()[a := !a, b := a <-> !b, d := (a & b) <-> !d]";
    let specs = "SPEC G F one-a; SPEC G F one-b; SPEC G !(one-a & one-b); SPEC F G one-a";
    let system = one("a : bool, b : bool, d : bool", "!a & !b & !d", command, specs);
    for (reduction, states) in [(None, [2, 4]), (Some("none"), [8, 8])] {
        let options = Options { reduction, ..Options::default() };
        let results = decide(&system, Fairness::None, &options, &Budget::unlimited()).unwrap();
        assert_eq!([results[0].states, results[1].states], states);
        // The cycle of `a` alone has two steps.
        assert_eq!([2, 3].map(|spec| results[spec].violation().unwrap().steps.len()), [3, 8]);
    }
}

#[test]
fn limits_are_results() {
    let system =
        one("n : int", "n = 0", "{true} c! (true)()[n := n + 1]", "SPEC G one-n >= 0; SPEC G one-n < 9");
    let decision = within(&system, Fairness::None, 100).unwrap();
    let words: Vec<_> = decision.results.iter().map(word).collect();
    assert_eq!(words, ["unknown", "violated"]);
    assert!(
        matches!(&decision.results[0].status, Ok(Status::Unknown(why)) if *why == Unknown::state_limit(100))
    );
}

#[test]
fn without_initial_states_there_is_no_result() {
    let system = one("n : 0..2", "n = 0 & n = 1", "{true} c! (true)()[]", "SPEC F false");
    assert!(matches!(within(&system, Fairness::None, 100), Err(Failure::Input(_))));
}
