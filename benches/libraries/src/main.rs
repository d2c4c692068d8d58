//! Compares our engines with other Rust libraries, within one process. It prints the table that its argument names.

mod equivalence;
mod explore;

use rustix::time::{ClockId, clock_gettime};

fn main() {
    match std::env::args().nth(1).as_deref() {
        Some("explore") => explore::print(),
        Some("minimize") => equivalence::print(),
        _ => panic!("the argument is `explore` or `minimize`"),
    }
}

/// Returns the CPU time of `work` in seconds, over all threads of this process, and its result.
fn timed<T>(work: impl FnOnce() -> T) -> (f64, T) {
    let begin = clock_gettime(ClockId::ProcessCPUTime);
    let result = work();
    let time = clock_gettime(ClockId::ProcessCPUTime) - begin;
    (time.tv_sec as f64 + time.tv_nsec as f64 / 1e9, result)
}
