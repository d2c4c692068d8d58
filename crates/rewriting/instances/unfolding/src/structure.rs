//! The relations that a rewriting tree induces on the components of its instance, and formulas over them.
//!
//! Two trees with the same places and transitions may differ in these relations, so a [`Net`] keeps its tree.
//! A [`Signature`] lists the relations that some error formulas use, and `Relations` interprets it in one
//! instance. There are two evaluators. [`ground`] expands the quantifiers; it is the definition, and
//! produces the input for other verifiers. `on_tree` runs the formula's automaton on the tree.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::{Arc, Mutex, PoisonError};

use itertools::Itertools;
use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::error::structure::{Relation, Set, StructuralFormula};
use paramcheck_rewriting_rules::rule::PredicateId;
use paramcheck_rewriting_rules::system::System;
use rustc_hash::FxHashSet;

use crate::net::{ComponentId, Marking, Net};
use crate::unfold::Bindings;

pub mod ground;
mod on_tree;

use on_tree::OnTree;

/// The relations and predicates that error formulas use.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Signature {
    /// The relations.
    pub relations: BTreeSet<Relation>,
    /// The predicates that are used as sets of the components their rules create.
    pub predicates: BTreeSet<PredicateId>,
}

define_index! {
    /// A relation or predicate of a [`Signature`].
    pub struct SymbolId;
}

/// A tuple of a relation, in which each component occurs at most once.
pub type Tuple = Vec<Argument>;

/// A component in a [`Tuple`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Argument {
    /// The component.
    pub component: ComponentId,
    /// The argument position. Components with the same position are interchangeable in the tuple.
    pub position: usize,
}

impl Argument {
    fn first(component: ComponentId) -> Self {
        Argument { component, position: 0 }
    }
}

impl Signature {
    /// The combined signature of `errors`.
    pub fn of<'a>(errors: impl IntoIterator<Item = &'a ErrorFormula>) -> Signature {
        let mut signature = Signature::default();
        for formula in errors.into_iter().flat_map(ErrorFormula::structural_formulas) {
            signature.add(formula);
        }
        signature
    }

    /// The signature of the errors that `system` defines.
    pub(crate) fn of_system(system: &System) -> Signature {
        Signature::of(system.errors.iter().map(|error| &error.formula))
    }

    fn add(&mut self, formula: &StructuralFormula) {
        let predicate = |set: &Set| match set {
            Set::CreatedBy(predicate) => Some(*predicate),
            Set::Variable(_) | Set::States(_) => None,
        };
        self.predicates.extend(formula.sets().filter_map(predicate));
        self.relations.extend(formula.relations());
    }

    /// Whether the errors depend on the net alone.
    pub fn is_empty(&self) -> bool {
        self.relations.is_empty() && self.predicates.is_empty()
    }

    /// Whether document order is among the relations. No exchange of components preserves it.
    pub fn has_order(&self) -> bool {
        self.relations.contains(&Relation::Left)
    }

    /// The predicates that some `within` names.
    pub(crate) fn bounds(&self) -> impl Iterator<Item = PredicateId> {
        self.relations.iter().filter_map(|relation| match relation {
            Relation::Within(predicate) => Some(*predicate),
            Relation::Left | Relation::Above | Relation::Meets(..) | Relation::Link(_) => None,
        })
    }

    /// The tuples of `net`, an instance of `system`, each with its relation or predicate. A map of components
    /// preserves the signature if and only if it preserves these tuples.
    pub fn tuples(&self, system: &System, net: &Net) -> Vec<(SymbolId, Tuple)> {
        if self.is_empty() {
            return Vec::new();
        }
        let relations = Relations::new(system, net, self);
        let created = self.predicates.iter().map(|&predicate| {
            let members = net.components().indices().filter(|&id| relations.creator(id) == predicate);
            members.map(|id| vec![Argument::first(id)]).collect()
        });
        let tuples = self.relations.iter().map(|&relation| relations.tuples(relation)).chain(created);
        tuples
            .enumerate()
            .flat_map(|(number, tuples)| tuples.into_iter().map(move |tuple| (SymbolId::new(number), tuple)))
            .collect()
    }
}

/// The relations of a signature in one instance.
#[derive(Clone, Debug)]
pub struct Relations {
    positions: IndexVec<ComponentId, Position>,
    /// For each predicate of a `within` and each node, the nearest node with a rule of that predicate.
    nearest: BTreeMap<PredicateId, Vec<Option<usize>>>,
    /// The pairs of each `meets` and each link.
    ties: FxHashSet<(Relation, ComponentId, ComponentId)>,
}

/// The position of a component in the tree.
#[derive(Clone, Debug)]
struct Position {
    /// The number of components to its left.
    rank: usize,
    node: usize,
    /// The predicate of that node.
    creator: PredicateId,
    /// The nearest proper ancestor of that node which creates components.
    upper: Option<usize>,
    /// The node and its descendants, as numbers in preorder.
    subtree: Range<usize>,
}

impl Relations {
    fn of_formula(system: &System, net: &Net, formula: &StructuralFormula) -> Relations {
        let mut signature = Signature::default();
        signature.add(formula);
        Relations::new(system, net, &signature)
    }

    /// Interprets `signature` in `net`, an instance of `system`.
    pub fn new(system: &System, net: &Net, signature: &Signature) -> Relations {
        let nodes = &net.tree().nodes;
        let bindings = Bindings::new(system, net.tree());
        let head = |node: usize| system.rules[nodes[node].rule].head;
        let mut subtrees = vec![0..0; nodes.len()];
        for (number, &node) in bindings.preorder.iter().enumerate().rev() {
            subtrees[node] =
                number..nodes[node].children.last().map_or(number + 1, |&last| subtrees[last].end);
        }
        let upper = ancestors(net, |node| !nodes[node].initial.is_empty());
        let positions = net.components().iter().map(|component| component.node).map(|node| Position {
            rank: 0,
            node,
            creator: head(node),
            upper: upper[node],
            subtree: subtrees[node].clone(),
        });
        let mut positions: IndexVec<ComponentId, Position> = positions.collect();
        for (rank, &id) in bindings.document_order.iter().enumerate() {
            positions[id].rank = rank;
        }
        let nearest = signature.bounds().map(|bound| {
            let above = ancestors(net, |node| head(node) == bound).into_iter().enumerate();
            (bound, above.map(|(node, above)| if head(node) == bound { Some(node) } else { above }).collect())
        });
        Relations { positions, nearest: nearest.collect(), ties: ties(system, net, &bindings, signature) }
    }

    /// Whether x R y, where R is of the signature.
    pub fn holds(&self, x: ComponentId, relation: Relation, y: ComponentId) -> bool {
        let one = &self.positions[x];
        let other = &self.positions[y];
        match relation {
            Relation::Left => one.rank < other.rank,
            Relation::Above => one.node != other.node && one.subtree.contains(&other.subtree.start),
            Relation::Within(bound) => {
                let nearest = &self.nearest[&bound];
                nearest[one.node].is_some() && nearest[one.node] == nearest[other.node]
            }
            Relation::Meets(..) | Relation::Link(_) => self.ties.contains(&(relation, x, y)),
        }
    }

    /// The predicate whose rule creates `component`.
    fn creator(&self, component: ComponentId) -> PredicateId {
        self.positions[component].creator
    }

    /// Tuples that determine `relation`: the covering pairs of an order, or the classes of `within`.
    fn tuples(&self, relation: Relation) -> Vec<Tuple> {
        let pair = |(x, y)| vec![Argument::first(x), Argument { component: y, position: 1 }];
        let components = || self.positions.indices();
        match relation {
            Relation::Left => {
                components().sorted_by_key(|&id| self.positions[id].rank).tuple_windows().map(pair).collect()
            }
            Relation::Above => {
                let of_node = components().into_group_map_by(|&id| Some(self.positions[id].node));
                let upper = |y: ComponentId| of_node.get(&self.positions[y].upper).into_iter().flatten();
                components().flat_map(|y| upper(y).map(move |&x| pair((x, y)))).collect()
            }
            Relation::Within(bound) => {
                let inside = components().filter_map(|id| {
                    Some((self.nearest[&bound][self.positions[id].node]?, Argument::first(id)))
                });
                inside.into_group_map().into_values().sorted().collect()
            }
            Relation::Meets(..) | Relation::Link(_) => self
                .ties
                .iter()
                .filter(|tie| tie.0 == relation)
                .map(|&(_, x, y)| pair((x, y)))
                .sorted()
                .collect(),
        }
    }
}

/// For each node, its nearest proper ancestor that satisfies `counts`.
fn ancestors(net: &Net, counts: impl Fn(usize) -> bool) -> Vec<Option<usize>> {
    let mut nearest = vec![None; net.tree().nodes.len()];
    for (position, node) in net.tree().nodes.iter().enumerate() {
        let inherited = if counts(position) { Some(position) } else { nearest[position] };
        for &child in &node.children {
            nearest[child] = inherited;
        }
    }
    nearest
}

/// The pairs of every `meets` and every link of the signature.
fn ties(
    system: &System,
    net: &Net,
    bindings: &Bindings,
    signature: &Signature,
) -> FxHashSet<(Relation, ComponentId, ComponentId)> {
    let mut ties = FxHashSet::default();
    for &relation in &signature.relations {
        if let Relation::Link(link) = relation {
            for (node, bound) in net.tree().nodes.iter().zip(&bindings.variables) {
                let pairs = system.rules[node.rule].applications(link);
                ties.extend(pairs.map(|pair| (relation, bound[pair[0]], bound[pair[1]])));
            }
        }

        let Relation::Meets(first, second) = relation else { continue };
        for (node, bound) in bindings.variables.iter().enumerate() {
            for named in bindings.interactions(system, net, node).map(|interaction| &interaction.participants)
            {
                for (&(p, x), &(q, y)) in named.iter().cartesian_product(named) {
                    if x != y && first.is_none_or(|port| port == p) && second.is_none_or(|port| port == q) {
                        ties.insert((relation, bound[x], bound[y]));
                    }
                }
            }
        }
    }
    ties
}

/// A structural formula, prepared for the markings of one net.
#[derive(Debug)]
pub(crate) struct StructureCheck {
    /// The formula and its automaton; `None` once both evaluators have reached their limits.
    prepared: Mutex<Option<(Arc<StructuralFormula>, OnTree)>>,
}

impl StructureCheck {
    /// A check that behaves as if its formula were too expensive. Reaching the real limits takes too long for a test.
    #[cfg(test)]
    pub(crate) fn undecided() -> Self {
        StructureCheck { prepared: Mutex::new(None) }
    }

    pub(crate) fn new(system: &System, net: &Net, formula: &Arc<StructuralFormula>) -> Self {
        let on_tree = OnTree::new(system, net, formula);
        StructureCheck { prepared: Mutex::new(Some((Arc::clone(formula), on_tree))) }
    }

    /// Whether the formula holds in `marking`; `None` if that is too expensive.
    pub(crate) fn holds(&self, net: &Net, marking: &Marking) -> Option<bool> {
        let mut prepared = self.prepared.lock().unwrap_or_else(PoisonError::into_inner);
        let (formula, on_tree) = prepared.as_mut()?;
        let truth =
            on_tree.holds(net, marking).or_else(|| ground::holds(&on_tree.system, net, formula, marking));

        // Reaching the limit again in every marking would stall the search.
        if truth.is_none() {
            *prepared = None;
        }
        truth
    }
}
