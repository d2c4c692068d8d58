//! Verdicts on processes and choreographies.
//!
//! [`ProcessChecker`] is the built-in engine; [`ProcessChecks::run_verifier`] uses another verifier.
//!
//! # Evidence
//!
//! - *Violated*: a run that has been replayed on the reference semantics.
//! - *Proved* from triples: the search was exhaustive and passed two rechecks. The triples are strongly
//!   bisimilar to the process ([`ProcessChecks::is_faithful`]), and the states are an inductive invariant of
//!   the triples that contains no bad state. If bisimilarity cannot be shown, the reference semantics decides
//!   alone, and its proofs need no recheck. A proof of `eventually` or `ltl` counts as rechecked only if the
//!   reference checker has repeated it; otherwise it is [`StatesRechecked`](paramcheck_checker::Proof::StatesRechecked).
//! - *Proved* by another verifier: its unchecked claim, which is reported as such.

pub use checker::ProcessChecker;
pub use comparison::{of_formula, of_processes};
pub use language::ProcessChecks;
pub use offered::ActionLabels;
use paramcheck_ccs_model::semantics::check::Execution;
use paramcheck_checker::{Finding, not_encoded};
use paramcheck_interface::{Fairness, Reason, Settings, Unknown};
use paramcheck_reference::{Incomplete, Schedule};

mod checker;
mod comparison;
mod faithful;
mod inductive;
mod language;
mod offered;
mod search;

#[cfg(test)]
mod tests;

/// The default of [`ProcessChecker::max_lts_states`].
pub const MAX_LTS_STATES: usize = 20_000;

/// The results of one search.
#[derive(Clone, Debug)]
pub struct Findings {
    /// The size of the explored state space.
    pub explored: Explored,
    /// The result for each property, in order.
    pub checks: Vec<Finding<Execution>>,
    /// For each property, the actions that it mentions and that no reachable state offers, if the search was
    /// exhaustive.
    pub never_offered: Vec<Vec<ActionLabels>>,
}

/// The size of an explored state space.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Explored {
    /// The number of states.
    pub states: usize,
    /// The number of transitions, regardless of their participants.
    pub transitions: usize,
    /// The number of deadlock states, if all states are known.
    pub deadlocks: Option<usize>,
    /// The reason why the exploration is incomplete, if it is.
    pub incomplete: Option<Incomplete>,
}

/// The scheduler of processes and sequential programs under `settings`. Round-robin needs no fairness.
pub fn schedule(settings: &Settings) -> Schedule {
    match (settings.schedule, settings.fairness.unwrap_or_default()) {
        (paramcheck_interface::Schedule::Any, Fairness::None) => Schedule::Any,
        (paramcheck_interface::Schedule::Any, Fairness::Weak) => Schedule::WeaklyFair,
        (paramcheck_interface::Schedule::Any, Fairness::Strong) => Schedule::StronglyFair,
        _ => Schedule::RoundRobin,
    }
}

/// The result of a search that did not cover the state space.
pub fn unknown(reason: Incomplete) -> Unknown {
    match reason {
        Incomplete::Stopped(stop) => stop.into(),
        Incomplete::States(limit) => Unknown::state_limit(limit),
        Incomplete::Agents | Incomplete::Formula => Unknown::new(Reason::Unsupported, reason.to_string()),
    }
}
