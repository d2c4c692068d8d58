//! The typing of numbers.
//!
//! Until `encoding` has run, expressions are *ideal*: one whose type is an unbounded type of numbers denotes an integer
//! of any size and sign, and a quantifier over a value sort ranges over infinitely many values. A literal has a range
//! as its type, until it meets such a number.
//!
//! Two forms change the type of an ideal number and keep its value. [`ExprKind::Value`] gives it a range, and `0 + e`
//! gives a number `e` of a range the unbounded type of that 0. All other operands of a computation have one type.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_rules::bounds::MAX_BOUND;
use paramcheck_rewriting_syntax::ast::data::Expression;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::counts::uncounted_state;
use super::expression::{Lowering, Scope};
use super::optional::Optional;
use super::sets::{Form, Set};
use super::value::Value;
use crate::codes;
use crate::model::notation::{DataType, field_named};
use crate::model::value_sorts::{INT, NAT};
use crate::model::{
    Arithmetic, Domain, Expr, ExprKind, ExprOrigin, Initial, LocalId, Protocol, Type, UNBOUNDED, VariableId,
    build,
};

/// Returns `number + offset`.
pub(crate) fn plus(number: Expr, offset: i64) -> Expr {
    let offset = Expr::constant(offset, number.ty.clone(), number.span);
    let ty = number.ty.clone();
    let span = number.span;
    Expr::new(ExprKind::Arithmetic(Arithmetic::Add, Box::new([number, offset])), ty, span)
}

/// Returns the condition `number >= least`.
pub(crate) fn at_least(number: Expr, least: i64) -> Expr {
    let span = number.span;
    let least = Expr::constant(least, number.ty.clone(), span);
    Expr::compare(number, Comparison::AtLeast, least, span)
}

/// Returns a conditional expression whose branches have the same type.
pub(crate) fn conditional(test: Expr, then: Expr, otherwise: Expr) -> Expr {
    let ty = then.ty.clone();
    let span = then.span;
    Expr::new(ExprKind::If(Box::new([test, then, otherwise])), ty, span)
}

/// Whether an ideal number is evidently not negative. The `signed` names are bound by `let` to one that may be.
pub(crate) fn is_nonnegative(protocol: &Protocol, number: &Expr, signed: &[LocalId]) -> bool {
    let holds = |operand| is_nonnegative(protocol, operand, signed);
    match &number.kind {
        ExprKind::Constant(value) => *value >= 0,
        _ if number.ty.ends().is_some_and(|[low, _]| low >= 0) => true,
        ExprKind::Local(id) if signed.contains(id) => false,
        ExprKind::Local(_) | ExprKind::Read(_) => protocol.natural(&number.ty).is_some(),
        ExprKind::If(parts) => parts[1..].iter().all(holds),
        ExprKind::Value(inner) | ExprKind::Sum(_, inner) => holds(inner),
        ExprKind::Arithmetic(operator, both) => match operator {
            Arithmetic::Add | Arithmetic::Multiply => both.iter().all(holds),
            Arithmetic::Subtract => matches!(both[1].kind, ExprKind::Constant(..=0)) && holds(&both[0]),
            Arithmetic::Divide => holds(&both[0]),
            Arithmetic::Modulo => true,
        },
        _ => false,
    }
}

/// Checks the initial value at `span` of a variable whose type `ty` is an unbounded type of numbers.
pub(crate) fn initial_number(protocol: &Protocol, number: i64, ty: &Type, span: Span) -> Lowering<Initial> {
    let (message, help) = if number < 0 && !protocol.is_signed(ty) {
        (format!("`{}` has no negative values", protocol.type_name(ty)), "use `int`".to_owned())
    } else if number.unsigned_abs() > MAX_BOUND as u64 {
        let range = if number < 0 { format!("{number}..0") } else { format!("0..{number}") };
        (
            format!("only a whole variable can start beyond {MAX_BOUND}, in its declaration"),
            format!("use a range such as `{range}`"),
        )
    } else {
        return Ok(Initial::Number(number));
    };
    Err(Diagnostic::new(&codes::BAD_INITIAL_VALUE, message, span, "").help(help))
}

/// Whether an ideal number is computed from constants, sizes and parameters alone, and without a runtime error.
pub(crate) fn is_fixed(protocol: &Protocol, number: &Expr) -> bool {
    match &number.kind {
        ExprKind::Constant(_) | ExprKind::Size(_) => true,
        ExprKind::Read(place) => protocol.parameters.variables.contains(&place.variable),
        ExprKind::Arithmetic(operator, both) => {
            let is_defined = !operator.divides() || matches!(both[1].kind, ExprKind::Constant(1..));
            is_defined && both.iter().all(|operand| is_fixed(protocol, operand))
        }
        _ => false,
    }
}

/// Gives all elements of `variable` an initial `value` that is not a constant, by means of an initial condition
/// with this `origin`.
pub(crate) fn start_with(
    protocol: &mut Protocol,
    variable: VariableId,
    value: Expr,
    origin: ExprOrigin,
    span: Span,
) {
    let names = protocol.operand_names(variable);
    let current = build::read(protocol, variable, build::values(&names));
    let condition = build::forall(&names, build::equal(current, value));
    protocol.variables[variable].initial = Initial::Any;
    protocol.initial.push(Expr { span, origin, ..condition });
}

/// Gives a range to an ideal number of an unbounded type.
fn with_range(number: Expr) -> Expr {
    let span = number.span;
    Expr::new(ExprKind::Value(Box::new(number)), Type::range(-UNBOUNDED, UNBOUNDED), span)
}

/// Gives the unbounded type `ty` to a number of a range.
fn with_type(number: Expr, ty: &Type) -> Expr {
    let span = number.span;
    let kind = match number.kind {
        ExprKind::Constant(constant) => ExprKind::Constant(constant),
        ExprKind::If(parts) => {
            let [test, then, otherwise] = *parts;
            ExprKind::If(Box::new([test, with_type(then, ty), with_type(otherwise, ty)]))
        }
        _ => ExprKind::Arithmetic(Arithmetic::Add, Box::new([Expr::constant(0, ty.clone(), span), number])),
    };
    Expr::new(kind, ty.clone(), span)
}

impl Scope<'_> {
    /// Whether `ty` is the built-in type of numbers with this name.
    fn is_built_in(&self, ty: &Type, name: &str) -> bool {
        self.protocol.is_unbounded_number(ty) && self.protocol.type_name(ty) == name
    }

    /// Gives the type `ty` to a number of a narrower type. A range is narrower than all unbounded types, and `nat`
    /// than `int`. Any other value is returned as it is.
    pub(crate) fn adapted(&self, value: Expr, ty: &Type) -> Expr {
        if self.protocol.is_unbounded_number(ty) && value.ty.ends().is_some() {
            with_type(value, ty)
        } else if self.is_built_in(ty, INT) && self.is_built_in(&value.ty, NAT) {
            with_type(with_range(value), ty)
        } else {
            value
        }
    }

    /// Like [`Scope::adapted`], but also makes a number of a wider type compatible with `ty`. It keeps its value, which
    /// may be outside `ty`.
    pub(crate) fn converted(&self, value: Expr, ty: &Type) -> Expr {
        if ty.ends().is_some() && self.protocol.is_unbounded_number(&value.ty) {
            with_range(value)
        } else if self.is_built_in(ty, NAT) && self.is_built_in(&value.ty, INT) {
            with_type(with_range(value), ty)
        } else {
            self.adapted(value, ty)
        }
    }

    /// Like [`Scope::adapted_value`], but applies [`Scope::converted`] to the parts that are single values.
    pub(crate) fn converted_value(&self, value: Value, ty: &DataType) -> Value {
        match (self.adapted_value(value, ty), ty.content()) {
            (Value::Optional(optional), _) => {
                Optional { content: self.converted_value(optional.content, ty), ..*optional }.into()
            }
            (Value::Scalar(value), DataType::Scalar(ty)) => self.converted(*value, ty).into(),
            (Value::Record(mut fields), DataType::Record(types)) => {
                for (name, field) in &mut fields {
                    if let Some(ty) = field_named(types, name) {
                        *field = self.converted_value(field.clone(), ty);
                    }
                }
                Value::Record(fields)
            }
            (value, _) => value,
        }
    }

    /// Applies [`Scope::adapted`] to all parts of a value. The caller checks that the result is compatible with `ty`.
    pub(crate) fn adapted_value(&self, value: Value, ty: &DataType) -> Value {
        match (value, ty) {
            (value, _) if !self.protocol.has_value_sorts() => value,
            (Value::Scalar(value), DataType::Scalar(ty)) => self.adapted(*value, ty).into(),
            (value, DataType::Optional(ty)) => self.adapted_value(value, ty),
            (Value::Optional(optional), _) => {
                Optional { content: self.adapted_value(optional.content, ty), ..*optional }.into()
            }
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
    pub(crate) fn adapted_set(&self, set: Set, ty: &DataType) -> Set {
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
    pub(crate) fn adapted_list(&self, values: &[Value], ty: &DataType) -> Option<(Vec<Value>, DataType)> {
        let values: Vec<_> = values.iter().map(|value| self.adapted_value(value.clone(), ty)).collect();
        let mut common = values.first()?.ty();
        for value in &values {
            common = self.protocol.with_flags(common.join(&value.ty())?);
        }
        Some((values, common))
    }

    /// Checks that an operand of the computation at `span` is a number.
    pub(crate) fn check_number(&self, operand: &Expr, span: Span) -> Lowering<()> {
        match operand.ty.domain {
            Domain::Range { .. } => Ok(()),
            _ if self.protocol.is_unbounded_number(&operand.ty) => Ok(()),
            Domain::Sort(sort) => {
                let name = &self.protocol.sorts[sort].name;
                let message = format!("the type `{name}` has no arithmetic");
                let help = format!("declare it as `type {name}: nat;`");
                Err(Diagnostic::new(&codes::NO_SUCH_OPERATION, message, span, "").help(help))
            }
            _ if let Some(state) = self.state_name(operand) => {
                Err(uncounted_state(state, "a number", operand.span))
            }
            _ => Err(self.mismatch(operand, &Type::range(0, 0)).help("arithmetic applies to numbers only")),
        }
    }

    /// Builds a computation. Its type is the wider of those of its operands.
    pub(crate) fn arithmetic(&self, operator: Arithmetic, operands: [Expr; 2], span: Span) -> Lowering<Expr> {
        operands.iter().try_for_each(|operand| self.check_number(operand, span))?;
        let [left, right] = operands;
        let left = self.adapted(left, &right.ty);
        let right = self.adapted(right, &left.ty);

        let (Some(first), Some(second)) = (left.ty.ends(), right.ty.ends()) else {
            if left.ty != right.ty {
                return Err(self.mismatch(&right, &left.ty));
            }
            let ty = left.ty.clone();
            return Ok(Expr::new(ExprKind::Arithmetic(operator, Box::new([left, right])), ty, span));
        };

        // An operation on constants is a constant, as initial values require.
        if let (&ExprKind::Constant(left), &ExprKind::Constant(right)) = (&left.kind, &right.kind)
            && let Some(value) = operator.apply(left, right)
            && value.unsigned_abs() < UNBOUNDED as u64
        {
            // An argument of a definition has its declared type, which the result must reflect.
            let is_exact = first == [left; 2] && second == [right; 2];
            let ty =
                if is_exact { Type::range(value, value) } else { Type::of_results(operator, first, second) };
            return Ok(Expr::constant(value, ty, span));
        }
        Ok(Expr::arithmetic(left, operator, right, span))
    }

    /// Returns the diagnostic for a number of one unbounded type where another is expected.
    pub(crate) fn mixed_numbers(&self, found: &Expr, expected: &Type) -> Option<Diagnostic> {
        let protocol = self.protocol;
        if !protocol.is_unbounded_number(expected) || !protocol.is_unbounded_number(&found.ty) {
            return None;
        }

        let [first, second] = [expected, &found.ty].map(|ty| protocol.type_name(ty));
        let message = format!("`{first}` cannot be combined with `{second}`");
        let (declared, ty) =
            if [NAT, INT].contains(&first.as_str()) { (second, &found.ty) } else { (first, expected) };
        let base = if protocol.is_signed(ty) { INT } else { NAT };
        let help = format!(
            "give both the same type, or make `{declared}` an alias with `type {declared} = {base};`"
        );
        Some(Diagnostic::new(&codes::WRONG_TYPE, message, found.span, "").help(help))
    }

    /// Lowers `min(a, b)` if `comparison` is `<`, and `max(a, b)` if it is `>`.
    pub(crate) fn extremum(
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
    pub(crate) fn first_by(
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
            _ => left.ty.join(&right.ty).expect("the types are compatible"),
        };
        if let (ExprKind::Constant(left), ExprKind::Constant(right)) = (&left.kind, &right.kind) {
            return Ok(Expr::constant(pick(*left, *right), ty, span));
        }

        let test = Expr::compare(self.copy(&left, span)?, comparison, self.copy(&right, span)?, span);
        Ok(Expr::new(ExprKind::If(Box::new([test, left, right])), ty, span))
    }
}
