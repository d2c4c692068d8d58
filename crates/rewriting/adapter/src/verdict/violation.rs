//! The step from a counterexample to the verdict `violated`: the reference semantics replays it, and records its trace.
//!
//! An engine returns the steps `request`, `enter`, `enter` of an instance with two nodes. The result has the value of
//! every variable after each of them, so that `paramcheck replay` can check it again. If the steps are no run of the
//! model, that is an internal error.

use paramcheck_base::limits::Budget;
use paramcheck_interface::{CheckResult, Decided, End, Property, Trace, Witness};
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::property::{Temporal, Violation};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_search::safety::Counterexample;
use paramcheck_rewriting_search::temporal::Refutation;

use crate::model::RewritingModel;
use crate::semantics::Reference;

/// Returns the result for a counterexample to a safety property.
pub(crate) fn of_steps(
    model: &RewritingModel,
    property: &Property,
    violation: &Violation,
    instance: &Instance<'_>,
    run: Counterexample,
    budget: &Budget,
) -> Decided {
    Reference::new(model, Interpreter::new(instance, &budget.for_evidence()))
        .violated(property, violation, run)
}

/// Returns the result for a counterexample to a temporal property. `bindings` are the values of the property's names
/// for which it is violated, if it has several.
pub(crate) fn of_lasso(
    model: &RewritingModel,
    property: &Property,
    temporal: &Temporal,
    instance: &Instance<'_>,
    Refutation { lasso, component, .. }: Refutation,
    bindings: Option<Vec<Witness>>,
    budget: &Budget,
) -> Decided {
    let mut reference = Reference::new(model, Interpreter::new(instance, &budget.for_evidence()));
    let end = lasso.loop_from.map_or_else(|| reference.end(lasso.run.last()), |from| End::Loop { from });
    // The trace of a local deadlock lists all stuck components instead.
    let witness = if matches!(temporal, Temporal::LocalDeadlock(_)) { None } else { component };
    let witness = witness.map(|component| Witness::agent(reference.name(component)));
    let witnesses = bindings.unwrap_or_else(|| Vec::from_iter(witness));
    let mut scope = reference.scope(property, &lasso.run.initial);
    let details = reference.confirm(property, &lasso.run)?;
    let trace = Trace { witnesses, ..reference.record(property, lasso.run, end)? };

    model.state_fairness(temporal, &mut scope);
    Ok(CheckResult { details, ..CheckResult::new(property.clone(), scope, trace.into()) })
}
