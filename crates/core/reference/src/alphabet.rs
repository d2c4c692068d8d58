//! The atoms of a formula, and the letters that they form along a run.
//!
//! The letter at a position has three sources: the state, the step that is taken in it, and the previous step. A run
//! that has ended repeats its last state forever, without steps.

use paramcheck_temporal::evaluate::{Prefix, Word};
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::letter::{Letter, set, words};
use paramcheck_temporal::system::{End, Kind, Run};

/// Returns the letter in which atom `i` holds if the `i`th value is true.
pub fn letter(values: impl ExactSizeIterator<Item = bool>) -> Letter {
    let mut letter = vec![0; words(values.len())];
    for (atom, _) in (0..).zip(values).filter(|(_, holds)| *holds) {
        set(&mut letter, Atom(atom));
    }
    letter
}

/// The kinds of the atoms of a formula.
#[derive(Clone, Debug)]
pub struct Alphabet {
    state_atoms: Letter,
    pub(crate) step_atoms: Letter,
    last_atoms: Letter,
    keeps_last: bool,
}

impl Alphabet {
    /// An alphabet whose atoms of the kind [`Kind::Last`] become false when the last state of a run repeats.
    pub fn new(kinds: &[Kind]) -> Self {
        let [state_atoms, step_atoms, last_atoms] = [Kind::State, Kind::Step, Kind::Last]
            .map(|kind| letter(kinds.iter().map(|candidate| *candidate == kind)));
        Alphabet { state_atoms, step_atoms, last_atoms, keeps_last: false }
    }

    /// Makes the atoms of the kind [`Kind::Last`] keep their values when a run has ended.
    #[must_use]
    pub fn keeping_last(self) -> Self {
        Alphabet { keeps_last: true, ..self }
    }

    /// The letter in which no atom holds.
    pub fn empty(&self) -> Letter {
        vec![0; self.state_atoms.len()]
    }

    /// The letter at a position, from those of its state, its step and the previous step.
    pub(crate) fn at(&self, state: &[u64], step: Option<&[u64]>, last: &[u64]) -> Letter {
        let word = |at: usize| {
            let of_step = step.map_or(0, |step| step[at] & self.step_atoms[at]);
            state[at] & self.state_atoms[at] | of_step | last[at]
        };
        (0..last.len()).map(word).collect()
    }

    /// The atoms of the kind [`Kind::Last`] that hold after a position at which `last` held.
    pub(crate) fn after(&self, step: Option<&[u64]>, last: &[u64]) -> Letter {
        match step {
            Some(step) => step.iter().zip(&self.last_atoms).map(|(word, mask)| word & mask).collect(),
            None if self.keeps_last => last.to_vec(),
            None => self.empty(),
        }
    }

    /// Evaluates a formula directly, without an automaton, on a run given by the letters of its states and
    /// steps. An open run is evaluated in three-valued logic, and is the only case in which the result can be
    /// `None`.
    pub fn value(&self, formula: &Formula<Atom>, run: &Run<Letter, Letter>) -> Option<bool> {
        let back = run.positions.len();
        // The cycle is unrolled once, so that the previous steps repeat too.
        let cycle = match run.end {
            End::Loop(from) => &run.positions[from..],
            End::Stops => &run.positions[back - 1..],
            End::Open => &[],
        };
        let mut letters = Vec::new();
        let mut is_step = Vec::new();
        let mut last = self.empty();
        for (state, step) in run.positions.iter().chain(cycle) {
            letters.push(self.at(state, step.as_deref(), &last));
            is_step.push(step.is_some());
            last = self.after(step.as_deref(), &last);
        }
        match run.end {
            End::Open => Prefix { letters, step_atoms: self.step_atoms.clone() }.value(formula),
            End::Loop(_) | End::Stops => Some(Word { letters, back, is_step }.satisfies(formula)),
        }
    }
}
