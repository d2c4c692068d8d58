//! Finds the cheapest literals that distinguish a counterexample from all rows of a table.
//!
//! All literals hold in the counterexample, and each row needs one that is false in it. That is a weighted hitting set, which is
//! found by branch and bound. Each branching takes the row in which the fewest literals are false.

use paramcheck_rewriting_clauses::effort::Effort;

use super::table::{Rows, is_empty, positions};
use crate::tuning::costs::{Cost, LITERAL};
use crate::tuning::tables::MAX_BRANCHINGS;

/// The number of false literals in each row, as one set of rows for each binary digit.
#[derive(Default)]
pub(super) struct Distances([Rows; u8::BITS as usize]);

impl Distances {
    /// There must be at most 255 `columns`, each with the rows in which a literal holds.
    pub(super) fn new(columns: &[&[u64]], words: usize) -> Distances {
        let mut digits: [Rows; _] = std::array::from_fn(|_| vec![0; words]);
        for column in columns {
            for (word, bits) in column.iter().enumerate() {
                let mut carry = !bits;
                for digit in &mut digits {
                    (digit[word], carry) = (digit[word] ^ carry, digit[word] & carry);
                    if carry == 0 {
                        break;
                    }
                }
            }
        }
        Distances(digits)
    }

    /// Returns one of some `rows` with the fewest false literals.
    fn nearest(&self, rows: &[u64]) -> Option<usize> {
        let mut nearest = rows.to_vec();
        for digit in self.0.iter().rev() {
            if nearest.iter().zip(digit).any(|(bits, digit)| bits & !digit != 0) {
                nearest.iter_mut().zip(digit).for_each(|(bits, digit)| *bits &= !digit);
            }
        }
        positions(&nearest).next()
    }
}

/// The literals to choose from, the cheapest first.
pub(super) struct Problem<'p> {
    /// The rows in which each literal holds.
    pub(super) columns: &'p [&'p [u64]],
    pub(super) costs: &'p [Cost],
    pub(super) distances: &'p Distances,
    /// Whether the literals at some positions may be the result.
    pub(super) is_allowed: &'p dyn Fn(&[usize]) -> bool,
}

/// The positions of some literals, and their cost.
pub(super) struct Solution {
    pub(super) chosen: Vec<usize>,
    pub(super) cost: Cost,
}

struct Search<'s> {
    problem: &'s Problem<'s>,
    /// The greatest cost that is still of interest.
    bound: Cost,
    best: Option<Solution>,
    chosen: Vec<usize>,
    /// The literals that an earlier branch has tried.
    is_excluded: Vec<bool>,
    branchings: usize,
    words: usize,
}

impl Problem<'_> {
    /// Returns the cheapest literals that none of some `rows` satisfies together, if they cost at most `bound`.
    pub(super) fn solve(&self, rows: &[u64], bound: Cost, effort: &Effort) -> Option<Solution> {
        let is_excluded = vec![false; self.costs.len()];
        let mut search = Search {
            problem: self,
            bound,
            best: None,
            chosen: Vec::new(),
            is_excluded,
            branchings: 0,
            words: 0,
        };
        search.extend(rows, 0);
        effort.count(search.words / 30);
        search.best
    }
}

impl Search<'_> {
    /// Adds literals to the chosen ones, which have this `cost` and still hold in some `rows`.
    fn extend(&mut self, rows: &[u64], cost: Cost) {
        let Problem { columns, costs, distances, is_allowed } = self.problem;
        if is_empty(rows) {
            self.words += 300;
            if is_allowed(&self.chosen) {
                self.best = Some(Solution { chosen: self.chosen.clone(), cost });
                self.bound = cost - 1;
            }
            return;
        } else if cost + LITERAL > self.bound || self.branchings == MAX_BRANCHINGS {
            return;
        }
        self.branchings += 1;

        // The last literal must be false in all rows, so any row serves.
        let row =
            if cost + 2 * LITERAL > self.bound { positions(rows).next() } else { distances.nearest(rows) };
        let row = row.expect("some row is left");
        self.words += 8 * rows.len();

        let mut rest = vec![0; rows.len()];
        let mut tried = Vec::new();
        for (position, column) in columns.iter().enumerate() {
            let total = cost + costs[position];
            self.words += 2;
            if total > self.bound {
                break;
            } else if self.is_excluded[position] || column[row / 64] >> (row % 64) & 1 == 1 {
                continue;
            } else if total + LITERAL > self.bound
                && rows.iter().zip(*column).any(|(bits, own)| bits & own != 0)
            {
                self.words += 6;
                continue;
            }

            self.words += rows.len();
            itertools::izip!(&mut rest, rows, *column).for_each(|(rest, bits, own)| *rest = bits & own);
            self.chosen.push(position);
            self.extend(&rest, total);
            self.chosen.pop();
            self.is_excluded[position] = true;
            tried.push(position);
        }
        tried.into_iter().for_each(|position| self.is_excluded[position] = false);
    }
}
