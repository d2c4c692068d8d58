//! The progress line on standard error, and the current diagnoses above it.
//!
//! They are drawn on their own thread, because a terminal may block and the supervisor must not. The total amount
//! of work is unknown, so the line shows a phase and a count instead of a bar. The whole region is erased before anything
//! else is printed, so it has to fit on the screen. If standard output is a pipe, its reader may print at any time, and
//! erasing could hit those lines. Each diagnosis is then printed once, and stays.

use std::collections::BTreeSet;
use std::io::{self, IsTerminal, StderrLock, Write};
use std::sync::{Mutex, Once};
use std::time::{Duration, Instant};
use std::{slice, thread};

use paramcheck_base::limits::{Phase, Progress};
use paramcheck_driver::text;
use paramcheck_interface::{CheckResult, Detail, Status};
use paramcheck_text::printable::{self, Color};
use terminal_size::{Height, Width};
use unicode_width::UnicodeWidthChar;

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
/// The size of a terminal that reports none.
const DEFAULT_SCREEN: Screen = Screen { columns: 80, rows: 24 };
/// The last line of the diagnoses, if the screen has no room for all.
const MORE: &str = "  … Ctrl-C stops, and prints the rest";

/// The task that the line describes.
struct Task {
    title: String,
    begin: Instant,
}

/// The interim result of a property.
struct Note {
    property: String,
    header: String,
    details: Vec<Detail>,
}

/// The size of a terminal, in characters.
#[derive(Clone, Copy)]
pub(super) struct Screen {
    pub(super) columns: usize,
    pub(super) rows: usize,
}

/// The current diagnoses, in the order in which their properties first had one.
static NOTES: Mutex<Vec<Note>> = Mutex::new(Vec::new());
static TASK: Mutex<Option<Task>> = Mutex::new(None);
/// The lines above the progress line, if that is on the screen.
static DRAWN: Mutex<Option<Vec<String>>> = Mutex::new(None);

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
    drop(erase());
}

/// Shows an interim result in place of the last one for its property.
pub(in crate::cli) fn note(result: &CheckResult) {
    let Status::Unknown { unknown } = &result.status else {
        unreachable!("an interim result has no verdict")
    };
    let property = result.property.name.clone();
    let header = format!("  checking  {property}: {} (Ctrl-C stops)\n", unknown.text);
    let note = Note { property, header, details: result.details.clone() };

    let mut notes = lock(&NOTES);
    match notes.iter_mut().find(|old| old.property == note.property) {
        Some(old) => *old = note,
        None => notes.push(note),
    }
}

/// Removes the interim result of a property that has its verdict.
pub(in crate::cli) fn withdraw_note(property: &str) {
    lock(&NOTES).retain(|note| note.property != property);
}

/// Formats the current diagnoses for a screen of this many `columns`, whose last one stays free. Omits the paragraphs
/// that have been `shown`, and adds the others to them.
fn diagnoses(columns: usize, shown: &mut BTreeSet<String>) -> String {
    let style = &text::Style { width: columns.saturating_sub(1), ..text::Style::default() };
    let mut lines = String::new();
    for Note { header, details, .. } in lock(&NOTES).iter() {
        // Several properties may rely on the same lemma.
        let mut paragraphs =
            Vec::from_iter(details.iter().map(|detail| text::details(slice::from_ref(detail), style)));
        paragraphs.retain(|paragraph| shown.insert(paragraph.clone()));
        if !paragraphs.is_empty() {
            lines += header;
            lines += &paragraphs.concat();
        }
    }
    printable::filter(&lines, Color::Off).to_string()
}

/// Returns the lines of `text` that fit above the progress line. A line that wraps or scrolls away could not be erased.
pub(super) fn fitted(text: &str, screen: Screen) -> Vec<String> {
    let room = screen.rows.saturating_sub(2);
    let mut lines = Vec::from_iter(text.lines());
    if lines.len() > room {
        lines.truncate(room);
        if let Some(last) = lines.last_mut() {
            *last = MORE;
        }
    }
    lines.into_iter().map(|line| clipped(line, screen)).collect()
}

/// Cuts a line before the last column, where some terminals already wrap.
fn clipped(line: &str, screen: Screen) -> String {
    let mut width = 0;
    let mut clipped = String::new();
    for character in line.chars() {
        width += character.width().unwrap_or(0);
        if width >= screen.columns {
            break;
        }
        clipped.push(character);
    }
    clipped
}

fn screen() -> Screen {
    match terminal_size::terminal_size_of(io::stderr()) {
        Some((Width(columns), Height(rows))) => Screen { columns: columns.into(), rows: rows.into() },
        None => DEFAULT_SCREEN,
    }
}

fn draw() {
    // Debug assertions are off in both profiles, so they do not identify a debug build.
    let mut notice = (env!("PARAMCHECK_PROFILE") == "debug").then_some(DEBUG_NOTICE);
    let is_erasable = io::stdout().is_terminal();
    let mut printed = BTreeSet::new();
    loop {
        thread::sleep(INTERVAL);
        let mut error = io::stderr().lock();
        let (status, elapsed) = match &*lock(&TASK) {
            Some(Task { title, begin }) if begin.elapsed() >= DELAY => {
                (line(title, &PROGRESS, begin.elapsed()), begin.elapsed())
            }
            _ => continue,
        };
        if elapsed >= LONG_TASK
            && let Some(notice) = notice.take()
        {
            let _ = writeln!(erase(), "{notice}");
        }

        let screen = screen();
        let mut lines = Vec::new();
        if is_erasable {
            lines = fitted(&diagnoses(screen.columns, &mut BTreeSet::new()), screen);
        } else {
            let new = diagnoses(screen.columns, &mut printed);
            if !new.is_empty() {
                let _ = erase().write_all(new.as_bytes());
            }
        }

        // Diagnoses that have not changed stay as they are, so that they can be selected and do not flicker.
        let mut drawn = lock(&DRAWN);
        let mut update = CLEAR.to_owned();
        if drawn.as_ref() != Some(&lines) {
            update = erasure(drawn.as_deref().unwrap_or_default());
            update.extend(lines.iter().map(|line| format!("{line}\n")));
        }
        *drawn = Some(lines);
        let _ = error.write_all((update + &clipped(&status, screen)).as_bytes());
    }
}

/// Returns the control sequence that erases the progress line, and these `lines` above it.
fn erasure(lines: &[String]) -> String {
    if lines.is_empty() { CLEAR.to_owned() } else { format!("\r\x1b[{}A\x1b[J", lines.len()) }
}

/// Erases the line and the diagnoses. They are not drawn again while the returned lock is held.
pub(in crate::cli) fn erase() -> StderrLock<'static> {
    let mut error = io::stderr().lock();
    if let Some(lines) = lock(&DRAWN).take() {
        let _ = error.write_all(erasure(&lines).as_bytes());
    }
    error
}

/// Like [`erase`], but then prints the diagnoses in full. That is for a run that ends before its results have them.
pub(super) fn keep_diagnoses() -> StderrLock<'static> {
    let mut error = erase();
    if io::stdout().is_terminal() {
        let _ = error.write_all(diagnoses(screen().columns, &mut BTreeSet::new()).as_bytes());
    }
    error
}

/// Formats the line, as in `ring.rs: two_tokens: exploring, 12,345 states, 3.2 s`.
pub(super) fn line(title: &str, progress: &Progress, elapsed: Duration) -> String {
    format!("{title}: {}, {:.1} s", text::progress(progress), elapsed.as_secs_f64())
}
