//! κ-normalization: rules with more than two predicate atoms are split, so that rewriting trees become
//! words (κ = 1) or binary trees (κ = 2), which is what MONA knows.
//!
//! `A <- <…> (B, P₁, P₂, P₃)` becomes `A <- <…> (B, P₁, R)` and `R <- (P₂, P₃)` with a fresh predicate
//! `R`, whose parameters are the variables of what was moved. Interactions, patterns and instance atoms
//! stay where they were; the net of a tree is the same. Rules keep their ids, pieces split off come after
//! them, so [`Normalized::undo`] needs no table.
//!
//! Splitting loses the order between instance atoms and predicate atoms. The regions of quantified interactions
//! therefore keep referring to the original atoms, and `Normalized::seats` gives the new location of each.

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::rule::{
    Atom, Ownership, Parameter, Predicate, PredicateAtom, PredicateId, Rule, RuleId, Variable, VariableId,
};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeMarking, TreeNode};

use crate::tracks::NodePath;

/// The largest number of predicate atoms of a rule.
const DEGREE: usize = 2;

/// A system whose rules have at most two predicate atoms.
#[derive(Clone, Debug)]
pub struct Normalized {
    /// The system; its first rules and predicates are those of the original.
    pub system: System,
    /// The original system. Regions refer to its atoms.
    pub(crate) original: System,
}

/// The location of an atom of an original rule, relative to a node with that rule.
#[derive(Clone, Debug)]
pub(crate) enum Seat {
    /// It is the node's j-th component.
    Component(usize),
    /// Its subtree begins at the end of this path.
    Subtree(NodePath),
}

/// Splits the rules of `system` that need it.
pub fn normalize(system: &System) -> Normalized {
    let mut result = system.clone();
    for id in system.rules.indices() {
        if system.predicates[system.rules[id].head].is_reachable {
            split(&mut result, id);
        }
    }
    Normalized { system: result, original: system.clone() }
}

/// Splits one rule and what is split off it.
fn split(system: &mut System, id: RuleId) {
    let mut current = id;
    for piece in 1.. {
        let rule = system.rules[current].clone();
        let calls: Vec<PredicateAtom> = rule.predicate_atoms().cloned().collect();
        if calls.len() <= DEGREE {
            return;
        }
        let Some((first, moved)) = calls.split_first() else { return };
        let (rest, arguments) = fresh(system, &rule, &system.rules[id].label.clone(), piece, moved);
        let stay = rule.instance_atoms().cloned().map(Atom::Instance);
        let atoms = stay
            .chain([
                Atom::Predicate(first.clone()),
                Atom::Predicate(PredicateAtom { predicate: system.rules[rest].head, arguments }),
            ])
            .collect();
        system.rules[current].atoms = atoms;
        current = rest;
    }
}

/// Adds a predicate with one rule whose body is `moved`; gives also what its parameters are bound to in
/// `rule`.
fn fresh(
    system: &mut System,
    rule: &Rule,
    label: &str,
    piece: usize,
    moved: &[PredicateAtom],
) -> (RuleId, Vec<VariableId>) {
    let arguments =
        moved.iter().flat_map(|call| call.arguments.iter().copied()).sorted().dedup().collect_vec();
    let is_owned = |variable: VariableId| {
        moved.iter().any(|call| {
            let parameters = &system.predicates[call.predicate].parameters;
            call.arguments
                .iter()
                .zip(parameters)
                .any(|(&argument, parameter)| argument == variable && parameter.ownership == Ownership::Owned)
        })
    };
    let parameters = arguments
        .iter()
        .map(|&variable| Parameter {
            ownership: if is_owned(variable) { Ownership::Owned } else { Ownership::Borrowed },
            types: rule.variables[variable].types.clone(),
        })
        .collect();

    let variables: IndexVec<VariableId, Variable> =
        arguments.iter().map(|&variable| rule.variables[variable].clone()).collect();
    let renamed =
        |variable: &VariableId| VariableId::new(arguments.partition_point(|other| other < variable));
    let atoms = moved
        .iter()
        .map(|call| {
            Atom::Predicate(PredicateAtom {
                predicate: call.predicate,
                arguments: call.arguments.iter().map(renamed).collect(),
            })
        })
        .collect();

    let head = PredicateId::new(system.predicates.len());
    let id = system.rules.push(Rule {
        head,
        links: Vec::new(),
        label: format!("{label}/{piece}"),
        parameter_count: arguments.len(),
        variables,
        atoms,
        interactions: IndexVec::new(),
        patterns: Vec::new(),
    });
    system.predicates.push(Predicate {
        name: format!("{label}/{piece}"),
        parameters,
        rules: vec![id],
        is_reachable: true,
    });
    (id, arguments)
}

impl Normalized {
    /// The seat of each atom of a reachable rule of the original, in document order.
    pub(crate) fn seats(&self, rule: RuleId) -> Vec<Seat> {
        let rule = &self.original.rules[rule];
        let calls = rule.predicate_atoms().count();
        let mut seats = Vec::new();
        let mut call = 0;
        for atom in &rule.atoms {
            if let Atom::Instance(_) = atom {
                seats.push(Seat::Component(seats.len() - call));
                continue;
            }
            // Pieces are second children, and so is the last of several atoms.
            let mut path = vec![2; call];
            call += 1;
            path.extend((call < calls || calls == 1).then_some(1));
            seats.push(Seat::Subtree(path));
        }
        seats
    }

    /// The tree of the original system that `tree` stands for, and `marking` with it. Both must fit the
    /// normalized system.
    pub fn undo(&self, tree: &RewritingTree, marking: &TreeMarking) -> (RewritingTree, TreeMarking) {
        let is_kept = |node: &TreeNode| node.rule.index() < self.original.rules.len();
        let kept = tree.nodes.iter().positions(is_kept).collect_vec();
        let mut nodes = Vec::with_capacity(kept.len());
        for node in kept.iter().map(|&number| &tree.nodes[number]) {
            // What was split off is the last child: its children come in its place.
            let mut children = Vec::new();
            let mut open: Vec<usize> = node.children.iter().rev().copied().collect();
            while let Some(child) = open.pop() {
                match kept.binary_search(&child) {
                    Ok(position) => children.push(position),
                    Err(_) => open.extend(tree.nodes[child].children.iter().rev()),
                }
            }
            nodes.push(TreeNode { rule: node.rule, initial: node.initial.clone(), children });
        }
        (RewritingTree::new(nodes), kept.iter().map(|&number| marking[number].clone()).collect())
    }
}
