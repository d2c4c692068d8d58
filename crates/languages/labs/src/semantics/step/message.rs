//! Stigmergy messages: lists the pending ones, and computes their effect on the receivers (thesis, Table
//! 3.8).

use super::{Label, Outcome, Semantics, State, Stepper};
use crate::semantics::evaluate::{Choices, Evaluator, Halt, Value};
use crate::syntax::model::{AgentId, TupleId};

/// The kind of a message.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Message {
    Confirm,
    Propagate,
}

impl Stepper<'_> {
    /// Returns the pending messages.
    pub(super) fn messages(&self, state: &State) -> Vec<Label> {
        let system = self.system;
        let store = &state.store;
        let mut all = Vec::new();
        for agent in self.system.agents.indices() {
            for tuple in self.system.tuples.indices() {
                all.extend(store.confirms(system, agent, tuple).then_some(Label::Confirm(agent, tuple)));
                all.extend(store.propagates(system, agent, tuple).then_some(Label::Propagate(agent, tuple)));
            }
        }
        all
    }

    /// Returns the outcome of the step `label`, or `None` if it is not a message.
    pub(super) fn sent(&self, state: &State, label: &Label) -> Option<Outcome> {
        match *label {
            Label::Act(_) => None,
            Label::Confirm(agent, tuple) => Some(self.message(state, agent, tuple, Message::Confirm)),
            Label::Propagate(agent, tuple) => Some(self.message(state, agent, tuple, Message::Propagate)),
        }
    }

    /// Sends the sender's copy of `tuple`, as a propagation or as a confirmation request.
    fn message(&self, state: &State, sender: AgentId, tuple: TupleId, kind: Message) -> Outcome {
        let is_confirm = kind == Message::Confirm;
        let system = self.system;
        let before = &state.store;
        let mut store = before.clone();

        if is_confirm {
            store.set_confirms(system, sender, tuple, false);
        } else {
            store.set_propagates(system, sender, tuple, false);
        }

        let link = &system.stigmergies[system.tuples[tuple].stigmergy].link;
        let rank = before.rank(system, sender, tuple);
        let values: Vec<Value> = system.cells_of(tuple, sender).map(|cell| before.cells[cell]).collect();
        let mut older = Vec::new();
        for receiver in system.holders(tuple).filter(|holder| *holder != sender) {
            let known = before.rank(system, receiver, tuple);
            let receives =
                known < rank || is_confirm && (known > rank || self.rules.semantics == Semantics::Paper);
            if !receives {
                continue;
            }

            let mut evaluator = Evaluator::new(system, &before.cells, self.rules.width);
            (evaluator.first, evaluator.second) = (Some(sender), Some(receiver));
            match evaluator.is_true(link, &mut Choices::default()) {
                Ok(true) => {}
                Ok(false) | Err(Halt::NoChoice | Halt::Foreign) => continue,
                Err(Halt::Fault(fault)) => return Err(fault),
            }

            store.set_propagates(system, receiver, tuple, true);
            if known < rank {
                store.set_confirms(system, receiver, tuple, false);
                for (cell, value) in system.cells_of(tuple, receiver).zip(&values) {
                    store.cells[cell] = *value;
                }
                older.push(receiver);
            }
        }

        store.level(system, &older, sender, tuple);
        Ok(State { store, terms: state.terms.clone() })
    }

    /// Delivers all pending messages, or returns `None` if the budget is exhausted. Messages are ordered by
    /// agent ID, then confirmations before propagations, then by tuple.
    pub(super) fn delivered(&self, mut state: State) -> Option<Outcome> {
        let tuples = || self.system.tuples.indices();
        let mut sent: u8 = 0;
        loop {
            let pending = self.system.agents.indices().find_map(|agent| {
                let confirm = tuples().find(|tuple| state.store.confirms(self.system, agent, *tuple));
                let propagate = || tuples().find(|tuple| state.store.propagates(self.system, agent, *tuple));
                confirm
                    .map(|tuple| (agent, tuple, Message::Confirm))
                    .or_else(|| propagate().map(|tuple| (agent, tuple, Message::Propagate)))
            });
            let Some((agent, tuple, kind)) = pending else { return Some(Ok(state)) };
            sent = sent.wrapping_add(1);
            if self.is_stopped(sent == 0) {
                return None;
            }
            match self.message(&state, agent, tuple, kind) {
                Ok(next) => state = next,
                fault => return Some(fault),
            }
        }
    }
}
