//! Sets of integers that may be too large to list.

use itertools::Itertools;

use super::bounds::Bounds;

/// A set of integers, as closed intervals that are ascending and neither overlap nor touch.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Intervals(Vec<Bounds>);

impl Intervals {
    /// Creates the union of closed intervals, which may be empty.
    pub fn new(intervals: impl IntoIterator<Item = Bounds>) -> Self {
        let mut merged = Vec::<Bounds>::new();
        for (low, high) in intervals.into_iter().filter(|(low, high)| low <= high).sorted() {
            match merged.last_mut() {
                Some((_, last)) if low <= last.saturating_add(1) => *last = high.max(*last),
                _ => merged.push((low, high)),
            }
        }
        Intervals(merged)
    }

    /// Creates the set of some values.
    pub fn of(values: impl IntoIterator<Item = i64>) -> Self {
        Intervals::new(values.into_iter().map(|value| (value, value)))
    }

    /// Returns the intervals.
    pub fn intervals(&self) -> &[Bounds] {
        &self.0
    }

    /// Returns the number of values, saturating at `usize::MAX`.
    pub fn len(&self) -> usize {
        self.0.iter().map(|&(low, high)| (low..=high).size_hint().0).fold(0, usize::saturating_add)
    }

    /// Whether there is no value.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Iterates over the values in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = i64> + Clone {
        self.0.iter().flat_map(|&(low, high)| low..=high)
    }

    /// Returns the value at a position, in ascending order.
    pub fn get(&self, mut position: usize) -> Option<i64> {
        for &(low, high) in &self.0 {
            if let Some(value) = (low..=high).nth(position) {
                return Some(value);
            }
            position -= (low..=high).count();
        }
        None
    }

    /// Returns the value if there is exactly one.
    pub fn only(&self) -> Option<i64> {
        self.iter().exactly_one().ok()
    }

    /// Whether the set has a value.
    pub fn contains(&self, value: i64) -> bool {
        self.0.iter().any(|&(low, high)| low <= value && value <= high)
    }
}
