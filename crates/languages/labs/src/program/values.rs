//! Sets of values: a few intervals, and whether the value may be undefined.

use super::word::{GREATEST, LEAST};

/// The maximum number of intervals in a set.
pub(crate) const MAX_INTERVALS: usize = 8;

/// A set of values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Values {
    /// Closed intervals, in ascending order, neither overlapping nor adjacent.
    intervals: Vec<(i64, i64)>,
    /// Whether the value may be undefined.
    pub is_undefined: bool,
}

impl Values {
    /// The empty set.
    pub(crate) fn none() -> Self {
        Values::default()
    }

    /// The set that contains only undefined.
    pub(crate) fn undefined() -> Self {
        Values { intervals: Vec::new(), is_undefined: true }
    }

    /// The numbers from `low` to `high`, inclusive. Empty if `low > high`.
    pub(crate) fn between(low: i64, high: i64) -> Self {
        let intervals = if low <= high { vec![(low, high)] } else { Vec::new() };
        Values { intervals, is_undefined: false }
    }

    /// One number.
    pub(crate) fn one(number: i64) -> Self {
        Values::between(number, number)
    }

    /// The union of sets.
    pub(crate) fn union<'a>(sets: impl IntoIterator<Item = &'a Values>) -> Self {
        let mut union = Values::none();
        for set in sets {
            union.join(set);
        }
        union
    }

    /// The set of these numbers, or a superset with fewer intervals.
    pub(crate) fn of(numbers: impl IntoIterator<Item = i64>) -> Self {
        let mut values = Values::none();
        for number in numbers {
            values.add(number, number);
        }
        values
    }

    /// Adds undefined if `is_undefined` is true.
    #[must_use]
    pub(crate) fn or_undefined(self, is_undefined: bool) -> Self {
        Values { is_undefined: self.is_undefined || is_undefined, ..self }
    }

    /// The intervals, ascending.
    pub fn intervals(&self) -> &[(i64, i64)] {
        &self.intervals
    }

    /// Whether there is no number.
    pub(crate) fn has_no_number(&self) -> bool {
        self.intervals.is_empty()
    }

    /// The least and the greatest number.
    pub(crate) fn bounds(&self) -> Option<(i64, i64)> {
        Some((self.intervals.first()?.0, self.intervals.last()?.1))
    }

    /// Adds an interval.
    pub fn add(&mut self, low: i64, high: i64) {
        let mut low = low.max(LEAST);
        let mut high = high.min(GREATEST);
        if low > high || self.intervals.iter().any(|(from, to)| *from <= low && high <= *to) {
            return;
        }
        self.intervals.retain(|(from, to)| {
            let touches = *from <= high.saturating_add(1) && low <= to.saturating_add(1);
            if touches {
                (low, high) = (low.min(*from), high.max(*to));
            }
            !touches
        });
        let at = self.intervals.partition_point(|(from, _)| *from < low);
        self.intervals.insert(at, (low, high));
        // With too many intervals, the smallest gap is closed.
        let gap = |at: &usize| self.intervals[*at].0 - self.intervals[*at - 1].1;
        if self.intervals.len() > MAX_INTERVALS
            && let Some(at) = (1..self.intervals.len()).min_by_key(gap)
        {
            let (_, high) = self.intervals.remove(at);
            self.intervals[at - 1].1 = high;
        }
    }

    /// Adds all values of `other`. Returns whether the set changed.
    pub fn join(&mut self, other: &Values) -> bool {
        let before = self.clone();
        for (low, high) in &other.intervals {
            self.add(*low, *high);
        }
        self.is_undefined |= other.is_undefined;
        *self != before
    }

    /// Removes the numbers outside `low..=high`.
    #[must_use]
    pub fn within(&self, low: i64, high: i64) -> Values {
        let mut within = Values { intervals: Vec::new(), is_undefined: self.is_undefined };
        for (from, to) in &self.intervals {
            within.add((*from).max(low), (*to).min(high));
        }
        within
    }

    /// Returns the numbers that are in both sets.
    #[must_use]
    pub(crate) fn meet(&self, other: &Values) -> Values {
        let mut both = Values::none();
        for (low, high) in &other.intervals {
            for (from, to) in &self.within(*low, *high).intervals {
                both.add(*from, *to);
            }
        }
        both
    }

    /// Removes one number.
    #[must_use]
    pub(crate) fn without(&self, number: i64) -> Values {
        let mut rest = Values { intervals: Vec::new(), is_undefined: self.is_undefined };
        for (low, high) in &self.intervals {
            if (*low..=*high).contains(&number) {
                rest.add(*low, number - 1);
                rest.add(number + 1, *high);
            } else {
                rest.add(*low, *high);
            }
        }
        rest
    }

    /// Removes undefined.
    #[must_use]
    pub(crate) fn defined(&self) -> Values {
        Values { intervals: self.intervals.clone(), is_undefined: false }
    }

    /// Applies `make` to each pair of intervals, and returns the union of the results.
    #[must_use]
    pub(crate) fn combine(
        &self,
        other: &Values,
        make: impl Fn((i64, i64), (i64, i64)) -> (i64, i64),
    ) -> Values {
        let mut made =
            Values { intervals: Vec::new(), is_undefined: self.is_undefined || other.is_undefined };
        for left in &self.intervals {
            for right in &other.intervals {
                let (low, high) = make(*left, *right);
                made.add(low, high);
            }
        }
        made
    }
}

/// The bounds of the products of numbers within these bounds.
pub(crate) fn product(left: (i64, i64), right: (i64, i64)) -> (i64, i64) {
    let corners = [(left.0, right.0), (left.0, right.1), (left.1, right.0), (left.1, right.1)];
    let mut corners = corners.map(|(left, right)| left.saturating_mul(right));
    corners.sort_unstable();
    (corners[0], corners[3])
}
