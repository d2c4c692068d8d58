//! The features of states, and the novelty of a state with respect to those that came before it.

use rustc_hash::FxHashMap;

use super::{Combinations, Novelty};
use crate::breadth_first::Source;
use crate::state::hash;

/// The number of features that are told apart. Further ones share the numbers of earlier ones.
const MAX_FEATURES: usize = 512;

/// The number of words for all triples of these.
const WORDS: usize = MAX_FEATURES.pow(3) / 64;

/// The least work of a rating. Even a small state misses the cache in the table.
const MIN_WORK: usize = 80;

/// A fact about a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Feature {
    /// A slot has a value.
    Value {
        /// The number of the slot.
        slot: usize,
        /// Any code of its value.
        value: u64,
    },
    /// A Boolean slot is true, or a collection has a member. The opposite is a feature only of the state in which it begins
    /// to hold, since most possible messages are absent from most states.
    Member(u64),
    /// The step to this state has removed that member.
    Removed(u64),
}

impl Feature {
    /// Returns the feature that the collection in a `slot` has a `member`.
    pub fn member(slot: usize, member: &[i64]) -> Self {
        let code = member.iter().fold(slot as u64, |code, part| hash(&[code, part.cast_unsigned()]));
        Feature::Member(code)
    }
}

/// Rates the successors of one state after another.
pub(super) struct Rater {
    combinations: Combinations,
    numbers: FxHashMap<Feature, usize>,
    /// The features of the state whose successors are rated, and of the latest successor.
    parent: Vec<Feature>,
    child: Vec<Feature>,
    /// The numbers of the features of the parent, and whether each number is among them.
    inherited: Vec<usize>,
    is_inherited: Vec<bool>,
    /// The same for the latest successor.
    all: Vec<usize>,
    is_present: Vec<bool>,
    changed: Vec<usize>,
}

impl Rater {
    pub(super) fn new() -> Self {
        Rater {
            combinations: Combinations::new(MAX_FEATURES, WORDS),
            numbers: FxHashMap::default(),
            parent: Vec::new(),
            child: Vec::new(),
            inherited: Vec::new(),
            is_inherited: vec![false; MAX_FEATURES],
            all: Vec::new(),
            is_present: vec![false; MAX_FEATURES],
            changed: Vec::new(),
        }
    }

    /// Returns the memory of the rows of the table that may have been used.
    pub(super) fn bytes(&self) -> usize {
        self.numbers.len().min(MAX_FEATURES).pow(2) * MAX_FEATURES / 8
    }

    /// Returns the work of the last rating, as in [`Hints::weight`](crate::system::Hints::weight).
    pub(super) fn work(&self) -> usize {
        MIN_WORK.max(self.all.len() * (2 + self.changed.len()) / 4)
    }

    /// Makes `state` the one whose successors are rated. Until the first call, all features count as changed.
    pub(super) fn enter(&mut self, source: &dyn Source, state: &[u64]) {
        self.parent.clear();
        source.features(state, &mut self.parent);
        self.inherited.clear();
        self.is_inherited.fill(false);
        for feature in &self.parent {
            let number = number_of(&mut self.numbers, *feature);
            self.inherited.push(number);
            self.is_inherited[number] = true;
        }
    }

    /// Records a successor, and returns its novelty.
    pub(super) fn rate(&mut self, source: &dyn Source, state: &[u64]) -> Option<Novelty> {
        self.child.clear();
        source.features(state, &mut self.child);
        self.all.clear();
        self.is_present.fill(false);
        for feature in &self.child {
            let number = number_of(&mut self.numbers, *feature);
            self.all.push(number);
            self.is_present[number] = true;
        }

        for (feature, number) in self.parent.iter().zip(&self.inherited) {
            if let Feature::Member(member) = feature
                && !self.is_present[*number]
            {
                self.all.push(number_of(&mut self.numbers, Feature::Removed(*member)));
            }
        }

        self.changed.clear();
        self.changed.extend(self.all.iter().filter(|number| !self.is_inherited[**number]));
        self.combinations.record(&self.all, &self.changed)
    }
}

/// Numbers the features in the order in which they first occur.
fn number_of(numbers: &mut FxHashMap<Feature, usize>, feature: Feature) -> usize {
    let next = numbers.len() % MAX_FEATURES;
    *numbers.entry(feature).or_insert(next)
}
