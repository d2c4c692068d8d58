//! Evaluates ideal expressions and blocks while one name has an unknown value above the last value K of an instance.
//!
//! The state fits the instance, and so do the other free names, unless they are listed as unbounded. Three analyses go by
//! induction on the expression. Each claims nothing unless one of its rules applies:
//!
//! - [`Beyond::value`] finds the value that an expression has unless it has a fault.
//! - [`Beyond::is_steady`] finds the tests that have the same value as for K.
//! - [`Beyond::faults`] finds the expressions that have a fault only if they also have one for K. It depends on a form
//!   only through its [`OwnFault`] and its [`Evaluation`], so it covers every form.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;

use super::facts::holds;
use crate::lower::values::numbers::is_nonnegative;
use crate::model::{
    Arithmetic, Domain, Evaluation, Expr, ExprKind, Local, LocalId, NONE, OwnFault, Place, Protocol,
    Quantifier, Statement, Type, is_same,
};

/// An upper bound on the faults of some code for the values above K.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Faults {
    /// It has no fault.
    None,
    /// If it has a fault, it also has one for K.
    Visible,
    /// The instance may miss a fault.
    Hidden,
}

impl Faults {
    /// Accounts for the tests that lead to the code. Unless they are steady, K may not reach it.
    fn after_tests(self, are_steady: bool) -> Faults {
        if self == Faults::None || are_steady { self } else { Faults::Hidden }
    }
}

/// Returns the value of the body that does not affect a quantifier or a count.
pub(super) fn neutral(binder: &Expr) -> i64 {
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

impl Protocol {
    /// Whether an ideal value may be outside `ty`. The `signed` names are bound by `let` to a number that may be negative.
    /// There are none once each `let` has been expanded.
    pub fn may_be_outside(&self, value: &Expr, ty: &Type, signed: &[LocalId]) -> bool {
        !ty.includes(&value.ty) || self.natural(ty).is_some() && !is_nonnegative(self, value, signed)
    }
}

/// Returns the operands of an ideal place that [may be outside](Protocol::may_be_outside) their types.
pub(super) fn unsafe_operands<'e>(
    protocol: &Protocol,
    place: &'e Place,
    signed: &[LocalId],
) -> Vec<&'e Expr> {
    let variable = &protocol.variables[place.variable];
    let owner = variable.owner.map(|owner| Type::from(Domain::Component(owner)));
    let mut operands = Vec::new();
    for (operand, ty) in place.operands().zip_eq(owner.iter().chain(&variable.indices)) {
        if protocol.may_be_outside(operand, ty, signed) {
            operands.push(operand);
        }
    }
    operands
}

/// Whether an ideal expression may have a fault. `signed` is as for [`Protocol::may_be_outside`].
///
/// [`Protocol::has_own_fault`] does not suffice here, because the type of an ideal number does not show that it may be
/// negative.
pub(crate) fn may_fault(protocol: &Protocol, ideal: &Expr, signed: &[LocalId]) -> bool {
    ideal.contains(&|part| match part.kind.own_fault() {
        OwnFault::Never => false,
        OwnFault::Absent(_) => true,
        OwnFault::Division(_) => true,
        OwnFault::Access(place) => !unsafe_operands(protocol, place, signed).is_empty(),
    })
}

/// The assumptions of the analyses.
#[derive(Clone)]
pub(super) struct Beyond<'a> {
    protocol: &'a Protocol,
    name: LocalId,
    /// The least difference between the name and K. It is 1, except where K itself is included.
    excess: i64,
    /// The names whose values need not fit, including `name`.
    unbounded: Vec<LocalId>,
}

impl<'a> Beyond<'a> {
    /// Assumes that `name` is above K, and that the `others` have any values.
    pub(super) fn new(protocol: &'a Protocol, name: LocalId, others: &[LocalId]) -> Self {
        Beyond { protocol, name, excess: 1, unbounded: [others, &[name]].concat() }
    }

    /// Returns the assumptions in the scope of a further name; `None` if it hides the one that is above K.
    fn binding(&self, local: &Local) -> Option<Self> {
        (local.id != self.name)
            .then(|| Beyond { unbounded: [&self.unbounded[..], &[local.id]].concat(), ..*self })
    }

    /// Whether an expression has this value, or else a fault that the instance shows too.
    pub(super) fn is_always(&self, ideal: &Expr, value: i64) -> bool {
        self.value(ideal) == Some(value) && self.faults(ideal) != Faults::Hidden
    }

    /// Whether a block changes nothing, and has only faults that the instance shows too.
    pub(super) fn has_no_effect(&self, block: &[Statement]) -> bool {
        self.idle_block(block).is_some_and(|faults| faults != Faults::Hidden)
    }

    /// Returns the value that an expression has whenever it has no fault, if that is known.
    pub(super) fn value(&self, ideal: &Expr) -> Option<i64> {
        match &ideal.kind {
            ExprKind::Constant(value) => Some(*value),
            ExprKind::Read(place) => self.element(place),
            ExprKind::Value(number) => self.value(number),
            ExprKind::Arithmetic(operator, both) => {
                match both.each_ref().map(|operand| self.value(operand)) {
                    [Some(0), _] | [_, Some(0)] if *operator == Arithmetic::Multiply => Some(0),
                    [left, right] => operator.apply(left?, right?),
                }
            }
            ExprKind::Not(inner) => Some(1 - self.value(inner)?),
            ExprKind::Present(_) => Some(1),
            ExprKind::And(operands) => self.junction(operands, 0),
            ExprKind::Or(operands) => self.junction(operands, 1),
            ExprKind::Compare(comparison, sides) => self.comparison(*comparison, sides).map(i64::from),
            ExprKind::If(parts) => match self.value(&parts[0]) {
                Some(truth) => self.value(&parts[if truth == 1 { 1 } else { 2 }]),
                None => self.value(&parts[1]).filter(|value| self.value(&parts[2]) == Some(*value)),
            },
            ExprKind::Quantified(_, local, body) | ExprKind::Sum(local, body) => {
                self.binding(local)?.value(body).filter(|value| *value == neutral(ideal))
            }
            _ => None,
        }
    }

    /// Returns the initial value of an element that has an index above K.
    fn element(&self, place: &Place) -> Option<i64> {
        let is_beyond = place.indices.iter().any(|index| self.least(index) > Some(0));
        if is_beyond { self.protocol.variables[place.variable].initial.constant() } else { None }
    }

    fn junction(&self, operands: &[Expr], decisive: i64) -> Option<i64> {
        let mut result = Some(1 - decisive);
        for operand in operands {
            match self.value(operand) {
                Some(value) if value == decisive => return Some(decisive),
                Some(_) => {}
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

            // `none` is less than every name that cannot be `none`.
            if low.ty.is_optional
                && self.value(low) == Some(NONE)
                && matches!(high.kind, ExprKind::Local(_))
                && !high.ty.is_optional
            {
                return Some(result);
            }

            if let Some(least) = self.least(high)
                && let Some(greatest) = self.greatest(low)
                && (least > greatest || least == greatest && holds(0, comparison, 0) == result)
            {
                return Some(result);
            }
        }
        None
    }

    /// Returns a lower bound on the difference between a value and K, if the value grows with the name.
    fn least(&self, ideal: &Expr) -> Option<i64> {
        if let Some((base, offset)) = offset(ideal) {
            return self.least(base)?.checked_add(offset);
        }
        let ExprKind::Arithmetic(operator, both) = &ideal.kind else {
            return ideal.is_local(self.name).then_some(self.excess);
        };

        let (growing, other) =
            if both[0].uses(&[self.name]) { (&both[0], &both[1]) } else { (&both[1], &both[0]) };
        let is_no_smaller = match operator {
            Arithmetic::Add => !other.uses(&[self.name]) && self.is_nonnegative(other),
            Arithmetic::Multiply => {
                matches!(other.kind, ExprKind::Constant(1..)) && self.is_nonnegative(growing)
            }
            Arithmetic::Subtract | Arithmetic::Divide | Arithmetic::Modulo => false,
        };
        if is_no_smaller { self.least(growing) } else { None }
    }

    fn is_nonnegative(&self, ideal: &Expr) -> bool {
        is_nonnegative(self.protocol, ideal, &[])
    }

    /// Returns an upper bound on that difference.
    fn greatest(&self, ideal: &Expr) -> Option<i64> {
        if let Some((base, offset)) = offset(ideal) {
            return self.greatest(base)?.checked_add(offset);
        }
        match &ideal.kind {
            ExprKind::Constant(value) => Some(*value),
            _ if !self.protocol.is_value_sort(&ideal.ty) => None,
            ExprKind::Local(id) if !self.unbounded.contains(id) => Some(0),
            ExprKind::Read(_) => Some(0),
            ExprKind::Arithmetic(Arithmetic::Subtract, both) if self.is_nonnegative(&both[1]) => {
                self.greatest(&both[0])
            }
            ExprKind::Arithmetic(Arithmetic::Divide, both) => Some(self.greatest(&both[0])?.max(0)),
            ExprKind::Arithmetic(Arithmetic::Modulo, both) => self.greatest(&both[1]),
            ExprKind::If(parts) => {
                let [then, otherwise] = [&parts[1], &parts[2]].map(|branch| self.greatest(branch));
                let is_minimum = matches!(&parts[0].kind, ExprKind::Compare(Comparison::Less, sides)
                    if is_same(&sides[0], &parts[1], &[]) && is_same(&sides[1], &parts[2], &[]));
                if is_minimum { then.into_iter().chain(otherwise).min() } else { Some(then?.max(otherwise?)) }
            }
            _ => None,
        }
    }

    /// Whether an expression has the same value as for K, unless one of the two evaluations has a fault.
    fn is_steady(&self, ideal: &Expr) -> bool {
        let is_connective = matches!(ideal.kind, ExprKind::Not(_) | ExprKind::And(_) | ExprKind::Or(_));
        !ideal.uses(&[self.name])
            || Beyond { excess: 0, ..self.clone() }.value(ideal).is_some()
            || is_connective && ideal.operands().into_iter().all(|operand| self.is_steady(operand))
    }

    /// Bounds the faults of an expression: its own, and those of the operands that it may evaluate.
    fn faults(&self, ideal: &Expr) -> Faults {
        let mut faults = match ideal.kind.own_fault() {
            OwnFault::Never => Faults::None,
            OwnFault::Absent(flag) if self.value(flag) == Some(1) => Faults::None,
            OwnFault::Absent(flag) => Faults::Visible.after_tests(self.is_steady(flag)),
            OwnFault::Division(divisor) => self.operand_faults(divisor),
            OwnFault::Access(place) => self.access_faults(place),
        };

        match ideal.kind.evaluation() {
            Evaluation::Strict => {
                for operand in ideal.operands() {
                    faults = faults.max(self.faults(operand));
                }
            }
            Evaluation::Until(decisive, operands) => {
                let mut are_steady = true;
                for operand in operands {
                    faults = faults.max(self.faults(operand).after_tests(are_steady));
                    if self.value(operand) == Some(decisive.into()) {
                        break;
                    }
                    are_steady &= self.is_steady(operand);
                }
            }
            Evaluation::Branch([test, then, otherwise]) => {
                faults = faults.max(self.faults(test));
                for branch in self.possible_branches(test, then, otherwise) {
                    faults = faults.max(self.faults(branch).after_tests(self.is_steady(test)));
                }
            }
            Evaluation::ForEach(local, body) => {
                faults = faults.max(self.binding(local).map_or(Faults::Visible, |inner| inner.faults(body)));
            }
        }
        faults
    }

    /// Bounds the fault that an operand of a place is outside its type.
    fn access_faults(&self, place: &Place) -> Faults {
        let mut faults = Faults::None;
        for operand in unsafe_operands(self.protocol, place, &[]) {
            faults = faults.max(self.operand_faults(operand));
        }
        faults
    }

    /// Bounds the fault that an operand of a place is outside its type, or that a divisor is not positive.
    fn operand_faults(&self, operand: &Expr) -> Faults {
        // A number that grows with the name is too small only if it is for K.
        if self.is_steady(operand) || self.least(operand).is_some() {
            Faults::Visible
        } else {
            Faults::Hidden
        }
    }

    fn possible_branches<T>(&self, test: &Expr, then: T, otherwise: T) -> Vec<T> {
        match self.value(test) {
            Some(0) => vec![otherwise],
            Some(_) => vec![then],
            None => vec![then, otherwise],
        }
    }

    /// Bounds the faults of a block that changes nothing. Returns `None` if it may change something.
    fn idle_block(&self, block: &[Statement]) -> Option<Faults> {
        let mut faults = Faults::None;
        for statement in block {
            for expression in statement.expressions() {
                faults = faults.max(self.faults(expression));
            }

            match statement {
                Statement::Assign { place, value: Some(value) } if self.is_idle_assignment(place, value) => {
                    faults = faults.max(self.access_faults(place));
                }
                Statement::Assign { .. } | Statement::Fail(..) => return None,
                Statement::Let(..) => {}
                Statement::If(test, then, otherwise) => {
                    for branch in self.possible_branches(test, then, otherwise) {
                        faults = faults.max(self.idle_block(branch)?.after_tests(self.is_steady(test)));
                    }
                }
                Statement::For(local, body) => faults = faults.max(self.binding(local)?.idle_block(body)?),
            }
        }
        Some(faults)
    }

    /// Whether an assignment gives its initial value to an element above K, and is not cut in a larger instance. That
    /// instance executes it for its own last value, so an index such as `name + 1` would cut the step in all of them.
    fn is_idle_assignment(&self, place: &Place, value: &Expr) -> bool {
        let fits = |index: &Expr| matches!(index.kind, ExprKind::Local(_)) || !index.uses(&self.unbounded);
        place.indices.iter().all(fits)
            && self.element(place).is_some_and(|initial| self.value(value) == Some(initial))
    }
}
