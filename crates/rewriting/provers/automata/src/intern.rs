//! Interners: they number values from 0, in the order of their first appearance.

use std::hash::{BuildHasher, Hash};

use hashbrown::HashTable;
use indexmap::IndexSet;
use rustc_hash::FxBuildHasher;

/// Numbered values.
#[derive(Clone, Debug)]
pub(crate) struct Numbered<T>(IndexSet<T, FxBuildHasher>);

impl<T> Default for Numbered<T> {
    fn default() -> Self {
        Numbered(IndexSet::default())
    }
}

impl<T: Eq + Hash> Numbered<T> {
    /// Creates an interner in which `first` has the number 0.
    pub(crate) fn starting_with(first: T) -> Self {
        Numbered(IndexSet::from_iter([first]))
    }

    /// Returns the number of `value`, interning it if it is new.
    pub(crate) fn number(&mut self, value: T) -> u32 {
        self.0.insert_full(value).0 as u32
    }

    /// The value with this number.
    pub(crate) fn get(&self, number: u32) -> &T {
        &self.0[number as usize]
    }

    /// All values, by their numbers.
    pub(crate) fn values(&self) -> &IndexSet<T, FxBuildHasher> {
        &self.0
    }
}

/// Interned rows of equal length, stored in one vector.
///
/// A fixpoint creates millions of small rows (places of slots, bit sets, error states). A [`Numbered`] would
/// allocate and free each of them separately.
#[derive(Clone, Debug)]
pub(crate) struct Rows<T> {
    width: usize,
    items: Vec<T>,
    numbers: HashTable<u32>,
}

impl<T: Copy + Eq + Hash> Rows<T> {
    /// Creates an empty interner for rows of `width` items.
    pub(crate) fn new(width: usize) -> Self {
        Rows { width, items: vec![], numbers: HashTable::new() }
    }

    /// Returns the number of `row`, interning it if it is new.
    pub(crate) fn number(&mut self, row: &[T]) -> u32 {
        assert_eq!(row.len(), self.width);
        let next = self.numbers.len() as u32;
        let hash = |row: &[T]| FxBuildHasher.hash_one(row);
        let get = |number: &u32| &self.items[*number as usize * self.width..][..self.width];
        let entry = self.numbers.entry(hash(row), |known| get(known) == row, |known| hash(get(known)));
        let number = *entry.or_insert(next).get();
        if number == next {
            self.items.extend_from_slice(row);
        }
        number
    }

    /// The row with this number.
    pub(crate) fn get(&self, number: u32) -> &[T] {
        &self.items[number as usize * self.width..][..self.width]
    }
}
