//! Tells which samples are *novel*: they have three values together that no earlier sample had.
//!
//! Clauses have few literals, so these are the samples that refute wrong guesses, and the walks continue from them.
//! The idea is that of width-based planning (Lipovetzky and Geffner, ECAI 2012).

/// The maximum number of words of the table. Beyond it, pairs share rows, and some novel samples are missed.
const MAX_WORDS: usize = 1 << 19;

/// The triples of features that have been seen. A feature is a slot with one of its values.
#[derive(Clone)]
pub(super) struct Novelty {
    features: usize,
    /// For each pair of features, the bit set of those that have been seen with it.
    table: Vec<u64>,
}

impl Novelty {
    pub(super) fn new(features: usize) -> Novelty {
        let words = features.div_ceil(64).max(1);
        Novelty { features, table: vec![0; (features * features).clamp(1, (MAX_WORDS / words) | 1) * words] }
    }

    /// Records the triples of `all` that include one of `changed`. Returns whether one of them is new.
    pub(super) fn record(&mut self, all: &[usize], changed: &[usize]) -> bool {
        let mut set = vec![0_u64; self.features.div_ceil(64).max(1)];
        all.iter().for_each(|feature| set[feature / 64] |= 1 << (feature % 64));
        let rows = self.table.len() / set.len();

        let mut is_novel = false;
        for first in changed {
            let base = first * self.features % rows;
            for second in all {
                let pair = base + second;
                let start = if pair < rows { pair } else { pair % rows } * set.len();
                let row = &mut self.table[start..start + set.len()];
                // Most rows do not change, and the table is larger than the cache.
                if row.iter().zip(&set).fold(0, |new, (seen, own)| new | own & !seen) != 0 {
                    row.iter_mut().zip(&set).for_each(|(seen, own)| *seen |= own);
                    is_novel = true;
                }
            }
        }
        is_novel
    }
}
