//! Weighted sets of places.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::component::{ComponentType, TypeId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::Marking;

/// A weighted set of places of an instance, indexed by component and then by state.
pub type Set = Vec<Vec<i64>>;

/// The weight of each state of a component type in an invariant. States outside the invariant have weight 0.
pub(crate) type Weights = Vec<i64>;

/// The projection of a set onto one variable: the type and the weights of its component.
pub(crate) type Content = (TypeId, Weights);

/// Whether all weights are 0.
pub(crate) fn is_nothing(weights: &Weights) -> bool {
    weights.iter().all(|weight| *weight == 0)
}

/// Returns the total weight that `set` gives to the marked places of `marking`.
pub(crate) fn weight(set: &Set, marking: &Marking) -> i64 {
    set.iter().zip(marking).map(|(weights, state)| weights[state.index()]).sum()
}

/// Reduces `sum` to the range of weights that `kind` distinguishes.
pub(crate) fn saturate(kind: InvariantKind, sum: i64) -> i64 {
    match (kind, usize::try_from(sum)) {
        (InvariantKind::Modulo(modulus), _) => sum.rem_euclid(i64::from(modulus)),
        (InvariantKind::Linear(_), _) | (_, Err(_)) => sum,
        (_, Ok(count)) => i64::from(kind.saturate(count)),
    }
}

/// Whether a kind compares a marking with the initial one.
pub(crate) fn is_relative(kind: InvariantKind) -> bool {
    kind.is_weighted() || kind == InvariantKind::Parity
}

/// A state with its weight.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Weighted {
    /// The state.
    pub state: String,
    /// The weight. It is 1 unless the kind of invariant is weighted.
    pub weight: i64,
}

/// The states of a component type whose weight is not 0.
pub(crate) fn weighted_states(system: &System, component: TypeId, weights: &[i64]) -> Vec<Weighted> {
    let states = system.types[component].states.iter().zip(weights).filter(|(_, weight)| **weight != 0);
    states.map(|(state, &weight)| Weighted { state: state.name.clone(), weight }).collect()
}

/// The number of additional non-zero weights that are accepted in order to give the initial state weight 0.
const MORE_STATES: usize = 2;

/// Shifts all weights by a constant. A component is always in exactly one state, so this does not affect the
/// changes of a sum. The initial state gets weight 0, so that the sum starts at 0, unless another shift
/// leaves far fewer non-zero weights.
pub(crate) fn normalized(component: &ComponentType, weights: &[i64]) -> Weights {
    let initial = component.initial.first().map_or(0, |state| weights[state.index()]);
    let by = |level: i64| -> Weights { weights.iter().map(|weight| weight - level).collect() };
    let nonzero = |weights: &Weights| weights.iter().filter(|weight| **weight != 0).count();
    let total = |weights: &Weights| weights.iter().map(|weight| weight.abs()).sum::<i64>();
    let from_start = by(initial);
    let others = weights.iter().map(|level| by(*level));
    let best = others.min_by_key(|shifted| (nonzero(shifted), total(shifted), shifted.clone()));
    match best {
        Some(best) if nonzero(&best) + MORE_STATES < nonzero(&from_start) => best,
        _ => from_start,
    }
}
