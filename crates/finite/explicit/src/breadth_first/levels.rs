//! The search on one machine: level by level, in batches that threads share.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::parallel;

use super::exploration::{
    End, Exploration, GoalFound, Seen, WORDS_PER_CHECK, WORK_PER_CHECK, are_reached, evaluation_allowance,
    flow, is_undecided,
};
use super::partitioned;
use super::visited::{Bucket, Forecast, Part, Visited};
use crate::result::Limits;
use crate::system::{State, StateGoal, TransitionSystem};

mod direct;

pub use direct::WORTH_SHARING;

/// The time for visiting the states that were found when a call is stopped.
const LAST_VISIT: std::time::Duration = std::time::Duration::from_millis(100);
/// The number of lanes per batch, which bounds the number of threads that generate successors.
const LANES: usize = 32;
/// The target number of successors per batch: a minimum with several shards, a maximum with one.
const BATCH: usize = 1 << 13;
/// With several shards, a batch may grow to this fraction of all states found.
const BATCH_FRACTION: usize = 6;
/// The same fraction for a single shard, and a minimum batch size. Both are small because pending successors
/// take memory.
const SMALL_BATCH_FRACTION: usize = 16;
const SMALL_BATCH: usize = 1 << 8;
/// The maximum number of future states expected per state found, with a single shard. With several shards the
/// factor is 1.
const MAX_GROWTH: usize = 3;
/// The number of levels over which sizes are extrapolated.
const MAX_LEVELS_AHEAD: usize = 64;
/// The minimum number of states per lane.
const LANE: usize = 16;
/// The work threshold for starting threads.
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
    /// The number of states of `parts` that were visited.
    done: usize,
    scratch: M,
    /// The successors, by shard.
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
    goals: &[StateGoal<'_, T::State>],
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
        // Evaluating the frontier can take several times the work that was granted.
        End::Stopped(Stop::Work) if !search.is_over() => End::Stopped(Stop::Work),
        End::Stopped(stop) => search.evaluate_found(stop),
        end => end,
    };
    search.found
}

struct Search<'a, T: TransitionSystem> {
    system: &'a T,
    goals: &'a [StateGoal<'a, T::State>],
    limits: &'a Limits<'a>,
    /// The budget of `limits`; once that is exhausted, the one for evidence.
    budget: Budget,
    lanes: Vec<Lane<T::State, T::Scratch>>,
    /// The current level.
    level: usize,
    /// The number of states expanded, and of successors generated.
    expanded: usize,
    made: usize,
    /// The buffers for direct insertion, which runs on one thread.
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
            return self.evaluate_rest();
        }

        loop {
            let level = self.level;
            if self.found.visited.level_len(level) == 0 {
                return Ok(End::Exhausted);
            }
            self.found.levels = level + 1;
            if self.limits.depth == Some(level) {
                return self.evaluate_last();
            }

            // The next level has at most as many states as this one has successors. Resharding early is
            // cheaper than resharding often.
            let level_len = self.found.visited.level_len(level);
            let more = level_len.saturating_mul(self.made.max(1)).div_ceil(self.expanded.max(1));
            let expected = self.found.visited.len().saturating_add(more).min(self.limits.max_states);
            self.found.visited.divide(expected);
            let forecast = self.forecast();
            self.found.visited.begin_level();
            self.found.visited.reserve(forecast, self.limits.memory.unwrap_or(usize::MAX));

            if self.is_direct() && (!self.expand_level()? || self.found.is_cut) {
                return self.evaluate_rest();
            }
            while self.next_batch() {
                self.visit(Successors::Keep)?;
                if self.is_over() {
                    // All goals are reached. The rest of the level is only evaluated, to find the greatest
                    // goal states.
                    continue;
                }
                if !self.insert()? || self.found.is_cut {
                    return self.evaluate_rest();
                }
                self.found.visited.divide_if_overfull();
            }

            self.check_end()?;
            self.level += 1;
        }
    }

    /// Extrapolates the number of future states from the last three levels. It assumes that the growth rate
    /// keeps shrinking by the same factor, or stays constant if it has not shrunk.
    fn forecast(&self) -> Forecast {
        let len =
            |back: usize| self.level.checked_sub(back).map_or(0, |level| self.found.visited.level_len(level));
        let [before, last, mut level] = [len(2), len(1), len(0)].map(|len| len as f64);
        let mut forecast = Forecast::default();
        if before == 0.0 || last == 0.0 {
            return forecast;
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
            let states = (level as usize).min(most - forecast.all);
            forecast.all += states;
            match number {
                0 => (forecast.next, forecast.soon) = (states, states),
                1 => forecast.soon += states,
                _ => {}
            }
            if states == 0 {
                break;
            }
        }
        forecast
    }

    /// Whether all required goals are reached, so that only the greatest goal states of this level remain to
    /// be found.
    fn is_over(&self) -> bool {
        are_reached(self.goals, &self.found.goals)
    }

    /// Returns `Err` if the search ends after this level.
    fn check_end(&self) -> Result<(), End> {
        if self.is_over() {
            return Err(End::Reached);
        }
        if is_undecided(self.goals, &self.found.goals) { Err(End::Undecided) } else { Ok(()) }
    }

    /// Evaluates the level at the depth bound.
    fn evaluate_last(&mut self) -> Result<End, End> {
        while self.next_batch() {
            self.visit(Successors::Drop)?;
        }
        self.check_end()?;
        Ok(if self.found.is_cut { End::StateLimit } else { End::Exhausted })
    }

    /// Evaluates the unvisited states after the state limit is reached, unless that takes far more work than
    /// finding them did.
    fn evaluate_rest(&mut self) -> Result<End, End> {
        let most =
            self.found.transitions.saturating_add(evaluation_allowance(self.found.visited.len() as u64));
        while self.found.visited.level_len(self.level) > 0 {
            self.found.levels = self.level + 1;
            while self.next_batch() {
                self.visit(Successors::Drop)?;
                if self.found.transitions > most {
                    self.check_end()?;
                    return Ok(End::StateLimit);
                }
            }
            self.check_end()?;
            self.level += 1;
        }
        Ok(End::StateLimit)
    }

    /// Briefly evaluates the unvisited states after the budget or the memory is exhausted. Returns the reason
    /// why the search ended.
    fn evaluate_found(&mut self, stop: Stop) -> End {
        let evidence = self.budget.for_evidence();
        // A call ends soon after its limit, and the counterexamples found so far must still be replayed. A time limit
        // leaves more room the longer it is.
        self.budget = match (self.budget.begin, stop) {
            (Some(begin), Stop::Time) => evidence.within(LAST_VISIT + begin.elapsed() / 50),
            (Some(_), Stop::Interrupted) => evidence.within(LAST_VISIT),
            _ => evidence,
        };
        // Discard the pending successors to free their memory.
        for lane in &mut self.lanes {
            lane.buckets = Vec::new();
            lane.stopped = None;
        }
        let rest = self.visit(Successors::Drop).and_then(|()| self.evaluate_rest());
        match rest {
            Err(End::Reached) => End::Reached,
            _ => End::Stopped(stop),
        }
    }

    /// Distributes the next batch of the level among the lanes. Returns `false` if no states are left.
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
        let mut used = 0;
        let mut free = 0;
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
        let system = self.system;
        let goals = self.goals;
        let budget = &self.budget;
        let visited = &self.found.visited;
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

    /// Inserts the batch's new successors. Returns `false` if the state limit is exceeded.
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
        goals: &[StateGoal<'_, S>],
        budget: &Budget,
        visited: &Visited<S>,
        keeps: bool,
    ) {
        let Lane { parts, done, scratch, buckets, seen, stopped } = self;
        let buckets = buckets.as_mut_slice();
        // Forces a budget check before the first state.
        let mut work = WORK_PER_CHECK;
        let weight = system.hints().weight + goals.iter().map(|goal| goal.weight).sum::<usize>();
        let mut skipped = *done;

        for part in parts.iter() {
            let skip = skipped.min(part.len());
            skipped -= skip;
            let part = &part.without_first(skip);
            let mut lasts = visited.lasts_of(part);
            for state in visited.states_of(part) {
                // The last actions matter only if the successors are kept.
                let last = if keeps { lasts.next().flatten() } else { None };
                if work >= WORK_PER_CHECK {
                    let checks = std::mem::take(&mut work) / WORK_PER_CHECK;
                    if let Err(stop) = budget.spend(checks as u64 - 1) {
                        *stopped = Some(stop);
                        return;
                    }
                }

                // A single state may have many large successors.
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
                work += weight + expanded.extra_work + expanded.enabled + 1;
                seen.look(goals, state, expanded);
            }
        }
    }
}
