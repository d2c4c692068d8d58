//! The tuning constants of the search for equations, with one module for each heuristic.
//!
//! They affect which proofs are found and how fast, but not soundness. Safety limits and the costs of operations stay with
//! the code that they describe.
//!
//! Models outside `examples` are in `tests/cases/rewriting`.
//!
//! A claim with a commit in parentheses was observed there, and no test checks that it still holds.

/// Tests of the counted component, from the variables around it.
///
/// The equation of `counters/sense.rws` compares a variable of the component with a shared one.
pub(crate) mod features {
    /// The maximum number of features.
    pub const MAX_FEATURES: usize = 20;
    /// The maximum number of reads from which they are built.
    pub(crate) const MAX_TERMS: usize = 200;
}

/// Conditions that combine several features.
///
/// The equation of `counters/election.rws` needs two (8cd56e5c3).
pub(crate) mod conditions {
    /// The maximum number of features in a condition.
    pub const MAX_WIDTH: usize = 3;
}
