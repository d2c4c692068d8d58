//! Draws *outliers*: samples with a rare combination of values.
//!
//! Walks from uniformly drawn samples only add to the regions that have many samples already. Instead, we split the
//! samples by one variable after another, and keep a random part each time, whatever its size. This follows one branch
//! of an isolation tree (Liu, Ting and Zhou, ICDM 2008).
//!
//! Usually, the first splits follow the literals of an unproved candidate, which leads to a state that almost refutes it. A walk
//! from there takes an action that has produced far more samples than the others only if no other is enabled.

use itertools::Itertools;
use paramcheck_base::random::Random;
use paramcheck_rewriting_logic::theory::Theory;

use super::{SampleId, Sampled, pick, shuffle};
use crate::cube::{Cube, Elements, bits};
use crate::effort::Effort;
use crate::samples::matching::{Among, Row, narrow};
use crate::tuning::outliers::DIRECTED_PERCENT;

impl Sampled {
    /// Draws a reachable outlier, if there is any reachable sample. Most outliers are near one of `cubes`.
    pub(super) fn outlier(
        &self,
        theory: &Theory,
        cubes: &[Cube],
        random: &mut Random,
        effort: &Effort,
    ) -> Option<SampleId> {
        let mut rows = self.rows(Among::Reachable);
        effort.count(self.slots.len() + rows.len() / 4);
        if random.below(100) < DIRECTED_PERCENT
            && let Some(cube) = random.choose(cubes)
        {
            self.approach(theory, cube, &mut rows, random, effort);
        }

        // A split by a reference would mostly separate symmetric states.
        let mut slots = self.slots.values().filter(|slot| !slot.source.values.is_empty()).collect_vec();
        shuffle(&mut slots, random);
        for slot in slots {
            // The samples of one row mostly come from the same few walks.
            if rows.len() <= 1 {
                break;
            }
            keep_one_value(&self.columns[slot.columns.clone()], &mut rows, random, effort);
        }

        let row = pick(&rows, random)?;
        let bit = pick(&bits(row.bits).collect_vec(), random)?;
        Some(SampleId::at(row.word, bit))
    }

    /// Keeps the samples that satisfy a maximal subset of the literals about variables in a random image of `cube`.
    fn approach(
        &self,
        theory: &Theory,
        cube: &Cube,
        rows: &mut Vec<Row>,
        random: &mut Random,
        effort: &Effort,
    ) {
        let mut unused = self.members.clone();
        let mut image = Elements::new();
        for &sort in &cube.sorts {
            let Some(element) = pick(&bits(unused[sort].into()).collect_vec(), random) else { return };
            unused[sort] &= !(1 << element);
            image.push(element);
        }

        let mut literals = cube.literals.iter().map(|literal| literal.renamed(&image)).collect_vec();
        literals.retain(|literal| self.slots.contains_key(&literal.place));
        shuffle(&mut literals, random);
        for literal in literals {
            let kept = self.filter(theory, literal, rows, effort);
            if !kept.is_empty() {
                *rows = kept;
            }
        }
    }
}

/// Keeps the samples in one of the `columns` of a slot. All columns that have some of them are equally likely.
fn keep_one_value(columns: &[Vec<u64>], rows: &mut Vec<Row>, random: &mut Random, effort: &Effort) {
    let mut columns = columns.iter().collect_vec();
    shuffle(&mut columns, random);
    for column in columns {
        effort.count(2 + rows.len() / 4);
        if rows.iter().any(|row| row.bits & column[row.word] != 0) {
            return narrow(rows, |word| column[word]);
        }
    }
    unreachable!("every sample has a value");
}

#[cfg(test)]
mod tests {
    use paramcheck_base::limits::Budget;

    use super::*;

    #[test]
    fn a_value_of_one_sample_is_kept_as_often_as_that_of_all_others() {
        let columns = [vec![u64::MAX, !1], vec![0, 0], vec![0, 1]];
        let effort = Effort::new(&Budget::unlimited());
        let mut random = Random::new(1);

        let mut sizes = Vec::new();
        for _ in 0..1_000 {
            let mut rows = (0..2).map(|word| Row { word, bits: u64::MAX }).collect_vec();
            keep_one_value(&columns, &mut rows, &mut random, &effort);
            sizes.push(rows.iter().map(|row| row.bits.count_ones()).sum::<u32>());
        }

        let counts = sizes.into_iter().counts();
        assert_eq!(counts[&1] + counts[&127], 1_000);
        assert!((400..600).contains(&counts[&1]), "{counts:?}");
    }
}
