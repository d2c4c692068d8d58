//! Liveness proofs for all sizes.
//!
//! A fair run that violates a property is either finite, which is a safety problem, or has a *recurrent set*: the
//! steps that fire infinitely often, the states that each component visits infinitely often, and one recurring
//! marking, the *witness*. Fairness and the need to move in cycles put [`conditions`] on a recurrent set. A
//! [`fixpoint`] over the grammar shows that no instance has a recurrent set that satisfies them, and whatever more
//! that takes is [learned](learn) from the recurrent sets that remain.
//!
//! The input is a system, a property and a fairness assumption. The output is a certificate or an unrefuted
//! recurrent set. This module does not search for counterexamples. `docs/internals/liveness.md` describes the
//! method.
//!
//! Esparza and Meyer (FMCAD 2015) likewise use traps to refute the transitions that fire infinitely often, in a single
//! net.

mod certify;
mod conditions;
mod decide;
mod dropping;
mod exclusions;
mod fixpoint;
mod junction;
mod learn;
mod local;
mod outline;
mod query;
mod recurrent_set;
mod strategy;

use std::collections::BTreeSet;

pub use dropping::decide_dropping;
use paramcheck_base::limits::Phase;
pub use query::{Problem, Reachable};
pub use recurrent_set::RecurrentSet;
pub use strategy::LivenessOutcome;

/// Tries to prove that no fair run of any instance is a violation. Each recurrent set that remains at the end of an
/// attempt is passed to `is_real`; if that confirms a violation, the search ends.
pub fn decide(problem: &Problem<'_>, is_real: &mut dyn FnMut(&RecurrentSet) -> bool) -> LivenessOutcome {
    problem.budget.progress.enter(Phase::Proving);
    strategy::run(&query::Query::new(problem, &BTreeSet::new()), is_real)
}
