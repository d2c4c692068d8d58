//! Minimizes a structure by merging the equivalent locations of each component.
//!
//! Partition refinement splits classes until all locations of a class offer triples with the same guards,
//! actions and target classes.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};

use super::{Component, ComponentId, Location, LocationId, Numbering, Structure, Triple, TripleId};
use crate::syntax::model::{ActionId, GuardId};

/// The class of each location. Classes are numbered separately in each component.
type Classes = IndexVec<ComponentId, Vec<usize>>;

/// A triple, with classes for locations.
type Shape = (ComponentId, Vec<(GuardId, bool)>, Option<ActionId>, Vec<(ComponentId, usize)>);

/// Merges equivalent locations.
///
/// # Errors
/// The budget is exhausted.
pub(super) fn smallest(structure: Structure, budget: &Budget) -> Result<Structure, Stop> {
    let kind = |(id, location): (LocationId, &Location)| match location.joined {
        Some(_) => 2,
        None => usize::from(id.index() > 0),
    };
    let kinds = structure
        .components
        .iter()
        .map(|component| component.locations.enumerate().map(kind).collect())
        .collect();
    // From here on classes are numbered by their first location.
    let mut classes = refine(&structure, &kinds, budget)?;
    loop {
        let finer = refine(&structure, &classes, budget)?;
        if finer == classes {
            return Ok(quotient(&structure, &classes));
        }
        classes = finer;
    }
}

fn refine(structure: &Structure, classes: &Classes, budget: &Budget) -> Result<Classes, Stop> {
    let mut pace = budget.pace();
    let mut finer = IndexVec::new();
    for (id, component) in structure.components.enumerate() {
        let mut known = Numbering::default();
        let mut of_component = Vec::new();
        for (number, location) in component.locations.enumerate() {
            pace()?;
            let joined = location.joined.map(|joined| classes[id][joined.index()]);
            let mut shapes: Vec<Shape> =
                location.offers.iter().map(|triple| shape(&structure.triples[*triple], classes)).collect();
            shapes.sort_unstable();
            shapes.dedup();
            of_component.push(known.insert_full((classes[id][number.index()], joined, shapes)).0);
        }
        finer.push(of_component);
    }
    Ok(finer)
}

fn shape(triple: &Triple, classes: &Classes) -> Shape {
    let exit = triple.exit.iter().map(|(component, to)| (*component, classes[*component][to.index()]));
    (triple.acting, triple.guards.clone(), triple.action, exit.collect())
}

fn quotient(structure: &Structure, classes: &Classes) -> Structure {
    let mut triples = Numbering::default();
    let mut components = IndexVec::new();
    for (id, component) in structure.components.enumerate() {
        let mut locations: IndexVec<LocationId, Location> = IndexVec::new();
        for (number, location) in component.locations.enumerate() {
            // Classes are numbered by their first location.
            if classes[id][number.index()] < locations.len() {
                continue;
            }
            let mut offers = Numbering::default();
            for triple in &location.offers {
                let mut triple = structure.triples[*triple].clone();
                for (component, to) in &mut triple.exit {
                    *to = LocationId::new(classes[*component][to.index()]);
                }
                offers.insert(TripleId::new(triples.insert_full(triple).0));
            }
            let joined = location.joined.map(|joined| LocationId::new(classes[id][joined.index()]));
            locations.push(Location { offers: offers.into_iter().collect(), joined });
        }
        let children = component.children.clone();
        components.push(Component { parent: component.parent, children, locations });
    }
    let initial = classes[ComponentId::new(0)][structure.initial.index()];
    Structure { components, triples: triples.into_iter().collect(), initial: LocationId::new(initial) }
}
