//! A further check: one that the adapter runs for its own purposes, besides those that the user has asked for.
//!
//! Suppose that `mutex` is proved, but no search has seen the action `enter` fire. Before it warns about that, the
//! adapter adds the guard of `enter` to a copy of the model as an error condition, and gives the provers a little work
//! to show that it is unreachable. If they reach it instead, that must not appear as a violation, not even if the
//! process is killed at that moment. So [`check`] runs every such check, and records no progress.

pub(crate) mod conditions;

use std::time::Duration;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Progress};
use paramcheck_interface::{CheckResult, Failure, Model, Options, PropertyId, Verdict};
use paramcheck_rewriting_search::subject::Invalid;
use paramcheck_rewriting_search::sweep::{Observations, Query, Sweep};
use paramcheck_rewriting_strategy::Tuning;
use paramcheck_rewriting_strategy::schedule::solve;
use paramcheck_rewriting_strategy::task::{Decision, Task};
use paramcheck_rewriting_strategy::views::{Problem, Storage};

use crate::model::RewritingModel;
use crate::model::instance::Selected;

/// The methods of a further check.
pub(crate) enum Methods<'a> {
    /// The crate `strategy` with this tuning, or explicit search if instances are selected. Nothing is worded.
    Bare(Box<Tuning>),
    /// The engine with this name. Its proofs remain provisional.
    Engine(&'a str, Options<'a>),
    /// The engine with this name, whose results are concluded like those of the user's check.
    Concluded(&'a str, Options<'a>),
}

/// The answer of a further check.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Answer {
    /// There is a proof. Unless the methods are [`Methods::Concluded`], it holds only up to the first runtime error.
    Holds,
    Violated,
    Open,
}

/// The outcome of a further check for one property.
pub(crate) struct Finding {
    pub(crate) answer: Answer,
    /// The time that the engine reports, if any.
    pub(crate) elapsed: Duration,
    /// The result for the user. [`Methods::Bare`] gives none, and neither does a provisional proof.
    pub(crate) result: Option<CheckResult>,
}

impl From<Answer> for Finding {
    fn from(answer: Answer) -> Self {
        Finding { answer, elapsed: Duration::ZERO, result: None }
    }
}

impl From<CheckResult> for Finding {
    fn from(result: CheckResult) -> Self {
        let answer = match result.verdict() {
            Verdict::Proved => Answer::Holds,
            Verdict::Violated => Answer::Violated,
            Verdict::Unknown => Answer::Open,
        };
        Finding { answer, elapsed: result.elapsed, result: Some(result) }
    }
}

/// Checks the properties `goals` of `model` within `budget`, and returns a finding for each.
///
/// # Errors
/// The model cannot be checked, or the evidence of an engine fails its recheck.
pub(crate) fn check(
    model: &RewritingModel,
    goals: &[PropertyId],
    methods: Methods<'_>,
    budget: &Budget,
) -> Result<Vec<Finding>, Failure> {
    let budget = &unrecorded(budget);
    let mut findings = Vec::new();
    match methods {
        Methods::Bare(tuning) => {
            let answers = match &model.selected {
                Some(selected) => in_instances(model, selected, goals, budget),
                None => for_all_sizes(model, goals, *tuning, budget),
            };
            findings
                .extend(answers.map_err(|invalid| model.failure(invalid))?.into_iter().map(Finding::from));
        }
        Methods::Engine(name, options) => {
            let engine = model.engine(name, &options)?;
            for &id in goals {
                let provisional = engine.decide_premise(id, budget)?;
                let proof = Finding { elapsed: provisional.elapsed(), ..Answer::Holds.into() };
                findings.push(provisional.unless_proved().map_or(proof, Finding::from));
            }
        }
        Methods::Concluded(name, options) => {
            for decided in model.checker(name, &options)?.decide(goals, budget)? {
                findings.push(decided?.into());
            }
        }
    }
    Ok(findings)
}

/// Returns a copy of `budget` whose progress the user does not see.
pub(crate) fn unrecorded(budget: &Budget) -> Budget {
    Budget { progress: Progress::default(), ..budget.clone() }
}

fn in_instances(
    model: &RewritingModel,
    selected: &Selected,
    goals: &[PropertyId],
    budget: &Budget,
) -> Result<Vec<Answer>, Invalid> {
    let subject = model.subject();
    let mut queries = goals.iter().map(|id| Query::with_all_levels(subject, *id)).collect_vec();
    let instances =
        selected.all(&model.core.system, subject.signature(queries.iter().map(|query| query.goal)));
    let sweep = Sweep { subject, options: Options::default(), is_selected: true };
    sweep.pass(instances, None, &mut queries, &mut Observations::default(), budget)?;

    let answer = |query: &Query<'_>| match query.result {
        Some(Ok(_)) => Answer::Violated,
        _ if query.is_open() => Answer::Holds,
        _ => Answer::Open,
    };
    Ok(queries.iter().map(answer).collect())
}

fn for_all_sizes(
    model: &RewritingModel,
    goals: &[PropertyId],
    tuning: Tuning,
    budget: &Budget,
) -> Result<Vec<Answer>, Invalid> {
    let tuning = &Tuning { budget: unrecorded(&tuning.budget), ..tuning };
    let storage = Storage::default();
    let known = solve(&Problem::new(model.subject(), tuning, &storage), goals, None, budget, &mut |_, _| {})?;

    let answer = |task: &Task<'_>| match task.decision {
        Some(Ok(Decision::Proved(_))) => Answer::Holds,
        Some(Ok(Decision::Violated(_))) => Answer::Violated,
        Some(Err(_)) | None => Answer::Open,
    };
    Ok(goals.iter().map(|id| answer(known.task(*id))).collect())
}
