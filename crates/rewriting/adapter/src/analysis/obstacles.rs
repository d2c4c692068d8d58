//! Chooses the obstacles of an open task that can help the user, and examines them.
//!
//! The sets of states, the clause engine and Z3 may all have failed on `mutex`. If the clause engine has a
//! counterexample to induction, [`telling`] drops the impasse of Z3, which says less. [`examine`] then lays out that
//! counterexample.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_clauses::induction::{Counterexample, Diagnosis};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_smt::{self as smt};
use paramcheck_rewriting_strategy::facts::Facts;
use paramcheck_rewriting_strategy::task::ClauseGap;
use paramcheck_rewriting_strategy::task::{Decision, Obstacle, SmtGap, Task};
use paramcheck_rewriting_strategy::views::counters::needs_reduction;
use paramcheck_rewriting_strategy::views::{Problem, TheoryView, smt_properties};

use super::counters::{self, Causes, ExaminedCounters};
use super::induction::liveness::{self, ExaminedGap};
use super::induction::{self, ExaminedState};
use super::local_deadlock::idle_type;
use crate::model::RewritingModel;

/// An obstacle, with the facts that its description needs.
pub(crate) enum Examined<'a, 's> {
    Counters {
        counters: ExaminedCounters<'a>,
        /// The obstacles on the reduced model, if they matter.
        causes: Vec<Examined<'a, 's>>,
    },
    Smt(ExaminedSmt<'a>),
    /// The names of the liveness lemmas that still have no proof.
    OpenLemmas(Vec<String>),
    Clauses {
        theory: &'a TheoryView<'s>,
        gap: &'a ClauseGap,
        /// The counterexample to induction, unless there is none or it could not be examined.
        state: Option<ExaminedState>,
    },
    Ranking {
        gap: ExaminedGap<'a>,
        /// The type of the component that waits, if it may only be idle.
        idle_type: Option<TypeId>,
    },
    /// An obstacle that needs no search.
    Other(&'a Obstacle, Circumstances),
}

/// The reason why Z3 has found no proof.
pub(crate) struct ExaminedSmt<'a> {
    pub(crate) gap: &'a SmtGap,
    /// Its counterexample to induction, if that is about a declared property.
    pub(crate) counterexample: Option<Counterexample>,
    /// That counterexample, unless it could not be examined.
    pub(crate) state: Option<ExaminedState>,
    /// The version of Z3, if a current one proves more.
    pub(crate) outdated_solver: Option<String>,
}

/// The facts about the search that has met an obstacle.
#[derive(Clone, Copy)]
pub(crate) struct Circumstances {
    /// Whether the user's options allow clauses.
    pub(crate) allows_clauses: bool,
    /// Whether a method has translated the model to a theory.
    pub(crate) has_theory: bool,
    /// Whether a limit has ended the search, or cut a prover short.
    pub(crate) is_stopped: bool,
}

impl Examined<'_, '_> {
    /// Whether the description includes a counterexample to induction.
    pub(super) fn has_counterexample_to_induction(&self) -> bool {
        match self {
            Examined::Counters { causes, .. } => causes.iter().any(Examined::has_counterexample_to_induction),
            Examined::Smt(ExaminedSmt { state, .. }) | Examined::Clauses { state, .. } => state.is_some(),
            Examined::Ranking { gap, .. } => {
                gap.states.iter().any(|it| it.state.is_counterexample_to_induction())
            }
            Examined::OpenLemmas(_) | Examined::Other(..) => false,
        }
    }
}

/// Examines an `obstacle` that a method has met on `problem`.
pub(super) fn examine<'a, 's>(
    model: &RewritingModel,
    problem: &'a Problem<'s>,
    known: &Facts<'_>,
    task: &Task<'_>,
    obstacle: &'a Obstacle,
    budget: &Budget,
) -> Examined<'a, 's> {
    match obstacle {
        Obstacle::Counters(gap) => {
            let (counters, found) = counters::examine(problem, gap, budget);
            let mut causes = Vec::new();
            if let Some(Causes { problem, obstacles }) = found {
                causes.extend(
                    obstacles.iter().map(|obstacle| examine(model, problem, known, task, obstacle, budget)),
                );
            }
            Examined::Counters { counters, causes }
        }

        Obstacle::Smt(gap) => Examined::Smt(of_z3(model, gap, known.outdated_solver(), budget)),

        // A lemma may have been proved since the last turn of the property.
        Obstacle::OpenLemma(lemmas) => {
            let open =
                lemmas.iter().filter(|id| !known.tasks().any(|task| task.id == **id && task.is_proved()));
            Examined::OpenLemmas(open.map(|id| problem.subject.properties[id.index()].name.clone()).collect())
        }

        Obstacle::Clauses(gap) => {
            let Some(theory) = problem.translated() else { unreachable!("the clause engine has run") };
            let translation = &theory.translation;
            let claims = theory.select(&gap.wanted).claims;
            let mut state = None;
            if let Some(Diagnosis::NotInductive(found)) = gap.diagnosis() {
                let invariants = claims.iter().map(|claim| claim.property.source).collect_vec();
                let goal = invariants[found.property];
                let budget = &budget.for_evidence();
                state =
                    induction::counterexample(model, translation.protocol, &invariants, goal, found, budget);
            }
            Examined::Clauses { theory, gap, state }
        }

        Obstacle::Ranking(monitor, gap) => {
            let gap = liveness::examine(model, monitor, gap, budget);
            let idle_type = match (task.goal, gap.states.first()) {
                (Goal::Temporal(Temporal::LocalDeadlock(local)), Some(first)) => {
                    idle_type(model, local, monitor, &first.example, budget)
                }
                _ => None,
            };
            Examined::Ranking { gap, idle_type }
        }

        _ => {
            let circumstances = Circumstances {
                allows_clauses: problem.tuning.uses_clauses(),
                has_theory: problem.translated().is_some(),
                is_stopped: task.is_cut_short() || budget.check().is_err(),
            };
            Examined::Other(obstacle, circumstances)
        }
    }
}

fn of_z3<'a>(
    model: &RewritingModel,
    gap: &'a SmtGap,
    outdated_solver: Option<String>,
    budget: &Budget,
) -> ExaminedSmt<'a> {
    let mut examined = ExaminedSmt { gap, counterexample: None, state: None, outdated_solver };
    let SmtGap::Open(name, open) = gap else { return examined };

    let properties = smt_properties(model.subject());
    if let Some(smt::Counterexample { tree, state, step }) = open.counterexample.clone()
        && let Some(declared) = properties.iter().find(|property| property.name == name)
        && open.moment != smt::Moment::Start
    {
        let found = Counterexample { property: open.property, tree, state, step, satisfies_inferred: false };
        let invariants = properties.iter().map(|property| property.goal).collect_vec();
        let budget = &budget.for_evidence();
        examined.state =
            induction::counterexample(model, &model.protocol, &invariants, declared.goal, &found, budget);
        examined.counterexample = Some(found);
    }
    examined
}

/// Whether the built-in provers have not computed some arithmetic.
pub(super) fn is_approximated(problem: &Problem<'_>) -> bool {
    problem.translated().is_some_and(|view| !view.translation.approximated.is_empty())
}

/// Returns the obstacles of a task that can help the user.
pub(super) fn telling<'t>(
    model: &RewritingModel,
    problem: &Problem<'_>,
    task: &'t Task<'_>,
) -> Vec<&'t Obstacle> {
    let (of_z3, mut others): (Vec<_>, Vec<_>) =
        task.obstacles.iter().partition(|obstacle| matches!(obstacle, Obstacle::Smt(_)));

    // If the model has been reduced, or must be, the other methods have failed because of its counters.
    let is_by_counters = |obstacle: &&Obstacle| matches!(obstacle, Obstacle::Counters(_));
    if others.iter().any(is_by_counters) && (problem.reduced().is_some() || needs_reduction(&model.protocol))
    {
        others.retain(is_by_counters);
    }

    // One diagnosis suffices. A counterexample is the best, and the impasse of a prover that cannot compute the worst.
    let is_approximated = is_approximated(problem);
    match task.smt_gap() {
        Some(SmtGap::NotInstalled | SmtGap::NoHost)
            if is_approximated && task.counterexample_to_induction().is_some() =>
        {
            [others, of_z3].concat()
        }
        _ if task.counterexample_to_induction().is_some() => others,
        None | Some(SmtGap::NoExport(_)) if !is_approximated => others,
        None | Some(SmtGap::NoExport(_)) => [others, of_z3].concat(),
        Some(_)
            if is_approximated
                || task.is_diagnosed() && !others.iter().any(excludes_small_deadlocks)
                || others.is_empty() =>
        {
            others.retain(|obstacle| matches!(obstacle, Obstacle::NoTheory(_)));
            [others, of_z3].concat()
        }
        Some(SmtGap::Open(..)) => others,
        Some(SmtGap::NotInstalled | SmtGap::NoHost | SmtGap::Failed(_)) => [others, of_z3].concat(),
    }
}

/// Whether an obstacle is a counterexample to induction for an invariant that has since been violated. No lemma can
/// exclude its state.
pub(super) fn is_about_violated(problem: &Problem<'_>, known: &Facts<'_>, obstacle: &Obstacle) -> bool {
    let Obstacle::Clauses(gap) = obstacle else { return false };
    let Some(theory) = problem.translated() else { return false };
    let Some(Diagnosis::NotInductive(found)) = gap.diagnosis() else { return false };
    let name = theory.select(&gap.wanted).claims[found.property].name;
    known
        .tasks()
        .any(|task| task.property.name == name && matches!(task.decision, Some(Ok(Decision::Violated(_)))))
}

fn excludes_small_deadlocks(obstacle: &&Obstacle) -> bool {
    let Obstacle::Clauses(gap) = obstacle else { return false };
    matches!(gap.diagnosis(), Some(Diagnosis::NoSmallDeadlock))
}
