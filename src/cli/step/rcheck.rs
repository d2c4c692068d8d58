//! `step` through a system in R-CHECK: the files around the library's interpreter.

use std::path::Path;
use std::time::Instant;

use paramcheck::report::rcheck::document::RcheckTrace;
use paramcheck::report::simulated::RcheckCommandReport;
use paramcheck::simulate::rcheck::{Interpreter, Model};
use paramcheck::simulate::{Effect, Reaction};
use paramcheck_verdict::rcheck::{NoStart, Unfit};

use super::{Driven, obey};
use crate::cli::args::StepArguments;
use crate::cli::console::Console;
use crate::cli::exit::Exit;
use crate::cli::rcheck::runs::{self, Input};
use crate::cli::session::{Session, Style};
use crate::cli::verify::usage;
use crate::cli::{Failure, files, rcheck};

/// Runs the command.
pub(super) fn run(
    arguments: &StepArguments,
    deadline: Option<Instant>,
    console: &mut Console,
) -> Result<Exit, Failure> {
    let trace = arguments.instance.trace.as_deref();
    if arguments.instance.is_given() && trace.is_none() || arguments.marking.is_some() {
        return Err(usage(
            "--size, --tree, --candidate and --marking are about rewriting systems, and the file ends in .rcp",
        ));
    }
    let style = Style { command: "step", is_json: arguments.json, is_quiet: false };
    let mut session = Session::about(&arguments.file, style, console);
    let input =
        Input::read(&arguments.file, arguments.as_rcheck, trace, arguments.check.as_deref(), &mut session);
    let Some(Input { source, system, options, document }) = input else { return session.finish() };
    let model = Model { system: &system, source: &source, options };
    let interpreter = Interpreter::new(model, arguments.seed, deadline);
    if let Err(NoStart::Unfit(Unfit::Stopped(stop))) = interpreter {
        session.lines(&format!("{stop}\n"))?;
        session.raise(Exit::Unknown);
        return session.finish();
    }
    let begun = interpreter.map_err(rcheck::no_start).and_then(|mut interpreter| {
        let greeting = match &document {
            Some(document) => interpreter.load(document).map_err(|why| runs::refused(&source, &why))?,
            None => interpreter.greeting(),
        };
        Ok((interpreter, greeting))
    });
    match begun {
        Ok((mut interpreter, greeting)) => {
            session.lines(&greeting)?;
            obey(arguments, &mut interpreter, &mut session)?;
            session.found(interpreter.end());
        }
        Err(diagnostic) => session.diagnostic(&diagnostic, None),
    }
    session.finish()
}

impl Driven for Interpreter<'_> {
    type Document = RcheckTrace;
    type Report = RcheckCommandReport;

    fn is_over(&self) -> bool {
        Interpreter::is_over(self)
    }

    fn react(&mut self, line: &str) -> Reaction<RcheckTrace> {
        let mut reaction = Interpreter::react(self, line);
        if let Effect::Load { path } = &reaction.effect {
            reaction.text +=
                &load(self, Path::new(path)).unwrap_or_else(|why| format!("not loaded: {why}\n"));
        }
        reaction
    }

    fn report(&self, input: String, text: String) -> RcheckCommandReport {
        Interpreter::report(self, input, text)
    }
}

fn load(interpreter: &mut Interpreter<'_>, path: &Path) -> Result<String, String> {
    if files::is_stdin(path) {
        return Err("give the name of a file".to_owned());
    }
    let document = runs::document(path, None).map_err(|refused| refused.0.message)?;
    let hint = if document.as_rcheck { " (it was made with --as-rcheck)" } else { "" };
    interpreter.load(&document).map_err(|why| format!("the run fails at {why}{hint}"))
}
