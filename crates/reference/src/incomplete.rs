//! The limits at which a search stops.

use paramcheck_text::limits::Stop;

/// The maximum number of parallel processes in a system that is explored.
pub const MAX_PROCESSES: usize = 1 << 20;

/// The reason why a search is incomplete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Incomplete {
    /// The budget ended.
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
            Incomplete::Agents => write!(f, "more than {MAX_PROCESSES} processes side by side"),
        }
    }
}

impl From<Stop> for Incomplete {
    fn from(stop: Stop) -> Self {
        Incomplete::Stopped(stop)
    }
}
