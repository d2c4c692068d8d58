//! Runs `paramcheck api` in a child process.
//!
//! The child reads the request as one line of JSON and prints a line for each event. The server keeps the
//! child's standard input open, and the child must exit when that stream closes. As a result, no child
//! outlives the server, even if the server is killed.
//!
//! The server analyzes and formats documents in its own process. A child first tries both operations
//! ([`trial`]), so that the server can skip a document that would exceed the limits.

use std::fmt;
use std::io::{self, BufReader, Read, Write};
use std::ops::Range;
use std::process::{Child, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::{Duration, Instant};

use paramcheck_base::limits::Stop;
use paramcheck_interface::{Language, Verdict};
use paramcheck_text::source::SourceFile;
use serde::Deserialize;
use serde_json::{Deserializer, Value, json};

use crate::Configuration;

/// The grace period after the time limit, after which a child is killed. Normally the child stops on its own
/// before then.
const GRACE: Duration = Duration::from_secs(1);
/// The time limit for analyzing and formatting a document.
const TRIAL_TIME_LIMIT: Duration = Duration::from_secs(10);
/// The maximum size of a reply, in bytes. A long one consists mostly of the states of a trace, which are not stored.
const MAX_REPLY_BYTES: u64 = 256 << 20;

/// The reason why a job has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum JobError {
    /// The job needs more time or memory.
    Limit(Stop),
    /// The child has rejected the job with this message.
    Rejected(String),
    /// The child has crashed or printed something unexpected. It has this status, unless it is still running.
    NoResult(Option<ExitStatus>),
}

impl JobError {
    /// Classifies the message of a rejection.
    fn of_rejection(message: String) -> Self {
        let limit =
            [Stop::Time, Stop::Memory, Stop::Work].into_iter().find(|stop| stop.to_string() == message);
        limit.map_or(JobError::Rejected(message), JobError::Limit)
    }
}

impl fmt::Display for JobError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        const NO_RESULT: &str = "the child process ended without a result";
        match self {
            JobError::Limit(stop) => stop.fmt(formatter),
            JobError::Rejected(message) => formatter.write_str(message),
            JobError::NoResult(None) => formatter.write_str(NO_RESULT),
            JobError::NoResult(Some(status)) => write!(formatter, "{NO_RESULT} ({status})"),
        }
    }
}

/// The purpose of a child process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JobKind {
    /// A trial run of an analysis that the server will then repeat. The child may use only as much memory as
    /// the server has left.
    Trial,
    /// The check of some properties that are decided together.
    Check,
}

/// The members of an event that the server reads. The others are skipped, so they take no memory.
#[derive(Deserialize)]
struct Event {
    event: String,
    outcome: Option<Report>,
    message: Option<String>,
    property: Option<String>,
    details: Option<Vec<Detail>>,
}

/// A paragraph of a diagnosis.
#[derive(Deserialize)]
struct Detail {
    key: String,
    text: String,
}

/// A message from a child that is still running.
pub(crate) enum Reply {
    /// A property has its verdict.
    Verdict(Report),
    /// This property is still being checked. The diagnosis replaces an earlier one.
    Interim { property: String, diagnosis: Option<Report> },
}

/// A property with its verdict.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Decision {
    pub(crate) property: String,
    pub(crate) verdict: Verdict,
}

/// The result for a property, as the editor shows it.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct Report {
    pub(crate) result: Decision,
    /// The verdict line.
    pub(crate) title: String,
    /// The whole result, as the command line prints it.
    pub(crate) text: String,
    /// The first steps of the counterexample.
    pub(crate) steps: Vec<ReportedStep>,
    /// The messages of the warnings that the check has found.
    warnings: Vec<String>,
    /// The name of the property that shows the cause of a warning. It is checked after the others.
    pub(crate) follow_up: Option<String>,
}

/// A step of a counterexample, with the byte range of its action in the source.
#[derive(Clone, Debug, Deserialize)]
pub(crate) struct ReportedStep {
    pub(crate) label: String,
    pub(crate) span: Option<Range<usize>>,
}

impl Report {
    /// Moves the warnings to the text. The first also goes in the title, which is all that a code lens shows.
    fn with_warnings_shown(mut self) -> Self {
        let warnings = std::mem::take(&mut self.warnings);
        if let Some((first, others)) = warnings.split_first() {
            self.title += &format!("; warning: {first}");
            if !others.is_empty() {
                self.title += &format!(" (and {} more)", others.len());
            }
        }
        for warning in warnings {
            self.text += &format!("    warning: {warning}\n");
        }
        self
    }

    /// Adds the runtime `errors` that the search has found.
    pub(crate) fn with_errors(mut self, errors: &[Report]) -> Self {
        for error in errors {
            self.text += &error.text;
            if self.result.verdict != Verdict::Violated {
                self.steps = error.steps.clone();
            }
        }
        self
    }

    /// Creates the report for a property that is still being checked, unless there are no `details`.
    fn interim(property: &str, details: &[Detail]) -> Option<Self> {
        if details.is_empty() {
            return None;
        }

        let title = format!("checking {property} … not proved so far");
        let mut text = format!("{title}\n");
        for detail in details {
            text +=
                &format!("    {}: {}\n", detail.key.replace('-', " "), detail.text.replace('\n', "\n      "));
        }
        let result = Decision { property: property.to_owned(), verdict: Verdict::Unknown };
        Some(Report { result, title, text, steps: Vec::new(), warnings: Vec::new(), follow_up: None })
    }

    /// Creates the report for a property whose job has failed.
    pub(crate) fn unknown(property: &str, reason: &str) -> Self {
        let title = format!("unknown {property}: {reason}");
        let result = Decision { property: property.to_owned(), verdict: Verdict::Unknown };
        let text = format!("{title}\n");
        Report { result, text, title, steps: Vec::new(), warnings: Vec::new(), follow_up: None }
    }

    /// Reduces the report to its verdict line, to save memory.
    pub(crate) fn without_details(self) -> Self {
        let text = format!("{}\n{} before the details could be stored\n", self.title, Stop::Memory);
        Report { text, steps: Vec::new(), ..self }
    }
}

/// Creates a request that has only the model.
pub(crate) fn request(language: &dyn Language, source: &SourceFile) -> Value {
    let model = json!({ "name": source.name, "text": source.text, "language": language.info().name });
    json!({ "model": model })
}

/// Tests in a child process whether the analysis of a document stays within the limits.
///
/// # Errors
/// The child did not finish. The error gives the reason.
pub(crate) fn trial(request: &Value, configuration: &Configuration) -> Result<(), JobError> {
    let command = (configuration.job_command)(JobKind::Trial, TRIAL_TIME_LIMIT);
    // If no child can be started, the limit on the document's size is the only protection.
    let Ok((process, pipes)) = Process::start(command) else { return Ok(()) };
    pipes.run(request, TRIAL_TIME_LIMIT, drop).map_err(|error| process.explain(error))
}

/// A child process that ends on drop.
pub(crate) struct Process {
    child: Child,
    /// Holds the child's standard input once the request has been written.
    input: Option<mpsc::Receiver<ChildStdin>>,
}

impl Process {
    /// Starts a child, which waits for its job.
    pub(crate) fn start(mut command: Command) -> io::Result<(Process, Pipes)> {
        let child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let (owner, receiver) = mpsc::channel();
        let mut process = Process { child, input: Some(receiver) };
        let (input, output) =
            process.child.stdin.take().zip(process.child.stdout.take()).ok_or(io::ErrorKind::BrokenPipe)?;
        Ok((process, Pipes { input, output, owner }))
    }

    /// Adds the child's exit status to an error that gives no other reason.
    pub(crate) fn explain(mut self, error: JobError) -> JobError {
        match error {
            JobError::NoResult(None) => JobError::NoResult(self.wait()),
            _ => error,
        }
    }

    /// Returns the exit status, if the child ends within the grace period.
    fn wait(&mut self) -> Option<ExitStatus> {
        let begin = Instant::now();
        while begin.elapsed() < GRACE {
            if let Some(status) = self.child.try_wait().ok()? {
                return Some(status);
            }
            thread::sleep(Duration::from_millis(1));
        }
        None
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // A child ends its solver when its input is closed, but not when it is killed.
        let has_job = self.input.take().is_some_and(|input| input.try_recv().is_ok());
        if has_job {
            self.wait();
        }
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// The standard input and output of a [`Process`].
pub(crate) struct Pipes {
    input: ChildStdin,
    output: ChildStdout,
    owner: mpsc::Sender<ChildStdin>,
}

impl Pipes {
    /// Sends `request` and passes each reply to `receive`, until the child is done, exits or exceeds the time limit.
    pub(crate) fn run(
        self,
        request: &Value,
        time_limit: Duration,
        mut receive: impl FnMut(Reply),
    ) -> Result<(), JobError> {
        let request = format!("{request}\n");
        let (sender, replies) = mpsc::channel();
        // Pipes have no timeout, so a thread does the I/O. It ends at the latest when the child is killed.
        let thread = thread::Builder::new().spawn(move || self.exchange(&request, &sender));

        let begin = Instant::now();
        loop {
            match replies.recv_timeout(time_limit.saturating_add(GRACE).saturating_sub(begin.elapsed())) {
                Ok(reply) => receive(reply),
                Err(RecvTimeoutError::Timeout) => return Err(JobError::Limit(Stop::Time)),
                Err(RecvTimeoutError::Disconnected) => break,
            }
        }
        match thread.map(thread::JoinHandle::join) {
            Ok(Ok(outcome)) => outcome,
            Ok(Err(_)) | Err(_) => Err(JobError::NoResult(None)),
        }
    }

    fn exchange(mut self, request: &str, replies: &mpsc::Sender<Reply>) -> Result<(), JobError> {
        // Ignore write errors: a child that was stopped before reading the whole job still prints the reason.
        let _ = self.input.write_all(request.as_bytes());
        let _ = self.owner.send(self.input);

        let output = BufReader::new(self.output.take(MAX_REPLY_BYTES));
        for event in Deserializer::from_reader(output).into_iter::<Event>().map_while(Result::ok) {
            let reply = match (event.event.as_str(), event.outcome, event.property.zip(event.details)) {
                ("verdict", Some(report), _) => Reply::Verdict(report.with_warnings_shown()),
                ("interim", _, Some((property, details))) => {
                    Reply::Interim { diagnosis: Report::interim(&property, &details), property }
                }
                ("rejection", ..) => {
                    return Err(event.message.map_or(JobError::NoResult(None), JobError::of_rejection));
                }
                ("done", ..) => return Ok(()),
                _ => continue,
            };
            if replies.send(reply).is_err() {
                break;
            }
        }
        Err(JobError::NoResult(None))
    }
}

// The children are scripts for a POSIX shell.
#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    /// Runs a shell script in place of the child, and returns the reason why the job failed.
    fn failure(script: &str, time_limit: Duration) -> JobError {
        let mut command = Command::new("sh");
        command.args(["-c", script]);
        let (_process, pipes) = Process::start(command).unwrap();
        // The job is larger than a pipe's buffer, and none of the scripts reads it.
        pipes.run(&json!(" ".repeat(1 << 20)), time_limit, drop).unwrap_err()
    }

    #[test]
    fn a_child_that_misbehaves_fails_the_job() {
        let reject =
            |message: &str| format!(r#"echo '{{"event":"rejection","message":"{message}"}}'; exit 2"#);
        for (script, expected) in [
            (reject("interrupted").as_str(), JobError::Rejected("interrupted".to_owned())),
            (&reject(&Stop::Memory.to_string()), JobError::Limit(Stop::Memory)),
            (r#"printf '{"event":"verdict","outcome":{"title":"pro'; kill -9 $$"#, JobError::NoResult(None)),
            ("exec yes <&-", JobError::NoResult(None)),
            ("echo null", JobError::NoResult(None)),
        ] {
            assert_eq!(failure(script, Duration::MAX), expected, "{script}");
        }
        assert_eq!(failure("exec sleep 3600", Duration::ZERO), JobError::Limit(Stop::Time));
    }
}
