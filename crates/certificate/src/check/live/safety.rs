//! The safety properties that a liveness proof relies on: the `never` places are never marked together, and
//! no finite run violates the property.
//!
//! Each is an error of the same system with different patterns. The checker builds this system and the error
//! itself, and never reads them from the certificate.

use super::graph::{States, only, states_in};
use super::query::{Bound, Query, malformed};
use super::steps;
use crate::check::{self, rejection::Rejection};
use crate::data::Certificate;
use paramcheck_model::error::{ErrorFormula, NamedError};
use paramcheck_model::live::{Liveness, Places, Strength};
use paramcheck_model::rule::{InstanceAtom, Pattern, PatternGroupId, RuleId};
use paramcheck_model::system::System;
use paramcheck_text::index::IndexVec;

/// The role of a component in a run that violates the property.
#[derive(Clone, Copy)]
pub(super) enum Role {
    /// The component that starves.
    Starving,
    /// Any component.
    Any,
}

/// The states in which the component of an instance atom may be, late in a run that violates the property.
pub(super) fn domain(query: &Query<'_>, rule: RuleId, atom: &InstanceAtom, role: Role) -> States {
    let graph = &query.graphs[atom.component];
    let those =
        |is_in: &dyn Fn(_) -> bool| states_in(graph.states).filter(|state| is_in(*state)).map(only).sum();
    let among = |places: &Places| -> States { those(&|state| places.contains(&(atom.component, state))) };
    let never = those(&|state| {
        query.never.iter().any(|excluded| {
            excluded.rule == rule && excluded.places == [(atom.variable, atom.component, state)]
        })
    });
    let start = those(&|state| atom.initial.contains(&state));
    let reached = graph.reached(start, never);
    match (query.form, role) {
        (Liveness::Terminates | Liveness::Response { .. } | Liveness::PossibleEach(_), Role::Any) => reached,
        (Liveness::Recurs(goal) | Liveness::PossibleSome(goal), Role::Any) => reached & !among(goal),
        (Liveness::Eventually(goal), Role::Any) => graph.reached(start, never | among(goal)),
        (Liveness::Response { from, to }, Role::Starving) => {
            graph.reached(reached & among(from), never | among(to))
        }
        (Liveness::PossibleEach(goal), Role::Starving) if among(goal) != 0 => reached & !among(goal),
        (_, Role::Starving) => 0,
    }
}

/// Checks that no reachable marking contains, at any node, a tuple of places listed in `never`.
pub(super) fn check_never(query: &Query<'_>, proof: Option<&Certificate>) -> Result<(), Rejection> {
    if query.never.is_empty() {
        return needless("never_proof", proof);
    }
    let mut system = without_errors(query.system);
    let group = system.pattern_groups.push("never".to_owned());
    for excluded in &query.never {
        system.rules[excluded.rule].patterns.push(all_marked(group, &excluded.places));
    }
    let error = NamedError { name: "never".to_owned(), formula: ErrorFormula::Pattern(group) };
    check_proof(query, "never_proof", &system, &error, proof)
}

/// Checks that no finite run violates the property. Each reachable marking must be *excused*: it enables a
/// transition that is not unfair, or has a component outside its domain. If a violation requires a starving
/// component, it also suffices that no component can be starving.
pub(super) fn check_ending(query: &Query<'_>, proof: Option<&Certificate>) -> Result<(), Rejection> {
    if *query.form == Liveness::Terminates {
        return needless("ending", proof);
    }
    let mut system = without_errors(query.system);
    let [excused, waits] = ["excused", "waits"].map(|name| system.pattern_groups.push(name.to_owned()));
    let goes_on = |step: &steps::Step| step.strength(&query.fairness) > Strength::Unfair;
    for &id in &query.rules {
        let (rule, patterns) = (&query.system.rules[id], &mut system.rules[id].patterns);
        let steps = steps::of_interactions(query, rule, &rule.interactions)?;
        patterns.extend(steps.into_iter().filter(goes_on).map(|step| all_marked(excused, &step.before())));
        for atom in rule.instance_atoms() {
            query.spend(query.never.len())?;
            let mut excusing = query.graphs[atom.component].states & !domain(query, id, atom, Role::Any);
            for step in steps::internal(query.system, atom.variable, atom.component).filter(goes_on) {
                excusing |= only(step.0[0].from);
            }
            patterns.extend(one_marked(excused, atom, excusing));
            patterns.extend(one_marked(waits, atom, domain(query, id, atom, Role::Starving)));
        }
    }
    let is_end = ErrorFormula::Not(Box::new(ErrorFormula::Pattern(excused)));
    let formula = match query.has_starving_component() {
        true => ErrorFormula::And(vec![is_end, ErrorFormula::Pattern(waits)]),
        false => is_end,
    };
    check_proof(query, "ending", &system, &NamedError { name: "ending".to_owned(), formula }, proof)
}

fn without_errors(system: &System) -> System {
    let mut system = system.clone();
    (system.errors, system.pattern_groups) = (IndexVec::new(), IndexVec::new());
    for rule in system.rules.iter_mut() {
        rule.patterns = Vec::new();
    }
    system
}

fn all_marked(group: PatternGroupId, places: &[Bound]) -> Pattern {
    Pattern { group, conditions: places.iter().map(|place| (place.0, vec![(place.1, place.2)])).collect() }
}

fn one_marked(group: PatternGroupId, atom: &InstanceAtom, states: States) -> Option<Pattern> {
    let places = states_in(states).map(|state| (atom.component, state)).collect();
    (states != 0).then(|| Pattern { group, conditions: vec![(atom.variable, places)] })
}

/// Rejects a superfluous proof, so that an accepted certificate contains no unchecked proof.
fn needless(field: &str, proof: Option<&Certificate>) -> Result<(), Rejection> {
    proof.map_or(Ok(()), |_| Err(malformed(field, "there is nothing for it to prove")))
}

fn check_proof(
    query: &Query<'_>,
    field: &'static str,
    system: &System,
    error: &NamedError,
    proof: Option<&Certificate>,
) -> Result<(), Rejection> {
    let proof = proof.ok_or_else(|| malformed(field, "it is missing"))?;
    check::check(system, error, proof, query.budget).map_err(|reason| match reason {
        Rejection::Stopped(_) => reason,
        _ => Rejection::Safety { field, reason: Box::new(reason) },
    })
}
