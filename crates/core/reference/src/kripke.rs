//! Kripke structures: stored graphs with letters on states and steps, and with units of fairness.

use itertools::Itertools;
use paramcheck_temporal::letter::Letter;
use paramcheck_temporal::system::Fairness;

use crate::alphabet::Alphabet;
use crate::fair::Mark;
use crate::graph::Numbering;

/// A step of a [`Kripke`] structure.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The number of the next state.
    pub target: usize,
    /// The atoms about this step that hold, and those about the last step that hold after it.
    pub letter: Letter,
    /// The units that take part, such as agents. A unit is enabled in a state if it takes part in one of its steps.
    pub units: Vec<usize>,
}

/// The extent to which a state is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Extent {
    /// All steps are given. If there is none, the state repeats forever.
    Complete,
    /// Other steps cause runtime errors. They enable no unit, and the state does not repeat.
    Partial,
    /// Nothing is known, not even the letter. No counterexample visits the state.
    Unexplored,
}

/// A graph on which formulas are checked. States are numbered in the order in which they are added.
#[derive(Clone, Debug)]
pub struct Kripke {
    pub(crate) alphabet: Alphabet,
    pub(crate) initial: usize,
    pub(crate) strengths: Vec<Fairness>,
    pub(crate) states: Vec<State>,
    /// The distinct letters and units of steps.
    labels: Numbering<Label>,
}

/// The part of a [`Step`] that many steps share.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Label {
    letter: Letter,
    units: Vec<usize>,
}

/// A stored step, by the numbers of its label and its target.
#[derive(Clone, Copy, Debug)]
struct Transition {
    label: usize,
    target: usize,
}

#[derive(Clone, Debug)]
pub(crate) struct State {
    pub(crate) letter: Letter,
    pub(crate) extent: Extent,

    steps: Vec<Transition>,
    enabled: Vec<usize>,
}

impl Kripke {
    /// A structure without states. The first `initial` states will be initial. `strengths` has the fairness
    /// assumption for each unit.
    pub fn new(alphabet: Alphabet, initial: usize, strengths: Vec<Fairness>) -> Self {
        Kripke { alphabet, initial, strengths, states: Vec::new(), labels: Numbering::default() }
    }

    /// Adds the next state. All targets must have been added before a formula is checked.
    pub fn add_state(&mut self, letter: Letter, steps: impl IntoIterator<Item = Step>, extent: Extent) {
        let intern = |Step { target, letter, units }| Transition {
            label: self.labels.insert_full(Label { letter, units }).0,
            target,
        };
        let steps: Vec<Transition> = steps.into_iter().map(intern).collect();
        let units = steps.iter().flat_map(|step| &self.labels[step.label].units).copied();
        let enabled = units.filter(|unit| self.strengths[*unit] != Fairness::None).sorted().dedup().collect();
        self.states.push(State { letter, extent, steps, enabled });
    }

    pub(crate) fn is_deadlock(&self, state: usize) -> bool {
        self.states[state].steps.is_empty() && self.states[state].extent == Extent::Complete
    }

    /// The ways in which a run continues from a state: by the step with an index, or by repeating the state.
    pub(crate) fn continuations(&self, state: usize) -> impl Iterator<Item = Option<usize>> {
        (0..self.states[state].steps.len()).map(Some).chain(self.is_deadlock(state).then_some(None))
    }

    /// The letter of a continuation, if it is a step, and its target.
    pub(crate) fn take(&self, state: usize, step: Option<usize>) -> (Option<&[u64]>, usize) {
        let Some(step) = step else { return (None, state) };
        let Transition { label, target } = self.states[state].steps[step];
        (Some(self.labels[label].letter.as_slice()), target)
    }

    /// The role of a continuation in the fairness condition of a unit.
    pub(crate) fn mark(&self, state: usize, step: Option<usize>, unit: usize) -> Mark {
        let State { steps, enabled, .. } = &self.states[state];
        if enabled.binary_search(&unit).is_err() {
            return if self.strengths[unit] == Fairness::Weak { Mark::Response } else { Mark::Neutral };
        }
        let acts = step.is_some_and(|step| self.labels[steps[step].label].units.contains(&unit));
        if acts { Mark::Response } else { Mark::Request }
    }
}
