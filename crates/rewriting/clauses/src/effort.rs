//! Counts the work of the search, so that its limits are the same on every machine.

use std::cell::Cell;

use paramcheck_text::limits::{Budget, Stop};

/// The number of units between two checks of the budget.
const UNITS_PER_CHECK: u64 = 1 << 14;

/// A counter of work. One unit is about the test of one literal.
pub(crate) struct Effort {
    pub(crate) budget: Budget,
    spent: Cell<u64>,
    /// The values of `spent` at the last check of the budget, and at which the current attempt ends.
    checked: Cell<u64>,
    limit: Cell<u64>,
}

impl Effort {
    pub(crate) fn new(budget: &Budget) -> Effort {
        Effort {
            budget: budget.clone(),
            spent: Cell::new(0),
            checked: Cell::new(0),
            limit: Cell::new(u64::MAX),
        }
    }

    /// Allows this much more work.
    pub(crate) fn allow(&self, units: u64) {
        self.limit.set(self.spent.get().saturating_add(units));
    }

    /// Runs `task` with at most this much of the allowance. Returns `None` if that is not enough.
    pub(crate) fn at_most<T>(
        &self,
        units: u64,
        task: impl FnOnce() -> Result<T, Stop>,
    ) -> Result<Option<T>, Stop> {
        let limit = self.limit.get();
        self.limit.set(limit.min(self.spent.get().saturating_add(units)));
        let result = task();
        self.limit.set(limit);
        self.spend(0)?;
        self.unless_spent(result)
    }

    /// Turns the end of an allowance into `None`. An exhausted budget remains an error.
    pub(crate) fn unless_spent<T>(&self, result: Result<T, Stop>) -> Result<Option<T>, Stop> {
        match result {
            Err(Stop::Work) => self.budget.check().map(|()| None),
            other => other.map(Some),
        }
    }

    pub(crate) fn spent(&self) -> u64 {
        self.spent.get()
    }

    #[inline]
    pub(crate) fn count(&self, units: usize) {
        self.spent.set(self.spent.get() + units as u64);
    }

    /// Counts work, and fails with [`Stop::Work`] if the allowance is used up.
    #[inline]
    pub(crate) fn spend(&self, units: usize) -> Result<(), Stop> {
        self.count(units);
        if self.spent.get() - self.checked.get() >= UNITS_PER_CHECK {
            self.checked.set(self.spent.get());
            self.budget.check()?;
        }
        if self.spent.get() > self.limit.get() { Err(Stop::Work) } else { Ok(()) }
    }
}
