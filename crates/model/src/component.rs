//! Component types: finite state machines whose transitions carry ports (paper, section 2).

pub mod print;

use std::collections::BTreeMap;
use std::ops::Deref;

use paramcheck_text::define_index;
use paramcheck_text::index::{Idx, IndexVec};

define_index! {
    /// A component type of a system.
    pub struct TypeId;
    /// A state of a component type.
    pub struct StateId;
    /// A transition of a component type.
    pub struct TransitionId;
    /// A port name; several component types may have it.
    pub struct PortId;
}

/// A component type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComponentType {
    /// Its name.
    pub name: String,
    /// Its states; at least one.
    pub states: IndexVec<StateId, State>,
    /// Where `Type(x)` may start, ascending; one is chosen per instance. May be empty, if every
    /// instance of the type names its initial states itself.
    pub initial: Vec<StateId>,
    /// Its transitions, without duplicates.
    pub transitions: Transitions,
}

/// A state of a component type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct State {
    /// Its name.
    pub name: String,
    /// Whether a component may rest here (`final`).
    pub is_final: bool,
}

/// A transition of a component type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transition {
    /// The state left.
    pub from: StateId,
    /// The port it offers; `None`: internal, it fires alone.
    pub port: Option<PortId>,
    /// The state entered; may be `from`.
    pub to: StateId,
}

/// The transitions of a component type, indexed by port and by source state. They can only be added, so the indexes
/// cannot become stale.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Transitions {
    all: IndexVec<TransitionId, Transition>,
    by_port: BTreeMap<Option<PortId>, Vec<TransitionId>>,
    by_source: BTreeMap<StateId, Vec<TransitionId>>,
}

impl Transitions {
    /// Appends a transition and returns its id.
    pub fn push(&mut self, transition: Transition) -> TransitionId {
        let (port, from) = (transition.port, transition.from);
        let id = self.all.push(transition);
        self.by_port.entry(port).or_default().push(id);
        self.by_source.entry(from).or_default().push(id);
        id
    }

    /// The transitions of an entry of an index, by ascending id.
    fn listed<'a>(
        &'a self,
        entry: Option<&'a Vec<TransitionId>>,
    ) -> impl Iterator<Item = (TransitionId, &'a Transition)> {
        entry.map_or(&[][..], Vec::as_slice).iter().map(|&id| (id, &self.all[id]))
    }
}

impl Deref for Transitions {
    type Target = IndexVec<TransitionId, Transition>;

    fn deref(&self) -> &Self::Target {
        &self.all
    }
}

impl FromIterator<Transition> for Transitions {
    fn from_iter<I: IntoIterator<Item = Transition>>(all: I) -> Self {
        let mut transitions = Transitions::default();
        for transition in all {
            transitions.push(transition);
        }
        transitions
    }
}

impl<'a> IntoIterator for &'a Transitions {
    type Item = &'a Transition;
    type IntoIter = std::slice::Iter<'a, Transition>;

    fn into_iter(self) -> Self::IntoIter {
        self.all.iter()
    }
}

impl ComponentType {
    /// The transitions that leave `state`.
    pub fn transitions_from(&self, state: StateId) -> impl Iterator<Item = (TransitionId, &Transition)> {
        self.transitions.listed(self.transitions.by_source.get(&state))
    }

    /// The transitions that offer `port`.
    pub fn transitions_on(&self, port: PortId) -> impl Iterator<Item = (TransitionId, &Transition)> {
        self.transitions.listed(self.transitions.by_port.get(&Some(port)))
    }

    /// The transitions without a port.
    pub fn internal_transitions(&self) -> impl Iterator<Item = (TransitionId, &Transition)> {
        self.transitions.listed(self.transitions.by_port.get(&None))
    }

    /// The state called `name`.
    pub fn state_named(&self, name: &str) -> Option<StateId> {
        self.states.iter().position(|state| state.name == name).map(StateId::new)
    }
}
