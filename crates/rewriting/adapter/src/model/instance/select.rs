//! The instances that a [`Selection`] denotes.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::text::with_bounds;
use paramcheck_interface::{Extent, Failure, Scope, Selection, Settings};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::enumeration::Enumeration;
use paramcheck_rewriting_search::sizes::MAX_SIZE;
use paramcheck_rewriting_unfolding::enumerate::{
    balanced_tree, nearest_sizes, smallest_size, smallest_tree, trees_with_counts, trees_within,
};
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_rewriting_unfolding::term::{parse_term, print_term};
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, NotUnfolded, try_unfold};
use paramcheck_text::counts::{grouped, plural};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::{NO_INSTANCE, NO_SUCH_TREE};

use super::bounds::{self, Bounded};
use super::per_type;
use crate::model::sizes;

/// The largest size that can be selected. A larger instance can be selected by its tree.
const MAX_SELECTED: usize = 10_000;
/// The smallest size at which a ring or a tree has a recognizable shape.
const TYPICAL_SIZE: usize = 5;
/// The maximum distance between a requested size and a suggested alternative.
const MAX_DISTANCE: usize = 100;

/// The work for finding the first tree with given sizes per type, in budget checks. It is long only if the rules tie the types.
const MAX_SELECTION_WORK: u64 = 50_000;

/// One instance of a system.
#[derive(Clone, Debug)]
pub(crate) struct SelectedInstance {
    pub tree: RewritingTree,
    pub net: Net,
    /// The state that the user has selected, which need not be reachable.
    pub marking: Option<Marking>,
}

impl SelectedInstance {
    /// Returns the selected instance. If several are selected, returns a balanced one of the largest
    /// size.
    pub(crate) fn select(
        system: &System,
        selection: &Selection,
        budget: &Budget,
    ) -> Result<SelectedInstance, Failure> {
        Ok(Selected::new(system, selection, budget)?.one(system, budget)?.into_owned())
    }

    /// Builds the instance of `tree`.
    pub(crate) fn unfold(
        system: &System,
        tree: RewritingTree,
        budget: &Budget,
    ) -> Result<SelectedInstance, NotUnfolded> {
        let net = try_unfold(system, &tree, MAX_TRANSITIONS, budget)?;
        Ok(SelectedInstance { tree, net, marking: None })
    }
}

/// A nonempty set of instances.
#[derive(Clone, Debug)]
pub(crate) enum Selected {
    One(Box<SelectedInstance>),
    /// The instances that have as many components of each type as this one, which is the first.
    Alike(Box<SelectedInstance>),
    Sizes(RangeInclusive<usize>),
    Bounded(Box<Bounded>),
}

impl Selected {
    pub(crate) fn new(system: &System, selection: &Selection, budget: &Budget) -> Result<Selected, Failure> {
        let tree = match selection {
            Selection::Bounded { instances, bounds } => {
                return bounds::select(system, instances.as_deref(), Some(bounds), budget);
            }
            _ if !system.bounded.is_empty() => return bounds::select(system, Some(selection), None, budget),
            Selection::Sizes(sizes) => {
                // If a limit is reached here, the search reports it later for each property.
                return match largest_size(system, sizes, budget) {
                    Ok(_) | Err(Failure::Stopped(_)) => Ok(Selected::Sizes(sizes.clone())),
                    Err(failure) => Err(failure),
                };
            }
            Selection::PerType(given) => return Selected::per_type(system, given, budget),
            Selection::Typical => balanced(system, typical_size(system, budget)?, budget)?,
            Selection::Numbered { size, number } => numbered(system, *size, *number, budget)?,
            Selection::Tree(term) => parse_tree(system, term)?,
        };
        Ok(Selected::One(Box::new(SelectedInstance::unfold(system, tree, budget).map_err(not_unfolded)?)))
    }

    fn per_type(
        system: &System,
        given: &BTreeMap<String, usize>,
        budget: &Budget,
    ) -> Result<Selected, Failure> {
        let counts = per_type::complete(system, given, budget)?;
        let size = counts.iter().copied().fold(0, usize::saturating_add);
        check_selectable(size)?;

        let trees = &mut trees_with_counts(system, &counts, budget)?;
        let tree = match budget.bounded(MAX_SELECTION_WORK, |budget| trees.next_within(budget)) {
            Ok(tree) => tree.ok_or_else(|| per_type::no_instance(system, given))?,
            Err(Stop::Work) => {
                let message = "the search for an instance with these sizes has not found one";
                return Err(Failure::input(&NO_INSTANCE, message, "select an instance with --tree"));
            }
            Err(stop) => return Err(stop.into()),
        };
        Ok(Selected::Alike(Box::new(SelectedInstance::unfold(system, tree, budget).map_err(not_unfolded)?)))
    }

    /// The command-line options that select these instances, with their values.
    pub(crate) fn options(&self, system: &System) -> Vec<String> {
        let sizes = match self {
            Selected::One(instance) => return vec!["--tree".to_owned(), print_term(system, &instance.tree)],
            Selected::Alike(first) => return sizes::options(system, &first.tree),
            Selected::Bounded(bounded) => {
                let mut options = bounded.instances.options(&bounded.system);
                options.extend(["--bound".to_owned(), system.bounds_text(&bounded.bounds)]);
                return options;
            }
            Selected::Sizes(_) if system.types.is_empty() => return Vec::new(),
            Selected::Sizes(sizes) if sizes.start() == sizes.end() => sizes.start().to_string(),
            Selected::Sizes(sizes) => format!("{}..{}", sizes.start(), sizes.end()),
        };
        vec!["--size".to_owned(), sizes]
    }

    /// Like [`Selected::options`], but each bound is higher, and exceeds the constants of the model.
    pub(crate) fn options_with_higher_bounds(&self, system: &System) -> Vec<String> {
        let raised = |bounds: Vec<usize>| {
            let higher =
                system.bounded.iter().zip(bounds).map(|(it, bound)| bound + 1 + usize::from(it.is_numeric()));
            system.capped(system.beyond_constants(higher.collect()))
        };
        let (mut options, bounds) = match self {
            Selected::Bounded(bounded) => {
                (bounded.instances.options(&bounded.system), bounded.bounds.clone())
            }
            Selected::One(instance) if !system.bounded.is_empty() => {
                let term = print_term(&system.without_bounds(), &system.strip_bounds(&instance.tree));
                (vec!["--tree".to_owned(), term], system.bounds(&instance.tree))
            }
            _ => return self.options(system),
        };
        options.extend(["--bound".to_owned(), system.bounds_text(&raised(bounds))]);
        options
    }

    /// The smallest and the largest selected size.
    pub(crate) fn sizes(&self) -> RangeInclusive<usize> {
        match self {
            Selected::One(instance) | Selected::Alike(instance) => {
                instance.tree.size()..=instance.tree.size()
            }
            Selected::Sizes(sizes) => sizes.clone(),
            Selected::Bounded(bounded) => bounded.instances.sizes(),
        }
    }

    /// The scope of a result about these instances.
    pub(crate) fn scope(&self, system: &System, settings: &Settings) -> Scope {
        match self {
            Selected::One(instance) => scope(system, &instance.tree, settings),
            Selected::Alike(first) => {
                let size = first.tree.size();
                Scope::new(
                    Extent::Sizes { min_size: size, max_size: size, components: self.components(system) },
                    settings,
                )
            }
            Selected::Sizes(range) => Scope::new(sizes::extent(system, range.clone()), settings),
            Selected::Bounded(bounded) => Scope {
                bounds: sizes::bounds(system, Some(&bounded.bounds)),
                ..bounded.instances.scope(&bounded.system, settings)
            },
        }
    }

    /// The numbers of components, as in `up to 3 Phil and 3 Fork`.
    pub(crate) fn components(&self, system: &System) -> String {
        match self {
            Selected::One(instance) | Selected::Alike(instance) => {
                sizes::of_tree(system, instance.net.tree())
            }
            Selected::Sizes(range) => sizes::of_range(system, range),
            Selected::Bounded(bounded) => with_bounds(
                &bounded.instances.components(&bounded.system),
                &sizes::bounds(system, Some(&bounded.bounds)),
            ),
        }
    }

    /// The name of the system, with the numbers of components.
    pub(crate) fn title(&self, system: &System) -> String {
        format!("{}, {}", system.name(), self.components(system))
    }

    /// A balanced instance of the largest selected size.
    pub(crate) fn one(&self, system: &System, budget: &Budget) -> Result<Cow<'_, SelectedInstance>, Failure> {
        match self {
            Selected::One(instance) | Selected::Alike(instance) => Ok(Cow::Borrowed(instance)),
            Selected::Bounded(bounded) => {
                let tree = match smallest_tree(system) {
                    Some(tree) if bounded.system.types.is_empty() => system.strip_bounds(&tree).into_owned(),
                    _ => bounded.instances.one(&bounded.system, budget)?.tree.clone(),
                };
                SelectedInstance::unfold(system, system.with_bounds(tree, &bounded.bounds), budget)
                    .map(Cow::Owned)
                    .map_err(not_unfolded)
            }
            Selected::Sizes(sizes) => {
                let tree = balanced(system, largest_size(system, sizes, budget)?, budget)?;
                SelectedInstance::unfold(system, tree, budget).map(Cow::Owned).map_err(not_unfolded)
            }
        }
    }

    /// All selected instances, in order of size. Includes trees that differ only for properties with this
    /// `signature`.
    pub(crate) fn all<'a>(&'a self, system: &'a System, signature: Signature) -> Enumeration<'a> {
        match self {
            Selected::One(instance) => Enumeration::one(system, &instance.net),
            Selected::Alike(first) => Enumeration::alike(system, &first.tree, signature),
            Selected::Sizes(sizes) => Enumeration::new(system, sizes.clone(), signature),
            Selected::Bounded(bounded) => {
                bounded.instances.all(&bounded.system, signature).with_bounds(system, &bounded.bounds)
            }
        }
    }
}

impl From<Net> for SelectedInstance {
    fn from(net: Net) -> Self {
        SelectedInstance { tree: net.tree().clone(), net, marking: None }
    }
}

/// The sizes up to `max_size` for which an instance exists, in ascending order.
pub(crate) fn sizes(system: &System, max_size: usize, budget: &Budget) -> Result<Vec<usize>, Failure> {
    let system = &*system.without_bounds();
    if system.types.is_empty() {
        return Ok(vec![1]);
    }
    let mut sizes = Vec::new();
    let mut size = 0;
    while let (_, Some(next)) = nearest_sizes(system, size, max_size.min(MAX_SIZE) - size, budget)? {
        sizes.push(next);
        size = next;
    }
    Ok(sizes)
}

fn typical_size(system: &System, budget: &Budget) -> Result<usize, Failure> {
    let (smaller, larger) = nearest_sizes(system, TYPICAL_SIZE - 1, MAX_DISTANCE, budget)?;
    match larger {
        Some(size) => Ok(size),
        None if smaller.is_some() => largest_size(system, &(1..=TYPICAL_SIZE), budget),
        None => {
            let smallest = usize::try_from(smallest_size(system)).unwrap_or(MAX_SIZE).min(MAX_SIZE);
            largest_size(system, &(1..=smallest), budget)
        }
    }
}

fn check_selectable(size: usize) -> Result<(), Failure> {
    if size > MAX_SELECTED {
        let message = format!("sizes above {MAX_SELECTED} cannot be selected");
        return Err(Failure::invalid(message, "select a larger instance with --tree"));
    }
    Ok(())
}

/// The largest of `sizes` for which an instance exists.
fn largest_size(system: &System, sizes: &RangeInclusive<usize>, budget: &Budget) -> Result<usize, Failure> {
    let last = *sizes.end();
    check_selectable(last)?;
    let smaller = nearest_sizes(system, last + 1, last, budget)?.0;
    if let Some(size) = smaller.filter(|size| sizes.contains(size)) {
        return Ok(size);
    }
    let help = match (smaller, nearest_sizes(system, last, MAX_DISTANCE, budget)?.1) {
        (Some(smaller), Some(larger)) => format!("the nearest sizes are {smaller} and {larger}"),
        (Some(smaller), None) => format!("the nearest size is {smaller}"),
        (None, _) => format!("the smallest instance has {} components", smallest_size(system)),
    };
    let message = format!("{} has no instance with {}", system.name(), describe_sizes(sizes));
    Err(Failure::input(&NO_INSTANCE, message, help))
}

/// A phrase such as `up to 8 components`.
pub(super) fn describe_sizes(sizes: &RangeInclusive<usize>) -> String {
    let largest = plural(*sizes.end(), "component");
    match *sizes.start() {
        first if first == *sizes.end() => largest,
        0 | 1 => format!("up to {largest}"),
        first => format!("{first} to {largest}"),
    }
}

/// A balanced tree of a size. If there is none, [`numbered`] reports the nearest sizes.
fn balanced(system: &System, size: usize, budget: &Budget) -> Result<RewritingTree, Failure> {
    match balanced_tree(system, size, budget)? {
        Some(tree) => Ok(tree),
        None => numbered(system, size, 1, budget),
    }
}

/// The tree at position `number` among the trees of this `size`, counting from 1.
fn numbered(system: &System, size: usize, number: usize, budget: &Budget) -> Result<RewritingTree, Failure> {
    largest_size(system, &(size..=size), budget)?;
    let mut trees = trees_within(system, size, budget)?;
    let mut count = 0;
    while count < number
        && let Some(tree) = trees.next_within(budget)?
    {
        count += 1;
        if count == number {
            return Ok(tree);
        }
    }
    let message =
        format!("{} has no instance number {number} with {}", system.name(), plural(size, "component"));
    let help = format!("`paramcheck instances FILE --size {size}` lists them, starting at 1");
    Err(Failure::input(&NO_INSTANCE, message, help))
}

pub(super) fn parse_tree(system: &System, term: &str) -> Result<RewritingTree, Failure> {
    parse_term(system, term).map_err(|errors| bad_tree(term, errors))
}

/// Reports the first error in a term. A failure cannot have labels in the term's text, so the message gives
/// the column.
fn bad_tree(term: &str, errors: Vec<Diagnostic>) -> Failure {
    let Some(error) = errors.into_iter().next() else {
        return Failure::input(&NO_SUCH_TREE, "invalid rewriting tree", "`paramcheck instances` lists trees");
    };
    let before = error.labels.first().and_then(|label| term.get(..label.span.start)).unwrap_or_default();
    let message =
        format!("invalid rewriting tree, at column {}: {}", before.chars().count() + 1, error.message);
    Diagnostic { message, labels: Vec::new(), ..error }.into()
}

pub(crate) fn too_large(max_transitions: usize) -> Failure {
    let message = format!("the instance has more than {} transitions", grouped(max_transitions));
    Failure::input(&NO_INSTANCE, message, "select a smaller instance")
}

pub(crate) fn not_unfolded(reason: NotUnfolded) -> Failure {
    match reason {
        NotUnfolded::TooLarge => too_large(MAX_TRANSITIONS),
        NotUnfolded::Stopped(stop) => stop.into(),
    }
}

/// The scope of a result about one instance.
pub(crate) fn scope(system: &System, tree: &RewritingTree, settings: &Settings) -> Scope {
    let components = sizes::of_tree(&system.without_bounds(), &system.strip_bounds(tree));
    let extent =
        Extent::Instance { instance: print_term(system, tree), size: sizes::total(system, tree), components };
    Scope { bounds: sizes::bounds(system, Some(&system.bounds(tree))), ..Scope::new(extent, settings) }
}
