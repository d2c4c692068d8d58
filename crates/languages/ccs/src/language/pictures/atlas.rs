//! The mapping from behaviors and steps to the states and arrows in the picture of the automata.

use itertools::Itertools;
use paramcheck_picture::automata::JOIN;
use paramcheck_picture::key;

use super::{Part, build, edge_label};
use crate::semantics::behavior::BehaviorId;
use crate::semantics::inner::Inner;
use crate::semantics::network::{Interpreter, Step};
use crate::syntax::model::System;
use crate::syntax::show;

/// A map from states and steps to picture keys. It is valid only with the interpreter that built it.
pub(in crate::language) struct Atlas {
    /// The parts of each distinct agent. The first is the agent itself.
    parts: Vec<Vec<Part>>,
    /// The index in `parts` of each agent, or `None` if there is no picture.
    agents: Vec<Option<usize>>,
}

/// A state of one of an agent's parts.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Location {
    part: usize,
    state: usize,
}

impl Atlas {
    /// Builds the atlas. If the system is too large to draw, it has no keys.
    pub(in crate::language) fn new(system: &System, interpreter: &mut Interpreter<'_>) -> Self {
        let (_, parts) = build(system, interpreter).unwrap_or_default();
        let position = |first: &BehaviorId| parts.iter().position(|parts| parts[0].states[0] == *first);
        Atlas { agents: interpreter.initial().iter().map(position).collect(), parts }
    }

    fn parts(&self, agent: usize) -> Option<&[Part]> {
        Some(&self.parts[(*self.agents.get(agent)?)?])
    }

    /// The keys of the agents' current states.
    pub(in crate::language) fn locations(
        &self,
        interpreter: &mut Interpreter<'_>,
        state: &[BehaviorId],
    ) -> Vec<String> {
        let mut keys = Vec::new();
        for (agent, &behavior) in state.iter().enumerate() {
            let Some(parts) = self.parts(agent) else { continue };
            let found = locate(interpreter, parts, 0, behavior).into_iter().flatten();
            keys.extend(found.map(|Location { part, state }| key::state(parts[part].automaton, state)));
        }
        keys.into_iter().unique().collect()
    }

    /// The keys of the arrows that a step takes.
    pub(in crate::language) fn edges(
        &self,
        system: &System,
        interpreter: &mut Interpreter<'_>,
        from: &[BehaviorId],
        step: &Step,
    ) -> Vec<String> {
        let action = edge_label(show::label(system, step.via.unwrap_or(step.label)));
        let mut keys = Vec::new();
        for &(agent, target) in &step.changes {
            let (Some(parts), source) = (self.parts(agent as usize), from[agent as usize]) else { continue };
            let [before, after] =
                [source, target].map(|behavior| locate(interpreter, parts, 0, behavior).unwrap_or_default());
            let outgoing = before.iter().flat_map(|&Location { part, state }| {
                let outgoing = parts[part]
                    .transitions
                    .iter()
                    .filter(move |edge| edge.from == state && edge.label != JOIN);
                outgoing.map(move |edge| (part, edge))
            });
            // The label is the least reliable criterion, because the action may have been relabeled. The last
            // operand to terminate ends its composition, so its target state is not among the new locations.
            let best = outgoing.max_set_by_key(|&(part, edge)| {
                let arrives = after.contains(&Location { part, state: edge.to });
                let fits = if source == target {
                    arrives
                } else {
                    interpreter.is_terminated(&[parts[part].states[edge.to]])
                };
                let moves = arrives && edge.from != edge.to;
                (
                    moves,
                    moves || fits,
                    moves || edge.label.trim_start_matches('\'') == action.trim_start_matches('\''),
                )
            });
            keys.extend(
                best.iter().map(|(part, edge)| key::edge(parts[*part].automaton, edge.from, edge.to)),
            );
        }
        keys.into_iter().unique().collect()
    }
}

/// Locates a behavior in the part `index` and in its running operands. The parts form a small tree, which
/// bounds the recursion.
fn locate(
    interpreter: &mut Interpreter<'_>,
    parts: &[Part],
    index: usize,
    behavior: BehaviorId,
) -> Option<Vec<Location>> {
    let part = &parts[index];
    let mut exact = part.states.iter().position(|&state| state == behavior);
    if interpreter.is_terminated(&[behavior]) {
        exact = exact.or_else(|| part.states.iter().position(|&state| interpreter.is_terminated(&[state])));
    } else if let Inner::Parallel { operands, after, .. } = interpreter.inner(behavior) {
        for fork in &part.forks {
            let joins =
                part.transitions.iter().any(|edge| edge.from == fork.state && part.states[edge.to] == after);
            if !joins
                || fork.operands.len() != operands.len()
                || exact.is_some_and(|state| state != fork.state)
            {
                continue;
            }
            let below = fork
                .operands
                .clone()
                .zip(&operands)
                .map(|(index, &operand)| locate(interpreter, parts, index, operand));
            if let Some(below) = below.collect::<Option<Vec<_>>>() {
                return Some([vec![Location { part: index, state: fork.state }], below.concat()].concat());
            }
        }
    }
    Some(vec![Location { part: index, state: exact? }])
}
