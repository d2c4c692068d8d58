//! A state as traces and pictures show it: the slots of a set, a sequence, a variant or an optional value form one entry, and every
//! other slot is its own. The slots for arithmetic have no entry.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_text::value::Value;

use crate::instance::{EMPTY, Instance, Slot, SlotId, State};
use crate::model::notation::{DataType, Elements};
use crate::model::{FLAG, VariableId};

/// Slots that are shown as one value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The first slot. That of a sequence stores its length, that of an optional value its flag, and that of a variant its tag.
    pub first: SlotId,
    /// Whether the entry is a set, with one slot for each possible member.
    pub is_set: bool,
    /// Whether the entry is a sequence.
    pub is_sequence: bool,
    /// Whether the entry is an optional value with a flag, or a variant with a tag.
    pub has_flag: bool,
    /// The number of consecutive slots from the first.
    count: usize,
}

impl Entry {
    /// Returns the consecutive slots from the first.
    fn own_slots(self) -> impl Iterator<Item = SlotId> {
        (self.first.index()..self.first.index() + self.count).map(SlotId::new)
    }
}

impl Instance<'_> {
    /// Returns the entries, in the order of their slots.
    pub fn entries(&self) -> Vec<Entry> {
        let is_same_entry = |left: &Slot, right: &Slot| {
            let dimensions = self.protocol.dimensions(left.variable).min(left.indices.len());
            left.variable == right.variable
                && left.owner == right.owner
                && left.indices[..dimensions] == right.indices[..dimensions]
        };
        let mut entries = Vec::new();
        let mut first = 0;
        for slots in self.slots.as_slice().chunk_by(is_same_entry) {
            let variable = slots[0].variable;
            let entry = self.entry(variable, SlotId::new(first), slots.len());
            let is_inner = self.protocol.is_auxiliary(variable)
                || self
                    .protocol
                    .set_parts(variable)
                    .iter()
                    .any(|part| self.protocol.enclosing_value(*part).is_some());
            if !is_inner && self.entry_parts(entry)[0].first == entry.first {
                entries.push(entry);
            }
            first += slots.len();
        }
        entries
    }

    fn entry(&self, variable: VariableId, first: SlotId, count: usize) -> Entry {
        Entry {
            first,
            is_set: self.protocol.is_set(variable),
            is_sequence: self.protocol.cells(variable).is_some(),
            has_flag: self.protocol.composite_type(variable).is_some()
                && self.protocol.enclosing_flag(variable).is_none(),
            count,
        }
    }

    /// Returns the type of an entry that has a flag.
    fn optional_type(&self, entry: Entry) -> Option<&DataType> {
        if entry.has_flag { self.protocol.composite_type(self.slots[entry.first].variable) } else { None }
    }

    /// Splits an entry that has a flag into that flag and the leaves of its content. Any other entry is its only leaf.
    pub fn entry_leaves(&self, entry: Entry) -> Vec<Entry> {
        let mut leaves = vec![Entry { has_flag: false, ..entry }];
        let Some(ty) = self.optional_type(entry) else { return leaves };

        let flag = &self.slots[entry.first];
        for offset in 1..ty.leaves().len() {
            let variable = VariableId::new(flag.variable.index() + offset);
            let mut parts = self.protocol.set_parts(variable).into_iter();
            let leaf = parts.find_map(|part| self.sibling(part, flag.owner, &flag.indices));
            leaves.push(leaf.unwrap_or(self.entry(variable, entry.first, 0)));
        }
        leaves
    }

    /// Returns the entry of `variable` with this owner and these declared indices. A set without possible members has
    /// no slot, and so no entry.
    fn sibling(&self, variable: VariableId, owner: Option<ComponentId>, address: &[i64]) -> Option<Entry> {
        let mut indices = address.to_vec();
        let mut count = 1;
        for field in &self.protocol.variables[variable].indices[address.len()..self.slot_dimensions(variable)]
        {
            indices.push(self.values(field).next()?);
            count *= self.values(field).count();
        }
        Some(self.entry(variable, self.slot(variable, owner, &indices)?, count))
    }

    /// Splits a set of variants into those of its arrays that have slots. Any other entry is its only part.
    fn entry_parts(&self, entry: Entry) -> Vec<Entry> {
        let Slot { variable, owner, indices, .. } = &self.slots[entry.first];
        let Some(set) = self.protocol.variant_set(*variable) else { return vec![entry] };

        let address = &indices[..self.protocol.dimensions(*variable)];
        set.parts.iter().filter_map(|part| self.sibling(*part, *owner, address)).collect()
    }

    /// Returns the variables of an entry's first slot, or of all parts of a set.
    pub fn entry_variables(&self, entry: Entry) -> Vec<VariableId> {
        self.protocol.set_parts(self.slots[entry.first].variable)
    }

    /// Returns the value of a slot that belongs to an unused cell of a sequence, or to an absent optional value.
    pub fn unused_value(&self, slot: SlotId) -> i64 {
        let ty = self.slot_type(slot);
        match self.protocol.unused_value(ty) {
            _ if self.has_tables(self.slots[slot].variable) => EMPTY,
            0 if self.protocol.is_value_sort(ty) => {
                self.value_named(ty, "0").expect("every instance has the number 0")
            }
            value => value,
        }
    }

    /// Returns the slots of an entry. A sequence has its length, and then the fields of each element,
    /// or else one table for each field.
    pub fn entry_slots(&self, entry: Entry) -> impl Iterator<Item = SlotId> + use<> {
        let mut fields = Vec::new();
        if let Some(Elements { cells, .. }) = self.elements(entry) {
            let Slot { owner, indices, .. } = &self.slots[entry.first];
            let positions = if self.is_tabled(entry) {
                vec![None]
            } else {
                self.values(self.slot_type(entry.first)).map(Some).collect()
            };
            for (position, cell) in positions.into_iter().cartesian_product(cells) {
                let slot = self.slot(*cell, *owner, &[indices, position.as_slice()].concat());
                fields.push(slot.expect("every position has a cell"));
            }
        }
        if entry.has_flag {
            for leaf in &self.entry_leaves(entry)[1..] {
                fields.extend(self.entry_slots(*leaf));
            }
        }
        self.entry_parts(entry).into_iter().flat_map(Entry::own_slots).chain(fields)
    }

    /// Whether an entry is a set or a sequence whose content is in tables.
    pub fn is_tabled(&self, entry: Entry) -> bool {
        match self.elements(entry) {
            Some(elements) => self.has_tables(elements.cells[0]),
            None => self.entry_variables(entry).into_iter().any(|part| self.has_tables(part)),
        }
    }

    fn elements(&self, entry: Entry) -> Option<&Elements> {
        self.protocol.names.notation.sequences.get(&self.slots[entry.first].variable)
    }

    /// Returns the name of an entry without its owner, as in `log[1].term` or `votes`.
    pub fn entry_name(&self, entry: Entry) -> String {
        let name = self.protocol.whole_text(self.slots[entry.first].variable, &self.index_names(entry.first));
        name.trim_end_matches(FLAG).to_owned()
    }

    /// Formats an entry that has a flag, given the text of each of its [leaves](Instance::entry_leaves).
    pub fn optional_text(&self, entry: Entry, leaves: Vec<String>) -> String {
        let Some(ty) = self.optional_type(entry) else { unreachable!("the entry has a flag") };
        ty.text(&mut leaves.into_iter())
    }

    /// Returns the declared indices of an entry, which has one for each dimension of its array.
    pub fn entry_indices(&self, entry: Entry) -> Vec<Value> {
        let Slot { variable, indices, .. } = &self.slots[entry.first];
        let typed = self.protocol.variables[*variable].indices.iter().zip(indices);
        typed.take(self.protocol.dimensions(*variable)).map(|(ty, index)| self.data(ty, *index)).collect()
    }

    /// Formats the value of an entry, as in `3`, `[a, b]` or `{Node#1, Node#3}`.
    pub fn entry_value(&self, entry: Entry, state: &State) -> String {
        self.entry_data(entry, state).to_string()
    }

    /// Returns the value of an entry.
    pub fn entry_data(&self, entry: Entry, state: &State) -> Value {
        if let Some(ty) = self.optional_type(entry) {
            return ty
                .value(&mut self.entry_leaves(entry).into_iter().map(|leaf| self.entry_data(leaf, state)));
        }
        if let Some(Elements { ty, .. }) = self.elements(entry) {
            let length = state[entry.first] - self.zero(self.slot_type(entry.first));
            let slots = self.entry_slots(entry).skip(1).collect_vec();
            let fields = if self.is_tabled(entry) {
                let cells = (0..length).cartesian_product(slots);
                cells.map(|(position, slot)| (slot, self.element(state, slot, &[position]))).collect_vec()
            } else {
                slots.into_iter().map(|slot| (slot, state[slot])).collect_vec()
            };
            let mut leaves = fields.into_iter().map(|(slot, value)| self.data(self.slot_type(slot), value));
            return Value::Sequence((0..length).map(|_| ty.value(&mut leaves)).collect());
        }
        if !entry.is_set {
            return self.data(self.slot_type(entry.first), state[entry.first]);
        }
        Value::Set(self.entry_slots(entry).flat_map(|slot| self.members_in(slot, state)).collect())
    }

    /// Returns the members of a set that one of its slots stores: at most one, unless the slot has a table.
    pub fn members_in(&self, slot: SlotId, state: &State) -> Vec<Value> {
        if state[slot] == EMPTY {
            Vec::new()
        } else if self.has_tables(self.slots[slot].variable) {
            self.table(state, slot).rows().map(|row| self.member(slot, row)).collect()
        } else {
            vec![self.member(slot, &[])]
        }
    }

    /// Returns the member for a slot of a set, or for a `row` of its table.
    pub fn member(&self, slot: SlotId, row: &[i64]) -> Value {
        let Slot { variable, indices, .. } = &self.slots[slot];
        let part = &self.protocol.names.notation.parts[variable];
        let typed = self.protocol.variables[*variable].indices.iter().zip(indices.iter().chain(row));
        let mut leaves = typed.skip(part.dimensions).map(|(ty, index)| self.data(ty, *index));
        part.member.as_ref().expect("the slot belongs to a set").value(&mut leaves)
    }

    /// Returns the values of an entry's slots for which [`Instance::entry_value`] is `text`.
    pub fn entry_named(&self, entry: Entry, text: &str) -> Option<Vec<i64>> {
        self.entry_given(entry, &Value::Text(text.to_owned()))
    }

    /// Returns the values of an entry's slots that a value from a file [denotes](Value::denotes).
    pub fn entry_given(&self, entry: Entry, given: &Value) -> Option<Vec<i64>> {
        if let Some(ty) = self.optional_type(entry) {
            self.optional_given(entry, ty, given)
        } else if let Some(elements) = self.elements(entry) {
            self.sequence_given(entry, elements, given)
        } else if entry.is_set {
            self.set_given(entry, given)
        } else {
            Some(vec![self.scalar_given(self.slot_type(entry.first), given)?])
        }
    }

    /// Like [`Instance::entry_given`], for a set.
    fn set_given(&self, entry: Entry, given: &Value) -> Option<Vec<i64>> {
        let parts = self.entry_parts(entry);
        let mut keys = vec![BTreeSet::new(); parts.len()];
        for member in given.as_set()?.iter() {
            let mut found = parts.iter().zip(&mut keys);
            let (key, keys) =
                found.find_map(|(part, keys)| Some((self.key_given(part.first, member)?, keys)))?;
            keys.insert(key);
        }

        let mut values = Vec::new();
        for (part, keys) in parts.into_iter().zip(keys) {
            for slot in part.own_slots() {
                let Slot { variable, indices, .. } = &self.slots[slot];
                values.push(if self.has_tables(*variable) {
                    self.handle(slot, keys.iter().map(|key| (&key[..], 1)))
                } else {
                    keys.contains(&indices[self.protocol.dimensions(*variable)..]).into()
                });
            }
        }
        Some(values)
    }

    /// Returns the indices of a `member` in the array to which `slot` belongs, if that can have it.
    fn key_given(&self, slot: SlotId, member: &Value) -> Option<Vec<i64>> {
        let flat = self.protocol.names.notation.parts[&self.slots[slot].variable].member.as_ref()?;
        let fields = flat.ty.scalars().into_iter().zip(flat.leaves_of(member)?);
        fields.map(|(ty, leaf)| self.scalar_given(ty, &leaf?)).collect()
    }

    /// Like [`Instance::entry_given`], for an optional value.
    fn optional_given(&self, entry: Entry, ty: &DataType, given: &Value) -> Option<Vec<i64>> {
        let mut values = Vec::new();
        for (leaf, given) in self.entry_leaves(entry).into_iter().zip_eq(ty.leaves_of(given)?) {
            match given {
                Some(given) => values.extend(self.entry_given(leaf, &given)?),
                None => values.extend(self.entry_slots(leaf).map(|slot| self.unused_value(slot))),
            }
        }
        Some(values)
    }

    /// Like [`Instance::entry_given`], for a sequence.
    fn sequence_given(&self, entry: Entry, elements: &Elements, given: &Value) -> Option<Vec<i64>> {
        let items = given.as_sequence()?;
        let length = self.values(self.slot_type(entry.first)).nth(items.len())?;
        let mut fields = Vec::new();
        for item in items.iter() {
            fields.extend(elements.ty.leaves_of(item)?);
        }

        let mut values = vec![length];
        for (position, slot) in self.entry_slots(entry).skip(1).enumerate() {
            if self.is_tabled(entry) {
                let mut rows = Vec::new();
                for (at, leaf) in (0..).zip(fields.iter().skip(position).step_by(elements.cells.len())) {
                    if let Some(leaf) = leaf {
                        rows.push(([at], self.scalar_given(self.slot_type(slot), leaf)?));
                    }
                }
                values.push(self.handle(slot, rows.iter().map(|(key, value)| (&key[..], *value))));
                continue;
            }
            values.push(match fields.get(position) {
                Some(Some(field)) => self.scalar_given(self.slot_type(slot), field)?,
                _ => self.unused_value(slot),
            });
        }
        Some(values)
    }
}
