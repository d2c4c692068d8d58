//! The engine `explicit`: one exhaustive pass over the selected instances decides all properties.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, Detail, Failure, Options, PropertyId};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::encoded::reduction;
use paramcheck_rewriting_search::random::shrink::with_fewer_steps;
use paramcheck_rewriting_search::starts::Starts;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_search::sweep::{Observations, Query, Sweep, Totals};
use paramcheck_rewriting_strategy::task::Exhaustive;
use paramcheck_rewriting_successors::nets::system::search::Reduction;
use paramcheck_rewriting_successors::system::symmetry::preserved_relations;
use paramcheck_text::diagnostic::Diagnostic;

use super::counterexample;
use crate::analysis::idle;
use crate::model::RewritingModel;
use crate::model::initial::vacuous_instance;
use crate::model::instance::Selected;
use crate::report::{proofs, unknown, warnings};
use crate::verdict::conclusion::{Coverage, Provisional, Support};
use crate::verdict::engine::{Engine, Event, Events, Purpose};

/// Explicit search of the selected instances of a model.
pub(crate) struct FixedSizes<'a> {
    pub(crate) model: &'a RewritingModel,
    pub(crate) selected: &'a Selected,
    pub(crate) options: Options<'a>,
}

impl Engine for FixedSizes<'_> {
    fn decide(
        &self,
        properties: &[PropertyId],
        _: Purpose,
        budget: &Budget,
        send: Events<'_>,
    ) -> Result<(), Failure> {
        let subject = self.model.subject();
        let mut conditions = properties.iter().flat_map(|id| subject.goals[id.index()].conditions());
        let reads_history =
            conditions.any(|condition| condition.mentions(|id| subject.protocol.is_history(id)));
        let results = if subject.protocol.histories.is_empty() || reads_history {
            self.search(subject, properties, budget)?
        } else {
            // The history variables only multiply the states.
            self.search(
                Subject { protocol: &subject.protocol.without_history(), ..subject },
                properties,
                budget,
            )?
        };

        for (&id, result) in properties.iter().zip_eq(results) {
            send(Event::Result(id, result));
        }
        Ok(())
    }
}

impl FixedSizes<'_> {
    /// Searches the instances of `subject`, which is the model with or without its history variables.
    fn search(
        &self,
        subject: Subject<'_>,
        properties: &[PropertyId],
        budget: &Budget,
    ) -> Result<Vec<Result<Provisional, Bug>>, Failure> {
        let FixedSizes { model, selected, options } = *self;
        let mut queries = properties.iter().map(|id| Query::with_all_levels(subject, *id)).collect_vec();
        let instances =
            selected.all(&model.core.system, subject.signature(queries.iter().map(|query| query.goal)));

        let mut seen = Observations::default();
        let totals = Sweep { subject, options, is_selected: true }.pass(
            instances,
            None,
            &mut queries,
            &mut seen,
            budget,
        );
        let totals = totals.map_err(|invalid| model.failure(invalid))?;
        if !totals.has_initial_state && queries.iter().any(Query::is_open) {
            return Err(model.no_initial_state(&selected.components(&model.core.system)));
        }

        // Only a search of all states shows that an action never fires.
        let is_complete = queries.iter().any(|query| query.is_open() && !query.tally.is_incomplete);
        let is_local = options.cluster.is_none();
        let never_fired = if is_complete && is_local {
            warnings::idle_actions(model, &idle::actions(model, &seen.enabled, budget))
        } else {
            Vec::new()
        };

        // A trace must have the values of all variables, or it could not be replayed.
        let lacks_history = subject.protocol.histories.len() < model.protocol.histories.len();
        let mut results = Vec::new();
        for (query, id) in queries.into_iter().zip_eq(properties) {
            if lacks_history && query.result.is_some() {
                results.extend(self.search(model.subject(), &[*id], budget)?);
            } else {
                results.push(self.finish(query, &totals, &seen.starts, &never_fired, budget));
            }
        }
        Ok(results)
    }

    /// Returns the result of a query after the pass.
    fn finish(
        &self,
        mut query: Query<'_>,
        totals: &Totals,
        starts: &Starts,
        warnings: &[Diagnostic],
        budget: &Budget,
    ) -> Result<Provisional, Bug> {
        let model = self.model;
        let Query { property, goal, .. } = query;
        let coverage = if query.is_open() { Coverage::All } else { Coverage::Some };
        let mut support = Support::new(model, starts, coverage);

        let mut result = match (query.result.take(), &query.gap) {
            (Some(violated), _) => {
                let mut found = violated?;
                if self.options.is_by_novelty {
                    found = with_fewer_steps(model.subject(), goal, found, budget);
                }
                counterexample::result(model, property, goal, found, budget)?.result
            }
            (None, None) => {
                let proof = Exhaustive::new(&query, totals);
                support.excludes_faults = proof.excludes_faults;
                support.has_all_runs = matches!(goal, Goal::Temporal(_)) && !query.may_lack_runs;
                proofs::exhaustive(model, property, goal, &proof)
            }
            (None, Some(_)) if model.subject().is_typed(goal) && support.start.is_some() => {
                model.result(property, goal, proofs::by_types().into())
            }
            (None, Some(gap)) if model.protocol.has_value_sorts() => {
                model.result(property, goal, gap.why.clone().into())
            }
            (None, Some(gap)) => {
                let first = *self.selected.sizes().start();
                unknown::after_search(model, property, goal, gap.why.clone(), first..=gap.size - 1, starts)
            }
        };

        if result.verdict() == paramcheck_interface::Verdict::Proved || !totals.has_initial_state {
            result.warnings.extend(vacuous_instance(model, starts));
        }
        result.searched_depth = query.gap.is_some().then_some(query.tally.depth);
        result.warnings.extend_from_slice(warnings);
        result.remarks.extend(self.unused_symmetry(goal));
        if self.options.cluster.is_some() && matches!(goal, Goal::Temporal(_)) {
            result.details.push(Detail::not_distributed());
        }
        Ok(Provisional::new(result, support))
    }

    /// Returns a remark if the user has asked for symmetry reduction, and it does not apply to a safety property.
    fn unused_symmetry(&self, goal: &Goal) -> Option<String> {
        let is_wanted = matches!(goal, Goal::Safety(_)) && reduction(&self.options) == Reduction::Symmetry;
        let is_unused =
            is_wanted && preserved_relations(&self.model.protocol, &goal.conditions()).has_order();
        let remark = "symmetry was not used: the model or the property depends on the order of components";
        is_unused.then(|| remark.to_owned())
    }
}
