//! Checks a temporal property without the variables that cannot affect it, since they may keep states from repeating.
//!
//! The search runs on a protocol in which they are frozen. A counterexample is then extended to the whole model, and
//! rechecked there. `docs/internals/numbers.md` has the argument.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_checker::Status;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Reason, Truth, Unknown};
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_protocol::model::{NONE, Protocol, VariableId};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_protocol::semantics::{Interpreter, Known, Step};
use paramcheck_rewriting_protocol::temporal::Obligation;
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold;

use super::{Observations, Query, Sweep, Totals};
use crate::encoded::{Run, Violated};
use crate::safety::{Counterexample, Found, not_built};
use crate::subject::{Invalid, Subject, obligations};
use crate::temporal::{Lasso, Refutation, check, judge};

/// The amounts by which the bounds are raised, until the unobserved numbers of a counterexample fit.
const MARGINS: [usize; 9] = [0, 1, 2, 4, 8, 16, 32, 64, 128];

/// The search for one property, in a model that has unobserved variables.
pub(super) struct Frozen<'a> {
    whole: Sweep<'a>,
    temporal: &'a Temporal,
    unobserved: Vec<VariableId>,
    /// The protocol in which no step assigns them.
    protocol: Protocol,
}

impl<'a> Frozen<'a> {
    /// Returns the searches that together decide a temporal property. `None` stands for that of the whole model.
    ///
    /// For `local_deadlock`, each type observes its own variables, but not the statistics of the others.
    pub(super) fn searches(whole: Sweep<'a>, goal: &'a Goal) -> Vec<Option<Self>> {
        let protocol = whole.subject.protocol;
        let Goal::Temporal(temporal) = goal else { unreachable!("the property is temporal") };
        let mut sets = Vec::new();
        if let Temporal::LocalDeadlock(local) = temporal {
            for watched in &local.types {
                sets.push(protocol.unobserved_besides(&watched.may_stop, &watched.variables));
            }
        } else {
            sets.push(protocol.unobserved(goal.conditions()));
        }

        let mut searches = Vec::new();
        for unobserved in sets.into_iter().unique() {
            let frozen = protocol.freezing(&unobserved);
            searches.push(frozen.map(|protocol| Frozen { whole, temporal, unobserved, protocol }));
        }
        searches
    }

    fn subject(&self) -> Subject<'_> {
        Subject { protocol: &self.protocol, ..self.whole.subject }
    }

    /// Checks the property in one instance.
    pub(super) fn check(
        &self,
        net: &Net,
        query: &mut Query<'_>,
        limits: &Limits<'_>,
        totals: &mut Totals,
        seen: &mut Observations,
    ) -> Result<(), Invalid> {
        let subject = self.subject();
        match subject.encode_for_search(net, &[query.goal], &self.whole.options, seen, limits)? {
            Ok(encoded) => {
                Sweep { subject, ..self.whole }.check_temporal(
                    &encoded,
                    None,
                    vec![query],
                    limits,
                    totals,
                )?;
                seen.record_enabled(&encoded);
            }
            Err(limit) => query.record(Ok(Status::Unknown(limit))),
        }

        // The whole model may reach a runtime error only beyond the bounds, where the check of `fault` would miss it.
        query.may_lack_runs |= totals.has_fault || query.tally.is_incomplete;

        if query.result.take_if(|result| result.is_ok()).is_some() {
            let found = self.counterexample(net, &query.assumptions[0], limits)?;
            query.record(found);
        }
        Ok(())
    }

    /// Returns a counterexample of the whole model, given that the frozen one has one in `net`. Its bounds may be larger.
    fn counterexample(
        &self,
        net: &Net,
        assumption: &Fairness,
        limits: &Limits<'_>,
    ) -> Result<Found<Violated>, Invalid> {
        let system = self.whole.subject.architecture();
        let components = system.strip_bounds(net.tree()).into_owned();
        for margin in MARGINS {
            let mut bounds = system.bounds(net.tree());
            for (bound, &bounded) in
                bounds.iter_mut().zip_eq(&system.bounded).filter(|(_, bounded)| bounded.is_numeric())
            {
                *bound = (*bound + margin).min(*system.possible_bounds(bounded).end());
            }

            let larger = unfold(system, &system.with_bounds(components.clone(), &bounds));
            match self.search(&larger, assumption, limits)? {
                Ok(Status::Proved(())) => {}
                found => return Ok(found),
            }
        }

        let text = "a counterexample was found, but its numbers are too large to recheck it";
        Ok(Ok(Status::Unknown(Unknown::new(Reason::Inconclusive, text))))
    }

    /// Searches `net` for a counterexample of the frozen model, and extends it. A proof means only that this has failed.
    fn search(
        &self,
        net: &Net,
        assumption: &Fairness,
        limits: &Limits<'_>,
    ) -> Result<Found<Violated>, Invalid> {
        let unknown = |why| Ok(Ok(Status::Unknown(why)));
        let subject = Subject { trivial: None, ..self.subject() };
        let encoded = match subject.encode_for_search(
            net,
            &[],
            &self.whole.options,
            &mut Observations::default(),
            limits,
        )? {
            Ok(encoded) => encoded,
            Err(limit) => return unknown(limit),
        };
        let (instance, system) = encoded.system().expect("the subject has no nets");
        let whole = self.whole.subject.represented(net, Some(instance.representation.clone()), limits.budget);
        let (whole, obligations) = match (whole, obligations(instance, self.temporal)?) {
            (Ok(whole), Ok(obligations)) => (whole, obligations),
            (Err(reason), _) | (_, Err(reason)) => return unknown(not_built(reason)),
        };

        let found = match check(instance, system, &obligations, assumption, limits).status {
            Ok(Status::Violated(found)) => found,
            Ok(Status::Proved(())) => return Ok(Ok(Status::Proved(()))),
            Ok(Status::Unknown(why)) => return unknown(why),
            Err(bug) => return Ok(Err(bug)),
        };
        let interpreter = Interpreter::new(&whole, &limits.budget.for_evidence());
        Ok(Ok(match extended(&interpreter, &self.unobserved, &found, &obligations, assumption) {
            Ok(Some(extended)) => Status::Violated(Violated::new(&whole, Run::Lasso(extended))),
            Ok(None) => Status::Proved(()),
            Err(stop) => Status::Unknown(stop.into()),
        }))
    }
}

/// Takes the steps of a counterexample in an instance that also assigns the `unobserved` variables, and rechecks it.
/// Returns `None` if the bounds are too small.
pub(super) fn extended(
    interpreter: &Interpreter<'_>,
    unobserved: &[VariableId],
    found: &Refutation,
    obligations: &[Obligation],
    assumption: &Fairness,
) -> Result<Option<Refutation>, Stop> {
    let frozen = &found.lasso.run;
    let mut run = Counterexample { initial: frozen.initial.clone(), steps: Vec::new() };
    for (wanted, target) in frozen.steps.iter().zip_eq(frozen.states().skip(1)) {
        let is_wanted = |step: &Step| {
            let freeze = |state| interpreter.instance.with_values_of(state, unobserved, target);
            Step { target: step.target.clone().map(freeze), ..step.clone() } == *wanted
        };
        let steps =
            interpreter.steps_toward(run.last(), &chosen_values(interpreter, wanted, target), target)?;
        let Some(step) = steps.into_iter().find(is_wanted) else { return Ok(None) };
        run.steps.push(step);
    }

    let lasso = Lasso { run, ..found.lasso };
    for obligation in obligations.iter().filter(|obligation| obligation.component == found.component) {
        if judge(interpreter, &lasso, obligation, assumption)? == Truth::Violated {
            return Ok(Some(Refutation { lasso, ..*found }));
        }
    }
    Ok(None)
}

/// Returns the opaque and ordered values in the arguments of a step, and in its `target`.
fn chosen_values(interpreter: &Interpreter<'_>, step: &Step, target: &State) -> Known {
    let mut known = interpreter.known(target);
    let Some(action) = step.origin.action() else { return known };
    for (parameter, &value) in
        interpreter.instance.protocol.actions[action].parameters.iter().zip_eq(&step.arguments)
    {
        if let Some(sort) = parameter.ty.sort()
            && value != NONE
        {
            known[sort].push(value);
        }
    }
    known
}
