//! Builds the labeled transition system of a system by breadth-first search.
//!
//! A state consists of one behavior per agent.

use paramcheck_base::limits::{Budget, Phase};
use paramcheck_reference::graph::{Graph, Numbering};

use super::behavior::BehaviorId;
use super::combine::Algebra;
use super::lts::{Lts, Transition};
use super::network::{Incomplete, Interpreter, Step};
use crate::syntax::model::System;
use crate::syntax::show;

#[cfg(test)]
mod tests;

/// The explored part of a state space.
pub struct Space {
    /// The labeled transition system, which is incomplete if a limit was reached.
    pub lts: Lts,
    /// For each state, the behaviors of the agents.
    states: Numbering<Vec<BehaviorId>>,
}

impl Space {
    /// Returns the behaviors of the agents in `state`.
    pub(crate) fn state(&self, state: u32) -> &[BehaviorId] {
        &self.states[state as usize]
    }
}

/// Explores up to `max_states` states of `system`. `Space::lts` records whether the exploration is complete.
pub fn explore(system: &System, max_states: usize, budget: &Budget) -> Space {
    with_interpreter(system, budget, |interpreter| explore_with(interpreter, system, max_states, budget))
        .unwrap_or_else(|incomplete| {
            let mut lts = Lts::new(show::labels(system), Vec::new());
            lts.incomplete = Some(incomplete);
            Space { lts, states: Numbering::default() }
        })
}

/// Calls `work` with an interpreter for `system`.
///
/// # Errors
/// The budget is exhausted, or the system has too many agents.
pub fn with_interpreter<T>(
    system: &System,
    budget: &Budget,
    work: impl FnOnce(&mut Interpreter<'_>) -> T,
) -> Result<T, Incomplete> {
    let algebra = Algebra::new(system, budget);
    let mut interpreter = Interpreter::new(system, &algebra, budget)?;
    Ok(work(&mut interpreter))
}

/// Like [`explore`], but uses the given interpreter, which can afterward interpret the behaviors of all
/// explored states.
pub(crate) fn explore_with(
    interpreter: &mut Interpreter<'_>,
    system: &System,
    max_states: usize,
    budget: &Budget,
) -> Space {
    budget.progress.enter(Phase::Exploring);
    let mut lts = Lts::new(show::labels(system), interpreter.agent_names());
    let mut pace = budget.pace();
    let mut visited = 0;
    let (graph, cut) = Graph::explore_partly([interpreter.initial()], max_states, |state, each| {
        for step in interpreter.steps(state)? {
            pace()?;
            let agents = lts.agent_set(&step.changes.iter().map(|(agent, _)| *agent).collect::<Vec<_>>());
            each((step.label, agents), after(state, &step));
        }
        visited += 1;
        budget.progress.set(visited);
        Ok::<(), Incomplete>(())
    });
    for state in &graph.states {
        lts.add_state(interpreter.is_terminated(state));
    }
    for (state, steps) in graph.transitions.into_iter().enumerate().take(graph.expanded + 1) {
        let transition = |((label, agents), target)| Transition { label, target: target as u32, agents };
        let transitions = steps.into_iter().map(transition).collect();
        if state < graph.expanded { lts.expand(transitions) } else { lts.expand_partly(transitions) }
    }
    lts.incomplete = cut.map(|cut| cut.into_error(Incomplete::States(max_states)));
    Space { lts, states: graph.states }
}

/// Returns the state after `step`.
pub fn after(state: &[BehaviorId], step: &Step) -> Vec<BehaviorId> {
    let mut state = state.to_vec();
    for (agent, behavior) in &step.changes {
        state[*agent as usize] = *behavior;
    }
    state
}

/// Keeps only the steps of the first enabled agent, searching cyclically from `turn`. Returns the next turn,
/// or `None` if no agent is enabled.
pub(crate) fn take_turn(steps: &mut Vec<Step>, turn: u32, agents: usize) -> Option<u32> {
    let agents = agents.max(1) as u32;
    let wait = |agent: u32| (agent + agents - turn) % agents;
    let enabled = steps.iter().flat_map(|step| step.changes.iter().map(|(agent, _)| *agent));
    let actor = enabled.min_by_key(|agent| wait(*agent))?;
    steps.retain(|step| step.changes.iter().any(|(agent, _)| *agent == actor));
    Some((actor + 1) % agents)
}
