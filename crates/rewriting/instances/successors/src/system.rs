//! An instance as a transition system: the interpreter of its commands, with the way back to the reference semantics.

pub mod symmetry;

use std::ops::Deref;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::interpreter::{Interpreter, NoStart};
use paramcheck_explicit::pack::FieldId;
use paramcheck_explicit::system::{Packed, State as _};
use paramcheck_program::expression::VariableId;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, State};
use paramcheck_rewriting_protocol::model::NONE;
use paramcheck_rewriting_protocol::semantics::UNIT;
use paramcheck_rewriting_protocol::temporal::Label;

use crate::ground;

const _: () = assert!(NONE == paramcheck_program::command::NONE);

/// The reason why an instance has no transition system.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NoSystem {
    /// The instance is too large, or the budget is exhausted.
    NotBuilt(NotBuilt),
    /// There are more initial states than the limit allows.
    StateLimit,
    /// An `init` condition has a fault.
    InitialFault,
}

impl From<NotBuilt> for NoSystem {
    fn from(reason: NotBuilt) -> Self {
        NoSystem::NotBuilt(reason)
    }
}

impl From<NoStart> for NoSystem {
    fn from(reason: NoStart) -> Self {
        match reason {
            NoStart::StateLimit => NoSystem::StateLimit,
            NoStart::TooManyTries => NotBuilt::TooLarge("combinations of initial values").into(),
            NoStart::Fault => NoSystem::InitialFault,
            NoStart::Stopped(stop) => NotBuilt::Stopped(stop).into(),
        }
    }
}

/// The transition system of an instance.
pub struct ProtocolSystem {
    /// The interpreter. Its slots are those of the instance.
    pub interpreter: Interpreter,
    /// The label of each command.
    pub commands: Vec<Label>,
}

impl Deref for ProtocolSystem {
    type Target = Interpreter;

    fn deref(&self) -> &Interpreter {
        &self.interpreter
    }
}

impl ProtocolSystem {
    /// Grounds `instance`, and enumerates its initial states, of which there may be at most `max_states`.
    ///
    /// # Errors
    /// See [`NoSystem`].
    pub fn new(instance: &Instance<'_>, max_states: usize, budget: &Budget) -> Result<Self, NoSystem> {
        let mut system = ProtocolSystem::without_initial_states(instance, budget)?;
        system.interpreter.initial =
            system.initial_states(&ground::initial(instance, budget)?, max_states)?;
        Ok(system)
    }

    /// Grounds `instance` for a caller that brings its own initial states.
    ///
    /// # Errors
    /// The instance is too large, or the budget is exhausted.
    pub fn without_initial_states(instance: &Instance<'_>, budget: &Budget) -> Result<Self, NotBuilt> {
        let (program, mut commands) = ground::commands(instance, budget)?;
        let interpreter = Interpreter::without_impossible(program, &mut commands, budget)?;
        Ok(ProtocolSystem { interpreter, commands })
    }

    /// Returns the commands that have been enabled in some state that was expanded.
    pub fn enabled_so_far(&self) -> impl Iterator<Item = &Label> {
        let positions = (0..self.commands.len()).filter(|command| self.was_enabled(*command));
        positions.map(|command| &self.commands[command])
    }

    /// Returns one of the initial states, if there is any.
    pub fn first_initial_state(&self) -> Option<State> {
        self.initial.first().map(|state| self.unpack(state))
    }

    /// Packs a state that is canonical in the sense of the reference semantics. Returns `None` if a value does not fit.
    pub fn pack(&self, state: &State) -> Option<Packed> {
        self.layout.pack_values(state.as_slice())
    }

    /// Returns a state of the reference semantics whose canonical form is `state`.
    pub fn unpack(&self, state: &Packed) -> State {
        let value = |slot: VariableId| match self.layout.value(state.words(), FieldId::new(slot.index())) {
            rank if self.program.slots[slot].sort().is_some() && rank != NONE => (rank + 1) * UNIT,
            value => value,
        };
        self.program.slots.indices().map(value).collect()
    }
}
