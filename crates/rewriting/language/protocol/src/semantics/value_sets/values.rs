//! A set of integers that is listed while it is small, and is otherwise rounded up to an interval.
//!
//! The integers are those of the model, so a number is itself and not a reference. Every operation returns a superset of
//! its exact result. An operation that has a runtime error has no result.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use smallvec::{SmallVec, smallvec};

use crate::model::{Arithmetic, UNBOUNDED};

/// The maximum number of values that a set lists.
pub(super) const MAX_LISTED: usize = 32;

/// The lower end of an interval that has none.
pub(super) const BELOW_ALL: i64 = i64::MIN;

/// The upper end of an interval that has none.
pub(super) const ABOVE_ALL: i64 = i64::MAX;

/// A set of integers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Values {
    /// These values, in ascending order.
    Listed(SmallVec<[i64; 2]>),
    /// The values between two inclusive ends, of which the first is less.
    Between(i64, i64),
}

/// The values that a condition can have.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Outcomes {
    pub(super) may_hold: bool,
    pub(super) may_fail: bool,
}

impl Outcomes {
    pub(super) const BOTH: Outcomes = Outcomes { may_hold: true, may_fail: true };

    pub(super) fn only(value: bool) -> Outcomes {
        Outcomes { may_hold: value, may_fail: !value }
    }

    pub(super) fn negated(self) -> Outcomes {
        Outcomes { may_hold: self.may_fail, may_fail: self.may_hold }
    }

    /// Returns the outcomes of a conjunction.
    pub(super) fn and(self, other: Outcomes) -> Outcomes {
        Outcomes { may_hold: self.may_hold && other.may_hold, may_fail: self.may_fail || other.may_fail }
    }

    /// Returns the outcomes that either has.
    pub(super) fn union(self, other: Outcomes) -> Outcomes {
        Outcomes { may_hold: self.may_hold || other.may_hold, may_fail: self.may_fail || other.may_fail }
    }
}

impl From<Outcomes> for Values {
    fn from(outcomes: Outcomes) -> Values {
        let mut listed = SmallVec::new();
        if outcomes.may_fail {
            listed.push(0);
        }
        if outcomes.may_hold {
            listed.push(1);
        }
        Values::Listed(listed)
    }
}

impl FromIterator<i64> for Values {
    fn from_iter<I: IntoIterator<Item = i64>>(values: I) -> Values {
        let mut listed: SmallVec<[i64; 2]> = values.into_iter().collect();
        listed.sort_unstable();
        listed.dedup();
        if listed.len() > MAX_LISTED {
            Values::Between(listed[0], listed[listed.len() - 1])
        } else {
            Values::Listed(listed)
        }
    }
}

impl Values {
    pub(super) const ALL: Values = Values::Between(BELOW_ALL, ABOVE_ALL);

    pub(super) fn empty() -> Values {
        Values::Listed(SmallVec::new())
    }

    pub(super) fn one(value: i64) -> Values {
        Values::Listed(smallvec![value])
    }

    /// Returns an interval. An end that is far from 0 is rounded outward, so that arithmetic on the ends is exact.
    pub(super) fn between(low: impl Into<i128>, high: impl Into<i128>) -> Values {
        let limit = i128::from(UNBOUNDED);
        let (low, high) = (low.into(), high.into());
        if low > high {
            return Values::empty();
        }

        let low = if low <= -limit { BELOW_ALL } else { low.min(limit - 1) as i64 };
        let high = if high >= limit { ABOVE_ALL } else { high.max(1 - limit) as i64 };
        if low == high { Values::one(low) } else { Values::Between(low, high) }
    }

    /// Returns the least and the greatest value, unless the set is empty.
    pub(super) fn ends(&self) -> Option<[i64; 2]> {
        match self {
            Values::Listed(listed) => Some([*listed.first()?, *listed.last()?]),
            Values::Between(low, high) => Some([*low, *high]),
        }
    }

    /// Returns the value, if there is exactly one.
    pub(super) fn only(&self) -> Option<i64> {
        self.ends().and_then(|[low, high]| (low == high).then_some(low))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.ends().is_none()
    }

    pub(super) fn contains(&self, value: i64) -> bool {
        match self {
            Values::Listed(listed) => listed.contains(&value),
            Values::Between(low, high) => (*low..=*high).contains(&value),
        }
    }

    /// Whether this set evidently has all values of `other`.
    pub(super) fn includes(&self, other: &Values) -> bool {
        match (self, other) {
            (_, Values::Listed(listed)) => listed.iter().all(|value| self.contains(*value)),
            (Values::Between(low, high), Values::Between(from, to)) => low <= from && to <= high,
            (Values::Listed(_), Values::Between(..)) => false,
        }
    }

    pub(super) fn union(&self, other: &Values) -> Values {
        match (self, other, self.ends().zip(other.ends())) {
            _ if self.includes(other) => self.clone(),
            (Values::Listed(left), Values::Listed(right), _) => left.iter().chain(right).copied().collect(),
            (_, _, Some(([low, high], [from, to]))) => Values::Between(low.min(from), high.max(to)),
            (_, _, None) => other.clone(),
        }
    }

    pub(super) fn intersection(&self, other: &Values) -> Values {
        match (self, other) {
            (Values::Listed(listed), other) | (other, Values::Listed(listed)) => {
                Values::Listed(listed.iter().copied().filter(|value| other.contains(*value)).collect())
            }
            (Values::Between(low, high), Values::Between(from, to)) => {
                Values::between(*low.max(from), *high.min(to))
            }
        }
    }

    /// Returns a superset of the union that lists at most `limit` values. An interval that grows loses that end, so a set
    /// can be widened only a few times.
    pub(super) fn widened(&self, other: &Values, limit: usize) -> Values {
        match (self, self.union(other)) {
            (Values::Between(low, high), Values::Between(from, to)) => Values::Between(
                if from < *low { BELOW_ALL } else { from },
                if to > *high { ABOVE_ALL } else { to },
            ),
            (_, Values::Listed(listed)) if listed.len() > limit => {
                Values::Between(listed[0], listed[listed.len() - 1])
            }
            (_, union) => union,
        }
    }

    /// Reads the values as those of a condition.
    pub(super) fn outcomes(&self) -> Outcomes {
        Outcomes { may_hold: self.ends().is_some_and(|ends| ends != [0, 0]), may_fail: self.contains(0) }
    }

    pub(super) fn compare(&self, comparison: Comparison, other: &Values) -> Outcomes {
        let Some(([low, high], [from, to])) = self.ends().zip(other.ends()) else {
            return Outcomes::default();
        };
        let equal = || Outcomes {
            may_hold: !self.intersection(other).is_empty(),
            may_fail: !(low == to && high == from),
        };
        let less = Outcomes { may_hold: low < to, may_fail: high >= from };
        let greater = Outcomes { may_hold: high > from, may_fail: low <= to };
        match comparison {
            Comparison::Equal => equal(),
            Comparison::NotEqual => equal().negated(),
            Comparison::Less => less,
            Comparison::AtLeast => less.negated(),
            Comparison::Greater => greater,
            Comparison::AtMost => greater.negated(),
        }
    }

    pub(super) fn apply(&self, operator: Arithmetic, other: &Values) -> Values {
        let other = &if operator.divides() {
            other.intersection(&Values::Between(1, ABOVE_ALL))
        } else {
            other.clone()
        };
        if let (Values::Listed(left), Values::Listed(right)) = (self, other) {
            let exact = |(left, right): (&i64, &i64)| {
                operator
                    .apply(*left, *right)
                    .filter(|result| result.unsigned_abs() < UNBOUNDED.unsigned_abs())
            };
            let results: Option<Values> = left.iter().cartesian_product(right).map(exact).collect();
            return results.unwrap_or(Values::ALL);
        }

        // An infinite end stays beyond `UNBOUNDED`, whichever finite end is added to it.
        let Some((left, right)) = self.ends().zip(other.ends()) else { return Values::empty() };
        let [low, high] = left.map(i128::from);
        let [from, to] = right.map(i128::from);
        match operator {
            Arithmetic::Add => Values::between(low + from, high + to),
            Arithmetic::Subtract => Values::between(low - to, high - from),
            Arithmetic::Multiply if low >= 0 && from >= 0 => Values::between(low * from, high * to),
            Arithmetic::Multiply => Values::ALL,
            Arithmetic::Divide => Values::between(low.min(0), high.max(0)),
            Arithmetic::Modulo => Values::between(0, to - 1),
        }
    }
}

#[cfg(test)]
mod tests {
    use itertools::iproduct;

    use super::*;
    use crate::semantics::evaluate::compare;

    /// Some members of every sample that has them.
    const MEMBERS: [i64; 11] = [-1_000_000, -7, -2, -1, 0, 1, 2, 3, 5, 9, 1_000_000];

    fn samples() -> Vec<Values> {
        let ends = [BELOW_ALL, -2, 0, 1, 3, ABOVE_ALL];
        let intervals = ends.iter().array_combinations().map(|[low, high]| Values::between(*low, *high));
        let lists = [-2, 0, 1, 5].into_iter().powerset().map(Values::from_iter);
        intervals.chain(lists).collect()
    }

    #[test]
    fn every_operation_has_all_results_of_the_members() {
        use {Arithmetic::*, Comparison::*};

        let mut count = 0;
        for (left, right, one, other) in iproduct!(&samples(), &samples(), MEMBERS, MEMBERS) {
            if !left.contains(one) || !right.contains(other) {
                continue;
            }
            count += 1;

            for operator in [Add, Subtract, Multiply, Divide, Modulo] {
                let Some(result) = operator.apply(one, other) else { continue };
                assert!(left.apply(operator, right).contains(result), "{left:?} {operator:?} {right:?}");
            }
            for comparison in [Equal, NotEqual, Less, AtMost, Greater, AtLeast] {
                let outcomes = Values::from(left.compare(comparison, right));
                let result = compare(comparison, one, other).into();
                assert!(outcomes.contains(result), "{left:?} {comparison:?} {right:?}");
            }
            for union in [left.union(right), left.widened(right, 2)] {
                assert!(union.contains(one) && union.contains(other), "{left:?} and {right:?}");
            }
            assert_eq!(left.intersection(right).contains(one), right.contains(one));
            assert!(!left.includes(right) || left.contains(other));
        }
        assert!(count > 10_000, "{count}");
    }
}
