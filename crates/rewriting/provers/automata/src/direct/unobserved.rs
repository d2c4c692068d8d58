//! Merges the states that no production distinguishes, so that cells contain one representative.
//!
//! A state's contribution to the error and to sets is added at the leaf of its component. Above the leaf, the
//! place in a slot only determines which transitions are enabled, and which patterns and bound views occur.
//! If only patterns matter, the states that no pattern names are *unobserved*. For an error that only counts
//! states, a slot records just its type.

use paramcheck_base::index::IndexVec;
use paramcheck_rewriting_rules::rule::PatternGroupId;

use super::grammar::Grammar;
use super::place::{PlaceId, Places};

/// The representative of each place. By default, each place represents itself.
#[derive(Default)]
pub(crate) struct Unobserved(IndexVec<PlaceId, Option<PlaceId>>);

impl Unobserved {
    /// Computes the representatives for a query in which only the patterns of `groups` read slots.
    pub(crate) fn new(places: &Places, grammar: &Grammar, groups: &[PatternGroupId]) -> Self {
        let mut is_observed: IndexVec<PlaceId, bool> = places.all().map(|_| false).collect();
        let patterns = grammar.productions.iter().flat_map(|production| &production.patterns);
        for pattern in patterns.filter(|pattern| groups.contains(&pattern.group)) {
            for &place in pattern.conditions.iter().flat_map(|condition| &condition.matching) {
                is_observed[place] = true;
            }
        }
        let unobserved: Vec<PlaceId> = places.all().filter(|&place| !is_observed[place]).collect();
        let mut first: IndexVec<PlaceId, _> = places.all().map(|_| None).collect();
        let of_types = unobserved.chunk_by(|&one, &other| places.get(one).0 == places.get(other).0);
        for alike in of_types.filter(|alike| alike.len() > 1) {
            for &place in alike.iter() {
                first[place] = Some(alike[0]);
            }
        }
        Unobserved(first)
    }

    /// Returns the representative of `place`, if it is merged with other places.
    pub(crate) fn representative(&self, place: PlaceId) -> Option<PlaceId> {
        self.0.get(place).copied().flatten()
    }
}
