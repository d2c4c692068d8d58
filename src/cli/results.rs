//! Checks properties for a command. The driver's results are delivered in the requested order or as they
//! are found, and none is lost if the supervisor terminates the process.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Instant;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::{self as driver, CheckEvent, Plan};
use paramcheck_interface::{Bug, CheckResult, Options, PropertyId};

use super::error::Error;
use super::model::Subject;
use super::session::Session;
use super::supervisor::{self, progress};

/// The callback that receives results. It gets the search's budget for further work on a result.
pub(super) type Receiver<'a> = dyn FnMut(&mut Session, Arc<CheckResult>, &Budget) -> Result<(), Error> + 'a;

/// The properties to check, with the engines and options to use.
pub(super) struct Task<'a> {
    /// The model.
    pub subject: &'a Subject,
    /// The properties.
    pub properties: &'a [PropertyId],
    /// The values of `--engine`.
    pub engines: &'a [String],
    /// The options of the search.
    pub options: Options<'a>,
    /// Whether to compute advice for the results.
    pub with_advice: bool,
    /// The fraction of the remaining time that may be used.
    pub share: f64,
    /// Whether a result waits for those of the earlier properties.
    pub keeps_order: bool,
}

impl Task<'_> {
    /// Announces and checks the properties, and passes each result to `receive` as soon as
    /// [`Task::keeps_order`] allows. A result stays pending until it is passed to [`Session::report`]. Warnings
    /// and internal errors are reported here.
    pub(super) fn run(&self, session: &mut Session, receive: &mut Receiver<'_>) -> Result<(), Error> {
        driver::validate(session.languages, self.subject.info, &self.options)?;
        session.announce(self.subject, self.properties, self.options.max_steps)?;
        let now = Instant::now();
        let deadline =
            supervisor::deadline().map(|end| now + end.saturating_duration_since(now).mul_f64(self.share));
        let mut queue = Queue {
            order: self.properties.iter().copied().collect(),
            keeps_order: self.keeps_order,
            complete: BTreeMap::new(),
            receive: &mut |session, result, budget| {
                self.subject.report_warnings(session, &result);
                receive(session, result, budget)
            },
        };
        let mut pending = self.properties.to_vec();
        while !pending.is_empty() {
            pending = session.search(|session, budget| {
                let max_grace_period = self.subject.model.family().map(|_| supervisor::EVIDENCE);
                self.attempt(
                    &pending,
                    &Budget { deadline, max_grace_period, ..budget.clone() },
                    &mut queue,
                    session,
                )
            })?;
        }
        Ok(())
    }

    /// Checks properties under one budget. Returns the properties that started only after another property
    /// had exhausted the memory. That memory is free again, so the caller retries them with a new budget.
    fn attempt(
        &self,
        properties: &[PropertyId],
        budget: &Budget,
        queue: &mut Queue<'_, '_>,
        session: &mut Session,
    ) -> Result<Vec<PropertyId>, Error> {
        let model = &*self.subject.model;
        let engines: Vec<&str> = self.engines.iter().map(String::as_str).collect();
        let plan = Plan { engines: &engines, with_advice: self.with_advice, ..Plan::default() };
        let options = Options {
            shows_interim: session.shows_progress(),
            shows_late_warnings: !self.keeps_order,
            ..self.options
        };
        let mut in_time = BTreeSet::new();
        let mut deferred = Vec::new();
        // The properties that have started and have no verdict. The progress line names the latest.
        let mut running = Vec::new();
        let name_of = |id: &PropertyId| driver::property(model, *id).ok().map(|property| &*property.name);
        let mut outcome = Ok(());
        let may_defer = |in_time: &BTreeSet<_>| !in_time.is_empty() && self.options.cluster.is_none();
        let checked = driver::check(model, properties, &plan, &options, budget, &mut |event| match event {
            CheckEvent::Started(id) => {
                if budget.switch.reason() == Some(Stop::Memory) {
                    in_time.remove(&id);
                } else {
                    in_time.insert(id);
                }
                running.push(id);
                session.show_progress(name_of(&id));
            }
            CheckEvent::Interim(result) => progress::note(result),
            CheckEvent::Warning(warning) => session.diagnostic(warning, Some(&self.subject.source)),
            // Only results for parameterized models have to wait for advice.
            CheckEvent::Verdict(_, result) if model.family().is_some() => {
                progress::withdraw_note(&result.property.name);
                session.hold(&Arc::new(result.clone()))
            }
            CheckEvent::Verdict(_, result) => progress::withdraw_note(&result.property.name),
            CheckEvent::Complete(id, decided) => {
                supervisor::notice(budget);
                let is_stopped = (*decided).as_ref().is_ok_and(|result| result.stop() == Some(Stop::Memory));
                if is_stopped && may_defer(&in_time) && !in_time.contains(&id) {
                    deferred.push(id);
                } else if outcome.is_ok() {
                    outcome = queue.push(id, decided.map(Arc::new), self.subject, session, budget);
                    if outcome.is_err() {
                        budget.switch.stop(Stop::Interrupted);
                    }
                }

                running.retain(|other| *other != id);
                if let Some(latest) = running.last() {
                    session.show_progress(name_of(latest));
                }
            }
        });
        outcome?;
        if checked.is_err() || deferred.is_empty() {
            queue.flush(session, budget)?;
        }
        checked?;
        Ok(deferred)
    }
}

/// A queue that delivers results in the requested order.
struct Queue<'a, 'b> {
    /// The requested properties whose results have not been delivered yet.
    order: VecDeque<PropertyId>,
    keeps_order: bool,
    /// The finished results; `None` for an internal error, which has already been reported.
    complete: BTreeMap<PropertyId, Option<Arc<CheckResult>>>,
    receive: &'a mut Receiver<'b>,
}

impl Queue<'_, '_> {
    fn push(
        &mut self,
        id: PropertyId,
        checked: Result<Arc<CheckResult>, Bug>,
        subject: &Subject,
        session: &mut Session,
        budget: &Budget,
    ) -> Result<(), Error> {
        match &checked {
            Ok(result) => session.hold(result),
            Err(Bug { message, transcript }) => {
                let name = &driver::property(&*subject.model, id)?.name;
                session.withdraw(name);
                let message = format!("no result for `{name}`: {message}");
                session.recover(Err(Bug { message, transcript: transcript.clone() }.into()))?;
            }
        }
        self.complete.insert(id, checked.ok());
        if !self.keeps_order
            && let Some(position) = self.order.iter().position(|next| *next == id)
        {
            self.order.remove(position);
            self.order.push_front(id);
        }
        while let Some(checked) = self.order.front().and_then(|next| self.complete.remove(next)) {
            self.order.pop_front();
            checked.map_or(Ok(()), |result| (self.receive)(session, result, budget))?;
        }
        Ok(())
    }

    /// Delivers the remaining results: runtime errors, which are never requested, and results obtained before
    /// a failure.
    fn flush(&mut self, session: &mut Session, budget: &Budget) -> Result<(), Error> {
        let mut rest = std::mem::take(&mut self.complete).into_values().flatten();
        rest.try_for_each(|result| (self.receive)(session, result, budget))
    }
}
