//! The linear span of some rows of integers, and the dependencies between them, by exact Gaussian elimination.
//!
//! A row whose elimination overflows counts as independent. That can only lose a conjecture.

use num_integer::gcd;

/// The value of each column.
pub(crate) type Row = Vec<i64>;

/// A basis of the rows that have been inserted.
#[derive(Default)]
pub(crate) struct Span {
    /// Some of those rows.
    pub(crate) basis: Vec<Row>,
    /// The same space in echelon form: each row is 0 in the pivots of the earlier ones.
    echelon: Vec<Reduced>,
}

struct Reduced {
    values: Vec<i128>,
    /// The first column that is not 0.
    pivot: usize,
}

impl Span {
    pub(crate) fn insert(&mut self, row: &Row) {
        match self.reduce(row) {
            Some(values) if is_zero(&values) => return,
            Some(values) => self.add_pivot(values),
            None => {}
        }
        self.basis.push(row.clone());
    }

    pub(crate) fn contains(&self, row: &Row) -> bool {
        self.reduce(row).is_some_and(|values| is_zero(&values))
    }

    fn add_pivot(&mut self, values: Vec<i128>) {
        let pivot = values.iter().position(|value| *value != 0).expect("the row is independent");
        self.echelon.push(Reduced { values, pivot });
    }

    /// Eliminates all pivots from a positive multiple of `row`. Returns `None` on overflow.
    fn reduce(&self, row: &Row) -> Option<Vec<i128>> {
        let mut values: Vec<i128> = row.iter().map(|value| i128::from(*value)).collect();
        for known in &self.echelon {
            if values[known.pivot] == 0 {
                continue;
            }

            let leading = known.values[known.pivot];
            let scale = leading.checked_abs()?;
            let factor = values[known.pivot].checked_mul(leading.signum())?;
            for (own, other) in values.iter_mut().zip(&known.values) {
                *own = own.checked_mul(scale)?.checked_sub(other.checked_mul(factor)?)?;
            }
            if scale > 1 {
                make_coprime(&mut values)?;
            }
        }
        Some(values)
    }
}

fn is_zero(values: &[i128]) -> bool {
    values.iter().all(|value| *value == 0)
}

/// Divides some values by their greatest common divisor. Returns `None` on overflow.
fn make_coprime(values: &mut [i128]) -> Option<()> {
    let mut divisor = 0;
    for value in values.iter().filter(|value| **value != 0) {
        divisor = gcd(divisor, value.unsigned_abs());
        if divisor == 1 {
            return Some(());
        }
    }

    let divisor = i128::try_from(divisor.max(1)).ok()?;
    for value in values {
        *value /= divisor;
    }
    Some(())
}

/// Returns a basis of the linear combinations of `rows` that are 0, each as one factor for each row. There is one for each row
/// that depends on earlier ones. It has a positive factor for that row, and uses no other such row.
pub(crate) fn dependencies(rows: &[Row]) -> Vec<Row> {
    let mut span = Span::default();
    let mut dependencies = Vec::new();
    for (position, row) in rows.iter().enumerate() {
        // The further columns record which rows have been combined.
        let mut extended = row.clone();
        extended.extend((0..rows.len()).map(|other| i64::from(other == position)));

        let Some(values) = span.reduce(&extended) else { continue };
        let (rest, factors) = values.split_at(row.len());
        if !is_zero(rest) {
            span.add_pivot(values);
        } else if let Ok(factors) = factors.iter().map(|factor| i64::try_from(*factor)).collect() {
            dependencies.push(factors);
        }
    }
    dependencies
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

    #[test]
    fn each_dependent_row_has_a_combination_with_coprime_factors() {
        let rows = [vec![-4, 0], vec![6, 0], vec![0, 1], vec![2, -3_600_000]];
        assert_eq!(dependencies(&rows), [[3, 2, 0, 0], [1, 0, 7_200_000, 2]]);
    }
}
