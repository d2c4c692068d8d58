//! The reasons why a command, or its work on one file, ends early.

use std::io;

use paramcheck_interface::{Bug, Failure};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Stop;
use paramcheck_text::source::SourceFile;

/// An early end. The first three kinds end the call; after the others, the session goes on with the next file.
#[derive(Debug)]
pub(super) enum Error {
    /// Standard output is closed, or its disk is full.
    Output(io::Error),
    /// The argument parser has a message: an error, the help or the version.
    Parser(clap::Error),
    /// The call is wrong in a way that the argument parser cannot see.
    Usage(String),
    /// An operation on the current model has failed.
    Failure(Failure),
    /// A file was rejected.
    Rejected(Box<Rejected>),
    /// The input has errors, which have been reported.
    Reported,
}

/// The reason why a file was rejected.
#[derive(Debug)]
pub(super) struct Rejected {
    /// The message.
    pub diagnostic: Diagnostic,
    /// The text that its labels refer to.
    pub source: Option<SourceFile>,
}

impl Error {
    /// A wrong call. It is reported with the usage of the command.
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
