//! Further checks of whether a condition is unreachable, and the conditions that they are usually about.

use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Inclusion, Kind, Property};
use paramcheck_rewriting_protocol::model::{Action, Expr, ExprKind, build};
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::error::{Count, ErrorFormula};
use paramcheck_rewriting_strategy::Tuning;

use super::{Answer, Methods, check};
use crate::model::RewritingModel;

/// Returns, for each condition, whether it is proved that no reachable state in the model's scope satisfies it.
pub(crate) fn are_unreachable(
    model: &RewritingModel,
    conditions: Vec<Expr>,
    tuning: &Tuning,
    budget: &Budget,
) -> Vec<bool> {
    if conditions.is_empty() {
        return Vec::new();
    }

    let mut model = model.clone();
    let mut ids = Vec::new();
    for condition in conditions {
        let property =
            Property::new(format!("condition {}", ids.len()), Kind::Error, "", Inclusion::OnRequest);
        ids.push(model.add(property, Goal::Safety(Violation::Condition(condition))));
    }

    let tuning = Tuning { has_conjectures: true, budget: budget.clone(), ..tuning.clone() };
    match check(&model, &ids, Methods::Bare(Box::new(tuning)), budget) {
        Ok(findings) => findings.iter().map(|finding| finding.answer == Answer::Holds).collect(),
        Err(_) => vec![false; ids.len()],
    }
}

/// Returns the condition that some component is in one of `states`.
pub(crate) fn is_occupied<'a>(states: impl IntoIterator<Item = &'a (TypeId, StateId)>) -> Expr {
    let weights = states.into_iter().map(|&(ty, state)| (ty, state, 1)).collect();
    let count = Count { weights, comparison: Comparison::AtLeast, bound: 1 };
    build::condition(ExprKind::Formula(ErrorFormula::Count(count)))
}

/// Returns a condition that holds wherever an action is enabled. It ignores the parameters of infinite types.
pub(crate) fn may_be_enabled(action: &Action) -> Expr {
    let (finite, ignored): (Vec<_>, Vec<_>) =
        action.parameters.iter().cloned().partition(|name| name.ty.sort().is_none());
    let is_ignored =
        |part: &Expr| matches!(part.kind, ExprKind::Local(id) if ignored.iter().any(|name| name.id == id));
    let kept = action.body.guard.conjuncts().into_iter().filter(|conjunct| !conjunct.contains(&is_ignored));
    build::exists(&finite, build::all(kept.cloned()))
}
