//! The progress line on standard error.
//!
//! It is drawn on its own thread, because a terminal may block and the supervisor must not. The total amount
//! of work is unknown, so the line shows a phase and a count instead of a bar.

use std::collections::BTreeSet;
use std::io::{self, StderrLock, Write};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, Once};
use std::time::{Duration, Instant};
use std::{slice, thread};

use paramcheck_base::limits::{Phase, Progress};
use paramcheck_driver::text;
use paramcheck_interface::{CheckResult, Status};
use paramcheck_text::printable::{self, Color};

use super::{PROGRESS, lock};

/// The time until the line is first drawn.
const DELAY: Duration = Duration::from_millis(500);
/// The interval between updates.
const INTERVAL: Duration = Duration::from_millis(100);
/// The duration of a task after which a debug build prints [`DEBUG_NOTICE`], once for the process.
const LONG_TASK: Duration = Duration::from_secs(3);
const DEBUG_NOTICE: &str =
    "note: this build is not optimized; `cargo install --locked --path .` gives the fast program";
/// Moves to the start of the line and clears it.
const CLEAR: &str = "\r\x1b[K";

/// The task that the line describes.
struct Task {
    title: String,
    begin: Instant,
}

/// An interim result that is still to be printed, above the line.
struct Note {
    property: String,
    header: String,
    details: Vec<String>,
}

static NOTES: Mutex<Vec<Note>> = Mutex::new(Vec::new());
/// The headers and the details that have been printed.
static PRINTED: Mutex<BTreeSet<String>> = Mutex::new(BTreeSet::new());
static TASK: Mutex<Option<Task>> = Mutex::new(None);
static IS_DRAWN: AtomicBool = AtomicBool::new(false);

/// Shows the progress of the work that starts now, until [`hide`] is called.
pub(in crate::cli) fn show(title: &str) {
    static THREAD: Once = Once::new();
    PROGRESS.enter(Phase::Starting);
    *lock(&TASK) = Some(Task { title: printable::escape(title), begin: Instant::now() });
    // If the thread cannot be spawned, the command simply runs without a progress line.
    THREAD.call_once(|| drop(thread::Builder::new().spawn(draw)));
}

/// Stops showing progress.
pub(in crate::cli) fn hide() {
    *lock(&TASK) = None;
    lock(&NOTES).clear();
    lock(&PRINTED).clear();
    drop(erase());
}

/// Prints an interim result when the line is next drawn, so a check that ends at once prints none. It replaces an
/// earlier one that is still waiting.
pub(in crate::cli) fn note(result: &CheckResult) {
    let Status::Unknown { unknown } = &result.status else {
        unreachable!("an interim result has no verdict")
    };
    let property = result.property.name.clone();
    let header = format!("  checking  {property}: {} (Ctrl-C stops)\n", unknown.text);
    let style = &text::Style::default();
    let details = result.details.iter().map(|detail| text::details(slice::from_ref(detail), style)).collect();

    withdraw_note(&property);
    lock(&NOTES).push(Note { property, header, details });
}

/// Forgets the interim result of a property that has its verdict.
pub(in crate::cli) fn withdraw_note(property: &str) {
    lock(&NOTES).retain(|note| note.property != property);
}

/// Returns the lines of the notes that have not been printed yet.
fn new_notes() -> String {
    let notes = std::mem::take(&mut *lock(&NOTES));
    let mut printed = lock(&PRINTED);
    let mut lines = String::new();
    for Note { header, mut details, .. } in notes {
        // A better result may repeat parts of the last one, and several properties may rely on the same lemma.
        let is_first_of_its_kind = details.is_empty() && printed.insert(header.clone());
        details.retain(|detail| printed.insert(detail.clone()));
        if is_first_of_its_kind || !details.is_empty() {
            lines += &header;
            lines += &details.concat();
        }
    }
    printable::filter(&lines, Color::Off).to_string()
}

fn draw() {
    // Debug assertions are off in both profiles, so they do not identify a debug build.
    let mut notice = (env!("PARAMCHECK_PROFILE") == "debug").then_some(DEBUG_NOTICE);
    loop {
        thread::sleep(INTERVAL);
        let mut error = io::stderr().lock();
        let text = match &*lock(&TASK) {
            Some(Task { title, begin }) if begin.elapsed() >= DELAY => {
                match notice.take_if(|_| begin.elapsed() >= LONG_TASK) {
                    Some(notice) => format!("{notice}\n"),
                    None => line(title, &PROGRESS, begin.elapsed()),
                }
            }
            _ => continue,
        };
        IS_DRAWN.store(true, Ordering::Relaxed);
        let _ = write!(error, "{CLEAR}{}{text}", new_notes());
    }
}

/// Erases the line. It is not drawn again while the returned lock is held.
pub(in crate::cli) fn erase() -> StderrLock<'static> {
    let mut error = io::stderr().lock();
    if IS_DRAWN.swap(false, Ordering::Relaxed) {
        let _ = error.write_all(CLEAR.as_bytes());
    }
    error
}

/// Formats the line, as in `ring.rs: two_tokens: exploring, 12,345 states, 3.2 s`.
pub(super) fn line(title: &str, progress: &Progress, elapsed: Duration) -> String {
    let line = format!("{title}: {}, {:.1} s", text::progress(progress), elapsed.as_secs_f64());
    // A wrapped line cannot be overwritten, and 79 columns fit on any terminal.
    line.chars().take(79).collect()
}
