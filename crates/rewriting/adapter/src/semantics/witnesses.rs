//! The witnesses of a counterexample to a liveness property, and the comparison with those of a stored trace.
//!
//! A property about each component has that component as its witness. Any other one has the values of its quantified
//! names, as an invariant does.

use paramcheck_interface::{Truth, Value, Witness};
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::model::Response;
use paramcheck_rewriting_protocol::property::Temporal;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_search::temporal::{Refutation, judge};

/// Returns the property if it is a response whose quantified names say more than one component does.
pub(crate) fn with_bindings<'t>(instance: &Instance<'_>, temporal: &'t Temporal) -> Option<&'t Response> {
    let Temporal::Response(response) = temporal else { return None };
    match &response.locals[..] {
        [] => None,
        [only] if only.whole.is_none() && instance.protocol.is_actor(&only.ty) => None,
        _ => Some(response),
    }
}

/// Returns values of the quantified names for which the run violates `response`, unless the budget is exhausted.
pub(crate) fn violated_bindings(
    interpreter: &Interpreter<'_>,
    response: &Response,
    assumption: &Fairness,
    refutation: &Refutation,
) -> Option<Vec<Witness>> {
    let instance = interpreter.instance;
    let choices = instance.choices_of(response).ok()?;
    for (obligation, values) in instance.responses(response).ok()?.iter().zip(choices) {
        if obligation.component == refutation.component
            && judge(interpreter, &refutation.lasso, obligation, assumption).ok()? == Truth::Violated
        {
            return Some(instance.bindings(&response.locals, &values));
        }
    }
    None
}

/// Returns the positions of the obligations of `temporal` whose quantified names have the `given` values.
pub(super) fn obligations_with(
    instance: &Instance<'_>,
    temporal: &Temporal,
    given: &[Witness],
) -> Vec<usize> {
    let Some(response) = with_bindings(instance, temporal) else { return Vec::new() };
    let mut positions = Vec::new();
    for (position, values) in instance.choices_of(response).into_iter().flatten().enumerate() {
        if instance.bindings(&response.locals, &values) == given {
            positions.push(position);
        }
    }
    positions
}

/// Whether the `given` witnesses of a trace describe the `actual` ones. They may omit the name of a variant.
pub(super) fn describe(given: &[Witness], actual: &[Witness]) -> bool {
    given.len() == actual.len() && given.iter().zip(actual).all(|(given, actual)| describes(given, actual))
}

fn describes(given: &Witness, actual: &Witness) -> bool {
    let mut without_variant = actual.clone();
    if let Value::Variant(_, fields) = actual.value.unwrapped() {
        without_variant.value = Value::Record(fields.clone());
    }
    given == actual || *given == without_variant
}
