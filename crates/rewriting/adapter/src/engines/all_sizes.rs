//! The engines for all sizes. The crate `strategy` decides the properties, and this module sends the results.
//!
//! Suppose that `mutex` is proved in the first round, and `served` in the fourth. The result of `mutex` is sent at
//! once, so the user need not wait for it. That of `served` is held until the search has ended. It then gets all that
//! is known about initial states, and carries the warnings about the model, such as an action that has never fired.
//! On a terminal, it is sent at once too, and the warnings follow it.

mod describer;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use paramcheck_base::limits::{Budget, Instant};
use paramcheck_interface::{Bug, CheckResult, Decided, Failure, Inclusion, PropertyId};
use paramcheck_rewriting_protocol::local_deadlock::LOCAL_DEADLOCK;
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_search::pinning;
use paramcheck_rewriting_strategy::facts::Facts;
use paramcheck_rewriting_strategy::schedule::solve;
use paramcheck_rewriting_strategy::task::Task;
use paramcheck_rewriting_strategy::views::{Problem, Storage};
use paramcheck_rewriting_strategy::{EngineChoice, Tuning};

use self::describer::{Describer, exhaustive};
use crate::analysis::interim::Diagnoses;
use crate::model::initial::vacuous_instance;
use crate::model::{RewritingModel, sizes};
use crate::report::interim;
use crate::verdict::engine::{Engine, Event, Events, Purpose};

/// The time allowed for rechecking a counterexample on a net after the budget is exhausted.
const EVIDENCE_TIME: Duration = Duration::from_millis(500);

/// The engine `direct` or `mona`.
pub(crate) struct AllSizes<'a> {
    pub(crate) model: &'a RewritingModel,
    pub(crate) tuning: Tuning,
    pub(crate) shows_interim: bool,
    pub(crate) shows_late_warnings: bool,
}

impl Engine for AllSizes<'_> {
    fn includes_fault(&self) -> bool {
        true
    }

    fn decide(
        &self,
        properties: &[PropertyId],
        purpose: Purpose,
        budget: &Budget,
        send: Events<'_>,
    ) -> Result<(), Failure> {
        let model = self.model;
        if let Some(pinned) = pinning::choose(model.subject(), budget) {
            let protocol = Arc::new(model.protocol.with_pinned(pinned));
            let model = &RewritingModel { protocol, ..model.clone() };
            let engine = AllSizes { model, tuning: self.tuning.clone(), ..*self };
            return engine.decide(properties, purpose, budget, send);
        }

        let has_local = model.find(LOCAL_DEADLOCK).is_some_and(|id| properties.contains(&id));
        if has_local && self.tuning.engine != EngineChoice::Direct {
            return Err(Failure::unsupported(
                "MONA cannot check `local_deadlock`, which depends on the future of a state",
                "omit `--engine`, or check `--error deadlock` instead",
            ));
        }

        let max_grace_period = model.trivial.as_ref().map(|_| EVIDENCE_TIME).or(budget.max_grace_period);
        let budget = &Budget { max_grace_period, ..budget.clone() };
        let begin = Instant::now();
        let premise = model.find(FAULT).filter(|fault| model.can_fault && !properties.contains(fault));
        let storage = Storage::default();
        let mut problem = Problem::new(model.subject(), &self.tuning, &storage);
        problem.source = model.text();
        problem.is_watched = self.shows_interim && purpose == Purpose::Report;

        let mut run = Run {
            describer: Describer { model, problem: &problem, selected: properties, budget },
            send,
            begin,
            shows_late_warnings: self.shows_late_warnings,
            diagnoses: Diagnoses::new(properties),
            sent: BTreeSet::new(),
            held: BTreeMap::new(),
        };
        let solved = solve(&problem, properties, premise, budget, &mut |known, id| {
            let task = known.task(id);
            if task.is_open() { run.still_open(known, task) } else { run.decided(known, task) }
        });

        let known = &solved.map_err(|invalid| model.failure(invalid))?;
        if let Some(fault) = premise
            && properties.iter().any(|id| known.task(*id).is_proved())
        {
            run.send_premise(known, known.task(fault))?;
        }
        run.finish(known, purpose)
    }
}

/// The state of one call to the strategy.
struct Run<'a, 's> {
    describer: Describer<'a, 's>,
    send: Events<'a>,
    begin: Instant,
    shows_late_warnings: bool,
    diagnoses: Diagnoses<'a>,
    /// The properties whose results have been sent.
    sent: BTreeSet<PropertyId>,
    /// The results that wait for the end of the search.
    held: BTreeMap<PropertyId, Decided>,
}

impl Run<'_, '_> {
    /// Sends an interim result for an open task, if its diagnosis has changed.
    fn still_open<'t>(&mut self, known: &Facts<'t>, task: &Task<'t>) {
        let Describer { model, problem, budget, .. } = self.describer;
        if let Some(news) = self.diagnoses.update(model, problem, known, task, budget) {
            (self.send)(Event::Interim(news.subject.id, interim::result(model, task, &news)));
        }
    }

    /// Sends the result of a task that has just been decided, or holds it.
    fn decided(&mut self, known: &Facts<'_>, task: &Task<'_>) {
        let Describer { model, selected: ids, .. } = self.describer;
        if self.sent.contains(&task.id) || self.held.contains_key(&task.id) {
            return;
        }
        if self.diagnoses.withdraw(task.id) {
            (self.send)(Event::Interim(task.id, interim::empty(model, task)));
        }

        let described = self.describer.result(known, task);
        let elapsed = self.begin.elapsed();
        let result = described.map(|result| CheckResult { elapsed, ..result });

        // Some result may have to carry the warnings of later turns. And a proof may still get its initial state.
        let remains =
            |other: &Task<'_>| other.decision.is_none() && other.property.inclusion != Inclusion::IfViolated;
        let are_warnings_shown = self.shows_late_warnings || ids.iter().any(|id| remains(known.task(*id)));
        let may_be_shown = are_warnings_shown && !known.lacks_start();
        match result {
            Ok(mut result) if ids.contains(&task.id) && (may_be_shown || !task.is_proved()) => {
                if task.is_proved() {
                    result.warnings.extend(vacuous_instance(model, &known.seen().starts));
                }
                self.sent.insert(task.id);
                (self.send)(Event::Result(task.id, Ok(self.describer.provisional(known, task, result))));
                if may_be_shown {
                    (self.send)(Event::Show(task.id));
                }
            }
            result => {
                if let Ok(fault) = &result
                    && model.is_fault(task.property)
                {
                    (self.send)(Event::Fault(self.describer.provisional(known, task, fault.clone())));
                }
                self.held.insert(task.id, result);
            }
        }
    }

    /// Sends the outcome of `fault`, which is not selected, unless that has been done.
    fn send_premise(&mut self, known: &Facts<'_>, fault: &Task<'_>) -> Result<(), Bug> {
        if let Some(held) = self.held.remove(&fault.id) {
            return held.map(drop);
        }
        (self.send)(Event::Fault(self.describer.provisional(
            known,
            fault,
            self.describer.result(known, fault)?,
        )));
        Ok(())
    }

    /// Sends the warnings and the remaining results, after the last turn.
    fn finish(mut self, known: &Facts<'_>, purpose: Purpose) -> Result<(), Failure> {
        let Describer { model, problem, .. } = self.describer;
        let selected: Vec<_> = self.describer.selected.iter().map(|id| known.task(*id)).collect();
        let is_covered =
            known.seen().starts.are_all_searched || selected.iter().any(|task| exhaustive(task).is_some());
        if known.lacks_start() && is_covered {
            return Err(model.no_initial_state(&sizes::of_range(&model.core.system, &problem.sizes())));
        }
        if purpose == Purpose::Report {
            (self.send)(Event::Warnings(self.describer.warnings(known)));
        }

        // A conclusion may take the remaining time, so all results are described first.
        let mut results = Vec::new();
        for task in selected.iter().filter(|task| !self.sent.contains(&task.id)) {
            let result = self.held.remove(&task.id).unwrap_or_else(|| self.describer.result(known, task));
            let elapsed = self.begin.elapsed();
            let provisional = result
                .map(|result| self.describer.provisional(known, task, CheckResult { elapsed, ..result }));
            results.push(Event::Result(task.id, provisional));
        }
        results.into_iter().for_each(self.send);
        Ok(())
    }
}
