//! Comparison of a protocol's results for all sizes with the exhaustive exploration of small instances.

use paramcheck_interface::Validation;
use paramcheck_interface::{
    CheckResult, Comparison, Crosscheck, Extent, Options, PropertyId, Reason, SizeCount, Unknown, Verdict,
};
use paramcheck_rewriting_variables::product::LiveProduct;
use paramcheck_rewriting_variables::validation::{Projected, Properties, Safety};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::Goal;
use super::ProtocolModel;
use super::check::Sweep;
use crate::language::instance::{CROSSCHECK_STATES, Selected, describe};
use crate::language::validation::validate;
use crate::verdict::live::granted;

/// The results of exploration for one property.
#[derive(Default)]
struct Row {
    by_size: Vec<Option<Verdict>>,
    seen: crate::verdict::crosscheck::Seen,
    /// A description of an internal error.
    bug: Option<String>,
}

/// Implements [`paramcheck_interface::Family::crosscheck`].
pub(super) fn crosscheck(
    model: &ProtocolModel,
    results: &[CheckResult],
    max_size: usize,
    options: &Options<'_>,
    budget: &Budget,
) -> Crosscheck {
    let sweep = Sweep { model, options: Options { reduction: Some("none"), ..*options }, prover: None };
    let id = |result: &CheckResult| model.properties.iter().position(|own| own.name == result.property.name);
    let mut rows: Vec<Row> = results.iter().map(|_| Row::default()).collect();
    let validation = validation(model, results, budget);
    let mut crosscheck = Crosscheck { validation, ..Crosscheck::default() };
    let max_states = options.max_states.unwrap_or(CROSSCHECK_STATES);
    let mut left = max_states;
    for size in 1..=max_size {
        let tasks = results.iter().filter_map(|result| sweep.task(PropertyId::new(id(result)?)).ok());
        let mut tasks: Vec<_> = tasks.collect();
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
        let instances = totals.instances.to_string();
        let states = Some(totals.states.to_string());
        crosscheck.sizes.push(SizeCount { size, instances, states });
        for (row, task) in rows.iter_mut().zip(tasks) {
            let verdict = match (task.result, task.limit) {
                (Some(Ok(result)), _) => {
                    row.seen.smallest =
                        row.seen.smallest.or(result.trace().map(|trace| (size, trace.steps.len())));
                    Verdict::Violated
                }
                (Some(Err(bug)), _) => {
                    row.bug = Some(bug.message);
                    Verdict::Unknown
                }
                (None, Some(_)) => Verdict::Unknown,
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

/// Validates the translations on which the properties of `results` can be proved.
fn validation(model: &ProtocolModel, results: &[CheckResult], budget: &Budget) -> Option<Validation> {
    let fairness = &granted(model.core.settings.fairness, &model.protocol.fairness);
    let mut properties = Properties { safety: Vec::new(), liveness: Vec::new(), fairness };
    for (property, goal) in model.properties.iter().zip(&model.goals) {
        let name = property.name.as_str();
        match goal {
            _ if results.iter().all(|result| result.property.name != name) => {}
            Goal::Safety(violation) => {
                properties.safety.push(Safety::new(&model.protocol, name, violation.goal(), budget))
            }
            Goal::Temporal(temporal) => {
                if let Some(goal) = temporal.goal()
                    && let Ok(product) = LiveProduct::new(&model.protocol, goal, budget)
                {
                    properties.liveness.push(Projected { name, goal, product });
                }
            }
        }
    }
    validate(&model.core.system, budget, |validator| validator.protocol(&model.protocol, &properties))
}

fn compare(model: &ProtocolModel, result: &CheckResult, Row { by_size, seen, bug }: Row) -> Comparison {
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
