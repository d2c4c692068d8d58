//! The result for an undecided property: how far the search came, and what has stopped each prover.
//!
//! Its first line may read "not proved; no counterexample with up to 5 Node, nor in an instance with 34 Node". The
//! obstacles follow, and then the advice to check the next instances.

mod clocks;

use std::ops::RangeInclusive;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_interface::{Advice, CheckResult, Detail, Property, Reason, Status, Unknown};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_rules::bounds::Population;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::random::swarm::Coverage;
use paramcheck_rewriting_search::sizes::{Counts, balanced_counts, counts_of, is_within, leaves_room};
use paramcheck_rewriting_search::starts::Starts;
use paramcheck_rewriting_search::sweep::Observations;
use paramcheck_rewriting_strategy::task::Task;
use paramcheck_text::counts::{grouped, plural};
use serde_json::json;

use super::{clauses, fairness, obstacles, table, warnings};
use crate::analysis::fairness::matters;
use crate::analysis::other_numbers::OtherNumbers;
use crate::analysis::undecided::{Diagnosis, NextInstances, Undecided};
use crate::evidence::Evidence;
use crate::model::{RewritingModel, sizes, words};
use crate::verdict::conclusion::no_start;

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

/// Returns the result for a task that no method has decided, and completes its `evidence`. `seen` has the observations
/// of the searches.
pub(crate) fn result(
    model: &RewritingModel,
    task: &Task<'_>,
    seen: &Observations,
    undecided: &Undecided<'_, '_>,
    evidence: &mut Evidence,
) -> CheckResult {
    if undecided.is_only_induction && matches!(task.goal, Goal::Temporal(_)) {
        let text = "the engine induction checks only safety properties; leave out --engine";
        return model.result(task.property, task.goal, Unknown::new(Reason::Unsupported, text).into());
    }

    let mut why = undecided.why.clone();
    if let Some(faulty) = &undecided.faulty {
        let text =
            format!("a runtime error is reachable with {}", sizes::of_tree(&model.core.system, faulty));
        if undecided.is_due_to_fault() {
            let why = Unknown::new(Reason::RuntimeError, format!("not proved, because {text}"));
            return model.result(task.property, task.goal, why.into());
        }
        why.text += &format!("; {text}");
    }

    if undecided.lacks_start
        && (!undecided.is_stopped || !seen.starts.vacuous.is_empty())
        && matches!(why.reason, Reason::StateLimit | Reason::WorkLimit)
    {
        why = no_start();
    }

    // Such a result depends on the machine, like one that a limit on time or memory has caused.
    if task.lacks_solver && !undecided.is_stopped {
        why.reason = Reason::EngineFailed;
    }

    let mut result =
        after_search(model, task.property, task.goal, why, undecided.covered.clone(), &seen.starts);
    for (id, name) in model.free_parameters() {
        if seen.starts.pinned.contains(&id) {
            result.remarks.push(format!(
                "`{name}` has too many values, so only a few were searched; `{name}=VALUE` selects another"
            ));
        }
    }
    if let Some(diagnosis) = &undecided.diagnosis {
        add_diagnosis(model, task, seen, diagnosis, &mut result, evidence);
        if undecided.is_only_induction && !diagnosis.failing_steps.table.is_empty() {
            let text =
                "the design may also have a bug; without --engine, paramcheck looks for a run that shows it";
            result.advice.push(Advice { text: text.to_owned(), command: Vec::new() });
        }
    }
    result
}

fn add_diagnosis(
    model: &RewritingModel,
    task: &Task<'_>,
    seen: &Observations,
    diagnosis: &Diagnosis<'_, '_>,
    result: &mut CheckResult,
    evidence: &mut Evidence,
) {
    let system = &model.core.system;
    let explored = std::mem::take(&mut result.details);
    let largest = diagnosis.largest_cleared;
    if let Some(largest) = largest
        && let Status::Unknown { unknown } = &mut result.status
    {
        let start = if explored.is_empty() { "; no counterexample" } else { ", nor" };
        unknown.text += &format!("{start} in an instance with {}", sizes::of_tree(system, largest));
    }

    if model.protocol.has_value_sorts() && (largest.is_some() || !explored.is_empty()) {
        result.remarks.extend(idle_actions(model, seen, task.explored.up_to_size, largest));
    }

    result.remarks.extend(clocks::remark(model, task));
    result.remarks.extend(diagnosis.approximations.and_then(|found| clauses::approximations(model, found)));

    result.details.extend(table::detail(model, &diagnosis.failing_steps));
    for obstacle in &diagnosis.obstacles {
        obstacles::add(model, task, obstacle, result, evidence);
    }
    table::hide_repeated_obligation(&diagnosis.failing_steps, model, result);

    if matters(task.goal) {
        result.details.extend(fairness::refuted_levels(system, &task.refuted_levels));
        result.details.extend(fairness::declared(model));
    }
    result.details.extend(explored);
    result.details.extend(random_runs(model, &task.random_runs));

    if let Some(next) = &diagnosis.next {
        evidence.next_sizes = Some(next_sizes(model, task.property, next, result));
    }
    if let Some(numbers) = &diagnosis.other_numbers {
        add_other_numbers(model, numbers, result);
    }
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

/// Returns the advice to check the `next` instances. If the types are independent, it also adds their sizes to
/// `result`.
fn next_sizes(
    model: &RewritingModel,
    property: &Property,
    next: &NextInstances,
    result: &mut CheckResult,
) -> Advice {
    let system = &model.core.system;
    let (components, options) = match next {
        NextInstances::UpTo(size) => {
            (sizes::up_to(system, *size), vec!["--size".to_owned(), format!("1..{size}")])
        }
        NextInstances::Like(tree) => {
            let names = system.types.iter().dropping_back(system.bounded.len()).map(|ty| ty.name.clone());
            let value: serde_json::Map<_, _> =
                names.zip(counts_of(system, tree).into_iter().map_into()).collect();
            result
                .details
                .push(Detail::verbose("next-sizes", sizes::of_tree(system, tree)).with_value(value));
            if !system.bounded.is_empty() {
                let bounds = system.bounds(tree);
                let names = system.bounded.iter().map(|bounded| system.types[bounded.ty].name.clone());
                let value: serde_json::Map<_, _> = names.zip(bounds.iter().copied().map_into()).collect();
                result
                    .details
                    .push(Detail::verbose("next-bounds", system.bounds_text(&bounds)).with_value(value));
            }
            (sizes::of_tree(system, tree), sizes::options(system, tree))
        }
    };

    let command =
        [vec!["check".to_owned()], options, vec!["--property".to_owned(), model.request(property)]].concat();
    Advice { text: format!("check all instances with {components}"), command }
}

/// Adds to `result` that the property is violated with other `numbers`.
fn add_other_numbers(model: &RewritingModel, numbers: &OtherNumbers<'_>, result: &mut CheckResult) {
    match numbers {
        OtherNumbers::Literals(numbers) => {
            let changes = numbers.iter().map(|(number, value)| format!("{value} in place of {number}"));
            let changes = words::listed(&changes.collect_vec());
            result.remarks.push(format!("the property is violated if the expressions have {changes}"));
        }
        OtherNumbers::Constants(constants) => {
            let settings = constants.iter().map(|(name, value)| format!("{name}={value}")).collect_vec();
            let text = format!(
                "the property is violated with {}, and may be with the model's values too; to see the trace:",
                words::listed(&settings)
            );
            let mut command = vec!["check".to_owned()];
            command.extend(settings);
            command.extend(["--property".to_owned(), model.request(&result.property)]);

            // The other hints ask for a proof, which is unlikely to exist.
            result.advice = vec![Advice { text, command }];
        }
    }
}
