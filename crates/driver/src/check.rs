//! The only path from a model to its verdicts.
//!
//! Properties are decided group by group. Under a time limit, each group gets an equal share of the remaining time,
//! and those that run out are tried again with what the others have left. Advice for unknown results comes last.

mod engines;
mod turn;

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use itertools::Itertools;
use paramcheck_interface::{
    Bug, CheckResult, Decided, Failure, Inclusion, Model, Options, PropertyId, Verdict,
};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Outcome, Stop};

use crate::select::property;
use engines::Engines;

/// The engine name that stands for all engines that are installed.
pub const ALL_ENGINES: &str = "all";

/// The time slices of [`Order::FastestFirst`], in milliseconds.
const TURNS: [u64; 3] = [40, 400, 2_000];

/// The maximum number of properties of one search. Its results are all in memory at once, whatever the limit.
const MAX_GROUP: usize = 500;

/// The choices of the caller of [`check`].
#[derive(Clone, Copy, Debug, Default)]
pub struct Plan<'a> {
    /// The engines to run side by side; empty for the model's default. [`ALL_ENGINES`] stands for all.
    pub engines: &'a [&'a str],
    /// The order in which properties are decided.
    pub order: Order,
    /// Whether results are completed by [`Family::advise`](paramcheck_interface::Family::advise).
    pub with_advice: bool,
}

/// The order in which properties are decided. Verdicts do not depend on it, unless a limit is reached.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Order {
    /// The order of the request.
    #[default]
    Declared,
    /// Short time slices first, so that a hard property does not delay the easy ones. Work that does not finish in
    /// its slice is discarded, so this is for interactive use.
    FastestFirst,
}

/// A notification from [`check`].
#[derive(Debug)]
pub enum CheckEvent<'a> {
    /// Work on a property begins, or begins again.
    Started(PropertyId),
    /// A property has its final verdict. Advice may still be added.
    Verdict(PropertyId, &'a CheckResult),
    /// The last event about a property. It comes for every requested property, and for a property with
    /// [`Inclusion::IfViolated`] that is violated.
    Complete(PropertyId, Box<Decided>),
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
    let mut run = Run { model, plan, options, budget, events, engines, requested, unadvised: Vec::new() };
    let mut groups = groups(model, properties)?;
    // The processes of a cluster must all do the same searches in the same order, whatever their clocks say.
    if plan.order == Order::FastestFirst && options.cluster.is_none() {
        for length in TURNS {
            groups = run.take_turns(groups, Duration::from_millis(length))?;
        }
    }
    run.share_time(&groups)?;
    run.advise_unknown();
    Ok(())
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

/// Decides the properties with the default plan, for callers that cannot continue after a bug in one of them.
pub fn results(
    model: &dyn Model,
    properties: &[PropertyId],
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<CheckResult>, Failure> {
    Ok(check_all(model, properties, &Plan::default(), options, budget)?.into_iter().try_collect()?)
}

/// Like [`results`], for one property.
pub fn result(
    model: &dyn Model,
    id: PropertyId,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<CheckResult, Failure> {
    let first = results(model, &[id], options, budget)?.into_iter().next();
    Ok(first.ok_or_else(|| Bug::new("the property has no result"))?)
}

/// `budget`, with one of `parts` equal shares of its remaining time.
pub fn share(budget: &Budget, parts: usize) -> Budget {
    let left = budget.deadline.filter(|_| parts > 1).map(|end| end.saturating_duration_since(Instant::now()));
    left.map_or_else(|| budget.clone(), |left| budget.within(left.div_f64(parts as f64)))
}

/// Properties that are decided in one search.
type Group = Vec<PropertyId>;

/// The groups of `properties` in the order of their first members, with the properties that are always included.
fn groups(model: &dyn Model, properties: &[PropertyId]) -> Result<Vec<Group>, Failure> {
    let (mut groups, mut positions) = (Vec::<Group>::new(), BTreeMap::new());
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

/// A call of [`check`] in progress.
struct Run<'a, 'b> {
    model: &'a dyn Model,
    plan: &'a Plan<'a>,
    options: &'a Options<'a>,
    budget: &'a Budget,
    events: &'b mut dyn FnMut(CheckEvent<'_>),
    engines: Engines<'a>,
    requested: BTreeSet<PropertyId>,
    /// Unknown results that wait for their advice.
    unadvised: Vec<(PropertyId, CheckResult)>,
}

impl Run<'_, '_> {
    /// Gives each group one time slice. Returns the groups that need more.
    fn take_turns(&mut self, groups: Vec<Group>, length: Duration) -> Result<Vec<Group>, Failure> {
        let (mut open, count) = (Vec::new(), groups.len());
        for (position, group) in groups.into_iter().enumerate() {
            // The last open group delays no other.
            if open.is_empty() && position + 1 == count {
                return Ok(vec![group]);
            }
            match turn::take(self.budget, length, |budget| self.decide(&group, budget)) {
                Some(results) => {
                    results?.into_iter().for_each(|(id, decided)| self.finish(id, decided, count))
                }
                None => open.push(group),
            }
        }
        Ok(open)
    }

    fn share_time(&mut self, groups: &[Group]) -> Result<(), Failure> {
        let mut retries = Vec::new();
        for (position, group) in groups.iter().enumerate() {
            let (begin, open) = (Instant::now(), groups.len() - position);
            let results = self.decide(group, &self.share(open))?;
            let may_retry = self.options.cluster.is_none() && self.budget.check().is_ok();
            let (timed_out, done): (Vec<_>, Vec<_>) =
                results.into_iter().partition(|(_, decided)| may_retry && has_timed_out(decided));
            done.into_iter().for_each(|(id, decided)| self.finish(id, decided, open));
            if !timed_out.is_empty() {
                retries.push((timed_out, begin.elapsed()));
            }
        }
        let count = retries.len();
        for (position, (mut results, spent)) in retries.into_iter().enumerate() {
            let budget = self.share(count - position);
            // In less time than before, the search would get no further.
            if budget.deadline.is_some_and(|deadline| deadline > Instant::now() + spent) {
                results = self.decide(&results.iter().map(|(id, _)| *id).collect_vec(), &budget)?;
            }
            results.into_iter().for_each(|(id, decided)| self.finish(id, decided, count - position));
        }
        Ok(())
    }

    /// The budget of the next of `open` pieces of work.
    fn share(&self, open: usize) -> Budget {
        share(self.budget, if self.options.cluster.is_none() { open } else { 1 })
    }

    fn decide(
        &mut self,
        group: &[PropertyId],
        budget: &Budget,
    ) -> Result<Vec<(PropertyId, Decided)>, Failure> {
        for id in group.iter().filter(|id| self.requested.contains(id)) {
            (self.events)(CheckEvent::Started(*id));
        }
        Ok(group.iter().copied().zip(self.engines.decide(self.model, group, budget)?).collect())
    }

    /// Reports a final result. Its advice may take the share of one of `open` pieces of work.
    fn finish(&mut self, id: PropertyId, decided: Decided, open: usize) {
        let Ok(result) = decided else { return (self.events)(CheckEvent::Complete(id, Box::new(decided))) };
        match result.verdict() {
            Verdict::Violated => self.budget.progress.record(&result.property.name, Outcome::Violated),
            _ if !self.requested.contains(&id) => return,
            Verdict::Proved => self.budget.progress.record(&result.property.name, Outcome::Proved),
            Verdict::Unknown => {}
        }
        (self.events)(CheckEvent::Verdict(id, &result));
        if result.verdict() == Verdict::Unknown && self.plan.with_advice && self.model.family().is_some() {
            self.unadvised.push((id, result));
        } else {
            self.complete(id, result, open);
        }
    }

    fn advise_unknown(&mut self) {
        let count = self.unadvised.len();
        for (position, (id, result)) in std::mem::take(&mut self.unadvised).into_iter().enumerate() {
            self.complete(id, result, count - position);
        }
    }

    fn complete(&mut self, id: PropertyId, mut result: CheckResult, open: usize) {
        if self.plan.with_advice
            && result.verdict() != Verdict::Proved
            && let Some(family) = self.model.family()
        {
            family.advise(&mut result, self.options, &self.share(open));
        }
        (self.events)(CheckEvent::Complete(id, Box::new(Ok(result))));
    }
}

fn has_timed_out(decided: &Decided) -> bool {
    decided.as_ref().is_ok_and(|result| result.stop() == Some(Stop::Time))
}
