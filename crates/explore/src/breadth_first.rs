//! The explicit-state engine: all reachable states of a transition system, breadth first.
//!
//! A search goes level by level (states at one distance). While it is small, each successor is taken in as it
//! is made ([`direct`]). After that a level is taken in batches: first the successors of the batch's states
//! are made and sorted into shards, then each shard takes in what is new; both by as many threads as wanted.
//! How a level is divided depends on numbers of states alone, so results are the same for any number of
//! threads: counts, the states within a limit, and traces.
//!
//! A goal is evaluated once per state, when its successors are known. If it holds at some level, the greatest
//! such state (in the order of [`State`]) is the one reported; its [`trace`](Exploration::trace) goes through
//! the greatest predecessor each time, by the action with the least number. It is thus a shortest trace that
//! does not depend on the order in which states were found. (The greatest, for states mostly count upwards:
//! so of several components that could have moved the first ones have, and the first of them first.)
//!
//! Limits never make an answer: a search that was ended early has its own [`End`], with the numbers so far.
//! The states found by then are still evaluated, so that no violation already found is lost; when the budget
//! ended, for a moment at most, and else as long as they have few successors ([`MAX_JUDGED`]).
//!
//! Rejected: parents beside states (half as much memory again, and a race for the first parent decides about
//! traces); one table for all threads (locks or `unsafe`, and each lookup misses the cache).

use std::ops::ControlFlow;

use crate::answer::Limits;
use crate::system::{Action, Expanded, Goal, Role, State, TransitionSystem};
use paramcheck_text::limits::{Budget, Stop};

mod backwards;
mod direct;
mod erased;
mod parallel;
mod partitioned;
mod table;
#[cfg(test)]
mod tests;
mod visited;

pub use direct::WORTH_SHARING;
pub use erased::{Found, Reached, breadth_first};
pub(crate) use erased::{Source, VIOLATION, Worker, search};
pub(crate) use visited::Visited;
use visited::{Bucket, Coming, Part};

/// Why a search ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// Every reachable state was seen.
    Exhausted,
    /// Every required goal was reached.
    Reached,
    /// A required goal could not be decided in some state, and was not reached by then.
    Undecided,
    /// There are more reachable states than allowed, or one has more successors.
    StateLimit,
    /// There is a system too large to be made: the end of a sweep over several, never of the search of one.
    TooLarge,
    /// The budget ended, or the memory.
    Stopped(Stop),
}

/// What was found about a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GoalFound<S> {
    /// In how many of the states seen it holds.
    pub count: u64,
    /// In how many it could not be decided.
    pub undecided: u64,
    /// The greatest state of the first level in which it holds in one, and that level.
    pub first: Option<(usize, S)>,
}

/// What a search found.
#[derive(Clone, Debug)]
pub struct Exploration<S> {
    /// Why it ended.
    pub end: End,
    /// How often an action is enabled in a state, over all states whose successors were made.
    pub transitions: u64,
    /// How many of these have none.
    pub dead: u64,
    /// How many levels have a state: the distance of the last is one less.
    pub levels: usize,
    /// The goals, in the order of the call.
    pub goals: Vec<GoalFound<S>>,
    /// Whether the steps of some state were incomplete.
    is_cut: bool,
    /// The states, where one process explored.
    visited: Visited<S>,
    /// What this process has, where several did.
    share: Option<partitioned::Share<S>>,
    /// The most bytes that states, tables and what was on its way there used.
    pub peak_bytes: usize,
}

/// A state of a trace, and the action that leads there (none for the first).
pub type Step<S> = (Option<Action>, S);

/// The time for visiting the states that were found when a call is stopped.
const LAST_VISIT: std::time::Duration = std::time::Duration::from_millis(100);
/// Into how many parts a batch is divided: as many threads can make successors.
const LANES: usize = 32;
/// Successors that a batch should have, at least in a search with several shards, at most in one with one.
const BATCH: usize = 1 << 13;
/// The part of all states that the successors of a batch should be at most, where that is more.
const BATCH_FRACTION: usize = 6;
/// The part of all states that they should be in a search with one shard, and at least how many: what waits
/// takes memory.
const SMALL_BATCH_FRACTION: usize = 16;
const SMALL_BATCH: usize = 1 << 8;
/// How many states at most are expected to come for each found, in a search with one shard; in others, one.
const MAX_GROWTH: usize = 3;
/// How many levels ahead sizes are extrapolated.
const MAX_LEVELS_AHEAD: usize = 64;
/// How many states a part of a batch should have, at least.
const LANE: usize = 16;
/// From how much work on threads are started.
const WORTH_THREADS: usize = 1 << 14;
/// How many actions may be enabled, for each state found, in all states that are only evaluated, because no more
/// may be found; and in how many at least. A few states may have very many successors.
const MAX_JUDGED: u64 = 16;
const MIN_JUDGED: u64 = 1 << 20;
/// How much work lies between two checks of the budget.
const WORK_PER_CHECK: usize = 1 << 12;
/// The maximum number of successors that are inserted without a check of the budget.
const MAX_UNCHECKED: usize = 1 << 18;
/// How many words of successors of one state are kept between two looks at the budget: some milliseconds.
const WORDS_PER_CHECK: usize = 1 << 17;

/// How many actions may be enabled in the states that are only evaluated, after so much work.
fn far_more(work: u64) -> u64 {
    work.saturating_mul(MAX_JUDGED).max(MIN_JUDGED)
}

/// Whether there are required goals, and all of them are reached.
fn are_reached<S, R>(goals: &[Goal<'_, S>], found: &[GoalFound<R>]) -> bool {
    let mut required = goals.iter().zip(found).filter(|(goal, _)| goal.role == Role::Required).peekable();
    required.peek().is_some() && required.all(|(_, found)| found.first.is_some())
}

/// Whether a required goal is not reached, and could not be decided in some state.
fn is_undecided<S, R>(goals: &[Goal<'_, S>], found: &[GoalFound<R>]) -> bool {
    let mut all = goals.iter().zip(found);
    all.any(|(goal, found)| goal.role == Role::Required && found.first.is_none() && found.undecided > 0)
}

/// Continues if `goes_on`.
#[inline]
fn flow(goes_on: bool) -> ControlFlow<()> {
    if goes_on { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
}

/// A part of a batch, and its results.
struct Lane<S: State, M> {
    parts: Vec<Part>,
    /// How many of the states of `parts` were visited.
    done: usize,
    scratch: M,
    /// Per shard the successors.
    buckets: Vec<Bucket<S>>,
    seen: Seen<S>,
    stopped: Option<Stop>,
}

/// What was seen in some states.
struct Seen<S> {
    is_cut: bool,
    transitions: u64,
    dead: u64,
    /// Per goal: how often it holds, how often it was not decided, the greatest state where it holds.
    goals: Vec<(u64, u64, Option<S>)>,
}

impl<S: State> Seen<S> {
    fn new(goals: usize) -> Self {
        let goals = (0..goals).map(|_| (0, 0, None)).collect();
        Seen { is_cut: false, transitions: 0, dead: 0, goals }
    }

    /// Evaluates the goals in a state with these steps. A call would cost a tenth of the time of a search in a net.
    #[inline(always)]
    fn look(&mut self, goals: &[Goal<'_, S>], state: &S, expanded: Expanded) {
        self.transitions += expanded.enabled as u64;
        self.dead += u64::from(expanded.is_dead());
        self.is_cut |= expanded.is_cut();
        for (goal, (holds, undecided, greatest)) in goals.iter().zip(&mut self.goals) {
            match goal.holds(state, expanded) {
                Some(false) => {}
                Some(true) => {
                    *holds += 1;
                    if greatest.as_ref().is_none_or(|greatest| state > greatest) {
                        *greatest = Some(state.clone());
                    }
                }
                None => *undecided += 1,
            }
        }
    }
}

/// Like [`breadth_first`], but compiled for `T` and without a report of faults. It is for systems whose successors cost
/// less than a call through a trait object.
///
/// In a cluster, each process gets the same result, except for [`Exploration::own_states`]. The job's name must
/// determine `system` and `goals`, and states must be packed alike everywhere. The loss of a process ends the budget.
pub fn explore<T: TransitionSystem>(
    system: &T,
    goals: &[Goal<'_, T::State>],
    limits: &Limits<'_>,
) -> Exploration<T::State> {
    if let Some(job) = limits.job {
        return partitioned::explore(job, system, goals, limits);
    }
    let mut search = Search {
        system,
        goals,
        limits,
        budget: limits.budget.clone(),
        lanes: Vec::new(),
        level: 0,
        expanded: 0,
        made: 0,
        scratch: T::Scratch::default(),
        found: Exploration {
            end: End::Exhausted,
            transitions: 0,
            dead: 0,
            levels: 0,
            goals: goals.iter().map(|_| GoalFound { count: 0, undecided: 0, first: None }).collect(),
            is_cut: false,
            visited: Visited::new(),
            share: None,
            peak_bytes: 0,
        },
    };
    search.found.end = match search.run().unwrap_or_else(|end| end) {
        End::Stopped(stop) => search.judge_found(stop),
        end => end,
    };
    search.found
}

struct Search<'a, T: TransitionSystem> {
    system: &'a T,
    goals: &'a [Goal<'a, T::State>],
    limits: &'a Limits<'a>,
    /// The budget of `limits`; once that is exhausted, the one for evidence.
    budget: Budget,
    lanes: Vec<Lane<T::State, T::Scratch>>,
    /// The level gone through.
    level: usize,
    /// States whose successors were made and taken in, and how many these were.
    expanded: usize,
    made: usize,
    /// Of the thread that takes in successors as they are made.
    scratch: T::Scratch,
    found: Exploration<T::State>,
}

impl<T: TransitionSystem> Search<'_, T> {
    fn run(&mut self) -> Result<End, End> {
        self.found.visited.begin_level();
        let mut initial = Bucket::new();
        for state in self.system.initial() {
            initial.push(state, None);
        }
        let mut initial = [vec![initial]];
        if !self.found.visited.insert_all(&mut initial, 1, self.limits.max_states) {
            return self.judge_rest();
        }
        loop {
            let level = self.level;
            if self.found.visited.level_len(level) == 0 {
                return Ok(End::Exhausted);
            }
            self.found.levels = level + 1;
            if self.limits.depth == Some(level) {
                return self.judge_last();
            }
            // At most what this level has as successors will come: better divide early than often.
            let level_len = self.found.visited.level_len(level);
            let more = level_len.saturating_mul(self.made.max(1)).div_ceil(self.expanded.max(1));
            let expected = self.found.visited.len().saturating_add(more).min(self.limits.max_states);
            self.found.visited.divide(expected);
            let coming = self.coming();
            self.found.visited.begin_level();
            self.found.visited.reserve(coming, self.limits.memory.unwrap_or(usize::MAX));
            self.system.expect_more(self.found.visited.len());
            if self.is_direct() && (!self.expand_level()? || self.found.is_cut) {
                return self.judge_rest();
            }
            while self.next_batch() {
                self.visit(true)?;
                if self.is_over() {
                    // The rest of the level is only judged: what holds is known, but not yet where it does.
                    continue;
                }
                if !self.insert()? || self.found.is_cut {
                    return self.judge_rest();
                }
                self.found.visited.divide_if_crowded();
            }
            self.judge_end()?;
            self.level += 1;
        }
    }

    /// What will come if levels go on as the last three did: their growth from one to the next shrinks by the
    /// same factor each time (or stays, where it has not shrunk).
    fn coming(&self) -> Coming {
        let len =
            |back: usize| self.level.checked_sub(back).map_or(0, |level| self.found.visited.level_len(level));
        let [before, last, mut level] = [len(2), len(1), len(0)].map(|len| len as f64);
        let mut coming = Coming::default();
        if before == 0.0 || last == 0.0 {
            return coming;
        }
        let found = self.found.visited.len();
        let believed =
            found.saturating_mul(if self.found.visited.shard_count() == 1 { MAX_GROWTH } else { 1 });
        let most = believed.min(self.limits.max_states.saturating_sub(found));
        let mut growth = level / last;
        let slower = (growth / (last / before)).min(1.0);
        for number in 0..MAX_LEVELS_AHEAD {
            level *= growth * slower;
            growth *= slower;
            let states = (level as usize).min(most - coming.all);
            coming.all += states;
            match number {
                0 => (coming.next, coming.soon) = (states, states),
                1 => coming.soon += states,
                _ => {}
            }
            if states == 0 {
                break;
            }
        }
        coming
    }

    /// Whether nothing more is to be found but the greatest states of this level.
    fn is_over(&self) -> bool {
        are_reached(self.goals, &self.found.goals)
    }

    /// Whether the search ends after a level.
    fn judge_end(&self) -> Result<(), End> {
        if self.is_over() {
            return Err(End::Reached);
        }
        if is_undecided(self.goals, &self.found.goals) { Err(End::Undecided) } else { Ok(()) }
    }

    /// Visits the level at which runs end.
    fn judge_last(&mut self) -> Result<End, End> {
        while self.next_batch() {
            self.visit(false)?;
        }
        self.judge_end()?;
        Ok(if self.found.is_cut { End::StateLimit } else { End::Exhausted })
    }

    /// When no more states may be found: visits those found that were not visited, unless that takes far more
    /// work than finding them did.
    fn judge_rest(&mut self) -> Result<End, End> {
        let most = self.found.transitions.saturating_add(far_more(self.found.visited.len() as u64));
        while self.found.visited.level_len(self.level) > 0 {
            self.found.levels = self.level + 1;
            while self.next_batch() {
                self.visit(false)?;
                if self.found.transitions > most {
                    self.judge_end()?;
                    return Ok(End::StateLimit);
                }
            }
            self.judge_end()?;
            self.level += 1;
        }
        Ok(End::StateLimit)
    }

    /// When the budget ended, or the memory: visits the states found that were not visited, for a moment at
    /// most. Returns why the search ended.
    fn judge_found(&mut self, stop: Stop) -> End {
        let evidence = self.budget.for_evidence();
        // A call ends soon after its limit, and the counterexamples found so far must still be replayed. A time limit
        // leaves more room the longer it is.
        self.budget = match (self.budget.begin, stop) {
            (Some(begin), Stop::Time) => evidence.within(LAST_VISIT + begin.elapsed() / 50),
            (Some(_), Stop::Interrupted) => evidence.within(LAST_VISIT),
            _ => evidence,
        };
        // What was made and not taken in is lost; its memory is not needed any more either.
        for lane in &mut self.lanes {
            lane.buckets = Vec::new();
            lane.stopped = None;
        }
        let rest = self.visit(false).and_then(|()| self.judge_rest());
        match rest {
            Err(End::Reached) => End::Reached,
            _ => End::Stopped(stop),
        }
    }

    /// Gives the next states of the level to the lanes, if there are any.
    fn next_batch(&mut self) -> bool {
        let visited = &mut self.found.visited;
        let left = visited.left(self.level);
        if left == 0 {
            return false;
        }
        // The numbers that this depends on are the same for any number of threads.
        let successors = match visited.shard_count() {
            1 => (visited.len() / SMALL_BATCH_FRACTION).clamp(SMALL_BATCH, BATCH),
            _ => (visited.len() / BATCH_FRACTION).max(BATCH),
        };
        let branching = self.made.div_ceil(self.expanded.max(1)).max(1);
        let most = (successors / branching).max(1);
        let per_lane = most.div_ceil(LANES).max(LANE);
        for lane in &mut self.lanes {
            lane.parts.clear();
            lane.done = 0;
        }
        let wanted = left.min(most);
        let (mut used, mut free) = (0, 0);
        for mut part in visited.give(self.level, wanted) {
            while part.len() > 0 {
                if free == 0 {
                    used += 1;
                    free = per_lane;
                    if used > self.lanes.len() {
                        self.lanes.push(Lane {
                            parts: Vec::new(),
                            done: 0,
                            scratch: T::Scratch::default(),
                            buckets: Vec::new(),
                            seen: Seen::new(self.goals.len()),
                            stopped: None,
                        });
                    }
                }
                let count = part.len().min(free);
                self.lanes[used - 1].parts.push(part.first(count));
                part = part.without_first(count);
                free -= count;
            }
        }
        true
    }

    /// Makes the successors of the batch's states and evaluates the goals, in those that were not visited;
    /// `keeps` the successors or not.
    fn visit(&mut self, keeps: bool) -> Result<(), End> {
        let keeps = keeps && !self.is_over();
        let level = self.level;
        let (system, goals, budget, visited) = (self.system, self.goals, &self.budget, &self.found.visited);
        let states: usize = self.lanes.iter().flat_map(|lane| &lane.parts).map(Part::len).sum();
        let work = states * (self.system.hints().weight + 8);
        let threads = if work < WORTH_THREADS { 1 } else { self.limits.threads };
        let used = self.lanes.iter().take_while(|lane| !lane.parts.is_empty()).count();
        parallel::each(threads, &mut self.lanes[..used], |lane| {
            lane.buckets.resize_with(visited.shard_count(), Bucket::new);
            lane.visit(system, goals, budget, visited, keeps);
        });
        let mut stopped = None;
        for lane in &mut self.lanes[..used] {
            let seen = std::mem::replace(&mut lane.seen, Seen::new(goals.len()));
            self.found.add(level, seen);
            stopped = stopped.or(lane.stopped);
        }
        stopped.map_or(Ok(()), |stop| Err(End::Stopped(stop)))
    }

    /// Takes in what is new of the batch's successors; false if there are too many.
    fn insert(&mut self) -> Result<bool, End> {
        let used = self.lanes.iter().take_while(|lane| !lane.parts.is_empty()).count();
        let mut buckets: Vec<Vec<Bucket<T::State>>> =
            self.lanes[..used].iter_mut().map(|lane| std::mem::take(&mut lane.buckets)).collect();
        let lists = buckets.iter().flatten();
        let (length, waiting) =
            lists.fold((0, 0), |(length, bytes), list| (length + list.states.len(), bytes + list.bytes()));
        self.expanded += self.lanes[..used].iter().flat_map(|lane| &lane.parts).map(Part::len).sum::<usize>();
        self.made += length;
        // One state may have had successors until the budget ended; inserting them takes longer than listing them.
        if length > MAX_UNCHECKED {
            self.budget.check().map_err(End::Stopped)?;
        }
        let visited = &mut self.found.visited;
        if let Some(limit) = self.limits.memory
            && visited.bytes_with(&buckets) + waiting > limit
        {
            return Err(End::Stopped(Stop::Memory));
        }
        let threads = if length * 4 < WORTH_THREADS { 1 } else { self.limits.threads };
        let fits = visited.insert_all(&mut buckets, threads, self.limits.max_states);
        self.found.peak_bytes = self.found.peak_bytes.max(visited.bytes() + waiting);
        for (lane, buckets) in self.lanes.iter_mut().zip(buckets) {
            lane.buckets = buckets;
        }
        self.budget.progress.set(visited.len() as u64);
        Ok(fits)
    }
}

impl<S: State, M> Lane<S, M> {
    fn visit<T: TransitionSystem<State = S, Scratch = M>>(
        &mut self,
        system: &T,
        goals: &[Goal<'_, S>],
        budget: &Budget,
        visited: &Visited<S>,
        keeps: bool,
    ) {
        let Lane { parts, done, scratch, buckets, seen, stopped } = self;
        let buckets = buckets.as_mut_slice();
        // So that the budget is looked at before the first state too.
        let mut work = WORK_PER_CHECK;
        let weight = system.hints().weight + goals.iter().map(|goal| goal.weight).sum::<usize>();
        let mut skipped = *done;
        for part in parts.iter() {
            let skip = skipped.min(part.len());
            skipped -= skip;
            let part = &part.without_first(skip);
            let mut lasts = visited.lasts_of(part);
            for state in visited.states_of(part) {
                // What is not kept is not known either.
                let last = if keeps { lasts.next().flatten() } else { None };
                if work >= WORK_PER_CHECK {
                    work = 0;
                    if let Err(stop) = budget.check() {
                        *stopped = Some(stop);
                        return;
                    }
                }
                // A state may have many successors, and these be large.
                let mut words = 0;
                let mut keep = |action, next: S| {
                    words += next.words().len();
                    if words >= WORDS_PER_CHECK {
                        (words, *stopped) = (0, stopped.or(budget.check().err()));
                    }
                    buckets[visited.shard_of(&next)].push(next, Some(action));
                    flow(stopped.is_none())
                };
                let expanded = match keeps {
                    true => system.successors(state, last, scratch, &mut keep),
                    false => system.count(state, scratch),
                };
                if stopped.is_some() {
                    return;
                }
                *done += 1;
                work += weight + expanded.enabled + 1;
                seen.look(goals, state, expanded);
            }
        }
    }
}

impl<S: State> Exploration<S> {
    /// Adds what was seen in some states of a level.
    fn add(&mut self, level: usize, seen: Seen<S>) {
        self.transitions += seen.transitions;
        self.dead += seen.dead;
        self.is_cut |= seen.is_cut;
        for (goal, (count, undecided, greatest)) in self.goals.iter_mut().zip(seen.goals) {
            goal.count += count;
            goal.undecided += undecided;
            let Some(greatest) = greatest else { continue };
            match &mut goal.first {
                Some((first, state)) if *first == level => {
                    if greatest > *state {
                        *state = greatest;
                    }
                }
                Some(_) => {}
                None => goal.first = Some((level, greatest)),
            }
        }
    }

    /// How many states were found. Where the search ended at its goals, those beyond the last goal's level do not
    /// count: which of them were found is chance.
    pub fn states(&self) -> usize {
        match (&self.share, self.end) {
            (Some(share), _) => share.states,
            (None, End::Reached) => (0..self.levels).map(|level| self.visited.level_len(level)).sum(),
            (None, _) => self.visited.len(),
        }
    }

    /// The distance of the last level that was evaluated.
    pub fn depth(&self) -> usize {
        self.levels.saturating_sub(1)
    }

    /// The states that this process keeps: all, unless it explored with others.
    pub fn own_states(&self) -> impl Iterator<Item = &S> {
        let partitions =
            self.share.as_ref().map_or(std::slice::from_ref(&self.visited), |share| &share.partitions);
        partitions.iter().flat_map(Visited::iter)
    }
}
