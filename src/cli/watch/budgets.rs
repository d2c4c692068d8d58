//! Limits that hold for each of many pieces of work, where the library says when the next one begins.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use paramcheck_text::limits::{Budget, Stop};

use super::{DRAW, FIRST_DRAW, POLL, SetOnDrop, Signal, check_memory, draw, line, resident_memory};
use crate::cli::args::page::QuestionLimits;

/// How long work may go on behind its limit: longer than evidence ever gets.
const GRACE: Duration = Duration::from_secs(30);
/// How much memory there may be beyond twice the limit, in bytes: the program itself, and its input.
const HEADROOM: u64 = 256 << 20;

/// Hands out budgets, and watches the latest.
pub(in crate::cli) struct Budgets {
    limits: QuestionLimits,
    /// With the memory that its evidence may use, once that is known.
    latest: Mutex<(Budget, Option<u64>)>,
}

impl Budgets {
    /// Runs `work`. `title` names it in a line of progress. `overrun` is called where it is far beyond a limit
    /// and still has not ended.
    pub(in crate::cli) fn run<T>(
        limits: QuestionLimits,
        title: Option<&str>,
        overrun: fn(Stop),
        work: impl FnOnce(&Budgets) -> T,
    ) -> T {
        let first = Budget::for_duration(limits.time_limit);
        let budgets = Budgets { limits, latest: Mutex::new((first, None)) };
        let done = Signal::default();
        std::thread::scope(|scope| {
            scope.spawn(|| budgets.stand_by(title, overrun, &done));
            let _guard = SetOnDrop(&done);
            work(&budgets)
        })
    }

    /// A budget that begins now.
    pub(in crate::cli) fn fresh(&self) -> Budget {
        let budget = Budget { begin: Some(Instant::now()), ..Budget::for_duration(self.limits.time_limit) };
        check_memory(Some(self.memory()), &budget, &mut None);
        *self.latest.lock().unwrap_or_else(PoisonError::into_inner) = (budget.clone(), None);
        budget
    }

    /// The limit in bytes.
    fn memory(&self) -> u64 {
        self.limits.memory_limit.saturating_mul(1 << 20)
    }

    fn stand_by(&self, title: Option<&str>, overrun: fn(Stop), done: &Signal) {
        let memory = self.memory();
        let (begin, mut next_draw) = (Instant::now(), FIRST_DRAW);
        while !done.wait(POLL) {
            let (budget, most) = &mut *self.latest.lock().unwrap_or_else(PoisonError::into_inner);
            check_memory(Some(memory), budget, most);
            if budget.deadline.is_some_and(|deadline| deadline.elapsed() > GRACE) {
                overrun(Stop::Time);
            }
            if most.is_some() && resident_memory() > Some(memory.saturating_mul(2).saturating_add(HEADROOM)) {
                overrun(Stop::Memory);
            }
            if let Some(title) = title.filter(|_| begin.elapsed() >= next_draw) {
                next_draw = begin.elapsed() + DRAW;
                draw(&line(title, budget, begin.elapsed()));
            }
        }
        if next_draw > FIRST_DRAW {
            draw("");
        }
    }
}
