//! The syntax tree of linear temporal logic (LTL) over the states and steps of a run.
//!
//! A run is a sequence of states and the steps between them. If no step is enabled, the last state repeats
//! forever. A formula is evaluated at a position of a run. Each language defines its own atoms: [`Formula`]
//! is generic over them, [`parser`] calls the language to parse them, and [`Formula::try_map`] resolves each
//! to an [`Atom`].
//!
//! | notation | holds at position i if |
//! | --- | --- |
//! | `X φ` | φ holds at i + 1 |
//! | `F φ` | φ holds at some position from i on |
//! | `G φ` | φ holds at every position from i on |
//! | `φ U ψ` | ψ holds at some position from i on, and φ holds from i until just before that position |
//! | `φ W ψ` | `φ U ψ` holds, or φ holds forever: `(φ U ψ) \| G φ` |
//! | `φ R ψ` | ψ holds up to and including the first position that satisfies φ, or forever: `!(!φ U !ψ)` |
//! | `<<o>> φ` | a step that satisfies o is taken at i, and φ holds at i + 1 |
//! | `[[o]] φ` | no step that satisfies o is taken at i, or φ holds at i + 1 |
//!
//! Conjunctions and disjunctions are stored as lists. The parser's nesting limit ([`parser::MAX_DEPTH`])
//! therefore bounds the depth of a formula, and the recursion depth of every traversal.

pub mod parser;
mod print;
mod vacuity;

use std::cell::RefCell;
use std::convert::Infallible;

/// A resolved atom: the index of one bit in a [letter](crate::letter).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Atom(pub u32);

/// A unary temporal operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Unary {
    /// `X`
    Next,
    /// `F`
    Finally,
    /// `G`
    Globally,
}

/// A binary temporal operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Binary {
    /// `U`
    Until,
    /// `R`
    Release,
    /// `W`
    WeakUntil,
}

/// The modality of an observation, which constrains the next step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Modality {
    /// `<<o>> φ`: the next step satisfies o, and φ holds after it.
    Diamond,
    /// `[[o]] φ`: if the next step satisfies o, then φ holds after it.
    Box,
}

/// A formula over atoms `A`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Formula<A> {
    /// `true`
    True,
    /// `false`
    False,
    /// An atom of the language.
    Atom(A),
    /// `!φ`
    Not(Box<Formula<A>>),
    /// `φ & ψ & …`
    And(Vec<Formula<A>>),
    /// `φ | ψ | …`
    Or(Vec<Formula<A>>),
    /// `φ -> ψ`
    Implies(Box<Formula<A>>, Box<Formula<A>>),
    /// `φ <-> ψ`
    Iff(Box<Formula<A>>, Box<Formula<A>>),
    /// `X φ`, `F φ`, `G φ`
    Unary(Unary, Box<Formula<A>>),
    /// `φ U ψ`, `φ R ψ`, `φ W ψ`
    Binary(Binary, Box<Formula<A>>, Box<Formula<A>>),
    /// `<<o>> φ` or `[[o]] φ`, where o is an atom about the next step.
    Observation(Modality, A, Box<Formula<A>>),
}

impl<A> Formula<A> {
    /// Returns `F φ`.
    #[must_use]
    pub fn finally(self) -> Self {
        Formula::Unary(Unary::Finally, Box::new(self))
    }

    /// Returns `G φ`.
    #[must_use]
    pub fn globally(self) -> Self {
        Formula::Unary(Unary::Globally, Box::new(self))
    }

    /// Returns `X φ`.
    #[must_use]
    pub fn next(self) -> Self {
        Formula::Unary(Unary::Next, Box::new(self))
    }

    /// Returns `!φ`.
    #[must_use]
    pub fn negated(self) -> Self {
        Formula::Not(Box::new(self))
    }

    /// Replaces each atom by the formula that `atom` returns, and the atom of each observation by the result
    /// of `observation`.
    ///
    /// # Errors
    /// The first error of `atom` or `observation`, in source order.
    pub fn try_map<'a, B, E>(
        &'a self,
        atom: &mut impl FnMut(&'a A) -> Result<Formula<B>, E>,
        observation: &mut impl FnMut(&'a A) -> Result<B, E>,
    ) -> Result<Formula<B>, E> {
        let mut part = |part: &'a Formula<A>| part.try_map(atom, observation);
        Ok(match self {
            Formula::True => Formula::True,
            Formula::False => Formula::False,
            Formula::Atom(leaf) => return atom(leaf),
            Formula::Not(inner) => Formula::Not(Box::new(part(inner)?)),
            Formula::And(parts) => Formula::And(parts.iter().map(part).collect::<Result<_, E>>()?),
            Formula::Or(parts) => Formula::Or(parts.iter().map(part).collect::<Result<_, E>>()?),
            Formula::Implies(left, right) => Formula::Implies(Box::new(part(left)?), Box::new(part(right)?)),
            Formula::Iff(left, right) => Formula::Iff(Box::new(part(left)?), Box::new(part(right)?)),
            Formula::Unary(operator, inner) => Formula::Unary(*operator, Box::new(part(inner)?)),
            Formula::Binary(operator, left, right) => {
                Formula::Binary(*operator, Box::new(part(left)?), Box::new(part(right)?))
            }
            Formula::Observation(modality, leaf, inner) => {
                let leaf = observation(leaf)?;
                Formula::Observation(*modality, leaf, Box::new(inner.try_map(atom, observation)?))
            }
        })
    }

    /// Replaces each atom, including those of observations, by its image under `atom`.
    pub fn map<B>(&self, mut atom: impl FnMut(&A) -> B) -> Formula<B> {
        self.substitute(|leaf| Formula::Atom(atom(leaf)))
    }

    /// Replaces each atom by a formula, in source order.
    ///
    /// # Panics
    /// The atom of an observation is replaced by a formula that is not an atom.
    pub fn substitute<'a, B>(&'a self, atom: impl FnMut(&'a A) -> Formula<B>) -> Formula<B> {
        let atom = RefCell::new(atom);
        let mut observation = |leaf| match atom.borrow_mut()(leaf) {
            Formula::Atom(image) => Ok(image),
            _ => unreachable!("an observation has an atom"),
        };
        let Ok(result) =
            self.try_map::<B, Infallible>(&mut |leaf| Ok(atom.borrow_mut()(leaf)), &mut observation);
        result
    }

    /// Returns the atoms, including those of observations, in source order.
    pub fn atoms(&self) -> Vec<&A> {
        let mut atoms = Vec::new();
        let mut open = vec![self];
        while let Some(formula) = open.pop() {
            if let Formula::Atom(atom) | Formula::Observation(_, atom, _) = formula {
                atoms.push(atom);
            }
            let parts: Vec<&Formula<A>> = formula.parts().collect();
            open.extend(parts.into_iter().rev());
        }
        atoms
    }

    /// Whether the formula or one of its subformulas satisfies `test`.
    pub fn contains(&self, test: &impl Fn(&Formula<A>) -> bool) -> bool {
        test(self) || self.parts().any(|part| part.contains(test))
    }

    /// Whether the outermost operator is temporal or an observation.
    pub fn is_temporal(&self) -> bool {
        matches!(self, Formula::Unary(..) | Formula::Binary(..) | Formula::Observation(..))
    }

    /// Returns the immediate subformulas, in source order.
    pub fn parts(&self) -> impl Iterator<Item = &Formula<A>> {
        let (two, many): ([Option<&Formula<A>>; 2], &[Formula<A>]) = match self {
            Formula::True | Formula::False | Formula::Atom(_) => ([None, None], &[]),
            Formula::Not(inner) | Formula::Unary(_, inner) | Formula::Observation(_, _, inner) => {
                ([Some(inner), None], &[])
            }
            Formula::Implies(left, right) | Formula::Iff(left, right) | Formula::Binary(_, left, right) => {
                ([Some(left), Some(right)], &[])
            }
            Formula::And(parts) | Formula::Or(parts) => ([None, None], parts),
        };
        two.into_iter().flatten().chain(many)
    }
}
