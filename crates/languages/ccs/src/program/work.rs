//! The limits of an encoding: time, triples and the size of their conditions.

use paramcheck_base::limits::Budget;
use paramcheck_program::triple::{MAX_CONDITIONS, MAX_TRIPLES, NotEncoded};

/// The work done so far.
pub(crate) struct Work<'a> {
    budget: &'a Budget,
    steps: usize,
    triples: usize,
    conditions: usize,
}

impl<'a> Work<'a> {
    pub(crate) fn new(budget: &'a Budget) -> Self {
        Work { budget, steps: 0, triples: 0, conditions: 0 }
    }

    /// Counts a unit of work.
    pub(crate) fn step(&mut self) -> Result<(), NotEncoded> {
        self.steps += 1;
        if self.steps.is_multiple_of(1024) {
            self.budget.check()?;
        }
        Ok(())
    }

    /// Counts a triple.
    pub(crate) fn triple(&mut self) -> Result<(), NotEncoded> {
        self.step()?;
        self.triples += 1;
        if self.triples > MAX_TRIPLES { Err(NotEncoded::Triples) } else { Ok(()) }
    }

    /// Counts ids in conditions. Positions, scopes and counters count too, because each needs at least one
    /// id.
    pub(crate) fn conditions(&mut self, count: usize) -> Result<(), NotEncoded> {
        self.step()?;
        self.conditions += count;
        if self.conditions > MAX_CONDITIONS { Err(NotEncoded::Conditions) } else { Ok(()) }
    }
}
