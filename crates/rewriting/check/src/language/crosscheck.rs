//! Comparison of results for all sizes with the exhaustive exploration of small instances.

use paramcheck_driver::text::plural;
use paramcheck_interface::{
    CheckResult, Comparison, Crosscheck, Extent, Options, Reason, SizeCount, Unknown, Validation, Verdict,
};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_variables::product::LiveProduct;
use paramcheck_rewriting_variables::validation::{Monitored, Projected, Properties, Safety};
use paramcheck_text::limits::Budget;

use super::instance::Selected;
use super::model::RewritingModel;
use super::properties::{Goal, net_error};
use super::sizes;
use super::sweep::{Sweep, Task};
use super::validation::validate;
use crate::verdict::live::granted;

/// The default limit on the total number of states of all instances.
const CROSSCHECK_STATES: usize = 1_000_000;

/// The summary of a [`Row`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Seen {
    /// Every instance with up to this number of components has the property.
    holds_up_to: usize,
    /// The number of components and the number of steps of the smallest counterexample.
    smallest: Option<(usize, usize)>,
}

/// The results of exploration for one property.
#[derive(Default)]
struct Row {
    by_size: Vec<Option<Verdict>>,
    seen: Seen,
    /// A description of an internal error.
    bug: Option<String>,
}

/// Implements [`paramcheck_interface::Family::crosscheck`].
pub(super) fn crosscheck(
    model: &RewritingModel,
    results: &[CheckResult],
    max_size: usize,
    options: &Options<'_>,
    budget: &Budget,
) -> Crosscheck {
    let sweep = Sweep { model, options: Options { reduction: Some("none"), ..*options }, prover: None };
    let mut rows: Vec<Row> = results.iter().map(|_| Row::default()).collect();
    let validation = validation(model, results, budget);
    let mut crosscheck = Crosscheck { validation, ..Crosscheck::default() };
    let max_states = options.max_states.unwrap_or(CROSSCHECK_STATES);
    let mut left = max_states;
    for size in 1..=max_size {
        let mut tasks: Vec<_> = results.iter().map(|result| task(model, result)).collect();
        let totals = match sweep.count(&Selected::Sizes(size..=size), left, &mut tasks, budget) {
            Ok(totals) => totals,
            Err(failure) => {
                crosscheck.incomplete = Some(Unknown::new(Reason::RuntimeError, failure.to_string()));
                break;
            }
        };
        if let Some(limit) = totals.incomplete {
            crosscheck.incomplete = Some(if limit.reason == Reason::StateLimit {
                Unknown::state_limit(max_states)
            } else {
                limit
            });
            break;
        }
        left = left.saturating_sub(totals.states);
        let instances = (totals.instances - totals.excluded).to_string();
        let states = Some(totals.states.to_string());
        crosscheck.sizes.push(SizeCount { size, instances, states });
        for (row, task) in rows.iter_mut().zip(tasks) {
            let verdict = match (task.result, task.limit) {
                (Some(Ok(result)), _) => {
                    row.seen.smallest =
                        row.seen.smallest.or(result.trace().map(|trace| (size, trace.steps.len())));
                    result.verdict()
                }
                (Some(Err(bug)), _) => {
                    row.bug = Some(bug.message);
                    Verdict::Unknown
                }
                (None, Some((limit, _))) => {
                    crosscheck.incomplete.get_or_insert(match limit.reason {
                        Reason::StateLimit => Unknown::state_limit(max_states),
                        Reason::Unsupported => Unknown::new(
                            limit.reason,
                            format!("`{}` has no result for all sizes to compare", task.property.name),
                        ),
                        _ => limit,
                    });
                    Verdict::Unknown
                }
                (None, None) if totals.has_fault && matches!(task.goal, Goal::Temporal(_)) => {
                    Verdict::Unknown
                }
                (None, None) => Verdict::Proved,
            };
            row.seen.holds_up_to +=
                usize::from(verdict == Verdict::Proved && row.seen.holds_up_to + 1 == size);
            row.by_size.push(totals.has_initial_state.then_some(verdict));
        }
    }
    crosscheck.comparisons =
        results.iter().zip(rows).map(|(result, row)| compare(model, result, row)).collect();
    crosscheck
}

/// Returns the task that tests a result. A proof is tested under the fairness that it claims to suffice.
fn task<'a>(model: &'a RewritingModel, result: &CheckResult) -> Task<'a> {
    let Some(Ok((property, goal))) = model.find(&result.property.name).map(|id| model.get(id)) else {
        unreachable!("the result is one of this model")
    };
    let mut task = Task::new(property, goal);
    if result.verdict() == Verdict::Proved
        && let Goal::Temporal(temporal) = goal
    {
        let is_claimed =
            |assumption: &_| model.level_of(temporal, assumption) == result.scope.settings.fairness;
        task.assumptions.extend(model.assumptions(temporal).into_iter().find(is_claimed));
    }
    task
}

/// Validates the translations on which the properties of `results` can be proved.
fn validation(model: &RewritingModel, results: &[CheckResult], budget: &Budget) -> Option<Validation> {
    let fairness = &granted(model.core.settings.fairness, &model.protocol.fairness);
    let mut properties =
        Properties { safety: Vec::new(), liveness: Vec::new(), monitored: Vec::new(), fairness };
    let mut errors = Vec::new();
    for (property, goal) in model.properties.iter().zip(&model.goals) {
        let name = property.name.as_str();
        match goal {
            _ if results.iter().all(|result| result.property.name != name) => {}
            Goal::Safety(violation) if model.plain.is_some() => errors.push(net_error(property, violation)),
            Goal::Temporal(_) if model.plain.is_some() => {}
            Goal::Marking(_) => {}
            Goal::Safety(violation) => {
                properties.safety.push(Safety::new(&model.protocol, name, violation.goal(), budget))
            }
            Goal::Temporal(temporal) => {
                let Some(goal) = temporal.goal() else { continue };
                properties.monitored.extend(Monitored::new(&model.protocol, name, goal));
                if let Ok(product) = LiveProduct::new(&model.protocol, goal, budget) {
                    properties.liveness.push(Projected { name, goal, product });
                }
            }
        }
    }
    validate(&model.core.system, budget, |validator| match model.plain {
        Some(_) => validator.system(&model.core.system, &errors),
        None => validator.protocol(&model.protocol, &properties),
    })
}

fn compare(model: &RewritingModel, result: &CheckResult, Row { by_size, seen, bug }: Row) -> Comparison {
    let contradicts = match (result.verdict(), &result.scope.extent) {
        (Verdict::Proved, _) => seen.smallest.is_some(),
        (Verdict::Violated, Extent::Instance { size, .. }) => {
            by_size.get(size - 1) == Some(&Some(Verdict::Proved))
        }
        _ => false,
    };
    let agrees = !contradicts && bug.is_none();
    let property = result.property.name.clone();
    let text = bug.unwrap_or_else(|| describe(&model.core.system, result, seen));
    Comparison { property, verdict: result.verdict(), by_size, agrees, text }
}

/// Describes a result that is consistent with exploration.
fn describe(system: &System, result: &CheckResult, seen: Seen) -> String {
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
