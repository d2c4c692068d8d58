//! Liveness proofs for all sizes.
//!
//! A fair run that violates a property is either finite, which is a safety problem, or has a *limit*: the steps that
//! fire infinitely often, the states that each component visits infinitely often, and one recurring marking, the
//! *witness*. Fairness and the need to move in cycles put [`conditions`] on a limit. A [`fixpoint`] over the grammar
//! shows that no instance has a limit that satisfies them, and whatever more that takes is [learned](learn) from the
//! limits that remain.
//!
//! The input is a system, a property and a fairness assumption. The output is a certificate or an unrefuted limit. This
//! module does not search for counterexamples. `docs/internals/liveness.md` describes the method.

mod certify;
mod conditions;
mod decide;
mod exclusions;
mod fixpoint;
mod junction;
mod learn;
mod limit;
mod local;
mod outline;
mod query;
mod strategy;

pub use limit::Limit;
use paramcheck_base::limits::Phase;
pub use query::{Problem, Reachable};
pub use strategy::LivenessOutcome;

/// Tries to prove that no fair run of any instance is a violation. Each limit that remains at the end of an attempt is
/// passed to `is_real`; if that confirms a violation, the search ends.
pub fn decide(problem: &Problem<'_>, is_real: &mut dyn FnMut(&Limit) -> bool) -> LivenessOutcome {
    problem.budget.progress.enter(Phase::Proving);
    strategy::run(&query::Query::new(problem), is_real)
}
