//! Checks that a partition of the states is a bisimulation, and builds its quotient.
//!
//! A `tau` step within a block is *inert*, except in a strong bisimulation. A partition is a branching bisimulation if
//! and only if the bottom states of each block have all steps of the block that are not inert (Groote and Vaandrager,
//! ICALP 1990, Lemma 3.2). Here a cycle of inert steps counts as one state. A weak bisimulation is a strong one of the
//! [`saturated`] system.

use itertools::Itertools;
use paramcheck_base::graph::Lists;
use paramcheck_base::limits::{Budget, Stop};

use crate::lts::{Lts, TAU, Transition};
use crate::traces::{after, closure};

/// A kind of bisimulation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Bisimulation {
    /// Every step is matched by one step.
    Strong,
    /// Every step is inert, or is matched after inert steps.
    Branching,
    /// In addition, either all states of a block have an infinite inert path, or none has.
    Divbranching,
}

/// Returns the quotient of a complete system, or `None` if the `blocks` of its states are not a bisimulation.
///
/// Blocks must be numbered without gaps. A block is terminated if one of its states is. Under
/// [`Bisimulation::Divbranching`], a `tau` loop marks a divergent block.
///
/// # Errors
/// The budget is exhausted.
pub fn quotient(lts: &Lts, blocks: &[u32], kind: Bisimulation, budget: &Budget) -> Result<Option<Lts>, Stop> {
    let is_inert = |state: u32, step: &Transition| {
        kind != Bisimulation::Strong
            && step.label == TAU
            && blocks[state as usize] == blocks[step.target as usize]
    };
    let components = lts.components(is_inert);
    let mut pace = budget.pace();
    let members = Lists::new(lts.states(), components.iter().copied().zip(0..));
    let count = blocks.iter().max().map_or(0, |last| *last as usize + 1);
    let mut steps = vec![None; count];
    let mut is_terminated = vec![false; count];
    let mut signature = Vec::new();
    // Successors come first, so the first component of a block is at its bottom.
    for component in (0..lts.states() as u32).take_while(|component| !members.of(*component).is_empty()) {
        pace()?;
        let block = blocks[members.of(component)[0] as usize] as usize;
        let mut is_bottom = true;
        signature.clear();
        for &state in members.of(component) {
            is_terminated[block] |= lts.is_terminated(state);
            for step in lts.transitions(state) {
                let is_inert = is_inert(state, step);
                let is_cycle = components[step.target as usize] == component;
                is_bottom &= !is_inert || is_cycle;
                if !is_inert || is_cycle && kind == Bisimulation::Divbranching {
                    signature.push(Transition::new(step.label, blocks[step.target as usize]));
                }
            }
        }
        signature.sort_unstable();
        signature.dedup();
        let all: &Vec<_> = steps[block].get_or_insert_with(|| signature.clone());
        if is_bottom && signature != *all || signature.iter().any(|step| all.binary_search(step).is_err()) {
            return Ok(None);
        }
    }
    let mut result = Lts::new(lts.labels.clone(), Vec::new());
    for (steps, is_terminated) in steps.into_iter().zip(is_terminated) {
        let Some(steps) = steps else { return Ok(None) };
        result.push(is_terminated, steps);
    }
    Ok(Some(result))
}

/// Returns the system of the weak steps: any number of `tau` steps, or one visible step between two such sequences.
///
/// # Errors
/// The budget is exhausted, or there are more than `max_transitions` weak steps ([`Stop::Work`]).
pub fn saturated(lts: &Lts, max_transitions: usize, budget: &Budget) -> Result<Lts, Stop> {
    let mut result = Lts::new(lts.labels.clone(), Vec::new());
    for state in 0..lts.states() as u32 {
        budget.check()?;
        let near = closure(lts, [state], true);
        let labels = near.iter().flat_map(|state| lts.transitions(*state)).map(|step| step.label);
        let steps = labels.chain([TAU]).unique().flat_map(|label| {
            after(lts, &near, label, true).into_iter().map(move |target| Transition::new(label, target))
        });
        result.push(lts.is_terminated(state), steps);
        if result.all_transitions().len() > max_transitions {
            return Err(Stop::Work);
        }
    }
    Ok(result)
}
