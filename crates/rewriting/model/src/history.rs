//! History variables: a system transformation that adds states and preserves behavior.
//!
//! [`with_history`] takes a system, an error condition, and the [`History`] that the components of one type
//! should record. Each state of the type is split into one copy per history value, and each transition leads
//! from every copy of its source to the copy of its target with the updated history. Mapping copies to their
//! originals, both systems have the same runs, so the error is reachable in both or in neither.
//!
//! The benefit is that an invariant may contain one copy of a state but not another, so the transformed
//! system has more invariants.

use std::collections::VecDeque;

use paramcheck_text::index::IndexVec;

use crate::component::{ComponentType, State, StateId, Transition, TransitionId, Transitions, TypeId};
use crate::error::structure::{self, Set, StructuralFormula, Subformula};
use crate::error::{Count, ErrorFormula, NamedError};
use crate::rule::Atom;
use crate::system::System;

#[cfg(test)]
mod tests;

/// The information that a component records about its past.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum History {
    /// Whether the component has ever been in this state, including now.
    Visited(StateId),
    /// The transition (possibly a self-loop) by which the component entered this state. It is recorded only
    /// while the component is in the state, and not if the component started there.
    CameBy(StateId),
}

/// The current value of the history variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum HistoryValue {
    Nothing,
    Visit,
    By(TransitionId),
}

impl History {
    fn at_start(self, state: StateId) -> HistoryValue {
        if self == History::Visited(state) { HistoryValue::Visit } else { HistoryValue::Nothing }
    }

    /// Returns the history value after `transition`, given the value `before` it.
    fn after(self, before: HistoryValue, id: TransitionId, transition: &Transition) -> HistoryValue {
        match self {
            History::Visited(state) if transition.to == state => HistoryValue::Visit,
            History::Visited(_) => before,
            History::CameBy(state) if transition.to == state => HistoryValue::By(id),
            History::CameBy(_) => HistoryValue::Nothing,
        }
    }
}

/// A system with a history variable, with the translated error condition and the mapping of states.
#[derive(Clone, Debug)]
pub struct WithHistory {
    /// The transformed system. Its list of error conditions is empty.
    pub system: System,
    /// The error condition over the new states. A structural formula keeps its text, in which a state denotes
    /// all its copies.
    pub error: NamedError,
    /// The copies of each state of the component type. Every state has at least one.
    pub copies: IndexVec<StateId, Vec<StateId>>,
}

/// Transforms `system` so that components of the type `component` record `history`, and translates `error`
/// accordingly.
///
/// Returns `None` if no state gets more than one copy, or if the error condition contains a formula over
/// components.
pub fn with_history(
    system: &System,
    error: &NamedError,
    component: TypeId,
    history: History,
) -> Option<WithHistory> {
    let before = &system.types[component];
    let split = Split::new(system, component, history);
    if split.copies.iter().all(|copies| copies.len() < 2) {
        return None;
    }
    let formula = split.formula(&error.formula)?;
    let mut system = system.without_liveness();
    system.types[component] = split.component(before);
    for rule in system.rules.iter_mut() {
        for atom in &mut rule.atoms {
            if let Atom::Instance(atom) = atom
                && atom.component == component
            {
                atom.initial = split.starts(&atom.initial);
            }
        }
        for (_, places) in rule.patterns.iter_mut().flat_map(|pattern| &mut pattern.conditions) {
            *places = split.places(places);
        }
    }
    system.errors = IndexVec::new();
    let error = NamedError { name: error.name.clone(), formula };
    Some(WithHistory { system, error, copies: split.copies })
}

/// The states of a component type, with one copy for each history value that is possible in a state.
struct Split {
    component: TypeId,
    history: History,
    /// The original state and the history value of each copy.
    states: IndexVec<StateId, (StateId, HistoryValue)>,
    /// The copies of each original state.
    copies: IndexVec<StateId, Vec<StateId>>,
    /// The transitions between the copies.
    transitions: Transitions,
}

impl Split {
    fn new(system: &System, component: TypeId, history: History) -> Split {
        let before = &system.types[component];
        let copies = before.states.iter().map(|_| Vec::new()).collect();
        let transitions = Transitions::default();
        let mut split = Split { component, history, states: IndexVec::new(), copies, transitions };
        let atoms = system.rules.iter().flat_map(|rule| rule.instance_atoms());
        let created = atoms.filter(|atom| atom.component == component).flat_map(|atom| &atom.initial);
        let mut queue: VecDeque<StateId> = VecDeque::new();
        for &state in before.initial.iter().chain(created) {
            split.copy(state, history.at_start(state), &mut queue);
        }
        split.expand(before, &mut queue);
        // An unreachable state needs a copy too, because interactions, patterns and error conditions may
        // refer to it.
        for state in before.states.indices() {
            if split.copies[state].is_empty() {
                split.copy(state, HistoryValue::Nothing, &mut queue);
                split.expand(before, &mut queue);
            }
        }
        split
    }

    /// Adds the outgoing transitions of the queued copies, and the copies that they reach.
    fn expand(&mut self, before: &ComponentType, queue: &mut VecDeque<StateId>) {
        while let Some(from) = queue.pop_front() {
            let (state, value) = self.states[from];
            for (id, transition) in before.transitions_from(state) {
                let to = self.copy(transition.to, self.history.after(value, id, transition), queue);
                self.transitions.push(Transition { from, port: transition.port, to });
            }
        }
    }

    /// Returns the copy of `state` for this history value. A new copy is also added to the queue.
    fn copy(&mut self, state: StateId, value: HistoryValue, queue: &mut VecDeque<StateId>) -> StateId {
        let known = self.copies[state].iter().find(|&&copy| self.states[copy].1 == value);
        if let Some(&known) = known {
            return known;
        }
        let copy = self.states.push((state, value));
        self.copies[state].push(copy);
        queue.push_back(copy);
        copy
    }

    /// Builds the component type whose states are the copies.
    fn component(&self, before: &ComponentType) -> ComponentType {
        let mut states: IndexVec<StateId, State> = IndexVec::new();
        for &(state, value) in self.states.iter() {
            let State { name, is_final } = &before.states[state];
            let is_new = value != HistoryValue::Nothing && self.history != History::Visited(state);
            let name = match (self.history, value) {
                (_, HistoryValue::Nothing) => name.clone(),
                (History::Visited(visited), _) if visited == state => name.clone(),
                (History::Visited(visited), _) => format!("{name}_after_{}", before.states[visited].name),
                (_, HistoryValue::Visit) => name.clone(),
                (_, HistoryValue::By(id)) => {
                    format!("{name}_from_{}", before.states[before.transitions[id].from].name)
                }
            };
            let name = match is_new {
                true => fresh(name, before.states.iter().chain(states.iter())),
                false => name,
            };
            states.push(State { name, is_final: *is_final });
        }
        ComponentType {
            name: before.name.clone(),
            states,
            initial: self.starts(&before.initial),
            transitions: self.transitions.clone(),
        }
    }

    /// Returns the copies that correspond to the initial states `initial`, in ascending order.
    fn starts(&self, initial: &[StateId]) -> Vec<StateId> {
        let start = |&state: &StateId| {
            let copies = self.copies[state].iter();
            copies.copied().find(|&copy| self.states[copy].1 == self.history.at_start(state))
        };
        let mut starts: Vec<StateId> = initial.iter().filter_map(start).collect();
        starts.sort_unstable();
        starts
    }

    /// Returns all copies of these states, in ascending order.
    fn places(&self, places: &[(TypeId, StateId)]) -> Vec<(TypeId, StateId)> {
        let copies = |&(component, state): &(TypeId, StateId)| match component == self.component {
            true => self.copies[state].iter().map(|&copy| (component, copy)).collect(),
            false => vec![(component, state)],
        };
        let mut all: Vec<_> = places.iter().flat_map(copies).collect();
        all.sort_unstable();
        all
    }

    /// Translates a structural formula to the copies. Rules and ports are unchanged, so the relations are
    /// too.
    fn structural(&self, formula: &StructuralFormula) -> StructuralFormula {
        let mut formula = formula.clone();
        let sets = formula.subformulas.iter_mut().flat_map(|subformula| match subformula {
            Subformula::Literal(structure::Atom::In(_, set), _) => vec![set],
            Subformula::Literal(structure::Atom::Subset(small, large), _) => vec![small, large],
            _ => Vec::new(),
        });
        for set in sets {
            if let Set::States(places) = set {
                *places = self.places(places);
            }
        }
        formula
    }

    /// Translates an error formula to the copies. Returns `None` if it contains a formula over components.
    fn formula(&self, formula: &ErrorFormula) -> Option<ErrorFormula> {
        let all = |parts: &[ErrorFormula]| -> Option<Vec<ErrorFormula>> {
            parts.iter().map(|part| self.formula(part)).collect()
        };
        Some(match formula {
            ErrorFormula::Deadlock | ErrorFormula::Pattern(_) => formula.clone(),
            ErrorFormula::Components(_) => return None,
            ErrorFormula::Structure(formula) => ErrorFormula::Structure(self.structural(formula).into()),
            ErrorFormula::Not(inner) => ErrorFormula::Not(Box::new(self.formula(inner)?)),
            ErrorFormula::And(parts) => ErrorFormula::And(all(parts)?),
            ErrorFormula::Or(parts) => ErrorFormula::Or(all(parts)?),
            ErrorFormula::Count(count) => {
                let mut weights = Vec::with_capacity(count.weights.len());
                for &(component, state, weight) in &count.weights {
                    let places = self.places(&[(component, state)]).into_iter();
                    weights.extend(places.map(|(component, state)| (component, state, weight)));
                }
                weights.sort_unstable();
                ErrorFormula::Count(Count { weights, ..count.clone() })
            }
        })
    }
}

/// Returns `name`, with a numeric suffix if one of `states` already has that name. A clash arises if the
/// model has such a state, or if several transitions connect the same two states.
fn fresh<'a>(name: String, states: impl Iterator<Item = &'a State> + Clone) -> String {
    let is_known = |name: &str| states.clone().any(|state| state.name == name);
    let mut number = 1;
    let mut fresh = name.clone();
    while is_known(&fresh) {
        number += 1;
        fresh = format!("{name}_{number}");
    }
    fresh
}
