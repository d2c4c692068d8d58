//! The rule for quantifiers, counts and loops over a passive type.
//!
//! An instance has only some values of such a type. A name is *confined* if the other values make no difference, as in
//! `forall i < #log: …` or `exists m in net: …`. Any other name must be a witness of the violation of a safety property,
//! because an instance with all the witnesses exists. Without this rule, "there is a greatest number" would be proved.

use paramcheck_text::comparison::Comparison;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::facts::holds;
use crate::codes;
use crate::lower::expression::Lowering;
use crate::lower::statement::is_same;
use crate::lower::types::unbounded_range;
use crate::model::{Arithmetic, Expr, ExprKind, Local, LocalId, Place, Protocol, Quantifier, Statement};

/// Checks the names that an ideal expression binds. If `violating` is given, the expression violates a safety property
/// whenever it is evaluated and has that value.
pub(super) fn check(protocol: &Protocol, ideal: &Expr, violating: Option<bool>) -> Lowering<()> {
    match &ideal.kind {
        ExprKind::Not(inner) => check(protocol, inner, violating.map(|value| !value)),
        ExprKind::And(operands) | ExprKind::Or(operands) => {
            let one_suffices = violating == Some(matches!(ideal.kind, ExprKind::Or(_)));
            for (position, operand) in operands.iter().enumerate() {
                check(
                    protocol,
                    operand,
                    violating.filter(|_| one_suffices || position + 1 == operands.len()),
                )?;
            }
            Ok(())
        }
        ExprKind::Quantified(quantifier, _, body) if violating == Some(*quantifier == Quantifier::Exists) => {
            check(protocol, body, violating)
        }
        ExprKind::Quantified(_, local, body) | ExprKind::Sum(local, body) => {
            if protocol.is_passive(&local.ty)
                && !Beyond::new(protocol, local, &[]).is_always(body, neutral(ideal))
            {
                return Err(unbounded_range(protocol, &local.ty, "this expression", ideal.span));
            }
            check(protocol, body, None)
        }
        _ => ideal.operands().into_iter().try_for_each(|operand| check(protocol, operand, None)),
    }
}

/// Checks the names that a block binds. Its `let` statements have been expanded. `span` is that of the step.
pub(super) fn check_block(protocol: &Protocol, block: &[Statement], span: Span) -> Lowering<()> {
    let mut statements = Vec::new();
    Statement::visit(block, &mut |statement| statements.push(statement));
    for statement in statements {
        statement.expressions().into_iter().try_for_each(|expression| check(protocol, expression, None))?;

        if let Statement::For(local, body) = statement
            && protocol.is_passive(&local.ty)
            && !Beyond::new(protocol, local, &[]).has_no_effect(body)
        {
            let first = body.iter().flat_map(Statement::expressions).next();
            return Err(unbounded_range(
                protocol,
                &local.ty,
                "this statement",
                first.map_or(span, |own| own.span),
            ));
        }
    }
    Ok(())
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
    let mut free: Vec<_> =
        parameters.iter().filter(|own| protocol.is_passive(&own.ty)).map(|own| own.id).collect();
    while let Some(confined) = parameters
        .iter()
        .find(|own| free.contains(&own.id) && Beyond::new(protocol, own, &free).is_always(guard, 0))
    {
        free.retain(|id| *id != confined.id);
    }
    free
}

/// Whether `condition` is true or has a fault whenever all of `names` have values that the instance lacks.
pub(super) fn holds_beyond(protocol: &Protocol, condition: &Expr, names: &[LocalId]) -> bool {
    names.iter().any(|&name| Beyond { protocol, name, unbounded: names.to_vec() }.value(condition) == Some(1))
}

/// Whether an ideal expression may have a fault that depends on one of `names`.
pub(super) fn may_fault_by(protocol: &Protocol, ideal: &Expr, names: &[LocalId]) -> bool {
    uses(ideal, names) && may_fault(protocol, ideal)
}

/// Whether an ideal expression may have a fault.
fn may_fault(protocol: &Protocol, ideal: &Expr) -> bool {
    let may_be_negative = |index: &Expr| {
        protocol.natural(&index.ty).is_some()
            && !matches!(index.kind, ExprKind::Local(_) | ExprKind::Read(_) | ExprKind::Constant(0..))
    };
    ideal.contains(&|part| {
        protocol.has_own_fault(part)
            || matches!(&part.kind, ExprKind::Read(place) if place.indices.iter().any(may_be_negative))
    })
}

/// Whether an ideal statement or one of its blocks may have a fault.
fn may_fault_within(protocol: &Protocol, ideal: &Statement) -> bool {
    let mut found = false;
    Statement::visit(std::slice::from_ref(ideal), &mut |statement| {
        found |= statement.expressions().into_iter().any(|part| may_fault(protocol, part))
            || matches!(statement, Statement::Assign { place, .. } if may_fault_at(protocol, place));
    });
    found
}

/// Whether an access to an ideal place may have a fault.
fn may_fault_at(protocol: &Protocol, place: &Place) -> bool {
    may_fault(protocol, &Expr::read(place.clone(), protocol.variables[place.variable].ty.clone()))
}

/// Whether `expression` uses one of `names`.
pub(super) fn uses(expression: &Expr, names: &[LocalId]) -> bool {
    expression.contains(&|part| names.iter().any(|name| part.is_local(*name)))
}

/// Returns the value of the body that does not affect a quantifier or a count.
fn neutral(binder: &Expr) -> i64 {
    matches!(binder.kind, ExprKind::Quantified(Quantifier::Forall, ..)).into()
}

/// Splits `base + constant` or `base - constant` into the base and the offset.
fn offset(ideal: &Expr) -> Option<(&Expr, i64)> {
    let ExprKind::Arithmetic(operator, both) = &ideal.kind else { return None };
    match (&both[0].kind, operator, &both[1].kind) {
        (_, Arithmetic::Add, ExprKind::Constant(value)) => Some((&both[0], *value)),
        (_, Arithmetic::Subtract, ExprKind::Constant(value)) => Some((&both[0], -value)),
        (ExprKind::Constant(value), Arithmetic::Add, _) => Some((&both[1], *value)),
        _ => None,
    }
}

/// The evaluation of ideal expressions in any state that fits an instance, while one name has a value that does not.
struct Beyond<'a> {
    protocol: &'a Protocol,
    name: LocalId,
    /// The names whose values need not fit, including `name`.
    unbounded: Vec<LocalId>,
}

impl<'a> Beyond<'a> {
    fn new(protocol: &'a Protocol, name: &Local, others: &[LocalId]) -> Self {
        Beyond { protocol, name: name.id, unbounded: [others, &[name.id]].concat() }
    }

    /// Returns the evaluation in the scope of a further name.
    fn binding(&self, local: &Local) -> Self {
        Beyond { unbounded: [&self.unbounded[..], &[local.id]].concat(), ..*self }
    }

    /// Whether an expression has this value, and no fault that the values of the instance could miss.
    fn is_always(&self, ideal: &Expr, value: i64) -> bool {
        self.value(ideal) == Some(value) && !self.may_hide_fault(ideal)
    }

    /// Returns the value of an expression, if it is always the same.
    fn value(&self, ideal: &Expr) -> Option<i64> {
        match &ideal.kind {
            ExprKind::Constant(value) => Some(*value),
            ExprKind::Read(place) => self.element(place),
            ExprKind::Not(inner) => Some(1 - self.value(inner)?),
            ExprKind::And(operands) => self.junction(operands, 0),
            ExprKind::Or(operands) => self.junction(operands, 1),
            ExprKind::Compare(comparison, sides) => self.comparison(*comparison, sides).map(i64::from),
            ExprKind::If(parts) => match self.value(&parts[0]) {
                Some(truth) => self.value(&parts[if truth == 1 { 1 } else { 2 }]),
                None if self.may_fault(&parts[0]) => None,
                None => self.value(&parts[1]).filter(|value| self.value(&parts[2]) == Some(*value)),
            },
            ExprKind::Quantified(_, local, body) | ExprKind::Sum(local, body) if local.id != self.name => {
                self.binding(local).value(body).filter(|value| *value == neutral(ideal))
            }
            _ => None,
        }
    }

    fn may_fault(&self, ideal: &Expr) -> bool {
        may_fault_by(self.protocol, ideal, &[self.name])
    }

    /// Whether a test of the name precedes a possible fault, as in `t > x & p.b & t in s`. The values of the instance
    /// may all fail that test.
    fn may_hide_fault(&self, ideal: &Expr) -> bool {
        let decisive = match ideal.kind {
            ExprKind::And(_) => Some(0),
            ExprKind::Or(_) => Some(1),
            ExprKind::If(_) => None,
            _ => return ideal.operands().into_iter().any(|operand| self.may_hide_fault(operand)),
        };
        let mut is_tested = false;
        for operand in ideal.operands() {
            if is_tested && may_fault(self.protocol, operand) || self.may_hide_fault(operand) {
                return true;
            }
            if decisive.is_some() && self.value(operand) == decisive {
                break;
            }
            is_tested |= uses(operand, &[self.name]) && !self.tests_sign(operand);
        }
        false
    }

    /// Whether `ideal` is `name >= 0`, which is part of each test of membership.
    fn tests_sign(&self, ideal: &Expr) -> bool {
        matches!(&ideal.kind, ExprKind::Compare(Comparison::AtLeast, sides)
            if sides[0].is_local(self.name) && matches!(sides[1].kind, ExprKind::Constant(0)))
    }

    /// Returns the initial value of an element whose index is beyond the bound.
    fn element(&self, place: &Place) -> Option<i64> {
        let is_beyond = place.indices.iter().any(|index| self.least(index) > Some(0));
        // An operand such as `if t > x then p else q` may leave its type only beyond the bound.
        let varies = |operand: &Expr| uses(operand, &[self.name]) && self.least(operand).is_none();
        let is_safe = !place
            .operands()
            .any(|operand| self.may_fault(operand) || varies(operand) && may_fault_at(self.protocol, place));
        self.protocol.variables[place.variable].initial.constant().filter(|_| is_beyond && is_safe)
    }

    fn junction(&self, operands: &[Expr], decisive: i64) -> Option<i64> {
        let mut result = Some(1 - decisive);
        for operand in operands {
            match self.value(operand) {
                Some(value) if value == decisive => return Some(decisive),
                Some(_) => {}
                None if self.may_fault(operand) => return None,
                None => result = None,
            }
        }
        result
    }

    fn comparison(&self, comparison: Comparison, [left, right]: &[Expr; 2]) -> Option<bool> {
        if let (Some(left), Some(right)) = (self.value(left), self.value(right)) {
            return Some(holds(left, comparison, right));
        }

        for (high, low, sign) in [(left, right, 1), (right, left, -1)] {
            let result = holds(sign, comparison, 0);
            if let Some(least) = self.least(high)
                && let Some(greatest) = self.greatest(low)
                && (least > greatest || least == greatest && holds(0, comparison, 0) == result)
                && !self.may_fault(low)
            {
                return Some(result);
            }
        }
        None
    }

    /// Returns a lower bound on the difference between a value and the last value of the instance.
    fn least(&self, ideal: &Expr) -> Option<i64> {
        match offset(ideal) {
            Some((base, offset)) => self.least(base)?.checked_add(offset),
            None => ideal.is_local(self.name).then_some(1),
        }
    }

    /// Returns an upper bound on that difference.
    fn greatest(&self, ideal: &Expr) -> Option<i64> {
        if let Some((base, offset)) = offset(ideal) {
            return self.greatest(base)?.checked_add(offset);
        }
        match &ideal.kind {
            ExprKind::Constant(value) => Some(*value),
            _ if !self.protocol.is_passive(&ideal.ty) => None,
            ExprKind::Local(id) if !self.unbounded.contains(id) => Some(0),
            ExprKind::Read(_) => Some(0),
            ExprKind::If(parts) => {
                let [then, otherwise] = [&parts[1], &parts[2]].map(|branch| self.greatest(branch));
                let is_minimum = matches!(&parts[0].kind, ExprKind::Compare(Comparison::Less, sides)
                    if is_same(&sides[0], &parts[1], &[]) && is_same(&sides[1], &parts[2], &[]));
                if is_minimum { then.into_iter().chain(otherwise).min() } else { Some(then?.max(otherwise?)) }
            }
            _ => None,
        }
    }

    /// Whether a block only assigns their initial values to elements beyond the bound.
    fn has_no_effect(&self, block: &[Statement]) -> bool {
        block.iter().all(|statement| match statement {
            Statement::Assign { place, value: Some(value) } => {
                self.element(place).is_some_and(|initial| self.value(value) == Some(initial))
            }
            Statement::Assign { value: None, .. } | Statement::Fail(..) => false,
            Statement::Let(_, value) => !self.may_fault(value),
            Statement::If(test, ..) if self.may_hide_fault(test) => false,
            Statement::If(test, then, otherwise) => match self.value(test) {
                Some(truth) => self.has_no_effect(if truth == 1 { then } else { otherwise }),
                // The values of the instance may all avoid the branch that has a fault.
                None if uses(test, &[self.name]) && may_fault_within(self.protocol, statement) => false,
                None => !self.may_fault(test) && self.has_no_effect(then) && self.has_no_effect(otherwise),
            },
            Statement::For(local, body) => self.binding(local).has_no_effect(body),
        })
    }
}
