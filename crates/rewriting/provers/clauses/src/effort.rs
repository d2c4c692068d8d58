//! Counts the work of the search, so that its limits are the same on every machine.
//!
//! There are two kinds of limits. At the end of an *allowance*, an operation fails with [`Stop::Work`], and its work
//! is lost. At a *pause*, nothing is lost: the methods ask for it between two obligations, and go on later. The work
//! limit of the caller's budget only causes a pause, so the results do not depend on how the caller divides the work.

use std::cell::Cell;

use paramcheck_base::limits::{Budget, Stop};

/// The number of units that count as one check of a budget.
pub(crate) const UNITS_PER_CHECK: u64 = 1 << 14;

/// A counter of work. One unit is about the test of one literal.
pub struct Effort {
    /// The budget of the current turn, without its work limit.
    pub(crate) budget: Budget,
    /// The same with its work limit.
    turn: Budget,
    spent: Cell<u64>,
    /// The part of `spent` that turns have paid for.
    paid: Cell<u64>,
    /// The values of `spent` at the last check of the budget, at the end of the allowance, and at the next pause.
    checked: Cell<u64>,
    limit: Cell<u64>,
    pause: u64,
    /// The value of `spent` at which every allowance ends.
    ceiling: u64,
    /// Whether the turn goes on without payment for now.
    pub(crate) is_on_credit: bool,
}

impl Effort {
    /// Creates a counter whose first turn has this budget.
    pub fn new(budget: &Budget) -> Effort {
        Effort {
            budget: budget.with_work(u64::MAX),
            turn: budget.clone(),
            spent: Cell::new(0),
            paid: Cell::new(0),
            checked: Cell::new(0),
            limit: Cell::new(u64::MAX),
            pause: 0,
            ceiling: u64::MAX,
            is_on_credit: false,
        }
    }

    /// Creates a counter whose allowances end after this many budget checks in total, if a number is given.
    pub(crate) fn up_to(checks: Option<u64>) -> Effort {
        let ceiling = checks.map_or(u64::MAX, |checks| checks.saturating_mul(UNITS_PER_CHECK));
        Effort { ceiling, ..Effort::new(&Budget::unlimited()) }
    }

    /// Whether no further allowance is possible.
    pub(crate) fn is_at_ceiling(&self) -> bool {
        self.spent.get() >= self.ceiling
    }

    /// Goes on with another budget, which also pays for the work by which the last one was exceeded.
    pub fn begin_turn(&mut self, budget: &Budget) {
        self.budget = budget.with_work(u64::MAX);
        self.turn = budget.clone();
    }

    /// Charges the work so far to the budget of the turn.
    ///
    /// # Errors
    /// The turn is over.
    pub fn pay(&self) -> Result<(), Stop> {
        if self.is_on_credit {
            return self.budget.check();
        }
        while self.paid.get() <= self.spent.get() {
            self.turn.check()?;
            self.paid.set(self.paid.get() + UNITS_PER_CHECK);
        }
        Ok(())
    }

    /// Schedules a pause after this much more work.
    pub(crate) fn pause_after(&mut self, units: u64) {
        self.pause = self.spent.get().saturating_add(units);
    }

    /// Whether the scheduled pause has been reached.
    pub(crate) fn is_pause_due(&self) -> bool {
        self.spent.get() >= self.pause
    }

    /// Whether a method must return to its caller, because a pause is due or the turn is over.
    pub(crate) fn must_pause(&self) -> bool {
        self.is_pause_due() || self.pay().is_err()
    }

    /// Runs code of another crate, and counts each of its budget checks as this many units.
    pub(crate) fn metered<T>(&self, units: u64, task: impl FnOnce(&Budget) -> T) -> T {
        let budget = self.budget.meter(u64::MAX);
        let result = task(&budget);
        let checks = u64::MAX - budget.work.left();
        self.spent.set(self.spent.get() + units * checks);
        result
    }

    /// Allows this much more work.
    pub fn allow(&self, units: u64) {
        self.limit.set(self.ceiling.min(self.spent.get().saturating_add(units)));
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
    pub fn unless_spent<T>(&self, result: Result<T, Stop>) -> Result<Option<T>, Stop> {
        match result {
            Err(Stop::Work) => self.budget.check().map(|()| None),
            other => other.map(Some),
        }
    }

    /// Returns the rest of the allowance.
    pub(crate) fn left(&self) -> u64 {
        self.limit.get().saturating_sub(self.spent.get())
    }

    /// Returns the work so far.
    pub fn spent(&self) -> u64 {
        self.spent.get()
    }

    /// Returns the work so far, in checks of a budget.
    pub fn spent_checks(&self) -> u64 {
        self.spent.get() / UNITS_PER_CHECK
    }

    /// Counts work, without checking any limit.
    #[inline]
    pub fn count(&self, units: usize) {
        self.spent.set(self.spent.get() + units as u64);
    }

    /// Counts work, and fails with [`Stop::Work`] if the allowance is used up.
    #[inline]
    pub fn spend(&self, units: usize) -> Result<(), Stop> {
        self.count(units);
        if self.spent.get() - self.checked.get() >= UNITS_PER_CHECK {
            self.checked.set(self.spent.get());
            self.budget.check()?;
        }
        if self.spent.get() > self.limit.get() { Err(Stop::Work) } else { Ok(()) }
    }
}
