//! Parses exported PNML with an XML library, and checks that the net and its markings are unchanged.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_successors::export::emit::pnml;
use paramcheck_rewriting_test_support::formats::petri::{PlaceTransitionNet, reachable, read};
use paramcheck_test_support::scale::is_sampled;

use super::{Explored, corpus};

/// The net that should have been written.
fn expected(explored: &Explored) -> PlaceTransitionNet {
    let Explored { system, net, .. } = explored;
    let net = net.expanded(usize::MAX).unwrap();
    let mut result = PlaceTransitionNet::default();
    for component in net.components() {
        let first = result.places.len();
        for (state, definition) in system.types[component.component_type].states.enumerate() {
            let tokens = u32::from(state == component.initial);
            result.places.push((format!("{}.{}", component.name, definition.name), tokens));
        }
        result.units.push((first..result.places.len()).collect());
    }
    for (id, transition) in net.transitions().enumerate() {
        let name = format!("{}: {}", system.rules[transition.rule].label, net.transition_name(system, id));
        let before = transition.moves.iter().map(|m| net.place(m.component, m.from).index()).collect();
        let after = transition.moves.iter().map(|m| net.place(m.component, m.to).index()).collect();
        result.transitions.push((name, before, after));
    }
    result
}

pub(super) fn check(explored: &Explored) {
    let net = read(&pnml(&explored.instance()).unwrap());
    pretty_assertions::assert_eq!(net, expected(explored), "{}", explored.name);
    assert_eq!(reachable(&net), explored.states, "{}", explored.name);
}

#[test]
fn nets_are_read_as_they_are() {
    corpus(|name| is_sampled(name, 20)).iter().for_each(check);
}
