//! States that no production tells apart: cells show one of them for all.
//!
//! What a state adds to the error and to sets is added at the leaf of its component. Above it, the place at a slot
//! only says which transitions are enabled, and which patterns and bound views occur. Where patterns alone matter,
//! the states that none of them names are *unobserved*. For an error that only counts, a slot shows just its type.

use paramcheck_text::index::IndexVec;

use super::error::Group;
use super::grammar::Grammar;
use super::place::{PlaceId, Places};

/// Which place stands for which; by default each for itself.
#[derive(Default)]
pub(crate) struct Unobserved(IndexVec<PlaceId, Option<PlaceId>>);

impl Unobserved {
    /// For a question in which nothing looks at slots but the patterns of these groups.
    pub(crate) fn new(places: &Places, grammar: &Grammar, groups: &[Group]) -> Self {
        let mut is_observed: IndexVec<PlaceId, bool> = places.all().map(|_| false).collect();
        let patterns = grammar.productions.iter().flat_map(|production| &production.patterns);
        for pattern in patterns.filter(|pattern| groups.contains(&Group::System(pattern.group))) {
            for &place in pattern.conditions.iter().flat_map(|one| &one.matching) {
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

    /// The place that stands for this one and others, if there is one.
    pub(crate) fn representative(&self, place: PlaceId) -> Option<PlaceId> {
        self.0.get(place).copied().flatten()
    }
}
