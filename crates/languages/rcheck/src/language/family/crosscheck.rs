//! Compares results for all sizes with R-CHECK's own engine. The size of a system is its number of replicated
//! agents.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_checker::verifiers::{EXPLICIT, within_crosscheck};
use paramcheck_driver::text::qualified_verdict;
use paramcheck_driver::{Plan, check_all};
use paramcheck_interface::{
    CheckResult, Comparison, Crosscheck, Emulated, Extent, Failure, Model, Options, PropertyId, Reason,
    SizeCount, Status, Unknown, Validation, Verdict,
};
use paramcheck_text::counts::plural;

use super::certificate::Evidence;
use super::validation::validate;
use super::{Agents, find};
use crate::language::model::RcheckModel;
use crate::semantics::initial::initial_states;

/// The default limit on the number of states of one system.
const MAX_STATES: usize = 1_000_000;

/// The maximum number of members that validation adds to each group of the smallest system.
const MAX_ADDED: usize = 2;

/// Implements [`paramcheck_interface::Family::crosscheck`].
pub(super) fn crosscheck(
    agents: &Agents,
    results: &[CheckResult],
    max_size: usize,
    engines: &[&str],
    options: &Options<'_>,
    budget: &Budget,
) -> Crosscheck {
    let id_of = |result: &CheckResult| {
        find(agents, &result.property.name)
            .unwrap_or_else(|_| unreachable!("the result is one of this model"))
    };
    let ids = results.iter().map(id_of).collect_vec();
    let options = &Options { max_states: options.max_states.or(Some(MAX_STATES)), ..*options };
    let mut crosscheck =
        Crosscheck { validation: validation(agents, &ids, results, budget), ..Crosscheck::default() };
    let emulations =
        engines.iter().copied().filter(|engine| *engine != EXPLICIT).map(Emulated::new).collect_vec();
    let mut others = vec![Others { emulations, contradiction: None }; ids.len()];

    let mut rows: Vec<Vec<_>> = Vec::new();
    for size in 1..=max_size {
        match explore(agents, &ids, size, &mut others, options, budget) {
            Ok(Explored::Completely(count, verdicts)) => {
                crosscheck.sizes.push(count);
                rows.push(verdicts);
                continue;
            }
            Ok(Explored::Partly(limit)) => crosscheck.incomplete = Some(limit),
            Err(Failure::Stopped(stop)) => crosscheck.incomplete = Some(stop.into()),
            Err(Failure::Input(error)) => {
                crosscheck.incomplete = Some(Unknown::new(Reason::Unsupported, error.message))
            }
            Err(Failure::Bug(bug)) => {
                crosscheck.validation = Some(Validation { agrees: Some(false), text: bug.message })
            }
        }
        break;
    }

    for (column, (result, mut others)) in results.iter().zip(others).enumerate() {
        others.emulations.iter_mut().for_each(|emulated| emulated.by_size.truncate(rows.len()));
        crosscheck.comparisons.push(compare(
            agents,
            result,
            rows.iter().map(|row| row[column]).collect(),
            others,
        ));
    }
    crosscheck
}

/// The results of the engines that the user has added, for one property.
#[derive(Clone)]
struct Others {
    emulations: Vec<Emulated>,
    contradiction: Option<String>,
}

impl Others {
    /// Runs each engine on a system, in which exploration has given the verdict `explored`.
    fn run(
        &mut self,
        model: &RcheckModel,
        id: PropertyId,
        explored: Verdict,
        options: &Options<'_>,
        budget: &Budget,
    ) {
        for column in &mut self.emulations {
            let engine = column.engine.clone();
            let system = model.summary().title;
            let emulate = |budget: &Budget| {
                let plan = Plan { engines: &[&engine], ..Plan::for_truth() };
                match check_all(model, &[id], &plan, options, budget).and_then(|mut all| Ok(all.remove(0)?)) {
                    Ok(CheckResult { status: Status::Unknown { unknown }, .. }) => Err(unknown),
                    Ok(result) => Ok(result.verdict()),
                    Err(Failure::Stopped(stop)) => Err(stop.into()),
                    Err(Failure::Input(error)) => Err(Unknown::new(Reason::Unsupported, error.message)),
                    Err(Failure::Bug(bug)) => {
                        self.contradiction = Some(format!(
                            "with {system}, the result of {engine} is invalid: {}",
                            bug.message
                        ));
                        Err(Unknown::new(Reason::EngineFailed, bug.message))
                    }
                }
            };
            let contradiction = column.compare(explored, || within_crosscheck(&engine, budget, emulate));
            if let Some(emulated) = contradiction {
                let [emulated, explored] = [emulated, explored].map(Verdict::name);
                self.contradiction.get_or_insert(format!(
                    "with {system}, {emulated} by {engine} but {explored} by exploration"
                ));
            }
        }
    }
}

/// The exploration of the systems of one size.
enum Explored {
    /// The counts, and the verdict on each property that applies.
    Completely(SizeCount, Vec<Option<Verdict>>),
    Partly(Unknown),
}

fn explore(
    agents: &Agents,
    ids: &[PropertyId],
    size: usize,
    others: &mut [Others],
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Explored, Failure> {
    let mut instances = 0;
    let mut states = 0;
    for model in systems(agents, agents.fault(), size, budget) {
        let counted = paramcheck_checker::verdict::count(&model?, options, budget)?;
        if let Some(limit) = counted.incomplete {
            return Ok(Explored::Partly(limit));
        }
        instances += 1;
        states += counted.states as usize;
    }

    let mut row = Vec::new();
    for (&id, others) in ids.iter().zip(others) {
        others.emulations.iter_mut().for_each(|column| column.by_size.push(None));

        let mut verdicts = Vec::new();
        for model in systems(agents, id, size, budget) {
            let model = model?;
            let property_id = find(&model, &agents.property(id).name)?;
            let verdict = model.search(property_id, options, budget)?.0.verdict();
            others.run(&model, property_id, verdict, options, budget);
            verdicts.push(verdict);
            budget.check()?;
        }

        row.push(
            [Verdict::Violated, Verdict::Unknown, Verdict::Proved]
                .into_iter()
                .find(|worst| verdicts.contains(worst)),
        );
    }

    Ok(Explored::Completely(
        SizeCount { size, instances: instances.to_string(), states: Some(states.to_string()) },
        row,
    ))
}

/// Returns the systems of one size to which a property applies, unless they have no initial state.
fn systems(
    agents: &Agents,
    id: PropertyId,
    size: usize,
    budget: &Budget,
) -> impl Iterator<Item = Result<RcheckModel, Failure>> {
    let all = agents
        .distributions(id, size)
        .map(move |sizes| Ok(agents.with_sizes(&sizes, &agents.named(id))?.model));
    all.filter_ok(|model: &RcheckModel| {
        !initial_states(&model.system, budget).is_ok_and(|initial| initial.is_empty())
    })
}

fn compare(
    agents: &Agents,
    result: &CheckResult,
    by_size: Vec<Option<Verdict>>,
    others: Others,
) -> Comparison {
    let smallest =
        by_size.iter().position(|found| *found == Some(Verdict::Violated)).map(|position| position + 1);
    let covered = by_size.iter().take_while(|found| matches!(found, None | Some(Verdict::Proved))).count();
    let claim = match &result.scope.extent {
        Extent::Instance { components, .. } => format!("violated with {components}"),
        _ => qualified_verdict(result),
    };
    let found = match smallest {
        Some(size) => format!("exploration finds a counterexample with {}", agents.describe_total(size)),
        None if by_size[..covered].iter().all(Option::is_none) => {
            "no size was decided by exploration".to_owned()
        }
        None => format!("exploration finds no counterexample with up to {}", agents.describe_total(covered)),
    };
    Comparison::new(result, by_size, others.emulations, format!("{claim}, and {found}"))
        .unless(others.contradiction)
}

/// Validates the translations of the properties, and those that the provers have then applied to them.
fn validation(
    agents: &Agents,
    ids: &[PropertyId],
    results: &[CheckResult],
    budget: &Budget,
) -> Option<Validation> {
    let mut translations = 0;
    let mut states = 0;
    let mut skipped = Vec::new();

    for id in ids.iter().copied().chain([agents.fault()]).unique() {
        let name = &agents.property(id).name;
        match validate_small_sizes(agents, id, budget) {
            Ok(compared) => {
                translations += 1;
                states += compared;
            }
            Err(Failure::Bug(bug)) => {
                return Some(Validation { agrees: Some(false), text: format!("{name}: {}", bug.message) });
            }
            Err(failure) => skipped.push(format!("; skipped {name}: {failure}")),
        }
        budget.check().ok()?;
    }

    for attempt in results
        .iter()
        .filter_map(Evidence::of)
        .map(|evidence| &evidence.main)
        .dedup_by(|left, right| std::sync::Arc::ptr_eq(left, right))
    {
        let found = attempt.target.family().crosscheck(&attempt.results, 0, &[], &Options::default(), budget);
        if let Some(mismatch) =
            found.lowering.into_iter().chain(found.validation).find(|check| check.agrees == Some(false))
        {
            return Some(mismatch);
        }
    }

    budget.check().ok()?;
    let text = format!(
        "{}, compared with the reference semantics in {}",
        plural(translations, "translation"),
        plural(states, "sampled state")
    );
    Some(Validation { agrees: (states > 0).then_some(true), text: text + &skipped.concat() })
}

/// Validates one translation. Returns the number of compared states.
fn validate_small_sizes(agents: &Agents, id: PropertyId, budget: &Budget) -> Result<usize, Failure> {
    let target = agents.target(id, budget)?;
    let smallest = agents.smallest(id);
    let enlarged = |added| smallest.iter().map(|size| size + added).collect_vec();
    (0..=MAX_ADDED).map(|added| validate(agents, id, &target, &enlarged(added), budget)).sum()
}
