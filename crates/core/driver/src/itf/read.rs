//! Reads a log: an ITF document, or a sequence of its states, usually one on each line.
//!
//! The first state is the initial one if it has neither an action nor arguments. If it has the index 0 or belongs to a
//! document, it may also have arguments, and an action with a name like `init`.

use paramcheck_interface::{Field, Log, LogEntry, Settings, Value};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::BAD_TRACE;
use paramcheck_text::source::Span;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::value::RawValue;
use serde_json::{Deserializer, Map, Value as Json};

use super::{ACTION, META, PICKS};

/// The hint for every error in a log.
const EXAMPLE: &str =
    r#"an entry is a JSON object such as {"mbt::actionTaken": "send", "mbt::nondetPicks": {"to": 2}}"#;

/// A log, with what its file says about it.
#[derive(Debug, Default)]
pub struct LogFile {
    /// The log.
    pub log: Log,
    /// The start of the initial state in the text, and then that of each entry.
    pub spans: Vec<Span>,
    /// The settings of the model, if we have written the file.
    pub settings: Option<Settings>,
    /// Likewise, the instance, as accepted by `--tree`.
    pub instance: Option<String>,
}

/// The keys by which a JSON object shows that it begins a log.
#[derive(Deserialize)]
struct Beginning {
    states: Option<IgnoredAny>,
    #[serde(rename = "mbt::actionTaken")]
    action: Option<IgnoredAny>,
}

#[derive(Deserialize)]
struct Document<'a> {
    #[serde(rename = "#meta", default)]
    meta: Map<String, Json>,
    #[serde(borrow)]
    states: Vec<&'a RawValue>,
}

/// Whether a text is meant as a log rather than as a trace file.
pub fn is_log(text: &str) -> bool {
    let mut objects = Deserializer::from_str(text).into_iter::<Beginning>();
    let Some(Ok(first)) = objects.next() else { return false };
    first.states.is_some() || first.action.is_some() || objects.next().is_some_and(|second| second.is_ok())
}

/// Reads a text that [is a log](is_log).
///
/// # Errors
/// The text is not JSON, or a state has the wrong form.
pub fn read(text: &str) -> Result<LogFile, Diagnostic> {
    let states: Result<Vec<&RawValue>, _> = Deserializer::from_str(text).into_iter().collect();
    let mut states = states.map_err(|error| malformed(text, text, &error))?;
    let mut file = LogFile { spans: vec![Span::default()], ..LogFile::default() };

    let is_document =
        states.len() == 1 && serde_json::from_str(text).is_ok_and(|it: Beginning| it.action.is_none());
    if is_document {
        let Document { meta, states: listed } =
            serde_json::from_str(text).map_err(|it| malformed(text, text, &it))?;
        if listed.is_empty() {
            return Err(invalid("the document has no state", start_of(text, states[0].get())));
        }
        file.instance = meta.get("instance").and_then(Json::as_str).map(str::to_owned);
        if let Some(Json::String(settings)) = meta.get("settings") {
            let problem = |_| invalid("the settings in `#meta` are invalid", start_of(text, states[0].get()));
            file.settings = Some(serde_json::from_str(settings).map_err(problem)?);
        }
        states = listed;
    }

    for (position, state) in states.into_iter().map(RawValue::get).enumerate() {
        let span = start_of(text, state);
        let mut object: Map<String, Json> =
            serde_json::from_str(state).map_err(|it| malformed(text, state, &it))?;
        let has_first_index = object.remove(META).is_some_and(|meta| meta["index"] == 0);
        let entry = entry(object).map_err(|problem| invalid(&problem, span))?;
        // A logger may count its steps from 0, and must not lose the first.
        let is_initial = match entry.action.as_deref() {
            None => is_document || has_first_index || entry.arguments.is_empty(),
            Some(action) => is_init(action) && (is_document || has_first_index),
        };
        if position == 0 && is_initial {
            file.log.initial = entry.state;
            file.spans[0] = span;
        } else {
            file.log.entries.push(entry);
            file.spans.push(span);
        }
    }
    Ok(file)
}

/// Whether an action has the usual name of an initializer, as `init`, `Init` and `q::init` do.
fn is_init(action: &str) -> bool {
    action.rsplit("::").next().is_some_and(|name| name.eq_ignore_ascii_case("init"))
}

fn entry(mut object: Map<String, Json>) -> Result<LogEntry, String> {
    let action = match object.remove(ACTION) {
        None => None,
        Some(Json::String(action)) => Some(action),
        Some(_) => return Err(format!("`{ACTION}` must be a string")),
    };
    let picks = match object.remove(PICKS) {
        None => Map::new(),
        Some(Json::Object(picks)) => picks,
        Some(_) => return Err(format!("`{PICKS}` must be an object")),
    };

    let mut arguments = Vec::new();
    for (name, mut pick) in picks {
        match pick["tag"].as_str() {
            // Quint lists the picks of all actions in every state.
            Some("None") => {}
            Some("Some") => arguments.push(Field::new(name, value(pick["value"].take()))),
            _ => arguments.push(Field::new(name, value(pick))),
        }
    }
    Ok(LogEntry { action, arguments, state: fields(object).collect() })
}

fn fields(object: Map<String, Json>) -> impl Iterator<Item = Field> {
    object.into_iter().map(|(name, json)| Field::new(name, value(json)))
}

/// Converts a value. Its depth is within the limit of the JSON parser.
fn value(json: Json) -> Value {
    let number = |text: String| text.parse().map_or(Value::Text(text), Value::Int);
    match json {
        Json::Null => Value::NONE,
        Json::Bool(value) => Value::Bool(value),
        Json::Number(value) => value.as_i64().map_or_else(|| Value::Text(value.to_string()), Value::Int),
        Json::String(text) => Value::Text(text),
        Json::Array(elements) => Value::Sequence(elements.into_iter().map(value).collect()),
        Json::Object(object) => {
            let fields: Vec<_> = fields(object).collect();
            let [Field { name, value: content }] = &fields[..] else { return Value::Record(fields.into()) };
            match (name.as_str(), content) {
                ("#bigint", Value::Text(digits)) => number(digits.clone()),
                ("#set", Value::Sequence(members)) => Value::Set(members.clone()),
                ("#tup", Value::Sequence(parts)) if parts.is_empty() => Value::Record(Default::default()),
                _ => Value::Record(fields.into()),
            }
        }
    }
}

/// Returns the position of the first character of `part`, which is a slice of `text`.
fn start_of(text: &str, part: &str) -> Span {
    let start = part.as_ptr().addr() - text.as_ptr().addr();
    Span::new(start, start + 1)
}

fn invalid(problem: &str, span: Span) -> Diagnostic {
    Diagnostic::new(&BAD_TRACE, format!("the log is invalid: {problem}"), span, "here").help(EXAMPLE)
}

/// Words an error of the JSON parser in a `part` of the text.
fn malformed(text: &str, part: &str, error: &serde_json::Error) -> Diagnostic {
    let reason = error.to_string();
    let reason = reason.rsplit_once(" at line ").map_or(reason.as_str(), |(reason, _)| reason);
    let lines = part.split_inclusive('\n').take(error.line().saturating_sub(1));
    let start =
        start_of(text, part).start + lines.map(str::len).sum::<usize>() + error.column().saturating_sub(1);
    let start = text.floor_char_boundary(start);
    invalid(reason, Span::new(start, text.ceil_char_boundary(start + 1)))
}
