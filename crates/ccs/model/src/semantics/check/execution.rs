//! A replayed run with its states rendered as text, so that it can be shown without an interpreter.

use super::replay::Evidence;
use super::trace::Run;
use crate::model::LabelId;
use crate::semantics::network::{Interpreter, Step};

/// The maximum length of a rendered process, in bytes. It is approximate, because names are not truncated.
const MAX_SHOWN: usize = 100;

/// A counterexample that has been confirmed by replay.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Execution {
    /// The initial process of each agent.
    pub initial: Vec<String>,
    /// The steps.
    pub steps: Vec<ExecutionStep>,
    /// For a lasso, the length of the prefix in steps. The remaining steps repeat forever.
    pub loop_start: Option<usize>,
    /// The status of the last state of a finite run.
    pub end: Option<RunEnd>,
    /// Under round-robin, the agent that has the turn at the end of a finite run.
    pub end_turn: Option<u32>,
}

/// A step of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExecutionStep {
    /// The label of the step.
    pub label: LabelId,
    /// The action, if the step is a `tau` that synchronizes an action with its co-action.
    pub via: Option<LabelId>,
    /// Under round-robin, the agent that has the turn.
    pub turn: Option<u32>,
    /// The participating agents in ascending order, each with its process after the step.
    pub participants: Vec<(u32, String)>,
}

/// The status of the last state of a finite run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RunEnd {
    /// Every agent has terminated.
    Terminated,
    /// No step is enabled, but some agent has not terminated.
    Stuck,
    /// The run could continue.
    Open,
}

impl Execution {
    /// Renders `run`, using the `evidence` from its replay.
    pub fn new(interpreter: &mut Interpreter<'_>, run: &Run, evidence: &Evidence) -> Self {
        let first = &run.states[0];
        let last = &run.states[run.steps.len()];
        let end = match run.loop_start {
            Some(_) => None,
            None if interpreter.is_terminated(last) => Some(RunEnd::Terminated),
            None if interpreter.steps(last).is_ok_and(|steps| steps.is_empty()) => Some(RunEnd::Stuck),
            None => Some(RunEnd::Open),
        };
        let turn = |moment: usize| evidence.turns.get(moment).copied().flatten();
        let step = |(moment, step): (usize, &Step)| ExecutionStep {
            label: step.label,
            via: step.via,
            turn: turn(moment),
            participants: step
                .changes
                .iter()
                .map(|(agent, behavior)| (*agent, interpreter.show(*behavior, MAX_SHOWN)))
                .collect(),
        };
        Execution {
            initial: first.iter().map(|behavior| interpreter.show(*behavior, MAX_SHOWN)).collect(),
            steps: evidence.steps.iter().enumerate().map(step).collect(),
            loop_start: run.loop_start,
            end,
            end_turn: turn(run.steps.len()).filter(|_| run.loop_start.is_none()),
        }
    }
}
