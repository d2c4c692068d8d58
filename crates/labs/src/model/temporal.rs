//! A formula of linear temporal logic about agents, with its quantifiers over formulas expanded.

use paramcheck_temporal::formula::{Atom, Formula, Unary};

use super::{AgentId, Expr};

/// What stands behind `ltl`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Temporal {
    /// The formula; its atoms are numbered as [`Temporal::atoms`] gives them.
    pub formula: Formula<Atom>,
    /// The formula on one line, with the parentheses that show how it was read.
    pub(crate) text: String,
    /// The conditions as they are written, each once.
    pub(crate) conditions: Vec<Expr>,
    pub(crate) atoms: Vec<BoundCondition>,
}

/// An atom: a condition with agents for its quantified variables.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct BoundCondition {
    /// The position in [`Temporal::conditions`].
    pub(crate) condition: usize,
    /// The agents, the outermost first.
    pub(crate) bound: Vec<AgentId>,
}

impl Temporal {
    /// Per atom its condition, and the agents that are bound around it.
    pub fn atoms(&self) -> impl Iterator<Item = (&Expr, &[AgentId])> {
        self.atoms.iter().map(|atom| (&self.conditions[atom.condition], atom.bound.as_slice()))
    }

    /// Whether it has `X`. Without, it can't see steps that change nothing (Lamport 1983).
    pub fn counts_steps(&self) -> bool {
        fn has_next(formula: &Formula<Atom>) -> bool {
            matches!(formula, Formula::Unary(Unary::Next, _)) || formula.parts().any(has_next)
        }
        has_next(&self.formula)
    }
}
