//! The tuning constants of the search for equations, with one module for each heuristic.
//!
//! They affect which proofs are found and how fast, but not soundness. Safety limits and the costs of operations stay with
//! the code that they describe.
//!
//! Models outside `examples` are in `tests/cases/rewriting`.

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
/// Some counters need a condition on two features. Each further one multiplies the conditions that are tried.
pub(crate) mod conditions {
    /// The maximum number of features in a condition.
    pub const MAX_WIDTH: usize = 3;
}
