//! Warnings about verdicts that are different under the published engine's semantics.
//!
//! Most properties with a send label have the same verdict in both semantics. So an affected property is checked a
//! second time, and there is no warning if the verdicts agree. Both semantics have the same steps unless an
//! out-of-range assignment is reachable, which has a warning of its own.

use paramcheck_emulation::rcheck::{Checked, Engine, Question, Reducer};
use paramcheck_rcheck::dialect::{Translation, fault_warning, translate};
use paramcheck_rcheck::model::{Spec, System};
use paramcheck_temporal::check::{Answer as Found, Options as Search};
use paramcheck_text::diagnostic::Diagnostic;

use super::{Answer, Decider, Options, Status};

/// The maximum number of states in the second check of a property.
const MAX_STATES: usize = 20_000;

impl Decider<'_> {
    /// The warnings for these answers to the properties and to the search for a fault.
    pub(super) fn dialect_warnings(self, answers: &[Answer], fault: Option<&Answer>) -> Vec<Diagnostic> {
        let mut warnings = Vec::new();
        if let Some(Status::Violated(violation)) = fault.map(|fault| &fault.status) {
            warnings.extend(violation.fault.as_ref().and_then(fault_warning));
        }
        let decided =
            self.system.specs.iter().zip(answers).filter_map(|(spec, answer)| match answer.status {
                Status::Unknown(_) => None,
                _ => Some((affected(self.system, spec)?, matches!(answer.status, Status::Proved(_)))),
            });
        let decided: Vec<(Translation, bool)> = decided.collect();
        if decided.is_empty() {
            return warnings;
        }
        let mut engine = self.engine;
        let mut reducer = Reducer::new(&engine);
        for (translation, ours) in &decided {
            let theirs = holds(&mut engine, &mut reducer, &translation.spec, self.options);
            warnings.extend((theirs != Some(*ours)).then(|| translation.warning(theirs.is_some())));
        }
        warnings
    }
}

/// The warnings for a system that only other verifiers check.
pub(super) fn unchecked(system: &System) -> Vec<Diagnostic> {
    system.specs.iter().filter_map(|spec| Some(affected(system, spec)?.warning(false))).collect()
}

/// The translation of a property, if it may mean something else in the published engine.
fn affected(system: &System, spec: &Spec) -> Option<Translation> {
    (!system.as_rcheck).then(|| translate(system, spec)).filter(|found| !found.differences.is_empty())
}

/// Whether a property holds, if a small search decides it.
fn holds<'a>(
    engine: &mut Engine<'a>,
    reducer: &mut Reducer<'a>,
    spec: &'a Spec,
    options: &Options,
) -> Option<bool> {
    let question = Question::new(engine, &spec.formula, &spec.observations);
    let max_states = options.max_states.min(MAX_STATES);
    let search = Search { fairness: options.fairness, max_states, memory: options.memory };
    let mut checked = Checked { engine, question: &question };
    match reducer.check(&mut checked, &spec.formula, &search, &options.budget) {
        _ if question.is_undefined() => None,
        Found::Holds => Some(true),
        Found::Violated(_) => Some(false),
        Found::Fault(..) | Found::Unknown(_) => None,
    }
}
