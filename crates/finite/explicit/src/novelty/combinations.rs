//! The table of the combinations of features that states have had, up to triples.
//!
//! After the states `{a, b}` and `{b, c}`, the state `{a, c}` has a new pair, and `{a, d}` has a new feature.

use std::collections::VecDeque;
use std::sync::Arc;

use paramcheck_base::bits::ones;

/// The number of states that are kept for each feature.
const RECENT: usize = 4;

/// The size of the smallest combination of features that is new in a state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Novelty {
    /// No earlier state had one of its features.
    Feature,
    /// No earlier state had two of its features together.
    Pair,
    /// No earlier state had three of its features together.
    Triple,
}

/// The pairs and triples of features that have been seen. The features are numbered from 0.
#[derive(Clone)]
pub struct Combinations {
    /// The length of a bit set of features.
    words: usize,
    rows: usize,
    /// A bit set for each pair of features. The triple `(a, b, c)` has been seen if the row of `(a, b)` has `c`, or that of
    /// `(a, c)` has `b`. Clones share it until they record a state.
    table: Arc<Vec<u64>>,
    /// A bit set for each feature. The pair `(a, b)` has been seen if the set of `a` has `b`.
    pairs: Arc<Vec<u64>>,
    /// For each feature, the bit sets of the most recent states in which it became true.
    recent: Vec<VecDeque<Arc<[u64]>>>,
}

/// Returns the features of the bit set `set` that `other` lacks.
fn difference<'a>(set: &'a [u64], other: &'a [u64]) -> impl Iterator<Item = usize> + 'a {
    let words = set.iter().zip(other).enumerate();
    words.flat_map(|(word, (members, other))| ones(members & !other).map(move |bit| 64 * word + bit))
}

impl Combinations {
    /// Creates an empty table. Beyond `max_words` for the triples, pairs share rows, and some new triples are missed.
    pub fn new(features: usize, max_words: usize) -> Self {
        let words = features.div_ceil(64).max(1);
        let rows = features.saturating_mul(features).clamp(1, (max_words / words) | 1);
        Combinations {
            words,
            rows,
            table: Arc::new(vec![0; rows * words]),
            pairs: Arc::new(vec![0; features.min(rows).max(1) * words]),
            recent: vec![VecDeque::new(); features],
        }
    }

    /// Records the combinations of `all` features of a state that begin with a `changed` one. Returns the size of the smallest
    /// that is new, if any is.
    pub fn record(&mut self, all: &[usize], changed: &[usize]) -> Option<Novelty> {
        let mut set = vec![0_u64; self.words];
        all.iter().for_each(|feature| set[feature / 64] |= 1 << (feature % 64));
        let set = Arc::<[u64]>::from(set);
        let distance = |other: &&Arc<[u64]>| -> u32 {
            set.iter().zip(other.iter()).map(|(members, other)| (members & !other).count_ones()).sum()
        };

        let mut found = Vec::new();
        let mut seconds = Vec::with_capacity(all.len());
        for &first in changed {
            // The table is larger than the cache, so it pays to skip the triples that a similar state has had.
            let recent = &mut self.recent[first];
            seconds.clear();
            match recent.iter().min_by_key(distance) {
                Some(nearest) => difference(&set, nearest).for_each(|second| seconds.push(second)),
                None => {
                    seconds.extend(all);
                    found.push(Novelty::Feature);
                }
            }
            recent.truncate(RECENT - 1);
            recent.push_front(Arc::clone(&set));

            if self.record_rows(first, &seconds, &set) {
                let has_new_pair = self.record_pairs(first, &seconds);
                found.push(if has_new_pair { Novelty::Pair } else { Novelty::Triple });
            }
        }
        found.into_iter().min()
    }

    /// Records the pairs of `first` and one of `seconds`. Returns whether one of them is new.
    fn record_pairs(&mut self, first: usize, seconds: &[usize]) -> bool {
        let words = self.words;
        let pairs = Arc::make_mut(&mut self.pairs);
        let sets = pairs.len() / words;
        let place =
            |owner: usize, member: usize| (owner % sets * words + member / 64, 1_u64 << (member % 64));

        let mut is_novel = false;
        for &second in seconds {
            let (word, bit) = place(first, second);
            is_novel |= pairs[word] & bit == 0;
            for (word, bit) in [(word, bit), place(second, first)] {
                pairs[word] |= bit;
            }
        }
        is_novel
    }

    /// Records the triples of `first`, one of `seconds`, and a member of `set`. Returns whether one of them is new.
    fn record_rows(&mut self, first: usize, seconds: &[usize], set: &[u64]) -> bool {
        let Combinations { words, rows, .. } = *self;
        let base = first * self.recent.len() % rows;
        let row_of = |feature: usize| {
            let pair = base + feature;
            let start = if pair < rows { pair } else { pair % rows } * words;
            start..start + words
        };

        let mut is_novel = false;
        for &second in seconds {
            let row = &self.table[row_of(second)];
            if row.iter().zip(set).fold(0, |new, (seen, members)| new | members & !seen) == 0 {
                continue;
            }

            let is_new = |third| self.table[row_of(third)][second / 64] >> (second % 64) & 1 == 0;
            is_novel = is_novel || difference(set, row).any(is_new);
            for (seen, members) in Arc::make_mut(&mut self.table)[row_of(second)].iter_mut().zip(set) {
                *seen |= members;
            }
        }
        is_novel
    }
}

#[cfg(test)]
mod tests {
    use itertools::{Itertools, iproduct};
    use paramcheck_base::random::Random;
    use rustc_hash::FxHashSet;

    use super::*;

    const SLOTS: usize = 10;
    /// Most features stay unused, so that the others spread over several words.
    const STRIDE: usize = 20;

    #[test]
    fn the_table_agrees_with_a_set_of_triples() {
        assert_eq!(missed_states(Combinations::new(SLOTS * STRIDE, 1 << 19)), 0);
    }

    #[test]
    fn the_smallest_new_combination_counts() {
        let mut table = Combinations::new(4, 100);
        let found =
            [&[0, 1][..], &[1, 2], &[0, 2], &[0, 1, 2], &[1, 2], &[0, 3]].map(|all| table.record(all, all));
        let [feature, pair, triple] = [Novelty::Feature, Novelty::Pair, Novelty::Triple].map(Some);
        assert_eq!(found, [feature, feature, pair, triple, None, feature]);
    }

    #[test]
    fn shared_rows_miss_novel_states_but_invent_none() {
        assert!(missed_states(Combinations { rows: 101, ..Combinations::new(SLOTS * STRIDE, 1 << 19) }) > 0);
    }

    /// Returns the number of novel states of a random walk that the table misses. It must report no others.
    fn missed_states(mut table: Combinations) -> usize {
        let mut random = Random::new(1);
        let mut triples = FxHashSet::default();
        let mut all = (0..SLOTS).map(|slot| slot * STRIDE).collect_vec();
        let mut novel = 0;
        let mut reported = 0;
        for _ in 0..2_000 {
            let slots = [(); 2].map(|()| random.below(SLOTS as u64) as usize);
            for slot in slots {
                all[slot] = slot * STRIDE + random.below(3) as usize;
            }
            let changed = slots.map(|slot| all[slot]);

            let before = triples.len();
            triples.extend(iproduct!(changed, all.clone(), all.clone()));
            let is_novel = triples.len() > before;
            let is_reported = table.record(&all, &changed).is_some();
            assert!(is_novel || !is_reported);
            novel += usize::from(is_novel);
            reported += usize::from(is_reported);
        }
        assert!((200..1_800).contains(&novel), "{novel}");
        novel - reported
    }
}
