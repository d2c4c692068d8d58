//! Tests of the last-resort invariants: weighted invariants, compared with brute force on small nets, and
//! lemmas.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_automata::direct::{Direct, Outcome};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::outcome::NoExplorer;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_strategy::{InvariantChoice, Status, Tuning};
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::{product, random, reaches};
use paramcheck_rewriting_test_verdicts::{brief_verdict, decide, decide_briefly};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::marking::{ErrorCheck, Marking, from_tree};
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::scale::{assert_enough, seeds};

/// The maximum number of weight vectors to try for a net.
const MAX_WEIGHTINGS: usize = 20_000;

/// Linear invariants with a bound that no sum over a small net exceeds.
const LINEAR: InvariantKind = InvariantKind::Linear(16);

/// All weight vectors that every transition preserves, or `None` if there are too many to try.
fn invariants(net: &Net, kind: InvariantKind) -> Option<Vec<Vec<i8>>> {
    let count = kind.weights().count().checked_pow(net.place_count() as u32)?;
    if count > MAX_WEIGHTINGS {
        return None;
    }
    let mut all = product(vec![kind.weights().collect(); net.place_count()]);
    all.retain(|weights: &Vec<i8>| {
        let weight = |component, state| i64::from(weights[net.place(component, state).index()]);
        net.transitions().iter().all(|transition| {
            let pre = transition.moves.iter().map(|m| weight(m.component, m.from)).sum();
            let post = transition.moves.iter().map(|m| weight(m.component, m.to)).sum();
            kind.admits_transition(pre, post)
        })
    });
    Some(all)
}

fn is_refuted(net: &Net, kind: InvariantKind, invariants: &[Vec<i8>], marking: &Marking) -> bool {
    invariants.iter().any(|weights| {
        let weigh = |marking: &Marking| {
            marking.enumerate().map(|(id, &state)| i64::from(weights[net.place(id, state).index()])).sum()
        };
        kind.refutes(weigh(&net.initial()), weigh(marking))
    })
}

fn markings(net: &Net) -> impl Iterator<Item = Marking> {
    let states = net.components().iter().map(|c| (0..c.state_count).map(StateId::new).collect());
    product(states.collect()).into_iter().map(|states: Vec<StateId>| states.into_iter().collect())
}

/// A proved error is unreachable, and some weights refute it in every small net. No weights refute a
/// potential counterexample.
#[test]
fn the_engine_finds_weights_exactly_where_there_are_some() {
    let mut proved = 0;
    let mut open = 0;

    for seed in seeds(30, 30) {
        let Some((text, system)) = random::system(seed) else { continue };
        for (kind, error) in [LINEAR, InvariantKind::Modulo(3)]
            .into_iter()
            .flat_map(|kind| support::errors(&system).into_iter().map(move |error| (kind, error)))
        {
            let place = || format!("seed {seed}, {} by {kind}\n{text}", error.name);
            let only = InvariantChoice::only([kind]);
            let outcome =
                Direct::new(&system).decide(&error, &only, &mut NoExplorer, &support::small_budget());

            match outcome {
                Outcome::Proved { .. } => {
                    for net in
                        (1..=3).flat_map(|size| trees(&system, size)).map(|tree| unfold(&system, &tree))
                    {
                        let check = ErrorCheck::new(&system, &net, &error.formula);
                        let is_error = |marking: &Marking| check.holds(&net, marking);
                        let found = reaches(&net, 5_000, |marking| is_error(marking) == Some(true));
                        assert!(!found, "{}", place());
                        let Some(invariants) = invariants(&net, kind) else { continue };
                        for marking in markings(&net).filter(|marking| is_error(marking) == Some(true)) {
                            assert!(is_refuted(&net, kind, &invariants, &marking), "{}", place());
                            proved += 1;
                        }
                    }
                }

                Outcome::PotentialCounterexample { tree, marking, .. } => {
                    let net = unfold(&system, &tree);
                    let marking = from_tree(&net, &marking).expect("a marking");
                    let Some(invariants) = invariants(&net, kind) else { continue };
                    assert!(!is_refuted(&net, kind, &invariants, &marking), "{}", place());
                    open += 1;
                }
                Outcome::Stopped { .. } => {}
                other => panic!("{other:?}: {}", place()),
            }
        }
    }

    assert_enough!(proved > 20 && open > 50, "{proved} and {open}");
}

/// Errors proved by the last resort are unreachable in small instances, and enabling it loses no proof.
#[test]
fn the_last_resort_only_adds_proofs() {
    // Start with weak invariants, so that something is left to prove.
    let with = InvariantChoice {
        stages: vec![vec![InvariantKind::Exactly(2)]],
        last_resort: vec![InvariantKind::LINEAR, InvariantKind::Modulo(3)],
        clauses: true,
    };
    let without = InvariantChoice { last_resort: vec![], clauses: false, ..with.clone() };
    let mut proved = 0;
    let mut more = 0;
    for seed in seeds(30, 30) {
        let Some((text, system)) = random::system(seed) else { continue };
        for error in support::errors(&system) {
            let case = format!("seed {seed}, {}\n{text}", error.name);
            let statuses =
                [&with, &without].map(|invariants| decide_briefly(&system, &error, invariants, &case));
            let [Some(with), Some(without)] = statuses else { continue };
            let is_proved = |status: &Status| matches!(status, Status::Proved(_));
            if is_proved(&without) {
                proved += 1;
                assert!(is_proved(&with), "{case}");
            } else if let Status::Proved(by) = with {
                more += 1;
                assert!(
                    by.uses_clauses() || by.invariants.iter().any(|kind| kind.is_weighted()),
                    "{:?}",
                    by.invariants
                );
                for net in (1..=3).flat_map(|size| trees(&system, size)).map(|tree| unfold(&system, &tree)) {
                    let check = ErrorCheck::new(&system, &net, &error.formula);
                    let found = reaches(&net, 20_000, |marking| check.holds(&net, marking) == Some(true));
                    assert!(!found, "{case}");
                }
            }
        }
    }
    assert_enough!(proved > 10 && more > 1, "{proved} and {more}");
}

/// This model needs a weighted sum. No unweighted invariant suffices.
#[test]
fn a_proof_that_needs_weights() {
    let system = support::case("classic/unknown-pairs.rws");
    for error in support::errors(&system) {
        let by = |invariants: InvariantChoice| {
            let options = Tuning { max_states: 1_000, invariants, ..Tuning::default() };
            match decide(&system, &error, &options).expect("no bug").status {
                Status::Proved(proved) => Some(proved.invariants),
                _ => None,
            }
        };
        assert_eq!(by(InvariantChoice { last_resort: vec![], ..InvariantChoice::default() }), None);
        assert_eq!(by(InvariantChoice::default()), Some(vec![InvariantKind::LINEAR]));
        assert_eq!(
            by(InvariantChoice::only([InvariantKind::Linear(1)])),
            Some(vec![InvariantKind::Linear(1)])
        );
        assert_eq!(by(InvariantChoice::only([InvariantKind::Modulo(3)])), None);
    }
}

/// Errors proved with lemmas are unreachable in small instances, and enabling lemmas loses no proof. If they
/// do not help, the result reports that they were tried.
#[test]
fn clauses_only_add_proofs() {
    let mut proved = 0;
    let mut more = 0;

    for seed in seeds(25, 25) {
        let Some((text, system)) = random::system(seed) else { continue };
        for error in support::errors(&system) {
            let case = format!("seed {seed}, {}\n{text}", error.name);
            let verdicts = [true, false].map(|clauses| {
                let invariants =
                    InvariantChoice { clauses, ..InvariantChoice::only([InvariantKind::Exactly(2)]) };
                brief_verdict(&system, &error, &invariants, &case)
            });
            let [Some(with), Some(without)] = verdicts else { continue };

            let has_used_clauses = match &without.status {
                Status::Proved(proof) => proof.uses_clauses(),
                Status::Unknown(_) => without.has_tried_clauses,
                Status::Violated(_) => false,
            };
            assert!(!has_used_clauses, "{case}");

            match (without.status, with.status) {
                (Status::Proved(_), with) => {
                    proved += 1;
                    assert!(matches!(with, Status::Proved(_)), "{case}");
                }
                (_, Status::Proved(proof)) => {
                    more += 1;
                    assert!(proof.uses_clauses(), "{case}");
                    for net in
                        (1..=3).flat_map(|size| trees(&system, size)).map(|tree| unfold(&system, &tree))
                    {
                        let check = ErrorCheck::new(&system, &net, &error.formula);
                        let found = reaches(&net, 20_000, |marking| check.holds(&net, marking) == Some(true));
                        assert!(!found, "{case}");
                    }
                }
                (_, Status::Unknown(open)) => {
                    assert!(with.has_tried_clauses && open.tried == [InvariantKind::Exactly(2)], "{case}");
                }
                (_, Status::Violated(_)) => {}
            }
        }
    }

    assert_enough!(proved > 5 && more > 2, "{proved} and {more}");
}
