//! Chooses the instances in which runs begin, and those in which obligations are tested.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_rewriting_rules::component::TypeId;

use crate::model::evaluate::below;
use crate::model::shapes::ShapeId;
use crate::model::{Model, Unsupported};
use crate::symbolic::Bounds;
use crate::tuning::instances::{
    COUNTED_SIZES, FEW_TYPES_SIZES, MANY_TYPES_SIZES, PLAIN_TESTS, QUORUM_TESTS, SAMPLED_SHAPES, SHAPE_DRAWS,
    SHAPE_TEST, TOPOLOGY_SIZES, TOPOLOGY_TESTS,
};

/// The instances of one inference.
pub(super) struct Instances {
    /// The shapes for the runs. The more often one is listed, the more runs it gets.
    pub(super) sampled: Vec<ShapeId>,
    /// The instances for the obligations. The first finds most counterexamples.
    pub(super) tested: Vec<(ShapeId, Bounds)>,
}

/// Adds the shapes to a model. Each has at least the `least` number of components of each of the user's types.
pub(super) fn choose(
    model: &mut Model<'_>,
    least: &[usize],
    random: &mut Random,
    budget: &Budget,
) -> Result<Instances, Unsupported> {
    let is_counted = |ty: usize| model.counted.contains(&TypeId::new(ty));
    let is_clique =
        model.protocol.architecture.links.is_empty() && model.protocol.port_transitions.is_empty();
    let mut tests = match (model.counted.is_empty(), is_clique) {
        (false, _) => QUORUM_TESTS.iter().collect_vec(),
        (true, false) => TOPOLOGY_TESTS.iter().collect(),
        (true, true) => PLAIN_TESTS.iter().collect(),
    };
    if !is_clique {
        tests.extend([&SHAPE_TEST; SHAPE_DRAWS]);
    }

    let types = least.len();
    let mut wanted = Vec::new();
    for test in &tests {
        let size = |(ty, least): (usize, &usize)| {
            if is_counted(ty) { test.counted } else { test.others }.max(*least)
        };
        wanted.push(least.iter().enumerate().map(size).collect_vec());
    }
    for _ in 0..SAMPLED_SHAPES {
        let mut counts = Vec::new();
        for (ty, least) in least.iter().enumerate() {
            let sizes = match types {
                _ if is_counted(ty) => &COUNTED_SIZES[..],
                ..=2 if !is_clique => &TOPOLOGY_SIZES[..],
                ..=2 => &FEW_TYPES_SIZES[..],
                3.. => &MANY_TYPES_SIZES[..],
            };
            counts.push(sizes[below(random, sizes.len())].max(*least));
        }
        wanted.push(counts);
    }

    let shapes = model.add_shapes(&wanted, random, budget)?;
    let (tested, sampled) = shapes.split_at(tests.len());
    let tested = tested
        .iter()
        .zip(tests)
        .filter_map(|(shape, test)| Some(((*shape)?, test.bounds)))
        .unique()
        .collect_vec();
    if tested.is_empty() {
        return Err(Unsupported("large instances"));
    }
    Ok(Instances {
        sampled: sampled.iter().flatten().copied().chain(tested.iter().map(|(shape, _)| *shape)).collect(),
        tested,
    })
}
