//! The limits of a search, and its result.

use std::fmt;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_temporal::system::End;

use crate::cluster::Job;
use crate::novelty::NoveltySearch;
use crate::system::{Action, FaultId, Packed};

/// The resources of a search.
#[derive(Clone, Copy, Debug)]
pub struct Limits<'a> {
    /// The number of threads of a breadth-first search. Searches for cycles use one.
    pub threads: usize,
    /// The maximum number of states; in a product, of pairs.
    pub max_states: usize,
    /// The maximum number of bytes for states and tables.
    pub memory: Option<usize>,
    /// The maximum length of runs in a breadth-first search. States at that distance are evaluated, but their
    /// successors do not count as reachable.
    pub depth: Option<usize>,
    /// The cluster that shares a breadth-first search. The job's name must determine the system and the property.
    /// Each process searches for cycles by itself.
    pub job: Option<Job<'a>>,
    /// The order in which the reachable states are searched, unless there is a `depth` or a `job`.
    pub traversal: Traversal<'a>,
    /// The order in which cycles and closed sets are searched.
    pub order: Order,
    /// Whether the states in the report of [`ltl`](crate::ltl::ltl) include the *frontier*: the targets of steps that
    /// the automaton does not follow.
    pub counts_frontier: bool,
    /// Whether a fault found in a product is reported even if there are more than `max_states` pairs.
    pub prefers_faults: bool,
    /// The time limit and interrupts.
    pub budget: &'a Budget,
}

impl<'a> Limits<'a> {
    /// One thread, and no limit but `budget`.
    pub fn new(budget: &'a Budget) -> Self {
        Limits {
            threads: 1,
            max_states: usize::MAX,
            memory: None,
            depth: None,
            job: None,
            traversal: Traversal::BreadthFirst,
            order: Order::DepthFirst,
            counts_frontier: false,
            prefers_faults: false,
            budget,
        }
    }

    /// Whether the reachable states are searched by their distance.
    pub fn is_breadth_first(&self) -> bool {
        matches!(self.traversal, Traversal::BreadthFirst)
    }

    /// Returns the limits for one of several searches. `name` distinguishes it on a cluster; see [`Job::part`].
    #[must_use]
    pub fn part(&self, name: impl std::hash::Hash) -> Self {
        Limits { job: self.job.map(|job| job.part(name)), ..*self }
    }
}

/// The order in which the reachable states are searched.
#[derive(Clone, Copy, Debug)]
pub enum Traversal<'a> {
    /// By their distance, which gives shortest counterexamples.
    BreadthFirst,
    /// By their [novelty](crate::novelty), on one thread. The result has no distances, and counts only the first state in
    /// which a goal holds for certain.
    Novelty {
        /// The seed for the order among equally novel states.
        seed: u64,
    },
    /// The same, as the continuation of an earlier search.
    Resumed(&'a NoveltySearch),
}

/// The order in which cycles and closed sets are searched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// On the fly. This expands each state once if the property holds, but counterexamples may be long.
    DepthFirst,
    /// Among the states nearest to the initial ones, whose number grows in rounds. This expands each state several
    /// times, and gives a counterexample whose prefix is a shortest one within the round.
    NearestFirst,
}

/// A run of a system: states, each with the action that is taken in it.
pub type Run = paramcheck_temporal::system::Run<Packed, Action>;

/// The run along a path, in which each state comes with the action that leads to it.
pub(crate) fn run_along(path: Vec<(Option<Action>, Packed)>) -> Run {
    let actions: Vec<_> = path.iter().skip(1).map(|(action, _)| *action).chain([None]).collect();
    Run { positions: path.into_iter().map(|(_, state)| state).zip(actions).collect(), end: End::Open }
}

/// A runtime error of the model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// Its kind.
    pub id: FaultId,
    /// A shortest run to the state in which it occurs.
    pub run: Run,
    /// The action of that state that causes it; `None` if the state itself does.
    pub action: Option<Action>,
}

/// The reason why a search has not seen all states.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Incomplete {
    /// There are more states than [`Limits::max_states`].
    States,
    /// A state has too many steps, or its steps are not known.
    Steps,
    /// A goal cannot be evaluated in some state. That ends the search for all goals.
    Goal,
    /// A value does not fit into its field.
    NoRoom,
    /// The automaton of the formula is too large.
    Formula,
    /// The budget or the memory is exhausted.
    Stopped(Stop),
}

impl From<Stop> for Incomplete {
    fn from(stop: Stop) -> Self {
        Incomplete::Stopped(stop)
    }
}

impl fmt::Display for Incomplete {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Incomplete::States => f.write_str("there are too many states"),
            Incomplete::Steps => f.write_str("a state has too many steps"),
            Incomplete::NoRoom => f.write_str("a value does not fit into its field"),
            Incomplete::Goal => f.write_str("a property cannot be evaluated in some state"),
            Incomplete::Formula => f.write_str("the automaton of the formula is too large"),
            Incomplete::Stopped(stop) => stop.fmt(f),
        }
    }
}

/// The verdict of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SearchResult {
    /// The search was exhaustive, and found neither a violation nor a fault.
    Holds,
    /// A counterexample.
    Violated(Run),
    /// The search was exhaustive, and found a fault but no violation. It sees only the faults in the product:
    /// `F p` says nothing about what comes after `p`. With [`Limits::prefers_faults`] it may have hit the state limit.
    Fault(Fault),
    /// There is no verdict.
    Unknown(Incomplete),
}

/// A verdict, and the size of the search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The verdict.
    pub result: SearchResult,
    /// The number of states of the system that were found. Unless the property holds, it is an upper bound.
    pub states: usize,
    /// The number of states of the product that were found.
    pub pairs: usize,
    /// The greatest distance from the initial states, if the search was breadth first.
    pub depth: Option<usize>,
}
