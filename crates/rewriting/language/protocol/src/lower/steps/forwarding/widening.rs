//! Adjusts the types around a read of a counter, whose forwarded value may be outside its range.
//!
//! Such a value occurs only after a runtime error, but every expression must still stay within its type.

use rustc_hash::FxHashMap;

use crate::model::{Expr, ExprKind, LocalId, Protocol, Type, build};

/// Extends the type of a number, so that it includes the range `other`.
pub(super) fn widen(ty: &mut Type, other: &Type) {
    *ty = ty.join(other).expect("both types are ranges");
}

/// Whether the operands of an expression may get wider types.
pub(super) fn admits_any_number(protocol: &Protocol, expression: &Expr) -> bool {
    match expression.kind {
        // The operand of a conversion to `nat` keeps its range, which shows that the result is not negative.
        ExprKind::Arithmetic(..) => protocol.natural(&expression.ty).is_none(),
        ExprKind::Compare(..) | ExprKind::If(_) | ExprKind::Read(_) => true,
        _ => false,
    }
}

/// Gives a `number` its `former` range again.
pub(super) fn narrow(number: &mut Expr, former: &Type) {
    let placeholder = super::names::placeholder(former).expect("only a range gets wider");
    let tested = build::choice(build::fits(number, former), number.clone(), placeholder, former);
    *number = Expr::new(tested.kind, former.clone(), number.span);
}

/// Extends the type of an expression by the values that result from a wider operand, or from a `widened` name.
pub(super) fn update_type(
    expression: &mut Expr,
    has_wider_operand: bool,
    widened: &FxHashMap<LocalId, Type>,
) {
    let Expr { kind, ty, .. } = expression;
    match kind {
        ExprKind::Local(id) if let Some(wider) = widened.get(id) => widen(ty, wider),
        ExprKind::Arithmetic(operator, both) if has_wider_operand => {
            // Otherwise, the result has an unbounded type, which includes all integers until it is encoded.
            if let [Some(left), Some(right)] = [both[0].ty.ends(), both[1].ty.ends()] {
                widen(ty, &Type::of_results(*operator, left, right));
            }
        }
        ExprKind::If(parts) if has_wider_operand => {
            widen(ty, &parts[1].ty);
            widen(ty, &parts[2].ty);
        }
        _ => {}
    }
}
