//! Checks the properties of a model. Every verdict goes through this module.
//!
//! Take two groups of properties and `--time-limit 10`. The first group gets 5 seconds, and needs more. The second is decided in 1 second,
//! and its results are reported at once. The first group is then tried again, with the time that is left.
//!
//! Properties are decided group by group, and results are sent to a callback. Under a time limit, each group
//! gets an equal share of the remaining time. A group that times out is retried with the time that the other
//! groups did not use. Within a group, a hard property can hold up the joint search, so a part of the group's time
//! is reserved for checking the undecided properties one by one.

mod engines;
mod slice;
mod strategy;
pub(crate) mod vacuity;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use engines::Engines;
use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Instant, Outcome, Stop};
use paramcheck_interface::{
    Bug, CheckResult, Decided, Failure, Inclusion, Model, Options, PropertyId, Reason, Status, Verdict,
};
use paramcheck_text::diagnostic::Diagnostic;
pub use strategy::BRIEF_NOVELTY_SWITCH;
use vacuity::VacuityTest;
pub use vacuity::has_no_initial_step;

use crate::select::{find, property};

/// The value of `--engine` that selects all installed engines.
pub const ALL_ENGINES: &str = "all";

/// The time slices of [`Order::FastestFirst`], in milliseconds.
const SLICES_MS: [u64; 3] = [40, 400, 2_000];

/// The maximum number of properties of one group that get a time slice of their own.
const MAX_SLICED: usize = 12;

/// The length from which a time slice goes only to whole groups, and not to their single properties.
const LONG_SLICE: Duration = Duration::from_secs(1);

/// The name of the property that no runtime error is reachable, in every language that has such errors.
const FAULT: &str = "fault";

/// The receiver of the results that an engine has before it returns.
type Report<'a> = &'a mut dyn FnMut(PropertyId, CheckResult);

/// The maximum number of properties in one search. All results of a search are in memory at once, regardless
/// of the memory limit.
const MAX_GROUP: usize = 500;

/// The fraction of a group's time that the joint search for several properties may use.
const JOINT_FRACTION: f64 = 0.75;

/// The caller's choice of engines, order and advice for [`check`].
#[derive(Clone, Copy, Debug, Default)]
pub struct Plan<'a> {
    /// The engines to run in parallel; empty for the model's default engine. May include [`ALL_ENGINES`].
    pub engines: &'a [&'a str],
    /// The order in which properties are decided.
    pub order: Order,
    /// Whether [`Family::advise`](paramcheck_interface::Family::advise) adds advice to the results.
    pub with_advice: bool,
    /// Whether a property that holds vacuously counts as proved. That is for callers which need only its truth value, and
    /// show the verdict to no user.
    pub keeps_vacuous_proofs: bool,
}

impl Plan<'_> {
    /// Returns the default plan for a caller that needs only the truth value of each property.
    pub fn for_truth() -> Self {
        Plan { keeps_vacuous_proofs: true, ..Plan::default() }
    }
}

/// The order in which properties are decided. Verdicts do not depend on it, unless a limit is reached.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Order {
    /// The order in which the properties were requested.
    #[default]
    Declared,
    /// Short time slices first, so that a hard property does not delay the easy ones. Work that does not
    /// finish within its slice is discarded, so this order is meant for interactive use.
    FastestFirst,
}

/// A notification from [`check`].
#[derive(Debug)]
pub enum CheckEvent<'a> {
    /// Work on a property has started or restarted.
    Started(PropertyId),
    /// A property is still open, but the result says what is known so far, such as a counterexample to induction.
    Interim(&'a CheckResult),
    /// A property has its final verdict. Advice may still be added.
    Verdict(PropertyId, &'a CheckResult),
    /// The last event for a property. It is sent for every requested property, and for a runtime error that was found.
    Complete(PropertyId, Box<Decided>),
    /// A warning that no result has had. It is sent only if [`Options::shows_late_warnings`] is set.
    Warning(&'a Diagnostic),
}

/// Decides `properties`, and sends each result to `events` as soon as it is known.
///
/// # Errors
/// An engine does not exist or is not installed, or the model cannot be checked at all.
pub fn check(
    model: &dyn Model,
    properties: &[PropertyId],
    plan: &Plan<'_>,
    options: &Options<'_>,
    budget: &Budget,
    events: &mut dyn FnMut(CheckEvent<'_>),
) -> Result<(), Failure> {
    let requested = properties.iter().copied().collect();
    let engines = Engines::new(model, plan.engines, options)?;
    let results = Results {
        model,
        plan,
        options,
        budget,
        events,
        vacuity: VacuityTest::new(model, &requested),
        requested,
        finished: BTreeSet::new(),
        unrequested: BTreeSet::new(),
        blames_runtime_error: false,
        warnings: Vec::new(),
    };
    let mut run = Run { model, options, budget, engines, results };

    let mut groups = groups(model, properties)?;
    // All processes of a cluster must run the same searches in the same order, so timing must not affect the
    // order.
    if plan.order == Order::FastestFirst && options.cluster.is_none() {
        for length in SLICES_MS {
            groups = run.run_slices(groups, Duration::from_millis(length))?;
        }
    }

    run.share_time(&groups)?;
    run.report_runtime_error()
}

/// Like [`check`], but returns the results, in the order of `properties`. Violated properties that were not
/// requested come last.
///
/// # Errors
/// See [`check`].
pub fn check_all(
    model: &dyn Model,
    properties: &[PropertyId],
    plan: &Plan<'_>,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<Decided>, Failure> {
    let mut results = BTreeMap::new();
    check(model, properties, plan, options, budget, &mut |event| {
        if let CheckEvent::Complete(id, decided) = event {
            results.insert(id, *decided);
        }
    })?;
    let mut ordered = properties.iter().filter_map(|id| results.remove(id)).collect_vec();
    ordered.extend(results.into_values());
    Ok(ordered)
}

/// Like [`check_all`] with the default plan, but fails if any result is a [`Bug`].
///
/// # Errors
/// See [`check`]. Also fails if the evidence for a property does not pass its recheck.
pub fn check_with_defaults(
    model: &dyn Model,
    properties: &[PropertyId],
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<CheckResult>, Failure> {
    Ok(check_all(model, properties, &Plan::default(), options, budget)?.into_iter().try_collect()?)
}

/// Like [`check_with_defaults`], but a property that holds vacuously counts as proved; see [`Plan::keeps_vacuous_proofs`].
///
/// # Errors
/// See [`check_with_defaults`].
pub fn check_truth(
    model: &dyn Model,
    properties: &[PropertyId],
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<CheckResult>, Failure> {
    Ok(check_all(model, properties, &Plan::for_truth(), options, budget)?.into_iter().try_collect()?)
}

/// Like [`check_with_defaults`], but for one property.
///
/// # Errors
/// See [`check_with_defaults`].
pub fn check_one(
    model: &dyn Model,
    id: PropertyId,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<CheckResult, Failure> {
    let first = check_with_defaults(model, &[id], options, budget)?.into_iter().next();
    Ok(first.ok_or_else(|| Bug::new("the property has no result"))?)
}

/// Returns a copy of `budget` that is limited to `1 / parts` of the remaining time.
pub fn share(budget: &Budget, parts: usize) -> Budget {
    match budget.deadline {
        Some(end) if parts > 1 => {
            let left = end.saturating_duration_since(Instant::now());
            budget.within(left.div_f64(parts as f64))
        }
        _ => budget.clone(),
    }
}

/// Properties that are decided in one search.
type Group = Vec<PropertyId>;

/// Groups `properties`, in the order of each group's first member. Adds to each group its properties with
/// [`Inclusion::IfViolated`].
fn groups(model: &dyn Model, properties: &[PropertyId]) -> Result<Vec<Group>, Failure> {
    let mut groups = Vec::<Group>::new();
    let mut positions = BTreeMap::new();
    for &id in properties {
        let position = *positions.entry(property(model, id)?.group).or_insert(groups.len());
        groups.resize_with(positions.len(), Group::new);
        groups[position].push(id);
    }
    for (index, property) in model.properties().iter().enumerate() {
        let id = PropertyId::new(index);
        if property.inclusion == Inclusion::IfViolated
            && !properties.contains(&id)
            && let Some(&position) = positions.get(&property.group)
        {
            groups[position].push(id);
        }
    }
    Ok(groups.iter().flat_map(|group| group.chunks(MAX_GROUP)).map(<[_]>::to_vec).collect())
}

/// The state of one call to [`check`].
struct Run<'a, 'b> {
    model: &'a dyn Model,
    options: &'a Options<'a>,
    budget: &'a Budget,
    engines: Engines<'a>,
    results: Results<'a, 'b>,
}

/// The delivery of results to the caller of [`check`].
struct Results<'a, 'b> {
    model: &'a dyn Model,
    plan: &'a Plan<'a>,
    options: &'a Options<'a>,
    budget: &'a Budget,
    events: &'b mut dyn FnMut(CheckEvent<'_>),
    requested: BTreeSet<PropertyId>,
    vacuity: VacuityTest<'a>,
    /// The requested properties whose verdicts have been sent.
    finished: BTreeSet<PropertyId>,
    /// The other properties whose violations have been sent.
    unrequested: BTreeSet<PropertyId>,
    /// Whether some property is unknown because of a runtime error.
    blames_runtime_error: bool,
    /// The warnings that have been reported. Several results may come with the same one.
    warnings: Vec<Diagnostic>,
}

impl Run<'_, '_> {
    /// Gives each group one time slice. Returns the groups that did not finish.
    fn run_slices(&mut self, groups: Vec<Group>, length: Duration) -> Result<Vec<Group>, Failure> {
        let mut open = Vec::new();
        let count = groups.len();
        for (position, mut group) in groups.into_iter().enumerate() {
            let (requested, implied): (Group, Group) =
                group.iter().partition(|id| self.results.requested.contains(id));
            // The provers for all sizes take turns by themselves, but a search of one system holds up its whole group.
            let is_divisible = requested.len() > 1 && self.model.family().is_none() && length < LONG_SLICE;
            // The last open group cannot delay any other, so it needs no slice.
            if open.is_empty() && position + 1 == count && !is_divisible {
                return Ok(vec![group]);
            }
            if self.run_slice(&group, length)? {
                continue;
            }

            if is_divisible {
                for &id in requested.iter().take(MAX_SLICED) {
                    if !self.results.finished.contains(&id) {
                        self.run_slice(&[&[id], implied.as_slice()].concat(), length)?;
                    }
                }
            }

            group.retain(|id| !self.results.finished.contains(id));
            let has_open_request = group != implied;
            if has_open_request {
                open.push(group);
            }
        }
        Ok(open)
    }

    /// Returns whether `group` was decided within a time slice.
    fn run_slice(&mut self, group: &[PropertyId], length: Duration) -> Result<bool, Failure> {
        let Some(results) = slice::run(self.budget, length, |budget| self.decide(group, budget)) else {
            return Ok(false);
        };
        for (id, decided) in results? {
            self.results.finish(id, decided);
        }
        Ok(true)
    }

    /// Reports the runtime error that has prevented a verdict, unless it has been checked with the other properties.
    fn report_runtime_error(&mut self) -> Result<(), Failure> {
        let Some(id) = find(self.model.properties(), FAULT) else { return Ok(()) };
        let is_checked = self.results.requested.contains(&id)
            || property(self.model, id)?.inclusion == Inclusion::IfViolated;
        if self.results.blames_runtime_error && !is_checked {
            for (id, decided) in self.decide(&[id], self.budget)? {
                self.results.finish(id, decided);
            }
        }
        Ok(())
    }

    /// Gives each group an equal share of the remaining time, and then the time that is left to those that timed out.
    fn share_time(&mut self, groups: &[Group]) -> Result<(), Failure> {
        let mut retries = Vec::new();
        for (position, group) in groups.iter().enumerate() {
            let begin = Instant::now();
            let open = groups.len() - position;
            let results = self.decide_fairly(group, open)?;
            // The processes of a cluster must run the same searches, so the clock of one must not start another.
            let may_retry = self.options.cluster.is_none() && self.budget.check().is_ok();
            let (timed_out, done): (Vec<_>, Vec<_>) =
                results.into_iter().partition(|(_, decided)| may_retry && has_timed_out(decided));
            done.into_iter().for_each(|(id, decided)| self.results.finish(id, decided));
            if !timed_out.is_empty() {
                retries.push((timed_out, begin.elapsed()));
            }
        }

        let count = retries.len();
        for (position, (mut results, spent)) in retries.into_iter().enumerate() {
            let budget = self.share(count - position);
            // A retry is useful only if it gets more time than the first attempt.
            if budget.deadline.is_some_and(|deadline| deadline > Instant::now() + spent) {
                results =
                    self.decide_fairly(&results.iter().map(|(id, _)| *id).collect_vec(), count - position)?;
            }
            results.into_iter().for_each(|(id, decided)| self.results.finish(id, decided));
        }
        Ok(())
    }

    /// Decides `group` within `1 / open` of the remaining time, of which every property gets a part. Returns the results
    /// that it has not reported yet.
    fn decide_fairly(
        &mut self,
        group: &[PropertyId],
        open: usize,
    ) -> Result<Vec<(PropertyId, Decided)>, Failure> {
        let budget = self.share(open);
        let (requested, implied): (Group, Group) =
            group.iter().partition(|id| self.results.requested.contains(id));
        let end = match budget.deadline {
            Some(end) if requested.len() > 1 && self.options.cluster.is_none() => end,
            _ => return self.decide(group, &budget),
        };

        let joint = budget.within(end.saturating_duration_since(Instant::now()).mul_f64(JOINT_FRACTION));
        let results = self.decide(group, &joint)?;
        if joint.check() != Err(Stop::Time) && !results.iter().any(|(_, decided)| has_timed_out(decided)) {
            return Ok(results);
        }

        let mut pending = Vec::new();
        for (id, decided) in results {
            if may_need_time(&decided) {
                pending.push((id, decided));
            } else {
                self.results.finish(id, decided);
            }
        }

        // The joint search has run out of time, so each open property gets a search of its own.
        let starved = pending.iter().map(|(id, _)| *id).filter(|id| requested.contains(id)).collect_vec();
        for (position, &id) in starved.iter().enumerate() {
            if budget.check().is_err() {
                break;
            }
            let alone = [&[id], implied.as_slice()].concat();
            let left = starved.len() - position;
            for (id, decided) in self.decide(&alone, &share(&budget, left))? {
                // Of two unknown results, the first comes from the longer search.
                if !may_need_time(&decided)
                    && let Some(index) = pending.iter().position(|(other, _)| *other == id)
                {
                    drop(pending.remove(index));
                    self.results.finish(id, decided);
                }
            }
        }
        Ok(pending)
    }

    /// Returns the budget for the next of `open` remaining tasks.
    fn share(&self, open: usize) -> Budget {
        share(self.budget, if self.options.cluster.is_none() { open } else { 1 })
    }

    /// Decides the properties of `group` that have no verdict yet. Returns the results that it has not reported.
    fn decide(
        &mut self,
        group: &[PropertyId],
        budget: &Budget,
    ) -> Result<Vec<(PropertyId, Decided)>, Failure> {
        let results = &mut self.results;
        let group = group.iter().copied().filter(|id| !results.finished.contains(id)).collect_vec();
        for id in group.iter().filter(|id| results.requested.contains(id)) {
            (results.events)(CheckEvent::Started(*id));
        }
        let decided = self.engines.decide(self.model, &group, budget, &mut |id, result| {
            if result.stop().is_some() {
                return (results.events)(CheckEvent::Interim(&result));
            }

            // The end of a slice may have cut a result short, and engines need the property about runtime errors in every call.
            if budget.check().is_ok() && result.property.inclusion != Inclusion::IfViolated {
                results.finish(id, Ok(result));
            }
        })?;
        if self.options.shows_late_warnings && group.iter().any(|id| results.finished.contains(id)) {
            results.send_late_warnings(&group, &decided);
        }
        let pairs = group.into_iter().zip(decided);
        Ok(pairs.filter(|(id, decided)| decided.is_err() || !results.finished.contains(id)).collect())
    }
}

impl Results<'_, '_> {
    /// Sends the warnings that have been added to the results of a `group` after they were reported.
    fn send_late_warnings(&mut self, group: &[PropertyId], decided: &[Decided]) {
        for (id, decided) in group.iter().zip(decided) {
            let Ok(result) = decided else { continue };
            for warning in &result.warnings {
                if self.finished.contains(id) && !self.has_sent(warning) {
                    self.warnings.push(warning.clone());
                    (self.events)(CheckEvent::Warning(warning));
                }
            }
        }
    }

    fn has_sent(&self, warning: &Diagnostic) -> bool {
        self.warnings.iter().any(|known| known.message == warning.message && known.span() == warning.span())
    }

    /// Reports a final result.
    fn finish(&mut self, id: PropertyId, decided: Decided) {
        let Ok(mut result) = decided else {
            return (self.events)(CheckEvent::Complete(id, Box::new(decided)));
        };
        self.blames_runtime_error |=
            matches!(&result.status, Status::Unknown { unknown } if unknown.reason == Reason::RuntimeError);

        if result.verdict() == Verdict::Proved
            && self.requested.contains(&id)
            && !self.plan.keeps_vacuous_proofs
        {
            result = self.vacuity.apply(result, self.budget);
        }
        // More effort would not help a property that is true.
        let is_open =
            matches!(&result.status, Status::Unknown { unknown } if unknown.reason != Reason::Vacuous);

        match result.verdict() {
            // A property that was not requested can be part of several searches, but is reported once.
            Verdict::Violated if !self.requested.contains(&id) && !self.unrequested.insert(id) => return,
            Verdict::Violated => self.budget.progress.record(&result.property.name, Outcome::Violated),
            _ if !self.requested.contains(&id) => return,
            // The record has no room for an assumption.
            Verdict::Proved if result.scope.assumption.is_some() => {}
            Verdict::Proved => self.budget.progress.record(&result.property.name, Outcome::Proved),
            Verdict::Unknown => {}
        }
        if self.requested.contains(&id) {
            self.finished.insert(id);
        }

        result.warnings.retain(|warning| !self.has_sent(warning));
        self.warnings.extend_from_slice(&result.warnings);
        if let Some(skipped) = self.options.skip
            && is_open
            && self.model.enclosing_family().is_some()
        {
            let names = skipped.split(',').unique().map(|name| format!("`{name}`")).join(", ");
            result.remarks.push(format!("--skip left out {names}"));
        }
        (self.events)(CheckEvent::Verdict(id, &result));

        if self.plan.with_advice
            && is_open
            && let Some(family) = self.model.family()
        {
            family.advise(&mut result, self.options);
        }
        (self.events)(CheckEvent::Complete(id, Box::new(Ok(result))));
    }
}

/// Whether more time might give a verdict. An engine with several methods may report the failure of one of them,
/// although it had no time to try the next.
fn may_need_time(decided: &Decided) -> bool {
    let Ok(CheckResult { status: Status::Unknown { unknown }, .. }) = decided else { return false };
    !matches!(unknown.reason, Reason::RuntimeError | Reason::Unsupported)
}

fn has_timed_out(decided: &Decided) -> bool {
    decided.as_ref().is_ok_and(|result| result.stop() == Some(Stop::Time))
}
