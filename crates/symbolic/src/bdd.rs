//! The engine that represents sets of states by binary decision diagrams.
//!
//! The input is a circuit and an order of its bits. `space` computes the reachable states, on the operations of
//! `diagrams`. The output is these states as a plain list of nodes, or a run from `trace`.

mod diagrams;
mod space;
mod trace;

use num_bigint::BigUint;
use paramcheck_text::limits::{Budget, Stop};
use rustc_hash::FxHashMap;

use crate::{Circuit, Outcome};
use diagrams::{Direction, Node, with_diagrams};
use space::Space;

/// The requirement on the condition of a circuit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goal {
    /// It never holds.
    Never,
    /// It is reachable from every reachable state.
    AlwaysReachable,
    /// It stays reachable until it holds.
    ReachableUntilReached,
}

/// A set of states, as a diagram that does not depend on a library.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagram {
    /// The bit at each position, from the root to the leaves.
    pub order: Vec<usize>,
    /// The inner nodes, children first. They are numbered from 2; node 0 is the empty set, and node 1 has all states.
    pub nodes: Vec<Test>,
    /// The number of the root.
    pub root: u32,
    /// The number of settled states in the set.
    pub states: BigUint,
}

/// An inner node of a [`Diagram`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Test {
    /// The position of the bit that it tests.
    pub position: u32,
    /// The nodes for the values 0 and 1.
    pub children: [u32; 2],
}

/// Decides `goal`. A run for a goal other than [`Goal::Never`] ends where the condition has become unreachable.
///
/// # Errors
/// The budget is exhausted, or `work` is ([`Stop::Work`]).
pub fn decide(
    circuit: &Circuit,
    goal: Goal,
    order: &[usize],
    work: u64,
    budget: &Budget,
) -> Result<Outcome<Diagram>, Stop> {
    with_diagrams(circuit.bits(), work, budget, |diagrams| {
        let mut space = Space::new(diagrams, circuit, order)?;
        let mut initial = space.filter(Node::TRUE, circuit.initial)?;
        let reached = space.saturate(initial, Node::TRUE, Direction::Forward)?;
        let (mut bad, mut within) = (space.filter(reached, circuit.condition)?, Node::TRUE);
        if goal != Goal::Never {
            let (good, settled) = (bad, space.filter(reached, circuit.settled)?);
            let recovering = space.saturate(good, reached, Direction::Backward)?;
            bad = space.diagrams.without(settled, recovering)?;
            if goal == Goal::ReachableUntilReached && bad != Node::FALSE {
                within = space.diagrams.without(reached, good)?;
                initial = space.diagrams.and(initial, within)?;
                let waiting = space.saturate(initial, within, Direction::Forward)?;
                bad = space.diagrams.and(bad, waiting)?;
            }
        }
        match bad {
            Node::FALSE => space.export(reached).map(Outcome::Holds),
            _ => space.trace(initial, within, bad).map(Outcome::Violated),
        }
    })
}

/// The exact size of a state space.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counts {
    /// The number of reachable states that are settled.
    pub states: BigUint,
    /// The number of those in which the condition holds.
    pub matching: BigUint,
}

/// Counts the reachable states.
///
/// # Errors
/// As for [`decide`].
pub fn count(circuit: &Circuit, order: &[usize], work: u64, budget: &Budget) -> Result<Counts, Stop> {
    with_diagrams(circuit.bits(), work, budget, |diagrams| {
        let mut space = Space::new(diagrams, circuit, order)?;
        let initial = space.filter(Node::TRUE, circuit.initial)?;
        let reached = space.saturate(initial, Node::TRUE, Direction::Forward)?;
        Ok(Counts {
            states: space.count(reached, circuit.settled)?,
            matching: space.count(reached, circuit.condition)?,
        })
    })
}

impl<'m, 'id: 'm> Space<'m, 'id> {
    /// Appends the new nodes of `set` to `nodes`, and returns the number of its root.
    fn list(
        &mut self,
        set: Node,
        numbers: &mut FxHashMap<Node, u32>,
        nodes: &mut Vec<Test>,
    ) -> Result<u32, Stop> {
        if let Some(known) = numbers.get(&set) {
            return Ok(*known);
        }
        let level = self.diagrams.level(set);
        let [low, high] = self.diagrams.split(set, level)?;
        let children = [self.list(low, numbers, nodes)?, self.list(high, numbers, nodes)?];
        nodes.push(Test { position: level / 2, children });
        Ok(*numbers.entry(set).or_insert(nodes.len() as u32 + 1))
    }

    fn listed(&mut self, set: Node) -> Result<(Vec<Test>, u32), Stop> {
        let (mut numbers, mut nodes) =
            (FxHashMap::from_iter([(Node::FALSE, 0), (Node::TRUE, 1)]), Vec::new());
        let root = self.list(set, &mut numbers, &mut nodes)?;
        Ok((nodes, root))
    }

    /// Returns the number of states of `set` in which `condition` holds.
    fn count(&mut self, set: Node, condition: crate::graph::Literal) -> Result<BigUint, Stop> {
        let set = self.filter(set, condition)?;
        let ((nodes, root), bits) = (self.listed(set)?, self.order.len() as u32);
        // Each node has the position of its bit, and its number of assignments to the bits from there on.
        let mut counts = vec![(bits, BigUint::ZERO), (bits, BigUint::from(1_u8))];
        let from = |counts: &[(u32, BigUint)], node: u32, first| {
            &counts[node as usize].1 << (counts[node as usize].0 - first)
        };
        for Test { position, children: [low, high] } in nodes {
            counts.push((position, from(&counts, low, position + 1) + from(&counts, high, position + 1)));
        }
        Ok(from(&counts, root, 0))
    }

    fn export(&mut self, set: Node) -> Result<Diagram, Stop> {
        let ((nodes, root), states) = (self.listed(set)?, self.count(set, self.circuit.settled)?);
        Ok(Diagram { order: self.order.to_vec(), nodes, root, states })
    }
}
