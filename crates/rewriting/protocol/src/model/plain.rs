//! Converts between expressions and the error conditions of systems without variables.

use paramcheck_rewriting_model::error::ErrorFormula;

use super::build::condition;
use super::{Expr, ExprKind};

/// Translates an error condition, so that `deadlock` is outside of every [`ExprKind::Formula`].
pub fn expression(formula: &ErrorFormula) -> Expr {
    match formula {
        ErrorFormula::Deadlock => condition(ExprKind::Deadlock),
        ErrorFormula::Not(inner) => expression(inner).negated(),
        ErrorFormula::And(parts) => condition(ExprKind::And(parts.iter().map(expression).collect())),
        ErrorFormula::Or(parts) => condition(ExprKind::Or(parts.iter().map(expression).collect())),
        atom => condition(ExprKind::Formula(atom.clone())),
    }
}

/// The inverse of [`expression`]. Returns `None` for an expression that it cannot have produced.
pub fn formula(expression: &Expr) -> Option<ErrorFormula> {
    let all = |parts: &[Expr]| parts.iter().map(formula).collect::<Option<Vec<_>>>();
    Some(match &expression.kind {
        ExprKind::Deadlock => ErrorFormula::Deadlock,
        ExprKind::Not(inner) => formula(inner)?.negated(),
        ExprKind::And(parts) => ErrorFormula::And(all(parts)?),
        ExprKind::Or(parts) => ErrorFormula::Or(all(parts)?),
        ExprKind::Formula(atom) => atom.clone(),
        _ => return None,
    })
}
