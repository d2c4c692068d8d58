//! The numbers that the ordered types of an imported protocol stand for.
//!
//! An importer over-approximates unbounded numbers by an ordered type. Each constant becomes a shared variable, and
//! each sum becomes a parameter of its action, of which the guard knows only the order. Engines and checkers see just
//! that protocol. [`Numbers`] keeps the exact meaning, which
//! [`Interpreter::with_numbers`](crate::semantics::Interpreter::with_numbers) follows.

use std::collections::BTreeMap;
use std::fmt;

/// The number of decimal places of a [`Number`].
const PLACES: usize = 9;

/// The value that encodes 0 in a state. It is far above the ordered values that are not numbers.
const ORIGIN: i64 = 1 << 61;

/// A decimal number with nine places, whose magnitude is at most a billion.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Number(i64);

impl Number {
    /// The number 0.
    pub const ZERO: Number = Number(0);
    /// The number 1.
    pub const ONE: Number = Number(10_i64.pow(PLACES as u32));

    fn within_range(units: i64) -> Option<Number> {
        (units.checked_abs()? <= Number::ONE.0.pow(2)).then_some(Number(units))
    }

    /// Parses a text such as `3`, `-0.25` or `1.`. Returns `None` unless it is exactly a [`Number`].
    pub fn parse(text: &str) -> Option<Number> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
        let fraction = fraction.trim_end_matches('0');
        if fraction.len() > PLACES || !whole.ends_with(|digit: char| digit.is_ascii_digit()) {
            return None;
        }
        Number::within_range(format!("{whole}{fraction:0<PLACES$}").parse().ok()?)
    }

    /// Returns `self + factor * other`, or `None` if that is out of range.
    pub fn plus(self, factor: i64, other: Number) -> Option<Number> {
        Number::within_range(self.0.checked_add(other.0.checked_mul(factor)?)?)
    }

    pub(crate) fn midpoint(self, other: Number) -> Number {
        Number(self.0.midpoint(other.0))
    }

    /// Returns the value of a slot that holds the number. The encoding preserves the order.
    pub(crate) fn encoded(self) -> i64 {
        ORIGIN + self.0
    }

    /// Returns the number in a slot, or `None` if it holds an ordered value that is not a number.
    pub(crate) fn decoded(value: i64) -> Option<Number> {
        Number::within_range(value.checked_sub(ORIGIN)?)
    }
}

impl fmt::Display for Number {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let sign = if self.0 < 0 { "-" } else { "" };
        let fraction = format!(".{:0PLACES$}", self.0.abs() % Number::ONE.0);
        write!(formatter, "{sign}{}{}", self.0.abs() / Number::ONE.0, fraction.trim_end_matches(['0', '.']))
    }
}

/// The numbers that an ordered type stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NumberType {
    /// The integers.
    Integer,
    /// The real numbers.
    Real,
}

impl NumberType {
    pub(crate) fn contains(self, number: Number) -> bool {
        self == NumberType::Real || number.0 % Number::ONE.0 == 0
    }
}

/// The exact meaning of a protocol's numbers. It is empty unless the protocol over-approximates numbers.
#[derive(Clone, Debug, Default)]
pub struct Numbers {
    /// The ordered types that stand for numbers, by name.
    pub types: BTreeMap<String, NumberType>,
    /// The shared variables that stand for constants, by name.
    pub constants: BTreeMap<String, Number>,
    /// The sums that the last parameters of an action stand for, by the name of the action.
    pub sums: BTreeMap<String, Vec<Sum>>,
}

impl Numbers {
    /// Whether the protocol has runs that no numbers realize, so that only proofs of safety carry over.
    pub fn are_approximated(&self) -> bool {
        !self.types.is_empty()
    }

    /// Returns the sums of the action with this name.
    pub(crate) fn sums_of(&self, action: &str) -> &[Sum] {
        self.sums.get(action).map_or(&[], Vec::as_slice)
    }
}

/// The term `base + factor * increment`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sum {
    /// The first summand.
    pub base: Operand,
    /// The factor of the increment; -1 for a difference.
    pub factor: i64,
    /// The second summand.
    pub increment: Operand,
}

/// A summand.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operand {
    /// A constant.
    Number(Number),
    /// A variable or an array element.
    Read {
        /// The name of the variable, which is unique in the protocol.
        variable: String,
        /// The positions of the action's parameters that are the owner, if there is one, and the indices.
        parameters: Vec<usize>,
    },
}
