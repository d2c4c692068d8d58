//! Errors that abort a command, or its work on one file.

use std::io;

use paramcheck_base::limits::Stop;
use paramcheck_interface::{Bug, Failure};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::SourceFile;

/// An error. The first three variants abort the command; after the others, the session continues with the
/// next file.
#[derive(Debug)]
pub(super) enum Error {
    /// Standard output is closed, or the disk is full.
    Output(io::Error),
    /// A message from the argument parser: an error, the help or the version.
    Parser(clap::Error),
    /// A usage error that the argument parser cannot detect.
    Usage(String),
    /// An operation on the current model failed.
    Failure(Failure),
    /// A file was rejected.
    Rejected(Box<Rejected>),
    /// The input has errors, which have already been reported.
    Reported,
}

/// The reason why a file was rejected.
#[derive(Debug)]
pub(super) struct Rejected {
    /// The diagnostic.
    pub diagnostic: Diagnostic,
    /// The text to which the diagnostic's labels refer.
    pub source: Option<SourceFile>,
}

impl Error {
    /// Creates a usage error, which is printed with the command's usage line.
    pub(super) fn usage(message: impl Into<String>) -> Self {
        Error::Usage(message.into())
    }
}

impl From<io::Error> for Error {
    fn from(error: io::Error) -> Self {
        Error::Output(error)
    }
}

impl From<clap::Error> for Error {
    fn from(error: clap::Error) -> Self {
        Error::Parser(error)
    }
}

impl From<Failure> for Error {
    fn from(failure: Failure) -> Self {
        Error::Failure(failure)
    }
}

impl From<Diagnostic> for Error {
    fn from(diagnostic: Diagnostic) -> Self {
        Error::Failure(diagnostic.into())
    }
}

impl From<Stop> for Error {
    fn from(stop: Stop) -> Self {
        Error::Failure(stop.into())
    }
}

impl From<Bug> for Error {
    fn from(bug: Bug) -> Self {
        Error::Failure(bug.into())
    }
}

impl From<Box<Rejected>> for Error {
    fn from(rejected: Box<Rejected>) -> Self {
        Error::Rejected(rejected)
    }
}
