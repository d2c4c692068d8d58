//! `emulate` about systems in R-CHECK: their triples, and programs for other verifiers.

use paramcheck::report::written::Written;
use paramcheck_emulation::process::NotEncoded;
use paramcheck_emulation::program::Program;
use paramcheck_emulation::rcheck::sequential::{Goal, NotProgrammed, Sequential};
use paramcheck_emulation::rcheck::triples;
use paramcheck_emulation::writers::c::Shape;
use paramcheck_process::semantics::check::Schedule;
use paramcheck_rcheck::model::System;
use paramcheck_rcheck::parser::Options as Reading;
use paramcheck_text::diagnostic::codes::input::NOT_WRITABLE;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::rcheck::{NoStart, Options, Unfit, started};

use super::{NotPrinted, program, report};
use crate::cli::args::emulate::{EmulateArguments, ProcessFormat};
use crate::cli::console::Console;
use crate::cli::exit::Exit;
use crate::cli::session::{Session, Style};
use crate::cli::supervisor::Watch;
use crate::cli::verify::usage;
use crate::cli::{Failure, files, rcheck};

/// Why a call can't have what it has.
pub(super) fn misfit(arguments: &EmulateArguments) -> Option<&'static str> {
    use ProcessFormat::{C, Chc, Dot, Promela, Smv, Triples};
    if !matches!(arguments.format, Triples | Dot | C | Chc | Promela | Smv) {
        return Some(
            "a file that ends in .rcp is written as `triples`, `dot`, `c`, `chc`, `promela` or `smv`",
        );
    }
    if arguments.which.is_given()
        || arguments.paper
        || arguments.language.is_some()
        || arguments.program.runs.schedule.is_some()
    {
        return Some(
            "--size, --tree, --paper, --language and --schedule are not about R-CHECK, and the file ends in .rcp",
        );
    }
    arguments
        .program
        .lasso
        .then_some("--lasso: the program of a file that ends in .rcp looks for loops by itself")
}

/// Runs the command.
pub(super) fn run(arguments: &EmulateArguments, console: &mut Console) -> Result<Exit, Failure> {
    let style = Style { command: "emulate", is_json: arguments.json, is_quiet: false };
    let mut session: Session<'_, (), Written> = Session::about(&arguments.file, style, console);
    let read = rcheck::read(&arguments.file, Reading { as_rcheck: arguments.as_rcheck }, &mut session);
    let Some((source, system)) = read else { return session.finish() };
    let goal = arguments.format.is_program().then(|| goal(arguments, &system)).transpose()?;
    let output = arguments.output.as_deref().filter(|path| !files::is_stdin(path));
    let shows_progress = session.console.shows_progress(output.is_none() || arguments.json);
    let watch = Watch::new(shows_progress);
    match watch.run(&source.name, |budget| text(arguments, &source, &system, goal, &budget)) {
        Ok(text) => session.deliver(output, arguments.format.name(), text, |written| written)?,
        Err(reason) => {
            let exit = report(&source.name, &reason, session.console);
            session.raise(exit);
        }
    }
    session.finish()
}

/// The question of the call: the one named, or the only property. A program that just runs needs none.
fn goal(arguments: &EmulateArguments, system: &System) -> Result<Goal, Failure> {
    let (program, count) = (&arguments.program, system.specs.len());
    let number = match program.check.as_deref().or(program.error.as_deref()) {
        Some("deadlock") => return Ok(Goal::Deadlock),
        Some("fault") => return Ok(Goal::Fault),
        Some(given) => given.trim_start_matches("SPEC").trim().parse::<usize>().ok(),
        None if program.standalone => return Ok(Goal::Fault),
        None => (count == 1).then_some(1),
    };
    match number.filter(|number| (1..=count).contains(number)) {
        Some(number) => Ok(Goal::Spec(number - 1, rcheck::fairness(program.runs.fair))),
        None => Err(usage(&format!(
            "a program asks one question: give --check with `deadlock`, `fault` or the number of a SPEC (the file has \
             {count})"
        ))),
    }
}

/// What is to be printed: the program of a goal, or the triples.
fn text(
    arguments: &EmulateArguments,
    source: &SourceFile,
    system: &System,
    goal: Option<Goal>,
    budget: &Budget,
) -> Result<String, NotPrinted> {
    let Some(goal) = goal else {
        let text = match arguments.format {
            ProcessFormat::Dot => triples::dot(system, &source.text, &source.name, budget),
            _ => triples::table(system, &source.text, budget),
        };
        return Ok(text.map_err(NotEncoded::Stopped)?);
    };
    let refused = |diagnostic| NotPrinted::Refused(Box::new(diagnostic));
    let engine = started(system, &Options { budget: budget.clone(), ..Options::default() }).map_err(
        |why| match why {
            NoStart::Unfit(Unfit::Stopped(stop)) => NotPrinted::Unfinished(stop),
            why => refused(rcheck::no_start(why)),
        },
    )?;
    let Sequential { structure, question, .. } =
        &Sequential::new(&engine, goal, budget).map_err(|why| match why {
            NotProgrammed::Stopped(stop) => NotPrinted::Unfinished(stop),
            why => {
                let help = "`paramcheck verify FILE` needs no program";
                refused(
                    files::plain(&NOT_WRITABLE, format!("the program can't be written: {why}")).help(help),
                )
            }
        })?;
    let made = Program { model: &source.name, structure, question, schedule: Schedule::Any };
    Ok(program::written(arguments, &made, Shape::Loop, budget)?)
}
