//! Port splitting: a system transformation that gives each phase of a protocol its own ports.
//!
//! [`Phases::new`] takes the combinations of transitions that were observed to fire together during
//! exploration. A *phase* is a set of transitions, and transitions that fire together, directly or
//! transitively, are in the same phase. [`Phases::split`] builds a system in which combinations that mix
//! phases cannot fire.
//!
//! A transition that never fired keeps its partners in every phase, so only mixed combinations are lost. The
//! split system therefore has every run of the original in which no mixed combination fires. This module does
//! not check whether a mixed combination can ever fire.
//!
//! All transitions on the ports of a quantified interaction form one phase, because an `all` would ignore a
//! component that no longer has its port.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_text::index::IndexVec;

use crate::component::{ComponentType, PortId, Transition, TransitionId, Transitions, TypeId};
use crate::quantified_interaction::Quantified;
use crate::rule::{Combination, Interaction, Rule};
use crate::system::System;

#[cfg(test)]
mod tests;

/// A transition of a component type.
type Local = (TypeId, TransitionId);

/// The number of the first phase.
const FIRST: usize = 1;

/// An assignment of transitions to phases.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Phases {
    /// The phase of each transition that fired in an interaction.
    of: BTreeMap<Local, usize>,
    /// For each port, the phases of its transitions that fired, in ascending order.
    ports: IndexVec<PortId, Vec<usize>>,
}

impl Phases {
    /// Computes the phases from the combinations that were observed to fire (`fired`) and those that were not
    /// (`never`). Groups of transitions share a phase unless a combination in `never` requires separating
    /// them.
    pub fn new<'a>(
        system: &System,
        fired: impl IntoIterator<Item = &'a Combination>,
        never: impl IntoIterator<Item = &'a Combination>,
    ) -> Phases {
        let mut groups = Groups::default();
        for combination in fired {
            for &local in combination {
                groups.unite(combination[0], local);
            }
        }
        let interactions = system.rules.iter().flat_map(|rule| &rule.interactions);
        for interaction in interactions.filter(|interaction| interaction.is_quantified()) {
            let locals = transitions_of(system, interaction);
            for &local in locals.iter() {
                groups.unite(locals[0], local);
            }
        }
        let mut apart: BTreeMap<Local, BTreeSet<Local>> = BTreeMap::new();
        for combination in never {
            let roots: BTreeSet<Local> =
                combination.iter().filter_map(|&local| groups.root_if_known(local)).collect();
            for &root in &roots {
                apart.entry(root).or_default().extend(roots.iter().copied().filter(|&other| other != root));
            }
        }
        // Color the groups greedily. Two groups need different phases only if some combination mixes them.
        let mut numbers: BTreeMap<Local, usize> = BTreeMap::new();
        for root in groups.roots() {
            let taken: BTreeSet<usize> = apart
                .get(&root)
                .into_iter()
                .flatten()
                .filter_map(|other| numbers.get(other).copied())
                .collect();
            let free = (FIRST..).find(|number| !taken.contains(number));
            numbers.insert(root, free.unwrap_or(FIRST));
        }
        let known: Vec<Local> = groups.parents.keys().copied().collect();
        let of = known.into_iter().filter_map(|local| Some((local, *numbers.get(&groups.root(local))?)));
        let of: BTreeMap<Local, usize> = of.collect();
        let mut ports: IndexVec<PortId, BTreeSet<usize>> =
            system.ports.iter().map(|_| BTreeSet::new()).collect();
        for (&(component, id), &phase) in &of {
            if let Some(port) = system.types[component].transitions[id].port {
                ports[port].insert(phase);
            }
        }
        Phases { of, ports: ports.iter().map(|phases| phases.iter().copied().collect()).collect() }
    }

    /// Whether a combination mixes phases, and is therefore missing from the split system.
    pub fn mixes(&self, combination: &Combination) -> bool {
        let mut phases = combination.iter().filter_map(|local| self.of.get(local));
        let first = phases.next();
        phases.any(|phase| Some(phase) != first)
    }

    /// Returns the number of phases in which a port is used. A port with at most one phase keeps its name.
    pub fn of_port(&self, port: PortId) -> usize {
        self.ports[port].len()
    }

    /// Returns the new port name of a transition that fired, such as `up2`.
    pub fn port_of(&self, system: &System, (component, id): Local) -> Option<String> {
        let port = system.types[component].transitions[id].port?;
        Some(self.name(system, port, *self.of.get(&(component, id))?))
    }

    /// Returns the names of the ports that replace `port`, such as `up1` and `up2`.
    pub fn names(&self, system: &System, port: PortId) -> Vec<String> {
        self.ports[port].iter().map(|&phase| self.name(system, port, phase)).collect()
    }

    fn name(&self, system: &System, port: PortId, phase: usize) -> String {
        let name = &system.ports[port];
        let Some(number) = self.ports[port].iter().position(|&known| known == phase) else {
            return name.clone();
        };
        if self.of_port(port) <= 1 {
            return name.clone();
        }
        // Avoid clashes with existing ports: the model may have both `up` and `up1`.
        let ends = |end: &str| {
            let numbers = FIRST..FIRST + self.of_port(port);
            numbers
                .map(|number| format!("{name}{end}{number}"))
                .any(|new| system.ports.iter().any(|existing| *existing == new))
        };
        let mut end = String::new();
        while ends(&end) {
            end.push('_');
        }
        format!("{name}{end}{}", number + FIRST)
    }

    /// Builds the system in which each phase has its own ports.
    pub fn split(&self, system: &System) -> System {
        let mut ports = Ports { phases: self, system, names: IndexVec::new(), numbers: BTreeMap::new() };
        let wanted = self.wanted(system);
        let mut split = system.without_liveness();
        for (component, definition) in system.types.enumerate() {
            let mut transitions = Transitions::default();
            for (id, transition) in definition.transitions.enumerate() {
                let Some(port) = transition.port else {
                    transitions.push(transition.clone());
                    continue;
                };
                for phase in self.phases_of((component, id), port, &wanted) {
                    transitions
                        .push(Transition { port: Some(ports.number(port, phase)), ..transition.clone() });
                }
            }
            split.types[component].transitions = transitions;
        }
        for rule in split.rules.iter_mut() {
            let interactions = rule
                .interactions
                .iter()
                .flat_map(|interaction| self.interactions(interaction, &wanted, &mut ports));
            let interactions: Vec<Interaction> = interactions.collect();
            let is_possible = |interaction: &Interaction| has_all(&split.types, rule, interaction);
            rule.interactions = interactions.into_iter().filter(is_possible).collect();
        }
        split.ports = ports.names;
        split
    }

    /// Returns, for each port, its own phases and those of all ports that it shares an interaction with. A
    /// transition on the port that never fired may find partners in any of these phases.
    fn wanted(&self, system: &System) -> IndexVec<PortId, BTreeSet<usize>> {
        // The first phase is always included, so that transitions that never fired can synchronize with each
        // other.
        let own = self.ports.iter().map(|phases| phases.iter().copied().chain([FIRST]).collect());
        let mut wanted: IndexVec<PortId, BTreeSet<usize>> = own.collect();
        for interaction in system.rules.iter().flat_map(|rule| &rule.interactions) {
            let all: BTreeSet<usize> =
                interaction.participants.iter().flat_map(|&(port, _)| self.ports[port].clone()).collect();
            for &(port, _) in &interaction.participants {
                wanted[port].extend(&all);
            }
        }
        wanted
    }

    fn phases_of(
        &self,
        local: Local,
        port: PortId,
        wanted: &IndexVec<PortId, BTreeSet<usize>>,
    ) -> Vec<usize> {
        match self.of.get(&local) {
            Some(&phase) => vec![phase],
            None => wanted[port].iter().copied().collect(),
        }
    }

    /// Returns one copy of an interaction for each phase that is possible for all its ports.
    fn interactions(
        &self,
        interaction: &Interaction,
        wanted: &IndexVec<PortId, BTreeSet<usize>>,
        ports: &mut Ports<'_>,
    ) -> Vec<Interaction> {
        let named = interaction.participants.iter().map(|&(port, _)| wanted[port].clone());
        let quantified = interaction.quantified.iter();
        let mut sets = named.chain(quantified.map(|part| self.ports[part.port].iter().copied().collect()));
        let Some(first) = sets.next() else { return vec![interaction.clone()] };
        let common = sets.fold(first, |common, phases| &common & &phases);
        let of_phase = |phase: usize| Interaction {
            link: None,
            quantified: interaction
                .quantified
                .iter()
                .map(|part| Quantified { port: ports.number(part.port, phase), ..part.clone() })
                .collect(),
            participants: interaction
                .participants
                .iter()
                .map(|&(port, variable)| (ports.number(port, phase), variable))
                .collect(),
        };
        common.into_iter().map(of_phase).collect()
    }
}

/// Returns the transitions of all types on the ports of an interaction.
fn transitions_of(system: &System, interaction: &Interaction) -> Vec<Local> {
    let named = interaction.participants.iter().map(|&(port, _)| port);
    let mut locals = Vec::new();
    for port in named.chain(interaction.quantified.iter().map(|part| part.port)) {
        for (component, definition) in system.types.enumerate() {
            locals.extend(definition.transitions_on(port).map(|(id, _)| (component, id)));
        }
    }
    locals
}

/// Whether every participant of an interaction has a possible type with its port.
fn has_all(types: &IndexVec<TypeId, ComponentType>, rule: &Rule, interaction: &Interaction) -> bool {
    interaction.participants.iter().all(|&(port, variable)| {
        rule.variables[variable].types.iter().any(|&id| types[id].transitions_on(port).next().is_some())
    })
}

/// The ports of a split system.
struct Ports<'a> {
    phases: &'a Phases,
    system: &'a System,
    names: IndexVec<PortId, String>,
    numbers: BTreeMap<(PortId, usize), PortId>,
}

impl Ports<'_> {
    fn number(&mut self, port: PortId, phase: usize) -> PortId {
        if let Some(&known) = self.numbers.get(&(port, phase)) {
            return known;
        }
        let number = self.names.push(self.phases.name(self.system, port, phase));
        self.numbers.insert((port, phase), number);
        number
    }
}

/// A union-find structure over transitions that fire together.
#[derive(Default)]
struct Groups {
    parents: BTreeMap<Local, Local>,
}

impl Groups {
    fn unite(&mut self, local: Local, other: Local) {
        let local = self.root(local);
        let other = self.root(other);
        let first = local.min(other);
        let second = local.max(other);
        self.parents.insert(second, first);
        self.parents.insert(first, first);
    }

    fn root(&self, mut local: Local) -> Local {
        while let Some(&parent) = self.parents.get(&local)
            && parent != local
        {
            local = parent;
        }
        local
    }

    fn root_if_known(&self, local: Local) -> Option<Local> {
        self.parents.contains_key(&local).then(|| self.root(local))
    }

    fn roots(&self) -> impl Iterator<Item = Local> + '_ {
        self.parents.iter().filter(|(local, parent)| local == parent).map(|(&local, _)| local)
    }
}
