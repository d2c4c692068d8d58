//! Represents the infinitely many values of an opaque or ordered type by finitely many numbers, without loss.
//!
//! Let `n` slots hold values of the type, and let a step choose at most `k` of them. Between steps, the values are
//! in a normal form that leaves room for `k` new ones:
//!
//! - An opaque value is the position of the first slot that holds it. The numbers from `n` to `n + k - 1` are free.
//! - An ordered value is `(k + 1) * r + k`, where `r` slots hold smaller values. So `k` numbers are free below all
//!   values, above all values, and between any two.
//!
//! A join triple restores the normal form after each step that assigns such a value. It is not a step itself.

use itertools::Itertools;

use super::{MAX_DEPTH, NoEncoding};
use crate::command::{Command, Commands, Effect, NONE, Sort, SortId};
use crate::expression::VariableId;
use crate::expression::logic::all;
use crate::expression::terms::{at_most, choose, equal, is, less, number, plus, variable};

/// The numbering of one sort.
pub(super) struct Numbering {
    is_ordered: bool,
    /// The slots that hold its values.
    slots: Vec<VariableId>,
    /// The maximum number of values that one step chooses.
    chosen: i64,
}

impl Numbering {
    pub(super) fn new(system: &Commands, sort: SortId) -> Result<Self, NoEncoding> {
        let slots = system.slots_of(sort);
        if slots.len() > MAX_DEPTH {
            return Err(NoEncoding::TooLarge("variables of one opaque or ordered type"));
        }

        let count = |command: &Command| {
            command.choices.iter().filter(|choice| choice.values.sort() == Some(sort)).count()
        };
        let chosen = system.commands.iter().map(count).max().unwrap_or(0) as i64;
        Ok(Numbering { is_ordered: system.sorts[sort] == Sort::Ordered, slots, chosen })
    }

    /// The distance between the numbers of adjacent ordered values; 1 for opaque ones.
    fn spacing(&self) -> i64 {
        if self.is_ordered { self.chosen + 1 } else { 1 }
    }

    /// The number of values, without `none`.
    pub(super) fn count(&self) -> i64 {
        self.spacing() * self.slots.len() as i64 + self.chosen
    }

    /// Returns the initial values of an *open* slot, which starts with any value. If no slot has several, they are in normal form.
    pub(super) fn initial(&self, slot: VariableId, is_open: impl Fn(VariableId) -> bool) -> Vec<i64> {
        let open = self.slots.iter().positions(|slot| is_open(*slot));
        let values = open.enumerate().filter_map(|(rank, position)| match self.is_ordered {
            true => Some(self.spacing() * rank as i64 + self.chosen),
            false => (self.slots[position] <= slot).then_some(position as i64),
        });
        values.collect()
    }

    /// Returns the assignments that restore the normal form.
    pub(super) fn effects(&self) -> impl Iterator<Item = Effect> {
        self.slots.iter().enumerate().map(|(position, &slot)| {
            let current = || variable(slot);
            let others = self.slots.iter().map(|other| variable(*other)).enumerate();
            let normal = if self.is_ordered {
                let smaller = others.filter(|(at, _)| *at != position).map(|(_, other)| {
                    let is_smaller = all([at_most(number(0), other.clone()), less(other, current())]);
                    choose(is_smaller, number(self.spacing()), number(0))
                });
                smaller.fold(number(self.chosen), plus)
            } else {
                others.take(position).rfold(number(position as i64), |later, (at, other)| {
                    choose(equal(other, current()), number(at as i64), later)
                })
            };
            Effect::Set(slot, choose(is(slot, NONE), current(), normal))
        })
    }
}
