//! The interface of a back end: jobs, their outputs, and the result.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::program::Program;
use paramcheck_program::replay::Counterexample;
use paramcheck_text::printable::is_control;

use crate::writers::NotWritable;

/// An external verifier that checks programs.
pub trait Backend: std::fmt::Debug + Sync {
    /// Describes the back end.
    fn about(&self) -> About;

    /// Returns the next job or the result, given the outputs `done` of all previous jobs, in order. Reports
    /// [`Unknown::Stopped`] if `budget` is exhausted.
    fn next(&self, program: &Program<'_>, done: &[Output], budget: &Budget) -> Next;

    /// Returns a remark on the counterexample that the outputs `done` have led to.
    fn remark(&self, _program: &Program<'_>, _done: &[Output]) -> Option<&'static str> {
        None
    }

    /// Whether the verifier computes with mathematical integers, so that a variable needs no bounds.
    fn has_integers(&self) -> bool {
        false
    }
}

/// The description of a back end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct About {
    /// The name that selects it, in lowercase letters and digits.
    pub name: &'static str,
    /// The tool's official name.
    pub title: &'static str,
    /// Its verification technique, in a few words.
    pub(crate) technique: &'static str,
    /// The executables that it requires.
    pub tools: &'static [Tool],
}

/// A program that has to be installed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tool {
    /// Its possible names, in order of preference. Jobs always refer to it by the first name.
    pub names: &'static [&'static str],
    /// An installation hint, such as `Debian package spin`.
    pub package: &'static str,
}

/// A command to run in a scratch directory. All jobs of one check share the directory, which is removed
/// afterward.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Job {
    /// The names and contents of the files to write before the command runs.
    pub files: Vec<(String, String)>,
    /// The executable.
    pub command: Command,
    /// The arguments. The command runs in the scratch directory, with empty standard input.
    pub arguments: Vec<String>,
    /// The file that a successful run creates, if the next job needs one.
    pub makes: Option<&'static str>,
}

impl Job {
    /// A job without files. The arguments are separated by spaces.
    pub(super) fn new(command: Command, arguments: &str) -> Job {
        let arguments = arguments.split_whitespace().map(str::to_owned).collect();
        Job { files: Vec::new(), command, arguments, makes: None }
    }

    /// Runs the job with a program in the file `name`, or gives up if the program could not be written.
    pub(super) fn with_program(mut self, name: &str, text: Result<String, NotWritable>) -> Next {
        match text {
            Ok(text) => self.files.insert(0, (name.to_owned(), text)),
            Err(NotWritable::Stopped(stop)) => {
                return Next::Done(BackendResult::Unknown(Unknown::Stopped(stop)));
            }
            Err(reason) => {
                return Next::Done(BackendResult::Unknown(Unknown::Rejected(reason.to_string())));
            }
        }
        Next::Run(self)
    }
}

/// The executable of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command {
    /// The tool at this position of [`About::tools`].
    Tool(usize),
    /// The file name of an executable that an earlier job built in the scratch directory.
    Made(&'static str),
}

/// The output and exit status of a job. A job that is interrupted (by a limit or Ctrl-C) has no output, and
/// ends the check.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Output {
    /// The exit code, or `None` if a signal killed the job.
    pub code: Option<i32>,
    /// The signal that killed the job, if known.
    pub signal: Option<i32>,
    /// Standard output.
    pub stdout: String,
    /// Standard error.
    pub stderr: String,
}

impl Output {
    /// Describes the exit status, as in `exit code 1` or `ended by signal 9`.
    pub fn end(&self) -> String {
        match (self.code, self.signal) {
            (Some(code), _) => format!("exit code {code}"),
            (None, Some(signal)) => format!("ended by signal {signal}"),
            (None, None) => "ended by a signal".to_owned(),
        }
    }

    /// Returns the complete lines of standard output. An unterminated last line was truncated, and is
    /// dropped.
    pub(crate) fn whole_lines(&self) -> impl Iterator<Item = &str> {
        whole_lines(&self.stdout)
    }

    /// Returns the last nonblank lines of standard error, or else of standard output, for an error message.
    pub(crate) fn last_lines(&self) -> String {
        const LINES: usize = 3;
        const MAX_SHOWN: usize = 300;
        let of = |text: &str| {
            let lines: Vec<&str> = text.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
            let last = lines[lines.len().saturating_sub(LINES)..].join("; ");
            last.chars().filter(|letter| !is_control(*letter)).take(MAX_SHOWN).collect::<String>()
        };
        match of(&self.stderr) {
            words if words.is_empty() => of(&self.stdout),
            words => words,
        }
    }

    /// Returns a failure with the description `what`, the exit status and the last lines of output.
    pub fn failure(&self, what: &str) -> BackendResult {
        let end = self.end();
        let words = self.last_lines();
        let words = if words.is_empty() { "no output".to_owned() } else { words };
        BackendResult::Unknown(Unknown::Failed(format!("{what}: {end}: {words}")))
    }
}

/// Returns the newline-terminated lines, without their terminators.
pub(super) fn whole_lines(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n')).map(str::trim_end)
}

/// The next move of a back end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// Run this job, append its output, and call again.
    Run(Job),
    /// The check is finished.
    Done(BackendResult),
}

/// A back end's result for the property of a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum BackendResult {
    /// The back end reports that the property holds.
    Proved,
    /// The back end reports a violation. The counterexample, if the tool prints one, must still be replayed.
    Violated(Option<Counterexample>),
    /// The back end reaches no verdict.
    Unknown(Unknown),
}

/// The reason why a back end reaches no verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unknown {
    /// It does not support this program, for example because of fairness. Nothing was run.
    Rejected(String),
    /// It reached a bound, or reported "unknown".
    Inconclusive(String),
    /// It failed, or its output could not be parsed.
    Failed(String),
    /// The budget is exhausted.
    Stopped(Stop),
}
