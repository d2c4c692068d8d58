//! The only [`Checker`] of rewriting systems. It passes each result of an engine through the three parts of the
//! adapter, once.
//!
//! Take `paramcheck ring.rws`, with the properties `deadlock` and `served`. The engine sends a proof of `deadlock`, and
//! goes on. The [`Judge`] concludes that proof, the review adds the warning that one node can still be stuck, and the
//! user sees the verdict at once. Later, the engine gives up on `served`. When it has returned, the fallbacks get the
//! remaining time for that result.

mod review;

use paramcheck_base::limits::{Budget, Outcome};
use paramcheck_interface::{Bug, CheckResult, Checker, Decided, Failure, Options, PropertyId, Verdict};
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_text::diagnostic::Diagnostic;

use self::review::Reviewer;
use crate::model::RewritingModel;
use crate::verdict::conclusion::Provisional;
use crate::verdict::engine::{Engine, Event, Purpose};
use crate::verdict::judge::Judge;
use crate::verdict::{Request, fallbacks};

/// An engine with its name and its options.
pub(crate) struct Concluder<'a> {
    pub(crate) model: &'a RewritingModel,
    pub(crate) engine: Box<dyn Engine + 'a>,
    pub(crate) name: String,
    pub(crate) options: Options<'a>,
}

impl Checker for Concluder<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        self.decide_and_report(properties, budget, &mut |_, _| {})
    }

    fn decide_and_report(
        &mut self,
        properties: &[PropertyId],
        budget: &Budget,
        report: &mut dyn FnMut(PropertyId, CheckResult),
    ) -> Result<Vec<Decided>, Failure> {
        let request =
            Request { model: self.model, properties, engine: &self.name, options: &self.options, budget };
        let mut results = Results {
            request,
            judge: Judge::new(request, &*self.engine),
            reviewer: Reviewer::new(request),
            entries: Vec::new(),
            warnings: Vec::new(),
        };

        let engine_budget = &fallbacks::engine_budget(request);
        self.engine.decide(properties, Purpose::Report, engine_budget, &mut |event| {
            results.receive(event, report)
        })?;
        results.finish()
    }
}

/// The results of one request.
struct Results<'a> {
    request: Request<'a>,
    judge: Judge<'a>,
    reviewer: Reviewer<'a>,
    /// One entry for each result, in the order in which the engine has sent them.
    entries: Vec<Entry>,
    /// The warnings about the model as a whole.
    warnings: Vec<Diagnostic>,
}

struct Entry {
    id: PropertyId,
    /// Whether the engine has found a proof, even if that has been withdrawn.
    has_proof: bool,
    /// Whether the verdict is to be shown before the engine returns, and has not been yet.
    is_due: bool,
    /// Whether it has been shown. The search for its late warning has then been made too.
    is_shown: bool,
    stage: Stage,
}

enum Stage {
    /// The verdict depends on `fault`, on which the engine is still working.
    Provisional(Provisional),
    Concluded(CheckResult),
    /// The evidence has failed its recheck. The other results stand.
    Rejected(Bug),
    /// The whole request fails.
    Failed(Failure),
}

impl Results<'_> {
    fn receive(&mut self, event: Event, report: &mut dyn FnMut(PropertyId, CheckResult)) {
        match event {
            Event::Interim(id, result) => {
                assert!(result.stop().is_some(), "an interim result has no verdict");
                report(id, result);
            }
            Event::Result(id, result) => self.add(id, result),
            Event::Fault(fault) => self.judge.set_fault(fault),
            Event::Show(id) => {
                let entry = self.entries.iter_mut().rfind(|entry| entry.id == id);
                entry.expect("the result has been sent").is_due = true;
            }
            Event::Warnings(warnings) => self.warnings = warnings,
        }
        self.advance();
        self.show(report);
    }

    fn add(&mut self, id: PropertyId, result: Result<Provisional, Bug>) {
        let is_fault = self.request.model.find(FAULT) == Some(id);
        let has_proof = result.as_ref().is_ok_and(Provisional::has_proof);
        let stage = match result {
            Ok(provisional) => {
                if is_fault {
                    self.judge.set_fault(provisional.clone());
                }
                Stage::Provisional(provisional)
            }
            Err(bug) if is_fault => Stage::Failed(bug.into()),
            Err(bug) => Stage::Rejected(bug),
        };
        self.entries.push(Entry { id, has_proof, is_due: false, is_shown: false, stage });
    }

    /// Concludes the results that do not await `fault`.
    fn advance(&mut self) {
        let is_ready = |entry: &Entry, judge: &Judge<'_>| matches!(&entry.stage, Stage::Provisional(provisional) if !judge.awaits_fault(provisional));
        while let Some(position) = self.entries.iter().position(|entry| is_ready(entry, &self.judge)) {
            let entry = self.entries.remove(position);
            let Stage::Provisional(provisional) = entry.stage else { unreachable!("the entry is ready") };
            let stage = self.verdict(entry.id, provisional).map_or_else(Stage::Failed, Stage::Concluded);
            self.entries.insert(position, Entry { stage, ..entry });
        }
    }

    /// Concludes a result, and reviews it if it is proved.
    fn verdict(&mut self, id: PropertyId, provisional: Provisional) -> Result<CheckResult, Failure> {
        let searched = provisional.searched().clone();
        let mut result = self.judge.verdict(id, provisional)?;
        if result.verdict() == Verdict::Proved {
            self.reviewer.review(id, &mut result, searched)?;
            record_proof(&result, self.request.budget);
        }
        Ok(result)
    }

    /// Reports the verdicts that are due. A result that a limit has caused would be taken for an interim one, so it
    /// stays. So does an unknown result that a fallback may still replace.
    fn show(&mut self, report: &mut dyn FnMut(PropertyId, CheckResult)) {
        let has_fallback = || fallbacks::searchable_size(self.request).is_some();
        for entry in self.entries.iter_mut().filter(|entry| entry.is_due) {
            if let Stage::Concluded(result) = &mut entry.stage
                && result.stop().is_none()
                && !(result.verdict() == Verdict::Unknown && has_fallback())
            {
                report(entry.id, result.clone());
                entry.is_due = false;
                entry.is_shown = true;

                // This cannot wait for the other properties, since they may use up the time.
                self.reviewer.add_late_warning(result);
            }
        }
    }

    /// Returns the results in the order of the request, after the fallbacks.
    fn finish(mut self) -> Result<Vec<Decided>, Failure> {
        let request = self.request;
        if let Some(failure) = self.entries.iter().find_map(Entry::failure) {
            return Err(failure.clone());
        }

        let mut decided = Vec::new();
        let mut proved = Vec::new();
        for &id in request.properties {
            let position = self.entries.iter().position(|entry| entry.id == id);
            let entry =
                self.entries.swap_remove(position.ok_or_else(|| Bug::new("a property has no result"))?);
            proved.extend(entry.has_proof.then_some(decided.len()));
            decided.push(match entry.stage {
                Stage::Provisional(provisional) => {
                    let mut result = self.verdict(id, provisional)?;
                    self.reviewer.add_late_warning(&mut result);
                    Ok(self.completed(id, result)?)
                }
                Stage::Concluded(mut result) => {
                    if !entry.is_shown {
                        self.reviewer.add_late_warning(&mut result);
                    }
                    Ok(self.completed(id, result)?)
                }
                Stage::Rejected(bug) => Err(bug),
                Stage::Failed(failure) => return Err(failure),
            });
        }

        // This comes last, since it may take the remaining time.
        for position in proved {
            if let Ok(result) = &mut decided[position] {
                fallbacks::or_for_all_sizes(request, request.properties[position], result)?;
            }
        }
        Ok(decided)
    }

    /// Adds the warnings about the model to a concluded result, and tries to replace it if it is unknown.
    fn completed(&self, id: PropertyId, mut result: CheckResult) -> Result<CheckResult, Failure> {
        // Those of the whole search say more than an earlier one of the same kind. The driver prints each once.
        result.warnings.retain(|own| self.warnings.iter().all(|warning| warning.code != own.code));
        result.warnings.splice(..0, self.warnings.iter().cloned());
        if result.verdict() != Verdict::Unknown {
            return Ok(result);
        }

        let Request { model, budget, .. } = self.request;
        let result = fallbacks::or_searched(self.request, id, result)?;
        match result.verdict() {
            Verdict::Proved => record_proof(&result, budget),
            Verdict::Violated => model.subject().announce_violation(&result.property, budget),
            Verdict::Unknown => {}
        }
        Ok(result)
    }
}

impl Entry {
    fn failure(&self) -> Option<&Failure> {
        if let Stage::Failed(failure) = &self.stage { Some(failure) } else { None }
    }
}

/// Records a proof, so that it survives the end of the process.
fn record_proof(proved: &CheckResult, budget: &Budget) {
    // The record cannot hold an assumption. If engines disagree, the replayed counterexample stays.
    let is_unconditional = proved.scope.assumption.is_none() && proved.property.vacuity.is_none();
    if is_unconditional && budget.progress.outcome(&proved.property.name).is_none() {
        budget.progress.record(&proved.property.name, Outcome::Proved);
    }
}
