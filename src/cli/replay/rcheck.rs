//! Runs of systems in R-CHECK: from a model and a document to an answer, by the rules alone.

use paramcheck::replay::rcheck::{NotReplayed, replay, shows};
use paramcheck::report::evidence::RcheckReplayReport;
use paramcheck::report::rcheck::document::RcheckTrace;
use paramcheck::report::text;
use paramcheck_rcheck::model::System;

use super::{Answer, SessionStyle};
use crate::cli::args::ReplayArguments;
use crate::cli::console::Console;
use crate::cli::exit::Exit;
use crate::cli::rcheck::runs::Input;
use crate::cli::session::Session;
use crate::cli::verify::usage;
use crate::cli::{Failure, files};

/// Runs the command.
pub(super) fn run(arguments: &ReplayArguments, console: &mut Console) -> Result<Exit, Failure> {
    let (Some(trace), _) = arguments.trace(false)? else {
        return Err(usage("--candidate is about rewriting systems, and the file ends in .rcp"));
    };
    files::refuse_stdin_twice([arguments.model.as_path(), trace])?;
    let style = SessionStyle { command: "replay", is_json: arguments.json, is_quiet: false };
    let mut session: Session<'_, (), RcheckReplayReport> = Session::about(&arguments.model, style, console);
    let input = Input::read(&arguments.model, false, Some(trace), arguments.error.as_deref(), &mut session);
    let Some(Input { system, document: Some(trace), .. }) = input else { return session.finish() };
    let answer = answer(&system, &trace);
    if let Some(shown) = answer.shown.filter(|_| !arguments.quiet) {
        session.lines(&trace.run.first_steps(shown, arguments.full))?;
    }
    session.lines(&format!("{}\n", answer.line))?;
    session.raise(answer.exit);
    let (check, verdict) = (trace.check.clone(), answer.verdict());
    session.add(RcheckReplayReport { check, verdict, steps: answer.steps, refusal: answer.refusal, trace });
    session.finish()
}

fn answer(system: &System, document: &RcheckTrace) -> Answer {
    let steps = document.run.steps.len();
    match replay(system, &document.run).and_then(|run| shows(system, document, &run)) {
        Ok(what) => {
            let line = format!("replays: {}, and {what}", text::length(steps, document.run.loop_start));
            Answer { steps, shown: Some(steps), line, refusal: None, exit: Exit::AllProved }
        }
        Err(why) => {
            let shown = match why {
                NotReplayed::Initial(_) => None,
                NotReplayed::Step(number, _) => Some(number - 1),
                NotReplayed::End(_) => Some(steps),
            };
            let (line, refusal) = (format!("fails at {why}"), Some(why.to_string()));
            Answer { steps: shown.unwrap_or(0), shown, line, refusal, exit: Exit::Violated }
        }
    }
}
