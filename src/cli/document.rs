//! The document that `--json` prints. It has the same shape for all commands and languages.
//!
//! Results are printed as soon as they are found, so they use no memory and need no printing time after a
//! limit is reached. The other lists follow when the command finishes.

use std::collections::BTreeMap;
use std::io::{self, BufWriter, Write};

use paramcheck_interface::{CheckResult, Crosscheck, Explanation, Instances, Property, StateSpace, Unknown};
use paramcheck_text::printable;
use serde::{Serialize, Serializer};

pub use super::cluster::ClusterReport;
use super::supervisor;
use crate::diagnostic::DiagnosticReport;

/// The version of the JSON format. It changes when a key is renamed, removed or redefined, but not when a key
/// is added.
pub const SCHEMA_VERSION: u32 = 4;

/// The length in bytes to which strings are truncated after an overrun.
const MAX_LATE_BYTES: usize = 300;

/// The output of a command. Empty lists are omitted, except for `files` and `results`.
#[derive(Debug, Default, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Document {
    /// The version of this format.
    pub schema_version: u32,
    /// The program that wrote the document.
    pub tool: Tool,
    /// The command that was run.
    pub command: &'static str,
    /// The results, in the order of the files and their properties.
    // Always empty: this field marks the position of the entries that `print_result` streams.
    results: Vec<InFile<Checked>>,
    /// The models, in command-line order. A range of parameter values gives one entry per value.
    #[serde(serialize_with = "while_printable")]
    pub files: Vec<FileReport>,
    /// The state counts computed by `explore`.
    #[serde(default, serialize_with = "while_printable", skip_serializing_if = "Vec::is_empty")]
    pub state_spaces: Vec<InFile<StateSpace>>,
    /// The comparisons made by `crosscheck`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub crosschecks: Vec<InFile<Crosscheck>>,
    /// The instances listed by `instances`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub instances: Vec<InFile<Instances>>,
    /// The judgments of `certify` and `replay`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub judgments: Vec<InFile<Judgment>>,
    /// The unexpected results found by `test`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub differences: Vec<InFile<Difference>>,
    /// The cluster's statistics, if the search was distributed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<ClusterReport>,
    /// The limit that forced the process to terminate abruptly, if any. In that case, details may be missing
    /// and long lists may be truncated.
    #[serde(serialize_with = "or_overrun")]
    pub stopped: Option<Unknown>,
    /// The number of properties of the last model that are missing from `results` for lack of time. Their
    /// verdict is unknown, because of the limit in `stopped`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unlisted_results: Option<usize>,
    /// Whether some results have been printed but the rest of the document has not.
    #[serde(skip)]
    pub(super) is_open: bool,
}

impl Document {
    /// Creates an empty document for `command`.
    pub fn new(command: &'static str) -> Self {
        let tool = Tool { name: "paramcheck", version: env!("CARGO_PKG_VERSION") };
        Document { schema_version: SCHEMA_VERSION, tool, command, ..Document::default() }
    }

    /// Returns the JSON text that precedes the first result.
    fn head(&self) -> io::Result<String> {
        let empty = serde_json::to_string_pretty(&Document::new(self.command))?;
        Ok(empty.split_inclusive('[').take(1).collect())
    }

    /// Prints the next result, which was serialized by [`InFile::to_json`].
    pub(super) fn print_result(&mut self, output: &mut impl Write, json: &str) -> io::Result<()> {
        let before = if self.is_open { ",".to_owned() } else { self.head()? };
        self.is_open = true;
        output.write_all(before.as_bytes())?;
        json.lines().try_for_each(|line| write!(output, "\n    {line}"))
    }

    /// Prints the rest of the document to standard output.
    pub(super) fn print(&mut self) -> io::Result<()> {
        let mut output = Escaping { output: BufWriter::with_capacity(1 << 16, io::stdout().lock()), skip: 0 };
        if std::mem::take(&mut self.is_open) {
            write!(output, "\n  ")?;
            output.skip = self.head()?.len();
        }
        serde_json::to_writer_pretty(&mut output, self)?;
        writeln!(output)?;
        output.flush()
    }
}

impl InFile<Checked> {
    /// Serializes an entry of `results`. After an overrun, the entry is a single line, which is faster to
    /// print.
    pub(super) fn to_json(&self) -> io::Result<String> {
        let result = &self.entry.result;
        let is_short = result.trace().is_none()
            && result.property.name.len() + result.property.formula.len() <= MAX_LATE_BYTES;
        let mut text = Escaping { output: Vec::new(), skip: 0 };
        match supervisor::overrun() {
            None => serde_json::to_writer_pretty(&mut text, self)?,
            // There may be very many such results, and escaping the whole text is much faster than escaping
            // each token.
            Some(_) if is_short => {
                text.output =
                    printable::filter(&serde_json::to_string(self)?, printable::Color::Off).as_bytes().into()
            }
            Some(_) => serde_json::to_writer(&mut text, self)?,
        }
        String::from_utf8(text.output).map_err(io::Error::other)
    }
}

/// A writer that escapes the control characters that JSON allows in strings. The serializer writes one token
/// or string fragment at a time. After an overrun, long strings are also truncated so that printing finishes
/// in time.
struct Escaping<W> {
    output: W,
    /// The number of leading bytes to skip because they have already been printed.
    skip: usize,
}

impl<W: Write> Write for Escaping<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.skip > 0 {
            let skipped = self.skip.min(bytes.len());
            self.skip -= skipped;
            return Ok(skipped);
        }
        if bytes.len() > MAX_LATE_BYTES && supervisor::overrun().is_some() {
            // A character that is split in two becomes U+FFFD.
            self.write_all(&bytes[..MAX_LATE_BYTES])?;
            self.output.write_all("…".as_bytes())?;
        } else if bytes.iter().all(|byte| matches!(byte, b' '..=b'~' | b'\n')) {
            self.output.write_all(bytes)?;
        } else {
            self.output.write_all(
                printable::filter(&String::from_utf8_lossy(bytes), printable::Color::Off).as_bytes(),
            )?;
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.output.flush()
    }
}

fn while_printable<T: Serialize, S: Serializer>(items: &[T], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(supervisor::while_printable(items))
}

/// Serializes `stopped`, or else the current overrun, which can begin while the document is being printed.
fn or_overrun<S: Serializer>(stopped: &Option<Unknown>, serializer: S) -> Result<S::Ok, S::Error> {
    stopped.clone().or(supervisor::overrun().map(Unknown::from)).serialize(serializer)
}

/// The program that wrote a document.
#[derive(Debug, Default, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Tool {
    /// Always `paramcheck`.
    pub name: &'static str,
    /// The program's version.
    pub version: &'static str,
}

/// One model named on the command line.
#[derive(Debug, Default, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct FileReport {
    /// The file name as given on the command line; `<stdin>` for `-`.
    pub file: String,
    /// The values of the model's parameters.
    pub parameters: BTreeMap<String, i64>,
    /// The language, if the model was loaded.
    pub language: Option<&'static str>,
    /// A short description, if the model was loaded.
    pub title: Option<String>,
    /// Errors and warnings.
    pub diagnostics: Vec<DiagnosticReport>,
    /// The properties, with `--list`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub properties: Option<Vec<Property>>,
    /// The number of state spaces omitted because of `--limit`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unlisted: Option<usize>,
}

/// An entry about one model.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct InFile<T> {
    /// The model's file.
    pub file: String,
    /// The entry.
    #[serde(flatten)]
    pub entry: T,
}

/// The result for one property.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Checked {
    /// The result.
    #[serde(flatten)]
    pub result: CheckResult,
    /// The explanation of the result, with `--why`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub explanation: Option<Explanation>,
}

/// The outcome of checking a certificate or a trace against a model.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Judgment {
    /// The name of the certificate or trace file.
    pub evidence: String,
    /// The outcome.
    pub outcome: Acceptance,
    /// The claim that the evidence establishes, or the reason why it is not accepted.
    pub text: String,
    /// The number of replayed steps, for a trace.
    pub steps: Option<usize>,
}

/// A result that differs from its entry in `expected.toml`.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Difference {
    /// The property's name.
    pub property: String,
    /// The expected result, if the property is listed.
    pub expected: Option<String>,
    /// The line of the expectation in `expected.toml`.
    pub line: Option<usize>,
    /// The actual result, if the property exists.
    pub found: Option<String>,
}

/// The outcome of checking evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
#[serde(rename_all = "kebab-case")]
pub enum Acceptance {
    /// The evidence is valid.
    Accepted,
    /// The evidence is invalid.
    Rejected,
    /// The trace is a run of the model, but its property could not be evaluated.
    Undecided,
}
