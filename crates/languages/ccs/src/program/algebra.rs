//! Synchronization algebras: which actions can occur alone, which synchronize, and the resulting action.
//!
//! This is Di Stefano et al.'s σ (Definition 2.3), extended to λ and to choreographies. Encoders consult an
//! [`Algebra`], so they are independent of the parallel operator. In every algebra here, an action has at
//! most one partner: its co-action for `|`, and otherwise itself. Synchronizing triples can therefore be
//! looked up by label.

use paramcheck_base::index::IndexVec;
use paramcheck_program::triple::Action;

use crate::syntax::model::{Label, LabelId, Synchronization, System, tau};

#[cfg(test)]
mod tests;

/// The number of operands in a joint step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Arity {
    /// Two.
    Two,
    /// All operands: σ is applied to each in turn.
    All,
}

/// A synchronization algebra.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Algebra<'a> {
    labels: &'a IndexVec<LabelId, Label>,
    complements: &'a IndexVec<LabelId, Option<LabelId>>,
    kind: &'a Synchronization,
}

impl<'a> Algebra<'a> {
    /// Creates the algebra of a parallel operator. `complements` maps the system's labels to their
    /// co-actions.
    pub(crate) fn new(
        system: &'a System,
        complements: &'a IndexVec<LabelId, Option<LabelId>>,
        kind: &'a Synchronization,
    ) -> Self {
        Algebra { labels: &system.labels, complements, kind }
    }

    /// Returns the number of operands in a joint step.
    pub(crate) fn arity(&self) -> Arity {
        match self.kind {
            Synchronization::Ccs | Synchronization::Rendezvous => Arity::Two,
            Synchronization::Hoare(_) => Arity::All,
        }
    }

    /// Returns σ(μ, \*), the action that results when an operand takes μ alone, or `None` (⊥) if it cannot.
    /// σ(λ, \*) = λ.
    pub(crate) fn alone(&self, action: Action) -> Option<Action> {
        let Action::Step(label) = action else { return Some(action) };
        let is_free = match self.kind {
            Synchronization::Ccs => true,
            Synchronization::Hoare(set) => set.binary_search(&label).is_err(),
            Synchronization::Rendezvous => !matches!(self.labels[label], Label::Communication { .. }),
        };
        is_free.then_some(action)
    }

    /// Returns the only partner of an action, and the label of their joint step. Returns `None` if σ(μ, ·) is
    /// always ⊥, as for `tau`.
    pub(crate) fn partner(&self, label: LabelId) -> Option<(LabelId, LabelId)> {
        match self.kind {
            Synchronization::Ccs => Some((self.complements[label]?, tau())),
            Synchronization::Hoare(set) => set.binary_search(&label).ok().map(|_| (label, label)),
            Synchronization::Rendezvous => {
                matches!(self.labels[label], Label::Communication { .. }).then_some((label, label))
            }
        }
    }
}
