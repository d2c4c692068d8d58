//! Searches with bounds that the user has not chosen. They prove something only if the bounds make no difference.

use std::sync::OnceLock;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Instant, Progress};
use paramcheck_interface::{
    Advice, Bounds, CheckResult, EngineRun, Extent, Failure, Family, Inclusion, Kind, Model, Options,
    Property, PropertyId, Reason, Selection, Status, Unknown, Verdict,
};
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_search::sizes::largest_size;
use paramcheck_rewriting_unfolding::term::WITH;

use super::conclusion::Concluder;
use crate::engines::DIRECT;
use crate::model::RewritingModel;

/// The name of the error condition that the bounds may hide a step. No property can have it.
const OPEN: &str = "a step beyond the bounds";

/// The default state limit of [`or_searched`].
const MAX_STATES: usize = 100_000;

/// The part of a time limit after which [`or_searched`] begins.
const ENGINE_SHARE: f64 = 0.9;

/// Whether `selection` leaves the bound of some type of `system` to its default.
pub(crate) fn is_used(system: &System, selection: &Selection) -> bool {
    match selection {
        _ if system.bounded.is_empty() => false,
        Selection::Bounded { bounds: Bounds::All(_), .. } => false,
        Selection::Bounded { bounds: Bounds::PerType(given), instances } => {
            given.len() < system.bounded.len()
                && instances.as_ref().is_none_or(|inner| is_used(system, inner))
        }
        Selection::Tree(term) => !term.contains(WITH),
        _ => true,
    }
}

/// Returns the reason why the bounds may hide a step of the selected instances; `None` if the engine proves that they do not.
pub(crate) fn hidden_step(checker: &Concluder<'_>, budget: &Budget) -> Result<Option<Unknown>, Failure> {
    let Some(open) = checker.model.protocol.value_sorts.open.clone() else { return Ok(None) };
    let mut model = checker.model.clone();
    let property = Property::new(OPEN.to_owned(), Kind::Error, OPEN.to_owned(), Inclusion::OnRequest);
    let id = model.add(property, Goal::Safety(Violation::Condition(open)));

    // Reaching such a state must not be recorded as a violation.
    let detached = Budget { progress: Progress::default(), ..budget.clone() };
    let engine = model.engine(&checker.name, &checker.options)?;
    let result = engine.decide_premise(id, &detached)?;
    if let Some(unknown) = result.unknown() {
        return Ok(Some(unknown.quoted("it is unknown whether runs exceed them (", ")")));
    }
    Ok((!result.has_proof()).then(|| Unknown::new(Reason::Bounded, "runs may exceed them")))
}

/// Points out the default bounds in the `result` that bounded or random runs have no counterexample.
pub(crate) fn qualify_bounded_runs(model: &RewritingModel, result: &mut CheckResult) {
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

/// Returns the largest size of the model, if [`or_searched`] applies to it.
fn searchable_size(Concluder { model, options, .. }: &Concluder<'_>) -> Option<usize> {
    let applies = model.selected.is_none() && options.skip.is_none() && model.protocol.has_value_sorts();
    applies.then(|| largest_size(&model.core.system.without_bounds())).flatten()
}

/// Returns the budget of the engine. If that goes on until the time is up, it must leave some for [`or_searched`].
pub(crate) fn engine_budget(checker: &Concluder<'_>, budget: &Budget) -> Budget {
    match budget.deadline {
        Some(end) if checker.options.uses_all_time && searchable_size(checker).is_some() => {
            budget.within(end.saturating_duration_since(Instant::now()).mul_f64(ENGINE_SHARE))
        }
        _ => budget.clone(),
    }
}

/// Replaces an unknown `result` for all sizes by a verdict from the default bounds, if the sizes are finitely many.
pub(crate) fn or_searched(
    checker: &Concluder<'_>,
    id: PropertyId,
    result: CheckResult,
    budget: &Budget,
) -> Result<CheckResult, Failure> {
    let Concluder { model, options, .. } = checker;
    let is_open = result.verdict() == Verdict::Unknown && budget.check().is_ok();
    let is_ltl = matches!(model.get(id)?.1, Goal::Temporal(Temporal::Ltl(_)));
    let Some(largest) = searchable_size(checker) else { return Ok(result) };
    if !is_open || is_ltl {
        return Ok(result);
    }

    let options = Options {
        max_states: options.max_states.or(Some(MAX_STATES)),
        memory: options.memory,
        ..Options::default()
    };
    let instances = model.select(&Selection::Sizes(1..=largest.max(1)), None, budget);
    let mut searched = match instances
        .and_then(|instances| instances.checker("explicit", &options)?.decide(&[id], budget))
    {
        Ok(mut results) => results.remove(0)?,
        // The bounds may leave no initial state.
        Err(Failure::Input(_) | Failure::Stopped(_)) => return Ok(result),
        Err(failure) => return Err(failure),
    };

    match searched.verdict() {
        Verdict::Unknown => return Ok(result),
        Verdict::Proved => searched.scope.extent = Extent::AllSizes,
        Verdict::Violated => {}
    }
    Ok(CheckResult { elapsed: result.elapsed + searched.elapsed, ..searched })
}

/// Replaces the `result` that a liveness property holds only within the bounds by a proof for all sizes, if there is one.
pub(crate) fn prove_all_sizes(
    checker: &Concluder<'_>,
    id: PropertyId,
    result: &mut CheckResult,
    budget: &Budget,
) -> Result<(), Failure> {
    let Concluder { model, options, .. } = *checker;
    let is_bounded =
        matches!(&result.status, Status::Unknown { unknown } if unknown.reason == Reason::Bounded);
    let is_liveness = matches!(model.get(id)?.1, Goal::Temporal(temporal) if temporal.goal().is_some());
    if !(options.is_engine_free && model.selected.is_some() && is_bounded && is_liveness) {
        return Ok(());
    }

    // A counterexample of another size is neither searched for, nor recorded as a violation.
    let skip = ["search,swarm,clocks,probe"].into_iter().chain(options.skip).join(",");
    let detached = Budget { progress: Progress::default(), ..budget.clone() };
    let family =
        RewritingModel { selected: None, has_default_bound: false, scope: OnceLock::new(), ..model.clone() };
    let Options { seed, memory, host, .. } = options;
    let options = Options { skip: Some(&skip), seed, memory, host, ..Options::default() };

    let mut general = match family.checker(DIRECT, &options)?.decide(&[id], &detached) {
        Ok(mut results) => results.remove(0)?,
        Err(Failure::Input(_) | Failure::Stopped(_)) => return Ok(()),
        Err(failure) => return Err(failure),
    };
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
