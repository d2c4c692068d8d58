//! From what a document says of each step to the steps of a world.
//!
//! Several steps may look the same and lead to different states. All of them are followed, and in the end one way is
//! kept that ends as the document says.

use std::hash::Hash;

use itertools::Itertools;

/// The states that the steps so far may lead to.
pub(super) struct Ways<State, Step> {
    loop_start: Option<usize>,
    /// Each with the state in which its loop began.
    ends: Vec<(State, Option<State>)>,
    /// Per step and end behind it: from which end before it, and how.
    taken: Vec<Vec<(usize, Step)>>,
}

impl<State: Clone + Eq + Hash, Step> Ways<State, Step> {
    /// Before the first step of a run, whose loop begins after so many steps.
    pub(super) fn new(start: State, loop_start: Option<usize>) -> Self {
        Ways { loop_start, ends: vec![(start, None)], taken: Vec::new() }
    }

    /// Takes the `fitting` steps of every state; returns whether there is one.
    pub(super) fn advance(&mut self, mut fitting: impl FnMut(&State) -> Vec<(Step, State)>) -> bool {
        let begins_loop = self.loop_start == Some(self.taken.len());
        let next = self.ends.iter().enumerate().flat_map(|(from, (state, begin))| {
            let begin = if begins_loop { Some(state) } else { begin.as_ref() };
            fitting(state).into_iter().map(move |(step, after)| ((after, begin.cloned()), (from, step)))
        });
        let (ends, taken) = next.unique_by(|(end, _)| end.clone()).unzip();
        self.ends = ends;
        self.taken.push(taken);
        !self.ends.is_empty()
    }

    /// A way that closes the loop, if there is to be one, and whose last state `fits`; and that state.
    pub(super) fn finish(mut self, mut fits: impl FnMut(&State) -> bool) -> Option<(Vec<Step>, State)> {
        let mut at = self.ends.iter().position(|(state, begin)| {
            (self.loop_start.is_none() || begin.as_ref() == Some(state)) && fits(state)
        })?;
        let (last, _) = self.ends.swap_remove(at);
        let mut steps = Vec::new();
        for mut taken in self.taken.into_iter().rev() {
            let (from, step) = taken.swap_remove(at);
            steps.push(step);
            at = from;
        }
        steps.reverse();
        Some((steps, last))
    }
}
