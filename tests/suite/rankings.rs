//! Proofs of liveness for every size: the engine against the search for fair cycles, against its naive twin, and
//! against wrong readings of its rule; and what is said of its proofs.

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

/// A proof that the checker has accepted. No violation is looked for, so the engine tries all it has.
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
    let outcome =
        Direct::new(system).with_effort(10_000).decide_live(live, fairness, &kinds, &mut |_| false, budget);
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
        // Two forms per system, in turn.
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

/// Which of the properties the rule proves, if it is read so.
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
        let (asked, net) = (queries(&system, seed), small_nets(&system).remove(0));
        let [coarse, exact] =
            [Reading::Coarse, Reading::Exact].map(|it| by_reference(&system, &net, &asked, it));
        for (live, coarse, exact) in itertools::izip!(&asked.1, coarse, exact) {
            let name = format!("seed {seed}, {}, {:?}\n{text}", live.text, asked.0);
            // Each implies the next.
            let results = [
                coarse,
                prove(&system, live, &asked.0, &name).is_some(),
                exact,
                !is_violated(&net, live, &asked.0),
            ];
            assert!(results.is_sorted(), "{results:?}, {name}");
            seen.push(results);
        }
    }
    let patterns = seen.iter().counts();
    assert_enough!(patterns.len() >= 3, "{patterns:?}");
}

/// Each proves something false of a random net. The engine does not.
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
            let (asked, net) = (queries(&system, seed), small_nets(&system).remove(0));
            let mut results = asked.1.iter().zip(by_reference(&system, &net, &asked, reading));
            let wrong = results.find(|(live, is_proved)| *is_proved && is_violated(&net, live, &asked.0));
            wrong
                .inspect(|(live, _)| {
                    assert!(prove(&system, live, &asked.0, &text).is_none(), "{reading:?}: {text}")
                })
                .is_some()
        });
        assert!(is_caught, "{reading:?}");
    }
}

/// The argument in words comes to its end for what is proved, and never for an instance with a fair cycle.
#[test]
fn arguments_and_fair_cycles_agree() {
    let (mut whole, mut broken, mut rejected, budget) = (0, 0, 0, Budget::unlimited());
    for seed in seeds(40, 400) {
        let (text, system) = random::net(seed);
        let ((fairness, lives), net) = (queries(&system, seed), small_nets(&system).remove(0));
        let proofs = lives.iter().map(|live| prove(&system, live, &fairness, &text)).collect_vec();
        let Some(any) = proofs.iter().flatten().next() else { continue };
        for (live, proof) in lives.iter().zip(&proofs) {
            let said = explain(&system, (&live.form, &fairness), any, None, &budget).unwrap();
            if proof.is_some() {
                *if said.is_whole { &mut whole } else { &mut broken } += 1;
            } else if let Outcome::Violated(lasso) = search(&net, &live.form, &fairness, usize::MAX, &budget)
                && lasso.loop_from.is_some()
            {
                assert!(!said.is_whole, "seed {seed}, {}\n{text}\n{said:#?}", live.text);
                rejected += 1;
            }
        }
    }
    assert_enough!(whole > 20 * broken && rejected > 20, "{whole}, {broken}, {rejected}");
}
