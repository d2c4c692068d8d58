//! Merges the transitions on a port that differ only in the value of one finite field. Without this, a pre-image under a
//! broadcast would have one cube for each combination of transitions.

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_rewriting_logic::formula::{Atom, Formula, Mask, Update};
use paramcheck_rewriting_logic::theory::{Field, FieldId, Range};
use rustc_hash::FxBuildHasher;

use super::steps::choice;
use super::{Translation, argument};

/// A conjunction without its test of the finite field with the most values, and the atom of that test.
#[derive(PartialEq, Eq, Hash)]
struct Row {
    rest: Formula,
    atom: Atom,
    /// The number of values of the atom.
    length: usize,
}

fn disjuncts(formula: &Formula) -> &[Formula] {
    if let Formula::Or(parts) = formula { parts } else { std::slice::from_ref(formula) }
}

fn conjuncts(formula: &Formula) -> &[Formula] {
    if let Formula::And(parts) = formula { parts } else { std::slice::from_ref(formula) }
}

/// Returns the value of an update that always assigns this constant.
fn constant(update: &Update) -> Option<Mask> {
    match update {
        Update::Constant(value) => Some(*value),
        Update::Choice(choices) => constant(choices.iter().exactly_one().ok()?),
        _ => None,
    }
}

impl Translation<'_> {
    /// Returns the row of a conjunction, and the values that it allows. It has none if it tests no finite field.
    fn row(&self, formula: &Formula) -> Option<(Row, Mask)> {
        let parts = conjuncts(formula);
        let tests = parts.iter().enumerate().filter_map(|(position, part)| {
            let Formula::Test(atom, values) = part else { return None };
            let range @ Range::Finite(names) = &self.theory.fields[atom.field].range else { return None };
            Some((position, atom, names.len(), values.bits() & range.all()))
        });
        let (position, atom, length, mask) = tests.max_by_key(|&(_, _, length, _)| length)?;
        let rest = Formula::all([&parts[..position], &parts[position + 1..]].concat());
        Some((Row { rest, atom: atom.clone(), length }, mask))
    }

    /// Returns the disjunction of `parts`.
    pub(super) fn union(&self, parts: &[Formula]) -> Formula {
        let mut rows = IndexMap::<Row, Mask, FxBuildHasher>::default();
        let mut others = Vec::new();
        for part in parts.iter().flat_map(distributed) {
            match self.row(&part) {
                Some((row, mask)) => *rows.entry(row).or_default() |= mask,
                None => others.push(part),
            }
        }
        let test =
            |(Row { rest, atom, length }, mask): (Row, Mask)| match mask.count_ones() as usize == length {
                true => rest,
                false => Formula::all([rest, atom.within(mask)]),
            };
        Formula::any(rows.into_iter().map(test).chain(others))
    }

    /// Returns the update of `field` that chooses any of `cases` whose condition holds.
    pub(super) fn tabulated(&self, field: FieldId, cases: impl Iterator<Item = (Formula, Update)>) -> Update {
        let Field { arguments, range, .. } = &self.theory.fields[field];
        let target = Atom::new(field, (0..arguments.len()).map(argument));
        let mut tables = IndexMap::<Row, Vec<Vec<Mask>>, FxBuildHasher>::default();
        let mut kept = Vec::new();
        let mut others = Vec::new();

        for (condition, update) in cases {
            for part in distributed(&condition) {
                // A case fits a table if it tests a finite field, and assigns a constant or keeps that very field.
                let row = self.row(&part);
                let value = if range.sort().is_none() { constant(&update) } else { None };
                let is_unchanged = |(row, _): &(Row, Mask)| row.atom == target && update == Update::Keep;
                let Some((row, mask)) = row.filter(|row| value.is_some() || is_unchanged(row)) else {
                    match update {
                        Update::Keep => kept.push(part),
                        _ => others.extend(choice(&part, update.clone())),
                    }
                    continue;
                };

                let length = row.length;
                let layers = tables.entry(row).or_default();
                for source in (0..length).filter(|source| mask >> source & 1 == 1) {
                    // A table has one result per value, so a nondeterministic port needs several.
                    let free = layers.iter().take_while(|table| table[source] != 0).count();
                    layers.resize(layers.len().max(free + 1), vec![0; length]);
                    layers[free][source] = value.unwrap_or(1 << source);
                }
            }
        }

        let mut choices = Vec::new();
        for (Row { rest, atom, .. }, layers) in tables {
            for table in layers {
                choices.extend(choice(&rest, Update::Table(atom.clone(), table)));
            }
        }
        choices.extend(others);
        choices.extend(choice(&self.union(&kept), Update::Keep));
        Update::Choice(choices)
    }
}

/// Returns formulas whose disjunction is `formula`. A conjunction is multiplied out if it has only one disjunction.
fn distributed(formula: &Formula) -> Vec<Formula> {
    let (choices, rest): (Vec<_>, Vec<_>) =
        conjuncts(formula).iter().partition(|conjunct| matches!(conjunct, Formula::Or(_)));
    let [choices] = choices[..] else { return vec![formula.clone()] };
    disjuncts(choices)
        .iter()
        .map(|choice| Formula::all(rest.iter().copied().chain([choice]).cloned()))
        .collect()
}
