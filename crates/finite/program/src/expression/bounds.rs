//! Interval analysis: bounds on the value of an expression, from bounds on its atoms.
//!
//! Engines use it to drop range checks and to show that no runtime error can occur. Writers use it to choose
//! integer types, so it also bounds the intermediate results.

use super::{Expr, Expression, Operator, Reference};
use crate::triple::Structure;

/// A least and a greatest value.
pub type Bounds = (i64, i64);

/// The bounds of an unrestricted number.
pub const ANY: Bounds = (i64::MIN, i64::MAX);

/// The bounds of a condition.
pub const BOOLEAN: Bounds = (0, 1);

/// The smallest interval that contains both.
pub fn hull(one: Bounds, other: Bounds) -> Bounds {
    (one.0.min(other.0), one.1.max(other.1))
}

/// Whether the first interval is part of the second.
pub fn is_within(inner: Bounds, outer: Bounds) -> bool {
    outer.0 <= inner.0 && inner.1 <= outer.1
}

/// The result of the analysis.
#[derive(Clone, Copy, Debug)]
pub struct Estimate {
    /// Bounds on the value.
    pub value: Bounds,
    /// Bounds on the value, on all intermediate results, and on 0 and 1.
    pub extent: Bounds,
}

impl Estimate {
    fn new(value: Bounds) -> Estimate {
        Estimate { value, extent: hull(value, BOOLEAN) }
    }
}

/// The treatment of divisors.
#[derive(Clone, Copy, PartialEq)]
enum Divisors {
    /// The analysis fails if one may be 0.
    Checked,
    /// The program tests them at run time, and the analysis ignores their values.
    Guarded,
}

impl<A> Expr<A> {
    /// Returns `None` if the expression may have no value, apart from guarded divisions.
    fn estimate(&self, divisors: Divisors, atom: &impl Fn(&A) -> Option<Estimate>) -> Option<Estimate> {
        // The bounds of the last two operands.
        let mut left = BOOLEAN;
        let mut right = BOOLEAN;
        let mut extent = BOOLEAN;
        for operand in self.operands() {
            let estimate = operand.estimate(divisors, atom)?;
            (left, right, extent) = (right, estimate.value, hull(extent, estimate.extent));
        }
        let value = match self {
            Expr::Constant(value) => (*value, *value),
            Expr::Atom(one) => return atom(one),
            Expr::Nothing => return None,
            Expr::Not(_) | Expr::All(_) | Expr::Any(_) => BOOLEAN,
            Expr::Negate(_) => (right.1.checked_neg()?, right.0.checked_neg()?),
            Expr::Binary(operator, _) => binary(*operator, left, right, divisors)?,
            Expr::If(_) => hull(left, right),
            Expr::Within(low, high, _) => is_within(right, (*low, *high)).then_some(right)?,
            Expr::Known(low, high, _) => (right.0.max(*low).min(*high), right.1.min(*high).max(*low)),
        };
        Some(Estimate { value, extent: hull(extent, value) })
    }
}

impl<A: Copy> Expr<A> {
    /// Bounds the value, given bounds on the atoms. Returns `None` unless there always is a value.
    pub fn bounds(&self, atom: &impl Fn(A) -> Bounds) -> Option<Bounds> {
        Some(self.estimate(Divisors::Checked, &|leaf| Some(Estimate::new(atom(*leaf))))?.value)
    }

    /// Adds a check for the range `wanted`, unless the bounds on the atoms make it redundant.
    #[must_use]
    pub fn within(self, wanted: Option<Bounds>, atom: &impl Fn(A) -> Bounds) -> Self {
        match wanted {
            Some(wanted) if !self.bounds(atom).is_some_and(|actual| is_within(actual, wanted)) => {
                Expr::Within(wanted.0, wanted.1, Box::new(self)).folded()
            }
            _ => self,
        }
    }
}

fn binary(operator: Operator, left: Bounds, right: Bounds, divisors: Divisors) -> Option<Bounds> {
    if operator.is_condition() {
        return Some(BOOLEAN);
    }
    if operator.divides() && divisors == Divisors::Checked && is_within((0, 0), right) {
        return None;
    }
    if operator == Operator::Remainder || operator.divides() && divisors == Divisors::Guarded {
        let largest = left.0.checked_abs()?.max(left.1.checked_abs()?);
        return Some((-largest, largest));
    }
    // With one operand fixed, the result is monotonic in the other.
    let corner = |left, right| operator.apply(left, right).map(|value| (value, value));
    let edge = |left| Some(hull(corner(left, right.0)?, corner(left, right.1)?));
    Some(hull(edge(left.0)?, edge(left.1)?))
}

impl Structure {
    /// Bounds an expression by the ranges of the variables. Returns `None` if it may overflow 64 bits.
    pub fn estimate(&self, expression: &Expression) -> Option<Estimate> {
        expression.estimate(Divisors::Guarded, &|reference| match reference {
            Reference::Variable(id) => Some(Estimate::new(self.variables[*id].bounds())),
            Reference::Defined(id) => Some(Estimate::new(self.definitions[*id].bounds)),
            Reference::At(..) | Reference::Truth(_) => Some(Estimate::new(BOOLEAN)),
            Reference::Element(array, index) => {
                let value = self.array_bounds(*array);
                Some(Estimate { value, extent: hull(value, self.estimate(index)?.extent) })
            }
        })
    }

    /// Bounds on all elements of the array at a position.
    pub fn array_bounds(&self, array: usize) -> Bounds {
        let elements = self.arrays[array].variables().map(|id| self.variables[id].bounds());
        elements.reduce(hull).expect("arrays are not empty")
    }
}
