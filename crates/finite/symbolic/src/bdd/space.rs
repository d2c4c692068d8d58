//! The state space of a circuit as diagrams: its relations, and its reachable states by saturation.
//!
//! Saturation (Ciardo, Lüttgen and Siminiceanu, 2001; for binary diagrams, van Dijk, Meijer and van de Pol, 2019) groups
//! the relations by their topmost bit. It closes the lower parts of a diagram under the lower groups first, so it avoids
//! the large intermediate sets of a breadth-first search.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use rustc_hash::FxHashMap;

use super::diagrams::{Diagrams, Direction, Node, Relation};
use crate::circuit::{Circuit, Step};
use crate::graph::{Gate, Literal};

/// A circuit under one order of its bits.
pub(super) struct Space<'m, 'id: 'm> {
    pub(super) diagrams: Diagrams<'m, 'id>,
    pub(super) circuit: &'m Circuit,
    /// The bit at each position, and the level of each bit.
    pub(super) order: &'m [usize],
    pub(super) levels: Vec<u32>,
    gates: Vec<Option<Node>>,
    /// The relations that begin at each level that has some, from the top.
    pub(super) groups: Vec<(u32, Vec<Relation>)>,
}

/// The results of a recursion over a set, another set and a position in a list.
type Memo = FxHashMap<(Node, Node, u32), Node>;

impl<'m, 'id: 'm> Space<'m, 'id> {
    pub(super) fn new(
        diagrams: Diagrams<'m, 'id>,
        circuit: &'m Circuit,
        order: &'m [usize],
    ) -> Result<Self, Stop> {
        let levels =
            (0..).step_by(2).zip(order).sorted_by_key(|(_, bit)| **bit).map(|(level, _)| level).collect();
        let mut space =
            Space { diagrams, circuit, order, levels, gates: vec![None; circuit.size()], groups: Vec::new() };
        let mut united = std::collections::BTreeMap::new();
        for step in circuit.steps.iter().filter(|step| step.guard != Literal::FALSE) {
            let Relation { pairs, written } = space.relation(step)?;
            let top = space.diagrams.level(written).min(space.diagrams.level(pairs) & !1);
            let known = united.entry((top, written)).or_insert(Node::FALSE);
            *known = space.diagrams.or(*known, pairs)?;
        }
        for (top, group) in &united.into_iter().chunk_by(|((top, _), _)| *top) {
            space
                .groups
                .push((top, group.map(|((_, written), pairs)| Relation { pairs, written }).collect()));
        }
        Ok(space)
    }

    fn variable(&mut self, level: u32) -> Result<Node, Stop> {
        self.diagrams.node(level, [Node::FALSE, Node::TRUE])
    }

    /// Returns the diagram of a literal. An input is the next value of its bit.
    pub(super) fn of(&mut self, literal: Literal) -> Result<Node, Stop> {
        let node = match (self.gates[literal.gate()], self.circuit.graph.gates[literal.gate()]) {
            (Some(known), _) => known,
            (_, Gate::False) => Node::FALSE,
            (_, Gate::State(bit)) => self.variable(self.levels[bit])?,
            (_, Gate::Input(bit)) => self.variable(self.levels[bit] + 1)?,
            (_, Gate::And([first, second])) => {
                self.diagrams.meter.spend(1)?;
                let first = self.of(first)?;
                let second = self.of(second)?;
                self.diagrams.and(first, second)?
            }
        };
        self.gates[literal.gate()] = Some(node);
        if literal.is_negated() { self.diagrams.without(Node::TRUE, node) } else { Ok(node) }
    }

    pub(super) fn relation(&mut self, step: &Step) -> Result<Relation, Stop> {
        let guard = self.of(step.guard)?;
        let choice = self.of(step.choice)?;
        let mut relation = Relation { pairs: self.diagrams.and(guard, choice)?, written: Node::TRUE };
        let writes = step.writes.iter().map(|(bit, value)| (self.levels[*bit], *value)).sorted();
        for (level, value) in writes.rev() {
            let next = self.variable(level + 1)?;
            let value = self.of(value)?;
            let assigned = self.diagrams.equivalent(next, value)?;
            relation.pairs = self.diagrams.and(relation.pairs, assigned)?;
            relation.written = self.diagrams.node(level, [Node::FALSE, relation.written])?;
        }
        Ok(relation)
    }

    /// Returns the states of `set` in which `condition` holds. A conjunction, such as that of all disabled guards, may
    /// have no small diagram, so its parts are applied level by level.
    pub(super) fn filter(&mut self, set: Node, condition: Literal) -> Result<Node, Stop> {
        let parts: Vec<_> = self
            .circuit
            .graph
            .conjuncts(condition)
            .into_iter()
            .map(|conjunct| self.of(conjunct))
            .try_collect()?;
        let parts = parts.into_iter().map(|part| (self.diagrams.level(part), part)).sorted().collect_vec();
        self.filter_from(set, &parts, &mut Memo::default())
    }

    fn filter_from(&mut self, set: Node, parts: &[(u32, Node)], memo: &mut Memo) -> Result<Node, Stop> {
        if set == Node::FALSE {
            return Ok(set);
        }
        let Some((&(top, part), below)) = parts.split_first() else {
            return Ok(set);
        };
        let key = (set, part, parts.len() as u32);
        let level = self.diagrams.level(set);
        if let Some(known) = memo.get(&key) {
            return Ok(*known);
        }
        self.diagrams.meter.spend(1)?;
        let result = if level < top {
            let [low, high] = self.diagrams.split(set, level)?;
            let children = [self.filter_from(low, parts, memo)?, self.filter_from(high, parts, memo)?];
            self.diagrams.node(level, children)?
        } else {
            let rest = self.filter_from(set, below, memo)?;
            self.diagrams.and(rest, part)?
        };
        Ok(*memo.entry(key).or_insert(result))
    }

    /// Returns the relations of all steps.
    pub(super) fn relations(&self) -> Vec<Relation> {
        self.groups.iter().flat_map(|(_, group)| group).copied().collect()
    }

    /// Returns the successors or the predecessors of `set` under some relations that lie `within` some states.
    pub(super) fn neighbors(
        &mut self,
        set: Node,
        relations: &[Relation],
        within: Node,
        direction: Direction,
    ) -> Result<Node, Stop> {
        let mut found = Node::FALSE;
        for relation in relations {
            let image = self.diagrams.image(set, *relation, direction)?;
            let image = self.diagrams.and(image, within)?;
            found = self.diagrams.or(found, image)?;
        }
        Ok(found)
    }

    /// Returns the states that can be reached from `set`, or that can reach it, by steps that stay `within` a superset.
    pub(super) fn saturate(&mut self, set: Node, within: Node, direction: Direction) -> Result<Node, Stop> {
        self.saturate_from((set, within, 0), direction, &mut Memo::default())
    }

    fn saturate_from(
        &mut self,
        key: (Node, Node, u32),
        direction: Direction,
        memo: &mut Memo,
    ) -> Result<Node, Stop> {
        let (mut set, within, group) = key;
        if set == Node::FALSE || set == within {
            return Ok(set);
        }
        let Some(&(top, _)) = self.groups.get(group as usize) else {
            return Ok(set);
        };
        if let Some(known) = memo.get(&key) {
            return Ok(*known);
        }

        self.diagrams.meter.spend(1)?;
        let level = self.diagrams.level(set).min(self.diagrams.level(within));
        if level < top {
            let sets = self.diagrams.split(set, level)?;
            let bounds = self.diagrams.split(within, level)?;
            let low = self.saturate_from((sets[0], bounds[0], group), direction, memo)?;
            let high = self.saturate_from((sets[1], bounds[1], group), direction, memo)?;
            set = self.diagrams.node(level, [low, high])?;
        } else {
            let mut closed = Node::FALSE;
            while set != closed {
                closed = self.saturate_from((set, within, group + 1), direction, memo)?;
                set = closed;
                for position in 0..self.groups[group as usize].1.len() {
                    let image =
                        self.diagrams.image(set, self.groups[group as usize].1[position], direction)?;
                    let image = self.diagrams.and(image, within)?;
                    set = self.diagrams.or(set, image)?;
                }
            }
        }

        memo.extend([(key, set), ((set, within, group), set)]);
        Ok(set)
    }
}
