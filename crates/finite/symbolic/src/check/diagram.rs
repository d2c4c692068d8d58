//! Checks an invariant that is a decision diagram. It uses only OxiDD's own operations, in a new manager.

use itertools::Itertools;
use oxidd::bdd::{BDDFunction as Set, BDDManagerRef};
use oxidd::{
    BooleanFunction, BooleanFunctionQuant, BooleanOperator, Function, HasWorkers, Manager, ManagerRef,
    WorkerPool,
};
use oxidd_core::error::OutOfMemory;
use paramcheck_base::limits::{Budget, Stop};

use super::{Rejection, require};
use crate::Circuit;
use crate::bdd::{Diagram, Test};
use crate::circuit::Step;
use crate::graph::{Gate, Literal};

/// The maximum number of nodes.
const MAX_NODES: usize = 1 << 25;

/// The number of nodes up to which parts of a conjunction are merged.
const MAX_MERGED: usize = 5_000;

impl From<OutOfMemory> for Rejection {
    fn from(_: OutOfMemory) -> Self {
        Rejection::Stopped(Stop::Work)
    }
}

pub(super) fn contains(set: &Diagram, state: &[bool]) -> bool {
    let mut node = set.root;
    while let Some(Test { position, children }) = node.checked_sub(2).map(|at| set.nodes[at as usize]) {
        node = children[usize::from(state[set.order[position as usize]])];
    }
    node == 1
}

struct Checker<'a> {
    circuit: &'a Circuit,
    /// The position of each bit in the order.
    positions: Vec<usize>,
    /// The current and the next value at each position.
    variables: Vec<[Set; 2]>,
    gates: Vec<Option<Set>>,
    everything: Set,
    budget: &'a Budget,
}

pub(super) fn check(
    circuit: &Circuit,
    set: &Diagram,
    is_safety: bool,
    budget: &Budget,
) -> Result<(), Rejection> {
    let bits = circuit.bits() as u32;
    require(
        set.order.iter().copied().sorted().eq(0..circuit.bits()),
        "the order is no permutation of the bits",
    )?;
    // For each node, the position that it tests.
    let mut tested = vec![bits; 2];
    for &Test { position, children } in &set.nodes {
        let is_below = |child: &u32| tested.get(*child as usize).is_some_and(|level| *level > position);
        require(children.iter().all(is_below), "the diagram is not ordered")?;
        tested.push(position);
    }
    require((set.root as usize) < tested.len(), "the diagram has no root")?;
    let cache = (4 * (set.nodes.len() + circuit.size())).clamp(1 << 12, MAX_NODES / 8);
    let manager = oxidd::bdd::new_manager(MAX_NODES, cache, 1);
    manager.with_manager_exclusive(|manager| manager.add_vars(2 * bits));
    // The worker has a stack that suffices for deep diagrams.
    manager.workers().install(|| Checker::new(&manager, circuit, set, budget)?.check(set, &tested, is_safety))
}

impl<'a> Checker<'a> {
    fn new(
        manager: &BDDManagerRef,
        circuit: &'a Circuit,
        set: &Diagram,
        budget: &'a Budget,
    ) -> Result<Self, Rejection> {
        manager.with_manager_shared(|manager| {
            let both =
                |at: u32| Ok::<_, OutOfMemory>([Set::var(manager, 2 * at)?, Set::var(manager, 2 * at + 1)?]);
            Ok(Checker {
                circuit,
                positions: (0..set.order.len()).sorted_by_key(|position| set.order[*position]).collect(),
                variables: (0..set.order.len() as u32).map(both).try_collect()?,
                gates: vec![None; circuit.size()],
                everything: Set::t(manager),
                budget,
            })
        })
    }

    fn check(&mut self, set: &Diagram, tested: &[u32], is_safety: bool) -> Result<(), Rejection> {
        let mut nodes = vec![self.everything.not()?, self.everything.clone()];
        let mut pace = self.budget.pace();
        // For each node, the first position from which on it is what remains of the set, given the bits above.
        let mut first = vec![u32::MAX; tested.len()];
        first[set.root as usize] = 0;
        for Test { position, children } in &set.nodes {
            pace()?;
            let [low, high] = children.map(|child| &nodes[child as usize]);
            nodes.push(self.variables[*position as usize][0].ite(high, low)?);
            children
                .iter()
                .for_each(|child| first[*child as usize] = first[*child as usize].min(position + 1));
        }
        let root = &nodes[set.root as usize];
        require(self.excludes(&root.not()?, self.circuit.initial)?, "an initial state is missing")?;
        require(!is_safety || self.excludes(root, self.circuit.condition)?, "the set contains an error")?;

        // A step that touches no bit above some position preserves the set if it preserves all that can remain there.
        let possible = self.circuit.steps.iter().filter(|step| step.guard != Literal::FALSE);
        let steps: Vec<_> = possible.map(|step| self.relation(step)).try_collect()?;
        let mut waiting = (1..nodes.len()).sorted_by_key(|node| first[*node]).peekable();
        let mut remaining = Vec::new();
        let steps = steps.into_iter().map(|(top, pairs, written)| ((top, written), pairs));
        for ((top, written), all) in steps.into_group_map().into_iter().sorted_by_key(|((top, _), _)| *top) {
            remaining.extend(waiting.peeking_take_while(|node| first[*node] <= top));
            remaining.retain(|node| tested[*node] >= top);
            let pairs = all.iter().try_fold(nodes[0].clone(), |union, more| union.or(more))?;
            let (mut sources, mut targets, mut copies) = [(); 3].map(|()| self.everything.clone()).into();
            for [now, next] in written.iter().rev().map(|position| &self.variables[*position]) {
                (sources, targets, copies) =
                    (sources.and(now)?, targets.and(next)?, copies.and(&now.equiv(next)?)?);
            }
            for part in remaining.iter().map(|node| &nodes[*node]) {
                self.budget.check()?;
                let primed = part.apply_exists(BooleanOperator::And, &pairs, &sources)?;
                let image = primed.apply_exists(BooleanOperator::And, &copies, &targets)?;
                require(image.or(part)? == *part, "a step leaves the set")?;
            }
        }
        Ok(())
    }

    fn of(&mut self, root: Literal) -> Result<Set, Rejection> {
        let signed = |gates: &[Option<Set>], literal: Literal| match &gates[literal.gate()] {
            Some(set) if literal.is_negated() => set.not(),
            Some(set) => Ok(set.clone()),
            None => unreachable!("operands come first"),
        };
        for gate in self.circuit.graph.cone([root], |gate| self.gates[gate].is_some()) {
            self.budget.check()?;
            self.gates[gate] = Some(match self.circuit.graph.gates[gate] {
                Gate::False => self.everything.not()?,
                Gate::State(bit) => self.variables[self.positions[bit]][0].clone(),
                Gate::Input(bit) => self.variables[self.positions[bit]][1].clone(),
                Gate::And([first, second]) => {
                    signed(&self.gates, first)?.and(&signed(&self.gates, second)?)?
                }
            });
        }
        Ok(signed(&self.gates, root)?)
    }

    /// Returns the topmost position that a step touches, its pairs of states, and the positions that it writes.
    fn relation(&mut self, step: &Step) -> Result<(u32, Set, Vec<usize>), Rejection> {
        let mut pairs = self.of(step.guard)?.and(&self.of(step.choice)?)?;
        let writes =
            step.writes.iter().map(|(bit, value)| (self.positions[*bit], *value)).sorted().collect_vec();
        for &(position, value) in writes.iter().rev() {
            let value = self.of(value)?;
            let [_, next] = &self.variables[position];
            pairs = pairs.and(&next.equiv(&value)?)?;
        }
        let written = writes.into_iter().map(|(position, _)| position).collect_vec();
        let level = pairs.with_manager_shared(|manager, edge| manager.get_node(edge).level());
        Ok(((level / 2).min(written.first().copied().unwrap_or(self.variables.len()) as u32), pairs, written))
    }

    /// Whether no state of `set` satisfies `condition`, whose own diagram may be too large.
    fn excludes(&mut self, set: &Set, condition: Literal) -> Result<bool, Rejection> {
        let parts: Vec<_> = self
            .circuit
            .graph
            .conjuncts(condition)
            .into_iter()
            .map(|conjunct| self.of(conjunct))
            .try_collect()?;
        let mut rest = set.clone();
        for part in merged(&parts)? {
            self.budget.check()?;
            rest = rest.and(&part)?;
        }
        Ok(!rest.satisfiable())
    }
}

/// Returns fewer parts with the same conjunction.
fn merged(parts: &[Set]) -> Result<Vec<Set>, OutOfMemory> {
    if parts.len() < 2 {
        return Ok(parts.to_vec());
    }
    let (left, right) = parts.split_at(parts.len() / 2);
    match &[merged(left)?, merged(right)?].concat()[..] {
        [left, right] if left.node_count().max(right.node_count()) <= MAX_MERGED => {
            Ok(vec![left.and(right)?])
        }
        all => Ok(all.to_vec()),
    }
}
