//! `paramcheck api`: one call of the page's API. A line of JSON comes in, lines of JSON go out.
//!
//! The answers are [`paramcheck::page`]'s; here are the streams and the limits.

use std::io::{self, BufRead, Read, Write};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::json;

use paramcheck::page::{self, AskEvent, AskRequest, Example, ModelRequest, Refusal, Report, Reported};
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::printable;

use super::args::page::{ApiArguments, Call};
use super::exit::Exit;
use super::report::html;
use super::{files, gallery, supervisor};

/// The ids of the properties of an `ask` call that have no verdict yet.
type OpenProperties = Arc<Mutex<Vec<String>>>;

/// Runs the command.
pub(super) fn run(arguments: &ApiArguments) -> Exit {
    let open = OpenProperties::default();
    let shared = Arc::clone(&open);
    supervisor::on_overrun(move |overrun| {
        for id in overrun.while_printable(&*shared.lock().unwrap_or_else(PoisonError::into_inner)) {
            print(&AskEvent::Verdict { answer: page::Answer::stopped(id, overrun.stop) });
        }
        print(&Refusal::new(overrun.stop).help("`paramcheck serve` takes --time-limit and --memory-limit"));
        Ok(if overrun.stop == Stop::Interrupted { Exit::Interrupted } else { Exit::InputError })
    });
    match read(arguments.attached).and_then(|request| answer(arguments, &request, &open)) {
        Ok(()) => Exit::AllProved,
        Err(refusal) => {
            print(&refusal);
            Exit::InputError
        }
    }
}

/// The line of the request.
pub(super) fn read(is_attached: bool) -> Result<String, Refusal> {
    let mut request = String::new();
    let read = io::stdin().lock().take(files::MODEL_BYTES).read_line(&mut request);
    read.map_err(|error| Refusal::new(format!("cannot read the request: {error}")))?;
    if is_attached {
        std::thread::spawn(|| {
            let _ = io::copy(&mut io::stdin(), &mut io::sink());
            end(Exit::Interrupted)
        });
    }
    Ok(request)
}

fn answer(arguments: &ApiArguments, request: &str, open: &OpenProperties) -> Result<(), Refusal> {
    match arguments.call {
        Call::Model => once(page::model, request),
        Call::Proof => once(page::proof, request),
        Call::Certify => once(page::certify, request),
        Call::Draw => once(page::draw, request),
        Call::Step => once(page::step, request),
        Call::Grow => once(page::grow, request),
        Call::Crosscheck => once(page::crosscheck, request),
        Call::Ask => {
            let request: AskRequest = parsed(request)?;
            let limit = request.time_limit.map_or(Ok(Duration::MAX), Duration::try_from_secs_f64);
            let limit = limit.map_err(|_| Refusal::new("`time_limit` is no number of seconds"))?;
            page::ask(&request, &|| supervisor::budget().within(limit), &|event| {
                let _atomically = io::stdout().lock();
                print(&event);
                let mut open = open.lock().unwrap_or_else(PoisonError::into_inner);
                match event {
                    AskEvent::Model { model } => {
                        let all = || model.questions.into_iter().map(|question| question.id).collect();
                        *open = request.questions.clone().unwrap_or_else(all);
                    }
                    AskEvent::Verdict { answer } => open.retain(|id| *id != answer.id),
                    AskEvent::Done => supervisor::finished(Exit::AllProved),
                    _ => {}
                }
            })
        }
        Call::Gallery => gallery::of(arguments.root.as_deref())
            .map(|gallery| print(&gallery))
            .map_err(|refused| Refusal { message: refused.0.message, help: refused.0.help }),
        Call::Report => {
            let ModelRequest { model } = parsed(request)?;
            let title = model.name.clone();
            let reported = Reported::of(Example::of(model), &supervisor::budget, &|_| ())?
                .illustrated(&supervisor::budget);
            let html = html::of(&Report::new(title, vec![reported])).map_err(Refusal::bug)?;
            print(&json!({ "html": html }));
            Ok(())
        }
    }
}

/// A call with one answer.
fn once<R: DeserializeOwned, A: Serialize>(
    call: fn(&R, &Budget) -> Result<A, Refusal>,
    request: &str,
) -> Result<(), Refusal> {
    call(&parsed(request)?, &supervisor::budget()).map(|answer| print(&answer))
}

fn parsed<R: DeserializeOwned>(request: &str) -> Result<R, Refusal> {
    serde_json::from_str(request).map_err(|error| {
        Refusal::new(format!("the request is not understood: {error}"))
            .help("docs/api.md says what a call takes")
    })
}

/// Prints a line. Where nobody reads, the work ends.
pub(super) fn print(value: &impl Serialize) {
    let Ok(line) = serde_json::to_string(value) else { end(Exit::Bug) };
    let mut output = io::stdout().lock();
    if writeln!(output, "{}", printable::filter(&line, false)).and_then(|()| output.flush()).is_err() {
        end(Exit::Interrupted);
    }
}

fn end(exit: Exit) -> ! {
    std::process::exit(exit.code().into())
}
