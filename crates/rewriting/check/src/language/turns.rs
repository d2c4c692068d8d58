//! Decides the properties of a protocol for all sizes, by the methods of [`TURNS`].

use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_driver::schedule::{Turn, take_turns};
use paramcheck_interface::{Bug, Failure, Inclusion, PropertyId, Reason};
use paramcheck_text::limits::{Budget, Instant, Stop};

use super::conclusion::{Early, Provisional};
use super::instance::Selected;
use super::properties::Goal;
use super::prover::Prover;
use super::sweep::{Attempt, SWEEP_STATES, Sweep, Task, Totals};
use super::vacuity::Coverage;
use super::{clauses, product};
use paramcheck_rewriting_strategy::order::{Method, TURNS};

impl Sweep<'_> {
    /// Decides the tasks for all sizes, one for each of `ids`. A result that is ready before the others goes to `report`.
    pub(super) fn search_and_prove(
        &self,
        selected: &Selected,
        ids: &[PropertyId],
        tasks: &mut [Task<'_>],
        budget: &Budget,
        report: &mut dyn FnMut(Early),
    ) -> Result<Totals, Failure> {
        let prover = self.prover.as_ref().ok_or_else(|| Bug::new("there is no engine for all sizes"))?;
        let allowance = self.options.max_states.unwrap_or(SWEEP_STATES);
        let unreported = ids.iter().copied().enumerate().collect();
        let totals = Totals::new(self.model);
        let mut turns =
            Turns { sweep: self, prover, tasks, totals, searched: None, unreported, report, budget };
        // Imported files have only safety properties, and nearly all their proofs are by clauses.
        let has_brief_proofs = prover.is_bounded && !self.model.dialect.is_imported;
        take_turns::<_, (), Failure>(&TURNS, |turn| {
            match turn.method {
                Method::Instances => turns
                    .search(selected, turn.work.map_or(allowance, |states| allowance.min(states as usize)))?,
                _ if turn.work.is_some() && !has_brief_proofs => {}
                Method::Clauses => turns.prove_by_clauses(turn)?,
                Method::Sets => turns.prove_each(turn, Prover::prove_by_control)?,
                Method::Counter => turns.prove_each(turn, Prover::count)?,
                Method::Product => turns.prove_each(turn, Prover::prove)?,
                Method::Ranking => turns.prove_each(turn, Prover::prove_by_ranking)?,
                Method::Linear => turns.prove_each(turn, Prover::prove_linear)?,
                Method::SuspectInstances => turns.shorten_walks(),
                // These methods need a model without variables.
                Method::SetsWithLemmas | Method::Network => {}
            }
            turns.report_verdicts();
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(turns.totals)
    }

    fn is_undecided(&self, task: &Task<'_>) -> bool {
        task.result.is_none() && !self.is_typed(task) && !matches!(task.attempt, Some(Attempt::Proved(_)))
    }

    /// Whether a prover has work to do on `task`.
    fn is_due(&self, task: &Task<'_>, method: Method) -> bool {
        self.is_undecided(task)
            && !matches!(task.attempt, Some(Attempt::Walk(..)))
            && !task.tried.contains(&method)
    }
}

/// A method that works on one property, and records the outcome in its task.
type Prove<'a> = fn(&Prover<'a>, &Sweep<'_>, &mut Task<'_>, &Budget) -> Result<(), Bug>;

/// The state between two turns.
struct Turns<'a, 's, 't> {
    sweep: &'a Sweep<'s>,
    prover: &'a Prover<'s>,
    tasks: &'a mut [Task<'t>],
    totals: Totals,
    /// The limit on states of the last pass.
    searched: Option<usize>,
    /// The positions of the tasks whose results have not been passed to `report`.
    unreported: Vec<(usize, PropertyId)>,
    report: &'a mut dyn FnMut(Early),
    budget: &'a Budget,
}

impl<'s> Turns<'_, 's, '_> {
    /// Searches the smallest instances, unless that cannot add anything to the last pass.
    fn search(&mut self, selected: &Selected, states: usize) -> Result<(), Failure> {
        let sweep = self.sweep;
        let is_done = |task: &Task<'_>| task.limit.is_none() || sweep.is_settled(task, &self.totals);
        if let Some(searched) = self.searched
            && (states <= searched || self.budget.check().is_err() || self.tasks.iter().all(is_done))
        {
            // The limit on states of the earlier pass is not what ends the search.
            if let Err(stop) = self.budget.check()
                && states > searched
            {
                for (limit, _) in self.tasks.iter_mut().filter_map(|task| task.limit.as_mut()) {
                    if limit.reason == Reason::StateLimit {
                        *limit = stop.into();
                    }
                }
            }
            return Ok(());
        }
        let begin = Instant::now();
        let waiting = self
            .tasks
            .iter()
            .positions(|task| self.searched.is_none() && task.attempt.is_none() || sweep.is_undecided(task))
            .collect_vec();
        let is_first = self.searched.replace(states).is_none();
        self.tasks.iter_mut().for_each(|task| task.limit = None);
        let known = std::mem::take(&mut self.totals).restarted();
        self.totals = sweep.pass_from(known, selected, Some(states), self.tasks, self.budget)?;
        if is_first {
            // The enumeration of initial states may have been too slow, or may not have reached a large enough instance.
            self.totals.vacuity.find_start(sweep.model, selected.sizes(), self.budget);
            self.totals.has_initial_state |= self.totals.vacuity.has_start(sweep.model);
        }
        for position in waiting {
            self.tasks[position].elapsed += begin.elapsed();
        }
        Ok(())
    }

    fn prove_by_clauses(&mut self, turn: Turn<Method>) -> Result<(), Bug> {
        let sweep = self.sweep;
        let is_due =
            |task: &Task<'_>| matches!(task.goal, Goal::Safety(_)) && sweep.is_due(task, turn.method);
        let due = self.tasks.iter().positions(is_due).collect_vec();
        if !self.prover.uses_clauses || due.is_empty() {
            return Ok(());
        }
        let begin = Instant::now();
        let earlier = due.iter().map(|position| self.tasks[*position].attempt.take()).collect_vec();
        let is_cut = run(turn, self.budget, |budget| {
            clauses::prove(sweep, self.tasks, &is_due, &mut self.totals, budget)
        })?;
        for (position, earlier) in due.into_iter().zip(earlier) {
            let task = &mut self.tasks[position];
            task.elapsed += begin.elapsed();
            if !is_cut {
                task.tried.push(turn.method);
            } else if is_due(task) {
                // The next turn will give a better reason.
                task.attempt = None;
                task.advice = None;
            }
            if let Some(Attempt::Failed { details, .. }) = earlier {
                details.into_iter().for_each(|detail| task.fail(detail));
            }
        }
        Ok(())
    }

    fn prove_each(&mut self, turn: Turn<Method>, prove: Prove<'s>) -> Result<(), Bug> {
        for position in 0..self.tasks.len() {
            let task = &mut self.tasks[position];
            let is_vacuous = self.searched.is_some() && !self.totals.has_initial_state;
            if is_vacuous || !self.sweep.is_due(task, turn.method) {
                continue;
            }
            let begin = Instant::now();
            let mut attempt = task.clone();
            let is_cut =
                run(turn, self.budget, |budget| prove(self.prover, self.sweep, &mut attempt, budget))?;
            // A liveness proof that was cut may lack the instances that show why it needs fairness.
            if !is_cut || matches!(task.goal, Goal::Safety(_)) && !self.sweep.is_undecided(&attempt) {
                *task = attempt;
                task.tried.push(turn.method);
            }
            task.elapsed += begin.elapsed();
            if !self.sweep.is_undecided(task) {
                self.report_verdicts();
            }
        }
        Ok(())
    }

    fn shorten_walks(&mut self) {
        for task in self.tasks.iter_mut().filter(|task| task.result.is_none()) {
            if let Goal::Safety(violation) = task.goal
                && let Some(Attempt::Walk(tree, walk)) = task.attempt.clone()
            {
                let begin = Instant::now();
                let shortest =
                    product::search(self.sweep, task, tree.clone(), self.budget).and_then(|task| task.result);
                task.result = shortest.or_else(|| {
                    clauses::violated(self.sweep.model, task, violation, tree, walk, self.budget)
                });
                task.elapsed += begin.elapsed();
            }
        }
    }

    /// Reports the new results. They are shown only if another remains to carry the warnings of later turns.
    fn report_verdicts(&mut self) {
        // Only a search shows that a proof is not vacuous.
        if self.searched.is_none() {
            return;
        }
        let remains = |task: &Task<'_>| {
            self.sweep.is_undecided(task) && task.property.inclusion != Inclusion::IfViolated
        };
        let may_be_shown = self.tasks.iter().any(remains);
        let support = self.totals.vacuity.support(self.sweep.model, Coverage::Some);
        self.unreported.retain(|&(position, id)| {
            let Some(Ok(result)) = self.sweep.verdict(&self.tasks[position], &self.totals) else {
                return true;
            };
            let provisional = Provisional::new(result, support.clone());
            if provisional.has_proof() && support.start.is_none() {
                return true;
            }
            (self.report)(Early { id, provisional, may_be_shown });
            false
        });
    }
}

/// Runs a prover within the limit of `turn`. Returns whether it has reached that limit.
fn run(
    turn: Turn<Method>,
    budget: &Budget,
    prove: impl FnOnce(&Budget) -> Result<(), Bug>,
) -> Result<bool, Bug> {
    budget.bounded(turn.work.unwrap_or(u64::MAX), |budget| {
        prove(budget)?;
        Ok(turn.work.is_some() && budget.check() == Err(Stop::Work))
    })
}
