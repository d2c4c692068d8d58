//! `paramcheck api`: handles one call of the web API. It reads one line of JSON and prints lines of JSON.
//!
//! [`page`] computes the responses; this module handles the streams and the limits.

use std::io::{self, BufRead, Read, Write};
use std::path::PathBuf;
use std::sync::{Arc, Mutex};

use clap::{Args, ValueHint};
use paramcheck_base::limits::Stop;
use paramcheck_driver::language_of;
use paramcheck_interface::{CheckResult, Extent, Failure, Property, Scope, Unknown};
use paramcheck_language_server::analyze_and_format;
use paramcheck_text::printable;
use paramcheck_text::source::SourceFile;
use serde::Serialize;

use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::options::Limits;
use crate::cli::session::Session;
use crate::cli::supervisor::{self, leftovers, lock};
use crate::cli::{files, gallery};
use crate::languages::Languages;
use crate::page::api::{Call, TIME_LIMIT, parse};
use crate::page::{self, CheckRequest, ModelRequest, Outcome, Rejection, StreamEvent};

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("api", "Handle one call of the web API").hidden().without_verdict();

/// The environment variable that makes the process exit when its standard input closes, that is, when the
/// server is gone.
pub(super) const ATTACHED: &str = "PARAMCHECK_ATTACHED";

const DEFAULT_MEBIBYTES: u64 = 1024;

#[derive(Args)]
#[command(after_help = "The request is one line of JSON on standard input; see docs/reference/json.md.")]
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

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::on_overrun(|stop| Ok(reject(stop.into())));
        supervisor::enforce(Limits {
            time_limit: self.limits.time_limit.or(Some(TIME_LIMIT)),
            memory_limit: self.limits.memory_limit.or(Some(DEFAULT_MEBIBYTES)),
        });
        let result = read().and_then(|request| {
            if std::env::var_os(ATTACHED).is_some() {
                end_with_input();
            }
            self.respond(session.languages, &request)
        });
        let _atomically = io::stdout().lock();
        let exit = result.map_or_else(reject, |()| Exit::Success);
        supervisor::finished(exit);
        session.exit_with(exit);
        Ok(())
    }
}

impl Arguments {
    fn respond(&self, languages: Languages, request: &str) -> Result<(), Failure> {
        match (self.call, &self.root) {
            (Call::Check, _) => return check(languages, parse(request)?),
            (Call::Analyze, _) => {
                let ModelRequest { model } = parse(request)?;
                let language = language_of(languages, &model.name, model.language.as_deref())?;
                analyze_and_format(language, &Arc::new(SourceFile::new(model.name, model.text)));
                print_last(&StreamEvent::Done);
            }
            (Call::Gallery, Some(root)) => {
                print_last(&gallery::load(languages, Some(root)).map_err(|failure| failure.diagnostic)?)
            }
            (Call::Save, Some(root)) => print_last(&gallery::save(languages, root, &parse(request)?)?),
            (call, _) => {
                return page::api::respond(languages, call, request, &supervisor::budget(), &print_last_line);
            }
        }
        Ok(())
    }
}

/// Reads the request, which is one line of standard input.
fn read() -> Result<String, Failure> {
    let mut request = String::new();
    let read = io::stdin().lock().take(files::MODEL_BYTES).read_line(&mut request);
    read.map_err(|error| {
        Failure::invalid(format!("cannot read the request: {error}"), "send JSON in UTF-8")
    })?;
    Ok(request)
}

/// Exits the process when its standard input closes. This happens when the parent exits, even if it is
/// killed.
fn end_with_input() {
    std::thread::spawn(|| {
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        end(Exit::Interrupted)
    });
}

/// The properties of a `check` call that have no verdict yet.
#[derive(Default)]
struct Pending {
    properties: Vec<Property>,
    is_parameterized: bool,
}

/// Streams the events of a `check` call. If the supervisor terminates the process, pending properties are
/// reported as unknown.
fn check(languages: Languages, request: CheckRequest) -> Result<(), Failure> {
    let pending = Arc::new(Mutex::new(Pending::default()));
    let shared = Arc::clone(&pending);
    let name = request.model.name.clone();
    let settings = request.model.settings.clone();
    supervisor::on_overrun(move |stop| {
        let pending = lock(&shared);
        let scope =
            Scope::new(if pending.is_parameterized { Extent::AllSizes } else { Extent::System }, &settings);
        for property in supervisor::while_printable(&pending.properties) {
            let result = CheckResult::new(property.clone(), scope.clone(), Unknown::from(stop).into());
            print(&StreamEvent::Verdict { outcome: Outcome::new(result, &name, &settings) });
        }
        Ok(reject(stop.into()))
    });
    page::check(languages, &request, &supervisor::budget(), &|event| {
        let _atomically = io::stdout().lock();
        print(&event);
        let mut pending = lock(&pending);
        match event {
            StreamEvent::Model { model: page::Overview { mut properties, is_parameterized, .. } } => {
                properties.retain(|property| {
                    request.properties.as_ref().is_none_or(|names| names.contains(&property.name))
                });
                *pending = Pending { properties, is_parameterized };
            }
            StreamEvent::Verdict { outcome } => {
                pending.properties.retain(|property| property.name != outcome.result.property.name)
            }
            StreamEvent::Done => supervisor::finished(Exit::Success),
            _ => {}
        }
    })
}

/// Prints a rejection and returns the corresponding exit code.
fn reject(failure: Failure) -> Exit {
    let exit =
        if failure == Failure::Stopped(Stop::Interrupted) { Exit::Interrupted } else { Exit::InputError };
    print(&Rejection::from(failure));
    exit
}

/// Prints a single-line response and marks the output as complete, so that no rejection can follow.
fn print_last(value: &impl Serialize) {
    print_last_line(&page::api::line(value));
}

fn print_last_line(line: &str) {
    let _atomically = io::stdout().lock();
    print_line(line);
    supervisor::finished(Exit::Success);
}

/// Prints one line of JSON. Exits the process if standard output is closed.
fn print(value: &impl Serialize) {
    print_line(&page::api::line(value));
}

fn print_line(line: &str) {
    let mut output = io::stdout().lock();
    if writeln!(output, "{}", printable::filter(line, printable::Color::Off))
        .and_then(|()| output.flush())
        .is_err()
    {
        end(Exit::Interrupted);
    }
}

fn end(exit: Exit) -> ! {
    let _nothing_new = leftovers::remove_all();
    std::process::exit(exit.code().into())
}
