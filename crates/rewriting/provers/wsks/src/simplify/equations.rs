//! Lists the equations that one law yields for a formula, so that they can be checked one by one.
//!
//! For ¬¬φ ∧ ψ, [`Rule::DoubleNegation`] yields ¬¬φ = φ. [`simplify`](super::simplify) extracts only the cheapest form, so its
//! result would hide a wrong equation between two others.

use super::graph::{Graph, Knowledge, Node, enter};
use super::rules::Rule;
use super::tracks::Numbers;
use crate::formula::{Formula, FormulaId, Store, Variable};

/// Pairs of formulas that a law has found to be equal.
pub struct Equations {
    /// The store of the formulas.
    pub store: Store,
    /// The two sides of each equation. They differ.
    pub sides: Vec<[FormulaId; 2]>,
}

/// Applies `rule` once to all subformulas of `formula`. Returns `None` if its `variables` are too many.
pub fn equations(
    rule: Rule,
    store: Store,
    variables: impl Iterator<Item = Variable>,
    formula: FormulaId,
) -> Option<Equations> {
    let mut numbers = Numbers::default();
    if !numbers.extend(variables) {
        return None;
    }
    let mut graph = Graph::new(Knowledge { store, numbers, nodes: usize::MAX });
    enter(&mut graph, formula, |_| false);
    graph.rebuild();
    let rewrite = rule.rewrite()?;
    let matches = rewrite.search(&graph);
    rewrite.apply(&mut graph, &matches);

    // The formula for which each node was created, before any union.
    let nodes: Vec<Node> = graph.nodes().to_vec();
    let mut first: Vec<FormulaId> = Vec::new();
    for node in &nodes {
        first.push(written(&mut graph, node, &first).expect("the parts of a node are older"));
    }
    graph.rebuild();

    let mut sides = Vec::new();
    for (number, &formula) in first.iter().enumerate() {
        let other = first[usize::from(graph.find(egg::Id::from(number)))];
        if formula != other {
            sides.push([formula, other]);
        }
    }
    Some(Equations { store: graph.analysis.store, sides })
}

/// A node of a graph as a formula, its parts being those first known of their classes.
fn written(graph: &mut Graph, node: &Node, first: &[FormulaId]) -> Option<FormulaId> {
    let part = |id: &egg::Id| first.get(usize::from(*id)).copied();
    let formula = match node {
        Node::True => Formula::True,
        Node::Leaf(formula) => return Some(*formula),
        Node::Not(of) => Formula::Not(part(of)?),
        Node::And(parts) => {
            let parts: Option<Vec<FormulaId>> = parts.iter().map(part).collect();
            return Some(graph.analysis.store.and(parts?));
        }
        Node::Iff([left, right]) => Formula::Iff([part(left)?, part(right)?]),
        Node::Exists(Variable::Node(x), of) => Formula::ExistsNode(*x, part(of)?),
        Node::Exists(Variable::Set(x), of) => Formula::ExistsSet(*x, part(of)?),
        Node::ExistsOne(x, of) => Formula::ExistsOneNode(*x, part(of)?),
    };
    Some(graph.analysis.store.insert(formula))
}
