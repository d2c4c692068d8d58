//! Words what has stopped each method for all sizes.
//!
//! If no trap or mutex excludes a state in which two nodes are busy, the result shows that state as a potential
//! counterexample, and says whether it is spurious. The obstacles of the other provers have modules of their own.

use paramcheck_interface::{CheckResult, Detail};
use paramcheck_rewriting_automata::direct::live::RecurrentSet;
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_strategy::task::{Obstacle, Task};
use paramcheck_rewriting_strategy::{PotentialCounterexample, Unresolved};
use paramcheck_rewriting_successors::nets::system::Reach;
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_rewriting_unfolding::unfold::unfold;
use serde_json::json;

use super::induction::liveness;
use super::local_deadlock::idle_advice;
use super::proofs::kind_names;
use super::{clauses, counters, smt};
use crate::analysis::fairness::matters;
use crate::analysis::obstacles::{Circumstances, Examined};
use crate::evidence::Evidence;
use crate::model::{RewritingModel, sizes, words};
use crate::pictures::Scene;

/// The maximum number of steps that are listed for a potential counterexample.
const MAX_RECURRING: usize = 12;

/// Adds an obstacle of `task` to its `result`, and completes its `evidence`.
pub(super) fn add(
    model: &RewritingModel,
    task: &Task<'_>,
    examined: &Examined<'_, '_>,
    result: &mut CheckResult,
    evidence: &mut Evidence,
) {
    match examined {
        Examined::Counters { counters, causes } => {
            counters::add_gap(counters, result);
            for cause in causes {
                add(model, task, cause, result, evidence);
            }
        }
        Examined::Smt(gap) => smt::add_gap(model, gap, result),
        Examined::Clauses { theory, gap, state } => {
            clauses::add_obstacle(model, theory, gap, state.as_ref(), result);
        }
        Examined::Ranking { gap, idle_type } => {
            liveness::add_gap(model, gap, result);
            if let Some(ty) = idle_type {
                result.advice = vec![idle_advice(&model.protocol, *ty)];
            }
        }
        Examined::OpenLemmas(names) if names.is_empty() => {}
        Examined::OpenLemmas(names) => {
            let [verb, pronoun] = if names.len() == 1 { ["was", "it"] } else { ["were", "they"] };
            let text = format!("{} {verb} not proved, so {pronoun} could not be used", smt::quoted(names));
            result.details.push(Detail::new("lemma", text));
        }
        Examined::Other(obstacle, circumstances) => {
            add_other(model, task, obstacle, *circumstances, result, evidence)
        }
    }
}

fn add_other(
    model: &RewritingModel,
    task: &Task<'_>,
    obstacle: &Obstacle,
    circumstances: Circumstances,
    result: &mut CheckResult,
    evidence: &mut Evidence,
) {
    // If clauses or rankings are tried too, their obstacle is the one that helps.
    let on_expansion =
        |text: String| Detail { is_verbose: circumstances.allows_clauses, ..Detail::new("expansion", text) };

    match obstacle {
        Obstacle::Counters(_)
        | Obstacle::Smt(_)
        | Obstacle::Clauses(..)
        | Obstacle::Ranking(..)
        | Obstacle::OpenLemma(_) => {
            unreachable!("the analysis examines these")
        }
        Obstacle::NoTheory(reason) => result.remarks.push(clauses::no_theory(model, reason)),

        Obstacle::NoExpansion(reason) => {
            result.details.push(on_expansion(format!("not tried, because {reason}")))
        }
        Obstacle::Sets(unresolved, Some(expansion)) => {
            result.details.push(on_expansion(match unresolved.is_beyond_invariants() {
                true => "no trap or mutex over the values of the variables implies the property".to_owned(),
                false => format!("the search for traps and mutexes stopped: {}", unresolved.why.text),
            }));
            result.details.push(words::expansion_size(&expansion.system));
        }
        Obstacle::Sets(_, None) => {
            if let Some(unresolved) = task.unresolved() {
                result.details.extend(unexcluded_state(model, unresolved, circumstances));
            }
        }

        Obstacle::RecurrentSet(_, Some(expansion)) => {
            let reason = match expansion.is_partial {
                true => {
                    "the proof rule can use only part of the right side of `~>`; try a condition on one component"
                }
                false => "no invariant found excludes all runs in which the wait never ends",
            };
            result.details.push(Detail::verbose("liveness", reason));
            result.details.extend(words::projection(&model.protocol, expansion));
            result.details.push(words::expansion_size(&expansion.system));
        }
        Obstacle::RecurrentSet(Some(found), None) => {
            result.details.push(recurrent_set(
                model,
                found,
                if matters(task.goal) { "starves" } else { "cannot reach the goal" },
                task.is_cleared(&Expansion::project(&model.protocol, &found.tree)),
            ));
            if let Goal::Temporal(Temporal::Liveness(live)) = task.goal {
                evidence.recurrent_set = Some((live.clone(), (**found).clone()));
            }
        }
        Obstacle::RecurrentSet(None, None) if circumstances.is_stopped => {}
        Obstacle::RecurrentSet(None, None) => {
            result.remarks.push("there are too many kinds of infinite runs".to_owned())
        }

        Obstacle::OpenCase(text) => {
            result.details.push(Detail::new("open case", format!("it was not proved that {text}")))
        }
        Obstacle::NoMonitor(reason) => {
            result.details.push(Detail::new("ranking", format!("none can be stated, because {reason}")))
        }
    }
}

/// Describes the potential counterexample to a safety property, and the invariants that fail to exclude it.
fn unexcluded_state(
    model: &RewritingModel,
    unresolved: &Unresolved,
    circumstances: Circumstances,
) -> Vec<Detail> {
    let system = model.shown_system();
    let mut details =
        Vec::from_iter(unresolved.subformula.iter().map(|text| Detail::new("subformula", text)));

    if let Some(PotentialCounterexample { net, marking, reach, .. }) = &unresolved.potential_counterexample {
        let scene = Scene::new(system, net, marking);
        let lines = [words::marking(system, net, marking)];
        let spurious = (*reach == Reach::Unreached).then_some("this state is unreachable");
        details.push(potential_counterexample(model, scene, spurious, &lines));
    }

    let tried = kind_names(&unresolved.tried, circumstances.has_theory);
    if !tried.is_empty() {
        details.push(Detail::new("tried", tried.join(", ")).with_value(tried));
    }
    details
}

/// The detail for a state that no invariant excludes. `lines` describe the state, and `spurious` is the
/// reason why it is not a real counterexample, if that is known.
fn potential_counterexample(
    model: &RewritingModel,
    scene: Scene<'_>,
    spurious: Option<&str>,
    lines: &[String],
) -> Detail {
    let Scene { system, tree, net, marking, .. } = scene;
    let status =
        spurious.map_or("not explored completely".to_owned(), |reason| format!("spurious: {reason}"));
    let text = format!("with {} ({status})\n{}", sizes::of_tree(system, tree), lines.join("\n"));
    Detail::new("potential-counterexample", text).with_value(json!({
        "instance": print_term(&model.core.system, &Expansion::project(&model.protocol, tree)),
        "size": tree.size(),
        "marking": words::marking_argument(system, net, marking),
        "spurious": spurious.is_some(),
    }))
}

/// Describes a potential counterexample: long-run behavior that no invariant excludes. `fate` is the predicate
/// for the component that waits.
fn recurrent_set(
    model: &RewritingModel,
    recurrent_set: &RecurrentSet,
    fate: &str,
    is_spurious: bool,
) -> Detail {
    let system = model.shown_system();
    let net = unfold(system, &recurrent_set.tree);
    let starving = recurrent_set.waiting.map(|id| &net.components()[id].name);
    let mut lines = Vec::from_iter(starving.map(|name| format!("{name} {fate}")));
    let state = words::marking(system, &net, &recurrent_set.marking);
    lines.push(match recurrent_set.recurring.len() {
        0 => format!("the run ends in {state}"),
        _ => format!("from {state}, these steps repeat forever, in some order:"),
    });
    let steps = &recurrent_set.recurring;
    lines.extend(steps.iter().take(MAX_RECURRING).map(|step| format!("  {step}")));
    if steps.len() > MAX_RECURRING {
        lines.push(format!("  and {} more", steps.len() - MAX_RECURRING));
    }
    let scene = Scene::new(system, &net, &recurrent_set.marking);
    let mut detail = potential_counterexample(
        model,
        scene,
        is_spurious.then_some("the property holds in this instance"),
        &lines,
    );
    detail.value["starving"] = json!(starving);
    detail.value["recurring"] = json!(steps);
    detail
}
