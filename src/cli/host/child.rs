//! Runs a child process with limits on time, memory and output, and cleans up after it.
//!
//! The child leads its own [`Group`]. The whole group is killed when the job ends, whether the child
//! exits, a limit is reached, a signal arrives or this thread panics. A process that leaves the group is
//! neither killed nor waited for.

use std::io::Read;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::host::{Finished, HostError};

use crate::cli::supervisor::group::{Census, Group};
use crate::cli::supervisor::leftovers::{self, Leftover, Registration};

/// The maximum number of bytes that a child may write to a stream.
pub(super) const MAX_OUTPUT: usize = 64 << 20;
/// The initial and the maximum interval between polls. Most jobs are short.
const MIN_POLL: Duration = Duration::from_millis(1);
pub(super) const MAX_POLL: Duration = Duration::from_millis(10);
/// The interval between measurements of memory.
const MEMORY_POLL: Duration = Duration::from_millis(200);

/// A running child. Dropping it kills its whole process group.
pub(super) struct Running {
    pub(super) process: Child,
    group: Arc<Group>,
    removal: Option<Registration>,
    /// The limit on the memory of the group, and its peak so far, in bytes.
    max_memory: Option<u64>,
    peak_memory: Option<u64>,
    measured_at: Option<Instant>,
    census: Option<Census>,
}

impl Running {
    /// Starts a command as the leader of a new process group, with its standard output piped.
    pub(super) fn start(command: &mut Command, max_memory: Option<u64>) -> Result<Running, HostError> {
        // Messages are then in English.
        command.env("LC_ALL", "C").stdout(Stdio::piped());

        let spawn = || Group::spawn(command).map(|(process, group)| (process, Arc::new(group)));
        let registered = leftovers::register(spawn, |(_, group)| Leftover::Processes(Arc::clone(group)));
        let ((process, group), removal) = registered.map_err(|error| {
            HostError::Failed(format!("cannot run {}: {error}", command.get_program().display()))
        })?;
        Ok(Running {
            process,
            group,
            removal: Some(removal),
            max_memory,
            peak_memory: None,
            measured_at: None,
            census: None,
        })
    }

    /// Returns the exit status, if the child has ended.
    pub(super) fn status(&mut self) -> Result<Option<ExitStatus>, HostError> {
        self.process.try_wait().map_err(|error| HostError::Failed(format!("cannot be waited for: {error}")))
    }

    /// Fails if the group has reached its limit on memory, as far as is known.
    pub(super) fn check_memory(&mut self) -> Result<(), HostError> {
        if self.measured_at.is_none_or(|time| time.elapsed() >= MEMORY_POLL) {
            self.peak_memory = self.peak_memory.max(self.group.resident(&mut self.census));
            self.measured_at = Some(Instant::now());
        }

        if self.max_memory.is_some() && self.peak_memory >= self.max_memory {
            return Err(HostError::Stopped(Stop::Memory));
        }
        Ok(())
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        // Kill the group first: its id may be reused once the leader has been reaped.
        self.removal = None;
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Runs `program` in `folder`. Its process group may use up to `max_memory` bytes.
pub(super) fn run(
    program: &Path,
    arguments: &[String],
    folder: &Path,
    max_memory: Option<u64>,
    budget: &Budget,
) -> Result<Finished, HostError> {
    // Temporary files disappear with the folder.
    let mut command = Command::new(program);
    command
        .args(arguments)
        .current_dir(folder)
        .env("TMPDIR", folder)
        .stdin(Stdio::null())
        .stderr(Stdio::piped());
    budget.check().map_err(HostError::Stopped)?;
    let mut child = Running::start(&mut command, max_memory)?;

    let is_over_limit = Arc::new(AtomicBool::new(false));
    let check_output = || match is_over_limit.load(Ordering::Relaxed) {
        true => {
            Err(HostError::Failed(format!("{} wrote more than {} MiB", program.display(), MAX_OUTPUT >> 20)))
        }
        false => Ok(()),
    };
    let output = read_in_background(child.process.stdout.take(), &is_over_limit);
    let errors = read_in_background(child.process.stderr.take(), &is_over_limit);

    let mut interval = MIN_POLL;
    let status = loop {
        if let Some(status) = child.status()? {
            break status;
        }
        check_output()?;
        child.check_memory()?;
        budget.check().map_err(HostError::Stopped)?;
        std::thread::sleep(interval);
        interval = (interval * 2).min(MAX_POLL);
    };
    let memory = child.peak_memory;
    drop(child);

    let stdout = drain(&output, budget)?;
    let stderr = drain(&errors, budget)?;
    check_output()?;
    #[cfg(unix)]
    let signal = std::os::unix::process::ExitStatusExt::signal(&status);
    #[cfg(not(unix))]
    let signal = None;
    Ok(Finished { code: status.code(), signal, stdout, stderr, memory })
}

/// Waits for the output of a child that has exited.
fn drain(stream: &Receiver<Vec<u8>>, budget: &Budget) -> Result<String, HostError> {
    let budget = budget.for_evidence();
    loop {
        match stream.recv_timeout(MAX_POLL) {
            Ok(bytes) => return Ok(text(&bytes)),
            Err(RecvTimeoutError::Timeout) => budget.check().map_err(HostError::Stopped)?,
            Err(RecvTimeoutError::Disconnected) => {
                return Err(HostError::Failed("cannot read the output of the verifier".to_owned()));
            }
        }
    }
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

/// Reads a stream on a new thread, until its end or until [`MAX_OUTPUT`] is exceeded.
fn read_in_background(
    stream: Option<impl Read + Send + 'static>,
    is_over_limit: &Arc<AtomicBool>,
) -> Receiver<Vec<u8>> {
    let (send, receive) = channel();
    let is_over_limit = Arc::clone(is_over_limit);
    std::thread::spawn(move || {
        let mut bytes = Vec::new();
        if let Some(stream) = stream {
            let _ = stream.take(MAX_OUTPUT as u64 + 1).read_to_end(&mut bytes);
        }
        if bytes.len() > MAX_OUTPUT {
            is_over_limit.store(true, Ordering::Relaxed);
        }
        let _ = send.send(bytes);
    });
    receive
}
