//! The start and join triples that a step may enable, so that only those are tested after it.

use std::rc::Rc;

use paramcheck_base::limits::Stop;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::triple::{CounterId, LocationId, OfferId, Structure, Triple};

/// The symbolic links from all triples to start and join triples.
pub struct Linked<'a> {
    structure: &'a Structure,
    silent: Vec<&'a Triple>,
    /// For each offer, the positions in `silent` of the triples that require it.
    waiting: FxHashMap<OfferId, Vec<usize>>,
    /// For each location, the positions of the triples that require one of its offers. This is cached because
    /// many triples lead to the same location, which may have many offers.
    at: FxHashMap<(CounterId, LocationId), Rc<[usize]>>,
}

impl<'a> Linked<'a> {
    /// Indexes the start and join triples `silent`.
    pub fn new(structure: &'a Structure, silent: Vec<&'a Triple>) -> Self {
        let mut waiting: FxHashMap<OfferId, Vec<usize>> = FxHashMap::default();
        for (position, triple) in silent.iter().enumerate() {
            triple.entry.iter().for_each(|(_, offer)| waiting.entry(*offer).or_default().push(position));
        }
        Linked { structure, silent, waiting, at: FxHashMap::default() }
    }

    /// The positions of the start and join triples that may be enabled by a triple or by each other after it,
    /// ascending.
    ///
    /// # Errors
    /// `pace` reports that the budget is exhausted.
    pub fn enabled_by(
        &mut self,
        triple: &'a Triple,
        pace: &mut impl FnMut() -> Result<(), Stop>,
    ) -> Result<Vec<usize>, Stop> {
        let mut found: FxHashSet<usize> = FxHashSet::default();
        let mut todo = vec![triple];
        while let Some(triple) = todo.pop() {
            for (counter, location) in &triple.exit {
                for position in self.waiting_at(*counter, *location).iter() {
                    pace()?;
                    let other = self.silent[*position];
                    if !found.contains(position) && triple.may_enable(self.structure, other) {
                        found.insert(*position);
                        todo.push(other);
                    }
                }
            }
        }
        let mut found: Vec<usize> = found.into_iter().collect();
        found.sort_unstable();
        Ok(found)
    }

    fn waiting_at(&mut self, counter: CounterId, location: LocationId) -> Rc<[usize]> {
        let Linked { structure, waiting, at, .. } = self;
        let known = at.entry((counter, location)).or_insert_with(|| {
            let offers = &structure.counters[counter].locations[location].offers;
            offers.iter().filter_map(|offer| waiting.get(offer)).flatten().copied().collect()
        });
        Rc::clone(known)
    }
}
