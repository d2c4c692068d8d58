//! Orders of the bits of a circuit, for decision diagrams. The order decides their size, and no single one is good for
//! all programs.

use itertools::Itertools;
use paramcheck_base::graph::components;
use paramcheck_base::index::Idx;
use paramcheck_program::Structure;
use paramcheck_program::expression::{Expression, Reference, VariableId};
use rustc_hash::FxHashMap;

use crate::Circuit;
use crate::graph::Gate;

/// The number of iterations of [`Order::Force`].
const ITERATIONS: usize = 40;

/// A way to order the fields. Within a field, the most significant bit comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Order {
    /// The shared variables, and then one agent after the other. For an instance, this is the order of its tree.
    ByAgent,
    /// The same, backward.
    Reversed,
    /// The variables with the same name in all agents are together, and so are those that are copied to each other.
    /// Their bits are interleaved.
    ByField,
    /// The fields of each triple are close together (Aloul, Markov and Sakallah, *FORCE*, 2003).
    Force,
}

impl Order {
    /// All orders.
    pub const ALL: [Order; 4] = [Order::ByAgent, Order::Reversed, Order::ByField, Order::Force];

    /// Returns the orders that are worth trying for a program.
    pub fn candidates(structure: &Structure) -> &'static [Order] {
        match structure.variables.is_empty() {
            true => &[Order::ByAgent, Order::Reversed],
            false => &[Order::ByField, Order::ByAgent, Order::Force],
        }
    }

    /// Returns all bits of the circuit of `structure`, from the root of a diagram to its leaves.
    pub fn bits(self, structure: &Structure, circuit: &Circuit) -> Vec<usize> {
        let counters = structure.counters.iter().map(|counter| Some(counter.agent));
        let agents = counters.chain(structure.variables.iter().map(|variable| variable.agent));
        let agents = agents.pad_using(circuit.fields.len(), |_| None).enumerate();
        // Many steps write the flags for the last label, and would otherwise all begin at the root.
        let key = |&(field, agent): &(usize, _)| (field > circuit.variables.end, agent);
        let by_agent = agents.sorted_by_key(key).map(|(field, _)| field).collect_vec();
        let groups = match self {
            Order::ByAgent => by_agent.into_iter().map(|field| vec![field]).collect(),
            Order::Reversed => by_agent.into_iter().rev().map(|field| vec![field]).collect(),
            Order::ByField => by_field(structure, circuit, by_agent),
            Order::Force => force(circuit, by_agent).into_iter().map(|field| vec![field]).collect_vec(),
        };
        let interleaved = |group: Vec<usize>| {
            let bits = group.into_iter().flat_map(|field| circuit.fields[field].bits.clone().enumerate());
            bits.sorted_by_key(|(significance, _)| std::cmp::Reverse(*significance)).map(|(_, bit)| bit)
        };
        groups.into_iter().flat_map(interleaved).collect()
    }
}

/// Calls `each` on the variables whose value an expression may have.
fn copied(structure: &Structure, expression: &Expression, depth: usize, each: &mut impl FnMut(VariableId)) {
    match expression {
        Expression::Atom(Reference::Variable(id)) => each(*id),
        Expression::Atom(Reference::Defined(id)) if depth > 0 => {
            copied(structure, &structure.definitions[*id].value, depth - 1, each);
        }
        Expression::If(parts) => parts[1..].iter().for_each(|branch| copied(structure, branch, depth, each)),
        Expression::Known(.., inner) | Expression::Within(.., inner) => copied(structure, inner, depth, each),
        _ => {}
    }
}

/// Groups the `fields`. Those that are alone come first.
fn by_field(structure: &Structure, circuit: &Circuit, fields: Vec<usize>) -> Vec<Vec<usize>> {
    /// The number of nested definitions that are searched for copies.
    const DEPTH: usize = 3;
    let mut neighbors = vec![Vec::new(); circuit.fields.len()];
    let mut first = FxHashMap::default();
    let mut join = |one: VariableId, other: VariableId| {
        let [one, other] = [one, other].map(|id| circuit.variables.start + id.index());
        neighbors[one].push(other as u32);
        neighbors[other].push(one as u32);
    };
    structure
        .variables
        .enumerate()
        .for_each(|(id, variable)| join(id, *first.entry(&variable.field).or_insert(id)));
    for assignment in structure.triples.iter().flat_map(|triple| &triple.assignments) {
        copied(structure, &assignment.value, DEPTH, &mut |source| join(assignment.variable, source));
    }
    let groups = components(neighbors.len(), |field| &neighbors[field]);
    let groups = fields.into_iter().enumerate().into_group_map_by(|(_, field)| groups[*field]).into_values();
    let groups = groups.sorted_by_key(|group| (group.len() > 1, group[0].0));
    groups.map(|group| group.into_iter().map(|(_, field)| field).collect()).collect()
}

/// Moves each field, again and again, to the center of the steps that touch it.
fn force(circuit: &Circuit, mut fields: Vec<usize>) -> Vec<usize> {
    let owners =
        circuit.fields.iter().enumerate().flat_map(|(id, field)| field.bits.clone().map(move |_| id));
    let owners = owners.collect_vec();
    let graph = &circuit.graph;
    let steps = circuit.steps.iter().map(|step| {
        let roots = step.writes.iter().map(|(_, value)| *value).chain([step.guard]);
        let cone = graph.cone(roots, |gate| gate == circuit.settled.gate()).into_iter();
        let read =
            cone.filter_map(|gate| if let Gate::State(bit) = graph.gates[gate] { Some(bit) } else { None });
        read.chain(step.writes.iter().map(|(bit, _)| *bit))
            .map(|bit| owners[bit])
            .sorted()
            .dedup()
            .collect_vec()
    });
    let steps = steps.unique().collect_vec();

    let mut positions = vec![0.0; fields.len()];
    for _ in 0..ITERATIONS {
        fields.iter().enumerate().for_each(|(position, field)| positions[*field] = position as f64);
        // Each field starts with a pull to where it is, so that one without steps stays there.
        let mut pulls = positions.iter().map(|position| (*position, 1.0)).collect_vec();
        for touched in &steps {
            let center = touched.iter().map(|field| positions[*field]).sum::<f64>() / touched.len() as f64;
            touched
                .iter()
                .for_each(|field| pulls[*field] = (pulls[*field].0 + center, pulls[*field].1 + 1.0));
        }

        let goal = |field: &usize| pulls[*field].0 / pulls[*field].1;
        fields.sort_by(|one, other| goal(one).total_cmp(&goal(other)));
    }
    fields
}
