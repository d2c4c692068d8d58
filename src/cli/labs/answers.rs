//! The answers to the properties of a system of agents: decided by the library, and printed.

use std::path::Path;

use paramcheck::report::Answer;
use paramcheck::report::backends::comparison;
use paramcheck::report::labs::{LabsReport, LabsResult};
use paramcheck::report::text::{Detail, Style};
use paramcheck_labs::Parameters;
use paramcheck_labs::model::Property;
use paramcheck_labs::semantics::step::Rules;
use paramcheck_nets::explore::cluster::Job;
use paramcheck_text::columns;
use paramcheck_text::diagnostic::codes::input::BUG;
use paramcheck_verdict::labs::{Options, Reductions, decide_on, is_shared};

use super::{Loaded, Question, backends, load, no_start, questions};
use crate::cli::Failure;
use crate::cli::args::LimitArguments;
use crate::cli::args::verify::Wanted;
use crate::cli::cluster::note_alone;
use crate::cli::exit::Exit;
use crate::cli::files;
use crate::cli::session::Session;
use crate::cli::supervisor::{self, Watch};
use crate::cli::verify::usage;

/// A session of these commands.
pub(crate) type LabsSession<'a> = Session<'a, LabsReport, LabsResult>;

/// What is asked, and how it is shown.
pub(crate) struct Request<'a> {
    /// The file.
    pub file: &'a Path,
    /// The values of its parameters.
    pub parameters: Parameters,
    /// The rules.
    pub rules: Rules,
    /// Only runs of so many steps at most.
    pub steps: Option<usize>,
    /// The properties by name, or defined; all of the file, if there are none.
    pub checks: &'a [String],
    /// How the option is called that gives them.
    pub option: &'static str,
    /// Whether no property is asked about, but whether a run faults.
    pub is_bare: bool,
    /// Time and memory.
    pub limits: &'a LimitArguments,
    /// The most states.
    pub max_states: usize,
    /// The most threads; one per processor, if that is not said.
    pub threads: Option<usize>,
    /// Which states are left out.
    pub reductions: Reductions,
    /// Only the verdict lines.
    pub is_quiet: bool,
    /// Runs in the form of SLiVER.
    pub is_sliver: bool,
    /// Runs are made at random.
    pub is_simulation: bool,
    /// Who answers.
    pub backend: Wanted,
    /// The processes that search together, if any do.
    pub job: Option<Job<'a>>,
}

/// What is asked of a system that was read.
pub(super) struct Asked {
    /// The system and its text.
    pub loaded: Loaded,
    /// The questions.
    pub questions: Vec<Question>,
    /// Their properties.
    pub properties: Vec<Property>,
    /// The limits, which count from the call on.
    pub watch: Watch,
}

/// Reads the system and what is asked; `None`, with the reason reported, where there is nothing to answer.
pub(super) fn asked(request: &Request<'_>, session: &mut LabsSession<'_>) -> Result<Option<Asked>, Failure> {
    let loaded = load(request.file, &request.parameters, session);
    let loaded = loaded.and_then(|loaded| loaded.fitted(request.rules.width, session));
    let Some(loaded) = loaded else { return Ok(None) };
    let questions = match request.is_bare {
        true => Vec::new(),
        false => questions(&loaded, request.checks, request.option, session),
    };
    // None of those given is there, or means anything, which has been reported.
    if questions.is_empty() && !request.checks.is_empty() && !request.is_bare {
        return Ok(None);
    }
    let questions = bounded(request, questions, session)?;
    let properties: Vec<Property> = questions.iter().map(|one| one.property.clone()).collect();
    session.announce("check", properties.iter().map(|property| &property.name));
    let watch = Watch::new(session.shows_progress());
    Ok(Some(Asked { loaded, questions, properties, watch }))
}

/// How results are printed.
pub(super) fn style(request: &Request<'_>, results: &[LabsResult], session: &LabsSession<'_>) -> Style {
    let is_short = request.is_quiet || request.is_sliver;
    Style {
        color: session.console.output_color(),
        detail: if is_short { Detail::Quiet } else { Detail::Normal },
        name_width: columns::width(results.iter().map(|one| one.check.as_str()), columns::NAMES),
        ..Style::default()
    }
}

/// Answers and prints. The exit code is that of the session; with it the answers.
pub(crate) fn run(
    request: &Request<'_>,
    session: &mut LabsSession<'_>,
) -> Result<Option<Vec<LabsResult>>, Failure> {
    if !matches!(request.backend, Wanted::Native) {
        return backends::run(request, session);
    }
    let Some(Asked { loaded, questions, properties, watch }) = asked(request, session)? else {
        return Ok(None);
    };
    let unshared = properties.iter().filter(|one| !is_shared(one, request.steps));
    note_alone(request.job, unshared.map(|one| &one.name), session.console);
    let decision = watch.run(&loaded.source.name, |budget| {
        let options = Options {
            max_states: request.max_states,
            // Without workers to divide it among, the watch keeps the limit.
            memory: request.job.and_then(|_| supervisor::memory_left()),
            max_steps: request.steps,
            threads: request.threads.unwrap_or_else(all_threads),
            reductions: request.reductions,
            budget,
        };
        decide_on(request.job, &loaded.system, &properties, request.rules, &options)
    });
    let decision = match decision {
        Ok(decision) => decision,
        Err(reason) => {
            session.diagnostic(&no_start(&loaded.source, &loaded.system, reason), Some(&loaded.source));
            return Ok(None);
        }
    };
    let mut results = Vec::new();
    if let Some(fault) = &decision.fault {
        results.push(LabsResult::of_fault(&loaded.system, &loaded.source, fault));
    }
    for (question, answer) in questions.into_iter().zip(&decision.answers) {
        if let Some(bug) = &answer.bug {
            report_bug(&answer.property, bug, session);
            continue;
        }
        results.push(LabsResult::new(&loaded.system, &loaded.source, question.formula, answer));
    }
    // Counts and faults are those of all runs.
    let steps = request.steps.filter(|_| !request.is_bare);
    let report = LabsReport::new(&loaded.system, request.rules, steps, &decision);
    show(request, &loaded, report, &results, session)?;
    Ok(Some(results))
}

/// Says that there is no answer about a property, since its evidence does not stand up.
pub(super) fn report_bug(property: &str, bug: &str, session: &mut LabsSession<'_>) {
    let message = format!("bug in paramcheck, no answer about `{property}`: {bug}");
    let help = "please report it, with the file and the call";
    session.diagnostic(&files::plain(&BUG, message).help(help), None);
    session.raise(Exit::Bug);
}

/// One per processor.
pub(super) fn all_threads() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

/// The questions, in runs of at most so many steps. Those about runs of any length are left out of a
/// simulation, unless the call names them.
fn bounded(
    request: &Request<'_>,
    questions: Vec<Question>,
    session: &mut LabsSession<'_>,
) -> Result<Vec<Question>, Failure> {
    if request.steps.is_none() {
        return Ok(questions);
    }
    let is_about_all = |one: &Question| one.property.modality.is_unbounded();
    let (about_all, others): (Vec<Question>, Vec<Question>) = questions.into_iter().partition(is_about_all);
    match about_all.first() {
        None => Ok(others),
        Some(_) if request.is_simulation && request.checks.is_empty() => {
            let names = about_all.iter().map(|one| format!("`{}`", one.property.name));
            let names = itertools::join(names, ", ");
            session
                .console
                .note(&format!("note: left out, as they ask about every run, however long: {names}"));
            Ok(others)
        }
        Some(one) => Err(usage(&format!(
            "--steps: `{}` asks about every run, however long; leave out --steps, or choose \
             other properties with {}",
            one.property.name, request.option
        ))),
    }
}

pub(super) fn show(
    request: &Request<'_>,
    loaded: &Loaded,
    report: LabsReport,
    results: &[LabsResult],
    session: &mut LabsSession<'_>,
) -> Result<(), Failure> {
    if results.is_empty() && !report.complete {
        session.raise(Exit::Unknown);
    }
    for result in results {
        let is_interrupted = result.reason.as_ref().is_some_and(|reason| reason.code == "interrupted");
        session.raise(match result.verdict {
            Answer::Proved => Exit::AllProved,
            Answer::Violated => Exit::Violated,
            Answer::Unknown if is_interrupted => Exit::Interrupted,
            Answer::Unknown => Exit::Unknown,
        });
    }
    let style = style(request, results, session);
    let mut text = String::new();
    if !request.is_quiet && !request.is_sliver {
        text.push_str(&report.header(&loaded.source.name, &style));
    }
    for result in results {
        if request.is_sliver {
            text.push_str(&result.sliver(&loaded.system).unwrap_or_default());
        }
        text.push_str(&report.result(result, &style));
    }
    if (results.is_empty() || request.is_bare) && !request.is_quiet {
        text.push_str(&match request.is_bare {
            true => report.counts(),
            false => format!("  the file has no property; {} 'NAME = always …' asks one\n", request.option),
        });
    }
    if matches!(request.backend, Wanted::All) && !request.is_quiet && !request.is_sliver {
        let compared = results.iter().map(|result| (result.check.as_str(), result.backends.as_slice()));
        text.push_str(&comparison(compared, &report.missing));
    }
    session.report_all(&text, results.iter().cloned())?;
    session.found(report);
    Ok(())
}
