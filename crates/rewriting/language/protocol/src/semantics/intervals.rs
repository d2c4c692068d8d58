//! Sets of values, of which a range of any length takes constant space.

use smallvec::{SmallVec, smallvec};

/// Disjoint intervals in ascending order, each with its first and its last value. Iteration removes the values.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Intervals(SmallVec<[[i64; 2]; 2]>);

impl Intervals {
    pub(super) fn all() -> Self {
        Intervals::between(i64::MIN, i64::MAX)
    }

    pub(super) fn between(first: i64, last: i64) -> Self {
        Intervals(if first <= last { smallvec![[first, last]] } else { SmallVec::new() })
    }

    pub(super) fn is_all(&self) -> bool {
        self.0[..] == [[i64::MIN, i64::MAX]]
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the number of values, or `u64::MAX` if it is greater.
    pub(super) fn size(&self) -> u64 {
        self.0
            .iter()
            .map(|[first, last]| last.abs_diff(*first).saturating_add(1))
            .fold(0, u64::saturating_add)
    }

    /// Returns the value that has `rank` smaller ones.
    pub(super) fn ranked(&self, mut rank: u64) -> i64 {
        for [first, last] in &self.0 {
            if rank <= last.abs_diff(*first) {
                return first.wrapping_add_unsigned(rank);
            }
            rank -= last.abs_diff(*first) + 1;
        }
        unreachable!("the rank is less than the size")
    }

    pub(super) fn union(mut self, other: Intervals) -> Self {
        self.0.extend_from_slice(&other.0);
        self.merged()
    }

    pub(super) fn intersection(&self, other: &Intervals) -> Self {
        let mut common = SmallVec::new();
        for left in &self.0 {
            let overlaps = other.0.iter().map(|right| [left[0].max(right[0]), left[1].min(right[1])]);
            common.extend(overlaps.filter(|[first, last]| first <= last));
        }
        Intervals(common)
    }

    /// Sorts the intervals, and joins those that overlap or touch.
    fn merged(mut self) -> Self {
        self.0.sort_unstable();
        self.0.dedup_by(|later, earlier| {
            let touches = later[0] <= earlier[1].saturating_add(1);
            if touches {
                earlier[1] = earlier[1].max(later[1]);
            }
            touches
        });
        self
    }
}

impl FromIterator<i64> for Intervals {
    fn from_iter<I: IntoIterator<Item = i64>>(values: I) -> Self {
        let mut all = Intervals::default();
        for value in values {
            match all.0.last_mut() {
                Some([_, last]) if last.checked_add(1) == Some(value) => *last = value,
                _ => all.0.push([value; 2]),
            }
        }
        all.merged()
    }
}

impl Iterator for Intervals {
    type Item = i64;

    fn next(&mut self) -> Option<i64> {
        let [first, last] = *self.0.first()?;
        if first == last {
            self.0.remove(0);
        } else {
            self.0[0][0] += 1;
        }
        Some(first)
    }
}
