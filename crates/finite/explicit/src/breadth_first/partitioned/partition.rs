//! The states of one worker, which sends their successors in parcels and inserts the states it receives.
//!
//! A parcel contains states, the actions that led to them (for the sleep-set rule; four per word), the number
//! of states, and the sender's [`Status`].

use paramcheck_base::limits::{Budget, Stop};

use super::tally::Tally;
use crate::breadth_first::exploration::{Seen, WORDS_PER_CHECK, WORK_PER_CHECK, flow};
use crate::breadth_first::visited::{Bucket, Last, Visited, last};
use crate::cluster::{self, Checkpoints, Parcel, Shape};
use crate::system::{State, StateGoal, TransitionSystem};

/// A worker sends one word per `ROUND_FRACTION` stored states in each round, within the two bounds below.
/// Larger rounds are fewer and use the cache better, but take more memory.
const ROUND_FRACTION: usize = 16;
const MIN_ROUND: usize = 1 << 15;
const MAX_ROUND: usize = 1 << 22;
/// The maximum number of states expanded between two checks of the parcel sizes.
const AT_ONCE: usize = 1 << 9;
const LASTS_PER_WORD: usize = 4;

/// The status of all workers, summed over the parcels of a round.
#[derive(Default)]
pub(super) struct Status {
    /// The number of states stored before the round.
    pub(super) states: usize,
    /// The number of states of the level that remain to be expanded.
    pub(super) left: u64,
    /// The number of enabled steps in the states of the level expanded so far.
    pub(super) transitions: u64,
    pub(super) is_stopped: bool,
}

impl Status {
    pub(super) fn of(parcels: &[Parcel]) -> Option<Status> {
        parcels.iter().try_fold(Status::default(), |sum, parcel| {
            let [states, left, transitions, is_stopped] = *parcel.last_chunk()?;
            let is_stopped = sum.is_stopped || is_stopped != 0;
            Some(Status {
                states: sum.states + states as usize,
                left: sum.left + left,
                transitions: sum.transitions + transitions,
                is_stopped,
            })
        })
    }
}

pub(super) struct Partition<S> {
    pub(super) visited: Visited<S>,
    /// The outgoing or incoming parcel for each peer.
    pub(super) parcels: Vec<Parcel>,
    /// Its number in this process.
    worker: usize,
    /// The words of a state.
    width: usize,
    memory: Option<usize>,
    buckets: Vec<Bucket<S>>,
    /// The statistics since the last tally.
    pub(super) seen: Seen<S>,
    stop: Option<Stop>,
    is_full: bool,
    peak_bytes: usize,
}

impl<S: State> Partition<S> {
    pub(super) fn new(worker: usize, width: usize, goals: usize, memory: Option<usize>) -> Self {
        Partition {
            visited: Visited::new(),
            parcels: Vec::new(),
            worker,
            width,
            memory,
            buckets: Vec::new(),
            seen: Seen::new(goals),
            stop: None,
            is_full: false,
            peak_bytes: 0,
        }
    }

    /// Inserts the initial states that this worker owns.
    pub(super) fn start(&mut self, initial: &[S], shape: Shape) {
        let peer = shape.process * shape.workers + self.worker;
        self.visited.begin_level();
        let owned = initial.iter().filter(|state| cluster::owner(shape, *state) == peer);
        self.insert(initial.len(), owned.map(|state| (state.clone(), None)));
    }

    /// Evaluates the next states of `level`. If `keeps` is set, puts their successors into the parcels.
    pub(super) fn expand<T: TransitionSystem<State = S>>(
        &mut self,
        system: &T,
        goals: &[StateGoal<'_, S>],
        level: usize,
        shape: Shape,
        keeps: bool,
        budget: &Budget,
    ) {
        let Partition { visited, parcels, seen, stop, .. } = self;
        parcels.resize(shape.peers(), Parcel::new());
        let mut lasts: Vec<Vec<Last>> = vec![Vec::new(); shape.peers()];
        let most = (visited.len() / ROUND_FRACTION).clamp(MIN_ROUND, MAX_ROUND);
        let weight = system.hints().weight + goals.iter().map(|goal| goal.weight).sum::<usize>();
        let mut scratch = T::Scratch::default();
        let mut expanded = 0;
        let mut words = 0;
        let mut next_check = WORDS_PER_CHECK;
        let mut work = WORK_PER_CHECK;

        'round: while words.max(expanded) < most && stop.is_none() {
            // Few at first: each may have very many successors.
            let parts = visited.give(level, expanded.clamp(1, AT_ONCE));
            if parts.is_empty() {
                break;
            }
            for part in &parts {
                let mut before = visited.lasts_of(part);
                for state in visited.states_of(part) {
                    if work >= WORK_PER_CHECK {
                        (work, *stop) = (0, budget.check().err());
                    }

                    let mut send = |action, next: S| {
                        let owner = cluster::owner(shape, &next);
                        parcels[owner].extend_from_slice(next.words());
                        lasts[owner].push(last(action));
                        words += next.words().len();
                        if words >= next_check {
                            (next_check, *stop) = (words + WORDS_PER_CHECK, stop.or(budget.check().err()));
                        }
                        flow(stop.is_none())
                    };
                    let steps = match keeps {
                        true => system.successors(state, before.next().flatten(), &mut scratch, &mut send),
                        false => system.count(state, &mut scratch),
                    };
                    if stop.is_some() {
                        break 'round;
                    }

                    work += weight + steps.enabled + 1;
                    // A round in which nothing is sent must end too.
                    words += if keeps { 0 } else { steps.enabled };
                    seen.look(goals, state, steps);
                }
                expanded += part.len();
            }
        }

        self.seal(&lasts, level);
    }

    /// Appends the trailer to each parcel.
    fn seal(&mut self, lasts: &[Vec<Last>], level: usize) {
        let status = [
            self.visited.len() as u64,
            self.visited.left(level) as u64,
            self.seen.transitions,
            self.stop.is_some().into(),
        ];
        for (parcel, lasts) in self.parcels.iter_mut().zip(lasts) {
            let word =
                |some: &[Last]| some.iter().rfold(0, |word, &last| word << Last::BITS | u64::from(last));
            parcel.extend(lasts.chunks(LASTS_PER_WORD).map(word));
            parcel.push(lasts.len() as u64);
            parcel.extend(status);
        }
    }

    /// Inserts the new states from the parcels, and empties the parcels.
    pub(super) fn receive(&mut self) {
        let mut parcels = std::mem::take(&mut self.parcels);
        let width = self.width;
        let count = |parcel: &Parcel| parcel.last_chunk().map_or(0, |&[count, _, _, _, _]| count as usize);
        let states = parcels.iter().flat_map(|parcel| {
            let (states, lasts) = parcel.split_at(count(parcel) * width);
            states.chunks_exact(width).enumerate().map(|(number, words)| {
                let last = lasts[number / LASTS_PER_WORD] >> (number % LASTS_PER_WORD * Last::BITS as usize);
                (S::from_words(words), u32::from(last as Last).checked_sub(1))
            })
        });
        self.insert(parcels.iter().map(count).sum(), states);
        parcels.iter_mut().for_each(Vec::clear);
        self.parcels = parcels;
    }

    /// Inserts those of at most `count` states that are new. Each comes with an action that leads to it.
    fn insert(&mut self, count: usize, states: impl Iterator<Item = (S, Option<u32>)>) {
        let Partition { visited, buckets, .. } = self;
        visited.divide(visited.len() + count);
        buckets.resize_with(visited.shard_count(), Bucket::new);
        states.for_each(|(state, action)| buckets[visited.shard_of(&state)].push(state, action));
        // The parcels took the same amount again.
        let waiting = 2 * buckets.iter().map(Bucket::bytes).sum::<usize>();
        let buckets = std::slice::from_mut(buckets);
        if self.memory.is_some_and(|limit| visited.bytes_with(buckets) + waiting > limit) {
            self.stop = Some(Stop::Memory);
            return;
        }
        self.is_full |= !visited.insert_all(buckets, 1, usize::MAX);
        self.peak_bytes = self.peak_bytes.max(visited.bytes() + waiting);
    }

    /// The worker's status, and its statistics since the last call, which belong to `level`.
    pub(super) fn tally(&mut self, level: usize) -> Tally {
        let fresh = Seen::new(self.seen.goals.len());
        let seen = Tally::of(level, std::mem::replace(&mut self.seen, fresh));
        let Partition { stop, is_full, peak_bytes, .. } = *self;
        Tally { stop, is_cut: is_full || seen.is_cut, states: self.visited.len(), peak_bytes, ..seen }
    }

    /// Saves a checkpoint: the length of `tally`, its words, and the states of `level`.
    pub(super) fn save(&mut self, checkpoints: &dyn Checkpoints, job: u64, level: usize, tally: &[u64]) {
        let parts = self.visited.parts(level, usize::MAX);
        let length = [tally.len() as u64];
        let states = parts.iter().flat_map(|part| self.visited.states_of(part)).map(State::words);
        let saved =
            checkpoints.save(job, level, self.worker, &mut [&length[..], tally].into_iter().chain(states));
        self.stop = self.stop.or(saved.err());
    }

    /// Loads `levels` levels, or as many as fit within `max_states`, but at least one. Returns their number,
    /// followed by the words of the last level's tally.
    pub(super) fn load(
        &mut self,
        checkpoints: &dyn Checkpoints,
        job: u64,
        levels: usize,
        max_states: usize,
        budget: &Budget,
    ) -> Result<Vec<u64>, Stop> {
        let mut latest = Vec::new();
        let width = self.width;
        for level in 0..levels {
            let words = checkpoints.load(job, level, self.worker)?;
            let split =
                words.split_first().and_then(|(length, rest)| rest.split_at_checked(*length as usize));
            let (tally, states) = split.ok_or(Stop::Lost)?;
            if level > 0 && Tally::of_words(tally).ok_or(Stop::Lost)?.states > max_states {
                break;
            }
            latest = [&[level as u64 + 1], tally].concat();
            self.visited.begin_level();
            for some in states.chunks(MIN_ROUND.next_multiple_of(width)) {
                budget.check()?;
                self.insert(
                    some.len() / width,
                    some.chunks_exact(width).map(|words| (S::from_words(words), None)),
                );
                self.stop.map_or(Ok(()), Err)?;
            }
        }
        Ok(latest)
    }
}
