//! The engines for processes: the built-in search, and other verifiers.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_ccs_model::model::System;
use paramcheck_ccs_model::semantics::check::Execution;
use paramcheck_ccs_model::show;
use paramcheck_checker::Finding;
use paramcheck_checker::concrete::{relevant_scope, to_result};
use paramcheck_checker::verifiers::Verifier;
use paramcheck_driver::schedule::Method;
use paramcheck_driver::text::plural;
use paramcheck_interface::{Checker, Decided, Detail, Extent, Failure, Options, PropertyId, Scope, Settings};

use super::model::{ProcessModel, Requirement};
use super::semantics::{empty_trace, trace};
use super::text::Main;
use crate::verdict::{Findings, ProcessChecker, of_formula, of_processes};

/// The maximum number of actions that one remark lists.
const MAX_NAMED: usize = 4;

/// An engine, applied to a model.
struct Engine<'a> {
    /// The engine, if it is a built-in one.
    method: Option<Method>,
    model: &'a ProcessModel,
    options: Options<'a>,
    /// The engine for programs, or `None` for explicit search.
    verifier: Option<Verifier<'a>>,
}

pub(super) fn checker<'a>(
    model: &'a ProcessModel,
    name: &str,
    options: &Options<'a>,
) -> Result<Box<dyn Checker + 'a>, Failure> {
    Ok(Box::new(Engine {
        method: Method::named(name),
        model,
        options: *options,
        verifier: paramcheck_checker::concrete::verifier(name, options)?,
    }))
}

impl Checker for Engine<'_> {
    fn decide(&mut self, ids: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        let Engine { model, options, verifier, .. } = &*self;
        let mut checks = Vec::new();
        for id in ids {
            let finding = match &model.requirements[*id] {
                Requirement::Check(check) => {
                    checks.push(check.clone());
                    continue;
                }
                Requirement::Comparison(comparison) => of_processes(comparison, self.method, options, budget),
                Requirement::Satisfaction(satisfaction) => {
                    of_formula(satisfaction, self.method, options, budget)
                }
            };
            // Such a property is alone in its group.
            let property = &model.properties[id.index()];
            let scope = Scope::new(Extent::System, &Settings::default());
            return Ok(vec![to_result(finding, property, scope, budget, |()| {
                Ok(empty_trace(model, property, budget))
            })]);
        }
        model.text.require_system()?;
        let process = model.with_checks(&checks);
        let findings = match verifier {
            Some(verifier) => process.run_verifier(verifier, model.schedule, budget).collect(),
            None => annotated(
                &model.system,
                ProcessChecker::new(process, model.schedule, options, budget).decide(),
            ),
        };
        let results =
            ids.iter().map(|id| &model.properties[id.index()]).zip(findings).map(|(property, finding)| {
                let scope = relevant_scope(model.scope(), property);
                let mut result =
                    to_result(finding, property, scope, budget, |run| Ok(trace(model, property, &run)))?;
                if let Main::Chosen { doubt, .. } = &model.text.main {
                    result.warnings.extend(doubt.clone());
                }
                Ok(result)
            });
        Ok(results.collect())
    }
}

/// Annotates the built-in engine's findings with the size of the state space and with remarks on vacuous
/// proofs.
fn annotated(system: &System, found: Findings) -> Vec<Finding<Execution>> {
    let Findings { explored, mut checks, never_offered } = found;
    let size =
        format!("{}, {}", plural(explored.states, "state"), plural(explored.transitions, "transition"));
    for (finding, actions) in checks.iter_mut().zip(never_offered) {
        finding.details.push(Detail::verbose("states", &size).with_value(explored.states));
        if finding.is_proved() && !actions.is_empty() {
            let mut names =
                actions.iter().take(MAX_NAMED).map(|labels| format!("`{}`", show::action(system, labels)));
            let names = names.join(", ");
            let more = if actions.len() > MAX_NAMED { ", …" } else { "" };
            finding
                .remarks
                .push(format!("the property mentions {names}{more}, which no reachable state offers"));
        }
    }
    checks
}
