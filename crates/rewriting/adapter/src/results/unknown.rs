//! The result for an undecided property: how far the search came, and what has stopped each prover.

mod clocks;
pub(crate) mod interim;
mod other_numbers;

use std::ops::RangeInclusive;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Advice, CheckResult, Detail, Property, PropertyId, Reason, Status, Unknown};
use paramcheck_rewriting_automata::direct::live::RecurrentSet;
use paramcheck_rewriting_clauses::induction::Diagnosis;
use paramcheck_rewriting_protocol::model::Pinned;
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_rules::bounds::Population;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::random::swarm::Coverage;
use paramcheck_rewriting_search::sizes::{Counts, balanced_counts, counts_of, is_within, leaves_room};
use paramcheck_rewriting_search::starts::Starts;
use paramcheck_rewriting_search::sweep::Observations;
use paramcheck_rewriting_strategy::task::{Obstacle, SmtGap, Task};
use paramcheck_rewriting_strategy::views::Problem;
use paramcheck_rewriting_strategy::views::counters::needs_reduction;
use paramcheck_rewriting_strategy::{PotentialCounterexample, Unresolved};
use paramcheck_rewriting_successors::nets::system::Reach;
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_unfolding::enumerate::nearest_sizes;
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_text::counts::{grouped, plural};
use serde_json::json;

use super::induction::liveness::add_gap;
use super::local_deadlock::idle_advice;
use super::proofs::kind_names;
use super::{clauses, counters, fairness, induction, smt, warnings};
use crate::evidence::Evidence;
use crate::model::{RewritingModel, sizes, words};
use crate::pictures::Scene;

/// The maximum number of steps that are listed for a potential counterexample.
const MAX_RECURRING: usize = 12;

/// The maximum distance between the explored sizes and a suggested larger size.
const MAX_GAP: usize = 64;

/// The reason why nothing is proved without an initial state.
pub(crate) fn no_start() -> Unknown {
    Unknown::new(Reason::Inconclusive, "not proved, because no initial state was found")
}

/// Returns the result for a property that has no counterexample in the instances of the `covered` sizes.
pub(crate) fn after_search(
    model: &RewritingModel,
    property: &Property,
    goal: &Goal,
    mut why: Unknown,
    covered: RangeInclusive<usize>,
    starts: &Starts,
) -> CheckResult {
    let system = &model.core.system;
    let size = *covered.end();
    if covered.is_empty() {
        return model.result(property, goal, why.into());
    }

    if starts.smallest_nonvacuous.is_none_or(|smallest| smallest > size) {
        // Small bounds exclude a computed initial value, which is no fault of the model.
        let may_need_bounds =
            starts.smallest_nonvacuous.is_some() && !model.protocol.value_sorts.computed_starts.is_empty();

        let mut advice = Vec::new();
        if !starts.vacuous.is_empty() && !may_need_bounds {
            why.text +=
                &format!("; no instance with {} has an initial state", sizes::of_range(system, &covered));
        }
        if !starts.vacuous.is_empty() && starts.smallest_nonvacuous.is_none() {
            advice.push(Advice {
                text:
                    "check that the `init` conditions are consistent, or select a larger instance with --size"
                        .to_owned(),
                command: Vec::new(),
            });
        }
        return CheckResult { advice, ..model.result(property, goal, why.into()) };
    }

    let is_from_smallest = model.selected.is_none() || *covered.start() <= 1;
    let bound = match cited_counts(model, size, starts) {
        Some(counts) if !leaves_room(system, &counts) => return model.result(property, goal, why.into()),
        Some(counts) if is_from_smallest && with_initial_values(model, &counts) != counts => {
            format!("{} (or up to the initial values)", sizes::up_to_counts(system, &counts))
        }
        Some(counts) if is_from_smallest => sizes::up_to_counts(system, &counts),
        None if is_from_smallest => sizes::up_to(system, size),
        _ => sizes::of_range(system, &covered),
    };
    why.text += &format!("; no counterexample with {bound}");

    let size = without_values(model, size);
    let details = vec![Detail::verbose("explored-up-to", format!("size {size}")).with_value(size)];
    CheckResult { details, ..model.result(property, goal, why.into()) }
}

/// Raises the numbers of values in `counts` as the search does, to include the initial values.
fn with_initial_values(model: &RewritingModel, counts: &[usize]) -> Counts {
    let system = &model.core.system;
    let components = counts.iter().dropping_back(system.bounded.len()).sum();
    let mut raised = counts.to_vec();
    for (bounded, start) in system.bounded.iter().zip_eq(system.start_bounds(Population::Size(components))) {
        let count = &mut raised[bounded.ty.index()];
        *count = bounded.kind.count(start).max(*count);
    }
    raised
}

/// Converts a size of the search, which also counts the values of infinite types, to a size as in `--size`.
fn without_values(model: &RewritingModel, size: usize) -> usize {
    let infinite_types = model.core.system.bounded.len();
    if infinite_types == 0 {
        return size;
    }

    let counts = balanced_counts(&model.protocol, size).unwrap_or_default();
    counts.iter().dropping_back(infinite_types).sum()
}

/// Returns the sizes per type by which a result describes the instances with up to `size` components.
fn cited_counts(model: &RewritingModel, size: usize, starts: &Starts) -> Option<Counts> {
    // Every instance within some sizes per type is also within their total. But all those may lack an initial state.
    let balanced = || if starts.vacuous.is_empty() { balanced_counts(&model.protocol, size) } else { None };
    sizes::per_type(&model.core.system, size).or_else(balanced)
}

/// Returns the remark on the actions that have fired neither up to the `explored` size, nor in the `largest` instance.
fn idle_actions(
    model: &RewritingModel,
    seen: &Observations,
    explored: usize,
    largest: Option<&RewritingTree>,
) -> Option<String> {
    let in_order =
        cited_counts(model, explored, &seen.starts).map(|counts| with_initial_values(model, &counts));
    let largest = largest.map(|tree| counts_of(&model.core.system, tree));
    warnings::idle_within_bounds(model, seen, |counts| {
        let is_within_total = in_order.is_none() && counts.iter().sum::<usize>() <= explored;
        is_within_total || in_order.iter().chain(&largest).any(|limits| is_within(counts, limits))
    })
}

/// Returns the result for a task that no method has decided, and completes its `evidence`. The `selected` properties get
/// results of their own.
pub(crate) fn result(
    model: &RewritingModel,
    problem: &Problem<'_>,
    task: &Task<'_>,
    selected: &[PropertyId],
    evidence: &mut Evidence,
    budget: &Budget,
) -> CheckResult {
    let system = &model.core.system;
    let covered = *problem.sizes().start()..=task.explored.up_to_size;
    let mut why = task.why(budget);

    // No lemma would help. The driver then reports `fault` with its trace, unless the run has been stopped.
    if let Some(faulty) = problem.seen.borrow().faulty.as_ref()
        && !model.is_fault(task.property)
    {
        let text = format!("a runtime error is reachable with {}", sizes::of_tree(system, faulty));
        if budget.check().is_ok() && why.reason != Reason::Unsupported {
            let why = Unknown::new(Reason::RuntimeError, format!("not proved, because {text}"));
            return model.result(task.property, task.goal, why.into());
        }
        why.text += &format!("; {text}");
    }

    if problem.lacks_start()
        && (budget.check().is_ok() || !problem.seen.borrow().starts.vacuous.is_empty())
        && matches!(why.reason, Reason::StateLimit | Reason::WorkLimit)
    {
        why = no_start();
    }

    // Such a result depends on the machine, like one that a limit on time or memory has caused.
    if task.lacks_solver && budget.check().is_ok() {
        why.reason = Reason::EngineFailed;
    }
    let mut result =
        after_search(model, task.property, task.goal, why, covered, &problem.seen.borrow().starts);
    for (id, name) in model.free_parameters() {
        if problem.seen.borrow().starts.pinned.contains(&id) {
            result.remarks.push(format!(
                "`{name}` has too many values, so only a few were searched; `{name}=VALUE` selects another"
            ));
        }
    }
    if problem.lacks_start() {
        return result;
    }

    let explored = std::mem::take(&mut result.details);
    let largest = problem.largest_cleared(task, budget);
    if let Some(largest) = largest
        && let Status::Unknown { unknown } = &mut result.status
    {
        let start = if explored.is_empty() { "; no counterexample" } else { ", nor" };
        unknown.text += &format!("{start} in an instance with {}", sizes::of_tree(system, largest));
    }

    if model.protocol.has_value_sorts() && (largest.is_some() || !explored.is_empty()) {
        result.remarks.extend(idle_actions(model, &problem.seen.borrow(), task.explored.up_to_size, largest));
    }

    result.remarks.extend(clocks::remark(model, task));

    let obstacles = telling_obstacles(model, problem, task);
    if let ([Obstacle::Smt(_)], Some(view)) = (&obstacles[..], problem.translated()) {
        result.remarks.extend(clauses::approximations(model, &view.translation.approximated));
    }
    for obstacle in obstacles {
        add_obstacle(model, problem, task, obstacle, &mut result, evidence, budget);
    }
    if matches!(task.smt_gap(), Some(SmtGap::Open(..))) {
        result.remarks.extend(smt::caps(problem));
    }

    // The steps of other invariants are of interest only if a missing lemma or a hard step is the obstacle.
    let mut failing = problem.failing_steps(task.id, selected);
    if result.details.iter().all(|detail| detail.key != "counterexample-to-induction") {
        failing.retain(|failing| failing.id == task.id || !failing.undecided.is_empty());
    }
    result.details.splice(..0, induction::failing_steps(model, &failing));

    if fairness::matters(task.goal) {
        result.details.extend(fairness::refuted_levels(system, &task.refuted_levels));
        result.details.extend(fairness::declared(model));
    }
    result.details.extend(explored);
    result.details.extend(random_runs(model, &task.random_runs));

    // A check of selected sizes needs all values of the parameters.
    let has_all_values = problem.seen.borrow().starts.pinned.is_empty()
        && !matches!(model.protocol.parameters.pinned, Pinned::Unread(_));
    if has_all_values && (task.gap.is_some() || task.explored.up_to_size > 0) {
        evidence.next_sizes = next_sizes(model, problem, task, &mut result, budget);
    }
    other_numbers::add(model, problem.tuning, task, &mut result, budget);
    result
}

/// Describes the extent of the random runs, if there were any.
fn random_runs(model: &RewritingModel, coverage: &Coverage) -> Option<Detail> {
    let Coverage { runs, counts, steps } = coverage;
    if *runs == 0 {
        return None;
    }

    let system = &*model.core.system.without_bounds();
    let mut text = format!("{}, of up to {}", grouped(*runs), plural(*steps, "step"));
    if counts.iter().any(|count| *count > 0) {
        text += &format!(", with {}", sizes::up_to_counts(system, counts));
    }

    let names = system.types.iter().map(|ty| ty.name.clone());
    let sizes: serde_json::Map<_, _> = names.zip(counts.iter().copied().map_into()).collect();
    Some(Detail::new("random-runs", text).with_value(json!({ "runs": runs, "steps": steps, "sizes": sizes })))
}

/// Whether the built-in provers have not computed some arithmetic.
fn is_approximated(problem: &Problem<'_>) -> bool {
    problem.translated().is_some_and(|view| !view.translation.approximated.is_empty())
}

/// Returns the obstacles of a task that can help the user.
fn telling_obstacles<'t>(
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

fn excludes_small_deadlocks(obstacle: &&Obstacle) -> bool {
    let Obstacle::Clauses(found, position) = obstacle else { return false };
    matches!(found.best_diagnosis(*position), Some(Diagnosis::NoSmallDeadlock))
}

/// Returns the advice to check the next instances. If the types are independent, it also adds their sizes to `result`.
fn next_sizes(
    model: &RewritingModel,
    problem: &Problem<'_>,
    task: &Task<'_>,
    result: &mut CheckResult,
    budget: &Budget,
) -> Option<Advice> {
    let system = &model.core.system;
    let smallest = problem.seen.borrow().starts.smallest_nonvacuous.unwrap_or(*problem.sizes().start());
    let explored = task.explored.up_to_size.max(smallest.saturating_sub(1));
    let size = nearest_sizes(system, explored, MAX_GAP, budget).ok()?.1?;

    let (components, options) = if system.bounded.is_empty() && sizes::per_type(system, size + 1).is_some() {
        // The clause engine has said what to do, and one more component hardly ever helps then.
        if !is_approximated(problem)
            && task.obstacles.iter().any(|obstacle| matches!(obstacle, Obstacle::Clauses(..)))
        {
            return None;
        }
        (sizes::up_to(system, size), vec!["--size".to_owned(), format!("1..{size}")])
    } else {
        let tree = problem.next_instance(task)?;
        let names = system.types.iter().dropping_back(system.bounded.len()).map(|ty| ty.name.clone());
        let value: serde_json::Map<_, _> =
            names.zip(counts_of(system, &tree).into_iter().map_into()).collect();
        result.details.push(Detail::verbose("next-sizes", sizes::of_tree(system, &tree)).with_value(value));
        if !system.bounded.is_empty() {
            let bounds = system.bounds(&tree);
            let names = system.bounded.iter().map(|bounded| system.types[bounded.ty].name.clone());
            let value: serde_json::Map<_, _> = names.zip(bounds.iter().copied().map_into()).collect();
            result
                .details
                .push(Detail::verbose("next-bounds", system.bounds_text(&bounds)).with_value(value));
        }
        (sizes::of_tree(system, &tree), sizes::options(system, &tree))
    };

    let command =
        [vec!["check".to_owned()], options, vec!["--property".to_owned(), model.request(task.property)]]
            .concat();
    Some(Advice { text: format!("check all instances with {components}"), command })
}

fn add_obstacle(
    model: &RewritingModel,
    problem: &Problem<'_>,
    task: &Task<'_>,
    obstacle: &Obstacle,
    result: &mut CheckResult,
    evidence: &mut Evidence,
    budget: &Budget,
) {
    // If clauses or rankings are tried too, their obstacle is the one that helps.
    let on_expansion =
        |text: String| Detail { is_verbose: problem.tuning.uses_clauses(), ..Detail::new("expansion", text) };

    match obstacle {
        Obstacle::Counters(gap) => {
            if let Some((reduced, obstacles)) = counters::add_gap(problem, gap, result, budget) {
                for obstacle in obstacles {
                    add_obstacle(model, reduced, task, obstacle, result, evidence, budget);
                }
            }
        }

        Obstacle::Smt(gap) => {
            smt::add_gap(model, gap, result, budget);
            result.advice.extend(smt::upgrade(problem, gap));
        }
        Obstacle::NoTheory(reason) => result.remarks.push(clauses::no_theory(model, reason)),
        Obstacle::Clauses(outcomes, position) => {
            let Some(view) = problem.translated() else { unreachable!("the clause engine has run") };
            clauses::add_obstacle(model, view, outcomes, *position, result, budget);
        }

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
                result.details.extend(unexcluded_state(model, problem, unresolved));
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
                if fairness::matters(task.goal) { "starves" } else { "cannot reach the goal" },
                task.is_cleared(&Expansion::project(&model.protocol, &found.tree)),
            ));
            if let Goal::Temporal(Temporal::Liveness(live)) = task.goal {
                evidence.recurrent_set = Some((live.clone(), (**found).clone()));
            }
        }
        Obstacle::RecurrentSet(None, None) if task.is_cut_short || budget.check().is_err() => {}
        Obstacle::RecurrentSet(None, None) => {
            result.remarks.push("there are too many kinds of infinite runs".to_owned())
        }

        Obstacle::OpenCase(text) => {
            result.details.push(Detail::new("open case", format!("it was not proved that {text}")))
        }
        Obstacle::OpenLemma(name) => result
            .details
            .push(Detail::new("lemma", format!("`{name}` was not proved, so it could not be used"))),
        Obstacle::NoMonitor(reason) => {
            result.details.push(Detail::new("ranking", format!("none can be stated, because {reason}")))
        }
        Obstacle::Ranking(monitor, gap) => {
            if let Some(example) = add_gap(model, monitor, gap, result, budget)
                && let Goal::Temporal(Temporal::LocalDeadlock(local)) = task.goal
                && let Some(advice) = idle_advice(model, local, monitor, &example, budget)
            {
                result.advice = vec![advice];
            }
        }
    }
}

/// Describes the potential counterexample to a safety property, and the invariants that fail to exclude it.
fn unexcluded_state(model: &RewritingModel, problem: &Problem<'_>, unresolved: &Unresolved) -> Vec<Detail> {
    let system = model.shown_system();
    let mut details =
        Vec::from_iter(unresolved.subformula.iter().map(|text| Detail::new("subformula", text)));

    if let Some(PotentialCounterexample { net, marking, reach, .. }) = &unresolved.potential_counterexample {
        let scene = Scene::new(system, net, marking);
        let lines = [words::marking(system, net, marking)];
        let spurious = (*reach == Reach::Unreached).then_some("this state is unreachable");
        details.push(potential_counterexample(model, scene, spurious, &lines));
    }

    let tried = kind_names(&unresolved.tried, problem.translated().is_some());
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
