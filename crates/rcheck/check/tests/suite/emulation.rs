//! R-CHECK: compares sequential programs with the engine, and checks a system that needs symmetry reduction.

use paramcheck_backends::backend;
use paramcheck_backends::backend::Counterexample;
use paramcheck_base::limits::Budget;
use paramcheck_checker::Status;
use paramcheck_interface::Options;
use paramcheck_rcheck_check::verdict::{Foreign, Goal, Outcome, count, decide, started};
use paramcheck_rcheck_model::model::System;
use paramcheck_temporal::system::Fairness;
use paramcheck_test_support::dialogue::{Function, search};
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{assert_enough, seeds};

use crate::suite::support::random;

const FAIRNESS: [Fairness; 3] = [Fairness::None, Fairness::Weak, Fairness::Strong];

fn system(text: &str) -> System {
    loaded(text, false)
}

fn loaded(text: &str, as_rcheck: bool) -> System {
    let loaded = paramcheck_rcheck_model::load(text, paramcheck_rcheck_model::parser::Options { as_rcheck });
    loaded.system.unwrap_or_else(|| panic!("{text}\n{:#?}", loaded.diagnostics))
}

fn case(name: &str) -> String {
    std::fs::read_to_string(root().join(format!("tests/cases/rcheck/{name}.rcp"))).unwrap()
}

fn limited(max_states: usize) -> Options<'static> {
    Options { max_states: Some(max_states), ..Options::default() }
}

fn has_at_most(system: &System, max_states: usize) -> bool {
    count(system, &limited(max_states), &Budget::unlimited())
        .is_ok_and(|counted| counted.incomplete.is_none())
}

/// All goals of a system: runtime errors, deadlock, then its properties.
fn goals(system: &System, fairness: Fairness) -> Vec<Goal> {
    let specs = (0..system.specs.len()).map(|position| Goal::Spec(position, fairness));
    [Goal::Fault, Goal::Deadlock].into_iter().chain(specs).collect()
}

fn own(system: &System, fairness: Fairness) -> Vec<Outcome> {
    decide(system, &goals(system, fairness), &limited(10_000), &Budget::unlimited()).unwrap()
}

fn foreign(system: &System, fairness: Fairness, backend: &Function<'_>) -> Vec<Outcome> {
    let verifier = &backend.verifier();
    let budget = &Budget::unlimited();
    let engine = started(system, &Options::default(), budget).unwrap();
    Foreign { verifier, name: "model", system, engine, budget }.decide(&goals(system, fairness)).collect()
}

fn verdict(outcome: &Outcome) -> Option<bool> {
    holds(outcome.status.as_ref().unwrap())
}

fn holds<P, V, U>(status: &Status<P, V, U>) -> Option<bool> {
    (!matches!(status, Status::Unknown(_))).then_some(matches!(status, Status::Proved(_)))
}

#[test]
fn programs_agree_with_the_engine() {
    let names = ["broadcast", "counter", "fair", "labels", "library", "mobile", "multicast", "quantifiers"];
    let texts = names.iter().map(|name| case(&format!("models/{name}"))).chain([case("bad/range")]);
    let known = texts.flat_map(|text| FAIRNESS.map(|fairness| (text.clone(), fairness)));
    let random = seeds(60, 60).map(|seed| (random::Systems::new(seed).text(4), FAIRNESS[seed as usize % 3]));
    assert_programs_agree(known.chain(random), false);
}

#[test]
fn programs_agree_with_the_engine_as_rcheck() {
    let random = seeds(50, 50).map(|seed| (random::Systems::sensitive(seed), FAIRNESS[seed as usize % 3]));
    assert_programs_agree(random, true);
}

fn assert_programs_agree(cases: impl Iterator<Item = (String, Fairness)>, as_rcheck: bool) {
    let mut verdicts = [0, 0];
    let mut faults = 0;
    for (text, fairness) in cases {
        let system = loaded(&text, as_rcheck);
        if !has_at_most(&system, 60) {
            continue;
        }
        let ours: Vec<_> = own(&system, fairness).iter().map(verdict).collect();
        let is_faulty = ours[0] == Some(false);
        faults += usize::from(is_faulty);
        for (at, reply) in
            foreign(&system, fairness, &Function(&|program, _| search(program))).iter().enumerate()
        {
            let theirs = reply.status.as_ref().unwrap();
            // Searches differ in which violations they find before a runtime error.
            if is_faulty && at >= 2 {
                assert!(holds(theirs) != Some(true) && ours[at] != Some(true), "{text}");
                continue;
            }
            // A property that observes a send guard with a division cannot be translated.
            if matches!(theirs, Status::Unknown(why) if why.text.ends_with("may cause a runtime error")) {
                continue;
            }
            assert_eq!(holds(theirs), ours[at], "{text}\n{at}, {fairness:?}: {theirs:?}");
            verdicts[usize::from(ours[at] == Some(true))] += usize::from(at > 0);
        }
    }
    // With `as_rcheck` only a division by zero is a fault.
    let least_faults = if as_rcheck { 1 } else { 3 };
    assert_enough!(verdicts[0] > 50 && verdicts[1] > 50 && faults >= least_faults, "{verdicts:?}, {faults}");
}

#[test]
fn exactly_the_verdicts_that_change_as_rcheck_have_a_warning() {
    let mut counts = [0, 0];
    for text in seeds(60, 60).map(random::Systems::sensitive) {
        let systems = [false, true].map(|as_rcheck| loaded(&text, as_rcheck));
        if !has_at_most(&systems[0], 100) || !has_at_most(&systems[1], 100) {
            continue;
        }
        let [ours, theirs] = systems.each_ref().map(|system| own(system, Fairness::None));
        assert!(theirs.iter().all(|outcome| outcome.warning.is_none()), "{text}");
        if verdict(&ours[0]) == Some(false) {
            let is_warned = ours.iter().any(|outcome| outcome.warning.is_some());
            assert!(verdict(&theirs[0]) == Some(false) || is_warned, "{text}");
            continue;
        }
        for ((spec, outcome), other) in systems[0].specs.iter().zip(&ours[2..]).zip(&theirs[2..]) {
            let (Some(own), Some(other)) = (verdict(outcome), verdict(other)) else { continue };
            let is_warned =
                outcome.warning.as_ref().is_some_and(|warning| warning.labels[0].span == spec.span);
            assert_eq!(is_warned, own != other, "{}: {text}", spec.name());
            counts[usize::from(is_warned)] += 1;
        }
    }
    assert_enough!(counts[0] > 50 && counts[1] > 5, "{counts:?}");
}

#[test]
fn a_verifier_that_lies_is_not_believed() {
    let system = system(&case("upstream/paxoscommit"));
    let liar = Function(&|_, _| backend::BackendResult::Violated(Some(Counterexample::default())));
    assert!(foreign(&system, Fairness::None, &liar)[1..].iter().all(|reply| verdict(reply).is_none()));
}

#[test]
fn twenty_participants_take_few_states() {
    let small = case("upstream/paxoscommit");
    let more: String = (3..=20).map(|one| format!(" Participant(participant{one}, true) ||")).collect();
    let [few, many] = [small.clone(), small.replace("system =", &format!("system ={more}"))].map(|text| {
        own(&system(&text), Fairness::None)
            .iter()
            .map(|outcome| verdict(outcome).unwrap())
            .collect::<Vec<_>>()
    });
    assert_eq!(few, many);
}
