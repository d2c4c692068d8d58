//! Decomposes an agent that contains a parallel composition into the operands and the continuation.
//!
//! The [`Inner`] structure of a behavior lets a caller, such as the drawing code, examine the operands one by
//! one without exploring their interleavings.

use paramcheck_base::index::Idx;
use rustc_hash::FxHashSet;

use super::behavior::{Behavior, BehaviorId, Behaviors};
use crate::syntax::model::{RelabelingId, RestrictionId, Term, TermId};

/// The top-level structure of a behavior.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Inner {
    /// The active part of the behavior is not a parallel composition.
    Sequential,
    /// The active part is a parallel composition, possibly followed by a continuation.
    Parallel {
        /// The operands, without the operators that enclose the composition.
        operands: Vec<BehaviorId>,
        /// The behavior after all operands have terminated.
        after: BehaviorId,
        /// Whether a restriction encloses the composition.
        is_restricted: bool,
    },
    /// A choice with a parallel composition among its alternatives. The first step of an operand resolves the
    /// choice, so the operands do not start independently.
    Alternative,
}

/// An operator that encloses the active part of a behavior.
enum Enclosing {
    Before(BehaviorId),
    Restrict(RestrictionId),
    Relabel(RelabelingId),
}

/// The active part of a behavior.
enum Head<'a> {
    Parallel(Vec<BehaviorId>),
    Choice(&'a [TermId]),
    Other,
}

impl Behaviors<'_> {
    /// Returns the top-level structure of a behavior.
    pub(crate) fn inner(&mut self, id: BehaviorId) -> Inner {
        let mut enclosing = Vec::new();
        let operands = match self.head(id, |operator| enclosing.push(operator)) {
            Head::Parallel(operands) => operands,
            Head::Choice(parts) if self.has_parallel(parts) => return Inner::Alternative,
            Head::Choice(_) | Head::Other => return Inner::Sequential,
        };
        let mut after = self.of_term(TermId::new(0));
        let mut is_restricted = false;
        for operator in enclosing.into_iter().rev() {
            is_restricted |= matches!(operator, Enclosing::Restrict(_));
            after = match operator {
                Enclosing::Before(next) => self.sequence(after, next),
                _ if self.is_terminated(after) => after,
                Enclosing::Restrict(set) => self.intern(Behavior::Restrict(after, set)),
                Enclosing::Relabel(map) => self.intern(Behavior::Relabel(after, map)),
            };
        }
        Inner::Parallel { operands, after, is_restricted }
    }

    /// Returns the active part of a behavior. Calls `visit` for each enclosing operator, outermost first.
    fn head(&self, id: BehaviorId, mut visit: impl FnMut(Enclosing)) -> Head<'_> {
        let mut at = id;
        loop {
            at = match self.get(at) {
                Behavior::Sequence(first, second) => {
                    visit(Enclosing::Before(*second));
                    *first
                }
                Behavior::Restrict(inside, set) => {
                    visit(Enclosing::Restrict(*set));
                    *inside
                }
                Behavior::Relabel(inside, map) => {
                    visit(Enclosing::Relabel(*map));
                    *inside
                }
                Behavior::Parallel(_, operands) => return Head::Parallel(operands.to_vec()),
                Behavior::Term(term) => match &self.system.terms[*term] {
                    Term::Constant(constant) => self.of_term(self.system.constants[*constant].body),
                    Term::Choice(parts) => return Head::Choice(parts),
                    _ => return Head::Other,
                },
            };
        }
    }

    /// Whether any of the `alternatives` is a parallel composition.
    fn has_parallel(&self, alternatives: &[TermId]) -> bool {
        let mut todo = alternatives.to_vec();
        let mut known = FxHashSet::default();
        while let Some(term) = todo.pop() {
            if !known.insert(term) {
                continue;
            }
            match self.head(self.of_term(term), |_| ()) {
                Head::Parallel(_) => return true,
                Head::Choice(parts) => todo.extend(parts),
                Head::Other => {}
            }
        }
        false
    }
}
