//! Whether a lasso is a fair run that violates a live property, by the plain semantics.
//!
//! The lasso is of doubtful origin. Nothing of the search is used: no graph, no packed markings.

use std::borrow::Cow;

use itertools::Itertools;
use rustc_hash::FxHashSet;
use thiserror::Error;

use super::Lasso;
use crate::instance::net::{ComponentId, Marking, Net, NetTransition};
use crate::system::runs::{MAX_STEPS, strength};
use crate::system::trace::{ReplayError, replay};
use paramcheck_model::live::{Fairness, Liveness, Places, Strength};
use paramcheck_model::system::System;
use paramcheck_text::limits::{Budget, Stop};

/// Why a lasso is not accepted. Steps count from 1; transitions are given by name.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Rejection {
    /// Its steps are none of the net.
    #[error(transparent)]
    Steps(#[from] ReplayError),
    /// Its loop is none.
    #[error("the cycle is empty or does not return to its first state")]
    OpenLoop,
    /// It has no loop, and the property is `terminates`.
    #[error("the run terminates, so it satisfies the property")]
    Ends,
    /// It has no loop, but must go on.
    #[error("the run cannot end here: `{0}` is enabled and is not declared unfair")]
    GoesOn(String),
    /// The loop is not weakly fair.
    #[error("the cycle is not fair: `{0}` is weakly fair and continuously enabled, but is never taken")]
    Weak(String),
    /// The loop is not strongly fair.
    #[error("the cycle is not fair: `{0}` is strongly fair and enabled before step {1}, but is never taken")]
    Strong(String, usize),
    /// A component is named where none belongs, or none that the property speaks of.
    #[error("the starving component does not match the property")]
    Component,
    /// The waiting does not begin where it is said to.
    #[error("the wait does not begin after step {0}")]
    NotWaiting(usize),
    /// What is waited for happens.
    #[error("the goal is reached after step {0}")]
    Served(usize),
    /// The goal of `possible` is not lost.
    #[error("the goal is still reachable from the last state")]
    StillPossible,
    /// Not decided: too many markings behind the end, or too many steps in one.
    #[error("there are too many states or steps to check")]
    StateLimit,
    /// Not decided: the budget ended.
    #[error("{0}")]
    Stopped(Stop),
}

impl Rejection {
    /// Whether a limit ended the check: the lasso may be right.
    pub fn is_undecided(&self) -> bool {
        matches!(self, Rejection::StateLimit | Rejection::Stopped(_))
    }
}

/// Checks that `lasso` is a run of `net`, an instance of `system`, that `fairness` allows and that violates `live`.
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
    let judge = Judge { system, net, fairness, lasso, budget };
    judge.waiting(live)?;
    match (live, *loop_from) {
        (Liveness::PossibleSome(goal) | Liveness::PossibleEach(goal), _) => {
            judge.lost(last, goal, max_states)
        }
        (_, Some(from)) => judge.fair_loop(from),
        (Liveness::Terminates, None) => Err(Rejection::Ends),
        (_, None) => match judge.steps(&last)?.find(|step| strength(net, fairness, step) != Strength::Unfair)
        {
            Some(step) => Err(Rejection::GoesOn(net.step_name(system, &step))),
            None => Ok(()),
        },
    }
}

struct Judge<'a> {
    system: &'a System,
    net: &'a Net,
    fairness: &'a Fairness,
    lasso: &'a Lasso,
    budget: &'a Budget,
}

impl Judge<'_> {
    /// Whether the lasso's component is in one of `places`; if it has none, whether somebody is.
    fn is_in(&self, marking: &Marking, places: &Places) -> bool {
        let is_there =
            |id: ComponentId| places.contains(&(self.net.components()[id].component_type, marking[id]));
        self.lasso.component.map_or_else(|| marking.enumerate().any(|(id, _)| is_there(id)), is_there)
    }

    fn steps(&self, marking: &Marking) -> Result<impl Iterator<Item = Cow<'_, NetTransition>>, Rejection> {
        self.budget.check().map_err(Rejection::Stopped)?;
        (self.net.step_count(marking) - self.net.enabled(marking).count() <= MAX_STEPS)
            .then(|| self.net.steps(marking))
            .ok_or(Rejection::StateLimit)
    }

    /// The waiting begins where the lasso says, and never ends.
    fn waiting(&self, live: &Liveness) -> Result<(), Rejection> {
        let Lasso { ref trace, loop_from, component, waits_from } = *self.lasso;
        let fits = match live {
            Liveness::Response { from: places, .. } | Liveness::PossibleEach(places) => component
                .and_then(|id| self.net.components().get(id))
                .is_some_and(|one| places.iter().any(|&(own, _)| own == one.component_type)),
            _ => component.is_none(),
        };
        if !fits {
            return Err(Rejection::Component);
        }
        let first = trace.markings.get(waits_from).ok_or(Rejection::NotWaiting(waits_from))?;
        let (begins, goal) = match live {
            Liveness::Terminates => (waits_from == 0, &Places::new()),
            Liveness::Response { from, to } => (self.is_in(first, from), to),
            Liveness::Recurs(goal) => (true, goal),
            Liveness::Eventually(goal) => (waits_from == 0, goal),
            Liveness::PossibleSome(goal) | Liveness::PossibleEach(goal) => {
                (waits_from == trace.steps.len(), goal)
            }
        };
        if !begins {
            return Err(Rejection::NotWaiting(waits_from));
        }
        // The whole loop comes again, also what of it lies before the waiting.
        let mut later = waits_from.min(loop_from.unwrap_or(waits_from))..trace.markings.len();
        later
            .find(|&step| self.is_in(&trace.markings[step], goal))
            .map_or(Ok(()), |step| Err(Rejection::Served(step)))
    }

    /// The loop is fair to every transition. Two with the same effect count as one: a run can alternate.
    fn fair_loop(&self, from: usize) -> Result<(), Rejection> {
        let effect = |step: &NetTransition| {
            step.moves.iter().map(|one| (one.component, one.from, one.to)).sorted().collect_vec()
        };
        let trace = &self.lasso.trace;
        let fired: FxHashSet<_> = trace.steps[from..].iter().map(effect).collect();
        let markings = &trace.markings[from..trace.steps.len()];
        for (position, marking) in markings.iter().enumerate() {
            for step in self.steps(marking)?.filter(|step| !fired.contains(&effect(step))) {
                let enables = |other: &Marking| step.moves.iter().all(|one| other[one.component] == one.from);
                let name = || self.net.step_name(self.system, &step);
                match strength(self.net, self.fairness, &step) {
                    Strength::Strong => return Err(Rejection::Strong(name(), from + position + 1)),
                    Strength::Weak if position == 0 && markings.iter().all(enables) => {
                        return Err(Rejection::Weak(name()));
                    }
                    Strength::Weak | Strength::Progress | Strength::Unfair => {}
                }
            }
        }
        Ok(())
    }

    /// No marking in `goal` is reached from `last`.
    fn lost(&self, last: Marking, goal: &Places, max_states: usize) -> Result<(), Rejection> {
        let mut seen = FxHashSet::from_iter([last.clone()]);
        let mut open = vec![last];
        while let Some(marking) = open.pop() {
            if self.is_in(&marking, goal) {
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
