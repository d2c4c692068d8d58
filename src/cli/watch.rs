//! `--watch`: reruns a command whenever one of its files changes.
//!
//! Files are polled for their modification time, length and inode, so a file that an editor has replaced
//! counts as changed. Polling a few files is cheap and, unlike notifications, works on network drives.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use super::error::Error;
use super::exit::Exit;
use super::options::Limits;
use super::session::Session;
use super::{files, supervisor};

/// The interval between polls.
const POLL: Duration = Duration::from_millis(100);
/// The number of polls to wait for a missing file, which an editor may be about to replace.
const MAX_MISSING: u32 = 10;

/// The modification time, length and inode of a file; `None` if it is missing.
type Stamp = Option<(SystemTime, u64, u64)>;

/// Runs `work` in a new session, and again after every change to `paths`, until a signal arrives.
pub(super) fn run(
    paths: &[PathBuf],
    session: &mut Session,
    work: &dyn Fn(&mut Session) -> Result<(), Error>,
) -> Result<(), Error> {
    if paths.iter().any(|path| files::is_stdin(path)) {
        return Err(Error::usage("--watch needs files: standard input (`-`) does not change"));
    }
    supervisor::handle_signals();
    let mut is_first = true;
    loop {
        // Take the stamps first, so that a change during the work is detected afterwards.
        let before = stamps(paths);
        let mut round = session.fresh();
        let result = work(&mut round);
        round.recover(result)?;
        round.finish()?;
        supervisor::enforce(Limits::default());
        if std::mem::replace(&mut is_first, false) {
            let names = itertools::join(paths.iter().map(|path| files::name(path)), ", ");
            session
                .console
                .note(&format!("{}: waiting for changes to {names}; press Ctrl-C to stop", time()));
        }
        let Some(changed) = change(paths, before) else {
            // Ctrl-C is the usual way to stop watching.
            session.exit_with(if supervisor::is_terminated() { Exit::Interrupted } else { Exit::Success });
            return Ok(());
        };
        session.console.note(&format!("{}: {changed} has changed", time()));
        paramcheck_files::forget_inputs();
    }
}

/// Waits for a change and returns the name of a changed file, or `None` after a signal.
fn change(paths: &[PathBuf], mut before: Vec<Stamp>) -> Option<String> {
    let mut changed = None;
    let mut missing = 0;
    loop {
        if supervisor::is_interrupted() {
            return None;
        }
        std::thread::sleep(POLL);
        let now = stamps(paths);
        let is_stable = now == before;
        changed = changed.or_else(|| {
            let pairs = before.iter().zip(&now).position(|(before, now)| before != now);
            pairs.and_then(|position| paths.get(position)).map(|path| files::name(path))
        });
        missing = if now.contains(&None) { missing + 1 } else { 0 };
        // Wait until the file is no longer being written.
        if is_stable && changed.is_some() && (missing == 0 || missing > MAX_MISSING) {
            return changed;
        }
        before = now;
    }
}

fn stamps(paths: &[PathBuf]) -> Vec<Stamp> {
    paths.iter().map(|path| stamp(path)).collect()
}

fn stamp(path: &Path) -> Stamp {
    let found = fs::metadata(path).ok()?;
    #[cfg(unix)]
    let identity = std::os::unix::fs::MetadataExt::ino(&found);
    #[cfg(not(unix))]
    let identity = 0;
    Some((found.modified().unwrap_or(UNIX_EPOCH), found.len(), identity))
}

/// Returns the time of day in UTC.
fn time() -> String {
    let seconds = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_secs() % 86_400;
    format!("{:02}:{:02}:{:02} UTC", seconds / 3600, seconds / 60 % 60, seconds % 60)
}
