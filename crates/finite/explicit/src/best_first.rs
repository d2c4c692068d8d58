//! Best-first search, also called directed search: the state that seems nearest to a goal is expanded first.
//!
//! The estimate determines only the order. Any state in which the goal holds may be found, by a path that need not
//! be a shortest one.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::iter::successors;
use std::ops::ControlFlow;

use paramcheck_base::index::Idx;

use crate::breadth_first::Step;
use crate::result::{Incomplete, Limits};
use crate::state::hash;
use crate::system::{Halt, State, StateGoal, TransitionSystem};
use crate::table::{MAX_STATES, RowId, Table};

/// The result of a best-first search, with a path of type `P`.
#[derive(Clone, Debug)]
pub struct Directed<P> {
    /// The reason why the search ended early, unless it found a path.
    pub incomplete: Option<Incomplete>,
    /// The number of states that were found.
    pub states: usize,
    /// The number of states in which the goal could not be decided.
    pub undecided: u64,
    /// A path from an initial state to the goal.
    pub path: Option<P>,
}

/// Searches for a state in which `goal` holds. The state with the least `estimate` is expanded next, and of several
/// the one that was found last. Steps that cause a fault are ignored. Of the limits, only the number of states and the
/// budget apply; the last expansion may exceed that number.
pub fn best_first<T: TransitionSystem>(
    system: &T,
    goal: &StateGoal<'_, T::State>,
    estimate: impl Fn(&T::State) -> u64,
    limits: &Limits<'_>,
) -> Directed<Vec<Step<T::State>>> {
    let hints = system.hints();
    let mut pace = limits.budget.pace();
    let mut scratch = T::Scratch::default();
    // The mark of a state is the number of its predecessor, and `actions` has the action that leads to it.
    let mut table = Table::new(hints.words);
    let mut actions = Vec::new();
    let mut open = BinaryHeap::new();
    let mut next: Vec<Step<T::State>> = system.initial().into_iter().map(|state| (None, state)).collect();
    let mut current = RowId::new(0);
    let mut undecided = 0;
    let mut path = None;

    let incomplete = loop {
        for (action, state) in next.drain(..) {
            let words = &state.words()[..hints.words];
            let number = table.number(words, hash(words), MAX_STATES);
            if let Some(new) = number.filter(|&number| number.index() == actions.len()) {
                table.set_mark(new, current.index() as u32);
                actions.push(action);
                open.push((Reverse(estimate(&state)), new));
            }
        }

        let Some((_, number)) = open.pop() else { break None };
        current = number;
        if table.len() >= limits.max_states.min(MAX_STATES) {
            break Some(Incomplete::States);
        }
        if let Err(stop) = (0..=hints.weight + goal.weight).try_for_each(|_| pace()) {
            break Some(stop.into());
        }

        let state_at = |number| T::State::from_words(table.get(number));
        let state = state_at(current);
        let expanded = system.successors(&state, None, &mut scratch, &mut |action, target| {
            next.push((Some(action), target));
            ControlFlow::Continue(())
        });

        match goal.holds(&state, expanded) {
            Some(true) => {
                let back = successors(Some(current), |&at| {
                    actions[at.index()].map(|_| RowId::new(table.mark(at) as usize))
                });
                let mut steps: Vec<_> = back.map(|at| (actions[at.index()], state_at(at))).collect();
                steps.reverse();
                path = Some(steps);
                break None;
            }
            Some(false) => {}
            None => undecided += 1,
        }

        match expanded.halt {
            None | Some(Halt::Fault(..)) => {}
            Some(Halt::TooManySteps) => break Some(Incomplete::Steps),
            Some(Halt::NoRoom) => break Some(Incomplete::NoRoom),
            Some(Halt::Stopped(stop)) => break Some(stop.into()),
        }
    };

    Directed { incomplete, states: table.len(), undecided, path }
}
