//! The results of a session so far, and how they are printed when the supervisor ends the process.

use std::collections::VecDeque;
use std::io::{self, BufWriter, Write};

use itertools::Itertools;
use serde::ser::SerializeMap;
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use paramcheck::report::document::Document;
use paramcheck::report::{Answer, json, text};
use paramcheck_text::columns;
use paramcheck_text::limits::{Outcome, Stop};

use super::{Exit, Serializable};
use crate::cli::supervisor::{Overrun, PROGRESS};

/// The note on a verdict that was checked, but whose report was not complete.
const WITHOUT_DETAILS: &str = "before the details could be printed";

/// A property whose result has not been printed yet.
pub(super) struct Pending {
    /// The key of its name in a JSON result.
    pub key: &'static str,
    /// Its name.
    pub name: String,
    /// Whether another property of the call has the same name, so that a verdict cannot be attributed by name.
    pub is_ambiguous: bool,
}

impl Pending {
    fn verdict(&self) -> Answer {
        match PROGRESS.outcome(&self.name).filter(|_| !self.is_ambiguous) {
            Some(Outcome::Proved) => Answer::Proved,
            Some(Outcome::Violated) => Answer::Violated,
            None => Answer::Unknown,
        }
    }
}

/// The part of a session that the supervisor can read.
pub(super) struct Record<F, R> {
    /// The results that were reported.
    pub document: Document<F, R>,
    /// The properties of the current file that have no result in `document` yet.
    pub pending: Vec<Pending>,
    /// The files of the call that have not been begun.
    pub later_files: VecDeque<String>,
    /// The text before a verdict in a line.
    pub prefix: String,
    /// The most urgent exit code so far.
    pub exit: Exit,
}

impl<F: Serializable, R: Serializable> Record<F, R> {
    /// Prints a line for each pending property, and returns the exit code.
    pub(super) fn print_lines(&self, overrun: &Overrun, color: bool) -> io::Result<Exit> {
        let style = text::Style { color, ..text::Style::default() };
        let width = columns::width(self.pending.iter().map(|one| one.name.as_str()), columns::NAMES);
        let limit = text::summary_of_reason(overrun.stop.word());
        let mut output = BufWriter::new(io::stdout().lock());
        for property in overrun.while_printable(&self.pending) {
            let verdict = property.verdict();
            let note =
                if verdict == Answer::Unknown { limit } else { &format!("({limit} {WITHOUT_DETAILS})") };
            writeln!(output, "{}{}  {:<width$}  {note}", self.prefix, style.verdict(verdict), property.name)?;
        }
        output.flush()?;
        if self.document.files.is_empty() {
            overrun.explain(None);
        }
        let current =
            self.document.files.last().filter(|_| self.pending.is_empty()).map(|report| &report.file);
        for file in overrun.while_printable(current.into_iter().chain(&self.later_files)) {
            overrun.explain(Some(file));
        }
        Ok(self.exit_after(overrun))
    }

    /// Prints the document with a short result for each pending property, and returns the exit code.
    pub(super) fn print_document(&self, overrun: &Overrun) -> io::Result<Exit> {
        let mut output = BufWriter::new(io::stdout().lock());
        let mut serializer = serde_json::Serializer::pretty(&mut output);
        let Document { schema_version, tool, command, files, .. } = &self.document;
        let mut files: Vec<Value> = files.iter().map(serde_json::to_value).try_collect()?;
        let stopped = serde_json::to_value(json::diagnostic(&overrun.diagnostic(), None))?;
        if let Some(Value::Array(diagnostics)) = files.last_mut().map(|file| &mut file["diagnostics"])
            && self.pending.is_empty()
        {
            diagnostics.push(stopped.clone());
        }
        let unread =
            |file| json!({ "file": file, "system": null, "statistics": null, "diagnostics": [stopped] });
        files.extend(overrun.while_printable(&self.later_files).map(unread));
        let mut document = serializer.serialize_map(None)?;
        document.serialize_entry("schema_version", schema_version)?;
        document.serialize_entry("tool", tool)?;
        document.serialize_entry("command", command)?;
        document.serialize_entry("files", &files)?;
        document.serialize_entry("results", &Results { record: self, overrun })?;
        document.serialize_entry("stopped", &reason(overrun.stop))?;
        document.end()?;
        writeln!(output)?;
        output.flush()?;
        Ok(self.exit_after(overrun))
    }

    fn exit_after(&self, overrun: &Overrun) -> Exit {
        let is_violated = self.pending.iter().map(Pending::verdict).contains(&Answer::Violated);
        self.exit.max(overrun.exit()).max(if is_violated { Exit::Violated } else { Exit::Unknown })
    }
}

fn reason(stop: Stop) -> Value {
    json!({ "code": stop.word(), "text": stop.to_string(), "at": null })
}

/// The reported results and then the pending ones, as many as there is time to print.
struct Results<'a, F, R> {
    record: &'a Record<F, R>,
    overrun: &'a Overrun,
}

impl<F, R: Serialize> Serialize for Results<'_, F, R> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        use serde::ser::SerializeSeq;
        let Record { document, pending, .. } = self.record;
        let mut results = serializer.serialize_seq(None)?;
        for result in self.overrun.while_printable(&document.results) {
            results.serialize_element(result)?;
        }
        let file = document.files.last().map(|report| &report.file);
        for property in self.overrun.while_printable(pending) {
            let verdict = property.verdict();
            let reason = (verdict == Answer::Unknown).then(|| reason(self.overrun.stop));
            let result =
                json!({ "file": file, property.key: property.name, "verdict": verdict, "reason": reason });
            results.serialize_element(&result)?;
        }
        results.end()
    }
}
