//! Divides the state of a structure among components.
//!
//! A *slot* is a counter or a variable; the counters are numbered first. Each agent is a component, and so is each
//! process of the architecture. The remaining variables form the environment.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_program::Structure;
use paramcheck_program::evolution::State;
use paramcheck_program::expression::{DefinitionId, Expression, Reference, VariableId};
use paramcheck_program::triple::LocationId;

pub(super) struct Slots<'a> {
    pub(super) structure: &'a Structure,
    /// The component of each slot.
    pub(super) owners: Vec<u32>,
    /// The name and the slots of each component.
    pub(super) names: Vec<String>,
    pub(super) owned: Vec<Vec<usize>>,
    /// The slots that each definition reads.
    definitions: IndexVec<DefinitionId, BTreeSet<usize>>,
}

impl<'a> Slots<'a> {
    pub(super) fn new(structure: &'a Structure) -> Self {
        let mut names = structure.agents.iter().map(|agent| agent.name.clone()).collect_vec();
        // The components of a protocol own variables, but are not agents.
        let count = structure
            .variables
            .iter()
            .filter_map(|variable| variable.agent)
            .chain(structure.counters.iter().map(|counter| counter.agent))
            .max();
        names.extend(
            (names.len() as u32..count.map_or(0, |last| last + 1))
                .map(|number| format!("component {}", number + 1)),
        );

        let mut owners = structure.variables.iter().map(|variable| variable.agent).collect_vec();
        for (name, variables) in &structure.architecture.processes {
            variables.iter().for_each(|id| owners[id.index()] = Some(names.len() as u32));
            names.push((*name).to_owned());
        }

        let environment = names.len() as u32;
        names.extend((owners.contains(&None) || names.is_empty()).then(|| "environment".to_owned()));
        let variables = owners.into_iter().map(|owner| owner.unwrap_or(environment));
        let owners = structure.counters.iter().map(|counter| counter.agent).chain(variables).collect_vec();

        let mut owned = vec![Vec::new(); names.len()];
        owners.iter().enumerate().for_each(|(slot, owner)| owned[*owner as usize].push(slot));

        let mut slots = Slots { structure, owners, names, owned, definitions: IndexVec::new() };
        for definition in &structure.definitions {
            slots.definitions.push(slots.read_by(&definition.value));
        }
        slots
    }

    pub(super) fn of(&self, variable: VariableId) -> usize {
        self.structure.counters.len() + variable.index()
    }

    pub(super) fn variable(&self, slot: usize) -> Option<VariableId> {
        slot.checked_sub(self.structure.counters.len()).map(VariableId::new)
    }

    pub(super) fn read_by(&self, expression: &Expression) -> BTreeSet<usize> {
        let mut read = BTreeSet::new();
        expression.atoms(&mut |atom| match atom {
            Reference::Variable(id) => read.extend([self.of(*id)]),
            Reference::At(counter, _) => read.extend([counter.index()]),
            Reference::Defined(id) | Reference::Truth(id) => read.extend(&self.definitions[*id]),
            Reference::Element(array, index) => {
                read.extend(
                    self.structure.arrays[*array]
                        .variables()
                        .map(|id| self.of(id))
                        .chain(self.read_by(index)),
                );
            }
        });
        read
    }

    /// Returns the parts of a conjunction.
    pub(super) fn conjuncts<'e>(&self, expression: &'e Expression) -> Vec<&'e Expression>
    where
        'a: 'e,
    {
        match expression {
            Expression::All(parts) => parts.iter().flat_map(|part| self.conjuncts(part)).collect(),
            Expression::Atom(Reference::Truth(id)) => self.conjuncts(&self.structure.definitions[*id].value),
            _ => vec![expression],
        }
    }

    pub(super) fn holds(&self, expression: &Expression, state: &State) -> bool {
        self.structure.value(expression, state).is_some_and(|value| value != 0)
    }

    /// Returns a state in which slots can be set for an evaluation.
    pub(super) fn scratch(&self) -> State {
        let Structure { counters, variables, .. } = self.structure;
        State {
            counters: counters.iter().map(|counter| counter.initial).collect(),
            values: variables.iter().map(|variable| variable.least).collect(),
        }
    }

    pub(super) fn get(&self, state: &State, slots: &[usize]) -> Vec<i64> {
        let value = |&slot: &usize| match self.variable(slot) {
            Some(id) => state.values[id.index()],
            None => state.counters[slot].index() as i64,
        };
        slots.iter().map(value).collect()
    }

    pub(super) fn set(&self, state: &mut State, slots: &[usize], values: &[i64]) {
        for (&slot, &value) in slots.iter().zip(values) {
            match self.variable(slot) {
                Some(id) => state.values[id.index()] = value,
                None => state.counters[slot] = LocationId::new(value as usize),
            }
        }
    }
}
