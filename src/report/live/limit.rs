//! A limit that is left, by name: who moves, who stays, who waits in vain, and what goes on for ever.

use serde::Serialize;

use crate::report::{Place, Step, build};
use paramcheck_invariants::direct::live::Limit;
use paramcheck_model::system::System;
use paramcheck_nets::instance::net::Net;

/// What a run that violates a property might look like in the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LimitReport {
    /// Per component, where it is again and again.
    pub visited: Vec<Visited>,
    /// Who waits in vain, if the property is about each component by itself.
    pub waiting: Option<String>,
    /// The transitions that fire again and again, in any order; none if the run ends.
    pub recurring: Vec<Step>,
    /// A marking that recurs, or the last one.
    pub marking: Vec<Place>,
}

/// Where a component is again and again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Visited {
    /// Its name.
    pub component: String,
    /// One state if it stays, several if it moves.
    pub states: Vec<String>,
}

impl LimitReport {
    /// `net` is the instance of `limit`.
    pub(super) fn new(system: &System, net: &Net, limit: &Limit) -> Self {
        let visited = limit.visited(net);
        let visited = net.components().iter().zip(&visited).map(|(component, visited)| {
            let states = &system.types[component.component_type].states;
            let states = visited.iter().map(|&state| states[state].name.clone()).collect();
            Visited { component: component.name.clone(), states }
        });
        LimitReport {
            visited: visited.collect(),
            waiting: limit.waiting.map(|id| net.components()[id].name.clone()),
            recurring: limit
                .recurring
                .iter()
                .map(|&id| build::step(system, net, &net.transitions()[id]))
                .collect(),
            marking: build::marking(system, net, &limit.marking),
        }
    }
}
