//! The options of a search. Unlike [`Settings`](crate::Settings), they never turn a proof into a violation.

use paramcheck_base::cluster::Cluster;

use crate::host::Host;

/// The default of [`Options::max_states`].
pub const DEFAULT_MAX_STATES: usize = 100_000_000;

/// Returns the limit on states for a turn of explicit search that gets `states` in a small system. With more than ten
/// agents it falls, so that the number of transitions stays about the same.
pub fn states_per_turn(states: usize, agents: usize) -> usize {
    (10 * states / agents.max(10)).max(2 * agents)
}

/// The limits of a search and the resources that it may use. The time limit and the interrupt flag are in
/// `Budget`.
#[derive(Clone, Copy, Debug)]
pub struct Options<'a> {
    /// The maximum number of states in one search, if the user has set a limit; see [`Options::state_limit`].
    pub max_states: Option<usize>,
    /// The limit on the work of a symbolic engine, in units of about one node of a decision diagram. For an external
    /// verifier, it is the number of its runs.
    #[doc(hidden)]
    pub max_work: Option<u64>,
    /// The only order of bits that decision diagrams try, by its position in the engine's list. Tests compare them all.
    #[doc(hidden)]
    pub bit_order: Option<usize>,
    /// The maximum length of the runs to examine, in steps.
    pub max_steps: Option<usize>,
    /// Whether another engine has proved that no runtime error is reachable, so that explicit search need not.
    #[doc(hidden)]
    pub is_fault_free: bool,
    /// Whether explicit search expands the states with a new combination of values first, instead of the nearest ones.
    #[doc(hidden)]
    pub is_by_novelty: bool,
    /// The number of random runs to examine instead of the whole state space.
    pub simulate: Option<u64>,
    /// The seed for random runs, and for the samples of the provers.
    pub seed: u64,
    /// The maximum number of threads. Verdicts do not depend on it.
    pub threads: usize,
    /// The memory limit for the tables of a search, or for an external verifier's processes, in bytes.
    pub memory: Option<u64>,
    /// The kinds of invariants to use, as in `trap,mutex`; by default the engine chooses.
    pub invariants: Option<&'a str>,
    /// The methods for all sizes that get no turn, as in `sets,smt`. Benchmarks measure what each is worth.
    #[doc(hidden)]
    pub skip: Option<&'a str>,
    /// Whether the provers for all sizes go on beyond their default work limits, until the budget's deadline.
    pub uses_all_time: bool,
    /// Whether the user has named the properties, rather than taken the default ones. Some notes are only for that case.
    pub has_named_properties: bool,
    /// Whether the user has named no engine, so that any method may decide a property.
    pub is_engine_free: bool,
    /// Whether the caller shows interim results, so that they are worth some work. Verdicts do not depend on it.
    pub shows_interim: bool,
    /// Whether the caller shows warnings that come after the last verdict, which then need not wait for them.
    pub shows_late_warnings: bool,
    /// The state-space reduction, one of [`Info::reductions`](crate::Info::reductions); by default the engine
    /// chooses.
    pub reduction: Option<&'a str>,
    /// The cluster, if the exploration is distributed.
    pub cluster: Option<&'a dyn Cluster>,
    /// Access to external programs. Without a host, only the built-in engines are available.
    pub host: Option<&'static dyn Host>,
}

impl Options<'_> {
    /// Returns the maximum number of states in an exhaustive search.
    pub fn state_limit(&self) -> usize {
        self.max_states.unwrap_or(DEFAULT_MAX_STATES)
    }
}

impl Default for Options<'_> {
    fn default() -> Self {
        Options {
            max_states: None,
            max_work: None,
            bit_order: None,
            max_steps: None,
            is_fault_free: false,
            is_by_novelty: false,
            simulate: None,
            seed: 0,
            threads: 1,
            memory: None,
            invariants: None,
            skip: None,
            uses_all_time: false,
            has_named_properties: false,
            is_engine_free: false,
            shows_interim: false,
            shows_late_warnings: false,
            reduction: None,
            cluster: None,
            host: None,
        }
    }
}
