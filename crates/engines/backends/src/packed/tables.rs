//! Entry conditions on packed states, and tables that test those of all steps at once.

use itertools::Itertools;
use paramcheck_base::bits::ones;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::pack::{Condition as Cube, Cubes, FieldId, Layout, Value};
use paramcheck_explicit::system::Packed;
use paramcheck_program::triple::{CounterId, OfferId, Structure, Triple, TripleId};
use rustc_hash::FxHashMap;

/// The maximum number of cubes in the tables. A step has one for each combination of locations of its large counters.
const MAX_CUBES: usize = 1 << 16;

/// The number of locations above which a counter is large: as many as a chunk of [`Cubes`] has bits.
const MAX_LOCATIONS: usize = 1 << 6;

/// The number of cubes that are tested at once.
pub(super) const GROUP: usize = 64;

/// For each offer of each counter, the locations that make it, in ascending order.
pub(super) struct Holders(FxHashMap<(CounterId, OfferId), Vec<Value>>);

impl Holders {
    pub(super) fn new(structure: &Structure, budget: &Budget) -> Result<Holders, Stop> {
        let mut holders: FxHashMap<_, Vec<Value>> = FxHashMap::default();
        let mut pace = budget.pace();
        for (counter, own) in structure.counters.enumerate() {
            for (location, about) in own.locations.enumerate() {
                for offer in &about.offers {
                    pace()?;
                    holders.entry((counter, *offer)).or_default().push(Value::new(location.index()));
                }
            }
        }
        Ok(Holders(holders))
    }

    /// The entry condition of a triple. It is unsatisfiable if no location makes one of its offers.
    pub(super) fn cube(&self, triple: &Triple) -> Cube {
        let locations = |wanted| self.0.get(wanted).map_or_else(Vec::new, Vec::clone);
        triple.entry.iter().map(|wanted| (FieldId::new(wanted.0.index()), locations(wanted))).collect()
    }
}

/// The entry conditions of all steps.
#[derive(Debug)]
pub(super) struct Tables {
    cubes: Cubes,
    /// The step of each cube. The cubes of one step exclude each other.
    steps: Vec<TripleId>,
}

impl Tables {
    /// The tables, unless they would be too large.
    pub(super) fn new(
        structure: &Structure,
        layout: &Layout,
        holders: &Holders,
        budget: &Budget,
    ) -> Result<Option<Tables>, Stop> {
        let mut cubes = Vec::new();
        let mut steps = Vec::new();
        let mut pace = budget.pace();
        for (id, triple) in structure.steps() {
            pace()?;
            let Some(own) = split(structure, holders.cube(triple), MAX_CUBES - cubes.len()) else {
                return Ok(None);
            };
            cubes.extend(own);
            steps.resize(cubes.len(), id);
        }
        Ok(Cubes::new(layout, &cubes, budget)?.map(|cubes| Tables { cubes, steps }))
    }

    /// The number of groups of cubes.
    pub(super) fn groups(&self) -> usize {
        self.cubes.groups()
    }

    /// The enabled steps, ascending.
    #[inline]
    pub(super) fn enabled(&self, state: &Packed) -> impl Iterator<Item = TripleId> {
        (0..self.groups()).flat_map(move |group| {
            ones(self.cubes.holding_in(group, state)).map(move |bit| self.steps[group * GROUP + bit])
        })
    }
}

/// Splits a cube into at most `room` disjoint ones, each of which names one location of every large counter.
fn split(structure: &Structure, cube: Cube, room: usize) -> Option<Vec<Cube>> {
    let choices = cube.into_iter().map(|(field, locations)| {
        if locations.is_empty()
            || structure.counters[CounterId::new(field.index())].locations.len() > MAX_LOCATIONS
        {
            locations.into_iter().map(|location| (field, vec![location])).collect()
        } else {
            vec![(field, locations)]
        }
    });
    let choices: Vec<Vec<_>> = choices.collect();
    let count = choices.iter().map(Vec::len).fold(1, usize::saturating_mul);
    (count <= room).then(|| choices.into_iter().multi_cartesian_product().collect())
}
