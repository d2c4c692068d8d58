//! The protocol between the server and a child process that checks one property.
//!
//! The child reads a [`Job`] as one line of JSON and prints a [`Reply`] as one line. The server keeps the
//! child's standard input open, and the child must exit when that stream closes. As a result, no child
//! outlives the server, even if the server is killed.
//!
//! The server analyzes and formats documents in its own process. A child first tries both operations
//! ([`Job::trial`]), so that the server can skip a document that would exceed the limits.

use std::hint::black_box;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::ops::Range;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::sync::Arc;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_driver::{Request, check_with_defaults, language_of, load, prepare, replay_on, select, text};
use paramcheck_interface::{
    Bug, CheckResult, End, Failure, Language, Model, Options, Settings, Trace, Verdict,
};
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::source::SourceFile;
use serde::{Deserialize, Serialize};

use crate::Configuration;
use crate::analysis::Analysis;

/// The grace period after the time limit, after which a child is killed. Normally the child stops on its own
/// before then.
const GRACE: Duration = Duration::from_secs(1);
/// The time limit for analyzing and formatting a document.
const TRIAL_TIME_LIMIT: Duration = Duration::from_secs(10);
/// The maximum number of steps of a counterexample that are listed with their positions.
const MAX_STEPS: usize = 10_000;
/// The maximum size of a reply, in bytes. The server keeps every reply in memory.
const MAX_REPLY_BYTES: u64 = 16 << 20;

/// One property of one document, to be checked by a child process.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Job {
    language: String,
    name: String,
    text: String,
    /// The name of the property; `None` to only analyze and format the document.
    pub(crate) property: Option<String>,
}

/// The purpose of a child process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JobKind {
    /// A trial run of an analysis that the server will then repeat. The child may use only as much memory as
    /// the server has left.
    Trial,
    /// The check of one property.
    Check,
}

/// The result of a [`Job`].
#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Reply {
    /// The document was analyzed and formatted.
    Analyzed,
    /// The property was checked.
    Checked(Report),
    /// The job did not finish, for this reason.
    Failed(String),
}

/// The result for a property, as the editor shows it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Report {
    pub(crate) verdict: Verdict,
    /// The verdict line.
    pub(crate) title: String,
    /// The whole result, as the command line prints it.
    pub(crate) text: String,
    /// The first steps of the counterexample.
    pub(crate) steps: Vec<ReportedStep>,
}

/// A step of a counterexample, with the byte range of its action in the source.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct ReportedStep {
    pub(crate) label: String,
    pub(crate) span: Option<Range<usize>>,
}

impl Report {
    /// Creates the report for a property whose job has failed.
    pub(crate) fn unknown(property: &str, reason: &str) -> Self {
        let title = format!("unknown {property}: {reason}");
        Report { verdict: Verdict::Unknown, text: format!("{title}\n"), title, steps: Vec::new() }
    }

    /// Reduces the report to its verdict line, to save memory.
    pub(crate) fn without_details(self) -> Self {
        let text = format!("{}\n{} before the details could be stored\n", self.title, Stop::Memory);
        Report { text, steps: Vec::new(), ..self }
    }
}

/// Returns the first steps of a counterexample. They have no source positions if the budget is exhausted.
fn steps(model: Box<dyn Model>, trace: &Trace, budget: &Budget) -> Vec<ReportedStep> {
    let mut prefix = Trace { property: None, witnesses: Vec::new(), end: End::Open, ..trace.clone() };
    prefix.steps.truncate(MAX_STEPS);
    // Engines need not record source positions, but replay adds them.
    if prefix.steps.iter().all(|step| step.event.span.is_none()) {
        let replayed =
            prepare(model, &prefix, budget).ok().and_then(|model| replay_on(&*model, &prefix, budget).ok());
        prefix = replayed.map_or(prefix, |replayed| replayed.trace);
    }
    let events = prefix.steps.into_iter().map(|step| step.event);
    events
        .map(|event| ReportedStep { label: event.label, span: event.span.map(|span| span.start..span.end) })
        .collect()
}

impl Job {
    pub(crate) fn new(language: &dyn Language, source: &SourceFile, property: Option<String>) -> Self {
        let SourceFile { name, text } = source.clone();
        Job { language: language.info().name.to_owned(), name, text, property }
    }

    /// Runs the job in this process, on one thread, with the default settings and engine.
    pub fn run(self, languages: &[&'static dyn Language], budget: &Budget) -> Reply {
        self.try_run(languages, budget).unwrap_or_else(|failure| Reply::Failed(failure.to_string()))
    }

    fn try_run(self, languages: &[&'static dyn Language], budget: &Budget) -> Result<Reply, Failure> {
        let language = language_of(languages, &self.name, Some(&self.language))?;
        let source = Arc::new(SourceFile::new(self.name, self.text));
        let Some(property) = self.property else {
            let analysis = Analysis::new(language, &source);
            black_box((analysis, language.format(&source).is_ok()));
            return Ok(Reply::Analyzed);
        };
        let Some(mut model) = load(languages, language, source, &Settings::default(), budget).model else {
            budget.check()?;
            return Err(Bug::new("the model loads in the server, but not in the child process").into());
        };
        let selected = select(model.as_mut(), &[Request { text: property.clone(), kind: None }]);
        let mut results =
            check_with_defaults(model.as_ref(), &selected.properties, &Options::default(), budget)?;
        // Advice suggests shell commands, which are of no use in an editor.
        results.iter_mut().for_each(|result| result.advice.clear());
        let result = results.iter().find(|result| result.property.name == property);
        let result = result.ok_or_else(|| Bug::new(format!("there is no result for `{property}`")))?;
        // Any other result is a runtime error that the search has found.
        let trace = result.trace().or_else(|| results.iter().find_map(CheckResult::trace));
        let print = |result| text::result(result, &text::Style::default(), &|_| String::new());
        Ok(Reply::Checked(Report {
            verdict: result.verdict(),
            title: text::verdict_line(result, false).split_whitespace().join(" "),
            text: results.iter().map(print).collect(),
            steps: trace.map(|trace| steps(model, trace, budget)).unwrap_or_default(),
        }))
    }

    /// Runs a job that has no property in a child process, to test whether the analysis stays within the
    /// limits.
    ///
    /// # Errors
    /// The job did not finish. The error gives the reason.
    pub(crate) fn trial(&self, configuration: &Configuration) -> Result<(), String> {
        // If no child can be started, the limit on the document's size is the only protection.
        let Ok((_process, pipes)) =
            Process::start((configuration.job_command)(JobKind::Trial, TRIAL_TIME_LIMIT))
        else {
            return Ok(());
        };
        match pipes.run(self, TRIAL_TIME_LIMIT) {
            Reply::Failed(reason) => Err(reason),
            Reply::Analyzed | Reply::Checked(_) => Ok(()),
        }
    }
}

/// A child process that is killed on drop.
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
    /// Sends `job` and waits for the reply, until the child exits or exceeds the time limit.
    pub(crate) fn run(self, job: &Job, time_limit: Duration) -> Reply {
        let request = serde_json::to_string(job).unwrap_or_default() + "\n";
        let (sender, receiver) = mpsc::channel();
        // Pipes have no timeout, so a thread does the I/O. It ends at the latest when the child is killed.
        let _ = thread::Builder::new().spawn(move || sender.send(self.exchange(&request)));
        match receiver.recv_timeout(time_limit.saturating_add(GRACE)) {
            Ok(Some(reply)) => reply,
            Err(RecvTimeoutError::Timeout) => Reply::Failed(Stop::Time.to_string()),
            Ok(None) | Err(_) => Reply::Failed("the child process ended without a result".to_owned()),
        }
    }

    fn exchange(mut self, request: &str) -> Option<Reply> {
        // Ignore write errors: a child that was stopped before reading the whole job still prints the reason.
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

    /// Runs a shell script in place of the child, and returns the reason why the job failed.
    fn failure(script: &str, time_limit: Duration) -> String {
        let mut command = Command::new("sh");
        command.args(["-c", script]);
        let (_process, pipes) = Process::start(command).unwrap();
        // The job is larger than a pipe's buffer, and none of the scripts reads it.
        let job =
            Job { language: String::new(), name: String::new(), text: " ".repeat(1 << 20), property: None };
        match pipes.run(&job, time_limit) {
            Reply::Failed(reason) => reason,
            reply => panic!("{reply:?}"),
        }
    }

    #[test]
    fn a_child_that_misbehaves_fails_the_job() {
        let died = "the child process ended without a result";
        for (script, expected) in [
            (r#"echo '{"failed":"interrupted"}'; exit 130"#, "interrupted"),
            (r#"printf '{"checked":{"verdict":"proved","title":"pro'; kill -9 $$"#, died),
            ("exec yes <&-", died),
            ("echo null", died),
        ] {
            assert_eq!(failure(script, Duration::MAX), expected, "{script}");
        }
        assert_eq!(failure("exec sleep 3600", Duration::ZERO), Stop::Time.to_string());
    }
}
