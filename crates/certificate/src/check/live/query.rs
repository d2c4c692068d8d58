//! The liveness property that is to be proved, the assumptions of its proof, and the limits on the checker's work.

use std::cell::Cell;

use fixedbitset::FixedBitSet;
use paramcheck_model::component::{StateId, TransitionId, TypeId};
use paramcheck_model::live::violation::{Exclusion, Violation};
use paramcheck_model::live::{Fairness, Places};
use paramcheck_model::rule::RuleId;
use paramcheck_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::{Budget, Stop};

use crate::check::rejection::{Fault, Rejection, Section};
use crate::data::live::{Labels, Moment};

/// The maximum work for one certificate, in comparisons. A short certificate can require exponential work.
const MAX_WORK: usize = 2_000_000_000;

/// The maximum number of slots, claims and similar items in one collection.
const MAX_HELD: usize = 1 << 22;

/// The amount of work between two checks of the budget.
const WORK_PER_CHECK: usize = 1 << 14;

/// A set of places, or of transitions. Both are numbered type by type.
pub(super) type Set = FixedBitSet;

/// See [`Test`](crate::data::live::Test).
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Test {
    Meets(Set),
    Within(Set),
    Witness(Set),
}

/// See [`Feature`](crate::data::live::Feature).
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Feature {
    Atom { counts_failures: bool, takes: Set, test: Test },
    Need(Set),
}

/// The property to prove, with the assumptions and settings of its proof.
pub(super) struct Query<'a> {
    pub(super) system: &'a System,
    pub(super) violation: &'a Violation,
    /// The rules that occur in some rewriting tree.
    pub(super) rules: Vec<RuleId>,
    /// The fairness that the proof assumes, and the one that the runs have. Both have the same actions.
    pub(super) fairness: Fairness,
    pub(super) granted: Fairness,
    pub(super) lemmas: Vec<Exclusion>,
    pub(super) labels: Labels,
    pub(super) has_witness: bool,
    pub(super) preferred: Vec<(Moment, Vec<Set>)>,
    /// The traps (`true`) and siphons. There are at most 32.
    pub(super) closed: Vec<(bool, Set)>,
    /// At most 128.
    pub(super) features: Vec<Feature>,
    /// The features of which more make a limit easier to complete.
    pub(super) assets: u128,
    pub(super) numbers: &'a Numbers,
    pub(super) budget: &'a Budget,
    pub(super) work: Cell<usize>,
}

/// The numbering of the states and the transitions of all types.
pub(super) struct Numbers {
    pub(super) first_place: IndexVec<TypeId, usize>,
    first_move: IndexVec<TypeId, usize>,
    /// The type and the state of each place.
    pub(super) states: Places,
    /// The source and the target of each transition.
    pub(super) ends: Vec<[usize; 2]>,
}

impl std::ops::Deref for Query<'_> {
    type Target = Numbers;

    fn deref(&self) -> &Numbers {
        self.numbers
    }
}

impl Numbers {
    pub(super) fn of(system: &System) -> Numbers {
        let (mut first_place, mut first_move, mut states, mut ends) =
            (IndexVec::new(), IndexVec::new(), Vec::new(), Vec::new());
        for (id, component) in system.types.enumerate() {
            first_place.push(states.len());
            first_move.push(ends.len());
            ends.extend(
                component
                    .transitions
                    .iter()
                    .map(|own| [states.len() + own.from.index(), states.len() + own.to.index()]),
            );
            states.extend(component.states.indices().map(|state| (id, state)));
        }
        Numbers { first_place, first_move, states, ends }
    }

    pub(super) fn places(&self, members: impl IntoIterator<Item = usize>) -> Set {
        let mut set = Set::with_capacity(self.states.len());
        set.extend(members);
        set
    }

    pub(super) fn moves(&self, members: impl IntoIterator<Item = usize>) -> Set {
        let mut set = Set::with_capacity(self.ends.len());
        set.extend(members);
        set
    }

    pub(super) fn place(&self, (component, state): (TypeId, StateId)) -> usize {
        self.first_place[component] + state.index()
    }

    pub(super) fn number(&self, (component, id): (TypeId, TransitionId)) -> usize {
        self.first_move[component] + id.index()
    }

    pub(super) fn owner(&self, transition: usize) -> TypeId {
        self.states[self.ends[transition][0]].0
    }

    pub(super) fn places_of(&self, component: TypeId) -> Set {
        let next = self.first_place.get(TypeId::new(component.index() + 1));
        self.places(self.first_place[component]..next.copied().unwrap_or(self.states.len()))
    }

    pub(super) fn moves_of(&self, component: TypeId) -> Set {
        let next = self.first_move.get(TypeId::new(component.index() + 1));
        self.moves(self.first_move[component]..next.copied().unwrap_or(self.ends.len()))
    }

    /// Returns the places that are not in `places`.
    pub(super) fn without(&self, places: &Set) -> Set {
        self.places(places.zeroes())
    }
}

impl Query<'_> {
    /// The sets of states that no marking of a limit is in.
    pub(super) fn exclusions(&self) -> impl Iterator<Item = &Exclusion> {
        self.lemmas.iter().chain(&self.violation.forbidden)
    }

    pub(super) fn looks_ahead(&self) -> bool {
        self.has_witness && self.violation.is_exhaustive
    }

    /// Returns the atoms for which a component counts, given its states, its transitions and its place in the witness.
    pub(super) fn features_of(&self, visited: &Set, taken: &Set, witness: usize) -> u128 {
        self.features.iter().rfold(0, |bits, feature| {
            let Feature::Atom { counts_failures, takes, test } = feature else { return bits << 1 };
            let passes = takes.intersection(taken).next().is_some()
                || match test {
                    Test::Meets(places) => visited.intersection(places).next().is_some(),
                    Test::Within(places) => visited.is_subset(places),
                    Test::Witness(places) => places[witness],
                };
            bits << 1 | u128::from(passes != *counts_failures)
        })
    }

    /// Whether the features `one` make a limit at least as easy to complete as `other`.
    pub(super) fn is_as_good(&self, one: u128, other: u128) -> bool {
        other & !one & self.assets == 0 && one & !other & !self.assets == 0
    }

    /// Counts work, and checks the budget periodically.
    pub(super) fn spend(&self, work: usize) -> Result<(), Rejection> {
        let after = self.work.get().saturating_add(work).saturating_add(1);
        if self.work.replace(after) / WORK_PER_CHECK != after / WORK_PER_CHECK {
            self.budget.check()?;
        }
        if after > MAX_WORK { Err(Stop::Work.into()) } else { Ok(()) }
    }
}

/// Fails if `count` items of this size exceed the storage limit.
pub(super) fn hold(count: usize, size: usize) -> Result<(), Rejection> {
    if count.saturating_mul(size + 1) > MAX_HELD { Err(Stop::Work.into()) } else { Ok(()) }
}

pub(super) fn malformed(item: impl Into<String>, problem: impl Into<String>) -> Rejection {
    Section::Main.reject(Fault::Malformed { item: item.into(), problem: problem.into() })
}
