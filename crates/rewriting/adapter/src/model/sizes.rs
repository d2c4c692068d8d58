//! Instance sizes as users count them: per component type, as in `3 Phil and 3 Fork`.
//!
//! Engines measure an instance by its total number of components. In most systems the total determines the number of
//! components of each type. If it does not, as with independent numbers of readers and writers, the total is printed.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_driver::text::with_bounds;
use paramcheck_interface::{Bound, Extent};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::sizes::{Counts, counts_of, created_by};
use paramcheck_text::counts::plural;

/// The maximum number of additions in [`maximum_counts`].
const MAX_WORK: usize = 500_000;

/// For each total size, the maximum count of each type among the trees of that size.
type Maxima = BTreeMap<usize, Counts>;

/// The name of each of the user's component types, with its count in the instance of `tree`.
pub(crate) fn by_name(system: &System, tree: &RewritingTree) -> Vec<(String, usize)> {
    let counts =
        system.types.enumerate().zip(counts_of(system, tree)).filter(|((id, _), _)| !system.is_bounded(*id));
    counts.map(|((_, ty), count)| (ty.name.clone(), count)).collect()
}

/// The options that select the instances with the same sizes and bounds as that of `tree`.
pub(crate) fn options(system: &System, tree: &RewritingTree) -> Vec<String> {
    let sizes = by_name(system, tree).iter().map(|(name, count)| format!("{name}={count}")).join(",");

    let mut options = Vec::new();
    for (option, value) in [("--size", sizes), ("--bound", system.bounds_text(&system.bounds(tree)))] {
        if !value.is_empty() {
            options.extend([option.to_owned(), value]);
        }
    }
    options
}

/// The number of the user's components in the instance of `tree`, or 1 if the model has none.
pub(crate) fn total(system: &System, tree: &RewritingTree) -> usize {
    system.strip_bounds(tree).size().max(1)
}

/// The bounded types with these bounds, or without any.
pub(crate) fn bounds(system: &System, bounds: Option<&[usize]>) -> Vec<Bound> {
    let mut result = Vec::new();
    for (position, bounded) in system.bounded.iter().enumerate() {
        let name = system.types[bounded.ty].name.clone();
        result.push(Bound {
            name,
            is_natural: bounded.is_natural(),
            is_integer: bounded.is_numeric() && !bounded.is_natural(),
            is_length: bounded.is_length,
            max: bounds.map(|bounds| bounds[position]),
        });
    }
    result
}

/// The size of the instance of `tree`.
pub(crate) fn of_tree(system: &System, tree: &RewritingTree) -> String {
    let counts = counts_of(system, tree);
    phrase(system, &counts, |position| counts[position] > 0)
}

/// The size of an instance of which only the `total` number of components is known.
pub(crate) fn of_total(system: &System, total: usize) -> String {
    match per_type(system, total) {
        Some(counts) => phrase(system, &counts, |position| counts[position] > 0),
        None => plural(total, "component"),
    }
}

/// The bound on the instances with at most `total` components, as in `up to 3 Phil and 3 Fork`.
pub(crate) fn up_to(system: &System, total: usize) -> String {
    let Some(counts) = per_type(system, total) else {
        let values = if system.bounded.is_empty() {
            ""
        } else {
            ", where each value of an unbounded type counts as one"
        };
        return format!("up to {}{values}", plural(total, "component"));
    };
    up_to_counts(system, &counts)
}

/// Like [`up_to`], with a bound for each type.
pub(crate) fn up_to_counts(system: &System, counts: &[usize]) -> String {
    // A type that occurs only in larger instances is listed with 0, or it would seem unbounded.
    let used =
        created_by(system, system.rules.iter().filter(|rule| system.predicates[rule.head].is_reachable));
    let phrase = phrase(system, counts, |position| used[position] > 0);
    if system.types.len() == system.bounded.len() { phrase } else { format!("up to {phrase}") }
}

/// The extent of a result about all instances whose number of components is in `sizes`.
pub(crate) fn extent(system: &System, sizes: RangeInclusive<usize>) -> Extent {
    let sizes = if system.types.is_empty() { 1..=1 } else { sizes };
    Extent::Sizes { min_size: *sizes.start(), max_size: *sizes.end(), components: of_range(system, &sizes) }
}

/// The sizes of the instances whose number of components is in `sizes`.
pub(crate) fn of_range(system: &System, sizes: &RangeInclusive<usize>) -> String {
    let min_size = *sizes.start();
    let max_size = *sizes.end();
    match min_size {
        _ if min_size == max_size => of_total(system, max_size),
        _ if min_size <= 1 || !system.bounded.is_empty() => up_to(system, max_size),
        _ => format!("{min_size} to {max_size} components"),
    }
}

/// The counts that bound exactly the instances with at most `total` components, if there are such counts.
pub(crate) fn per_type(system: &System, total: usize) -> Option<Counts> {
    if system.types.len() <= 1 {
        return Some(vec![total; system.types.len()]);
    }
    maximum_counts(system, total).filter(|counts| counts.iter().sum::<usize>() <= total)
}

/// The maximum count of each type among the instances with at most `total` components, computed as a least fixpoint
/// over the rules. Returns `None` if there is no such instance, or if the computation is too expensive.
fn maximum_counts(system: &System, total: usize) -> Option<Counts> {
    let mut maxima = vec![Maxima::new(); system.predicates.len()];
    let mut work = MAX_WORK;
    let mut is_changed = true;
    while std::mem::take(&mut is_changed) {
        for rule in system.rules.iter() {
            work = work.checked_sub(system.types.len())?;
            let created = created_by(system, [rule]);
            let mut sums = Maxima::from([(created.iter().sum(), created)]);
            for call in rule.predicate_atoms() {
                let below = &maxima[call.predicate.index()];
                for ((size, counts), (more, added)) in
                    std::mem::take(&mut sums).iter().cartesian_product(below)
                {
                    work = work.checked_sub(system.types.len())?;
                    raise(
                        &mut sums,
                        size + more,
                        counts.iter().zip(added).map(|(left, right)| left + right).collect(),
                    );
                }
            }
            for (size, counts) in sums.into_iter().filter(|(size, _)| *size <= total) {
                is_changed |= raise(&mut maxima[rule.head.index()], size, counts);
            }
        }
    }
    maxima.swap_remove(system.root.index()).into_values().reduce(|left, right| maximum(&left, &right))
}

/// Raises the entry for `size` to at least `counts`. Returns whether it changed.
fn raise(maxima: &mut Maxima, size: usize, counts: Counts) -> bool {
    let known = maxima.remove(&size);
    let raised = known.as_ref().map(|known| maximum(known, &counts)).unwrap_or(counts);
    let is_changed = known.as_ref() != Some(&raised);
    maxima.insert(size, raised);
    is_changed
}

fn maximum(left: &[usize], right: &[usize]) -> Counts {
    left.iter().zip(right).map(|(left, right)| *left.max(right)).collect()
}

/// Lists the counts of the types whose position satisfies `is_listed`, and then the bounds.
fn phrase(system: &System, counts: &[usize], is_listed: impl Fn(usize) -> bool) -> String {
    let (counts, values) = counts.split_at(counts.len() - system.bounded.len());
    let types = system.types.iter().zip(counts).enumerate().filter(|(position, _)| is_listed(*position));
    let items = types.map(|(_, (definition, count))| format!("{count} {}", definition.name)).collect_vec();
    let components = match items.split_last() {
        Some((last, others @ [_, ..])) => format!("{} and {last}", others.join(", ")),
        _ => items.concat(),
    };

    let greatest =
        system.bounded.iter().zip(values).map(|(bounded, count)| bounded.bound(*count)).collect_vec();
    with_bounds(&components, &bounds(system, Some(&greatest)))
}
