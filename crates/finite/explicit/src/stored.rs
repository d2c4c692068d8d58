//! A cache of steps, for checking several properties in one state space.

use std::ops::{ControlFlow, Range};
use std::sync::{Mutex, MutexGuard, PoisonError};

use indexmap::IndexSet;
use paramcheck_temporal::letter::Letter;
use rustc_hash::FxBuildHasher;

use crate::labeled::{AtomKind, Labeled, Step, Strength};
use crate::novelty::Feature;
use crate::result::Limits;
use crate::state::hash;
use crate::system::{Action, Expanded, Halt, Hints, State, TransitionSystem};
use crate::table::{RowId, Table};

/// The default size of the cache, in bytes.
const MAX_BYTES: usize = 16 << 20;

/// A system that computes the steps and atoms of each state only once, as far as memory allows. Its atoms are those
/// of all properties. Threads take turns, so a search in it gains nothing from more than one.
pub struct Stored<'a, T: Labeled> {
    system: &'a T,
    max_bytes: usize,
    cache: Mutex<Cache<T::Unit>>,
}

struct Cache<U> {
    /// The mark of a state is its position in `entries` plus 1, or 0.
    states: Table,
    entries: Vec<Entry>,
    steps: Vec<StoredStep>,
    letters: IndexSet<Letter, FxBuildHasher>,
    units: IndexSet<Vec<U>, FxBuildHasher>,
}

/// The cached data of a state.
#[derive(Default)]
struct Entry {
    letter: Option<u32>,
    steps: Option<(Range<usize>, Expanded)>,
}

struct StoredStep {
    action: Action,
    target: Option<RowId>,
    atoms: u32,
    units: u32,
}

/// The position of `value` in `set`, to which it is added if it is new.
fn intern<V: Clone + Eq + std::hash::Hash>(set: &mut IndexSet<Vec<V>, FxBuildHasher>, value: &[V]) -> u32 {
    set.get_index_of(value).unwrap_or_else(|| set.insert_full(value.to_vec()).0) as u32
}

impl<'a, T: Labeled> Stored<'a, T> {
    /// A cache for `system` that stops growing at about `max_bytes`.
    pub fn new(system: &'a T, max_bytes: usize) -> Self {
        let (entries, steps, letters, units) = Default::default();
        let cache = Cache { states: Table::new(system.hints().words), entries, steps, letters, units };
        // States are numbered in 32 bits.
        Stored { system, max_bytes: max_bytes.min(u32::MAX as usize), cache: Mutex::new(cache) }
    }

    /// Creates the cache for a search for cycles, which expands each state several times.
    pub fn within(system: &'a T, limits: &Limits<'_>) -> Self {
        Stored::new(system, limits.memory.map_or(MAX_BYTES, |memory| MAX_BYTES.min(memory / 4)))
    }

    /// The cache and the position of a state's entry, unless there is no room for what is not known about it.
    fn entry(
        &self,
        state: &T::State,
        is_known: fn(&Entry) -> bool,
    ) -> Option<(MutexGuard<'_, Cache<T::Unit>>, usize)> {
        let mut cache = self.cache.lock().unwrap_or_else(PoisonError::into_inner);
        let bytes = cache.states.bytes_with(0) + size_of_val(&*cache.entries) + size_of_val(&*cache.steps);
        let has_room = bytes < self.max_bytes;
        let words = &state.words()[..self.system.hints().words];
        let number = cache.states.number(words, hash(words), if has_room { usize::MAX } else { 0 })?;
        if cache.states.mark(number) == 0 && has_room {
            cache.entries.push(Entry::default());
            let mark = cache.entries.len() as u32;
            cache.states.set_mark(number, mark);
        }
        let position = cache.states.mark(number).checked_sub(1)? as usize;
        (has_room || is_known(&cache.entries[position])).then_some((cache, position))
    }
}

impl<T: Labeled> TransitionSystem for Stored<'_, T> {
    type State = T::State;
    type Scratch = T::Scratch;

    fn initial(&self) -> Vec<T::State> {
        self.system.initial()
    }

    fn successors(
        &self,
        from: &T::State,
        _: Option<Action>,
        scratch: &mut T::Scratch,
        each: &mut impl FnMut(Action, T::State) -> ControlFlow<()>,
    ) -> Expanded {
        let mut flow = ControlFlow::Continue(());
        self.steps(from, scratch, &mut |step| {
            if flow.is_continue()
                && let Some(target) = step.target
            {
                flow = each(step.action, target.clone());
            }
        })
    }

    fn features(&self, words: &[u64], features: &mut Vec<Feature>) {
        self.system.features(words, features);
    }

    fn hints(&self) -> Hints {
        self.system.hints()
    }
}

impl<T: Labeled> Labeled for Stored<'_, T> {
    type Unit = T::Unit;

    fn atoms(&self) -> &[AtomKind] {
        self.system.atoms()
    }

    fn strength(&self, unit: &T::Unit) -> Strength {
        self.system.strength(unit)
    }

    fn keeps_last(&self) -> bool {
        self.system.keeps_last()
    }

    fn state_atoms(
        &self,
        state: &T::State,
        scratch: &mut T::Scratch,
        letter: &mut [u64],
    ) -> Result<(), Halt> {
        let Some((mut cache, entry)) = self.entry(state, |entry| entry.letter.is_some()) else {
            return self.system.state_atoms(state, scratch, letter);
        };
        if let Some(known) = cache.entries[entry].letter {
            letter.copy_from_slice(&cache.letters[known as usize]);
        } else {
            self.system.state_atoms(state, scratch, letter)?;
            cache.entries[entry].letter = Some(intern(&mut cache.letters, letter));
        }
        Ok(())
    }

    fn steps(
        &self,
        from: &T::State,
        scratch: &mut T::Scratch,
        each: &mut dyn FnMut(Step<'_, T::State, T::Unit>),
    ) -> Expanded {
        let Some((mut cache, entry)) = self.entry(from, |entry| entry.steps.is_some()) else {
            return self.system.steps(from, scratch, each);
        };
        let Cache { states, entries, steps, letters, units } = &mut *cache;

        if let Some((known, expanded)) = entries[entry].steps.clone() {
            for step in &steps[known] {
                let target = step.target.map(|target| T::State::from_words(states.get(target)));
                let atoms = &letters[step.atoms as usize];
                let units = &units[step.units as usize];
                each(Step { action: step.action, target: target.as_ref(), atoms, units });
            }
            return expanded;
        }

        let begin = steps.len();
        let width = self.system.hints().words;
        let expanded = self.system.steps(from, scratch, &mut |step| {
            let target = step.target.map(|target| {
                let words = &target.words()[..width];
                states.number(words, hash(words), usize::MAX).expect("`max_bytes` bounds the states")
            });
            steps.push(StoredStep {
                action: step.action,
                target,
                atoms: intern(letters, step.atoms),
                units: intern(units, step.units),
            });
            each(step);
        });

        // The next property may have a larger budget.
        if expanded.is_cut() {
            steps.truncate(begin);
        } else {
            entries[entry].steps = Some((begin..steps.len(), expanded));
        }
        expanded
    }
}
