//! The tuning constants of the proofs by sets of states and by recurrent sets, with one module for each heuristic.
//!
//! They affect which proofs are found and how fast, but not soundness. Safety limits and the costs of operations stay with
//! the code that they describe.
//!
//! Models outside `examples` are in `tests/cases/rewriting`. Figures are for this prover alone.

/// Attempts with ever more joins, so that one kind of invariant cannot hold up the others.
///
/// Higher limits repeat less work, and delay the next kind for longer.
pub(crate) mod rounds {
    /// The maximum number of joins for each set of kinds in the first and in the second round.
    pub(crate) const MAX_FIRST: u64 = 100_000;
    pub(crate) const MAX_SECOND: u64 = 2_000_000;
    /// The maximum number of joins for a query with the last-resort kinds.
    pub(crate) const MAX_LAST: u64 = 2_000_000;
}

/// A restart that prefers sets with the same states for all components of a type.
///
/// Most invariants are of that form, and are found far sooner. The restart is wasted if the proof needs another.
pub(crate) mod uniform_sets {
    /// The number of joins after which an inconclusive attempt triggers the restart.
    pub(crate) const RESTART_EFFORT: u64 = 100_000;
}

/// Proofs by cases, for an error with many atoms.
///
/// The automata of a case are much smaller than those of the whole error. But the cases repeat the work that they share.
pub(crate) mod cases {
    /// The estimated factor by which each atom multiplies the cost of a proof, at least.
    pub(crate) const ATOM_FACTOR: u64 = 8;
    /// The estimated fixed cost of a case. An error with two small atoms is not worth splitting.
    pub(crate) const CASE_COST: u64 = ATOM_FACTOR * ATOM_FACTOR;
}

/// Joins that keep the interface of a rule's parts narrow.
///
/// Choosing the order costs a little for each rule, and keeps the intermediate results small.
pub(crate) mod join_order {
    /// The number of waiting parts that are considered for the next join. This suffices for handwritten rules.
    pub(crate) const LOOK_AHEAD: usize = 16;
}

/// Learning from many failures of one fixpoint.
///
/// Larger batches need fewer fixpoints, but learn more sets that the proof does not need.
pub(crate) mod batches {
    /// The number of failing configurations of one size to learn from at once: the minimum, and the number per
    /// type of a variable.
    pub(crate) const MIN_BATCH: usize = 64;
    pub(crate) const BATCH_PER_TYPE: usize = 8;
    /// The total number of batches of failing configurations to collect, beyond those of the smallest size.
    pub(crate) const BATCHES: usize = 4;
    /// The number of joins above which a fixpoint counts as expensive.
    pub(crate) const EXPENSIVE: u64 = 100_000;
    /// The number of failing configurations to collect before learning from them.
    pub(crate) const RECURRENT_SET_BATCH: usize = 8;
}

/// Merged states and higher limits, for a system with many states or types.
///
/// Merging costs a pass over the automata, which pays only if they are large.
pub(crate) mod large_systems {
    /// The number of markings of a join's variables, per choice of their types, from which states are merged.
    /// Below it, merging gains little and makes certificates harder to read.
    pub(crate) const MIN_MARKINGS: usize = 64;
    /// The number of pairs of a production and a type for which the strategy's effort limits are tuned.
    pub(crate) const USUAL_BREADTH: usize = 1_000;
}

/// Caches of joins that are small enough to be fast.
///
/// A larger cache has more hits, but each is slower once the cache has outgrown the processor's.
pub(crate) mod join_caches {
    /// The approximate number of pairs of a Q and a production that share a join table. A single table would have
    /// poor locality.
    pub(crate) const PER_TABLE: u32 = 256;
    /// The maximum number of cached joins of places. In a larger cache, a lookup is slower than recomputing the
    /// result.
    pub(crate) const MAX_CACHED: usize = 14_000;
}

/// A list of all minimal sets of an instance, which serves many properties.
///
/// The list costs more than the sets for one property, and less than those for many.
pub(crate) mod catalogs {
    /// The number of searches for one kind in one instance after which a catalog is built. It costs about as much
    /// as these searches.
    pub(crate) const SEARCHES_BEFORE_CATALOG: usize = 16;
    /// The maximum number of sets in a catalog.
    pub(crate) const MAX_SETS: usize = 64;
}

/// Safety lemmas that contradict a recurrent set or the end of a run.
///
/// One such lemma can exclude many recurrent sets at once, but each needs a proof of its own.
pub(crate) mod exclusions {
    /// The number of sizes, of trees per size, and of markings per tree that are sampled at first.
    pub(crate) const SIZES: usize = 3;
    pub(crate) const TREES: usize = 4;
    pub(crate) const MARKINGS: usize = 1_500;
    /// The number of orders in which the conditions of an exclusion are tried on other variables.
    pub(crate) const MAX_ORDERS: usize = 6;
    /// The maximum number of joins to prove such a sibling.
    pub(crate) const MAX_SIBLING: u64 = 5_000;
    /// The maximum number of joins to prove an exclusion, and to prove that no run ends.
    pub(crate) const MAX_EXCLUDING: u64 = 200_000;
    pub(crate) const MAX_ENDING: u64 = 2_000_000;
    /// The maximum numbers of exclusions, and of conjectures that are not proved.
    pub(crate) const MAX_EXCLUSIONS: usize = 48;
    pub(crate) const MAX_UNPROVED: usize = 12;
}

/// Traps and siphons that restrict the order of the steps in a recurrent set.
///
/// Some proofs need them. Each enlarges the automata for all later recurrent sets.
pub(crate) mod closed_sets {
    /// The maximum number of traps and siphons.
    pub(crate) const MAX_CLOSED: usize = 10;
}

/// Witnesses of preferred kinds.
///
/// A preferred witness excludes more recurrent sets at once, but the search for one may be in vain.
pub(crate) mod preferences {
    /// The maximum number of changes to the preferred kinds, for each choice of labels.
    pub(crate) const MAX_PREFERENCES: usize = 12;
}

/// Steps beyond the witness of a recurrent set.
///
/// Some proofs need them. Each further step enlarges the automata.
pub(crate) mod possibility {
    /// The number of steps explored beyond the witness, for possibility properties.
    pub(crate) const LOOK_AHEAD: usize = 3;
}

/// The choice of the transitions that a proof of `possible` drops, as for `local/noc.rws`.
pub mod dropping {
    /// The units of work for the attempt with all transitions, which comes first.
    pub const WORK_BEFORE: u64 = 150;
    /// The maximum number of choices that are tried.
    pub(crate) const MAX_ATTEMPTS: usize = 12;
    /// The number of sizes that are sampled, and of trees of each size.
    pub(crate) const SIZES: usize = 3;
    pub(crate) const TREES: usize = 4;
    /// The number of steps after which the sampling of an instance ends.
    pub(crate) const MAX_STEPS: usize = 20_000;
}

/// Brief attempts under less fairness than is granted, so that a verdict names the weakest level that suffices. Longer
/// ones would name a weaker level more often, and delay each proof that needs the granted one.
pub mod fairness_levels {
    /// The units of work for each level below the granted one.
    pub const WORK_BELOW: u64 = 1_500;
    /// The maximum number of joins per proof attempt at such a level.
    pub const MAX_EFFORT_BELOW: u64 = 300_000;
    /// The number of states that are searched in the instance of a recurrent set, for a lasso that refutes a level.
    pub const STATES_PER_RECURRENT_SET: usize = 6_000;
}
