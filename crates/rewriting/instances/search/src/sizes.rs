//! The sizes at which counterexamples are sought: totals for the search in order of size, and sizes per type.
//!
//! With several independent types, the smallest totals never include three servers, which is where a majority first
//! differs from all servers. So [`telling_instances`] has two components of each type and three of one.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::rc::Rc;

use itertools::{Itertools, izip};
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_interface::Selection;
use paramcheck_rewriting_protocol::model::{ExprKind, Protocol};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::linear::{Inequality, is_infeasible};
use paramcheck_rewriting_rules::rule::{Rule, RuleId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeNode};
use paramcheck_rewriting_unfolding::enumerate::{smallest_size, smallest_tree};
use paramcheck_rewriting_unfolding::term::print_term;

/// The largest size that is considered unless the user selects it.
pub const MAX_SIZE: usize = 1_000;

/// The number of sizes beyond the smallest that the search in order of size covers at most.
const SEARCHED_SIZES: usize = 40;

/// The maximum number of rules for which the largest instance is computed. It takes quadratic time.
const MAX_RULES: usize = 200;

/// The maximum number of additions in [`derivations`].
const MAX_WORK: usize = 2_000_000;

/// The maximum number of nodes of a tree that is built to count its components.
const MAX_NODES: usize = 100_000;

/// The number of instances near a wanted size that are tested against the assumptions.
const MAX_NEAR: usize = 100;

/// The least number of components of which a majority need not be all.
pub const MAJORITY_COUNT: usize = 3;

/// A number of components for each component type.
pub type Counts = Vec<usize>;

/// Returns the number of components of each type in the instance of `tree`.
pub fn counts_of(system: &System, tree: &RewritingTree) -> Counts {
    let mut counts = created_by(system, tree.nodes.iter().map(|node| &system.rules[node.rule]));
    for (bounded, excess) in system.bounded.iter().zip(&tree.excess) {
        let count = &mut counts[bounded.ty.index()];
        *count = bounded.kind.count(bounded.bound(*count) + excess);
    }
    counts
}

/// Returns the types whose number a step or an assumption refers to, as a test for a majority does.
pub fn types_with_thresholds(protocol: &Protocol) -> BTreeSet<TypeId> {
    let mut types = BTreeSet::new();
    for body in protocol.bodies() {
        body.visit(&mut |part| {
            if let ExprKind::Size(ty) = part.kind {
                types.insert(ty);
            }
        });
    }

    let parameters = protocol.parameters.variables.len();
    for row in &protocol.parameters.assumptions {
        if row.coefficients[..parameters].iter().any(|factor| *factor != 0) {
            types.extend(
                row.coefficients[parameters..].iter().positions(|factor| *factor != 0).map(TypeId::new),
            );
        }
    }
    types.retain(|ty| !protocol.architecture.is_bounded(*ty));
    types
}

/// Whether no count exceeds its limit.
pub fn is_within(counts: &[usize], limits: &[usize]) -> bool {
    counts.iter().zip_eq(limits).all(|(count, limit)| count <= limit)
}

/// Whether each type of numbers has more values than 0. Otherwise, no step can count, so a search says little.
pub fn leaves_room(system: &System, counts: &[usize]) -> bool {
    system
        .bounded
        .iter()
        .all(|bounded| !bounded.is_numeric() || bounded.bound(counts[bounded.ty.index()]) > 0)
}

/// Returns the components that `rules` create directly.
pub fn created_by<'a>(system: &System, rules: impl IntoIterator<Item = &'a Rule>) -> Counts {
    let mut counts = vec![0; system.types.len()];
    for atom in rules.into_iter().flat_map(|rule| rule.instance_atoms()) {
        counts[atom.component.index()] += 1;
    }
    counts
}

/// Returns the largest total that is considered. The numbers up to the initial values do not count toward [`MAX_SIZE`].
fn max_total(system: &System) -> usize {
    let least = system.bounded.iter().zip_eq(system.bounds_from(0));
    MAX_SIZE + least.map(|(bounded, bound)| bounded.kind.count(bound)).sum::<usize>()
}

/// Returns the totals that are searched in order. The assumptions exclude all smaller instances.
pub fn searched_sizes(protocol: &Protocol) -> RangeInclusive<usize> {
    let system = &protocol.architecture;
    let limit = max_total(system);
    let smallest = usize::try_from(smallest_size(system)).unwrap_or(limit).min(limit);
    if let Some(largest) = largest_size(system) {
        return smallest..=largest;
    }

    let first = least_admitted(protocol, &vec![1; system.types.len()], MAX_SIZE).max(smallest);
    first..=(first + SEARCHED_SIZES).min(limit)
}

/// Returns the size of the largest instance, if no rule is recursive and that size is at most [`MAX_SIZE`].
pub fn largest_size(system: &System) -> Option<usize> {
    if system.rules.len() > MAX_RULES {
        return None;
    }

    // Each round settles the predicates whose rules use only settled ones.
    let mut sizes: IndexVec<_, Option<usize>> = system.predicates.iter().map(|_| None).collect();
    for _ in system.predicates.indices() {
        for (id, predicate) in system.predicates.enumerate() {
            sizes[id] = predicate.rules.iter().try_fold(0, |largest: usize, &rule| {
                let mut size = system.rules[rule].instance_atoms().count();
                for call in system.rules[rule].predicate_atoms() {
                    size = size.checked_add(sizes[call.predicate]?)?;
                }
                Some(largest.max(size))
            });
        }
    }
    sizes[system.root].filter(|size| *size <= MAX_SIZE)
}

/// Returns the inequality that the sizes, with these `weights`, sum to at most `bound`.
fn at_most(protocol: &Protocol, weights: &[i128], bound: i128) -> Inequality {
    let mut coefficients = vec![0; protocol.parameters.variables.len()];
    coefficients.extend(weights.iter().map(|weight| -weight));
    Inequality { coefficients, constant: bound }
}

/// Returns the weights that are 0, except for one type.
fn only(system: &System, position: usize, weight: i128) -> Vec<i128> {
    let mut weights = vec![0; system.types.len()];
    weights[position] = weight;
    weights
}

fn contradicts_assumptions(protocol: &Protocol, rows: &[Inequality]) -> bool {
    protocol.parameters.conditions > 0 && is_infeasible([&protocol.parameters.assumptions[..], rows].concat())
}

/// Returns a lower bound on a weighted sum of the sizes that the assumptions allow. It is at most `limit`.
fn least_admitted(protocol: &Protocol, weights: &[i128], limit: usize) -> usize {
    let mut open = 0..limit;
    while !open.is_empty() {
        let middle = open.start.midpoint(open.end);
        if contradicts_assumptions(protocol, &[at_most(protocol, weights, middle as i128)]) {
            open.start = middle + 1;
        } else {
            open.end = middle;
        }
    }
    open.start
}

/// Whether the assumptions may allow these numbers of components and values.
pub(crate) fn is_admitted(protocol: &Protocol, counts: &[usize]) -> bool {
    let mut rows = Vec::new();
    if protocol.parameters.conditions > 0 {
        for (position, &count) in counts.iter().enumerate() {
            for sign in [1, -1] {
                let factors = only(&protocol.architecture, position, sign);
                rows.push(at_most(protocol, &factors, sign * count as i128));
            }
        }
    }
    !contradicts_assumptions(protocol, &rows)
}

/// Returns the instances that come closest to these sizes: the least that the assumptions allow, `usual` components of
/// each type, one more of one type, and one more of each.
pub fn telling_instances(protocol: &Protocol, usual: usize) -> Vec<RewritingTree> {
    let system = &protocol.architecture;
    let is_small = smallest_size(system) < max_total(system) as u64 && system.types.len() < MAX_RULES;
    let Some(smallest) = is_small.then(|| smallest_tree(system)).flatten() else { return Vec::new() };
    let fewest = counts_of(system, &smallest);
    let mut least = fewest.clone();
    for (position, count) in least.iter_mut().enumerate() {
        let numbers = system.bounded.iter().find(|it| it.ty.index() == position && it.is_numeric());
        let limit = numbers.map_or(MAX_SIZE, |numbers| numbers.max_bound);
        *count = least_admitted(protocol, &only(system, position, 1), limit).max(*count);
    }

    // Deriving values one by one is slow, so those that the assumptions require are added afterward.
    let mut added = vec![0; least.len()];
    for bounded in &system.bounded {
        let position = bounded.ty.index();
        added[position] = bounded.kind.count(bounded.bound(least[position])) - fewest[position];
    }

    let mut required = Vec::new();
    for (count, added, fewest) in izip!(&least, &added, &fewest) {
        required.push(if *count > fewest + added { count - added } else { 0 });
    }

    let base = least.iter().map(|count| usual.max(*count)).collect_vec();
    let largest = base.iter().map(|count| count + 1).collect_vec();
    let mut wanted = vec![least, base.clone()];
    for position in 0..base.len() {
        let mut counts = base.clone();
        counts[position] += 1;
        wanted.push(counts);
    }
    wanted.push(largest.clone());

    let limits = largest.iter().zip_eq(&added).map(|(count, added)| count - added).collect_vec();
    let mut derived = derivations(system, |counts| is_within(&counts, &limits).then_some(counts));

    // The rules may create more components of other types along with the required ones.
    if !derived.keys().any(|counts| is_within(&required, counts)) {
        derived.extend(with_at_least(system, &required));
    }

    let mut existing = BTreeMap::new();
    for (counts, derivation) in derived {
        let counts = counts.iter().zip_eq(&added).map(|(count, added)| count + added).collect_vec();
        existing.insert(counts, derivation);
    }

    let mut trees = Vec::new();
    for wanted in wanted {
        let mut near = existing.keys().k_smallest_by_key(MAX_NEAR, |counts| distance(counts, &wanted));
        if let Some(counts) = near.find(|counts| is_admitted(protocol, counts)) {
            let mut tree = RewritingTree::new(Vec::new());
            existing[counts].append_to(system, &mut tree);
            let bounds = system.bounded.iter().map(|bounded| bounded.bound(counts[bounded.ty.index()]));
            trees.push(system.rebounded(&tree, &system.capped(bounds)));
        }
    }
    trees.into_iter().unique().collect()
}

/// Returns the instance that comes closest to the least sizes that the assumptions allow, with its initial values.
pub(crate) fn least_instance(protocol: &Protocol) -> Option<RewritingTree> {
    Some(protocol.architecture.with_initial_values(telling_instances(protocol, 0).first()?))
}

/// Selects the components of the least instance that the assumptions allow, and leaves the bounds to their defaults.
pub fn least_selection(protocol: &Protocol) -> Option<Selection> {
    let system = &protocol.architecture;
    let tree = least_instance(protocol)?;
    Some(Selection::Tree(print_term(&system.without_bounds(), &system.strip_bounds(&tree))))
}

/// Returns a small instance with at least the `required` numbers of components.
pub fn tree_with_at_least(system: &System, required: &[usize]) -> Option<RewritingTree> {
    let (_, derivation) = with_at_least(system, required)?;
    let mut tree = RewritingTree::new(Vec::new());
    derivation.append_to(system, &mut tree);
    Some(system.with_initial_values(&tree))
}

/// Whether the assumptions may allow more than `count` components of a type.
pub fn may_exceed(protocol: &Protocol, ty: TypeId, count: u64) -> bool {
    let negated = only(&protocol.architecture, ty.index(), -1);
    !contradicts_assumptions(protocol, &[at_most(protocol, &negated, -i128::from(count) - 1)])
}

/// Returns the largest total size that the assumptions allow, if it is at most `limit`.
pub fn largest_admitted(protocol: &Protocol, limit: usize) -> Option<usize> {
    let negated = vec![-1; protocol.architecture.types.len()];
    let is_bound = |total: &usize| {
        contradicts_assumptions(protocol, &[at_most(protocol, &negated, -(*total as i128) - 1)])
    };
    if is_bound(&limit) { (0..=limit).find(is_bound) } else { None }
}

/// Returns a small instance with at least the `required` numbers of components, and its sizes.
fn with_at_least(system: &System, required: &[usize]) -> Option<(Counts, Rc<Derivation>)> {
    let saturated = |counts: Counts| {
        Some(counts.into_iter().zip_eq(required).map(|(count, required)| count.min(*required)).collect())
    };
    let derivation = derivations(system, saturated).remove(required)?;
    if derivation.size > MAX_NODES {
        return None;
    }

    let mut tree = RewritingTree::new(Vec::new());
    derivation.append_to(system, &mut tree);
    let counts = created_by(system, tree.nodes.iter().map(|node| &system.rules[node.rule]));
    (counts.iter().sum::<usize>() <= max_total(system)).then_some((counts, derivation))
}

/// Returns the numbers of missing and of surplus components.
fn distance(counts: &[usize], wanted: &[usize]) -> [usize; 2] {
    let pairs = counts.iter().zip(wanted);
    let missing = pairs.clone().map(|(count, wanted)| wanted.saturating_sub(*count)).sum();
    [missing, pairs.map(|(count, wanted)| count.saturating_sub(*wanted)).sum()]
}

/// Returns the most balanced sizes of an instance that has at most `total` components and satisfies the assumptions.
/// It prefers those that [leave room](leaves_room).
pub fn balanced_counts(protocol: &Protocol, total: usize) -> Option<Counts> {
    let existing = derivations(&protocol.architecture, |counts| {
        (counts.iter().sum::<usize>() <= total).then_some(counts)
    });
    let ranked = existing.into_keys().sorted_by_cached_key(|counts| {
        (leaves_room(&protocol.architecture, counts), counts.iter().copied().sorted().collect_vec())
    });
    ranked.rev().take(MAX_NEAR).find(|counts| is_admitted(protocol, counts))
}

/// A rewriting tree whose subtrees are shared.
struct Derivation {
    rule: RuleId,
    children: Vec<Rc<Derivation>>,
    /// The number of nodes without sharing.
    size: usize,
}

impl Derivation {
    fn new(rule: RuleId, children: Vec<Rc<Derivation>>) -> Self {
        let size = children.iter().map(|child| child.size).fold(1, usize::saturating_add);
        Derivation { rule, children, size }
    }

    /// Appends the nodes in preorder. Each component starts in its first initial state.
    fn append_to(&self, system: &System, tree: &mut RewritingTree) {
        let position = tree.nodes.len();
        let initial = system.rules[self.rule].instance_atoms().map(|atom| atom.initial[0]).collect();
        tree.nodes.push(TreeNode { rule: self.rule, initial, children: Vec::new() });

        for child in &self.children {
            let next = tree.nodes.len();
            tree.nodes[position].children.push(next);
            child.append_to(system, tree);
        }
    }
}

/// Returns one instance for each class of sizes, as a least fixpoint over the rules. Some are missing if that takes too
/// much work. `class` returns the sizes that stand for the given ones, or `None` if these are too large.
fn derivations(
    system: &System,
    class: impl Fn(Counts) -> Option<Counts>,
) -> BTreeMap<Counts, Rc<Derivation>> {
    let mut tables = vec![BTreeMap::<Counts, Rc<Derivation>>::new(); system.predicates.len()];
    let mut work = 0;
    let mut is_changed = true;
    'fixpoint: while std::mem::take(&mut is_changed) {
        for (id, rule) in system.rules.enumerate() {
            let mut sums = BTreeMap::from([(created_by(system, [rule]), Vec::new())]);
            for call in rule.predicate_atoms() {
                let below = &tables[call.predicate.index()];
                work += (1 + sums.len() * below.len()) * system.types.len();
                if work > MAX_WORK {
                    break 'fixpoint;
                }
                for ((left, children), (right, child)) in
                    std::mem::take(&mut sums).iter().cartesian_product(below)
                {
                    let sum = left.iter().zip(right).map(|(left, right)| left + right).collect_vec();
                    if let Some(sum) = class(sum) {
                        sums.entry(sum).or_insert_with(|| children.iter().chain([child]).cloned().collect());
                    }
                }
            }

            let table = &mut tables[rule.head.index()];
            for (counts, children) in sums {
                if let Some(counts) = class(counts)
                    && !table.contains_key(&counts)
                {
                    table.insert(counts, Rc::new(Derivation::new(id, children)));
                    is_changed = true;
                }
            }
        }
    }
    tables.swap_remove(system.root.index())
}

#[cfg(test)]
mod tests {
    use paramcheck_rewriting_protocol::lower::lower;
    use paramcheck_rewriting_rules::lower::Constants;
    use paramcheck_rewriting_syntax::parse;
    use paramcheck_rewriting_unfolding::unfold::check_tree;

    use super::*;

    fn protocol(items: &str) -> Protocol {
        let text = format!("component A {{ var on: bool = any; }} component B {{ }} {items}");
        lower(&parse(&text).model, &Constants::default()).protocol.unwrap()
    }

    fn telling_sizes(items: &str) -> Vec<Counts> {
        let protocol = protocol(items);
        let trees = telling_instances(&protocol, 2);
        assert!(trees.iter().all(|tree| check_tree(&protocol.architecture, tree).is_ok()));
        trees.iter().map(|tree| counts_of(&protocol.architecture, tree)).collect()
    }

    #[test]
    fn each_type_gets_three_components() {
        assert_eq!(telling_sizes("system many A, many B;"), [[1, 1], [2, 2], [3, 2], [2, 3], [3, 3]]);
        assert_eq!(telling_sizes("system A, many B;"), [[1, 1], [1, 2], [1, 3]]);
    }

    #[test]
    fn the_sizes_satisfy_the_assumptions() {
        let late = "system many A, many B; param T; assume #A > 7 * T & T >= 1;";
        assert_eq!(telling_sizes(late), [[8, 1], [8, 2], [9, 2], [8, 3], [9, 3]]);
        assert_eq!(balanced_counts(&protocol(late), 10), Some(vec![8, 2]));
        assert_eq!(telling_sizes("system many A, many B; assume #A == #B;"), [[1, 1], [2, 2], [3, 3]]);
    }

    #[test]
    fn the_required_components_may_come_with_others() {
        let pairs = "S() <- new x, y, z . (A(x), B(y), B(z), S()) | new x . (A(x)); assume #A >= 20;";
        assert_eq!(telling_sizes(pairs), [[20, 38]]);
        let tree = "S() <- new x . (A(x), S(), S()) | new x . (B(x)); assume #A >= 20;";
        assert_eq!(telling_sizes(tree), [[20, 21]]);
    }

    #[test]
    fn an_assumption_may_require_many_numbers() {
        for (numbers, count) in [("nat", 900), ("int", 901)] {
            let items = format!(
                "system A, B; param T; assume T >= 900;
                var x: {numbers} = 0; action wait() when x < T {{ x += 1; }}"
            );
            assert_eq!(telling_sizes(&items)[0], [1, 1, count]);
        }
    }
}
