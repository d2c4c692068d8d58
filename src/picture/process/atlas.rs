//! Where an agent stands in the picture of [`agents`](fn@super::agents), and which arrows a step of it takes.
//!
//! In: behaviours, of the interpreter that drew the picture. Out: keys. An agent within a parallel composition
//! stands in several automata: in its own, and in that of each operand.

use itertools::Itertools;

use super::JOIN;
use super::agents::Part;
use crate::picture::automata::INTERNAL;
use crate::picture::key;
use paramcheck_process::semantics::behaviour::BehaviourId;
use paramcheck_process::semantics::inner::Inner;
use paramcheck_process::semantics::network::Interpreter;

/// The automata of an agent, its own first.
pub(crate) struct Atlas(pub(super) Vec<Part>);

impl Atlas {
    /// Whether it is that of the agents which begin like this.
    pub(crate) fn begins_with(&self, first: BehaviourId) -> bool {
        self.0[0].states[0] == first
    }

    /// The keys of the states in which an agent is.
    pub(crate) fn states(&self, interpreter: &mut Interpreter<'_>, behaviour: BehaviourId) -> Vec<String> {
        let found = self.locate(interpreter, 0, behaviour).into_iter().flatten();
        found.map(|(part, state)| key::state(self.0[part].automaton, state)).unique().collect()
    }

    /// The keys of the arrows from one behaviour to the next, in a step that the system calls `action`.
    pub(crate) fn edges(
        &self,
        interpreter: &mut Interpreter<'_>,
        behaviours: [BehaviourId; 2],
        action: &str,
    ) -> Vec<String> {
        let [before, after] = behaviours.map(|one| self.locate(interpreter, 0, one).unwrap_or_default());
        let action = if action == "tau" { INTERNAL } else { action.trim_start_matches('\'') };
        let leaving = before.iter().flat_map(|&(part, state)| {
            let own = self.0[part].transitions.iter().filter(move |one| one.0 == state && one.2 != JOIN);
            own.map(move |arrow| (part, arrow))
        });
        // The name counts last, as it may be relabelled. An operand that ends a composition arrives nowhere.
        let best = leaving.max_set_by_key(|&(part, (from, to, label))| {
            let arrives = after.contains(&(part, *to));
            let fits = match behaviours[0] == behaviours[1] {
                true => arrives,
                false => interpreter.is_terminated(&[self.0[part].states[*to]]),
            };
            let moves = arrives && from != to;
            (moves, moves || fits, moves || label.trim_start_matches('\'') == action)
        });
        best.iter().map(|(part, one)| key::edge(self.0[*part].automaton, one.0, one.1)).unique().collect()
    }

    /// Parts and their states. Parts are a small tree, which bounds the recursion.
    fn locate(
        &self,
        interpreter: &mut Interpreter<'_>,
        number: usize,
        behaviour: BehaviourId,
    ) -> Option<Vec<(usize, usize)>> {
        let part = &self.0[number];
        let mut exact = part.states.iter().position(|one| *one == behaviour);
        if interpreter.is_terminated(&[behaviour]) {
            exact = exact.or_else(|| part.states.iter().position(|one| interpreter.is_terminated(&[*one])));
        } else if let Inner::Parallel { operands, after, .. } = interpreter.inner(behaviour) {
            for (state, running) in &part.running {
                let joins = part.transitions.iter().any(|one| one.0 == *state && part.states[one.1] == after);
                if !joins || running.len() != operands.len() || exact.is_some_and(|one| one != *state) {
                    continue;
                }
                let below =
                    running.iter().zip(&operands).map(|(at, one)| self.locate(interpreter, *at, *one));
                if let Some(below) = below.collect::<Option<Vec<_>>>() {
                    return Some([vec![(number, *state)], below.concat()].concat());
                }
            }
        }
        Some(vec![(number, exact?)])
    }
}
