//! The arithmetic of values: what some participants of a choice take and give, and which `some` they are.
//!
//! A *hit* is a whole choice that breaks a set, or that a marking enables. Counts are capped where the condition of
//! their kind tells no larger ones apart. A value that no further participant can make a hit is left out.

use crate::check::kind::Kind;
use crate::data::UNBOUNDED;

/// What is summed.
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
    /// Of no participant.
    pub(super) const NOBODY: Value = Value { picked: 0, pre: 0, post: 0 };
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
        let (pre, post, most) = (one.pre + other.pre, one.post + other.post, i64::from(UNBOUNDED));
        let (pre, post) = match self {
            Scale::Ready => (pre.min(1), 0),
            // It gives c places, whatever it takes.
            Scale::Set(Kind::AtLeast(c)) if post >= c => return None,
            Scale::Set(Kind::AtLeast(c)) => (pre.min(c), post),
            // It takes more than the set ever holds.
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

    /// Whether each of `few` has a match in `many`: a value that is a hit with whatever makes it one.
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
