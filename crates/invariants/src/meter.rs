//! Effort limits: bounds on work that do not depend on the machine.

use paramcheck_text::limits::{Budget, Stop};

use crate::outcome::Halt;

/// Counts down the remaining effort, and checks the budget periodically.
pub(crate) struct Meter<'a> {
    left: u64,
    unchecked: u64,
    per_check: u64,
    budget: &'a Budget,
}

impl<'a> Meter<'a> {
    /// Creates a meter that checks the budget after every `per_check` units of effort.
    pub(crate) fn new(effort: u64, per_check: u64, budget: &'a Budget) -> Self {
        Meter { left: effort, unchecked: 0, per_check, budget }
    }

    pub(crate) fn spend(&mut self, effort: usize) -> Result<(), Halt> {
        self.left = self.left.checked_sub(effort as u64).ok_or(Halt::Effort)?;
        self.unchecked += effort as u64;
        if self.unchecked >= self.per_check {
            self.unchecked = 0;
            self.budget.check()?;
        }
        Ok(())
    }
}

/// Maps an exhausted effort limit to `None`.
pub(crate) fn within_effort<T>(result: Result<T, Halt>) -> Result<Option<T>, Stop> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(Halt::Effort) => Ok(None),
        Err(Halt::Stopped(stop)) => Err(stop),
    }
}
