//! The record of a proof by formulas: the formulas that were decided, and their cost.
//!
//! The engine in crate `wsks` writes the record, and reports print it. It is the only evidence for such a
//! proof. It is defined here so that reports do not depend on that engine.

use std::time::Duration;

use crate::kind::InvariantKind;
use crate::outcome::MonaFailure;

/// An attempt to decide one formula.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueryRecord {
    /// The kinds of invariants that the marking must satisfy.
    pub kinds: Vec<InvariantKind>,
    /// The number of distinct subformulas.
    pub subformulas: usize,
    /// The result.
    pub finding: Finding,
    /// The automata built, in this order.
    pub automata: Vec<Automaton>,
    /// The time from building the formula to the result.
    pub time: Duration,
}

/// Whether a formula is satisfiable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Finding {
    /// No instance has such a marking.
    Unsatisfiable,
    /// Some instance has such a marking.
    Satisfiable,
    /// MONA failed.
    Failed(MonaFailure),
}

/// An automaton that MONA built.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Automaton {
    /// Its subformula, abbreviated; `None` for a product of top-level conjuncts.
    pub subformula: Option<String>,
    /// The number of states.
    pub states: u32,
    /// The number of BDD nodes.
    pub nodes: u32,
    /// The construction time, excluding subformulas.
    pub time: Duration,
}
