//! From a system to its labeled transition system, breadth first.
//!
//! A state is one behavior per agent. Where agents take turns, the turn belongs to the state: then only the states
//! that are reached in turn are explored, which may be far fewer.

use paramcheck_reference::graph::{Graph, Numbering};

use super::behavior::BehaviorId;
use super::combine::Algebra;
use super::lts::{Lts, Transition};
use super::network::{Incomplete, Interpreter, Step};
use crate::model::System;
use crate::show;
use paramcheck_text::limits::{Budget, Phase};

#[cfg(test)]
mod tests;

/// What is known of a system's states.
pub struct Space {
    /// The labeled transition system; incomplete where a limit was reached.
    pub lts: Lts,
    /// The behaviors of the agents, and the turn; that of the first agent where none are taken.
    states: Numbering<(Vec<BehaviorId>, u32)>,
}

/// In which order agents act.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Order {
    Any,
    Turns,
}

impl Space {
    /// The behaviors of the agents in a state.
    pub(crate) fn state(&self, state: u32) -> &[BehaviorId] {
        &self.states[state as usize].0
    }
}

/// Explores all states of a system, or `max_states` of them where there are more. `Space::lts` shows
/// whether all were explored.
pub fn explore(system: &System, max_states: usize, budget: &Budget) -> Space {
    with_interpreter(system, budget, |interpreter| explore_with(interpreter, system, max_states, budget))
        .unwrap_or_else(|incomplete| {
            let mut lts = Lts::new(show::labels(system), Vec::new());
            lts.incomplete = Some(incomplete);
            Space { lts, states: Numbering::default() }
        })
}

/// Has `work` done with an interpreter of a system.
///
/// # Errors
/// The budget ended, or the system has too many agents.
pub fn with_interpreter<T>(
    system: &System,
    budget: &Budget,
    work: impl FnOnce(&mut Interpreter<'_>) -> T,
) -> Result<T, Incomplete> {
    let algebra = Algebra::new(system, budget);
    let mut interpreter = Interpreter::new(system, &algebra, budget)?;
    Ok(work(&mut interpreter))
}

/// Explores all states with an interpreter, which then knows the behaviors of all states.
pub fn explore_with(
    interpreter: &mut Interpreter<'_>,
    system: &System,
    max_states: usize,
    budget: &Budget,
) -> Space {
    search(interpreter, system, Order::Any, max_states, budget)
}

/// Explores the states that are reached when agents take turns, each with whose turn it is. Their
/// transitions are those of whoever has the turn: every run of the labeled transition system is one in turn,
/// and the other way round.
pub fn explore_turns_with(
    interpreter: &mut Interpreter<'_>,
    system: &System,
    max_states: usize,
    budget: &Budget,
) -> Space {
    search(interpreter, system, Order::Turns, max_states, budget)
}

fn search(
    interpreter: &mut Interpreter<'_>,
    system: &System,
    order: Order,
    max_states: usize,
    budget: &Budget,
) -> Space {
    budget.progress.enter(Phase::Exploring);
    let mut lts = Lts::new(show::labels(system), interpreter.agent_names());
    let (mut pace, mut visited) = (budget.pace(), 0);
    let (graph, cut) =
        Graph::explore_partly([(interpreter.initial(), 0)], max_states, |(state, turn), each| {
            let mut steps = interpreter.steps(state)?;
            let next = (order == Order::Turns).then(|| take_turn(&mut steps, *turn, state.len())).flatten();
            for step in steps {
                pace()?;
                let agents = lts.agent_set(&step.changes.iter().map(|(agent, _)| *agent).collect::<Vec<_>>());
                each((step.label, agents), (after(state, &step), next.unwrap_or(*turn)));
            }
            visited += 1;
            budget.progress.set(visited);
            Ok::<(), Incomplete>(())
        });
    for (state, _) in &graph.states {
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

/// The state after a step.
pub fn after(state: &[BehaviorId], step: &Step) -> Vec<BehaviorId> {
    let mut state = state.to_vec();
    for (agent, behavior) in &step.changes {
        state[*agent as usize] = *behavior;
    }
    state
}

/// Keeps the steps of the first agent from `turn` on that can take part in one. Gives whose turn it is after
/// them; `None` where nobody can act.
pub fn take_turn(steps: &mut Vec<Step>, turn: u32, agents: usize) -> Option<u32> {
    let agents = agents.max(1) as u32;
    let wait = |agent: u32| (agent + agents - turn) % agents;
    let able = steps.iter().flat_map(|step| step.changes.iter().map(|(agent, _)| *agent));
    let actor = able.min_by_key(|agent| wait(*agent))?;
    steps.retain(|step| step.changes.iter().any(|(agent, _)| *agent == actor));
    Some((actor + 1) % agents)
}
