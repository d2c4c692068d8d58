//! Comparison of results for all sizes with the exhaustive exploration of small instances.

use paramcheck_driver::text::plural;
use paramcheck_interface::{
    CheckResult, Comparison, Crosscheck, Extent, Options, Reason, SizeCount, Unknown, Verdict,
};
use paramcheck_rewriting_engine::nets::sweep::SizeTotal;
use paramcheck_rewriting_engine::nets::system::Reach;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::{Budget, Phase};

use super::explore::{limit, stop_or_state_limit};
use crate::language::loaded::Core;
use crate::language::validation::validate;
use crate::language::{Evidence, sizes};
use crate::verdict::crosscheck::{Plan, Seen, compare, compare_liveness, sweep};

/// The default limit on the total number of states of all instances.
pub(in crate::language) const CROSSCHECK_STATES: usize = 1_000_000;

/// Implements [`paramcheck_interface::Family::crosscheck`].
pub(in crate::language) fn crosscheck(
    core: &Core,
    results: &[CheckResult],
    max_size: usize,
    options: &Options<'_>,
    budget: &Budget,
) -> Crosscheck {
    let system = &core.system;
    let max_states = options.max_states.unwrap_or(CROSSCHECK_STATES);
    let plan = Plan { max_size, max_states, threads: options.threads };
    let errors = results.iter().filter_map(|result| match Evidence::of(result)? {
        Evidence::Safety(verdict) => Some(verdict.error.clone()),
        Evidence::Liveness(_) => None,
    });
    let errors: Vec<_> = errors.collect();
    let validation = validate(system, budget, |validator| validator.system(system, &errors));
    budget.progress.enter(Phase::Exploring);
    let seen = sweep(system, &errors, &plan, budget);
    let complete: Vec<&SizeTotal> = seen.sizes.iter().filter(|total| total.is_complete).collect();
    let by_size = |verdict: &dyn Fn(&SizeTotal) -> Verdict| {
        complete.iter().map(|total| (total.instances > 0).then(|| verdict(total))).collect()
    };
    let mut incomplete = limit(seen.end, max_states);
    let mut comparisons = Vec::new();
    let mut position = 0;
    for result in results {
        let (outcome, by_size) = match Evidence::of(result) {
            Some(Evidence::Safety(verdict)) => {
                let outcome = compare(system, verdict, &seen, position, &plan, budget);
                let by_size = by_size(&|total| match total.reached.get(position) {
                    Some(Reach::Unreached) => Verdict::Proved,
                    Some(Reach::Reached) => Verdict::Violated,
                    Some(Reach::Undecided) | None => Verdict::Unknown,
                });
                position += 1;
                (outcome.map(|seen| describe(system, result, seen)), by_size)
            }
            Some(Evidence::Liveness(verdict)) => {
                let outcome = compare_liveness(system, verdict, &plan, budget);
                if outcome.as_ref().is_ok_and(|seen| seen.smallest.is_none() && seen.holds_up_to < max_size) {
                    incomplete.get_or_insert(stop_or_state_limit(budget, max_states));
                }
                let by_size = by_size(&|total| match outcome {
                    Ok(seen) if total.size <= seen.holds_up_to => Verdict::Proved,
                    Ok(Seen { smallest: Some((size, _)), .. }) if total.size == size => Verdict::Violated,
                    _ => Verdict::Unknown,
                });
                (outcome.map(|seen| describe(system, result, seen)), by_size)
            }
            None => {
                let text = format!("`{}` has no result for all sizes to compare", result.property.name);
                incomplete.get_or_insert(Unknown::new(Reason::Unsupported, text));
                (Ok("not compared".to_owned()), by_size(&|_| Verdict::Unknown))
            }
        };
        comparisons.push(Comparison {
            property: result.property.name.clone(),
            verdict: result.verdict(),
            by_size,
            agrees: outcome.is_ok(),
            text: outcome.unwrap_or_else(|contradiction| contradiction.message),
        });
    }
    let count = |total: &&SizeTotal| SizeCount {
        size: total.size,
        instances: total.instances.to_string(),
        states: Some(total.states.to_string()),
    };
    Crosscheck { sizes: complete.iter().map(count).collect(), comparisons, validation, incomplete }
}

/// Describes a result that is consistent with exploration.
pub(in crate::language) fn describe(system: &System, result: &CheckResult, seen: Seen) -> String {
    let (verdict, violation) = match (&result.scope.extent, result.trace()) {
        (Extent::Instance { size, components, .. }, Some(trace)) => {
            (format!("violated with {components}"), Some((*size, trace.steps.len())))
        }
        _ => (result.verdict().name().to_owned(), None),
    };
    let steps = |count: usize| plural(count, "step");
    match (violation, seen.smallest) {
        (Some((size, length)), Some((smallest, _))) if smallest == size => {
            format!("{verdict} in {}, as exploration confirms", steps(length))
        }
        (Some((size, _)), Some((smallest, _))) if smallest < size => {
            format!(
                "{verdict}, and exploration finds a counterexample with {}",
                sizes::of_total(system, smallest)
            )
        }
        (None, Some((size, length))) => format!(
            "{verdict}, but exploration finds a counterexample with {} in {}",
            sizes::of_total(system, size),
            steps(length)
        ),
        _ if seen.holds_up_to == 0 => format!("{verdict}, and no size was explored completely"),
        _ => format!(
            "{verdict}, and exploration finds no counterexample with {}",
            sizes::up_to(system, seen.holds_up_to)
        ),
    }
}
