//! The loop: in each round, every method gets its share of a budget that doubles.
//!
//! The budget counts work and not time, so the same input gives the same result on every machine.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use itertools::Itertools;
use log::{debug, info};
use paramcheck_base::graph::reachable;
use paramcheck_base::limits::{Budget, Instant};
use paramcheck_driver::share;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_protocol::model::build::truth;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_search::subject::Invalid;
use paramcheck_rewriting_search::sweep::Query;

use crate::methods::{JointMethod, Method, PARTS, Role, Start, TABLE, Turn};
use crate::task::{Attempt, Decision, Ending, Proof, Record, Task};
use crate::tuning::rounds::{FAULTY_ROUNDS, FIRST_BUDGET, PREMISE_ROUNDS, ROUNDS, USUAL_SIZE};
use crate::views::Problem;

/// A number of rounds that no run completes.
const MAX_ROUNDS: usize = 46;

/// The receiver of a decision, as soon as it is known. It gets all tasks, and the position of that one. If the problem
/// [is watched](Problem::is_watched), it also gets each open task after each turn.
pub type Report<'r, 's> = &'r mut dyn FnMut(&[Task<'s>], usize);

/// Returns the names that `--skip` accepts: the methods and their parts.
pub fn method_names() -> Vec<String> {
    let attempts = paramcheck_rewriting_clauses::ATTEMPTS.iter().map(|name| format!("clauses/{name}"));
    let choice = crate::InvariantChoice::default();
    let kinds = choice.kinds().into_iter().chain(choice.last_resort).map(|kind| format!("sets/{kind}"));
    TABLE
        .iter()
        .map(|row| row.name)
        .unique()
        .chain(PARTS)
        .map(str::to_owned)
        .chain(attempts)
        .chain(kinds)
        .collect()
}

/// Decides the properties `ids` for all sizes, and returns one task for each. If `budget` is exhausted, these have the
/// results so far. A `premise` is a further property, which matters only if one of them is proved. Its task comes last.
///
/// # Errors
/// See [`Invalid`].
pub fn solve<'s>(
    problem: &Problem<'s>,
    ids: &[PropertyId],
    premise: Option<PropertyId>,
    budget: &Budget,
    report: Report<'_, 's>,
) -> Result<Vec<Task<'s>>, Invalid> {
    // The premise follows the selected properties, so their number is also its position.
    let selected = ids.len();
    let ids = &ids.iter().copied().chain(premise).collect_vec();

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
        } else if tasks[position].decision.is_some() {
            // A proof counts only with an initial state, which no method may have sought yet.
            problem.survey(budget)?;
        }
        report(&tasks[..ids.len()], position);
        Ok(())
    };

    let mut proved_by_types = scheduler.tasks.iter().positions(|task| task.decision.is_some()).collect_vec();
    let mut schedule = (0..MAX_ROUNDS).flat_map(slots);
    let mut missed = VecDeque::new();
    loop {
        let has_proof = scheduler.tasks[..selected].iter().any(Task::is_proved);
        let needed = if has_proof { ids.len() } else { selected };
        if scheduler.tasks[..needed].iter().all(|task| task.decision.is_some()) || is_spent(budget) {
            break;
        }

        // The premise gets long turns of its own only once it matters, and then catches up.
        let overdue = if has_proof { missed.pop_front() } else { None };
        let Some(mut slot) = overdue.or_else(|| schedule.next()) else { break };
        if premise.is_some() && !has_proof && slot.round >= PREMISE_ROUNDS {
            missed.push_back(Slot { takers: Takers::Only(selected), ..slot });
            slot.takers = Takers::AllBut(selected);
        }

        for task in &mut scheduler.tasks {
            task.round = slot.round;
        }
        budget
            .progress
            .during_turn(TABLE[slot.row].name, slot.round, || scheduler.take(slot, budget, announce))?;
        for position in 0..needed {
            if problem.is_watched && scheduler.tasks[position].decision.is_none() {
                announce(&scheduler.tasks, position)?;
            }
        }

        // A proof by the types waits only for an initial state, which its report needs.
        if problem.has_found_start() {
            for position in proved_by_types.drain(..) {
                announce(&scheduler.tasks, position)?;
            }
        }

        scheduler.add_requested();
    }

    // A limit must not lose a proof.
    for task in scheduler.tasks.iter_mut().filter(|task| task.decision.is_none()) {
        task.decision = task.held_back.take().map(|proof| Ok(Proof::Exhaustive(proof).into()));
    }

    if scheduler.tasks[..selected].iter().any(Task::is_proved) {
        search_for_start(problem, budget)?;
    }
    for position in proved_by_types {
        announce(&scheduler.tasks, position)?;
    }
    scheduler.tasks.truncate(ids.len());
    Ok(scheduler.tasks)
}

/// Searches in order of size until it finds the initial state that the proofs lack. It has the allowance of `search`.
fn search_for_start(problem: &Problem<'_>, budget: &Budget) -> Result<(), Invalid> {
    let row = TABLE.iter().position(|row| row.name == "search").expect("the table has this method");
    let (mut first, last) = problem.sizes().into_inner();
    // The search notes initial states on its way. No state violates this goal, so no counterexample ends it early.
    let never = Goal::Safety(Violation::Condition(truth(false)));
    let mut spent = 0;
    for round in 0..MAX_ROUNDS {
        let slot = Slot { row, round, is_early: false, takers: Takers::All };
        let allowance = Allowance::up_to(slot, problem).without(spent);
        if !problem.lacks_start() || allowance == Allowance::NOTHING || is_spent(budget) {
            break;
        }

        let mut queries = [Query::new(&problem.subject.properties[0], &never)];
        let (searched, cost) = run(slot, allowance, budget, |turn| {
            let searched = problem.search_sizes(first..=last, &mut queries, usize::MAX, turn.budget);
            searched.map(|()| turn.budget.work.left())
        });
        spent += cost.work;
        problem.seen.borrow_mut().starts.are_all_searched = queries[0].is_open() && problem.is_exhaustible();

        // Only more work can get the search further.
        let has_work_left = searched? > 0;
        if has_work_left {
            break;
        }
        let Some(gap) = queries[0].gap.as_ref() else { break };
        first = gap.size.max(first);
    }
    Ok(())
}

/// Whether a limit has been reached. Unlike [`Budget::check`], this costs no work.
fn is_spent(budget: &Budget) -> bool {
    budget.with_work(budget.work.left()).check().is_err()
}

/// The place of a turn in the schedule.
#[derive(Clone, Copy)]
struct Slot {
    row: usize,
    round: usize,
    /// Whether it comes before the order of the table, and is only for properties of the architecture.
    is_early: bool,
    takers: Takers,
}

/// The groups of tasks that may take a turn. A position stands for the group that has just that task.
#[derive(Clone, Copy)]
enum Takers {
    All,
    AllBut(usize),
    Only(usize),
}

impl Takers {
    fn include(self, group: &[usize]) -> bool {
        match self {
            Takers::All => true,
            Takers::AllBut(position) => group != [position],
            Takers::Only(position) => group == [position],
        }
    }
}

/// Lists the turns of a round.
fn slots(round: usize) -> impl Iterator<Item = Slot> {
    let early = TABLE.iter().positions(|row| row.role == Role::SetProver);
    let early = early.map(move |row| Slot { row, round, is_early: true, takers: Takers::All });

    // The long searches of the last round must not delay a proof.
    let rows = (0..TABLE.len()).sorted_by_key(|row| round + 1 == ROUNDS && TABLE[*row].role == Role::Search);
    early.chain(rows.map(move |row| Slot { row, round, is_early: false, takers: Takers::All }))
}

/// The work that a method may do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Allowance {
    Units(u64),
    Unlimited,
}

impl Allowance {
    const NOTHING: Allowance = Allowance::Units(0);

    /// Returns the allowance of a method in all rounds up to that of `slot`.
    fn up_to(slot: Slot, problem: &Problem<'_>) -> Allowance {
        let row = &TABLE[slot.row];
        let tuning = problem.tuning;
        if tuning.skips(row.name) {
            return Allowance::NOTHING;
        }
        if slot.round >= ROUNDS {
            match row.role {
                Role::Search if tuning.sweep_states.is_some() || problem.is_exhaustible() => {
                    return Allowance::Unlimited;
                }
                Role::Search if tuning.uses_all_time => {}
                Role::Prover | Role::SetProver | Role::LastResort | Role::Solver if tuning.is_lifted() => {}
                _ => return Allowance::NOTHING,
            }
        }

        // Even an easy proof visits all of the model many times.
        let system = problem.subject.architecture();
        let rules: usize = system.rules.iter().map(|rule| 1 + rule.interactions.len()).sum();
        let transitions: usize = system.types.iter().map(|ty| ty.transitions.len()).sum();
        let first = FIRST_BUDGET * (rules + transitions).div_ceil(USUAL_SIZE) as u64;

        // Without variables, sets of states nearly always give the proof. One round ahead, they have more work than clauses.
        let is_ahead =
            row.role == Role::SetProver && problem.subject.trivial.is_some() && slot.round + 1 < ROUNDS;
        // The budget doubles, so `n` rounds add up to `2^n - 1` times the first.
        let budgets = first.saturating_mul((2 << (slot.round + usize::from(is_ahead))) - 1);
        row.share.map_or(Allowance::Unlimited, |share| Allowance::Units(budgets.saturating_mul(share)))
    }

    fn without(self, spent: u64) -> Allowance {
        match self {
            Allowance::Units(units) => Allowance::Units(units.saturating_sub(spent)),
            Allowance::Unlimited => Allowance::Unlimited,
        }
    }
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
    /// The work of its turns on each task.
    spent: BTreeMap<usize, u64>,
    /// The work of all its turns.
    total: u64,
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
}

impl<'p, 's> Scheduler<'p, 's> {
    pub(crate) fn new(problem: &'p Problem<'s>, ids: &[PropertyId]) -> Self {
        let mut tasks = ids.iter().map(|id| Task::new(problem.subject, *id)).collect_vec();
        for task in tasks.iter_mut().filter(|task| problem.subject.is_typed(task.goal)) {
            task.decision = Some(Ok(Proof::Types.into()));
        }

        let states = TABLE.iter().map(|_| RowState::default()).collect();
        Scheduler { problem, tasks, states, next_round: 0 }
    }

    /// Gives some methods their remaining turns up to the end of `round`, on a problem that another method has derived.
    pub(crate) fn advance(&mut self, methods: &[&str], round: usize, budget: &Budget) -> Result<(), Invalid> {
        for slot in (self.next_round..=round).flat_map(slots) {
            if methods.contains(&TABLE[slot.row].name) && !is_spent(budget) {
                self.take(slot, budget, &mut |_, _| Ok(()))?;
            }
        }
        self.next_round = self.next_round.max(round + 1);
        Ok(())
    }

    /// Gives this scheduler, whose problem has all runs of another one, the `tasks` of that. It works only on those that
    /// are open there, and on their liveness lemmas, which need a certificate for this problem.
    pub(crate) fn mirror(&mut self, tasks: &[Task<'s>]) {
        let lemmas = tasks.iter().flat_map(|task| self.problem.lemmas(task.id)).collect_vec();
        for task in tasks {
            let position = self.add(task.id);
            let own = &mut self.tasks[position];
            own.refuted_levels.clone_from(&task.refuted_levels);

            let is_violated = matches!(task.decision, Some(Ok(Decision::Violated(_))));
            if own.decision.is_none() && (is_violated || !lemmas.contains(&task.id)) {
                own.decision.clone_from(&task.decision);
            }
        }
    }

    /// Returns the position of the task for a property, which is added if necessary.
    pub(crate) fn add(&mut self, id: PropertyId) -> usize {
        self.tasks.iter().position(|task| task.id == id).unwrap_or_else(|| {
            self.tasks.push(Task::new(self.problem.subject, id));
            self.tasks.len() - 1
        })
    }

    /// Moves the log of the [mirror](Scheduler::mirror) of `task` to it, under the name of `method`. Returns the proof of
    /// the mirror, or else the end of the turn.
    pub(crate) fn transfer(&mut self, method: &str, task: &mut Task<'s>) -> Result<Box<Proof>, Ending> {
        let position = self.add(task.id);
        self.transfer_from(position, method, task)
    }

    /// Like [`Scheduler::transfer`], if the task at `position` stands for `task`.
    pub(crate) fn transfer_from(
        &mut self,
        position: usize,
        method: &str,
        task: &mut Task<'s>,
    ) -> Result<Box<Proof>, Ending> {
        for record in self.tasks[position].log.drain(..) {
            task.log.push(Record { method: format!("{method}/{}", record.method), ..record });
        }

        match self.tasks[position].decision.clone().transpose()? {
            Some(Decision::Proved(proof)) => Ok(proof),
            Some(Decision::Violated(_)) => Err(Ending::Exhausted),
            None => Err(self.ending(position)),
        }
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
    fn take(&mut self, slot: Slot, budget: &Budget, announce: Announce<'_, 's>) -> Result<(), Invalid> {
        let row = &TABLE[slot.row];
        let total = Allowance::up_to(slot, self.problem);
        if total == Allowance::NOTHING {
            return Ok(());
        }

        let groups = self.groups(slot);
        for (done, due) in groups.iter().enumerate() {
            let state = &self.states[slot.row];
            // A joint turn is charged in full to each of its tasks, so a sum would count it several times.
            let spent = match row.role {
                Role::Solver => state.total,
                _ => due.iter().filter_map(|position| state.spent.get(position)).copied().fold(0, u64::max),
            };
            let allowance = total.without(spent);
            if allowance == Allowance::NOTHING {
                continue;
            }

            // MONA has no limit on work, so only its share of the time keeps one proof from starving the others.
            let shares_time = row.role == Role::SetProver && allowance == Allowance::Unlimited;
            let budget = &share(budget, if shares_time { groups.len() - done } else { 1 });

            let mut names = due.iter().map(|position| &self.tasks[*position].property.name);
            debug!("{}: round {} allows {allowance:?} for {}", row.name, slot.round, names.join(", "));
            let (attempts, cost) = run(slot, allowance, budget, |turn| {
                let attempts = self.call(slot.row, due, turn);
                if !matches!(attempts[..], [Err(Ending::Diagnosed), ..]) {
                    return Ok(attempts);
                }

                // The method has stopped only so that its diagnosis is shown, and goes on with the rest of its turn.
                if self.problem.is_watched {
                    for &position in due {
                        announce(&self.tasks, position)?;
                    }
                }
                Ok(self.call(slot.row, due, turn))
            });
            self.states[slot.row].total += cost.work;

            for (&position, attempt) in due.iter().zip_eq(attempts?) {
                self.record(slot.row, position, attempt, cost, announce)?;
            }
        }
        Ok(())
    }

    /// Calls the method in `row`, and starts it first if necessary. Returns a result for each task that is `due`.
    fn call(&mut self, row: usize, due: &[usize], turn: &Turn<'_>) -> Vec<Attempt> {
        let state = &mut self.states[row];
        match TABLE[row].start {
            Start::Continued => self.call(row - 1, due, turn),
            Start::Joint(start) | Start::Shared(start) => {
                let method = state.joint.get_or_insert_with(|| start(self.problem));
                method(&mut self.tasks, due, turn).unwrap_or_else(|ending| vec![Err(ending); due.len()])
            }
            Start::Each(start) => {
                let method = state.each.entry(due[0]).or_insert_with(|| start(self.problem));
                vec![method(&mut self.tasks[due[0]], turn)]
            }
        }
    }

    /// Adds a task for each lemma that a method has asked for.
    pub(crate) fn add_requested(&mut self) {
        let requested = self.tasks.iter_mut().flat_map(|task| std::mem::take(&mut task.requested_lemmas));
        for id in requested.collect::<BTreeSet<_>>() {
            self.add(id);
        }
    }

    /// Returns the positions of the tasks that are due in `slot`, in groups that take their turn together.
    fn groups(&self, slot: Slot) -> Vec<Vec<usize>> {
        let row = &TABLE[slot.row];
        // No proof counts until a runtime error is fixed, so long searches would only delay its report.
        let is_faulty = self.problem.seen.borrow().faulty.is_some();
        let skips_liveness = slot.round >= FAULTY_ROUNDS && is_faulty && !self.problem.is_exhaustible();

        let mut together = Vec::new();
        let mut alone = Vec::new();
        for (position, task) in self.tasks.iter().enumerate() {
            let is_open = task.decision.is_none() && !self.states[slot.row].ended.contains(&position);
            if !is_open
                || !row.applies_to(task.goal)
                || skips_liveness && matches!(task.goal, Goal::Temporal(_))
                || row.role == Role::LastResort && !task.is_last_resort_due(slot.round)
                || slot.is_early && !self.problem.is_architectural(task.goal)
            {
                continue;
            }
            match (row.start, task.goal) {
                (Start::Joint(_) | Start::Continued, Goal::Safety(_)) | (Start::Shared(_), _) => {
                    together.push(position)
                }
                _ => alone.push(position),
            }
        }

        // A property relies on more lemmas than each of its lemmas does, so these come first.
        alone.sort_by_cached_key(|position| {
            reachable([self.tasks[*position].id], |id| self.problem.lemmas(id).into_iter()).len()
        });
        let together = (!together.is_empty()).then_some(together);
        let groups = together.into_iter().chain(alone.into_iter().map(|position| vec![position]));
        groups.filter(|group| slot.takers.include(group)).collect()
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

        if let Some(outcome) = outcome(&attempt, cost) {
            info!("{}: {outcome} for `{}` (work {})", TABLE[row].name, task.property.name, cost.work);
            task.log.push(Record {
                method: TABLE[row].name.to_owned(),
                work: cost.work,
                outcome: outcome.to_owned(),
                time: Some(cost.time),
            });
        }

        let state = &mut self.states[row];
        *state.spent.entry(position).or_default() += cost.work;
        state.paused.remove(&position);
        match attempt {
            Ok(decision) => task.decision = Some(Ok(decision)),
            Err(Ending::Bug(bug)) => task.decision = Some(Err(bug)),
            Err(Ending::Invalid(invalid)) => return Err(invalid),
            Err(Ending::Diagnosed) => unreachable!("a turn is interrupted only once"),
            Err(Ending::Postponed | Ending::Waiting) => {}
            Err(Ending::Paused) => {
                state.paused.insert(position);
            }
            Err(ending @ (Ending::Exhausted | Ending::Declined(_))) => {
                state.ended.insert(position);
                state.each.remove(&position);
                if let Ending::Declined(Some(obstacle)) = ending {
                    task.note(obstacle);
                }
            }
        }

        let paused = TABLE.iter().zip(&self.states).filter(|(_, state)| state.paused.contains(&position));
        let roles = paused.map(|(row, _)| row.role).collect_vec();
        task.is_cut_short = roles.iter().any(|role| *role != Role::Search);
        task.has_paused_prover = roles.iter().any(|role| matches!(role, Role::Prover | Role::SetProver));

        if task.decision.is_some() {
            self.problem.establish(task);
            for state in &mut self.states {
                state.each.remove(&position);
            }
            announce(&self.tasks, position)?;
        }
        Ok(())
    }
}

/// Calls a method within the allowance of its turn.
fn run<T>(
    slot: Slot,
    allowance: Allowance,
    budget: &Budget,
    method: impl FnOnce(&Turn<'_>) -> T,
) -> (T, Cost) {
    let units = if let Allowance::Units(units) = allowance { units } else { u64::MAX };
    let begin = Instant::now();
    budget.bounded(units, |budget| {
        let granted = budget.work.left();
        let is_unlimited = allowance == Allowance::Unlimited;
        let is_continued = matches!(TABLE[slot.row].start, Start::Continued);
        let result = method(&Turn { budget, round: slot.round, is_unlimited, is_continued });
        (result, Cost { work: granted - budget.work.left(), time: begin.elapsed() })
    })
}

/// Returns the entry in the log, unless the method has done nothing.
fn outcome(attempt: &Attempt, cost: Cost) -> Option<&'static str> {
    match attempt {
        Ok(Decision::Proved(_)) => Some("proved"),
        Ok(Decision::Violated(_)) => Some("violated"),
        Err(Ending::Paused) => Some("paused"),
        Err(Ending::Waiting | Ending::Postponed) => (cost.work > 0).then_some("waiting"),
        Err(Ending::Exhausted) => Some("exhausted"),
        Err(Ending::Declined(Some(_))) => Some("declined"),
        Err(Ending::Declined(None) | Ending::Diagnosed | Ending::Bug(_) | Ending::Invalid(_)) => None,
    }
}
