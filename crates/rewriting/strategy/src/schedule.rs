//! The loop: the methods take turns, round after round, with growing allowances.
//!
//! Allowances count work and not time, so the same input gives the same result on every machine.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_driver::schedule::{self, take_turns};
use paramcheck_driver::share;
use paramcheck_interface::PropertyId;
use paramcheck_text::limits::{Budget, Instant};

use crate::methods::{FULL, JointMethod, Method, ROUNDS, Role, Row, Start, TABLE, Turn};
use crate::problem::Problem;
use crate::subject::Invalid;
use crate::task::{Attempt, Decision, Ending, Record, Task};

/// The number of further rounds if the user has lifted the allowances. Each doubles them.
const FURTHER_ROUNDS: usize = 40;

/// The number of rules, interactions and transitions up to which the allowances apply as they are given.
const USUAL_SIZE: usize = 200;

/// The receiver of a decision, as soon as it is known. It gets all tasks, and the position of the decided one.
pub type Report<'r, 's> = &'r mut dyn FnMut(&[Task<'s>], usize);

/// Returns the names of all that [`Tuning::skipped`] can skip: methods, attempts of the clause engine, and kinds of sets.
pub fn method_names() -> Vec<String> {
    let attempts = paramcheck_rewriting_clauses::ATTEMPTS.iter().map(|name| format!("clauses/{name}"));
    let choice = crate::InvariantChoice::default();
    let kinds = choice.kinds().into_iter().chain(choice.last_resort).map(|kind| format!("sets/{kind}"));
    TABLE.iter().map(|row| row.name.to_owned()).chain(attempts).chain(kinds).collect()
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
    let tasks = ids.iter().map(|id| Task::new(problem.subject, *id)).collect();
    let states = TABLE.iter().map(|_| RowState::default()).collect();
    let mut scheduler = Scheduler { problem, tasks, states, budget, report };

    take_turns::<_, (), Invalid>(&turns(problem), |turn| {
        if scheduler.tasks.iter().all(|task| task.decision.is_some()) || budget.check().is_err() {
            return Ok(ControlFlow::Break(()));
        }

        scheduler.take(turn)?;
        Ok(ControlFlow::Continue(()))
    })?;

    for (row, state) in TABLE.iter().zip(&scheduler.states) {
        for &position in state.paused.iter().filter(|_| row.role == Role::Prover) {
            scheduler.tasks[position].is_cut_short = true;
        }
    }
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

struct Scheduler<'p, 'r, 's> {
    problem: &'p Problem<'s>,
    tasks: Vec<Task<'s>>,
    /// The state of each row of the table.
    states: Vec<RowState<'p, 's>>,
    budget: &'p Budget,
    report: Report<'r, 's>,
}

impl Scheduler<'_, '_, '_> {
    /// Gives one method its turn on all tasks that it may still decide.
    fn take(&mut self, turn: schedule::Turn<Slot>) -> Result<(), Invalid> {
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
                let (attempts, cost) =
                    run(row, turn, self.budget, |turn| method(&mut self.tasks, &due, turn));
                let attempts = attempts.unwrap_or_else(|ending| vec![Err(ending); due.len()]);
                for (position, attempt) in due.into_iter().zip_eq(attempts) {
                    self.record(number, position, attempt, cost)?;
                }
            }
            Start::Each(start) => {
                for (done, &position) in due.iter().enumerate() {
                    // Without a limit on work, only its share of the time keeps one proof from starving the others.
                    let is_unlimited = row.role == Role::Prover && turn.work.is_none();
                    let budget = share(self.budget, if is_unlimited { due.len() - done } else { 1 });

                    let method =
                        self.states[number].each.entry(position).or_insert_with(|| start(self.problem));
                    let (attempt, cost) =
                        run(row, turn, &budget, |turn| method(&mut self.tasks[position], turn));
                    self.record(number, position, attempt, cost)?;
                }
            }
        }
        Ok(())
    }

    /// Records the result of a turn of the method in `row`.
    fn record(&mut self, row: usize, position: usize, attempt: Attempt, cost: Cost) -> Result<(), Invalid> {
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
            Err(Ending::Postponed) => {}
            Err(Ending::Paused) => _ = state.paused.insert(position),
            Err(ending @ (Ending::Exhausted | Ending::Declined(_))) => {
                state.ended.insert(position);
                state.each.remove(&position);
                if let Ending::Declined(Some(obstacle)) = ending {
                    task.note(obstacle);
                }
            }
        }

        if let Some(decision) = &task.decision {
            if let Ok(Decision::Violated(_)) = decision {
                self.problem.subject.announce_violation(task.property, self.budget);
            } else {
                self.problem.survey(self.budget)?;
            }
            for state in &mut self.states {
                state.each.remove(&position);
            }
            (self.report)(&self.tasks, position);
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
        let result = method(&Turn { budget, states, is_last });
        (result, Cost { work: granted - budget.work.left(), time: begin.elapsed() })
    })
}

/// Returns the entry in the log, unless the method has done nothing.
fn outcome(attempt: &Attempt) -> Option<&'static str> {
    match attempt {
        Ok(Decision::Proved(_)) => Some("proved"),
        Ok(Decision::Violated(_)) => Some("violated"),
        Err(Ending::Paused) => Some("paused"),
        Err(Ending::Exhausted) => Some("exhausted"),
        Err(Ending::Declined(Some(_))) => Some("declined"),
        Err(Ending::Postponed | Ending::Declined(None) | Ending::Bug(_) | Ending::Invalid(_)) => None,
    }
}
