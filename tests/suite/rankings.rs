//! Liveness proofs for all sizes. Compares the engine with the search for fair cycles, with a naive reference
//! implementation and with unsound variants of its proof rule, and tests the explanations of proofs.

mod reference;

use itertools::Itertools;

use paramcheck_certificate::check::live::check;
use paramcheck_certificate::data::live::{LivenessCertificate, Precision, RANK};
use paramcheck_explanation::live::explain;
use paramcheck_invariants::direct::Direct;
use paramcheck_invariants::direct::live::LivenessOutcome;
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_invariants::strategy::InvariantChoice;
use paramcheck_model::live::{Fairness, NamedLiveness};
use paramcheck_model::system::System;
use paramcheck_nets::instance::enumerate::trees;
use paramcheck_nets::instance::net::Net;
use paramcheck_nets::instance::unfold::unfold;
use paramcheck_nets::system::fair::{Outcome, search};
use paramcheck_text::limits::Budget;

use super::support::random::live::{self as random, queries};
use super::support::scale::assert_enough;
use super::support::{seeds, small_budget};
use reference::{Reading, Reference};

/// A proof that the checker has accepted. There is no search for counterexamples, so the engine tries every
/// technique.
fn prove(
    system: &System,
    live: &NamedLiveness,
    fairness: &Fairness,
    name: &str,
) -> Option<LivenessCertificate> {
    prove_within(system, live, fairness, name, &Budget::unlimited())
}

fn prove_within(
    system: &System,
    live: &NamedLiveness,
    fairness: &Fairness,
    name: &str,
    budget: &Budget,
) -> Option<LivenessCertificate> {
    let kinds = InvariantChoice::only([InvariantKind::TRAP, InvariantKind::MUTEX]);
    let outcome = Direct::new(system).with_effort(10_000).decide_live(
        live,
        fairness,
        &kinds,
        &|_, _| None,
        &mut |_| false,
        budget,
    );
    let LivenessOutcome::Proved(certificate) = outcome else { return None };
    assert_eq!(check(system, live, fairness, &certificate, &Budget::unlimited()), Ok(()), "{name}");
    Some(*certificate)
}

fn small_nets(system: &System) -> Vec<Net> {
    (1..=5).flat_map(|size| trees(system, size).take(8)).map(|tree| unfold(system, &tree)).collect()
}

fn is_violated(net: &Net, live: &NamedLiveness, fairness: &Fairness) -> bool {
    matches!(search(net, &live.form, fairness, usize::MAX, &Budget::unlimited()), Outcome::Violated(_))
}

#[derive(Debug, Default)]
struct Tally {
    violated: usize,
    open: usize,
    proved: usize,
    by_rankings: usize,
    by_markings: usize,
}

#[test]
fn proofs_and_fair_cycles_agree() {
    let mut tally = Tally::default();
    // Seed 41 needs both a ranking and markings, which is rare.
    for seed in seeds(40, 400).chain([41]) {
        let (text, system) = random::system(seed);
        let ((fairness, lives), nets) = (queries(&system, seed), small_nets(&system));
        // Test two forms of property per system, in rotation.
        for live in lives.iter().skip(seed as usize / 6 % 3).step_by(3) {
            let name = format!("seed {seed}, {}, {fairness:?}\n{text}", live.text);
            match (
                prove_within(&system, live, &fairness, &name, &small_budget()),
                nets.iter().any(|net| is_violated(net, live, &fairness)),
            ) {
                (Some(_), true) => panic!("proved and violated: {name}"),
                (None, true) => tally.violated += 1,
                (None, false) => tally.open += 1,
                (Some(certificate), false) => {
                    tally.proved += 1;
                    tally.by_rankings += usize::from(certificate.sets.iter().any(|set| set.kind == RANK));
                    tally.by_markings += usize::from(certificate.precision > Precision::Moves);
                }
            }
        }
    }
    assert_enough!(tally.violated > 10 && tally.proved > 2 * tally.open, "{tally:?}");
    assert_enough!(tally.by_rankings > 0 && tally.by_markings > 0, "{tally:?}");
}

/// For each property, whether this variant of the proof rule proves it.
fn by_reference(
    system: &System,
    net: &Net,
    (fairness, lives): &(Fairness, Vec<NamedLiveness>),
    reading: Reading,
) -> Vec<bool> {
    let reference = Reference::new(system, net, fairness, reading);
    let (limits, lives) = (reference.limits(), lives.iter().take_while(|live| !live.form.is_possibility()));
    lives.map(|live| !limits.iter().any(|limit| reference.may_violate(&live.form, limit))).collect()
}

#[test]
fn engine_and_naive_reference_agree() {
    let mut seen = Vec::new();
    for seed in seeds(60, 500) {
        let (text, system) = random::net(seed);
        let (problem, net) = (queries(&system, seed), small_nets(&system).remove(0));
        let [coarse, exact] =
            [Reading::Coarse, Reading::Exact].map(|it| by_reference(&system, &net, &problem, it));
        for (live, coarse, exact) in itertools::izip!(&problem.1, coarse, exact) {
            let name = format!("seed {seed}, {}, {:?}\n{text}", live.text, problem.0);
            // Each implies the next.
            let results = [
                coarse,
                prove(&system, live, &problem.0, &name).is_some(),
                exact,
                !is_violated(&net, live, &problem.0),
            ];
            assert!(results.is_sorted(), "{results:?}, {name}");
            seen.push(results);
        }
    }
    let patterns = seen.iter().counts();
    assert_enough!(patterns.len() >= 3, "{patterns:?}");
}

/// Each unsound variant proves a false property of some random net. The engine does not.
#[test]
fn wrong_readings_of_the_rule_are_caught() {
    let readings = [
        Reading::AllPlacesOfWhoStays,
        Reading::WeakNeedsAllParticipants,
        Reading::StrongOnTheProduct,
        Reading::WeakIsStrong,
        Reading::NoRunEnds,
        Reading::IdleStepsDropped,
        Reading::UnfairMakesProgress,
        Reading::InteractionReadOneByOne,
    ];
    for reading in readings {
        let is_caught = (1..20_000).any(|seed| {
            let (text, system) = random::net(seed);
            let (problem, net) = (queries(&system, seed), small_nets(&system).remove(0));
            let mut results = problem.1.iter().zip(by_reference(&system, &net, &problem, reading));
            let wrong = results.find(|(live, is_proved)| *is_proved && is_violated(&net, live, &problem.0));
            wrong
                .inspect(|(live, _)| {
                    assert!(prove(&system, live, &problem.0, &text).is_none(), "{reading:?}: {text}")
                })
                .is_some()
        });
        assert!(is_caught, "{reading:?}");
    }
}

/// The explanation is complete for proved properties, and never for an instance with a fair cycle.
#[test]
fn arguments_and_fair_cycles_agree() {
    let (mut whole, mut broken, mut rejected, budget) = (0, 0, 0, Budget::unlimited());
    for seed in seeds(40, 400) {
        let (text, system) = random::net(seed);
        let ((fairness, lives), net) = (queries(&system, seed), small_nets(&system).remove(0));
        let proofs = lives.iter().map(|live| prove(&system, live, &fairness, &text)).collect_vec();
        let Some(any) = proofs.iter().flatten().next() else { continue };
        for (live, proof) in lives.iter().zip(&proofs) {
            let argument = explain(&system, (&live.form, &fairness), any, None, &budget).unwrap();
            if proof.is_some() {
                *if argument.is_whole { &mut whole } else { &mut broken } += 1;
            } else if let Outcome::Violated(lasso) = search(&net, &live.form, &fairness, usize::MAX, &budget)
                && lasso.loop_from.is_some()
            {
                assert!(!argument.is_whole, "seed {seed}, {}\n{text}\n{argument:#?}", live.text);
                rejected += 1;
            }
        }
    }
    assert_enough!(whole > 20 * broken && rejected > 20, "{whole}, {broken}, {rejected}");
}
