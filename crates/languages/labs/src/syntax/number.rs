//! Integer arithmetic and runtime errors.
//!
//! [`apply`] computes an operator on 64-bit integers and returns the result or a runtime error. The caller
//! then fits the result to the configured integer width ([`Width`]).

use crate::syntax::ast::Operator;

/// A runtime error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Fault {
    /// An integer overflow.
    Overflow,
    /// A division by zero.
    ZeroDivisor,
    /// An array index is out of range.
    Index,
    /// An agent ID does not refer to an agent.
    NoAgent,
}

impl Fault {
    /// All runtime errors, in declaration order.
    pub const ALL: [Fault; 4] = [Fault::Overflow, Fault::ZeroDivisor, Fault::Index, Fault::NoAgent];
}

impl std::fmt::Display for Fault {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Fault::Overflow => "integer overflow",
            Fault::ZeroDivisor => "division by zero",
            Fault::Index => "array index out of range",
            Fault::NoAgent => "invalid agent ID",
        })
    }
}

/// The width and overflow behavior of integers, which are signed and use two's complement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Width {
    bits: u32,
    wraps: bool,
}

impl Default for Width {
    fn default() -> Self {
        Width { bits: 16, wraps: false }
    }
}

impl Width {
    /// Returns the width of `bits` bits, or `None` unless `bits` is 8, 16 or 32.
    pub fn new(bits: u32) -> Option<Width> {
        matches!(bits, 8 | 16 | 32).then_some(Width { bits, wraps: false })
    }

    /// Returns the same width, with wraparound instead of overflow errors.
    #[must_use]
    pub fn wrapping(self) -> Width {
        Width { wraps: true, ..self }
    }

    /// Returns the number of bits.
    pub fn bits(self) -> u32 {
        self.bits
    }

    /// Whether integers wrap around on overflow.
    pub fn wraps(self) -> bool {
        self.wraps
    }

    /// Returns the smallest and the largest integer.
    pub(crate) fn bounds(self) -> (i64, i64) {
        let half = 1i64 << (self.bits - 1);
        (-half, half - 1)
    }

    /// Whether `number` is out of range.
    pub(crate) fn bounds_exclude(self, number: i64) -> bool {
        let (low, high) = self.bounds();
        !(low..=high).contains(&number)
    }

    /// Returns `number`, wrapped to this width if necessary.
    ///
    /// # Errors
    /// [`Fault::Overflow`] if `number` is out of range and integers do not wrap around.
    pub(crate) fn fit(self, number: i64) -> Result<i64, Fault> {
        if !self.bounds_exclude(number) {
            return Ok(number);
        }
        let (low, _) = self.bounds();
        let span = 1i64 << self.bits;
        if self.wraps { Ok((number - low).rem_euclid(span) + low) } else { Err(Fault::Overflow) }
    }
}

/// Applies a binary operator. Comparisons and logical operators return 0 or 1.
///
/// # Errors
/// The divisor is zero, or the result does not fit in 64 bits.
pub fn apply(operator: Operator, left: i64, right: i64) -> Result<i64, Fault> {
    let number = match operator {
        Operator::Add => left.checked_add(right),
        Operator::Subtract => left.checked_sub(right),
        Operator::Multiply => left.checked_mul(right),
        Operator::Divide | Operator::RoundDivide | Operator::Modulo if right == 0 => {
            return Err(Fault::ZeroDivisor);
        }
        Operator::Divide => left.checked_div(right),
        Operator::RoundDivide => rounded(left, right),
        Operator::Modulo => left.checked_rem_euclid(right),
        Operator::Equal => Some(i64::from(left == right)),
        Operator::NotEqual => Some(i64::from(left != right)),
        Operator::Less => Some(i64::from(left < right)),
        Operator::AtMost => Some(i64::from(left <= right)),
        Operator::Greater => Some(i64::from(left > right)),
        Operator::AtLeast => Some(i64::from(left >= right)),
        Operator::And => Some(i64::from(left != 0 && right != 0)),
        Operator::Or => Some(i64::from(left != 0 || right != 0)),
    };
    number.ok_or(Fault::Overflow)
}

/// Returns the quotient rounded to the nearest integer, with ties away from zero.
fn rounded(left: i64, right: i64) -> Option<i64> {
    let quotient = left.checked_div(right)?;
    let rest = left.checked_rem(right)?;
    if rest.unsigned_abs() >= right.unsigned_abs() - rest.unsigned_abs() {
        quotient.checked_add(if (left < 0) == (right < 0) { 1 } else { -1 })
    } else {
        Some(quotient)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn division_rounds_as_specified() {
        let results = [
            (Operator::Divide, -7, 2, -3),
            (Operator::Modulo, -7, 3, 2),
            (Operator::Modulo, -6, 3, 0),
            (Operator::Modulo, -6, -4, 2),
            (Operator::RoundDivide, 7, 2, 4),
            (Operator::RoundDivide, -7, 2, -4),
            (Operator::RoundDivide, 7, -2, -4),
            (Operator::RoundDivide, 5, 4, 1),
            (Operator::RoundDivide, -5, 3, -2),
            (Operator::RoundDivide, 4, 3, 1),
        ];
        for (operator, left, right, expected) in results {
            assert_eq!(apply(operator, left, right), Ok(expected), "{left} {operator:?} {right}");
        }
        assert_eq!(apply(Operator::Modulo, 1, 0), Err(Fault::ZeroDivisor));
        assert_eq!(apply(Operator::Multiply, i64::MAX, 2), Err(Fault::Overflow));
        assert_eq!(apply(Operator::Divide, i64::MIN, -1), Err(Fault::Overflow));
    }

    #[test]
    fn integers_overflow_or_wrap_around() {
        let bytes = Width::new(8).expect("8 is a valid width");
        assert_eq!((bytes.fit(127), bytes.fit(128)), (Ok(127), Err(Fault::Overflow)));
        assert_eq!((bytes.wrapping().fit(128), bytes.wrapping().fit(-129)), (Ok(-128), Ok(127)));
    }
}
