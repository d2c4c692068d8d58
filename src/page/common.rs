//! What most calls take or give: a model, the choice of an instance, a picture, a refusal.

use std::fmt::Display;
use std::path::Path;

use serde::{Deserialize, Serialize};
use thiserror::Error;

use paramcheck_process::Language as ProcessLanguage;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Stop;

/// A value as `--json`, `--trace` or `--certificate` write it.
pub type Document = serde_json::Value;

/// The maximum size of a `result` as JSON text. A [`Document`] takes about 15 times as much memory.
const MAX_RESULT_BYTES: usize = 1 << 20;

/// A report as a document.
pub(super) fn document(report: &impl Serialize) -> Result<Document, Refusal> {
    serde_json::to_value(report).map_err(Refusal::bug)
}

/// Like [`document`], but returns an empty object for a report of more than [`MAX_RESULT_BYTES`].
pub(super) fn result(report: &impl Serialize) -> Result<Document, Refusal> {
    // Writing to a slice fails when it is full.
    match serde_json::to_writer(vec![0; MAX_RESULT_BYTES].as_mut_slice(), report) {
        Err(error) if error.is_io() => Ok(serde_json::json!({})),
        _ => document(report),
    }
}

/// A phrase of a report as a sentence, with a capital and a full stop.
pub(super) fn sentence(phrase: &str) -> String {
    let mut text = phrase.trim_end().to_owned();
    if let Some(first) = text.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    if text.ends_with(['.', ':', '?']) { text } else { text + "." }
}

/// The language of a model.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Language {
    /// Rewriting systems.
    Rewriting,
    /// CCS.
    Ccs,
    /// Choreographies.
    Choreography,
    /// LAbS.
    Labs,
    /// R-CHECK.
    Rcheck,
}

/// Who acts next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Schedule {
    /// Any agent.
    Any,
    /// Agents take turns.
    RoundRobin,
}

/// A model as text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Model {
    /// The name of its file. The ending decides the language; no file is opened.
    pub name: String,
    /// Its text.
    pub text: String,
    /// Of LAbS: the values of parameters, as in `n=3`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub parameters: Vec<String>,
    /// Of LAbS and processes: who acts next.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schedule: Option<Schedule>,
}

impl Model {
    /// A model without parameters, whose agents act in any order.
    pub fn new(name: impl Into<String>, text: impl Into<String>) -> Self {
        Model { name: name.into(), text: text.into(), ..Model::default() }
    }

    /// The language that goes with its name. As on the command line, any other ending is of a rewriting system.
    pub fn language(&self) -> Language {
        let ending = Path::new(&self.name).extension().and_then(|ending| ending.to_str()).unwrap_or_default();
        match (ProcessLanguage::of_extension(ending), ending) {
            (Some(ProcessLanguage::Ccs), _) => Language::Ccs,
            (Some(ProcessLanguage::Chor), _) => Language::Choreography,
            (None, "labs") => Language::Labs,
            (None, "rcp") => Language::Rcheck,
            (None, _) => Language::Rewriting,
        }
    }
}

/// An instance of a rewriting system. Without a member: a small one that shows the shape.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Selection {
    /// The most even of this size; where there is none, of the next larger size that has one.
    pub size: Option<usize>,
    /// A rewriting tree, as in `Ring.1(Chain.1)`. It goes before `size`.
    pub tree: Option<String>,
}

/// Why a call has no answer. It is written with `"event": "refusal"`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Error)]
#[serde(tag = "event", rename = "refusal")]
#[error("{message}")]
pub struct Refusal {
    /// What is wrong.
    pub message: String,
    /// What can be done.
    pub help: Option<String>,
}

impl Refusal {
    /// A refusal without help.
    pub fn new(message: impl Display) -> Self {
        Refusal { message: message.to_string(), help: None }
    }

    /// The same, with what can be done.
    pub fn help(self, help: impl Into<String>) -> Self {
        Refusal { help: Some(help.into()), ..self }
    }

    /// Evidence did not pass its check, or the program contradicts itself in another way.
    pub fn bug(what: impl Display) -> Self {
        Refusal::new(format!("internal bug: {what}"))
            .help("this is a mistake of paramcheck, not of the model: please report it, with the model")
    }

    /// The first error among these.
    pub(super) fn of_errors(what: &str, diagnostics: &[Diagnostic]) -> Self {
        match diagnostics.iter().find(|one| one.is_error()) {
            Some(first) => {
                Refusal { message: format!("{what}: {}", first.message), help: first.help.clone() }
            }
            None => Refusal::new(what),
        }
    }
}

impl From<Stop> for Refusal {
    fn from(stop: Stop) -> Self {
        Refusal::new(stop)
    }
}

impl From<Diagnostic> for Refusal {
    fn from(diagnostic: Diagnostic) -> Self {
        Refusal { message: diagnostic.message, help: diagnostic.help }
    }
}

/// What a picture shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum PictureKind {
    /// Components and their interactions.
    Architecture,
    /// What component types or agents do.
    Automata,
    /// A run as a sequence chart.
    Chart,
    /// A rewriting tree.
    Tree,
    /// A set of a proof in an instance.
    Proof,
    /// What is left of a live property.
    Limit,
}

/// A picture, or why there is none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Picture {
    /// What it shows.
    pub kind: PictureKind,
    /// Its heading.
    pub title: String,
    /// The picture. Groups that can be pointed at have `data-key`.
    pub svg: Option<String>,
    /// Why there is no `svg`.
    pub missing: Option<String>,
}

impl Picture {
    /// What came of drawing.
    pub fn new(kind: PictureKind, title: impl Into<String>, drawn: Result<String, impl Display>) -> Self {
        let missing = drawn.as_ref().err().map(ToString::to_string);
        Picture { kind, title: title.into(), svg: drawn.ok(), missing }
    }
}
