//! Decides a property for all sizes: a brief search of the smallest systems, the proof of the translation,
//! and a longer search if that fails.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Instant};
use paramcheck_driver::{check_truth, share};
use paramcheck_interface::{
    Advice, CheckResult, Checker, Decided, Detail, Failure, Fairness, Kind, Options, PropertyId, Reason,
    Status, Unknown, Verdict,
};
use paramcheck_text::diagnostic::Diagnostic;

use super::certificate::{Attempt, Evidence, proved};
use super::{Agents, Target, detached, find};
use crate::semantics::initial::initial_states;

/// The number of states that the search before a proof visits, over all sizes.
const BRIEF_STATES: usize = 3_000;

/// The same for the search after a failed proof, unless the user sets a limit.
const SEARCH_STATES: usize = 100_000;

/// The number of states that one agent counts as, for loading its system.
const AGENT_COST: usize = 40;

/// The maximum number of members that a search adds to the smallest system.
const MAX_ADDED: usize = 10;

/// The checker of a family.
pub(super) struct Prover<'a> {
    agents: &'a Agents,
    options: Options<'a>,
    /// The result for the property `fault`, on which all proofs depend.
    fault: Option<CheckResult>,
    /// The completed attempts. SPECs that differ only in the names of members have the same translation.
    attempts: Vec<Arc<Attempt>>,
}

/// The outcome of a search of small systems.
enum Sweep {
    Violated(Box<CheckResult>),
    /// The property holds with up to this number of members.
    HoldsUpTo(Option<usize>),
}

impl Checker for Prover<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        self.decide_and_report(properties, budget, &mut |_, _| {})
    }

    fn decide_and_report(
        &mut self,
        properties: &[PropertyId],
        budget: &Budget,
        report: &mut dyn FnMut(PropertyId, CheckResult),
    ) -> Result<Vec<Decided>, Failure> {
        let budget = &detached(budget);
        let fault_id = self.agents.fault();
        let mut open = properties.iter().filter(|id| **id != fault_id).count();
        let fault = match self.fault.take().filter(|known| known.stop().is_none()) {
            Some(known) => known,
            None => self.decide_one(fault_id, &share(budget, 1 + open.min(1)))?,
        };
        self.fault = Some(fault.clone());
        let mut results = Vec::new();
        for &id in properties {
            if id == fault_id {
                results.push(Ok(fault.clone()));
                continue;
            }
            let result = self.decide_one(id, &share(budget, open))?;
            open -= 1;
            if result.stop().is_none() {
                report(id, result.clone());
            }
            results.push(Ok(result));
        }
        Ok(results)
    }
}

impl<'a> Prover<'a> {
    pub(super) fn new(agents: &'a Agents, options: &Options<'a>) -> Self {
        Prover { agents, options: *options, fault: None, attempts: Vec::new() }
    }

    fn decide_one(&mut self, id: PropertyId, budget: &Budget) -> Result<CheckResult, Failure> {
        let begin = Instant::now();
        let result = match self.search_and_prove(id, budget) {
            Err(Failure::Stopped(stop)) => self.agents.result(id, Unknown::from(stop).into()),
            other => other?,
        };
        let mut property = self.agents.property(id).clone();
        property.vacuity.clone_from(&result.property.vacuity);
        Ok(CheckResult { property, elapsed: begin.elapsed(), ..result })
    }

    fn search_and_prove(&mut self, id: PropertyId, budget: &Budget) -> Result<CheckResult, Failure> {
        let states = self.options.max_states.unwrap_or(SEARCH_STATES);
        if let Sweep::Violated(result) = self.sweep(id, states.min(BRIEF_STATES), budget)? {
            return Ok(*result);
        }
        let mut result = self.prove(id, budget)?;
        if let Status::Unknown { unknown } = &mut result.status {
            match self.sweep(id, states, budget)? {
                Sweep::Violated(result) => return Ok(*result),
                Sweep::HoldsUpTo(total) => {
                    unknown.text.extend(total.map(|total| {
                        format!("; no counterexample with up to {}", self.agents.describe_total(total))
                    }));
                }
            }
        }
        Ok(result)
    }

    /// Checks the smallest systems with R-CHECK's own engine, in this many `states` altogether.
    fn sweep(&self, id: PropertyId, mut states: usize, budget: &Budget) -> Result<Sweep, Failure> {
        let agents = self.agents;
        let least: usize = agents.smallest(id).iter().sum();
        let mut covered = None;
        for total in least..=least + MAX_ADDED {
            for sizes in agents.distributions(id, total) {
                budget.check()?;
                // The quantifiers of any SPEC may make a system too large to load.
                let Ok(fixed) = agents.with_sizes(&sizes, &agents.named(id)) else {
                    return Ok(Sweep::HoldsUpTo(covered));
                };
                match initial_states(&fixed.model.system, budget).map(|initial| initial.len()) {
                    Ok(0) => continue,
                    Ok(count) if count <= states => {}
                    _ => return Ok(Sweep::HoldsUpTo(covered)),
                }
                let options = Options { max_states: Some(states), ..self.options };
                let (result, visited) =
                    fixed.model.search(find(&fixed.model, &agents.property(id).name)?, &options, budget)?;
                match result.verdict() {
                    Verdict::Violated => return Ok(Sweep::Violated(Box::new(result))),
                    Verdict::Unknown => return Ok(budget.check().map(|()| Sweep::HoldsUpTo(covered))?),
                    Verdict::Proved => {
                        states = states.saturating_sub(visited + AGENT_COST * fixed.units.len())
                    }
                }
            }
            covered = Some(total);
        }
        Ok(Sweep::HoldsUpTo(covered))
    }

    fn prove(&mut self, id: PropertyId, budget: &Budget) -> Result<CheckResult, Failure> {
        let agents = self.agents;
        let faults = match &self.fault {
            _ if id == agents.fault() => None,
            Some(fault) if fault.verdict() == Verdict::Proved => {
                Evidence::of(fault).map(|evidence| evidence.main.clone())
            }
            Some(fault) => return Ok(self.without_fault_proof(id, fault)),
            None => unreachable!("`fault` is decided first"),
        };

        let target = match agents.target(id, budget) {
            Err(Failure::Input(reason)) => {
                return Ok(agents
                    .random_counterexample(id, budget)?
                    .unwrap_or_else(|| self.unsupported(id, reason)));
            }
            other => other?,
        };

        if target.model.properties().iter().any(|property| property.kind == Kind::Liveness)
            && let Some(violated) = agents.random_counterexample(id, budget)?
        {
            return Ok(violated);
        }

        let attempt = self.attempt(target, budget)?;
        for trace in attempt.results.iter().filter_map(CheckResult::trace) {
            if let Some(violated) =
                agents.counterexample(id, &attempt.target.translation, trace, &budget.for_evidence())?
            {
                return Ok(violated);
            }
        }

        let open = attempt.results.iter().filter(|result| result.verdict() != Verdict::Proved).collect_vec();
        if !open.is_empty() {
            return Ok(self.unproved(id, &open));
        }

        let mut result = proved(agents, id, &attempt.results);
        result
            .details
            .push(Detail::verbose("obligations", attempt.target.translation.obligations.join(", ")));
        if let Some(first) = attempt.results.first()
            && attempt.results.iter().all(|obligation| obligation.property.vacuity.is_some())
        {
            result.property.vacuity.clone_from(&first.property.vacuity);
        }
        result.evidence = Some(Arc::new(Evidence { main: attempt, faults }));
        Ok(result)
    }

    /// Decides the obligations of a property.
    fn attempt(&mut self, target: Target, budget: &Budget) -> Result<Arc<Attempt>, Failure> {
        if let Some(known) = self.attempts.iter().find(|known| known.target.translation == target.translation)
        {
            return Ok(known.clone());
        }
        // One vacuous obligation does not make the SPEC vacuous.
        let results = check_truth(&*target.model, &target.obligations, &self.options, budget)?;
        assert_eq!(results.len(), target.obligations.len(), "each obligation has one result");
        let attempt = Arc::new(Attempt { target, results });
        if budget.check().is_ok() && attempt.results.iter().all(|result| result.stop().is_none()) {
            self.attempts.push(attempt.clone());
        }
        Ok(attempt)
    }

    fn without_fault_proof(&self, id: PropertyId, fault: &CheckResult) -> CheckResult {
        let unknown = match &fault.status {
            Status::Unknown { unknown } => {
                Unknown::new(unknown.reason, "a proof requires one of `fault`, which is unknown")
            }
            _ => Unknown::runtime_error(),
        };
        self.agents.result(id, unknown.into())
    }

    /// Returns the result for a property without a translation.
    fn unsupported(&self, id: PropertyId, reason: Diagnostic) -> CheckResult {
        let mut text = reason.message;
        if let Some(label) = reason.labels.first() {
            let (line, column) = self.agents.base.source.line_column(label.span.start);
            text += &format!(" (line {line}, column {column})");
        }
        let advice = reason.help.into_iter().map(|text| Advice { text, command: Vec::new() }).collect();
        CheckResult { advice, ..self.agents.result(id, Unknown::new(Reason::Unsupported, text).into()) }
    }

    /// Returns the result for a property with `open` obligations.
    fn unproved(&self, id: PropertyId, open: &[&CheckResult]) -> CheckResult {
        let stop = open.iter().find_map(|result| result.stop());
        let unknown = stop.map_or_else(|| Unknown::new(Reason::Inconclusive, "not proved"), Unknown::from);
        let mut result = self.agents.result(id, unknown.into());
        for obligation in open {
            let name = &obligation.property.name;
            result.remarks.push(match obligation.verdict() {
                Verdict::Violated => {
                    format!("the sufficient condition `{name}` fails, on a run that is no counterexample")
                }
                _ => format!("the obligation `{name}` of the translation is not proved"),
            });
        }
        let is_fair = matches!(self.agents.base.settings.fairness, Some(Fairness::Weak | Fairness::Strong));
        if is_fair && open.iter().any(|obligation| obligation.property.kind == Kind::Liveness) {
            result.remarks.push("proofs for any number of agents do not use fairness".to_owned());
        }
        let property = &result.property;
        let request = if self.agents.defined.contains_key(&id) { &property.formula } else { &property.name };
        let command = ["emit", "--as", "rws", "-p", request].map(str::to_owned).to_vec();
        result
            .advice
            .push(Advice { text: "to add lemmas or fairness, export the translation:".to_owned(), command });
        result
    }
}
