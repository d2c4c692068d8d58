//! A piece of work with a thread beside it, which tells of its progress and interrupts it when its turn is over.
//!
//! A turn is no deadline: engines plan by the time that is left, and would give poorer answers. Work that is not
//! interrupted does just what it would do without turns. What comes of other work is thrown away.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

use paramcheck_text::limits::Budget;

use crate::report::text;

/// So often progress is told.
const PULSE: Duration = Duration::from_millis(250);

/// What comes of `work`, unless it takes longer than `length`.
pub(super) fn take<T>(
    mut budget: Budget,
    length: Option<Duration>,
    tell: &(dyn Fn(String) + Sync),
    work: impl FnOnce(&Budget) -> T,
) -> Option<T> {
    let is_over = &Arc::new(AtomicBool::new(false));
    // The caller's own interrupt is then seen by the next turn.
    let length = length.filter(|_| !budget.interrupted.load(Ordering::Relaxed));
    if length.is_some() {
        budget.interrupted = Arc::clone(is_over);
    }
    let (begin, progress) = (Instant::now(), &budget.progress);
    let left = move || length.map_or(PULSE, |length| length.saturating_sub(begin.elapsed()));
    let found = thread::scope(|scope| {
        let (_working, ended) = channel::<()>();
        scope.spawn(move || {
            while ended.recv_timeout(left().min(PULSE)) == Err(RecvTimeoutError::Timeout) {
                if left().is_zero() {
                    return is_over.store(true, Ordering::Relaxed);
                }
                tell(text::progress(progress));
            }
        });
        work(&budget)
    });
    (!is_over.load(Ordering::Relaxed)).then_some(found)
}

#[cfg(test)]
mod tests {
    use paramcheck_text::limits::{Phase, Stop};

    use super::*;

    fn endless(budget: &Budget) -> Result<(), Stop> {
        loop {
            budget.check()?;
            thread::sleep(Duration::from_millis(1));
        }
    }

    #[test]
    fn what_comes_of_interrupted_work_is_thrown_away() {
        let budget = Budget::unlimited();
        assert_eq!(take(budget.clone(), Some(Duration::ZERO), &|_| (), endless), None);
        assert_eq!(budget.check(), Ok(()));
    }

    #[test]
    fn long_work_is_told_of_and_ends_with_its_budget() {
        let budget = Budget::unlimited();
        budget.progress.enter(Phase::Exploring);
        budget.progress.set(7);
        let tell = |text: String| {
            budget.switch.stop(Stop::Memory);
            assert_eq!(text, "exploring, 7 states");
        };
        assert_eq!(take(budget.clone(), None, &tell, endless), Some(Err(Stop::Memory)));
    }
}
