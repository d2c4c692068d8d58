//! The progress line on standard error.
//!
//! It has a thread of its own, because a terminal may block and the supervisor must not. There is no total to draw
//! a bar for, only a phase and a count.

use std::io::{self, StderrLock, Write};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::thread;
use std::time::{Duration, Instant};

use paramcheck::report::text;
use paramcheck_text::limits::{Phase, Progress};

/// The time until the line is first drawn.
const DELAY: Duration = Duration::from_millis(500);
/// The interval between updates.
const INTERVAL: Duration = Duration::from_millis(100);
/// Moves to the start of the line and clears it.
const CLEAR: &str = "\r\x1b[K";

static IS_DRAWN: AtomicBool = AtomicBool::new(false);

/// Shows `progress` while `work` runs.
pub(super) fn show<T>(title: &str, progress: &Progress, work: impl FnOnce() -> T) -> T {
    progress.enter(Phase::Starting);
    let begin = Instant::now();
    thread::scope(|scope| {
        // Dropping the sender ends the thread, also after a panic.
        let (_working, done) = channel::<()>();
        // Without a thread there is no progress line, but still a result.
        let _ = thread::Builder::new().spawn_scoped(scope, move || {
            let mut wait = DELAY;
            while done.recv_timeout(wait) == Err(RecvTimeoutError::Timeout) {
                IS_DRAWN.store(true, Ordering::Relaxed);
                let _ = write!(io::stderr(), "{CLEAR}{}", line(title, progress, begin.elapsed()));
                wait = INTERVAL;
            }
            drop(erase());
        });
        work()
    })
}

/// Erases the line. It is not drawn again while the returned lock is held.
pub(super) fn erase() -> StderrLock<'static> {
    let mut error = io::stderr().lock();
    if IS_DRAWN.swap(false, Ordering::Relaxed) {
        let _ = error.write_all(CLEAR.as_bytes());
    }
    error
}

/// The text of the line: `ring.rs: exclusion: exploring, 12,345 states, 3.2 s`.
pub(super) fn line(title: &str, progress: &Progress, elapsed: Duration) -> String {
    let line = format!("{title}: {}, {:.1} s", text::progress(progress), elapsed.as_secs_f64());
    // A line that wraps cannot be rewritten, and 79 columns fit everywhere.
    line.chars().take(79).collect()
}
