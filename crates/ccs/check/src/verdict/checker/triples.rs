//! Verdicts from the triples, and their rechecks.
//!
//! One breadth-first search decides deadlock and `always`; a cluster shares it. Each process then decides `eventually`
//! and `ltl` by itself, on the fly.

use std::cell::OnceCell;

use paramcheck_backends::packed::{Observed, PackedTriples};
use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_ccs_engine::query::{TemporalProperties, demand_of};
use paramcheck_ccs_model::model::Goal;
use paramcheck_ccs_model::semantics::check::{Finding, find};
use paramcheck_checker::{Proof, Status};
use paramcheck_explicit::cluster::Job;
use paramcheck_explicit::ltl::ltl;
use paramcheck_explicit::result::{Limits, Order, SearchResult};
use paramcheck_explicit::stored::Stored;
use paramcheck_interface::Bug;
use paramcheck_program::Structure;
use paramcheck_program::query::{Condition, Demand};
use paramcheck_reference::{Incomplete, Lts, Schedule};
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::system::End;

use super::rules::{States, recheck_limit};
use super::{Decided, ProcessChecker};
use crate::verdict::inductive::{Fault, Recheck, Steps};
use crate::verdict::language::run_steps;
use crate::verdict::offered::Unseen;
use crate::verdict::search::{Search, Task, incomplete};
use crate::verdict::{Findings, unknown};

/// The maximum size of a product with an automaton, per state of the system.
const PAIRS_PER_STATE: usize = 1_000;
/// The memory for steps that several temporal properties share.
const STORED_BYTES: usize = 64 << 20;
/// The maximum work of the reference checker on one property, in checks of the budget.
const REFERENCE_WORK: u64 = 1 << 13;

const REFUTED: &str = "the proof is rejected: the process has a counterexample";

impl ProcessChecker<'_> {
    /// Searches the triples for the conditions that must `never` hold, and for the labels that `goals` mention.
    pub(super) fn search<'a>(
        &self,
        job: Option<Job<'_>>,
        structure: &'a Structure,
        never: &[(usize, Condition)],
        goals: &[Goal],
    ) -> Result<Search<'a>, Stop> {
        let ProcessChecker { schedule, options, budget, .. } = *self;
        // On one machine, the caller watches the memory of the whole process.
        let memory = job.and(options.memory).and_then(|bytes| usize::try_from(bytes).ok());
        let limits = Limits {
            threads: options.threads,
            max_states: options.state_limit(),
            memory,
            job,
            ..Limits::new(budget)
        };
        Task { structure, schedule, never, unseen: &Unseen::new(goals), limits }.search(self.max_lts_states)
    }

    pub(super) fn decide_by_triples(&self, structure: &Structure, goals: &[Goal]) -> Result<Findings, Stop> {
        let never = goals.iter().enumerate().filter_map(|(check, goal)| match demand_of(goal) {
            Some(Demand::Never(condition)) => Some((check, condition)),
            _ => None,
        });
        let never: Vec<_> = never.collect();
        let temporal_count = goals.len() - never.len();
        let job = self.job().filter(|_| !never.is_empty());
        let search = &self.search(job, structure, &never, goals)?;
        let own = (job.is_some() && temporal_count > 0)
            .then(|| search.stop().map_or_else(|| self.search(None, structure, &[], &[]), Err));
        let whole = own.as_ref().map_or(Ok(search), |own| own.as_ref().map_err(|stop| *stop));

        let TemporalProperties { formulas, kinds, conditions } = &TemporalProperties::new(goals);
        let within = whole.ok().filter(|whole| whole.explored.incomplete.is_some()).map(|part| &part.reached);
        let observed = &Observed { system: &search.system, kinds, conditions, within, budget: self.budget };
        let stored = (temporal_count > 1).then(|| Stored::new(observed, STORED_BYTES));
        let (is_faithful, step_check, reference) = Default::default();
        let decider = Decider { checker: self, search, observed, stored, is_faithful, step_check, reference };
        let result = |check: usize, budget: &Budget| match (&formulas[check], whole) {
            (None, _) => decider.safety(check, &goals[check], budget),
            (Some(formula), Ok(whole)) => decider.temporal(whole, formula, &goals[check], budget),
            (Some(_), Err(stop)) => Ok(Ok(Status::Unknown(stop.into()))),
        };
        let mut findings = self.findings(goals, search.explored, search.unseen.as_ref(), &result);
        for (finding, formula) in findings.checks.iter_mut().zip(formulas) {
            finding.is_alone = self.options.cluster.is_some() && formula.is_some() && whole.is_ok();
        }
        Ok(findings)
    }
}

/// The searched triples, and the rechecks that all properties share.
struct Decider<'a> {
    checker: &'a ProcessChecker<'a>,
    search: &'a Search<'a>,
    observed: &'a Observed<'a>,
    stored: Option<Stored<'a, Observed<'a>>>,
    /// Whether the triples were shown to be bisimilar to the process.
    is_faithful: OnceCell<bool>,
    /// The result of comparing all steps with the definition of the triples.
    step_check: OnceCell<Result<(), Fault>>,
    /// The state space of the reference semantics, if the reference checker is used.
    reference: OnceCell<Result<(Lts, Schedule), Incomplete>>,
}

impl Decider<'_> {
    /// The verdict on deadlock or `always`.
    fn safety(&self, check: usize, goal: &Goal, budget: &Budget) -> Result<Decided, Stop> {
        let Search { system, runs, explored, recheck, .. } = self.search;
        match (runs.get(&check), explored.incomplete) {
            (Some(run), _) => self.checker.violation(goal, &run_steps(system.structure, run), None, budget),
            (None, Some(reason)) => Ok(Ok(Status::Unknown(unknown(reason)))),
            (None, None) => self.proof(*recheck, goal, budget),
        }
    }

    /// The verdict on `eventually` or `ltl`. `whole` is a search that this process has done alone.
    fn temporal(
        &self,
        whole: &Search<'_>,
        formula: &Formula<Atom>,
        goal: &Goal,
        budget: &Budget,
    ) -> Result<Decided, Stop> {
        let system = self.observed.system;
        let options = self.checker.options;
        let max_states = whole.reached.states.saturating_mul(PAIRS_PER_STATE);
        let order = if self.observed.within.is_some() { Order::NearestFirst } else { Order::DepthFirst };
        let limits = Limits { max_states, order, ..Limits::new(budget) };
        budget.progress.enter(Phase::Exploring);
        let report = match &self.stored {
            Some(stored) => ltl(stored, formula, &limits),
            None => ltl(self.observed, formula, &Limits { threads: options.threads, ..limits }),
        };
        let reason = match (report.result, whole.explored.incomplete) {
            (SearchResult::Violated(run), _) => {
                let loop_start = if let End::Loop(start) = run.end { Some(start) } else { None };
                let steps = run_steps(system.structure, &PackedTriples::steps_of(&run));
                return self.checker.violation(goal, &steps, loop_start, budget);
            }
            (_, Some(reason)) => reason,
            // All states of the system fit, so it is the automaton that makes the product too large.
            (SearchResult::Unknown(paramcheck_explicit::result::Incomplete::States), None) => {
                Incomplete::Formula
            }
            (SearchResult::Unknown(reason), None) => incomplete(reason, options.state_limit()),
            (SearchResult::Fault(_), None) => unreachable!("only a step beyond a limit is a fault"),
            (SearchResult::Holds, None) => return self.temporal_proof(whole, goal, budget),
        };
        // A property that was interrupted gets another chance, in the time that is left for evidence.
        budget.check().map(|()| Ok(Status::Unknown(unknown(reason))))
    }

    /// Rechecks the states, the steps and the triples. If the states are few, the reference checker also repeats the
    /// search for cycles; only then is the whole proof rechecked.
    fn temporal_proof(&self, whole: &Search<'_>, goal: &Goal, budget: &Budget) -> Result<Decided, Stop> {
        let ProcessChecker { options, max_lts_states, .. } = *self.checker;
        let recheck = Recheck {
            job: None,
            system: self.observed.system,
            never: &[],
            steps: Steps::Compared,
            threads: options.threads,
            budget,
        };
        let step_check = once(&self.step_check, || match recheck.of(whole.reached.own_states()) {
            Err(Fault::Stopped(stop)) => Err(stop),
            result => Ok(result),
        })?;
        let status = self.proof(step_check, goal, budget)?;
        if !matches!(status, Ok(Status::Proved(Proof::Rechecked))) {
            return Ok(status);
        }
        let explore =
            || self.checker.lts(&[States::InTurn, States::All], recheck_limit(max_lts_states), budget);
        let reference =
            (whole.explored.states <= max_lts_states).then(|| self.reference.get_or_init(explore));
        let Some(Ok((lts, schedule))) = reference else {
            return Ok(Ok(Status::Proved(Proof::StatesRechecked)));
        };
        Ok(match find(lts, goal, *schedule, &budget.with_work(REFERENCE_WORK)) {
            Ok(Finding::Holds) => status,
            Ok(Finding::Violated(_)) => Err(Bug::new(REFUTED)),
            Ok(Finding::Unknown(_)) | Err(_) => Ok(Status::Proved(Proof::StatesRechecked)),
        })
    }

    /// Completes a proof from triples, given the result of rechecking their states. If the triples cannot be
    /// shown to be bisimilar to the process, the reference semantics decides.
    fn proof(&self, recheck: Result<(), Fault>, goal: &Goal, budget: &Budget) -> Result<Decided, Stop> {
        match recheck {
            Ok(()) => {}
            Err(Fault::Stopped(stop)) => return Ok(Ok(Status::Unknown(stop.into()))),
            Err(fault) => return Ok(Err(Bug::new(format!("the proof is rejected: {fault}")))),
        }
        budget.progress.enter(Phase::Certifying);
        // An agent alone may have far more states than the whole system.
        let limit = recheck_limit(self.search.explored.states);
        if once(&self.is_faithful, || {
            self.checker.process.is_faithful(self.search.system.structure, limit, budget)
        })? {
            return Ok(Ok(Status::Proved(Proof::Rechecked)));
        }
        Ok(match self.checker.by_rules(goal, budget)? {
            Ok(Status::Violated(_)) => Err(Bug::new(REFUTED)),
            other => other,
        })
    }
}

/// The value of `cell`, initialized by the first call of `compute` that is not stopped.
fn once<T: Copy>(cell: &OnceCell<T>, compute: impl FnOnce() -> Result<T, Stop>) -> Result<T, Stop> {
    cell.get().copied().map_or_else(compute, Ok).map(|value| *cell.get_or_init(|| value))
}
