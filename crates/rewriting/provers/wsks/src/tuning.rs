//! The tuning constants of the formulas for MONA, with one module for each heuristic.
//!
//! They affect which proofs are found and how fast, but not soundness. Safety limits and the costs of operations stay with
//! the code that they describe.
//!
//! Models outside `examples` are in `tests/cases/rewriting`. Figures are for this prover alone.
//!
//! A claim with a commit in parentheses was observed there, and no test checks that it still holds.

/// Two encodings of a bound on a count.
///
/// `two_tokens` of `examples/ring.rs` gets the first, and a bound as in `examples/stars/car-park.rws` the
/// second (8cd56e5c3).
pub(crate) mod counting {
    /// The largest bound that is encoded by quantifying nodes. Larger bounds use partial sums.
    pub(crate) const MAX_QUANTIFIED: u64 = 3;
}

/// Simplification of the formulas that are predicted to be expensive.
///
/// Without it, MONA takes 1.5 times as long for `table1/tree-linked-leaves.rws` (8cd56e5c3).
pub(crate) mod simplification {
    /// On words, simplification requires a set quantifier whose body has more tracks than this.
    pub(crate) const WIDE: usize = 30;
    /// A step costs as much as this many nodes.
    pub(crate) const STEP: u64 = 60;
    /// The size of an atom's automaton.
    pub(crate) const ATOM: u64 = 6;
}
