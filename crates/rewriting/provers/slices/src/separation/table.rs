//! The values of terms and literals for one scope. Each *row* is a sample with one binding of the names.
//!
//! A table begins with random rows. A candidate that fits them, but fails on some other sample, adds that as a row. The columns
//! are computed when they are needed.

use paramcheck_base::bits::ones;
use paramcheck_base::random::Random;
use rustc_hash::FxHashMap;

use super::candidate::{Range, Shortage};
use super::terms::{Form, LiteralId, TermId, Terms};
use crate::model::Model;
use crate::model::evaluate::{Operands, below};
use crate::model::types::{TypeRef, UNDEFINED, Value};
use crate::samples::{SampleId, Samples};
use crate::tuning::tables::{FIRST_ROWS, TELLING_SAMPLES};

/// A set of rows, with a bit for each.
pub(super) type Rows = Vec<u64>;

/// A set of the components of a type, with a bit for each.
pub(super) type Components = u8;

/// All that the columns are computed from.
#[derive(Clone, Copy)]
pub(super) struct Source<'s> {
    pub(super) model: &'s Model<'s>,
    pub(super) terms: &'s Terms,
    pub(super) samples: &'s Samples,
}

/// The rows in which a literal holds, among the first ones.
#[derive(Default)]
struct Truth {
    rows: Rows,
    known: usize,
}

/// The table of one scope.
#[derive(Default)]
pub(super) struct Table {
    pub(super) samples: Vec<SampleId>,
    /// The values of the names, row by row.
    bindings: Vec<i8>,
    width: usize,
    columns: FxHashMap<TermId, Vec<i8>>,
    truths: FxHashMap<LiteralId, Truth>,
    /// The tables for the counts over each type.
    counted: FxHashMap<TypeRef, Counted>,
    /// The least count that reaches each threshold, by rows.
    quorums: FxHashMap<usize, Vec<u32>>,
}

/// A table with one more name, which has a row for each row of its parent and each component.
#[derive(Default)]
struct Counted {
    table: Table,
    /// The end of the rows for each row of the parent.
    ends: Vec<usize>,
    /// The components for which each literal holds, by the rows of the parent.
    witnesses: FxHashMap<LiteralId, Vec<Components>>,
}

/// Lists the members of a set of rows.
pub(super) fn positions(rows: &[u64]) -> impl Iterator<Item = usize> + '_ {
    rows.iter().enumerate().flat_map(|(word, bits)| ones(*bits).map(move |bit| 64 * word + bit))
}

pub(super) fn is_empty(rows: &[u64]) -> bool {
    rows.iter().all(|bits| *bits == 0)
}

pub(super) fn intersect(rows: &mut [u64], other: &[u64]) {
    rows.iter_mut().zip(other).for_each(|(bits, other)| *bits &= other);
}

fn has(rows: &[u64], row: usize) -> bool {
    rows[row / 64] >> (row % 64) & 1 == 1
}

/// Draws values for the names of a scope, unless one of its sets is empty.
fn draw(model: &Model<'_>, state: &[i8], scope: &[Range], random: &mut Random) -> Option<Operands> {
    let mut binding = Operands::new();
    for range in scope {
        match *range {
            Range::Members(set) => {
                let mut members = model.members(set, state);
                binding.extend(
                    members.nth(below(random, members.len()))?.iter().map(|value| Value::from(*value)),
                );
            }
            Range::Values(ty) => {
                let values = model.stored_values(ty, state);
                binding.push((values.len() > 0).then(|| values.get(below(random, values.len())))?);
            }
        }
    }
    Some(binding)
}

impl Table {
    pub(super) fn new(model: &Model<'_>, samples: &Samples, scope: &[Range], random: &mut Random) -> Table {
        let mut table =
            Table { width: scope.iter().map(|range| range.types(model).len()).sum(), ..Table::default() };
        let telling = &samples.telling[samples.telling.len().saturating_sub(TELLING_SAMPLES)..];
        for &id in telling.iter().chain(telling).chain(&samples.shuffled).take(10 * FIRST_ROWS) {
            model.effort.count(1 + scope.len());
            if table.len() == FIRST_ROWS {
                break;
            } else if let Some(binding) = draw(model, samples.state(id), scope, random) {
                table.add(id, &binding);
            }
        }
        table
    }

    pub(super) fn len(&self) -> usize {
        self.samples.len()
    }

    /// Adds a row. Further values after those of the names are ignored.
    pub(super) fn add(&mut self, sample: SampleId, binding: &[Value]) {
        self.samples.push(sample);
        self.bindings.extend(binding[..self.width].iter().map(|value| *value as i8));
    }

    /// Estimates the memory of its rows and columns.
    pub(super) fn bytes(&self) -> usize {
        let counted =
            self.counted.values().map(|counted| counted.table.bytes() + counted.witnesses.len() * self.len());
        (self.columns.len() + self.truths.len() / 6 + self.width + 4) * self.len() + counted.sum::<usize>()
    }

    fn fill_column(&mut self, source: Source<'_>, id: TermId) {
        if self.columns.get(&id).is_some_and(|column| column.len() == self.len()) {
            return;
        }
        let Source { model, terms, samples } = source;
        terms.operands(id).iter().for_each(|operand| self.fill_column(source, *operand));
        terms.term(id).tests.iter().for_each(|test| self.fill(source, *test));

        let mut column = self.columns.remove(&id).unwrap_or_default();
        let operands: Vec<&[i8]> =
            terms.operands(id).iter().map(|operand| &self.columns[operand][..]).collect();
        let tests: Vec<&[u64]> = terms.term(id).tests.iter().map(|test| self.rows(*test)).collect();
        let rows = column.len()..self.len();
        model.effort.count(5 + rows.len() * (1 + operands.len()) / 4);

        let mut values = Operands::from_elem(0, operands.len());
        column.reserve_exact(rows.len());
        for row in rows {
            values.iter_mut().zip(&operands).for_each(|(value, operand)| *value = operand[row].into());
            let value = match terms.form(id) {
                _ if values.contains(&UNDEFINED) || !tests.iter().all(|test| has(test, row)) => UNDEFINED,
                Form::Name(position) => self.bindings[row * self.width + position].into(),
                Form::Constant(value) => *value,
                Form::Predecessor(_) => values[0] - 1,
                Form::Read(field, _) => model.read(*field, &values, samples.state(self.samples[row])),
            };
            column.push(value as i8);
        }
        self.columns.insert(id, column);
    }

    /// Computes the [rows](Table::rows) in which a literal holds.
    pub(super) fn fill(&mut self, source: Source<'_>, id: LiteralId) {
        source.model.effort.count(1);
        if self.truths.get(&id).is_some_and(|truth| truth.known == self.len()) {
            return;
        }
        let condition = source.terms.condition(id);
        let sides = condition.terms();
        sides.iter().for_each(|side| self.fill_column(source, *side));

        let [left, right] = [sides[0], sides[sides.len() - 1]].map(|side| &self.columns[&side]);
        let truth = self.truths.entry(id).or_default();
        truth.rows.truncate(truth.known / 64);
        source.model.effort.count(5 + (left.len() - truth.known) / 16);

        for (left, right) in left.chunks(64).zip(right.chunks(64)).skip(truth.known / 64) {
            let pairs = left.iter().zip(right).enumerate();
            truth.rows.push(pairs.fold(0, |bits, (bit, (left, right))| {
                bits | u64::from(condition.holds((*left).into(), (*right).into())) << bit
            }));
        }
        truth.known = left.len();
    }

    /// Returns the rows in which a literal holds. It must have been [filled](Table::fill) since the last row was added.
    pub(super) fn rows(&self, id: LiteralId) -> &[u64] {
        &self.truths[&id].rows
    }

    /// Returns the rows that satisfy all literals of a cube, and have a shortage.
    pub(super) fn matching(
        &mut self,
        source: Source<'_>,
        cube: &[LiteralId],
        shortage: Option<&Shortage>,
    ) -> Rows {
        let mut rows = vec![u64::MAX; self.len() / 64];
        rows.extend((!self.len().is_multiple_of(64)).then(|| (1 << (self.len() % 64)) - 1));
        for &literal in cube {
            self.fill(source, literal);
            intersect(&mut rows, self.rows(literal));
        }

        if let Some(Shortage { threshold, conjunction }) = shortage {
            let mut satisfying = vec![Components::MAX; self.len()];
            for &literal in conjunction {
                let own = self.witnesses(source, source.model.thresholds[*threshold].ty, literal);
                satisfying.iter_mut().zip(own).for_each(|(all, own)| *all &= own);
            }
            for (row, (satisfying, quorum)) in
                satisfying.iter().zip(self.quorums(source, *threshold)).enumerate()
            {
                rows[row / 64] &= !(u64::from(satisfying.count_ones() >= *quorum) << (row % 64));
            }
            source.model.effort.count(self.len() / 8);
        }
        rows
    }

    /// Returns, for each row, the components of a type for which a literal with one more name holds.
    pub(super) fn witnesses(&mut self, source: Source<'_>, ty: TypeRef, literal: LiteralId) -> &[Components] {
        let Counted { table, ends, witnesses } = self.counted.entry(ty).or_default();
        table.width = self.width + 1;
        for row in ends.len()..self.samples.len() {
            for component in source.model.values(ty, source.samples.state(self.samples[row])).iter() {
                table.samples.push(self.samples[row]);
                table.bindings.extend(&self.bindings[row * self.width..][..self.width]);
                table.bindings.push(component as i8);
            }
            ends.push(table.len());
        }

        table.fill(source, literal);
        let holding = table.rows(literal);
        let own = witnesses.entry(literal).or_default();
        source.model.effort.count((ends.len() - own.len()) / 4);
        for row in own.len()..ends.len() {
            let start = row.checked_sub(1).map_or(0, |previous| ends[previous]);
            own.push(
                (start..ends[row])
                    .fold(0, |bits, at| bits | Components::from(has(holding, at)) << (at - start)),
            );
        }
        own
    }

    /// Returns, for each row, the least count that reaches a threshold.
    pub(super) fn quorums(&mut self, source: Source<'_>, threshold: usize) -> &[u32] {
        let quorums = self.quorums.entry(threshold).or_default();
        for &sample in &self.samples[quorums.len()..] {
            quorums
                .push(source.model.quorum(&source.model.thresholds[threshold], source.samples.state(sample)));
        }
        quorums
    }
}
