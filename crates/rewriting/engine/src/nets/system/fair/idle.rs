//! The reasons why the cycle of a counterexample is fair although a component waits throughout.

use itertools::Itertools;
use paramcheck_rewriting_instance::action::FairAction;
use paramcheck_rewriting_instance::net::{ComponentId, Marking, Net, NetTransition};
use paramcheck_rewriting_model::live::{Fairness, Strength};
use paramcheck_rewriting_model::system::System;
use rustc_hash::{FxHashMap, FxHashSet};

use super::Lasso;

/// The maximum number of choices of quantified interactions that are examined.
const MAX_CHOICES: usize = 4_096;

/// An action that the waiting component is ready for, and that the cycle never takes.
#[derive(Clone, Debug)]
pub struct Idle {
    /// One of its steps.
    pub step: NetTransition,
    /// Its fairness.
    pub strength: Strength,
    /// Whether some state of the cycle enables it.
    pub is_ever_enabled: bool,
    /// A marking of the cycle that disables it, by its position in the trace, and a participant of `step` that is not
    /// ready there. It is absent if the action is always enabled.
    pub blocked: Option<(usize, ComponentId)>,
}

/// The reasons why a cycle is fair.
#[derive(Clone, Debug, Default)]
pub struct CycleAnalysis {
    /// The idle actions, in the order of the net.
    pub idle: Vec<Idle>,
    /// Whether every state of the cycle enables one of the weakly fair idle actions, so that their union would fire.
    pub would_unite: bool,
    /// An enabled step that leads a component out of the cycle. Its action fires, but only with other choices.
    pub omitted: Option<NetTransition>,
}

/// Explains the cycle of `lasso`. The result is empty if there is no cycle, or if the net has too many choices.
pub fn analyze_cycle(system: &System, net: &Net, fairness: &Fairness, lasso: &Lasso) -> CycleAnalysis {
    let (Some(from), Ok(expanded)) = (lasso.loop_from, net.expanded(MAX_CHOICES)) else {
        return CycleAnalysis::default();
    };
    let cycle = &lasso.trace.markings[from..lasso.trace.steps.len()];
    let action = |step: &NetTransition| FairAction::of(system, net, fairness, step);
    let fired: FxHashSet<_> = lasso.trace.steps[from..].iter().map(action).collect();
    let visited: FxHashSet<_> =
        cycle.iter().flat_map(|marking| marking.enumerate().map(|(id, state)| (id, *state))).collect();
    let missing = |step: &NetTransition, marking: &Marking| {
        step.moves
            .iter()
            .filter(|own| marking[own.component] != own.from)
            .map(|own| own.component)
            .collect_vec()
    };
    // A step matters if the waiting component is ready for it and would leave the states that it repeats.
    let matters = |step: &NetTransition| {
        let mut own =
            step.moves.iter().filter(|own| lasso.component.is_none_or(|waiting| waiting == own.component));
        own.any(|own| {
            visited.contains(&(own.component, own.from)) && !visited.contains(&(own.component, own.to))
        })
    };
    let all = expanded.transitions().iter().map(|step| (action(step), step)).collect_vec();
    let steps: FxHashMap<_, Vec<_>> =
        all.iter().map(|(action, step)| (action, *step)).into_group_map().into_iter().collect();
    let enables = |marking: &Marking, action: &FairAction| {
        steps[action].iter().any(|step| missing(step, marking).is_empty())
    };
    let relevant =
        || all.iter().filter(|(action, step)| action.strength != Strength::Unfair && matters(step));
    let idle =
        relevant().map(|(action, _)| action).filter(|action| !fired.contains(action)).unique().collect_vec();
    let describe = |action: &&FairAction| {
        let candidates = || steps[*action].iter().copied().filter(|step| matters(step));
        let disabling = (from..).zip(cycle).filter(|(_, marking)| !enables(marking, action));
        let nearest = disabling
            .flat_map(|(at, marking)| candidates().map(move |step| (at, step, missing(step, marking))));
        let nearest = nearest.min_by_key(|(_, _, missing)| {
            (missing.iter().any(|id| Some(*id) == lasso.component), missing.len())
        });
        Some(Idle {
            step: nearest.as_ref().map(|(_, step, _)| *step).or(candidates().next())?.clone(),
            strength: action.strength,
            is_ever_enabled: cycle.iter().any(|marking| enables(marking, action)),
            blocked: nearest.map(|(at, _, missing)| (at, missing[0])),
        })
    };
    let weak = || idle.iter().filter(|action| action.strength == Strength::Weak);
    let is_omitted = |(action, step): &&(FairAction, &NetTransition)| {
        action.strength >= Strength::Weak
            && fired.contains(action)
            && cycle.iter().any(|marking| missing(step, marking).is_empty())
    };
    CycleAnalysis {
        idle: idle.iter().filter_map(describe).collect(),
        would_unite: lasso.component.is_some()
            && cycle.iter().all(|marking| weak().any(|action| enables(marking, action))),
        omitted: relevant().find(is_omitted).map(|(_, step)| (*step).clone()),
    }
}
