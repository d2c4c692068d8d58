//! The order of the methods for all sizes, and their default limits.
//!
//! A method that does not apply is skipped. Searches count their work in states, and provers in budget checks.
//! `--max-states` sets the former limits, and `--invariants` lifts the latter.

use paramcheck_driver::schedule::Turn;
use paramcheck_interface::{Reason, Unknown};
use paramcheck_rewriting_model::system::System;

/// A method for all sizes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Method {
    /// Traps, mutexes and the other sets of control states, in the order of
    /// `paramcheck_rewriting_direct::strategy`. Neither the steps nor the property may use variables.
    Sets,
    /// The search of instances, smallest first.
    Instances,
    /// A linear invariant that weighs the values of a counter variable.
    Counter,
    /// Clause invariants. The model's own invariants are first tried as they are written.
    Clauses,
    /// Sets of states of the product, in which the variables are multiplied out. This includes liveness proofs,
    /// for which a model without variables is its own product.
    Product,
    /// Rankings and helpful actions, for liveness with variables. Clause invariants prove their lemmas.
    Ranking,
    /// Sets of control states, with clauses as lemmas. The model must have no variables.
    SetsWithLemmas,
    /// A network invariant. The model must have no variables.
    Network,
    /// Linear invariants of the product, if the work ran out before they were tried.
    Linear,
    /// The search of the instances in which a prover has found a potential counterexample, or a long trace.
    SuspectInstances,
}

/// The turns for all sizes. A prover's second turn is only for the properties on which its first ran out of work.
pub const TURNS: [Turn<Method>; 13] = [
    Turn::limited(Method::Sets, 200_000),
    Turn::limited(Method::Instances, 3_000),
    Turn::full(Method::Counter),
    Turn::limited(Method::Clauses, 10_000),
    Turn::limited(Method::Product, 3_000),
    Turn::full(Method::SetsWithLemmas),
    Turn::full(Method::Network),
    Turn::full(Method::Clauses),
    Turn::full(Method::Ranking),
    Turn::full(Method::Product),
    Turn::full(Method::Linear),
    Turn::full(Method::Instances),
    Turn::full(Method::SuspectInstances),
];

/// The advice for a proof that has reached its default limit.
pub const LIFT: &str = "`--invariants all,dead,clauses` lifts it";

/// The result for such a proof.
pub(crate) fn work_limit() -> Unknown {
    Unknown::new(Reason::WorkLimit, format!("not proved within the work limit ({LIFT})"))
}

/// The number of rules, interactions and transitions up to which the limits apply as they are given.
const USUAL_SIZE: usize = 200;

/// Scales a limit on work to the size of `system`, since even an easy proof visits all of it many times.
pub(crate) fn scaled(work: u64, system: &System) -> u64 {
    let rules: usize = system.rules.iter().map(|rule| 1 + rule.interactions.len()).sum();
    let transitions: usize = system.types.iter().map(|ty| ty.transitions.len()).sum();
    work.saturating_mul((rules + transitions).div_ceil(USUAL_SIZE) as u64)
}
