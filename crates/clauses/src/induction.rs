//! Finds a counterexample to induction for a property that the search has not proved, as Ivy does.
//!
//! It is about the property as written, not about a guess: a pre-image of the error states that neither the property,
//! nor the proved clauses, nor the other properties exclude.

use itertools::Itertools;
use paramcheck_logic::cube as logic;
use paramcheck_logic::theory::StepId;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Stop;

use crate::cover::{ClauseId, Cover};
use crate::cube::{Cube, Pattern};
use crate::samples::Among;
use crate::search::Search;

/// The work of one search for a counterexample.
const WORK: u64 = 20_000_000;

/// The result of checking whether a property is inductive as it is written.
#[derive(Clone, Debug)]
pub enum Induction {
    /// It is not.
    Counterexample(Counterexample),
    /// It is, if the open properties at these positions hold.
    Relative(Vec<usize>),
}

/// A step from a state that satisfies a property to one that does not. The state may be unreachable.
#[derive(Clone, Debug)]
pub struct Counterexample {
    /// The states before the step.
    pub before: logic::Cube,
    /// The step.
    pub step: StepId,
    /// The element for each of its parameters.
    pub arguments: Vec<usize>,
    /// Whether the step has a universal guard, which only the elements of `before` are known to satisfy.
    pub has_universals: bool,
    /// The violation after the step. Its elements are the first ones of `before`.
    pub after: logic::Cube,
}

/// Checks the property at `position`. `open` are the undecided properties. Returns `None` if the property is not a
/// universal formula, or if it is inductive by itself.
pub(crate) fn check(search: &Search<'_>, position: usize, open: &[usize]) -> Result<Option<Induction>, Stop> {
    let (theory, effort, expander) = (&search.theory, &search.effort, search.expander());
    effort.allow(WORK);
    // The cubes that may be assumed to be empty, each with the open property that says so.
    let mut assumed = search.proved().map(|cube| (None, cube.clone())).collect_vec();
    for &own in [position].iter().chain(open).unique() {
        let regions = expander.satisfying(&Cube::default(), &search.properties[own].goal.condition)?;
        if regions.iter().all(|region| region.universals.is_empty()) {
            assumed.extend(regions.into_iter().map(|region| (Some(own), region.cube)));
        }
    }
    let patterns = assumed.iter().map(|(_, cube)| Pattern::new(theory, cube)).collect_vec();
    let is_impossible =
        |cube: &Cube| !search.samples.intersect(theory, &cube.shape(theory), Among::Shapes, effort);
    let (mut found, mut needed) = (Vec::new(), Vec::new());
    let errors = assumed.iter().filter(|(owner, _)| *owner == Some(position)).map(|(_, cube)| cube);
    for (error, (id, step)) in errors.cartesian_product(theory.steps.enumerate().collect_vec()) {
        for (scope, region) in expander.preimage(error, step)? {
            let clauses =
                patterns.iter().enumerate().map(|(number, pattern)| (ClauseId::new(number), pattern));
            match Cover::new(theory, effort, &region.cube, clauses).solve(theory, effort, &region.cube)? {
                Ok(used) => needed.extend(used.into_iter().filter_map(|clause| assumed[clause.index()].0)),
                Err(escape) => found.push((
                    is_impossible(&region.cube),
                    Counterexample {
                        // Show only the places that the step and the property read.
                        before: escape
                            .cube
                            .filtered(|literal| region.cube.get(literal.place) != u64::MAX)
                            .export(),
                        step: id,
                        arguments: step.parameters.iter().map(|(name, _)| scope.get(*name).into()).collect(),
                        has_universals: !region.universals.is_empty(),
                        after: error.export(),
                    },
                )),
            }
        }
    }
    let needed = needed.into_iter().filter(|own| *own != position).sorted().dedup().collect_vec();
    // One whose topology occurs in an instance is the most instructive.
    let best = found.into_iter().min_by_key(|(is_impossible, own)| {
        (*is_impossible, own.before.sorts.len(), own.before.literals.len())
    });
    Ok(best
        .map(|(_, own)| Induction::Counterexample(own))
        .or((!needed.is_empty()).then_some(Induction::Relative(needed))))
}
