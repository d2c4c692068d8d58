//! The linear span of some rows of integers, by Gaussian elimination modulo a prime.
//!
//! Rows that are independent modulo the prime are independent. The converse can fail, but then only a conjecture is lost.

use super::table::Row;

/// The modulus. The product of two residues fits in 63 bits.
const PRIME: i64 = (1 << 31) - 1;

/// A basis of the rows that have been inserted.
#[derive(Default)]
pub(super) struct Span {
    /// Some of those rows.
    pub(super) basis: Vec<Row>,
    /// The same space in echelon form: each row is 0 in the pivots of the earlier ones.
    echelon: Vec<Reduced>,
}

struct Reduced {
    residues: Row,
    /// The first column that is not 0.
    pivot: usize,
}

impl Span {
    pub(super) fn insert(&mut self, row: &Row) {
        if let Some(reduced) = self.reduce(row) {
            self.basis.push(row.clone());
            self.echelon.push(reduced);
        }
    }

    pub(super) fn contains(&self, row: &Row) -> bool {
        self.reduce(row).is_none()
    }

    /// Eliminates all pivots from a multiple of `row`. Returns `None` if nothing remains.
    fn reduce(&self, row: &Row) -> Option<Reduced> {
        let mut residues: Row = row.iter().map(|value| value % PRIME).collect();
        for known in &self.echelon {
            let factor = residues[known.pivot];
            if factor == 0 {
                continue;
            }

            let scale = known.residues[known.pivot];
            for (own, other) in residues.iter_mut().zip(&known.residues) {
                *own = (*own * scale - other * factor) % PRIME;
            }
        }

        let pivot = residues.iter().position(|residue| *residue != 0)?;
        Some(Reduced { residues, pivot })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_basis_omits_the_combinations_of_earlier_rows() {
        let mut span = Span::default();
        for row in [[2, -2, 0], [0, 0, 0], [-3, 3, 0], [1, 0, 4_000_000_000], [0, 1, 4_000_000_000]] {
            span.insert(&row.to_vec());
        }

        assert_eq!(span.basis, [[2, -2, 0], [1, 0, 4_000_000_000]]);
        assert!(span.contains(&vec![1, 1, 8_000_000_000]));
        assert!(!span.contains(&vec![0, 0, 1]));
    }
}
