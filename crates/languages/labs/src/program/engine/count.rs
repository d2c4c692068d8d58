//! Counts of states, stores and transitions.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::breadth_first::{Reached, breadth_first};
use paramcheck_explicit::distinct::distinct;
use paramcheck_explicit::result::{Incomplete, Limits};
use paramcheck_explicit::system::{Halt, Packed, State};

use crate::program::Unsupported;
use crate::program::step::Scratch;
use crate::program::successors::{Space, fault_of};
use crate::syntax::number::Fault;

/// The number of states whose stores are still counted when the budget is exhausted.
const COUNTED_LATE: usize = 1 << 16;

/// The size of a state space. If the search is incomplete, the numbers are lower bounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Counts {
    /// Initial states.
    pub initial: u64,
    /// Reachable states, including the initial ones.
    pub states: u64,
    /// Distinct stores among the reachable states.
    pub stores: u64,
    /// Distinct stores among the states without successors.
    pub stuck_stores: u64,
    /// Transitions, including those that cause a runtime error.
    pub transitions: u64,
    /// The limit that ended the search.
    pub incomplete: Option<Incomplete>,
    /// A runtime error at minimal depth.
    pub fault: Option<Fault>,
}

pub(super) fn count(space: &Space<'_>, limits: &Limits<'_>) -> Result<Counts, Unsupported> {
    let reached = breadth_first(space, &[], limits);
    if reached.incomplete == Some(Incomplete::NoRoom) {
        return Err(Unsupported::NoRoom);
    }
    let mut counts = Counts {
        initial: (space.initial.len() / space.machine.layout.words()) as u64,
        states: reached.states as u64,
        stores: reached.states as u64,
        stuck_stores: reached.dead,
        transitions: reached.transitions,
        incomplete: reached.incomplete.or(space.is_cut.then_some(Incomplete::States)),
        fault: reached.fault.as_ref().map(|fault| fault_of(fault.id)),
    };
    if !space.machine.has_control_flow() {
        return Ok(counts);
    }
    let mut stopped = None;
    counts.stores = stores(space, &reached, "stores", limits, &mut |_| Ok(true)).unwrap_or_else(|stop| {
        stopped = Some(stop);
        let some = reached.own_states().take(COUNTED_LATE).map(|words| store(space, words));
        distinct(None, some, &Budget::unlimited()).map_or(1, |count| count as u64)
    });
    if reached.dead > 0 {
        let mut scratch = Scratch::default();
        let mut is_dead = |words: &[u64]| match space.is_dead(&Packed::from_words(words), &mut scratch) {
            Err(Halt::Stopped(stop)) => Err(stop),
            is_dead => Ok(is_dead == Ok(true)),
        };
        counts.stuck_stores = stores(space, &reached, "stuck", limits, &mut is_dead).unwrap_or_else(|stop| {
            stopped = Some(stop);
            1
        });
    }
    // The processes of a cluster may store a few states beyond the limit.
    counts.stores = counts.stores.min(counts.states);
    counts.stuck_stores = counts.stuck_stores.min(counts.states);
    counts.incomplete = counts.incomplete.or(stopped.map(Incomplete::Stopped));
    Ok(counts)
}

/// The number of different stores among the selected states of all processes.
fn stores(
    space: &Space<'_>,
    reached: &Reached,
    name: &str,
    limits: &Limits<'_>,
    is_selected: &mut dyn FnMut(&[u64]) -> Result<bool, Stop>,
) -> Result<u64, Stop> {
    let mut pace = limits.budget.pace();
    let mut checked = Ok(());
    let selected = reached.own_states().map_while(|words| {
        let is_selected = pace().and_then(|()| is_selected(words));
        if let Err(stop) = is_selected {
            checked = Err(stop);
        }
        Some(is_selected.ok()?.then(|| store(space, words)))
    });
    let count = distinct(limits.job.map(|job| job.part(name)), selected.flatten(), limits.budget)?;
    checked.map(|()| count as u64)
}

/// A state without its program counters.
fn store(space: &Space<'_>, words: &[u64]) -> Packed {
    let mut store = Packed::from_words(words);
    space.machine.layout.set_codes(store.words_mut(), space.machine.counters.clone(), 0);
    store
}
