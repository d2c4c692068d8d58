//! The tuning constants of the formulas for MONA, with one module for each heuristic.
//!
//! They affect which proofs are found and how fast, but not soundness. Safety limits and the costs of operations stay with
//! the code that they describe.

/// Two encodings of a bound on a count.
///
/// The first is smaller for a low bound, and the second for a high one.
pub(crate) mod counting {
    /// The largest bound that is encoded by quantifying nodes. Larger bounds use partial sums.
    pub(crate) const MAX_QUANTIFIED: u64 = 3;
}

/// Simplification of the formulas that are predicted to be expensive.
///
/// It can shorten MONA's run, but takes longer than MONA does on an easy formula.
pub(crate) mod simplification {
    /// On words, simplification requires a set quantifier whose body has more tracks than this.
    pub(crate) const WIDE: usize = 30;
    /// A step costs as much as this many nodes.
    pub(crate) const STEP: u64 = 60;
    /// The size of an atom's automaton.
    pub(crate) const ATOM: u64 = 6;
}
