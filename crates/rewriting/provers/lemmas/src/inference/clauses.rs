//! Finds a clause of one or two literals that holds in all sampled rows of a table, and is false in a given row.

use std::collections::BTreeSet;

use fixedbitset::FixedBitSet;
use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, build, is_same};

use super::laws::summand;
use super::table::Table;
use crate::span::Row;

/// The maximum number of constants with which a number is compared.
const MAX_CONSTANTS: usize = 6;

/// A condition on a row. Its numbers are columns.
#[derive(Clone, Copy)]
enum Atom {
    Test(usize),
    Positive(usize),
    AtMost(usize, usize),
    Bounded(usize, Comparison, i64),
}

/// An atom or its negation.
struct Literal {
    atom: Atom,
    is_positive: bool,
    cost: usize,
    /// The sampled rows in which it is false.
    exceptions: FixedBitSet,
}

impl Atom {
    fn holds(self, row: &Row) -> bool {
        match self {
            Atom::Test(column) | Atom::Positive(column) => row[column] > 0,
            Atom::AtMost(left, right) => row[left] <= row[right],
            Atom::Bounded(column, comparison, bound) => {
                comparison.holds(row[column].abs_diff(i64::MIN), bound.abs_diff(i64::MIN))
            }
        }
    }

    /// Whether it can be the condition under which another literal holds.
    fn is_premise(self) -> bool {
        matches!(self, Atom::Test(_) | Atom::Positive(_))
    }

    fn cost(self, table: &Table) -> usize {
        match self {
            Atom::Test(column) | Atom::Positive(column) => table.cost(column),
            Atom::AtMost(left, right) => table.cost(left) + table.cost(right),
            // Small bounds make such an atom seem true.
            Atom::Bounded(column, ..) => 3 * table.cost(column),
        }
    }

    fn expression(self, table: &Table) -> Expr {
        let number = |column: usize| table.sum(table.columns[column].level, summand(table, column, 1));
        match self {
            Atom::Test(column) => build::all(table.parts(column).0),
            Atom::Positive(column) => build::compare(number(column), Comparison::Greater, build::integer(0)),
            Atom::AtMost(left, right) => build::compare(number(left), Comparison::AtMost, number(right)),
            Atom::Bounded(column, comparison, bound) => {
                build::compare(number(column), comparison, build::integer(bound))
            }
        }
    }
}

fn atoms(table: &Table, constants: &BTreeSet<i64>) -> Vec<Atom> {
    let mut atoms = Vec::new();
    let mut numbers = Vec::new();
    for (position, column) in table.columns.iter().enumerate().filter(|(_, column)| !column.may_fail) {
        let (tests, number) = table.parts(position);
        match (column.level, tests.len(), number) {
            (0, 0, Some(Expr { kind: ExprKind::Size(_), .. })) => {}
            (0, 0, Some(_)) => numbers.push(position),
            (0, 1, None) => atoms.push(Atom::Test(position)),
            (1.., 0, _) => atoms.push(Atom::Positive(position)),
            _ => {}
        }
    }

    for &number in &numbers {
        atoms.push(Atom::Positive(number));
        atoms.extend(
            numbers.iter().filter(|other| **other != number).map(|other| Atom::AtMost(number, *other)),
        );
        for &bound in constants.iter().take(MAX_CONSTANTS) {
            atoms.extend(
                [Comparison::AtMost, Comparison::AtLeast, Comparison::Equal]
                    .map(|comparison| Atom::Bounded(number, comparison, bound)),
            );
        }
    }
    atoms
}

/// Returns the cheapest clause with this many literals that is false in one of the `rows`, as an invariant.
pub(super) fn cheapest(table: &Table, rows: &[Row], width: usize, constants: &BTreeSet<i64>) -> Option<Expr> {
    if rows.is_empty() || table.rows.is_empty() {
        return None;
    }

    let mut literals = Vec::new();
    for atom in atoms(table, constants) {
        let mut holds = FixedBitSet::with_capacity(table.rows.len());
        holds.extend(table.rows.iter().positions(|row| atom.holds(row)));
        let mut fails = holds.clone();
        fails.toggle_range(..);
        let cost = atom.cost(table);
        literals.push(Literal { atom, is_positive: false, cost, exceptions: holds });
        literals.push(Literal { atom, is_positive: true, cost, exceptions: fails });
    }

    let mut clauses = Vec::new();
    for row in rows {
        let violated =
            literals.iter().filter(|literal| literal.atom.holds(row) != literal.is_positive).collect_vec();
        for &first in &violated {
            if first.exceptions.is_clear() {
                clauses.push(vec![first]);
            } else if width > 1 && first.atom.is_premise() {
                let seconds =
                    violated.iter().filter(|second| first.exceptions.is_disjoint(&second.exceptions));
                clauses.extend(seconds.map(|second| vec![first, *second]));
            }
        }
    }

    let best =
        clauses.into_iter().min_by_key(|clause| clause.iter().map(|literal| literal.cost).sum::<usize>())?;
    Some(table.closed(build::any(
        best.iter().map(|literal| build::having(literal.is_positive, literal.atom.expression(table))),
    )))
}

/// Returns the invariants that a test at the start of a path holds at its end too, as far as the samples agree.
pub(super) fn monotone(table: &Table) -> Vec<Expr> {
    let ([first, last], _) = table.binder(0) else { unreachable!("a path has two ends") };
    let tests =
        atoms(table, &BTreeSet::new()).into_iter().filter(|atom| matches!(atom, Atom::Test(_))).collect_vec();

    let mut invariants = Vec::new();
    for (&premise, &conclusion) in tests.iter().cartesian_product(&tests) {
        let [at_first, at_last] = [premise, conclusion].map(|atom| atom.expression(table));
        let is_same_test = at_first.uses(&[first.id]) && is_same(&at_first, &at_last, &[(first.id, last.id)]);
        let needs_both = table.rows.iter().any(|row| premise.holds(row))
            && !table.rows.iter().all(|row| conclusion.holds(row));
        if is_same_test
            && needs_both
            && table.rows.iter().all(|row| !premise.holds(row) || conclusion.holds(row))
        {
            invariants.push(table.closed(build::any([build::not(at_first), at_last])));
        }
    }
    invariants
}
