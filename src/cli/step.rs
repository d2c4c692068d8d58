//! `paramcheck step`: a simulator driven by lines on standard input; [`labs`] has that of LAbS,
//! [`rcheck`] that of R-CHECK.
//!
//! On a terminal there is a prompt. In a pipe the lines read are printed behind one too, so that what is
//! printed can be read without them. With `--json` there is no prompt, and nothing is printed before the end.

mod labs;
mod rcheck;

use std::io::{self, BufRead, IsTerminal, Read};
use std::path::Path;

use clap::error::ErrorKind;

use paramcheck::report::simulated::CommandReport;
use paramcheck::simulate::{Effect, Narrated, Reaction, Simulator, Walk};
use paramcheck_text::diagnostic::codes::input::UNREADABLE;
use paramcheck_text::limits::Budget;
use paramcheck_text::printable;
use serde::Serialize;

use super::args::StepArguments;
use super::console::Console;
use super::exit::Exit;
use super::labs::{given, is_labs};
use super::process::Instead;
use super::rcheck::is_rcheck;
use super::session::{Serializable, Session, Style};
use super::verify::usage;
use super::{Failure, files, marking, outputs, selected};

/// Longer lines are refused: no command is, and a device may never end.
const MAX_LINE_LENGTH: u64 = 1 << 16;
/// The most characters of a line that are printed again.
const MAX_ECHO_LENGTH: usize = 1000;

/// Runs the command.
pub(super) fn run(arguments: &StepArguments, console: &mut Console) -> Result<Exit, Failure> {
    let deadline = super::supervisor::deadline();
    let document = arguments.instance.document();
    if std::iter::once(arguments.file.as_path()).chain(document).any(files::is_stdin) {
        let message = "the commands come from standard input (`-`): name the model and the trace as files";
        return Err(Failure::misuse(ErrorKind::ValueValidation, message));
    }
    if arguments.json && io::stdin().is_terminal() {
        let message = "--json: pipe the commands in, as in `printf 'random 20\\n' | paramcheck step FILE …`";
        return Err(Failure::misuse(ErrorKind::ArgumentConflict, message));
    }
    if (arguments.as_rcheck || arguments.check.is_some()) && !is_rcheck(&arguments.file) {
        return Err(usage("--as-rcheck and --check are about R-CHECK, in files that end in .rcp"));
    }
    if is_labs(&arguments.file) {
        return labs::run(arguments, deadline, console);
    }
    if let Some(option) = given(&arguments.parameters, None, &arguments.rules).or(arguments.turns()) {
        return Err(usage(&format!("{option} is about agents, in files that end in .labs")));
    }
    if is_rcheck(&arguments.file) {
        return rcheck::run(arguments, deadline, console);
    }
    let style = Style { command: "step", is_json: arguments.json, is_quiet: false };
    let mut session = Session::about(&arguments.file, style, console);
    let model = session.model(&arguments.file, Instead::Step);
    let found = match &model {
        Some((source, system)) => {
            let budget = Budget::unlimited();
            selected::find(system, source, &arguments.instance, &budget, session.console)?.ok()
        }
        None => None,
    };
    let (Some((_, system)), Some(one)) = (&model, found) else {
        session.raise(Exit::InputError);
        return session.finish();
    };
    let given = one.marking.is_some() || arguments.marking.is_some();
    let text = arguments.marking.as_deref();
    let Some(marking) = session.accept(marking::given(system, &one.net, text, one.end())) else {
        return session.finish();
    };
    let mut simulator = Simulator::new(system, &one.tree, &one.net, one.steps, arguments.seed);
    if given {
        simulator = simulator.standing_at(marking);
    }
    let mut simulator = simulator.looping_from(one.loop_from).until(deadline);
    session.lines(&simulator.greeting())?;
    obey(arguments, &mut simulator, &mut session)?;
    session.found(simulator.end());
    session.finish()
}

/// What obeys lines: a [`Walk`], or what is built on one.
trait Driven {
    /// What `save` writes.
    type Document: Serialize;
    /// What `--json` has about a command.
    type Report: Serializable;

    fn is_over(&self) -> bool;
    fn react(&mut self, line: &str) -> Reaction<Self::Document>;
    fn report(&self, input: String, text: String) -> Self::Report;
}

impl<W: Narrated<Shown: Serializable>> Driven for Walk<W> {
    type Document = W::Document;
    type Report = CommandReport<W::Shown>;

    fn is_over(&self) -> bool {
        Walk::is_over(self)
    }

    fn react(&mut self, line: &str) -> Reaction<W::Document> {
        Walk::react(self, line)
    }

    fn report(&self, input: String, text: String) -> Self::Report {
        Walk::report(self, input, text)
    }
}

/// Obeys all commands on standard input.
fn obey<D: Driven>(
    arguments: &StepArguments,
    simulator: &mut D,
    session: &mut Session<'_, impl Serializable, D::Report>,
) -> Result<(), Failure> {
    let is_terminal = io::stdin().is_terminal();
    paramcheck_files::protect_stdin();
    let mut input = io::stdin().lock();
    loop {
        if simulator.is_over() {
            session.lines("the time limit was reached\n")?;
            session.raise(Exit::Unknown);
            return Ok(());
        }
        if is_terminal {
            session.lines("> ")?;
        }
        let line = match read_line(&mut input) {
            Ok(Some(line)) => line,
            Ok(None) => return Ok(()),
            Err(error) => {
                let message = format!("cannot read standard input: {}", files::reason(&error));
                session.diagnostic(&files::plain(&UNREADABLE, message), None);
                return Ok(());
            }
        };
        let shown = echo(&line);
        if !is_terminal && !shown.is_empty() {
            session.lines(&format!("> {shown}\n"))?;
        }
        let Reaction { mut text, effect } = simulator.react(&line);
        if let Effect::Save { path, document } = &effect {
            text += &save(path, &**document).unwrap_or_else(|reason| {
                session.raise(Exit::InputError);
                format!("not saved: {reason}\n")
            });
        }
        session.lines(&text)?;
        // Only there it is of use: on a terminal the calls may go on for ever.
        if arguments.json && !shown.is_empty() {
            session.add(simulator.report(shown, text));
        }
        if matches!(effect, Effect::Quit) {
            return Ok(());
        }
    }
}

/// A line as it is printed again: its beginning, in case it is no command at all, and nothing that a terminal
/// would obey.
fn echo(line: &str) -> String {
    let shown: String = line.trim().chars().take(MAX_ECHO_LENGTH).collect();
    printable::replace(&shown, char::REPLACEMENT_CHARACTER)
}

/// The next line without its end; `None` at the end of the input. Of a line that is too long only the
/// beginning, which is no command.
fn read_line(input: &mut impl BufRead) -> io::Result<Option<String>> {
    let mut bytes = Vec::new();
    input.by_ref().take(MAX_LINE_LENGTH).read_until(b'\n', &mut bytes)?;
    if bytes.is_empty() {
        return Ok(None);
    }
    if bytes.len() as u64 == MAX_LINE_LENGTH && !bytes.ends_with(b"\n") {
        input.skip_until(b'\n')?;
    }
    Ok(Some(String::from_utf8_lossy(&bytes).into_owned()))
}

/// Writes a trace, and returns a message about the outcome.
///
/// # Errors
/// The reason why [`outputs::check`] rejects the path.
fn save(path: &str, document: &impl Serialize) -> Result<String, String> {
    let path = Path::new(path);
    let name = files::name(path);
    if files::is_stdin(path) {
        return Ok("give the name of a file\n".to_owned());
    }
    outputs::check(path, "json")?;
    let is_there = path.is_file();
    let text = serde_json::to_string_pretty(document).map_err(io::Error::from);
    let written = text.and_then(|text| files::replace(path, &(text + "\n")));
    Ok(match written {
        Ok(()) if is_there => format!("saved to `{name}`, in place of the file that was there\n"),
        Ok(()) => format!("saved to `{name}`\n"),
        Err(error) => format!("not saved: cannot write `{name}`: {}\n", files::reason(&error)),
    })
}
