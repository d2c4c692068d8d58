//! A time slice for one piece of work.
//!
//! A slice is an interruption, not a deadline: engines plan by the time that is left, and a short deadline would give
//! poorer results. Work that finishes within its slice does exactly what it would do without one.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

use paramcheck_text::limits::Budget;

/// The interval at which the caller's own interruption is passed on.
const POLL: Duration = Duration::from_millis(20);

/// The result of `work`, unless it takes longer than `length` or `budget` is interrupted.
pub(super) fn take<T>(budget: &Budget, length: Duration, work: impl FnOnce(&Budget) -> T) -> Option<T> {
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
        assert_eq!(take(&budget, Duration::ZERO, endless), None);
        assert_eq!(budget.check(), Ok(()));
        assert_eq!(take(&budget, Duration::MAX, |_| 7), Some(7));
    }
}
