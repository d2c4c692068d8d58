//! The variables of a trace, which are the [entries](Entry) of an instance, and their values.

use std::cell::OnceCell;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_interface::{Contents, Selector, Value, Variable};
use paramcheck_rewriting_protocol::instance::{Instance, SlotId, State};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Protocol, Statement, VariableId, is_same};
use paramcheck_rewriting_protocol::semantics::Entry;

use super::Reference;
use crate::pictures;

/// The tables that relate the variables of a trace to the slots of an instance.
pub(super) struct Variables {
    /// The slots of each variable.
    pub(super) slots: Vec<Vec<SlotId>>,
    /// The variable of each slot, if it has one.
    pub(super) of_slot: IndexVec<SlotId, Option<usize>>,
    /// The role of each variable in a sequence chart.
    pub(super) contents: Vec<Contents>,
    /// The member for each slot of a set without tables. A long run has the same ones in many states.
    members: IndexVec<SlotId, OnceCell<Value>>,
}

impl Variables {
    fn new(instance: &Instance<'_>, entries: &[Entry]) -> Self {
        let slots = entries.iter().map(|entry| instance.entry_slots(*entry).collect_vec()).collect_vec();
        let mut of_slot: IndexVec<SlotId, _> = instance.slots.iter().map(|_| None).collect();
        for (variable, own) in slots.iter().enumerate() {
            own.iter().for_each(|slot| of_slot[*slot] = Some(variable));
        }

        let queues = queues(instance.protocol);
        let contents = |entry: &Entry| {
            if entry.is_set || queues.contains(&instance.slots[entry.first].variable) {
                Contents::Messages
            } else if entry.is_sequence {
                Contents::Log
            } else {
                Contents::Other
            }
        };
        let members = instance.slots.iter().map(|_| OnceCell::new()).collect();
        Variables { slots, of_slot, contents: entries.iter().map(contents).collect(), members }
    }
}

impl Reference<'_> {
    pub(super) fn variables(&self) -> &Variables {
        self.variables.get_or_init(|| Variables::new(self.instance, &self.entries))
    }

    /// Returns the variables as the header of a trace lists them.
    pub(super) fn declared(&self) -> Vec<Variable> {
        let instance = self.instance;
        let system = &self.model.core.system;
        let colors = system.types.indices().map(|id| pictures::colors(system, id)).collect_vec();

        let mut variables = Vec::new();
        for (&entry, &contents) in self.entries.iter().zip(&self.variables().contents) {
            let slot = &instance.slots[entry.first];
            let is_state = instance.protocol.is_state(slot.variable);
            variables.push(Variable {
                agent: slot.owner.map(|owner| self.name(owner)).unwrap_or_default(),
                name: (!is_state).then(|| instance.entry_name(entry)),
                internal: instance
                    .entry_leaves(entry)
                    .iter()
                    .all(|leaf| instance.constant(leaf.first).is_some()),
                contents,
                key: Some(slot.owner.map_or(pictures::SHARED.to_owned(), pictures::component_key)),
                colors: match slot.owner {
                    Some(owner) if is_state => colors[instance.type_of(owner).index()].clone(),
                    _ => Default::default(),
                },
                path: self.path(entry),
            });
        }
        variables
    }

    /// Computes [`Variable::path`].
    fn path(&self, entry: Entry) -> Vec<Selector> {
        let instance = self.instance;
        let slot = &instance.slots[entry.first];
        let mut path = Vec::new();
        if let Some(owner) = slot.owner {
            let ty = &instance.protocol.architecture.types[instance.type_of(owner)];
            path.extend([Selector::Name(ty.name.clone()), Selector::Index(Value::Text(self.name(owner)))]);
        }
        path.extend(place(instance, entry));
        path
    }

    /// Returns the value of the variable with this index.
    pub(super) fn value(&self, variable: usize, state: &State) -> Value {
        let entry = self.entries[variable];
        if !entry.is_set || self.instance.is_interned() {
            return self.instance.entry_data(entry, state);
        }

        let Variables { slots, members, .. } = self.variables();
        let present = slots[variable].iter().filter(|slot| state[**slot] != 0);
        Value::Set(
            present
                .map(|slot| members[*slot].get_or_init(|| self.instance.member(*slot, &[])).clone())
                .collect(),
        )
    }
}

/// Returns the variable of an entry, its indices and its fields.
pub(crate) fn place(instance: &Instance<'_>, entry: Entry) -> Vec<Selector> {
    // Each field of an array of records is lowered to an array, such as `log.term`.
    let lowered = instance.protocol.written_name(instance.slots[entry.first].variable);
    let mut names = lowered.split('.').map(|name| Selector::Name(name.to_owned()));

    let mut place = Vec::from_iter(names.next());
    place.extend(instance.entry_indices(entry).into_iter().map(Selector::Index));
    place.extend(names);
    place
}

/// Returns the lengths of the sequences in which some step moves elements to other positions, as `tail` does.
fn queues(protocol: &Protocol) -> Vec<VariableId> {
    let mut queues = Vec::new();
    for body in protocol.bodies() {
        Statement::visit(&body.block, &mut |statement| {
            let Statement::Assign { place, value: Some(value) } = statement else { return };
            let Some((length, position)) = protocol.length_of(place.variable).zip(place.indices.last())
            else {
                return;
            };
            let is_moved = |part: &Expr| match &part.kind {
                ExprKind::Read(read) if read.variable == place.variable => {
                    read.indices.last().is_some_and(|source| !is_same(source, position, &[]))
                }
                _ => false,
            };
            queues.extend(value.contains(&is_moved).then_some(length));
        });
    }
    queues
}
