//! `paramcheck step`: connects the driver's interactive simulator to standard input and to files.
//!
//! On a terminal, it shows a prompt. When reading from a pipe, it echoes each command after a prompt, so that
//! the output is readable on its own.

use std::io::{self, BufRead, IsTerminal, Read};
use std::path::Path;

use clap::Args;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::interpreter::{CommandInterpreter, Effect};
use paramcheck_driver::{self as driver};
use paramcheck_files::Mode;
use paramcheck_interface::{Bug, Mismatch, Trace};
use paramcheck_text::diagnostic::codes::input::UNREADABLE;
use paramcheck_text::printable;

use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::model::{Input, Subject};
use crate::cli::options::{Limits, ModelOptions, PropertyOptions, Seed, StateOptions, TraceFile};
use crate::cli::outputs::Format;
use crate::cli::session::Session;
use crate::cli::trace::{self, Traced};
use crate::cli::{files, supervisor};

/// The maximum length of a command, in bytes. It also bounds the memory used when reading from a device.
const MAX_LINE_LENGTH: u64 = 1 << 16;
/// The maximum number of characters of a command that are echoed.
const MAX_ECHO_LENGTH: usize = 1000;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("step", "Simulate a model step by step").without_verdict();

#[derive(Args)]
#[command(
    after_help = "Commands are read from standard input, one per line; `help` lists them. If a command of a script
fails, the others are still executed, and the exit code is 2.

Examples:
  paramcheck step ring.rs --size 4
  paramcheck step ring.rs --trace ring.json
  printf 'random 20\\nsave run.json\\n' | paramcheck step ring.rs --size 4 --seed 7"
)]
struct Arguments {
    #[command(flatten)]
    model: ModelOptions,
    #[command(flatten)]
    properties: PropertyOptions,
    #[command(flatten)]
    scope: StateOptions,
    #[command(flatten)]
    seed: Seed,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    trace: TraceFile,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::enforce(self.limits);
        let input = self.model.single(session)?;
        if files::is_stdin(&input.path) || self.trace.trace.as_deref().is_some_and(files::is_stdin) {
            return Err(Error::usage(
                "commands come from standard input (`-`): name the model and the trace as files",
            ));
        }
        let (subject, trace) = match &self.trace.trace {
            Some(path) => {
                let traced =
                    Traced::replayed(session, &input, path, &self.properties, &self.scope.instances)?;
                (traced.subject, Some(traced.trace))
            }
            None => {
                let mut subject = Subject::load(session, &input)?.narrow_to_state(&self.scope)?;
                subject.select(session, &self.properties)?;
                (subject, None)
            }
        };
        session.header(&subject)?;
        let model = &*subject.model;
        let budget = &supervisor::budget();
        driver::with_simulator(model, budget, |simulator| {
            let mut interpreter =
                CommandInterpreter::new(simulator, model.properties(), self.seed.seed, budget);
            interpreter.set_width(session.style(false).width);
            match trace.as_ref().map(|trace| interpreter.load(trace)) {
                Some(Ok(line)) => session.print(&line)?,
                Some(Err(Mismatch::Stopped(stop))) => return Err(stop.into()),
                Some(Err(Mismatch::Invalid { message, .. })) => return Err(Bug::new(message).into()),
                None => {}
            }
            session.print(&interpreter.describe())?;
            execute_commands(&mut interpreter, session, &input, budget)
        })?
    }
}

/// Reads and executes commands from standard input.
fn execute_commands(
    interpreter: &mut CommandInterpreter<'_>,
    session: &mut Session,
    input: &Input,
    budget: &Budget,
) -> Result<(), Error> {
    let is_terminal = io::stdin().is_terminal();
    paramcheck_files::protect_stdin();

    loop {
        budget.check()?;
        if is_terminal {
            session.print("> ")?;
        }

        let unreadable = |error| {
            files::plain(&UNREADABLE, format!("cannot read standard input: {}", files::reason(&error)))
        };
        let Some(line) = read_line(&mut io::stdin().lock()).map_err(unreadable)? else { return Ok(()) };
        let echo: String = line.trim().chars().take(MAX_ECHO_LENGTH).collect();
        if !is_terminal && !echo.is_empty() {
            session.print(&format!("> {}\n", printable::replace(&echo, char::REPLACEMENT_CHARACTER)))?;
        }

        // A person has seen the message, and goes on from there. A script cannot.
        let fail = |text: &str, stop: Option<Stop>| {
            if !is_terminal {
                session.raise(stop.map_or(Exit::InputError, Exit::from));
            }
            session.print(text)
        };
        let result = match interpreter.execute_line(&line) {
            Effect::Quit => return Ok(()),
            Effect::Show(text) => session.print(&text),
            Effect::Fail { text, stop } => fail(&text, stop),
            Effect::Save { path, .. } | Effect::Load(path) if path == "-" => {
                fail("give the name of a file\n", None)
            }
            Effect::Save { path, trace } => save(session, input, Path::new(&path), &trace),
            Effect::Load(path) => {
                trace::read(Path::new(&path), input, None).and_then(|trace| match interpreter.load(&trace) {
                    Ok(line) => session.print(&(line + &interpreter.describe())),
                    Err(Mismatch::Stopped(stop)) => fail(&format!("not loaded: {stop}\n"), Some(stop)),
                    Err(Mismatch::Invalid { message, .. }) => {
                        fail(&format!("not loaded: {}\n", printable::escape(&message)), None)
                    }
                })
            }
        };

        session.recover(result)?;
    }
}

/// Reads the next line, or returns `None` at the end of the input. An overlong line is truncated.
fn read_line(input: &mut impl BufRead) -> io::Result<Option<String>> {
    let mut bytes = Vec::new();
    input.by_ref().take(MAX_LINE_LENGTH).read_until(b'\n', &mut bytes)?;
    if bytes.len() as u64 == MAX_LINE_LENGTH && !bytes.ends_with(b"\n") {
        input.skip_until(b'\n')?;
    }
    Ok((!bytes.is_empty()).then(|| String::from_utf8_lossy(&bytes).into_owned()))
}

fn save(session: &Session, input: &Input, path: &Path, trace: &Trace) -> Result<(), Error> {
    if let Err(reason) = Format::JSON.check(path, session.languages) {
        session.raise(Exit::InputError);
        return session.print(&format!("not saved: {reason}\n"));
    }
    let replaced = if path.is_file() { ", replacing the old file" } else { "" };
    trace::write(path, Mode::Replace, trace, &files::name(&input.path))?;
    session.print(&format!("saved to `{}`{replaced}\n", files::name(path)))
}
