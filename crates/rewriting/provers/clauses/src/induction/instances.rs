//! Chooses the instances to sample. They are unbalanced: a candidate needs a few components of each type that it names, and
//! a fault threshold needs many of the counted type, but no instance can afford all of that.
//!
//! In each instance, one type outnumbers the others, such as the nodes or the ballots. With counts, each ordered type also gets an
//! instance with five values and three voters. An unbounded type that nothing uses gets one value. The instances are enlarged until
//! the assumptions allow them, and each has all values of the parameters.

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::cube::MAX_ELEMENTS;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::theory::{Meaning, SortId, Theory};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Relation};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_rewriting_unfolding::enumerate::trees_within;
use rustc_hash::FxBuildHasher;

use crate::cube::{is_link, is_value_sort};
use crate::search::Search;
use crate::tuning::profiles::{
    MANY_ROUNDS, MAX_CHOSEN, MAX_DIVISIONS, MAX_SIZE, MAX_TREES, MAX_TYPES, MIN_NUMBERS, PROFILES,
    QUORUM_PROFILES,
};

/// The number of valuations of the parameters that are tried for some sizes.
const MAX_VALUATIONS: usize = 256;

/// The number of components of each type.
type Sizes = Vec<usize>;

/// Returns the component types that expressions compare by their position in the tree.
pub(super) fn ordered_sorts(search: &Search<'_>) -> Vec<SortId> {
    let protocol = search.samples.translation.protocol;
    let mut types = Vec::new();
    let mut note = |expression: &Expr| {
        if let ExprKind::Related(Relation::Tree(_), operands) = &expression.kind {
            types.extend(operands.iter().filter_map(|operand| operand.ty.component()));
        }
    };
    protocol.visit(&mut note);
    protocol.properties.iter().for_each(|property| property.error.visit(&mut note));
    types.into_iter().unique().map(|ty| SortId::new(ty.index())).collect()
}

/// Whether a count or an assumption depends on the size of a type.
fn is_counted(theory: &Theory, sort: SortId) -> bool {
    let unknown = theory.parameters.len() + sort.index();
    theory.fields.iter().any(|field| match &field.meaning {
        Meaning::Threshold(threshold) if threshold.counts.is_empty() => threshold.coefficients[unknown] != 0,
        Meaning::Threshold(threshold) => threshold.sort == sort,
        _ => false,
    })
}

/// Returns the types of the axioms that say that any two or more quorums have a common member.
fn quorum_sorts(theory: &Theory) -> Vec<SortId> {
    let mut sorts = Vec::new();
    for formula in theory.axiom().subformulas() {
        if let Formula::Forall(_, first, inner) = formula
            && let Formula::Forall(_, second, inner) = &**inner
            && let Some(Formula::Exists(_, member, _)) =
                inner.subformulas().find(|part| matches!(part, Formula::Exists(..)))
        {
            sorts.extend([*first, *second, *member]);
        }
    }
    sorts
}

/// Whether some variable relates two components of a type.
fn is_paired(theory: &Theory, sort: SortId) -> bool {
    theory.fields.iter().any(|field| {
        let related = field.arguments.iter().copied().chain([field.range.sort()]);
        related.filter(|other| *other == Some(sort)).count() > 1
    })
}

/// Whether `sort` is a value sort that no step, initial condition or property has an expression of.
fn is_unused(search: &Search<'_>, sort: SortId) -> bool {
    let Translation { protocol, theory, .. } = search.samples.translation;
    let mut is_used = !is_value_sort(theory, sort);
    let mut note = |expression: &Expr| is_used |= expression.ty.component() == theory.component_type(sort);
    protocol.visit(&mut note);
    protocol.properties.iter().for_each(|property| property.error.visit(&mut note));
    !is_used
}

/// Returns the wanted sizes of each instance. An unused type gets one value, and has no effect on the other sizes.
fn profiles(search: &Search<'_>) -> Vec<Sizes> {
    let theory = &search.samples.translation.theory;
    let types = theory.sorts.indices().filter(|sort| theory.is_component(*sort));
    let (unused, sorts): (Vec<_>, Vec<_>) = types.partition(|sort| is_unused(search, *sort));
    let counted = sorts.iter().copied().filter(|sort| is_counted(theory, *sort)).collect_vec();
    let has_counts = !counted.is_empty();
    let has_links = search.relations.iter().any(|field| is_link(theory, *field));
    let (voting, table) = if counted.is_empty() {
        (quorum_sorts(theory), &QUORUM_PROFILES[..])
    } else {
        (counted, &PROFILES[..])
    };

    let mut all = Vec::new();
    if voting.is_empty() {
        all.extend((1..=3).map(|size| vec![size; sorts.len()]));
        for [few, many] in [[1, 2], [2, 3], [3, 4], [2, 5], [4, 5]] {
            all.extend(unbalanced(sorts.len(), few, many));
        }
        all.retain(|sizes| sizes.iter().sum::<usize>() <= MAX_SIZE || sizes.iter().any(|size| *size <= 2));
        for natural in theory.architecture.bounded.iter().filter(|bounded| bounded.is_natural()) {
            let Some(position) = sorts.iter().position(|sort| sort.index() == natural.ty.index()) else {
                continue;
            };
            for sizes in &mut all {
                // A number may change with each link of a path. With too few numbers, its end never takes a step.
                let longest = if has_links { sizes.iter().copied().fold(0, usize::max) } else { 0 };
                sizes[position] = sizes[position].max(longest).max(MIN_NUMBERS);
            }
        }
    } else {
        let ordered = ordered_sorts(search);
        let chooses_sets =
            search.samples.translation.protocol.chosen_subsets().any(|member| member.component().is_some());
        for &[voters, rounds, others] in
            table.iter().filter(|[voters, ..]| !chooses_sets || *voters <= MAX_CHOSEN)
        {
            let sizes = sorts.iter().map(|sort| match sort {
                _ if voting.contains(sort) => voters,
                _ if ordered.contains(sort) => rounds,
                _ => others,
            });
            all.push(sizes.collect());
        }
        all.extend(unbalanced(sorts.len(), 2, 3));

        // A minority must be able to lag several rounds behind. That is affordable for one ordered type at a time.
        for long in ordered.iter().filter(|sort| has_counts && !voting.contains(sort)) {
            let sizes = sorts.iter().map(|sort| match sort {
                _ if sort == long => MANY_ROUNDS,
                _ if ordered.contains(sort) && !voting.contains(sort) => 2,
                _ => 3,
            });
            all.push(sizes.collect());
        }

        // A clause about messages between the voters may name three of them, and needs a fourth to be tested.
        for sort in voting.iter().filter(|sort| is_paired(theory, **sort)) {
            all.push(sorts.iter().map(|other| if other == sort { 4 } else { 2 }).collect());
        }
    }

    for sizes in &mut all {
        for sort in &unused {
            sizes.insert(sort.index(), 1);
        }
    }

    // A clause may hold by accident in the smallest instance that the axioms allow, so each type also gets one more.
    if let Some(least) = least_by_axioms(search) {
        all.extend(
            unbalanced(least.len(), 0, 1)
                .map(|added| least.iter().zip(added).map(|(size, added)| size + added).collect()),
        );
        all.push(least.iter().map(|size| size + 1).collect());
    }

    // One instance must also allow for a fault, where the parameters bound the faults.
    let mut allowed = all.iter().map(|sizes| raised(theory, sizes, 0)).collect_vec();
    allowed.push(raised(theory, &all[0], 1));
    allowed.into_iter().map(shrunk).unique().collect()
}

/// Returns the sizes of the first instance with a sample, if `init` has excluded smaller ones.
fn least_by_axioms(search: &Search<'_>) -> Option<Sizes> {
    let instances = &search.samples.instances;
    let first = instances.iter().position(|instance| instance.count() > 0)?;
    let sizes = |position: usize| sizes_of(&search.theory, instances[position].net.tree());
    (0..first).any(|earlier| is_allowed(&search.theory, &sizes(earlier), 0)).then(|| sizes(first))
}

/// Returns the sizes in which one of the types has `many` components, and the others have `few`. In the last,
/// all have `few`.
fn unbalanced(types: usize, few: usize, many: usize) -> impl Iterator<Item = Sizes> {
    (0..=types.min(MAX_TYPES))
        .map(move |large| (0..types).map(|ty| if ty == large { many } else { few }).collect())
}

/// Whether the assumptions allow some sizes, for small parameters that are at least `least`.
fn is_allowed(theory: &Theory, sizes: &[usize], least: i64) -> bool {
    let largest = sizes.iter().copied().fold(1, usize::max) as i64;
    let valuations = theory.parameters.iter().map(|_| least..=largest).multi_cartesian_product();
    for (tried, mut unknowns) in valuations.enumerate() {
        unknowns.extend(sizes.iter().map(|size| *size as i64));
        let mut values = theory.assumptions.iter().map(|assumption| assumption.value(&unknowns));
        // In case of doubt, the instance is opened. It may then have no initial state.
        if tried == MAX_VALUATIONS || values.all(|value| value.is_some_and(|value| value >= 0)) {
            return true;
        }
    }
    false
}

/// Adds as few components as possible until the assumptions [allow](is_allowed) the sizes. If that fails, the sizes are kept.
fn raised(theory: &Theory, sizes: &[usize], least: i64) -> Sizes {
    let room = MAX_ELEMENTS.saturating_sub(sizes.iter().sum());
    let additions = (0..=room).flat_map(|count| (0..sizes.len()).combinations_with_replacement(count));
    for added in additions.take(MAX_TREES) {
        let mut larger = sizes.to_vec();
        added.into_iter().for_each(|ty| larger[ty] += 1);
        if is_allowed(theory, &larger, least) {
            return larger;
        }
    }
    sizes.to_vec()
}

/// Returns sizes near the `wanted` ones that the assumptions allow, and with which an instance can be sampled.
pub(super) fn fitted(theory: &Theory, wanted: &[usize]) -> Sizes {
    shrunk(raised(theory, wanted, 0))
}

/// Takes components from the largest types until an instance can be sampled.
fn shrunk(mut sizes: Sizes) -> Sizes {
    while sizes.iter().sum::<usize>() > MAX_ELEMENTS
        && let Some(largest) = sizes.iter_mut().max()
    {
        *largest -= 1;
    }
    sizes
}

/// Returns the trees whose sizes are closest to the wanted ones, the smallest first.
pub(super) fn trees(search: &Search<'_>) -> Result<Vec<RewritingTree>, Stop> {
    let system = &*search.theory.architecture;
    let budget = &search.effort.budget;
    let profiles = profiles(search);
    let totals: Vec<usize> = profiles.iter().map(|sizes| sizes.iter().sum()).collect();
    let largest = totals.iter().copied().fold(search.samples.size, usize::max);

    // Keep the first tree with each combination of sizes.
    let mut candidates = IndexMap::<Sizes, RewritingTree, FxBuildHasher>::default();
    for size in 1..=largest.min(MAX_ELEMENTS) {
        let limit = if system.types.len() > 3 && totals.contains(&size) { MAX_DIVISIONS } else { MAX_TREES };
        let mut trees = trees_within(system, size, budget)?;
        for _ in 0..limit {
            let Some(tree) = trees.next_within(budget)? else { break };
            search.effort.spend(50 * size)?;
            candidates.entry(sizes_of(&search.theory, &tree)).or_insert(tree);
        }
    }

    let closest = profiles
        .iter()
        .filter_map(|wanted| candidates.keys().position_min_by_key(|sizes| distance(sizes, wanted)));
    Ok(closest.sorted().dedup().map(|position| candidates[position].clone()).collect())
}

pub(crate) fn sizes_of(theory: &Theory, tree: &RewritingTree) -> Sizes {
    let system = &theory.architecture;
    let mut sizes = vec![0; system.types.len()];
    for atom in tree.nodes.iter().flat_map(|node| system.rules[node.rule].instance_atoms()) {
        sizes[atom.component.index()] += 1;
    }
    sizes
}

/// Returns the number of ways to choose a step and its components in an instance.
pub(super) fn commands(theory: &Theory, tree: &RewritingTree) -> usize {
    let sizes = sizes_of(theory, tree);
    let mut total = 0_usize;
    for step in &theory.steps {
        let choices = step.parameters.iter().filter_map(|(_, sort)| sizes.get(sort.index()).copied());
        total = total.saturating_add(choices.fold(1, usize::saturating_mul));
    }
    total
}

/// Returns the greatest number of cells that a variable has in an instance.
pub(crate) fn largest_array(theory: &Theory, tree: &RewritingTree) -> usize {
    let sizes = sizes_of(theory, tree);
    let mut largest = 0;
    for field in theory.fields.iter().filter(|field| matches!(field.meaning, Meaning::Variable { .. })) {
        let lengths = field.arguments.iter().flatten().filter_map(|sort| sizes.get(sort.index()).copied());
        largest = largest.max(lengths.fold(1, usize::saturating_mul));
    }
    largest
}

fn distance(left: &[usize], right: &[usize]) -> usize {
    left.iter().zip(right).map(|(left, right)| left.abs_diff(*right).pow(2)).sum()
}
