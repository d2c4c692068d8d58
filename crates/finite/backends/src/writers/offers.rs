//! The locations at which counters make each offer.

use std::collections::BTreeMap;

use paramcheck_base::index::Idx;
use paramcheck_program::triple::{CounterId, OfferId, Structure};
use rustc_hash::{FxHashMap, FxHashSet};

use super::Ranges;

/// An index of the locations of all offers. Scanning a counter's locations for each triple would take
/// quadratic time.
pub(super) struct Offers<'a> {
    structure: &'a Structure,
    ranges: FxHashMap<(CounterId, OfferId), Ranges>,
    /// The offers that the text refers to by name.
    pub(super) names: BTreeMap<(CounterId, OfferId), String>,
}

impl<'a> Offers<'a> {
    pub(super) fn new(structure: &'a Structure) -> Self {
        let mut ranges: FxHashMap<(CounterId, OfferId), Ranges> = FxHashMap::default();
        for (counter, declared) in structure.counters.enumerate() {
            for (location, about) in declared.locations.enumerate() {
                for offer in &about.offers {
                    let here = ranges.entry((counter, *offer));
                    here.or_insert_with(|| Ranges::at(structure, counter, [])).push(location.index());
                }
            }
        }
        Offers { structure, ranges, names: BTreeMap::new() }
    }

    /// Returns the locations at which a counter makes an offer.
    pub(super) fn of(&self, counter: CounterId, offer: OfferId) -> Ranges {
        let found = self.ranges.get(&(counter, offer)).cloned();
        found.unwrap_or_else(|| Ranges::at(self.structure, counter, []))
    }

    /// Names the offers that take several comparisons and occur in several entry conditions.
    pub(super) fn name(&mut self, mut name: impl FnMut(CounterId, OfferId) -> String) {
        let mut seen = FxHashSet::default();
        for &place in self.structure.triples.iter().flat_map(|triple| &triple.entry) {
            if self.ranges.get(&place).is_some_and(|ranges| ranges.ranges.len() > 1) && !seen.insert(place) {
                self.names.entry(place).or_insert_with(|| name(place.0, place.1));
            }
        }
    }
}
