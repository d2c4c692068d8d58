//! Verdicts by explicit search: the order of searches on a cluster, the search for runtime errors, and rechecks.

use std::collections::BTreeMap;
use std::time::Duration;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Instant};
use paramcheck_driver::recheck;
use paramcheck_interface::{Assumption, Bug, Failure, Options, PropertyId, Reason, Trace};

use super::{Announce, not_searched, open_overflow};
use crate::{Declined, Finding, Finite, Limits, Proof, Rechecker, Risk, Searched, Space, Status, cluster};

/// The default limit on the states that are searched for a runtime error, unless the proof that depends on it is larger.
const MAX_FAULT_STATES: usize = 1_000_000;
/// The same limit if an overflow is out of reach. The search then serves only to spare a small system the assumption.
const MAX_OVERFLOW_STATES: usize = 200_000;
/// The maximum number of states that are searched for a runtime error on which no verdict depends.
const MAX_INCIDENTAL_STATES: usize = 20_000;
/// The maximum work of that search, since a single state can have any number of steps.
const MAX_INCIDENTAL_WORK: u64 = 1 << 14;

/// The searches of one call.
struct Searches<'a> {
    model: &'a dyn Finite,
    space: Box<dyn Space + 'a>,
    limits: Limits<'a>,
    /// Whether the limit on states is the default one.
    has_default_limit: bool,
    rechecker: Rechecker<'a>,
    /// The verdict on runtime errors, once it is known. A proof may assume that there is no overflow.
    fault: Option<Finding<Trace>>,
}

/// Returns a finding for each property. The processes of a cluster first search together, and then each alone.
pub(super) fn decide(
    model: &dyn Finite,
    properties: &[PropertyId],
    options: &Options<'_>,
    budget: &Budget,
    announce: Announce<'_>,
) -> Result<Vec<Finding<Trace>>, Declined> {
    let brief = &budget.with_work(MAX_INCIDENTAL_WORK);
    let limits = cluster::limits(model, options, budget);
    let space = cluster::start(model, options, &limits)?;
    let is_cluster = limits.job.is_some();
    let ordinary = properties.iter().filter(|id| Some(**id) != model.fault());
    let (shared, alone): (Vec<PropertyId>, Vec<_>) =
        ordinary.partition(|id| is_cluster && space.is_shared(**id));

    let has_default_limit = options.max_states.is_none();
    let fault = options.is_fault_free.then(|| Finding::new(Ok(Status::Proved(Proof::NoFailingStep))));
    let mut searches =
        Searches { model, space, limits, has_default_limit, rechecker: model.rechecker(), fault };
    let mut findings = BTreeMap::new();
    for id in shared {
        findings.insert(id, searches.search(id, limits.max_states)?);
    }
    // The processes must agree on this search, so it cannot wait for the verdicts that each finds alone.
    let is_needed = findings.is_empty() && alone.is_empty()
        || is_cluster
            && (!alone.is_empty() || findings.values().any(|found| found.is_alone || needs_fault(found)));
    if is_needed && searches.fault.is_none() {
        searches.fault = Some(searches.search_for_faults(limits.max_states)?);
    }

    let goes_on = cluster::roll_call(&limits);
    searches.limits.job = None;
    for (id, finding) in &mut findings {
        *finding = searches.conclude(*id, finding.clone())?;
    }

    let mut incomplete = Vec::new();
    for id in alone {
        let finding = match goes_on {
            Ok(()) => Finding { is_alone: is_cluster, ..searches.search(id, limits.max_states)? },
            Err(stop) => Finding::unknown(stop),
        };
        if finding.is_proved() && searches.may_fail() {
            announce(id);
        }
        let concluded = searches.conclude(id, finding.clone())?;
        if concluded.holds_unless_faulty {
            incomplete.push((id, Finding { elapsed: concluded.elapsed, ..finding }));
        }
        findings.insert(id, concluded);
    }
    // The search for a later property may have found a runtime error, or visited all states.
    for (id, proof) in incomplete {
        findings.insert(id, searches.conclude(id, proof)?);
    }

    let mut ordered = Vec::new();
    for id in properties {
        let mut finding = match findings.get(id) {
            Some(finding) => finding.clone(),
            None => searches.fault_finding(brief)?,
        };
        searches.space.review(*id, &mut finding, budget);
        if options.is_by_novelty && finding.violation().is_some() {
            finding.remarks.push("a shorter counterexample may exist".to_owned());
        }
        ordered.push(finding);
    }
    Ok(ordered)
}

/// Whether a finding is incomplete without the verdict on runtime errors.
fn needs_fault(finding: &Finding<Trace>) -> bool {
    match finding.reason() {
        Some(Reason::RuntimeError) => !finding.has_no_value(),
        Some(Reason::Bounded) => true,
        _ => finding.is_proved(),
    }
}

impl<'a> Searches<'a> {
    /// Runs the search for a property, and keeps what it shows about runtime errors.
    fn search(&mut self, id: PropertyId, max_states: usize) -> Result<Finding<Trace>, Failure> {
        if let Err(stop) = cluster::roll_call(&self.limits) {
            return Ok(Finding::unknown(stop));
        }

        let begin = Instant::now();
        let property = &self.model.properties()[id.index()];
        let limits = Limits { max_states, ..self.limits.part((&property.name, &property.formula)) };
        let Searched { finding, fault } = match self.space.search(id, &limits) {
            Ok(searched) => searched,
            Err(declined) => Searched { finding: declined.finding()?, fault: None },
        };
        if fault.is_some() && self.fault.as_ref().is_none_or(|known| known.violation().is_none()) {
            self.fault = fault;
        }

        let finding = Finding { elapsed: begin.elapsed().max(Duration::from_nanos(1)), ..finding };
        Ok(if finding.is_proved() { finding } else { finding.recorded(&property.name, limits.budget) })
    }

    /// Whether runtime errors have been neither found nor ruled out.
    fn may_fail(&self) -> bool {
        match &self.fault {
            Some(fault) => fault.reason().is_some(),
            None => self.space.risk() == Risk::Any,
        }
    }

    fn search_for_faults(&mut self, max_states: usize) -> Result<Finding<Trace>, Failure> {
        if self.space.risk() == Risk::None {
            return Ok(Finding::new(Ok(Status::Proved(Proof::NoFailingStep))));
        }
        let Some(id) = self.model.fault() else {
            unreachable!("a model with runtime errors has a property for them")
        };
        let finding = self.search(id, max_states)?;
        Ok(self.fault.take_if(|known| known.violation().is_some()).unwrap_or(finding))
    }

    /// Completes a proof: no runtime error may be reachable, and the reference semantics must agree if there are few states.
    fn conclude(&mut self, id: PropertyId, mut finding: Finding<Trace>) -> Result<Finding<Trace>, Failure> {
        if !needs_fault(&finding) {
            return Ok(finding);
        }
        let begin = Instant::now();
        let fault = match self.fault.take() {
            Some(fault) => fault,
            None if finding.is_proved() => self.rule_out_faults(finding.states)?,
            None => self.search_for_faults(self.limits.max_states)?,
        };
        finding = finding.unless_faulty(self.fault.insert(fault));

        // Bounded runs give some properties another meaning.
        let is_small =
            finding.states <= recheck::MAX_STATES && finding.assumption != Some(Assumption::NoOverflow);
        if matches!(finding.status, Ok(Status::Proved(Proof::Explored)))
            && is_small
            && self.limits.depth.is_none()
        {
            let is_rechecked = self.recheck(id, &finding);
            finding.status = is_rechecked.map(|is_rechecked| {
                Status::Proved(if is_rechecked { Proof::Rechecked } else { Proof::Explored })
            });
        }
        finding.elapsed += begin.elapsed();
        Ok(finding.recorded(&self.model.properties()[id.index()].name, self.limits.budget))
    }

    /// Rechecks a proof, and returns whether that was possible.
    fn recheck(&mut self, id: PropertyId, proof: &Finding<Trace>) -> Result<bool, Bug> {
        let is_rechecked = (self.rechecker)(id, self.limits.budget)?;

        // The obstacle may be a runtime error, which contradicts a proof without assumptions.
        if !is_rechecked
            && proof.assumption.is_none()
            && let Some(fault) = self.model.fault()
        {
            (self.rechecker)(fault, self.limits.budget)?;
        }
        Ok(is_rechecked)
    }

    /// Decides whether there is a runtime error, for a proof that has visited this many `states`.
    fn rule_out_faults(&mut self, states: usize) -> Result<Finding<Trace>, Failure> {
        let is_out_of_reach = self.space.risk() == Risk::LateOverflow;
        let max_states = if is_out_of_reach {
            MAX_OVERFLOW_STATES.max(2 * states)
        } else if self.has_default_limit {
            MAX_FAULT_STATES.max(2 * states)
        } else {
            usize::MAX
        };

        let mut finding = self.search_for_faults(max_states.min(self.limits.max_states))?;
        if is_out_of_reach && finding.reason() == Some(Reason::StateLimit) {
            finding.status = Ok(Status::Proved(Proof::NoFailingStep));
            finding.assumption = Some(Assumption::NoOverflow);
        }
        Ok(finding)
    }

    /// Returns the finding for the property about runtime errors.
    /// If they have not been searched for, it does so within the `brief` budget.
    fn fault_finding(&mut self, brief: &'a Budget) -> Result<Finding<Trace>, Failure> {
        Ok(match &self.fault {
            Some(fault) if fault.assumption.is_some() => Finding::unknown(open_overflow()),
            Some(fault) => fault.clone(),
            None => {
                self.limits.budget = brief;
                let finding = self.search_for_faults(self.limits.max_states.min(MAX_INCIDENTAL_STATES))?;
                if matches!(finding.reason(), Some(Reason::StateLimit | Reason::WorkLimit)) {
                    Finding::unknown(not_searched())
                } else {
                    finding
                }
            }
        })
    }
}
