//! A session: one call of a command that answers in lines or, with `--json`, by one document at the end.
//!
//! What all commands with `--json` have in common: where diagnostics go, how models are read, when the
//! document is printed, and the exit code. A [`Session`] is generic in what the command finds out about a file
//! and in its results ([`Document`]); [`each_file`] runs a command about several files. What is answered is up
//! to the command.

mod record;
mod shard;

pub(super) use shard::cut_sizes;

use std::collections::VecDeque;
use std::fmt::{Debug, Display};
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

use itertools::Itertools;
use serde::Serialize;

use paramcheck::report::document::Document;
use paramcheck::report::json::SizeReport;
use paramcheck::report::shard::{Shard, ShardDocument};
use paramcheck::report::written::Written;
use paramcheck_model::error::NamedError;
use paramcheck_model::live::NamedLive;
use paramcheck_model::lower::{Lowered, load};
use paramcheck_model::statistics::Statistics;
use paramcheck_model::system::System;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::SourceFile;

use self::record::{Pending, Record};
use super::console::Console;
use super::exit::Exit;
use super::process::Instead;
use super::supervisor::{self, Watch};
use super::{Failure, bug, files, live, model};

/// A part of a document. The supervisor may print it from its own thread.
pub(super) trait Serializable: Serialize + Send + Sync + 'static {}

impl<T: Serialize + Send + Sync + 'static> Serializable for T {}

/// A call in progress: what was found so far, and where it is reported.
pub(super) struct Session<'a, F, R> {
    /// The streams.
    pub console: &'a mut Console,
    /// The results so far, shared with the supervisor.
    record: Arc<RwLock<Record<F, R>>>,
    is_json: bool,
    is_quiet: bool,
    /// How many bugs were reported.
    bugs: usize,
    /// What is printed instead of the document, with `--shard`.
    shard: Option<ShardDocument>,
}

/// What a session is like.
#[derive(Clone, Copy, Debug)]
pub(super) struct Style {
    /// The command's name in the document.
    pub command: &'static str,
    /// Whether a document is printed, and no lines.
    pub is_json: bool,
    /// Whether lines have no warnings.
    pub is_quiet: bool,
}

impl<'a, F: Serializable, R: Serializable> Session<'a, F, R> {
    /// A session with nothing reported, about no file yet.
    pub(super) fn new(style: Style, console: &'a mut Console) -> Self {
        let Style { command, is_json, is_quiet } = style;
        if is_json {
            console.keep_diagnostics();
        }
        let prefix = if is_quiet { "" } else { "  " }.to_owned();
        let record = Record {
            document: Document::new(command),
            pending: Vec::new(),
            later_files: VecDeque::new(),
            prefix,
            exit: Exit::AllProved,
        };
        let record = Arc::new(RwLock::new(record));
        let (shared, color) = (Arc::clone(&record), console.output_color());
        supervisor::on_overrun(move |overrun| {
            let record = shared.read().unwrap_or_else(PoisonError::into_inner);
            if is_json { record.print_document(overrun) } else { record.print_lines(overrun, color) }
        });
        Session { console, record, is_json, is_quiet, bugs: 0, shard: None }
    }

    fn record(&self) -> RwLockReadGuard<'_, Record<F, R>> {
        self.record.read().unwrap_or_else(PoisonError::into_inner)
    }

    fn record_mut(&mut self) -> RwLockWriteGuard<'_, Record<F, R>> {
        self.record.write().unwrap_or_else(PoisonError::into_inner)
    }

    /// The number of files begun so far.
    pub(super) fn file_count(&self) -> usize {
        self.record().document.files.len()
    }

    /// Announces properties of the current file whose results will follow. If the supervisor ends the process
    /// first, it reports them as unknown. `key` is the key of a property's name in a JSON result.
    pub(super) fn announce(&mut self, key: &'static str, names: impl IntoIterator<Item = impl Into<String>>) {
        self.file_diagnostics();
        let pending = &mut self.record_mut().pending;
        pending.extend(names.into_iter().map(|name| Pending { key, name: name.into(), is_ambiguous: false }));
        let counts = pending.iter().map(|property| property.name.clone()).counts();
        pending.iter_mut().for_each(|property| property.is_ambiguous = counts[&property.name] > 1);
    }

    /// Announces errors and liveness properties, in this order.
    pub(super) fn announce_all(&mut self, errors: &[NamedError], lives: &[NamedLive]) {
        self.announce("error", errors.iter().map(|error| &error.name));
        self.announce("live", lives.iter().map(|live| &live.name));
    }

    /// Adds a result about the current file to the document.
    pub(super) fn add(&mut self, result: R) {
        self.record_mut().document.add(result);
    }

    /// Reports the result of the announced property `name`, as `text` or in the document.
    pub(super) fn report(&mut self, name: &str, text: &str, result: R) -> Result<(), Failure> {
        let _atomically = std::io::stdout().lock();
        let mut record = self.record_mut();
        if let Some(position) = record.pending.iter().position(|property| property.name == name) {
            record.pending.remove(position);
        }
        record.document.add(result);
        drop(record);
        self.lines(text)
    }

    /// Reports the results of all announced properties, as `text` or in the document.
    pub(super) fn report_all(
        &mut self,
        text: &str,
        results: impl IntoIterator<Item = R>,
    ) -> Result<(), Failure> {
        let _atomically = std::io::stdout().lock();
        self.record_mut().pending.clear();
        results.into_iter().for_each(|result| self.add(result));
        self.lines(text)
    }

    /// A session about one file.
    pub(super) fn about(file: &Path, style: Style, console: &'a mut Console) -> Self {
        let mut session = Session::new(style, console);
        session.begin(files::name(file));
        session
    }

    /// Begins with another file: from now on everything is about it.
    pub(super) fn begin(&mut self, file: String) {
        self.file_diagnostics();
        let mut record = self.record_mut();
        record.pending.clear();
        record.later_files.pop_front();
        supervisor::PROGRESS.clear_outcomes();
        record.document.begin(file);
    }

    /// Puts the diagnostics kept into the report about the current file.
    fn file_diagnostics(&mut self) {
        let kept = self.console.take_kept();
        if let Some(report) = self.record_mut().document.file() {
            report.diagnostics.extend(kept);
        }
    }

    /// Sets what the command found out about the current file as a whole.
    pub(super) fn found(&mut self, found: F) {
        if let Some(report) = self.record_mut().document.file() {
            report.found = Some(found);
        }
    }

    /// Reports what the current file is about: its name, and of a rewriting system how large it is.
    pub(super) fn describe(&mut self, name: String, statistics: Option<&Statistics>) {
        if let Some(report) = self.record_mut().document.file() {
            report.system = Some(name);
            report.statistics = statistics.map(SizeReport::from);
        }
    }

    /// Reads the model; `None`, with the reason reported, where there is none.
    pub(super) fn read(&mut self, file: &Path) -> Option<(SourceFile, System)> {
        let source = self.accept(model::read_text(file))?;
        let system = self.system(&source)?;
        Some((source, system))
    }

    /// Reads the model; of a process, what there is `instead` is reported.
    pub(super) fn model(&mut self, file: &Path, instead: Instead) -> Option<(SourceFile, System)> {
        let read = model::read(file, instead, self.console);
        if let Some((_, system)) = &read {
            self.describe(system.name().to_owned(), Some(&Statistics::of(system)));
        }
        read
    }

    /// Whether something in the call or its input was found wrong.
    pub(super) fn has_bad_input(&self) -> bool {
        self.record().exit == Exit::InputError
    }

    /// Makes the exit code at least this urgent.
    pub(super) fn raise(&mut self, exit: Exit) {
        let mut record = self.record_mut();
        record.exit = record.exit.max(exit);
    }

    /// The system of `source`; what is wrong with it is reported.
    pub(super) fn system(&mut self, source: &SourceFile) -> Option<System> {
        if let Some(shard) = &mut self.shard {
            shard.note(source);
        }
        let Lowered { system, diagnostics } = load(&source.text);
        self.diagnostics(&diagnostics, source);
        if let Some(system) = &system {
            self.describe(system.name().to_owned(), Some(&Statistics::of(system)));
        }
        system
    }

    /// The errors of `system` to ask about: all, or those that are `wanted`. What is wrong with these is
    /// reported.
    pub(super) fn questions(&mut self, system: &System, wanted: &[String]) -> Vec<NamedError> {
        let questions = model::questions(system, wanted);
        self.definitions(&questions.found);
        questions.errors
    }

    /// The errors and the live properties to ask about: all, or where any is wanted only those.
    pub(super) fn all_questions(
        &mut self,
        system: &System,
        errors: &[String],
        lives: &[String],
    ) -> (Vec<NamedError>, Vec<NamedLive>) {
        if errors.is_empty() && lives.is_empty() {
            return (self.questions(system, errors), system.lives.clone());
        }
        let errors = if errors.is_empty() { Vec::new() } else { self.questions(system, errors) };
        let asked = live::questions(system, lives);
        self.definitions(&asked.found);
        (errors, asked.lives)
    }

    /// What was read; why it was refused is reported.
    pub(super) fn accept<T>(&mut self, read: Result<T, files::Refused>) -> Option<T> {
        read.map_err(|refused| self.diagnostic(&refused.0, refused.1.as_ref())).ok()
    }

    /// Reports a diagnostic.
    pub(super) fn diagnostic(&mut self, diagnostic: &Diagnostic, source: Option<&SourceFile>) {
        if diagnostic.is_error() {
            self.raise(Exit::InputError);
        }
        self.console.diagnostic(diagnostic, source);
        self.file_diagnostics();
    }

    /// Reports what was found in definitions of the call.
    pub(super) fn definitions(&mut self, found: &[model::Found]) {
        found.iter().for_each(|one| self.diagnostics(&one.diagnostics, &one.source));
    }

    /// Reports diagnostics about one text.
    pub(super) fn diagnostics(&mut self, diagnostics: &[Diagnostic], source: &SourceFile) {
        diagnostics.iter().for_each(|diagnostic| self.diagnostic(diagnostic, Some(source)));
    }

    /// Reports a bug, and writes what reproduces it to a file; its name.
    pub(super) fn bug(
        &mut self,
        model: (&System, &SourceFile),
        error: &NamedError,
        found: &(impl Display + Debug),
        details: &str,
    ) -> Option<String> {
        self.written_bug(bug::keep(model, error, found, details, self.bugs))
    }

    /// The same about a live property.
    pub(super) fn live_bug(
        &mut self,
        source: &SourceFile,
        live: &NamedLive,
        found: &impl Display,
    ) -> Option<String> {
        self.written_bug(bug::keep_text(source, &live.name, &found.to_string(), "", self.bugs))
    }

    fn written_bug(&mut self, kept: bug::WrittenBug) -> Option<String> {
        self.bugs += 1;
        self.diagnostic(&kept.diagnostic, None);
        self.raise(Exit::Bug);
        kept.path
    }

    /// Whether progress may be shown.
    pub(super) fn shows_progress(&self) -> bool {
        !self.is_quiet && self.console.shows_progress(self.is_json)
    }

    /// Prints lines, unless a document is wanted.
    pub(super) fn lines(&mut self, text: &str) -> Result<(), Failure> {
        if !self.is_json {
            self.console.print(text)?;
        }
        Ok(())
    }

    /// Writes `text` to the file `output`, or prints it where there is none and no document is wanted. `None`,
    /// with the reason reported, where it can't be written.
    fn written(
        &mut self,
        output: Option<&Path>,
        format: &'static str,
        text: String,
    ) -> Result<Option<Written>, Failure> {
        let output = output.filter(|path| !files::is_stdin(path));
        match output.map(|path| files::replace(path, &text)) {
            Some(Err(error)) => {
                let what = format!("`{}`", output.map(files::name).unwrap_or_default());
                self.diagnostic(&files::unwritable(&what, &error), None);
                return Ok(None);
            }
            Some(Ok(())) => {}
            None => self.lines(&text)?,
        }
        Ok(Some(Written { format, output: output.map(files::name), text }))
    }

    /// Makes `text` the result of a command that has `--output`: written to that file, or printed. `result`
    /// adds what else belongs to it.
    pub(super) fn deliver(
        &mut self,
        output: Option<&Path>,
        format: &'static str,
        text: String,
        result: impl FnOnce(Written) -> R,
    ) -> Result<(), Failure> {
        if let Some(written) = self.written(output, format, text)? {
            self.add(result(written));
        }
        Ok(())
    }

    /// Prints the document, if one is wanted: there is nothing more to report. The exit code of the call.
    pub(super) fn finish(mut self) -> Result<Exit, Failure> {
        if supervisor::is_interrupted() {
            self.raise(Exit::Interrupted);
        }
        self.file_diagnostics();
        let (text, exit) = match self.shard.take() {
            Some(shard) => self.finish_shard(shard)?,
            None if self.is_json => {
                let cluster = self.console.cluster();
                self.record_mut().document.cluster = cluster;
                let record = self.record();
                (record.document.to_text().map_err(std::io::Error::from)?, record.exit)
            }
            None => (String::new(), self.record().exit),
        };
        let _atomically = std::io::stdout().lock();
        self.console.print(&text)?;
        supervisor::finished(exit);
        Ok(exit)
    }
}

/// A call about several models.
pub(super) struct Files<'a> {
    /// Their files.
    pub files: &'a [PathBuf],
    /// What the session is like.
    pub style: Style,
    /// Which shard it is, with the options in which all shards must agree.
    pub shard: Option<(Shard, serde_json::Value)>,
}

/// Runs `answer` on every text, with a report about it begun.
pub(super) fn each_file<F: Serializable, R: Serializable>(
    call: &Files<'_>,
    console: &mut Console,
    mut answer: impl FnMut(&mut Session<'_, F, R>, &Watch, &SourceFile) -> Result<(), Failure>,
) -> Result<Exit, Failure> {
    files::refuse_stdin_twice(call.files.iter().map(PathBuf::as_path))?;
    let mut session = Session::new(call.style, console);
    if let Some((shard, options)) = call.shard.clone() {
        session.be_shard(shard, call.files.len(), options)?;
    }
    session.record_mut().later_files = call.files.iter().map(|path| files::name(path)).collect();
    for path in call.files {
        session.begin(files::name(path));
        if call.style.is_quiet && call.files.len() > 1 {
            session.record_mut().prefix = format!("{}: ", files::name(path));
        }
        if let Some(source) = session.accept(model::read_text(path)) {
            let watch = Watch::new(session.shows_progress());
            answer(&mut session, &watch, &source)?;
        }
    }
    session.finish()
}
