//! The options of a search. Unlike [`Settings`](crate::Settings), they never turn a proof into a violation.

use crate::cluster::Cluster;
use crate::host::Host;

/// The default of [`Options::max_states`].
pub const DEFAULT_MAX_STATES: usize = 100_000_000;

/// Limits on a search, and the resources that it may use. Time and interruption are in its `Budget`.
#[derive(Clone, Copy, Debug)]
pub struct Options<'a> {
    /// The maximum number of states of one search, if the user has set one; see [`Options::state_limit`].
    pub max_states: Option<usize>,
    /// Only runs of at most this many steps are examined.
    pub max_steps: Option<usize>,
    /// The number of random runs to examine instead of the whole state space.
    pub simulate: Option<u64>,
    /// The seed of random runs.
    pub seed: u64,
    /// The maximum number of threads. Verdicts do not depend on it.
    pub threads: usize,
    /// The maximum size in bytes of the tables of a search, or of another verifier's processes.
    pub memory: Option<u64>,
    /// The kinds of invariants to use, as in `trap,mutex`; by default the engine chooses.
    pub invariants: Option<&'a str>,
    /// The state-space reduction, one of [`Info::reductions`](crate::Info::reductions); by default the engine
    /// chooses.
    pub reduction: Option<&'a str>,
    /// The processes that explore together, if there are several.
    pub cluster: Option<&'a dyn Cluster>,
    /// Access to other programs. Without it, only built-in engines are available.
    pub host: Option<&'a dyn Host>,
}

impl Options<'_> {
    /// The maximum number of states of an exhaustive search.
    pub fn state_limit(&self) -> usize {
        self.max_states.unwrap_or(DEFAULT_MAX_STATES)
    }
}

impl Default for Options<'_> {
    fn default() -> Self {
        Options {
            max_states: None,
            max_steps: None,
            simulate: None,
            seed: 0,
            threads: 1,
            memory: None,
            invariants: None,
            reduction: None,
            cluster: None,
            host: None,
        }
    }
}
