//! Families of invariants: sub-grammars, and the sets of places that they derive in an instance.
//!
//! A [`Family`] consists of a root shape and some productions of a grammar. Its sets in an instance are those
//! that the productions derive over the instance's tree. There is a single set if the derivation has no
//! choices, and otherwise there are several, at different positions. [`refuting`] finds a derivation that
//! excludes one marking of one instance, and `widen` generalizes it to as many trees as possible.

mod widen;

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_instance::net::{Marking, Net};
use paramcheck_rewriting_model::component::StateId;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::index::Idx;

use crate::grammar::Grammar;

/// A sub-grammar, which derives some invariants in each instance.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Family {
    /// The shape at the root of every tree.
    pub root: usize,
    /// The indices of the productions in the grammar.
    pub productions: BTreeSet<usize>,
}

/// A weighted set of places of an instance, indexed by component and then by state.
pub type Set = Vec<Vec<i64>>;

/// The maximum number of sets that are listed for one family in one instance.
pub(crate) const MAX_SETS: usize = 300;
/// The maximum number of partial sets that one production builds at one node.
const MAX_PARTIAL: usize = 3_000;

/// Returns the total weight that `set` gives to the marked places of `marking`.
pub fn weight(set: &Set, marking: &Marking) -> i64 {
    set.iter().zip(marking).map(|(weights, state)| weights[state.index()]).sum()
}

/// Whether the weight `now` contradicts an invariant with the initial weight `start`. An exact sum never
/// changes.
pub(crate) fn breaks(kind: InvariantKind, is_exact: bool, start: i64, now: i64) -> bool {
    kind.refutes(start, now) || is_exact && now != start
}

/// Reduces `sum` to the range of weights that `kind` distinguishes.
pub(crate) fn saturate(kind: InvariantKind, sum: i64) -> i64 {
    match (kind, usize::try_from(sum)) {
        (InvariantKind::Modulo(modulus), _) => sum.rem_euclid(i64::from(modulus)),
        (InvariantKind::Linear(_), _) | (_, Err(_)) => sum,
        (_, Ok(count)) => i64::from(kind.saturate(count)),
    }
}

impl Family {
    /// Returns up to [`MAX_SETS`] distinct sets of the family in an instance, and whether the list is
    /// complete. Sets that violate the initial condition of their kind are omitted.
    pub(crate) fn sets(&self, grammar: &Grammar, tree: &RewritingTree, net: &Net) -> (Vec<Set>, bool) {
        let mut is_all = true;
        let kind = grammar.shapes[self.root].kind;
        // For each node and shape, the derivable weights of the subtree's components, in preorder.
        let mut below: Vec<BTreeMap<usize, BTreeSet<Set>>> = vec![BTreeMap::new(); tree.nodes.len()];
        for position in (0..tree.nodes.len()).rev() {
            let node = &tree.nodes[position];
            let mut derived: BTreeMap<usize, BTreeSet<Set>> = BTreeMap::new();
            for id in grammar.of_rule[node.rule].iter().filter(|id| self.productions.contains(id)) {
                let production = &grammar.productions[*id];
                if !production.allows(&node.initial) {
                    continue;
                }
                let mut partial = vec![production.places.clone()];
                for (child, shape) in node.children.iter().zip(&production.children) {
                    let Some(found) = below[*child].get(shape) else {
                        partial.clear();
                        break;
                    };
                    let longer = partial.iter().flat_map(|start| {
                        found.iter().map(move |end| start.iter().chain(end).cloned().collect::<Set>())
                    });
                    partial = longer.take(MAX_PARTIAL).collect();
                    is_all &= partial.len() < MAX_PARTIAL;
                }
                derived.entry(production.shape).or_default().extend(partial);
            }
            below[position] = derived;
        }
        // The net also numbers components in preorder, and within a node in the order of the atoms.
        let all = below.first_mut().and_then(|derived| derived.remove(&self.root)).unwrap_or_default();
        let initial = net.initial();
        let starts = |set: &Set| kind.admits_initial(weight(set, &initial));
        let mut sets: Vec<Set> = all.into_iter().filter(starts).take(MAX_SETS + 1).collect();
        is_all &= sets.len() <= MAX_SETS;
        sets.truncate(MAX_SETS);
        (sets, is_all)
    }

    /// Whether the sets are linear sums that no step changes. If so, a sum below the initial one is excluded
    /// too.
    pub(crate) fn is_exact(&self, grammar: &Grammar) -> bool {
        matches!(grammar.shapes[self.root].kind, InvariantKind::Linear(_))
            && self.productions.iter().all(|id| grammar.productions[*id].is_constant)
    }

    /// Whether some set of the family excludes `marking`. The sets are not enumerated.
    pub(crate) fn refutes(
        &self,
        grammar: &Grammar,
        (tree, net): (&RewritingTree, &Net),
        marking: &Marking,
    ) -> bool {
        let found = refuting(grammar, tree, net, marking, |id| self.productions.contains(&id));
        found.is_some_and(|found| found.root == self.root)
    }
}

/// The cheapest known derivation of a [`Key`] at a node: its cost, its production and the keys of the
/// children.
#[derive(Clone)]
struct Step {
    cost: usize,
    production: usize,
    children: Vec<Key>,
}

/// A shape, with the weight of the subtree in the initial marking and in the marking to exclude.
type Key = (usize, i64, i64);

/// The maximum number of derivations that are stored for one node.
const MAX_KEYS: usize = 2_000;

/// Finds a derivation that excludes `marking` in the instance of `tree`, and returns its productions as a
/// family. It uses only productions that satisfy `is_allowed`, and prefers the simplest kind and then the
/// fewest places.
pub(crate) fn refuting(
    grammar: &Grammar,
    tree: &RewritingTree,
    net: &Net,
    marking: &Marking,
    is_allowed: impl Fn(usize) -> bool,
) -> Option<Family> {
    let mut steps: Vec<BTreeMap<Key, Step>> = vec![BTreeMap::new(); tree.nodes.len()];
    for position in (0..tree.nodes.len()).rev() {
        let node = &tree.nodes[position];
        let now: Vec<StateId> = (0..node.initial.len())
            .filter_map(|atom| Some(marking[net.component_at(position, atom)?]))
            .collect();
        let mut found: BTreeMap<Key, Step> = BTreeMap::new();
        for &id in grammar.of_rule[node.rule].iter().filter(|id| is_allowed(**id)) {
            let production = &grammar.productions[id];
            if !production.allows(&node.initial) {
                continue;
            }
            let sum = |states: &[StateId]| -> i64 {
                production.places.iter().zip(states).map(|(weights, state)| weights[state.index()]).sum()
            };
            let places = production.places.iter().flatten().filter(|weight| **weight != 0).count();
            let start =
                Step { cost: places + 100 * production.needs.len(), production: id, children: vec![] };
            let mut partial = vec![((production.shape, sum(&node.initial), sum(&now)), start)];
            for (child, shape) in node.children.iter().zip(&production.children) {
                let range = (*shape, i64::MIN, i64::MIN)..=(*shape, i64::MAX, i64::MAX);
                let mut longer: BTreeMap<Key, Step> = BTreeMap::new();
                for ((shape, initial, marked), step) in &partial {
                    for (key, below) in steps[*child].range(range.clone()) {
                        let mut children = step.children.clone();
                        children.push(*key);
                        let step =
                            Step { cost: step.cost + below.cost, production: step.production, children };
                        keep(&mut longer, (*shape, initial + key.1, marked + key.2), step);
                    }
                }
                partial = longer.into_iter().collect();
            }
            partial.into_iter().for_each(|(key, step)| keep(&mut found, key, step));
        }
        steps[position] = found;
    }
    let refutes = |((shape, initial, marked), _): &(&Key, &Step)| {
        let kind = grammar.shapes[*shape].kind;
        grammar.shapes[*shape].is_whole && kind.admits_initial(*initial) && kind.refutes(*initial, *marked)
    };
    let best = steps.first()?.iter().filter(refutes);
    let (root, _) = best.min_by_key(|(key, step)| (grammar.shapes[key.0].kind, step.cost))?;
    let mut family = Family { root: root.0, productions: BTreeSet::new() };
    let mut open = vec![(0, *root)];
    while let Some((position, key)) = open.pop() {
        let step = &steps[position][&key];
        family.productions.insert(step.production);
        open.extend(tree.nodes[position].children.iter().copied().zip(step.children.iter().copied()));
    }
    Some(family)
}

fn keep(steps: &mut BTreeMap<Key, Step>, key: Key, step: Step) {
    let is_full = steps.len() >= MAX_KEYS;
    match steps.get_mut(&key) {
        Some(known) if step.cost < known.cost => *known = step,
        Some(_) => {}
        None if is_full => {}
        None => {
            steps.insert(key, step);
        }
    }
}
