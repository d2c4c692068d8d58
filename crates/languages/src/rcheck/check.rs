//! The engines for R-CHECK: the built-in search, and other verifiers.

use paramcheck_driver::text::plural;
use paramcheck_interface::{
    Answer, CheckedBy, Checker, Decided, Detail, Failure, Options, Proof, PropertyId, Scope,
};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Budget;
use paramcheck_verdict::Status;
use paramcheck_verdict::rcheck::{
    self, Foreign, Goal, Outcome, Violation, decide, started, unchecked_warning,
};
use paramcheck_verdict::verifiers::{EXPLICIT, Verifier};

use super::model::RcheckModel;
use super::semantics::trace;

struct Engine<'a> {
    model: &'a RcheckModel,
    options: Options<'a>,
    /// Absent for the built-in engine.
    verifier: Option<Verifier<'a>>,
}

pub(super) fn checker<'a>(
    model: &'a RcheckModel,
    engine: &str,
    options: &Options<'a>,
) -> Result<Box<dyn Checker + 'a>, Failure> {
    let verifier = (engine != EXPLICIT).then(|| Verifier::new(engine, options)).transpose()?;
    Ok(Box::new(Engine { model, options: *options, verifier }))
}

impl Checker for Engine<'_> {
    fn decide(&mut self, ids: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        let (model, system) = (self.model, &self.model.system);
        let goals: Vec<Goal> = ids.iter().map(|id| model.goals[*id]).collect();
        let Some(verifier) = &self.verifier else {
            let outcomes = ids.iter().zip(decide(system, &goals, &self.options, budget)?);
            return Ok(outcomes.map(|(id, outcome)| self.answer(*id, outcome)).collect());
        };
        let engine = started(system, &self.options, budget)?;
        let replies = Foreign { verifier, name: &model.source.name, system, engine, budget }.decide(&goals);
        let answers = ids.iter().zip(replies).map(|(&id, reply)| {
            let (property, remarks) = (model.property(id), self.fault_position(&reply.status));
            let status = |found: Violation| Ok(trace(model, property, &found)?.into());
            let warning = match model.goals[id] {
                Goal::Spec(position, _) => unchecked_warning(system, &system.specs[position]),
                Goal::Deadlock | Goal::Fault => None,
            };
            let answer = reply.into_answer(verifier, property, self.scope(id), budget, status)?;
            Ok(Answer { remarks, warnings: self.warnings(warning), ..answer })
        });
        Ok(answers.collect())
    }
}

impl Engine<'_> {
    fn scope(&self, id: PropertyId) -> Scope {
        let mut scope = self.model.scope();
        // Fairness excludes no finite run.
        scope.settings.fairness.take_if(|_| !matches!(self.model.goals[id], Goal::Spec(..)));
        scope
    }

    fn answer(&self, id: PropertyId, outcome: Outcome) -> Decided {
        let (property, status, states) =
            (self.model.property(id), outcome.status?, plural(outcome.states, "state"));
        let mut remarks = self.fault_position(&status);
        remarks.extend(outcome.vacuous.map(|vacuous| vacuous.text().to_owned()));
        let status = match status {
            Status::Proved(rcheck::Proof::Rechecked) => {
                Proof::new(&states, CheckedBy::ReferenceSemantics).into()
            }
            Status::Proved(rcheck::Proof::Searched) => Proof::new(&states, CheckedBy::Nobody).into(),
            Status::Violated(found) => trace(self.model, property, &found)?.into(),
            Status::Unknown(unknown) => unknown.into(),
        };
        let mut details = vec![Detail::verbose("states", states).with_value(outcome.states)];
        if outcome.is_alone {
            details.push(Detail::not_distributed());
        }
        let (answer, warnings) =
            (Answer::new(property.clone(), self.scope(id), status), self.warnings(outcome.warning));
        Ok(Answer { remarks, details, warnings, elapsed: outcome.elapsed, ..answer })
    }

    /// The remark that locates a runtime error. The trace has no line numbers, so that it survives edits.
    fn fault_position<P, U>(&self, status: &Status<P, Violation, U>) -> Vec<String> {
        let Status::Violated(Violation { fault: Some(fault), .. }) = status else { return Vec::new() };
        vec![format!("the runtime error is in line {}", self.model.source.line_column(fault.span.start).0)]
    }

    /// Removes the labels that refer to a property from the command line, which is not in the model's text.
    fn warnings(&self, mut warning: Option<Diagnostic>) -> Vec<Diagnostic> {
        if let Some(warning) = &mut warning {
            warning.labels.retain(|label| label.span.end <= self.model.source.text.len());
        }
        Vec::from_iter(warning)
    }
}
