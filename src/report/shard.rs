//! Shards: the work of one call of `explore` or `crosscheck`, dealt out to several calls that never meet.
//!
//! Every shard cuts the work into the same [`Piece`]s and does every N-th of each model. It prints a [`ShardDocument`], which
//! has another shape than an answer, so that no script takes it for one. [`merge`] makes the answer of all of
//! them. What a piece is, is up to the command (`docs/sweeps.md`).

pub mod compared;
mod explored;
pub mod merge;

use std::collections::BTreeMap;
use std::str::FromStr;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use xxhash_rust::xxh3::xxh3_128;

use crate::report::document::Tool;
use crate::report::reading::{self, refusal};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::UNREADABLE;
use paramcheck_text::source::SourceFile;

/// What a shard's document has as its `format`.
const FORMAT: &str = "paramcheck-shard";
/// There can't be more shards of one call.
const MAX_SHARDS: usize = 100_000;

/// A part of a document.
pub type Object = Map<String, Value>;

/// One of several shards, written `I/N`, with I from 1 to N.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Shard {
    index: usize,
    count: usize,
}

impl Shard {
    /// How many shards there are.
    pub fn count(self) -> usize {
        self.count
    }
}

/// For each piece of `model` the shard that does it, from 0, where `dealt` has the number of pieces per model.
///
/// Dealing begins with a model's last piece, which is the largest, and for each model at another shard. So the
/// largest pieces are spread, whatever the numbers are.
fn owners(dealt: &[usize], model: usize, shards: usize) -> impl Iterator<Item = usize> + use<> {
    let first = model * (shards / dealt.len()).max(1);
    (0..dealt[model]).rev().map(move |rank| (first + rank) % shards)
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text.split_once('/').map(|(index, count)| (index.parse(), count.parse())) {
            Some((Ok(index @ 1..), Ok(count @ ..=MAX_SHARDS))) if index <= count => {
                Ok(Shard { index, count })
            }
            _ => Err(format!(
                "a shard is written I/N, as in 2/8, with I from 1 to N and N at most {MAX_SHARDS}"
            )),
        }
    }
}

impl TryFrom<String> for Shard {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl From<Shard> for String {
    fn from(shard: Shard) -> String {
        format!("{}/{}", shard.index, shard.count)
    }
}

/// Which part of the work on a model a piece is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Part {
    /// The verdict about a question.
    Question,
    /// The exploration of the next sizes.
    Sizes,
    /// That of the same sizes as in the piece before, for the next share of the questions.
    SameSizes,
}

/// What was found in one piece of the work.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Piece {
    /// What it is.
    pub part: Part,
    /// What the command adds to the report about the file.
    pub found: Option<Object>,
    /// Its results.
    pub results: Vec<Object>,
    /// The exit code that it asks for, if it becomes a part of the answer.
    pub exit: u8,
}

/// What a call with `--shard` prints.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ShardDocument {
    format: String,
    /// The version of the program.
    written_by: String,
    shard: Shard,
    /// The command.
    part_of: String,
    /// The options in which all shards must agree, by name.
    options: BTreeMap<String, Value>,
    /// Per model that could be read, the checksum of its text.
    models: BTreeMap<String, String>,
    /// The reports about the files, without what the command adds.
    files: Vec<Object>,
    /// Per file, how many pieces all shards have together.
    dealt: Vec<usize>,
    /// Its own, in order; `None` for one that was not begun, since the answer ends before it.
    pieces: Vec<Option<Piece>>,
    /// The exit code that it asks for, beside those of the pieces.
    exit: u8,
    checksum: String,
}

/// What is read first: the rest may have another form in another version.
#[derive(Deserialize)]
#[serde(expecting = "an object")]
struct Head {
    format: Option<String>,
    written_by: Option<String>,
}

impl ShardDocument {
    /// The document of a shard of `command` about so many `files`, before anything is dealt.
    pub fn new(shard: Shard, command: &str, files: usize, options: BTreeMap<String, Value>) -> Self {
        ShardDocument {
            format: FORMAT.to_owned(),
            written_by: Tool::default().version.to_owned(),
            shard,
            part_of: command.to_owned(),
            options,
            models: BTreeMap::new(),
            files: Vec::new(),
            dealt: vec![0; files],
            pieces: Vec::new(),
            exit: 0,
            checksum: String::new(),
        }
    }

    /// Notes the text of a model.
    pub fn note(&mut self, model: &SourceFile) {
        self.models.insert(model.name.clone(), checksum(&model.text));
    }

    /// Deals out all `pieces` of the file at position `model`, and gives this shard's. [`ShardDocument::add`] must
    /// be called for each of them.
    ///
    /// # Panics
    /// There are not so many files.
    pub fn deal<T>(&mut self, model: usize, pieces: Vec<T>) -> Vec<T> {
        self.dealt[model] = pieces.len();
        let dealt = pieces.into_iter().zip(owners(&self.dealt, model, self.shard.count));
        dealt.filter(|(_, owner)| owner + 1 == self.shard.index).map(|(piece, _)| piece).collect()
    }

    /// Adds the next of its pieces; `None` where that was not begun.
    pub fn add(&mut self, piece: Option<Piece>) {
        self.pieces.push(piece);
    }

    /// The finished document as text, with a line break at the end.
    ///
    /// # Errors
    /// None that can be reached: every key is a string.
    pub fn into_text(mut self, files: Vec<Object>, exit: u8) -> Result<String, serde_json::Error> {
        (self.files, self.exit) = (files, exit);
        self.checksum = self.sum()?;
        Ok(serde_json::to_string_pretty(&self)? + "\n")
    }

    /// The document in `text`.
    ///
    /// # Errors
    /// It is none, is of another version of the program, or was changed.
    pub fn read(text: &SourceFile) -> Result<Self, Diagnostic> {
        let (noun, page) = ("result of a shard", "docs/json.md");
        let refuse = |what: &str, help| Err(refusal(&UNREADABLE, text, what, help));
        let head: Head = reading::read(text, &UNREADABLE, noun, page)?;
        let (Some(FORMAT), Some(theirs)) = (head.format.as_deref(), &head.written_by) else {
            return refuse(
                "is no result of a shard",
                "`explore` and `crosscheck` print one with `--shard I/N`",
            );
        };
        let ours = Tool::default().version;
        if theirs != ours {
            let what = format!("was written by version {}, and this is {ours}", theirs.escape_debug());
            return refuse(&what, "run all shards and `merge` with one version of paramcheck");
        }
        // `merge` must reproduce the strings exactly; its summary escapes them.
        let document: ShardDocument = reading::read_json(&text.text, text, &UNREADABLE, noun, page)?;
        if !document.sum().is_ok_and(|sum| sum == document.checksum) {
            return refuse("was changed after it was written: its checksum is wrong", "run this shard again");
        }
        Ok(document)
    }

    /// The checksum of everything but itself and the measurements.
    fn sum(&self) -> Result<String, serde_json::Error> {
        let mut value = serde_json::to_value(self)?;
        value["checksum"].take();
        forget_measurements(&mut value);
        Ok(checksum(&value.to_string()))
    }
}

/// The same JSON as another type.
///
/// # Errors
/// It has not the form of that type.
pub fn converted<T: DeserializeOwned>(data: impl Serialize) -> serde_json::Result<T> {
    serde_json::from_value(serde_json::to_value(data)?)
}

fn checksum(text: &str) -> String {
    format!("{:032x}", xxh3_128(text.as_bytes()))
}

/// Times and bytes per state are the only fractions, and their last digit may change when they are read.
fn forget_measurements(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(forget_measurements),
        Value::Object(entries) => entries.values_mut().for_each(forget_measurements),
        Value::Number(number) if number.is_f64() => *value = Value::Null,
        _ => {}
    }
}
