//! A compiled system with its initial states, and its state space as a [`TransitionSystem`].
//!
//! An action is the position of a step among the steps of its state. Their order is that of the reference semantics
//! (`paramcheck_rcheck_model::semantics::step`). A state with a runtime error has no steps.

use std::ops::ControlFlow;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::result::Run;
use paramcheck_explicit::system::{Action, Expanded, Halt, Hints, Packed, State as _, TransitionSystem};
use paramcheck_rcheck_model::model::System;
use paramcheck_rcheck_model::semantics::initial::{NoStart, initial_states};
use paramcheck_rcheck_model::semantics::step::{Executed, State};

use crate::machine::{CommandId, Machine, Unit, number};
use crate::successors::{Scratch, Steps, successors};
use crate::symmetry::Classes;

/// The number of fields of initial states that are processed between two checks of the limits.
const FIELDS_PER_CHECK: usize = 1 << 15;

/// A run in the terms of the reference semantics: states, each with the commands that are executed in it.
pub type Trace = paramcheck_temporal::system::Run<State, Vec<Executed>>;

/// A compiled system.
#[derive(Debug)]
pub struct Engine<'a> {
    pub(crate) system: &'a System,
    pub(crate) machine: Machine,
    /// The classes of interchangeable instances.
    pub(crate) alike: Classes,
    /// The trivial quotient, without symmetry reduction.
    whole: Quotient,
}

/// The instances that a search keeps sorted, and the initial states that are sorted in this way.
#[derive(Debug, Default)]
pub(crate) struct Quotient {
    classes: Classes,
    /// The words of all initial states.
    initial: Vec<u64>,
}

impl<'a> Engine<'a> {
    /// Compiles a system, and lists its initial states in at most `memory` bytes.
    ///
    /// # Errors
    /// The initial states cannot be computed, or a limit was reached.
    pub fn new(system: &'a System, memory: Option<usize>, budget: &Budget) -> Result<Engine<'a>, NoStart> {
        let machine = Machine::new(system);
        let states = initial_states(system, budget)?;
        let bytes = states.len().saturating_mul(machine.layout.words() * size_of::<u64>());
        if memory.is_some_and(|memory| bytes > memory) {
            return Err(NoStart::Stopped(Stop::Memory));
        }
        let alike = Classes::new(system, &machine, &states);
        let mut engine = Engine { system, machine, alike, whole: Quotient::default() };
        for (count, state) in (1..).zip(states.iter()) {
            engine.pace(count, budget).map_err(NoStart::Stopped)?;
            let packed =
                engine.pack(&state).unwrap_or_else(|| unreachable!("initial values are within bounds"));
            engine.whole.initial.extend_from_slice(packed.words());
        }
        Ok(engine)
    }

    /// Checks the budget if that is due after `count` initial states.
    fn pace(&self, count: usize, budget: &Budget) -> Result<(), Stop> {
        let period = FIELDS_PER_CHECK.div_ceil(self.machine.layout.field_count().max(1));
        if count.is_multiple_of(period) { budget.check() } else { Ok(()) }
    }

    /// The initial states, without repetitions.
    pub fn initial(&self) -> impl ExactSizeIterator<Item = Packed> {
        self.whole.initial.chunks_exact(self.machine.layout.words()).map(Packed::from_words)
    }

    /// Whether some step may cause a runtime error, as far as the bounds of expressions show.
    pub fn may_fail(&self) -> bool {
        self.machine.may_fail
    }

    /// Whether an overflow of 64 bits is possible, and no other runtime error is.
    pub fn may_only_overflow(&self) -> bool {
        self.machine.may_fail && !self.machine.may_fail_otherwise
    }

    /// The state space. `budget` is checked only in states with very many steps.
    pub fn space<'e>(&'e self, budget: &'e Budget) -> Space<'e> {
        Space { engine: self, quotient: &self.whole, budget }
    }

    /// The quotient that keeps these instances sorted. They must have the same initial values.
    pub(crate) fn quotient(&self, classes: Classes, budget: &Budget) -> Result<Quotient, Stop> {
        let mut initial = Vec::new();
        let mut keys = Vec::new();
        for (count, state) in (1..).zip(self.initial()) {
            self.pace(count, budget)?;
            let mut sorted = state.clone();
            classes.sort(&self.machine, sorted.words_mut(), &mut keys);
            // The representative of an initial state is initial too.
            if sorted == state {
                initial.extend_from_slice(state.words());
            }
        }
        Ok(Quotient { classes, initial })
    }

    /// Packs a state of the reference semantics; `None` if a value does not fit into its field.
    pub fn pack(&self, state: &State) -> Option<Packed> {
        let mut values = Vec::with_capacity(self.machine.layout.field_count());
        for (location, locals) in state.locations.iter().zip(&state.locals) {
            values.push(number(*location));
            values.extend_from_slice(locals);
        }
        self.machine.layout.pack_values(&values)
    }

    /// Converts a packed state to a state of the reference semantics.
    pub fn unpack(&self, words: &[u64]) -> State {
        let Machine { layout, units, .. } = &self.machine;
        let value = |field| layout.value(words, field);
        let locals = |unit: &Unit| (0..unit.locals).map(|local| value(unit.local(Idx::new(local)))).collect();
        State {
            locations: units.iter().map(|unit| value(unit.base) as usize).collect(),
            locals: units.iter().map(locals).collect(),
        }
    }
}

/// The state space of a system, or a quotient of it.
#[derive(Clone, Copy, Debug)]
pub struct Space<'e> {
    pub(crate) engine: &'e Engine<'e>,
    pub(crate) quotient: &'e Quotient,
    pub(crate) budget: &'e Budget,
}

impl Space<'_> {
    /// The steps of a state.
    pub(crate) fn steps<'s>(&self, from: &Packed, scratch: &'s mut Scratch) -> Result<&'s mut Steps, Halt> {
        successors(&self.engine.machine, self.classes(), from.words(), scratch, self.budget)
    }

    /// The instances that are kept sorted.
    pub(crate) fn classes(&self) -> &Classes {
        &self.quotient.classes
    }

    /// Recomputes the steps of a run to find the commands that they execute.
    ///
    /// # Errors
    /// The steps of one of its states cannot be computed.
    pub fn trace(&self, run: &Run) -> Result<Trace, Halt> {
        let executed = |command: &CommandId| self.engine.machine.locate(*command);
        let mut positions = Vec::new();
        let mut scratch = Scratch::default();
        for (state, action) in &run.positions {
            let commands = match action {
                Some(action) => {
                    Some(self.steps(state, &mut scratch)?.commands(*action).iter().map(executed).collect())
                }
                None => None,
            };
            positions.push((self.engine.unpack(state.words()), commands));
        }
        Ok(Trace { positions, end: run.end })
    }
}

impl TransitionSystem for Space<'_> {
    type State = Packed;
    type Scratch = Scratch;

    fn initial(&self) -> Vec<Packed> {
        self.quotient.initial.chunks_exact(self.hints().words).map(Packed::from_words).collect()
    }

    /// Yields every step, but counts steps with the same target once: a transition is a pair of states.
    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        self.steps(from, scratch).map_or_else(Expanded::halted, |steps| {
            let _ =
                steps.actions().try_for_each(|action| each(action, Packed::from_words(steps.target(action))));
            Expanded::complete(steps.distinct_targets())
        })
    }

    fn hints(&self) -> Hints {
        let Machine { layout, units, .. } = &self.engine.machine;
        // Each instance may send, and each message is offered to all instances.
        Hints { words: layout.words(), spare_bits: layout.spare_bits(), weight: (units.len() + 2).pow(2) }
    }
}
