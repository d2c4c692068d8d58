//! A state as traces and pictures show it: the slots of a set form one entry, and every other slot is its own.

use itertools::Itertools;
use paramcheck_text::index::Idx;

use crate::instance::{Instance, Slot, SlotId, State};

/// Consecutive slots that are shown as one value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The first slot.
    pub first: SlotId,
    /// Whether the entry is a set, with one slot for each possible member.
    pub is_set: bool,
    count: usize,
}

impl Entry {
    /// Returns the slots.
    pub fn slots(self) -> impl Iterator<Item = SlotId> + Clone {
        (self.first.index()..self.first.index() + self.count).map(SlotId::new)
    }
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
            entries.push(Entry {
                first: SlotId::new(first),
                is_set: self.protocol.is_set(slots[0].variable),
                count: slots.len(),
            });
            first += slots.len();
        }
        entries
    }

    /// Returns the name of an entry without its owner, as in `log[1].term` or `votes`.
    pub fn entry_name(&self, entry: Entry) -> String {
        self.protocol.part_text(self.slots[entry.first].variable, &self.index_names(entry.first))
    }

    /// Formats the value of an entry, as in `3` or `{Node#1, Node#3}`.
    pub fn entry_value(&self, entry: Entry, state: &State) -> String {
        if !entry.is_set {
            return self.value_name(self.slot_type(entry.first), state[entry.first]);
        }
        let mut members = entry.slots().filter(|slot| state[*slot] != 0).map(|slot| self.member_name(slot));
        format!("{{{}}}", members.join(", "))
    }

    /// Returns the values of an entry's slots for which [`Instance::entry_value`] is `text`.
    pub fn entry_named(&self, entry: Entry, text: &str) -> Option<Vec<i64>> {
        if !entry.is_set {
            return self.value_named(self.slot_type(entry.first), text).map(|value| vec![value]);
        }
        let mut rest = text.strip_prefix('{')?.strip_suffix('}')?;
        let mut values = Vec::new();
        for slot in entry.slots() {
            let after = rest.strip_prefix(self.member_name(slot).as_str());
            let after =
                after.and_then(|after| if after.is_empty() { Some(after) } else { after.strip_prefix(", ") });
            values.push(after.is_some().into());
            rest = after.unwrap_or(rest);
        }
        rest.is_empty().then_some(values)
    }

    fn member_name(&self, slot: SlotId) -> String {
        let name = self.protocol.member_text(self.slots[slot].variable, &self.index_names(slot));
        name.unwrap_or_else(|| unreachable!("the slot belongs to a set"))
    }
}
