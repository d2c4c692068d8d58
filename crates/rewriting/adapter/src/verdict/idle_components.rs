//! Withdraws a counterexample to `local_deadlock` whose stuck component may only be idle.
//!
//! A component counts as idle while it has its initial values, unless its `states` alone say so. But an idle server may remember its last
//! client, and then wait for an `unfair` request forever. That is no proof, and no bug either. So the verdict is `violated`
//! only if some counterexample is [beyond doubt](paramcheck_rewriting_protocol::local_deadlock::LocalDeadlock::without_doubts).

use paramcheck_base::index::Idx;
use paramcheck_driver::text::{self, Style};
use paramcheck_interface::{Advice, CheckResult, Detail, Failure, PropertyId, Reason, Unknown};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};

use super::Request;
use crate::further::{self, Answer, Finding, Methods};

/// Returns a `result` for the property `id`, or the one that replaces its doubtful counterexample.
pub(super) fn confirmed(
    request: Request<'_>,
    id: PropertyId,
    result: CheckResult,
) -> Result<CheckResult, Failure> {
    let Request { model, budget, .. } = request;
    let (property, goal) = model.get(id)?;
    let (Goal::Temporal(Temporal::LocalDeadlock(local)), Some(trace)) = (goal, result.trace()) else {
        return Ok(result);
    };
    let Some(certain) = local.without_doubts(&model.protocol) else { return Ok(result) };

    budget.progress.forget(&property.name);
    let mut weaker = model.clone();
    weaker.goals[id.index()] = Goal::Temporal(Temporal::LocalDeadlock(certain));
    let methods = Methods::Engine(request.engine, *request.options);
    let second = further::check(&weaker, &[id], methods, budget)?.remove(0);
    let elapsed = result.elapsed + second.elapsed;
    if let Finding { answer: Answer::Violated, result: Some(violated), .. } = second {
        model.subject().announce_violation(property, budget);
        return Ok(CheckResult { elapsed, warnings: result.warnings, ..violated });
    }

    let why =
        "not proved, because a component can stay without its initial values unless an `unfair` step fires";
    let mut unknown = model.result(property, goal, Unknown::new(Reason::Inconclusive, why).into());
    let steps = text::trace(trace, &Style::default(), 0);
    let shown = format!("{}, {}\n{}", text::claimed_scope(&result), text::length(trace), steps.trim_end());
    let value = serde_json::to_value(trace).unwrap_or_default();
    unknown.details.push(Detail::new("potential-counterexample", shown).with_value(value));

    let hint = "if it is only idle there, say so with `final when`, or make its program counter the only `states` of its type; \
                otherwise this wait is a bug";
    unknown.advice.push(Advice { text: hint.to_owned(), command: Vec::new() });
    Ok(CheckResult { elapsed, remarks: result.remarks, warnings: result.warnings, ..unknown })
}
