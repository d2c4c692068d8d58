//! The result for a counterexample: its trace, and the remarks on it.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, Decided, Detail, Property};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_search::encoded::{Finder, Run, Violated};
use paramcheck_rewriting_search::fairness::{granted, level, strongest};
use paramcheck_rewriting_strategy::remarks::{self, MoreFairness};
use paramcheck_rewriting_strategy::task::Task;
use paramcheck_rewriting_strategy::views::Problem;
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};

use super::fairness;
use super::temporal::{Refuted, refuted};
use crate::model::{RewritingModel, sizes, words};
use crate::semantics::Reference;

/// Converts a counterexample that has been rechecked to the result for a property.
pub(crate) fn result(
    model: &RewritingModel,
    property: &Property,
    goal: &Goal,
    Violated { net, representation, run, finder }: Violated,
    budget: &Budget,
) -> Result<Refuted, Bug> {
    // The search has laid out this instance before, and a counterexample must not be lost.
    let instance =
        || model.subject().represented(&net, Some(representation), &Budget::unlimited()).map_err(Bug::new);
    let Refuted { mut result, blames_declaration } = match (run, goal) {
        (Run::Lasso(lasso), Goal::Temporal(temporal)) => {
            let refuted = refuted(model, property, temporal, &instance()?, lasso, budget)?;

            // No search claims that a lasso is a shortest one.
            if finder != Finder::RandomWalk {
                return Ok(refuted);
            }
            refuted
        }
        (Run::Steps(steps), Goal::Safety(violation)) => {
            let instance = &instance()?;
            let result = Reference::new(model, Interpreter::new(instance, &budget.for_evidence()))
                .violated(property, violation, steps)?;
            Refuted { result, blames_declaration: false }
        }
        _ => unreachable!("the run fits the kind of the property"),
    };

    let remark = match finder {
        Finder::BreadthFirst => None,
        Finder::SingleInstance => Some("a smaller instance may violate the property too"),
        Finder::Heuristic => Some("a shorter counterexample may exist"),
        Finder::RandomWalk => Some("a random walk found this counterexample, so there may be a smaller one"),
    };
    if result.trace().is_some() {
        result.remarks.extend(remark.map(str::to_owned));
    }
    Ok(Refuted { result, blames_declaration })
}

/// Like [`result`], with remarks on an instance that the user has not chosen, and on fairness.
pub(crate) fn for_all_sizes(
    model: &RewritingModel,
    problem: &Problem<'_>,
    task: &Task<'_>,
    violated: Violated,
    budget: &Budget,
) -> Decided {
    let system = &model.core.system;
    let tree = violated.net.tree().clone();
    let on_net = net_remark(model, task, &violated, &budget.for_evidence());

    let Refuted { mut result, blames_declaration } =
        result(model, task.property, task.goal, violated, budget)?;
    result.remarks.splice(..0, on_net);
    if !fairness::matters(task.goal) {
        return Ok(result);
    }

    match remarks::more_fairness(problem, task, &tree, budget) {
        Some(MoreFairness::MayHelp(strength)) => result.remarks.push(format!(
            "stronger fairness may help: the property holds in this instance with `--fairness {}`",
            level(strength).name()
        )),
        // `--fairness` affects neither `unfair` steps nor `each`, so this remark would then mislead.
        Some(MoreFairness::DoesNotHelp(tree)) if !blames_declaration => result.remarks.push(format!(
            "fairness does not help: the property fails with {}, even under `--fairness strong`",
            sizes::of_tree(system, &tree)
        )),
        _ => {}
    }

    let mut levels = task.refuted_levels.clone();
    levels.insert(strongest(&granted(model.core.settings.fairness, &model.protocol.fairness)), tree);
    result.details.extend(
        fairness::refuted_levels(system, &levels).map(|detail| Detail { is_verbose: true, ..detail }),
    );
    result.details.extend(fairness::declared(model));
    Ok(result)
}

/// The remark on the instance of a counterexample to a safety property of the trivial expansion.
fn net_remark(
    model: &RewritingModel,
    task: &Task<'_>,
    violated: &Violated,
    budget: &Budget,
) -> Option<String> {
    let Goal::Safety(violation) = task.goal else { return None };
    model.subject().net_error(task.property, violation)?;
    idle_components(&model.shown_instance(violated.net.tree(), budget).ok()?.net)
}

/// The remark that an instance may be unintended, because some of its components can never move.
fn idle_components(net: &Net) -> Option<String> {
    if net.transitions().is_empty() && net.roles().is_empty() {
        return Some("this instance has no transitions; the rules may allow it by mistake".to_owned());
    }
    let members: BTreeSet<_> =
        net.roles().iter().flat_map(|roles| &roles.members).map(|member| member.component).collect();
    let is_idle = |&id: &ComponentId| net.transitions_of(id).is_empty() && !members.contains(&id);
    let idle = net.components().indices().filter(is_idle).map(|id| &net.components()[id].name).collect_vec();
    let names = (!idle.is_empty()).then(|| words::listed(&idle))?;
    Some(format!("no transition involves {names}; the rules may allow this instance by mistake"))
}
