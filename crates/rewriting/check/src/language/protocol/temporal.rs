//! Liveness and LTL properties of the instances of a protocol.

use paramcheck_driver::text::plural;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{CheckResult, Decided, End, Failure, Fairness, Kind, Scope, Trace};
use paramcheck_rewriting_model::live::NamedLiveness;
use paramcheck_rewriting_variables::instance::Instance;
use paramcheck_rewriting_variables::semantics::Interpreter;
use paramcheck_rewriting_variables::temporal::{Assumption, Demand, Ltl, Obligation, Response};
use paramcheck_text::diagnostic::codes::input::NO_COMPONENT;

use super::ProtocolModel;
use super::check::{Task, Totals};
use super::explore::Prepared;
use super::semantics::Reference;
use crate::language::sizes;
use crate::verdict::Status;
use crate::verdict::live::{MAY_END, granted, level, ltl_assumption, strongest};
use crate::verdict::protocol::temporal::{Lasso, check, explain_cycle};

/// The default state limit for a temporal property, whose search needs more time and memory per state.
const MAX_STATES: usize = 5_000_000;

/// A temporal property.
#[derive(Clone, Debug)]
pub(super) enum Temporal {
    Liveness(NamedLiveness),
    Response(Box<Response>),
    Ltl(Ltl),
}

impl ProtocolModel {
    /// The fairness assumption of a property, from the declarations and the settings.
    pub(super) fn assumption(&self, temporal: &Temporal) -> Assumption {
        match (temporal, self.core.settings.fairness) {
            (Temporal::Liveness(_) | Temporal::Response(_), choice) => {
                Assumption::PerAction(granted(choice, &self.protocol.fairness))
            }
            (Temporal::Ltl(_), choice) => ltl_assumption(choice, &self.protocol.fairness),
        }
    }

    /// The fairness that the scope of a result states.
    pub(super) fn stated_fairness(&self, temporal: &Temporal) -> Option<Fairness> {
        match (temporal, self.assumption(temporal)) {
            (Temporal::Liveness(live), Assumption::PerAction(own)) => {
                (!live.form.is_possibility()).then(|| level(strongest(&own)))
            }
            (_, Assumption::PerAction(own)) => Some(level(strongest(&own))),
            _ => self.core.settings.fairness,
        }
    }

    /// The obligations of a property in an instance.
    pub(super) fn obligations(
        &self,
        instance: &Instance<'_>,
        temporal: &Temporal,
    ) -> Result<Vec<Obligation>, Failure> {
        match temporal {
            Temporal::Liveness(live) => Ok(instance.obligations(&live.form)),
            Temporal::Response(response) => Ok(instance.responses(response)),
            Temporal::Ltl(ltl) => instance.obligation(ltl).map(|own| vec![own]).map_err(|missing| {
                let system = &self.core.system;
                let components = sizes::of_net(&self.core.system, instance.net);
                let name = format!("{}#{}", system.types[missing.component_type].name, missing.number);
                let help =
                    "the components of each type are numbered from 1; select a larger instance with --size";
                Failure::input(
                    &NO_COMPONENT,
                    format!("the instance with {components} has no component `{name}`"),
                    help,
                )
            }),
        }
    }

    /// Checks the temporal property of `task` in one instance, whose scope is `scope`.
    pub(super) fn check_temporal(
        &self,
        task: &mut Task<'_>,
        temporal: &Temporal,
        prepared: &Prepared<'_>,
        scope: Scope,
        limits: &Limits<'_>,
        totals: &mut Totals,
    ) -> Result<(), Failure> {
        let Prepared { instance, system } = prepared;
        let assumption = self.assumption(temporal);
        let limits = Limits { max_states: limits.max_states.min(MAX_STATES), ..*limits };
        for obligation in self.obligations(instance, temporal)? {
            let checked = check(instance, system, &obligation, &assumption, &limits);
            totals.cost += checked.states;
            totals.has_fault |= checked.has_fault;
            match checked.status {
                Ok(Status::Proved(())) => continue,
                Ok(Status::Unknown(limit)) => task.limit = Some((limit, instance.net.components().len())),
                Ok(Status::Violated(lasso)) => {
                    let mut scope = scope.clone();
                    scope.settings.fairness = self.stated_fairness(temporal);
                    let interpreter = Interpreter::new(instance, &limits.budget.for_evidence());
                    // If time is up, only the remarks are lost.
                    let is_per_action = matches!(assumption, Assumption::PerAction(_));
                    let remarks = is_per_action
                        .then(|| explain_cycle(&interpreter, &lasso, obligation.component, &assumption).ok())
                        .flatten();
                    let fault = fault_remark(&interpreter, temporal, &lasso);
                    let result = violated(
                        &mut Reference::new(self, interpreter),
                        task,
                        &obligation,
                        lasso,
                        checked.stops,
                        scope,
                    );
                    task.result = Some(result.map(|mut result| {
                        result.remarks.extend(remarks.into_iter().flatten().chain(fault));
                        result
                    }));
                }
                Err(bug) => task.result = Some(Err(bug)),
            }
            break;
        }
        Ok(())
    }
}

/// Points out the first state of a counterexample in which an atom of an LTL property has a runtime error.
fn fault_remark(interpreter: &Interpreter<'_>, temporal: &Temporal, lasso: &Lasso) -> Option<String> {
    let Temporal::Ltl(ltl) = temporal else { return None };
    let conditions = ltl.conditions();
    lasso.run.states().enumerate().find_map(|(steps, state)| {
        let fault =
            conditions.iter().find_map(|condition| interpreter.holds(condition, state).ok()?.err())?;
        Some(format!(
            "after {}, an atom of the property causes a runtime error: {}",
            plural(steps, "step"),
            fault.problem
        ))
    })
}

fn violated(
    reference: &mut Reference<'_>,
    task: &Task<'_>,
    obligation: &Obligation,
    lasso: Lasso,
    stops: bool,
    scope: Scope,
) -> Decided {
    let end = lasso.loop_from.map_or_else(|| reference.end(lasso.run.last()), |from| End::Loop { from });
    let witness = obligation.component.map(|component| reference.name(component));
    let remark = match (&obligation.demand, &witness) {
        _ if task.property.kind == Kind::Ltl && !stops => None,
        (Demand::Possible(_), _) => Some("the goal cannot be reached from the last state".to_owned()),
        _ if end == End::Open => Some(MAY_END.to_owned()),
        (_, witness) => witness.as_ref().map(|name| format!("{name} starves")),
    };
    let trace =
        Trace { witnesses: Vec::from_iter(witness), ..reference.record(task.property, lasso.run, end)? };
    Ok(CheckResult {
        remarks: Vec::from_iter(remark),
        ..CheckResult::new(task.property.clone(), scope, trace.into())
    })
}
