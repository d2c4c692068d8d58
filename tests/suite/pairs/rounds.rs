//! Proofs in rounds, where invariants and lemmas rule out transitions for each other.

use paramcheck_certificate::check::{Rejection, check};
use paramcheck_certificate::data::{Certificate, pairs::Pairs};
use paramcheck_invariants::direct::{Direct, Outcome};
use paramcheck_invariants::firing::{Alive, suspects};
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_invariants::pairs::{Precision, exclusive_without, view::View};
use paramcheck_model::error::NamedError;
use paramcheck_model::system::System;
use paramcheck_text::limits::Budget;
use paramcheck_verdict::InvariantChoice;

use super::super::support::scale::assert_enough;
use super::super::support::{self, NoExplorer};
use super::{judge, judge_views, one_too_many, prove, random_systems};

/// A proof that uses lemmas and these invariant kinds and may drop interactions, accepted by the checker.
fn in_rounds(system: &System, error: &NamedError, kinds: &[InvariantKind]) -> Option<Certificate> {
    let only = InvariantChoice::only(kinds.iter().copied());
    let (choice, budget) =
        (InvariantChoice { exclusive: true, dead_interactions: true, ..only }, Budget::unlimited());
    let outcome = Direct::new(system).with_effort(1_000_000).decide(error, &choice, &mut NoExplorer, &budget);
    let Outcome::Proved { evidence, .. } = outcome else { return None };
    assert_eq!(check(system, error, &evidence, &budget), Ok(()), "{}", error.name);
    Some(*evidence)
}

#[test]
fn each_round_rests_on_those_before_it_and_on_no_later_one() {
    let system = support::case("rounds/relay.rws");
    let (error, kinds) = (system.error_named("lonely").unwrap(), [InvariantKind::Parity]);
    assert!(prove(&system, &error, &kinds).is_none());
    let certificate = in_rounds(&system, &error, &kinds).expect("a proof");
    let first = certificate.dropped.iter().position(|one| one.pairs.is_some()).expect("a table");
    let forged = |corrupt: &dyn Fn(&mut Certificate)| {
        let mut forged = certificate.clone();
        corrupt(&mut forged);
        check(&system, &error, &forged, &Budget::unlimited()).expect_err("a forgery")
    };
    let too_early = forged(&|it| it.dropped[0].pairs = it.dropped[first].pairs.take());
    assert!(matches!(too_early, Rejection::View { .. }), "{too_early}");
    let too_late = forged(&|it| it.pairs = it.dropped[first].pairs.take());
    assert!(too_late.to_string().contains("is proved before it"), "{too_late}");
    assert!(matches!(forged(&|it| it.dropped[first].views.push(usize::MAX)), Rejection::Dropped { .. }));
    assert!(matches!(forged(&|it| it.dropped[first].views.clear()), Rejection::Proof { .. }));
    assert!(matches!(forged(&|it| it.dropped.truncate(first)), Rejection::Proof { .. }));
}

#[test]
fn a_ring_that_any_node_starts_is_proved() {
    let system = support::case("rounds/ring-start.rws");
    for error in support::errors(&system) {
        assert!(in_rounds(&system, &error, &[InvariantKind::TRAP]).is_some(), "{}", error.name);
    }
}

/// For any dropped transitions, the engine's table is the least one that the checker accepts as closed.
#[test]
fn tables_and_checker_agree_without_some_transitions() {
    let (mut larger, mut rejected) = (0, 0);
    for (at, (name, system)) in random_systems(20, 120).enumerate() {
        let gone: Vec<_> = suspects(&system, &Alive::default()).into_iter().skip(at % 3).step_by(2).collect();
        let precision = Precision::ALL[at / 2 % 4];
        let found = exclusive_without(&system, &gone, precision, 500_000, &Budget::unlimited());
        let Some(views) = found.unwrap() else { continue };
        // The checker examines the table before the dummy proofs for the dropped transitions.
        let is_closed = |views: &[View]| {
            let verdict = judge(&system, |it| {
                it.dropped = gone.iter().map(|one| one.dropped(&system, it.proof.clone())).collect();
                let exclusive = views.iter().map(|view| view.named(&system)).collect();
                it.pairs = Some(Pairs { bystanders: precision == Precision::Bystanders, exclusive });
            });
            !matches!(verdict, Err(Rejection::View { .. }))
        };
        assert!(is_closed(&views), "{name}");
        larger += usize::from(judge_views(&system, &views, precision).is_err());
        for view in one_too_many(&system, &views) {
            assert!(!is_closed(&[&views[..], &[view]].concat()), "{name}");
            rejected += 1;
        }
    }
    assert_enough!(larger > 5 && rejected > 20, "{larger} and {rejected}");
}
