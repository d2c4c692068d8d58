//! Tests of lemmas (`pairs`): compares exclusive views with exploration and the engine's table with the
//! checker's induction, and tests proofs that use lemmas.

mod precision;
mod rounds;

use std::collections::BTreeSet;

use paramcheck_certificate::check::{Rejection, check};
use paramcheck_certificate::data::Certificate;
use paramcheck_certificate::data::pairs::{Pairs, Piece};
use paramcheck_invariants::direct::{Direct, Outcome};
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_invariants::pairs::view::{Layout, Owner, Relation, View};
use paramcheck_invariants::pairs::{self, Precision};
use paramcheck_model::error::NamedError;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::enumerate::trees;
use paramcheck_nets::instance::marking::ErrorCheck;
use paramcheck_nets::instance::unfold::unfold;
use paramcheck_text::limits::Budget;
use paramcheck_verdict::InvariantChoice;

use itertools::Itertools;

use super::support::scale::assert_enough;
use super::support::{self, NoExplorer, random, reaches};

fn exclusive(system: &System, precision: Precision, effort: u64) -> Option<Vec<View>> {
    pairs::exclusive(system, precision, effort, &Budget::unlimited()).expect("no limit")
}

/// Random systems with and without quantified interactions, each with a label for failure messages.
fn random_systems(short: u64, long: u64) -> impl Iterator<Item = (String, System)> {
    support::seeds(short, long).flat_map(|seed| {
        let both = random::system(seed).into_iter().chain([random::quantified_interaction::system(seed)]);
        both.map(move |(text, system)| (format!("seed {seed}\n{text}"), system))
    })
}

fn small_trees(system: &System) -> impl Iterator<Item = RewritingTree> {
    (1..=6).flat_map(|size| trees(system, size).take(8))
}

/// The checker's verdict on a certificate whose only claims are inserted by `add`.
fn judge(system: &System, add: impl FnOnce(&mut Certificate)) -> Result<(), Rejection> {
    let budget = Budget::unlimited();
    let (error, mut certificate) =
        Direct::new(system).never_fire(vec![], &[], &budget).expect("nothing to prove");
    add(&mut certificate);
    check(system, &error, &certificate, &budget)
}

fn judge_views(system: &System, views: &[View], precision: Precision) -> Result<(), Rejection> {
    let exclusive = views.iter().map(|view| view.named(system)).collect();
    judge(system, |it| it.pairs = Some(Pairs { bystanders: precision == Precision::Bystanders, exclusive }))
}

/// A proof that uses lemmas and these invariant kinds, accepted by the checker.
fn prove(system: &System, error: &NamedError, kinds: &[InvariantKind]) -> Option<Certificate> {
    prove_within(system, error, kinds, &Budget::unlimited())
}

fn prove_within(
    system: &System,
    error: &NamedError,
    kinds: &[InvariantKind],
    budget: &Budget,
) -> Option<Certificate> {
    let choice = InvariantChoice { exclusive: true, ..InvariantChoice::only(kinds.iter().copied()) };
    let outcome = Direct::new(system).with_effort(300_000).decide(error, &choice, &mut NoExplorer, budget);
    let Outcome::Proved { evidence, .. } = outcome else { return None };
    assert_eq!(check(system, error, &evidence, &Budget::unlimited()), Ok(()), "{}", error.name);
    Some(*evidence)
}

/// Whether exploration reaches one of the views.
fn is_met(system: &System, views: &[View]) -> bool {
    small_trees(system).any(|tree| {
        let (net, layout) = (unfold(system, &tree), Layout::new(system, &tree));
        let mut all = BTreeSet::new();
        for view in views {
            for owners in layout.occurrences(view, |_, _| true) {
                let ids = owners
                    .iter()
                    .map(|&Owner { node, atom }| net.component_at(node, atom).expect("a component"));
                all.insert(ids.zip(view.places.iter().map(|place| place.1)).collect_vec());
            }
        }
        reaches(&net, 500, |marking| {
            all.iter().any(|places| places.iter().all(|&(id, state)| marking[id] == state))
        })
    })
}

/// The views that differ from `view` in one state.
fn neighbors(system: &System, view: &View) -> Vec<View> {
    let places = view.places.iter().enumerate();
    let changes = places.flat_map(|(at, (class, _))| {
        system.types[class.component].states.indices().map(move |state| (at, state))
    });
    let changed = changes.map(|(at, state)| {
        let mut other = view.clone();
        other.places[at].1 = state;
        other
    });
    changed.collect()
}

/// A few views that resemble those of a table, but do not follow from them.
fn one_too_many(system: &System, views: &[View]) -> Vec<View> {
    let follows = |view: &View| {
        let parts =
            view.places.iter().copied().powerset().cartesian_product([view.relation, Relation::Ordered]);
        parts
            .map(|(places, relation)| View { relation, places })
            .any(|part| views.binary_search(&part).is_ok())
    };
    let more = views.iter().flat_map(|view| neighbors(system, view)).filter(|view| !follows(view));
    let more = more.collect_vec();
    more.iter().step_by(more.len() / 4 + 1).cloned().collect()
}

/// No small instance reaches an exclusive view. The checker accepts the table but no additional view. The
/// table is a least fixpoint, so this exposes any step that either side overlooks.
#[test]
fn table_checker_and_exploration_agree() {
    let (mut tables, mut rejected) = (0, 0);
    for (name, system) in random_systems(6, 50) {
        for precision in Precision::ALL {
            let Some(views) = exclusive(&system, precision, 1_000_000) else { continue };
            tables += usize::from(!views.is_empty());
            assert!(!is_met(&system, &views), "{precision:?}, {name}");
            assert_eq!(judge_views(&system, &views, precision), Ok(()), "{precision:?}, {name}");
            for view in &one_too_many(&system, &views) {
                let verdict = judge_views(&system, &[&views, std::slice::from_ref(view)].concat(), precision);
                assert!(matches!(verdict, Err(Rejection::View { .. })), "{view:?}, {precision:?}, {name}");
                rejected += 1;
            }
        }
    }
    assert_enough!(tables > 20 && rejected > 50, "{tables} and {rejected}");
}

#[test]
fn proofs_and_exploration_agree() {
    let mut proved = 0;
    for (at, (name, system)) in random_systems(5, 30).enumerate() {
        let kinds = if at % 3 == 0 { vec![InvariantKind::Parity] } else { vec![] };
        for error in support::errors(&system) {
            let Some(certificate) = prove_within(&system, &error, &kinds, &support::small_budget()) else {
                continue;
            };
            proved += usize::from(certificate.pairs.is_some());
            for net in small_trees(&system).map(|tree| unfold(&system, &tree)) {
                let check = ErrorCheck::new(&system, &net, &error.formula);
                assert!(
                    !reaches(&net, 500, |marking| check.holds(&net, marking) == Some(true)),
                    "{}, {name}",
                    error.name
                );
            }
        }
    }
    assert_enough!(proved > 0, "{proved}");
}

#[test]
fn lemmas_prove_the_expected_cases() {
    let mut proved = 0;
    for (model, error, entry) in support::expected("collectives") {
        if entry.notes["by"] == "pairs" || entry.notes["alone"]["pairs"] == true {
            let system = support::case(&model);
            let named = system.error_named(&error).expect("the error is defined");
            assert!(prove(&system, &named, &[]).is_some(), "{model} {error}");
            proved += 1;
        }
    }
    assert!(proved > 50, "{proved}");
}

#[test]
fn corrupted_proofs_with_lemmas_are_rejected() {
    let system = support::case("collectives/szymanski.rws");
    let error = system.error_named("critical").expect("the error is defined");
    let certificate = prove(&system, &error, &[]).expect("a proof");
    let rejection = |corrupt: &dyn Fn(&mut Certificate)| {
        let mut corrupted = certificate.clone();
        corrupt(&mut corrupted);
        check(&system, &error, &corrupted, &Budget::unlimited()).expect_err("it is spoilt").to_string()
    };
    let of_views = |corrupt: fn(&mut Pairs)| rejection(&|it| it.pairs.iter_mut().for_each(corrupt));
    let of_seen = |corrupt: &dyn Fn(&mut Vec<Piece>)| {
        rejection(&|it| it.proof.configurations.iter_mut().for_each(|one| corrupt(&mut one.seen)))
    };
    let all = certificate.proof.configurations.iter().flat_map(|one| one.seen.clone()).collect_vec();
    for (message, wanted) in [
        (rejection(&|it| it.pairs = None), "belongs to no used view"),
        (of_views(|it| it.exclusive.retain(|view| view.used)), "can reach it"),
        (of_views(|it| it.exclusive.iter_mut().for_each(|view| view.places.reverse())), "can reach it"),
        (
            of_views(|it| it.exclusive.iter_mut().for_each(|view| view.used = false)),
            "belongs to no used view",
        ),
        (of_views(|it| it.exclusive[0].places.clear()), "cannot have 0 places"),
        (of_views(|it| it.exclusive[0].places[0].variable.push('z')), "has no `Proc(xz)`"),
        (of_seen(&Vec::clear), "not closed"),
        (of_seen(&|seen| seen.extend(&all)), "not closed"),
        (of_seen(&|seen| seen.push(Piece { from: 2, to: 1, ..all[0] })), "belongs to no used view"),
    ] {
        assert!(message.contains(wanted), "`{message}` lacks `{wanted}`");
    }
}
