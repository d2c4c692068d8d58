//! Warnings about verdicts that are different under the published engine's semantics.
//!
//! Most properties with a send label have the same verdict in both semantics. So an affected property is checked a
//! second time, and there is no warning if the verdicts agree. Both semantics have the same steps unless an
//! out-of-range assignment is reachable, which has a warning of its own.

use paramcheck_explicit::result::{Limits, SearchResult};
use paramcheck_rcheck_model::dialect::{Translation, fault_warning, translate};
use paramcheck_rcheck_model::model::{Spec, System};
use paramcheck_text::diagnostic::Diagnostic;

use super::{Decider, Goal, Outcome, Status};

/// The maximum number of states in the second check of a property.
const MAX_STATES: usize = 20_000;

impl Decider<'_> {
    /// Adds the warning, if there is one, to the outcome of each goal.
    pub(super) fn add_dialect_warnings(&mut self, goals: &[Goal], outcomes: &mut [Outcome]) {
        let limits = Limits { max_states: self.limits.max_states.min(MAX_STATES), ..self.limits };
        for (goal, Outcome { status, warning, .. }) in goals.iter().zip(outcomes) {
            match (*goal, &*status) {
                (Goal::Fault, Ok(Status::Violated(found))) => {
                    *warning = found.fault.as_ref().and_then(fault_warning);
                }
                (Goal::Spec(position, fairness), Ok(ours @ (Status::Proved(_) | Status::Violated(_)))) => {
                    let Some(translation) = affected(self.system, &self.system.specs[position]) else {
                        continue;
                    };
                    let Spec { formula, observations, .. } = &translation.spec;
                    let theirs = match self.reducer.check(formula, observations, fairness, &limits) {
                        SearchResult::Holds => Some(true),
                        SearchResult::Violated(_) => Some(false),
                        SearchResult::Fault(_) | SearchResult::Unknown(_) => None,
                    };
                    let agree = theirs == Some(matches!(ours, Status::Proved(_)));
                    *warning = (!agree).then(|| translation.warning(theirs.is_some()));
                }
                _ => {}
            }
        }
    }
}

/// The warning for a property that only another verifier checks.
pub fn unchecked_warning(system: &System, spec: &Spec) -> Option<Diagnostic> {
    Some(affected(system, spec)?.warning(false))
}

/// The translation of a property, if it may mean something else in the published engine.
fn affected(system: &System, spec: &Spec) -> Option<Translation> {
    (!system.as_rcheck).then(|| translate(system, spec)).filter(|found| !found.differences.is_empty())
}
