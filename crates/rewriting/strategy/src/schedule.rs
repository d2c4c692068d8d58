//! The loop: the methods take turns, round after round, with growing allowances.
//!
//! Allowances count work and not time, so the same input gives the same result on every machine.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::limits::{Budget, Instant};
use paramcheck_driver::schedule::{self, take_turns};
use paramcheck_driver::share;
use paramcheck_interface::PropertyId;

use crate::methods::{FULL, JointMethod, Method, ROUNDS, Role, Row, Start, TABLE, Turn};
use crate::problem::Problem;
use crate::subject::Invalid;
use crate::task::{Attempt, Decision, Ending, Record, Task};

/// The number of further rounds if the user has lifted the allowances. Each doubles them.
const FURTHER_ROUNDS: usize = 40;

/// The number of rules, interactions and transitions up to which the allowances apply as they are given.
const USUAL_SIZE: usize = 200;

/// The receiver of a decision, or of a counterexample to induction for an open task, as soon as it is known. It gets all
/// tasks, and the position of that one.
pub type Report<'r, 's> = &'r mut dyn FnMut(&[Task<'s>], usize);

/// Returns the names that `--skip` accepts: methods, attempts of the clause engine, and kinds of sets.
pub fn method_names() -> Vec<String> {
    let attempts = paramcheck_rewriting_clauses::ATTEMPTS.iter().map(|name| format!("clauses/{name}"));
    let choice = crate::InvariantChoice::default();
    let kinds = choice.kinds().into_iter().chain(choice.last_resort).map(|kind| format!("sets/{kind}"));
    TABLE.iter().map(|row| row.name.to_owned()).dedup().chain(attempts).chain(kinds).collect()
}

/// Decides the properties `ids` for all sizes, and returns one task for each. If `budget` is exhausted, these have the
/// results so far.
///
/// # Errors
/// See [`Invalid`].
pub fn solve<'s>(
    problem: &Problem<'s>,
    ids: &[PropertyId],
    budget: &Budget,
    report: Report<'_, 's>,
) -> Result<Vec<Task<'s>>, Invalid> {
    // The lemmas that are not selected get further tasks, of which the caller learns nothing.
    let lemmas = reachable(ids.iter().copied(), |id| problem.lemmas(id).into_iter());
    let hidden = lemmas.into_iter().filter(|id| !ids.contains(id)).sorted();
    let mut scheduler = Scheduler::new(problem, &ids.iter().copied().chain(hidden).collect_vec());

    let announce = &mut |tasks: &[Task<'s>], position: usize| {
        if position >= ids.len() {
            return Ok(());
        }
        if let Some(Ok(Decision::Violated(_))) = tasks[position].decision {
            problem.subject.announce_violation(tasks[position].property, budget);
        } else {
            problem.survey(budget)?;
        }
        report(&tasks[..ids.len()], position);
        Ok(())
    };

    take_turns::<_, (), Invalid>(&turns(problem), |turn| {
        if scheduler.tasks[..ids.len()].iter().all(|task| task.decision.is_some()) || budget.check().is_err()
        {
            return Ok(ControlFlow::Break(()));
        }

        scheduler.take(turn, budget, announce)?;
        for id in problem.requested.take() {
            if scheduler.tasks.iter().all(|task| task.id != id) {
                scheduler.tasks.push(Task::new(problem.subject, id));
            }
        }
        Ok(ControlFlow::Continue(()))
    })?;

    for (row, state) in TABLE.iter().zip(&scheduler.states) {
        for &position in state.paused.iter().filter(|_| row.role == Role::Prover) {
            scheduler.tasks[position].is_cut_short = true;
        }
    }
    scheduler.tasks.truncate(ids.len());
    Ok(scheduler.tasks)
}

/// A cell of the table.
#[derive(Clone, Copy)]
struct Slot {
    row: usize,
    round: usize,
}

/// Lists all turns with their allowances.
fn turns(problem: &Problem<'_>) -> Vec<schedule::Turn<Slot>> {
    // Even an easy proof visits all of the model many times.
    let system = problem.subject.architecture();
    let rules: usize = system.rules.iter().map(|rule| 1 + rule.interactions.len()).sum();
    let transitions: usize = system.types.iter().map(|ty| ty.transitions.len()).sum();
    let scale = (rules + transitions).div_ceil(USUAL_SIZE) as u64;

    let mut turns = Vec::new();
    let rounds = if problem.tuning.is_lifted() { ROUNDS + FURTHER_ROUNDS } else { ROUNDS };
    for round in 0..rounds {
        for (position, row) in TABLE.iter().enumerate() {
            let allowance = match (row.role, row.allowances.get(round)) {
                (Role::Search, Some(states)) => *states,
                (Role::Search, None) => 0,
                (Role::Prover, Some(work)) => work.saturating_mul(scale),
                (Role::Prover, None) => {
                    let largest = row.allowances.into_iter().fold(0, u64::max);
                    largest.saturating_mul(scale).saturating_mul(2 << (round - ROUNDS))
                }
            };
            if allowance > 0 && !problem.tuning.skipped.iter().any(|name| name == row.name) {
                let work = (allowance < FULL).then_some(allowance);
                turns.push(schedule::Turn { method: Slot { row: position, round }, work });
            }
        }
    }
    turns
}

/// The state of one method between its turns. Tasks are given by their positions.
#[derive(Default)]
struct RowState<'p, 's> {
    each: BTreeMap<usize, Method<'p, 's>>,
    joint: Option<JointMethod<'p, 's>>,
    /// The tasks on which its last turn has run out of work.
    paused: BTreeSet<usize>,
    /// The tasks that it has given up.
    ended: BTreeSet<usize>,
}

/// The cost of a turn.
#[derive(Clone, Copy)]
struct Cost {
    work: u64,
    time: Duration,
}

/// Like [`Report`], but it may find a mistake in the input.
type Announce<'r, 's> = &'r mut dyn FnMut(&[Task<'s>], usize) -> Result<(), Invalid>;

/// The state of all methods on one problem.
pub(crate) struct Scheduler<'p, 's> {
    problem: &'p Problem<'s>,
    pub(crate) tasks: Vec<Task<'s>>,
    /// The state of each row of the table.
    states: Vec<RowState<'p, 's>>,
    /// The first round that [`Scheduler::advance`] has not run.
    next_round: usize,
    /// The positions of the tasks whose counterexample to induction has been reported.
    diagnosed: BTreeSet<usize>,
}

impl<'p, 's> Scheduler<'p, 's> {
    pub(crate) fn new(problem: &'p Problem<'s>, ids: &[PropertyId]) -> Self {
        let tasks = ids.iter().map(|id| Task::new(problem.subject, *id)).collect();
        let states = TABLE.iter().map(|_| RowState::default()).collect();
        Scheduler { problem, tasks, states, next_round: 0, diagnosed: BTreeSet::new() }
    }

    /// Gives some methods their remaining turns up to the end of `round`, on a problem that another method has derived.
    pub(crate) fn advance(&mut self, methods: &[&str], round: usize, budget: &Budget) -> Result<(), Invalid> {
        for turn in turns(self.problem) {
            let is_due = (self.next_round..=round).contains(&turn.method.round);
            if is_due && methods.contains(&TABLE[turn.method.row].name) && budget.check().is_ok() {
                self.take(turn, budget, &mut |_, _| Ok(()))?;
            }
        }
        self.next_round = round + 1;
        Ok(())
    }

    /// Returns the end of a turn for the open task at `position`. A later round may bring further methods and lemmas.
    pub(crate) fn ending(&self, position: usize) -> Ending {
        if self.states.iter().any(|state| state.paused.contains(&position)) {
            Ending::Paused
        } else {
            Ending::Postponed
        }
    }

    /// Gives one method its turn on all tasks that it may still decide.
    fn take(
        &mut self,
        turn: schedule::Turn<Slot>,
        budget: &Budget,
        announce: Announce<'_, 's>,
    ) -> Result<(), Invalid> {
        let number = turn.method.row;
        let row = &TABLE[number];
        let open = self.tasks.iter().positions(|task| task.decision.is_none() && row.applies_to(task.goal));
        let mut due = open.filter(|position| !self.states[number].ended.contains(position)).collect_vec();
        if turn.method.round == 0 {
            due.retain(|position| self.problem.is_architectural(self.tasks[*position].goal));
        }
        if due.is_empty() || row.role == Role::Prover && self.problem.lacks_start() {
            return Ok(());
        }

        match row.start {
            Start::Joint(start) => {
                let method = self.states[number].joint.get_or_insert_with(|| start(self.problem));
                let (attempts, cost) = run(row, turn, budget, |turn| method(&mut self.tasks, &due, turn));
                let attempts = attempts.unwrap_or_else(|ending| vec![Err(ending); due.len()]);
                for (position, attempt) in due.into_iter().zip_eq(attempts) {
                    self.record(number, position, attempt, cost, announce)?;
                }
            }
            Start::Each(start) => {
                // A property relies on more lemmas than each of its lemmas does, so these come first.
                due.sort_by_cached_key(|position| {
                    reachable([self.tasks[*position].id], |id| self.problem.lemmas(id).into_iter()).len()
                });

                for (done, &position) in due.iter().enumerate() {
                    // Without a limit on work, only its share of the time keeps one proof from starving the others.
                    let is_unlimited = row.role == Role::Prover && turn.work.is_none();
                    let budget = share(budget, if is_unlimited { due.len() - done } else { 1 });

                    let method =
                        self.states[number].each.entry(position).or_insert_with(|| start(self.problem));
                    let (attempt, cost) =
                        run(row, turn, &budget, |turn| method(&mut self.tasks[position], turn));
                    self.record(number, position, attempt, cost, announce)?;
                }
            }
        }
        Ok(())
    }

    /// Records the result of a turn of the method in `row`.
    fn record(
        &mut self,
        row: usize,
        position: usize,
        attempt: Attempt,
        cost: Cost,
        announce: Announce<'_, 's>,
    ) -> Result<(), Invalid> {
        let task = &mut self.tasks[position];
        task.elapsed += cost.time;
        if let Some(outcome) = outcome(&attempt) {
            task.log.push(Record {
                method: TABLE[row].name.to_owned(),
                work: cost.work,
                outcome: outcome.to_owned(),
            });
        }

        let state = &mut self.states[row];
        state.paused.remove(&position);
        match attempt {
            Ok(decision) => task.decision = Some(Ok(decision)),
            Err(Ending::Bug(bug)) => task.decision = Some(Err(bug)),
            Err(Ending::Invalid(invalid)) => return Err(invalid),
            Err(Ending::Postponed | Ending::Waiting) => {}
            Err(Ending::Paused) => _ = state.paused.insert(position),
            Err(ending @ (Ending::Exhausted | Ending::Declined(_))) => {
                state.ended.insert(position);
                state.each.remove(&position);
                if let Ending::Declined(Some(obstacle)) = ending {
                    task.note(obstacle);
                }
            }
        }

        if task.decision.is_some() {
            self.problem.establish(task);
            for state in &mut self.states {
                state.each.remove(&position);
            }
            announce(&self.tasks, position)?;
        } else if task.counterexample_to_induction().is_some() && self.diagnosed.insert(position) {
            announce(&self.tasks, position)?;
        }
        Ok(())
    }
}

/// Calls a method within the allowance of its turn.
fn run<T>(
    row: &Row,
    turn: schedule::Turn<Slot>,
    budget: &Budget,
    method: impl FnOnce(&Turn<'_>) -> T,
) -> (T, Cost) {
    let allowance = turn.work.unwrap_or(FULL);
    let states = usize::try_from(allowance).unwrap_or(usize::MAX);
    let is_last = row.allowances.iter().skip(turn.method.round + 1).all(|later| *later == 0);

    let begin = Instant::now();
    budget.bounded(if row.role == Role::Prover { allowance } else { FULL }, |budget| {
        let granted = budget.work.left();
        let result = method(&Turn { budget, round: turn.method.round, states, is_last });
        (result, Cost { work: granted - budget.work.left(), time: begin.elapsed() })
    })
}

/// Returns the entry in the log, unless the method has done nothing.
fn outcome(attempt: &Attempt) -> Option<&'static str> {
    match attempt {
        Ok(Decision::Proved(_)) => Some("proved"),
        Ok(Decision::Violated(_)) => Some("violated"),
        Err(Ending::Paused) => Some("paused"),
        Err(Ending::Waiting) => Some("waiting"),
        Err(Ending::Exhausted) => Some("exhausted"),
        Err(Ending::Declined(Some(_))) => Some("declined"),
        Err(Ending::Postponed | Ending::Declined(None) | Ending::Bug(_) | Ending::Invalid(_)) => None,
    }
}
