//! The reachability graph of a net, made as far as it is needed, and shortest ways in it.
//!
//! A *node* is the number of a marking, breadth first; 0 is the initial one. Unlike the explorer's engine this
//! keeps every step: fairness speaks of those that are not taken.

use crate::explore::petri::MarkingLayout;
use crate::explore::runs::MAX_STEPS;
use crate::explore::trace::Trace;
use crate::instance::net::{ComponentId, Net, NetTransition, NetTransitionId};
use paramcheck_explore::pack::Layout;
use paramcheck_explore::system::Wide;
use paramcheck_model::live::Places;
use paramcheck_text::index::{Idx, Numbered};
use paramcheck_text::limits::{Budget, Stop};

/// Nodes and choices are numbered in 32 bits, with room for those that one more marking leads to.
const MAX_NUMBERED: usize = 1 << 30;

/// A step from some node.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Edge {
    transition: u32,
    target: u32,
}

impl Edge {
    /// Its position in [`Graph::transitions`].
    pub(super) fn transition(self) -> usize {
        self.transition as usize
    }

    /// The node that it leads to.
    pub(super) fn target(self) -> usize {
        self.target as usize
    }
}

/// The reachable markings of a net with their steps, as far as questions have needed them.
#[derive(Debug)]
pub struct Graph<'a> {
    pub(super) net: &'a Net,
    max_states: usize,
    layout: Layout,
    markings: Numbered<Wide>,
    /// The choices of collectives that are enabled somewhere.
    choices: Numbered<NetTransition>,
    /// Per node that is expanded, an edge for each transition that it enables.
    edges: Vec<Box<[Edge]>>,
}

impl<'a> Graph<'a> {
    /// The initial marking of `net`. The graph grows no further once it has more than `max_states` markings.
    pub fn new(net: &'a Net, max_states: usize) -> Self {
        let layout = Layout::of_net(net);
        let mut markings = Numbered::default();
        markings.number(layout.pack(&net.initial()));
        let max_states = max_states.min(MAX_NUMBERED);
        Graph { net, max_states, layout, markings, choices: Numbered::default(), edges: Vec::new() }
    }

    /// How many markings were found so far.
    pub fn states(&self) -> usize {
        self.markings.values().len()
    }

    /// Whether these are all, and the steps of all are known.
    pub fn is_complete(&self) -> bool {
        self.edges.len() == self.states()
    }

    /// How many steps were found so far.
    pub fn steps(&self) -> usize {
        self.edges.iter().map(|edges| edges.len()).sum()
    }

    /// Finds the steps of the first `wanted` nodes, and gives of how many of them they are known.
    pub(super) fn expand(&mut self, wanted: usize, budget: &Budget) -> Result<usize, Stop> {
        let (net, mut pace) = (self.net, budget.pace());
        while self.edges.len() < wanted.min(self.states()) && self.states() <= self.max_states {
            let packed = self.markings.values()[self.edges.len()].clone();
            let marking = self.layout.unpack(&packed);
            let count = net.step_count(&marking);
            if count > MAX_STEPS || self.choices.values().len() > MAX_NUMBERED {
                break;
            }
            let mut listed = net.enabled(&marking);
            let mut edges = Vec::with_capacity(count);
            for step in net.steps(&marking) {
                pace()?;
                let mut next = packed.clone();
                step.moves.iter().for_each(|one| self.layout.set(&mut next, one.component, one.to));
                let transition = match listed.next() {
                    Some(id) => id.index() as u32,
                    None => net.transitions().len() as u32 + self.choices.number(step.into_owned()),
                };
                edges.push(Edge { transition, target: self.markings.number(next) });
            }
            self.edges.push(edges.into());
        }
        Ok(wanted.min(self.edges.len()))
    }

    /// The transitions of the net, then the choices that were met.
    pub(super) fn transitions(&self) -> impl Iterator<Item = &NetTransition> {
        self.net.transitions().iter().chain(self.choices.values())
    }

    /// The steps of a node that is expanded.
    pub(super) fn edges(&self, node: usize) -> &[Edge] {
        &self.edges[node]
    }

    /// Whether `component` is in one of `places` there.
    pub(super) fn is_in(&self, node: usize, component: ComponentId, places: &Places) -> bool {
        let state = self.layout.state_of(&self.markings.values()[node], component);
        places.contains(&(self.net.components()[component].component_type, state))
    }

    /// A way from the initial marking as a trace.
    pub(super) fn trace(&self, way: impl Iterator<Item = Edge>) -> Trace {
        let listed = self.net.transitions();
        let mut trace = Trace { steps: Vec::new(), markings: vec![self.net.initial()] };
        for edge in way {
            trace.steps.push(match edge.transition().checked_sub(listed.len()) {
                Some(choice) => self.choices.values()[choice].clone(),
                None => listed[NetTransitionId::new(edge.transition())].clone(),
            });
            trace.markings.push(self.layout.unpack(&self.markings.values()[edge.target()]));
        }
        trace
    }
}

/// Shortest ways from one point to others. Points are nodes, or numbers that stand for a node and more.
pub(super) struct Ways {
    /// The points reached, the nearest first.
    pub(super) order: Vec<usize>,
    /// Per point that is reached, from where and by which step; the start from itself.
    entries: Vec<Option<(u32, Edge)>>,
}

impl Ways {
    /// Breadth first among the points below `count`. If one `is_goal`, it is the last in the order.
    pub(super) fn from<I: Iterator<Item = (Edge, usize)>>(
        start: usize,
        count: usize,
        next: impl Fn(usize) -> I,
        is_goal: impl Fn(usize) -> bool,
        budget: &Budget,
    ) -> Result<Ways, Stop> {
        let mut pace = budget.pace();
        let (mut order, mut entries) = (vec![start], vec![None; count]);
        entries[start] = Some((start as u32, Edge::default()));
        let mut done = 0;
        while let Some(&point) = order.get(done) {
            pace()?;
            done += 1;
            if is_goal(point) {
                break;
            }
            for (edge, target) in next(point) {
                if entries[target].is_none() {
                    entries[target] = Some((point as u32, edge));
                    order.push(target);
                }
            }
        }
        order.truncate(done);
        Ok(Ways { order, entries })
    }

    /// The steps to a point that is reached, each with the point before it.
    pub(super) fn to(&self, mut point: usize) -> Vec<(usize, Edge)> {
        let mut way = Vec::new();
        while let Some((before, edge)) = self.entries[point].filter(|_| point != self.order[0]) {
            point = before as usize;
            way.push((point, edge));
        }
        way.reverse();
        way
    }
}
