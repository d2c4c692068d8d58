//! Hands the counterexamples of all engines to the shared replay, and adds the remarks that only LAbS has.

use std::rc::Rc;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_checker::concrete::fault_position;
use paramcheck_checker::{Finding, no_value};
use paramcheck_driver::{Ending, Guided, Outline, RuntimeError, confirm};
use paramcheck_interface::{Detail, Failure, Halt, PropertyId, Reason, Trace, Unknown};
use paramcheck_text::counts::plural;
use serde_json::json;

use super::{Reference, Transition, states};
use crate::language::{LabsModel, Meaning, overflow, undefined};
use crate::program::engine::{Evidence, Step};
use crate::semantics::step::{Label, Outcome, State};
use crate::syntax::number::Fault;

impl Guided for Reference<'_> {
    type Clue = Step;

    fn follow(&mut self, state: &State, clue: &Step) -> Result<Vec<Transition>, Halt> {
        let Some(label) = &clue.label else { unreachable!("only the initial store has no label") };
        self.wanted(state, label, &|outcome| outcome.as_ref().is_ok_and(|next| next.store == clue.store))
    }

    fn runtime_error(&mut self, state: &State) -> Result<Option<RuntimeError>, Halt> {
        let Some(label) = self.failing_step.clone() else { return Ok(None) };
        let Some(step) = self.wanted(state, &label, &Outcome::is_err)?.into_iter().next() else {
            return Ok(None);
        };
        let Err(fault) = *step.outcome else { unreachable!("only errors were wanted") };
        self.fault = Some(fault);
        let span = self.span(state, &step);
        Ok(Some(RuntimeError { message: self.model.step_fault(fault, &label, span), span }))
    }
}

impl Reference<'_> {
    /// Returns the steps with `label` and a wanted outcome, even if the state has too many others to list.
    fn wanted(
        &mut self,
        state: &State,
        label: &Label,
        is_wanted: &dyn Fn(&Outcome) -> bool,
    ) -> Result<Vec<Transition>, Halt> {
        let stepper = self.stepper.get_mut();
        stepper.check_work()?;
        let outcomes = stepper.outcomes(state, label, is_wanted);
        if outcomes.is_empty() {
            stepper.check_complete()?;
        }
        Ok(outcomes
            .into_iter()
            .map(|outcome| Transition { label: label.clone(), outcome: Rc::new(outcome) })
            .collect())
    }
}

impl LabsModel {
    /// Confirms that `evidence` violates a property. For the property `fault`, it must end in a failing step.
    ///
    /// # Errors
    /// A bug if it does not, or the budget is exhausted.
    pub(in crate::language) fn confirm(
        &self,
        id: PropertyId,
        evidence: Evidence,
        max_steps: Option<usize>,
        budget: &Budget,
    ) -> Result<Finding<Trace>, Failure> {
        let budget = &budget.for_evidence();
        let (property, meaning) = self.get(id)?;
        let Evidence { mut steps, cycle, searched, fault: failing_step } = evidence;
        let ending =
            if failing_step.is_some() { Ending::Fault } else { cycle.map_or(Ending::Finite, Ending::Loop) };
        let mut reference = Reference { failing_step, ..Reference::new(self, budget) };
        let initial = reference.stepper.get_mut().initial(steps.remove(0).store.cells);

        let outline = Outline { initial, steps, ending, max_steps };
        let confirmed = match confirm(&mut reference, &outline, id, property, budget) {
            Ok(confirmed) if confirmed.doubt == Some(no_value().text) => {
                return Ok(Finding::unknown(no_value()));
            }
            // A closed set that is too large to recheck is reported as the search found it.
            Ok(confirmed) if confirmed.doubt.is_none() || searched.is_some() => confirmed,
            Ok(_) | Err(Failure::Stopped(Stop::Work)) => return Ok(too_long()),
            Err(failure) => return Err(failure),
        };

        let mut finding = Finding::violated(confirmed.trace);
        finding.remarks.extend(confirmed.fault_span.map(|span| fault_position(&self.source, span)));
        if reference.fault == Some(Fault::Overflow) {
            finding.remarks.push(overflow::REMEDY.to_owned());
        }
        if let Meaning::Written(written) = meaning {
            let stores = states(&confirmed.run).map(|state| &state.store).collect_vec();
            finding.remarks.extend(undefined::remark(self, written, &stores));
        }
        if let Some(states) = reference.closed.or(searched.and_then(|states| states.try_into().ok())) {
            finding.details.push(closed_set(states, reference.closed.is_some()));
        }
        Ok(finding)
    }
}

/// The result for a counterexample that exceeds the limits of the replay.
pub(in crate::language) fn too_long() -> Finding<Trace> {
    let text = "a potential counterexample is too long, or its steps have too many outcomes, to be rechecked";
    Finding::unknown(Unknown::new(Reason::WorkLimit, text))
}

fn closed_set(states: usize, is_rechecked: bool) -> Detail {
    let count = plural(states, "state");
    let rechecked = if is_rechecked { "rechecked" } else { "not rechecked" };
    let text = format!("the formula is false in every state that is still reachable ({count}, {rechecked})");
    Detail::new("closed-set", text).with_value(json!({ "states": states, "rechecked": is_rechecked }))
}
