//! Finds a *law*: a linear form that starts at 0 and that no step changes, or that no step increases.
//!
//! These are the place invariants and sub-invariants of a Petri net whose incidence matrix has the sampled steps. A linear
//! program selects the cheapest one that excludes a given row.

use std::collections::BTreeMap;

use itertools::Itertools;
use num_integer::Integer;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::model::{Arithmetic, Expr, ExprKind, build};
use paramcheck_rewriting_smt::{Solver, SolverFailure};

use super::scopes::integer;
use super::table::{Row, Table, only_if};

/// The limit on the solver's work for one program, in its own unit.
const LIMIT: u64 = 1_000_000;

/// The line that precedes the output for each program.
const SEPARATOR: &str = "program";

/// The nonzero factors of a linear form, by their columns.
type Form = BTreeMap<usize, i64>;

/// The search for a law of one scope that is false in one row.
pub(super) struct Program<'a> {
    pub(super) table: &'a Table,
    pub(super) row: &'a Row,
    /// The relation of the form to 0: `==` or `<=`.
    pub(super) comparison: Comparison,
}

/// Returns the cheapest solution of some programs. Bounds and sizes can look like laws, so no factor may exceed `max_factor`.
pub(super) fn cheapest(
    programs: &[Program<'_>],
    max_factor: i64,
    solver: &dyn Solver,
) -> Result<Option<Expr>, SolverFailure> {
    if programs.is_empty() {
        return Ok(None);
    }
    let columns = programs.iter().map(Program::columns).collect_vec();
    let output = solver
        .run(&programs.iter().zip(&columns).map(|(program, columns)| program.script(columns)).join(""))?;

    let mut solutions = Vec::new();
    for (program, columns, reply) in itertools::izip!(programs, &columns, output.split(SEPARATOR).skip(1)) {
        let form = form(reply, columns).filter(|form| form.values().all(|factor| factor.abs() <= max_factor));
        solutions.extend(form.filter(|form| program.is_solved_by(form)).map(|form| (program, form)));
    }
    let best = solutions
        .iter()
        .min_by_key(|(program, form)| form.keys().map(|column| program.table.cost(*column)).sum::<usize>());
    Ok(best.map(|(program, form)| program.law(form)))
}

impl Program<'_> {
    /// Returns the cheapest of each group of columns that the program cannot distinguish.
    fn columns(&self) -> Vec<usize> {
        let table = self.table;
        let values =
            |column: &usize| table.changes.iter().chain([self.row]).map(|row| row[*column]).collect_vec();
        let usable = table.columns.iter().positions(|column| !column.is_comparison && !column.may_fail);

        // That a term is always 0 is better said by a clause.
        let changing = usable.filter(|column| table.changes.iter().any(|row| row[*column] != 0));
        changing.sorted_by_cached_key(|column| table.cost(*column)).unique_by(values).collect()
    }

    /// Returns the commands that print the factors of `columns`, which are all 0 if there is no solution.
    fn script(&self, columns: &[usize]) -> String {
        let product = |row: &Row| {
            let used = columns.iter().filter(|column| row[**column] != 0);
            let summands = used.map(|column| match row[*column] {
                value @ ..0 => format!("(* (- {}) c{column})", -value),
                value => format!("(* {value} c{column})"),
            });
            format!("(+ 0.0 0.0 {})", summands.format(" "))
        };

        let mut script = format!("(reset)\n(echo \"{SEPARATOR}\")\n(set-option :rlimit {LIMIT})\n");
        for column in columns {
            script += &format!(
                "(declare-const p{column} Real)(declare-const n{column} Real)(assert (>= p{column} 0))(assert (>= n{column} 0))"
            );
            script += &format!("(define-fun c{column} () Real (- p{column} n{column}))\n");
        }
        let relation = if self.comparison == Comparison::Equal { "=" } else { "<=" };
        for change in self.table.changes.iter().map(product).unique() {
            script += &format!("(assert ({relation} {change} 0))\n");
        }

        // The greatest violation for a given cost is the least cost for a given violation, but always has a solution.
        let costs =
            columns.iter().map(|column| format!("(* {} (+ p{column} n{column}))", self.table.cost(*column)));
        script += &format!(
            "(assert (<= (+ 0.0 0.0 {}) 1))\n(maximize {})\n(check-sat)\n",
            costs.format(" "),
            product(self.row)
        );
        script + &columns.iter().map(|column| format!("(eval c{column} :completion true)\n")).join("")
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
    let multiple = match number {
        None => build::integer(factor),
        Some(number) if factor == 1 => number,
        Some(number) => apply(build::integer(factor), Arithmetic::Multiply, number),
    };
    only_if(build::all(tests), multiple)
}

fn apply(left: Expr, operator: Arithmetic, right: Expr) -> Expr {
    integer(ExprKind::Arithmetic(operator, [left, right].into()))
}

fn total(summands: Vec<Expr>) -> Expr {
    summands.into_iter().reduce(|sum, next| apply(sum, Arithmetic::Add, next)).unwrap_or(build::integer(0))
}

/// Reads the solver's `reply`, which has a fraction for each of the `columns`, and scales it to coprime integers.
fn form(reply: &str, columns: &[usize]) -> Option<Form> {
    let mut fractions = Vec::new();
    for (line, column) in reply.trim_start().strip_prefix("sat")?.trim_start().lines().zip(columns) {
        let mut numbers =
            line.split(['(', ')', ' ']).filter_map(|word| word.strip_suffix(".0")).map(str::parse::<i64>);
        let numerator = numbers.next()?.ok()? * if line.contains('-') { -1 } else { 1 };
        let denominator = numbers.next().unwrap_or(Ok(1)).ok().filter(|number| *number > 0)?;
        fractions.extend((numerator != 0).then_some((*column, numerator, denominator)));
    }

    let scale = fractions.iter().try_fold(1_i64, |scale, (.., denominator)| {
        scale.checked_mul(denominator / scale.gcd(denominator))
    })?;
    let mut form = Form::new();
    for (column, numerator, denominator) in fractions {
        form.insert(column, numerator.checked_mul(scale / denominator)?);
    }
    let divisor = form.values().fold(0, |divisor, factor| factor.gcd(&divisor));
    form.values_mut().for_each(|factor| *factor /= divisor);
    Some(form)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fractions_become_coprime_integers() {
        let reply = "\nsat\n(/ 1.0 6.0)\n0.0\n(- (/ 1.0 4.0))\n2.0\n";
        assert_eq!(form(reply, &[3, 4, 5, 9]), Some(Form::from([(3, 2), (5, -3), (9, 24)])));
        assert_eq!(form("\nunknown\n", &[3]), None);
    }
}
