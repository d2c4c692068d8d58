//! The ways in which an operation on a model can fail.

use std::fmt;

use paramcheck_text::diagnostic::codes::input::{INVALID_VALUE, UNSUPPORTED};
use paramcheck_text::diagnostic::{Code, Diagnostic};
use paramcheck_text::limits::Stop;

/// The reason why an operation has no result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Failure {
    /// The model or the request is wrong. Labels refer to the model's text; there may be none.
    Input(Diagnostic),
    /// A limit was reached.
    Stopped(Stop),
    /// The program contradicts itself.
    Bug(Bug),
}

impl Failure {
    /// An error in the request that has no position in the model.
    pub fn input(code: Code, message: impl Into<String>, help: impl Into<String>) -> Self {
        Failure::Input(Diagnostic {
            code,
            message: message.into(),
            labels: Vec::new(),
            help: Some(help.into()),
        })
    }

    /// A request for something that this language or model does not have.
    pub fn unsupported(message: impl Into<String>, help: impl Into<String>) -> Self {
        Failure::input(&UNSUPPORTED, message, help)
    }

    /// A setting or option with an invalid value.
    pub fn invalid(message: impl Into<String>, help: impl Into<String>) -> Self {
        Failure::input(&INVALID_VALUE, message, help)
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Failure::Input(diagnostic) => formatter.write_str(&diagnostic.message),
            Failure::Stopped(stop) => stop.fmt(formatter),
            Failure::Bug(bug) => write!(formatter, "bug in paramcheck: {}", bug.message),
        }
    }
}

impl std::error::Error for Failure {}

impl From<Diagnostic> for Failure {
    fn from(diagnostic: Diagnostic) -> Self {
        Failure::Input(diagnostic)
    }
}

impl From<Stop> for Failure {
    fn from(stop: Stop) -> Self {
        Failure::Stopped(stop)
    }
}

impl From<Bug> for Failure {
    fn from(bug: Bug) -> Self {
        Failure::Bug(bug)
    }
}

/// Evidence that failed its independent check, or two engines that disagree. It is never reported as a verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bug {
    /// The contradiction, in one sentence.
    pub message: String,
    /// Material for a bug report, such as the output of another verifier; may be empty.
    pub transcript: String,
}

impl Bug {
    /// A bug without a transcript.
    pub fn new(message: impl fmt::Display) -> Self {
        Bug { message: message.to_string(), transcript: String::new() }
    }
}
