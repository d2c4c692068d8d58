//! The engines for R-CHECK: the built-in search, and other verifiers.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::concrete::{fault_position, relevant_scope, to_result};
use paramcheck_checker::verifiers::Verifier;
use paramcheck_driver::text::plural;
use paramcheck_interface::Options;
use paramcheck_interface::{CheckResult, Checker, Decided, Detail, Failure, PropertyId};

use super::model::RcheckModel;
use super::semantics::trace;
use crate::verdict::{Foreign, Goal, Outcome, decide, started, unchecked_warning};

/// An engine, applied to a model.
struct Engine<'a> {
    model: &'a RcheckModel,
    options: Options<'a>,
    /// The engine for programs, or `None` for explicit search.
    verifier: Option<Verifier<'a>>,
}

/// Implements [`paramcheck_interface::Model::checker`].
pub(super) fn checker<'a>(
    model: &'a RcheckModel,
    engine: &str,
    options: &Options<'a>,
) -> Result<Box<dyn Checker + 'a>, Failure> {
    let verifier = paramcheck_checker::concrete::verifier(engine, options)?;
    Ok(Box::new(Engine { model, options: *options, verifier }))
}

/// The result of an explicit search.
pub(super) struct Searched {
    pub(super) result: CheckResult,
    /// The number of visited states.
    pub(super) visited: usize,
}

/// Decides one property by explicit search. It omits the warning about the published engine, which is about
/// this size only.
pub(super) fn search(
    model: &RcheckModel,
    id: PropertyId,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Searched, Failure> {
    let outcome = decide(&model.system, &[model.goals[id]], options, budget)?.remove(0);
    let visited = outcome.states;
    let engine = Engine { model, options: *options, verifier: None };
    Ok(Searched { result: engine.to_result(id, Outcome { warning: None, ..outcome }, budget)?, visited })
}

impl Checker for Engine<'_> {
    fn decide(&mut self, ids: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        let RcheckModel { source, system, .. } = self.model;
        let goals: Vec<Goal> = ids.iter().map(|id| self.model.goals[*id]).collect();
        let outcomes = match &self.verifier {
            None => decide(system, &goals, &self.options, budget)?,
            Some(verifier) => {
                let engine = started(system, &self.options, budget)?;
                Foreign { verifier, name: &source.name, system, engine, budget }.decide(&goals).collect()
            }
        };
        Ok(ids.iter().zip(outcomes).map(|(&id, outcome)| self.to_result(id, outcome, budget)).collect())
    }
}

impl Engine<'_> {
    fn to_result(&self, id: PropertyId, mut outcome: Outcome, budget: &Budget) -> Decided {
        let model = self.model;
        let property = &self.model.properties[id.index()];
        let states = outcome.states;
        match (&self.verifier, model.goals[id]) {
            (None, _) => {
                outcome.details.push(Detail::verbose("states", plural(states, "state")).with_value(states))
            }
            (Some(_), Goal::Spec(position, _)) => {
                outcome.warning = unchecked_warning(&model.system, &model.system.specs[position])
            }
            (Some(_), Goal::Deadlock | Goal::Fault) => {}
        }
        // A property from the command line has no position in the model's text.
        if let Some(warning) = &mut outcome.warning {
            warning.labels.retain(|label| label.span.end <= model.source.text.len());
        }
        let fault = outcome.violation().and_then(|found| Some(found.fault.as_ref()?.span));
        outcome.remarks.extend(fault.map(|span| fault_position(&model.source, span)));
        to_result(outcome, property, relevant_scope(model.scope(), property), budget, |found| {
            trace(model, property, found)
        })
    }
}
