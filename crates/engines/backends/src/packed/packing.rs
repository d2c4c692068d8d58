//! The storage of states: a bit field for each counter, and one for the round-robin turn.

use paramcheck_base::index::Idx;
use paramcheck_explicit::pack::{FieldId, Layout, Value};
use paramcheck_explicit::system::State;
use paramcheck_program::evolution;
use paramcheck_program::triple::{CounterId, LocationId, Structure};

/// The state layout of a structure without variables. It does not depend on the steps.
#[derive(Debug)]
pub struct Packing {
    pub(super) layout: Layout,
    counters: usize,
    turn: Option<FieldId>,
}

impl Packing {
    pub(super) fn new(structure: &Structure, takes_turns: bool) -> Packing {
        let has_cases = structure.triples.iter().any(|triple| !triple.cases.is_empty());
        assert!(structure.variables.is_empty() && !has_cases, "only program counters are packed");
        let counts = structure.counters.iter().map(|counter| counter.locations.len());
        let layout = Layout::of_counts(counts.chain(takes_turns.then_some(structure.agents.len())));
        let counters = structure.counters.len();
        Packing { layout, counters, turn: takes_turns.then(|| FieldId::new(counters)) }
    }

    /// Returns the size of a state, in words.
    pub fn words(&self) -> usize {
        self.layout.words()
    }

    /// Packs a state and, under round-robin, the turn.
    pub fn pack<S: State>(&self, state: &evolution::State, turn: Option<u32>) -> S {
        let mut result = S::zero(self.words());
        for (counter, location) in state.counters.iter().enumerate() {
            self.layout.set(&mut result, FieldId::new(counter), Value::new(location.index()));
        }
        self.set_turn(&mut result, turn);
        result
    }

    #[inline]
    pub(super) fn set_turn(&self, packed: &mut impl State, turn: Option<u32>) {
        if let Some((field, turn)) = self.turn.zip(turn) {
            self.layout.set(packed, field, Value::new(turn as usize));
        }
    }

    /// Unpacks into `state`. Returns the turn under round-robin.
    pub fn unpack_into<S: State>(&self, packed: &S, state: &mut evolution::State) -> Option<u32> {
        state.values.clear();
        state.counters.clear();
        state.counters.extend(self.locations(packed));
        self.turn(packed)
    }

    /// Whether `packed` unpacks to `state` and `turn`.
    pub fn stands_for<S: State>(&self, packed: &S, state: &evolution::State, turn: Option<u32>) -> bool {
        state.values.is_empty()
            && self.turn(packed) == turn
            && state.counters.len() == self.counters
            && self.locations(packed).zip(&state.counters).all(|(read, at)| read == *at)
    }

    /// Returns the initial turn under round-robin.
    pub fn first_turn(&self) -> Option<u32> {
        self.turn.map(|_| 0)
    }

    pub(super) fn turn<S: State>(&self, packed: &S) -> Option<u32> {
        self.turn.map(|field| self.layout.get(packed, field).index() as u32)
    }

    pub(super) fn location(&self, packed: &impl State, counter: CounterId) -> LocationId {
        LocationId::new(self.layout.get(packed, FieldId::new(counter.index())).index())
    }

    fn locations<S: State>(&self, packed: &S) -> impl Iterator<Item = LocationId> {
        (0..self.counters).map(|at| self.location(packed, CounterId::new(at)))
    }
}
