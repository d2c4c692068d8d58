//! A step as data: its [`Call`], and its [`Usage`] of sets and queues.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Access, Call, Change, Contents, Field, Transfer, Usage, Value};
use paramcheck_rewriting_protocol::instance::{InteractionId, SlotId, State};
use paramcheck_rewriting_protocol::semantics::{Interpreter, Origin, Step};
use paramcheck_rewriting_rules::quantified_interaction::Quantifier;

use super::Reference;

impl Reference<'_> {
    /// Lists the actions and the interactions.
    pub(super) fn origins(&self) -> impl Iterator<Item = Origin> {
        let actions = self.instance.protocol.actions.indices().map(Origin::Action);
        actions.chain(self.instance.interactions.indices().map(Origin::Interaction))
    }

    /// Returns the call of a step. That of a transition is its arrow, with the argument `self`.
    pub(super) fn call_of(&self, origin: Origin, arguments: &[i64]) -> Call {
        match origin {
            Origin::Action(id) => Call {
                action: self.instance.protocol.actions[id].name.clone(),
                arguments: self.instance.written_data(id, arguments),
            },
            Origin::Interaction(id) => self.interaction_call(id),
        }
    }

    /// Names an interaction by its ports, as in `out in`. Each port has its component as an argument, or else their sequence.
    fn interaction_call(&self, id: InteractionId) -> Call {
        let ports = &self.instance.protocol.architecture.ports;
        let (rule, position) = self.written(id);
        let written = &rule.interactions[position];
        let named = written.participants.len() + written.picked().count();
        let named = self.instance.interactions[id].participants.iter().take(named).collect_vec();

        let mut arguments = Vec::new();
        for port in named.iter().map(|participant| participant.port).unique() {
            let on_port = named.iter().filter(|participant| participant.port == port);
            let mut components =
                on_port.map(|participant| Value::Text(self.name(participant.component))).collect_vec();
            let value =
                if components.len() == 1 { components.remove(0) } else { Value::Sequence(components.into()) };
            arguments.push(Field::new(&ports[port], value));
        }

        let broadcasts = written.quantified.iter().filter(|term| term.quantifier == Quantifier::All);
        let names = named.iter().map(|participant| ports[participant.port].clone());
        Call {
            action: names.chain(broadcasts.map(|term| format!("all {}", ports[term.port]))).join(" "),
            arguments,
        }
    }

    /// Returns the usage of a step that makes these `changes`.
    pub(super) fn usage_of(&self, from: &State, step: &Step, changes: &[Change]) -> Usage {
        let variables = self.variables();
        let Ok(to) = &step.target else { return Usage::default() };
        if !variables.contents.contains(&Contents::Messages) {
            return Usage::default();
        }

        let mut transfers = Vec::new();
        for Change { variable, value } in
            changes.iter().filter(|it| variables.contents[it.variable] == Contents::Messages)
        {
            let mut add = |access, member| transfers.push(Transfer { variable: *variable, access, member });
            match (value, self.entries[*variable].is_set) {
                (_, true) => variables.slots[*variable]
                    .iter()
                    .for_each(|slot| self.compare_sets(*slot, from, to, &mut add)),
                (Value::Sequence(after), false) => {
                    compare_queues(
                        &self.value(*variable, from).as_sequence().unwrap_or_default(),
                        after,
                        &mut add,
                    );
                }
                _ => {}
            }
        }

        // This repeats the work of the step, which has fit its budget.
        let footprint =
            Interpreter::new(self.instance, &Budget::unlimited()).footprint(from, step).unwrap_or_default();
        for (slot, member) in footprint.members {
            if let Some(variable) = variables.of_slot[slot].filter(|variable| self.entries[*variable].is_set)
                && !transfers.iter().any(|known| known.variable == variable && known.member == member)
            {
                transfers.push(Transfer { variable, access: Access::Read, member });
            }
        }

        let used = footprint.slots.into_iter().filter_map(|slot| variables.of_slot[slot]);
        Usage {
            variables: used.chain(changes.iter().map(|change| change.variable)).sorted().dedup().collect(),
            transfers,
        }
    }

    /// Reports the members that one slot of a set loses and gains.
    fn compare_sets(&self, slot: SlotId, from: &State, to: &State, report: &mut impl FnMut(Access, Value)) {
        let instance = self.instance;
        if from[slot] == to[slot] {
            return;
        }
        if !instance.has_tables(instance.slots[slot].variable) {
            return report(
                if to[slot] == 0 { Access::Removed } else { Access::Added },
                instance.member(slot, &[]),
            );
        }

        let tables = [from, to].map(|state| instance.table(state, slot));
        let [before, after] = tables.each_ref().map(|table| BTreeSet::from_iter(table.rows()));
        before.difference(&after).for_each(|row| report(Access::Removed, instance.member(slot, row)));
        after.difference(&before).for_each(|row| report(Access::Added, instance.member(slot, row)));
    }
}

/// Reports the head that a queue loses, and the elements that it gains. It reports nothing if the step overwrites the queue.
fn compare_queues(before: &[Value], after: &[Value], report: &mut impl FnMut(Access, Value)) {
    let mut kept = before;
    if !after.starts_with(before) {
        kept = &before[1..];
        if !after.starts_with(kept) {
            return;
        }
        report(Access::Removed, before[0].clone());
    }
    after[kept.len()..].iter().for_each(|element| report(Access::Added, element.clone()));
}
