//! The estimate that guides a best-first search toward one marking.
//!
//! If many components move independently, exponentially many markings are nearer than the target. The
//! estimate is the sum of each component's distance to its target state in its own automaton, ignoring the
//! other participants.

use std::collections::VecDeque;

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_explicit::pack::Layout;
use paramcheck_explicit::system::State;
use paramcheck_rewriting_rules::component::{ComponentType, TypeId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::Net;

/// For each component type, the shortest distances between all pairs of states.
pub(super) struct Distances(IndexVec<TypeId, Vec<u32>>);

/// The distance between unconnected states: large, but small enough to sum without overflow.
const UNCONNECTED: u32 = 1 << 10;

impl Distances {
    pub(super) fn new(system: &System) -> Distances {
        Distances(system.types.iter().map(distances).collect())
    }

    /// The sum of the local distances of the components of `net` from `state` to `target`.
    pub(super) fn between<S: State>(&self, net: &Net, layout: &Layout, state: &S, target: &S) -> u64 {
        let away = net.components().enumerate().map(|(id, component)| {
            let from = layout.get(state, id).index();
            let to = layout.get(target, id).index();
            u64::from(self.0[component.component_type][from * component.state_count + to])
        });
        away.sum()
    }
}

fn distances(component: &ComponentType) -> Vec<u32> {
    let count = component.states.len();
    let mut distances = vec![UNCONNECTED; count * count];
    for from in 0..count {
        let row = &mut distances[from * count..(from + 1) * count];
        row[from] = 0;
        let mut queue = VecDeque::from([from]);
        while let Some(state) = queue.pop_front() {
            for transition in
                component.transitions.iter().filter(|transition| transition.from.index() == state)
            {
                let to = transition.to.index();
                if row[to] == UNCONNECTED {
                    row[to] = row[state] + 1;
                    queue.push_back(to);
                }
            }
        }
    }
    distances
}
