//! The representation of an instance whose sets and sequences have too many possible members for a slot each.
//!
//! Such a variable is an array in which almost all elements have their initial value. One slot holds a *handle* to the
//! [`Table`] of the others. Equal tables have equal handles, so states are still compared slot by slot.

use std::collections::BTreeMap;
use std::slice::ChunksExact;
use std::sync::{Arc, Mutex, MutexGuard};

use indexmap::IndexSet;
use paramcheck_rewriting_unfolding::net::Net;
use rustc_hash::FxBuildHasher;

use super::{Instance, SlotId, State, Storage};
use crate::model::{Domain, Protocol, Statement, Type, VariableId};

/// The number of slots for collections, and of ground commands, above which interning is faster than grounding.
const MAX_FLAT_SLOTS: usize = 1_000;
const MAX_FLAT_COMMANDS: usize = 200_000;

/// The handle of the table without rows.
pub(crate) const EMPTY: i64 = 0;

/// The bytes that a table needs besides its rows.
const OVERHEAD: usize = 80;

/// The way in which a state stores the variables.
#[derive(Clone, Debug)]
pub enum Representation {
    /// Each element of an array has a slot, and each number is a component of the net. Grounding needs this.
    Flat,
    /// Collections are handles into these tables, and the values of an infinite type are counted from 0.
    Interned(Tables),
}

impl Representation {
    /// Returns the interned representation, with no tables yet.
    pub fn interned() -> Self {
        Representation::Interned(Tables::default())
    }

    /// Chooses the representation in which an instance is likely to be searched faster.
    pub fn of(protocol: &Protocol, net: &Net) -> Self {
        let count = |ty: &Type| match &ty.domain {
            Domain::Component(ty) => net.components().iter().filter(|it| it.component_type == *ty).count(),
            Domain::Range { low, high } => usize::try_from(high - low + 1).unwrap_or(usize::MAX),
            Domain::Enumeration(values) => values.len(),
            _ => 2,
        };

        let mut slots = 0;
        for id in protocol.collections().into_keys().filter(|id| protocol.is_set(*id)) {
            slots = protocol.variables[id]
                .indices
                .iter()
                .map(count)
                .fold(1, usize::saturating_mul)
                .saturating_add(slots);
        }

        let mut commands = 0;
        if protocol.has_value_sorts() {
            for action in &protocol.actions {
                let references = action
                    .parameters
                    .iter()
                    .map(|parameter| &parameter.ty)
                    .filter(|ty| ty.component().is_some());
                commands = references.map(count).fold(1, usize::saturating_mul).saturating_add(commands);
            }
        }

        let is_small =
            slots <= MAX_FLAT_SLOTS && commands <= MAX_FLAT_COMMANDS && net.tree().excess.is_empty();
        if is_small { Representation::Flat } else { Representation::interned() }
    }
}

/// The tables that the states of one search refer to. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct Tables(Arc<Mutex<Store>>);

#[derive(Debug, Default)]
struct Store {
    /// The cells of the tables with the handles 1, 2 and so on.
    cells: IndexSet<Arc<[i64]>, FxBuildHasher>,
    bytes: usize,
}

/// The elements of a collection that differ from their initial value.
pub struct Table {
    cells: Option<Arc<[i64]>>,
    width: usize,
}

impl Table {
    /// Returns the rows in ascending order. Each has the indices of an element, and then its value.
    pub fn rows(&self) -> ChunksExact<'_, i64> {
        self.cells.as_deref().unwrap_or_default().chunks_exact(self.width)
    }
}

impl Protocol {
    /// Returns the variables that an interned instance stores as tables, each with the number of its leading indices, which
    /// still select a slot. They are the sequences, and the sets of numbers or of records. The exceptions are those that can
    /// be `any`, and those with opaque or ordered values, which a search renames.
    pub(crate) fn collections(&self) -> BTreeMap<VariableId, usize> {
        let mut collections = BTreeMap::new();
        for (id, variable) in self.variables.enumerate() {
            let fields = &variable.indices[self.dimensions(id)..];
            let is_wide = fields.len() > 1 || fields.iter().any(|ty| self.is_value_sort(ty));
            if self.is_set(id) && is_wide && variable.initial.constant() == Some(0) {
                collections.insert(id, self.dimensions(id));
            }
            for &cell in self.cells(id).unwrap_or_default() {
                if self.variables[cell].ty.sort().is_none() {
                    collections.insert(cell, variable.indices.len());
                }
            }
        }

        collections.retain(|id, _| self.overrides_of(*id).next().is_none());
        for body in self.bodies() {
            Statement::visit(&body.block, &mut |statement| {
                if let Statement::Assign { place, value: None } = statement {
                    collections.remove(&place.variable);
                }
            });
        }

        // All fields of a sequence are stored alike.
        for sequence in self.names.notation.sequences.values() {
            if !sequence.cells.iter().all(|cell| collections.contains_key(cell)) {
                collections.retain(|id, _| !sequence.cells.contains(id));
            }
        }
        collections
    }
}

impl Instance<'_> {
    /// Whether the representation is [`Representation::Interned`].
    pub fn is_interned(&self) -> bool {
        matches!(self.representation, Representation::Interned(_))
    }

    /// Whether the slots of a variable hold handles.
    pub fn has_tables(&self, variable: VariableId) -> bool {
        matches!(self.storage[variable], Storage::Tables { .. })
    }

    /// Returns the memory of the tables of an interned instance, in bytes.
    pub fn table_bytes(&self) -> usize {
        self.store().bytes
    }

    fn store(&self) -> MutexGuard<'_, Store> {
        let Representation::Interned(tables) = &self.representation else {
            unreachable!("only an interned instance has handles")
        };
        tables.0.lock().expect("no thread has panicked")
    }

    /// Returns the table whose handle is in `slot`.
    pub fn table(&self, state: &State, slot: SlotId) -> Table {
        let cells = (state[slot] != EMPTY).then(|| Arc::clone(&self.store().cells[state[slot] as usize - 1]));
        let slot = &self.slots[slot];
        Table { cells, width: self.protocol.variables[slot.variable].indices.len() - slot.indices.len() + 1 }
    }

    /// Returns the value of the element with the indices `key` in the table of `slot`, or else that of the slot itself.
    #[inline]
    pub fn element(&self, state: &State, slot: SlotId, key: &[i64]) -> i64 {
        if key.is_empty() {
            return state[slot];
        }
        let table = self.table(state, slot);
        table.rows().find(|row| row.starts_with(key)).map_or_else(|| self.absent(slot), |row| row[key.len()])
    }

    /// Returns the value of the elements that have no row in the tables of `slot`.
    fn absent(&self, slot: SlotId) -> i64 {
        let Storage::Tables { absent, .. } = self.storage[self.slots[slot].variable] else {
            unreachable!("the slot holds a handle")
        };
        absent
    }

    /// Returns the handle for `slot` of the table with these `elements`. Of two values for one key, the later counts.
    pub(crate) fn handle<'k>(&self, slot: SlotId, elements: impl Iterator<Item = (&'k [i64], i64)>) -> i64 {
        let mut latest = BTreeMap::new();
        latest.extend(elements);

        let mut cells = Vec::new();
        for (key, value) in latest.into_iter().filter(|(_, value)| *value != self.absent(slot)) {
            cells.extend_from_slice(key);
            cells.push(value);
        }
        if cells.is_empty() {
            return EMPTY;
        }

        let mut store = self.store();
        let position = store.cells.get_index_of(&cells[..]).unwrap_or_else(|| {
            store.bytes += size_of_val(&cells[..]) + OVERHEAD;
            store.cells.insert_full(cells.into()).0
        });
        position as i64 + 1
    }
}
