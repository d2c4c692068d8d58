//! The results of a session so far, and the code that prints them when the supervisor terminates the process.

use std::collections::{BTreeMap, VecDeque};
use std::io::{self, BufWriter, Write};
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::{Outcome, Stop};
use paramcheck_driver::text;
use paramcheck_interface::{
    CheckResult, CheckedBy, Kind, Proof, Property, Scope, Status, Trace, Unknown, Verdict,
};
use paramcheck_text::diagnostic::Severity;
use paramcheck_text::printable;

use crate::cli::document::{Checked, Document, FileReport, InFile};
use crate::cli::exit::Exit;
use crate::cli::supervisor::{self, PROGRESS, while_printable};
use crate::diagnostic::DiagnosticReport;

/// The maximum number of values in a trace that is printed after an overrun. A longer trace would take too
/// long.
const MAX_TRACE_VALUES: usize = 50_000;

/// The number of pending properties above which the ones with a known result are printed first.
const MANY_PENDING: usize = 1_000;

/// A property whose result has not been reported yet.
pub(super) struct Pending {
    property: Property,
    /// The result, if it is known and only waiting for earlier results or for advice.
    pub result: Option<Arc<CheckResult>>,
}

/// The part of a session that the supervisor can read.
#[derive(Default)]
pub(super) struct Record {
    /// The reported results.
    pub document: Document,
    /// The language and the scope of the pending properties.
    pub subject: Option<(&'static str, Scope)>,
    /// The pending properties of the current model, in the order in which they were announced.
    pending: BTreeMap<usize, Pending>,
    /// The keys of `pending`, by property name.
    positions: BTreeMap<String, usize>,
    /// The number of properties of the current model that are about to be announced.
    pub unannounced: usize,
    /// The file names of the inputs that have not been started.
    pub later_files: VecDeque<String>,
    /// The prefix of each verdict line.
    pub prefix: String,
    /// The most severe exit code so far.
    pub exit: Exit,
    announced: usize,
}

impl Record {
    pub(super) fn new(command: &'static str) -> Self {
        Record { document: Document::new(command), ..Record::default() }
    }

    /// Returns the name of the current file, or an empty string if there is none.
    pub(super) fn file(&self) -> String {
        self.document.files.last().map(|report| report.file.clone()).unwrap_or_default()
    }

    /// Returns the entry of a pending property, and adds it if necessary.
    pub(super) fn announce(&mut self, property: &Property) -> &mut Pending {
        self.announced += 1;
        let position = *self.positions.entry(property.name.clone()).or_insert(self.announced);
        self.pending.entry(position).or_insert_with(|| Pending { property: property.clone(), result: None })
    }

    /// Removes a pending property.
    pub(super) fn withdraw(&mut self, property: &str) {
        if let Some(position) = self.positions.remove(property) {
            self.pending.remove(&position);
        }
        self.note_backlog();
    }

    /// Removes all pending properties.
    pub(super) fn withdraw_all(&mut self) {
        self.unannounced = 0;
        self.pending.clear();
        self.positions.clear();
    }

    /// Reports the amount of outstanding output to the supervisor, which reserves time to print it.
    pub(super) fn note_backlog(&self) {
        supervisor::set_backlog(self.pending.len() + self.later_files.len() + self.document.files.len());
    }

    /// Prints a verdict line for each pending property, and returns the exit code.
    pub(super) fn print_lines(&self, stop: Stop, color: bool) -> io::Result<Exit> {
        let mut output = BufWriter::new(io::stdout().lock());
        let mut count = 0;

        for pending in self.printable() {
            count += 1;
            let Some(result) = self.result(pending, stop) else { continue };
            let line = match (&pending.result, &result.status) {
                (Some(complete), _) => text::verdict_line(complete, color),
                (None, Status::Unknown { .. }) => {
                    format!(
                        "{}  {}",
                        text::verdict(result.verdict(), color),
                        printable::escape(&text::claim(&result))
                    )
                }
                (None, Status::Proved { .. }) => {
                    let claim = printable::escape(&text::claim(&result));
                    format!(
                        "{}  {claim}  ({})",
                        text::verdict(result.verdict(), color),
                        without_details(stop)
                    )
                }
                (None, Status::Violated { .. }) => {
                    let name = printable::escape(&result.property.name);
                    format!("{}  {name}  ({})", text::verdict(result.verdict(), color), without_details(stop))
                }
            };

            writeln!(output, "{}{line}", self.prefix)?;
        }

        if let Some(rest) = self.unlisted(count, stop) {
            writeln!(output, "{}{}  {rest}", self.prefix, text::verdict(Verdict::Unknown, color))?;
        }
        output.flush()?;

        if count == 0 {
            supervisor::explain(stop, self.document.files.last().map(|report| &*report.file));
        }
        while_printable(self.later_files.iter().dedup())
            .for_each(|file| supervisor::print_diagnostic(stop, Some(file)));
        Ok(self.exit_after(stop))
    }

    /// Prints the document with a result for each pending property, and returns the exit code.
    pub(super) fn print_document(&mut self, stop: Stop) -> io::Result<Exit> {
        let file = self.file();
        let mut document = std::mem::take(&mut self.document);
        let mut output = BufWriter::with_capacity(1 << 16, io::stdout().lock());
        let mut count = 0;
        for result in self.printable().filter_map(|pending| self.result(pending, stop)) {
            count += 1;
            let listed = InFile { file: file.clone(), entry: Checked { result, explanation: None } };
            document.print_result(&mut output, &listed.to_json()?)?;
        }
        output.flush()?;
        let stopped = DiagnosticReport::new(&supervisor::diagnostic(stop), Severity::Error, None);
        if self.pending.is_empty()
            && let Some(report) = document.files.last_mut()
        {
            report.diagnostics.push(stopped.clone());
        }
        document.unlisted_results =
            Some(self.pending.len() + self.unannounced - count).filter(|rest| *rest > 0);
        let unread = |file: &String| FileReport {
            file: file.clone(),
            diagnostics: vec![stopped.clone()],
            ..FileReport::default()
        };
        document.files.extend(while_printable(&self.later_files).map(unread));
        document.print()?;
        // Keep the document alive: there is no time to deallocate it.
        self.document = document;
        Ok(self.exit_after(stop))
    }

    fn printable(&self) -> impl Iterator<Item = &Pending> {
        let comes_first = |pending: &&Pending| {
            self.pending.len() <= MANY_PENDING
                || pending.result.is_some()
                || PROGRESS.outcome(&pending.property.name).is_some()
        };
        let (first, rest): (Vec<_>, Vec<_>) = self.pending.values().partition(comes_first);
        while_printable(first.into_iter().chain(rest))
    }

    /// Returns the message about the pending properties that could not be listed in time, if there are any.
    fn unlisted(&self, listed: usize, stop: Stop) -> Option<String> {
        let rest = self.pending.len() + self.unannounced - listed;
        (rest > 0).then(|| format!("the remaining properties ({rest}): {stop}"))
    }

    /// Returns the best known result for a pending property.
    fn result(&self, Pending { property, result, .. }: &Pending, stop: Stop) -> Option<CheckResult> {
        match result.as_deref() {
            Some(result) if result.trace().is_some_and(is_too_long) => {
                return Some(without_trace(result, stop));
            }
            Some(result) => return Some(result.clone()),
            None => {}
        }
        let (language, scope) = self.subject.as_ref()?;

        // An outcome does not say which of the model's fairness declarations a proof has assumed.
        let may_hide_fairness =
            matches!(property.kind, Kind::Liveness | Kind::Ltl) && scope.settings.fairness.is_none();
        let is_complete = |outcome: &Outcome| {
            *outcome == Outcome::Violated || !may_hide_fairness && property.vacuity.is_none()
        };
        let status = match PROGRESS.outcome(&property.name).filter(is_complete) {
            None => {
                return Some(CheckResult::new(property.clone(), scope.clone(), Unknown::from(stop).into()));
            }
            Some(Outcome::Proved) => Proof::new("not recorded", CheckedBy::None).into(),
            Some(Outcome::Violated) => empty_trace(language, scope).into(),
        };
        Some(CheckResult {
            remarks: vec![without_details(stop)],
            ..CheckResult::new(property.clone(), scope.clone(), status)
        })
    }

    fn exit_after(&self, stop: Stop) -> Exit {
        let is_violated = self.positions.keys().any(|name| PROGRESS.outcome(name) == Some(Outcome::Violated));
        self.exit.max(stop.into()).max(if is_violated { Exit::Violated } else { Exit::Unknown })
    }
}

/// Returns the remark for a verdict whose evidence was checked but is not printed.
fn without_details(stop: Stop) -> String {
    format!("{stop} before the details could be printed")
}

fn is_too_long(trace: &Trace) -> bool {
    let mut counts = trace.steps.iter().scan(trace.initial.len() * 2, |count, step| {
        *count += 1 + step.changes.len() + step.event.participants.len();
        Some(*count)
    });
    trace.initial.len() * 2 > MAX_TRACE_VALUES || counts.any(|count| count > MAX_TRACE_VALUES)
}

fn without_trace(result: &CheckResult, stop: Stop) -> CheckResult {
    let language = result.trace().map_or("", |trace| &trace.language);
    let status = empty_trace(language, &result.scope).into();
    CheckResult {
        remarks: vec![without_details(stop)],
        ..CheckResult::new(result.property.clone(), result.scope.clone(), status)
    }
}

/// Returns a placeholder for an omitted trace. It has no variables, so replay always rejects it.
fn empty_trace(language: &str, scope: &Scope) -> Trace {
    Trace::new(language, scope.settings.clone(), Vec::new())
}
