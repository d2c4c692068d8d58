//! Evaluates LTL formulas in a state and on a run, directly by their definition.

use paramcheck_reference::alphabet::{Alphabet, letter};
use paramcheck_temporal::letter::Letter;
use paramcheck_temporal::system::{End, Kind, Run};

use super::evaluate::{Choices, Evaluator, Halt};
use super::run::Ending;
use super::step::{Rules, State};
use crate::model::{System, Temporal};

impl Temporal {
    /// Returns the set of atoms that are true in `state`.
    ///
    /// # Errors
    /// Evaluating an atom fails.
    pub fn letter(&self, system: &System, state: &State, rules: &Rules) -> Result<Letter, Halt> {
        let mut values = Vec::new();
        for (condition, bound) in self.atoms() {
            let mut evaluator = Evaluator::new(system, &state.store.cells, rules.width);
            evaluator.bound = bound.to_vec();
            values.push(evaluator.is_true(condition, &mut Choices::default())?);
        }
        Ok(letter(values.into_iter()))
    }

    /// Returns the formula's alphabet, in which every atom is a state predicate.
    pub(super) fn alphabet(&self) -> Alphabet {
        Alphabet::new(&vec![Kind::State; self.atoms().count()])
    }

    /// Whether the run through `states` violates the formula. An open run must violate it for every
    /// continuation.
    pub(super) fn is_violated(
        &self,
        system: &System,
        states: &[State],
        ending: &Ending,
        rules: &Rules,
    ) -> Result<bool, Halt> {
        let alphabet = self.alphabet();
        let mut positions = Vec::new();
        for (at, state) in states.iter().enumerate() {
            positions.push((
                self.letter(system, state, rules)?,
                (at + 1 < states.len()).then(|| alphabet.empty()),
            ));
        }
        let end = match ending {
            Ending::Stuck => End::Stops,
            Ending::BackTo(step) => {
                // The last state repeats the first state of the cycle.
                positions.pop();
                End::Loop(*step)
            }
            Ending::Open | Ending::Fault(..) => End::Open,
        };
        Ok(alphabet.value(&self.formula, &Run { positions, end }) == Some(false))
    }
}
