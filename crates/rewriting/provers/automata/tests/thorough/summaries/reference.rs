//! A naive reference implementation of summaries. In one instance, it enumerates every choice of every
//! quantified interaction and every set of places.
//!
//! If the engine proves a property, invariants must exclude the error in every small instance. A potential
//! counterexample must be a smallest one that no invariant excludes.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_automata::direct::Outcome;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::random;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::marking::{ErrorCheck, from_tree};
use paramcheck_rewriting_unfolding::net::{Marking, Move, Net};
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::outcome;

/// Instances with more sets of places are skipped.
const MAX_SETS: usize = 1024;

/// An instance with all its invariants of one kind.
struct Expanded {
    net: Net,
    kind: InvariantKind,
    invariants: Vec<Vec<i8>>,
}

impl Expanded {
    fn new(net: Net, kind: InvariantKind) -> Option<Expanded> {
        kind.weights().count().checked_pow(net.place_count() as u32).filter(|&sets| sets <= MAX_SETS)?;
        let mut steps = net.transitions().iter().map(|one| one.moves.clone()).collect_vec();
        steps.extend(net.quantified_interactions().iter().flat_map(|one| one.choices()));
        let keeps = |set: &Vec<i8>| {
            steps.iter().all(|moves| {
                let sum = |state: fn(&Move) -> StateId| {
                    moves.iter().map(|one| i64::from(set[net.place(one.component, state(one)).index()])).sum()
                };
                kind.admits_transition(sum(|one| one.from), sum(|one| one.to))
            })
        };
        let invariants =
            (0..net.place_count()).map(|_| kind.weights()).multi_cartesian_product().filter(keeps).collect();
        Some(Expanded { net, kind, invariants })
    }

    fn excludes(&self, marking: &Marking) -> bool {
        let initial = self.net.initial();
        let refutes = |set: &Vec<i8>| {
            let [before, now] = [&initial, marking].map(|marking| {
                marking
                    .enumerate()
                    .map(|(id, &state)| i64::from(set[self.net.place(id, state).index()]))
                    .sum()
            });
            self.kind.admits_initial(before) && self.kind.refutes(before, now)
        };
        self.invariants.iter().any(refutes)
    }

    /// The error markings that no invariant excludes.
    fn open(&self, system: &System, error: &NamedError) -> Vec<Marking> {
        let check = ErrorCheck::new(system, &self.net, &error.formula);
        let all = self
            .net
            .components()
            .iter()
            .map(|one| (0..one.state_count).map(StateId::new))
            .multi_cartesian_product();
        all.map(Marking::from_iter)
            .filter(|one| check.holds(&self.net, one) == Some(true) && !self.excludes(one))
            .collect()
    }
}

/// Compares one result with the reference implementation. Returns whether the case was small enough to
/// compare.
fn compare(system: &System, error: &NamedError, kind: InvariantKind) -> Result<bool, &'static str> {
    let choice = InvariantChoice::only([kind]);
    let closed_below = match outcome(system, error, &choice, &support::small_budget()) {
        Outcome::Proved { .. } => 5,
        Outcome::PotentialCounterexample { tree, marking, .. } => {
            let Some(reference) = Expanded::new(unfold(system, &tree), kind) else {
                return Ok(false);
            };
            if !reference
                .open(system, error)
                .contains(&from_tree(&reference.net, &marking).expect("it is of this tree"))
            {
                return Err("the candidate is excluded, or no error");
            }
            tree.size()
        }
        _ => return Ok(false),
    };
    let smaller = (1..closed_below).flat_map(|size| trees(system, size).take(4));
    let mut references = smaller.filter_map(|tree| Expanded::new(unfold(system, &tree), kind));
    if references.all(|reference| reference.open(system, error).is_empty()) {
        Ok(true)
    } else {
        Err("a marking was overlooked")
    }
}

#[test]
fn engine_agrees_with_all_choices_and_all_sets() {
    let mut kinds = InvariantKind::all_up_to(2);
    kinds.extend([InvariantKind::Linear(8), InvariantKind::Modulo(3)]);
    let mut compared = 0;
    for seed in seeds(10, 10) {
        let (text, system) = random::quantified_interaction::system(seed);
        let mut errors = support::errors(&system);
        let goes_on = vec![
            ErrorFormula::Not(Box::new(ErrorFormula::Deadlock)),
            errors[errors.len() - 1].formula.clone(),
        ];
        errors.push(NamedError { name: "goes_on".to_owned(), formula: ErrorFormula::And(goes_on) });
        let either = ErrorFormula::Or(vec![ErrorFormula::Deadlock, errors[1].formula.clone()]);
        errors.push(NamedError { name: "either".to_owned(), formula: either });
        for (turn, error) in (seed as usize..).zip(&errors) {
            for kind in [kinds[turn % kinds.len()], kinds[turn % 3]] {
                let result = compare(&system, error, kind);
                compared += usize::from(result.unwrap_or_else(|fault| {
                    panic!("seed {seed}, {} by {kind}: {fault}\n{text}", error.name)
                }));
            }
        }
    }
    assert_enough!(compared > 50, "{compared} compared");
}
