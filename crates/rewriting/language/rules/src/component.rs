//! Component types: finite state machines whose transitions are labeled with ports (Bozga and Iosif, FACS
//! 2021, section 2).

use std::collections::BTreeMap;
use std::ops::Deref;

use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};

define_index! {
    /// The index of a component type in a system.
    pub struct TypeId;
    /// The index of a state in a component type.
    pub struct StateId;
    /// The index of a transition in a component type.
    pub struct TransitionId;
    /// The index of a port name. Several component types may share a port name.
    pub struct PortId;
}

/// A component type: the state machine that each component of the type runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComponentType {
    /// The name of the type.
    pub name: String,
    /// The states. There is at least one.
    pub states: IndexVec<StateId, State>,
    /// The possible initial states of `Type(x)`, in ascending order. Each instance chooses one of them per
    /// component. The list may be empty if every atom of this type specifies its own initial states.
    pub initial: Vec<StateId>,
    /// The transitions, without duplicates.
    pub transitions: Transitions,
}

/// A state of a component type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct State {
    /// The name of the state.
    pub name: String,
    /// Whether the state is declared `final`, that is, a valid end state.
    pub is_final: bool,
}

/// A transition of a component type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transition {
    /// The source state.
    pub from: StateId,
    /// The port, or `None` for an internal transition, which fires without synchronization.
    pub port: Option<PortId>,
    /// The target state, which may equal `from`.
    pub to: StateId,
}

/// The transitions of a component type, indexed by port and by source state. The collection is append-only,
/// so the indexes cannot become stale.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Transitions {
    all: IndexVec<TransitionId, Transition>,
    by_port: BTreeMap<Option<PortId>, Vec<TransitionId>>,
    by_source: BTreeMap<StateId, Vec<TransitionId>>,
}

impl Transitions {
    /// Appends a transition and returns its id.
    pub fn push(&mut self, transition: Transition) -> TransitionId {
        let port = transition.port;
        let from = transition.from;
        let id = self.all.push(transition);
        self.by_port.entry(port).or_default().push(id);
        self.by_source.entry(from).or_default().push(id);
        id
    }

    /// Returns the transitions listed in an index entry, in ascending order of id.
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
    /// Returns the transitions whose source is `state`.
    pub fn transitions_from(&self, state: StateId) -> impl Iterator<Item = (TransitionId, &Transition)> {
        self.transitions.listed(self.transitions.by_source.get(&state))
    }

    /// Returns the transitions labeled with `port`.
    pub fn transitions_on(&self, port: PortId) -> impl Iterator<Item = (TransitionId, &Transition)> {
        self.transitions.listed(self.transitions.by_port.get(&Some(port)))
    }

    /// Returns the internal transitions, which have no port.
    pub fn internal_transitions(&self) -> impl Iterator<Item = (TransitionId, &Transition)> {
        self.transitions.listed(self.transitions.by_port.get(&None))
    }

    /// Looks up a state by name.
    pub fn state_named(&self, name: &str) -> Option<StateId> {
        self.states.iter().position(|state| state.name == name).map(StateId::new)
    }
}
