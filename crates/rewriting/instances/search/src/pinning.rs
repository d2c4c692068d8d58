//! Chooses the parameters that a check for all sizes [pins](Pinned), and decides whether a search still covers all runs.
//!
//! A parameter is *unread* if only the assumptions mention it. Two states that differ only in unread parameters have the
//! same steps, and satisfy the same conditions. So one allowed choice of their values stands for all. But the assumptions
//! may tie them to the sizes and to the other parameters, so each allowed combination of those needs such a choice.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt};
use paramcheck_rewriting_protocol::model::{Expr, Parameters, Pinned, VariableId};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_rules::linear::project;
use paramcheck_rewriting_unfolding::enumerate::smallest_tree;
use paramcheck_rewriting_unfolding::unfold::unfold;
use rustc_hash::FxHashSet;

use super::sizes::largest_size;
use crate::subject::Subject;

/// Returns the parameters that remain to be pinned, if there are any. If a search of all instances could be a proof, it
/// prefers a choice that loses no run.
pub fn choose(subject: Subject<'_>, budget: &Budget) -> Option<Pinned> {
    let parameters = &subject.protocol.parameters;
    if parameters.variables.is_empty() || parameters.pinned != Pinned::None {
        return None;
    }

    let system = subject.architecture();
    if largest_size(system).is_none() {
        return Some(Pinned::Large);
    }
    let Some(tree) = smallest_tree(system) else {
        return Some(Pinned::Large);
    };
    let net = unfold(system, &tree);
    let is_too_large =
        |subject: Subject<'_>| matches!(subject.represented(&net, None, budget), Err(NotBuilt::TooLarge(_)));
    if !is_too_large(subject) {
        return None;
    }

    let unread = Pinned::Unread(unread_parameters(subject));
    let protocol = &subject.protocol.with_pinned(unread.clone());
    Some(if is_too_large(Subject { protocol, ..subject }) { Pinned::Large } else { unread })
}

/// Whether the instances that `subject` builds have all runs, up to the values of unread parameters.
pub fn keeps_all_runs(subject: Subject<'_>) -> bool {
    match &subject.protocol.parameters.pinned {
        Pinned::None => true,
        // A translation may have added a property since the choice.
        Pinned::Unread(pinned) => pinned.is_subset(&unread_parameters(subject)),
        Pinned::Large | Pinned::All => false,
    }
}

/// Passes on an instance, unless the values of its [unread](Pinned::Unread) parameters exclude some values of the others.
pub(crate) fn checked(instance: Instance<'_>) -> Result<Instance<'_>, NotBuilt> {
    if matches!(instance.protocol.parameters.pinned, Pinned::Unread(_)) && !covers_other_parameters(&instance)
    {
        return Err(NotBuilt::TooLarge("values of its parameters"));
    }
    Ok(instance)
}

/// Returns the parameters that no step, no `init` or `final when` condition, and no property reads.
fn unread_parameters(subject: Subject<'_>) -> BTreeSet<VariableId> {
    let protocol = subject.protocol;
    let mut unread = BTreeSet::from_iter(protocol.parameters.variables.iter().copied());
    let mut note = |part: &Expr| {
        if let Some(variable) = part.kind.variable() {
            unread.remove(&variable);
        }
    };

    for body in protocol.bodies() {
        body.visit(&mut note);
    }
    for condition in protocol.initial[protocol.parameters.conditions..].iter().chain(&protocol.termination) {
        condition.visit(&mut note);
    }
    for condition in subject.goals.iter().flat_map(Goal::conditions) {
        condition.visit(&mut note);
    }
    unread
}

/// Whether an instance starts with each allowed combination of the parameters that are not pinned. The test is sound but
/// incomplete.
fn covers_other_parameters(instance: &Instance<'_>) -> bool {
    let Parameters { variables, assumptions, .. } = &instance.protocol.parameters;
    let pinned = variables.iter().positions(|id| instance.pinned.contains_key(id)).collect_vec();

    // Every allowed combination satisfies these consequences, in which no pinned parameter occurs.
    let Some(consequences) = project(assumptions.clone(), pinned.iter().copied()) else { return false };

    let mut covered = FxHashSet::default();
    for mut values in instance.parameter_values() {
        for &position in &pinned {
            values[position] = 0;
        }
        covered.insert(values);
    }

    let mut ranges = Vec::new();
    for &id in variables {
        if instance.pinned.contains_key(&id) {
            ranges.push(vec![0]);
        } else {
            ranges.push(instance.values(instance.variable_type(id)).collect());
        }
    }
    for values in ranges.into_iter().multi_cartesian_product() {
        let unknowns = instance.unknowns(&values);
        let is_excluded = consequences.iter().any(|row| row.value(&unknowns).is_some_and(|value| value < 0));
        if !is_excluded && !covered.contains(&values) {
            return false;
        }
    }
    true
}
