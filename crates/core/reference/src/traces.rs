//! The traces of a system, and the check of a proof that they are included in those of another.
//!
//! Both systems are parts of one [`Lts`]. Sets of states are in ascending order. With `is_weak`, traces omit `tau`.

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::limits::{Budget, Stop};

use crate::graph::Numbering;
use crate::lts::{LabelId, Lts, TAU};

/// Returns the states that are reached from `states` by the empty trace.
pub fn closure(lts: &Lts, states: impl IntoIterator<Item = u32>, is_weak: bool) -> Vec<u32> {
    let silent = |state| lts.transitions(state).iter().take_while(|step| is_weak && step.label == TAU);
    reachable(states, |state| silent(state).map(|step| step.target)).into_iter().sorted_unstable().collect()
}

/// Returns the successor of a [`closure`] in the determinized system.
pub fn after(lts: &Lts, states: &[u32], label: LabelId, is_weak: bool) -> Vec<u32> {
    if is_weak && label == TAU {
        return states.to_vec();
    }
    let steps = states.iter().flat_map(|state| lts.transitions(*state)).filter(|step| step.label == label);
    closure(lts, steps.map(|step| step.target), is_weak)
}

/// Whether `state` has this trace.
pub fn has_trace(lts: &Lts, state: u32, trace: &[LabelId], is_weak: bool) -> bool {
    let initial = closure(lts, [state], is_weak);
    !trace.iter().fold(initial, |states, label| after(lts, &states, *label, is_weak)).is_empty()
}

/// A relation between the states of an implementation and those of a determinized specification.
#[derive(Clone, Debug, Default)]
pub struct Simulation {
    /// The states of the determinized specification.
    pub sets: Numbering<Vec<u32>>,
    /// The related pairs: a state, and the position of a set.
    pub pairs: Numbering<(u32, usize)>,
}

impl Simulation {
    /// Whether it proves that every trace of the first state is one of the second.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn proves(
        &self,
        lts: &Lts,
        [first, second]: [u32; 2],
        is_weak: bool,
        budget: &Budget,
    ) -> Result<bool, Stop> {
        let relates = |state, set: Vec<u32>| {
            !set.is_empty()
                && self.sets.get_index_of(&set).is_some_and(|set| self.pairs.contains(&(state, set)))
        };
        for &(state, set) in &self.pairs {
            budget.check()?;
            let mut steps = lts.transitions(state).iter();
            if !steps.all(|step| relates(step.target, after(lts, &self.sets[set], step.label, is_weak))) {
                return Ok(false);
            }
        }
        Ok(relates(first, closure(lts, [second], is_weak)))
    }
}
