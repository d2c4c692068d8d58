//! Runs a task within a time slice.
//!
//! A slice ends with an interrupt rather than a deadline. Engines plan their work by the remaining time, so a
//! short deadline would give worse results. A task that finishes within its slice behaves exactly as it would
//! without one.

use std::time::Duration;

use paramcheck_base::limits::{Budget, Instant, Stop};

/// Runs `work`. Returns `None` if it takes longer than `length` or if `budget` is interrupted.
pub(super) fn run<T>(budget: &Budget, length: Duration, work: impl FnOnce(&Budget) -> T) -> Option<T> {
    let end = Instant::now().checked_add(length);
    let result = work(&Budget { interrupted_at: end, ..budget.clone() });
    let is_over = end.is_some_and(|end| Instant::now() >= end) || budget.check() == Err(Stop::Interrupted);
    (!is_over).then_some(result)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interrupted_work_is_discarded_and_the_budget_survives() {
        let budget = Budget::unlimited();
        let endless = |budget: &Budget| {
            while budget.check().is_ok() {
                std::thread::yield_now();
            }
        };
        assert_eq!(run(&budget, Duration::ZERO, endless), None);
        assert_eq!(budget.check(), Ok(()));
        assert_eq!(run(&budget, Duration::MAX, |_| 7), Some(7));
    }
}
