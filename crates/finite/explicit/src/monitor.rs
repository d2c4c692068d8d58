//! Monitors: automata that read a run letter by letter, and accept the counterexamples to a property.

use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::letter::{Letter, holds};

use crate::automaton::Automaton;

/// A set of acceptance marks, as bits. The highest bit is reserved.
pub type Marks = u64;

/// A transition-based generalized Büchi automaton. It accepts an infinite run if it can read it with each of its
/// [`marks`](Monitor::marks) on infinitely many transitions.
pub trait Monitor: Sync {
    /// The number of its states.
    fn states(&self) -> u32;

    /// Its initial states.
    fn initial(&self) -> &[u32] {
        &[0]
    }

    /// All its marks.
    fn marks(&self) -> Marks {
        0
    }

    /// Calls `each` with the target and the marks of every transition from `at` that reads `letter`. If there is
    /// none, the product ends there.
    fn read(&self, at: u32, letter: &[u64], each: &mut dyn FnMut(u32, Marks));

    /// Whether a run that has come to `at` is a counterexample, whatever follows. `letter` is about to be read; its
    /// atoms about the next step are not known yet. Only [`bad_prefix`](crate::safety::bad_prefix) asks this.
    fn is_violated(&self, _at: u32, _letter: &[u64]) -> bool {
        false
    }

    /// Whether it is a history variable: it is deterministic, reads only atoms about states, and reading a letter
    /// twice is like reading it once. [`bad_prefix`](crate::safety::bad_prefix) then reads the letter of a state on
    /// arrival, which merges pairs, and counts the pairs as states.
    fn is_history(&self) -> bool {
        false
    }
}

/// The monitor that accepts the runs in which an atom never holds: the counterexamples to `F atom`. Without an atom,
/// it accepts every run.
#[derive(Clone, Copy, Debug)]
pub struct Avoids(pub Option<Atom>);

impl Monitor for Avoids {
    fn states(&self) -> u32 {
        1
    }

    fn read(&self, at: u32, letter: &[u64], each: &mut dyn FnMut(u32, Marks)) {
        if !self.0.is_some_and(|atom| holds(letter, atom)) {
            each(at, 0);
        }
    }
}

/// The automaton of a negated formula as a monitor.
pub(crate) struct Buchi<'a> {
    automaton: &'a Automaton,
    /// For each state, whether every run is accepted from there.
    accepts_all: Vec<bool>,
    step_atoms: Letter,
}

impl<'a> Buchi<'a> {
    pub(crate) fn new(automaton: &'a Automaton, step_atoms: Letter) -> Self {
        let accepts_all =
            (0..automaton.states.len() as u32).map(|state| automaton.reads_all(state)).collect();
        Buchi { automaton, accepts_all, step_atoms }
    }
}

impl Monitor for Buchi<'_> {
    fn states(&self) -> u32 {
        self.automaton.states.len() as u32
    }

    fn initial(&self) -> &[u32] {
        &self.automaton.initial
    }

    fn marks(&self) -> Marks {
        self.automaton.marks
    }

    fn read(&self, at: u32, letter: &[u64], each: &mut dyn FnMut(u32, Marks)) {
        for transition in
            self.automaton.states[at as usize].iter().filter(|transition| transition.cube.has(letter))
        {
            each(transition.target, transition.marks);
        }
    }

    fn is_violated(&self, at: u32, letter: &[u64]) -> bool {
        self.automaton.states[at as usize].iter().any(|transition| {
            self.accepts_all[transition.target as usize]
                && transition.cube.has_without(letter, &self.step_atoms)
        })
    }
}
