//! The run of a counterexample.

use crate::model::LabelId;
use crate::semantics::behavior::BehaviorId;
use crate::semantics::network::Step;

/// A run of a system from its initial state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The states; one more than steps. Of an infinite run, the last is where the loop began.
    pub(crate) states: Vec<Vec<BehaviorId>>,
    /// The steps.
    pub(crate) steps: Vec<RunStep>,
    /// For an infinite run, the number of steps before the loop: all others repeat forever.
    pub loop_start: Option<usize>,
}

/// A step of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunStep {
    /// What is done.
    pub label: LabelId,
    /// Who takes part, ascending.
    pub agents: Vec<u32>,
}

impl RunStep {
    /// Whether a step of the interpreter is this one, apart from where it leads.
    pub(super) fn is(&self, step: &Step) -> bool {
        self.label == step.label && step.changes.iter().map(|(agent, _)| agent).eq(&self.agents)
    }
}
