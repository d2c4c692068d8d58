//! The tuning constants of the search for rankings, with one module for each heuristic.
//!
//! They affect which proofs are found and how fast, but not soundness. Safety limits and the costs of operations stay with
//! the code that they describe.
//!
//! Models outside `examples` are in `tests/cases/rewriting`. Figures are for this prover alone.

/// Random walks in the smallest instances.
///
/// Every ranking is fitted to them, such as that of `rankings/tickets.rws`.
pub(crate) mod samples {
    /// The number of sizes with initial states that are sampled, and of those that are tried from the first of them on.
    pub(crate) const SIZES: usize = 4;
    pub(crate) const MAX_SIZES: usize = 8;
    /// The number of instances of one size that are sampled, and that are tried.
    pub(crate) const INSTANCES: usize = 4;
    pub(crate) const MAX_TREES: usize = 32;
    /// The number of initial states of an instance.
    pub(crate) const INITIAL_STATES: usize = 12;
    /// The maximum number of steps that are sampled in one instance, and of its transitions.
    pub(crate) const MAX_STEPS: usize = 3_000;
    /// The work for sampling one instance, in budget checks.
    pub(crate) const MAX_WORK: u64 = 500;
    /// The average length of a random walk.
    pub(crate) const WALK: u64 = 25;
    /// The maximum number of choices of subjects in one instance.
    pub(crate) const MAX_SUBJECTS: usize = 9;
}

/// Sets of tuples of components, by the values of variables.
///
/// Some rankings count pairs, such as the messages between two components. Each further component multiplies the sets.
pub(crate) mod sets {
    /// The maximum number of values of a type, and of elements of an array, that get a set each.
    pub(crate) const MAX_VALUES: usize = 32;
    /// The maximum number of components in a member of a set.
    pub(crate) const MAX_ARITY: usize = 3;
    /// The maximum number of sets of one kind.
    pub(crate) const MAX_SETS: usize = 600;
}

/// Intervals of natural numbers, and comparisons of their ends.
///
/// Rankings for tickets and queues need them. They multiply the candidates in each model with numbers.
pub(crate) mod numbers {
    /// The number of values in the samples, besides those up to the initial ones. More values make each sample slower.
    /// With fewer, a step may only seem to stop, so the smallest instance is also sampled with twice as many.
    pub(crate) const BOUND: usize = 4;
    /// The greatest constant of a model up to which numbers are sampled, and get a set each.
    pub(crate) const MAX_CONSTANT: usize = 12;
}

/// Equations between two variables.
///
/// See the note `lost-without` for `ranking/equations`.
pub(crate) mod equations {
    /// The maximum number of pairs of variables.
    pub(crate) const MAX_EQUATIONS: usize = 100;
}

/// Lists of ranks along an order.
///
/// Known proofs need a list of two. Each further rank multiplies the candidates.
pub(crate) mod lists {
    /// The number of steps to which a list is fitted before it is tested on all.
    pub(crate) const FIRST_WITNESSES: usize = 32;
}

/// Sets by the target of a reference.
///
/// A wait on whatever a variable refers to needs them. They add candidates for each reference in the model.
pub(crate) mod targets {
    /// The maximum number of tests of targets.
    pub(crate) const MAX_TARGET_TESTS: usize = 64;
}

/// Orders from history.
///
/// See the notes `lost-without` for `ranking/orders` and `clauses/orders`.
pub(crate) mod orders {
    /// The maximum number of orders that are proposed.
    pub(crate) const MAX_ORDERS: usize = 2;
    /// The maximum numbers of relations and of phases for one component type.
    pub(crate) const MAX_RELATIONS: usize = 24;
    pub(crate) const MAX_PHASES: usize = 64;
    /// The number of instances that are examined for one type, and of states in each.
    pub(crate) const INSTANCES: usize = 3;
    pub(crate) const STATES: usize = 250;
}

/// Further arguments after one has failed.
///
/// The first argument that fits the samples is sometimes false. Each further one costs a whole attempt at a proof.
pub mod arguments {
    /// The maximum number of arguments that are tried under one fairness assumption.
    pub const MAX_ARGUMENTS: usize = 6;
    /// The number of arguments whose helpful actions may block, after which the search ends.
    pub const MAX_BLOCKED: usize = 2;
}

/// Restarts of the clause engine with other samples.
///
/// They keep a harmless edit from costing a proof. They take work from the long search.
pub mod restarts {
    /// The work after which a failed search counts as long, in budget checks.
    pub const LONG_WORK: u64 = 4_000;
    /// The work for one restart.
    pub const RESTART_WORK: u64 = 900;
    /// The number of restarts for all arguments together.
    pub const MAX_RESTARTS: u64 = 6;
}

/// Proofs of `possible` that drop actions.
///
/// See the note `lost-without` for `ranking/draining`.
pub mod draining {
    /// The multiple of the usual work that inference gets. With less, it may end just after it has found the right split.
    /// With more, a wrong argument takes longer to fail.
    pub const INFERENCE_FACTOR: u64 = 4;
}
