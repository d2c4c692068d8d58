//! A model without its counters.
//!
//! No clause can relate `holders: 0..#Thread` to the threads that hold a lock. But if the samples suggest that
//! `holders == count(t in Thread: t.holds)`, then that count can replace the variable. This gives three problems: that the
//! equation holds initially, that each step preserves it, and the model's own properties.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_interface::{Kind, Property, PropertyId};
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_translation::counters::{self, Claim, NoReduction, Reduction};

use super::{Derivation, Obligation};
use crate::task::{CounterGap, Obstacle};
use crate::turn::{Ending, require};
use crate::views::counters::{Equations, needs_equation};

/// The positions of the three problems.
const START: usize = 0;
const STEPS: usize = 1;
const PROPERTIES: usize = 2;

/// A model whose counters are replaced by counts.
pub(crate) struct Reduced {
    /// The invariants that contain the equations, as texts.
    pub(crate) invariants: Vec<String>,
    pub(crate) reduction: Reduction,
    /// Only the obligation for the initial states.
    start: Part,
    /// The model's properties as lemmas, followed by the other obligations.
    steps: Part,
    /// The model's properties alone, so that the counts in the obligations do not distract the provers.
    properties: Part,
}

/// The properties of one problem.
#[derive(Clone, Default)]
struct Part {
    properties: Vec<Property>,
    goals: Vec<Goal>,
}

impl Part {
    /// Returns a part with the same properties, followed by some obligations.
    fn with(&self, obligations: &[counters::Obligation]) -> Part {
        let mut part = self.clone();
        for counters::Obligation { name, error, .. } in obligations {
            part.properties.push(Property::new(
                name,
                Kind::Error,
                name,
                paramcheck_interface::Inclusion::IfViolated,
            ));
            part.goals.push(Goal::Safety(Violation::Condition(error.clone())));
        }
        part
    }
}

impl Reduced {
    fn new(subject: Subject<'_>, invariants: Vec<String>) -> Result<Reduced, NoReduction> {
        let reduction = Reduction::new(subject.protocol, &invariants)?;
        let goals = subject.goals.iter().map(|goal| reduction.goal(goal)).try_collect()?;
        let properties = Part { properties: subject.properties.to_vec(), goals };

        let (first, others) = reduction.obligations.split_at(1);
        let start = Part::default().with(first);
        let steps = properties.with(others);
        Ok(Reduced { invariants, reduction, start, steps, properties })
    }

    pub(super) fn subjects<'s>(&'s self, parent: Subject<'s>) -> Vec<Subject<'s>> {
        let subject = |protocol, Part { properties, goals }: &'s Part| Subject {
            protocol,
            properties,
            goals,
            ..parent
        };
        vec![
            subject(self.reduction.protocol_of(Claim::Start), &self.start),
            subject(&self.reduction.protocol, &self.steps),
            subject(&self.reduction.protocol, &self.properties),
        ]
    }

    /// Returns the obligations of the reduction in their order, followed by the property `id`.
    pub(super) fn obligations(&self, id: PropertyId) -> Vec<Obligation> {
        let mut obligations = vec![Obligation { model: START, property: PropertyId::new(0) }];
        for position in self.properties.goals.len()..self.steps.goals.len() {
            obligations.push(Obligation { model: STEPS, property: PropertyId::new(position) });
        }
        obligations.push(Obligation { model: PROPERTIES, property: id });
        obligations
    }
}

/// Returns the model without the counters for which equations were `found`.
pub(crate) fn without_counters(subject: Subject<'_>, found: Equations) -> Result<Arc<Derivation>, Ending> {
    let declined = |gap| Ending::Declined(Some(Obstacle::Counters(gap)));
    let is_obstacle =
        |counter: &VariableId| found.invariants.is_empty() || needs_equation(subject.protocol, *counter);
    if let Some(counter) = found.missing.into_iter().find(is_obstacle) {
        return Err(declined(CounterGap::NoEquation(counter)));
    }
    require(!found.invariants.is_empty())?;

    match Reduced::new(subject, found.invariants) {
        Ok(reduced) => Ok(Arc::new(Derivation::WithoutCounters(reduced.into()))),
        Err(reason) => Err(declined(CounterGap::NoReduction(reason))),
    }
}
