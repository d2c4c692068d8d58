//! Instances of rewriting systems as triples. Each component is an agent whose program counter is its state,
//! and each net transition is one n-party triple. The net already lists the participants, so no partial
//! synchronizations are needed. A [`quantified_interaction`] has one triple per choice of participants.

use paramcheck_base::index::Idx;
use paramcheck_program::expression::Expression;
use paramcheck_program::replay::Replayed;
use paramcheck_program::triple::{
    Action, Agent, Counter, CounterId, Location, LocationId, NotEncoded, OfferId, Structure, Triple,
};
use paramcheck_reference::LabelId;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::rule::Atom;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{ComponentId, Marking, Net, NetTransitionId};

use crate::nets::system::trace::Trace;

pub(crate) mod quantified_interaction;

/// Encodes `net`, an instance of `system`. Triple n is net transition n, counter n is component n, and
/// location n is state n. The triples of quantified interactions come last. Without `some`, the result is
/// linear in the size of the net.
///
/// # Errors
/// There are too many choices of participants.
pub fn encode(system: &System, net: &Net) -> Result<Structure, NotEncoded> {
    let mut structure = Structure::default();
    let mut first_offers = Vec::with_capacity(net.components().len());
    let mut offers = 1;
    for (id, component) in net.components().enumerate() {
        first_offers.push(offers);
        let states = &system.types[component.component_type].states;
        let location = |(position, state): (usize, &paramcheck_rewriting_rules::component::State)| Location {
            offers: vec![OfferId(offers + position as u32)],
            is_final: state.is_final,
            name: state.name.clone(),
        };

        let agent = structure.agents.len() as u32;
        structure.agents.push(Agent { name: component.name.clone(), counter: counter(id) });
        structure.counters.push(Counter {
            name: component.name.clone(),
            agent,
            parent: None,
            locations: states.iter().enumerate().map(location).collect(),
            initial: LocationId::new(component.initial.index()),
        });
        offers += states.len() as u32;
    }

    for (id, transition) in net.transitions().enumerate() {
        let mut moves = transition.moves.clone();
        moves.sort_by_key(|local_move| local_move.component);
        let label = structure.labels.push(net.transition_name(system, id));
        let offer = |component: usize, state: usize| OfferId(first_offers[component] + state as u32);

        structure.triples.push(Triple {
            entry: moves
                .iter()
                .map(|local_move| {
                    (
                        counter(local_move.component),
                        offer(local_move.component.index(), local_move.from.index()),
                    )
                })
                .collect(),
            exit: moves
                .iter()
                .map(|local_move| (counter(local_move.component), LocationId::new(local_move.to.index())))
                .collect(),
            agents: moves.iter().map(|local_move| local_move.component.index() as u32).collect(),
            ..step(label)
        });
    }

    quantified_interaction::add(system, net, &mut structure, OfferId(offers))?;
    structure.architecture.groups = groups(system, net);
    Ok(structure)
}

/// Returns one group for each node of the rewriting tree, from the leaves to the root, with a component of each atom.
fn groups(system: &System, net: &Net) -> Vec<Vec<u32>> {
    let nodes = &net.tree().nodes;
    let mut groups: Vec<Vec<u32>> = vec![Vec::new(); nodes.len()];
    for (position, node) in nodes.iter().enumerate().rev() {
        let mut created = (0..).map(|atom| net.component_at(position, atom));
        let mut children = node.children.iter();
        let members = system.rules[node.rule].atoms.iter().filter_map(|atom| match atom {
            Atom::Instance(_) => created.next()?.map(|id| id.index() as u32),
            Atom::Predicate(_) => groups[*children.next()?].first().copied(),
        });
        groups[position] = members.collect();
    }
    groups.into_iter().rev().collect()
}

/// Creates a step without participants.
fn step(label: LabelId) -> Triple {
    Triple {
        entry: Vec::new(),
        guard: Expression::TRUE,
        action: Action::Step(label),
        assignments: Vec::new(),
        exit: Vec::new(),
        cases: Vec::new(),
        agents: Vec::new(),
        via: None,
    }
}

/// Converts a run of the triples of `net` to a trace, which must still be replayed. Returns `None` if a step
/// is not a transition of the net.
pub fn decode(net: &Net, run: &Replayed) -> Option<Trace> {
    let markings =
        run.states.iter().map(|state| state.counters.iter().map(|at| StateId::new(at.index())).collect());
    let markings: Vec<Marking> = markings.collect();
    let steps = run.steps.iter().zip(markings.windows(2)).map(|(id, pair)| {
        let Some(position) = id.index().checked_sub(net.transitions().len()) else {
            return Some(net.transitions()[NetTransitionId::new(id.index())].clone());
        };
        let (taken, _) = quantified_interaction::parties(net).nth(position)?;
        let roles = net
            .roles()
            .iter()
            .find(|roles| (roles.node, roles.interaction) == (taken.node, taken.interaction))?;
        roles.between(&pair[0], &pair[1])
    });
    Some(Trace { steps: steps.collect::<Option<_>>()?, markings })
}

/// The counter of a component.
pub(crate) fn counter(component: ComponentId) -> CounterId {
    CounterId::new(component.index())
}

/// The locations of states.
pub(crate) fn locations(states: &[StateId]) -> Vec<LocationId> {
    states.iter().map(|state| LocationId::new(state.index())).collect()
}

#[cfg(test)]
mod tests;
