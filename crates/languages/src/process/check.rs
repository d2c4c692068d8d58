//! The engines for processes: the built-in search, and other verifiers.

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_interface::{
    Answer, Bug, CheckedBy, Checker, Decided, Detail, Failure, Kind, Options, Proof, Property, PropertyId,
    Scope,
};
use paramcheck_process::model::Check;
use paramcheck_process::show;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use paramcheck_verdict::Status;
use paramcheck_verdict::process::{Checked, Explored, ProcessChecker, ProcessProof};
use paramcheck_verdict::verifiers::{EXPLICIT, Verifier};

use super::model::ProcessModel;
use super::semantics::trace;

/// The maximum number of actions that a remark names.
const MAX_NAMED: usize = 4;

struct Engine<'a> {
    model: &'a ProcessModel,
    options: Options<'a>,
    /// Absent for the built-in engine.
    verifier: Option<Verifier<'a>>,
}

pub(super) fn checker<'a>(
    model: &'a ProcessModel,
    engine: &str,
    options: &Options<'a>,
) -> Result<Box<dyn Checker + 'a>, Failure> {
    let verifier = (engine != EXPLICIT).then(|| Verifier::new(engine, options)).transpose()?;
    Ok(Box::new(Engine { model, options: *options, verifier }))
}

impl Checker for Engine<'_> {
    fn decide(&mut self, ids: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        let model = self.model;
        let checks: Vec<Check> = ids.iter().map(|id| model.system.checks[id.index()].clone()).collect();
        let (process, properties) =
            (model.with_checks(&checks), ids.iter().map(|id| &model.properties[id.index()]));
        let Some(verifier) = &self.verifier else {
            let found = ProcessChecker::new(process, model.schedule, &self.options, budget).decide();
            let results = properties.zip(found.checks);
            return Ok(results
                .map(|(property, checked)| self.answer(property, checked, found.explored))
                .collect());
        };
        let replies = properties.zip(process.ask(verifier, model.schedule, budget));
        let answers = replies.map(|(property, reply)| {
            let status = |run| Ok(trace(model, property, &run).into());
            reply.into_answer(verifier, property, self.scope(property), budget, status)
        });
        Ok(answers.collect())
    }
}

impl Engine<'_> {
    fn scope(&self, property: &Property) -> Scope {
        let mut scope = self.model.scope();
        // Fairness excludes no finite run.
        scope.settings.fairness.take_if(|_| matches!(property.kind, Kind::Error | Kind::Invariant));
        scope
    }

    fn answer(&self, property: &Property, checked: Checked, explored: Explored) -> Decided {
        let (states, mut remarks) = (plural(explored.states, "state"), Vec::new());
        let status = match checked.status.map_err(Bug::new)? {
            Status::Proved(proof) => {
                let actions =
                    checked.never_offered.iter().map(|labels| show::action(&self.model.system, labels));
                let names = actions.take(MAX_NAMED).map(|action| format!("`{action}`")).join(", ");
                let more = if checked.never_offered.len() > MAX_NAMED { ", …" } else { "" };
                if !names.is_empty() {
                    remarks.push(format!(
                        "the property mentions {names}{more}, which no reachable state offers"
                    ));
                }
                let checked_by = match proof {
                    ProcessProof::Rechecked => CheckedBy::ReferenceSemantics,
                    ProcessProof::Explored => CheckedBy::Nobody,
                };
                Proof::new(&states, checked_by).into()
            }
            Status::Violated(run) => trace(self.model, property, &run).into(),
            Status::Unknown(unknown) => unknown.into(),
        };
        let size = format!("{states}, {}", plural(explored.transitions, "transition"));
        let mut details = vec![Detail::verbose("states", size).with_value(explored.states)];
        if checked.is_alone && self.options.cluster.is_some() {
            details.push(Detail::not_distributed());
        }
        Ok(Answer { remarks, details, ..Answer::new(property.clone(), self.scope(property), status) })
    }
}
