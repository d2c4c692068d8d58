//! Checks by the reference semantics that a lasso is a fair run that violates a liveness property.
//!
//! The lasso is untrusted. The check shares neither graphs nor packed markings with the search.

use std::borrow::Cow;

use itertools::Itertools;
use paramcheck_rewriting_instance::action::FairAction;
use paramcheck_rewriting_instance::net::{ComponentId, Marking, Net, NetTransition};
use paramcheck_rewriting_model::live::{Fairness, Liveness, Places, Strength};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::{Budget, Stop};
use rustc_hash::FxHashSet;
use thiserror::Error;

use super::Lasso;
use crate::nets::system::runs::MAX_STEPS;
use crate::nets::system::trace::{ReplayError, replay};

/// The reason why a lasso is rejected. Steps count from 1, and transitions are given by name.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Rejection {
    /// Its steps are not a firing sequence of the net.
    #[error(transparent)]
    Steps(#[from] ReplayError),
    /// Its cycle is empty or not closed.
    #[error("the cycle is empty or does not return to its first state")]
    OpenLoop,
    /// It has no cycle, and the property is `terminates`.
    #[error("the run terminates, so it satisfies the property")]
    Ends,
    /// It has no cycle, but the run must continue.
    #[error("the run cannot end here: `{0}` is enabled and is not declared unfair")]
    GoesOn(String),
    /// The cycle is not weakly fair.
    #[error("the cycle is not fair: `{0}` is weakly fair and continuously enabled, but is never taken")]
    Weak(String),
    /// The cycle is not strongly fair.
    #[error("the cycle is not fair: `{0}` is strongly fair and enabled before step {1}, but is never taken")]
    Strong(String, usize),
    /// The starving component is missing, superfluous, or of a type that the property does not cover.
    #[error("the starving component does not match the property")]
    Component,
    /// The wait does not begin at the claimed step.
    #[error("the wait does not begin after step {0}")]
    NotWaiting(usize),
    /// The goal is reached.
    #[error("the goal is reached after step {0}")]
    Served(usize),
    /// The goal of `possible` is still reachable.
    #[error("the goal is still reachable from the last state")]
    StillPossible,
    /// Undecided: too many markings are reachable from the end, or one has too many steps.
    #[error("there are too many states or steps to check")]
    StateLimit,
    /// Undecided: the budget is exhausted.
    #[error("{0}")]
    Stopped(Stop),
}

impl Rejection {
    /// Whether a limit ended the check, in which case the lasso may still be valid.
    pub fn is_undecided(&self) -> bool {
        matches!(self, Rejection::StateLimit | Rejection::Stopped(_))
    }
}

/// Checks that `lasso` is a run of `net` (an instance of `system`), respects `fairness`, and violates `live`.
/// For `possible`, up to `max_states` markings are explored from its end.
///
/// # Errors
/// The first thing that is wrong with it, or the limit that was reached.
pub fn check(
    system: &System,
    net: &Net,
    live: &Liveness,
    fairness: &Fairness,
    lasso: &Lasso,
    max_states: usize,
    budget: &Budget,
) -> Result<(), Rejection> {
    let last = replay(net, &lasso.trace)?;
    let Lasso { trace, loop_from, .. } = lasso;
    if loop_from.is_some_and(|from| from >= trace.steps.len() || trace.markings[from] != last) {
        return Err(Rejection::OpenLoop);
    }
    let checker = Checker { system, net, fairness, lasso, budget };
    checker.waiting(live)?;
    match (live, *loop_from) {
        (Liveness::PossibleSome(goal) | Liveness::PossibleEach(goal), _) => {
            checker.lost(last, goal, max_states)
        }
        (_, Some(from)) => checker.fair_loop(from),
        (Liveness::Terminates, None) => Err(Rejection::Ends),
        (_, None) => {
            match checker.steps(&last)?.find(|step| checker.action(step).strength != Strength::Unfair) {
                Some(step) => Err(Rejection::GoesOn(net.step_name(system, &step))),
                None => Ok(()),
            }
        }
    }
}

struct Checker<'a> {
    system: &'a System,
    net: &'a Net,
    fairness: &'a Fairness,
    lasso: &'a Lasso,
    budget: &'a Budget,
}

impl Checker<'_> {
    /// Whether `component` is in one of `places` or, if there is none, whether any component is.
    fn is_in(&self, component: Option<ComponentId>, marking: &Marking, places: &Places) -> bool {
        let is_there =
            |id: ComponentId| places.contains(&(self.net.components()[id].component_type, marking[id]));
        component.map_or_else(|| marking.enumerate().any(|(id, _)| is_there(id)), is_there)
    }

    fn steps(&self, marking: &Marking) -> Result<impl Iterator<Item = Cow<'_, NetTransition>>, Rejection> {
        self.budget.check().map_err(Rejection::Stopped)?;
        (self.net.step_count(marking) - self.net.enabled(marking).count() <= MAX_STEPS)
            .then(|| self.net.steps(marking))
            .ok_or(Rejection::StateLimit)
    }

    /// Checks that the wait begins at the claimed step and never ends.
    fn waiting(&self, live: &Liveness) -> Result<(), Rejection> {
        let Lasso { ref trace, loop_from, component, waits_from } = *self.lasso;
        let fits = match live {
            Liveness::Response { from: places, .. }
            | Liveness::ResponseBySome { from: places, .. }
            | Liveness::PossibleEach(places) => component
                .and_then(|id| self.net.components().get(id))
                .is_some_and(|component| places.iter().any(|&(own, _)| own == component.component_type)),
            _ => component.is_none(),
        };
        if !fits {
            return Err(Rejection::Component);
        }
        let first = trace.markings.get(waits_from).ok_or(Rejection::NotWaiting(waits_from))?;
        let (begins, goal) = match live {
            Liveness::Terminates => (waits_from == 0, &Places::new()),
            Liveness::Response { from, to } | Liveness::ResponseBySome { from, to } => {
                (self.is_in(component, first, from), to)
            }
            Liveness::Recurs(goal) => (true, goal),
            Liveness::Eventually(goal) => (waits_from == 0, goal),
            Liveness::PossibleSome(goal) | Liveness::PossibleEach(goal) => {
                (waits_from == trace.steps.len(), goal)
            }
        };
        if !begins {
            return Err(Rejection::NotWaiting(waits_from));
        }
        // The whole cycle repeats, including any part before the wait begins.
        let mut later = waits_from.min(loop_from.unwrap_or(waits_from))..trace.markings.len();
        let served = component.filter(|_| !matches!(live, Liveness::ResponseBySome { .. }));
        later
            .find(|&step| self.is_in(served, &trace.markings[step], goal))
            .map_or(Ok(()), |step| Err(Rejection::Served(step)))
    }

    fn action(&self, step: &NetTransition) -> FairAction {
        FairAction::of(self.system, self.net, self.fairness, step)
    }

    /// Checks that the cycle is fair to every action. Two steps with the same effect count as one, because a run can
    /// alternate between them.
    fn fair_loop(&self, from: usize) -> Result<(), Rejection> {
        let effect = |step: &NetTransition| {
            step.moves.iter().map(|own| (own.component, own.from, own.to)).sorted().collect_vec()
        };
        let trace = &self.lasso.trace;
        let mut fired = FxHashSet::default();
        let mut enabled = Vec::new();
        for (taken, marking) in trace.steps.iter().zip(&trace.markings).skip(from) {
            let steps = self.steps(marking)?.map(|step| (self.action(&step), step)).collect_vec();
            let taken = effect(taken);
            fired.extend(
                steps.iter().filter(|(_, step)| effect(step) == taken).map(|(action, _)| action.clone()),
            );
            enabled.push(steps.into_iter().unique_by(|(action, _)| action.clone()).collect_vec());
        }
        let counts = enabled.iter().flatten().map(|(action, _)| action).counts();
        for (position, steps) in enabled.iter().enumerate() {
            for (action, step) in steps.iter().filter(|(action, _)| !fired.contains(action)) {
                let name = || self.net.step_name(self.system, step);
                match action.strength {
                    Strength::Strong => return Err(Rejection::Strong(name(), from + position + 1)),
                    Strength::Weak if counts[action] == enabled.len() => return Err(Rejection::Weak(name())),
                    Strength::Weak | Strength::Progress | Strength::Unfair => {}
                }
            }
        }
        Ok(())
    }

    /// Checks that no marking in `goal` is reachable from `last`.
    fn lost(&self, last: Marking, goal: &Places, max_states: usize) -> Result<(), Rejection> {
        let mut seen = FxHashSet::from_iter([last.clone()]);
        let mut open = vec![last];
        while let Some(marking) = open.pop() {
            if self.is_in(self.lasso.component, &marking, goal) {
                return Err(Rejection::StillPossible);
            }
            if seen.len() > max_states {
                return Err(Rejection::StateLimit);
            }
            let next = self.steps(&marking)?.map(|step| step.after(&marking));
            open.extend(next.filter(|next| seen.insert(next.clone())));
        }
        Ok(())
    }
}
