//! Runs a task within a time slice.
//!
//! A slice ends with an interrupt rather than a deadline. Engines plan their work by the remaining time, so a
//! short deadline would give worse results. A task that finishes within its slice behaves exactly as it would
//! without one.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

use paramcheck_text::limits::Budget;

/// The interval at which the timer checks the slice and the caller's interrupt flag.
const POLL: Duration = Duration::from_millis(20);

/// Runs `work`. Returns `None` if it takes longer than `length` or if `budget` is interrupted.
pub(super) fn run<T>(budget: &Budget, length: Duration, work: impl FnOnce(&Budget) -> T) -> Option<T> {
    let is_over = &Arc::new(AtomicBool::new(false));
    let slice = Budget { interrupted: Arc::clone(is_over), ..budget.clone() };
    let begin = Instant::now();
    let result = thread::scope(|scope| {
        let (_working, finished) = channel::<()>();
        scope.spawn(move || {
            while finished.recv_timeout(POLL) == Err(RecvTimeoutError::Timeout) {
                if begin.elapsed() >= length || budget.interrupted.load(Ordering::Relaxed) {
                    return is_over.store(true, Ordering::Relaxed);
                }
            }
        });
        work(&slice)
    });
    (!is_over.load(Ordering::Relaxed)).then_some(result)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interrupted_work_is_discarded_and_the_budget_survives() {
        let budget = Budget::unlimited();
        let endless = |budget: &Budget| {
            while budget.check().is_ok() {
                thread::yield_now();
            }
        };
        assert_eq!(run(&budget, Duration::ZERO, endless), None);
        assert_eq!(budget.check(), Ok(()));
        assert_eq!(run(&budget, Duration::MAX, |_| 7), Some(7));
    }
}
