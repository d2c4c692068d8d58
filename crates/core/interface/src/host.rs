//! Access to external programs. The libraries neither open files nor start processes themselves; they use a
//! [`Host`] that the caller provides.

use std::fmt::Debug;
use std::path::{Path, PathBuf};

use paramcheck_base::limits::{Budget, Stop};

/// The machine on which external verifiers run.
pub trait Host: Debug + Sync {
    /// Returns the path of the first program in `names` that is installed.
    fn find(&self, names: &[&str]) -> Option<PathBuf>;

    /// Creates an empty scratch folder, which is removed when the result is dropped.
    ///
    /// # Errors
    /// The folder cannot be created.
    fn scratch(&self) -> Result<Box<dyn Scratch>, HostError>;

    /// Starts a program that replies to its standard input. `memory` limits the total memory of the program and its
    /// children, in bytes.
    ///
    /// # Errors
    /// The program cannot be started.
    fn start(
        &self,
        program: &Path,
        arguments: &[String],
        memory: Option<u64>,
    ) -> Result<Box<dyn Session>, HostError>;
}

/// A running program, which is killed when this is dropped.
pub trait Session {
    /// Writes `input` to the program. Returns its output up to and including the first line that starts with `last`.
    ///
    /// # Errors
    /// The program ends, produces too much output, or exceeds a limit. The message is a predicate, such as `crashed`.
    /// The session must not be used again.
    fn ask(&mut self, input: &str, last: &str, budget: &Budget) -> Result<String, HostError>;
}

/// A scratch folder in which programs run.
pub trait Scratch {
    /// Returns the folder's path.
    fn path(&self) -> &Path;

    /// Writes `text` to the file `name` in this folder.
    ///
    /// # Errors
    /// The file cannot be written.
    fn write(&self, name: &str, text: &str) -> Result<(), HostError>;

    /// Whether this folder contains a file called `name`.
    fn contains(&self, name: &str) -> bool;

    /// Runs a program to completion, with empty standard input. `memory` limits the total memory of the
    /// program and its children, in bytes.
    ///
    /// # Errors
    /// The program cannot be started, produces too much output, or exceeds a limit.
    fn run(
        &self,
        program: &Path,
        arguments: &[String],
        memory: Option<u64>,
        budget: &Budget,
    ) -> Result<Finished, HostError>;
}

/// The outcome of a program that has terminated.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Finished {
    /// The exit code, unless a signal terminated the program.
    pub code: Option<i32>,
    /// The signal that terminated the program, if any.
    pub signal: Option<i32>,
    /// The program's standard output.
    pub stdout: String,
    /// The program's standard error.
    pub stderr: String,
    /// The peak memory use in bytes, if the operating system reports it.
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
