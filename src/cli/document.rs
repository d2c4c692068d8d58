//! The document that `--json` prints. It has one shape for all commands and languages.
//!
//! Results are printed as they are found, so they take no memory and no time once a limit is reached. The other
//! lists follow at the end of the call.

use std::collections::BTreeMap;
use std::io::{self, BufWriter, Write};

use paramcheck_interface::{CheckResult, Crosscheck, Explanation, Instances, Property, StateSpace, Unknown};
use paramcheck_text::printable;
use schemars::JsonSchema;
use serde::{Serialize, Serializer};

pub use super::cluster::ClusterReport;
use super::supervisor;
use crate::diagnostic::DiagnosticReport;

/// The version of the document. It changes when a key is renamed, removed or redefined; new keys may appear
/// without that.
pub const SCHEMA_VERSION: u32 = 3;

/// The length to which strings are shortened after an overrun, in bytes.
const MAX_LATE_BYTES: usize = 300;

/// The output of a command. Lists other than `files` and `results` are absent if they are empty.
#[derive(Debug, Default, Serialize, JsonSchema)]
pub struct Document {
    /// The version of this format.
    pub schema_version: u32,
    /// The program that wrote the document.
    pub tool: Tool,
    /// The command that was called.
    pub command: &'static str,
    /// The results, in the order of the files and their properties.
    // Always empty: it marks the place of what `print_result` prints.
    results: Vec<InFile<Checked>>,
    /// The models, in the order of the call. A range of parameter values gives one entry per value.
    #[serde(serialize_with = "while_printable")]
    pub files: Vec<FileReport>,
    /// The state counts of `explore`.
    #[serde(default, serialize_with = "while_printable", skip_serializing_if = "Vec::is_empty")]
    pub state_spaces: Vec<InFile<StateSpace>>,
    /// The comparisons of `crosscheck`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub crosschecks: Vec<InFile<Crosscheck>>,
    /// The lists of `instances`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub instances: Vec<InFile<Instances>>,
    /// The judgments of `certify` and `replay`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub judgments: Vec<InFile<Judgment>>,
    /// The results of `test` that are not as expected.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub differences: Vec<InFile<Difference>>,
    /// The cluster, if the call has one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cluster: Option<ClusterReport>,
    /// The limit because of which the process was ended abruptly. Details may then be missing, and long lists
    /// may be cut short.
    #[serde(serialize_with = "or_overrun")]
    pub stopped: Option<Unknown>,
    /// The number of properties of the last model that there was no time to list in `results`. They are unknown,
    /// because of the limit in `stopped`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unlisted_results: Option<usize>,
    /// Whether some results have been printed, and the rest of the document has not.
    #[serde(skip)]
    pub(super) is_open: bool,
}

impl Document {
    /// The document of a call of `command` that has no results yet.
    pub fn new(command: &'static str) -> Self {
        let tool = Tool { name: "paramcheck", version: env!("CARGO_PKG_VERSION") };
        Document { schema_version: SCHEMA_VERSION, tool, command, ..Document::default() }
    }

    /// The text before the first result.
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
    /// The entry of `results`. After an overrun it is a single line, which is faster to print.
    pub(super) fn to_json(&self) -> io::Result<String> {
        let result = &self.entry.result;
        let is_short = result.trace().is_none()
            && result.property.name.len() + result.property.formula.len() <= MAX_LATE_BYTES;
        let mut text = Escaping { output: Vec::new(), skip: 0 };
        match supervisor::overrun() {
            None => serde_json::to_writer_pretty(&mut text, self)?,
            // There may be very many of these, and escaping the whole text is much faster than token by token.
            Some(_) if is_short => {
                text.output =
                    printable::filter(&serde_json::to_string(self)?, printable::Color::Off).as_bytes().into()
            }
            Some(_) => serde_json::to_writer(&mut text, self)?,
        }
        String::from_utf8(text.output).map_err(io::Error::other)
    }
}

/// The output of the serializer, which writes a token or a part of a string at a time. It escapes the control
/// characters that JSON allows in strings. After an overrun it also shortens long strings, to finish in time.
struct Escaping<W> {
    output: W,
    /// The number of bytes to leave out, because they have already been printed.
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
            // A character that is cut in two becomes U+FFFD.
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

/// An overrun can begin while the document is being printed.
fn or_overrun<S: Serializer>(stopped: &Option<Unknown>, serializer: S) -> Result<S::Ok, S::Error> {
    stopped.clone().or(supervisor::overrun().map(Unknown::from)).serialize(serializer)
}

/// The program that wrote a document.
#[derive(Debug, Default, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Tool {
    /// Always `paramcheck`.
    pub name: &'static str,
    /// Its version.
    pub version: &'static str,
}

/// One model of a call.
#[derive(Debug, Default, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct FileReport {
    /// The file as named in the call; `<stdin>` for `-`.
    pub file: String,
    /// The values of its parameters.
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
    /// The number of state spaces that `--limit` has left out.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unlisted: Option<usize>,
}

/// An entry about one model.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct InFile<T> {
    /// The model's file.
    pub file: String,
    /// The entry.
    #[serde(flatten)]
    pub entry: T,
}

/// The result for one property.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Checked {
    /// The result.
    #[serde(flatten)]
    pub result: CheckResult,
    /// Its explanation, with `--why`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub explanation: Option<Explanation>,
}

/// The judgment on a certificate or a trace.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Judgment {
    /// The file of the certificate or trace.
    pub evidence: String,
    /// The outcome.
    pub outcome: Acceptance,
    /// The statement that the evidence supports, or the reason why it does not.
    pub text: String,
    /// The number of steps of a trace that were replayed.
    pub steps: Option<usize>,
}

/// A result that differs from its entry in `expected.toml`.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Difference {
    /// The property's name.
    pub property: String,
    /// The expected result, if the property is listed.
    pub expected: Option<String>,
    /// Its line in `expected.toml`.
    pub line: Option<usize>,
    /// The actual result, if the property exists.
    pub found: Option<String>,
}

/// The outcome of checking evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum Acceptance {
    /// The evidence is valid.
    Accepted,
    /// It is not.
    Rejected,
    /// The trace is a run of the model, but whether it violates its property could not be decided.
    Undecided,
}
