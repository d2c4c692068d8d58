//! Lifts runs of the quotient under symmetry to runs of the original system.
//!
//! A search up to symmetry replaces each state by its *representative*, so its runs are not runs of the system. But
//! the quotient is bisimilar to the system, which can therefore follow them step by step (Ip and Dill, *Better
//! verification through symmetry*, FMSD 9, 1996).

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use paramcheck_temporal::system::{End, Run};

use crate::system::{Action, TransitionSystem};

/// The maximum number of times that a cycle is repeated before it must return to an earlier state of the
/// original system.
const MAX_ROUNDS: usize = 1_000;

/// A run of `system` whose states have the states of `run` as their representatives.
///
/// Each step goes to the first successor that has the required representative and satisfies
/// `is_alike(position, from, action)`. This callback returns whether taking `action` in state `from` matches
/// the step of `run` at `position`. Returns `None` if the steps of some state are not known, or if a cycle
/// does not close.
pub fn lift<T: TransitionSystem>(
    system: &T,
    run: &Run<T::State, Action>,
    mut representative: impl FnMut(T::State) -> T::State,
    mut is_alike: impl FnMut(usize, &T::State, Action) -> bool,
) -> Option<Run<T::State, Action>> {
    let (first, _) = run.positions.first()?;
    let mut state = system.initial().into_iter().find(|state| representative(state.clone()) == *first)?;
    let mut positions = Vec::new();
    let mut rounds = BTreeMap::new();
    let mut scratch = T::Scratch::default();
    let mut at = 0;

    while rounds.len() < MAX_ROUNDS {
        if run.end == End::Loop(at)
            && let Some(begin) = rounds.insert(state.clone(), positions.len())
        {
            return Some(Run { positions, end: End::Loop(begin) });
        }

        let next = match run.end {
            _ if at + 1 < run.positions.len() => at + 1,
            End::Loop(begin) => begin,
            end => {
                positions.push((state, None));
                return Some(Run { positions, end });
            }
        };

        let mut found = None;
        system.successors(&state, None, &mut scratch, &mut |action, target| {
            if representative(target.clone()) != run.positions[next].0 || !is_alike(at, &state, action) {
                return ControlFlow::Continue(());
            }
            found = Some((action, target));
            ControlFlow::Break(())
        });

        let (action, target) = found?;
        positions.push((std::mem::replace(&mut state, target), Some(action)));
        at = next;
    }
    None
}
