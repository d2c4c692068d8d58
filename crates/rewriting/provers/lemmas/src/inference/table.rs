//! The values of the terms of one scope. There is a column for each term, and a row for each state and each value of the
//! scope's names.

use std::collections::BTreeSet;

use itertools::{Itertools, iproduct};
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Local, Protocol, Relation, build};
use paramcheck_rewriting_protocol::semantics::Interpreter;

use super::Cap;
use super::scopes::{Scope, Terms};
use crate::span::Row;
use crate::terms::integer;

/// The maximum number of columns.
const MAX_COLUMNS: Cap = Cap { items: "terms", maximum: 400 };

/// The extra cost of a size. Without it, laws use complements such as `#Thread - #idle`, which are hard to prove.
const SIZE_COST: usize = 20;

/// A term: a number or 1, under some tests, perhaps summed over a binder.
pub(super) struct Column {
    /// The position of its binder among the [`Table::levels`].
    pub(super) level: usize,
    /// The positions of its factors among those of the level: some tests, and then at most one number.
    factors: Vec<usize>,
    /// Whether it is a comparison of the model, which only clauses use.
    pub(super) is_comparison: bool,
    /// Whether it has had a runtime error.
    pub(super) may_fail: bool,
}

/// An ideal expression, with the form that an instance evaluates.
struct Factor {
    ideal: Expr,
    encoded: Expr,
}

/// A binder with the tests and the numbers below it.
struct Level {
    /// Its own names.
    names: Vec<Local>,
    guard: Factor,
    factors: Vec<Factor>,
}

/// The terms of a scope, with their values in the samples.
pub(super) struct Table {
    /// The scope itself, and then the binders of its sums.
    levels: Vec<Level>,
    pub(super) columns: Vec<Column>,
    pub(super) has_laws: bool,
    pub(super) rows: BTreeSet<Row>,
    /// The rows of the initial states, and the differences between the rows after and before a step.
    pub(super) changes: BTreeSet<Row>,
}

impl Factor {
    fn new(protocol: &Protocol, ideal: Expr, names: &[Local]) -> Option<Factor> {
        Some(Factor { encoded: protocol.encoded(&ideal, names)?, ideal })
    }
}

impl Table {
    /// Creates a table without samples.
    pub(super) fn new(
        protocol: &Protocol,
        Scope { own, summands, comparisons, has_laws }: Scope,
        caps: &mut BTreeSet<Cap>,
    ) -> Table {
        let mut table = Table {
            levels: Vec::new(),
            columns: Vec::new(),
            has_laws,
            rows: BTreeSet::new(),
            changes: BTreeSet::new(),
        };
        let names = own.binder.names.clone();
        table.add_level(protocol, own, &[]);
        for comparison in comparisons.into_iter().filter_map(|ideal| Factor::new(protocol, ideal, &names)) {
            let factors = &mut table.levels[0].factors;
            table.columns.push(Column {
                level: 0,
                factors: vec![factors.len()],
                is_comparison: true,
                may_fail: false,
            });
            factors.push(comparison);
        }
        for terms in summands {
            table.add_level(protocol, terms, &names);
        }

        table.columns.sort_by_key(|column| column.factors.len());
        MAX_COLUMNS.apply(&mut table.columns, caps);
        table
    }

    /// Adds a binder with its columns. `outer` has the names around it.
    fn add_level(&mut self, protocol: &Protocol, Terms { binder, tests, numbers }: Terms, outer: &[Local]) {
        let encode = |ideal| Factor::new(protocol, ideal, &binder.names);
        let mut factors = tests.into_iter().filter_map(encode).collect_vec();
        let tests = 0..factors.len();
        factors.extend(numbers.into_iter().filter_map(encode));

        // A second test selects what belongs to a component of the scope.
        let level = self.levels.len();
        let outer = outer.iter().map(|name| name.id).collect_vec();
        let (selecting, plain): (Vec<_>, Vec<_>) =
            tests.clone().partition(|test| factors[*test].ideal.uses(&outer));
        let mut conditions = vec![Vec::new()];
        conditions.extend(tests.clone().map(|test| vec![test]));
        conditions.extend(iproduct!(selecting, plain).map(|(first, second)| vec![first, second]));

        let is_size = level > 0 && build::is(&binder.guard, true);
        for condition in conditions {
            let mut products = Vec::from_iter((!is_size || !condition.is_empty()).then(|| condition.clone()));
            for (number, factor) in factors.iter().enumerate().skip(tests.end) {
                let is_read = !factor.ideal.contains(&|part| {
                    matches!(part.kind, ExprKind::Sum(..) | ExprKind::Size(_) | ExprKind::Arithmetic(..))
                });
                if condition.is_empty() || self.has_laws && is_read {
                    products.push([&condition[..], &[number]].concat());
                }
            }
            self.columns.extend(products.into_iter().map(|factors| Column {
                level,
                factors,
                is_comparison: false,
                may_fail: false,
            }));
        }

        let guard = encode(binder.guard.clone()).expect("a guard is small, and binds no name");
        self.levels.push(Level { names: binder.names[outer.len()..].to_vec(), guard, factors });
    }

    /// Returns the rows of a state.
    pub(super) fn rows_of(&mut self, interpreter: &Interpreter<'_>, state: &State) -> Result<Vec<Row>, Stop> {
        let mut rows = Vec::new();
        for arguments in self.levels[0].bindings(interpreter, &[], state)? {
            let mut row = vec![0; self.columns.len()];
            self.accumulate(0, interpreter, &arguments, state, &mut row)?;
            for level in 1..self.levels.len() {
                for inner in self.levels[level].bindings(interpreter, &arguments, state)? {
                    self.accumulate(level, interpreter, &inner, state, &mut row)?;
                }
            }
            rows.push(row);
        }
        Ok(rows)
    }

    /// Adds the summands of one level, for these values of its names, to `row`.
    fn accumulate(
        &mut self,
        level: usize,
        interpreter: &Interpreter<'_>,
        arguments: &[i64],
        state: &State,
        row: &mut Row,
    ) -> Result<(), Stop> {
        let mut values = Vec::new();
        for factor in &self.levels[level].factors {
            // With 32 bits for each value, no sum can overflow.
            let value = interpreter.value_for(&factor.encoded, arguments, state)?;
            values.push(value.ok().and_then(|value| i32::try_from(value).ok()));
        }

        for (column, total) in self.columns.iter_mut().zip(row).filter(|(column, _)| column.level == level) {
            match column.factors.iter().map(|factor| values[*factor]).product::<Option<i32>>() {
                Some(summand) => *total += i64::from(summand),
                None => column.may_fail = true,
            }
        }
        Ok(())
    }

    /// Records the rows of an initial state.
    pub(super) fn add_start(&mut self, rows: &[Row]) {
        self.rows.extend(rows.iter().cloned());
        self.changes.extend(rows.iter().cloned());
    }

    /// Records the rows before and after a step.
    pub(super) fn add_step(&mut self, before: &[Row], after: &[Row]) {
        self.rows.extend(before.iter().chain(after).cloned());
        if self.has_laws {
            for (old, new) in before.iter().zip(after) {
                self.changes.insert(new.iter().zip(old).map(|(new, old)| new - old).collect());
            }
        }
    }

    /// Returns the tests of a column, and its number unless that is 1.
    pub(super) fn parts(&self, column: usize) -> (Vec<Expr>, Option<Expr>) {
        let Column { level, factors, .. } = &self.columns[column];
        let mut tests =
            factors.iter().map(|factor| self.levels[*level].factors[*factor].ideal.clone()).collect_vec();
        let number = tests.pop_if(|last| last.ty.ends().is_some());
        (tests, number)
    }

    /// Returns the number of reads and binders of a column.
    pub(super) fn cost(&self, column: usize) -> usize {
        let (tests, number) = self.parts(column);
        let mut cost = 1 + usize::from(self.columns[column].level > 0);
        for factor in tests.iter().chain(&number) {
            factor.visit(&mut |part| {
                cost += match part.kind {
                    ExprKind::Size(_) => SIZE_COST,
                    ExprKind::Read(_) | ExprKind::Sum(..) | ExprKind::Not(_) | ExprKind::Compare(..) => 1,
                    _ => 0,
                }
            });
        }
        cost + self.columns[column].factors.len()
    }

    /// Returns the sum of `summand` over the binder of a level, or `summand` itself for the scope.
    pub(super) fn sum(&self, level: usize, summand: Expr) -> Expr {
        if level == 0 {
            return summand;
        }
        let Level { names, guard, .. } = &self.levels[level];
        names.iter().rfold(only_if(guard.ideal.clone(), summand), |body, name| {
            integer(ExprKind::Sum(name.clone(), body.into()))
        })
    }

    /// Returns the own names of the binder of a level, with its guard.
    pub(super) fn binder(&self, level: usize) -> (&[Local], &Expr) {
        (&self.levels[level].names, &self.levels[level].guard.ideal)
    }

    /// Whether the scope ranges over the edges or the paths of a link.
    pub(super) fn is_about_link(&self) -> bool {
        matches!(self.levels[0].guard.ideal.kind, ExprKind::Related(..))
    }

    /// Returns the closure over whose pairs the scope ranges, if it does.
    pub(super) fn path(&self) -> Option<Relation> {
        match self.levels[0].guard.ideal.kind {
            ExprKind::Related(closure @ Relation::Closure(_), _) => Some(closure),
            _ => None,
        }
    }

    /// Keeps the columns that pass a `test`. The table must have no samples yet.
    pub(super) fn retain(&mut self, test: impl Fn(&Table, usize) -> bool) {
        let mut is_kept = (0..self.columns.len()).map(|column| test(self, column)).collect_vec().into_iter();
        self.columns.retain(|_| is_kept.next().expect("each column has been tested"));
    }

    /// Returns the formula that `body` holds for all values of the scope.
    pub(super) fn closed(&self, body: Expr) -> Expr {
        let Level { names, guard, .. } = &self.levels[0];
        build::forall(names, build::any([build::not(guard.ideal.clone()), body]))
    }
}

/// Returns `if test then number else 0`.
pub(super) fn only_if(test: Expr, number: Expr) -> Expr {
    if build::is(&test, true) {
        number
    } else {
        integer(ExprKind::If([test, number, build::integer(0)].into()))
    }
}

impl Level {
    /// Extends the `outer` values by each value of the own names that satisfies the guard.
    fn bindings(
        &self,
        interpreter: &Interpreter<'_>,
        outer: &[i64],
        state: &State,
    ) -> Result<Vec<Vec<i64>>, Stop> {
        let mut bindings = Vec::new();
        for own in
            self.names.iter().map(|name| interpreter.instance.values(&name.ty)).multi_cartesian_product()
        {
            let values = [outer, &own].concat();
            if interpreter.holds_for(&self.guard.encoded, &values, state)? == Ok(true) {
                bindings.push(values);
            }
        }
        Ok(bindings)
    }
}
