//! A circuit as one sequential machine, the input of hardware model checkers.
//!
//! All latches begin at 0, and a first step chooses an initial state. In each later step, every triple has an input,
//! and the first one that is selected and enabled is taken.

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_program::triple::TripleId;

use crate::graph::{Gate, Graph, Literal};
use crate::{Circuit, Run};

/// A machine with one output, which is true in the states that satisfy the circuit's condition.
#[derive(Clone, Debug)]
pub struct Sequential {
    pub(crate) graph: Graph,
    /// The next value of each latch. A latch holds whether its bit differs from its fixed initial value, if that exists.
    /// The last one is set by the first step.
    pub(crate) next: Vec<Literal>,
    pub(crate) bad: Literal,
    /// The condition that each triple is taken.
    taken: IndexVec<TripleId, Literal>,
    is_inverted: Vec<bool>,
    /// The states that are reachable in at most one step, and some in which the machine has not started.
    pub(crate) early: Literal,
}

impl Graph {
    /// Copies the cones of `roots` from another graph, with new literals for its state bits. Returns the translation.
    fn import(
        &mut self,
        other: &Graph,
        roots: Vec<Literal>,
        state: &[Literal],
    ) -> impl Fn(Literal) -> Literal + use<> {
        let mut copies = vec![Literal::FALSE; other.gates.len()];
        let translate =
            |copies: &[Literal], literal: Literal| copies[literal.gate()].negated_if(literal.is_negated());
        for gate in other.cone(roots, |_| false) {
            copies[gate] = match other.gates[gate] {
                Gate::State(bit) => state[bit],
                Gate::And([first, second]) => self.and(translate(&copies, first), translate(&copies, second)),
                same @ (Gate::False | Gate::Input(_)) => self.add(same),
            };
        }
        move |literal| translate(&copies, literal)
    }
}

impl Sequential {
    /// Builds the machine of a circuit.
    pub fn new(circuit: &Circuit) -> Sequential {
        let mut graph = Graph::default();
        let count = circuit.bits();
        let is_inverted = circuit.fixed.iter().map(|fixed| *fixed == Some(true)).collect_vec();
        let now =
            (0..count).map(|bit| graph.add(Gate::State(bit)).negated_if(is_inverted[bit])).collect_vec();
        let has_started = graph.add(Gate::State(count));
        let first = circuit.fixed.iter().enumerate();
        let first = first
            .map(|(bit, value)| value.map_or_else(|| graph.add(Gate::Input(bit)), Literal::constant))
            .collect_vec();
        let is_initial = graph.import(&circuit.graph, vec![circuit.initial], &first)(circuit.initial);
        let starts = graph.and(!has_started, is_initial);

        let values = circuit.steps.iter().flat_map(|step| step.writes.iter().map(|(_, value)| *value));
        let roots = circuit.steps.iter().flat_map(|step| [step.guard, step.choice]).chain(values);
        let copy =
            graph.import(&circuit.graph, roots.chain([circuit.condition, circuit.initial]).collect(), &now);
        // For each bit, the conditions under which it is set and cleared.
        let mut changes = vec![[Vec::new(), Vec::new()]; count];
        let mut taken = IndexVec::new();
        let mut is_open = has_started;
        for (input, step) in (count..).zip(circuit.steps.iter()) {
            let is_selected = graph.add(Gate::Input(input));
            let is_possible = graph.all([is_selected, copy(step.guard), copy(step.choice)]);
            let is_taken = graph.and(is_open, is_possible);
            is_open = graph.and(is_open, !is_possible);
            for &(bit, value) in &step.writes {
                changes[bit][0].push(graph.and(is_taken, copy(value)));
                changes[bit][1].push(graph.and(is_taken, !copy(value)));
            }
            taken.push(is_taken);
        }
        let next = changes.into_iter().enumerate().map(|(bit, changes)| {
            let [is_set, is_cleared] = changes.map(|conditions| graph.any(conditions));
            let stays = graph.and(now[bit], !is_cleared);
            let value = graph.or(is_set, stays);
            let value =
                if circuit.fixed[bit].is_some() { value } else { graph.choose(starts, first[bit], value) };
            value.negated_if(is_inverted[bit])
        });
        let mut next = next.collect_vec();
        next.push(graph.or(has_started, is_initial));
        let bad = graph.and(has_started, copy(circuit.condition));
        let early = graph.or(!has_started, copy(circuit.initial));
        Sequential { graph, next, bad, taken, is_inverted, early }
    }

    /// Returns the latches for the bits of a state.
    pub(crate) fn latches(&self, state: &[bool]) -> Vec<bool> {
        state
            .iter()
            .zip(&self.is_inverted)
            .map(|(bit, is_inverted)| bit ^ is_inverted)
            .chain([true])
            .collect()
    }

    /// Returns the run for a sequence of inputs, each given by the bits that are set.
    pub(crate) fn run<'i>(&self, circuit: &Circuit, inputs: impl Iterator<Item = &'i [usize]>) -> Run {
        let mut latches = vec![false; self.next.len()];
        let mut initial = Vec::new();
        let mut triples = Vec::new();
        for set in inputs {
            let gates = self.graph.evaluate(&latches, |input| set.contains(&input));
            let has_started = latches[circuit.bits()];
            triples
                .extend(self.taken.enumerate().find(|(_, literal)| literal.value(&gates)).map(|(id, _)| id));
            latches = self.next.iter().map(|next| next.value(&gates)).collect();
            if !has_started {
                initial = latches
                    .iter()
                    .zip(&self.is_inverted)
                    .map(|(latch, is_inverted)| latch ^ is_inverted)
                    .collect();
            }
        }
        let is_shortest = triples.is_empty();
        circuit.run(&initial, triples.into_iter(), is_shortest)
    }

    /// Writes the machine in the binary AIGER format (Biere, *The AIGER And-Inverter Graph Format*, 2007).
    pub fn aiger(&self) -> Vec<u8> {
        let cone = self.graph.cone(self.next.iter().copied().chain([self.bad]), |_| false);
        let inputs = cone.iter().filter(|gate| matches!(self.graph.gates[**gate], Gate::Input(_))).count();
        let mut numbers = vec![0; self.graph.gates.len()];
        let mut last_input = 0;
        let mut gates = Vec::new();
        let code = |numbers: &[usize], literal: Literal| {
            2 * numbers[literal.gate()] + usize::from(literal.is_negated())
        };

        for gate in cone {
            numbers[gate] = match self.graph.gates[gate] {
                Gate::False => 0,
                Gate::Input(_) => {
                    last_input += 1;
                    last_input
                }
                Gate::State(latch) => inputs + 1 + latch,
                Gate::And(operands) => {
                    let [one, other] = operands.map(|operand| code(&numbers, operand));
                    let output = inputs + self.next.len() + gates.len() + 1;
                    gates.push([2 * output - one.max(other), one.abs_diff(other)]);
                    output
                }
            };
        }

        let latches = self.next.len();
        let ands = gates.len();
        let lines = self.next.iter().chain([&self.bad]).map(|literal| code(&numbers, *literal)).join("\n");
        let mut bytes =
            format!("aig {} {inputs} {latches} 1 {ands}\n{lines}\n", inputs + latches + ands).into_bytes();

        // Each difference is written in groups of seven bits, the lowest first.
        for mut difference in gates.into_iter().flatten() {
            while difference >= 0x80 {
                bytes.push(difference as u8 | 0x80);
                difference >>= 7;
            }
            bytes.push(difference as u8);
        }
        bytes
    }
}
