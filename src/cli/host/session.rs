//! A child process that replies to several requests, such as a solver.

use std::io::{BufRead, BufReader, Read, Write};
use std::path::Path;
use std::process::{ChildStdin, ChildStdout, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, SyncSender, channel, sync_channel};
use std::thread;

use paramcheck_base::limits::Budget;
use paramcheck_interface::host::{HostError, Session};

use super::child::{MAX_OUTPUT, MAX_POLL, Running};

/// The number of lines that may wait to be received. A child that prints more is blocked.
const MAX_WAITING: usize = 16;

/// The child with its two pipes. Each has a thread, so that a child that neither reads nor writes cannot block the caller.
pub(super) struct Pipes {
    child: Running,
    input: Sender<String>,
    lines: Receiver<String>,
}

impl Pipes {
    /// Starts `program`. Its process group may use up to `max_memory` bytes.
    pub(super) fn start(
        program: &Path,
        arguments: &[String],
        max_memory: Option<u64>,
    ) -> Result<Pipes, HostError> {
        let mut command = Command::new(program);
        command.args(arguments).stdin(Stdio::piped()).stderr(Stdio::null());
        let mut child = Running::start(&mut command, max_memory)?;

        let (input, requests) = channel();
        let stdin = child.process.stdin.take().expect("the input is piped");
        thread::spawn(move || write_all(stdin, &requests));

        let (replies, lines) = sync_channel(MAX_WAITING);
        let stdout = child.process.stdout.take().expect("the output is piped");
        thread::spawn(move || read_lines(stdout, &replies));
        Ok(Pipes { child, input, lines })
    }

    /// Fails if the child has ended.
    fn check_status(&mut self) -> Result<(), HostError> {
        let Some(status) = self.child.status()? else { return Ok(()) };
        Err(HostError::Failed(match status.code() {
            Some(code) => format!("ended with exit code {code}"),
            None => "crashed".to_owned(),
        }))
    }
}

impl Session for Pipes {
    fn ask(&mut self, input: &str, last: &str, budget: &Budget) -> Result<String, HostError> {
        // If the child has closed its input, the end of its output will tell.
        let _ = self.input.send(input.to_owned());

        let mut output = String::new();
        while output.len() <= MAX_OUTPUT {
            budget.check().map_err(HostError::Stopped)?;
            match self.lines.recv_timeout(MAX_POLL) {
                Ok(line) if line.starts_with(last) => return Ok(output + &line),
                Ok(line) => output += &line,
                Err(RecvTimeoutError::Timeout) => self.child.check_memory()?,
                Err(RecvTimeoutError::Disconnected) => {
                    self.check_status()?;
                    thread::sleep(MAX_POLL);
                }
            }
        }
        Err(HostError::Failed(format!("wrote more than {} MiB", MAX_OUTPUT >> 20)))
    }
}

fn write_all(mut stdin: ChildStdin, requests: &Receiver<String>) {
    for request in requests {
        if stdin.write_all(request.as_bytes()).is_err() {
            return;
        }
    }
}

fn read_lines(stdout: ChildStdout, replies: &SyncSender<String>) {
    let mut stdout = BufReader::new(stdout);
    loop {
        let mut line = Vec::new();
        let length = stdout.by_ref().take(MAX_OUTPUT as u64).read_until(b'\n', &mut line);
        if matches!(length, Ok(0) | Err(_))
            || replies.send(String::from_utf8_lossy(&line).into_owned()).is_err()
        {
            return;
        }
    }
}
