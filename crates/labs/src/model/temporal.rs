//! A formula of linear temporal logic about agents, with the quantifiers in front of it written out.

use paramcheck_temporal::formula::{Atom, Formula, Unary};

use super::{AgentId, Expr};

/// What stands behind `ltl`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Temporal {
    /// The formula; its atoms are numbered as [`Temporal::atoms`] gives them.
    pub formula: Formula<Atom>,
    /// The conditions as they are written, each once.
    pub(crate) conditions: Vec<Expr>,
    /// Each combination of agents that the quantifiers in front stand for, the outermost first.
    pub(crate) bindings: Vec<Vec<AgentId>>,
}

impl Temporal {
    /// Per atom its condition, and the agents that are bound around it.
    pub fn atoms(&self) -> impl Iterator<Item = (&Expr, &[AgentId])> {
        self.bindings.iter().flat_map(|bound| self.conditions.iter().map(|one| (one, bound.as_slice())))
    }

    /// Whether it has `X`. Without, it can't see steps that change nothing (Lamport 1983).
    pub fn counts_steps(&self) -> bool {
        fn has_next(formula: &Formula<Atom>) -> bool {
            matches!(formula, Formula::Unary(Unary::Next, _)) || formula.parts().any(has_next)
        }
        has_next(&self.formula)
    }
}
