//! Relates the values of a variable to those of its fields.
//!
//! A field has at most [`MAX_VALUES`] values. An enumeration with more gets two fields, which are the [digits](Digit) of
//! a value's position in the type. Each field is thus a function of its variable.

use itertools::Itertools;
use paramcheck_rewriting_logic::formula::{self, Mask};
use paramcheck_rewriting_logic::theory::Range;
use paramcheck_rewriting_protocol::model::{Initial, NONE, VariableId};

use super::MAX_VALUES;
use super::intervals::Interval;

/// The part of a value's position that a field holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Digit {
    /// The whole position. The field is the only one.
    Only,
    /// The remainder of the division by the radix.
    Low,
    /// The quotient.
    High,
}

/// The part of a variable that a field represents.
#[derive(Clone, Debug)]
pub struct Source {
    /// The variable.
    pub variable: VariableId,
    /// The indices. Those that are components are `None`; they follow the owner among the field's arguments.
    pub indices: Vec<Option<i64>>,
    /// The values of a finite type, in ascending order.
    pub values: Vec<i64>,
    /// The greatest value of the type, if each of `values` stands for an interval that ends before the next one.
    pub last: Option<i64>,
    /// The part of a position among `values` that the field holds.
    pub digit: Digit,
}

impl Source {
    /// Returns the greatest value that the value at `position` stands for.
    pub fn high(&self, position: usize) -> i64 {
        self.last
            .map_or(self.values[position], |last| self.values.get(position + 1).map_or(last, |next| next - 1))
    }

    /// Returns the number of values of the low digit. It leaves as few pairs of digits unused as possible.
    pub(super) fn radix(&self) -> usize {
        self.values.len().div_ceil(self.values.len().div_ceil(MAX_VALUES))
    }

    /// Returns the factor by which the value of the field contributes to a position.
    pub fn weight(&self) -> usize {
        if self.digit == Digit::High { self.radix() } else { 1 }
    }

    /// Returns the value at `position`. Two digits can denote a position beyond the end, which means the last value.
    pub fn value(&self, position: usize) -> i64 {
        self.values[position.min(self.values.len() - 1)]
    }

    /// Returns the bit of the field's value, if the variable has this value of a finite type.
    pub fn bit(&self, value: i64) -> usize {
        self.bit_at(self.values[1..].partition_point(|low| *low <= value))
    }

    fn bit_at(&self, position: usize) -> usize {
        match self.digit {
            Digit::Only => position,
            Digit::Low => position % self.radix(),
            Digit::High => position / self.radix(),
        }
    }

    /// Returns the range of the field. A value of a digit is named after the values of the type that have it.
    pub(super) fn range(&self, name: impl Fn(i64) -> String) -> Range {
        let names = self.values.iter().map(|value| name(*value)).collect_vec();
        let radix = self.radix();
        Range::Finite(match self.digit {
            Digit::Only => names,
            Digit::Low => (0..radix).map(|low| names[low..].iter().step_by(radix).join("/")).collect(),
            Digit::High => {
                names.chunks(radix).map(|run| format!("{}..{}", run[0], run[run.len() - 1])).collect()
            }
        })
    }

    /// Returns the values of the field, which has this range, that an initial value allows.
    pub(super) fn initial_mask(&self, range: &Range, initial: &Initial) -> Mask {
        match initial {
            Initial::OneOf(values) if !self.values.is_empty() => {
                values.iter().fold(0, |mask, value| mask | self.mask(Interval::point(*value)))
            }
            Initial::OneOf(values) if values[..] == [NONE] => formula::NONE,
            Initial::OneOf(_) | Initial::Any | Initial::Owner | Initial::Number(_) | Initial::Neighbor(_) => {
                range.all()
            }
        }
    }

    pub(super) fn interval(&self, position: usize) -> Interval {
        Interval { low: self.values[position], high: self.high(position) }
    }

    /// Returns the values of the field that stand for some integer of `interval`.
    pub(super) fn mask(&self, interval: Interval) -> Mask {
        let positions = (0..self.values.len()).filter(|position| self.interval(*position).overlaps(interval));
        positions.fold(0, |mask, position| mask | 1 << self.bit_at(position))
    }
}
