//! Evaluates terms.

use crate::syntax::model::{Arithmetic, Comparison, Term};

/// The reason why a term has no value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoValue {
    /// The term mentions a value that is absent, such as a variable that the message lacks.
    Missing,
    /// A division by zero.
    DivisionByZero,
    /// A result does not fit in 64 bits.
    Overflow,
    /// A property variable would have a value outside its type.
    OutOfRange,
    /// A quantifier ranges over too many values.
    TooMany,
}

impl NoValue {
    /// Describes the error.
    pub fn message(self) -> &'static str {
        match self {
            NoValue::Missing => "a value is missing",
            NoValue::DivisionByZero => "division by zero",
            NoValue::Overflow => "integer overflow",
            NoValue::OutOfRange => "a property variable is out of range",
            NoValue::TooMany => "the property variables have too many values",
        }
    }
}

/// Evaluates `term`, calling `atom` for the values of its atoms. Booleans are 0 or 1, and `&`, `|` and `->`
/// short-circuit. The height of the term bounds the recursion.
///
/// # Errors
/// An atom has no value, or an operation overflows or divides by zero.
pub(crate) fn evaluate<A: Copy>(
    term: &Term<A>,
    atom: &mut dyn FnMut(A) -> Result<i64, NoValue>,
) -> Result<i64, NoValue> {
    Ok(match term {
        Term::Constant(value) => *value,
        Term::Atom(found) => atom(*found)?,
        Term::Not(inner) => 1 - evaluate(inner, atom)?,
        Term::Negative(inner) => evaluate(inner, atom)?.checked_neg().ok_or(NoValue::Overflow)?,

        Term::All(all) => {
            for operand in all {
                if evaluate(operand, atom)? == 0 {
                    return Ok(0);
                }
            }
            1
        }
        Term::Any(all) => {
            for operand in all {
                if evaluate(operand, atom)? != 0 {
                    return Ok(1);
                }
            }
            0
        }

        Term::Implies(left, right) => {
            if evaluate(left, atom)? == 0 {
                return Ok(1);
            }
            evaluate(right, atom)?
        }
        Term::Iff(left, right) => i64::from(evaluate(left, atom)? == evaluate(right, atom)?),

        Term::Compare(comparison, left, right) => {
            let left = evaluate(left, atom)?;
            let right = evaluate(right, atom)?;
            i64::from(match comparison {
                Comparison::Equal => left == right,
                Comparison::NotEqual => left != right,
                Comparison::Less => left < right,
                Comparison::AtMost => left <= right,
                Comparison::Greater => left > right,
                Comparison::AtLeast => left >= right,
            })
        }

        Term::Compute(operation, left, right) => {
            let left = evaluate(left, atom)?;
            let right = evaluate(right, atom)?;
            let value = match operation {
                Arithmetic::Add => left.checked_add(right),
                Arithmetic::Subtract => left.checked_sub(right),
                Arithmetic::Multiply => left.checked_mul(right),
                Arithmetic::Divide if right == 0 => return Err(NoValue::DivisionByZero),
                Arithmetic::Divide => left.checked_div(right),
            };
            value.ok_or(NoValue::Overflow)?
        }
    })
}
