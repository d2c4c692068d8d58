//! `paramcheck api`: one call of the web page's API. It reads one line of JSON, and prints lines of JSON.
//!
//! The answers come from [`page`]; this module has the streams and the limits. The jobs of the language server use
//! the same streams.

use std::io::{self, BufRead, Read, Write};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use clap::{Args, ValueEnum, ValueHint};
use paramcheck_interface::{Bug, CheckResult, Extent, Failure, Property, Scope, Unknown};
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::printable;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::command::{Command, Run};
use super::error::Error;
use super::exit::Exit;
use super::options::Limits;
use super::report::html;
use super::session::Session;
use super::supervisor::{self, lock};
use super::{Languages, files, gallery};
use crate::page::{
    self, AskEvent, AskRequest, Example, ModelRequest, Outcome, Rejection, Report, ReportFile, Reported,
};

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("api", "Answer one call of the web page's API").hidden();

/// If this environment variable is set, the process ends with its standard input: the server has gone.
pub(super) const ATTACHED: &str = "PARAMCHECK_ATTACHED";

const DEFAULT_TIME_LIMIT: Duration = Duration::from_secs(20);
const DEFAULT_MEBIBYTES: u64 = 1024;

#[derive(Args)]
#[command(after_help = "The request is one line of JSON on standard input; see docs/guides/web.md.")]
struct Arguments {
    /// The name of the call
    #[arg(value_name = "CALL", value_enum)]
    call: Call,
    /// The model or folder that `gallery` lists; by default, the examples
    #[arg(value_name = "FILE|FOLDER", value_hint = ValueHint::AnyPath)]
    root: Option<PathBuf>,
    #[command(flatten)]
    limits: Limits,
}

/// The calls of the API.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(super) enum Call {
    Gallery,
    Model,
    Ask,
    Explain,
    Certify,
    Draw,
    Step,
    Grow,
    Crosscheck,
    Report,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::on_overrun(|stop| Ok(reject(stop.into())));
        supervisor::enforce(Limits {
            time_limit: self.limits.time_limit.or(Some(DEFAULT_TIME_LIMIT)),
            memory_limit: self.limits.memory_limit.or(Some(DEFAULT_MEBIBYTES)),
        })?;
        let result = read().and_then(|request| {
            if std::env::var_os(ATTACHED).is_some() {
                end_with_input();
            }
            self.response(session.languages, &request)
        });
        let _atomically = io::stdout().lock();
        let exit = result.map_or_else(reject, |()| Exit::Success);
        supervisor::finished(exit);
        session.exit_with(exit);
        Ok(())
    }
}

impl Arguments {
    fn response(&self, languages: Languages, request: &str) -> Result<(), Failure> {
        match self.call {
            Call::Model => once(page::model, languages, request),
            Call::Explain => once(page::explain, languages, request),
            Call::Certify => once(page::certify, languages, request),
            Call::Draw => once(page::draw, languages, request),
            Call::Step => once(page::step, languages, request),
            Call::Grow => once(page::grow, languages, request),
            Call::Crosscheck => once(page::crosscheck, languages, request),
            Call::Report => once(report, languages, request),
            Call::Ask => ask(languages, parse(request)?),
            Call::Gallery => {
                print_last(&gallery::of(languages, self.root.as_deref()).map_err(|it| it.diagnostic)?);
                Ok(())
            }
        }
    }
}

/// Reads the line of the request.
pub(super) fn read() -> Result<String, Failure> {
    let mut request = String::new();
    let read = io::stdin().lock().take(files::MODEL_BYTES).read_line(&mut request);
    read.map_err(|error| {
        Failure::invalid(format!("cannot read the request: {error}"), "send JSON in UTF-8")
    })?;
    Ok(request)
}

/// Ends the process when its input is closed. That happens when the parent ends, even if it is killed.
pub(super) fn end_with_input() {
    std::thread::spawn(|| {
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        end(Exit::Interrupted)
    });
}

fn parse<R: DeserializeOwned>(request: &str) -> Result<R, Failure> {
    let invalid =
        |error| Failure::invalid(format!("invalid request: {error}"), "docs/guides/web.md describes the calls");
    serde_json::from_str(request).map_err(invalid)
}

/// Runs a call that has one answer.
fn once<R: DeserializeOwned, A: Serialize>(
    call: fn(page::Languages<'_>, &R, &Budget) -> Result<A, Failure>,
    languages: Languages,
    request: &str,
) -> Result<(), Failure> {
    call(languages, &parse(request)?, &supervisor::budget()).map(|response| print_last(&response))
}

fn report(
    languages: page::Languages<'_>,
    request: &ModelRequest,
    budget: &Budget,
) -> Result<ReportFile, Failure> {
    let example = Example::of(request.model.clone());
    let reported = Reported::new(languages, example, true, Duration::MAX, budget, &|_| ())?;
    let html = html::of(&Report::new(request.model.name.clone(), vec![reported])).map_err(Bug::new)?;
    Ok(ReportFile { html })
}

/// The properties of an `ask` call that have no verdict yet.
#[derive(Default)]
struct Open {
    properties: Vec<Property>,
    is_parameterized: bool,
}

/// Streams the events. If the supervisor ends the process, the open properties are reported as unknown.
fn ask(languages: Languages, request: AskRequest) -> Result<(), Failure> {
    let open = Arc::new(Mutex::new(Open::default()));
    let (shared, name, settings) =
        (Arc::clone(&open), request.model.name.clone(), request.model.settings.clone());
    supervisor::on_overrun(move |stop| {
        let open = lock(&shared);
        let scope =
            Scope::new(if open.is_parameterized { Extent::AllSizes } else { Extent::System }, &settings);
        for property in supervisor::while_printable(&open.properties) {
            let response = CheckResult::new(property.clone(), scope.clone(), Unknown::from(stop).into());
            print(&AskEvent::Verdict { outcome: Outcome::new(response, &name, &settings) });
        }
        Ok(reject(stop.into()))
    });
    page::ask(languages, &request, &supervisor::budget(), &|event| {
        let _atomically = io::stdout().lock();
        print(&event);
        let mut open = lock(&open);
        match event {
            AskEvent::Model { model: page::Overview { mut properties, is_parameterized, .. } } => {
                properties
                    .retain(|it| request.properties.as_ref().is_none_or(|names| names.contains(&it.name)));
                *open = Open { properties, is_parameterized };
            }
            AskEvent::Verdict { outcome } => {
                open.properties.retain(|it| it.name != outcome.response.property.name)
            }
            AskEvent::Done => supervisor::finished(Exit::Success),
            _ => {}
        }
    })
}

/// Prints a refusal, and returns its exit code.
fn reject(failure: Failure) -> Exit {
    let exit =
        if failure == Failure::Stopped(Stop::Interrupted) { Exit::Interrupted } else { Exit::InputError };
    print(&Rejection::from(failure));
    exit
}

/// Prints the only line of an answer, so that no refusal can follow it.
pub(super) fn print_last(value: &impl Serialize) {
    let _atomically = io::stdout().lock();
    print(value);
    supervisor::finished(Exit::Success);
}

/// Prints a line. If nobody reads it, the process ends.
pub(super) fn print(value: &impl Serialize) {
    let Ok(line) = serde_json::to_string(value) else { end(Exit::Bug) };
    let mut output = io::stdout().lock();
    if writeln!(output, "{}", printable::filter(&line, printable::Color::Off))
        .and_then(|()| output.flush())
        .is_err()
    {
        end(Exit::Interrupted);
    }
}

fn end(exit: Exit) -> ! {
    std::process::exit(exit.code().into())
}
