//! Chooses the instances to sample. They are unbalanced: a guess needs a few components of each type that it names, and
//! a fault threshold needs many of the counted type, but no instance can afford all of that.

use itertools::Itertools;
use paramcheck_rewriting_instance::enumerate::trees_within;
use paramcheck_rewriting_logic::cube::MAX_ELEMENTS;
use paramcheck_rewriting_logic::theory::{Meaning, SortId, Theory};
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Relation};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Stop;

use crate::search::Search;

/// The number of trees of one size among which instances are chosen.
const MAX_TREES: usize = 250;
/// The number of types that get an instance in which they outnumber the others.
const MAX_TYPES: usize = 4;
/// The maximum size of an instance without counts in which no type is small.
const MAX_SIZE: usize = 9;
/// The sizes of the counted types, the ordered types and the others, for a model with counts.
const PROFILES: [[usize; 3]; 10] = [
    [1, 2, 2],
    [2, 2, 2],
    [1, 4, 3],
    [1, 6, 2],
    [3, 2, 2],
    [2, 4, 2],
    [3, 3, 3],
    [4, 2, 2],
    [5, 2, 2],
    [7, 2, 2],
];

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

/// Returns the wanted sizes of the types, for each instance.
fn profiles(search: &Search<'_>) -> Vec<Vec<usize>> {
    let theory = &search.theory;
    let sorts = theory.sorts.indices().filter(|sort| theory.is_component(*sort)).collect_vec();
    if sorts.iter().any(|sort| is_counted(theory, *sort)) {
        let ordered = ordered_sorts(search);
        let column = |sort: &SortId| {
            if is_counted(theory, *sort) { 0 } else { 2 - usize::from(ordered.contains(sort)) }
        };
        return PROFILES.iter().map(|sizes| sorts.iter().map(|sort| sizes[column(sort)]).collect()).collect();
    }
    let mut all = (1..=3).map(|size| vec![size; sorts.len()]).collect_vec();
    for ([few, many], large) in
        [[1, 2], [2, 3], [3, 4], [2, 5], [4, 5]].into_iter().cartesian_product(0..MAX_TYPES)
    {
        all.push((0..sorts.len()).map(|ty| if ty == large { many } else { few }).collect());
    }
    all.retain(|sizes| sizes.iter().sum::<usize>() <= MAX_SIZE || sizes.iter().any(|size| *size <= 2));
    all
}

/// Returns the trees whose sizes are closest to the wanted ones.
pub(super) fn trees(search: &Search<'_>) -> Result<Vec<RewritingTree>, Stop> {
    let system = &*search.theory.architecture;
    let budget = &search.effort.budget;
    let profiles = profiles(search);
    let largest = profiles.iter().map(|sizes| sizes.iter().sum()).fold(search.samples.size, usize::max);
    let mut candidates = Vec::new();
    for size in 1..=largest.min(MAX_ELEMENTS) {
        let mut trees = trees_within(system, size, budget)?;
        for _ in 0..MAX_TREES {
            let Some(tree) = trees.next_within(budget)? else { break };
            let mut sizes = vec![0_usize; system.types.len()];
            let atoms = tree.nodes.iter().flat_map(|node| system.rules[node.rule].instance_atoms());
            atoms.for_each(|atom| sizes[atom.component.index()] += 1);
            candidates.push((sizes, tree));
        }
    }
    let closest = profiles.iter().filter_map(|wanted| {
        let distance =
            |sizes: &[usize]| sizes.iter().zip(wanted).map(|(x, y)| x.abs_diff(*y).pow(2)).sum::<usize>();
        candidates.iter().position_min_by_key(|(sizes, _)| distance(sizes))
    });
    Ok(closest.sorted().dedup().map(|position| candidates[position].1.clone()).collect())
}
