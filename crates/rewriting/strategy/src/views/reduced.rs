//! The view of a problem without its counters: further problems, for the obligations and for the properties.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Kind, Property, PropertyId};
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_translation::counters::{Claim, NoReduction, Obligation, Reduction};

use super::{Problem, Storage};
use crate::task::{CounterGap, Ending, Obstacle, require};
use crate::views::counters::{equations, needs_equation};

/// The data that a [`ReducedView`] borrows.
pub(super) struct Reduced {
    invariants: Vec<String>,
    reduction: Reduction,
    start: Part,
    steps: Part,
    properties: Part,
}

/// The data of one further problem.
#[derive(Default)]
struct Part {
    properties: Vec<Property>,
    goals: Vec<Goal>,
    storage: Storage,
}

/// A model whose counters are replaced by counts.
pub struct ReducedView<'s> {
    /// The invariants that contain the equations, as texts.
    pub invariants: &'s [String],
    /// The translation.
    pub reduction: &'s Reduction,
    /// The problem whose only property is the obligation for the initial states.
    pub start: Problem<'s>,
    /// The problem with the model's properties as lemmas, followed by the other obligations.
    pub steps: Problem<'s>,
    /// The problem with the model's properties alone, so that the counts in the obligations do not distract its provers.
    pub properties: Problem<'s>,
}

impl Part {
    /// Returns a part with the same properties, followed by some obligations.
    fn with(&self, obligations: &[Obligation]) -> Part {
        let mut part =
            Part { properties: self.properties.clone(), goals: self.goals.clone(), ..Part::default() };
        for Obligation { name, error, .. } in obligations {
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
        let properties = Part { properties: subject.properties.to_vec(), goals, ..Part::default() };

        let (first, others) = reduction.obligations.split_at(1);
        let start = Part::default().with(first);
        let steps = properties.with(others);
        Ok(Reduced { invariants, reduction, start, steps, properties })
    }
}

impl ReducedView<'_> {
    /// Returns the obligations among the properties of [`ReducedView::steps`].
    pub(crate) fn step_obligations(&self) -> Vec<PropertyId> {
        (self.properties.subject.goals.len()..self.steps.subject.goals.len()).map(PropertyId::new).collect()
    }
}

impl<'s> Problem<'s> {
    /// Returns the model without the counters that have equations.
    pub(crate) fn reduce(&self, budget: &Budget) -> Result<&ReducedView<'s>, Ending> {
        let declined = |gap| Ending::Declined(Some(Obstacle::Counters(gap)));
        let reduced = self.storage.reduced.get(|| {
            let found = equations(self.subject, budget)?;
            let is_obstacle = |counter: &VariableId| {
                found.invariants.is_empty() || needs_equation(self.subject.protocol, *counter)
            };
            if let Some(counter) = found.missing.into_iter().find(is_obstacle) {
                return Err(declined(CounterGap::NoEquation(counter)));
            }
            require(!found.invariants.is_empty())?;
            let reduced = Reduced::new(self.subject, found.invariants);
            reduced.map(Box::new).map_err(|reason| declined(CounterGap::NoReduction(reason)))
        })?;

        let Reduced { invariants, reduction, start, steps, properties } = &**reduced;
        let problem = |protocol, Part { properties, goals, storage }: &'s Part| {
            Problem::new(Subject { protocol, properties, goals, ..self.subject }, self.tuning, storage)
        };
        Ok(self.reduced.get_or_init(|| {
            Box::new(ReducedView {
                invariants,
                reduction,
                start: problem(reduction.protocol_of(Claim::Start), start),
                steps: problem(&reduction.protocol, steps),
                properties: problem(&reduction.protocol, properties),
            })
        }))
    }

    /// Returns the model without its counters, if a method has asked for it.
    pub fn reduced(&self) -> Option<&ReducedView<'s>> {
        self.reduced.get().map(Box::as_ref)
    }
}
