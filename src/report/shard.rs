//! Shards: the work of one call of `explore` or `crosscheck`, dealt out to several calls that never meet.
//!
//! Every shard cuts the work into the same [`Piece`]s and does every N-th. It prints a [`ShardDocument`], which
//! has another shape than an answer, so that no script takes it for one. [`merge`] makes the answer of all of
//! them. What a piece is, is up to the command (`docs/sweeps.md`).

mod explored;
pub mod merge;

use std::collections::BTreeMap;
use std::str::FromStr;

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
    /// Whether the piece of this number, from 0, is dealt to it.
    fn has(self, piece: usize) -> bool {
        piece % self.count + 1 == self.index
    }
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

/// What was found in one piece of the work.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Piece {
    /// The position of its model among the files, from 0.
    pub model: usize,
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
    /// How many pieces all shards have together.
    dealt: usize,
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
    /// The document of a shard of `command`, before anything is dealt.
    pub fn new(shard: Shard, command: &str, options: BTreeMap<String, Value>) -> Self {
        ShardDocument {
            format: FORMAT.to_owned(),
            written_by: Tool::default().version.to_owned(),
            shard,
            part_of: command.to_owned(),
            options,
            models: BTreeMap::new(),
            files: Vec::new(),
            dealt: 0,
            pieces: Vec::new(),
            exit: 0,
            checksum: String::new(),
        }
    }

    /// Notes the text of a model.
    pub fn note(&mut self, model: &SourceFile) {
        self.models.insert(model.name.clone(), checksum(&model.text));
    }

    /// Deals the next piece. If it is this shard's, [`ShardDocument::add`] must be called for it.
    pub fn takes_next(&mut self) -> bool {
        self.dealt += 1;
        self.shard.has(self.dealt - 1)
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
        let document: ShardDocument = reading::read(text, &UNREADABLE, noun, page)?;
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
