//! The arithmetic of values. A value records what some participants of a choice consume and produce, and
//! which `some` they fill.
//!
//! A *hit* is a complete choice that violates a set or is enabled in a marking. Counts saturate where the
//! condition of their kind does not distinguish larger values. A value is discarded if no further participant
//! can turn it into a hit.

use crate::check::kind::Kind;
use crate::data::UNBOUNDED;

/// The quantity that is summed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Scale {
    /// Places of a set of this kind.
    Set(Kind),
    /// Participants that are ready, in `pre`: none, or some.
    Ready,
}

/// A value. Kinds that compare with the initial marking keep the change in `post`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Value {
    pub picked: u32,
    pub pre: i64,
    pub post: i64,
}

impl Value {
    /// The neutral value, with no participant.
    pub(super) const NEUTRAL: Value = Value { picked: 0, pre: 0, post: 0 };
}

/// Sets of values: per key of a predicate, or per task of a rule.
pub(super) type Summary = Vec<Vec<Value>>;

impl Scale {
    /// All sums of a value of each, in which no `some` is picked twice.
    pub(super) fn times(self, left: &[Value], right: &[Value]) -> Vec<Value> {
        let mut sums: Vec<Value> = Vec::new();
        for one in left {
            let others = right.iter().filter(|other| other.picked & one.picked == 0);
            for sum in others.filter_map(|other| self.add(one, other)) {
                if !self.is_within(&[sum], &sums) {
                    sums.retain(|known| !self.is_within(&[*known], &[sum]));
                    sums.push(sum);
                }
            }
        }
        sums.sort_unstable();
        sums
    }

    pub(super) fn add(self, one: &Value, other: &Value) -> Option<Value> {
        let pre = one.pre + other.pre;
        let post = one.post + other.post;
        let most = i64::from(UNBOUNDED);
        let (pre, post) = match self {
            Scale::Ready => (pre.min(1), 0),
            // The choice already produces c places, so it preserves the set whatever it consumes.
            Scale::Set(Kind::AtLeast(c)) if post >= c => return None,
            Scale::Set(Kind::AtLeast(c)) => (pre.min(c), post),
            // The choice consumes more places than are ever marked.
            Scale::Set(Kind::Exactly(c) | Kind::AtMost(c)) if pre > c => return None,
            Scale::Set(Kind::Exactly(c) | Kind::AtMost(c)) => (pre, post.min(c + 1)),
            Scale::Set(Kind::Parity) => (0, (post - pre).rem_euclid(2)),
            Scale::Set(Kind::Modulo(m)) => (0, (post - pre).rem_euclid(m)),
            Scale::Set(Kind::Linear(_)) if one.post == most || other.post == most => (0, most),
            Scale::Set(Kind::Linear(_)) => (0, (post - pre).clamp(-most, most)),
        };
        Some(Value { picked: one.picked | other.picked, pre, post })
    }

    pub(super) fn is_hit(self, value: &Value) -> bool {
        match self {
            Scale::Ready => value.pre == 1,
            Scale::Set(kind) => !kind.admits(value.pre, value.post),
        }
    }

    /// Whether each value of `few` is dominated by a value of `many`: every completion that makes the first a
    /// hit also makes the second a hit.
    pub(super) fn is_within(self, few: &[Value], many: &[Value]) -> bool {
        let is_match = |one: &Value, worse: &Value| match self {
            Scale::Ready => one.pre <= worse.pre,
            Scale::Set(Kind::AtLeast(_)) => one.pre <= worse.pre && worse.post <= one.post,
            Scale::Set(Kind::AtMost(_)) => worse.pre <= one.pre && one.post <= worse.post,
            Scale::Set(Kind::Linear(_)) => one.post <= worse.post,
            Scale::Set(Kind::Exactly(_) | Kind::Parity | Kind::Modulo(_)) => one == worse,
        };
        few.iter().all(|one| many.iter().any(|other| one.picked == other.picked && is_match(one, other)))
    }
}
