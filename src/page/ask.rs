//! The call `ask`: verdicts and their evidence as a stream of events, the easy ones first.
//!
//! The driver decides the properties. Meanwhile, other threads report progress and prepare the evidence, so that
//! neither waits for a hard property. The order of events depends on timing; their content does not.

use std::collections::BTreeSet;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::sync::{Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use paramcheck_driver::{self as driver, CheckEvent, Order, Plan, text};
use paramcheck_interface::{
    CheckResult, CheckedBy, Explanation, Failure, Options, PropertyId, Selection, Settings, Status, Verdict,
};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Progress, Stop};

use super::subject::{Reading, Subject};
use super::{Languages, ModelText, Overview, Run};
use crate::shell::spell;

/// The interval between two progress events.
const PULSE: Duration = Duration::from_millis(250);
/// The time for one short search of [`Inquiry::check_easy`].
const ATTEMPT: Duration = Duration::from_millis(400);
/// The maximum number of properties that get a short search of their own.
const MAX_ATTEMPTS: usize = 12;
/// The number of threads that prepare evidence. With two, one hard explanation delays no other.
const EVIDENCE_THREADS: usize = 2;
/// The stack of each, in bytes. Formulas and terms are traversed recursively.
const STACK_BYTES: usize = 16 << 20;

/// The request of the call `ask`.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct AskRequest {
    /// The model.
    pub model: ModelText,
    /// The names of the properties to check, instead of the default ones.
    pub properties: Option<Vec<String>>,
    /// Whether evidence and advice follow each verdict, as they do by default.
    pub evidence: Option<bool>,
    /// The seconds per property, which all properties share. The server's limit applies as well.
    pub time_limit: Option<f64>,
}

/// A line of the answer to `ask`.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[serde(tag = "event", rename_all = "kebab-case")]
pub enum AskEvent {
    /// The first event.
    Model {
        /// The content of the model.
        model: Overview,
    },
    /// A property takes long.
    Progress {
        /// Its name.
        property: String,
        /// The current activity.
        text: String,
    },
    /// A property is decided.
    Verdict {
        /// The result.
        outcome: Outcome,
    },
    /// A result has been completed by advice and details.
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
    /// The last event, unless the call ends in a refusal.
    Done,
}

/// A result, with the texts that describe it.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub struct Outcome {
    /// The result, as in `--json`.
    pub result: Box<CheckResult>,
    /// The claim and the method, in one line.
    pub summary: String,
    /// The output of the command line.
    pub text: String,
    /// The advice, with complete commands.
    pub advice: Vec<Suggestion>,
}

/// A suggestion for what to try next.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct Suggestion {
    /// The suggestion. Lines after the first are model text.
    pub text: String,
    /// A command that follows it.
    pub command: Option<String>,
}

impl Outcome {
    /// Describes a result about the model in `file`.
    pub fn new(result: CheckResult, file: &str, settings: &Settings) -> Self {
        let spelled = |command: &[String]| spell(file, None, settings, command);
        let advice = result.advice.iter().map(|advice| Suggestion {
            text: advice.text.clone(),
            command: (!advice.command.is_empty()).then(|| spelled(&advice.command)),
        });
        let summary = match &result.status {
            Status::Proved { proof } => format!("{} ({})", text::claim(&result), proof.method),
            _ => text::claim(&result),
        };
        let text = text::result(&result, &text::Style::default(), &spelled);
        Outcome { summary, text, advice: advice.collect(), result: Box::new(result) }
    }
}

/// The material that shows why a verdict is right.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
pub struct Evidence {
    /// The counterexample.
    pub run: Option<Box<Run>>,
    /// The explanation of a proof for all sizes, or of a potential counterexample.
    pub explanation: Option<Explanation>,
    /// The certificate of a proof, as the text of a file.
    pub certificate: Option<String>,
    /// Notes on how the result was checked, and on evidence that cannot be shown.
    pub remarks: Vec<String>,
}

/// Checks the properties of a model. A model with errors has none.
///
/// # Errors
/// A property does not exist, or the model cannot be checked. If evidence fails its check, the other properties
/// are still reported.
pub fn ask(
    languages: Languages<'_>,
    request: &AskRequest,
    budget: &Budget,
    emit: &(dyn Fn(AskEvent) + Sync),
) -> Result<(), Failure> {
    let time = request.time_limit.map_or(Ok(Duration::MAX), Duration::try_from_secs_f64);
    let time =
        time.map_err(|_| Failure::invalid("`time_limit` is out of range", "give a number of seconds"))?;
    let Reading { subject, overview, .. } = Reading::new(languages, &request.model, budget)?;
    emit(AskEvent::Model { model: overview });
    if let Some(subject) = &subject {
        let named = request.properties.iter().flatten().map(|name| subject.find(name));
        let properties = match request.properties {
            Some(_) => Vec::from_iter(named.collect::<Result<BTreeSet<_>, _>>()?),
            None => driver::defaults(&*subject.model),
        };
        Inquiry { subject, with_evidence: request.evidence != Some(false), time, budget, emit }
            .run(&properties)?;
    }
    emit(AskEvent::Done);
    Ok(())
}

/// The checking of one model.
pub(super) struct Inquiry<'a> {
    pub subject: &'a Subject,
    pub with_evidence: bool,
    /// The time per property, and the time for each piece of evidence.
    pub time: Duration,
    pub budget: &'a Budget,
    pub emit: &'a (dyn Fn(AskEvent) + Sync),
}

impl Inquiry<'_> {
    pub(super) fn run(&self, properties: &[PropertyId]) -> Result<(), Failure> {
        let (decided, waiting) = mpsc::channel();
        let (started, current) = mpsc::channel();
        let waiting = &Mutex::new(waiting);
        thread::scope(|scope| {
            let builder = || thread::Builder::new().stack_size(STACK_BYTES);
            let (decided, started, mut workers) = (decided, started, Vec::new());
            builder()
                .spawn_scoped(scope, move || self.report_progress(&current))
                .map_err(|_| Stop::Memory)?;
            for _ in 0..EVIDENCE_THREADS {
                let worker = builder().spawn_scoped(scope, || self.prepare_evidence(waiting));
                workers.push(worker.map_err(|_| Stop::Memory)?);
            }
            let checked = self.check(properties, decided, started);
            workers.into_iter().fold(checked, |others, worker| {
                others.and(worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
            })
        })
    }

    /// Dropping the senders ends the other threads.
    fn check(
        &self,
        properties: &[PropertyId],
        decided: mpsc::Sender<CheckResult>,
        started: mpsc::Sender<Option<PropertyId>>,
    ) -> Result<(), Failure> {
        let Subject { model, source, settings, .. } = self.subject;
        let outcome = |result| Outcome::new(result, &source.name, settings);
        let plan = Plan { order: Order::FastestFirst, with_advice: self.with_evidence, ..Plan::default() };
        let count = u32::try_from(properties.len()).unwrap_or(u32::MAX);
        let budget = self.budget.within(self.time.saturating_mul(count));
        let (mut reported, mut bug) = (BTreeSet::new(), None);
        let mut report = |result: &CheckResult| {
            // Each search that meets a runtime error reports it.
            if reported.insert(result.property.name.clone()) {
                _ = started.send(None);
                (self.emit)(AskEvent::Verdict { outcome: outcome(result.clone()) });
                if self.with_evidence {
                    _ = decided.send(result.clone());
                }
            }
        };
        let open = self.check_easy(properties, &budget, &mut report)?;
        let has_advice = plan.with_advice && model.family().is_some();
        driver::check(&**model, &open, &plan, &Options::default(), &budget, &mut |event| match event {
            CheckEvent::Started(id) => _ = started.send(Some(id)),
            CheckEvent::Verdict(_, result) => report(result),
            CheckEvent::Complete(_, checked) => match *checked {
                Ok(result) if has_advice && result.verdict() != Verdict::Proved => {
                    (self.emit)(AskEvent::Advice { outcome: outcome(result) });
                }
                Ok(_) => {}
                Err(found) => bug = Some(found),
            },
        })?;
        bug.map_or(Ok(()), |bug| Err(bug.into()))
    }

    /// One search decides all properties of a single system, so a hard one would delay the others. If that search
    /// does not end at once, each property gets a short search of its own. Returns the properties that remain.
    fn check_easy(
        &self,
        properties: &[PropertyId],
        budget: &Budget,
        report: &mut dyn FnMut(&CheckResult),
    ) -> Result<Vec<PropertyId>, Failure> {
        let (model, mut open) = (&*self.subject.model, properties.to_vec());
        if model.family().is_some() || properties.len() < 2 {
            return Ok(open);
        }
        for group in [properties].into_iter().chain(properties.chunks(1).take(MAX_ATTEMPTS)) {
            if open.is_empty() || budget.check().is_err() {
                break;
            }
            let attempts = driver::check_all(
                model,
                group,
                &Plan::default(),
                &Options::default(),
                &budget.within(ATTEMPT),
            )?;
            let results = attempts.into_iter().collect::<Result<Vec<_>, _>>()?;
            if results.iter().all(|result| result.stop().is_none()) {
                results.iter().for_each(&mut *report);
                open.retain(|id| !group.contains(id));
            }
        }
        Ok(open)
    }

    fn report_progress(&self, started: &Receiver<Option<PropertyId>>) {
        let mut current = None;
        loop {
            match started.recv_timeout(PULSE) {
                Ok(id) => current = id.and_then(|id| driver::property(&*self.subject.model, id).ok()),
                Err(RecvTimeoutError::Timeout) => current.iter().for_each(|property| {
                    let text = text::progress(&self.budget.progress);
                    (self.emit)(AskEvent::Progress { property: property.name.clone(), text });
                }),
                Err(RecvTimeoutError::Disconnected) => return,
            }
        }
    }

    fn prepare_evidence(&self, waiting: &Mutex<Receiver<CheckResult>>) -> Result<(), Failure> {
        let next = || waiting.lock().unwrap_or_else(PoisonError::into_inner).recv().ok();
        while let Some(result) = next() {
            let budget = Budget { progress: Progress::default(), ..self.budget.within(self.time) };
            let evidence = self.subject.evidence(&result, &budget)?;
            (self.emit)(AskEvent::Evidence { property: result.property.name, evidence });
        }
        Ok(())
    }
}

impl Subject {
    /// The property with this name.
    pub(super) fn find(&self, name: &str) -> Result<PropertyId, Failure> {
        let id =
            self.model.properties().iter().position(|property| property.name == name).map(PropertyId::new);
        id.ok_or_else(|| {
            Failure::invalid(format!("the model has no property `{name}`"), "has the model changed?")
        })
    }

    /// Fails only with a bug. Evidence that is too large, or that reaches a limit, is replaced by a remark.
    fn evidence(&self, result: &CheckResult, budget: &Budget) -> Result<Evidence, Failure> {
        let mut evidence = Evidence::default();
        evidence.remarks.extend(result.warnings.iter().map(|warning| warning.message.clone()));
        if let Status::Proved { proof } = &result.status {
            evidence.remarks.push(describe(proof.checked_by).to_owned());
        }
        let shown = match (result.trace(), self.model.family()) {
            (Some(trace), _) => {
                self.counterexample(trace, budget).map(|run| evidence.run = run.map(Box::new))
            }
            (None, Some(family)) => {
                evidence.certificate = family.certificate(result);
                let explanation = family.explain(result, &Selection::Typical, true, budget);
                explanation
                    .map(|it| evidence.explanation = Some(it).filter(|it| *it != Explanation::default()))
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
            "the certificate was accepted by a checker that shares no code with the search"
        }
        CheckedBy::ReferenceSemantics => "the proof was repeated on the reference semantics of the language",
        CheckedBy::None => "the proof was not repeated by a second method",
        CheckedBy::OtherVerifier => "this is the result of another verifier, and was not checked",
    }
}
