//! Numbered states, each with a mark.
//!
//! Depth-first searches look a state up and then read its mark, so the two share a cache line. The hash table
//! is handwritten, with open addressing, so that the slots of all successors of a state can be prefetched
//! together.

use paramcheck_base::index::Idx;

use crate::state::hash;

paramcheck_base::define_index! {
    /// The number of a state in a [`Table`].
    pub(crate) struct RowId;
}

/// The state in an occupied slot.
#[inline]
fn row_in(slot: u64) -> RowId {
    RowId::new(slot as u32 as usize - 1)
}

/// The initial number of slots.
const MIN_SLOTS: usize = 1 << 8;

/// The maximum number of states. Larger numbers are reserved for special marks.
pub(crate) const MAX_STATES: usize = u32::MAX as usize - 8;

/// A set of states of one width, numbered from 0.
#[derive(Clone, Debug)]
pub(crate) struct Table {
    /// For each state, its words and then its mark.
    rows: Vec<u64>,
    words: usize,
    len: usize,
    /// Each slot packs the upper 32 bits of a state's hash with that state's number plus 1. A free slot is 0.
    /// The length is a power of two.
    slots: Vec<u64>,
}

impl Table {
    pub(crate) fn new(words: usize) -> Self {
        Table { rows: Vec::new(), words, len: 0, slots: vec![0; MIN_SLOTS] }
    }

    pub(crate) fn len(&self) -> usize {
        self.len
    }

    /// The number of words of a state.
    pub(crate) fn words(&self) -> usize {
        self.words
    }

    /// The numbers of all states.
    pub(crate) fn numbers(&self) -> impl Iterator<Item = RowId> + Clone + use<> {
        (0..self.len).map(RowId::new)
    }

    #[inline]
    pub(crate) fn get(&self, number: RowId) -> &[u64] {
        &self.rows[number.index() * (self.words + 1)..][..self.words]
    }

    /// The mark of a state, which is 0 at first.
    #[inline]
    pub(crate) fn mark(&self, number: RowId) -> u32 {
        self.rows[number.index() * (self.words + 1) + self.words] as u32
    }

    #[inline]
    pub(crate) fn set_mark(&mut self, number: RowId, mark: u32) {
        self.rows[number.index() * (self.words + 1) + self.words] = mark.into();
    }

    /// The size of the table in bytes after adding `more` states.
    pub(crate) fn bytes_with(&self, more: usize) -> usize {
        let slots = if self.len + more > self.room() { self.slots.len() * 2 } else { self.slots.len() };
        ((self.len + more) * (self.words + 1) + slots) * size_of::<u64>()
    }

    fn room(&self) -> usize {
        self.slots.len() / 4 * 3
    }

    /// Loads the slots and rows for these hashes into the cache. The loads overlap, unlike those of lookups.
    #[inline]
    pub(crate) fn prefetch(&self, hashes: &[u64]) {
        let slot = |hash: &u64| self.slots[*hash as usize & (self.slots.len() - 1)];
        std::hint::black_box(hashes.iter().fold(0, |all, hash| all ^ slot(hash)));
        let mark = |hash: &u64| match slot(hash) {
            slot @ 1.. if slot >> 32 == hash >> 32 => self.mark(row_in(slot)),
            _ => 0,
        };
        std::hint::black_box(hashes.iter().fold(0, |all, hash| all ^ mark(hash)));
    }

    /// The number of a state with this [`hash`]. A new state is added if there are fewer than `max_states`.
    #[inline]
    pub(crate) fn number(&mut self, state: &[u64], hash: u64, max_states: usize) -> Option<RowId> {
        let mask = self.slots.len() - 1;
        let mut at = hash as usize & mask;
        while let slot @ 1.. = self.slots[at] {
            // Most states have one or two words, for which `memcmp` is slow.
            if slot >> 32 == hash >> 32
                && self.get(row_in(slot)).iter().zip(state).all(|(stored, word)| stored == word)
            {
                return Some(row_in(slot));
            }
            at = (at + 1) & mask;
        }
        if self.len >= max_states.min(MAX_STATES) {
            return None;
        }
        self.rows.extend(state.iter().chain(&[0]));
        self.len += 1;
        self.slots[at] = hash >> 32 << 32 | self.len as u64;
        if self.len > self.room() {
            self.grow();
        }
        Some(RowId::new(self.len - 1))
    }

    #[cold]
    fn grow(&mut self) {
        let size = self.slots.len() * 2;
        // The old slots are freed first, which lowers the peak.
        self.slots = Vec::new();
        self.slots = vec![0; size];
        for number in self.numbers() {
            let hash = hash(self.get(number));
            let mut at = hash as usize & (size - 1);
            while self.slots[at] != 0 {
                at = (at + 1) & (size - 1);
            }
            self.slots[at] = hash >> 32 << 32 | (number.index() as u64 + 1);
        }
    }
}
