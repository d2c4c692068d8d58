//! R-CHECK: compares sequential programs with the engine, and checks a system that needs symmetry reduction.

use paramcheck_backends::backend;
use paramcheck_backends::backend::Counterexample;
use paramcheck_base::limits::Budget;
use paramcheck_checker::Status;
use paramcheck_interface::{Fairness, Options};
use paramcheck_rcheck::syntax::model::System;
use paramcheck_test_support::corpus;
use paramcheck_test_support::dialogue::{Function, decide_with, search};
use paramcheck_test_support::models::rcheck as random;
use paramcheck_test_support::scale::{assert_enough, seeds};

use crate::suite::support::{Outcome, count, decide, model};

const FAIRNESS: [Fairness; 3] = [Fairness::None, Fairness::Weak, Fairness::Strong];

fn system(text: &str) -> System {
    loaded(text, false)
}

fn loaded(text: &str, as_rcheck: bool) -> System {
    let loaded =
        paramcheck_rcheck::syntax::load(text, paramcheck_rcheck::syntax::parser::Options { as_rcheck });
    loaded.system.unwrap_or_else(|| panic!("{text}\n{:#?}", loaded.diagnostics))
}

fn case(name: &str) -> String {
    corpus::read(&format!("tests/cases/rcheck/{name}.rcp")).text
}

fn limited(max_states: usize) -> Options<'static> {
    Options { max_states: Some(max_states), ..Options::default() }
}

fn has_at_most(system: &System, max_states: usize) -> bool {
    count(system, &limited(max_states), &Budget::unlimited())
        .is_ok_and(|counted| counted.incomplete.is_none())
}

/// Orders outcomes: runtime errors, deadlock, then the properties.
fn errors_first(mut outcomes: Vec<Outcome>) -> Vec<Outcome> {
    outcomes.rotate_right(2);
    outcomes.swap(0, 1);
    outcomes
}

fn own(system: &System, fairness: Fairness) -> Vec<Outcome> {
    errors_first(decide(system, fairness, &limited(10_000), &Budget::unlimited()).unwrap())
}

fn foreign(system: &System, fairness: Fairness, backend: &Function<'_>) -> Vec<Outcome> {
    errors_first(decide_with(&*model(system, fairness), &backend.verifier(), &Budget::unlimited()))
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
    let system = system(&corpus::read("examples/rcheck/commit.rcp").text);
    let liar = Function(&|_, _| backend::BackendResult::Violated(Some(Counterexample::default())));
    assert!(foreign(&system, Fairness::None, &liar)[1..].iter().all(|reply| verdict(reply).is_none()));
}

/// Checks that 18 further instances of the type `agent` change no verdict, and stay within the state limit.
fn assert_more_agents_take_few_states(path: &str, agent: &str) {
    let small = corpus::read(path).text;
    let more: String = (1..=18).map(|one| format!(" {agent}(further{one}, true) ||")).collect();
    let [few, many] = [small.clone(), small.replace("system =", &format!("system ={more}"))].map(|text| {
        own(&system(&text), Fairness::None)
            .iter()
            .map(|outcome| verdict(outcome).unwrap())
            .collect::<Vec<_>>()
    });
    assert_eq!(few, many);
}

#[test]
fn many_databases_take_few_states() {
    assert_more_agents_take_few_states("examples/rcheck/commit.rcp", "Database");
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_twenty_participants_take_few_states() {
    assert_more_agents_take_few_states("tests/upstream/rcheck/paxoscommit.rcp", "Participant");
}

/// Properties that name all instances, single instances, pairs and none.
const QUANTIFIED: &str = "
    SPEC forall k : One . G (k-b -> F !k-b);
    SPEC forall k : One . forall j : One . G (k = j | k-automaton-state = 0 | j-automaton-state = 0);
    SPEC forall k : One . forall j : One . G [[sender = k]] [[sender = j]] k = j;
    SPEC exists k : One . G F <<initiator = k>> true;
    SPEC G [[producer = ML]] false;
    SPEC forall k : One . G [[getter = k]] k-l != k;
    SPEC forall k : One . G [[sender != k-name]] (k-name = w-name | k-l != k-name);
    SPEC G F <<sender = v>> true;";

#[test]
fn searches_up_to_symmetry_agree_with_plain_ones() {
    assert_reduced_searches_agree(|seed| random::Systems::new(seed).text(4), false);
}

#[test]
fn searches_up_to_symmetry_agree_as_rcheck() {
    assert_reduced_searches_agree(random::Systems::sensitive, true);
}

fn assert_reduced_searches_agree(text: fn(u64) -> String, as_rcheck: bool) {
    let mut reduced_systems = 0;
    let budget = Budget::unlimited();
    for seed in seeds(60, 60) {
        let mut text = text(seed) + QUANTIFIED;
        text = text.replace("One(w, n = ", "One(x, true) || One(y, true) || One(w, true | n = ");
        // The other models keep using the identity of instances, which must then not be permuted.
        if seed % 5 > 1 {
            text = text.replace("@(myself)", "@(any)").replace("myself", "v");
        }
        // All initial states are listed before any limit is checked.
        if text.lines().any(|line| line.contains("init:") && line.matches('&').count() < 3) {
            continue;
        }
        let system = loaded(&text, as_rcheck);
        if !has_at_most(&system, 500) {
            continue;
        }

        let [reduced, plain] = ["all", "none"].map(|reduction| {
            let options = Options { reduction: Some(reduction), ..Options::default() };
            errors_first(decide(&system, FAIRNESS[seed as usize % 3], &options, &budget).unwrap())
        });
        reduced_systems += u64::from(reduced[1].states < plain[1].states);
        let length = |outcome: &Outcome| outcome.violation().map(|trace| trace.steps.len());
        assert!(reduced[..2].iter().map(length).eq(plain[..2].iter().map(length)), "seed {seed}: {text}");
        // If there is a runtime error, the result depends on the search order.
        assert!(
            plain[0].violation().is_some() || reduced.iter().map(verdict).eq(plain.iter().map(verdict)),
            "seed {seed}: {text}"
        );
    }
    assert_enough!(reduced_systems >= 6, "{reduced_systems}");
}
