//! Finds a *law*: a linear form that starts at 0 and that no step changes, or that no step increases.
//!
//! These are the place invariants and sub-invariants of a Petri net whose incidence matrix has the sampled steps. A linear
//! program selects the cheapest one that excludes a given row. Its solution is rounded, and then checked exactly.

use std::collections::BTreeMap;

use itertools::Itertools;
use microlp::{ComparisonOp, LinearExpr, OptimizationDirection, Problem, Variable};
use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::model::{Arithmetic, Expr, build};

use super::table::{Table, only_if};
use crate::span::{Row, Span};
use crate::terms::{apply, multiple, total};

/// The number of coefficients of a program that count as one check of the budget.
const COEFFICIENTS_PER_CHECK: usize = 200;

/// The greatest value that the least factor of a law may have.
const MAX_DENOMINATOR: i32 = 1_000;

/// The cost of a solution. It is large, because the solver's errors are absolute.
const TOTAL_COST: f64 = 1e6;

/// The relative error that is tolerated in a solution.
const TOLERANCE: f64 = 1e-9;

/// The nonzero factors of a linear form, by their columns.
pub(super) type Form = BTreeMap<usize, i64>;

/// The search for a law of one scope that is false in one row.
pub(super) struct Program<'a> {
    pub(super) table: &'a Table,
    pub(super) row: &'a Row,
    /// The relation of the form to 0: `==` or `<=`.
    pub(super) comparison: Comparison,
    /// Whether the form may have sums.
    pub(super) has_sums: bool,
}

/// Returns the cheapest solution of some programs. Bounds and sizes can look like laws, so no factor may exceed `max_factor`.
pub(super) fn cheapest(
    programs: &[Program<'_>],
    max_factor: i64,
    budget: &Budget,
) -> Result<Option<Expr>, Stop> {
    let mut solutions = Vec::new();
    for program in programs {
        if let Some(form) = program.solution(budget)?
            && form.values().all(|factor| factor.abs() <= max_factor)
        {
            solutions.push((program, form));
        }
    }

    let best = solutions
        .iter()
        .min_by_key(|(program, form)| form.keys().map(|column| program.table.cost(*column)).sum::<usize>());
    Ok(best.map(|(program, form)| program.law(form)))
}

/// The factor of a column, as the difference of two variables that are not negative.
struct Unknown {
    column: usize,
    positive: Variable,
    negative: Variable,
}

impl Program<'_> {
    /// Returns the cheapest law that is false in the row, if there is one.
    pub(super) fn solution(&self, budget: &Budget) -> Result<Option<Form>, Stop> {
        let columns = self.columns();
        budget.spend((columns.len() * self.table.changes.len() / COEFFICIENTS_PER_CHECK) as u64)?;
        Ok(self.solve(&columns).filter(|form| self.is_solved_by(form)))
    }

    /// Returns the cheapest of each group of columns that the program cannot distinguish.
    fn columns(&self) -> Vec<usize> {
        let table = self.table;
        let values =
            |column: &usize| table.changes.iter().chain([self.row]).map(|row| row[*column]).collect_vec();
        let usable = table.columns.iter().positions(|column| {
            !column.is_comparison && !column.may_fail && (self.has_sums || column.level == 0)
        });

        // That a term is always 0 is better said by a clause.
        let changing = usable.filter(|column| table.changes.iter().any(|row| row[*column] != 0));
        changing.sorted_by_cached_key(|column| table.cost(*column)).unique_by(values).collect()
    }

    /// Returns the changes of some `columns` that a law must respect, or `None` if they evidently leave no solution.
    fn constraints(&self, columns: &[usize]) -> Option<Vec<Row>> {
        let projected = |row: &Row| columns.iter().map(|column| row[*column]).collect_vec();
        let changes = self.table.changes.iter().map(projected).unique();
        if self.comparison != Comparison::Equal {
            return Some(changes.collect());
        }

        // Most equations are redundant, which would make the solver slow and inexact.
        let mut span = Span::default();
        for change in
            changes.sorted_by_cached_key(|change| change.iter().map(|value| value.abs()).sum::<i64>())
        {
            span.insert(&change);
        }
        (!span.contains(&projected(self.row))).then_some(span.basis)
    }

    /// Returns the best form over some `columns`, unless none is positive in the row.
    fn solve(&self, columns: &[usize]) -> Option<Form> {
        let constraints = self.constraints(columns)?;

        // The greatest violation for a given cost is the least cost for a given violation, but always has a solution.
        let mut problem = Problem::new(OptimizationDirection::Maximize);
        let mut unknowns = Vec::new();
        let mut total_cost = LinearExpr::empty();
        for &column in columns {
            let violation = self.row[column] as f64;
            let positive = problem.add_var(violation, (0.0, f64::INFINITY));
            let negative = problem.add_var(-violation, (0.0, f64::INFINITY));
            unknowns.push(Unknown { column, positive, negative });

            let cost = self.table.cost(column) as f64;
            total_cost.add(positive, cost);
            total_cost.add(negative, cost);
        }
        problem.add_constraint(total_cost, ComparisonOp::Le, TOTAL_COST);

        let relation = if self.comparison == Comparison::Equal { ComparisonOp::Eq } else { ComparisonOp::Le };
        for change in constraints {
            let mut difference = LinearExpr::empty();
            for (unknown, value) in unknowns.iter().zip_eq(change).filter(|(_, value)| *value != 0) {
                difference.add(unknown.positive, value as f64);
                difference.add(unknown.negative, -value as f64);
            }
            problem.add_constraint(difference, relation, 0.0);
        }

        // A numerical failure only loses a conjecture.
        let solution = problem.solve().ok()?.into_solution().ok()?;
        if solution.objective() < TOLERANCE * TOTAL_COST {
            return None;
        }
        let factor = |it: &Unknown| solution.var_value(it.positive) - solution.var_value(it.negative);
        rounded(unknowns.iter().map(|unknown| (unknown.column, factor(unknown))).collect())
    }

    fn is_solved_by(&self, form: &Form) -> bool {
        let value = |row: &Row| {
            form.iter().map(|(column, factor)| i128::from(*factor) * i128::from(row[*column])).sum::<i128>()
        };
        let holds = |row| value(row) == 0 || self.comparison == Comparison::AtMost && value(row) < 0;
        !holds(self.row) && self.table.rows.iter().all(holds)
    }

    /// Returns the invariant for a form. It has one sum for each binder, since a query relates only a few sums.
    fn law(&self, form: &Form) -> Expr {
        let table = self.table;
        let mut sides = [Vec::new(), Vec::new()];
        for level in form.keys().map(|column| table.columns[*column].level).sorted().dedup() {
            let mut summands = [Vec::new(), Vec::new()];
            for (&column, &factor) in form.iter().filter(|(column, _)| table.columns[**column].level == level)
            {
                summands[usize::from(factor < 0)].push(summand(table, column, factor.abs()));
            }

            let [positive, negative] = summands;
            if level == 0 {
                sides = [positive, negative];
            } else if positive.is_empty() {
                sides[1].push(table.sum(level, total(negative)));
            } else {
                sides[0].push(
                    table.sum(
                        level,
                        negative
                            .into_iter()
                            .fold(total(positive), |sum, next| apply(sum, Arithmetic::Subtract, next)),
                    ),
                );
            }
        }

        if self.comparison == Comparison::Equal && sides[0].len() < sides[1].len() {
            sides.reverse();
        }
        let [left, right] = sides.map(total);
        table.closed(build::compare(left, self.comparison, right))
    }
}

/// Returns a multiple of the summand of a column.
pub(super) fn summand(table: &Table, column: usize, factor: i64) -> Expr {
    let (tests, number) = table.parts(column);
    let summand = match number {
        None => build::integer(factor),
        Some(number) => multiple(factor, number),
    };
    only_if(build::all(tests), summand)
}

/// Scales the approximate factors of some columns to coprime integers.
fn rounded(mut factors: BTreeMap<usize, f64>) -> Option<Form> {
    let greatest = factors.values().map(|factor| factor.abs()).reduce(f64::max)?;
    factors.retain(|_, factor| factor.abs() > TOLERANCE * greatest);
    let least = factors.values().map(|factor| factor.abs()).reduce(f64::min)?;

    for denominator in 1..=MAX_DENOMINATOR {
        let scale = f64::from(denominator) / least;
        let is_integer = |value: f64| (value - value.round()).abs() <= TOLERANCE * greatest * scale;
        if factors.values().all(|factor| is_integer(factor * scale)) {
            return Some(
                factors.iter().map(|(column, factor)| (*column, (factor * scale).round() as i64)).collect(),
            );
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fractions_become_coprime_integers() {
        let factors = BTreeMap::from([(3, 1.0 / 6.0), (4, 1e-15), (5, -0.25), (9, 2.0)]);
        assert_eq!(rounded(factors), Some(Form::from([(3, 2), (5, -3), (9, 24)])));
        assert_eq!(rounded(BTreeMap::from([(3, 0.0)])), None);
    }

    #[test]
    fn a_factor_may_be_a_large_constant() {
        let factors = BTreeMap::from([(0, 0.1 / 3_600_000.0), (1, -0.1)]);
        assert_eq!(rounded(factors), Some(Form::from([(0, 1), (1, -3_600_000)])));
    }
}
