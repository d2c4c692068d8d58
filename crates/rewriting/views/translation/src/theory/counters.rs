//! The counters that no equation has eliminated. Each is abstracted by intervals, like any wide range. In addition, its
//! value never exceeds the size in its type, so copying it to another counter is no runtime error.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Expr, ExprKind, MAX_COUNT, Place, Protocol, Type, build,
};
use paramcheck_rewriting_rules::component::TypeId;

use super::expression::Cases;
use super::{Translated, Translation};

/// Rewrites `value > #C` or `value <= #C`, if a counter is among the cases of `value`, so that intervals decide those.
pub(super) fn compare_with_size(
    protocol: &Protocol,
    comparison: Comparison,
    [value, size]: &[Expr; 2],
) -> Option<Expr> {
    let (Comparison::Greater | Comparison::AtMost, ExprKind::Size(ty)) = (comparison, &size.kind) else {
        return None;
    };
    let compare =
        |left: &Expr, right: &Expr| Expr::compare(left.clone(), comparison, right.clone(), value.span);

    if let ExprKind::If(parts) = &value.kind
        && value.mentions(|variable| protocol.counters.bounds.contains_key(&variable))
    {
        let [test, then, otherwise] = &**parts;
        return Some(build::choice(test.clone(), compare(then, size), compare(otherwise, size), &Type::BOOL));
    }

    // The result is known, but the faults of `value` must be kept.
    is_at_most_size(protocol, value, *ty).then(|| compare(value, &build::integer(MAX_COUNT)))
}

/// Whether `value` is a counter for the components of `ty`, or less than one.
fn is_at_most_size(protocol: &Protocol, value: &Expr, ty: TypeId) -> bool {
    match &value.kind {
        ExprKind::Read(place) => protocol.counters.bounds.get(&place.variable) == Some(&ty),
        ExprKind::Arithmetic(Arithmetic::Subtract, both) => {
            matches!(both[1].kind, ExprKind::Constant(0..)) && is_at_most_size(protocol, &both[0], ty)
        }
        _ => false,
    }
}

impl Translation<'_> {
    /// Evaluates the value of an assignment, which has a fault if it is outside the type of `place`.
    pub(super) fn assigned(&mut self, place: &Place, value: &Expr) -> Translated<Cases> {
        let ty = &self.protocol.variables[place.variable].ty;
        if !self.protocol.counters.bounds.contains_key(&place.variable) {
            return self.checked(value, ty);
        }

        // The next statement tests the bounds of the counter, which are tighter than those of its range.
        self.checked(&Expr { ty: ty.clone(), ..value.clone() }, ty)
    }
}
