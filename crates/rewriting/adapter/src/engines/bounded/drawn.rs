//! Random runs of several selected instances. Each run draws its own, so `--size 31 --simulate 10` takes ten runs although
//! that size has a million trees.

use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_checker::{Declined, Finding, Judged, Sampler, Space};
use paramcheck_interface::{PropertyId, Unknown};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::encoded::Violated;
use paramcheck_rewriting_search::enumeration::Enumeration;
use paramcheck_rewriting_search::initial::initial_state;
use paramcheck_rewriting_search::interpreted::InterpretedSpace;
use paramcheck_rewriting_search::random::family::representation;
use paramcheck_rewriting_search::safety::not_built;
use paramcheck_rewriting_search::subject::Subject;

use super::{Bounded, tasks};
use crate::model::RewritingModel;
use crate::model::instance::Selected;

/// The number of instances that one run draws, if they lack an initial state.
const MAX_DRAWS: usize = 20;

/// The runs of all selected instances.
pub(super) struct DrawnRuns<'a> {
    model: &'a RewritingModel,
    selected: &'a Selected,
    goals: &'a [&'a Goal],
    /// The properties other than `fault`, by their positions among the `goals`.
    properties: Vec<PropertyId>,
    steps: usize,
    seed: u64,
    /// The runs of the first instance that has an initial state.
    first: Box<dyn Sampler<Violated> + 'a>,
    budget: &'a Budget,
}

impl<'a> DrawnRuns<'a> {
    /// Returns the runs of the instances that an `engine` has selected. `space` is the first with an initial state.
    pub(super) fn start(
        engine: &Bounded<'a>,
        space: &'a InterpretedSpace<'a>,
        goals: &'a [&'a Goal],
        properties: &[PropertyId],
        steps: usize,
        budget: &'a Budget,
    ) -> Result<Box<dyn Sampler<Violated> + 'a>, Declined> {
        let Bounded { model, selected, options } = *engine;
        let seed = options.seed;
        let first = space.sampler(properties, steps, seed)?;
        let runs =
            DrawnRuns { model, selected, goals, properties: properties.to_vec(), steps, seed, first, budget };

        let mut instances = runs.instances();
        instances.next(budget)?;
        Ok(if instances.next(budget)?.is_some() { Box::new(runs) } else { runs.first })
    }

    fn subject(&self) -> Subject<'a> {
        self.model.subject()
    }

    fn instances(&self) -> Enumeration<'a> {
        self.selected.all(&self.model.core.system, self.subject().signature(self.goals.iter().copied()))
    }

    /// Calls `task` with the runs of the instance that the run with this `number` draws.
    fn in_instance<T>(
        &self,
        number: u64,
        task: impl FnOnce(&dyn Sampler<Violated>) -> Result<T, Declined>,
    ) -> Result<T, Declined> {
        let DrawnRuns { model, goals, budget, .. } = *self;
        let subject = self.subject();
        let random = &mut Random::new(Random::new(number).number() ^ self.seed);
        for _ in 0..MAX_DRAWS {
            let Some(net) = &self.instances().draw(random, budget)? else { break };
            let instance = &subject.represented(net, None, budget).map_err(not_built)?;
            if matches!(initial_state(instance, budget), Ok(None)) {
                continue;
            }

            // This rejects a property that names a component that the instance lacks.
            for goal in goals {
                tasks(model, instance, goal)?;
            }
            let instance =
                &subject.represented(net, Some(representation(subject)), budget).map_err(not_built)?;
            let space = InterpretedSpace::new(subject, instance, goals, budget)?;
            return task(&*space.sampler(&self.properties, self.steps, self.seed)?);
        }
        task(&*self.first)
    }
}

impl Sampler<Violated> for DrawnRuns<'_> {
    fn rejection(&self, property: PropertyId) -> Option<Unknown> {
        self.first.rejection(property)
    }

    fn judge(&self, number: u64) -> Result<Judged, Declined> {
        self.in_instance(number, |runs| runs.judge(number))
    }

    fn confirm(&self, number: u64, property: PropertyId) -> Result<Finding<Violated>, Declined> {
        self.in_instance(number, |runs| runs.confirm(number, property))
    }
}
