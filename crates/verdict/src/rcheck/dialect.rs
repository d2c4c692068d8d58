//! Warnings about verdicts that are different under the published engine's semantics.
//!
//! Most properties with a send label have the same verdict in both semantics. So an affected property is checked a
//! second time, and there is no warning if the verdicts agree. Both semantics have the same steps unless an
//! out-of-range assignment is reachable, which has a warning of its own.

use paramcheck_rcheck::dialect::{Translation, fault_warning, translate};
use paramcheck_rcheck::model::{Formula, Observation, Spec, System};
use paramcheck_rcheck_engine::{Checked, Engine, Question, Reducer};
use paramcheck_temporal::check::{Answer as Found, Options as Search};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Budget;

use super::{Decider, Goal, Outcome, Status};

/// The maximum number of states in the second check of a property.
const MAX_STATES: usize = 20_000;

impl Decider<'_> {
    /// Adds the warning, if there is one, to the outcome of each goal.
    pub(super) fn add_dialect_warnings(self, goals: &[Goal], outcomes: &mut [Outcome]) {
        let mut decided = Vec::new();
        for (goal, Outcome { status, warning, .. }) in goals.iter().zip(outcomes) {
            match (*goal, &*status) {
                (Goal::Fault, Ok(Status::Violated(found))) => {
                    *warning = found.fault.as_ref().and_then(fault_warning);
                }
                (Goal::Spec(position, fairness), Ok(ours @ (Status::Proved(_) | Status::Violated(_)))) => {
                    let found = affected(self.system, &self.system.specs[position]);
                    let ours = matches!(ours, Status::Proved(_));
                    decided.extend(found.map(|translation| (translation, fairness, ours, warning)));
                }
                _ => {}
            }
        }
        if decided.is_empty() {
            return;
        }
        let mut engine = self.engine;
        let mut reducer = Reducer::new(&engine);
        let max_states = self.limits.max_states.min(MAX_STATES);
        for (translation, fairness, ours, warning) in &mut decided {
            let search = Search { fairness: *fairness, max_states, ..self.limits };
            let Spec { formula, observations, .. } = &translation.spec;
            let theirs = holds(&mut engine, &mut reducer, formula, observations, &search, self.budget);
            **warning = (theirs != Some(*ours)).then(|| translation.warning(theirs.is_some()));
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

/// Whether a property holds, if a small search decides it.
pub(super) fn holds<'a>(
    engine: &mut Engine<'a>,
    reducer: &mut Reducer<'a>,
    formula: &Formula,
    observations: &'a [Observation],
    search: &Search,
    budget: &Budget,
) -> Option<bool> {
    let question = Question::new(engine, formula, observations);
    let mut checked = Checked { engine, question: &question };
    match reducer.check(&mut checked, formula, search, budget) {
        _ if question.is_undefined() => None,
        Found::Holds => Some(true),
        Found::Violated(_) => Some(false),
        Found::Fault(..) | Found::Unknown(_) => None,
    }
}
