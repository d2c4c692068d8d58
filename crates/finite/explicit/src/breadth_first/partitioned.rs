//! Distributed search: each worker stores the states whose hash it owns (Stern and Dill, *Parallelizing the
//! Murφ verifier*, CAV 1997), and all workers process the levels in lockstep.
//!
//! A level is processed in rounds. In each round, every [`Partition`] sends some successors to their owners
//! and inserts those it receives, so a fast worker never floods a slow one. After the level, all processes
//! sum up a [`Tally`] and draw the same conclusion from it. A checkpoint is a complete level together with
//! the tally of the earlier levels.
//!
//! A search that reaches no limit gives the same counts and traces as a single process. At the state limit,
//! the level that does not fit is only scanned for goals ([`beyond`]).

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::parallel;

use super::backwards::predecessor;
use super::exploration::{
    End, Exploration, GoalFound, Share, Step, are_reached, evaluation_allowance, is_undecided,
};
use super::visited::Visited;
use crate::cluster::{Checkpoints, Job, Stamp};
use crate::result::Limits;
use crate::system::{Role, State, StateGoal, TransitionSystem};

mod beyond;
mod partition;
mod tally;
#[cfg(test)]
mod tests;

use partition::Partition;
use tally::Tally;

/// The work per level at which the workers of a process get their own threads.
const WORTH_THREADS: usize = 1 << 9;

/// Explores `system` together with the other processes of `job`. The memory is divided among the workers of this one.
///
/// A system that gives too few successors, for any reason but the end of the budget, must report a
/// [`Halt`](crate::system::Halt). Nothing else that it notes reaches other processes, or a run that resumes.
pub(super) fn explore<T: TransitionSystem>(
    job: Job<'_>,
    system: &T,
    goals: &[StateGoal<'_, T::State>],
    limits: &Limits<'_>,
) -> Exploration<T::State> {
    let initial = system.initial();
    let width = initial.first().map_or(1, |state| state.words().len());
    let hash = initial.iter().fold(0, |sum: u64, state| sum.wrapping_add(state.hash()));
    let shape = job.shape();
    let budget = limits.budget;
    let are_required: Vec<_> = goals.iter().map(|goal| goal.role == Role::Required).collect();
    let query = (width, hash, limits.depth, are_required);
    let job = job.part((shape.processes, shape.workers, query));

    // Searches with the same name are numbered, so a run never resumes from its own checkpoints.
    let job = job.part(job.cluster.checkpoints().map(|checkpoints| checkpoints.register(job.name)));

    let memory = limits.memory.map(|bytes| bytes / shape.workers);
    let partitions =
        (0..shape.workers).map(|worker| Partition::new(worker, width, goals.len(), memory)).collect();
    let tally = Tally::new(goals.len());
    let mut search = Search { job, system, goals, limits, budget, partitions, level: 0, tally, evaluated: 0 };
    let end = search.run(initial).unwrap_or_else(End::Stopped);
    let found = search.finish(end);
    if found.end == End::Stopped(Stop::Lost) {
        budget.switch.stop(Stop::Lost);
    }
    found
}

struct Search<'a, T: TransitionSystem> {
    job: Job<'a>,
    system: &'a T,
    goals: &'a [StateGoal<'a, T::State>],
    limits: &'a Limits<'a>,
    budget: &'a Budget,
    partitions: Vec<Partition<T::State>>,
    /// The current level.
    level: usize,
    /// The totals of all processes.
    tally: Tally,
    /// The number of states up to the current level.
    evaluated: usize,
}

impl<T: TransitionSystem> Search<'_, T> {
    fn run(&mut self, initial: Vec<T::State>) -> Result<End, Stop> {
        let checkpoints = self.job.cluster.checkpoints();
        // A process that was killed may have saved one level fewer than the others.
        let levels = checkpoints.map_or(0, |kept| kept.levels(self.job.name));
        let kept = self.job.meet(Ok(vec![levels as u64]), self.budget)?.concat().into_iter().min();
        let kept = kept.ok_or(Stop::Lost)? as usize;

        match checkpoints {
            Some(checkpoints) if kept > 0 => self.resume(checkpoints, kept)?,
            _ => self.partitions.iter_mut().for_each(|partition| partition.start(&initial, self.job.shape())),
        }
        drop(initial);
        self.add_up()?;

        while self.tally.stop.is_none() {
            if let Some(checkpoints) = checkpoints
                && self.level >= kept
                && !self.tally.is_cut
            {
                let job = self.job.name;
                let level = self.level;
                let tally = self.tally.to_words();
                parallel::each(self.threads(), &mut self.partitions, |partition| {
                    partition.save(checkpoints, job, level, &tally)
                });
            }

            self.evaluated = self.tally.states;
            let is_whole = self.expand_level()?;
            self.add_up()?;
            match self.conclusion() {
                Some(End::StateLimit) if is_whole => return self.look_beyond(),
                Some(end) => return Ok(end),
                None => self.level += 1,
            }
        }
        Err(self.tally.stop.unwrap_or(Stop::Lost))
    }

    /// Loads `levels` levels, or as many as fit within the state limit. The last one loaded remains to be
    /// expanded.
    fn resume(&mut self, checkpoints: &dyn Checkpoints, levels: usize) -> Result<(), Stop> {
        let job = self.job.name;
        let max_states = self.limits.max_states;
        let budget = self.budget;
        let mut read: Vec<_> =
            self.partitions.iter_mut().map(|partition| (partition, Ok(Vec::new()))).collect();
        parallel::each(read.len(), &mut read, |(partition, tally)| {
            *tally = partition.load(checkpoints, job, levels, max_states, budget)
        });
        let contribution = read.into_iter().try_fold(Vec::new(), |_, (_, tally)| tally);
        let all = self.job.part("resume").gather(contribution, budget)?;
        let (levels, tally) = all[0].split_first().ok_or(Stop::Lost)?;
        (self.level, self.tally) = (*levels as usize - 1, Tally::of_words(tally).ok_or(Stop::Lost)?);
        Ok(())
    }

    fn threads(&self) -> usize {
        let is_small =
            self.partitions[0].visited.level_len(self.level) * self.system.hints().weight < WORTH_THREADS;
        if is_small { 1 } else { self.partitions.len() }
    }

    /// Evaluates the current level and computes the next, unless some process must stop. Returns whether all
    /// states were evaluated.
    fn expand_level(&mut self) -> Result<bool, Stop> {
        let Search { job, system, goals, budget, level, .. } = *self;
        for partition in &mut self.partitions {
            partition.visited.begin_level();
        }

        let threads = self.threads();
        let mut states = self.tally.states;
        // Twice the allowance of a single process, which reaches the limit in a different order.
        let more = evaluation_allowance(self.limits.max_states as u64).saturating_mul(2);
        let mut at_limit = 0;

        loop {
            let fits = states <= self.limits.max_states;
            let keeps = fits && self.limits.depth != Some(level);
            parallel::each(threads, &mut self.partitions, |partition| {
                partition.expand(system, goals, level, job.shape(), keeps, budget);
            });

            let sent =
                self.partitions.iter_mut().map(|partition| std::mem::take(&mut partition.parcels)).collect();
            let got = job.cluster.exchange(Stamp { job: job.name, level: Some(level) }, sent, budget)?;
            let status = partition::Status::of(&got[0]).ok_or(Stop::Lost)?;
            if status.is_stopped {
                return Ok(false);
            }

            for (partition, parcels) in self.partitions.iter_mut().zip(got) {
                partition.parcels = parcels;
            }
            parallel::each(threads, &mut self.partitions, Partition::receive);

            states = status.states;
            budget.progress.set(states as u64);
            if fits {
                at_limit = status.transitions;
            }
            if status.left == 0 || status.transitions - at_limit > more {
                return Ok(status.left == 0);
            }
        }
    }

    /// Adds the statistics that all processes have gathered since the last call.
    fn add_up(&mut self) -> Result<(), Stop> {
        // Checked after the work, because a system may omit successors once the budget is exhausted.
        let mut own_tally = Tally { stop: self.budget.check().err(), ..Tally::new(self.goals.len()) };
        for partition in &mut self.partitions {
            own_tally.add(partition.tally(self.level));
        }
        let all = self.sum("tally", &own_tally)?;
        (self.tally.states, self.tally.peak_bytes) = (0, 0);
        self.tally.add(all);
        Ok(())
    }

    /// The sum of `own_tally` and the tallies that the other processes contribute under `name`.
    fn sum(&self, name: &str, own_tally: &Tally) -> Result<Tally, Stop> {
        let parcels = vec![own_tally.to_words(); self.job.shape().processes];
        let mut sum = Tally::new(self.goals.len());
        for words in self.job.part(name).scatter(Some(self.level), Ok(parcels), self.budget)? {
            sum.add(Tally::of_words(&words).ok_or(Stop::Lost)?);
        }
        Ok(sum)
    }

    /// The reason to end the search after this level, if any.
    fn conclusion(&self) -> Option<End> {
        let Tally { stop, is_cut, states, ref goals, .. } = self.tally;
        if are_reached(self.goals, goals) {
            Some(End::Reached)
        } else if let Some(stop) = stop {
            Some(End::Stopped(stop))
        } else if is_undecided(self.goals, goals) {
            Some(End::Undecided)
        } else if is_cut || states > self.limits.max_states {
            Some(End::StateLimit)
        } else {
            (states == self.evaluated).then_some(End::Exhausted)
        }
    }

    fn finish(self, end: End) -> Exploration<T::State> {
        let unpacked = self.tally.goals.iter().map(|&GoalFound { count, undecided, ref first }| {
            let first = first.as_ref().map(|(level, words)| (*level, T::State::from_words(words)));
            GoalFound { count, undecided, first }
        });
        let mut goals: Vec<_> = unpacked.collect();

        let traces = goals.iter().zip(self.goals).map(|(found, goal)| match &found.first {
            Some((level, state)) if goal.role != Role::Counted => self.trace(*level, state.clone()).map(Some),
            _ => Ok(None),
        });
        let (end, traces) =
            match if end == End::Stopped(Stop::Lost) { Err(Stop::Lost) } else { traces.collect() } {
                Ok(traces) => (end, traces),
                // A goal without a trace does not count as reached.
                Err(stop) => {
                    for goal in &mut goals {
                        *goal = GoalFound { count: 0, undecided: goal.undecided + goal.count, first: None };
                    }
                    (End::Stopped(stop), Vec::new())
                }
            };

        let Tally { transitions, dead, peak_bytes, states, is_cut, .. } = self.tally;
        let partitions = self.partitions.into_iter().map(|partition| partition.visited).collect();
        let levels = self.level + usize::from(states > 0);
        let states = if end == End::Reached { self.evaluated } else { states };
        let share = Some(Share { partitions, states: states.min(self.limits.max_states), traces });
        Exploration {
            end,
            transitions,
            dead,
            levels,
            goals,
            is_cut,
            visited: Visited::new(),
            peak_bytes,
            share,
        }
    }

    /// Reconstructs a trace backward. At each level, every process proposes its greatest predecessor, and the
    /// greatest proposal is taken.
    fn trace(&self, level: usize, mut target: T::State) -> Result<Vec<Step<T::State>>, Stop> {
        let mut steps = Vec::new();
        let threads = self.partitions.len();
        for before in (0..level).rev() {
            let predecessors = self.partitions.iter().filter_map(|partition| {
                predecessor(&partition.visited, self.system, before, &target, threads)
            });
            let contribution = predecessors
                .max()
                .map_or_else(Vec::new, |(state, action)| [state.words(), &[action.into()]].concat());
            let all = self.job.part((before, target.words())).gather(Ok(contribution), self.budget)?;
            let greatest = all.iter().max().and_then(|words| words.split_last());
            // A maximum exists unless the system has stopped generating successors.
            let (action, words) = greatest.ok_or_else(|| self.budget.check().err().unwrap_or(Stop::Work))?;
            steps.push((Some(*action as u32), std::mem::replace(&mut target, T::State::from_words(words))));
        }
        steps.push((None, target));
        steps.reverse();
        Ok(steps)
    }
}
