//! The state graph of a component type, ignoring ports.
//!
//! Sets of states and of edges are bit sets. Self-loops have no edge.

use std::collections::BTreeSet;

use crate::check::rejection::Rejection;
use paramcheck_model::component::{ComponentType, StateId};
use paramcheck_text::bits::ones;
use paramcheck_text::index::Idx;

/// A set of states.
pub(super) type States = u64;

/// A set of edges.
pub(super) type Edges = u128;

/// The set that has only `state`.
pub(super) fn only(state: StateId) -> States {
    1 << state.index()
}

/// Returns the states in `set`, in ascending order.
pub(super) fn states_in(set: States) -> impl Iterator<Item = StateId> {
    ones(set).map(StateId::new)
}

/// The graph of one type.
pub(super) struct Graph {
    /// All its states.
    pub(super) states: States,
    /// Source and target of each edge.
    edges: Vec<[States; 2]>,
}

impl Graph {
    pub(super) fn of(component: &ComponentType) -> Result<Graph, Rejection> {
        let moving = component.transitions.iter().filter(|transition| transition.from != transition.to);
        let edges: BTreeSet<_> = moving.map(|transition| [transition.from, transition.to]).collect();
        if component.states.len() > States::BITS as usize || edges.len() > Edges::BITS as usize {
            let what = "liveness properties where a component type has more than 64 states or 128 edges";
            return Err(Rejection::Unsupported { what });
        }
        let edges = edges.into_iter().map(|ends| ends.map(only)).collect();
        Ok(Graph { states: component.states.indices().map(only).sum(), edges })
    }

    /// The set that has only this edge; empty if there is no such edge.
    pub(super) fn edge(&self, from: StateId, to: StateId) -> Edges {
        self.edges.iter().position(|ends| *ends == [only(from), only(to)]).map_or(0, |at| 1 << at)
    }

    /// The states that are reachable from `start` without visiting `avoided`.
    pub(super) fn reached(&self, start: States, avoided: States) -> States {
        let start = start & !avoided;
        start | self.walk(start, Edges::MAX, avoided, [0, 1])
    }

    /// Whether a closed walk of one or more of `edges` goes through all of `visited` and none of `avoided`.
    pub(super) fn has_tour(&self, edges: Edges, visited: States, avoided: States) -> bool {
        let starts = states_in(visited).next().map_or(self.states, only);
        states_in(starts & !avoided).map(only).any(|start| {
            let gets_everywhere =
                |direction| (visited | start) & !self.walk(start, edges, avoided, direction) == 0;
            gets_everywhere([0, 1]) && gets_everywhere([1, 0])
        })
    }

    /// The states that are reachable from `start` by one or more of `edges`, without visiting `avoided`.
    /// `[from, to]` selects the direction.
    fn walk(&self, start: States, edges: Edges, avoided: States, [from, to]: [usize; 2]) -> States {
        let (mut found, mut before) = (0, None);
        while before.replace(found) != Some(found) {
            for (at, ends) in self.edges.iter().enumerate() {
                if edges >> at & 1 == 1 && ends[from] & (start | found) != 0 {
                    found |= ends[to] & !avoided;
                }
            }
        }
        found
    }
}
