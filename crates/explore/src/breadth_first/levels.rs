//! The search on one machine: level by level, in batches that threads share.

use paramcheck_text::limits::{Budget, Stop};

use super::exploration::{
    End, Exploration, GoalFound, Seen, WORDS_PER_CHECK, WORK_PER_CHECK, are_reached, far_more, flow,
    is_undecided,
};
use super::visited::{Bucket, Coming, Part, Visited};
use super::{parallel, partitioned};
use crate::result::Limits;
use crate::system::{Goal, State, TransitionSystem};

mod direct;

pub use direct::WORTH_SHARING;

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

/// The use of the successors that a visit computes.
#[derive(PartialEq, Eq)]
enum Successors {
    /// They form the next level.
    Keep,
    /// They only serve to evaluate the goals.
    Drop,
}
/// The maximum number of successors that are inserted without a check of the budget.
const MAX_UNCHECKED: usize = 1 << 18;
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

/// Like [`breadth_first`](super::breadth_first), but compiled for `T` and without a report of faults. It is for systems whose successors cost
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
                self.visit(Successors::Keep)?;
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
            self.visit(Successors::Drop)?;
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
                self.visit(Successors::Drop)?;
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
        let rest = self.visit(Successors::Drop).and_then(|()| self.judge_rest());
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

    /// Computes the successors of the batch's states, and evaluates the goals in those that were not visited.
    fn visit(&mut self, successors: Successors) -> Result<(), End> {
        let keeps = successors == Successors::Keep && !self.is_over();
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
