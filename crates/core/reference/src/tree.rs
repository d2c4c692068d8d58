//! Breadth-first search that keeps only a shortest path to each state, for state spaces whose transitions do not fit.

use std::hash::Hash;
use std::ops::ControlFlow;

use paramcheck_temporal::system::{End, Run};

use crate::graph::Numbering;

#[cfg(test)]
mod tests;

/// The states that a search has found, each with the step that first led to it.
pub struct Tree<S, L> {
    states: Numbering<S>,
    /// For each state that is not initial, its predecessor and the label of the step.
    parents: Vec<Option<(usize, L)>>,
    /// The state that is being visited.
    current: usize,
}

impl<S: Clone + Eq + Hash, L> Tree<S, L> {
    /// Visits states in breadth-first order until `visit` breaks, and otherwise returns their number. `visit` passes
    /// the successors that are to be visited to [`Tree::add`].
    pub fn search<B>(
        initial: impl IntoIterator<Item = S>,
        mut visit: impl FnMut(&mut Self, &S) -> ControlFlow<B>,
    ) -> ControlFlow<B, usize> {
        let states: Numbering<S> = initial.into_iter().collect();
        let mut tree = Tree { parents: states.iter().map(|_| None).collect(), states, current: 0 };
        while let Some(state) = tree.states.get_index(tree.current).cloned() {
            visit(&mut tree, &state)?;
            tree.current += 1;
        }
        ControlFlow::Continue(tree.states.len())
    }

    /// Returns a shortest run to a state at which `visit` breaks. It reports the transitions of a state to its second
    /// argument.
    ///
    /// # Errors
    /// The first error of `visit`.
    pub fn shortest_run<E>(
        initial: impl IntoIterator<Item = S>,
        mut visit: impl FnMut(&S, &mut dyn FnMut(L, S)) -> Result<ControlFlow<()>, E>,
    ) -> Result<Option<Run<S, L>>, E>
    where
        L: Clone,
    {
        let found = Self::search(initial, |tree, state| {
            let visited = visit(state, &mut |label, next| tree.add(label, next));
            if let Ok(ControlFlow::Continue(())) = visited {
                return ControlFlow::Continue(());
            }
            let (first, steps) = tree.path();
            let states = std::iter::once(first).chain(steps.iter().map(|(_, state)| *state));
            let labels = steps.iter().map(|(label, _)| Some((*label).clone())).chain([None]);
            let positions = states.cloned().zip(labels).collect();
            ControlFlow::Break(visited.map(|_| Run { positions, end: End::Open }))
        });
        found.break_value().transpose()
    }

    /// Adds a successor of the current state, unless it is known.
    pub fn add(&mut self, label: L, state: S) {
        if self.states.insert(state) {
            self.parents.push(Some((self.current, label)));
        }
    }

    /// A shortest path to the current state: an initial state, and each step's label and target.
    pub fn path(&self) -> (&S, Vec<(&L, &S)>) {
        let mut steps = Vec::new();
        let mut at = self.current;
        while let Some((parent, label)) = &self.parents[at] {
            steps.push((label, &self.states[at]));
            at = *parent;
        }
        steps.reverse();
        (&self.states[at], steps)
    }
}
