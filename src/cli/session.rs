//! The state of a running command. All of a command's output goes through its [`Session`], which prints it as
//! text or, with `--json`, as one document.

mod record;

use std::io::{self, BufWriter, IsTerminal, Write};
use std::sync::{Arc, Mutex, MutexGuard};

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::text::{self, Style};
use paramcheck_interface::{CheckResult, Failure, Scope};
use paramcheck_text::counts::plural;
use paramcheck_text::diagnostic::codes::calls::TOO_LARGE;
use paramcheck_text::diagnostic::{Code, Diagnostic, Severity};
use paramcheck_text::source::SourceFile;

use self::record::Record;
use super::annotation::Annotation;
use super::console::Console;
use super::document::{Acceptance, Checked, Document, FileReport, InFile, Judgment};
use super::error::Error;
use super::exit::Exit;
use super::heading::heading;
use super::model::{Input, Subject};
use super::options::{Denied, Presentation};
use super::supervisor::{self, PROGRESS, lock, progress};
use super::{bug, files};
use crate::diagnostic::DiagnosticReport;
use crate::languages::Languages;

/// The state of one invocation.
pub(super) struct Session {
    /// The supported languages.
    pub languages: Languages,
    /// The output streams. Text printed directly to the console appears even with `--json`.
    pub console: Console,
    /// The text of the current model, to which the labels of a [`Failure`] refer.
    pub source: Option<Arc<SourceFile>>,
    /// The parsed arguments, which the processes of a cluster compare.
    #[cfg_attr(not(feature = "distributed"), allow(dead_code))]
    pub arguments: clap::ArgMatches,
    presentation: Presentation,
    /// The results so far, shared with the supervisor.
    record: Arc<Mutex<Record>>,
    denied: Vec<Denied>,
    denied_count: usize,
    bug_count: usize,
    /// The exit code of a command that completed its output without [`Session::finish`].
    final_exit: Option<Exit>,
}

impl Session {
    /// Creates a session that prints text until [`Session::present`] selects another format.
    pub(super) fn new(
        languages: Languages,
        command: &'static str,
        console: Console,
        denied: Vec<Denied>,
    ) -> Self {
        let record = Arc::new(Mutex::new(Record::new(command)));
        let presentation = Presentation::default();
        let mut session = Session {
            languages,
            console,
            source: None,
            arguments: clap::ArgMatches::default(),
            presentation,
            record,
            denied,
            denied_count: 0,
            bug_count: 0,
            final_exit: None,
        };
        session.present(presentation);
        session
    }

    /// Creates a new session for the same invocation.
    pub(super) fn fresh(&self) -> Self {
        let command = self.record().document.command;
        Session::new(self.languages, command, self.console, self.denied.clone())
    }

    /// Sets the output format and verbosity.
    pub(super) fn present(&mut self, presentation: Presentation) {
        self.presentation = presentation;
        let record = Arc::clone(&self.record);
        let color = self.console.has_color();
        supervisor::on_overrun(move |stop| match presentation.json {
            true => lock(&record).print_document(stop),
            false => lock(&record).print_lines(stop, color),
        });
        self.record().prefix = if presentation.quiet { "" } else { "  " }.to_owned();
    }

    /// Returns the text style. `full` is the value of `--full`.
    pub(super) fn style(&self, full: bool) -> Style {
        let Presentation { quiet, verbose, .. } = self.presentation;
        Style { color: self.console.has_color(), quiet, verbose, full, width: self.console.width() }
    }

    /// Whether a JSON document is printed instead of text.
    pub(super) fn is_json(&self) -> bool {
        self.presentation.json
    }

    fn record(&self) -> MutexGuard<'_, Record> {
        lock(&self.record)
    }

    /// Runs `work` on each input. A failure is reported, and processing continues with the next input.
    pub(super) fn each_input(
        &mut self,
        inputs: &[Input],
        work: &mut dyn FnMut(&mut Session, &Input) -> Result<(), Error>,
    ) -> Result<(), Error> {
        self.record().later_files = inputs.iter().map(|input| files::name(&input.path)).collect();
        let has_several =
            inputs.iter().any(|input| Some(&input.path) != inputs.first().map(|first| &first.path));
        for input in inputs {
            self.begin(input);
            if self.presentation.quiet && has_several {
                self.record().prefix = format!("{}: ", files::name(&input.path));
            }
            let result = work(self, input);
            self.recover(result)?;
        }
        Ok(())
    }

    /// Starts the file report for a model.
    pub(super) fn begin(&mut self, input: &Input) {
        let mut record = self.record();
        record.withdraw_all();
        record.later_files.pop_front();
        PROGRESS.clear_outcomes();
        let file = files::name(&input.path);
        let parameters = input.settings.parameters.clone();
        record.document.files.push(FileReport { file, parameters, ..FileReport::default() });
        record.note_backlog();
    }

    /// Starts the file report for a file that is not a model.
    pub(super) fn begin_file(&self, path: &std::path::Path) {
        self.record().document.files.push(FileReport { file: files::name(path), ..FileReport::default() });
    }

    /// Returns the number of inputs after the current one.
    pub(super) fn later_inputs(&self) -> usize {
        self.record().later_files.len()
    }

    /// Edits the file report of the current model.
    pub(super) fn describe(&self, edit: impl FnOnce(&mut FileReport)) {
        self.record().document.files.last_mut().map(edit);
    }

    /// Adds an entry about the current model to a list in the JSON document. Does nothing without `--json`.
    pub(super) fn add<T>(&self, list: fn(&mut Document) -> &mut Vec<InFile<T>>, entry: T) {
        if self.is_json() {
            let mut record = self.record();
            let file = record.file();
            list(&mut record.document).push(InFile { file, entry });
        }
    }

    /// Edits the document.
    #[cfg_attr(not(feature = "distributed"), allow(dead_code))]
    pub(super) fn edit_document(&self, edit: impl FnOnce(&mut Document)) {
        edit(&mut self.record().document);
    }

    /// Prints `text`, except with `--json`.
    pub(super) fn print(&self, text: &str) -> Result<(), Error> {
        if !self.is_json() {
            self.console.print(text)?;
        }
        Ok(())
    }

    /// Prints an annotation if `--annotations` is given. It only repeats other output, so a failure is ignored.
    pub(super) fn annotate(&self, annotation: &Annotation<'_>) {
        if self.presentation.annotations {
            let _ = self.console.print(&annotation.to_string());
        }
    }

    /// Prints a line to standard error, except with `--json`.
    pub(super) fn note(&self, line: &str) {
        if !self.is_json() {
            self.console.note(line);
        }
    }

    /// Prints the line that introduces a model, unless `--quiet` is given.
    pub(super) fn header(&self, subject: &Subject) -> Result<(), Error> {
        let summary = subject.model.summary();
        let title = paramcheck_text::printable::escape(&heading(&summary));
        let details = text::details(&summary.details, &self.style(false));
        if self.presentation.quiet {
            Ok(())
        } else {
            self.print(&format!("{}: {title}\n{details}", subject.source.name))
        }
    }

    /// Prints a result, indented below the header. With `--quiet` and several files, the file name replaces
    /// the indentation.
    pub(super) fn print_result(&self, text: &str) -> Result<(), Error> {
        let text = self.record().prefix.clone() + text.strip_prefix("  ").unwrap_or(text);
        self.print(&text)
    }

    /// Announces the properties whose results will follow. If the supervisor terminates the process first, it
    /// reports them as unknown.
    pub(super) fn announce(
        &self,
        subject: &Subject,
        properties: &[paramcheck_interface::PropertyId],
        max_steps: Option<usize>,
    ) -> Result<(), Error> {
        supervisor::handle_signals();
        let scope = Scope { max_steps, ..subject.model.summary().scope };
        self.record().subject = Some((subject.info.name, scope));
        self.record().unannounced = properties.len();
        for &id in properties {
            let property = paramcheck_driver::property(&*subject.model, id)?;
            // Release the lock after each property, because the supervisor cannot wait for a long list.
            let mut record = self.record();
            record.announce(property);
            record.unannounced -= 1;
        }
        self.record().note_backlog();
        Ok(())
    }

    /// Stores a result that cannot be reported yet, in case the supervisor terminates the process.
    pub(super) fn hold(&self, result: &Arc<CheckResult>) {
        self.record().announce(&result.property).result = Some(Arc::clone(result));
    }

    /// Withdraws the announcement of a property.
    pub(super) fn withdraw(&self, property: &str) {
        self.record().withdraw(property);
    }

    /// Reports a result, as `text` or in the JSON document. Does not affect the exit code.
    pub(super) fn report(
        &self,
        text: &str,
        result: Arc<CheckResult>,
        explanation: Option<paramcheck_interface::Explanation>,
    ) -> Result<(), Error> {
        if self.is_json() {
            return self.add_result(Checked { result: Arc::unwrap_or_clone(result), explanation });
        }
        let _atomically = io::stdout().lock();
        self.withdraw(&result.property.name);
        self.print_result(text)
    }

    /// Prints a result as part of the JSON document. Does nothing without `--json`.
    pub(super) fn add_result(&self, entry: Checked) -> Result<(), Error> {
        if self.is_json() {
            let file = self.record().file();
            let result = InFile { file, entry };
            // Serialize before locking: a long trace takes time, and the supervisor must be able to print
            // meanwhile.
            let json = result.to_json()?;
            let mut output = BufWriter::new(io::stdout().lock());
            self.withdraw(&result.entry.result.property.name);
            self.record().document.print_result(&mut output, &json)?;
            output.flush()?;
        }
        Ok(())
    }

    /// Reports the judgment on a certificate or a trace.
    pub(super) fn judge(&self, judgment: Judgment) -> Result<(), Error> {
        let (word, exit) = match judgment.outcome {
            Acceptance::Accepted => ("accepted", Exit::Success),
            Acceptance::Rejected => ("rejected", Exit::Violated),
            Acceptance::Undecided => ("undecided", Exit::Unknown),
        };
        let line = format!("{word}: {}\n", paramcheck_text::printable::escape(&judgment.text));
        self.raise(exit);
        self.add(|document| &mut document.judgments, judgment);
        self.print(&line)
    }

    /// Runs `work` with a new budget and a progress line. From this point on, the command gets a grace period
    /// after a signal.
    pub(super) fn search<T>(&mut self, work: impl FnOnce(&mut Session, &Budget) -> T) -> T {
        supervisor::handle_signals();
        let budget = supervisor::budget();
        self.show_progress(None);
        let result = work(self, &budget);
        progress::hide();
        supervisor::notice(&budget);
        result
    }

    /// Names the current model, and the property if there is one, in the progress line.
    pub(super) fn show_progress(&self, property: Option<&str>) {
        if self.shows_progress() {
            let file = self.record().file();
            progress::show(&property.map_or_else(|| file.clone(), |property| format!("{file}: {property}")));
        }
    }

    /// Whether there is a progress line. It needs cursor control, and must not mix with JSON output on the same terminal.
    pub(super) fn shows_progress(&self) -> bool {
        !self.presentation.quiet
            && io::stderr().is_terminal()
            && std::env::var_os("TERM").is_none_or(|terminal| terminal != "dumb")
            && !(self.is_json() && io::stdout().is_terminal())
    }

    /// Returns the exit code for the results so far.
    pub(super) fn exit(&self) -> Exit {
        self.record().exit
    }

    /// Raises the exit code to at least `exit`.
    pub(super) fn raise(&self, exit: Exit) {
        let mut record = self.record();
        record.exit = record.exit.max(exit);
    }

    /// Marks the output as complete and sets the exit code, even if a signal was received.
    pub(super) fn exit_with(&mut self, exit: Exit) {
        self.final_exit = Some(exit);
    }

    /// Reports a problem that has no diagnostic code, and raises the exit code to at least `exit`.
    pub(super) fn fail(&self, message: &str, help: &str, exit: Exit) {
        self.console.problem(message);
        self.console.note(&format!("  = help: {help}"));
        self.raise(exit);
    }

    /// Returns the severity of `code`, taking `--deny` into account.
    pub(super) fn severity(&self, code: Code) -> Severity {
        if self.denied.iter().any(|denied| denied.includes(code)) { Severity::Error } else { code.severity }
    }

    /// Reports a diagnostic whose labels refer to `source`. An error raises the exit code.
    pub(super) fn diagnostic(&mut self, diagnostic: &Diagnostic, source: Option<&SourceFile>) {
        let severity = self.severity(diagnostic.code);
        self.denied_count += usize::from(severity != diagnostic.code.severity);
        if severity == Severity::Error {
            self.raise(Exit::InputError);
        }
        self.show(diagnostic, source);
    }

    fn show(&self, diagnostic: &Diagnostic, source: Option<&SourceFile>) {
        let severity = self.severity(diagnostic.code);
        if self.is_json() && !self.record().document.files.is_empty() {
            let report = DiagnosticReport::new(diagnostic, severity, source);
            self.describe(|file| file.diagnostics.push(report));
        } else {
            self.console.diagnostic(diagnostic, severity, source);
            let DiagnosticReport { code, message, help, source, position, .. } =
                DiagnosticReport::new(diagnostic, severity, source);
            let file = &source.unwrap_or_else(|| self.record().file());
            let message = &[message].into_iter().chain(help).collect::<Vec<_>>().join("\n");
            self.annotate(&Annotation {
                severity,
                file,
                line: position.map(|position| position.line),
                title: code,
                message,
            });
        }
    }

    /// Reports an error that affects only the current model, so that the command can continue.
    ///
    /// # Errors
    /// Errors that abort the whole command are returned unchanged.
    pub(super) fn recover(&mut self, result: Result<(), Error>) -> Result<(), Error> {
        let source = self.source.clone();
        match result {
            Err(Error::Failure(Failure::Input(diagnostic))) => {
                self.show(&diagnostic, source.as_deref());
                // A state space that exceeds a limit is not an input error.
                self.raise(if diagnostic.code == &TOO_LARGE { Exit::Unknown } else { Exit::InputError });
            }
            Err(Error::Failure(Failure::Stopped(stop))) => {
                self.raise(stop.into());
                if self.is_json() {
                    self.show(&supervisor::diagnostic(stop), None);
                } else if stop != Stop::Interrupted || self.record().document.files.len() > 1 {
                    // After a signal, print a message only to name the inputs that were left unchecked.
                    let file = self.record().file();
                    supervisor::print_diagnostic(stop, Some(&*file).filter(|file| !file.is_empty()));
                }
            }
            Err(Error::Failure(Failure::Bug(found))) => {
                self.raise(Exit::Bug);
                self.show(&bug::report(&found, source.as_deref(), self.bug_count), None);
                self.bug_count += 1;
            }
            Err(Error::Rejected(rejected)) => self.diagnostic(&rejected.diagnostic, rejected.source.as_ref()),
            Err(Error::Reported) => self.raise(Exit::InputError),
            other => return other,
        }
        Ok(())
    }

    /// Prints the JSON document, if requested, and returns the exit code.
    pub(super) fn finish(self) -> Result<Exit, Error> {
        if let Some(exit) = self.final_exit {
            return Ok(exit);
        }
        if self.denied_count > 0 && !self.is_json() {
            self.console.problem(&format!("{} denied by --deny", plural(self.denied_count, "warning")));
        }
        if supervisor::is_interrupted() {
            self.raise(Exit::Interrupted);
        }
        let _atomically = io::stdout().lock();
        let mut record = self.record();
        if self.is_json() {
            record.document.print()?;
        }
        let exit = record.exit.max(supervisor::overrun().map_or(Exit::Success, Exit::from));
        supervisor::finished(exit);
        Ok(exit)
    }
}

impl Drop for Session {
    /// Completes the JSON document if an error aborted the command after its first result.
    fn drop(&mut self) {
        let _atomically = io::stdout().lock();
        let mut record = self.record();
        if record.document.is_open {
            // Ignore write errors: the error that aborted the command is the one to report.
            let _ = record.document.print();
            supervisor::finished(Exit::InputError);
        }
    }
}
