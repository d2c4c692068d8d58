//! Turns a task of the strategy into a provisional result: it runs the analyses that fit its outcome, and has the
//! report word them.
//!
//! For a liveness proof under strong fairness, a brief search tells whether weak fairness would have been enough. For
//! an open task, the analysis examines what has stopped each prover.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{CheckResult, Decided, PropertyId};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::encoded::Violated;
use paramcheck_rewriting_strategy::facts::Facts;
use paramcheck_rewriting_strategy::task::{Decision, Exhaustive, Proof, Task};
use paramcheck_rewriting_strategy::views::Problem;
use paramcheck_rewriting_strategy::{EngineChoice, remarks};
use paramcheck_text::diagnostic::Diagnostic;

use crate::analysis::{fairness, idle, undecided};
use crate::engines::counterexample::{self, Refuted};
use crate::evidence::Evidence;
use crate::model::initial::vacuous_instance;
use crate::model::{RewritingModel, words};
use crate::report::fairness::{more_fairness, violated_levels};
use crate::report::{attempts, proofs, unknown, warnings};
use crate::verdict::conclusion::{Coverage, Provisional, Support};

/// The context of the results of one call to the strategy.
#[derive(Clone, Copy)]
pub(super) struct Describer<'a, 's> {
    pub(super) model: &'a RewritingModel,
    pub(super) problem: &'a Problem<'s>,
    /// The properties that get results of their own.
    pub(super) selected: &'a [PropertyId],
    pub(super) budget: &'a Budget,
}

impl Describer<'_, '_> {
    /// Converts a task to a result for the user.
    pub(super) fn result(&self, known: &Facts<'_>, task: &Task<'_>) -> Decided {
        let Describer { model, problem, selected, budget } = *self;
        let is_on_nets = model.net_error(task.id).is_some();
        if is_on_nets {
            model.results.add(task, problem.tuning)?;
        }
        let is_by_mona = problem.tuning.engine != EngineChoice::Direct;
        let mut evidence =
            Evidence { unresolved: task.unresolved().cloned(), is_by_mona, ..Evidence::default() };

        let mut result = match task.decision.clone().transpose()? {
            Some(Decision::Proved(proof)) => self.proved(known, task, *proof, &mut evidence),
            Some(Decision::Violated(violated)) => self.violated(known, task, *violated)?,
            None => {
                let undecided = undecided::examine(model, problem, known, task, selected, budget);
                unknown::result(model, task, known.seen(), &undecided, &mut evidence)
            }
        };

        if is_by_mona && matches!(task.goal, Goal::Temporal(temporal) if temporal.goal().is_some()) {
            result.remarks.push("MONA does not check liveness; the direct engine was used".to_owned());
        }
        result.details.extend(words::smallest(&model.protocol));
        if is_on_nets {
            let formulas = task.queries.iter().map(|query| proofs::formula(&task.property.name, query));
            result.details.extend(formulas);
        }
        result.details.extend(attempts::detail(task));
        Ok(CheckResult { evidence: Some(Arc::new(evidence)), ..result })
    }

    fn proved(
        &self,
        known: &Facts<'_>,
        task: &Task<'_>,
        proof: Proof,
        evidence: &mut Evidence,
    ) -> CheckResult {
        let Describer { model, problem, budget, .. } = *self;
        let weaker = fairness::weaker_levels(problem, known, task, &proof, budget);
        let mut result = proofs::result(model, task, proof, &weaker, evidence);
        if let Some(vacuous) = problem.vacuity(task, budget) {
            result.remarks.extend(warnings::vacuity(model, &vacuous, &idle::states(model, &vacuous, budget)));
        }
        result
    }

    fn violated(&self, known: &Facts<'_>, task: &Task<'_>, violated: Violated) -> Decided {
        let Describer { model, problem, budget, .. } = *self;
        let tree = violated.net.tree().clone();
        let idle = idle::components(model, task, &tree, &budget.for_evidence());

        let Refuted { mut result, blames_declaration } =
            counterexample::result(model, task.property, task.goal, violated, budget)?;
        result.remarks.splice(..0, idle.as_ref().map(warnings::idle_components));
        if fairness::matters(task.goal) {
            let more = remarks::more_fairness(problem, known, task, &tree, budget);
            result.remarks.extend(more.and_then(|more| more_fairness(model, &more, blames_declaration)));
            result.details.extend(violated_levels(model, task, tree));
        }
        Ok(result)
    }

    /// Adds to the `result` of a task what the searches have established so far.
    pub(super) fn provisional(&self, known: &Facts<'_>, task: &Task<'_>, result: CheckResult) -> Provisional {
        let coverage = if exhaustive(task).is_some() { Coverage::All } else { Coverage::Some };
        let mut support = Support::new(self.model, &known.seen().starts, coverage);
        if known.seen().starts.vacuous.is_empty() {
            support.stop = self.budget.check().err();
        }
        if let Some(Ok(Decision::Proved(proof))) = &task.decision {
            support.excludes_faults = exhaustive(task).is_some_and(|proof| proof.excludes_faults);
            support.has_all_runs = has_all_runs(proof);
            support.has_method_with_by = matches!(proof.innermost(), Proof::Types);
        }
        Provisional::new(result, support)
    }

    /// Returns the warnings about the model after the last turn.
    pub(super) fn warnings(&self, known: &Facts<'_>) -> Vec<Diagnostic> {
        let Describer { model, problem, budget, .. } = *self;
        let seen = known.seen();
        let tasks = || self.selected.iter().map(|id| known.task(*id));
        let mut warnings = Vec::new();
        if known.lacks_start() || tasks().any(Task::is_proved) {
            warnings.extend(vacuous_instance(model, &seen.starts));
        }

        let may_hold = |task: &Task<'_>| {
            !matches!(task.decision, Some(Ok(Decision::Violated(_)))) && !problem.subject.is_typed(task.goal)
        };
        if tasks().any(may_hold) && !known.lacks_start() {
            warnings.extend(warnings::idle_actions(model, &idle::actions(model, &seen.enabled, budget)));
        }
        warnings
    }
}

/// Whether a liveness proof also covers the runs that exceed every bound. Without cases, all states are final.
fn has_all_runs(proof: &Proof) -> bool {
    match proof.innermost() {
        Proof::Cases(cases) => cases.is_empty(),
        other => matches!(other, Proof::Ranking { .. }),
    }
}

pub(super) fn exhaustive<'a>(task: &'a Task<'_>) -> Option<&'a Exhaustive> {
    let Some(Ok(Decision::Proved(proof))) = &task.decision else { return None };
    if let Proof::Exhaustive(exhaustive) = &**proof { Some(exhaustive) } else { None }
}
