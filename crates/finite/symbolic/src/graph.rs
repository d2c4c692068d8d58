//! And-inverter graphs: Boolean functions as shared conjunctions with negated edges.

use std::ops::Not;

use indexmap::IndexSet;
use itertools::Itertools;
use rustc_hash::{FxBuildHasher, FxHashSet};

/// A gate, or its negation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Literal(u32);

impl Literal {
    pub(crate) const FALSE: Literal = Literal(0);
    pub(crate) const TRUE: Literal = Literal(1);

    pub(crate) fn constant(value: bool) -> Literal {
        Literal(value.into())
    }

    /// The position of its gate. A gate comes after its operands.
    pub(crate) fn gate(self) -> usize {
        self.0 as usize / 2
    }

    pub(crate) fn is_negated(self) -> bool {
        self.0 % 2 == 1
    }

    #[must_use]
    pub(crate) fn negated_if(self, condition: bool) -> Literal {
        Literal(self.0 ^ u32::from(condition))
    }

    /// Its value, given that of each gate.
    pub(crate) fn value(self, gates: &[bool]) -> bool {
        gates[self.gate()] != self.is_negated()
    }
}

impl Not for Literal {
    type Output = Literal;

    fn not(self) -> Literal {
        self.negated_if(true)
    }
}

/// A node of a graph.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Gate {
    False,
    /// A bit of the current state.
    State(usize),
    /// A bit that a step chooses freely.
    Input(usize),
    And([Literal; 2]),
}

/// Gates without duplicates. The first is [`Gate::False`].
#[derive(Clone, Debug)]
pub(crate) struct Graph {
    pub(crate) gates: IndexSet<Gate, FxBuildHasher>,
}

impl Default for Graph {
    fn default() -> Self {
        Graph { gates: IndexSet::from_iter([Gate::False]) }
    }
}

impl Graph {
    pub(crate) fn add(&mut self, gate: Gate) -> Literal {
        Literal(2 * self.gates.insert_full(gate).0 as u32)
    }

    /// Returns the literal of a state bit that has been added.
    pub(crate) fn latch(&self, bit: usize) -> Literal {
        let gate = self.gates.get_index_of(&Gate::State(bit));
        Literal(2 * gate.expect("the graph has all its state bits") as u32)
    }

    pub(crate) fn and(&mut self, one: Literal, other: Literal) -> Literal {
        match [one.min(other), one.max(other)] {
            [Literal::FALSE, _] => Literal::FALSE,
            [first, second] if first == Literal::TRUE || first == second => second,
            [first, second] if first == !second => Literal::FALSE,
            both => self.add(Gate::And(both)),
        }
    }

    pub(crate) fn or(&mut self, one: Literal, other: Literal) -> Literal {
        !self.and(!one, !other)
    }

    pub(crate) fn choose(&mut self, condition: Literal, then: Literal, otherwise: Literal) -> Literal {
        match (then, otherwise) {
            _ if then == otherwise => then,
            (Literal::TRUE, _) => self.or(condition, otherwise),
            (_, Literal::TRUE) => self.or(!condition, then),
            _ => {
                let then = self.and(condition, then);
                let otherwise = self.and(!condition, otherwise);
                self.or(then, otherwise)
            }
        }
    }

    pub(crate) fn xor(&mut self, one: Literal, other: Literal) -> Literal {
        self.choose(one.min(other), !one.max(other), one.max(other))
    }

    /// Returns a conjunction of logarithmic depth.
    pub(crate) fn all(&mut self, parts: impl IntoIterator<Item = Literal>) -> Literal {
        parts.into_iter().tree_reduce(|one, other| self.and(one, other)).unwrap_or(Literal::TRUE)
    }

    pub(crate) fn any(&mut self, parts: impl IntoIterator<Item = Literal>) -> Literal {
        !self.all(parts.into_iter().map(Not::not))
    }

    /// Returns the gates on which `roots` depend. The search does not go below those that `is_opaque` accepts.
    pub(crate) fn cone(
        &self,
        roots: impl IntoIterator<Item = Literal>,
        is_opaque: impl Fn(usize) -> bool,
    ) -> Vec<usize> {
        let mut open = roots.into_iter().collect_vec();
        let mut seen = FxHashSet::default();
        while let Some(gate) = open.pop().map(Literal::gate) {
            if !is_opaque(gate)
                && seen.insert(gate)
                && let Gate::And(operands) = self.gates[gate]
            {
                open.extend(operands);
            }
        }
        seen.into_iter().sorted_unstable().collect()
    }

    /// Returns literals whose conjunction is `root`, and none of which is a conjunction itself.
    pub(crate) fn conjuncts(&self, root: Literal) -> Vec<Literal> {
        let mut open = vec![root];
        let mut seen = FxHashSet::default();
        let mut found = Vec::new();
        while let Some(literal) = open.pop() {
            match self.gates[literal.gate()] {
                _ if !seen.insert(literal) => {}
                Gate::And([first, second]) if !literal.is_negated() => open.extend([second, first]),
                _ => found.push(literal),
            }
        }
        found
    }

    /// Returns the value of each gate.
    pub(crate) fn evaluate(&self, state: &[bool], input: impl Fn(usize) -> bool) -> Vec<bool> {
        let mut values = Vec::with_capacity(self.gates.len());
        for gate in &self.gates {
            values.push(match *gate {
                Gate::False => false,
                Gate::State(bit) => state[bit],
                Gate::Input(bit) => input(bit),
                Gate::And([first, second]) => first.value(&values) & second.value(&values),
            });
        }
        values
    }
}
