//! Behavioral equivalences, and the methods of verification that minimize modulo them.
//!
//! [`refine`] computes bisimilarity, and [`compare`] decides a relation between two labeled transition systems.
//! [`compositional`] takes the triples of a concrete system in any language, and builds a small equivalent system from
//! its minimized parts.
//!
//! Every partition, product, formula, trace and simulation is checked by the crate `reference` before it is used. Runs
//! go to the caller, which replays them. `docs/internals/fixed-sizes.md` describes the methods.

pub mod compare;
pub mod compositional;
mod distinguish;
pub mod product;
pub mod refine;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::Lts;

/// The reason why there is no result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Error {
    /// The budget or the work is exhausted.
    Stopped(Stop),
    /// A graph would have more states than allowed.
    States,
    /// The components exchange more combinations of values than the limit on states allows.
    Values,
    /// The method does not apply. The text is a clause.
    Unsupported(&'static str),
    /// This evidence has failed its check, which is a bug.
    Rejected(&'static str),
}

impl From<Stop> for Error {
    fn from(stop: Stop) -> Self {
        Error::Stopped(stop)
    }
}

/// The size of a graph.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Size {
    /// The number of states.
    pub states: usize,
    /// The number of transitions.
    pub transitions: usize,
}

impl Size {
    /// Returns the size of `lts`.
    pub fn of(lts: &Lts) -> Self {
        Size { states: lts.states(), transitions: lts.all_transitions().len() }
    }
}

/// The limits of a computation, and what it has used.
#[derive(Debug)]
pub struct Meter<'a> {
    /// The maximum number of states of one graph.
    pub max_states: usize,
    /// The number of transitions that may still be built.
    pub work: u64,
    /// The size of the largest graph so far, complete or not.
    pub largest: Size,
    /// Time, memory and interruption.
    pub budget: &'a Budget,
}

/// The default work, in transitions for each state that a graph may have.
const WORK_PER_STATE: u64 = 16;

impl<'a> Meter<'a> {
    /// Creates a meter whose work is proportional to `max_states`.
    pub fn new(max_states: usize, budget: &'a Budget) -> Self {
        let work = WORK_PER_STATE.saturating_mul(max_states.max(1 << 16) as u64);
        Meter { max_states, work, largest: Size::default(), budget }
    }

    /// Accounts for `work` on a graph that now has this `size`.
    pub(crate) fn spend(&mut self, work: usize, size: Size) -> Result<(), Error> {
        const WORK_PER_CHECK: u64 = 1 << 10;
        self.largest = self.largest.max(size);
        let left = self.work.checked_sub(work as u64).ok_or(Stop::Work)?;
        if std::mem::replace(&mut self.work, left) / WORK_PER_CHECK != left / WORK_PER_CHECK {
            self.budget.progress.set(self.largest.states as u64);
            self.budget.check()?;
        }
        if size.states > self.max_states { Err(Error::States) } else { Ok(()) }
    }
}
