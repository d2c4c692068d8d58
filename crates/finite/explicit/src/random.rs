//! Seeded random runs. They find counterexamples where the automaton or the state space is too large.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_temporal::system::{End, Run};

use crate::system::{Action, TransitionSystem};

/// The maximum number of steps of a random run.
const MAX_STEPS: usize = 1_000;

/// A run from `state` that takes uniformly chosen steps until it repeats a state or is dead. Returns `None` if that
/// takes too long, or if the run meets a [`Halt`](crate::system::Halt).
pub(crate) fn random_run<T: TransitionSystem>(
    system: &T,
    mut state: T::State,
    seed: u64,
    budget: &Budget,
) -> Option<Run<T::State, Action>> {
    let mut random = Random::new(seed);
    let mut scratch = T::Scratch::default();
    let mut positions = Vec::new();
    let mut seen = BTreeMap::new();
    while positions.len() < MAX_STEPS && budget.check().is_ok() {
        if let Some(begin) = seen.insert(state.clone(), positions.len()) {
            return Some(Run { positions, end: End::Loop(begin) });
        }
        let mut steps = Vec::new();
        let expanded = system.successors(&state, None, &mut scratch, &mut |action, next| {
            steps.push((action, next));
            ControlFlow::Continue(())
        });
        if expanded.halt.is_some() {
            return None;
        }
        if steps.is_empty() {
            positions.push((state, None));
            return Some(Run { positions, end: End::Stops });
        }
        let (action, next) = steps.swap_remove(random.below(steps.len() as u64) as usize);
        positions.push((std::mem::replace(&mut state, next), Some(action)));
    }
    None
}
