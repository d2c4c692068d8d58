//! Verdicts by the engines for sequential programs. Each property has its own program, and so have the runtime errors.

use std::collections::BTreeMap;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Assumption, Failure, PropertyId, Reason, Trace};
use paramcheck_program::expression::terms::FALSE;
use paramcheck_program::program::Program;
use paramcheck_program::query::{Condition, Demand};

use super::{Announce, not_searched, open_overflow};
use crate::verifiers::Verifier;
use crate::{Declined, Faults, Finding, Finite, Integers, Request, Sequential, Status, within_bound};

/// The programs of one call.
struct Programs<'a> {
    model: &'a dyn Finite,
    verifier: &'a Verifier<'a>,
    max_steps: Option<usize>,
    budget: &'a Budget,
    /// The verdict on runtime errors, once it is known.
    fault: Option<Finding<Trace>>,
}

/// Returns a finding for each property.
pub(super) fn decide(
    model: &dyn Finite,
    verifier: &Verifier<'_>,
    properties: &[PropertyId],
    max_steps: Option<usize>,
    budget: &Budget,
    announce: Announce<'_>,
) -> Result<Vec<Finding<Trace>>, Declined> {
    let mut programs = Programs { model, verifier, max_steps, budget, fault: None };
    let mut findings = BTreeMap::new();
    for &id in properties.iter().filter(|id| Some(**id) != model.fault()) {
        let finding = bounded(programs.property(id, announce)?, max_steps);
        findings.insert(id, finding.recorded(programs.request(id).name, budget));
    }

    // An engine that can decide no property leaves the runtime errors to the one that does.
    let is_beyond =
        |finding: &Finding<_>| matches!(finding.reason(), Some(Reason::WorkLimit | Reason::Unsupported));
    let is_useless = !findings.is_empty() && findings.values().all(is_beyond);
    let mut ordered = Vec::new();
    for id in properties {
        ordered.push(match findings.get(id) {
            Some(finding) => finding.clone(),
            None if is_useless && programs.fault.is_none() => Finding::unknown(not_searched()),
            None => match programs.fault()? {
                fault if fault.assumption.is_some() => Finding::unknown(open_overflow()),
                fault => bounded(fault.clone(), max_steps),
            },
        });
    }
    Ok(ordered)
}

impl<'a> Programs<'a> {
    fn request(&self, id: PropertyId) -> Request<'a> {
        let integers = if self.verifier.has_integers() { Integers::Unbounded } else { Integers::Bounded };
        Request {
            property: Some(id),
            name: &self.model.properties()[id.index()].name,
            integers,
            max_steps: self.max_steps,
            faults: Faults::Separate,
        }
    }

    /// Decides a property. A proof is complete, but may cover bounded runs only.
    fn property(&mut self, id: PropertyId, announce: Announce<'_>) -> Result<Finding<Trace>, Failure> {
        let request = self.request(id);
        let finding = match self.model.program(request, self.budget) {
            Ok(program) => run(self.verifier, self.model.name(), &program, self.budget),
            Err(declined) => declined.finding()?,
        };
        if !finding.is_proved() && finding.reason() != Some(Reason::Bounded) {
            return Ok(finding);
        }

        let in_formula = self.exclude(self.model.formula_faults(request, self.budget))?;
        assert!(in_formula.violation().is_none(), "a runtime error in a formula is not a counterexample");
        if in_formula.has_no_value() || finding.is_proved() && !in_formula.is_proved() {
            return Ok(in_formula);
        }

        if finding.is_proved() && self.max_steps.is_none() && self.model.fault().is_some() {
            announce(id);
        }
        Ok(finding.unless_faulty(self.fault()?))
    }

    fn fault(&mut self) -> Result<&Finding<Trace>, Failure> {
        let fault = match self.fault.take() {
            Some(fault) => fault,
            None => self.exclude(
                self.model.fault().map(|id| self.model.program(self.request(id), self.budget)).transpose(),
            )?,
        };
        Ok(self.fault.insert(fault))
    }

    /// Decides a program about runtime errors, if there is one.
    fn exclude(&self, program: Result<Option<Sequential<'_>>, Declined>) -> Result<Finding<Trace>, Failure> {
        Ok(match program {
            Err(declined) => declined.finding()?,
            Ok(None) => self.verifier.proved(),
            Ok(Some(program)) if program.query.demand == Demand::Never(Condition::Holds(FALSE)) => {
                reviewed(self.verifier.proved(), &program, self.budget)
            }
            Ok(Some(program)) => run(self.verifier, self.model.name(), &program, self.budget),
        })
    }
}

/// Decides a program of the model with this name, regardless of runtime errors.
pub fn run<V>(
    verifier: &Verifier<'_>,
    model: &str,
    program: &Sequential<'_, V>,
    budget: &Budget,
) -> Finding<V> {
    let Sequential { structure, query, schedule, decoder } = program;
    let confirm = |run: &_| decoder.confirm(structure, run, &budget.for_evidence());
    let finding = verifier.decide(&Program { model, structure, query, schedule: *schedule }, budget, confirm);
    reviewed(finding.flattened(), program, budget)
}

fn reviewed<V>(mut finding: Finding<V>, program: &Sequential<'_, V>, budget: &Budget) -> Finding<V> {
    if finding.is_proved() && program.structure.is_unbounded() {
        finding.assumption = Some(Assumption::NoOverflow);
    }
    program.decoder.review(&mut finding, budget);
    finding
}

/// Withdraws a proof that covers bounded runs only.
pub fn bounded<V>(finding: Finding<V>, max_steps: Option<usize>) -> Finding<V> {
    if max_steps.is_none() || !finding.is_proved() {
        return finding;
    }
    Finding { status: Ok(Status::Unknown(within_bound())), ..finding }
}
