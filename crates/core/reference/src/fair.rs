//! Fair cycles in a stored graph, by repeated decomposition into strongly connected components (Emerson and Lei
//! 1987).
//!
//! Every condition is a Streett pair on transitions: a cycle with a request must also have a response. Büchi
//! acceptance and weak fairness are the special case in which every transition is one or the other.

use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::graph::components;
use paramcheck_base::limits::Stop;

use crate::graph::{Graph, Numbering};
use crate::incomplete::Meter;
use crate::tree::Tree;

/// The number of marks whose evaluation is one unit of work.
const MARKS_PER_UNIT: usize = 16;

/// The role of a transition in a condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Mark {
    Neutral,
    Request,
    /// A response, whether or not it is also a request.
    Response,
}

/// A transition of a graph.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Edge {
    /// The number of its source.
    pub(crate) source: usize,
    /// Its index among the transitions of the source.
    pub(crate) step: usize,
}

/// A search for a cycle that satisfies all conditions.
pub(crate) struct FairSearch<'a, S, L, C> {
    pub(crate) graph: &'a Graph<S, L>,
    pub(crate) conditions: &'a [C],
    pub(crate) mark: &'a dyn Fn(Edge, &C) -> Mark,
}

impl<S, L, C> FairSearch<'_, S, L, C> {
    /// A fair cycle through the state with the smallest number that lies on one.
    pub(crate) fn cycle(&self, meter: &mut Meter<'_>) -> Result<Option<Vec<Edge>>, Stop> {
        let sources = self.graph.transitions.iter().enumerate();
        let all = sources.flat_map(|(source, steps)| (0..steps.len()).map(move |step| Edge { source, step }));
        let mut open: Vec<Vec<Edge>> = vec![all.collect()];
        let mut fair = Vec::new();
        while let Some(edges) = open.pop() {
            meter.charge(edges.len())?;
            for mut component in self.components(&edges) {
                let size = component.len();
                for condition in self.conditions {
                    meter.charge(component.len().div_ceil(MARKS_PER_UNIT))?;
                    if !self.responds(&component, condition) {
                        component.retain(|edge| (self.mark)(*edge, condition) != Mark::Request);
                    }
                }
                if component.len() == size { &mut fair } else { &mut open }.push(component);
            }
        }
        fair.into_iter().min().map(|component| self.tour(&component, meter)).transpose()
    }

    fn target(&self, edge: Edge) -> usize {
        self.graph.transitions[edge.source][edge.step].1
    }

    fn responds(&self, edges: &[Edge], condition: &C) -> bool {
        edges.iter().any(|edge| (self.mark)(*edge, condition) == Mark::Response)
    }

    /// The inner edges of each strongly connected component of `edges` that has any, in their original order.
    fn components(&self, edges: &[Edge]) -> Vec<Vec<Edge>> {
        let states: Numbering<usize> = edges.iter().map(|edge| edge.source).collect();
        let ends = |edge: &Edge| {
            Some((states.get_index_of(&edge.source)?, states.get_index_of(&self.target(*edge))?))
        };
        let mut successors = vec![Vec::new(); states.len()];
        for (source, target) in edges.iter().filter_map(ends) {
            successors[source].push(target as u32);
        }
        let component = components(states.len(), |state| &successors[state]);
        let mut inner = vec![Vec::new(); states.len()];
        for edge in edges {
            if let Some((source, target)) = ends(edge)
                && component[source] == component[target]
            {
                inner[component[source] as usize].push(*edge);
            }
        }
        inner.retain(|edges| !edges.is_empty());
        inner
    }

    /// A cycle through the first state of a component, with a response to every condition that has one in it.
    fn tour(&self, component: &[Edge], meter: &mut Meter<'_>) -> Result<Vec<Edge>, Stop> {
        let start = component[0].source;
        let outgoing = component.iter().copied().into_group_map_by(|edge| edge.source);
        let mut extend = |cycle: &mut Vec<Edge>, is_last: &dyn Fn(Edge) -> bool| {
            let from = cycle.last().map_or(start, |edge| self.target(*edge));
            // The wanted edges lead to `None`.
            let path = Tree::shortest_run([Some(from)], |state, each| {
                let Some(state) = *state else { return Ok(ControlFlow::Break(())) };
                for &edge in &outgoing[&state] {
                    meter.charge(1)?;
                    each(edge, (!is_last(edge)).then(|| self.target(edge)));
                }
                Ok::<_, Stop>(ControlFlow::Continue(()))
            })?;
            let Some(path) = path else { unreachable!("a component is strongly connected") };
            cycle.extend(path.positions.into_iter().filter_map(|(_, edge)| edge));
            Ok::<(), Stop>(())
        };
        let mut cycle = Vec::new();
        for condition in self.conditions {
            if !self.responds(&cycle, condition) && self.responds(component, condition) {
                extend(&mut cycle, &|edge| (self.mark)(edge, condition) == Mark::Response)?;
            }
        }
        if cycle.last().is_none_or(|edge| self.target(*edge) != start) {
            extend(&mut cycle, &|edge| self.target(edge) == start)?;
        }
        Ok(cycle)
    }
}
