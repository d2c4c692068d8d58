//! A state as traces and pictures show it: the slots of a set or a sequence form one entry, and every other slot is its
//! own. The slots for arithmetic have no entry.

use itertools::Itertools;
use paramcheck_base::index::Idx;

use crate::instance::{Instance, Slot, SlotId, State, component};
use crate::model::Initial;
use crate::model::notation::Elements;

/// Slots that are shown as one value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The first slot. That of a sequence stores its length.
    pub first: SlotId,
    /// Whether the entry is a set, with one slot for each possible member.
    pub is_set: bool,
    /// Whether the entry is a sequence.
    pub is_sequence: bool,
    /// The number of consecutive slots from the first.
    count: usize,
}

impl Instance<'_> {
    /// Returns the entries, in the order of their slots.
    pub fn entries(&self) -> Vec<Entry> {
        let is_same_entry = |left: &Slot, right: &Slot| {
            let dimensions = self.protocol.dimensions(left.variable);
            left.variable == right.variable
                && left.owner == right.owner
                && left.indices[..dimensions] == right.indices[..dimensions]
        };
        let mut entries = Vec::new();
        let mut first = 0;
        for slots in self.slots.as_slice().chunk_by(is_same_entry) {
            let variable = slots[0].variable;
            if !self.protocol.is_auxiliary(variable) {
                entries.push(Entry {
                    first: SlotId::new(first),
                    is_set: self.protocol.is_set(variable),
                    is_sequence: self.protocol.cells(variable).is_some(),
                    count: slots.len(),
                });
            }
            first += slots.len();
        }
        entries
    }

    /// Returns the slots of an entry. A sequence has its length, and then the fields of each element.
    pub fn entry_slots(&self, entry: Entry) -> impl Iterator<Item = SlotId> + use<> {
        let mut fields = Vec::new();
        if let Some(Elements { cells, .. }) = self.elements(entry) {
            let Slot { owner, indices, .. } = &self.slots[entry.first];
            for (position, cell) in self.values(self.slot_type(entry.first)).cartesian_product(cells) {
                let slot = self.slot(*cell, *owner, &[indices, &[position][..]].concat());
                fields.push(slot.unwrap_or_else(|| unreachable!("every position has a cell")));
            }
        }
        (entry.first.index()..entry.first.index() + entry.count).map(SlotId::new).chain(fields)
    }

    fn elements(&self, entry: Entry) -> Option<&Elements> {
        self.protocol.names.notation.sequences.get(&self.slots[entry.first].variable)
    }

    /// Returns the name of an entry without its owner, as in `log[1].term` or `votes`.
    pub fn entry_name(&self, entry: Entry) -> String {
        self.protocol.part_text(self.slots[entry.first].variable, &self.index_names(entry.first))
    }

    /// Formats the value of an entry, as in `3`, `[a, b]` or `{Node#1, Node#3}`.
    pub fn entry_value(&self, entry: Entry, state: &State) -> String {
        if let Some(Elements { ty, .. }) = self.elements(entry) {
            let Some(length) = component(state[entry.first]) else { unreachable!("a length is a number") };
            let mut fields = self
                .entry_slots(entry)
                .skip(1)
                .map(|slot| self.value_name(self.slot_type(slot), state[slot]));
            return format!("[{}]", (0..self.ordinal(length)).map(|_| ty.text(&mut fields)).join(", "));
        }
        if !entry.is_set {
            return self.value_name(self.slot_type(entry.first), state[entry.first]);
        }
        let mut members =
            self.entry_slots(entry).filter(|slot| state[*slot] != 0).map(|slot| self.member_name(slot));
        format!("{{{}}}", members.join(", "))
    }

    /// Returns the values of an entry's slots for which [`Instance::entry_value`] is `text`.
    pub fn entry_named(&self, entry: Entry, text: &str) -> Option<Vec<i64>> {
        if let Some(elements) = self.elements(entry) {
            return self.sequence_named(entry, elements, text);
        }
        if !entry.is_set {
            return self.value_named(self.slot_type(entry.first), text).map(|value| vec![value]);
        }
        let mut rest = text.strip_prefix('{')?.strip_suffix('}')?;
        let mut values = Vec::new();
        for slot in self.entry_slots(entry) {
            let after = rest.strip_prefix(self.member_name(slot).as_str());
            let after =
                after.and_then(|after| if after.is_empty() { Some(after) } else { after.strip_prefix(", ") });
            values.push(after.is_some().into());
            rest = after.unwrap_or(rest);
        }
        rest.is_empty().then_some(values)
    }

    /// Like [`Instance::entry_named`], for a sequence. The names of fields are not compared.
    fn sequence_named(&self, entry: Entry, elements: &Elements, text: &str) -> Option<Vec<i64>> {
        let fields = text.strip_prefix('[')?.strip_suffix(']')?.split_terminator(", ").collect_vec();
        let length = self.values(self.slot_type(entry.first)).nth(fields.len() / elements.cells.len())?;

        let mut values = vec![length];
        for (position, slot) in self.entry_slots(entry).skip(1).enumerate() {
            values.push(match (fields.get(position), &self.slots[slot].initial) {
                (Some(field), _) => {
                    self.value_named(self.slot_type(slot), field.rsplit(": ").next()?.trim_end_matches('}'))?
                }
                (None, Initial::OneOf(unused)) => unused[0],
                (None, _) => unreachable!("an unused cell has a fixed value"),
            });
        }
        Some(values)
    }

    fn member_name(&self, slot: SlotId) -> String {
        let name = self.protocol.member_text(self.slots[slot].variable, &self.index_names(slot));
        name.unwrap_or_else(|| unreachable!("the slot belongs to a set"))
    }
}
