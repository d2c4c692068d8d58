//! The rule for quantifiers, counts and loops over a value sort.
//!
//! An instance has only some values of such a type. A name is *confined* if the other values make no difference, as in
//! `forall i < #log: …` or `exists m in net: …`. Any other name must be a witness of the violation of a safety property,
//! because an instance with all the witnesses exists. Without this rule, "there is a greatest number" would be proved.
//! `beyond` decides whether a name is confined. The names of a set in a ranking may also be *limited* by an inequality.

use paramcheck_base::comparison::Comparison;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::beyond::{Beyond, neutral};
use crate::codes;
use crate::lower::declarations::types::unbounded_range;
use crate::lower::values::expression::Lowering;
use crate::lower::values::sequences::POSITION;
use crate::model::{
    Arithmetic, Expr, ExprKind, Local, LocalId, Protocol, Quantifier, Statement, build, is_same,
};

/// Checks the names that an ideal expression binds. If `violating` is given, the expression violates a safety property
/// whenever it is evaluated and has that value.
pub(super) fn check(protocol: &Protocol, ideal: &Expr, violating: Option<bool>) -> Lowering<()> {
    match &ideal.kind {
        ExprKind::Not(inner) => check(protocol, inner, violating.map(|value| !value)),
        ExprKind::And(operands) if let Some(cases) = evaluated_cases(operands, violating) => {
            check(protocol, cases, violating)
        }
        ExprKind::And(operands) | ExprKind::Or(operands) => {
            let one_suffices = violating == Some(matches!(ideal.kind, ExprKind::Or(_)));
            for (position, operand) in operands.iter().enumerate() {
                let violating = if one_suffices || position + 1 == operands.len() { violating } else { None };
                check(protocol, operand, violating)?;
            }
            Ok(())
        }
        ExprKind::Quantified(quantifier, _, body) if violating == Some(*quantifier == Quantifier::Exists) => {
            check(protocol, body, violating)
        }
        ExprKind::Quantified(_, local, body) | ExprKind::Sum(local, body) => {
            if protocol.is_value_sort(&local.ty)
                && !Beyond::new(protocol, local.id, &[]).is_always(body, neutral(ideal))
            {
                return Err(unconfined(protocol, local, "this expression", ideal.span));
            }
            check(protocol, body, None)
        }
        _ => {
            assert!(ideal.kind.bound_name().is_none(), "every binder is checked");
            ideal.operands().into_iter().try_for_each(|operand| check(protocol, operand, None))
        }
    }
}

/// Returns the last of some `conjuncts`, if the others have no effect on whether the safety property is violated.
///
/// A quantifier over variants becomes `(b | true) & (a & b)`, or the same with `a | b`, to have the faults of each case.
/// If one case suffices for a violation, the copy of `b` adds none: `a` violates the property, or `b` is evaluated anyway.
fn evaluated_cases(conjuncts: &[Expr], violating: Option<bool>) -> Option<&Expr> {
    let (last, copies) = conjuncts.split_last()?;
    let cases = match (&last.kind, violating?) {
        (ExprKind::And(cases), false) | (ExprKind::Or(cases), true) => &cases[..],
        _ => std::slice::from_ref(last),
    };
    let is_copy = |conjunct: &Expr| {
        let ExprKind::Or(operands) = &conjunct.kind else { return false };
        let [copy, otherwise] = &operands[..] else { return false };
        build::is(otherwise, true) && cases.iter().any(|case| is_same(case, copy, &[]))
    };
    copies.iter().all(is_copy).then_some(last)
}

/// Checks the names that a block binds. No `let` in it hides an unbounded value. `span` is that of the step.
pub(super) fn check_block(protocol: &Protocol, block: &[Statement], span: Span) -> Lowering<()> {
    let mut statements = Vec::new();
    Statement::visit(block, &mut |statement| statements.push(statement));
    for statement in statements {
        statement.expressions().into_iter().try_for_each(|expression| check(protocol, expression, None))?;

        if let Statement::For(local, body) = statement
            && protocol.is_value_sort(&local.ty)
            && !Beyond::new(protocol, local.id, &[]).has_no_effect(body)
        {
            let first = body.iter().flat_map(Statement::expressions).next();
            return Err(unconfined(
                protocol,
                local,
                "this statement",
                first.map_or(span, |place| place.span),
            ));
        }
    }
    Ok(())
}

/// Whether the ideal `condition` is false for all values of `name` that an instance lacks.
pub(in crate::lower) fn confines(protocol: &Protocol, condition: &Expr, name: &Local) -> bool {
    !protocol.is_value_sort(&name.ty) || is_false_beyond(protocol, condition, name, &[])
}

/// Like [`confines`], for a name of a value sort, while the `others` have any values.
fn is_false_beyond(protocol: &Protocol, condition: &Expr, name: &Local, others: &[LocalId]) -> bool {
    // The analysis does not cover the integers below the bound.
    !protocol.is_signed(&name.ty) && Beyond::new(protocol, name.id, others).is_always(condition, 0)
}

impl Protocol {
    /// Whether finitely many values of the first `count` names satisfy the `ideal` condition `exists …: body` in each state,
    /// and every instance that has them agrees with the model on `body`. See rule 2 in `docs/internals/rankings.md`.
    pub fn is_finite_set(&self, ideal: &Expr, count: usize) -> bool {
        let mut binders = Vec::new();
        let mut body = ideal;
        for _ in 0..count {
            let ExprKind::Quantified(Quantifier::Exists, name, inner) = &body.kind else { return false };
            if self.is_value_sort(&name.ty) {
                binders.push((name, &**inner));
            }
            body = inner;
        }

        // Each name has finitely many values for each choice of the earlier ones.
        for (position, &(name, scope)) in binders.iter().enumerate() {
            let later: Vec<_> = binders[position + 1..].iter().map(|(later, _)| later.id).collect();
            let limits = |conjunct: &Expr| !conjunct.uses(&later) && is_upper_bound(conjunct, name.id, true);
            let is_limited = self.natural(&name.ty).is_some() && body.conjuncts().into_iter().any(limits);
            if !is_limited && !confines(self, scope, name) {
                return false;
            }
        }
        self.is_exact_set(ideal, count)
    }

    /// Like [`Protocol::is_finite_set`], but the values may be infinitely many.
    pub fn is_exact_set(&self, ideal: &Expr, count: usize) -> bool {
        let mut body = ideal;
        for _ in 0..count {
            let ExprKind::Quantified(Quantifier::Exists, _, inner) = &body.kind else { return false };
            body = inner;
        }
        check(self, body, None).is_ok()
    }
}

/// Whether `condition` is an inequality that has this `truth` for no large value of `name`.
fn is_upper_bound(condition: &Expr, name: LocalId, truth: bool) -> bool {
    match &condition.kind {
        ExprKind::Not(inner) => is_upper_bound(inner, name, !truth),
        ExprKind::Compare(Comparison::Less | Comparison::AtMost, sides) => {
            slope(sides, true, name) == Some(truth)
        }
        ExprKind::Compare(Comparison::Greater | Comparison::AtLeast, sides) => {
            slope(sides, true, name) == Some(!truth)
        }
        _ => false,
    }
}

/// Whether the sum or the difference of two `operands` rises with `name`. Returns `None` unless `name` occurs exactly once,
/// below nothing but `+` and `-`.
fn slope(operands: &[Expr; 2], is_difference: bool, name: LocalId) -> Option<bool> {
    match operands.each_ref().map(|operand| operand.uses(&[name])) {
        [true, false] => rises(&operands[0], name),
        [false, true] => Some(rises(&operands[1], name)? != is_difference),
        _ => None,
    }
}

/// Like [`slope`], for one number.
fn rises(number: &Expr, name: LocalId) -> Option<bool> {
    match &number.kind {
        ExprKind::Value(inner) => rises(inner, name),
        ExprKind::Arithmetic(Arithmetic::Add, operands) => slope(operands, false, name),
        ExprKind::Arithmetic(Arithmetic::Subtract, operands) => slope(operands, true, name),
        _ => number.is_local(name).then_some(true),
    }
}

/// Returns the error for a name that is not confined. `what` binds it.
fn unconfined(protocol: &Protocol, local: &Local, what: &str, span: Span) -> Diagnostic {
    if !local.name.starts_with(POSITION) {
        return unbounded_range(protocol, &local.ty, what, span);
    }
    let message = format!("{what} goes through a computed sequence that may be longer than all stored ones");
    let help = "treat the listed or appended elements separately, as in `x in s | x == a | x == b`, or store the sequence in an earlier step";
    Diagnostic::new(&codes::INFINITE_TYPE, message, span, "").help(help)
}

/// Checks that `deadlock` occurs only positively in an error condition, because an instance over-approximates it.
pub(super) fn check_deadlock(ideal: &Expr, polarity: Option<bool>) -> Lowering<()> {
    let polarity = match ideal.kind {
        ExprKind::Deadlock if polarity != Some(true) => {
            let message = "with unbounded types, a safety property cannot require a deadlock";
            let help = "use `deadlock` only as in `error stuck = deadlock & …;`, or negate the guards";
            return Err(Diagnostic::new(&codes::MISPLACED, message, ideal.span, "").help(help));
        }
        ExprKind::Not(_) => polarity.map(|value| !value),
        ExprKind::And(_) | ExprKind::Or(_) | ExprKind::Quantified(..) => polarity,
        _ => None,
    };
    ideal.operands().into_iter().try_for_each(|operand| check_deadlock(operand, polarity))
}

/// Returns the parameters for which `guard` may allow a value that the instance lacks.
pub(super) fn free_parameters(protocol: &Protocol, parameters: &[Local], guard: &Expr) -> Vec<LocalId> {
    let mut free: Vec<_> = parameters
        .iter()
        .filter(|parameter| protocol.is_value_sort(&parameter.ty))
        .map(|parameter| parameter.id)
        .collect();
    while let Some(confined) = parameters
        .iter()
        .find(|parameter| free.contains(&parameter.id) && is_false_beyond(protocol, guard, parameter, &free))
    {
        free.retain(|id| *id != confined.id);
    }
    free
}

/// Whether `condition` is true or has a fault whenever all of `names` have values that the instance lacks.
pub(super) fn holds_beyond(protocol: &Protocol, condition: &Expr, names: &[LocalId]) -> bool {
    names.iter().any(|&name| Beyond::new(protocol, name, names).value(condition) == Some(1))
}
