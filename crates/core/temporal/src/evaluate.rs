//! Evaluates formulas on lassos and finite prefixes, directly by the semantics of LTL.
//!
//! This module shares no code with the automata and searches, so it can check the counterexamples that they
//! find. A [`Word`] always determines the value of a formula, and a [`Prefix`] sometimes does.

use crate::formula::{Atom, Binary, Formula, Modality, Unary};
use crate::letter::{Letter, holds};

/// An ultimately periodic word, in which the letter at `back` follows the last letter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Word {
    /// The letters. There must be at least one.
    pub letters: Vec<Letter>,
    /// The position that follows the last letter.
    pub back: usize,
    /// For each position, whether a step is taken there. No step is taken after a run has ended.
    pub is_step: Vec<bool>,
}

impl Word {
    /// Whether `formula` holds at the first position.
    pub fn satisfies(&self, formula: &Formula<Atom>) -> bool {
        assert_eq!(self.is_step.len(), self.letters.len(), "each position says whether it has a step");
        self.values(formula).first().copied().unwrap_or(false)
    }

    /// Returns the position that follows `at`.
    fn next(&self, at: usize) -> usize {
        if at + 1 < self.letters.len() { at + 1 } else { self.back }
    }

    /// Returns the value of `formula` at each position (Baier and Katoen 2008, Section 5.1.2).
    fn values(&self, formula: &Formula<Atom>) -> Vec<bool> {
        let count = self.letters.len();
        let each = |value: &dyn Fn(usize) -> bool| (0..count).map(value).collect::<Vec<bool>>();

        match formula {
            Formula::True => vec![true; count],
            Formula::False => vec![false; count],
            Formula::Atom(atom) => each(&|at| holds(&self.letters[at], *atom)),
            Formula::Not(inner) => self.values(inner).into_iter().map(|value| !value).collect(),
            Formula::And(parts) => {
                let parts: Vec<Vec<bool>> = parts.iter().map(|part| self.values(part)).collect();
                each(&|at| parts.iter().all(|part| part[at]))
            }
            Formula::Or(parts) => {
                let parts: Vec<Vec<bool>> = parts.iter().map(|part| self.values(part)).collect();
                each(&|at| parts.iter().any(|part| part[at]))
            }
            Formula::Implies(left, right) => {
                let left = self.values(left);
                let right = self.values(right);
                each(&|at| !left[at] || right[at])
            }
            Formula::Iff(left, right) => {
                let left = self.values(left);
                let right = self.values(right);
                each(&|at| left[at] == right[at])
            }
            Formula::Unary(Unary::Next, inner) => {
                let inner = self.values(inner);
                each(&|at| inner[self.next(at)])
            }
            Formula::Unary(Unary::Finally, inner) => self.until(&vec![true; count], &self.values(inner)),
            Formula::Unary(Unary::Globally, inner) => self.forever(&self.values(inner)),

            Formula::Binary(operator, left, right) => {
                let left = self.values(left);
                let right = self.values(right);
                let until = |left: &[bool], right: &[bool]| self.until(left, right);
                match operator {
                    Binary::Until => until(&left, &right),
                    Binary::WeakUntil => {
                        let reached = until(&left, &right);
                        let kept = self.forever(&left);
                        each(&|at| reached[at] || kept[at])
                    }
                    Binary::Release => {
                        let not = |values: &[bool]| values.iter().map(|value| !value).collect::<Vec<bool>>();
                        not(&until(&not(&left), &not(&right)))
                    }
                }
            }

            Formula::Observation(modality, observation, inner) => {
                let inner = self.values(inner);
                let observed = |at: usize| self.is_step[at] && holds(&self.letters[at], *observation);
                match modality {
                    Modality::Diamond => each(&|at| observed(at) && inner[self.next(at)]),
                    Modality::Box => each(&|at| !observed(at) || inner[self.next(at)]),
                }
            }
        }
    }

    /// Returns the value of `left U right` at each position, computed as a least fixpoint.
    fn until(&self, left: &[bool], right: &[bool]) -> Vec<bool> {
        let mut values = right.to_vec();
        // Two backward passes reach the fixpoint: the second propagates values across the end of the cycle.
        for _ in 0..2 {
            for at in (0..values.len()).rev() {
                values[at] = values[at] || left[at] && values[self.next(at)];
            }
        }
        values
    }

    fn forever(&self, inner: &[bool]) -> Vec<bool> {
        let fails: Vec<bool> = inner.iter().map(|value| !value).collect();
        self.until(&vec![true; inner.len()], &fails).into_iter().map(|fails| !fails).collect()
    }
}

/// A finite prefix of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Prefix {
    /// The letter of each position. A step is taken at every position except the last.
    pub letters: Vec<Letter>,
    /// The atoms that refer to the next step. Their values are unknown at the last position.
    pub step_atoms: Letter,
}

/// The value at each position, or `None` if the prefix does not determine it.
type Values = Vec<Option<bool>>;

impl Prefix {
    /// Returns the value of `formula` at the first position, if the prefix determines it.
    ///
    /// The evaluation uses Kleene's three-valued logic, so it is sound but incomplete. For example, it
    /// returns `None` for `F (a & !a)`, although no continuation satisfies that formula.
    pub fn value(&self, formula: &Formula<Atom>) -> Option<bool> {
        self.values(formula).first().copied().flatten()
    }

    fn values(&self, formula: &Formula<Atom>) -> Values {
        let count = self.letters.len();
        let each = |value: &dyn Fn(usize) -> Option<bool>| (0..count).map(value).collect::<Values>();

        match formula {
            Formula::True => vec![Some(true); count],
            Formula::False => vec![Some(false); count],
            Formula::Atom(atom) => each(&|at| self.atom(*atom, at)),
            Formula::Not(inner) => not(self.values(inner)),
            Formula::And(parts) => {
                let parts: Vec<Values> = parts.iter().map(|part| self.values(part)).collect();
                each(&|at| parts.iter().map(|part| part[at]).reduce(and).unwrap_or(Some(true)))
            }
            Formula::Or(parts) => {
                let parts: Vec<Values> = parts.iter().map(|part| self.values(part)).collect();
                each(&|at| parts.iter().map(|part| part[at]).reduce(or).unwrap_or(Some(false)))
            }
            Formula::Implies(left, right) => {
                let left = not(self.values(left));
                let right = self.values(right);
                each(&|at| or(left[at], right[at]))
            }
            Formula::Iff(left, right) => {
                let left = self.values(left);
                let right = self.values(right);
                each(&|at| Some(left[at]? == right[at]?))
            }
            Formula::Unary(Unary::Next, inner) => shifted(&self.values(inner)),
            Formula::Unary(Unary::Finally, inner) => until(&vec![Some(true); count], &self.values(inner)),
            Formula::Unary(Unary::Globally, inner) => {
                not(until(&vec![Some(true); count], &not(self.values(inner))))
            }

            Formula::Binary(operator, left, right) => {
                let left = self.values(left);
                let right = self.values(right);
                match operator {
                    Binary::Until => until(&left, &right),
                    // φ W ψ = !(!ψ U (!φ & !ψ)), φ R ψ = !(!φ U !ψ)
                    Binary::WeakUntil => {
                        let left = not(left);
                        let right = not(right);
                        not(until(&right, &each(&|at| and(left[at], right[at]))))
                    }
                    Binary::Release => not(until(&not(left), &not(right))),
                }
            }

            Formula::Observation(modality, observation, inner) => {
                let next = shifted(&self.values(inner));
                match modality {
                    Modality::Diamond => each(&|at| and(self.atom(*observation, at), next[at])),
                    Modality::Box => {
                        each(&|at| or(self.atom(*observation, at).map(|holds| !holds), next[at]))
                    }
                }
            }
        }
    }

    fn atom(&self, atom: Atom, at: usize) -> Option<bool> {
        let is_open = at + 1 == self.letters.len() && holds(&self.step_atoms, atom);
        (!is_open).then(|| holds(&self.letters[at], atom))
    }
}

fn and(left: Option<bool>, right: Option<bool>) -> Option<bool> {
    match (left, right) {
        (Some(false), _) | (_, Some(false)) => Some(false),
        (Some(true), Some(true)) => Some(true),
        _ => None,
    }
}

fn or(left: Option<bool>, right: Option<bool>) -> Option<bool> {
    match (left, right) {
        (Some(true), _) | (_, Some(true)) => Some(true),
        (Some(false), Some(false)) => Some(false),
        _ => None,
    }
}

fn not(values: Values) -> Values {
    values.into_iter().map(|value| value.map(|value| !value)).collect()
}

/// Returns the value at the next position, for each position. The value after the last position is unknown.
fn shifted(values: &Values) -> Values {
    values.iter().skip(1).copied().chain([None]).collect()
}

fn until(left: &Values, right: &Values) -> Values {
    let mut values = vec![None; left.len()];
    let mut next = None;
    for at in (0..left.len()).rev() {
        next = or(right[at], and(left[at], next));
        values[at] = next;
    }
    values
}
