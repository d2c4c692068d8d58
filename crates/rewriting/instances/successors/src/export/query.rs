//! Translates an [`ErrorFormula`] to a condition on one instance, whose components are known.
//!
//! Counts become sums over counters, and local patterns become tests of locations. Relations are static, so the
//! quantifiers of a structural formula are expanded over the components.
//! Subformulas that are constant in this instance are folded. Counters are components and locations are
//! states, as in [`encode`](crate::export::instance::encode).

use paramcheck_base::join::joined;
use paramcheck_program::query::{Condition, Demand, Query, Term};
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::error::{Comparison, Count, ErrorFormula, NamedError};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_rewriting_unfolding::structure::ground::{Ground, ground};

use crate::export::instance::{counter, locations};

#[cfg(test)]
mod tests;

/// The reason why an error condition cannot be translated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoCondition {
    /// A sum exceeds 2³¹ - 1, the limit of Spin and NuSMV.
    #[error("its sums can exceed 2^31 - 1")]
    Sum,
    /// A structural formula is too large once its quantifiers are written out.
    #[error("its quantifiers have too many cases in this instance")]
    Structure,
}

/// The largest integer in Spin and NuSMV.
const MAX_COUNTED: u64 = i32::MAX as u64;

/// Returns the property that the instance `net` never reaches `error`.
///
/// # Errors
/// The sums of the error condition, or its expanded quantifiers, are too large.
pub fn query_of_error(system: &System, net: &Net, error: &NamedError) -> Result<Query, NoCondition> {
    Ok(Query { name: error.name.clone(), demand: Demand::Never(of_error(system, net, &error.formula)?) })
}

/// Translates `formula` for `net`, an instance of `system`.
fn of_error(system: &System, net: &Net, formula: &ErrorFormula) -> Result<Condition, NoCondition> {
    let all = |parts: &[ErrorFormula]| -> Result<Vec<_>, _> {
        parts.iter().map(|part| of_error(system, net, part)).collect()
    };
    Ok(match formula {
        ErrorFormula::Deadlock => and(vec![Condition::Stuck, not(all_final(system, net))]),
        ErrorFormula::Count(count) => of_count(net, count)?,
        ErrorFormula::Pattern(group) => or(net
            .patterns()
            .iter()
            .filter(|pattern| pattern.group == *group)
            .map(|pattern| {
                and(pattern.conditions.iter().map(|(at, states)| is_in(net, *at, states)).collect())
            })
            .collect()),
        ErrorFormula::Structure(formula) => {
            of_ground(&ground(system, net, formula).ok_or(NoCondition::Structure)?)
        }
        ErrorFormula::Not(inner) => not(of_error(system, net, inner)?),
        ErrorFormula::And(parts) => and(all(parts)?),
        ErrorFormula::Or(parts) => or(all(parts)?),
    })
}

fn of_ground(formula: &Ground) -> Condition {
    match formula {
        Ground::Constant(value) => Condition::Constant(*value),
        Ground::In(component, states) => Condition::At(counter(*component), locations(states)),
        Ground::And(parts) => Condition::And(parts.iter().map(of_ground).collect()),
        Ground::Or(parts) => Condition::Or(parts.iter().map(of_ground).collect()),
    }
}

fn not(condition: Condition) -> Condition {
    match condition {
        Condition::Constant(value) => Condition::Constant(!value),
        Condition::Not(inner) => *inner,
        other => Condition::Not(Box::new(other)),
    }
}

fn and(parts: Vec<Condition>) -> Condition {
    connect(parts, false, Condition::And)
}

fn or(parts: Vec<Condition>) -> Condition {
    connect(parts, true, Condition::Or)
}

/// Joins `parts` and folds constants. `decisive` is the absorbing constant, and its negation is neutral.
fn connect(mut parts: Vec<Condition>, decisive: bool, join: fn(Vec<Condition>) -> Condition) -> Condition {
    if parts.contains(&Condition::Constant(decisive)) {
        return Condition::Constant(decisive);
    }
    parts.retain(|part| *part != Condition::Constant(!decisive));
    if parts.is_empty() { Condition::Constant(!decisive) } else { joined(parts, join) }
}

fn is_in(net: &Net, component: ComponentId, states: &[StateId]) -> Condition {
    match states.len() {
        0 => Condition::Constant(false),
        count if count == net.components()[component].state_count => Condition::Constant(true),
        _ => Condition::At(counter(component), locations(states)),
    }
}

/// Returns the condition that every component is in a final state, as a constant if possible.
fn all_final(system: &System, net: &Net) -> Condition {
    match and(net.components().indices().map(|id| is_at_rest(system, net, id)).collect()) {
        Condition::Constant(value) => Condition::Constant(value),
        _ => Condition::Terminated,
    }
}

/// Returns the condition that a component is in a final state.
fn is_at_rest(system: &System, net: &Net, id: ComponentId) -> Condition {
    let states = system.types[net.components()[id].component_type].states.enumerate();
    is_in(net, id, &states.filter(|(_, state)| state.is_final).map(|(id, _)| id).collect::<Vec<_>>())
}

fn of_count(net: &Net, count: &Count) -> Result<Condition, NoCondition> {
    // All weights above the bound are equivalent.
    let cap = count.bound.saturating_add(1);
    let mut terms: Vec<(u64, ComponentId, Vec<StateId>)> = Vec::new();
    let mut least = 0_u64;
    let mut most = 0_u64;
    for (id, component) in net.components().enumerate() {
        let first = terms.len();
        let of_type = count.weights.iter().filter(|weight| weight.0 == component.component_type);
        for &(_, state, weight) in of_type {
            let weight = weight.min(cap);
            match terms[first..].iter_mut().find(|term| term.0 == weight) {
                Some((_, _, states)) => states.push(state),
                None => terms.push((weight, id, vec![state])),
            }
        }
        let added = &terms[first..];
        let states: usize = added.iter().map(|(_, _, states)| states.len()).sum();
        let weights = added.iter().map(|(weight, ..)| *weight);
        most = most.saturating_add(weights.clone().max().unwrap_or(0));
        if states == component.state_count {
            least = least.saturating_add(weights.min().unwrap_or(0));
        }
    }
    let always = |comparison: Comparison| match comparison {
        Comparison::AtLeast => least >= count.bound,
        Comparison::Greater => least > count.bound,
        Comparison::AtMost => most <= count.bound,
        Comparison::Less => most < count.bound,
        Comparison::Equal => least == count.bound && most == count.bound,
        Comparison::NotEqual => least > count.bound || most < count.bound,
    };
    if always(count.comparison) {
        return Ok(Condition::Constant(true));
    }
    if always(count.comparison.negated()) {
        return Ok(Condition::Constant(false));
    }
    // The comparison is not constant, so the bound is at most `most`.
    if most > MAX_COUNTED {
        return Err(NoCondition::Sum);
    }
    let term = |(weight, id, mut states): (u64, ComponentId, Vec<StateId>)| {
        states.sort_unstable();
        Term { weight, counter: counter(id), locations: locations(&states) }
    };
    Ok(Condition::Count(terms.into_iter().map(term).collect(), count.comparison, count.bound))
}
