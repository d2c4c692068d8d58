//! Replaces an unknown result by the verdict of another check. That verdict has been concluded like any other, and is
//! not edited.
//!
//! - The provers fail on a model with one component and a `nat` that stays small. Its sizes are finitely many, so
//!   [`or_searched`] searches all of them within the default bounds.
//! - A liveness property has no counterexample with `--size 2`, but runs exceed the bounds. [`or_for_all_sizes`] tries
//!   rankings, which need no bounds.

use std::sync::OnceLock;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Instant};
use paramcheck_driver::schedule::Method;
use paramcheck_interface::{
    CheckResult, EngineRun, Failure, Options, PropertyId, Reason, Selection, Status, Verdict,
};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_search::sizes::largest_size;

use super::Request;
use crate::engines::DIRECT;
use crate::further::{self, Methods};
use crate::model::RewritingModel;

/// The default state limit of [`or_searched`].
const MAX_STATES: usize = 100_000;

/// The part of a time limit after which [`or_searched`] begins.
const ENGINE_SHARE: f64 = 0.9;

/// Returns the largest size of the model, if [`or_searched`] applies to it.
pub(crate) fn searchable_size(Request { model, options, .. }: Request<'_>) -> Option<usize> {
    let applies = model.selected.is_none() && options.skip.is_none() && model.protocol.has_value_sorts();
    applies.then(|| largest_size(&model.core.system.without_bounds())).flatten()
}

/// Returns the budget of the engine. If that goes on until the time is up, it must leave some for [`or_searched`].
pub(crate) fn engine_budget(request: Request<'_>) -> Budget {
    let budget = request.budget;
    match budget.deadline {
        Some(end) if request.options.uses_all_time && searchable_size(request).is_some() => {
            budget.within(end.saturating_duration_since(Instant::now()).mul_f64(ENGINE_SHARE))
        }
        _ => budget.clone(),
    }
}

/// Replaces an unknown `result` for all sizes by a verdict from the default bounds, if the sizes are finitely many.
pub(crate) fn or_searched(
    request: Request<'_>,
    id: PropertyId,
    result: CheckResult,
) -> Result<CheckResult, Failure> {
    let Request { model, options, budget, .. } = request;
    let is_open = result.verdict() == Verdict::Unknown && budget.check().is_ok();
    let is_ltl = matches!(model.get(id)?.1, Goal::Temporal(Temporal::Ltl(_)));
    let Some(largest) = searchable_size(request) else { return Ok(result) };
    if !is_open || is_ltl {
        return Ok(result);
    }

    let selected = model.restricted(&Selection::Sizes(1..=largest.max(1)), None, budget);
    let Some(instances) = unless_declined(selected)? else { return Ok(result) };
    let instances = RewritingModel { stands_for_all_sizes: true, ..instances };

    let options = Options {
        max_states: options.max_states.or(Some(MAX_STATES)),
        memory: options.memory,
        ..Options::default()
    };
    match concluded(&instances, id, Method::Explicit.name(), options, budget)? {
        Some(searched) if searched.verdict() != Verdict::Unknown => {
            Ok(CheckResult { elapsed: result.elapsed + searched.elapsed, ..searched })
        }
        _ => Ok(result),
    }
}

/// Replaces the `result` that a liveness property holds only within the bounds by a proof for all sizes, if there is one.
pub(crate) fn or_for_all_sizes(
    request: Request<'_>,
    id: PropertyId,
    result: &mut CheckResult,
) -> Result<(), Failure> {
    let Request { model, options, budget, .. } = request;
    let is_bounded =
        matches!(&result.status, Status::Unknown { unknown } if unknown.reason == Reason::Bounded);
    let is_liveness = matches!(model.get(id)?.1, Goal::Temporal(temporal) if temporal.goal().is_some());
    if !(options.is_engine_free && model.selected.is_some() && is_bounded && is_liveness) {
        return Ok(());
    }

    // A counterexample of another size would say nothing about the selected instances.
    let skip = ["search,swarm,clocks,probe"].into_iter().chain(options.skip).join(",");
    let family =
        RewritingModel { selected: None, has_default_bound: false, scope: OnceLock::new(), ..model.clone() };
    let Options { seed, memory, host, .. } = *options;
    let options = Options { skip: Some(&skip), seed, memory, host, ..Options::default() };

    let Some(mut general) = concluded(&family, id, DIRECT, options, budget)? else { return Ok(()) };
    if general.verdict() != Verdict::Proved {
        return Ok(());
    }

    // The warnings about the selected instances remain true. One about all sizes at the same position says more.
    for warning in result.warnings.drain(..) {
        if !general.warnings.iter().any(|other| other.code == warning.code && other.span() == warning.span())
        {
            general.warnings.push(warning);
        }
    }

    // The driver then measures the time of both attempts.
    let elapsed = Duration::ZERO;
    let run = EngineRun { engine: DIRECT.to_owned(), verdict: Verdict::Proved, unknown: None, elapsed };
    *result = CheckResult { elapsed, engines: vec![run], ..general };
    Ok(())
}

/// Returns the verdict of `engine` on another `model`, unless that cannot be checked.
fn concluded(
    model: &RewritingModel,
    id: PropertyId,
    engine: &str,
    options: Options<'_>,
    budget: &Budget,
) -> Result<Option<CheckResult>, Failure> {
    let findings =
        unless_declined(further::check(model, &[id], Methods::Concluded(engine, options), budget))?;
    Ok(findings.and_then(|mut findings| findings.remove(0).result))
}

/// Drops the failures that concern only the fallback. For example, its bounds may leave no initial state.
fn unless_declined<T>(outcome: Result<T, Failure>) -> Result<Option<T>, Failure> {
    match outcome {
        Ok(value) => Ok(Some(value)),
        Err(Failure::Input(_) | Failure::Stopped(_)) => Ok(None),
        Err(failure) => Err(failure),
    }
}
