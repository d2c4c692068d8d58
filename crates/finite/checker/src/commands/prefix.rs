//! Evaluates a claim on a finite run of commands, and finds the point at which it is violated.

use itertools::Itertools;
use paramcheck_explicit::interpreter::runs::{Buffers, Runs};
use paramcheck_explicit::interpreter::{Fired, Interpreter};
use paramcheck_explicit::result::Incomplete;
use paramcheck_explicit::system::Halt;
use paramcheck_interface::Unknown;
use paramcheck_program::goal::{Assumptions, Atom, Claim};
use paramcheck_reference::alphabet::Alphabet;
use paramcheck_temporal::formula::{Atom as AtomId, Formula};
use paramcheck_temporal::letter::Letter;
use paramcheck_temporal::system::{End, Run};

use crate::{incomplete, no_value};

/// The evaluator of one claim.
pub(super) struct Evaluator<'a> {
    system: &'a Interpreter,
    runs: Runs<'a>,
    alphabet: Alphabet,
    formula: Formula<AtomId>,
}

impl<'a> Evaluator<'a> {
    pub(super) fn new(system: &'a Interpreter, claim: &Claim, assumptions: &Assumptions) -> Self {
        let alphabet = Alphabet::new(&claim.atoms.iter().map(Atom::kind).collect_vec());
        Evaluator {
            system,
            runs: Runs::new(system, &claim.atoms, &Assumptions::default()),
            alphabet: if assumptions.keeps_last { alphabet.keeping_last() } else { alphabet },
            formula: claim.to_ltl(),
        }
    }

    /// Whether a run violates the claim, whatever follows it.
    pub(super) fn is_violated(&self, run: &Fired) -> Result<bool, Unknown> {
        Ok(self.refutes(&self.word(run)?))
    }

    /// Returns the shortest prefix of a finite run that violates the claim, if the run does.
    pub(super) fn bad_prefix(&self, run: &Fired) -> Result<Option<Fired>, Unknown> {
        let word = self.word(run)?;
        let lengths = (0..word.positions.len()).collect_vec();
        let steps = lengths.partition_point(|steps| !self.refutes(&prefix(&word, *steps)));
        if steps < lengths.len() {
            return Ok(Some(prefix(run, steps)));
        }
        Ok(self.refutes(&word).then(|| run.clone()))
    }

    fn refutes(&self, word: &Run<Letter, Letter>) -> bool {
        self.alphabet.value(&self.formula, word) == Some(false)
    }

    /// Returns the letters of a run. If an atom has no value, they end before it, and must suffice to decide the claim.
    fn word(&self, run: &Fired) -> Result<Run<Letter, Letter>, Unknown> {
        let mut buffers = Buffers::default();
        let mut pace = self.system.budget.pace();
        let mut positions = Vec::new();
        for (state, step) in &run.positions {
            pace()?;
            match self.runs.letters(state, step.as_ref(), &mut buffers) {
                Ok(letters) => positions.push(letters),
                Err(Halt::Fault(..)) => {
                    // The state still counts if the atom is about its step.
                    positions.extend(self.runs.letters(state, None, &mut buffers).ok());
                    return self.if_decisive(positions).ok_or_else(no_value);
                }
                Err(Halt::Stopped(stop)) => return Err(stop.into()),
                Err(Halt::TooManySteps | Halt::NoRoom) => return Err(incomplete(Incomplete::Steps, 0)),
            }
        }
        Ok(Run { positions, end: run.end })
    }

    /// Returns the word that ends in the last state of `positions`, if it decides the claim.
    fn if_decisive(&self, mut positions: Vec<(Letter, Option<Letter>)>) -> Option<Run<Letter, Letter>> {
        positions.last_mut()?.1 = None;
        let word = Run { positions, end: End::Open };
        self.alphabet.value(&self.formula, &word).map(|_| word)
    }
}

/// Returns the first `steps` steps of a run.
fn prefix<S: Clone, M: Clone>(run: &Run<S, M>, steps: usize) -> Run<S, M> {
    let mut positions = run.positions[..=steps].to_vec();
    positions[steps].1 = None;
    Run { positions, end: End::Open }
}
