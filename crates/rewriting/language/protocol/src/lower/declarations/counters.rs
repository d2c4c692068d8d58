//! Lowers the type `0..#C`: its declaration, its initial values, and the test of its bounds after an assignment.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_syntax::ast::CountTerm;
use paramcheck_rewriting_syntax::ast::data::{self, Expression, Kind, Variables};
use paramcheck_rewriting_syntax::print;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::codes;
use crate::lower::did_you_mean;
use crate::lower::values::expression::{Context, Lowering, Scope};
use crate::lower::values::numbers::start_with;
use crate::model::counters::{InitialCount, OUT_OF_RANGE};
use crate::model::notation::DataType;
use crate::model::{
    Expr, ExprKind, ExprOrigin, Initial, MAX_COUNT, Place, Protocol, Statement, Type, UNBOUNDED, VariableId,
};

/// Returns `C` if the variables have the type `0..#C`.
pub(crate) fn bound(protocol: &Protocol, variables: &Variables) -> Lowering<Option<TypeId>> {
    let data::Type::Range(bounds) = &variables.domain else { return Ok(None) };
    let (Kind::Number(0), Kind::Count(CountTerm { component: None, state: name, .. })) =
        (&bounds[0].kind, &bounds[1].kind)
    else {
        return Ok(None);
    };

    let ty = protocol.names.types.get(&name.text).and_then(DataType::component);
    if ty.is_some_and(|ty| protocol.value_sort(ty).is_none()) {
        return Ok(ty);
    }

    let others =
        protocol.architecture.types.iter().map(|ty| ty.name.as_str()).filter(|other| *other != name.text);
    let help = did_you_mean(&name.text, others)
        .unwrap_or_else(|| "the bound of a counter is the number of components of one type".to_owned());
    let message = format!("`{}` is not a component type", name.text);
    Err(Diagnostic::new(&codes::WRONG_TYPE, message, name.span, "").help(help))
}

/// Rejects a `#` in a bound of a range that is not the type of a counter.
pub(crate) fn check_fixed(bound: &Expression) -> Lowering<()> {
    if matches!(bound.kind, Kind::Count(_)) {
        let error = Diagnostic::new(&codes::MISPLACED, "this range cannot depend on a size", bound.span, "");
        return Err(error.help("use `nat`, which can be compared with a size; only a variable can have a type such as `0..#Proc`"));
    }
    bound.operands().into_iter().try_for_each(check_fixed)
}

/// Returns the diagnostic for an initial value that no counter can have.
pub(crate) fn bad_initial_value(span: Span) -> Diagnostic {
    let message = "a counter must start with one value, which its declaration gives";
    Diagnostic::new(&codes::BAD_INITIAL_VALUE, message, span, "")
        .help("use a number, a size, a `param` or a sum of these, as in `= 0` or `= #Proc - 1`")
}

/// Sets the initial value of a counter. The pass `assumptions` checks that it is linear and in range.
pub(crate) fn initialize(
    protocol: &mut Protocol,
    scope: &mut Scope<'_>,
    counter: VariableId,
    written: &Expression,
) -> Lowering<()> {
    if written.is_word("any") {
        return Err(bad_initial_value(written.span));
    }
    scope.enter(Context::Step);
    let value = scope.typed(written, &DataType::Scalar(Type::range(0, MAX_COUNT)))?;
    let value = scope.scalar(value, written.span)?;

    if let ExprKind::Constant(constant) = value.kind {
        protocol.variables[counter].initial = Initial::OneOf(vec![constant]);
    } else {
        start_with(protocol, counter, value.clone(), ExprOrigin::Model, written.span);
    }

    let value = Expr { span: written.span, ..value };
    protocol.counters.initial.insert(counter, InitialCount { value, text: print::one_line(written) });
    Ok(())
}

/// Rejects `place := any` for a counter.
pub(crate) fn check_choice(protocol: &Protocol, place: &Place, span: Span) -> Lowering<()> {
    if !protocol.counters.bounds.contains_key(&place.variable) {
        return Ok(());
    }
    let error = Diagnostic::new(&codes::MISPLACED, "`any` does not apply to a counter", span, "");
    Err(error.help("assign a parameter of type `nat` instead, or change it with `+= 1` and `-= 1`"))
}

/// Returns the test that `value` is within the bounds of `place`, if that is a counter.
pub(crate) fn range_check(protocol: &Protocol, place: &Place, value: &Expr) -> Option<Statement> {
    let span = place.span;
    let bound = *protocol.counters.bounds.get(&place.variable)?;
    let size = protocol.size_of(bound, span);
    let zero = Expr::constant(0, Type::range(0, 0), span);

    let is_below = Expr::compare(value.clone(), Comparison::Less, zero, span);
    let is_above = Expr::compare(value.clone(), Comparison::Greater, size, span);
    let fail = vec![Statement::Fail(span, OUT_OF_RANGE)];
    Some(Statement::If(Expr::any(vec![is_below, is_above], span), fail, Vec::new()))
}

/// Gives an unbounded type to a number that grows with the size of the instance, so that no range can store it without a
/// test. The type of a count ends at [`MAX_COUNT`], but a verdict for all sizes must not.
pub(crate) fn of_any_size(protocol: &Protocol, mut number: Expr) -> Expr {
    let is_count = |part: &Expr| match &part.kind {
        ExprKind::Size(_) | ExprKind::Sum(..) => true,
        ExprKind::Read(place) => protocol.counters.bounds.contains_key(&place.variable),
        _ => false,
    };
    let widened = |end: i64| if end.abs() >= MAX_COUNT / 2 { end.signum() * UNBOUNDED } else { end };

    if let Some([low, high]) = number.ty.ends()
        && number.contains(&is_count)
    {
        number.ty = Type::range(low.min(widened(low)), high.max(widened(high)));
    }
    number
}
