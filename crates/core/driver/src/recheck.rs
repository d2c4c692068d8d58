//! Decides properties on the reference semantics of any language, to recheck the proofs of the engines.
//!
//! An [`Observable`] semantics has atoms and units of fairness. Its [`Space`] is stored, and handed to the textbook
//! algorithms of `paramcheck_reference`. [`Recheck`] does so within a limit on work, and [`lts`] exports the states.

mod export;
mod space;

pub use export::lts;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{Bug, Halt, PropertyId, Semantics};
use paramcheck_reference::Incomplete;
use paramcheck_reference::alphabet::Alphabet;
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::letter::Letter;
use paramcheck_temporal::system::Fairness;
pub use space::{Decision, Space};

/// The maximum work of storing the states, and of deciding one property on them, in checks of the budget. It takes
/// about a tenth of a second.
const MAX_WORK: u64 = 1 << 13;
/// The number of states that the work of a recheck can cover at most. A larger proof need not be tried.
pub const MAX_STATES: usize = MAX_WORK as usize;

/// A semantics whose properties can be decided from its states and steps.
///
/// Methods return [`Halt::Fault`] for a runtime error, and [`Stop::Work`] rather than an incomplete list.
pub trait Observable: Semantics {
    /// Returns all initial states. It may fail if there are more than `max`.
    fn initial_states(&mut self, max: usize, budget: &Budget) -> Result<Vec<Self::State>, Halt>;

    /// Returns all enabled steps, in any order. It may fail if there are more than `max`.
    fn all_steps(&mut self, state: &Self::State, _max: usize) -> Result<Vec<Self::Step>, Halt> {
        Ok(self.enabled(state, 0..u64::MAX)?.steps)
    }

    /// Returns the fairness assumption for each unit, such as an agent.
    fn fairness(&self) -> Vec<Fairness> {
        Vec::new()
    }

    /// Returns the units that take part in a step, in ascending order.
    fn units(&self, _step: &Self::Step) -> Vec<usize> {
        Vec::new()
    }

    /// Returns the meaning of a property, in terms of the atoms of [`Observable::letters`].
    fn claim(&self, property: PropertyId) -> Claim;

    /// Evaluates the atoms of a property in a state, and on all its `steps` that cause no runtime error.
    fn letters(
        &mut self,
        property: PropertyId,
        state: &Self::State,
        steps: &[&Self::Step],
    ) -> Result<Letters, Halt>;

    /// Estimates the number of values that are computed for one step.
    fn step_weight(&self) -> usize {
        self.header().variables.len()
    }

    /// Estimates the number of values that are computed for the atoms of a property in one state.
    fn property_weight(&self, _property: PropertyId) -> usize {
        1
    }

    /// Returns the label of a step in an [`lts`].
    fn step_label(&self, from: &Self::State, step: &Self::Step) -> String {
        self.event(from, step).label
    }

    /// Returns the label of the transition of an [`lts`] that chooses one of several initial states.
    fn initial_label(&self, _state: &Self::State) -> String {
        "begin".to_owned()
    }
}

/// The meaning of a property.
#[derive(Clone, Debug)]
pub enum Claim {
    /// No step causes a runtime error.
    NoFault,
    /// Every state without steps has terminated.
    NoDeadlock,
    /// The first atom holds in every state.
    Invariant,
    /// Every fair run satisfies a formula over this alphabet.
    Ltl(Formula<Atom>, Alphabet),
    /// A state in which the first atom holds remains reachable.
    Recoverable {
        /// Whether this is also required after the atom has held.
        is_always: bool,
    },
}

/// The atoms that hold in a state and on its steps.
#[derive(Clone, Debug)]
pub struct Letters {
    /// The letter of the state.
    pub state: Letter,
    /// The letter of each step. It may be empty if no atom is about steps.
    pub steps: Vec<Letter>,
}

/// The rechecks of the proofs about one system.
pub struct Recheck<S: Observable> {
    semantics: S,
    space: Option<Space<S>>,
}

impl<S: Observable> Recheck<S> {
    /// Prepares the rechecks. The first one explores the states.
    pub fn new(semantics: S) -> Self {
        Recheck { semantics, space: None }
    }

    /// Rechecks the proof of a property. Returns whether that was possible within the limit on work.
    ///
    /// # Errors
    /// The reference semantics contradicts the proof.
    pub fn holds(&mut self, property: PropertyId, budget: &Budget) -> Result<bool, Bug> {
        let Recheck { semantics, space } = self;
        let space =
            space.get_or_insert_with(|| Space::explore(semantics, MAX_STATES, &budget.with_work(MAX_WORK)));

        // The other searches stop where the property is settled, so they do not rule out a later runtime error.
        let covers_all_states = matches!(
            semantics.claim(property),
            Claim::NoDeadlock | Claim::Invariant | Claim::Recoverable { is_always: true }
        );
        let problem = match space.decide(semantics, property, &budget.with_work(MAX_WORK)) {
            Ok(Decision::Holds) => return Ok(true),
            Ok(Decision::Violated(_)) => "has a counterexample",
            Ok(Decision::Fault) if covers_all_states => "reaches a runtime error",
            Ok(Decision::Fault) | Err(_) => return Ok(false),
        };
        Err(Bug::new(format!("the proof is rejected: the reference semantics {problem}")))
    }
}

/// The reason why a search ends when the semantics cannot continue.
fn incomplete(halt: Halt) -> Incomplete {
    match halt {
        Halt::Stopped(stop) => stop.into(),
        Halt::Fault(_) | Halt::Rejected(_) => Stop::Work.into(),
        Halt::Bug(bug) => unreachable!("the reference semantics has failed: {bug}"),
    }
}
