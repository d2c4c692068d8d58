//! Runs of bounded length in the selected instances: all of them (`--max-steps`), or random ones (`--simulate`).
//!
//! Nothing is proved. Random runs need neither the initial states nor the successors of a state to be listed.

mod drawn;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::verdict::programs::bounded;
use paramcheck_checker::verdict::simulation::simulate_with;
use paramcheck_checker::{Declined, Finding, Limits, Space, commands, needs_all_runs};
use paramcheck_interface::{Decided, Failure, Options, PropertyId, Reason};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt};
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_search::encoded::{Violated, search_limits};
use paramcheck_rewriting_search::ground::{Ground, Task};
use paramcheck_rewriting_search::initial::initial_state;
use paramcheck_rewriting_search::interpreted::InterpretedSpace;
use paramcheck_rewriting_search::random::family::representation;
use paramcheck_rewriting_search::random::shrink::with_fewer_steps;
use paramcheck_rewriting_search::safety::not_built;
use paramcheck_rewriting_search::starts::Starts;
use paramcheck_rewriting_search::subject::obligations;
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_unfolding::net::Net;

use self::drawn::DrawnRuns;
use super::counterexample;
use crate::model::RewritingModel;
use crate::model::instance::Selected;
use crate::verdict::conclusion::{Coverage, Provisional, Support};
use crate::verdict::engine::{Engine, Event, Events, Purpose};

/// Bounded search or simulation of the selected instances of a model.
pub(crate) struct Bounded<'a> {
    pub(crate) model: &'a RewritingModel,
    pub(crate) selected: &'a Selected,
    pub(crate) options: Options<'a>,
}

/// A property with its finding in the latest instance.
struct Progress<'a> {
    id: PropertyId,
    goal: &'a Goal,
    finding: Option<Finding<Violated>>,
}

impl Progress<'_> {
    fn is_open(&self) -> bool {
        self.finding.as_ref().is_none_or(|finding| finding.reason() == Some(Reason::Bounded))
    }
}

impl Engine for Bounded<'_> {
    fn decide(
        &self,
        properties: &[PropertyId],
        _: Purpose,
        budget: &Budget,
        send: Events<'_>,
    ) -> Result<(), Failure> {
        let Bounded { model, selected, .. } = *self;
        let mut progress = Vec::new();
        for &id in properties {
            let goal = model.get(id)?.1;
            let needs_cycles = match goal {
                Goal::Safety(_) => false,
                Goal::Temporal(temporal) if temporal.is_possibility() => self.options.simulate.is_none(),
                Goal::Temporal(temporal) => temporal.goal().is_some(),
            };
            progress.push(Progress {
                id,
                goal,
                finding: needs_cycles.then(|| Finding::unknown(needs_all_runs())),
            });
        }

        let mut instances = selected.all(
            &model.core.system,
            model.subject().signature(progress.iter().map(|property| property.goal)),
        );
        while progress.iter().any(Progress::is_open)
            && let Some(net) = instances.next(budget).transpose()
        {
            let open = progress.iter_mut().filter(|property| property.is_open()).collect_vec();
            let findings = match net.map_err(Declined::from).and_then(|net| self.examine(&net, &open, budget))
            {
                Ok(findings) => findings,
                Err(declined) => vec![declined.finding()?; open.len()],
            };
            let is_simulated = self.options.simulate.is_some() && !findings.is_empty();
            for (property, finding) in open.into_iter().zip(findings) {
                property.finding = Some(finding);
            }

            // The random runs have drawn their own instances.
            if is_simulated {
                break;
            }
        }

        let support = Support::new(model, &Starts::default(), Coverage::Some);
        let mut results = Vec::new();
        for Progress { id, finding, .. } in progress {
            let finding =
                finding.ok_or_else(|| model.no_initial_state(&selected.components(&model.core.system)))?;
            let result =
                self.result(id, finding, budget).map(|result| Provisional::new(result, support.clone()));
            results.push(Event::Result(id, result));
        }

        // A conclusion may take the remaining time, so all counterexamples are replayed first.
        results.into_iter().for_each(send);
        Ok(())
    }
}

impl Bounded<'_> {
    /// Returns a finding for each open property, or none if the instance has no initial state.
    fn examine(
        &self,
        net: &Net,
        open: &[&mut Progress<'_>],
        budget: &Budget,
    ) -> Result<Vec<Finding<Violated>>, Declined> {
        let subject = self.model.subject();
        let instance = &subject.represented(net, None, budget).map_err(not_built)?;
        if matches!(initial_state(instance, budget), Ok(None)) {
            return Ok(Vec::new());
        }

        // This also rejects a property that names a component that the instance lacks.
        let goals = open.iter().map(|property| property.goal).collect_vec();
        let all_tasks =
            goals.iter().map(|goal| tasks(self.model, instance, goal)).flatten_ok().try_collect()?;

        if !instance.is_interned() && self.options.simulate.is_none() {
            match Ground::new(instance, all_tasks, budget) {
                Ok(ground) => {
                    assert_eq!(ground.tasks.len(), open.len(), "only liveness has several obligations");
                    let space = commands::space(Box::new(&ground), &self.options, budget)?;
                    return self.search(&*space, net, open, budget);
                }
                Err(NotBuilt::TooManyCases(_)) if subject.can_intern() => {}
                Err(reason) => return Err(not_built(reason).into()),
            }
        }

        let instance = &subject.represented(net, Some(representation(subject)), budget).map_err(not_built)?;
        let space = &InterpretedSpace::new(subject, instance, &goals, budget)?;
        if self.options.simulate.is_none() {
            return self.search(space, net, open, budget);
        }

        let ids = (0..goals.len()).map(PropertyId::new).collect_vec();
        let fault = goals.iter().position(|goal| matches!(goal, Goal::Safety(Violation::Fault)));
        let start =
            |ordinary: &[PropertyId], steps| DrawnRuns::start(self, space, &goals, ordinary, steps, budget);
        simulate_with(start, &ids, fault.map(PropertyId::new), &self.options, budget)
    }

    /// Searches the instance of `net`. The `space` knows each open property by its position.
    fn search(
        &self,
        space: &dyn Space<Violated>,
        net: &Net,
        open: &[&mut Progress<'_>],
        budget: &Budget,
    ) -> Result<Vec<Finding<Violated>>, Declined> {
        let options = &self.options;
        let ids = (0..open.len()).map(PropertyId::new).collect_vec();
        let limits = Limits { depth: options.max_steps, ..search_limits(options, net, budget) };
        let mut findings = Vec::new();
        for (id, property) in ids.into_iter().zip(open) {
            findings.push(match space.search(id, &limits.part((property.id, options.max_steps))) {
                Ok(searched) => bounded(searched.finding, options.max_steps),
                Err(declined) => declined.finding()?,
            });
        }
        Ok(findings)
    }

    fn result(&self, id: PropertyId, finding: Finding<Violated>, budget: &Budget) -> Decided {
        let (property, goal) = self.model.get(id)?;
        let mut result = match finding.status? {
            Status::Violated(mut found) => {
                if !found.finder.is_exhaustive() {
                    found = with_fewer_steps(self.model.subject(), goal, found, budget);
                }
                counterexample::result(self.model, property, goal, found, budget)?.result
            }
            Status::Unknown(why) => self.model.result(property, goal, why.into()),
            Status::Proved(_) => unreachable!("bounded runs prove nothing"),
        };
        result.scope.max_steps = self.options.max_steps;
        result.details.extend(finding.details);
        Ok(result)
    }
}

/// Returns the tasks that all hold in an instance if and only if `goal` does.
pub(crate) fn tasks(
    model: &RewritingModel,
    instance: &Instance<'_>,
    goal: &Goal,
) -> Result<Vec<Task>, Declined> {
    let temporal = match goal {
        Goal::Safety(violation) => return Ok(vec![Task::Safety(violation.clone())]),
        Goal::Temporal(temporal) => temporal,
    };
    let required =
        obligations(instance, temporal).map_err(|invalid| model.failure(invalid))?.map_err(not_built)?;
    Ok(required
        .into_iter()
        .map(|obligation| Task::Temporal(Box::new(obligation), model.subject().assumption()))
        .collect())
}
