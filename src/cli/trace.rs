//! Writes trace files, and reads a trace file together with its model. The module `log` checks logs.

use std::path::Path;

use itertools::Itertools;
use paramcheck_driver::{self as driver, ReplayError, itf};
use paramcheck_files::Mode;
use paramcheck_interface::{Failure, Schedule, Settings, Trace, Truth};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::BAD_TRACE;
use paramcheck_text::printable;
use paramcheck_text::source::{SourceFile, Span};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::error::Category;

use super::error::{Error, Rejected};
use super::model::{Input, Subject};
use super::options::{PropertyOptions, ScopeOptions};
use super::session::Session;
use super::{files, supervisor};

/// The end of the name of a file in the Informal Trace Format.
const ITF_EXTENSION: &str = ".itf.json";

/// Whether a trace is written to `path` in the Informal Trace Format.
pub(super) fn is_itf(path: &Path) -> bool {
    path.to_string_lossy().to_ascii_lowercase().ends_with(ITF_EXTENSION)
}

/// Writes a trace of the model with the name `source`, in the format that the extension of `path` selects.
pub(super) fn write(path: &Path, mode: Mode, trace: &Trace, source: &str) -> Result<(), Diagnostic> {
    let text = match is_itf(path) {
        true => Ok(itf::write(trace, source)),
        false => serde_json::to_string_pretty(trace).map(|text| text + "\n").map_err(std::io::Error::from),
    };
    text.and_then(|text| files::write(path, mode, &text))
        .map_err(|error| files::unwritable("the trace to ", path, &error))
}

/// The keys that distinguish a trace from the output of `--json`.
#[derive(Deserialize)]
#[serde(expecting = "an object")]
struct Contents {
    steps: Option<IgnoredAny>,
    results: Option<Vec<Entry>>,
}

#[derive(Deserialize)]
struct Entry {
    file: Option<String>,
    trace: Option<Trace>,
}

/// Reads a trace file. If the file is the output of `--json`, selects the trace for `input` and `property`.
pub(super) fn read(path: &Path, input: &Input, property: Option<&str>) -> Result<Trace, Error> {
    parse(files::read(path, files::TRACE_BYTES)?, input, property)
}

/// Like [`read`], for the text of the file.
fn parse(source: SourceFile, input: &Input, property: Option<&str>) -> Result<Trace, Error> {
    if itf::is_log(&source.text) {
        let message = format!("`{}` is a log or an ITF trace, which only `replay` reads", source.name);
        let help = "`paramcheck replay MODEL LOG --trace run.json` writes a matching run as a trace file";
        return Err(Failure::input(&BAD_TRACE, message, help).into());
    }

    // Blank out control characters, so that any string in the trace can safely be quoted in a message.
    let json = printable::blank_json(&source.text);
    let mut entries = match serde_json::from_str(&json).map_err(|error| malformed(&source, &error))? {
        Contents { steps: None, results: Some(entries) } => entries,
        Contents { steps: None, .. } => {
            let message = format!("`{}` is not a trace: it has no `steps`", source.name);
            return Err(
                Failure::input(&BAD_TRACE, message, "`paramcheck FILE --trace PATH` writes a trace").into()
            );
        }
        _ => return serde_json::from_str(&json).map_err(|error| malformed(&source, &error)),
    };
    let file = Some(files::name(&input.path));
    if entries.iter().any(|entry| entry.file == file) {
        entries.retain(|entry| entry.file == file);
    }
    let mut traces = entries.into_iter().filter_map(|entry| entry.trace).collect_vec();
    let name = |trace: &Trace| trace.property.as_ref().map(|property| property.name.clone());
    let names = traces.iter().filter_map(name).unique().map(|name| format!("`{name}`")).join(", ");
    if traces.len() > 1 {
        traces.retain(|trace| includes(&trace.settings, &input.settings));
        traces.retain(|trace| property.is_none() || name(trace).as_deref() == property);
    }
    let (problem, help) = match traces.pop() {
        Some(trace) if traces.is_empty() => return Ok(trace),
        Some(_) => (
            "several traces",
            format!("select one with --property or a parameter value; it has traces of {names}"),
        ),
        None if names.is_empty() => ("no trace", "only violated properties have traces".to_owned()),
        None => ("no such trace", format!("it has traces of {names}")),
    };
    Err(Failure::input(&BAD_TRACE, format!("`{}` has {problem}", source.name), help).into())
}

fn malformed(source: &SourceFile, error: &serde_json::Error) -> Error {
    let reason = error.to_string();
    let reason = reason.rsplit_once(" at line ").map_or(reason.as_str(), |(reason, _)| reason);
    let help = match error.classify() {
        Category::Eof => "the file is incomplete",
        Category::Data => "docs/reference/json.md describes the format",
        _ => "a trace is a JSON document",
    };
    let lines = source.text.split_inclusive('\n').take(error.line().saturating_sub(1));
    let start = lines.map(str::len).sum::<usize>() + error.column().saturating_sub(1);
    let message = format!("`{}` is not a trace: {reason}", source.name);
    let diagnostic = Diagnostic::new(&BAD_TRACE, message, Span::new(start, start + 1), "here").help(help);
    Box::new(Rejected { diagnostic, source: Some(source.clone()) }).into()
}

/// Whether every setting given on the command line has the same value in the trace.
pub(super) fn includes(trace: &Settings, given: &Settings) -> bool {
    given.parameters.iter().all(|(name, value)| trace.parameters.get(name) == Some(value))
        && given.replicated.is_subset(&trace.replicated)
        && given.options.iter().all(|(name, value)| trace.options.get(name) == Some(value))
        && [Schedule::Any, trace.schedule].contains(&given.schedule)
        && [None, trace.fairness].contains(&given.fairness)
}

/// Reads the text of a trace or a log for the model `input`.
pub(super) fn read_beside(input: &Input, path: &Path) -> Result<SourceFile, Error> {
    files::reject_stdin_twice([&*input.path, path])?;
    Ok(files::read(path, files::TRACE_BYTES)?)
}

/// A trace together with its model.
pub(super) struct Traced {
    /// The model, with the trace's settings, instance and property.
    pub subject: Subject,
    /// The trace.
    pub trace: Trace,
    /// The truth value of the trace's property, once the trace has been replayed.
    pub truth: Option<Truth>,
}

/// Whether a text is meant as a trace file, or as the output of `--json`.
pub(super) fn is_trace(text: &str) -> bool {
    let object = serde_json::from_str::<serde_json::Map<String, serde_json::Value>>(text);
    object.is_ok_and(|object| object.contains_key("steps") || object.contains_key("results"))
}

impl Traced {
    /// Reads the trace in `source` and loads its model. A property selected on the command line replaces the trace's own
    /// property.
    pub(super) fn open(
        session: &mut Session,
        input: &Input,
        source: SourceFile,
        properties: &PropertyOptions,
    ) -> Result<Self, Error> {
        let request = properties.errors.iter().chain(&properties.properties).at_most_one();
        let request = request
            .map_err(|_| Error::usage("a trace has one property: give at most one --property or --error"))?
            .map(|text| text.trim());

        let name = source.name.clone();
        let mut trace = parse(source, input, request.and_then(|text| text.split('=').next()).map(str::trim))?;
        let language = match input.is_language_known {
            true => input.language,
            false => driver::language_of(session.languages, "", Some(&trace.language))?,
        };

        let mismatch =
            |problem: String, help| Failure::input(&BAD_TRACE, format!("`{name}` {problem}"), help);
        if language.info().name != trace.language {
            return Err(mismatch(
                format!("is a trace in another language, `{}`", trace.language),
                "is it the right model?",
            )
            .into());
        }
        if !includes(&trace.settings, &input.settings) {
            return Err(mismatch(
                "has different settings from the command line".into(),
                "omit the settings; they are taken from the trace",
            )
            .into());
        }

        let mut subject =
            Subject::load(session, &Input { language, settings: trace.settings.clone(), ..input.clone() })?;

        let is_recorded = trace.property.as_ref().is_some_and(|recorded| {
            let mut declared = subject.model.properties().iter();
            let is_edited = declared
                .any(|property| property.name == recorded.name && property.formula != recorded.formula);
            request == Some(&recorded.name) && !is_edited
        });
        let is_replaced = request.is_some() && !is_recorded;
        if is_replaced {
            trace.property = None;
            trace.witnesses.clear();
        }

        subject.model = driver::prepare(subject.model, &trace, &supervisor::budget())?;
        if is_replaced && let Some(&id) = subject.select(session, properties)?.first() {
            trace.property = Some(driver::property(&*subject.model, id)?.clone());
        }
        Ok(Traced { subject, trace, truth: None })
    }

    /// Like [`Traced::open`], but also replays the trace, which must be a run of the model. Replay adds
    /// source positions and picture keys. `scope` must be empty, because the trace determines the instance.
    pub(super) fn replayed(
        session: &mut Session,
        input: &Input,
        path: &Path,
        properties: &PropertyOptions,
        scope: &ScopeOptions,
    ) -> Result<Self, Error> {
        if scope.is_given() {
            return Err(Error::usage("--trace determines the instance: omit --size and --tree"));
        }
        let Traced { subject, trace, .. } =
            Traced::open(session, input, read_beside(input, path)?, properties)?;
        match driver::replay_on(&*subject.model, &trace, &supervisor::budget()) {
            Ok(replayed) => Ok(Traced { subject, trace: replayed.trace, truth: replayed.truth }),
            Err(ReplayError::Failed(failure)) => Err(failure.into()),
            Err(ReplayError::Invalid { message, .. }) => {
                let message = format!("`{}` is not a run of the model: {message}", files::name(path));
                Err(Failure::input(
                    &BAD_TRACE,
                    message,
                    "`paramcheck replay MODEL TRACE` shows the valid steps",
                )
                .into())
            }
        }
    }
}
