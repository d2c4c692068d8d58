//! The command line: arguments, files, streams, signals and exit codes, for any set of languages.
//!
//! Each command has a module in `commands`, which defines its arguments. Shared options come
//! from the groups in `options`. A command loads models through `model` and reports through a `Session`,
//! which prints either text or one JSON [`Document`](document::Document). The `supervisor` enforces limits
//! and handles signals for every command.

mod annotation;
mod bug;
mod cluster;
mod command;
mod commands;
mod console;
pub mod document;
mod error;
mod exit;
mod files;
mod folders;
mod gallery;
mod heading;
mod host;
mod lemmas;
mod log;
mod model;
mod options;
mod outputs;
mod png;
mod results;
mod runs;
mod session;
mod supervisor;
mod trace;
mod watch;
mod wildcards;

use std::ffi::OsString;
use std::io::{self, Write};
use std::{panic, thread};

use clap::FromArgMatches;
use clap::error::ErrorKind;
use paramcheck_base::limits::STACK_BYTES;

use self::command::Invocation;
pub use self::command::definition;
#[doc(hidden)]
pub use self::commands::test;
use self::console::Console;
use self::error::Error;
pub use self::exit::Exit;
pub use self::host::Machine;
use self::options::GlobalOptions;
use self::session::Session;
#[cfg(target_os = "linux")]
pub use self::supervisor::memory::limit_reservations;
use crate::languages::Languages;

/// Runs the command line. `arguments` starts with the program's name.
///
/// Call this once, from `main`: it installs signal handlers, and terminates the process if a limit is
/// exceeded.
pub fn run(languages: Languages, arguments: Vec<OsString>) -> Exit {
    let color = options::color_of(&arguments);
    let invocation = Invocation::new(languages, arguments);
    let result = match invocation.parse(color).and_then(|matches| execute(&invocation, &matches)) {
        Err(Error::Parser(error)) => print_parser_message(&error),
        Err(Error::Usage(message)) => {
            print_parser_message(&invocation.definition(color).error(ErrorKind::ValueValidation, message))
        }
        other => other,
    };
    let exit = match result {
        Ok(exit) => exit,
        Err(Error::Output(error)) => {
            Console::new(color)
                .problem(&format!("cannot write to standard output: {}", files::reason(&error)));
            Exit::InputError
        }
        // The session has already reported the error.
        Err(_) => Exit::InputError,
    };
    supervisor::finished(exit);
    exit
}

/// Runs a command under the supervisor.
fn execute(invocation: &Invocation, matches: &clap::ArgMatches) -> Result<Exit, Error> {
    supervisor::start()?;

    // The stack of the main thread depends on the platform, and can be too small for the deepest valid model.
    thread::scope(|scope| {
        let builder = thread::Builder::new().stack_size(STACK_BYTES);
        let spawned = builder.spawn_scoped(scope, || run_session(invocation, matches));
        let worker = spawned.map_err(|error| Error::usage(format!("cannot start a thread: {error}")))?;
        worker.join().unwrap_or_else(|payload| panic::resume_unwind(payload))
    })
}

/// Runs a command in a new session, and returns the exit code for its results.
fn run_session(invocation: &Invocation, matches: &clap::ArgMatches) -> Result<Exit, Error> {
    let GlobalOptions { deny, color } = GlobalOptions::from_arg_matches(matches)?;
    let mut session = Session::new(invocation.languages, invocation.command.name, Console::new(color), deny);
    session.arguments = matches.clone();
    let result = (invocation.command.run)(matches, &mut session);
    let result = session.recover(result);
    let so_far = session.exit();
    match result.and_then(|()| session.finish()) {
        Err(Error::Output(error)) if is_closed_pipe(&error) && !invocation.command.has_verdict => Ok(so_far),
        other => other,
    }
}

/// Prints a usage error, the help or the version. The argument parser returns all three as errors.
fn print_parser_message(message: &clap::Error) -> Result<Exit, Error> {
    let printed = message.print().and_then(|()| io::stdout().flush());
    if message.use_stderr() {
        return Ok(Exit::InputError);
    }
    match printed {
        Err(error) if !is_closed_pipe(&error) => Err(error.into()),
        _ => Ok(Exit::Success),
    }
}

/// Whether the reader has closed the pipe early, as `head` does.
fn is_closed_pipe(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::BrokenPipe
}
