//! Network invariants prove only what is true, and the checker rejects damaged ones.

use paramcheck_rewriting_certificate::check::check;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::lower::load;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_network::search;
use paramcheck_rewriting_strategy::{Status, Tuning, decide};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_text::limits::Budget;

use crate::suite::forged::broken_variants;
use crate::suite::support::oracle;
use crate::suite::support::random;

fn system(path: &str) -> System {
    load(&corpus::read(path).text).system.expect(path)
}

fn certificate(system: &System, error: &NamedError) -> Option<Certificate> {
    let network = search(system, &error.formula, &Budget::unlimited()).unwrap()?;
    let certificate = Certificate { network, ..Certificate::empty(system, error) };
    assert_eq!(check(system, error, &certificate, &Budget::unlimited()), Ok(()));
    Some(certificate)
}

#[test]
fn trees_and_philosophers_converge_and_a_token_ring_does_not() {
    let converges = |path, error| {
        let system = system(path);
        certificate(&system, &system.error_named(error).unwrap()).is_some()
    };
    assert!(converges("examples/unknown/votes.rws", "mixed"));
    assert!(converges("examples/philosophers/alt-philo-asym.rws", "deadlock"));
    assert!(!converges("examples/philosophers/alt-philo-sym.rws", "deadlock"));
    assert!(!converges("examples/ring.rs", "deadlock"));
}

/// The automata are minimal, so each of their parts is needed.
#[test]
fn a_certificate_without_one_of_its_parts_is_rejected() {
    for (path, error) in
        [("examples/unknown/votes.rws", "mixed"), ("examples/philosophers/alt-philo-asym.rws", "deadlock")]
    {
        let system = &system(path);
        let error = &system.error_named(error).unwrap();
        let original = certificate(system, error).unwrap();
        let root = original.network.iter().position(|own| own.predicate == system.name()).unwrap();
        let forge = |change: &dyn Fn(&mut Certificate)| {
            let mut forged = original.clone();
            change(&mut forged);
            assert!(
                forged == original || check(system, error, &forged, &Budget::unlimited()).is_err(),
                "{forged:?}"
            );
        };
        for at in 0..original.network.len() {
            forge(&|it| drop(it.network.remove(at)));
            forge(&|it| it.network[at].classes.clear());
            forge(&|it| drop(it.network[at].offered.pop()));
            forge(&|it| {
                it.network[at].classes.iter_mut().flatten().for_each(|state| drop(state.steps.pop()))
            });
            forge(&|it| {
                it.network[at].classes.iter_mut().flatten().for_each(|state| drop(state.observations.pop()))
            });
        }
        forge(&|it| {
            let worst = &mut it.network[root].classes[0][0].observations[0];
            worst.counts.fill(1);
            worst.ready = Some(Vec::new());
        });
    }
}

#[test]
fn no_network_invariant_proves_a_violated_property() {
    let mut proofs = 0;
    let mut violations = 0;
    for seed in seeds(60, 60) {
        let Some((text, system)) = &random::system(seed) else { continue };
        for error in system.errors.iter().chain([&System::deadlock()]) {
            let tuning = Tuning { budget: Budget::unlimited().with_work(20_000), ..Tuning::default() };
            let is_violated = matches!(decide(system, error, &tuning).unwrap().status, Status::Violated(_));
            let is_proved = certificate(system, error).is_some();
            assert!(!(is_proved && is_violated), "seed {seed}, {}: {text}", error.name);
            (proofs, violations) = (proofs + usize::from(is_proved), violations + usize::from(is_violated));
        }
    }
    assert_enough!(proofs >= 10 && violations >= 10, "{proofs} proofs, {violations} violations");
}

#[test]
fn a_certificate_is_rejected_for_a_similar_system_that_reaches_the_error() {
    let budget = Budget::unlimited();
    let mut rejected = 0;
    for seed in seeds(20, 25) {
        let Some((text, system)) = &random::system(seed) else { continue };
        for error in system.errors.iter().chain([&System::deadlock()]) {
            let Ok(Some(network)) = search(system, &error.formula, &budget.with_work(500)) else { continue };
            let certificate = Certificate { network, ..Certificate::empty(system, error) };
            for variant in broken_variants(system) {
                if check(&variant, error, &certificate, &budget).is_err() {
                    rejected += 1;
                    continue;
                }
                let found = oracle::search(&variant, &error.formula, 4, 200).reached();
                assert!(found.is_none(), "seed {seed}, {}: {text}", error.name);
            }
        }
    }
    assert_enough!(rejected >= 10, "{rejected}");
}
