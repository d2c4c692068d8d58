//! Other verifiers as engines for the instances of a protocol. They decide safety properties, one instance at a time.

use paramcheck_dispatch::Finding;
use paramcheck_dispatch::concrete::{relevant_scope, to_result};
use paramcheck_dispatch::verifiers::Verifier;
use paramcheck_interface::Options;
use paramcheck_interface::{Bug, CheckResult, Checker, Decided, Failure, PropertyId};
use paramcheck_rewriting_variables::semantics::Interpreter;
use paramcheck_text::limits::{Budget, Outcome};

use super::explore::Prepared;
use super::semantics::Reference;
use super::vacuity::Vacuity;
use super::{Goal, ProtocolModel};
use crate::language::instance::search_limits;
use crate::verdict::Status;
use crate::verdict::protocol::foreign::run_verifier;

/// An engine, applied to a model.
struct Engine<'a> {
    model: &'a ProtocolModel,
    options: Options<'a>,
    /// The engine for programs, or `None` for explicit search.
    verifier: Option<Verifier<'a>>,
}

/// Implements [`paramcheck_interface::Model::checker`].
pub(super) fn checker<'a>(
    model: &'a ProtocolModel,
    engine: &str,
    options: &Options<'a>,
) -> Result<Box<dyn Checker + 'a>, Failure> {
    let verifier = paramcheck_dispatch::concrete::verifier(engine, options)?;
    Ok(Box::new(Engine { model, options: *options, verifier }))
}

impl Checker for Engine<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        properties.iter().map(|&id| self.run_verifier(id, budget)).collect()
    }
}

impl Engine<'_> {
    /// Runs the verifier on each instance that has an initial state, and stops at the first one without a proof.
    fn run_verifier(&self, id: PropertyId, budget: &Budget) -> Result<Decided, Failure> {
        let model = self.model;
        let selected = self.model.selection(budget)?;
        let (property, goal) = model.get(id)?;
        let conclude = |finding| {
            let scope = relevant_scope(model.scope(), property);
            Ok(to_result(finding, property, scope, budget, |_| {
                Err(Bug::new("a counterexample has no instance"))
            }))
        };
        let (Some(verifier), Goal::Safety(violation)) = (&self.verifier, goal) else {
            return conclude(Finding::unsupported(
                "only the engine `explicit` can check this kind of property",
            ));
        };
        let mut instances = selected.all(&model.core.system, model.signature());
        let mut proof = None;
        let mut vacuity = Vacuity::default();
        while let Some(next) = instances.next(budget).transpose() {
            let unfolded = match next {
                Ok(unfolded) => unfolded,
                Err(limit) => return conclude(Finding::unknown(limit)),
            };
            let Prepared { instance, system, .. } =
                match model.prepare(&unfolded, &search_limits(&self.options, &unfolded, budget))? {
                    Ok(prepared) if prepared.system.has_initial_state() => prepared,
                    Ok(prepared) => {
                        vacuity.record(model, &prepared);
                        continue;
                    }
                    Err(limit) => return conclude(Finding::unknown(limit)),
                };
            let finding = run_verifier(verifier, &instance, &system, &property.name, violation, budget);
            if let Ok(Status::Violated(run)) = finding.status {
                budget.progress.record(&property.name, Outcome::Violated);
                let mut reference =
                    Reference::new(model, Interpreter::new(&instance, &budget.for_evidence()));
                let scope = relevant_scope(unfolded.scope(&model.core), property);
                let result = reference.violated(property, violation, run, scope);
                return Ok(result.map(|result| CheckResult { transcript: finding.transcript, ..result }));
            } else if !finding.is_proved() {
                return conclude(finding);
            }
            proof = Some(finding);
        }
        let proof = proof.ok_or_else(|| model.no_initial_state(&selected.components(&model.core.system)))?;
        conclude(Finding { warning: vacuity.warning(model), ..proof })
    }
}
