//! The reduced state space of a net: stubborn sets, symmetry or both, on top of [`NetSystem`].
//!
//! Its paths are not firing sequences of the net where markings are replaced by their representatives;
//! [`ReducedNet::lift`] makes one of a path.

use crate::explore::petri::NetSystem;
use crate::explore::stubborn::{self, Stubborn};
use crate::explore::symmetry::Symmetry;
use crate::instance::choices::Choices;
use paramcheck_explore::breadth_first::Step;
use paramcheck_explore::legacy::TransitionSystem;
use paramcheck_explore::system::State;

/// A net with its reductions prepared. An action's number is the transition that the representative fires.
#[derive(Debug)]
pub(super) struct ReducedNet<'a, S: State> {
    pub(super) net: NetSystem<'a, S>,
    pub(super) stubborn: Option<Stubborn<'a>>,
    pub(super) symmetry: Option<Symmetry>,
}

/// Buffers that are used again.
#[derive(Default)]
pub(super) struct Scratch {
    enabled: Vec<u32>,
    search: stubborn::Search,
    keys: Vec<u64>,
    choices: Choices,
}

impl<S: State> ReducedNet<'_, S> {
    /// The representative of `state`; the state itself without symmetry.
    pub(super) fn normalize(&self, mut state: S, keys: &mut Vec<u64>) -> S {
        if let Some(symmetry) = &self.symmetry {
            symmetry.normalize(self.net.layout(), &mut state, keys);
        }
        state
    }

    /// Notes the actions to fire in `state`.
    fn fireable(&self, state: &S, Scratch { enabled, search, choices, .. }: &mut Scratch) {
        enabled.clear();
        self.net.enabled(state, choices, |transition| enabled.push(transition as u32));
        if let Some(stubborn) = &self.stubborn {
            stubborn.reduce(self.net.layout(), state, enabled, search);
        }
    }

    /// A path of the net itself through the same representatives as `path`: each step by the first transition
    /// that does so. `None` where a state has too many successors to find it.
    pub(super) fn lift(&self, path: &[Step<S>]) -> Option<Vec<Step<S>>> {
        let mut keys = Vec::new();
        let mut lifted: Vec<Step<S>> = Vec::with_capacity(path.len());
        for (_, wanted) in path {
            let next = match lifted.last() {
                None => self.net.initial().into_iter().next().map(|initial| (None, initial)),
                Some((_, state)) => {
                    let mut next = None;
                    self.net.successors_while(
                        state,
                        None,
                        &mut Choices::default(),
                        &mut |action, reached| {
                            if self.normalize(reached.clone(), &mut keys) == *wanted {
                                next = Some((Some(action), reached));
                            }
                            next.is_none()
                        },
                    );
                    next
                }
            };
            lifted.push(next?);
        }
        Some(lifted)
    }
}

impl<S: State> TransitionSystem for ReducedNet<'_, S> {
    type State = S;
    type Scratch = Scratch;

    fn initial(&self) -> Vec<S> {
        let mut keys = Vec::new();
        self.net.initial().into_iter().map(|state| self.normalize(state, &mut keys)).collect()
    }

    fn successors(
        &self,
        state: &S,
        last: Option<u32>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(u32, S),
    ) -> usize {
        self.successors_while(state, last, scratch, &mut |transition, next| {
            each(transition, next);
            true
        })
    }

    fn successors_while(
        &self,
        state: &S,
        _: Option<u32>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(u32, S) -> bool,
    ) -> usize {
        self.fireable(state, scratch);
        let Scratch { enabled, keys, choices, .. } = scratch;
        let actions = enabled.iter().map(|&action| action as usize);
        self.net.fire(state, actions, choices, &mut |action, next| each(action, self.normalize(next, keys)))
    }

    fn successor_count(&self, state: &S, scratch: &mut Scratch) -> usize {
        self.fireable(state, scratch);
        let Scratch { enabled, choices, .. } = scratch;
        enabled.iter().map(|&action| self.net.outcomes(state, action as usize, choices)).sum()
    }

    fn is_cut(&self) -> bool {
        self.net.is_cut()
    }

    fn weight(&self) -> usize {
        // A stubborn set may take a look at every transition, several times.
        self.net.weight() * if self.stubborn.is_some() { 64 } else { 4 }
    }
}
