//! Draws random steps without listing all successors of a state, of which there may be exponentially many.

use std::ops::ControlFlow;
use std::sync::atomic::Ordering;

use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use paramcheck_program::command::{Command, Firing};
use paramcheck_temporal::system::End;

use super::{Compiled, Interpreter, Remaining, Scratch};
use crate::interpreter::{Fired, NoStart};
use crate::system::{Action, Halt, Packed, State};

/// The number of attempts to draw an initial state.
const MAX_STARTS: usize = 100;

/// The number of values that one draw may reject.
const MAX_REJECTED: usize = 200;

/// The random steps from one state.
pub struct Draws<'a> {
    system: &'a Interpreter,
    from: &'a Packed,
    scratch: &'a mut Scratch,
    /// The number of commands and values that have been tried, as a measure of work.
    pub tries: usize,
}

/// The result of [`Draws::step`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Drawn {
    /// A successor.
    Target(Packed),
    /// The step has a fault.
    Fault,
    /// The command is disabled, or no values that satisfy its guard were found.
    Nothing,
}

impl Interpreter {
    /// Prepares to draw steps from a state.
    pub fn draws<'a>(&'a self, from: &'a Packed, scratch: &'a mut Scratch) -> Draws<'a> {
        self.enter(from, scratch);
        Draws { system: self, from, scratch, tries: 0 }
    }
}

impl Draws<'_> {
    /// Returns the commands that may be enabled, in ascending order. Those with the same origin are adjacent.
    pub fn candidates(&self) -> Vec<Action> {
        let mut all = Vec::new();
        for group in 0..self.system.cubes.groups() {
            let mut candidates = self.system.cubes.holding_in(group, self.from);
            while candidates != 0 {
                all.push((group * 64 + candidates.trailing_zeros() as usize) as Action);
                candidates &= candidates - 1;
            }
        }
        all
    }

    /// Fires a command with random values for its choices. It must be one of the [candidates](Self::candidates).
    pub fn step(&mut self, action: Action, random: &mut Random) -> Drawn {
        let command = &self.system.program.commands[action as usize];
        let compiled = &self.system.compiled[action as usize];
        self.tries += 1;
        if !self.choose(command, compiled, MAX_REJECTED, random) {
            return Drawn::Nothing;
        }

        compiled.was_enabled.store(true, Ordering::Relaxed);
        self.system.fire(command, compiled, self.from, self.scratch).map_or(Drawn::Fault, Drawn::Target)
    }

    /// Makes the choices of a command one by one, and backtracks where its guard fails. Returns whether that succeeds.
    fn choose(
        &mut self,
        command: &Command,
        compiled: &Compiled,
        max_rejected: usize,
        random: &mut Random,
    ) -> bool {
        let Draws { system, scratch, tries, .. } = self;
        if !scratch.frame.all_hold(system, &compiled.checks[0]) {
            return false;
        }

        let slots = system.layout.field_count();
        let count = command.choices.len();
        scratch.reserve(slots, count);

        let mut depth = 0;
        let mut is_offered = false;
        let mut rejected = 0;
        while depth < count && rejected < max_rejected {
            if !is_offered && system.offer(command, depth, scratch).is_break() {
                return false;
            }
            is_offered = true;
            *tries += 1;

            match scratch.remaining[depth].take_any(random) {
                None if depth == 0 => return false,
                None => depth -= 1,
                Some(value) => {
                    scratch.frame.choose(slots + depth, value);
                    let chosen = &scratch.frame.values[..=slots + depth];
                    let is_hopeful = compiled
                        .pruning
                        .as_ref()
                        .is_none_or(|pruning| pruning.admits(chosen, &mut 0, &system.budget) == Ok(true));
                    if is_hopeful && scratch.frame.all_hold(system, &compiled.checks[depth + 1]) {
                        depth += 1;
                        is_offered = false;
                    } else {
                        rejected += 1;
                    }
                }
            }
        }
        depth == count
    }
}

/// The generator of random runs. It never lists the initial states.
pub struct Walker<'a> {
    system: &'a Interpreter,
    initial: Compiled,
}

/// A random run.
pub struct Walk {
    /// The run. It stops if its last state has no steps, and is otherwise open.
    pub run: Fired,
    /// Whether it ends early, because its last state or the step drawn there has a fault.
    pub is_faulty: bool,
}

impl<'a> Walker<'a> {
    /// Prepares random runs of a system.
    pub fn new(system: &'a Interpreter) -> Self {
        Walker { system, initial: Compiled::initial(system, &system.program.initial) }
    }

    /// Draws an initial state.
    ///
    /// # Errors
    /// None was found.
    pub fn start(&self, random: &mut Random) -> Result<Packed, NoStart> {
        let system = self.system;
        let command = &system.program.initial;
        let from = &Packed::zero(system.layout.words());
        let mut draws = Draws { system, from, scratch: &mut Scratch::unset(system), tries: 0 };
        for _ in 0..MAX_STARTS {
            system.budget.check().map_err(NoStart::Stopped)?;
            if draws.choose(command, &self.initial, MAX_REJECTED * command.choices.len(), random) {
                return system.fire(command, &self.initial, from, draws.scratch).ok_or(NoStart::Fault);
            }
        }
        Err(NoStart::TooManyTries)
    }

    /// Takes at most `steps` steps from a state. Each is by a uniformly chosen enabled command.
    ///
    /// # Errors
    /// The budget is exhausted, or a command has too many choices to find out whether it is enabled.
    pub fn walk(&self, mut state: Packed, steps: usize, random: &mut Random) -> Result<Walk, Stop> {
        let mut scratch = Scratch::default();
        let mut positions = Vec::new();
        let mut pace = self.system.budget.pace();
        let last = loop {
            pace()?;
            match self.step(&state, &mut scratch, random)? {
                Next::Step(firing, target) if positions.len() < steps => {
                    positions.push((std::mem::replace(&mut state, target), Some(firing)))
                }
                last => break last,
            }
        };

        positions.push((state, None));
        let end = if matches!(last, Next::Dead) { End::Stops } else { End::Open };
        Ok(Walk { run: Fired { positions, end }, is_faulty: matches!(last, Next::Fault) })
    }

    fn step(&self, from: &Packed, scratch: &mut Scratch, random: &mut Random) -> Result<Next, Stop> {
        let system = self.system;
        let mut draws = system.draws(from, scratch);
        if draws.scratch.frame.holds(system, &system.program.fault) {
            return Ok(Next::Fault);
        }

        let mut candidates = draws.candidates();
        while !candidates.is_empty() {
            let action = candidates.swap_remove(random.below(candidates.len() as u64) as usize);
            match draws.step(action, random) {
                Drawn::Target(target) => {
                    return Ok(Next::Step(draws.scratch.frame.firing(system, action as usize), target));
                }
                Drawn::Fault => return Ok(Next::Fault),
                Drawn::Nothing => {}
            }
        }

        // A draw can miss the few values that satisfy a guard.
        let mut next = Next::Dead;
        let expanded = system.expand_some(from, scratch, |_| true, &mut |command, target, frame| {
            next = target.map_or(Next::Fault, |target| Next::Step(frame.firing(system, command), target));
            ControlFlow::Break(())
        });
        match expanded.halt {
            None | Some(Halt::Fault(..)) => Ok(next),
            Some(Halt::Stopped(stop)) => Err(stop),
            Some(Halt::TooManySteps | Halt::NoRoom) => Err(Stop::Work),
        }
    }
}

/// The continuation of a random run.
enum Next {
    Step(Firing, Packed),
    Fault,
    Dead,
}

impl Remaining {
    /// Removes a random value. A long range is not listed, so its values may be drawn again.
    fn take_any(&mut self, random: &mut Random) -> Option<i64> {
        let length = self.range.end.abs_diff(self.range.start);
        if length > MAX_REJECTED as u64 {
            return Some(self.range.start.wrapping_add_unsigned(random.below(length)));
        }

        self.listed.extend(&mut self.range);
        let position = random.below(self.listed.len() as u64) as usize;
        (!self.listed.is_empty()).then(|| self.listed.swap_remove(position))
    }
}
