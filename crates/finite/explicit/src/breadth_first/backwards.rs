//! Trace reconstruction. States have no parent pointers, so traces are found by searching the levels
//! backward.

use super::exploration::{Exploration, Step, flow};
use super::visited::Visited;
use crate::system::{State, TransitionSystem};
use paramcheck_base::parallel;

impl<S: State> Exploration<S> {
    /// The trace to the state in which a goal was first reached, through the greatest predecessor each time. Returns
    /// `None` if it was not reached, or if the system no longer gives successors because its budget is exhausted.
    pub fn trace_to_goal<T>(&self, system: &T, goal: usize, threads: usize) -> Option<Vec<Step<S>>>
    where
        T: TransitionSystem<State = S>,
    {
        if let Some(share) = &self.share {
            return share.traces.get(goal)?.clone();
        }
        let (level, state) = self.goals.get(goal)?.first.as_ref()?;
        let mut steps = Vec::with_capacity(*level + 1);
        let mut target = state.clone();
        for before in (0..*level).rev() {
            let (state, action) = predecessor(&self.visited, system, before, &target, threads)?;
            steps.push((Some(action), std::mem::replace(&mut target, state)));
        }
        steps.push((None, target));
        steps.reverse();
        Some(steps)
    }
}

/// The greatest predecessor of `target` in `level`, with the first action that leads from it to `target`.
pub(super) fn predecessor<S: State, T>(
    visited: &Visited<S>,
    system: &T,
    level: usize,
    target: &S,
    threads: usize,
) -> Option<(S, u32)>
where
    T: TransitionSystem<State = S>,
{
    let action = |state: &S, scratch: &mut T::Scratch| {
        let mut found = None;
        system.successors(state, None, scratch, &mut |action, next| {
            if found.is_none() && next == *target {
                found = Some(action);
            }
            flow(found.is_none())
        });
        found
    };

    if let Some(mut possible) = system.possible_predecessors(target) {
        possible.sort_unstable();
        possible.reverse();
        let mut scratch = T::Scratch::default();
        return possible
            .into_iter()
            .filter(|state| visited.is_in_level(state, level))
            .find_map(|state| action(&state, &mut scratch).map(|action| (state, action)));
    }

    // The system cannot list predecessors, so the whole level is expanded again.
    let parts = visited.parts(level, 1 << 12);
    let threads = if parts.len() > 4 { threads } else { 1 };
    let mut jobs: Vec<_> = parts.into_iter().map(|part| (part, None)).collect();
    parallel::each(threads, &mut jobs, |(part, greatest)| {
        let mut scratch = T::Scratch::default();
        for state in visited.states_of(part) {
            if greatest.as_ref().is_none_or(|(greatest, _)| state > greatest)
                && let Some(action) = action(state, &mut scratch)
            {
                *greatest = Some((state.clone(), action));
            }
        }
    });
    jobs.into_iter().filter_map(|(_, greatest)| greatest).max()
}
