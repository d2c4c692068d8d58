//! The properties of systems in R-CHECK.

use super::{PATIENCE, Verifiers, not_here, usage};
use crate::cli::args::verify::{VerifyArguments, Wanted};
use crate::cli::cluster::note_alone;
use crate::cli::console::Console;
use crate::cli::exit::Exit;
use crate::cli::session::{Session, Style as SessionStyle};
use crate::cli::supervisor::{self, Watch};
use crate::cli::{Failure, files, rcheck};
use paramcheck::report::Answer;
use paramcheck::report::backends::comparison;
use paramcheck::report::rcheck::document::RcheckTrace;
use paramcheck::report::rcheck::{RcheckReport, RcheckResult};
use paramcheck::report::text::{Detail, Style};
use paramcheck_nets::explore::cluster::Job;
use paramcheck_rcheck::parser::Options as Reading;
use paramcheck_text::columns;
use paramcheck_text::diagnostic::codes::input::BUG;
use paramcheck_verdict::process::Verifier;
use paramcheck_verdict::rcheck::verifiers::{Asked, compare};
use paramcheck_verdict::rcheck::{Options, decide_on, unshared};

/// Why a call can't have what it has.
fn misfit(arguments: &VerifyArguments) -> Option<&'static str> {
    if arguments.size.is_some() || arguments.tree.is_some() {
        return Some(
            "--size and --tree are about rewriting systems: a system that ends in .rcp is one instance",
        );
    }
    if arguments.language.is_some() || arguments.runs.schedule.is_some() {
        return Some("--language and --schedule are not about R-CHECK, and the file ends in .rcp");
    }
    if arguments.trace.as_deref().is_some_and(files::is_stdin) {
        return Some("--trace: name a file; --json prints runs to standard output");
    }
    let is_deadlock = |error: &String| error == "deadlock";
    (!arguments.errors.iter().all(is_deadlock)).then_some("--error of a file that ends in .rcp is `deadlock`")
}

/// Runs the command.
pub(super) fn run(
    arguments: &VerifyArguments,
    job: Option<Job<'_>>,
    console: &mut Console,
) -> Result<Exit, Failure> {
    if let Some(message) = misfit(arguments) {
        return Err(usage(message));
    }
    let style = SessionStyle { command: "verify", is_json: arguments.json, is_quiet: arguments.quiet };
    let mut session: Session<'_, RcheckReport, RcheckResult> =
        Session::about(&arguments.file, style, console);
    match Verifiers::find(arguments.backend) {
        Ok(verifiers) => answer(arguments, job, verifiers, &mut session)?,
        Err(missing) => session.diagnostic(&not_here(missing), None),
    }
    session.finish()
}

fn answer(
    arguments: &VerifyArguments,
    job: Option<Job<'_>>,
    verifiers: Verifiers,
    session: &mut Session<'_, RcheckReport, RcheckResult>,
) -> Result<(), Failure> {
    let as_rcheck = arguments.as_rcheck;
    let found = rcheck::read(&arguments.file, Reading { as_rcheck }, session);
    let Some((source, mut system)) = found else { return Ok(()) };
    rcheck::select(&mut system, &arguments.checks)?;
    if job.is_some() {
        note_alone(job, unshared(&system).iter().map(|spec| spec.name()), session.console);
    }
    let deadlock = arguments.errors.iter().chain(&arguments.checks).any(|name| name == "deadlock");
    let names = system.specs.iter().map(|spec| spec.name());
    session.announce("check", names.chain(deadlock.then(|| "deadlock".to_owned())));
    let watch = Watch::new(session.shows_progress());
    let fairness = rcheck::fairness(arguments.runs.fair);
    let others: Vec<&dyn Verifier> = verifiers.others.iter().map(|ready| ready as &dyn Verifier).collect();
    let patience = arguments.limits.time_limit.is_none().then_some(PATIENCE);
    let asked = Asked { name: &source.name, is_native: verifiers.is_native, verifiers: &others, patience };
    let decision = watch.run(&source.name, |budget| {
        let memory = supervisor::memory_left();
        let max_states = arguments.max_states;
        let options = Options { fairness, max_states, memory, deadlock, budget };
        match job {
            Some(_) => decide_on(job, &system, &options),
            None => compare(&system, asked, &options),
        }
    });
    let decision = match decision {
        Ok(decision) => decision,
        Err(reason) => {
            session.diagnostic(&rcheck::no_start(reason), None);
            return Ok(());
        }
    };
    note_alone(job, decision.alone.iter().map(|at| system.specs[*at].name()), session.console);
    session.diagnostics(&decision.warnings, &source);
    let mut results = Vec::new();
    for (result, bug) in RcheckResult::all(&system, &source, &decision) {
        let Some(bug) = bug else {
            results.push(result);
            continue;
        };
        let message = format!("bug in paramcheck, no answer about `{}`: {bug}", result.check);
        let help = "please report it, with the file and the call";
        session.diagnostic(&files::plain(&BUG, message).help(help), None);
        session.raise(Exit::Bug);
    }
    let report = RcheckReport {
        backend: (!matches!(arguments.backend, Wanted::Native)).then(|| arguments.backend.word()),
        missing: verifiers.missing,
        ..RcheckReport::new(&system, fairness, as_rcheck, &decision)
    };
    let style = Style {
        color: session.console.output_color(),
        detail: if arguments.quiet { Detail::Quiet } else { Detail::Normal },
        name_width: columns::width(results.iter().map(|one| one.check.as_str()), columns::NAMES),
        ..Style::default()
    };
    let mut text = if arguments.quiet { String::new() } else { report.header(&source.name, &style) };
    for result in &results {
        let is_interrupted = result.reason.as_ref().is_some_and(|reason| reason.code == "interrupted");
        session.raise(match result.verdict {
            Answer::Proved => Exit::AllProved,
            Answer::Violated => Exit::Violated,
            Answer::Unknown if is_interrupted => Exit::Interrupted,
            Answer::Unknown => Exit::Unknown,
        });
        text.push_str(&report.result(result, &style));
    }
    if matches!(arguments.backend, Wanted::All) && !arguments.quiet {
        text +=
            &comparison(results.iter().map(|one| (one.check.as_str(), &one.backends[..])), &report.missing);
    }
    let run = arguments
        .trace
        .as_ref()
        .and_then(|_| results.iter().find_map(|result| RcheckTrace::of(&report, result)));
    session.report_all(&text, results)?;
    if let Some((path, run)) = arguments.trace.as_ref().zip(run)
        && let Some(line) = session.accept(rcheck::runs::write(path, &run, &source.name))
        && !arguments.quiet
    {
        session.lines(&line)?;
    }
    session.found(report);
    Ok(())
}
