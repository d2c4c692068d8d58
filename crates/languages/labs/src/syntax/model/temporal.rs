//! LTL formulas about agents, in which quantifiers over temporal subformulas have been expanded.

use paramcheck_temporal::formula::{Atom, Formula, Unary};

use super::{AgentId, Expr};

/// The formula of an `ltl` property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Temporal {
    /// The formula. Its atoms are numbered in the order of [`Temporal::atoms`].
    pub formula: Formula<Atom>,
    /// The formula on one line, with parentheses that show how it was parsed.
    pub text: String,
    /// The distinct conditions, before quantifiers are expanded.
    pub(crate) conditions: Vec<Expr>,
    pub(crate) atoms: Vec<BoundCondition>,
}

/// An atom: a condition, with an agent for each of its bound variables.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct BoundCondition {
    /// The index into [`Temporal::conditions`].
    pub(crate) condition: usize,
    /// The bound agents, outermost first.
    pub(crate) bound: Vec<AgentId>,
}

impl Temporal {
    /// Returns the condition of each atom and the agents bound to its variables.
    pub(crate) fn atoms(&self) -> impl Iterator<Item = (&Expr, &[AgentId])> {
        self.atoms.iter().map(|atom| (&self.conditions[atom.condition], atom.bound.as_slice()))
    }

    /// Whether the formula contains `X`. A formula without `X` is invariant under stuttering (Lamport 1983).
    pub(crate) fn counts_steps(&self) -> bool {
        fn has_next(formula: &Formula<Atom>) -> bool {
            matches!(formula, Formula::Unary(Unary::Next, _)) || formula.parts().any(has_next)
        }
        has_next(&self.formula)
    }
}
