//! R-CHECK: sequential programs against the engine, and a system that needs symmetry.

use std::collections::{HashMap, VecDeque};
use std::time::Duration;

use paramcheck_emulation::backend::{self, About, Backend, Counterexample};
use paramcheck_emulation::evolution::{Evolution, State};
use paramcheck_emulation::program::Program;
use paramcheck_emulation::question::{Demand, Moment};
use paramcheck_rcheck::model::System;
use paramcheck_text::limits::Budget;
use paramcheck_verdict::Status;
use paramcheck_verdict::process::{Verifier, VerifierRun};
use paramcheck_verdict::rcheck::verifiers::{Asked, compare};
use paramcheck_verdict::rcheck::{Answer, Decision, Fairness, Options, count, decide};

use crate::suite::support::scale::seeds;

#[path = "../../../crates/rcheck/tests/support/random.rs"]
pub(crate) mod random;

const FAIRNESS: [Fairness; 3] = [Fairness::None, Fairness::Weak, Fairness::Strong];

/// A verifier that is a function.
struct Direct(fn(&Program<'_>) -> backend::Answer);

impl Verifier for Direct {
    fn about(&self) -> About {
        backend::spin::Spin.about()
    }

    fn query(&self, program: &Program<'_>, _: &Budget) -> VerifierRun {
        VerifierRun {
            answer: self.0(program),
            elapsed: Duration::ZERO,
            memory: None,
            transcript: String::new(),
        }
    }
}

/// Decides a program by the definition of triples, breadth first.
pub(super) fn search(program: &Program<'_>) -> backend::Answer {
    let Demand::Never(bad) = &program.question.demand else { panic!("it is a question of reachability") };
    let evolution = Evolution::new(program.structure);
    let mut open: VecDeque<State> = evolution.initial().into();
    let mut ways: HashMap<State, Vec<_>> = open.iter().map(|state| (state.clone(), Vec::new())).collect();
    while let Some(state) = open.pop_front() {
        let way = ways[&state].clone();
        if bad.holds(
            program.structure,
            &Moment { state: &state, last: None, can: &|_| false, is_stuck: &|| false },
        ) {
            return backend::Answer::Violated(Some(Counterexample::finite(way)));
        }
        for (triple, next) in evolution.successors(&state) {
            ways.entry(next).or_insert_with_key(|next| {
                open.push_back(next.clone());
                [&way[..], &[triple]].concat()
            });
        }
    }
    backend::Answer::Proved
}

fn system(text: &str) -> System {
    loaded(text, false)
}

fn loaded(text: &str, as_rcheck: bool) -> System {
    let loaded = paramcheck_rcheck::load(text, paramcheck_rcheck::parser::Options { as_rcheck });
    loaded.system.unwrap_or_else(|| panic!("{text}\n{:#?}", loaded.diagnostics))
}

fn case(name: &str) -> String {
    std::fs::read_to_string(format!("tests/cases/rcheck/{name}.rcp")).unwrap()
}

fn has_at_most(system: &System, max_states: usize) -> bool {
    count(system, &Options { max_states, ..Options::default() })
        .is_ok_and(|counted| counted.incomplete.is_none())
}

fn all(decision: &Decision) -> impl Iterator<Item = &Answer> {
    decision.fault.iter().chain(&decision.deadlock).chain(&decision.answers)
}

fn holds<P, V, U>(status: &Status<P, V, U>) -> Option<bool> {
    (!matches!(status, Status::Unknown(_))).then_some(matches!(status, Status::Proved(_)))
}

fn compared(system: &System, fairness: Fairness, verifier: &Direct) -> Decision {
    let asked = Asked { name: "model", is_native: true, verifiers: &[verifier], patience: None };
    compare(system, asked, &Options { fairness, deadlock: true, ..Options::default() }).unwrap()
}

/// The answers that count in a comparison. Beside a fault, searches differ in which violations they meet before it.
fn comparable(decision: &Decision) -> impl Iterator<Item = &Answer> {
    all(decision).take(if decision.fault.is_some() { 2 } else { usize::MAX })
}

#[test]
fn programs_agree_with_the_engine() {
    let names = ["broadcast", "counter", "fair", "labels", "library", "mobile", "multicast", "quantifiers"];
    let texts = names.iter().map(|name| case(&format!("models/{name}"))).chain([case("bad/range")]);
    let known = texts.flat_map(|text| FAIRNESS.map(|fairness| (text.clone(), fairness)));
    let random =
        seeds(150, 150).map(|seed| (random::Systems::new(seed).text(4), FAIRNESS[seed as usize % 3]));
    assert_programs_agree(known.chain(random), false);
}

#[test]
fn programs_agree_with_the_engine_as_rcheck() {
    let random = seeds(80, 150).map(|seed| (random::Systems::sensitive(seed), FAIRNESS[seed as usize % 3]));
    assert_programs_agree(random, true);
}

fn assert_programs_agree(cases: impl Iterator<Item = (String, Fairness)>, as_rcheck: bool) {
    let (mut verdicts, mut faults) = ([0, 0], 0);
    for (text, fairness) in cases {
        let system = loaded(&text, as_rcheck);
        if !has_at_most(&system, 60) {
            continue;
        }
        let decision = compared(&system, fairness, &Direct(search));
        all(&decision).for_each(|answer| assert_eq!(answer.bug, None, "{text}"));
        faults += usize::from(decision.fault.is_some());
        for (at, answer) in comparable(&decision).enumerate() {
            let theirs = &answer.others[0].status;
            // An observation of a send guard that divides has no program.
            if matches!(theirs, Status::Unknown(why) if why.to_string().ends_with("may have no value")) {
                continue;
            }
            assert_eq!(holds(theirs), holds(&answer.status), "{text}\n{at}, {fairness:?}: {theirs:?}");
            verdicts[usize::from(holds(theirs) == Some(true))] += 1;
        }
    }
    // With `as_rcheck` only a division by zero is a fault.
    let least_faults = if as_rcheck { 1 } else { 3 };
    assert!(verdicts[0] > 100 && verdicts[1] > 100 && faults >= least_faults, "{verdicts:?}, {faults}");
}

#[test]
fn exactly_the_verdicts_that_change_as_rcheck_have_a_warning() {
    let mut counts = [0, 0];
    for text in seeds(60, 300).map(random::Systems::sensitive) {
        let systems = [false, true].map(|as_rcheck| loaded(&text, as_rcheck));
        if !has_at_most(&systems[0], 100) || !has_at_most(&systems[1], 100) {
            continue;
        }
        let [ours, theirs] = systems.each_ref().map(|system| decide(system, &Options::default()).unwrap());
        assert_eq!(theirs.warnings, [], "{text}");
        if ours.fault.is_some() {
            assert!(theirs.fault.is_some() || !ours.warnings.is_empty(), "{text}");
            continue;
        }
        for ((spec, own), other) in systems[0].specs.iter().zip(&ours.answers).zip(&theirs.answers) {
            let (Some(own), Some(other)) = (holds(&own.status), holds(&other.status)) else { continue };
            let is_warned = ours.warnings.iter().any(|warning| warning.labels[0].span == spec.span);
            assert_eq!(is_warned, own != other, "{}: {text}", spec.name());
            counts[usize::from(is_warned)] += 1;
        }
    }
    assert!(counts[0] > 50 && counts[1] > 5, "{counts:?}");
}

#[test]
fn a_verifier_that_lies_is_not_believed() {
    let system = system(&case("upstream/paxoscommit"));
    let decision = compared(&system, Fairness::None, &Direct(|_| backend::Answer::Proved));
    assert!(all(&decision).any(|answer| answer.bug.is_some()));
    assert!(all(&decision).all(|answer| answer.bug.is_some() == (holds(&answer.status) == Some(false))));
    let decision = compared(
        &system,
        Fairness::None,
        &Direct(|_| backend::Answer::Violated(Some(Counterexample::default()))),
    );
    assert!(all(&decision).all(|answer| holds(&answer.others[0].status).is_none()));
}

#[test]
fn twenty_participants_take_few_states() {
    let small = case("upstream/paxoscommit");
    let more: String = (3..=20).map(|one| format!(" Participant(participant{one}, true) ||")).collect();
    let options = Options { deadlock: true, max_states: 10_000, ..Options::default() };
    let [few, many] = [small.clone(), small.replace("system =", &format!("system ={more}"))].map(|text| {
        let decision = decide(&system(&text), &options).unwrap();
        all(&decision).map(|answer| holds(&answer.status).unwrap()).collect::<Vec<_>>()
    });
    assert_eq!(few, many);
}
