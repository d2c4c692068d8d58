//! Composes the components of a network in the order of its architecture, and minimizes after each step.
//!
//! A vector is *open* for a subsystem if it has a part outside or a visible result. The labels of a subsystem stand for
//! what its context contributes to open vectors. All other steps are hidden. Bisimilarity is a congruence for these
//! operations, so the last product is bisimilar to the whole system.

use std::collections::BTreeSet;

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_reference::bisimulation::Bisimulation;
use paramcheck_reference::graph::Numbering;
use paramcheck_reference::lts::TAU;
use paramcheck_reference::{LabelId, Lts};
use rustc_hash::FxBuildHasher;

use super::{Network, Observer};
use crate::product::{Component, Part, Product, Vector};
use crate::refine::{Minimized, minimize};
use crate::{Error, Meter, Size};

/// A component, or a product of earlier subsystems.
#[derive(Default)]
pub(super) struct Subsystem {
    pub(super) operands: Vec<usize>,
    pub(super) product: Product,
    /// The minimized state for each state of the product.
    pub(super) blocks: Vec<u32>,
    /// The minimized system. The whole system is not minimized, and has only colors.
    pub(super) behavior: Component,
}

/// The subsystems: first the components, then each of them minimized, then their products.
pub(super) struct Hierarchy<'a> {
    pub(super) network: &'a Network<'a>,
    pub(super) subsystems: Vec<Subsystem>,
    pub(super) kind: Bisimulation,
    /// The open vectors, and the positions of those that each subsystem has a part in.
    vectors: Vec<Option<Vector>>,
    involving: Vec<Vec<usize>>,
}

impl<'a> Hierarchy<'a> {
    pub(super) fn new(
        network: &'a Network<'a>,
        observer: &mut Observer<'_>,
        kind: Bisimulation,
        meter: &mut Meter<'_>,
    ) -> Result<Self, Error> {
        let count = network.components.len();
        let mut hierarchy = Hierarchy {
            network,
            subsystems: Vec::new(),
            kind,
            vectors: Vec::new(),
            involving: vec![Vec::new(); count],
        };

        for (position, component) in network.components.iter().enumerate() {
            meter.budget.check()?;
            let colors = observer.of_component(position, &network.states[position]);
            hierarchy.subsystems.push(Subsystem {
                behavior: Component { colors, ..component.clone() },
                ..Subsystem::default()
            });
        }
        network.vectors.iter().for_each(|(vector, _)| hierarchy.open(vector.clone()));

        // The largest subsystem that contains each component.
        let mut tops: Vec<_> =
            (0..count).map(|component| hierarchy.reduce(vec![component], observer, meter)).try_collect()?;
        let mut remaining = count;
        for (left, right) in
            network.slots.structure.architecture.groups.iter().flat_map(|group| group.iter().tuple_windows())
        {
            let operands = [tops[*left as usize], tops[*right as usize]];
            if remaining > 2 && operands[0] != operands[1] {
                let both = hierarchy.reduce(operands.to_vec(), observer, meter)?;
                tops.iter_mut().filter(|top| operands.contains(top)).for_each(|top| *top = both);
                remaining -= 1;
            }
        }

        let operands = tops.into_iter().unique().collect_vec();
        let vectors = hierarchy
            .take(&operands)
            .map(|(parts, Vector { result, .. })| Vector { parts, result })
            .collect();
        let whole = hierarchy.compose(operands, vectors, observer, meter)?;
        hierarchy.subsystems.push(whole);
        Ok(hierarchy)
    }

    /// Returns the whole system and the colors of its states.
    pub(super) fn whole(&self) -> (&Product, &[u32]) {
        let whole = &self.subsystems[self.subsystems.len() - 1];
        (&whole.product, &whole.behavior.colors)
    }

    pub(super) fn into_whole(mut self) -> Lts {
        self.subsystems.swap_remove(self.subsystems.len() - 1).product.lts
    }

    /// Returns the sizes of the minimized components.
    pub(super) fn sizes(&self) -> impl Iterator<Item = Size> {
        let count = self.network.components.len();
        self.subsystems[count..2 * count].iter().map(|subsystem| Size::of(&subsystem.behavior.lts))
    }

    pub(super) fn behaviors(&self, operands: &[usize]) -> Vec<&Component> {
        operands.iter().map(|operand| &self.subsystems[*operand].behavior).collect()
    }

    fn open(&mut self, vector: Vector) {
        vector.parts.iter().for_each(|part| self.involving[part.component as usize].push(self.vectors.len()));
        self.vectors.push(Some(vector));
    }

    /// Removes the vectors that involve `operands`. Returns for each its parts among them, which are numbered by their
    /// position, and the rest of it.
    fn take(&mut self, operands: &[usize]) -> impl Iterator<Item = (Vec<Part>, Vector)> {
        let positions =
            operands.iter().flat_map(|operand| std::mem::take(&mut self.involving[*operand])).collect_vec();
        positions.into_iter().filter_map(|position| self.vectors[position].take()).map(
            |Vector { parts, result }| {
                let (inside, mut parts): (_, Vec<_>) = parts.into_iter().partition_map(|part| match operands
                    .iter()
                    .position(|operand| *operand == part.component as usize)
                {
                    Some(position) => itertools::Either::Left(Part { component: position as u32, ..part }),
                    None => itertools::Either::Right(part),
                });
                parts.sort_unstable();
                (inside, Vector { parts, result })
            },
        )
    }

    /// Adds the minimized product of some subsystems, and returns its number.
    fn reduce(
        &mut self,
        operands: Vec<usize>,
        observer: &mut Observer<'_>,
        meter: &mut Meter<'_>,
    ) -> Result<usize, Error> {
        let mut by_context = IndexMap::<Vector, BTreeSet<Vec<Part>>, FxBuildHasher>::default();
        for (inside, context) in self.take(&operands) {
            meter.spend(1, Size::default())?;
            by_context.entry(context).or_default().insert(inside);
        }

        let id = self.subsystems.len();
        let mut labels = Numbering::default();
        let mut vectors = Vec::new();
        self.involving.push(Vec::new());
        for (mut context, insides) in by_context {
            if context.parts.is_empty() && context.result == TAU {
                vectors.extend(insides.into_iter().map(|parts| Vector { parts, result: TAU }));
            } else {
                context.parts.push(Part {
                    component: id as u32,
                    label: LabelId::new(labels.insert_full(insides).0 + 1),
                });
                self.open(context);
            }
        }
        for (insides, label) in labels.into_iter().zip(1..) {
            vectors.extend(insides.into_iter().map(|parts| Vector { parts, result: LabelId::new(label) }));
        }

        let Subsystem { operands, product, behavior, .. } =
            self.compose(operands, vectors, observer, meter)?;
        let Minimized { lts, blocks } = minimize(&product.lts, &behavior.colors, self.kind, meter.budget)?;
        let mut colors = vec![0; lts.states()];
        blocks.iter().zip(behavior.colors).for_each(|(block, color)| colors[*block as usize] = color);
        let initial = blocks[..product.initial].iter().copied().unique().collect();

        self.subsystems.push(Subsystem {
            operands,
            product,
            blocks,
            behavior: Component { lts, initial, colors },
        });
        Ok(id)
    }

    fn compose(
        &self,
        operands: Vec<usize>,
        vectors: Vec<Vector>,
        observer: &mut Observer<'_>,
        meter: &mut Meter<'_>,
    ) -> Result<Subsystem, Error> {
        let components = self.behaviors(&operands);
        let mut tuples = Numbering::default();
        let mut pace = meter.budget.pace();
        let product = Product::checked(&components, vectors, meter)?;
        let mut colors = Vec::with_capacity(product.lts.states());
        for state in 0..product.lts.states() as u32 {
            pace()?;
            let mut tuple = product.tuple(state);
            tuple
                .iter_mut()
                .zip(&components)
                .for_each(|(state, component)| *state = component.colors[*state as usize]);
            colors.push(tuples.insert_full(tuple).0 as u32);
        }
        let of_tuple = observer.of_product(&operands, &tuples);
        colors.iter_mut().for_each(|color| *color = of_tuple[*color as usize]);
        Ok(Subsystem {
            operands,
            product,
            blocks: Vec::new(),
            behavior: Component { colors, ..Component::default() },
        })
    }
}
