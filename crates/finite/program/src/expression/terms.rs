//! Constructors for the expressions of programs.
//!
//! They simplify more than the constructors of [`Expr`](super::Expr): an operand that does not affect the result
//! is dropped even if it may have no value, because programs state their runtime errors as separate conditions.
//! Conditions have the values 0 and 1; [`truth`] converts a number.

use super::{Expression, Operator, Reference, VariableId};

/// `true`, and the number 1.
pub const TRUE: Expression = Expression::Constant(1);
/// `false`, and the number 0.
pub const FALSE: Expression = Expression::Constant(0);

/// A constant.
pub fn number(value: i64) -> Expression {
    Expression::Constant(value)
}

/// The value of a variable.
pub fn variable(id: VariableId) -> Expression {
    Expression::Atom(Reference::Variable(id))
}

/// The condition that a variable has a value.
pub fn is(id: VariableId, value: i64) -> Expression {
    equal(variable(id), number(value))
}

/// The condition that a number is not 0.
pub fn truth(value: Expression) -> Expression {
    if value.is_condition() { value } else { not(equal(value, FALSE)) }
}

/// The negation of a condition.
pub fn not(condition: Expression) -> Expression {
    condition.negated()
}

/// The conjunction of two conditions.
pub fn and(left: Expression, right: Expression) -> Expression {
    if right == FALSE || left == right { right } else { Expression::all([left, right]) }
}

/// The disjunction of two conditions.
pub fn or(left: Expression, right: Expression) -> Expression {
    if right == TRUE || left == right { right } else { Expression::any([left, right]) }
}

/// A conjunction, nested to the left.
pub fn all(parts: impl IntoIterator<Item = Expression>) -> Expression {
    parts.into_iter().fold(TRUE, and)
}

/// A disjunction, nested to the left.
pub fn any(parts: impl IntoIterator<Item = Expression>) -> Expression {
    parts.into_iter().fold(FALSE, or)
}

/// `if condition then … else …`
pub fn choose(condition: Expression, then: Expression, otherwise: Expression) -> Expression {
    match (&condition, &then, &otherwise) {
        (Expression::Constant(0), ..) => otherwise,
        (Expression::Constant(_), ..) => then,
        _ if then == otherwise => then,
        (_, Expression::Constant(0), Expression::Constant(1)) => not(condition),
        (_, _, Expression::Constant(0)) if then.is_condition() => and(condition, then),
        _ => Expression::If(Box::new([condition, then, otherwise])),
    }
}

/// `left == right`
pub fn equal(left: Expression, right: Expression) -> Expression {
    if left == right { TRUE } else { Expression::binary(Operator::Equal, left, right) }
}

/// `left < right`
pub fn less(left: Expression, right: Expression) -> Expression {
    Expression::binary(Operator::Less, left, right)
}

/// `left <= right`
pub fn at_most(left: Expression, right: Expression) -> Expression {
    Expression::binary(Operator::LessOrEqual, left, right)
}

/// `least <= value && value <= greatest`
pub fn within(value: &Expression, (least, greatest): (i64, i64)) -> Expression {
    and(at_most(number(least), value.clone()), at_most(value.clone(), number(greatest)))
}

/// Applies an arithmetic operator, unless one operand is neutral.
pub fn arithmetic(operator: Operator, left: Expression, right: Expression) -> Expression {
    match (operator, &left, &right) {
        (Operator::Add | Operator::Subtract, _, Expression::Constant(0)) => left,
        (Operator::Add, Expression::Constant(0), _) => right,
        (Operator::Multiply | Operator::Divide, _, Expression::Constant(1)) => left,
        (Operator::Multiply, Expression::Constant(1), _) => right,
        _ => Expression::binary(operator, left, right),
    }
}

/// `left + right`
pub fn plus(left: Expression, right: Expression) -> Expression {
    arithmetic(Operator::Add, left, right)
}

/// `left - right`
pub fn minus(left: Expression, right: Expression) -> Expression {
    arithmetic(Operator::Subtract, left, right)
}

/// Annotates a number with bounds that hold wherever its value matters.
pub fn known(value: Expression, least: i64, greatest: i64) -> Expression {
    match value {
        Expression::Constant(_) | Expression::Atom(Reference::Variable(_)) => value,
        value if value.is_condition() => value,
        Expression::Known(low, high, inner) => Expression::Known(low.max(least), high.min(greatest), inner),
        value => Expression::Known(least, greatest, Box::new(value)),
    }
}
