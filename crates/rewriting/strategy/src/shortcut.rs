//! Decides error conditions of a system without variables, for callers that have no model text.

use itertools::Itertools;
use paramcheck_interface::{Bug, Inclusion, Kind, Property, PropertyId};
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_protocol::model::plain::expression;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_translation::plain::Exact;
use paramcheck_text::index::Idx;

use crate::problem::{Problem, Storage};
use crate::schedule::solve;
use crate::subject::Subject;
use crate::{Tuning, Verdict};

/// Decides whether any instance of `system` reaches `error`, within the budget of `tuning`.
///
/// # Errors
/// The evidence for a verdict fails its recheck.
pub fn decide(system: &System, error: &NamedError, tuning: &Tuning) -> Result<Verdict, Bug> {
    Ok(decide_all(system, std::slice::from_ref(error), tuning)?.remove(0))
}

/// Like [`decide`], for several error conditions at once. The system's own serve as lemmas.
///
/// # Errors
/// See [`decide`].
pub fn decide_all(system: &System, errors: &[NamedError], tuning: &Tuning) -> Result<Vec<Verdict>, Bug> {
    let mut properties = Vec::new();
    let mut goals = Vec::new();
    for error in errors.iter().chain(system.errors.iter().filter(|error| !errors.contains(error))) {
        properties.push(Property::new(&error.name, Kind::Error, "", Inclusion::Default));
        goals.push(Goal::Safety(Violation::Condition(expression(&error.formula))));
    }
    let exact = &Exact::new(system);
    let subject = Subject {
        protocol: exact.protocol(),
        exact: Some(exact),
        properties: &properties,
        goals: &goals,
        fairness: None,
    };

    // The result of an exhaustive search is not an invariant.
    let mut tuning = tuning.clone();
    tuning.skipped.push("exhaustive".to_owned());

    let storage = Storage::default();
    let problem = Problem::new(subject, &tuning, &storage);
    let ids = (0..errors.len()).map(PropertyId::new).collect_vec();
    let tasks = solve(&problem, &ids, &tuning.budget, &mut |_, _| {});

    let mut verdicts = Vec::new();
    for task in tasks.map_err(|_| Bug::new("a system without variables has a fault"))? {
        let verdict = problem.verdict_on_nets(&task, &tuning.budget)?;
        verdicts.push(verdict.ok_or_else(|| Bug::new("the verdict is not about nets"))?);
    }
    Ok(verdicts)
}
