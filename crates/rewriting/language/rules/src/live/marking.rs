//! Marks the starving component, so that a proof of `possible` can keep its transitions, and drop those of the others.
//!
//! Each state in which a component can starve gets a marked copy, and an internal transition that leads there. The copy has the
//! transitions of the state, and they lead to a copy wherever there is one. So the marked system has the runs of the original,
//! apart from the marks. A component that can no longer reach its goal can be marked, and then stays in the copies forever.

use std::collections::BTreeMap;

use itertools::Itertools;

use super::violation::{Exclusion, Violation, bare, places};
use super::{Fairness, Places};
use crate::component::{State, StateId, Transition, TypeId};
use crate::system::System;

/// A liveness problem in which the starving component is marked.
pub struct Marked {
    /// The system. Its further states and transitions come last in their types.
    pub system: System,
    /// The violation. There is one in each instance that has one of the original.
    pub violation: Violation,
    /// The granted fairness, under which a copied transition is unfair if its original is.
    pub fairness: Fairness,
}

impl Marked {
    /// Marks the component of an exhaustive `violation` of `system`. Returns `None` if it is not exhaustive, or is about no
    /// single component.
    pub fn new(system: &System, violation: &Violation, granted: &Fairness) -> Option<Marked> {
        if !violation.is_exhaustive {
            return None;
        }
        let waiting = violation.waiting.as_ref()?;
        let mut marked = bare(system);
        let mut fairness = granted.clone();

        let mut copies = BTreeMap::new();
        for (ty, state) in places(system) {
            if waiting.iter().any(|(own, _)| *own == ty) && !violation.serving.contains(&(ty, state)) {
                let name = format!("{} (marked)", system.types[ty].states[state].name);
                copies.insert((ty, state), marked.types[ty].states.push(State { name, is_final: false }));
            }
        }

        for (&(ty, state), &copy) in &copies {
            let transitions = &mut marked.types[ty].transitions;
            transitions.push(Transition { from: state, port: None, to: copy });
            for (original, &Transition { port, to, .. }) in system.types[ty].transitions_from(state) {
                let to = copies.get(&(ty, to)).copied().unwrap_or(to);
                let id = transitions.push(Transition { from: copy, port, to });
                fairness.statements.insert((ty, id), granted.written(ty, original));
            }
        }

        let copy_of = |place: &(TypeId, StateId)| Some((place.0, *copies.get(place)?));
        let with_copies = |places: &Places| -> Places {
            places.iter().copied().chain(places.iter().filter_map(copy_of)).sorted().collect()
        };
        let violation = Violation {
            waiting: Some(waiting.iter().filter_map(copy_of).sorted().collect()),
            avoided: with_copies(&violation.avoided),
            forbidden: violation.forbidden.iter().map(|it| map_places(it, &with_copies)).collect(),
            ..violation.clone()
        };
        Some(Marked { system: marked, violation, fairness })
    }
}

/// Replaces each set of states in an exclusion.
fn map_places(exclusion: &Exclusion, map: &dyn Fn(&Places) -> Places) -> Exclusion {
    match exclusion {
        Exclusion::Local { rule, conditions } => {
            let conditions = conditions.iter().map(|(variable, places)| (*variable, map(places))).collect();
            Exclusion::Local { rule: *rule, conditions }
        }
        Exclusion::Pair { first, second, is_ordered } => {
            Exclusion::Pair { first: map(first), second: map(second), is_ordered: *is_ordered }
        }
        Exclusion::Alone { own, others } => {
            Exclusion::Alone { own: own.as_ref().map(map), others: map(others) }
        }
    }
}
