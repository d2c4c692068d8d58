//! `paramcheck lsp`: a server for editors, on standard input and output.
//!
//! The crate `language-server` implements the protocol. For each property the server starts this program again,
//! as the hidden command `paramcheck lsp-job`, which decides it within the limits and prints the result.

mod labs;
mod rcheck;

use std::io::{self, BufReader};
use std::process::Command;
use std::time::Duration;

use paramcheck::report::alone::{self, NoVerdict, STYLE, Words};
use paramcheck::report::live::LiveQuestion;
use paramcheck::report::processes::StepReport;
use paramcheck::report::text::{self, plural};
use paramcheck::report::{Answer as Word, Question, Step as StepOfTrace, build};
use paramcheck_language_server::{Answer, Job, Place, Settings, Step, Subject, serve};
use paramcheck_model::error::NamedError;
use paramcheck_model::live::NamedLive;
use paramcheck_model::system::System;
use paramcheck_process::model::System as ProcessSystem;
use paramcheck_process::semantics::check::Schedule;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::Options;
use paramcheck_verdict::live::FairnessChoice;

use super::args::LspArguments;
use super::console::Console;
use super::exit::Exit;
use super::supervisor::{self, Watch};
use super::{api, explain};

/// Runs the server.
pub(super) fn run(arguments: &LspArguments, console: &mut Console) -> Exit {
    let time_limit = arguments.time_limit.unwrap_or(Settings::default().time_limit);
    let memory_limit = arguments.memory_limit;
    let program = std::env::current_exe().unwrap_or_else(|_| "paramcheck".into());
    let job = move |time_limit: Duration| {
        let mut command = Command::new(&program);
        command.arg("lsp-job").arg(format!("--time-limit={}", time_limit.as_secs_f64()));
        command.args(memory_limit.map(|mebibytes| format!("--memory-limit={mebibytes}")));
        command
    };
    let settings = Settings { time_limit, explain: explain::word };
    match serve(BufReader::new(io::stdin()), io::stdout(), job, settings) {
        Ok(()) => Exit::AllProved,
        Err(reason) => {
            console.problem(&format!("the editor's messages can't be followed: {reason}"));
            Exit::InputError
        }
    }
}

/// Runs one job of the server. The process ends as soon as its standard input does, so it cannot outlive the
/// server.
pub(super) fn run_job(console: &mut Console) -> Exit {
    supervisor::on_overrun(|overrun| {
        let limit = match overrun.stop {
            Stop::Memory => "memory",
            Stop::Interrupted => "interrupted",
            Stop::Time | Stop::Work | Stop::Lost => "time",
        };
        api::print(&serde_json::json!({ "stopped": limit }));
        Ok(overrun.exit())
    });
    let Some(job) = api::read(true).ok().and_then(|line| serde_json::from_str::<Job>(&line).ok()) else {
        console.problem("`lsp-job` expects a job from `paramcheck lsp` on standard input");
        return Exit::InputError;
    };
    let watch = Watch::new(false);
    api::print(&watch.run("", |budget| job.run(|subject, property| decide(subject, property, &budget))));
    Exit::AllProved
}

/// Decides a property with the direct engine or the explorer, and their default options.
fn decide(subject: &Subject<'_>, property: usize, budget: &Budget) -> Option<Answer> {
    match *subject {
        Subject::Rewriting { system, errors } => match errors.get(property) {
            Some(error) => rewriting(system, error, budget),
            None => live(system, system.lives.get(property - errors.len())?, budget),
        },
        Subject::Process { name, system } => process(name, system, property, budget),
        Subject::Rcheck { name, text, system } => {
            rcheck::answer(&SourceFile::new(name, text), system, property, budget)
        }
        Subject::Agents { name, text, system } => {
            labs::answer(&SourceFile::new(name, text), system, property, budget)
        }
    }
}

fn rewriting(system: &System, error: &NamedError, budget: &Budget) -> Option<Answer> {
    // One thread: the others are the editor's.
    let options = Options { budget: budget.clone(), ..Options::default() };
    let verdict = paramcheck_verdict::decide(system, error, &options).ok()?;
    let question = build::question(system, &verdict);
    let steps =
        question.trace.iter().flatten().map(|step| Step { text: text::step(step), place: place(step) });
    Some(Answer {
        verdict: question.verdict.word().to_owned(),
        title: title(&question),
        steps: steps.collect(),
        text: text::question(&question, "", &STYLE),
    })
}

fn live(system: &System, live: &NamedLive, budget: &Budget) -> Option<Answer> {
    let options = Options { budget: budget.clone(), ..Options::default() };
    let verdict = paramcheck_verdict::live::decide(system, live, FairnessChoice::Weakest, &options).ok()?;
    let question = LiveQuestion::new(system, &verdict);
    let start = match question.verdict {
        Word::Proved => "proved",
        Word::Violated => "violated with",
        Word::Unknown => "unknown:",
    };
    let remark = if question.remarks.is_empty() { "" } else { ", with a remark" };
    let steps = question.lasso.iter().flat_map(|lasso| &lasso.trace);
    Some(Answer {
        verdict: question.verdict.word().to_owned(),
        title: format!(
            "{start} {}{remark} ({})",
            text::live::summary(&question),
            text::time(question.time_ms)
        ),
        steps: steps.map(|step| Step { text: text::step(step), place: place(step) }).collect(),
        text: text::live::question(&question, "", &STYLE),
    })
}

/// The answer in a few words: `proved for every size, by trap (0.8 ms)`.
fn title(question: &Question) -> String {
    let summary = text::summary(question);
    let text = match question.verdict {
        Word::Proved => format!("proved {summary}"),
        Word::Unknown => format!("unknown: {summary}"),
        Word::Violated => {
            let size = question.instance.as_ref().map_or(0, |instance| instance.size);
            let steps = question.trace.as_ref().map_or(0, Vec::len);
            match steps {
                0 => format!("violated with {}, at the start", plural(size, "component")),
                _ => format!("violated with {}, after {}", plural(size, "component"), plural(steps, "step")),
            }
        }
    };
    let remark = if question.remarks.is_empty() { "" } else { ", with a remark" };
    format!("{text}{remark} ({})", text::time(question.time_ms))
}

/// Where the model allows a step.
fn place(step: &StepOfTrace) -> Place {
    match (step.interaction, step.participants.first()) {
        (None, Some(alone)) => Place::Transition {
            component: alone.component.split('#').next().unwrap_or_default().to_owned(),
            from: alone.from.clone(),
            to: alone.to.clone(),
        },
        _ => Place::Interaction { rule: step.rule.clone(), text: step.text.clone() },
    }
}

fn process(name: &str, system: &ProcessSystem, question: usize, budget: &Budget) -> Option<Answer> {
    let check = system.checks.get(question)?;
    let found = alone::process(name, system, check, Schedule::Any, budget).ok()?;
    let run = found.result.run.as_ref();
    let steps = run.iter().flat_map(|run| &run.steps).map(|step| Step {
        text: words(step),
        place: Place::Action {
            action: action(step),
            agents: step.participants.iter().map(|one| one.agent.clone()).collect(),
        },
    });
    Some(worded(found.words(), run.and_then(|run| run.loop_start), steps.collect()))
}

/// The answer about a system of one size; `loop_start` is that of its run.
fn worded(words: Words, loop_start: Option<usize>, steps: Vec<Step>) -> Answer {
    let verdict = words.verdict.word();
    let colon = if words.verdict == Word::Unknown || loop_start.is_some() { ":" } else { "" };
    let title = format!("{verdict}{colon} {} ({})", words.summary, text::time(words.time_ms));
    Answer { verdict: verdict.to_owned(), title, steps, text: words.text }
}

/// What is said where there is no verdict: of a bug, nothing.
fn unanswered(reason: NoVerdict) -> Option<Answer> {
    let NoVerdict::NoStart(diagnostic) = reason else { return None };
    Some(Answer::unknown(&diagnostic.message))
}

/// A step of a run in a line: `tau (vote)  COORD, WORKER`.
fn words(step: &StepReport) -> String {
    let via = step.via.as_ref().map_or(String::new(), |via| format!(" ({via})"));
    let who = itertools::join(step.participants.iter().map(|one| &one.agent), ", ");
    format!("{}{via}  {who}", step.label)
}

/// The action, without its place.
fn action(step: &StepReport) -> Option<String> {
    let label = step.via.as_deref().unwrap_or(&step.label);
    let name = label.split('@').next().unwrap_or(label);
    (name != "tau").then(|| name.to_owned())
}
