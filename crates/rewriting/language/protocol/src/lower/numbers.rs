//! The typing of natural numbers.
//!
//! Until `encoding` has run, expressions are *ideal*: one whose type is a type of natural numbers denotes an integer of
//! any size and sign, and a quantifier over a passive type ranges over infinitely many values. A literal has a range as
//! its type, until it meets a natural number.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_syntax::ast::data::Expression;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope};
use super::sets::{Form, Set};
use super::value::Value;
use crate::codes;
use crate::model::notation::{DataType, field_named};
use crate::model::{Arithmetic, Domain, Expr, ExprKind, Type};

/// The greatest initial value of a natural number, and the greatest offset of one that is stored or is an index.
pub(super) const MAX_STORED: i64 = 64;

/// Returns `number + offset`.
pub(super) fn plus(number: Expr, offset: i64) -> Expr {
    let offset = Expr::constant(offset, number.ty.clone(), number.span);
    Expr {
        ty: number.ty.clone(),
        span: number.span,
        kind: ExprKind::Arithmetic(Arithmetic::Add, Box::new([number, offset])),
    }
}

/// Returns the condition `number >= least`.
pub(super) fn at_least(number: Expr, least: i64) -> Expr {
    let span = number.span;
    let least = Expr::constant(least, number.ty.clone(), span);
    Expr::compare(number, Comparison::AtLeast, least, span)
}

/// Returns a conditional expression whose branches have the same type.
pub(super) fn conditional(test: Expr, then: Expr, otherwise: Expr) -> Expr {
    Expr { ty: then.ty.clone(), span: then.span, kind: ExprKind::If(Box::new([test, then, otherwise])) }
}

/// Returns the diagnostic for an operation that natural numbers lack.
pub(super) fn no_arithmetic(message: &str, span: Span) -> Diagnostic {
    let help = "natural numbers allow `x + 1`, `x - 1` and `x - y <= 2`; for other arithmetic, use a range such as `0..7`";
    Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, "").help(help)
}

/// Returns the diagnostic for `%` on a natural number.
fn no_remainder(message: &str, span: Span) -> Diagnostic {
    let help = "keep the remainder in a variable `var slot: 0..N - 1 = 0;`, and add `slot := (slot + 1) % N;` wherever the number is incremented";
    Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, "").help(help)
}

impl Scope<'_> {
    /// Gives the type `ty` to an integer that consists of constants and parameters, if `ty` has natural numbers.
    pub(super) fn adapted(&self, value: Expr, ty: &Type) -> Expr {
        if self.protocol.natural(ty).is_none() || !matches!(value.ty.domain, Domain::Range { .. }) {
            return value;
        }
        self.as_natural(&value, ty).unwrap_or(value)
    }

    fn as_natural(&self, value: &Expr, ty: &Type) -> Option<Expr> {
        let kind = match &value.kind {
            ExprKind::Constant(constant) => ExprKind::Constant(*constant),
            ExprKind::If(parts) => {
                let [test, then, otherwise] = &**parts;
                ExprKind::If(Box::new([
                    test.clone(),
                    self.as_natural(then, ty)?,
                    self.as_natural(otherwise, ty)?,
                ]))
            }
            _ if self.is_offset(value) => {
                let zero = Expr::constant(0, ty.clone(), value.span);
                ExprKind::Arithmetic(Arithmetic::Add, Box::new([zero, value.clone()]))
            }
            _ => return None,
        };
        Some(Expr { kind, ty: ty.clone(), span: value.span })
    }

    fn is_offset(&self, value: &Expr) -> bool {
        match &value.kind {
            ExprKind::Constant(_) => true,
            ExprKind::Read(place) => self.protocol.parameters.variables.contains(&place.variable),
            ExprKind::Arithmetic(_, operands) => operands.iter().all(|operand| self.is_offset(operand)),
            _ => false,
        }
    }

    /// Applies [`Scope::adapted`] to all parts of a value. The caller checks that the result is compatible with `ty`.
    pub(super) fn adapted_value(&self, value: Value, ty: &DataType) -> Value {
        match (value, ty) {
            (value, _) if !self.protocol.has_passive_types() => value,
            (Value::Scalar(value), DataType::Scalar(ty)) => self.adapted(*value, ty).into(),
            (Value::Record(mut fields), DataType::Record(types)) => {
                for (name, field) in &mut fields {
                    if let Some(ty) = field_named(types, name) {
                        *field = self.adapted_value(field.clone(), ty);
                    }
                }
                Value::Record(fields)
            }
            (Value::Set(set), _) => self.adapted_set(*set, ty).into(),
            (Value::Sequence(sequence), DataType::Sequence(Some(ty))) => {
                self.adapted_sequence(*sequence, ty).into()
            }
            (value, _) => value,
        }
    }

    /// Adapts the members of a literal to the set type `ty`.
    pub(super) fn adapted_set(&self, set: Set, ty: &DataType) -> Set {
        if let (Form::Listed(members), DataType::Set(Some(ty))) = (&set.form, ty)
            && ty.scalars().iter().any(|field| self.protocol.natural(field).is_some())
            && let Some((members, member)) = self.adapted_list(members, ty)
            && members.iter().all(|member| self.check_sign(member, Span::default()).is_ok())
        {
            return Set { member: Some(Box::new(member)), form: Form::Listed(members) };
        }
        set
    }

    /// Adapts some values to `ty`. Returns them with a common type, if there is one.
    pub(super) fn adapted_list(&self, values: &[Value], ty: &DataType) -> Option<(Vec<Value>, DataType)> {
        let values: Vec<_> = values.iter().map(|value| self.adapted_value(value.clone(), ty)).collect();
        let mut common = values.first()?.ty();
        for value in &values {
            common = common.join(&value.ty())?;
        }
        Some((values, common))
    }

    /// Builds an arithmetic operation of which some operand has the type `ty` of natural numbers.
    pub(super) fn natural_arithmetic(
        &self,
        operator: Arithmetic,
        operands: [Expr; 2],
        ty: Type,
        span: Span,
    ) -> Lowering<Expr> {
        if matches!(operator, Arithmetic::Multiply | Arithmetic::Modulo) {
            let message =
                format!("`{}` does not apply to `{}`", operator.symbol(), self.protocol.type_name(&ty));
            return Err(if operator == Arithmetic::Modulo {
                no_remainder(&message, span)
            } else {
                no_arithmetic(&message, span)
            });
        }

        let operands = operands.map(|operand| self.adapted(operand, &ty));
        if let Some(other) = operands.iter().find(|operand| operand.ty != ty) {
            return Err(self.mismatch(other, &ty));
        }
        Ok(Expr { kind: ExprKind::Arithmetic(operator, Box::new(operands)), ty, span })
    }

    /// Returns the diagnostic for two kinds of numbers in one operation, if one of them is a natural number.
    pub(super) fn mixed_numbers(&self, found: &Expr, expected: &Type) -> Option<Diagnostic> {
        let protocol = self.protocol;
        let mut orders = [[expected, &found.ty], [&found.ty, expected]].into_iter();
        let [natural, other] = orders.find(|[first, _]| protocol.natural(first).is_some())?;
        let name = format!("`{}`", protocol.type_name(other));
        let (other, help) = match other.domain {
            Domain::Range { high: crate::model::MAX_COUNT.., .. } => {
                ("a count", "to count components, use a counter, as in `var n: 0..#Proc = 0;`")
            }
            Domain::Range { .. } => {
                (&*name, "give both the same type; only a constant or a `param` fits either")
            }
            _ if protocol.natural(other).is_some() => {
                (&*name, "give both the same type; lengths and positions have the type `nat`")
            }
            _ => return None,
        };
        let message = format!("`{}` cannot be combined with {other}", protocol.type_name(natural));
        Some(Diagnostic::new(&codes::WRONG_TYPE, message, found.span, "").help(help))
    }

    /// Lowers `min(a, b)` if `comparison` is `<`, and `max(a, b)` if it is `>`.
    pub(super) fn extremum(
        &mut self,
        comparison: Comparison,
        written: &[Expression],
        span: Span,
    ) -> Lowering<Expr> {
        let left = self.value(&written[0])?;
        let [left, right] = self.comparable(left, &written[1])?;
        self.check_ordered(&left.ty, span)?;
        self.first_by(comparison, left, right, span)
    }

    /// Returns `left` if it compares in this way with the compatible value `right`, and otherwise `right`.
    pub(super) fn first_by(
        &mut self,
        comparison: Comparison,
        left: Expr,
        right: Expr,
        span: Span,
    ) -> Lowering<Expr> {
        let pick = if comparison == Comparison::Less { i64::min } else { i64::max };
        let ty = match (&left.ty.domain, &right.ty.domain) {
            (Domain::Range { low, high }, Domain::Range { low: from, high: to }) => {
                Type::range(pick(*low, *from), pick(*high, *to))
            }
            _ => left.ty.join(&right.ty).unwrap_or_else(|| unreachable!("the types are compatible")),
        };
        if let (ExprKind::Constant(left), ExprKind::Constant(right)) = (&left.kind, &right.kind) {
            return Ok(Expr::constant(pick(*left, *right), ty, span));
        }

        let test = Expr::compare(self.copy(&left, span)?, comparison, self.copy(&right, span)?, span);
        Ok(Expr { kind: ExprKind::If(Box::new([test, left, right])), ty, span })
    }
}
