//! `paramcheck replay MODEL LOG`: loads the model for a log, has the driver check it, and words the judgment.

use std::path::Path;

use itertools::Itertools;
use paramcheck_driver::itf::{self, LogFile};
use paramcheck_driver::{LogCheck, LogOutcome, text};
use paramcheck_files::Mode;
use paramcheck_interface::{Call, Extent, Failure, Followed, Gaps, LogEnding, Selection, Trace};
use paramcheck_text::counts::{grouped, plural};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::BAD_TRACE;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::printable;
use paramcheck_text::source::SourceFile;

use super::document::{Acceptance, Judgment};
use super::error::{Error, Rejected};
use super::model::{Input, Subject};
use super::options::ScopeOptions;
use super::session::Session;
use super::{supervisor, trace};

/// The number of steps that are shown at the end of the run, without `--full`.
const SHOWN_STEPS: usize = 10;
/// The maximum number of names that a hint lists.
const MAX_LISTED: usize = 12;

/// The command line of a check of a log.
pub(super) struct Request<'a> {
    /// The model.
    pub input: &'a Input,
    /// The log.
    pub source: &'a SourceFile,
    /// The instance, unless the log names it.
    pub scope: &'a ScopeOptions,
    /// The file for the run.
    pub output: Option<&'a Path>,
    /// Whether the whole run is shown.
    pub is_full: bool,
}

impl Request<'_> {
    pub(super) fn run(&self, session: &mut Session) -> Result<(), Error> {
        // Blank out control characters, so that any string in the log can safely be quoted in a message.
        let file =
            itf::read(&printable::blank_json(&self.source.text)).map_err(|error| self.rejected(error))?;
        if self.source.text.trim().is_empty() {
            let message = format!("the log `{}` is empty", self.source.name);
            return Err(Failure::input(&BAD_TRACE, message, "has the implementation written it?").into());
        }
        let mut subject = Subject::load(session, &self.input_for(&file))?;

        let mut whole = None;
        let mut has_others = false;
        if let Some(selection) = self.selection(&subject, &file)? {
            let family = subject.family("selecting instances")?;
            let system = family.select(&selection, None, &supervisor::budget())?;
            let instances = family.instances(&selection, 2, &supervisor::budget());
            has_others = !instances.is_ok_and(|all| all.listed.len() <= 1);
            whole = Some(std::mem::replace(&mut subject.model, system));
        }
        let family =
            if self.scope.has_bound() { None } else { whole.as_ref().and_then(|model| model.family()) };
        let kept = if self.is_full || self.output.is_some() { usize::MAX } else { SHOWN_STEPS };
        let outcome = session
            .search(|_, budget| LogCheck { log: &file.log, family, kept, budget }.run(&*subject.model))?;

        let one_of_several = if has_others { outcome.instance.as_deref() } else { None };
        let (mut acceptance, mut description) =
            self.judge(&file, &outcome, &system(&subject, one_of_several))?;
        if has_others && acceptance == Acceptance::Rejected {
            acceptance = Acceptance::Undecided;
            description += ". The selection has other instances; --tree selects one";
        }
        let Followed { matched, run, .. } = outcome.followed;
        if let Some(run) = run {
            if let Some(path) = self.output
                && acceptance == Acceptance::Accepted
            {
                let written = trace::write(path, Mode::Replace, &run, &subject.source.name);
                session.recover(written.map_err(Error::from))?;
            }
            self.show(session, run, matched)?;
        }
        let evidence = self.source.name.clone();
        session.judge(Judgment { evidence, outcome: acceptance, text: description, steps: Some(matched) })
    }

    /// Returns the model with the settings that the file names, unless the command line has others. These ask whether the
    /// model has the run under them too.
    fn input_for(&self, file: &LogFile) -> Input {
        match &file.settings {
            Some(settings) if trace::includes(settings, &self.input.settings) => {
                Input { settings: settings.clone(), ..self.input.clone() }
            }
            _ => self.input.clone(),
        }
    }

    /// Returns the instance that the command line or the file selects, or a typical one. A single system has none.
    fn selection(&self, subject: &Subject, file: &LogFile) -> Result<Option<Selection>, Error> {
        if subject.model.family().is_none() && !self.scope.is_given() {
            return Ok(None);
        }
        Ok(Some(self.scope.selection_or(file.instance.clone().map_or(Selection::Typical, Selection::Tree))?))
    }

    /// Prints the end of a run of `matched` steps.
    fn show(&self, session: &Session, mut run: Trace, matched: usize) -> Result<(), Error> {
        let style = session.style(self.is_full);
        if style.quiet || session.is_json() {
            return Ok(());
        }
        if !self.is_full {
            let hidden = run.steps.len().saturating_sub(SHOWN_STEPS);
            run.initial = run.values_after(hidden);
            run.steps.drain(..hidden);
        }
        session.print(&text::last_steps(&run, matched - run.steps.len(), &style, 2))
    }

    fn judge(
        &self,
        file: &LogFile,
        outcome: &LogOutcome,
        system: &str,
    ) -> Result<(Acceptance, String), Error> {
        let Followed { matched, run, ending } = &outcome.followed;
        Ok(match ending {
            LogEnding::Complete => (
                Acceptance::Accepted,
                format!("the log matches a run of {}{system}", plural(*matched, "step")),
            ),
            LogEnding::Stopped(stop) => {
                let total = grouped(file.log.entries.len());
                (
                    Acceptance::Undecided,
                    format!("a run matches {} of {total} entries, but {stop}", grouped(*matched)),
                )
            }
            LogEnding::NoVariable { position, name, index, known } => {
                let message =
                    format!("the log gives a value for `{name}`, which is no variable of the model{system}");
                let help = match nearest(
                    name.rsplit('.').next().unwrap_or(name),
                    known.iter().map(String::as_str),
                ) {
                    Some(near) if index.is_none() => suggestion(near),
                    _ => format!("the keys in this place are {}", listed(known)),
                };
                return Err(self.rejected(
                    Diagnostic::new(&BAD_TRACE, message, file.spans[*position], "in this entry").help(help),
                ));
            }
            LogEnding::Stuck { reason, gaps } => {
                let entry =
                    if run.is_some() { self.entry(file, *matched) } else { "the initial state".to_owned() };
                match doubt(gaps, outcome) {
                    None => (Acceptance::Rejected, format!("no run{system} matches {entry}: {reason}")),
                    Some(doubt) => (
                        Acceptance::Undecided,
                        format!("no run{system} was found for {entry}: {reason}. {doubt}"),
                    ),
                }
            }
        })
    }

    /// Names the entry after the `matched` ones, as in ``entry 3 (run.jsonl:4), `send(c: Client#1)` ``.
    fn entry(&self, file: &LogFile, matched: usize) -> String {
        let (line, _) = self.source.line_column(file.spans[matched + 1].start);
        let entry = &file.log.entries[matched];
        let call = entry
            .action
            .clone()
            .map(|action| format!(", `{}`", Call { action, arguments: entry.arguments.clone() }));
        format!("entry {} ({}:{line}){}", matched + 1, self.source.name, call.unwrap_or_default())
    }

    fn rejected(&self, diagnostic: Diagnostic) -> Error {
        Box::new(Rejected { diagnostic, source: Some(self.source.clone()) }).into()
    }
}

/// Describes the instance and the parameters, as in ` with 3 Client and BUG=1`. The file may have chosen both.
fn system(subject: &Subject, one_of_several: Option<&str>) -> String {
    let scope = subject.model.summary().scope;
    let components = match scope.extent {
        _ if let Some(tree) = one_of_several => format!("the instance `{tree}`"),
        Extent::Instance { components, .. } | Extent::Sizes { components, .. } => components,
        Extent::AllSizes | Extent::System => String::new(),
    };
    let parameters =
        scope.settings.parameters.iter().map(|(name, value)| format!("{name}={value}")).join(" ");

    let parts = [components, parameters].into_iter().filter(|part| !part.is_empty()).join(" and ");
    if parts.is_empty() { parts } else { format!(" with {parts}") }
}

/// Explains in a sentence why the search may have missed a run, if it may.
fn doubt(gaps: &Gaps, outcome: &LogOutcome) -> Option<String> {
    let bounds = text::with_bounds("", &outcome.bounds);
    match &gaps.open_choice {
        Some(choice) => Some(format!("Only some values were tried for {choice}; record it in the log")),
        None => {
            gaps.exceeds_bounds.then(|| format!("A value exceeds the bounds, {bounds}; --bound raises them"))
        }
    }
}

fn listed(names: &[String]) -> String {
    let more = if names.len() > MAX_LISTED { ", …" } else { "" };
    names.iter().take(MAX_LISTED).map(|name| format!("`{name}`")).join(", ") + more
}
