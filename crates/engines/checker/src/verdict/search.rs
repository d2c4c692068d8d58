//! Verdicts by explicit search: the order of searches on a cluster, the search for runtime errors, and rechecks.

use std::collections::BTreeMap;
use std::time::Duration;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Instant};
use paramcheck_driver::recheck;
use paramcheck_interface::{Assumption, Bug, Failure, Options, PropertyId, Reason, Trace};

use super::{not_searched, open_overflow};
use crate::{Declined, Finding, Finite, Limits, Proof, Rechecker, Risk, Searched, Space, Status, cluster};

/// The least number of states that are searched for an overflow before a proof disregards it.
const MIN_OVERFLOW_STATES: usize = 200_000;
/// The maximum number of states that are searched for a runtime error on which no verdict depends.
const MAX_INCIDENTAL_STATES: usize = 20_000;
/// The maximum work of that search, since a single state can have any number of steps.
const MAX_INCIDENTAL_WORK: u64 = 1 << 14;
/// The maximum number of states that are searched for a runtime error if a variable grows. A counter of 16 bits overflows in fewer.
const MAX_GROWTH_STATES: usize = 40_000;
/// The length of the runs that are searched even then.
const EARLY_STEPS: usize = 12;
/// The maximum number of states of these runs that are searched. A swarm can have this many initial states.
const MAX_EARLY_STATES: usize = 1_000_000;

/// The searches of one call.
struct Searches<'a> {
    model: &'a dyn Finite,
    space: Box<dyn Space + 'a>,
    limits: Limits<'a>,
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
) -> Result<Vec<Finding<Trace>>, Declined> {
    let brief = &budget.with_work(MAX_INCIDENTAL_WORK);
    let limits = cluster::limits(model, options, budget);
    let space = cluster::start(model, options, &limits)?;
    let is_cluster = limits.job.is_some();
    let ordinary = properties.iter().filter(|id| Some(**id) != model.fault());
    let (shared, alone): (Vec<PropertyId>, Vec<_>) =
        ordinary.partition(|id| is_cluster && space.is_shared(**id));

    let mut searches = Searches { model, space, limits, rechecker: model.rechecker(), fault: None };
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
    for id in alone {
        let finding = match goes_on {
            Ok(()) => Finding { is_alone: is_cluster, ..searches.search(id, limits.max_states)? },
            Err(stop) => Finding::unknown(stop),
        };
        findings.insert(id, searches.conclude(id, finding)?);
    }

    let mut ordered = Vec::new();
    for id in properties {
        let mut finding = match findings.get(id) {
            // A later search may have found a runtime error in a formula.
            Some(finding) => searches.fault.iter().fold(finding.clone(), Finding::unless_faulty),
            None => searches.fault_finding(brief)?,
        };
        searches.space.review(*id, &mut finding, budget);
        ordered.push(finding);
    }
    Ok(ordered)
}

/// Whether a finding is incomplete without the verdict on runtime errors.
fn needs_fault(finding: &Finding<Trace>) -> bool {
    finding.is_proved() || matches!(finding.reason(), Some(Reason::RuntimeError | Reason::Bounded))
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
            None => match self.space.risk() {
                _ if self.limits.depth.is_some() && !finding.is_proved() => {
                    self.search_for_faults(self.limits.max_states)?
                }
                Risk::Overflow => {
                    self.search_beyond(MIN_OVERFLOW_STATES.max(2 * finding.states), Assumption::NoOverflow)?
                }
                Risk::Growth
                    if self.limits.depth.is_none() && self.limits.max_states >= MAX_GROWTH_STATES =>
                {
                    self.search_beyond(MAX_GROWTH_STATES, Assumption::NoLaterError)?
                }
                Risk::None | Risk::Growth | Risk::Any => self.search_for_faults(self.limits.max_states)?,
            },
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

    /// Searches a system whose variables grow. If that finds neither a runtime error nor the last state, it makes an assumption.
    fn search_beyond(
        &mut self,
        max_states: usize,
        assumption: Assumption,
    ) -> Result<Finding<Trace>, Failure> {
        let finding = self.search_for_faults(max_states)?;
        if finding.reason() != Some(Reason::StateLimit) {
            return Ok(finding);
        }

        // In a wide state space, the limit can be reached within a few steps, before anything has grown.
        if assumption == Assumption::NoLaterError {
            assert!(self.limits.depth.is_none(), "bounded runs are searched completely");
            self.limits.depth = Some(EARLY_STEPS);
            let early = self.search_for_faults(self.limits.max_states.min(MAX_EARLY_STATES));
            self.limits.depth = None;

            let early = early?;
            let is_finished = match early.reason() {
                Some(Reason::Bounded) => true,
                Some(Reason::StateLimit) => self.limits.max_states >= MAX_EARLY_STATES,
                _ => false,
            };
            if !is_finished {
                return Ok(early);
            }
        }
        Ok(Finding { status: Ok(Status::Proved(Proof::Explored)), assumption: Some(assumption), ..finding })
    }

    /// Returns the finding for the property about runtime errors.
    /// If they have not been searched for, it does so within the `brief` budget.
    fn fault_finding(&mut self, brief: &'a Budget) -> Result<Finding<Trace>, Failure> {
        Ok(match &self.fault {
            Some(fault) if fault.assumption == Some(Assumption::NoLaterError) => {
                Finding::unknown(not_searched())
            }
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
