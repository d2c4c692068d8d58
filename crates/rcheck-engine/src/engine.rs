//! All steps from a state, on packed states.
//!
//! The order is that of the reference (`paramcheck_rcheck::semantics::step`). States and moves have numbers.
//! What was found of a state is kept as long as there is room, so that all properties of a system share it.

use paramcheck_rcheck::model::System;
use paramcheck_rcheck::semantics::initial::initial_states;
use paramcheck_rcheck::semantics::step::{Executed, State};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

use super::Unfit;
use super::machine::{Machine, Unit, number};
use super::pool::Pool;
use super::symmetry::Classes;

use super::successors::{Maker, Scratch};

/// Why the steps from a state are not known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The state shows an error of the model.
    Fault,
    /// A message can be received in too many ways.
    TooMany,
    /// There are too many states to be numbered.
    Full,
    /// The engine's budget is exhausted.
    Stopped(Stop),
}

/// A step: the number of its move, and of the state that it leads to.
pub type Step = (u32, u32);

/// What is known of a state.
#[derive(Clone, Copy, Debug)]
enum Known {
    Nothing,
    /// Where its steps are kept, and how many they are.
    Steps(usize, u32),
    Halts(Halt),
}

/// A system whose steps are made as they are needed.
#[derive(Debug)]
pub struct Engine<'a> {
    pub(super) system: &'a System,
    pub(super) machine: Machine,
    /// The instances that are kept sorted: none, unless this is a quotient.
    pub(super) classes: Classes,
    /// The instances that could be kept sorted.
    pub(super) alike: Classes,
    pub(super) states: Pool,
    /// Per move the commands that are executed: of the producer first.
    moves: Pool,
    initial: Vec<u32>,
    known: Vec<Known>,
    kept: Vec<Step>,
    /// The most bytes that kept steps may take.
    room: usize,
    /// Steps that were not kept.
    made: Vec<Step>,
    scratch: Scratch,
    /// Checked in states with very many steps; callers check between states.
    budget: Budget,
    stop: Option<Stop>,
}

/// The most bytes of kept steps, if there is no limit on memory.
const MAX_KEPT: usize = 1 << 30;

/// The number of fields of initial states that are packed between two checks of the limits.
const FIELDS_PER_CHECK: usize = 1 << 15;

/// How many states and moves a forgetful engine keeps, about: they should stay in the cache.
const MAX_REMEMBERED: usize = 1 << 11;

impl<'a> Engine<'a> {
    /// The engine of a system, and a limit of memory for it.
    ///
    /// # Errors
    /// The initial states are not known.
    pub fn new(system: &'a System, memory: Option<usize>) -> Result<Engine<'a>, Unfit> {
        Engine::within(system, memory, &Budget::unlimited())
    }

    /// Like [`Engine::new`], but the initial states, and the steps of each state, are listed within `budget`.
    ///
    /// # Errors
    /// The initial states are not known.
    pub fn within(system: &'a System, memory: Option<usize>, budget: &Budget) -> Result<Engine<'a>, Unfit> {
        let machine = Machine::new(system);
        let states = initial_states(system, budget)?;
        let room = memory.map_or(MAX_KEPT, |memory| memory / 4);
        let mut engine = Engine::without_states(system, machine, Classes::default(), room);
        engine.alike = Classes::new(system, &engine.machine, &states);
        engine.set_budget(budget);
        for state in states.iter() {
            let packed = engine.packed(&state);
            let number = engine.states.number(&packed).ok_or(Unfit::TooManyInitial)?;
            engine.initial.push(number);
            if engine.is_check_due(engine.initial.len()) {
                budget.check().map_err(Unfit::Stopped)?;
                if memory.is_some_and(|memory| engine.bytes() > memory) {
                    return Err(Unfit::Stopped(Stop::Memory));
                }
            }
        }
        Ok(engine)
    }

    /// Whether limits are checked after this many initial states.
    fn is_check_due(&self, states: usize) -> bool {
        states.is_multiple_of(FIELDS_PER_CHECK.div_ceil(self.machine.layout.fields().max(1)))
    }

    /// Replaces the budget, and forgets that the previous one was exhausted.
    pub fn set_budget(&mut self, budget: &Budget) {
        (self.budget, self.stop) = (budget.clone(), None);
    }

    /// Returns the limit that ended a call of [`Engine::steps`] since the budget was set.
    pub fn stop(&self) -> Option<Stop> {
        self.stop
    }

    fn without_states(system: &'a System, machine: Machine, classes: Classes, room: usize) -> Engine<'a> {
        Engine {
            system,
            states: Pool::new(Some(machine.layout.words())),
            scratch: Scratch::new(&machine),
            machine,
            classes,
            alike: Classes::default(),
            budget: Budget::unlimited(),
            stop: None,
            moves: Pool::new(None),
            initial: Vec::new(),
            known: Vec::new(),
            kept: Vec::new(),
            room,
            made: Vec::new(),
        }
    }

    /// An engine of the same system that keeps these instances sorted; none, if states can't be numbered or
    /// the budget is exhausted.
    pub(super) fn quotient(&self, classes: Classes) -> Option<Engine<'a>> {
        let mut quotient = Engine::without_states(self.system, self.machine.clone(), classes, self.room);
        quotient.set_budget(&self.budget);
        for (count, state) in (1..).zip(&self.initial) {
            if self.is_check_due(count) {
                self.budget.check().ok()?;
            }
            let mut words = self.states.get(*state).to_vec();
            quotient.classes.sort(&self.machine, &mut words, &mut Vec::new());
            quotient.states.number(&words)?;
        }
        quotient.initial = (0..).take(quotient.len()).collect();
        Some(quotient)
    }

    /// An engine with the same steps and no states, for those that [`enter`](Engine::enter) it.
    pub(super) fn forgetful(&self) -> Engine<'a> {
        Engine::without_states(self.system, self.machine.clone(), self.classes.clone(), 0)
    }

    /// As [`number`](Engine::number) in a forgetful engine: all earlier numbers lose their meaning.
    pub(super) fn enter(&mut self, words: &[u64]) -> Result<u32, Halt> {
        if self.states.len() + self.moves.len() > MAX_REMEMBERED {
            self.states.clear();
            self.moves.clear();
            self.known.clear();
        }
        self.number(words)
    }

    /// The number of the state with which these words begin.
    pub(super) fn number(&mut self, words: &[u64]) -> Result<u32, Halt> {
        self.states.number(&words[..self.machine.layout.words()]).ok_or(Halt::Full)
    }

    /// The initial states.
    pub fn initial(&self) -> &[u32] {
        &self.initial
    }

    /// How many states were met.
    pub fn len(&self) -> usize {
        self.states.len()
    }

    /// Whether there is no state at all.
    pub fn is_empty(&self) -> bool {
        self.states.len() == 0
    }

    /// Bytes used, about.
    pub fn bytes(&self) -> usize {
        self.states.bytes()
            + self.moves.bytes()
            + self.known.capacity() * size_of::<Known>()
            + self.kept.capacity() * size_of::<Step>()
    }

    /// Whether some step may be an error of the model, as far as bounds of expressions show.
    pub fn may_fail(&self) -> bool {
        self.machine.may_fail
    }

    fn packed(&self, state: &State) -> Vec<u64> {
        let layout = &self.machine.layout;
        let mut words = vec![0; layout.words()];
        for ((unit, location), locals) in self.machine.units.iter().zip(&state.locations).zip(&state.locals) {
            layout.set(&mut words, unit.base, number(*location));
            for (at, value) in locals.iter().enumerate() {
                layout.set(&mut words, unit.base + 1 + at, *value);
            }
        }
        words
    }

    /// A state as the reference has it.
    pub fn state(&self, number: u32) -> State {
        let words = self.states.get(number);
        let layout = &self.machine.layout;
        let units = &self.machine.units;
        let location = |unit: &Unit| usize::try_from(layout.get(words, unit.base)).unwrap_or(0);
        let locals = |unit: &Unit| {
            (0..unit.locals).map(|at| layout.get(words, unit.base + 1 + at)).collect::<Vec<i64>>()
        };
        State { locations: units.iter().map(location).collect(), locals: units.iter().map(locals).collect() }
    }

    /// The commands that a move executes: of who sends or supplies, then of those that receive or get.
    pub fn executed(&self, number: u32) -> Vec<Executed> {
        self.commands(number)
            .map(|command| {
                let unit = self.machine.unit_of(command);
                let first = self.machine.units.get(unit).map_or(0, |unit| unit.first_command);
                (Idx::new(unit), command - first)
            })
            .collect()
    }

    /// The same by the numbers of commands among those of all instances.
    pub(super) fn commands(&self, number: u32) -> impl Iterator<Item = usize> + '_ {
        self.moves.get(number).iter().map(|command| *command as usize)
    }

    /// All steps from a state, in the order of the instances that send or supply.
    ///
    /// # Errors
    /// They are not known.
    pub fn steps(&mut self, state: u32) -> Result<&[Step], Halt> {
        let at = state as usize;
        if self.known.len() <= at {
            self.known.resize(self.states.len().max(at + 1), Known::Nothing);
        }
        match self.known[at] {
            Known::Halts(halt) => return Err(halt),
            Known::Steps(begin, count) => return Ok(&self.kept[begin..begin + count as usize]),
            Known::Nothing => {}
        }
        self.made.clear();
        if let Err(halt) = self.make(state) {
            match halt {
                Halt::Stopped(stop) => self.stop = Some(stop),
                Halt::Fault | Halt::TooMany | Halt::Full => self.known[at] = Known::Halts(halt),
            }
            return Err(halt);
        }
        let begin = self.kept.len();
        let count = self.made.len();
        if (begin + count) * size_of::<Step>() <= self.room
            && let Ok(count) = u32::try_from(count)
        {
            self.kept.extend_from_slice(&self.made);
            self.known[at] = Known::Steps(begin, count);
            return Ok(&self.kept[begin..]);
        }
        Ok(&self.made)
    }

    fn make(&mut self, state: u32) -> Result<(), Halt> {
        let mut maker = Maker {
            machine: &self.machine,
            classes: &self.classes,
            states: &mut self.states,
            moves: &mut self.moves,
            made: &mut self.made,
            budget: &self.budget,
            work: 0,
        };
        maker.make(state, &mut self.scratch)
    }
}
