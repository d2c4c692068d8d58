//! The parts of the search that only a deadlock needs.
//!
//! The negation of all guards is never multiplied out. Instead, each guard gives *enabled cubes*, which help to cover
//! the duty. Where some sample is still not covered, another component can move in it, and a split names that one.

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

impl Search<'_> {
    /// Adds the cubes in which a step is enabled, unless the attempt has them.
    pub(super) fn add_enabled_cubes(&mut self) -> Result<(), Stop> {
        for id in self.theory.steps.indices().filter(|_| self.splits.is_empty()).collect_vec() {
            let step = self.theory.steps[id].clone();
            let parameters = step
                .parameters
                .iter()
                .copied()
                .filter(|(_, sort)| self.theory.is_component(*sort))
                .collect_vec();
            for (scope, cube) in self.cubes_with_witnesses(&step.enabled, &parameters)? {
                let arguments = parameters.iter().map(|(name, _)| element(scope.get(*name).into())).collect();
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
        let theory = &self.theory;
        let effort = &self.effort;
        let width = leaf.cube.width(theory);
        let instance = &mut self.samples.instances[hit.instance];
        let named = set_of(hit.image[..width].iter().copied());
        let rows = instance.rows(Among::One(hit.sample));
        let movers = instance.movers(hit.sample, effort);
        let in_leaf = |own: Element| leaf.elements.iter().position(|it| *it == own);
        // Each candidate has the components that it would name in the sample.
        let mut candidates: Vec<(Literal, Vec<ElementSet>)> = Vec::new();
        for &place in forced {
            let Some(anchors) =
                place.arguments().map(|own| Some(hit.image[in_leaf(own)?])).collect::<Option<Elements>>()
            else {
                continue;
            };
            let mut found = Vec::new();
            for cube in theory.fields[place.field()]
                .witness()
                .into_iter()
                .flatten()
                .map(|cube| Cube::import(theory, cube))
            {
                let _ = instance.matches(
                    theory,
                    &Pattern::new(theory, &cube),
                    &anchors,
                    &rows,
                    effort,
                    &mut |image, _| {
                        found.push(
                            set_of(cube.components(theory).map(|own| image[usize::from(own)])) & !named,
                        );
                        ControlFlow::Continue(())
                    },
                );
            }
            candidates.push((Literal { place, mask: TRUE }, found));
        }
        let tested = self
            .splits
            .iter()
            .flat_map(|id| &self.clauses[*id].cube.literals)
            .map(|literal| literal.place.field());
        let tested = tested
            .filter(|field| matches!(theory.fields[*field].meaning, Meaning::Variable { .. }))
            .sorted()
            .dedup();
        for (field, sort) in tested.filter_map(|field| Some((field, theory.fields[field].range.sort()?))) {
            for place in leaf.cube.places(theory, field) {
                let other = Literal { place, mask: leaf.cube.values(theory, place)[0] };
                let holds = |literal: Literal| !instance.filter(theory, literal, &rows, effort).is_empty();
                let mapped = other.renamed(&hit.image);
                if leaf.cube.get(place) & OTHER != 0 && holds(mapped) {
                    let targets =
                        (0..instance.net.components().len() as Element).filter(|_| theory.is_component(sort));
                    let targets = targets.filter(|own| holds(Literal { mask: target(*own), ..mapped }));
                    candidates.push((other.renamed(&leaf.elements), vec![set_of(targets)]));
                }
            }
        }
        let cost = |(literal, found): &(Literal, Vec<ElementSet>)| {
            let helps = |new: &ElementSet| {
                movers
                    .iter()
                    .filter(|mover| *mover & new != 0)
                    .map(|mover| (mover & !named & !new).count_ones())
                    .min()
            };
            let is_useless = found.iter().all(|new| *new == 0) && !literal.place.is_reference();
            let is_shared = literal.place.arguments().next().is_none();
            (!is_shared, is_useless, found.iter().filter_map(helps).min().unwrap_or(u32::MAX))
        };
        let best = candidates.into_iter().min_by_key(cost).filter(|_| context.depth > 0 && width < MAX_WIDTH);
        best.map(|(literal, _)| literal).ok_or_else(|| Obstacle::Deadlock.into())
    }
}
