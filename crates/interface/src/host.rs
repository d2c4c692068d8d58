//! Access to other programs. The libraries open no file and start no process; the caller lends them a [`Host`].

use std::fmt::Debug;
use std::path::{Path, PathBuf};

use paramcheck_text::limits::{Budget, Stop};

/// The machine on which other verifiers run.
pub trait Host: Debug + Sync {
    /// The path of the first of these programs that is installed.
    fn find(&self, names: &[&str]) -> Option<PathBuf>;

    /// Creates an empty scratch folder, which is removed when the result is dropped.
    ///
    /// # Errors
    /// The folder cannot be created.
    fn scratch(&self) -> Result<Box<dyn Scratch>, HostError>;
}

/// A scratch folder in which programs run.
pub trait Scratch {
    /// The folder's path.
    fn path(&self) -> &Path;

    /// Writes the file `name`.
    ///
    /// # Errors
    /// The file cannot be written.
    fn write(&self, name: &str, text: &str) -> Result<(), HostError>;

    /// Whether the file `name` exists.
    fn contains(&self, name: &str) -> bool;

    /// Runs a program to its end, with empty input. It and its children may use `memory` bytes together.
    ///
    /// # Errors
    /// The program cannot be started, writes too much, or exceeds a limit.
    fn run(
        &self,
        program: &Path,
        arguments: &[String],
        memory: Option<u64>,
        budget: &Budget,
    ) -> Result<Finished, HostError>;
}

/// A program that has run to its end.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Finished {
    /// The exit code, unless a signal ended the program.
    pub code: Option<i32>,
    /// The signal that ended the program.
    pub signal: Option<i32>,
    /// Its standard output.
    pub stdout: String,
    /// Its standard error.
    pub stderr: String,
    /// Its peak memory in bytes, if the system reports it.
    pub memory: Option<u64>,
}

/// A failure of the [`Host`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HostError {
    /// A limit was reached.
    Stopped(Stop),
    /// Any other failure, as a message.
    Failed(String),
}
