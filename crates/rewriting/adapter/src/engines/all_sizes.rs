//! The engines for all sizes. The crate `strategy` decides the properties, and this module collects the results.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use paramcheck_base::limits::{Budget, Instant};
use paramcheck_interface::{Bug, CheckResult, Decided, Detail, Failure, Inclusion, PropertyId};
use paramcheck_rewriting_protocol::local_deadlock::LOCAL_DEADLOCK;
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::pinning;
use paramcheck_rewriting_strategy::schedule::solve;
use paramcheck_rewriting_strategy::task::{Decision, Exhaustive, Proof, Record, Task};
use paramcheck_rewriting_strategy::views::{Problem, Storage};
use paramcheck_rewriting_strategy::{EngineChoice, Tuning};
use paramcheck_text::counts::grouped;
use paramcheck_text::diagnostic::Diagnostic;
use serde_json::json;

use crate::evidence::Evidence;
use crate::model::{RewritingModel, words};
use crate::results::conclusion::{Coverage, Early, Engine, Provisional, Purpose, Support, Timing};
use crate::results::unknown::interim::Interim;
use crate::results::{counterexample, proofs, unknown, warnings};

/// The time allowed for rechecking a counterexample on a net after the budget is exhausted.
const EVIDENCE_TIME: Duration = Duration::from_millis(500);

/// The engine `direct` or `mona`.
pub(crate) struct AllSizes<'a> {
    pub(crate) model: &'a RewritingModel,
    pub(crate) tuning: Tuning,
    pub(crate) shows_interim: bool,
}

impl Engine for AllSizes<'_> {
    fn includes_fault(&self) -> bool {
        true
    }

    fn decide(
        &self,
        properties: &[PropertyId],
        purpose: Purpose,
        budget: &Budget,
        report: &mut dyn FnMut(Early),
    ) -> Result<Vec<Result<Provisional, Bug>>, Failure> {
        let model = self.model;
        if let Some(pinned) = pinning::choose(model.subject(), budget) {
            let protocol = Arc::new(model.protocol.with_pinned(pinned));
            let model = &RewritingModel { protocol, ..model.clone() };
            let engine = AllSizes { model, tuning: self.tuning.clone(), shows_interim: self.shows_interim };
            return engine.decide(properties, purpose, budget, report);
        }

        let has_local = model.find(LOCAL_DEADLOCK).is_some_and(|id| properties.contains(&id));
        if has_local && self.tuning.engine != EngineChoice::Direct {
            return Err(Failure::unsupported(
                "MONA cannot check `local_deadlock`, which depends on the future of a state",
                "omit `--engine`, or check `--error deadlock` instead",
            ));
        }

        let max_grace_period = model.trivial.as_ref().map(|_| EVIDENCE_TIME).or(budget.max_grace_period);
        let budget = &Budget { max_grace_period, ..budget.clone() };
        let begin = Instant::now();
        let premise = model.find(FAULT).filter(|fault| model.can_fault && !properties.contains(fault));
        let storage = Storage::default();
        let mut problem = Problem::new(model.subject(), &self.tuning, &storage);
        problem.source = model.text();
        problem.is_watched = self.shows_interim && purpose == Purpose::Report;
        let problem = &problem;
        let result_of = |task: &Task<'_>| self.result(problem, task, properties, budget);

        // A result is shown early only if another remains to carry the warnings of later turns.
        let mut results = BTreeMap::new();
        let mut shown = Vec::new();
        let mut interim = Interim::new(model, properties);
        let solved = solve(problem, properties, premise, budget, &mut |tasks, position| {
            let task = &tasks[position];
            let tasks = &tasks[..properties.len()];
            if task.decision.is_none() {
                let Some(result) = interim.update(problem, task, tasks, budget) else { return };
                let id = model.find(&result.property.name).expect("the property is selected");
                let provisional = Provisional::new(result, self.support(problem, task));
                return report(Early { id, provisional, timing: Timing::Interim });
            }

            if let Some(result) = interim.withdraw(task) {
                let provisional = Provisional::new(result, self.support(problem, task));
                report(Early { id: task.id, provisional, timing: Timing::Interim });
            }

            let remains =
                |task: &Task<'_>| task.decision.is_none() && task.property.inclusion != Inclusion::IfViolated;
            if let Ok(result) = results.entry(task.id).or_insert(result_of(task)) {
                result.elapsed = begin.elapsed();
                let provisional = Provisional::new(result.clone(), self.support(problem, task));
                let may_be_shown = tasks.iter().any(remains) && !problem.lacks_start();
                let timing = if may_be_shown { Timing::Now } else { Timing::Later };
                shown.extend(may_be_shown.then_some(task.id));
                report(Early { id: task.id, provisional, timing });
            }
        });
        let mut tasks = solved.map_err(|invalid| model.failure(invalid))?;
        if let Some(fault) = tasks.split_off(properties.len()).first()
            && tasks.iter().any(Task::is_proved)
        {
            let result = results.remove(&fault.id).unwrap_or_else(|| result_of(fault))?;
            report(Early {
                id: fault.id,
                provisional: Provisional::new(result, self.support(problem, fault)),
                timing: Timing::Later,
            });
        }
        let is_covered = problem.seen.borrow().starts.are_all_searched
            || tasks.iter().any(|task| exhaustive(task).is_some());
        if problem.lacks_start() && is_covered {
            return Err(
                model.no_initial_state(&crate::model::sizes::of_range(&model.core.system, &problem.sizes()))
            );
        }

        // All results carry the warnings. The driver prints each once.
        let warnings =
            if purpose == Purpose::Report { self.warnings(problem, &tasks, budget) } else { Vec::new() };
        let mut provisional = Vec::new();
        for task in &tasks {
            let result = results.remove(&task.id).unwrap_or_else(|| result_of(task));
            provisional.push(result.map(|result| {
                let elapsed = if shown.contains(&task.id) { result.elapsed } else { begin.elapsed() };
                Provisional::new(
                    CheckResult { warnings: warnings.clone(), elapsed, ..result },
                    self.support(problem, task),
                )
            }));
        }
        Ok(provisional)
    }
}

impl AllSizes<'_> {
    /// Converts a task to a result for the user.
    fn result(
        &self,
        problem: &Problem<'_>,
        task: &Task<'_>,
        selected: &[PropertyId],
        budget: &Budget,
    ) -> Decided {
        let model = self.model;
        let is_on_nets = model.net_error(task.id).is_some();
        if is_on_nets {
            model.results.add(task, &self.tuning)?;
        }
        let is_by_mona = self.tuning.engine != EngineChoice::Direct;
        let mut evidence =
            Evidence { unresolved: task.unresolved().cloned(), is_by_mona, ..Evidence::default() };

        let mut result = match task.decision.clone().transpose()? {
            Some(Decision::Proved(proof)) => {
                let mut result = proofs::result(model, problem, task, *proof, &mut evidence, budget);
                if let Some(vacuous) = problem.vacuity(task, budget) {
                    result.remarks.extend(warnings::vacuity(model, &vacuous, budget));
                }
                result.warnings.extend(warnings::vacuous_instance(model, &problem.seen.borrow().starts));
                result
            }
            Some(Decision::Violated(violated)) => {
                counterexample::for_all_sizes(model, problem, task, *violated, budget)?
            }
            None => unknown::result(model, problem, task, selected, &mut evidence, budget),
        };

        if is_by_mona && matches!(task.goal, Goal::Temporal(temporal) if temporal.goal().is_some()) {
            result.remarks.push("MONA does not check liveness; the direct engine was used".to_owned());
        }
        result.details.extend(words::smallest(&model.protocol));
        if is_on_nets {
            let formulas = task.queries.iter().map(|query| proofs::formula(&task.property.name, query));
            result.details.extend(formulas);
        }
        result.details.extend(attempts(task));
        Ok(CheckResult { evidence: Some(Arc::new(evidence)), ..result })
    }

    fn support(&self, problem: &Problem<'_>, task: &Task<'_>) -> Support {
        let starts = &problem.seen.borrow().starts;
        match exhaustive(task) {
            Some(proof) => Support {
                excludes_faults: proof.excludes_faults,
                ..Support::new(self.model, starts, Coverage::All)
            },
            None => Support {
                has_all_runs: matches!(&task.decision, Some(Ok(Decision::Proved(proof))) if has_all_runs(proof)),
                ..Support::new(self.model, starts, Coverage::Some)
            },
        }
    }

    /// Returns the warnings about the model after the last turn.
    fn warnings(&self, problem: &Problem<'_>, tasks: &[Task<'_>], budget: &Budget) -> Vec<Diagnostic> {
        let seen = &problem.seen.borrow();
        let mut warnings = Vec::new();
        if problem.lacks_start() || tasks.iter().any(Task::is_proved) {
            warnings.extend(warnings::vacuous_instance(self.model, &seen.starts));
        }

        let may_hold = |task: &Task<'_>| {
            !matches!(task.decision, Some(Ok(Decision::Violated(_)))) && !problem.subject.is_typed(task.goal)
        };
        if tasks.iter().any(may_hold) && !problem.lacks_start() {
            warnings.extend(warnings::idle_actions(self.model, &seen.enabled, budget));
        }
        warnings
    }
}

/// Whether a liveness proof also covers the runs that exceed every bound. Without cases, all states are final.
fn has_all_runs(proof: &Proof) -> bool {
    match proof.innermost() {
        Proof::Cases(cases) => cases.is_empty(),
        other => matches!(other, Proof::Ranking { .. }),
    }
}

fn exhaustive<'a>(task: &'a Task<'_>) -> Option<&'a Exhaustive> {
    let Some(Ok(Decision::Proved(proof))) = &task.decision else { return None };
    if let Proof::Exhaustive(exhaustive) = &**proof { Some(exhaustive) } else { None }
}

/// Lists the turns of the methods, and the attempts within them.
fn attempts(task: &Task<'_>) -> Option<Detail> {
    let mut lines = Vec::new();
    let mut values = Vec::new();
    for Record { method, work, outcome, time } in &task.log {
        lines.push(format!("{method}: {outcome} (work {})", grouped(*work as usize)));
        let mut value = json!({ "method": method, "work": work, "outcome": outcome });
        if let Some(time) = time {
            value["time_ms"] = json!(time.as_secs_f64() * 1e3);
        }
        values.push(value);
    }
    (!lines.is_empty()).then(|| Detail::verbose("attempts", lines.join("\n")).with_value(values))
}
