//! The search itself: one queue for each degree of novelty, and the states that have been found.
//!
//! Within a queue, the next state is the latest one or a random one, each half of the time. On bugs of replicated logs, that
//! needs a half to a quarter of the states of first-in, first-out.
//!
//! A goal is decided when its state is expanded, since it may ask whether that is dead. But a state in which it holds need not
//! be novel. So each new state is also tested as if it had a step, and is expanded next if a goal seems to hold.

use std::collections::VecDeque;
use std::iter::successors;
use std::ops::ControlFlow;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;

use super::features::Rater;
use crate::breadth_first::{
    End, Found, GoalFound, Source, Store, Traversed, WORK_PER_CHECK, Worker, are_reached, is_undecided,
};
use crate::result::{Limits, run_along};
use crate::state::hash;
use crate::system::{Action, Expanded, Halt, Packed, Role, State, StateGoal};
use crate::table::{MAX_STATES, RowId, Table};

/// The queue of the states in which a goal seems to hold. Those for the three degrees of novelty follow.
const SUSPECTS: usize = 0;
/// The queue of the states that are not novel.
const OTHERS: usize = 4;

/// The work of looking up a successor, as in [`Hints::weight`](crate::system::Hints::weight).
const LOOKUP_WORK: usize = 4;

/// The bytes that a state needs besides its row: its action, and its place in a queue.
const BYTES_PER_STATE: usize = size_of::<Option<Action>>() + size_of::<RowId>();

/// A search that can be resumed after its budget has ended. Each call must have the same system and the same goals.
pub struct NoveltySearch {
    seed: u64,
    progress: Mutex<Option<Progress>>,
}

impl std::fmt::Debug for NoveltySearch {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("NoveltySearch").finish_non_exhaustive()
    }
}

impl NoveltySearch {
    /// Creates a search whose order depends on a `seed`.
    pub fn new(seed: u64) -> Self {
        NoveltySearch { seed, progress: Mutex::default() }
    }

    /// Returns the memory that it holds.
    pub fn bytes(&self) -> usize {
        self.progress().as_ref().map_or(0, Progress::bytes)
    }

    fn progress(&self) -> MutexGuard<'_, Option<Progress>> {
        self.progress.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Goes on until the goals or the limits end the search. The counts of the result include those of earlier calls.
    pub(crate) fn resume(
        &self,
        source: &dyn Source,
        goals: &[StateGoal<'_, Packed>],
        limits: &Limits<'_>,
    ) -> Traversed {
        let mut kept = self.progress();
        let progress = kept.get_or_insert_with(|| Progress::new(source, goals.len(), self.seed));
        assert_eq!(progress.goals.len(), goals.len(), "a search keeps its goals");

        let meter = Meter { budget: limits.budget, unpaid: 0 };
        let end = Turn { progress, source, goals, limits, meter, observer: source.worker() }.run();
        progress.result(end.unwrap_or_else(|end| end), goals)
    }
}

/// The states of a search, and its findings.
struct Progress {
    /// The mark of a state is the number of its predecessor. A result shares the table until it is dropped.
    table: Arc<Table>,
    /// The action that leads to each state.
    actions: Vec<Option<Action>>,
    queues: [Vec<RowId>; OTHERS + 1],
    /// The state that is being expanded, with its queue. It stays here until it is finished, so that a limit loses nothing.
    current: Option<(RowId, usize)>,
    random: Random,
    rater: Rater,
    /// The initial states that have not been added.
    initial: VecDeque<Packed>,
    /// The goals, each with the number of its first state.
    goals: Vec<GoalFound<RowId>>,
    transitions: u64,
    dead: u64,
}

impl Progress {
    fn new(source: &dyn Source, goals: usize, seed: u64) -> Self {
        Progress {
            table: Arc::new(Table::new(source.hints().words)),
            actions: Vec::new(),
            queues: Default::default(),
            current: None,
            random: Random::new(seed),
            rater: Rater::new(),
            initial: source.initial().into(),
            goals: vec![GoalFound { count: 0, undecided: 0, first: None }; goals],
            transitions: 0,
            dead: 0,
        }
    }

    /// Returns the state to expand, with its queue, unless none is left.
    fn next(&mut self) -> Option<(RowId, usize)> {
        if self.current.is_none() {
            let queue = self.queues.iter().position(|queue| !queue.is_empty())?;
            let length = self.queues[queue].len();
            let drawn = self.random.below(2 * length as u64) as usize;
            self.current = Some((self.queues[queue].swap_remove(drawn.min(length - 1)), queue));
        }
        self.current
    }

    fn bytes(&self) -> usize {
        self.table.bytes_with(0) + self.table.len() * BYTES_PER_STATE + self.rater.bytes()
    }

    /// Returns the states from an initial one to `last`, each with the action that leads to it.
    fn path_to(&self, last: RowId) -> Vec<(Option<Action>, Packed)> {
        let predecessor =
            |at: &RowId| self.actions[at.index()].map(|_| RowId::new(self.table.mark(*at) as usize));
        let back = successors(Some(last), predecessor);
        let mut path: Vec<_> =
            back.map(|at| (self.actions[at.index()], Packed::from_words(self.table.get(at)))).collect();
        path.reverse();
        path
    }

    fn result(&self, end: End, goals: &[StateGoal<'_, Packed>]) -> Traversed {
        let mut found = Vec::new();
        for (goal, GoalFound { count, undecided, first }) in goals.iter().zip(&self.goals) {
            let first = if goal.role == Role::Counted { None } else { *first };
            let run = first.map(|(_, last)| run_along(self.path_to(last)));
            found.push(Found { count: *count, undecided: *undecided, run });
        }
        Traversed {
            end,
            goals: found,
            is_trace_lost: false,
            states: self.table.len(),
            transitions: self.transitions,
            dead: self.dead,
            depth: 0,
            store: Box::new(Arc::clone(&self.table)),
        }
    }
}

impl Store for Arc<Table> {
    fn states(&self) -> Box<dyn Iterator<Item = &[u64]> + '_> {
        Box::new(self.numbers().map(|number| self.get(number)))
    }
}

/// Checks a budget once for each [`WORK_PER_CHECK`].
struct Meter<'a> {
    budget: &'a Budget,
    unpaid: usize,
}

impl Meter<'_> {
    fn pay(&mut self) -> Result<(), End> {
        let checks = self.unpaid / WORK_PER_CHECK;
        self.unpaid %= WORK_PER_CHECK;
        match checks.checked_sub(1) {
            Some(further) => self.budget.spend(further as u64).map_err(End::Stopped),
            None => Ok(()),
        }
    }
}

/// One call of [`NoveltySearch::resume`]. Its methods fail with the limit that ends it.
struct Turn<'a> {
    progress: &'a mut Progress,
    source: &'a dyn Source,
    goals: &'a [StateGoal<'a, Packed>],
    limits: &'a Limits<'a>,
    meter: Meter<'a>,
    /// The worker that tests new states, while another one lists them.
    observer: Box<dyn Worker + Send + 'a>,
}

impl Turn<'_> {
    fn run(&mut self) -> Result<End, End> {
        while let Some(state) = self.progress.initial.front().cloned() {
            self.add(None, state.words())?;
            self.progress.initial.pop_front();
        }

        let source = self.source;
        let weight = source.hints().weight;
        let mut worker = source.worker();
        loop {
            if are_reached(self.goals, &self.progress.goals) {
                return Ok(End::Reached);
            } else if is_undecided(self.goals, &self.progress.goals) {
                return Ok(End::Undecided);
            }
            let Some((number, queue)) = self.progress.next() else { return Ok(End::Exhausted) };

            self.meter.unpaid += weight;
            self.meter.pay()?;
            self.expand(&mut *worker, number, queue)?;
            self.progress.current = None;
        }
    }

    /// Adds the successors of a state from a `queue`, and decides the goals in it.
    fn expand(&mut self, worker: &mut dyn Worker, number: RowId, queue: usize) -> Result<(), End> {
        let state = Packed::from_words(self.progress.table.get(number));
        self.progress.rater.enter(self.source, state.words());

        let mut added = Ok(());
        let expanded = worker.successors(state.words(), None, &mut |action, target| {
            added = self.add(Some((number, action)), target);
            if added.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        });
        added?;
        self.meter.unpaid += expanded.extra_work;
        if let Some(Halt::Stopped(stop)) = expanded.halt {
            return Err(End::Stopped(stop));
        }

        // In the other states, the test of a new state has already shown that no goal holds.
        if queue == SUSPECTS || expanded.enabled == 0 || expanded.halt.is_some() {
            self.decide_goals(number, &state, expanded)?;
        }
        self.progress.transitions += expanded.enabled as u64;
        self.progress.dead += u64::from(expanded.is_dead());
        Ok(())
    }

    fn decide_goals(&mut self, number: RowId, state: &Packed, expanded: Expanded) -> Result<(), End> {
        let values: Vec<_> = self.goals.iter().map(|goal| goal.holds(state, expanded)).collect();
        if values.contains(&None) {
            // If the budget is the cause, the next call can decide the goal.
            self.limits.budget.check().map_err(End::Stopped)?;
        }

        for (found, value) in self.progress.goals.iter_mut().zip(values) {
            match value {
                Some(true) => {
                    found.count += 1;
                    found.first.get_or_insert((0, number));
                }
                Some(false) => {}
                None => found.undecided += 1,
            }
        }
        Ok(())
    }

    /// Adds a state unless it is known, with the predecessor and the action that lead to it.
    fn add(&mut self, from: Option<(RowId, Action)>, state: &[u64]) -> Result<(), End> {
        let Progress { table, actions, rater, .. } = &mut *self.progress;
        let table = Arc::make_mut(table);
        let words = &state[..table.words()];
        self.meter.unpaid += LOOKUP_WORK + words.len() / 4;
        let max_states = self.limits.max_states.min(MAX_STATES);
        let number = table.number(words, hash(words), max_states).ok_or(End::StateLimit)?;
        if number.index() < actions.len() {
            return Ok(());
        }

        table.set_mark(number, from.map_or(0, |(predecessor, _)| predecessor.index() as u32));
        actions.push(from.map(|(_, action)| action));
        let novelty = rater.rate(self.source, words);
        self.meter.unpaid += rater.work();

        let queue =
            if self.is_suspect(words) { SUSPECTS } else { novelty.map_or(OTHERS, |it| 1 + it as usize) };
        self.progress.queues[queue].push(number);
        if self.limits.memory.is_some_and(|bytes| self.progress.bytes() > bytes) {
            return Err(End::Stopped(Stop::Memory));
        }
        self.meter.pay()
    }

    /// Whether a goal that has not been reached may hold in a state, if that has a step.
    fn is_suspect(&mut self, words: &[u64]) -> bool {
        let state = Packed::from_words(words);
        for (goal, found) in self.goals.iter().zip(&self.progress.goals) {
            if found.first.is_none() {
                self.meter.unpaid += goal.weight;
                if goal.holds(&state, Expanded::complete(1)) != Some(false) {
                    return true;
                }
            }
        }
        self.observer.is_violation(words)
    }
}
