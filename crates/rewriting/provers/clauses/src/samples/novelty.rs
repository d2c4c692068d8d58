//! Tells which samples are *novel*: they have three values together that no earlier sample had.
//!
//! Clauses have few literals, so these are the samples that refute wrong candidates, and the walks continue from them.
//! The idea is that of width-based planning (Lipovetzky and Geffner, ECAI 2012).

use std::collections::VecDeque;
use std::rc::Rc;

use crate::cube::bits;
use crate::tuning::novelty::RECENT;

/// The maximum number of words of the table. Beyond it, pairs share rows, and some novel samples are missed.
const MAX_WORDS: usize = 1 << 19;

/// The triples of features that have been seen. A feature is a slot with one of its values.
#[derive(Clone)]
pub(super) struct Novelty {
    /// The length of a bit set of features.
    words: usize,
    rows: usize,
    /// A bit set for each pair of features. The triple `(a, b, c)` has been seen if the row of `(a, b)` has `c`, or that of
    /// `(a, c)` has `b`. Clones share it until they record a sample.
    table: Rc<Vec<u64>>,
    /// For each feature, the bit sets of the most recent samples in which it became true.
    recent: Vec<VecDeque<Rc<[u64]>>>,
}

/// Returns the features of the bit set `set` that `other` lacks.
fn difference<'a>(set: &'a [u64], other: &'a [u64]) -> impl Iterator<Item = usize> + 'a {
    let words = set.iter().zip(other).enumerate();
    words.flat_map(|(word, (members, other))| {
        bits(members & !other).map(move |bit| 64 * word + usize::from(bit))
    })
}

impl Novelty {
    pub(super) fn new(features: usize) -> Novelty {
        let words = features.div_ceil(64).max(1);
        let rows = features.saturating_mul(features).clamp(1, (MAX_WORDS / words) | 1);
        Novelty {
            words,
            rows,
            table: Rc::new(vec![0; rows * words]),
            recent: vec![VecDeque::new(); features],
        }
    }

    /// Records the triples of `all` that begin with one of `changed`. Returns whether one of them is new.
    pub(super) fn record(&mut self, all: &[usize], changed: &[usize]) -> bool {
        let mut set = vec![0_u64; self.words];
        all.iter().for_each(|feature| set[feature / 64] |= 1 << (feature % 64));
        let set = Rc::<[u64]>::from(set);
        let distance = |other: &&Rc<[u64]>| -> u32 {
            set.iter().zip(other.iter()).map(|(members, other)| (members & !other).count_ones()).sum()
        };

        let mut is_novel = false;
        let mut seconds = Vec::with_capacity(all.len());
        for &first in changed {
            // The table is larger than the cache, so it pays to skip the triples that a similar sample has had.
            let recent = &mut self.recent[first];
            seconds.clear();
            match recent.iter().min_by_key(distance) {
                Some(nearest) => difference(&set, nearest).for_each(|second| seconds.push(second)),
                None => seconds.extend(all),
            }
            recent.truncate(RECENT - 1);
            recent.push_front(Rc::clone(&set));

            is_novel |= self.record_rows(first, &seconds, &set);
        }
        is_novel
    }

    /// Records the triples of `first`, one of `seconds`, and a member of `set`. Returns whether one of them is new.
    fn record_rows(&mut self, first: usize, seconds: &[usize], set: &[u64]) -> bool {
        let Novelty { words, rows, .. } = *self;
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
            for (seen, members) in Rc::make_mut(&mut self.table)[row_of(second)].iter_mut().zip(set) {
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
        assert_eq!(missed_samples(Novelty::new(SLOTS * STRIDE)), 0);
    }

    #[test]
    fn shared_rows_miss_novel_samples_but_invent_none() {
        assert!(missed_samples(Novelty { rows: 101, ..Novelty::new(SLOTS * STRIDE) }) > 0);
    }

    /// Returns the number of novel samples of a random walk that the table misses. It must report no others.
    fn missed_samples(mut novelty: Novelty) -> usize {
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
            let is_reported = novelty.record(&all, &changed);
            assert!(is_novel || !is_reported);
            novel += usize::from(is_novel);
            reported += usize::from(is_reported);
        }
        assert!((200..1_800).contains(&novel), "{novel}");
        novel - reported
    }
}
