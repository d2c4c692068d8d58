//! Transition-based generalized Büchi automata.
//!
//! An automaton reads a run letter by letter. It accepts the run if it can read it so that each acceptance
//! *mark* occurs on infinitely many of the transitions taken. The guard of a transition is a [`Cube`].
//!
//! [`Automaton::new`] translates a formula in negation normal form into a very weak alternating automaton
//! ([`alternating`]), converts that into a generalized Büchi automaton ([`tableau`]), and reduces the result
//! without changing its language ([`reduce`], [`simulation`]).

mod alternating;
pub mod cube;
pub mod normal;
mod reduce;
mod simulation;
mod tableau;
#[cfg(test)]
mod tests;

use paramcheck_base::limits::{Budget, Stop};

use crate::automaton::cube::Cube;
use crate::automaton::normal::{Arena, NormalId};

/// The maximum number of marks. Marks are bits of a word, and the search reserves one bit.
pub(crate) const MAX_MARKS: usize = 63;
/// The maximum number of states.
pub(crate) const MAX_STATES: usize = 1 << 16;
/// The maximum number of moves of a formula, or of a state before reduction. The work is quadratic in this
/// number.
pub(crate) const MAX_MOVES: usize = 1 << 13;
/// The maximum number of transitions.
pub(crate) const MAX_TRANSITIONS: usize = 1 << 20;

/// A transition.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Transition {
    /// The target state.
    pub target: u32,
    /// Its marks.
    pub marks: u64,
    /// The guard on the letter.
    pub cube: Cube,
}

/// An automaton.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Automaton {
    /// The initial states, ascending.
    pub initial: Vec<u32>,
    /// The transitions of each state, ascending.
    pub states: Vec<Vec<Transition>>,
    /// The set of all marks.
    pub marks: u64,
}

/// The reason why a translation failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rejected {
    /// It would have too many marks, states or transitions.
    TooLarge,
    /// The budget is exhausted.
    Stopped(Stop),
}

impl From<Stop> for Rejected {
    fn from(stop: Stop) -> Self {
        Rejected::Stopped(stop)
    }
}

impl Automaton {
    /// An automaton for the runs that satisfy a formula.
    ///
    /// # Errors
    /// It would be too large, or the budget is used up.
    pub fn new(arena: &Arena, formula: NormalId, budget: &Budget) -> Result<Automaton, Rejected> {
        let mut automaton = tableau::build(arena, formula, budget)?;
        automaton.merge_equal();
        automaton.trim();
        automaton.reduce_by_simulation(budget)?;
        automaton.trim();
        Ok(automaton)
    }

    /// Whether `state` has an unguarded self-loop with all marks, and therefore accepts every run.
    pub fn reads_all(&self, state: u32) -> bool {
        self.states[state as usize].iter().any(|transition| {
            transition.target == state && transition.marks == self.marks && transition.cube.is_all()
        })
    }
}
