//! The parts of the search that only a deadlock needs.
//!
//! The negation of all guards is never multiplied out. Instead, each guard gives *enabled cubes*, which help to cover
//! the bad cube. Where some sample is still not covered, another component can move in it, and a split names that one.

use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::TRUE;
use paramcheck_rewriting_logic::proof::Cases;
use paramcheck_rewriting_logic::theory::Meaning;

use super::discharge::Context;
use super::generalize::Leaf;
use super::{Interrupt, Role, Search};
use crate::Obstacle;
use crate::cube::{Cube, Element, ElementSet, Elements, Literal, OTHER, Pattern, Place, set_of, target};
use crate::samples::{Among, Hit};
use crate::tuning::deadlock_splits::MAX_WIDTH;

/// A literal to split on.
struct Candidate {
    literal: Literal,
    /// For each way in which the sample satisfies the literal, the components that the split would name.
    named: Vec<ElementSet>,
}

impl Search<'_> {
    /// Adds the cubes in which a step is enabled, unless the attempt has them.
    pub(super) fn add_enabled_cubes(&mut self) -> Result<(), Stop> {
        if !self.splits.is_empty() {
            return Ok(());
        }

        for id in self.theory.steps.indices().collect_vec() {
            let mut step = self.theory.steps[id].clone();
            step.parameters.retain(|(_, sort)| self.theory.is_component(*sort));
            for (scope, cube) in self.cubes_with_witnesses(&step.enabled, &step.parameters)? {
                let arguments =
                    step.parameters.iter().map(|(name, _)| element(scope.get(*name).into())).collect();
                let split = self.add(Role::Split(Cases::Disabled(id, arguments), Vec::new()), cube);
                self.splits.push(split);
            }
        }
        Ok(())
    }

    /// Returns the literal to split on, for a sample in `leaf` in which some step is enabled.
    pub(super) fn deadlock_split(
        &mut self,
        context: Context,
        leaf: &Leaf,
        hit: &Hit,
        forced: &[Place],
    ) -> Result<Literal, Interrupt> {
        let width = leaf.cube.width(&self.theory);
        if context.depth == 0 || width >= MAX_WIDTH {
            return Err(Obstacle::Deadlock.into());
        }

        let known = set_of(hit.image[..width].iter().copied());
        let movers = self.samples.instances[hit.instance].movers(hit.sample, &self.effort);
        let mut candidates = Vec::new();
        for &place in forced {
            candidates.extend(self.witness_candidate(leaf, hit, place, known));
        }
        candidates.extend(self.reference_candidates(leaf, hit));

        // A split on a shared variable comes first. Then the one that leaves the fewest components of a step unnamed.
        let cost = |Candidate { literal, named }: &Candidate| {
            let mut unnamed = u32::MAX;
            for (new, mover) in named.iter().cartesian_product(&movers) {
                if mover & new != 0 {
                    unnamed = unnamed.min((mover & !known & !new).count_ones());
                }
            }
            let is_useless = named.iter().all(|new| *new == 0) && !literal.place.is_reference();
            let is_shared = literal.place.arguments().next().is_none();
            (!is_shared, is_useless, unnamed)
        };
        let best = candidates.into_iter().min_by_key(cost).ok_or(Obstacle::Deadlock)?;
        Ok(best.literal)
    }

    /// Returns the split on a witness variable, if `leaf` has its anchors. The `known` components have names already.
    fn witness_candidate(
        &self,
        leaf: &Leaf,
        hit: &Hit,
        place: Place,
        known: ElementSet,
    ) -> Option<Candidate> {
        let theory = &self.theory;
        let instance = &self.samples.instances[hit.instance];
        let rows = instance.rows(Among::One(hit.sample));

        let mut anchors = Elements::new();
        for argument in place.arguments() {
            anchors.push(hit.image[leaf.elements.iter().position(|element| *element == argument)?]);
        }

        let mut named = Vec::new();
        for cube in theory.fields[place.field()].witness().into_iter().flatten() {
            let cube = Cube::import(theory, cube);
            let pattern = Pattern::new(theory, &cube);
            let _ = instance.matches(theory, &pattern, &anchors, &rows, &self.effort, &mut |image, _| {
                let components = cube.components(theory).map(|component| image[usize::from(component)]);
                named.push(set_of(components) & !known);
                ControlFlow::Continue(())
            });
        }
        Some(Candidate { literal: Literal { place, mask: TRUE }, named })
    }

    /// Returns the splits on the references that a guard tests, and whose targets in the sample are outside `leaf`.
    fn reference_candidates(&self, leaf: &Leaf, hit: &Hit) -> Vec<Candidate> {
        let theory = &self.theory;
        let instance = &self.samples.instances[hit.instance];
        let rows = instance.rows(Among::One(hit.sample));
        let holds = |literal: Literal| !instance.filter(theory, literal, &rows, &self.effort).is_empty();

        let tested = self.splits.iter().flat_map(|id| &self.clauses[*id].cube.literals);
        let mut candidates = Vec::new();
        for field in tested.map(|literal| literal.place.field()).sorted().dedup() {
            let Meaning::Variable { .. } = theory.fields[field].meaning else { continue };
            let Some(sort) = theory.fields[field].range.sort() else { continue };

            for place in leaf.cube.places(theory, field) {
                let outside = Literal { place, mask: leaf.cube.values(theory, place)[0] };
                let in_sample = outside.renamed(&hit.image);
                if leaf.cube.get(place) & OTHER == 0 || !holds(in_sample) {
                    continue;
                }

                let is_target = |component: &Element| {
                    theory.is_component(sort) && holds(Literal { mask: target(*component), ..in_sample })
                };
                let targets = set_of((0..instance.net.components().len() as Element).filter(is_target));
                candidates.push(Candidate { literal: outside.renamed(&leaf.elements), named: vec![targets] });
            }
        }
        candidates
    }
}
