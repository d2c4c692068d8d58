//! The search for further potential counterexamples, when the first is not reached.
//!
//! The *kind* of a potential counterexample is the set of local states that occur in it. To find other kinds,
//! the engine is queried once per local state, with an extra constraint that flips whether the state occurs.
//! The resulting marking also satisfies the invariants, and may be reachable even if the first is not.

use std::collections::BTreeSet;

use paramcheck_rewriting_automata::direct::{Direct, Outcome};
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::error::{Comparison, Count, ErrorFormula, NamedError};
use paramcheck_rewriting_rules::system::System;

use super::bounded_exploration::Explorer;
use crate::{PotentialCounterexample, Reach, Unresolved};

/// The maximum number of potential counterexamples in addition to the first.
const MAX_FURTHER: usize = 4;
/// The maximum number of queries.
const MAX_QUERIES: usize = 12;
/// The maximum number of joins per query.
const EFFORT: u64 = 100_000;

/// The local states that occur in a marking.
type Kind = BTreeSet<(TypeId, StateId)>;

/// Returns potential counterexamples of other kinds than that of `unresolved`, under the invariants that it has tried.
/// Each is explored up to `max_states`. The search ends when one is reachable, or with the explorer's budget.
pub(crate) fn further(
    explorer: &mut Explorer<'_>,
    unresolved: &Unresolved,
    max_states: usize,
) -> Vec<PotentialCounterexample> {
    let Explorer { system, error, budget, .. } = *explorer;
    let (Some(first), Ok(engine)) = (&unresolved.potential_counterexample, Direct::within(system, budget))
    else {
        return Vec::new();
    };
    let engine = engine.with_effort(EFFORT);
    let invariants = InvariantChoice::only(unresolved.tried.iter().copied());

    let mut seen = BTreeSet::from([kind(first)]);
    let mut found = Vec::new();
    for place in differences(system, first).take(MAX_QUERIES) {
        if found.len() == MAX_FURTHER || explorer.reached.is_some() || budget.check().is_err() {
            break;
        }

        let other =
            NamedError { name: error.name.clone(), formula: with(&error.formula, place, &kind(first)) };
        if let Outcome::PotentialCounterexample { tree, marking, .. } =
            engine.decide(&other, &invariants, explorer, budget)
            && let Ok(Some(mut next)) = explorer.potential_counterexample(tree, &marking)
            && seen.insert(kind(&next))
        {
            next.reach = explorer.reach(&next.tree, &next.marking, max_states).unwrap_or(Reach::Undecided);
            found.push(next);
        }
    }
    found
}

fn kind(potential_counterexample: &PotentialCounterexample) -> Kind {
    let components = potential_counterexample.net.components().iter();
    components
        .zip(&potential_counterexample.marking)
        .map(|(component, &state)| (component.component_type, state))
        .collect()
}

/// The local states to flip: those that occur in `first`, then the others.
fn differences<'a>(
    system: &'a System,
    first: &PotentialCounterexample,
) -> impl Iterator<Item = (TypeId, StateId)> + 'a {
    let occurring = kind(first);
    let all = system.types.enumerate().flat_map(|(id, component)| {
        component.states.indices().map(move |state| (id, state)).collect::<Vec<_>>()
    });
    let (there, missing): (Vec<_>, Vec<_>) = all.partition(|place| occurring.contains(place));
    there.into_iter().chain(missing)
}

/// Conjoins `formula` with the constraint that the state occurs if and only if it is absent from `kind`.
fn with(formula: &ErrorFormula, (component, state): (TypeId, StateId), kind: &Kind) -> ErrorFormula {
    let is_there = kind.contains(&(component, state));
    let (comparison, bound) = if is_there { (Comparison::Equal, 0) } else { (Comparison::AtLeast, 1) };
    let count = Count { weights: vec![(component, state, 1)], comparison, bound };
    ErrorFormula::And(vec![formula.clone(), ErrorFormula::Count(count)])
}
