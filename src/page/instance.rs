//! From a [`Selection`] to an instance of a rewriting system, and the sizes that there are to choose from.

use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::enumerate::{NotEven, most_even, nearest_sizes, smallest_size, trees_within};
use paramcheck_nets::instance::net::Net;
use paramcheck_nets::instance::select::MAX_TRANSITIONS;
use paramcheck_nets::instance::term::{parse_term, print_term};
use paramcheck_nets::instance::unfold::{NotUnfolded, try_unfold};
use paramcheck_text::limits::{Budget, Stop};

use super::{Refusal, Selection};
use crate::picture::MAX_COMPONENTS;

/// No larger size can be asked for.
const MAX_SIZE: usize = 1_000;
/// With so many components a ring looks like a ring, and a tree like a tree.
const TELLING_SIZE: usize = 5;

/// An instance of a rewriting system.
#[derive(Clone, Debug)]
pub struct Instance {
    /// Its rewriting tree.
    pub tree: RewritingTree,
    /// Its net.
    pub net: Net,
    /// The tree as text.
    pub term: String,
}

impl Instance {
    /// The instance that is meant.
    ///
    /// # Errors
    /// There is none, it is too large, or a limit was reached.
    pub fn select(system: &System, selection: &Selection, budget: &Budget) -> Result<Self, Refusal> {
        let tree = match (&selection.tree, selection.size) {
            (Some(term), _) => parse_term(system, term)
                .map_err(|wrong| Refusal::of_errors("this is no rewriting tree of the model", &wrong))?,
            (None, Some(size)) => at_least(system, size, budget)?,
            (None, None) => {
                let sizes = sizes(system, budget);
                let size = sizes.iter().find(|&&size| size >= TELLING_SIZE).or(sizes.last());
                at_least(system, size.copied().unwrap_or(0), budget)?
            }
        };
        if tree.size() > MAX_SIZE {
            return Err(too_large());
        }
        Instance::of_tree(system, tree, budget)
    }

    /// The instance of a tree of this system.
    ///
    /// # Errors
    /// It is too large, or a limit was reached.
    pub fn of_tree(system: &System, tree: RewritingTree, budget: &Budget) -> Result<Self, Refusal> {
        match try_unfold(system, &tree, MAX_TRANSITIONS, budget) {
            Ok(net) => Ok(Instance { term: print_term(system, &tree), tree, net }),
            Err(NotUnfolded::Stopped(stop)) => Err(stop.into()),
            Err(NotUnfolded::TooLarge) => {
                Err(Refusal::new(format!("the instance has more than {MAX_TRANSITIONS} transitions")))
            }
        }
    }
}

/// The sizes that have an instance, as far as they can be drawn and are found within the budget.
pub(super) fn sizes(system: &System, budget: &Budget) -> Vec<usize> {
    let next = |&size: &usize| nearest_sizes(system, size, MAX_COMPONENTS - size, budget).ok()?.1;
    let first = usize::try_from(smallest_size(system)).ok().filter(|&size| size <= MAX_COMPONENTS);
    std::iter::successors(first, next).collect()
}

/// An instance of this size, or else of the next larger one.
fn at_least(system: &System, size: usize, budget: &Budget) -> Result<RewritingTree, Refusal> {
    let size = size.max(usize::try_from(smallest_size(system)).unwrap_or(usize::MAX));
    if size > MAX_SIZE {
        return Err(too_large());
    }
    if let Some(tree) = exactly(system, size, budget)? {
        return Ok(tree);
    }
    let (_, larger) = nearest_sizes(system, size, MAX_SIZE - size, budget)?;
    let tree = larger.map(|size| exactly(system, size, budget)).transpose()?.flatten();
    tree.ok_or_else(|| {
        Refusal::new(format!("{} has no instance of {size} to {MAX_SIZE} components", system.name()))
    })
}

fn too_large() -> Refusal {
    Refusal::new(format!("the page shows no instance of more than {MAX_SIZE} components"))
}

/// The most even instance of a size, or the first where that would be too expensive.
fn exactly(system: &System, size: usize, budget: &Budget) -> Result<Option<RewritingTree>, Stop> {
    match most_even(system, size, budget) {
        Ok(Some(tree)) => Ok(Some(tree)),
        Err(NotEven::Stopped(stop)) => Err(stop),
        Ok(None) | Err(NotEven::TooExpensive) => trees_within(system, size, budget)?.next_within(budget),
    }
}
