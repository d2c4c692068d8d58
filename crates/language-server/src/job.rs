//! Jobs: the protocol between the server and a child process that decides one property.
//!
//! The child reads a [`Job`] as one line of JSON and prints one line: the result of [`Job::run`], or
//! `{"stopped":"time"}` (or `"memory"`, `"interrupted"`) if it was stopped from outside. The server keeps the
//! child's standard input open, and the child must exit when it is closed. So no child outlives the server, even
//! if the server is killed.
//!
//! The server analyzes and formats documents in its own memory. A child tries both first ([`Jobs::try_analysis`]),
//! so that the server can decline a document that exceeds the limits.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};

use crate::analysis::Analysis;
use crate::answer::{Answer, Subject};
use crate::document::Language;
use crate::format::formatted;

/// The time after its limit at which a child is killed. It should have stopped by itself before.
const GRACE: Duration = Duration::from_secs(1);
/// The maximum number of steps of a counterexample that are listed with their places.
const MAX_STEPS: usize = 10_000;
/// The maximum size of a reply. The server keeps every reply in memory.
const MAX_REPLY_BYTES: u64 = 16 << 20;

/// One property of one document, to be decided by a child process.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Job {
    pub(crate) name: String,
    pub(crate) language: Language,
    pub(crate) text: String,
    /// The index of the property; `None` to only analyze and format the document.
    pub(crate) property: Option<usize>,
}

impl Job {
    /// Reads the document and calls `decide` with its system and the index of the property. `None` means a bug,
    /// unless the job has no property.
    pub fn run(&self, decide: impl FnOnce(&Subject<'_>, usize) -> Option<Answer>) -> Option<Answer> {
        let analysis = Analysis::new(&self.text, self.language);
        let Some(property) = self.property else {
            if !analysis.is_skipped() {
                std::hint::black_box(formatted(&self.text, self.language));
            }
            return None;
        };
        let mut answer = analysis.with_subject(&self.name, |subject| decide(subject, property))?;
        answer.steps.truncate(MAX_STEPS);
        Some(answer)
    }
}

/// The time limit for analyzing and formatting a document.
const ANALYSIS_TIME_LIMIT: Duration = Duration::from_secs(10);

/// Builds the command of a child process with the given time limit.
#[derive(Clone)]
pub(crate) struct Jobs(pub(crate) Arc<dyn Fn(Duration) -> Command + Send + Sync>);

impl Jobs {
    /// Analyzes and formats a document in a child process.
    ///
    /// # Errors
    /// The reason why the analysis did not finish.
    pub(crate) fn try_analysis(&self, text: &str, language: Language) -> Result<(), String> {
        let job = Job { name: String::new(), language, text: text.to_owned(), property: None };
        // If no child can be started, the size limits of the analysis are the only protection.
        let Ok((_process, pipes)) = Process::start(self.0(ANALYSIS_TIME_LIMIT)) else { return Ok(()) };
        pipes.decide(&job, ANALYSIS_TIME_LIMIT).map_or(Ok(()), |unknown| Err(unknown.title))
    }
}

/// The line that a child prints.
#[derive(Deserialize)]
#[serde(untagged)]
enum Reply {
    Stopped { stopped: String },
    Finished(Option<Answer>),
}

/// A child process, which is killed when this is dropped.
pub(crate) struct Process(Child);

impl Process {
    /// Starts a child, which waits for its job.
    pub(crate) fn start(mut command: Command) -> io::Result<(Process, Pipes)> {
        let mut process = Process(command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?);
        let (input, output) =
            process.0.stdin.take().zip(process.0.stdout.take()).ok_or(io::ErrorKind::BrokenPipe)?;
        Ok((process, Pipes { input, output }))
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The standard input and output of a [`Process`].
pub(crate) struct Pipes {
    input: ChildStdin,
    output: ChildStdout,
}

impl Pipes {
    /// Sends `job` and waits for its result, until the child ends or is overdue. `None` means a bug.
    pub(crate) fn decide(self, job: &Job, time_limit: Duration) -> Option<Answer> {
        let begin = Instant::now();
        let request = serde_json::to_string(job).ok()? + "\n";
        let (sender, receiver) = mpsc::channel();
        // Pipes have no timeout. The thread ends when the child is killed, at the latest.
        let _ = thread::Builder::new().spawn(move || sender.send(self.exchange(&request)));
        let reply = match receiver.recv_timeout(time_limit.saturating_add(GRACE)) {
            Err(RecvTimeoutError::Timeout) => Some(Reply::Stopped { stopped: "time".to_owned() }),
            received => received.ok().flatten(),
        };
        let reason = match reply {
            Some(Reply::Finished(answer)) => return answer,
            Some(Reply::Stopped { stopped }) if stopped == "interrupted" => stopped,
            Some(Reply::Stopped { stopped }) => format!("{stopped} limit reached"),
            None => "the process that was deciding it ended without a result".to_owned(),
        };
        Some(Answer::unknown(&format!("{reason} ({:.1} s)", begin.elapsed().as_secs_f64())))
    }

    fn exchange(mut self, request: &str) -> Option<Reply> {
        // A child that was stopped before it had read everything has still printed why.
        let _ = self.input.write_all(request.as_bytes());
        let mut line = String::new();
        BufReader::new(self.output.take(MAX_REPLY_BYTES)).read_line(&mut line).ok()?;
        serde_json::from_str(&line).ok()
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    /// Returns the title of the result, without its time, when a shell script plays the child.
    fn title(script: &str, time_limit: Duration) -> Option<String> {
        let mut command = Command::new("sh");
        command.args(["-c", script]);
        let (_process, pipes) = Process::start(command).unwrap();
        // More than a pipe holds, and no script reads it.
        let job = Job {
            name: String::new(),
            language: Language::Ccs,
            text: " ".repeat(1 << 20),
            property: Some(0),
        };
        Some(pipes.decide(&job, time_limit)?.title.split(" (").next()?.to_owned())
    }

    #[test]
    fn a_child_that_misbehaves_leaves_the_property_unknown() {
        let died = "unknown: the process that was deciding it ended without a result";
        for (script, expected) in [
            (r#"echo '{"stopped":"memory"}'; exit 3"#, Some("unknown: memory limit reached")),
            (r#"echo '{"stopped":"interrupted"}'; exit 130"#, Some("unknown: interrupted")),
            (r#"printf '{"verdict":"proved","title":"pro'; kill -9 $$"#, Some(died)),
            ("exec yes <&-", Some(died)),
            ("echo null", None),
        ] {
            assert_eq!(title(script, Duration::MAX).as_deref(), expected, "{script}");
        }
        assert_eq!(title("exec sleep 3600", Duration::ZERO).unwrap(), "unknown: time limit reached");
    }
}
