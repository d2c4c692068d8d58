//! Simplifies expressions that have been evaluated without a runtime error.
//!
//! After five calls of `tail`, the length of a sequence is `length - 5`, without the five tests that it was positive.

use std::mem;

use crate::lower::values::numbers::plus;
use crate::model::{Arithmetic, Expr, ExprKind, NONE, Protocol, UNBOUNDED, build, is_same};

/// An expression of the form `base + constant`, or a constant.
struct Offset<'e> {
    base: Option<&'e Expr>,
    constant: i64,
}

impl<'e> Offset<'e> {
    fn of(expression: &'e Expr) -> Self {
        let whole = Offset { base: Some(expression), constant: 0 };
        match &expression.kind {
            ExprKind::Constant(constant) => Offset { base: None, constant: *constant },
            ExprKind::Arithmetic(operator @ (Arithmetic::Add | Arithmetic::Subtract), both)
                if let ExprKind::Constant(last) = both[1].kind =>
            {
                let Offset { base, constant } = Offset::of(&both[0]);
                match operator.apply(constant, last) {
                    Some(constant) if constant.unsigned_abs() < UNBOUNDED.unsigned_abs() => {
                        Offset { base, constant }
                    }
                    _ => whole,
                }
            }
            _ => whole,
        }
    }
}

/// Returns whether two expressions have the same value, if that is evident.
pub(super) fn are_equal(left: &Expr, right: &Expr) -> Option<bool> {
    let [left, right] = [left, right].map(Offset::of);
    let has_same_base = match (left.base, right.base) {
        (Some(left), Some(right)) => is_same(left, right, &[]),
        (left, right) => left.is_none() && right.is_none(),
    };
    has_same_base.then_some(left.constant == right.constant)
}

/// Whether an expression is a read through `none`, which is how lowering writes a runtime error, or is indexed by one.
pub(super) fn always_faults(expression: &Expr) -> bool {
    let ExprKind::Read(place) = &expression.kind else { return false };
    place.owner.as_ref().is_some_and(|owner| matches!(owner.kind, ExprKind::Constant(NONE)))
        || place.indices.iter().any(always_faults)
}

/// Returns a conditional expression for two values of one variable, or for two conditions. `test` may be dropped.
pub(super) fn choice(test: Expr, then: Expr, otherwise: Expr) -> Expr {
    if let (ExprKind::Constant(first), ExprKind::Constant(second)) = (&then.kind, &otherwise.kind)
        && first == second
    {
        return then;
    }
    let ty = then.ty.join(&otherwise.ty).expect("the branches are compatible");
    build::choice(test, then, otherwise, &ty)
}

/// Simplifies an expression that has no runtime error where it is evaluated. Elsewhere, the result may leave its type.
pub(super) fn fold(protocol: &Protocol, expression: &mut Expr) {
    for operand in expression.operands_mut() {
        fold(protocol, operand);
    }

    let folded = match &mut expression.kind {
        ExprKind::If(parts) if build::is(&parts[0], true) || always_faults(&parts[2]) => parts[1].clone(),
        ExprKind::If(parts) if build::is(&parts[0], false) => parts[2].clone(),
        ExprKind::And(operands) => build::all(mem::take(operands)),
        ExprKind::Or(operands) => build::any(mem::take(operands)),
        ExprKind::Not(inner) if let ExprKind::Constant(value) = inner.kind => build::truth(value == 0),
        ExprKind::Compare(comparison, sides) => match sides.each_ref().map(Offset::of) {
            [left, right] if are_equal(&sides[0], &sides[1]).is_some() => {
                build::decided(left.constant, *comparison, right.constant)
            }
            _ => return,
        },
        ExprKind::Arithmetic(..) if protocol.is_unbounded_number(&expression.ty) => {
            match Offset::of(expression) {
                Offset { base: Some(base), constant: 0 } if base.ty == expression.ty => base.clone(),
                Offset { base: Some(base), constant } if base.ty == expression.ty => {
                    plus(base.clone(), constant)
                }
                Offset { base: None, constant: constant @ 0.. } => build::constant(constant, &expression.ty),
                _ => return,
            }
        }
        _ => return,
    };
    expression.kind = folded.kind;
}
