//! Values of choices, sets of values, and their product.
//!
//! A *witness* is a complete choice that violates an invariant or, for readiness, that a marking enables. A
//! set of values keeps only the values that matter for finding a witness. It omits values that can never
//! become witnesses, and values that are dominated by another.

use paramcheck_rewriting_certificate::data::UNBOUNDED;
use rustc_hash::FxHashMap;

use super::Summary;
use crate::intern::Numbered;
use crate::kind::InvariantKind;

/// The quantity that is summed over the participants of a choice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Measure {
    /// The tokens that the participants consume from and produce in an invariant of this kind.
    Set(InvariantKind),
    /// Whether there is any participant, given that each must be ready in a marking.
    Ready,
}

/// The contribution of some participants of a choice.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Value {
    /// One bit for each `some` that is picked among them.
    pub picked: u16,
    /// The capped number of tokens consumed; 0 for relative kinds. For readiness, 1 if there is a
    /// participant.
    pub pre: i16,
    /// The capped number of tokens produced; for relative kinds, the change in weight.
    pub post: i16,
}

/// The minimum range for linear sums. Two participants can change the weight by this much.
const MIN_CUT_OFF: i16 = 4;

impl Measure {
    /// Returns the value of a transition between places with these weights, or `None` if it cannot be part of
    /// a witness.
    pub(crate) fn of_move(self, picked: u16, from: i8, to: i8) -> Option<Value> {
        self.value(picked, from.into(), to.into())
    }

    /// Returns the value of the union of two disjoint groups, or `None` if it cannot be part of a witness.
    pub(crate) fn sum(self, one: Value, other: Value) -> Option<Value> {
        if one.picked & other.picked != 0 {
            return None;
        }
        self.value(one.picked | other.picked, one.pre + other.pre, one.post + other.post)
    }

    fn value(self, picked: u16, pre: i16, post: i16) -> Option<Value> {
        let Measure::Set(kind) = self else { return Some(Value { picked, pre: pre.min(1), post: 0 }) };
        let cap = i16::from(kind.cap());
        let change = post - pre;
        let (pre, post) = match kind {
            InvariantKind::AtLeast(_) => (post < cap).then_some((pre.min(cap), post))?,
            InvariantKind::Exactly(_) | InvariantKind::AtMost(_) => {
                (pre < cap).then_some((pre, post.min(cap)))?
            }
            InvariantKind::Parity | InvariantKind::Modulo(_) => (0, change.rem_euclid(cap + 1)),
            // Both truncations round up, so they can only lose invariants, which is sound.
            InvariantKind::Linear(_) if change > cap.max(MIN_CUT_OFF) => (0, UNBOUNDED),
            InvariantKind::Linear(_) => (0, change.max(-cap.max(MIN_CUT_OFF))),
        };
        Some(Value { picked, pre, post })
    }

    /// Whether a whole choice with this value is a witness.
    pub(crate) fn is_witness(self, value: Value) -> bool {
        match self {
            Measure::Set(kind) => !kind.admits_transition(value.pre.into(), value.post.into()),
            Measure::Ready => value.pre > 0,
        }
    }

    /// Whether every context that completes `other` to a witness also completes `one`.
    fn dominates(self, one: Value, other: Value) -> bool {
        one.picked == other.picked
            && match self {
                Measure::Ready | Measure::Set(InvariantKind::AtLeast(_)) => {
                    one.pre >= other.pre && one.post <= other.post
                }
                Measure::Set(InvariantKind::AtMost(_) | InvariantKind::Linear(_)) => {
                    one.pre <= other.pre && one.post >= other.post
                }
                Measure::Set(_) => one == other,
            }
    }
}

/// A set of values in an [`Algebra`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ValuesId(u32);

/// The interned sets of values. There are few, so every operation is memoized.
#[derive(Clone, Debug, Default)]
pub struct Algebra {
    sets: Numbered<(Measure, Vec<Value>)>,
    products: FxHashMap<(ValuesId, ValuesId), ValuesId>,
    unions: FxHashMap<(ValuesId, ValuesId, u16), ValuesId>,
}

impl Algebra {
    pub(super) fn intern(&mut self, measure: Measure, mut values: Vec<Value>) -> ValuesId {
        values.sort_unstable();
        values.dedup();
        if values.len() > 1 {
            let all = values.clone();
            values
                .retain(|&value| !all.iter().any(|&other| other != value && measure.dominates(other, value)));
        }
        ValuesId(self.sets.number((measure, values)))
    }

    pub(super) fn get(&self, id: ValuesId) -> (Measure, &[Value]) {
        let (measure, values) = self.sets.get(id.0);
        (*measure, values)
    }

    /// The values of two disjoint parts together.
    pub(super) fn product(&mut self, left: ValuesId, right: ValuesId) -> ValuesId {
        if let Some(&known) = self.products.get(&(left, right)) {
            return known;
        }
        let (measure, ones) = self.get(left);
        let (_, others) = self.get(right);
        let sums =
            ones.iter().flat_map(|&one| others.iter().filter_map(move |&other| measure.sum(one, other)));
        let product = self.intern(measure, sums.collect());
        self.products.insert((left, right), product);
        product
    }

    /// Returns the union of `known` and the values of `more` in which all `some` terms of `ends` are picked.
    /// Those bits are cleared.
    pub(super) fn unite(&mut self, known: ValuesId, more: ValuesId, ends: u16) -> ValuesId {
        if let Some(&union) = self.unions.get(&(known, more, ends)) {
            return union;
        }
        let (measure, values) = self.get(more);
        let picked = values.iter().filter(|value| value.picked & ends == ends);
        let picked = picked.map(|&value| Value { picked: value.picked & !ends, ..value });
        let union = self.intern(measure, picked.chain(self.get(known).1.iter().copied()).collect());
        self.unions.insert((known, more, ends), union);
        union
    }

    /// Whether the set has a witness in which exactly `picks` are picked.
    pub(super) fn has_witness(&self, id: ValuesId, picks: u16) -> bool {
        let (measure, values) = self.get(id);
        values.iter().any(|&value| value.picked == picks && measure.is_witness(value))
    }

    /// Whether every context that completes a value of `small` to a witness also completes a value of
    /// `large`.
    pub(crate) fn includes(&self, large: ValuesId, small: ValuesId) -> bool {
        large == small || {
            let (measure, large) = self.get(large);
            let (_, small) = self.get(small);
            small.iter().all(|&value| large.iter().any(|&other| measure.dominates(other, value)))
        }
    }

    /// Whether a set of places with the summary `small` is an invariant in every context in which a set with
    /// the summary `large` is.
    pub fn covers(&self, large: &[ValuesId], small: &[ValuesId]) -> bool {
        large.iter().zip(small).all(|(&large, &small)| self.includes(large, small))
    }

    /// Multiplies the factors of two disjoint groups of sites of one rule.
    pub fn join(&mut self, left: &[ValuesId], right: &[ValuesId]) -> Summary {
        left.iter().zip(right).map(|(&left, &right)| self.product(left, right)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Values of up to two moves, each with its plain sums.
    fn groups(kind: InvariantKind) -> Vec<(Option<Value>, i64, i64)> {
        let sums = || 2 * kind.weights().start()..=2 * kind.weights().end();
        let group = |pre: i8, post: i8| (Measure::Set(kind).of_move(0, pre, post), pre.into(), post.into());
        sums().flat_map(|pre| sums().map(move |post| group(pre, post))).collect()
    }

    #[test]
    fn caps_and_dominance_lose_no_witness() {
        let weighted = [InvariantKind::LINEAR, InvariantKind::Modulo(3)];
        for kind in InvariantKind::all_up_to(3).into_iter().chain(weighted) {
            let measure = Measure::Set(kind);
            let breaks = |one: Option<Value>, rest: Option<Value>| {
                one.zip(rest)
                    .and_then(|(one, rest)| measure.sum(one, rest))
                    .is_some_and(|sum| measure.is_witness(sum))
            };
            for (one, pre, post) in groups(kind) {
                for (rest, more_pre, more_post) in groups(kind) {
                    assert_eq!(
                        breaks(one, rest),
                        !kind.admits_transition(pre + more_pre, post + more_post),
                        "{kind}"
                    );
                    for (other, ..) in groups(kind) {
                        let is_above =
                            other.zip(one).is_some_and(|(other, one)| measure.dominates(other, one));
                        assert!(!is_above || !breaks(one, rest) || breaks(other, rest), "{kind}");
                    }
                }
            }
        }
    }
}
