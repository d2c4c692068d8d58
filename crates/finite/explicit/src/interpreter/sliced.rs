//! The interpreter of a [`Slice`], and the way from its runs back to those of the whole system.

use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_program::command::{Firing, Slice};
use paramcheck_program::expression::VariableId;
use paramcheck_temporal::system::End;

use super::{Fired, Interpreter, Scratch};
use crate::system::Packed;

/// A system in whose states the dropped slots are constant.
pub struct Sliced<'a> {
    /// The interpreter of the slice.
    pub system: Interpreter,
    whole: &'a Interpreter,
    dropped: Vec<(VariableId, i64)>,
}

impl<'a> Sliced<'a> {
    /// Prepares a slice of the commands of `whole`.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn new(whole: &'a Interpreter, Slice { commands, dropped }: Slice) -> Result<Self, Stop> {
        let mut sliced = Sliced { system: Interpreter::new(commands.into(), &whole.budget)?, whole, dropped };
        sliced.system.initial = whole.initial.iter().map(|state| sliced.project(state)).unique().collect();
        Ok(sliced)
    }

    /// Repeats a run of the slice on the whole system. Returns `None` if the dropped slots keep its cycle from closing.
    pub fn lift(&self, run: Fired) -> Option<Fired> {
        let mut state =
            self.whole.initial.iter().find(|state| self.project(state) == run.positions[0].0)?.clone();
        let mut scratch = Scratch::unmetered();
        let mut positions = Vec::new();
        for (_, step) in run.positions {
            let source = state.clone();
            if let Some(step) = &step {
                state = self.fire(&source, step, &mut scratch)?;
            }
            positions.push((source, step));
        }

        let is_open = matches!(run.end, End::Loop(from) if positions[from].0 != state);
        (!is_open).then_some(Fired { positions, end: run.end })
    }

    fn project(&self, state: &Packed) -> Packed {
        let mut values = self.whole.values(state);
        for (slot, value) in &self.dropped {
            values[slot.index()] = *value;
        }
        self.system.pack_values(&values).expect("a slice has the same slots")
    }

    /// Returns the target of a step of the whole system.
    fn fire(&self, source: &Packed, step: &Firing, scratch: &mut Scratch) -> Option<Packed> {
        let slots = self.whole.program.slots.len();
        let mut found = None;
        let _ = self.whole.expand_some(
            source,
            scratch,
            |command| command == step.command,
            &mut |_, target, frame| {
                if !frame.values[slots..].starts_with(&step.choices) {
                    return ControlFlow::Continue(());
                }
                found = target;
                ControlFlow::Break(())
            },
        );
        found
    }
}
