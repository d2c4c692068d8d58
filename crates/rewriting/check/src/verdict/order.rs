//! The order of the methods for all sizes, and their default limits.
//!
//! A method that does not apply is skipped. Searches count their work in states, and provers in budget checks.
//! `--max-states` sets the former limits, and `--invariants` lifts the latter.

use paramcheck_driver::schedule::Turn;
use paramcheck_interface::{Reason, Unknown};
use paramcheck_rewriting_clauses::Depth;
use paramcheck_rewriting_invariants::strategy::SHALLOW_STATES;
use paramcheck_rewriting_model::system::System;

/// A method for the properties of a model with variables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ProtocolMethod {
    /// The search of instances, smallest first.
    Instances,
    /// Like `Product`, but only if neither the steps nor the property use variables.
    Control,
    /// A linear invariant that weighs the states of a counter by their values.
    Counter,
    /// Clause invariants, for all safety properties together.
    Clauses,
    /// The methods for a system without variables, applied to the product.
    Product,
    /// Linear invariants of the product, if the work ran out before they were tried.
    Linear,
    /// The shortening of the counterexamples that the clause engine has found by random walks.
    Walks,
}

/// The turns for a model with variables. Each serves all open properties. A prover's second turn is only for those on
/// which its first ran out of work.
pub(crate) const PROTOCOL_TURNS: [Turn<ProtocolMethod>; 10] = [
    Turn::limited(ProtocolMethod::Instances, 3_000),
    Turn::limited(ProtocolMethod::Control, 20_000),
    Turn::full(ProtocolMethod::Counter),
    Turn::limited(ProtocolMethod::Clauses, 10_000),
    Turn::limited(ProtocolMethod::Product, 3_000),
    Turn::full(ProtocolMethod::Clauses),
    Turn::full(ProtocolMethod::Product),
    Turn::full(ProtocolMethod::Linear),
    Turn::full(ProtocolMethod::Instances),
    Turn::full(ProtocolMethod::Walks),
];

/// A method for a safety property of a system without variables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SystemMethod {
    /// Traps, mutexes and the other sets of states, in the order of `paramcheck_rewriting_invariants::strategy`.
    Sets,
    /// The search of instances, smallest first.
    Instances,
    /// Clause invariants.
    Clauses(Depth),
    /// Sets of states, with clauses as lemmas.
    SetsWithLemmas,
    /// A network invariant.
    Network,
}

/// The turns for such a property. If none decides it, the instances of its potential counterexamples are searched.
pub(crate) const SYSTEM_TURNS: [Turn<SystemMethod>; 6] = [
    Turn::limited(SystemMethod::Sets, 200_000),
    Turn::limited(SystemMethod::Instances, SHALLOW_STATES as u64),
    Turn::full(SystemMethod::Clauses(Depth::Quick)),
    Turn::full(SystemMethod::SetsWithLemmas),
    Turn::full(SystemMethod::Network),
    Turn::full(SystemMethod::Clauses(Depth::Full)),
];

/// The advice for a proof that has reached its default limit.
pub(crate) const LIFT: &str = "`--invariants all,dead,clauses` lifts it";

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
