//! Temporal formulas on the states and runs of the rules.
//!
//! A run is judged by the definition of formulas, without an automaton. All states are searched by the crate
//! *temporal*, as packed states are; but states, steps and the values of atoms are those of the rules.

use paramcheck_temporal::check::{self, Options, check};
use paramcheck_temporal::evaluate::{Prefix, Word};
use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::letter::{Letter, set, words};
use paramcheck_temporal::system::{self, Kind};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::check::Answer;
use super::evaluate::{Choices, Evaluator, Halt};
use super::explore::Space;
use super::run::Ending;
use super::step::{Fairness, Rules, State};
use crate::model::{System, Temporal};

/// The most pairs of a state and a state of the formula's automaton.
const MAX_PAIRS: usize = 200_000;
/// The most work for the automaton and the search, in looks at the budget.
const MAX_WORK: u64 = 1 << 12;

impl From<Fairness> for system::Fairness {
    fn from(fairness: Fairness) -> Self {
        match fairness {
            Fairness::None => Self::None,
            Fairness::Weak => Self::Weak,
            Fairness::Strong => Self::Strong,
        }
    }
}

impl Temporal {
    /// The atoms that are true in a state.
    ///
    /// # Errors
    /// One has no value.
    pub fn letter(&self, system: &System, state: &State, rules: &Rules) -> Result<Letter, Halt> {
        let mut letter = vec![0; words(self.atoms().count())];
        for (atom, (condition, bound)) in (0..).zip(self.atoms()) {
            let mut evaluator = Evaluator::new(system, &state.store.cells, rules.width);
            evaluator.bound = bound.to_vec();
            if evaluator.is_true(condition, &mut Choices::default())? {
                set(&mut letter, Atom(atom));
            }
        }
        Ok(letter)
    }

    fn letters(&self, system: &System, states: &[State], rules: &Rules) -> Result<Vec<Letter>, Halt> {
        states.iter().map(|state| self.letter(system, state, rules)).collect()
    }

    /// Whether the run through these states violates the formula; one that goes on, however it does.
    pub(super) fn is_violated(
        &self,
        system: &System,
        states: &[State],
        ending: &Ending,
        rules: &Rules,
    ) -> Result<bool, Halt> {
        let mut letters = self.letters(system, states, rules)?;
        let back = match ending {
            Ending::Stuck => letters.len().saturating_sub(1),
            Ending::BackTo(step) => {
                // The last state is that one again.
                letters.pop();
                *step
            }
            Ending::Open | Ending::Fault(..) => {
                let step_atoms = vec![0; words(self.atoms().count())];
                return Ok(Prefix { letters, step_atoms }.value(&self.formula) == Some(false));
            }
        };
        let is_step = (0..letters.len()).map(|at| at < back || *ending != Ending::Stuck).collect();
        Ok(!Word { letters, back, is_step }.satisfies(&self.formula))
    }

    /// Whether all runs that count satisfy the formula, of those that stay in the language.
    pub(super) fn decide(&self, system: &System, space: &Space, rules: &Rules) -> Result<Answer, Halt> {
        let letters = self.letters(system, &space.states, rules)?;
        let kinds = vec![Kind::State; self.atoms().count()];
        let mut graph = Graph { space, letters, kinds, agents: system.agents.len() };
        let options = Options { fairness: rules.fairness.into(), max_states: MAX_PAIRS, memory: None };
        Ok(
            match check(&mut graph, &self.formula, &options, &Budget::unlimited().with_work(MAX_WORK)).answer
            {
                check::Answer::Holds | check::Answer::Fault(..) => Answer::Holds,
                check::Answer::Violated(run) => {
                    Answer::Violated(run.positions.last().map_or(0, |(state, _)| *state))
                }
                check::Answer::Unknown(_) => Answer::TooLarge,
            },
        )
    }
}

/// A space with the letters of its states. A step is the number of its agent.
struct Graph<'a> {
    space: &'a Space,
    letters: Vec<Letter>,
    kinds: Vec<Kind>,
    agents: usize,
}

impl system::System for Graph<'_> {
    type State = usize;
    type Step = usize;
    type Fault = ();

    fn atoms(&self) -> &[Kind] {
        &self.kinds
    }

    fn initial(&mut self) -> Vec<usize> {
        (0..self.space.initial).collect()
    }

    fn steps(&mut self, state: &usize, each: &mut dyn FnMut(usize, usize)) -> Result<(), ()> {
        self.space.transitions[*state].iter().for_each(|(label, to)| each(label.agent().index(), *to));
        if self.space.faulty.contains(state) { Err(()) } else { Ok(()) }
    }

    fn state_letter(&self, state: &usize, letter: &mut [u64]) {
        letter.copy_from_slice(&self.letters[*state]);
    }

    fn step_letter(&self, _: &usize, _: &usize, _: &usize, _: &mut [u64]) {}

    fn units(&self) -> usize {
        self.agents
    }

    fn actors(&self, _: &usize, agent: &usize, units: &mut [u64]) {
        units[agent / 64] |= 1 << (agent % 64);
    }
}
