//! The part of a conclusion that concerns the bounds that the user has not chosen.
//!
//! With `--size 1`, a `nat` ranges up to 3 by default. If the only step is `when x < 2 { x += 1; }`, that bound makes
//! no difference, so a proof holds for unbounded numbers. Without the guard, the search has missed some runs, and the
//! result is *unknown*.

use paramcheck_base::index::Idx;
use paramcheck_interface::{Advice, CheckResult, Failure, PropertyId, Reason, Status, Unknown};
use paramcheck_rewriting_protocol::property::Goal;

use super::{PremiseSource, id_of, withdrawn};
use crate::model::RewritingModel;

/// Extends a proof within default bounds to the unbounded model, or else withdraws it.
pub(super) fn without_bounds(
    model: &RewritingModel,
    mut result: CheckResult,
    has_all_starts: bool,
    premises: &mut dyn PremiseSource,
) -> Result<CheckResult, Failure> {
    let (property, goal) = model.get(id_of(model, &result.property)?)?;
    let bounded = |text: &str| Some(Unknown::new(Reason::Bounded, text));
    let excess = match goal {
        // `with_premises` has required all runs for a temporal property.
        Goal::Temporal(_) => None,
        _ if model.subject().is_typed(goal) => None,
        _ if !model.protocol.parameters.limits.is_empty() => {
            bounded("they limit a `param`, which may exclude sizes")
        }
        _ if !has_all_starts => bounded("initial values may exceed them"),
        _ if model.with_free_witness.contains(&property.name) => {
            bounded("the property ranges over values beyond them")
        }
        _ => premises.hidden_step()?,
    };
    let Some(excess) = excess else {
        result.scope.bounds.iter_mut().for_each(|bound| bound.max = None);
        if !model.protocol.parameters.limits.is_empty() {
            result.scope.symbolic = model.all_parameters(&[]);
        }
        return Ok(result);
    };

    let unknown = excess.quoted("no counterexample within the default bounds, but ", "");
    let mut result = withdrawn(result, unknown);
    let mut command = vec!["check".to_owned()];
    command.extend(property_options(model, premises.requested()));
    command.extend(
        model.selected.iter().flat_map(|selected| selected.options_with_higher_bounds(&model.core.system)),
    );
    let hint = "search further; with --bound, a proof covers only the runs within the bounds:";
    result.advice.push(Advice { text: hint.to_owned(), command });
    Ok(result)
}

/// Returns the options that select the `requested` properties.
fn property_options(model: &RewritingModel, requested: &[PropertyId]) -> Vec<String> {
    let mut options = Vec::new();
    for (position, property) in model.properties.iter().enumerate() {
        if requested.contains(&PropertyId::new(position)) {
            options.extend(["--property".to_owned(), model.request(property)]);
        }
    }
    options
}

/// Points out the default bounds in the `result` that bounded or random runs have no counterexample.
pub(super) fn qualify_bounded_runs(model: &RewritingModel, result: &mut CheckResult) {
    let may_exceed = model.protocol.value_sorts.open.is_some() || model.protocol.may_start_beyond_bounds();
    if may_exceed
        && model.has_default_bound
        && let Status::Unknown { unknown } = &mut result.status
        && unknown.reason == Reason::Bounded
    {
        unknown.text += ", but runs may exceed the default bounds";
        let text = "raise these bounds with --bound to search further".to_owned();
        result.advice.push(Advice { text, command: Vec::new() });
    }
}
