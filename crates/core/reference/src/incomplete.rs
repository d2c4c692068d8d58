//! The limits at which a search stops.

use paramcheck_base::limits::{Budget, Stop};

/// The maximum number of parallel processes in a system that is explored.
pub const MAX_PROCESSES: usize = 1 << 20;

/// The reason why a search is incomplete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Incomplete {
    /// The budget is exhausted.
    Stopped(Stop),
    /// There are more states than allowed; this many were found.
    States(usize),
    /// There are more agents than can be explored.
    Agents,
    /// The automaton of a temporal formula would be too large.
    Formula,
}

impl std::fmt::Display for Incomplete {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Incomplete::Stopped(stop) => stop.fmt(f),
            Incomplete::States(limit) => write!(f, "the limit of {limit} states was reached"),
            Incomplete::Formula => f.write_str("the automaton of the formula is too large"),
            Incomplete::Agents => write!(f, "more than {MAX_PROCESSES} parallel processes"),
        }
    }
}

impl From<Stop> for Incomplete {
    fn from(stop: Stop) -> Self {
        Incomplete::Stopped(stop)
    }
}

/// The units of work that count as one check of the budget.
const WORK_PER_CHECK: usize = 256;

/// Charges work to a budget, so that [`Budget::with_work`] bounds a search deterministically.
pub struct Meter<'a> {
    budget: &'a Budget,
    unpaid: usize,
}

impl<'a> Meter<'a> {
    /// A meter whose first charge checks the budget.
    pub fn new(budget: &'a Budget) -> Self {
        Meter { budget, unpaid: WORK_PER_CHECK }
    }

    /// Charges `work` units. A unit is about the cost of storing one transition.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn charge(&mut self, work: usize) -> Result<(), Stop> {
        self.unpaid = self.unpaid.saturating_add(work);
        let checks = (self.unpaid / WORK_PER_CHECK) as u64;
        self.unpaid %= WORK_PER_CHECK;
        if checks == 0 { Ok(()) } else { self.budget.spend(checks - 1) }
    }
}
