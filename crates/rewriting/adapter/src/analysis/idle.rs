//! Finds the parts of a model that no run uses: actions, local states and components.
//!
//! No search up to three nodes may have seen `elect` fire. That alone means little, since it may need five. So
//! [`actions`] takes a few random runs. It lists `elect` only if they miss it too, and the provers show with little work
//! that its guard is unreachable for all sizes.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_protocol::model::{Action, ActionId, Protocol};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::random::swarm::Swarm;
use paramcheck_rewriting_strategy::task::Task;
use paramcheck_rewriting_strategy::{Tuning, Vacuous};
use paramcheck_rewriting_unfolding::net::ComponentId;

use crate::further::conditions::{are_unreachable, is_occupied, may_be_enabled};
use crate::model::RewritingModel;

/// The work for the proofs that actions or states never occur.
const ACTION_WORK: u64 = 1_500;

/// The work of the random runs that look for the other actions, in budget checks, and their least number.
const RUN_WORK: u64 = 400;
const MIN_RUNS: u64 = 4;

/// The maximum number of local states that get such a proof of their own.
const MAX_PROOFS: usize = 16;

/// The local states that no component has entered in small instances.
#[derive(Default)]
pub(crate) struct IdleStates {
    /// Those that are proved to be unreachable for all sizes.
    pub(crate) unreachable: Vec<(TypeId, StateId)>,
    /// The others.
    pub(crate) unseen: Vec<(TypeId, StateId)>,
}

/// Tries to prove that the states that are `vacuous` in small instances are never entered.
pub(crate) fn states(model: &RewritingModel, vacuous: &Vacuous, budget: &Budget) -> IdleStates {
    let mut tuning = Tuning { sweep_states: Some(0), ..Tuning::default() };
    tuning.invariants.stages.insert(0, vec![InvariantKind::SIPHON]);
    let is_unreachable = |states: &[_]| {
        are_unreachable(model, vec![is_occupied(states)], &tuning, &budget.with_work(ACTION_WORK)) == [true]
    };

    // Usually all or none can be proved, and one proof is cheaper than several.
    let are_all_proved = vacuous.states.len() > 1 && is_unreachable(&vacuous.states);
    let mut idle = IdleStates::default();
    for (position, &state) in vacuous.states.iter().enumerate() {
        if are_all_proved || position < MAX_PROOFS && is_unreachable(&[state]) {
            idle.unreachable.push(state);
        } else {
            idle.unseen.push(state);
        }
    }
    idle
}

/// Returns the actions that never fire, given those that were `enabled`. If instances are selected, all their states
/// must have been visited.
pub(crate) fn actions<'m>(
    model: &'m RewritingModel,
    enabled: &BTreeSet<ActionId>,
    budget: &Budget,
) -> Vec<&'m Action> {
    // Such actions are common in imported files. But they matter if numbers are approximated, or if no step is possible.
    let is_expected = model.dialect.is_imported && !model.protocol.numbers.are_approximated();
    // The trivial expansion has the remarks on vacuity instead.
    if model.trivial.is_some() || is_expected && !enabled.is_empty() {
        return Vec::new();
    }

    let mut enabled = enabled.clone();
    if model.selected.is_none() {
        add_actions_of_runs(model, &mut enabled, budget);
    }

    let mut idle = unseen(&model.protocol, &enabled);
    if is_expected && let Some(first) = idle.first().copied() {
        idle.retain(|action| action.span == first.span && action.name == first.name);
    }
    if model.selected.is_none() {
        let tuning = Tuning { sweep_states: Some(0), ..Tuning::default() };
        let conditions = idle.iter().copied().map(may_be_enabled).collect();
        let proved = are_unreachable(model, conditions, &tuning, &budget.with_work(ACTION_WORK));
        let open = idle.iter().zip_eq(proved).filter(|(_, is_proved)| !is_proved);
        let open = open.map(|(action, _)| (action.span, &action.name)).collect_vec();
        idle.retain(|action| !open.contains(&(action.span, &action.name)));
    }
    idle.dedup_by_key(|action| (action.span, action.name.clone()));
    idle
}

/// Lists the actions that are not among the `enabled` ones.
fn unseen<'p>(protocol: &'p Protocol, enabled: &BTreeSet<ActionId>) -> Vec<&'p Action> {
    let mut unseen = Vec::new();
    for (id, action) in protocol.actions.enumerate() {
        if !protocol.cases(id).any(|case| enabled.contains(&case)) && !action.is_switched_off() {
            unseen.push(action);
        }
    }
    unseen
}

/// Takes a few random runs, until every action is `enabled`. That is far cheaper than a proof that is bound to fail.
fn add_actions_of_runs(model: &RewritingModel, enabled: &mut BTreeSet<ActionId>, budget: &Budget) {
    let is_complete = |enabled: &BTreeSet<ActionId>| unseen(&model.protocol, enabled).is_empty();
    if is_complete(enabled) {
        return;
    }

    let Some(mut swarm) = Swarm::brief(model.subject()) else { return };
    let budget = &budget.with_work(RUN_WORK);
    while !is_complete(enabled) && !swarm.has_enough_runs() && budget.check().is_ok() {
        if let Some(trial) = budget.bounded(RUN_WORK / MIN_RUNS, |budget| swarm.run(&[], None, budget)) {
            enabled.extend(trial.actions);
        }
    }
}

/// The sign that an instance may be unintended, because some of its components can never move.
pub(crate) enum IdleComponents {
    /// The instance has no transitions.
    All,
    /// No transition involves the components with these names.
    Some(Vec<String>),
}

/// Examines the instance of a counterexample, if `task` is a safety property of the trivial expansion.
pub(crate) fn components(
    model: &RewritingModel,
    task: &Task<'_>,
    tree: &RewritingTree,
    budget: &Budget,
) -> Option<IdleComponents> {
    let Goal::Safety(violation) = task.goal else { return None };
    model.subject().net_error(task.property, violation)?;
    let net = &model.shown_instance(tree, budget).ok()?.net;
    if net.transitions().is_empty() && net.roles().is_empty() {
        return Some(IdleComponents::All);
    }

    let members: BTreeSet<_> =
        net.roles().iter().flat_map(|roles| &roles.members).map(|member| member.component).collect();
    let is_idle = |&id: &ComponentId| net.transitions_of(id).is_empty() && !members.contains(&id);
    let names =
        net.components().indices().filter(is_idle).map(|id| net.components()[id].name.clone()).collect_vec();
    (!names.is_empty()).then_some(IdleComponents::Some(names))
}
