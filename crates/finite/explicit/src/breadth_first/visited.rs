//! The set of visited states, sharded by hash and ordered by distance.
//!
//! A shard stores its states in one array, in which each *level* (distance) is a range. Its [`Table`] has 32
//! bits per entry: 8 of the state's hash, and its position. No parent is stored; traces are found by
//! searching the levels backward.
//!
//! Sharding has three purposes. Threads fill different shards without contention. A shard's table is small
//! enough to stay in the cache during a batch. And shards grow one at a time, so memory grows in small steps.
//! Too many shards cost time, because successors are then written to more locations than the first-level
//! cache holds.
//!
//! The number of shards depends only on the number of states, so the order of states does not depend on the
//! number of threads. A small search has one shard. A large search reserves room for the extrapolated number
//! of states, because growing step by step took a seventh of its time.

use paramcheck_base::parallel;
use std::ops::Range;

use crate::breadth_first::table::{Hash, MAX_ENTRIES, Table, bytes_of, lines_between, lines_for};
use crate::system::State;

mod intake;

pub(super) use intake::{Intake, Rejected};

/// The number of lookups whose memory is prefetched together.
const TOGETHER: usize = 32;
/// Thresholds on the number of states, each with the binary logarithm of the number of shards.
const SHARDS: [(usize, u32); 3] = [(0, 0), (1 << 18, 4), (1 << 25, 10)];

/// The factor by which a threshold must be exceeded to reshard in the middle of a level.
const OVERFULL: usize = 4;

/// An action that leads to a state, plus 1, if it is small enough; else 0.
pub(super) type Last = u16;

#[inline]
pub(super) fn last(action: u32) -> Last {
    // An action that is too large is recorded as none. That is sound, because it only disables a reduction.
    Last::try_from(action.saturating_add(1)).unwrap_or(0)
}

/// The number of states at which a search starts to reserve memory in advance.
const MIN_LARGE_SEARCH: usize = 1 << 6;

/// The expected number of future states.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Forecast {
    /// The expected number of states in the next level.
    pub(super) next: usize,
    /// The expected number of states in the next two levels.
    pub(super) soon: usize,
    /// The expected total, capped at a small multiple of the current number.
    pub(super) all: usize,
}

/// Possibly new states, with the actions that led to them.
#[derive(Clone, Debug)]
pub(super) struct Bucket<S> {
    pub(super) states: Vec<S>,
    lasts: Vec<Last>,
}

impl<S> Bucket<S> {
    pub(super) fn new() -> Self {
        Bucket { states: Vec::new(), lasts: Vec::new() }
    }

    /// Adds a state that `action` leads to (none to an initial one).
    pub(super) fn push(&mut self, state: S, action: Option<u32>) {
        if self.states.len() == self.states.capacity() {
            self.grow();
        }
        self.states.push(state);
        self.lasts.push(action.map_or(0, last));
    }

    /// Grows by only a quarter, because unused capacity counts toward the memory limit.
    #[cold]
    fn grow(&mut self) {
        let more = self.states.len() / 4 + 8;
        self.states.reserve_exact(more);
        self.lasts.reserve_exact(more);
    }

    fn clear(&mut self) {
        self.states.clear();
        self.lasts.clear();
    }

    pub(super) fn bytes(&self) -> usize {
        self.states.capacity() * size_of::<S>() + self.lasts.capacity() * size_of::<Last>()
    }
}

/// Some of the states found.
#[derive(Clone, Debug)]
struct Shard<S> {
    states: Vec<S>,
    table: Table,
    /// The start of each level.
    levels: Vec<u32>,
    /// The states before this index have been handed out for expansion.
    given: usize,
    /// For each state of the newest level and of the one before, the greatest known action that leads to it
    /// from the previous level, or 0.
    lasts: Vec<Last>,
    lasts_before: Vec<Last>,
    /// The heap memory that the states own, in bytes.
    heap_bytes: usize,
}

impl<S: State> Shard<S> {
    fn new(levels: usize) -> Self {
        Shard {
            states: Vec::new(),
            table: Table::new(0),
            levels: vec![0; levels],
            given: 0,
            lasts: Vec::new(),
            lasts_before: Vec::new(),
            heap_bytes: 0,
        }
    }

    fn level(&self, level: usize) -> Range<usize> {
        let end = self.levels.get(level + 1).map_or(self.states.len(), |&end| end as usize);
        let start = self.levels.get(level).map_or(self.states.len(), |&start| start as usize);
        start..end
    }

    /// The position of `state`, or else the line of the table in which to insert it.
    #[inline]
    fn find(&self, state: &S, hash: Hash) -> Result<usize, usize> {
        self.table.find(hash, |position| self.states[position] == *state)
    }

    /// The part of `level` that has not been handed out.
    fn left(&self, level: usize) -> Range<usize> {
        let level = self.level(level);
        self.given.max(level.start)..level.end
    }

    /// Adds the state, to which `last` leads, unless it is known.
    fn insert(&mut self, state: S, last: Last, hash: Hash) {
        let line = match self.find(&state, hash) {
            Err(line) => line,
            Ok(position) => {
                // States of earlier levels no longer need their last action updated.
                let known = position
                    .checked_sub(self.levels.last().map_or(0, |&start| start as usize))
                    .and_then(|position| self.lasts.get_mut(position));
                if let Some(known) = known {
                    *known = last.max(*known);
                }
                return;
            }
        };
        self.table.put(line, hash, self.states.len());
        self.heap_bytes += state.heap_bytes();
        self.push(state);
        if self.lasts.len() == self.lasts.capacity() {
            self.lasts.reserve_exact(grown_states(self.lasts.len()) - self.lasts.len());
        }
        self.lasts.push(last);
        if self.states.len() > self.table.most() {
            self.table = Table::new(0);
            self.fill(lines_for(self.states.len()));
        }
    }

    /// Reserves room for the expected states, to avoid growing step by step.
    fn reserve(&mut self, forecast: Forecast) {
        let states = self.states.len();
        if states + forecast.soon > grown_states(states) {
            self.states.reserve_exact(forecast.soon);
        }
        self.lasts.shrink_to(forecast.next);
        self.lasts.reserve_exact(forecast.next);
        if states + forecast.next > self.table.most() {
            // Add a margin, because shards fill unevenly, and grow by at least one regular step.
            let lines = lines_between(states + forecast.all + forecast.all / 64, 0, 1).max(lines_for(states));
            self.table = Table::new(0);
            self.fill(lines);
        }
    }

    fn push(&mut self, state: S) {
        if self.states.len() == self.states.capacity() {
            self.states.reserve_exact(grown_states(self.states.len()) - self.states.len());
        }
        self.states.push(state);
    }

    /// Rebuilds the table with `lines` lines, which must suffice for the current states.
    fn fill(&mut self, lines: usize) {
        let mut table = Table::new(lines);
        for (position, state) in self.states.iter().enumerate() {
            let hash = Hash(state.hash());
            table.put(table.free_line(hash), hash, position);
        }
        self.table = table;
    }

    /// Inserts the new states of `bucket`, stopping once more than `most` were added. Returns their number.
    fn insert_all(&mut self, bucket: &mut Bucket<S>, most: usize) -> usize {
        let Bucket { states, lasts } = bucket;
        let before = self.states.len();
        let most = most.min(MAX_ENTRIES.saturating_sub(before));
        let mut hashes = [Hash(0); TOGETHER];
        let mut rest = states.drain(..);
        let mut lasts = lasts.drain(..);

        loop {
            let some = rest.as_slice();
            let count = some.len().min(TOGETHER);
            if count == 0 {
                break;
            }

            // Prefetch, so that the cache misses overlap.
            let mut touched = 0;
            for (hash, state) in hashes.iter_mut().zip(some) {
                *hash = Hash(state.hash());
                touched ^= self.table.touch(*hash);
            }
            std::hint::black_box(touched);

            // `hashes` comes first, so that `zip` consumes no extra state when the hashes run out.
            for (hash, (state, last)) in hashes[..count].iter().zip(rest.by_ref().zip(lasts.by_ref())) {
                self.insert(state, last, *hash);
                if self.states.len() - before > most {
                    return self.states.len() - before;
                }
            }
        }
        self.states.len() - before
    }

    fn bytes(&self) -> usize {
        let lasts = (self.lasts.capacity() + self.lasts_before.capacity()) * size_of::<Last>();
        self.states.capacity() * size_of::<S>() + self.table.bytes() + self.heap_bytes + lasts
    }

    /// An upper bound on the bytes used with `more` additional states. The old table is freed before a larger
    /// one is built.
    fn bytes_with(&self, more: usize) -> usize {
        let states = self.states.len() + more;
        let mut capacity = self.states.capacity();
        while capacity < states {
            capacity = grown_states(capacity);
        }
        let table = if states > self.table.most() { bytes_of(lines_for(states)) } else { self.table.bytes() };
        let each = self.states.last().map_or(0, State::heap_bytes);
        let lasts = (self.lasts.capacity() * 2 + more + self.lasts_before.capacity()) * size_of::<Last>();
        capacity * size_of::<S>() + table + self.heap_bytes + more * each + lasts
    }
}

/// An empty vector that can grow without fragmenting the heap. Vectors that grow in turn waste two
/// thirds as much as they hold. But glibc maps separate pages for a very large allocation, and keeps it
/// mapped when it is resized. With other allocators this is an ordinary vector.
fn mapped<T>() -> Vec<T> {
    let mut array = Vec::new();
    if array.try_reserve_exact((1 << 28) / size_of::<T>()).is_ok() {
        array.shrink_to(1);
    }
    array
}

#[inline]
fn grown_states(capacity: usize) -> usize {
    capacity + capacity / 32 + 8
}

/// The states found.
#[derive(Clone, Debug)]
pub(crate) struct Visited<S> {
    shards: Vec<Shard<S>>,
    shard_bits: u32,
    /// Levels begun.
    levels: usize,
}

/// A part of a level within one shard.
#[derive(Clone, Debug)]
pub(super) struct Part {
    shard: usize,
    range: Range<usize>,
}

impl Part {
    pub(super) fn len(&self) -> usize {
        self.range.len()
    }

    /// Its first states; `count` is at most its length.
    pub(super) fn first(&self, count: usize) -> Part {
        Part { shard: self.shard, range: self.range.start..self.range.start + count }
    }

    /// The part without its first `count` states.
    pub(super) fn without_first(&self, count: usize) -> Part {
        Part { shard: self.shard, range: self.range.start + count..self.range.end }
    }
}

impl<S: State> Visited<S> {
    pub(super) fn new() -> Self {
        Visited { shards: vec![Shard::new(0)], shard_bits: 0, levels: 0 }
    }

    /// The number of states.
    pub(crate) fn len(&self) -> usize {
        self.shards.iter().map(|shard| shard.states.len()).sum()
    }

    /// All states, shard by shard.
    pub(crate) fn iter(&self) -> impl Iterator<Item = &S> {
        self.shards.iter().flat_map(|shard| &shard.states)
    }

    /// The bytes that are used for them.
    pub(crate) fn bytes(&self) -> usize {
        self.shards.iter().map(Shard::bytes).sum()
    }

    /// Starts the direct insertion of the successors of `level` into a single shard. It admits at most
    /// `most + 1` states and `memory` bytes.
    pub(super) fn intake(&mut self, level: usize, most: usize, memory: usize) -> Intake<'_, S> {
        Intake::new(&mut self.shards[0], level, most, memory)
    }

    pub(super) fn shard_count(&self) -> usize {
        self.shards.len()
    }

    /// The shard to which `state` belongs.
    pub(super) fn shard_of(&self, state: &S) -> usize {
        if self.shard_bits == 0 { 0 } else { Hash(state.hash()).shard(self.shard_bits) }
    }

    /// Starts a new level for the states inserted from now on.
    pub(super) fn begin_level(&mut self) {
        for shard in &mut self.shards {
            shard.levels.push(shard.states.len() as u32);
            std::mem::swap(&mut shard.lasts, &mut shard.lasts_before);
            shard.lasts.clear();
        }
        self.levels += 1;
    }

    /// Reserves room for the expected states, if the search is large and they need less than half of `bytes`.
    pub(super) fn reserve(&mut self, forecast: Forecast, bytes: usize) {
        let each = size_of::<S>() + size_of::<Last>() + size_of::<u64>();
        let shards = self.shards.len();
        let count = self.len();
        if count >= MIN_LARGE_SEARCH && (count + forecast.all).saturating_mul(each) < bytes / 2 {
            let Forecast { next, soon, all } = forecast;
            let forecast = Forecast { next: next / shards, soon: soon / shards, all: all / shards };
            for shard in &mut self.shards {
                shard.reserve(forecast);
            }
        }
    }

    /// The number of states of `level` that remain to be visited.
    pub(super) fn left(&self, level: usize) -> usize {
        self.shards.iter().map(|shard| shard.left(level).len()).sum()
    }

    /// Takes the next states of the level, at most `most`.
    pub(super) fn give(&mut self, level: usize, most: usize) -> Vec<Part> {
        let mut parts = Vec::new();
        let mut wanted = most;
        for (number, shard) in self.shards.iter_mut().enumerate() {
            let left = shard.left(level);
            let range = left.start..left.end.min(left.start + wanted);
            if !range.is_empty() {
                wanted -= range.len();
                shard.given = range.end;
                parts.push(Part { shard: number, range });
            }
        }
        parts
    }

    /// The states of a level, divided into parts of at most `most`, in their order.
    pub(super) fn parts(&self, level: usize, most: usize) -> Vec<Part> {
        let mut parts = Vec::new();
        for (number, shard) in self.shards.iter().enumerate() {
            let mut range = shard.level(level);
            while !range.is_empty() {
                let end = range.end.min(range.start.saturating_add(most));
                parts.push(Part { shard: number, range: range.start..end });
                range.start = end;
            }
        }
        parts
    }

    pub(super) fn states_of(&self, part: &Part) -> &[S] {
        &self.shards[part.shard].states[part.range.clone()]
    }

    /// For each state of `part`, an action that leads to it. `part` must be in the level before the newest.
    pub(super) fn lasts_of(&self, part: &Part) -> impl Iterator<Item = Option<u32>> + '_ {
        let shard = &self.shards[part.shard];
        let level = shard.levels.len().checked_sub(2).map_or(0, |level| shard.levels[level] as usize);
        let lasts = shard.lasts_before.get(part.range.start - level..part.range.end - level);
        lasts.unwrap_or_default().iter().map(|&last| u32::from(last).checked_sub(1))
    }

    pub(super) fn level_len(&self, level: usize) -> usize {
        self.shards.iter().map(|shard| shard.level(level).len()).sum()
    }

    /// Whether the state is at this level.
    pub(super) fn is_in_level(&self, state: &S, level: usize) -> bool {
        let shard = &self.shards[self.shard_of(state)];
        shard.find(state, Hash(state.hash())).is_ok_and(|position| shard.level(level).contains(&position))
    }

    /// Inserts the new states of `buckets` in order. Each element has one bucket per shard. Returns `false`
    /// if there are more than `most` states, in which case `most` are kept.
    pub(super) fn insert_all(&mut self, buckets: &mut [Vec<Bucket<S>>], threads: usize, most: usize) -> bool {
        struct Job<'a, S> {
            shard: &'a mut Shard<S>,
            lists: Vec<&'a mut Bucket<S>>,
            is_full: bool,
        }

        let allowed = most.saturating_sub(self.len());
        let mut jobs: Vec<Job<'_, S>> = self
            .shards
            .iter_mut()
            .map(|shard| Job { shard, lists: Vec::with_capacity(buckets.len()), is_full: false })
            .collect();
        for bucket in buckets {
            for (job, list) in jobs.iter_mut().zip(bucket) {
                job.lists.push(list);
            }
        }

        parallel::each(threads, &mut jobs, |job| {
            let before = job.shard.states.len();
            for list in &mut job.lists {
                if job.is_full {
                    list.clear();
                    continue;
                }
                let new = job.shard.states.len() - before;
                job.shard.insert_all(list, allowed - new);
                job.is_full =
                    job.shard.states.len() - before > allowed || job.shard.states.len() > MAX_ENTRIES;
            }
        });

        let is_full = jobs.iter().any(|job| job.is_full);
        self.keep(most) && !is_full
    }

    /// Drops the last states in excess of `most`. Returns `true` if there were none.
    pub(super) fn keep(&mut self, most: usize) -> bool {
        let mut excess = self.len().saturating_sub(most);
        if excess == 0 {
            return true;
        }
        for shard in self.shards.iter_mut().rev() {
            let start = shard.levels.last().map_or(0, |&start| start as usize);
            let given = excess.min(shard.states.len() - start);
            shard.states.truncate(shard.states.len() - given);
            excess -= given;
        }
        for shard in &mut self.shards {
            shard.fill(lines_for(shard.states.len()));
        }
        false
    }

    /// The bytes that would be used with these states added, at most.
    pub(super) fn bytes_with(&self, buckets: &[Vec<Bucket<S>>]) -> usize {
        let more = |shard: usize| {
            buckets.iter().map(|bucket| bucket.get(shard).map_or(0, |bucket| bucket.states.len())).sum()
        };
        self.shards.iter().enumerate().map(|(number, shard)| shard.bytes_with(more(number))).sum()
    }

    /// Reshards in the middle of a level if there are far more states than expected, because a shard's
    /// capacity is limited.
    pub(super) fn divide_if_overfull(&mut self) {
        self.divide(self.len() / OVERFULL);
    }

    /// Reshards for `expected` states. This reorders the states, but keeps their relative order within each
    /// new shard. No [`Part`] may be in use.
    pub(super) fn divide(&mut self, expected: usize) {
        let wanted = SHARDS.iter().rev().find(|(states, _)| expected >= *states).map_or(0, |row| row.1);
        if wanted <= self.shard_bits {
            return;
        }

        let old_bits = self.shard_bits;
        let levels = self.levels;
        let mut new: Vec<Shard<S>> = (0..1 << wanted).map(|_| Shard::new(levels)).collect();
        for mut old in std::mem::take(&mut self.shards) {
            // Free the old table first.
            old.table = Table::new(0);
            let mut counts = vec![0; 1 << (wanted - old_bits)];
            for state in &old.states {
                counts[Hash(state.hash()).shard(wanted) >> old_bits] += 1;
            }

            let start = |back: usize| {
                old.levels.len().checked_sub(back).map_or(0, |level| old.levels[level] as usize)
            };
            let newest = start(1);
            let before = start(2);
            let mut level = 0;
            let mut claimed = Vec::new();
            for (position, state) in old.states.into_iter().enumerate() {
                while old.levels.get(level).is_some_and(|&start| start as usize <= position) {
                    for &shard in &claimed {
                        let shard: &mut Shard<S> = &mut new[shard];
                        shard.levels[level] = shard.states.len() as u32;
                    }
                    level += 1;
                }

                let number = Hash(state.hash()).shard(wanted);
                if new[number].states.capacity() == 0 {
                    let shard = &mut new[number];
                    (shard.states, shard.lasts, shard.lasts_before) = (mapped(), mapped(), mapped());
                    shard.states.reserve_exact(counts[number >> old_bits]);
                    claimed.push(number);
                }

                new[number].heap_bytes += state.heap_bytes();
                new[number].push(state);
                let new = &mut new[number];
                new.given += usize::from(position < old.given);
                if position >= newest {
                    new.lasts.push(old.lasts[position - newest]);
                } else if position >= before {
                    new.lasts_before.extend(old.lasts_before.get(position - before));
                }
            }

            for &shard in &claimed {
                let states = new[shard].states.len();
                for start in new[shard].levels.iter_mut().skip(level) {
                    *start = states as u32;
                }
                // Stagger the load factors, so that the shards do not all grow at once.
                new[shard].fill(lines_between(states, shard, 1 << wanted));
            }
        }

        self.shards = new;
        self.shard_bits = wanted;
    }
}
