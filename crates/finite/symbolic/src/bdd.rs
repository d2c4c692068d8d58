//! The engine that represents sets of states by binary decision diagrams.
//!
//! The input is a circuit and an order of its bits. `space` computes the reachable states, on the operations of
//! `diagrams`. The output is these states as a plain list of nodes, or a run from `trace` or `cycles`.

mod cycles;
mod diagrams;
mod space;
mod trace;

use diagrams::{Direction, Node, Relation, with_diagrams};
use itertools::Itertools;
use num_bigint::BigUint;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::expression::VariableId;
use rustc_hash::FxHashMap;
use space::Space;

use crate::{Circuit, Outcome};

/// The requirement on the condition of a circuit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goal {
    /// It never holds.
    Never,
    /// It is reachable from every reachable state.
    AlwaysReachable,
    /// It stays reachable until it holds.
    ReachableUntilReached,
    /// It holds at some point of every maximal run, fair or not.
    Inevitable,
    /// It holds at some point of every maximal run that is weakly fair to each agent.
    FairlyInevitable,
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

/// Decides `goal`. A run for an inevitable goal is maximal. For the other goals, it ends where the condition holds or
/// has become unreachable.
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
        let mut bad = space.filter(reached, circuit.condition)?;
        let mut within = Node::TRUE;

        if let Goal::Inevitable | Goal::FairlyInevitable = goal {
            let within = space.diagrams.without(reached, bad)?;
            let agents = if goal == Goal::FairlyInevitable { space.agents()? } else { Vec::new() };
            return match space.maximal_run(initial, within, &agents)? {
                Some(run) => Ok(Outcome::Violated(run)),
                None => space.export(reached).map(Outcome::Holds),
            };
        } else if goal != Goal::Never {
            let good = bad;
            let settled = space.filter(reached, circuit.settled)?;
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
            _ => Ok(Outcome::Violated(space.trace(initial, within, bad)?.run(circuit))),
        }
    })
}

/// The exact size of a state space.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counts {
    /// The initial states.
    pub initial: BigUint,
    /// The reachable states that are settled.
    pub states: Count,
    /// Those of them in which the condition holds.
    pub matching: Count,
}

/// The size of a set of states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Count {
    /// The number of states.
    pub all: BigUint,
    /// The number of different values that the observed variables have in them.
    pub observed: BigUint,
}

/// Counts the reachable states, and their projections to the `observed` variables.
///
/// # Errors
/// As for [`decide`].
pub fn count(
    circuit: &Circuit,
    observed: &[VariableId],
    order: &[usize],
    work: u64,
    budget: &Budget,
) -> Result<Counts, Stop> {
    let mut is_hidden = vec![true; circuit.bits()];
    for id in observed {
        is_hidden[circuit.fields[circuit.variables.start + id.index()].bits.clone()].fill(false);
    }
    let hidden = order.iter().filter(|bit| is_hidden[**bit]).collect_vec();
    with_diagrams(circuit.bits(), work, budget, |diagrams| {
        let mut space = Space::new(diagrams, circuit, order)?;
        let initial = space.filter(Node::TRUE, circuit.initial)?;
        let reached = space.saturate(initial, Node::TRUE, Direction::Forward)?;
        let written = hidden.iter().try_rfold(Node::TRUE, |below, bit| {
            space.diagrams.node(space.levels[**bit], [Node::FALSE, below])
        })?;
        let mut count = |condition| {
            let set = space.filter(reached, condition)?;
            let freed =
                space.diagrams.image(set, Relation { pairs: Node::TRUE, written }, Direction::Forward)?;
            Ok::<_, Stop>(Count { all: space.count(set)?, observed: space.count(freed)? >> hidden.len() })
        };
        let states = count(circuit.settled)?;
        let matching = count(circuit.condition)?;
        Ok(Counts { initial: space.count(initial)?, states, matching })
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
        let mut numbers = FxHashMap::from_iter([(Node::FALSE, 0), (Node::TRUE, 1)]);
        let mut nodes = Vec::new();
        let root = self.list(set, &mut numbers, &mut nodes)?;
        Ok((nodes, root))
    }

    /// Returns the number of states of `set`.
    fn count(&mut self, set: Node) -> Result<BigUint, Stop> {
        let (nodes, root) = self.listed(set)?;
        let bits = self.order.len() as u32;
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
        let settled = self.filter(set, self.circuit.settled)?;
        let (nodes, root) = self.listed(set)?;
        let states = self.count(settled)?;
        Ok(Diagram { order: self.order.to_vec(), nodes, root, states })
    }
}
