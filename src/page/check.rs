//! The call `check`: streams verdicts and their evidence as events, starting with the easy properties.
//!
//! The driver checks the properties. Meanwhile, other threads report progress and prepare the evidence, so
//! that neither has to wait for a hard property. The order of events depends on timing; their content does
//! not.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Progress, STACK_BYTES};
use paramcheck_driver::{self as driver, CheckEvent, Order, Plan, text};
use paramcheck_interface::{
    CheckResult, CheckedBy, Detail, End, Explanation, Extent, Failure, Kind, Model, PropertyId, Selection,
    Settings, Status, Trace, Verdict,
};
use serde::{Deserialize, Serialize};

use super::subject::{InstanceChoice, LoadResult, Subject};
use super::{ModelText, Overview, Run};
use crate::languages::Languages;
use crate::library::default_options;
use crate::shell::format_command;

/// The interval between two progress events.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(250);
/// The number of threads that prepare evidence. With two, one slow explanation does not delay the others.
const EVIDENCE_THREADS: usize = 2;
/// The maximum number of steps that are listed with their positions.
const MAX_STEPS: usize = 10_000;

/// The request of the call `check`.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CheckRequest {
    /// The model.
    pub model: ModelText,
    /// The names of the properties to check; if absent, the default properties.
    pub properties: Option<Vec<String>>,
    /// The names of properties that are checked only on request, to add to the default ones. Other names are ignored.
    pub also: Option<Vec<String>>,
    /// The number of components of the instances to check; if absent, all sizes.
    pub size: Option<usize>,
    /// The number of components of each type. It overrides `size`.
    pub counts: Option<BTreeMap<String, usize>>,
    /// The bounds of some infinite types, as for `--bound`. They need a size unless the model has only one.
    pub bounds: Option<BTreeMap<String, usize>>,
    /// Whether evidence and advice follow each verdict; true by default.
    pub evidence: Option<bool>,
    /// Whether each verdict lists the steps of its counterexample; false by default.
    pub steps: Option<bool>,
    /// The time limit per property, in seconds. The properties share the total. The server's limit also
    /// applies.
    pub time_limit: Option<f64>,
}

impl CheckRequest {
    /// Returns the instances to check; `None` for all sizes.
    fn selection(&self) -> Result<Option<Selection>, Failure> {
        let instances = match (&self.counts, self.size) {
            (None, None) => None,
            (Some(counts), _) => Some(super::subject::per_type(counts)?),
            (None, size) => Some(InstanceChoice { size, ..InstanceChoice::default() }.selection()?),
        };
        Ok(match &self.bounds {
            Some(bounds) => Some(super::subject::bounded(instances, bounds)),
            None => instances,
        })
    }
}

/// One line of the response to `check`.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(tag = "event", rename_all = "kebab-case")]
pub enum StreamEvent {
    /// The first event.
    Model {
        /// An overview of the model.
        model: Overview,
    },
    /// Progress of a long-running check.
    Progress {
        /// The name of the property.
        property: String,
        /// The current activity.
        text: String,
    },
    /// The diagnosis of a property that is still being checked. It replaces an earlier one.
    Interim {
        /// The name of the property.
        property: String,
        /// The details, as in a result.
        details: Vec<Detail>,
    },
    /// The verdict for a property.
    Verdict {
        /// The result.
        outcome: Outcome,
    },
    /// An earlier result, completed with advice and details.
    Advice {
        /// The result, with the same verdict as before.
        outcome: Outcome,
    },
    /// The evidence for an earlier verdict is ready.
    Evidence {
        /// The name of the property.
        property: String,
        /// The evidence.
        evidence: Evidence,
    },
    /// The last event, unless the call ends with a rejection.
    Done,
}

/// A result, with its textual descriptions.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Outcome {
    /// The result, as in `--json`.
    pub result: Box<CheckResult>,
    /// The claim and the method, in one line.
    pub summary: String,
    /// The result as the command line prints it.
    pub text: String,
    /// The advice, with complete commands.
    pub advice: Vec<Suggestion>,
    /// The verdict line.
    pub title: String,
    /// The first steps of the counterexample, if they were requested.
    pub steps: Vec<LocatedStep>,
    /// The messages of the warnings that the check has found.
    pub warnings: Vec<String>,
    /// The name of the property that shows the cause of a warning.
    pub follow_up: Option<String>,
}

/// A step of a counterexample.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct LocatedStep {
    /// The description.
    pub label: String,
    /// The byte range of the action in the source.
    pub span: Option<Range<usize>>,
}

/// A suggestion for what to try next.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Suggestion {
    /// The suggestion.
    pub text: String,
    /// A command that carries out the suggestion.
    pub command: Option<String>,
}

impl Outcome {
    /// Describes a result for the model in `file`.
    pub fn new(result: CheckResult, file: &str, settings: &Settings) -> Self {
        let command_line = |command: &[String]| format_command(file, None, settings, command);
        let advice = result.advice.iter().map(|advice| Suggestion {
            text: advice.text.clone(),
            command: (!advice.command.is_empty()).then(|| command_line(&advice.command)),
        });
        let summary = match &result.status {
            Status::Proved { proof } => format!("{} ({})", text::claim(&result), proof.method),
            _ => text::claim(&result),
        };
        let text = text::result(&result, &text::Style::default(), &command_line);
        let title = text::verdict_line(&result, false).split_whitespace().join(" ");
        Outcome {
            title,
            steps: Vec::new(),
            summary,
            text,
            advice: advice.collect(),
            warnings: result.warnings.iter().map(|warning| warning.message.clone()).collect(),
            follow_up: follow_up(&result),
            result: Box::new(result),
        }
    }
}

/// Returns the other property that the advice of a proof with a warning suggests checking.
fn follow_up(result: &CheckResult) -> Option<String> {
    if result.verdict() != Verdict::Proved || result.warnings.is_empty() {
        return None;
    }

    let mut words = result.advice.iter().flat_map(|advice| advice.command.iter().tuple_windows());
    let (_, name) = words.find(|(option, name)| *option == "--error" && **name != result.property.name)?;
    Some(name.clone())
}

/// The evidence for a verdict.
#[derive(Clone, Debug, Default, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Evidence {
    /// The counterexample.
    pub run: Option<Box<Run>>,
    /// The explanation of a proof for all sizes, or of a potential counterexample.
    pub explanation: Option<Explanation>,
    /// The certificate of a proof, as the contents of a certificate file.
    pub certificate: Option<String>,
    /// Notes on how the result was checked, and on evidence that cannot be shown.
    pub remarks: Vec<String>,
}

/// Checks the properties of a model, and passes each event to `emit`. A model with errors has no properties.
///
/// # Errors
/// A property does not exist, the model cannot be checked, or evidence fails its recheck. In the last case,
/// the other properties are still reported.
pub fn check(
    languages: Languages,
    request: &CheckRequest,
    budget: &Budget,
    emit: &(dyn Fn(StreamEvent) + Sync),
) -> Result<(), Failure> {
    let time = request.time_limit.map_or(Ok(Duration::MAX), Duration::try_from_secs_f64);
    let time =
        time.map_err(|_| Failure::invalid("`time_limit` is out of range", "give a number of seconds"))?;
    let LoadResult { subject, mut overview, .. } = LoadResult::new(languages, &request.model, budget)?;
    let also = request.also.as_deref().unwrap_or_default();
    let mut added = Vec::new();
    for property in overview.on_request.extract_if(.., |property| also.contains(&property.name)) {
        added.push(property.name.clone());
        overview.properties.push(property);
    }

    emit(StreamEvent::Model { model: overview });
    if let Some(subject) = &subject {
        let properties = match &request.properties {
            Some(names) => subject.find_all(names)?,
            None => [driver::defaults(&*subject.model), subject.find_all(&added)?].concat(),
        };
        let with_evidence = request.evidence != Some(false);
        let emit = &|mut event| {
            if let StreamEvent::Verdict { outcome } = &mut event
                && let Some(trace) = outcome.result.trace()
                && request.steps == Some(true)
            {
                outcome.steps = subject.steps(trace, budget);
            }
            emit(event);
        };
        let run = |model: &dyn Model| {
            CheckJob {
                subject,
                model,
                with_evidence,
                order: Order::FastestFirst,
                time,
                threads: 1,
                budget,
                emit,
            }
            .run(&properties, budget)
        };
        match request.selection()? {
            Some(selection) => subject.with_system(&selection, budget, run)?,
            None => run(&*subject.model)?,
        }
    }
    emit(StreamEvent::Done);
    Ok(())
}

/// The task of checking one model.
pub(super) struct CheckJob<'a> {
    pub subject: &'a Subject,
    /// The subject's model, or some of its instances.
    pub model: &'a dyn Model,
    pub with_evidence: bool,
    pub order: Order,
    /// The time limit per property, and for each piece of evidence.
    pub time: Duration,
    /// The maximum number of threads of a search.
    pub threads: usize,
    pub budget: &'a Budget,
    pub emit: &'a (dyn Fn(StreamEvent) + Sync),
}

impl CheckJob<'_> {
    /// Decides the properties within `for_verdicts`, which is a part of the budget, and prepares their evidence.
    pub(super) fn run(&self, properties: &[PropertyId], for_verdicts: &Budget) -> Result<(), Failure> {
        let (decided, waiting) = mpsc::channel();
        let (started, current) = mpsc::channel();
        let waiting = &Mutex::new(waiting);
        thread::scope(|scope| {
            let builder = || thread::Builder::new().stack_size(STACK_BYTES);
            // A browser has no threads. Progress is then not reported, and each verdict waits for the evidence before it.
            let _ = builder().spawn_scoped(scope, move || self.report_progress(&current));
            let workers: Vec<_> = (0..EVIDENCE_THREADS)
                .flat_map(|_| builder().spawn_scoped(scope, || self.prepare_evidence(waiting)))
                .collect();
            let mut prepared = Ok(());
            let checked =
                self.check(properties, for_verdicts, started, &mut |result| match workers.is_empty() {
                    true => prepared = prepared.clone().and(self.emit_evidence(result)),
                    false => {
                        let _ = decided.send(result);
                    }
                });
            drop(decided);
            let checked = checked.and(prepared);
            workers.into_iter().fold(checked, |others, worker| {
                others.and(worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
            })
        })
    }

    /// Checks the properties. Dropping `started` on return ends the reports of progress.
    fn check(
        &self,
        properties: &[PropertyId],
        budget: &Budget,
        started: mpsc::Sender<Option<PropertyId>>,
        decided: &mut dyn FnMut(CheckResult),
    ) -> Result<(), Failure> {
        let Subject { source, settings, .. } = self.subject;
        let model = self.model;
        let outcome = |result| Outcome::new(result, &source.name, settings);
        let plan = Plan { order: self.order, with_advice: self.with_evidence, ..Plan::default() };
        let count = u32::try_from(properties.len()).unwrap_or(u32::MAX);
        let budget = budget.within(self.time.saturating_mul(count));
        let mut reported = BTreeSet::new();
        let mut diagnosed = BTreeSet::new();
        let mut bug = None;
        let mut report = |result: &CheckResult| {
            // A result comes with its verdict, and again when it is complete.
            if reported.insert(result.property.name.clone()) {
                let _ = started.send(None);
                (self.emit)(StreamEvent::Verdict { outcome: outcome(result.clone()) });
                if self.with_evidence {
                    decided(result.clone());
                }
            }
        };
        let has_advice = plan.with_advice && model.family().is_some();
        let mut options = default_options();
        options.threads = self.threads;
        options.shows_interim = self.order == Order::FastestFirst;
        driver::check(model, properties, &plan, &options, &budget, &mut |event| match event {
            CheckEvent::Started(id) => {
                let _ = started.send(Some(id));
            }
            // A result without details matters only if it withdraws a diagnosis.
            CheckEvent::Interim(result)
                if result.details.is_empty() && !diagnosed.contains(&result.property.name) => {}
            CheckEvent::Interim(CheckResult { property, details, .. }) => {
                diagnosed.insert(property.name.clone());
                (self.emit)(StreamEvent::Interim {
                    property: property.name.clone(),
                    details: details.clone(),
                });
            }
            CheckEvent::Verdict(_, result) => report(result),
            CheckEvent::Warning(_) => unreachable!("the page gets its warnings with the results"),
            CheckEvent::Complete(_, checked) => match *checked {
                Ok(result) if has_advice && result.verdict() != Verdict::Proved => {
                    (self.emit)(StreamEvent::Advice { outcome: outcome(result) });
                }
                Ok(_) => {}
                Err(found) => bug = Some(found),
            },
        })?;
        bug.map_or(Ok(()), |bug| Err(bug.into()))
    }

    fn report_progress(&self, started: &Receiver<Option<PropertyId>>) {
        let mut current = None;
        loop {
            match started.recv_timeout(PROGRESS_INTERVAL) {
                Ok(id) => current = id.and_then(|id| driver::property(&*self.subject.model, id).ok()),
                Err(RecvTimeoutError::Timeout) => current.iter().for_each(|property| {
                    let text = text::progress(&self.budget.progress);
                    (self.emit)(StreamEvent::Progress { property: property.name.clone(), text });
                }),
                Err(RecvTimeoutError::Disconnected) => return,
            }
        }
    }

    fn prepare_evidence(&self, waiting: &Mutex<Receiver<CheckResult>>) -> Result<(), Failure> {
        let next = || waiting.lock().unwrap_or_else(PoisonError::into_inner).recv().ok();
        std::iter::from_fn(next).try_for_each(|result| self.emit_evidence(result))
    }

    fn emit_evidence(&self, result: CheckResult) -> Result<(), Failure> {
        let budget = Budget { progress: Progress::default(), ..self.budget.within(self.time) };
        let evidence = self.subject.evidence(&result, &budget)?;
        (self.emit)(StreamEvent::Evidence { property: result.property.name, evidence });
        Ok(())
    }
}

impl Subject {
    /// Finds the property with this name.
    pub(super) fn find(&self, name: &str) -> Result<PropertyId, Failure> {
        let id =
            self.model.properties().iter().position(|property| property.name == name).map(PropertyId::new);
        id.ok_or_else(|| {
            Failure::invalid(format!("the model has no property `{name}`"), "has the model changed?")
        })
    }

    /// Finds the properties with these names, in the order of the model.
    pub(super) fn find_all(&self, names: &[String]) -> Result<Vec<PropertyId>, Failure> {
        let ids: BTreeSet<_> = names.iter().map(|name| self.find(name)).try_collect()?;
        Ok(Vec::from_iter(ids))
    }

    /// Returns the first steps of a counterexample. They have no source positions if the budget is exhausted.
    fn steps(&self, trace: &Trace, budget: &Budget) -> Vec<LocatedStep> {
        let mut prefix = Trace { property: None, witnesses: Vec::new(), end: End::Open, ..trace.clone() };
        prefix.steps.truncate(MAX_STEPS);
        // Engines need not record source positions, but replay adds them.
        if prefix.steps.iter().all(|step| step.event.span.is_none()) {
            let replay = |model: &dyn Model| Ok(driver::replay_on(model, &prefix, budget));
            if let Ok(Ok(replayed)) = self.with_system(&super::run::instance_of(trace), budget, replay) {
                prefix = replayed.trace;
            }
        }
        let events = prefix.steps.into_iter().map(|step| step.event);
        events
            .map(|event| LocatedStep {
                label: event.label,
                span: event.span.map(|span| span.start..span.end),
            })
            .collect()
    }

    /// Prepares the evidence for `result`. Evidence that is too large or reaches a limit is replaced by a
    /// remark, so only an internal error fails.
    fn evidence(&self, result: &CheckResult, budget: &Budget) -> Result<Evidence, Failure> {
        let mut evidence = Evidence::default();
        if let Status::Proved { proof } = &result.status {
            evidence.remarks.push(describe(proof.checked_by).to_owned());
        }
        let family = if result.scope.extent == Extent::AllSizes { self.model.family() } else { None };
        let shown = match (result.trace(), family) {
            (Some(_), _) if result.property.kind == Kind::Equivalence => Ok(()),
            (Some(trace), _) => {
                self.counterexample(trace, budget).map(|run| evidence.run = run.map(Box::new))
            }
            (None, Some(family)) => {
                evidence.certificate = family.certificate(result);
                let explanation = family.explain(result, &Selection::Typical, true, budget);
                explanation.map(|found| {
                    evidence.explanation = Some(found).filter(|found| *found != Explanation::default())
                })
            }
            (None, None) => Ok(()),
        };
        match shown {
            Err(bug @ Failure::Bug(_)) => return Err(bug),
            Err(failure) => evidence.remarks.push(format!("no illustration: {failure}")),
            Ok(()) => {}
        }
        Ok(evidence)
    }
}

fn describe(checked_by: CheckedBy) -> &'static str {
    match checked_by {
        CheckedBy::Certificate => {
            "the certificate was accepted by a checker that is separate from the search"
        }
        CheckedBy::ReferenceSemantics => {
            "the proof was rechecked against the reference semantics of the language"
        }
        CheckedBy::InductiveInvariant => {
            "the invariant was rechecked by code that shares nothing with the search"
        }
        CheckedBy::Bisimulation => {
            "each bisimulation or simulation in the proof was rechecked by separate code"
        }
        CheckedBy::None => "the proof was not rechecked by an independent method",
        CheckedBy::OtherVerifier => "this result comes from an external verifier and was not rechecked",
    }
}
