//! The interface for temporal properties: atoms on states and steps, and units of fairness.
//!
//! At each position of a run, a letter says which atoms hold. A state without steps repeats forever. A run is *fair*
//! if each weak unit that is eventually always enabled, and each strong unit that is enabled infinitely often, takes
//! infinitely many steps (Baier and Katoen, *Principles of Model Checking*, 2008, Definition 3.43).

use std::hash::Hash;

use indexmap::IndexSet;
use paramcheck_temporal::system::Fairness;
pub use paramcheck_temporal::system::Kind as AtomKind;
use rustc_hash::FxBuildHasher;

use crate::novelty::Feature;
use crate::system::{Action, Expanded, Halt, Hints, State, TransitionSystem};

/// The fairness that a unit gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Strength {
    /// None.
    Unfair,
    /// Weak fairness, or justice.
    Weak,
    /// Strong fairness, or compassion.
    Strong,
}

impl From<Fairness> for Strength {
    fn from(fairness: Fairness) -> Self {
        match fairness {
            Fairness::None => Strength::Unfair,
            Fairness::Weak => Strength::Weak,
            Fairness::Strong => Strength::Strong,
        }
    }
}

/// An enabled step.
#[derive(Debug)]
pub struct Step<'a, S: ?Sized, U> {
    /// Its action. Steps of one state with the same action and target must have the same atoms and units.
    pub action: Action,
    /// The state that it leads to. A step that causes a fault has none. It should list no units, or it enables them.
    pub target: Option<&'a S>,
    /// The letter of the atoms about steps that it makes true. Missing words are zero.
    pub atoms: &'a [u64],
    /// The units that take part.
    pub units: &'a [U],
}

/// A function that receives steps.
pub type OnStep<'a, S, U> = &'a mut dyn FnMut(Step<'_, S, U>);

/// A transition system with atoms and units of fairness.
pub trait Labeled: TransitionSystem {
    /// The subject of a fairness condition: an agent, or a transition of a net.
    type Unit: Clone + Eq + Hash + Send;

    /// The kind of each atom. Atom `a` is bit `a % 64` of word `a / 64` of a letter.
    fn atoms(&self) -> &[AtomKind];

    /// The fairness that a unit gets.
    fn strength(&self, unit: &Self::Unit) -> Strength;

    /// Sets the atoms about states that hold in `state`. The letter is empty before.
    ///
    /// # Errors
    /// An atom has no value. The state then has no steps.
    fn state_atoms(
        &self,
        state: &Self::State,
        scratch: &mut Self::Scratch,
        letter: &mut [u64],
    ) -> Result<(), Halt>;

    /// Calls `each` with every enabled step, always in the same order.
    fn steps(
        &self,
        from: &Self::State,
        scratch: &mut Self::Scratch,
        each: OnStep<'_, Self::State, Self::Unit>,
    ) -> Expanded;

    /// Whether the atoms about the last step keep their values while a dead state repeats. If not, they become false.
    fn keeps_last(&self) -> bool {
        false
    }
}

/// A fair unit, numbered from 0 in the order in which a search meets them.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FairUnit {
    pub number: u32,
    pub strength: Strength,
}

/// A [`Labeled`] as a trait object.
pub(crate) trait AnyLabeled: Sync {
    fn any_initial(&self, each: &mut dyn FnMut(&[u64]));
    fn any_hints(&self) -> Hints;
    fn any_features(&self, words: &[u64], features: &mut Vec<Feature>);
    fn stepper(&self) -> Box<dyn Stepper + Send + '_>;
}

/// The functions of a [`Labeled`] for one thread.
pub(crate) trait Stepper {
    fn state_atoms(&mut self, state: &[u64], letter: &mut [u64]) -> Result<(), Halt>;
    fn steps(&mut self, from: &[u64], each: OnStep<'_, [u64], FairUnit>) -> Expanded;
}

impl<T: Labeled> AnyLabeled for T {
    fn any_initial(&self, each: &mut dyn FnMut(&[u64])) {
        let mut states = self.initial();
        for state in states.drain(..) {
            each(state.words());
        }
        // Once a large block is freed, glibc keeps blocks of that size on the heap, which growing tables fragment.
        states.shrink_to(1);
    }

    fn any_features(&self, words: &[u64], features: &mut Vec<Feature>) {
        self.features(words, features);
    }

    fn any_hints(&self) -> Hints {
        self.hints()
    }

    fn stepper(&self) -> Box<dyn Stepper + Send + '_> {
        let (scratch, numbers) = Default::default();
        Box::new(Typed { system: self, scratch, numbers, units: Vec::new() })
    }
}

struct Typed<'a, T: Labeled> {
    system: &'a T,
    scratch: T::Scratch,
    numbers: IndexSet<T::Unit, FxBuildHasher>,
    units: Vec<FairUnit>,
}

impl<T: Labeled> Stepper for Typed<'_, T> {
    fn state_atoms(&mut self, state: &[u64], letter: &mut [u64]) -> Result<(), Halt> {
        self.system.state_atoms(&T::State::from_words(state), &mut self.scratch, letter)
    }

    fn steps(&mut self, from: &[u64], each: OnStep<'_, [u64], FairUnit>) -> Expanded {
        let Typed { system, scratch, numbers, units } = self;
        system.steps(&T::State::from_words(from), scratch, &mut |step| {
            units.clear();
            for unit in step.units {
                let strength = system.strength(unit);
                if strength != Strength::Unfair {
                    let number =
                        numbers.get_index_of(unit).unwrap_or_else(|| numbers.insert_full(unit.clone()).0);
                    units.push(FairUnit { number: number as u32, strength });
                }
            }
            each(Step {
                action: step.action,
                target: step.target.map(State::words),
                atoms: step.atoms,
                units,
            });
        })
    }
}
