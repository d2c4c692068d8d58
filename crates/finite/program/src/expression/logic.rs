//! Connectives for conditions that always have a value. Unlike those of [`Expression`], they can drop any operand.

use super::Expression;
use super::terms::{FALSE, TRUE};

/// Builds a conjunction, flattened and with its constants folded.
pub fn all(operands: impl IntoIterator<Item = Expression>) -> Expression {
    let mut kept = Vec::new();
    for operand in operands {
        match operand {
            Expression::Constant(0) => return FALSE,
            Expression::All(inner) => kept.extend(inner),
            other => kept.push(other),
        }
    }
    Expression::all(kept)
}

/// Builds a disjunction, flattened and with its constants folded.
pub fn any(operands: impl IntoIterator<Item = Expression>) -> Expression {
    let mut kept = Vec::new();
    for operand in operands {
        match operand {
            Expression::Constant(1) => return TRUE,
            Expression::Any(inner) => kept.extend(inner),
            other => kept.push(other),
        }
    }
    Expression::any(kept)
}

/// Builds a negation. It is moved into a disjunction, which exposes more conjuncts.
pub fn not(operand: Expression) -> Expression {
    match operand {
        Expression::Any(inner) => all(inner.into_iter().map(Expression::negated)),
        other => other.negated(),
    }
}

/// Builds `if condition then … else …`, and folds a constant condition.
pub fn branch(condition: Expression, then: Expression, otherwise: Expression) -> Expression {
    match condition {
        Expression::Constant(0) => otherwise,
        Expression::Constant(_) => then,
        _ if matches!(then, Expression::Constant(_)) && then == otherwise => then,
        _ => Expression::If(Box::new([condition, then, otherwise])),
    }
}

/// Splits a condition into its conjuncts.
pub fn conjuncts(condition: Expression) -> Vec<Expression> {
    match condition {
        Expression::Constant(1) => Vec::new(),
        Expression::All(inner) => inner.into_iter().flat_map(conjuncts).collect(),
        other => vec![other],
    }
}
