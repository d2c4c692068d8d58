//! The local state graph of a component type. Sets of states and of edges are bit sets.

use itertools::Itertools;

use paramcheck_model::component::{ComponentType, StateId, Transition};
use paramcheck_text::bits::ones;
use paramcheck_text::index::Idx;

/// A set of states.
pub(super) type States = u64;

/// A set of edges.
pub(super) type Edges = u128;

/// The set of one state.
pub(super) fn bit(state: StateId) -> States {
    1 << state.index()
}

/// The set of these states.
pub(super) fn set_of(states: impl IntoIterator<Item = StateId>) -> States {
    states.into_iter().fold(0, |all, state| all | bit(state))
}

/// The states of a set, ascending.
pub(super) fn members(states: States) -> impl Iterator<Item = StateId> {
    ones(states).map(StateId::new)
}

/// An *edge* is a pair of different states with a transition between them.
pub(super) struct Graph {
    /// All states.
    pub(super) states: States,
    /// All edges.
    pub(super) edges: Edges,
    list: Vec<(StateId, StateId)>,
}

impl Graph {
    /// `None` if there are more states or edges than bits.
    pub(super) fn new(component: &ComponentType) -> Option<Self> {
        let all = component.transitions.iter().map(|transition| (transition.from, transition.to));
        let list = all.filter(|(from, to)| from != to).sorted().dedup().collect_vec();
        (component.states.len() <= States::BITS as usize && list.len() <= Edges::BITS as usize).then(|| {
            Graph {
                states: set_of(component.states.indices()),
                edges: (0..list.len()).fold(0, |all, edge| all | 1 << edge),
                list,
            }
        })
    }

    /// Returns the edge of a transition, or the empty set for a self-loop.
    pub(super) fn edge(&self, transition: &Transition) -> Edges {
        self.list.binary_search(&(transition.from, transition.to)).map_or(0, |edge| 1 << edge)
    }

    /// Source and target of some edges.
    pub(super) fn ends(&self, edges: Edges) -> impl Iterator<Item = (StateId, StateId)> {
        let [low, high] = [edges as u64, (edges >> 64) as u64];
        ones(low).chain(ones(high).map(|edge| edge + 64)).map(|edge| self.list[edge])
    }

    /// Returns the states reachable from `start` without visiting `avoided`.
    pub(super) fn reach(&self, start: States, avoided: States) -> States {
        self.around(start & !avoided, self.edges, avoided).0
    }

    /// Returns the states reachable from `start`, and the states that can reach it.
    fn around(&self, start: States, edges: Edges, avoided: States) -> (States, States) {
        let mut found = (start, start);
        loop {
            let before = found;
            for (from, to) in self.ends(edges).map(|(from, to)| (bit(from) & !avoided, bit(to) & !avoided)) {
                found.0 |= if found.0 & from == 0 { 0 } else { to };
                found.1 |= if found.1 & to == 0 { 0 } else { from };
            }
            if found == before {
                return found;
            }
        }
    }

    /// Whether `edges` contain a nonempty closed walk through all `visited` states and no `avoided` state.
    pub(super) fn has_tour(&self, visited: States, edges: Edges, avoided: States) -> bool {
        let is_on_tour = |state| {
            let (forward, backward) = self.around(bit(state), edges, avoided);
            forward & backward != bit(state) && visited & !(forward & backward) == 0
        };
        match members(visited).next() {
            Some(state) => visited & avoided == 0 && is_on_tour(state),
            None => members(self.states & !avoided).any(is_on_tour),
        }
    }
}
