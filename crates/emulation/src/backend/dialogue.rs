//! The interface of a back end: jobs, their outputs, and the result.

use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::printable::is_control;

use crate::program::Program;
use crate::replay::Counterexample;
use crate::writers::NotWritable;

/// A verifier that can be queried about programs.
pub trait Backend: std::fmt::Debug + Sync {
    /// What it is.
    fn about(&self) -> About;

    /// What to do next, where `done` are the outputs of all jobs so far, in order. Once `budget` ends, the
    /// answer is that it did.
    fn next(&self, program: &Program<'_>, done: &[Output], budget: &Budget) -> Next;
}

/// What a back end is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct About {
    /// What it is called in the call of `verify`: lower-case letters and digits.
    pub name: &'static str,
    /// What its makers call it.
    pub title: &'static str,
    /// How it decides, in a few words.
    pub(crate) technique: &'static str,
    /// The programs that it needs; all of them.
    pub tools: &'static [Tool],
    /// Whether it was tested here. If not, it follows the tool's documentation only.
    pub is_tested: bool,
}

/// A program that has to be installed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tool {
    /// The names it may have, the preferred one first. Jobs call it by the first one, whichever is found.
    pub names: &'static [&'static str],
    /// How to get it: `Debian package spin`.
    pub package: &'static str,
}

/// A command to run, in a scratch folder that all jobs of one dialogue share and that is removed after it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Job {
    /// Files that are written into the folder before: their names and texts.
    pub files: Vec<(String, String)>,
    /// What is run.
    pub command: Command,
    /// Its arguments. The folder is the current one, and nothing is on standard input.
    pub arguments: Vec<String>,
    /// The file that it leaves in the folder when all is well, if the next job needs one.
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
                return Next::CheckResult(CheckResult::Unknown(Unknown::Stopped(stop)));
            }
            Err(reason) => {
                return Next::CheckResult(CheckResult::Unknown(Unknown::Rejected(reason.to_string())));
            }
        }
        Next::Run(self)
    }
}

/// What a job runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Command {
    /// The tool at this position of [`About::tools`].
    Tool(usize),
    /// A program in the scratch folder that an earlier job made, by its file name.
    Made(&'static str),
}

/// What a job wrote and how it ended. Jobs that were ended from outside (a limit, Ctrl-C) have no output: the
/// dialogue is over then.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Output {
    /// The exit code; `None` where a signal ended it.
    pub code: Option<i32>,
    /// The number of the signal that ended it, where one did and the system reports which.
    pub signal: Option<i32>,
    /// Standard output.
    pub stdout: String,
    /// Standard error.
    pub stderr: String,
}

impl Output {
    /// How it ended: `exit code 1`, `ended by signal 9`.
    pub fn end(&self) -> String {
        match (self.code, self.signal) {
            (Some(code), _) => format!("exit code {code}"),
            (None, Some(signal)) => format!("ended by signal {signal}"),
            (None, None) => "ended by a signal".to_owned(),
        }
    }

    /// The whole lines of standard output: what comes after the last line's end was cut off.
    pub(crate) fn whole_lines(&self) -> impl Iterator<Item = &str> {
        whole_lines(&self.stdout)
    }

    /// The last lines that are not blank, to give as a reason: those of standard error, or else of standard
    /// output.
    pub(crate) fn last_words(&self) -> String {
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

    /// A reason for giving up where `what` was to be done and this came out of it.
    pub fn failure(&self, what: &str) -> CheckResult {
        let end = self.end();
        let words = self.last_words();
        let words = if words.is_empty() { "it says nothing".to_owned() } else { words };
        CheckResult::Unknown(Unknown::Failed(format!("{what}: {end}: {words}")))
    }
}

/// The lines that end as lines do, without the ends.
pub(super) fn whole_lines(text: &str) -> impl Iterator<Item = &str> {
    text.split_inclusive('\n').filter_map(|line| line.strip_suffix('\n')).map(str::trim_end)
}

/// What to do next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Next {
    /// Run this and call again, with its output added.
    Run(Job),
    /// The dialogue is over.
    CheckResult(CheckResult),
}

/// What a back end answers to the question of a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CheckResult {
    /// The back end reports that what is demanded holds.
    Proved,
    /// It does not, and perhaps this shows it; to be replayed. `None` from tools that give none.
    Violated(Option<Counterexample>),
    /// There is no answer.
    Unknown(Unknown),
}

/// Why a back end has no answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unknown {
    /// It can't decide this program, such as that it knows no fairness. Nothing is run then.
    Rejected(String),
    /// It gave up in an orderly way: a bound, or its own "unknown".
    Inconclusive(String),
    /// It failed, or its output is not understood.
    Failed(String),
    /// The budget ended.
    Stopped(Stop),
}
