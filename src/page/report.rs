//! The content of a report: everything that the page would request, computed in advance.

use std::collections::BTreeMap;
use std::sync::mpsc;
use std::time::Duration;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Crosscheck, Explanation, Failure, Options, Selection};
use paramcheck_text::diagnostic::{Diagnostic, Severity};
use serde::Serialize;

use super::check::CheckJob;
use super::subject::{LoadResult, Subject};
use super::{Evidence, Example, Outcome, Overview, StreamEvent};
use crate::default_options;
use crate::diagnostic::DiagnosticReport;
use crate::languages::Languages;

/// Proofs are drawn in every size up to this one.
const MAX_SIZE: usize = 12;
/// The number of states after which the cross-check ends, so that it does not delay the report.
const CROSSCHECK_STATES: usize = 20_000;
/// The minimum number of larger sizes in which a proof is drawn.
const MIN_LARGER: usize = 2;

/// The data of an HTML report. It is stored in `<script id="data">`, compressed with gzip and encoded in
/// Base64.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Report {
    /// The title.
    pub title: String,
    /// The version of paramcheck.
    pub version: &'static str,
    /// The models that the report shows in full.
    pub models: Vec<Reported>,
}

/// The response to the call `report`.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct ReportFile {
    /// The report as an HTML document.
    pub html: String,
}

/// A model with its results.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Reported {
    /// The model.
    pub example: Example,
    /// The model's diagnostics, properties and pictures.
    pub about: Overview,
    /// The results, in the order of the properties.
    pub results: Vec<ReportedResult>,
    /// The comparison of the verdicts with an independent method.
    pub crosscheck: Option<Crosscheck>,
    /// The diagnostics from loading and checking the model, for the terminal.
    #[serde(skip)]
    pub diagnostics: Vec<Diagnostic>,
}

/// A result with its evidence.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct ReportedResult {
    /// The result.
    pub outcome: Outcome,
    /// The evidence.
    pub evidence: Evidence,
    /// Explanations of the proof in larger instances, in ascending order of size.
    pub larger: Vec<Explanation>,
}

impl Report {
    /// Creates a report.
    pub fn new(title: String, models: Vec<Reported>) -> Self {
        Report { title, version: env!("CARGO_PKG_VERSION"), models }
    }
}

impl Reported {
    /// Checks a model, allowing `time` and `threads` per property, and calls `observe` on each event. For a model with
    /// errors, the report has only diagnostics.
    ///
    /// # Errors
    /// The model cannot be loaded within the limits, or evidence fails its recheck.
    pub fn new(
        languages: Languages,
        example: Example,
        time: Duration,
        threads: usize,
        budget: &Budget,
        observe: &(dyn Fn(&StreamEvent) + Sync),
    ) -> Result<Self, Failure> {
        let mut loaded = LoadResult::new(languages, &example.model, budget)?;
        observe(&StreamEvent::Model { model: loaded.overview.clone() });
        loaded.illustrate(&budget.within(time));
        let LoadResult { subject, overview: about, diagnostics } = loaded;
        let mut reported = Reported { example, about, results: Vec::new(), crosscheck: None, diagnostics };
        let Some(subject) = &subject else { return Ok(reported) };
        let (sender, events) = mpsc::channel();
        let emit = &|event| {
            observe(&event);
            let _ = sender.send(event);
        };
        let job = CheckJob {
            model: &*subject.model,
            subject,
            with_evidence: true,
            order: paramcheck_driver::Order::Declared,
            time,
            threads,
            budget,
            emit,
        };

        // A hard property must leave time for the evidence of the others.
        match job.run(&paramcheck_driver::defaults(&*subject.model), &paramcheck_driver::share(budget, 2)) {
            Err(Failure::Input(error)) => {
                reported.about.diagnostics.push(DiagnosticReport::new(
                    &error,
                    Severity::Error,
                    Some(&subject.source),
                ));
                reported.diagnostics.push(error);
                return Ok(reported);
            }
            other => other?,
        }

        // The reader of a report cannot ask for the cause of a warning.
        let first_events = events.try_iter().collect_vec();
        let mut follow_ups = Vec::new();
        for event in &first_events {
            if let StreamEvent::Verdict { outcome } = event {
                follow_ups.extend(outcome.follow_up.clone());
            }
        }
        if !follow_ups.is_empty() {
            job.run(&subject.find_all(&follow_ups)?, &paramcheck_driver::share(budget, 2))?;
        }

        let mut outcomes = BTreeMap::new();
        let mut found = BTreeMap::new();
        for event in first_events.into_iter().chain(events.try_iter()) {
            match event {
                StreamEvent::Verdict { outcome } | StreamEvent::Advice { outcome } => {
                    outcomes.insert(outcome.result.property.name.clone(), outcome);
                }
                StreamEvent::Evidence { property, evidence } => {
                    found.insert(property, evidence);
                }
                _ => {}
            }
        }
        // The follow-ups are a check of their own, which may repeat a warning.
        let warnings = outcomes.values().flat_map(|outcome| &outcome.result.warnings);
        let warnings = warnings.unique_by(|warning| (&warning.message, warning.span()));
        reported.diagnostics.extend(warnings.cloned());

        let results = subject.model.properties().iter().filter_map(|property| {
            let (outcome, evidence) = outcomes.remove(&property.name).zip(found.remove(&property.name))?;
            Some(ReportedResult { outcome, evidence, larger: Vec::new() })
        });
        reported.results = results.collect();
        reported.illustrate(subject, &|| budget.within(time))?;
        Ok(reported)
    }

    /// Adds proofs in larger instances and the cross-check. Parts that reach a limit are omitted.
    fn illustrate(&mut self, subject: &Subject, budget: &dyn Fn() -> Budget) -> Result<(), Failure> {
        for ReportedResult { outcome, evidence, larger } in &mut self.results {
            let Some(shown) = evidence.explanation.as_ref().filter(|shown| !shown.invariants.is_empty())
            else {
                continue;
            };
            let family = subject.family()?;
            let budget = budget();
            let sizes = self.about.sizes.iter().copied().filter(|size| Some(*size) > shown.size).enumerate();
            let sizes = sizes.take_while(|&(count, size)| count < MIN_LARGER || size <= MAX_SIZE);
            let explain =
                |size| family.explain(&outcome.result, &Selection::Sizes(size..=size), true, &budget);
            larger.extend(sizes.map_while(|(_, size)| explain(size).ok()));
        }
        let results = self.results.iter().map(|result| (*result.outcome.result).clone()).collect_vec();
        let options = Options { max_states: Some(CROSSCHECK_STATES), ..default_options() };
        self.crosscheck = subject.compare(&results, None, &options, &budget()).ok();
        Ok(())
    }
}
