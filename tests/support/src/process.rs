//! Child processes with a deadline. Tests start every process through [`Watched`], so that none can hang the suite.
//!
//! A watchdog thread kills a process that outlives its deadline. This ends any wait for its exit or its output, and
//! the test then fails with the command line.

use std::ops::{Deref, DerefMut};
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::sync::mpsc;
use std::sync::mpsc::{RecvTimeoutError, Sender};
use std::thread::JoinHandle;
use std::time::Duration;
use std::{fs, io, thread};

use crate::scale::is_long;

/// The lifetime of a process, far beyond what any test needs on a loaded machine.
const DEADLINE: Duration = Duration::from_secs(5 * 60);
/// The same for the long tests.
const LONG_DEADLINE: Duration = Duration::from_secs(60 * 60);

/// The methods of [`Command`] that start a process, with a deadline.
pub trait Watched {
    /// Like [`Command::spawn`].
    fn spawn_watched(&mut self) -> io::Result<Process>;

    /// Like [`Command::output`], but always captures both output streams and gives no input.
    fn output_watched(&mut self) -> io::Result<Output>;

    /// Like [`Command::status`].
    fn status_watched(&mut self) -> io::Result<ExitStatus> {
        self.spawn_watched()?.wait()
    }
}

impl Watched for Command {
    fn spawn_watched(&mut self) -> io::Result<Process> {
        Process::spawn(self, if is_long() { LONG_DEADLINE } else { DEADLINE })
    }

    fn output_watched(&mut self) -> io::Result<Output> {
        self.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        self.spawn_watched()?.wait_with_output()
    }
}

/// A child process. Waiting for it or dropping it panics if it was killed at its deadline.
pub struct Process {
    child: Child,
    /// Absent once the process has been reaped, because its ID may then be reused.
    watchdog: Option<Watchdog>,
}

impl Process {
    /// Starts a process that is killed after `deadline`.
    pub fn spawn(command: &mut Command, deadline: Duration) -> io::Result<Process> {
        let child = command.spawn()?;
        let id = child.id();
        let message = format!("killed after {deadline:?}: {command:?}");
        let (cancel, canceled) = mpsc::channel();
        let thread = thread::spawn(move || {
            if canceled.recv_timeout(deadline) == Err(RecvTimeoutError::Timeout) {
                kill_tree(&id.to_string());
                panic!("{message}");
            }
        });
        Ok(Process { child, watchdog: Some(Watchdog { cancel, thread: Some(thread) }) })
    }

    /// Like [`Child::wait`].
    pub fn wait(&mut self) -> io::Result<ExitStatus> {
        let status = self.child.wait()?;
        self.watchdog = None;
        Ok(status)
    }

    /// Like [`Child::try_wait`].
    pub fn try_wait(&mut self) -> io::Result<Option<ExitStatus>> {
        self.child.try_wait()?.map(|_| self.wait()).transpose()
    }

    /// Like [`Child::wait_with_output`].
    pub fn wait_with_output(self) -> io::Result<Output> {
        self.child.wait_with_output()
    }
}

impl Deref for Process {
    type Target = Child;

    fn deref(&self) -> &Child {
        &self.child
    }
}

impl DerefMut for Process {
    fn deref_mut(&mut self) -> &mut Child {
        &mut self.child
    }
}

/// The thread that waits for a deadline. Dropping the watchdog ends the thread, and propagates its panic.
struct Watchdog {
    cancel: Sender<()>,
    thread: Option<JoinHandle<()>>,
}

impl Drop for Watchdog {
    fn drop(&mut self) {
        let _ = self.cancel.send(());
        if let Some(Err(panic)) = self.thread.take().map(JoinHandle::join)
            && !thread::panicking()
        {
            std::panic::resume_unwind(panic);
        }
    }
}

/// Kills a process and, on Linux and Windows, its descendants, which may hold its pipes open.
fn kill_tree(id: &str) {
    if cfg!(windows) {
        let _ = Command::new("taskkill").args(["/F", "/T", "/PID", id]).output();
        return;
    }
    // A stopped process starts no further children.
    let _ = Command::new("kill").args(["-STOP", id]).output();
    for task in fs::read_dir(format!("/proc/{id}/task")).into_iter().flatten().flatten() {
        let children = fs::read_to_string(task.path().join("children")).unwrap_or_default();
        children.split_whitespace().for_each(kill_tree);
    }
    let _ = Command::new("kill").args(["-KILL", id]).output();
}
