//! From the documents of all shards of a call to the document of that call, and its summary.

use std::collections::BTreeMap;
use std::fmt::Write;

use itertools::Itertools;
use serde::Serialize;
use serde_json::Value;
use thiserror::Error;

use super::{Object, Piece, ShardDocument, compared, explored, owners};
use crate::report::document::{SCHEMA_VERSION, Tool};
use crate::report::text::plural;
use paramcheck_text::printable;

/// A shard's document, with the name of its file.
pub type Named = (String, ShardDocument);

/// The answer of all shards; as JSON it has the shape of [`Document`](crate::report::document::Document).
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Merged {
    schema_version: u32,
    tool: Tool,
    command: String,
    files: Vec<Object>,
    results: Vec<Object>,
    /// Exit codes, of which the most urgent is that of the call.
    #[serde(skip)]
    pub exits: Vec<u8>,
}

/// Why documents are not the shards of one call.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Misfit {
    /// Two files, and in what they differ.
    #[error("`{0}` and `{1}` are shards of different calls: they differ in {2}")]
    Differ(String, String, String),
    /// Two files, and the shard that both are.
    #[error("`{0}` and `{1}` overlap: both are shard {2}")]
    Overlap(String, String, String),
    /// How many shards there should be, and the missing ones, as in `2,5-7`.
    #[error("there is a gap: of {0} shards, the results lack {1}")]
    Gap(usize, String),
    /// The pieces are not those that were dealt.
    #[error("the pieces in these results do not fit together")]
    Pieces,
}

impl Misfit {
    /// What can be done about it.
    pub fn help(&self) -> &'static str {
        match self {
            Misfit::Differ(..) => {
                "give all shards the same files and options; is one left from an earlier sweep?"
            }
            Misfit::Overlap(..) => "name each shard once",
            Misfit::Gap(..) => "run what is missing, and name the results of all shards",
            Misfit::Pieces => "run all shards again, with one build of paramcheck",
        }
    }
}

/// The answer of `shards`, which may come in any order.
///
/// # Errors
/// They are not all shards of one call, each once.
pub fn merge(mut shards: Vec<Named>) -> Result<Merged, Misfit> {
    shards.sort_by_key(|(_, document)| document.shard.index);
    refuse_misfits(&shards)?;
    join(shards.into_iter().map(|(_, document)| document).collect()).ok_or(Misfit::Pieces)
}

fn refuse_misfits(sorted: &[Named]) -> Result<(), Misfit> {
    for ((name, one), (other_name, other)) in sorted.iter().tuple_windows() {
        if let Some(what) = difference(one, other) {
            return Err(Misfit::Differ(name.clone(), other_name.clone(), what));
        }
        if one.shard == other.shard {
            return Err(Misfit::Overlap(name.clone(), other_name.clone(), one.shard.into()));
        }
    }
    let count = sorted.first().map_or(1, |(_, document)| document.shard.count);
    let present = sorted.iter().map(|(_, document)| document.shard.index);
    let gap = |(before, after): (usize, usize)| match after - before {
        1 => None,
        2 => Some((before + 1).to_string()),
        _ => Some(format!("{}-{}", before + 1, after - 1)),
    };
    let missing = itertools::chain!([0], present, [count + 1]).tuple_windows().filter_map(gap).join(",");
    if missing.is_empty() { Ok(()) } else { Err(Misfit::Gap(count, missing)) }
}

fn difference(one: &ShardDocument, other: &ShardDocument) -> Option<String> {
    let names = |of: &ShardDocument| of.files.iter().map(|file| file.get("file").cloned()).collect_vec();
    if one.part_of != other.part_of {
        Some("the command".to_owned())
    } else if one.shard.count != other.shard.count {
        Some(format!("the number of shards ({} and {})", one.shard.count, other.shard.count))
    } else if names(one) != names(other) {
        Some("the names or the order of the models".to_owned())
    } else if let Some(model) = differing(&one.models, &other.models) {
        let is_read = [one, other].iter().all(|shard| shard.models.contains_key(model));
        Some(if is_read {
            format!("the text of `{model}`")
        } else {
            format!("whether `{model}` could be read")
        })
    } else if let Some(option) = differing(&one.options, &other.options) {
        Some(format!("--{option}"))
    } else {
        (one.dealt != other.dealt).then(|| "the number of pieces".to_owned())
    }
}

fn differing<'a, T: PartialEq>(
    one: &'a BTreeMap<String, T>,
    other: &'a BTreeMap<String, T>,
) -> Option<&'a String> {
    one.keys().chain(other.keys()).find(|key| one.get(*key) != other.get(*key))
}

/// The answer of all shards, in their order; `None` where they are not as the program writes them.
fn join(shards: Vec<ShardDocument>) -> Option<Merged> {
    let first = shards.first()?;
    let limit = first.options.get("limit").and_then(Value::as_u64);
    let mut merged = Merged {
        schema_version: SCHEMA_VERSION,
        tool: Tool::default(),
        command: first.part_of.clone(),
        files: first.files.clone(),
        results: Vec::new(),
        exits: shards.iter().map(|shard| shard.exit).collect(),
    };
    shards.iter().try_for_each(|shard| merged.add_diagnostics(&shard.files))?;
    for (model, pieces) in as_dealt(shards)?.into_iter().enumerate().filter(|(_, all)| !all.is_empty()) {
        let all = match merged.command.as_str() {
            "explore" => explored::join(pieces, usize::try_from(limit?).ok()?)?,
            _ => compared::join(pieces)?,
        };
        merged.files.get_mut(model)?.extend(all.found.into_iter().flatten());
        merged.results.extend(all.results);
        merged.exits.push(all.exit);
    }
    Some(merged)
}

/// Per model all its pieces, in their order.
fn as_dealt(shards: Vec<ShardDocument>) -> Option<Vec<Vec<Option<Piece>>>> {
    let (dealt, count) = (shards.first()?.dealt.clone(), shards.len());
    let mut hands = shards.into_iter().map(|shard| shard.pieces.into_iter()).collect_vec();
    let of_model = |model| owners(&dealt, model, count).map(|owner| hands[owner].next()).collect();
    let pieces = (0..dealt.len()).map(of_model).collect::<Option<_>>()?;
    hands.iter().all(|hand| hand.as_slice().is_empty()).then_some(pieces)
}

impl Merged {
    /// Every shard reports what is wrong with a model, but a bug only the one that meets it.
    fn add_diagnostics(&mut self, files: &[Object]) -> Option<()> {
        for (known, file) in self.files.iter_mut().zip(files) {
            let known = known.get_mut("diagnostics")?.as_array_mut()?;
            for diagnostic in file.get("diagnostics")?.as_array()? {
                if !known.contains(diagnostic) {
                    known.push(diagnostic.clone());
                }
            }
        }
        Some(())
    }

    /// The contradictions of `crosscheck`, which are bugs: of each the file, the question, and what contradicts.
    pub fn contradictions(&self) -> impl Iterator<Item = [&str; 3]> {
        let wrong = self.results.iter().filter(|result| result.get("agrees") == Some(&Value::Bool(false)));
        wrong.map(|result| [word(result, "file"), name(result), word(result, "text")])
    }

    /// Lines for a person: per file how far it was explored, its diagnostics, and a line per question.
    pub fn summary(&self) -> String {
        let mut lines = Vec::new();
        for file in self.files.iter().unique_by(|file| word(file, "file")) {
            lines.push(format!("{}: {}", word(file, "file"), extent(file)));
            for diagnostic in objects(file, "diagnostics") {
                let [severity, code, message] =
                    ["severity", "code", "message"].map(|key| word(diagnostic, key));
                lines.push(format!("  {severity}[{code}]: {message}"));
            }
            for result in self.results.iter().filter(|result| result.get("file") == file.get("file")) {
                lines.push(format!("  {}: {}", name(result), answer(result)));
            }
        }
        lines.iter().map(|line| printable::escape(line) + "\n").collect()
    }
}

/// How far the instances of a file were explored.
fn extent(file: &Object) -> String {
    let complete = objects(file, "sizes").filter(|size| size.get("complete") == Some(&Value::Bool(true)));
    let mut text = match complete.map(|size| count(size, "size")).minmax().into_option() {
        None => "no size explored".to_owned(),
        Some((least, most)) if least == most => format!("explored size {most}"),
        Some((least, most)) => format!("explored sizes {least} to {most}"),
    };
    if !["", "complete"].contains(&word(file, "end")) {
        let _ = write!(text, "; cut short ({})", word(file, "end"));
    }
    text
}

fn name(result: &Object) -> &str {
    word(result, if result.contains_key("live") { "live" } else { "error" })
}

fn answer(result: &Object) -> String {
    let verdict = word(result, "verdict").replace('-', " ");
    match (result.get("agrees").and_then(Value::as_bool), count(result, "instances")) {
        (Some(true), _) => word(result, "text").to_owned(),
        (Some(false), _) => format!("contradicts: {}", word(result, "text")),
        (None, 0) => verdict,
        (None, instances) => format!("{verdict} in {}", plural(instances, "instance")),
    }
}

fn word<'a>(object: &'a Object, key: &str) -> &'a str {
    object.get(key).and_then(Value::as_str).unwrap_or_default()
}

fn count(object: &Object, key: &str) -> usize {
    object.get(key).and_then(Value::as_u64).map_or(0, |count| usize::try_from(count).unwrap_or(usize::MAX))
}

fn objects<'a>(object: &'a Object, key: &str) -> impl Iterator<Item = &'a Object> {
    object.get(key).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_object)
}
