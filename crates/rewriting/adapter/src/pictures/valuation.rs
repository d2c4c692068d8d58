//! The values of a protocol's variables in one state, as pictures show them.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_interface::{About, Bug};
use paramcheck_rewriting_protocol::instance::{Instance, SlotId};
use paramcheck_rewriting_protocol::model::{Domain, Initial, NONE};
use paramcheck_rewriting_protocol::semantics::{Entry, UNIT};
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::ComponentId;
use rustc_hash::FxHashMap;

/// The value of a variable that has several initial values.
pub(super) const ANY: &str = "any";

/// A variable that refers to a component other than its owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Pointer {
    pub slot: SlotId,
    pub target: ComponentId,
}

impl Pointer {
    /// Returns `None` if `target` is the owner of the slot, a value, or an element of a sequence.
    pub(crate) fn new(instance: &Instance<'_>, slot: SlotId, target: ComponentId) -> Option<Self> {
        let is_hidden =
            instance.is_value_sort(target) || instance.protocol.is_auxiliary(instance.slots[slot].variable);
        (instance.slots[slot].owner != Some(target) && !is_hidden).then_some(Pointer { slot, target })
    }

    /// The key of the arrow.
    pub(crate) fn key(self) -> String {
        format!("reference-{}-{}", self.slot.index(), self.target.index())
    }
}

/// An instance of a protocol with a value for each entry. The first slot of an entry stands for all its slots.
pub(crate) struct Valuation<'a> {
    pub(super) instance: &'a Instance<'a>,
    pub(super) values: IndexVec<SlotId, String>,
    entries: Vec<Entry>,
    /// The slots that the last step has changed.
    pub(super) changed: BTreeSet<SlotId>,
    /// The references in this state or, for an animation, in any state of the trace.
    pub(super) pointers: BTreeSet<Pointer>,
    /// The slots of each component and the shared slots, without the control states.
    slots: FxHashMap<Option<ComponentId>, Vec<SlotId>>,
    /// The values that the later steps of an animation give to the entries.
    pub(super) later: Vec<(SlotId, String)>,
}

impl<'a> Valuation<'a> {
    /// The state that `about` selects on its trace, or else the initial values.
    pub(crate) fn new(instance: &'a Instance<'a>, about: &About<'_>) -> Result<Self, Bug> {
        let initial = |slot: SlotId| match &instance.slots[slot].initial {
            Initial::OneOf(_) if instance.protocol.is_set(instance.slots[slot].variable) => "{}".to_owned(),
            _ if instance.protocol.cells(instance.slots[slot].variable).is_some()
                || instance.has_tables(instance.slots[slot].variable) =>
            {
                "[]".to_owned()
            }
            Initial::OneOf(values) if values.len() == 1 => {
                instance.value_name(instance.slot_type(slot), values[0])
            }
            _ => ANY.to_owned(),
        };
        let mut values: IndexVec<SlotId, String> = instance.slots.indices().map(initial).collect();
        let entries = instance.entries();
        for &entry in entries.iter().filter(|entry| entry.has_flag) {
            let leaves = instance.entry_leaves(entry);
            let texts = leaves.iter().map(|leaf| std::mem::take(&mut values[leaf.first])).collect_vec();
            values[entry.first] =
                if texts[0] == ANY { ANY.to_owned() } else { instance.optional_text(entry, texts) };
        }

        let mut changed = BTreeSet::new();
        let mut later = Vec::new();
        if let Some(trace) = about.trace {
            let changes = || trace.steps.iter().flat_map(|step| &step.changes);
            if trace.initial.len() != entries.len()
                || changes().any(|change| change.variable >= entries.len())
            {
                return Err(Bug::new("the trace to draw is not a run of the instance"));
            }
            let position = super::position(trace, about);
            for (entry, value) in entries.iter().zip(trace.values_after(position)) {
                values[entry.first] = value.to_string();
            }
            let last = trace.steps[..position].last().into_iter().flat_map(|step| &step.changes);
            changed.extend(last.map(|change| entries[change.variable].first));
            if about.is_animated {
                later.extend(
                    changes().map(|change| (entries[change.variable].first, change.value.to_string())),
                );
            }
        }
        let named: FxHashMap<&String, ComponentId> =
            instance.net.components().enumerate().map(|(id, component)| (&component.name, id)).collect();
        let all = values.enumerate().chain(later.iter().map(|(slot, value)| (*slot, value)));
        let pointers =
            all.filter_map(|(slot, value)| Pointer::new(instance, slot, *named.get(value)?)).collect();
        let data = entries
            .iter()
            .map(|entry| entry.first)
            .filter(|id| !instance.protocol.is_state(instance.slots[*id].variable));
        let slots = data.into_group_map_by(|id| instance.slots[*id].owner).into_iter().collect();
        Ok(Valuation { instance, values, entries, changed, pointers, slots, later })
    }

    /// The position of a slot's entry among the variables of a trace.
    pub(super) fn position(&self, slot: SlotId) -> usize {
        self.entries.partition_point(|entry| entry.first < slot)
    }

    /// Whether a set, a sequence or an optional value begins at `slot`.
    pub(super) fn is_collection(&self, slot: SlotId) -> bool {
        let entry = self.entries[self.position(slot)];
        entry.is_set || entry.is_sequence || entry.has_flag
    }

    /// Whether an optional value with a flag begins at `slot`.
    pub(super) fn has_flag(&self, slot: SlotId) -> bool {
        self.entries[self.position(slot)].has_flag
    }

    /// A value with the most elements, of the collection that begins at `slot`. For tables, it is the current one.
    pub(super) fn full_collection(&self, slot: SlotId) -> String {
        let instance = self.instance;
        let entry = self.entries[self.position(slot)];
        if instance.entry_leaves(entry).into_iter().any(|leaf| instance.is_tabled(leaf)) {
            return self.values[slot].clone();
        }

        let mut state: IndexVec<SlotId, i64> = self.values.iter().map(|_| 1).collect();
        for slot in instance.entry_slots(entry) {
            let ty = instance.slot_type(slot);
            state[slot] = match ty.domain {
                Domain::Bool => instance.protocol.is_written_as_test(instance.slots[slot].variable).into(),
                Domain::Range { high, .. } => high,
                Domain::Sort(_) => UNIT,
                _ => instance.values(ty).next_back().unwrap_or(NONE),
            };
        }
        instance.entry_value(entry, &state)
    }

    /// The name of a slot's entry.
    pub(super) fn name(&self, slot: SlotId) -> String {
        self.instance.entry_name(self.entries[self.position(slot)])
    }

    /// The slots of a component or the shared slots, without the control state.
    pub(super) fn slots(&self, owner: Option<ComponentId>) -> &[SlotId] {
        self.slots.get(&owner).map_or(&[], Vec::as_slice)
    }

    /// The name of a component's control state; empty if its type has no states.
    pub(super) fn state_name(&self, component: ComponentId) -> &str {
        self.instance.state_slot(component).map_or("", |slot| &self.values[slot])
    }

    /// The state of each component in the architecture. An open choice counts as the first state.
    pub(crate) fn marking(&self) -> Marking {
        let types = &self.instance.protocol.architecture.types;
        let state = |id| types[self.instance.type_of(id)].state_named(self.state_name(id));
        let components =
            self.instance.net.components().indices().filter(|id| !self.instance.is_value_sort(*id));
        components.map(|id| state(id).unwrap_or(StateId::new(0))).collect()
    }
}
