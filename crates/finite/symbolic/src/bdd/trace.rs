//! Extracts a run from diagrams.
//!
//! Saturation forgets the order of steps, so the states are reached again, and each intermediate set is kept. A
//! breadth-first search gives a shortest run. If it is too expensive, a greedy walk is tried, and then each relation is
//! applied to all states so far.

use paramcheck_base::limits::Stop;
use paramcheck_program::triple::TripleId;

use super::diagrams::{Direction, LEAF, Node, Relation};
use super::space::Space;
use crate::circuit::Step;
use crate::graph::Literal;
use crate::{Circuit, Run};

/// The work that the breadth-first search may take.
const MAX_SHORTEST: u64 = 200_000;

/// The number of gates whose evaluation counts as one unit of work.
const GATES_PER_UNIT: u64 = 128;

/// An image that has added states.
struct Firing {
    source: Node,
    relation: Relation,
    /// All states so far.
    reached: Node,
}

/// A sequence of triples between two states.
pub(super) struct Path {
    pub(super) first: Vec<bool>,
    pub(super) triples: Vec<TripleId>,
    pub(super) last: Vec<bool>,
    pub(super) is_shortest: bool,
}

impl Path {
    pub(super) fn run(self, circuit: &Circuit) -> Run {
        circuit.run(&self.first, self.triples.into_iter(), self.is_shortest)
    }
}

impl<'m, 'id: 'm> Space<'m, 'id> {
    /// Returns a path from `initial` to `goal` that stays `within` some states. There must be one.
    pub(super) fn trace(&mut self, initial: Node, within: Node, goal: Node) -> Result<Path, Stop> {
        let shortest = self.fire([initial, within, goal], true)?;
        let is_shortest = shortest.is_some();
        if !is_shortest
            && within == Node::TRUE
            && let Some(path) = self.approach(initial, goal)?
        {
            return Ok(path);
        }
        let firings = shortest
            .map_or_else(|| self.fire([initial, within, goal], false), |firings| Ok(Some(firings)))?;
        let Some(firings) = firings else { unreachable!("only the breadth-first search gives up") };
        let last = self.diagrams.and(firings.last().map_or(initial, |firing| firing.reached), goal)?;
        let last = self.pick(last)?;
        let mut state = last.clone();
        let mut triples = Vec::new();
        while !self.contains(initial, &state) {
            let first = firings.partition_point(|firing| !self.contains(firing.reached, &state));
            let target = self.singleton(&state)?;
            let sources = self.diagrams.image(target, firings[first].relation, Direction::Backward)?;
            let sources = self.diagrams.and(sources, firings[first].source)?;
            let source = self.pick(sources)?;
            triples.push(self.triple(&source, &state, |_| true));
            state = source;
        }
        triples.reverse();
        Ok(Path { first: state, triples, last, is_shortest })
    }

    /// Walks toward one state of `goal`, as long as some step reduces the number of bits that differ from it.
    fn approach(&mut self, initial: Node, goal: Node) -> Result<Option<Path>, Stop> {
        let first = self.pick(initial)?;
        let target = self.pick(goal)?;
        let circuit = self.circuit;
        let mut state = first.clone();
        let mut triples = Vec::new();
        while !self.contains(goal, &state) {
            self.diagrams.meter.spend(1 + circuit.size() as u64 / GATES_PER_UNIT)?;
            let gates = circuit.graph.evaluate(&state, |bit| target[bit]);
            let gain = |&(bit, value): &(usize, Literal)| {
                i64::from(value.value(&gates) == target[bit]) - i64::from(state[bit] == target[bit])
            };
            let Some((id, step)) = circuit.steps.enumerate().find(|(_, step)| {
                step.guard.value(&gates)
                    && step.choice.value(&gates)
                    && step.writes.iter().map(gain).sum::<i64>() > 0
            }) else {
                return Ok(None);
            };
            step.writes.iter().for_each(|(bit, value)| state[*bit] = value.value(&gates));
            triples.push(id);
        }
        Ok(Some(Path { first, triples, last: state, is_shortest: false }))
    }

    /// Applies the relations until a state of `goal` is reached. Returns `None` if that takes too long by layers.
    fn fire(
        &mut self,
        [initial, within, goal]: [Node; 3],
        by_layers: bool,
    ) -> Result<Option<Vec<Firing>>, Stop> {
        let mut relations = self.relations();
        let mut firings = Vec::new();
        let mut reached = initial;
        let start = self.diagrams.meter.left;
        while self.diagrams.and(reached, goal)? == Node::FALSE {
            let layer = reached;
            for &relation in &relations {
                if by_layers && start - self.diagrams.meter.left > MAX_SHORTEST {
                    return Ok(None);
                }
                let source = if by_layers { layer } else { reached };
                let image = self.diagrams.image(source, relation, Direction::Forward)?;
                let image = self.diagrams.and(image, within)?;
                let more = self.diagrams.or(reached, image)?;
                firings.extend((more != reached).then_some(Firing { source, relation, reached: more }));
                reached = more;
            }
            assert_ne!(reached, layer, "saturation has reached the goal");
            relations.reverse();
        }
        Ok(Some(firings))
    }

    /// Returns a state of a set that is not empty.
    pub(super) fn pick(&mut self, mut set: Node) -> Result<Vec<bool>, Stop> {
        let mut state = vec![false; self.order.len()];
        while let level @ ..LEAF = self.diagrams.level(set) {
            let [low, high] = self.diagrams.split(set, level)?;
            state[self.order[level as usize / 2]] = low == Node::FALSE;
            set = if low == Node::FALSE { high } else { low };
        }
        assert_eq!(set, Node::TRUE, "the set has a state");
        Ok(state)
    }

    fn contains(&self, set: Node, state: &[bool]) -> bool {
        self.diagrams.evaluate(set, |level| state[self.order[level as usize / 2]])
    }

    pub(super) fn singleton(&mut self, state: &[bool]) -> Result<Node, Stop> {
        self.diagrams.meter.spend(1 + state.len() as u64 / 8)?;
        self.order.iter().try_rfold(Node::TRUE, |below, bit| {
            self.diagrams.node(
                self.levels[*bit],
                if state[*bit] { [Node::FALSE, below] } else { [below, Node::FALSE] },
            )
        })
    }

    /// Returns an allowed triple that leads from one state to another.
    pub(super) fn triple(
        &self,
        source: &[bool],
        target: &[bool],
        is_allowed: impl Fn(&Step) -> bool,
    ) -> TripleId {
        let gates = self.circuit.graph.evaluate(source, |bit| target[bit]);
        let changed = source.iter().zip(target).filter(|(old, new)| old != new).count();
        let found = self.circuit.steps.enumerate().find(|(_, step)| {
            is_allowed(step)
                && step.guard.value(&gates)
                && step.choice.value(&gates)
                && step.writes.iter().all(|(bit, value)| value.value(&gates) == target[*bit])
                && step.writes.iter().filter(|(bit, _)| source[*bit] != target[*bit]).count() == changed
        });
        found.map_or_else(|| unreachable!("a relation is a union of triples"), |(id, _)| id)
    }
}
