//! The description of a safe Petri net that the writers of PNML and DOT share.
//!
//! It is built from the net of a system without variables, or by [`Triples::petri_net`](crate::triples::Triples::petri_net).

use paramcheck_rewriting_instance::net::NetTransitionId;
use paramcheck_text::index::Idx;

use super::{Instance, NotEmitted};

/// A place/transition net whose places are partitioned into units. Each unit always has exactly one token.
#[derive(Debug)]
pub struct PetriNet {
    pub(crate) name: String,
    /// The lines of the header, without comment delimiters.
    pub(crate) heading: String,
    /// A plural noun for the meaning of the places.
    pub(crate) place_noun: &'static str,
    pub(crate) units: Vec<Unit>,
    pub(crate) transitions: Vec<Transition>,
}

/// A component or a variable.
#[derive(Debug)]
pub(crate) struct Unit {
    pub(crate) name: String,
    /// The part of the model that it comes from.
    pub(crate) origin: String,
    pub(crate) places: Vec<Place>,
    /// The position of the place that is initially marked.
    pub(crate) initial: usize,
}

/// A state of a component, or a value of a variable.
#[derive(Debug)]
pub(crate) struct Place {
    pub(crate) name: String,
    /// Its name within the unit.
    pub(crate) label: String,
}

/// A transition, which moves the tokens of some units.
#[derive(Debug)]
pub(crate) struct Transition {
    pub(crate) name: String,
    /// Its name in a drawing.
    pub(crate) label: String,
    /// The part of the model that it comes from.
    pub(crate) origin: String,
    pub(crate) moves: Vec<Move>,
}

/// A pair of arcs. The places are given by their positions in the unit, and may be equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Move {
    pub(crate) unit: usize,
    pub(crate) from: usize,
    pub(crate) to: usize,
}

impl Instance<'_> {
    /// Describes the net, with a unit for each component and a transition for every choice.
    ///
    /// # Errors
    /// The quantified interactions have too many choices.
    pub fn petri_net(&self) -> Result<PetriNet, NotEmitted> {
        let net = self.expanded()?;
        let expanded = Instance { net: &net, ..*self };
        let preorder = self.preorder();

        let mut units = Vec::new();
        for component in net.components() {
            let states = self.system.types[component.component_type].states.iter();
            let places = states.map(|state| Place {
                name: format!("{}.{}", component.name, state.name),
                label: state.name.clone(),
            });
            units.push(Unit {
                name: component.name.clone(),
                origin: self.component_origin(component, &preorder),
                places: places.collect(),
                initial: component.initial.index(),
            });
        }

        Ok(PetriNet {
            name: self.system.name().to_owned(),
            heading: expanded.heading(),
            place_noun: "component states",
            units,
            transitions: net.transitions().indices().map(|id| expanded.transition(id, &preorder)).collect(),
        })
    }

    /// Describes a transition. Its label lists only the ports, since the arcs show their components.
    fn transition(&self, id: NetTransitionId, preorder: &[usize]) -> Transition {
        let Instance { system, net, .. } = *self;
        let transition = &net.transitions()[id];
        let mut ports = Vec::new();
        let mut moves = Vec::new();
        for taken in &transition.moves {
            let ty = &system.types[net.components()[taken.component].component_type];
            ports.extend(ty.transitions[taken.transition].port.map(|port| system.ports[port].as_str()));
            moves.push(Move {
                unit: taken.component.index(),
                from: taken.from.index(),
                to: taken.to.index(),
            });
        }

        let name = format!("{}: {}", system.rules[transition.rule].label, net.transition_name(system, id));
        Transition { name, label: ports.join(" "), origin: self.origin(id, preorder), moves }
    }
}
