//! The selection of instances in a model with infinite types: sizes count the user's components, and bounds the values.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bounds, Failure, Selection};
use paramcheck_rewriting_rules::bounds::Population;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_search::sizes::largest_size;
use paramcheck_rewriting_unfolding::enumerate::smallest_size;
use paramcheck_text::diagnostic::codes::input::NO_INSTANCE;
use paramcheck_text::reading::shortened;

use super::select::parse_tree;
use super::{Selected, SelectedInstance, not_unfolded};

/// Instances of the user's components, all with the same bounds.
#[derive(Clone, Debug)]
pub(crate) struct Bounded {
    /// The system without the bounded types.
    pub system: System,
    /// Instances of that system, selected by size.
    pub instances: Selected,
    pub bounds: Vec<usize>,
}

impl Selected {
    /// The instances with `size` components, of which there may be none, and with these bounds.
    pub(crate) fn of_size(system: &System, size: usize, bounds: Vec<usize>) -> Selected {
        if system.bounded.is_empty() {
            return Selected::Sizes(size..=size);
        }
        let written = system.without_bounds().into_owned();
        let size = size - usize::from(written.types.is_empty());
        Selected::Bounded(Box::new(Bounded {
            system: written,
            instances: Selected::Sizes(size..=size),
            bounds,
        }))
    }
}

/// Resolves a selection of `instances` with the `given` bounds. A model without components counts as having size 1.
///
/// # Errors
/// The model has no such instance, or it has several sizes and none is selected.
pub(super) fn select(
    system: &System,
    instances: Option<&Selection>,
    given: Option<&Bounds>,
    budget: &Budget,
) -> Result<Selected, Failure> {
    if system.bounded.is_empty() {
        let message = "--bound does not apply: the model has no `nat`, no `seq` and no opaque index";
        return Err(Failure::invalid(message, "omit --bound"));
    }
    let written = system.without_bounds().into_owned();
    let mut bounds_of_term = None;

    // First the user's components.
    let instances = match instances {
        Some(Selection::Tree(term)) => {
            let tree = parse_tree(system, term)?;
            bounds_of_term = Some(system.bounds(&tree));
            let tree = system.strip_bounds(&tree).into_owned();
            Selected::One(Box::new(SelectedInstance::unfold(&written, tree, budget).map_err(not_unfolded)?))
        }
        None | Some(Selection::Typical | Selection::Numbered { size: 1, number: 1 })
            if written.types.is_empty() =>
        {
            Selected::Sizes(0..=0)
        }
        Some(Selection::Sizes(sizes)) if written.types.is_empty() && sizes.contains(&1) => {
            Selected::Sizes(0..=0)
        }
        Some(_) if written.types.is_empty() => {
            return Err(Failure::input(
                &NO_INSTANCE,
                "the model has no components to count",
                "select an instance with --bound alone",
            ));
        }
        Some(selection) => Selected::new(&written, selection, budget)?,
        None => only_size(&written)?,
    };

    // Then the values.
    let population = match &instances {
        Selected::One(instance) | Selected::Alike(instance) => Population::Of(&instance.tree),
        Selected::Sizes(sizes) => Population::Size(*sizes.end()),
        Selected::Bounded(_) => unreachable!("the user's components have no bounds"),
    };
    let mut bounds = bounds_of_term.unwrap_or_else(|| system.default_bounds(population));
    if let Some(given) = given {
        replace_bounds(system, given, &mut bounds)?;
    }
    let Selected::One(instance) = instances else {
        return Ok(Selected::Bounded(Box::new(Bounded { system: written, instances, bounds })));
    };
    let tree = system.with_bounds(instance.tree, &bounds);
    Ok(Selected::One(Box::new(SelectedInstance::unfold(system, tree, budget).map_err(not_unfolded)?)))
}

/// Selects all instances of a system, if they have the same size.
fn only_size(system: &System) -> Result<Selected, Failure> {
    let smallest = smallest_size(system);
    match largest_size(system) {
        Some(size) if size as u64 == smallest => Ok(Selected::Sizes(size..=size)),
        _ => Err(Failure::invalid(
            "--bound needs a size, because the model has several",
            format!("add `--size {smallest}`, or omit --bound to check all sizes and all bounds"),
        )),
    }
}

/// Overwrites `bounds` with those that the user has given, and checks them.
fn replace_bounds(system: &System, given: &Bounds, bounds: &mut [usize]) -> Result<(), Failure> {
    let names = system.bounded.iter().map(|bounded| &system.types[bounded.ty].name).collect_vec();
    match given {
        Bounds::All(bound) => bounds.fill(*bound),
        Bounds::PerType(given) => {
            for (name, bound) in given {
                let Some(position) = names.iter().position(|known| *known == name) else {
                    let message = format!("the model has no type `{}` that takes a bound", shortened(name));
                    return Err(Failure::invalid(
                        message,
                        format!("possible values: {}", names.iter().join(", ")),
                    ));
                };
                bounds[position] = *bound;
            }
        }
    }

    for (&bounded, name, &bound) in itertools::izip!(&system.bounded, names, &*bounds) {
        let (least, greatest) = system.possible_bounds(bounded).into_inner();
        let problem = match bound {
            _ if bound > greatest => "is too large",
            _ if bound >= least => continue,
            _ if bounded.is_numeric() => "is below an initial value",
            _ => "leaves it without values",
        };
        let message = format!("the bound {bound} of `{name}` {problem}");
        return Err(Failure::input(
            &NO_INSTANCE,
            message,
            format!("give a bound from {least} to {greatest}"),
        ));
    }
    Ok(())
}
