//! The run of a counterexample.

use crate::model::LabelId;
use crate::semantics::behavior::BehaviorId;
use crate::semantics::network::Step;

/// A run of a system from its initial state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The states. There is one more state than there are steps. In a lasso, the last state equals the first
    /// state of the cycle.
    pub(crate) states: Vec<Vec<BehaviorId>>,
    /// The steps.
    pub(crate) steps: Vec<RunStep>,
    /// For a lasso, the length of the prefix in steps. The remaining steps repeat forever.
    pub loop_start: Option<usize>,
}

/// A step of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunStep {
    /// The label of the step.
    pub label: LabelId,
    /// The participating agents, in ascending order.
    pub agents: Vec<u32>,
}

impl RunStep {
    /// Whether `step` has the same label and agents. Its target is ignored.
    pub(super) fn is(&self, step: &Step) -> bool {
        self.label == step.label && step.changes.iter().map(|(agent, _)| agent).eq(&self.agents)
    }
}
