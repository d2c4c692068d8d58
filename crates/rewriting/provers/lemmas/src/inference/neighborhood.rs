//! Finds the linear laws over a component and its neighbors.
//!
//! In an echo algorithm, a node counts the replies that it still expects. In all samples, that number is a linear function
//! of other terms about the node and its neighbors, and the cheapest such function is the law:
//!
//! ```text
//! forall x in Node: x.pending == count(j in Node: child(x, j) & j.state == waiting)
//! ```
//!
//! The same computation finds conservation laws without any link, as in `x.requested + x.queued + x.consumed == 256`. A law
//! with one count lets `equations` replace the counter. Any law can be a lemma for Z3.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::local_deadlock::assigned_variables;
use paramcheck_rewriting_protocol::model::{Domain, Expr, ExprKind, Protocol, VariableId, build};
use paramcheck_rewriting_ranking::Samples;

use super::laws::{Form, Program, summand};
use super::scopes::{Vocabulary, edges};
use super::table::Table;
use super::{SAMPLING_WORK, fill};
use crate::span::Span;
use crate::terms::{integer, is_number, total};

/// The maximum factor of a term that is no constant. Greater ones mostly come from the small bounds of the samples.
const MAX_FACTOR: i64 = 2;

/// A law that fits the samples.
pub(crate) struct Law {
    /// The number for which it was sought.
    pub(crate) number: VariableId,
    pub(crate) invariant: Expr,
    /// Its consequences for one neighbor, as in `child(x, j) & j.state == waiting => 1 <= x.pending`. A solver can use these
    /// without the sum axiom.
    pub(crate) bounds: Vec<Expr>,
}

/// Returns the numbers of components that some step assigns.
pub(crate) fn numbers(protocol: &Protocol) -> Vec<VariableId> {
    let mut numbers = Vec::new();
    for id in assigned_variables(protocol) {
        let variable = &protocol.variables[id];
        let has_owner = variable.owner.is_some_and(|ty| protocol.is_actor(&Domain::Component(ty).into()));
        if has_owner
            && variable.indices.is_empty()
            && is_number(protocol, &variable.ty)
            && !protocol.is_auxiliary(id)
        {
            numbers.push(id);
        }
    }
    numbers
}

/// Returns independent laws, at most one for each of the [`numbers`].
pub(crate) fn laws(protocol: &Protocol, samples: &Samples<'_>, budget: &Budget) -> Result<Vec<Law>, Stop> {
    let assigned = assigned_variables(protocol);
    let vocabulary = Vocabulary::new(protocol, Vec::new(), edges(samples, budget)?);
    let by_type = numbers(protocol).into_iter().into_group_map_by(|number| protocol.variables[*number].owner);

    let mut laws = Vec::new();
    for (ty, numbers) in by_type.into_iter().sorted() {
        let caps = &mut BTreeSet::new();
        let scope = vocabulary.neighborhood(ty.expect("the numbers have an owner"), caps);
        let mut table = Table::new(protocol, scope, caps);

        // A changing number under a test fits the samples by accident too often.
        table.retain(|table, column| match table.parts(column) {
            (tests, None) => tests.len() <= 1,
            (tests, Some(number)) => {
                tests.is_empty()
                    || table.columns[column].level == 0 && !number.mentions(|read| assigned.contains(&read))
            }
        });
        if budget.bounded(SAMPLING_WORK.maximum as u64, |budget| fill(&mut table, samples, budget)).is_err() {
            budget.check()?;
        }

        let mut known = Span::default();
        for number in numbers {
            let Some(form) = cheapest_with(number, &table, budget)? else { continue };
            let row =
                (0..table.columns.len()).map(|column| form.get(&column).copied().unwrap_or(0)).collect();
            if !known.contains(&row) {
                known.insert(&row);
                laws.push(law(number, &table, &form));
            }
        }
    }
    Ok(laws)
}

/// Returns the cheapest law in which `number` has a positive factor, and all factors are small.
fn cheapest_with(number: VariableId, table: &Table, budget: &Budget) -> Result<Option<Form>, Stop> {
    let is_number = |column: usize| match table.parts(column) {
        (tests, Some(read)) => {
            tests.is_empty() && table.columns[column].level == 0 && read.mentions(|id| id == number)
        }
        (_, None) => false,
    };

    // A law is false in the row in which only this number is not 0, exactly if it has that number.
    let row = (0..table.columns.len()).map(|column| i64::from(is_number(column))).collect();
    let form =
        Program { table, row: &row, comparison: Comparison::Equal, has_sums: true }.solution(budget)?;

    let is_small = |(column, factor): (&usize, &i64)| {
        factor.abs() <= MAX_FACTOR
            || table.columns[*column].level == 0 && matches!(table.parts(*column), (_, None))
    };
    Ok(form.filter(|form| form.len() > 1 && form.iter().all(is_small)))
}

/// Writes a form as an equation between its positive and its negative terms.
fn law(number: VariableId, table: &Table, form: &Form) -> Law {
    let level = |column: &usize| table.columns[*column].level;
    let [positive, negative]: [Form; 2] = [1, -1].map(|sign| {
        form.iter()
            .filter(|(_, factor)| factor.signum() == sign)
            .map(|(column, factor)| (*column, factor.abs()))
            .collect()
    });

    let mut bounds = Vec::new();
    for (side, other) in [(&positive, &negative), (&negative, &positive)] {
        if other.keys().all(|column| level(column) == 0) {
            for (&column, &factor) in side.iter().filter(|(column, _)| level(column) > 0) {
                let (names, guard) = table.binder(level(&column));
                let (tests, read) = table.parts(column);
                let own = read.map_or(build::integer(factor), |_| summand(table, column, factor));
                let is_counted = build::all([guard.clone()].into_iter().chain(tests));
                let is_below = build::compare(own, Comparison::AtMost, sum(table, other));
                bounds
                    .push(table.closed(build::forall(names, build::any([build::not(is_counted), is_below]))));
            }
        }
    }

    let invariant =
        table.closed(build::compare(sum(table, &positive), Comparison::Equal, sum(table, &negative)));
    Law { number, invariant, bounds }
}

/// Returns the value of a form with positive factors. It has one sum for each kind of neighbor.
fn sum(table: &Table, form: &Form) -> Expr {
    let mut summands = Vec::new();
    let by_level = form.iter().into_group_map_by(|(column, _)| table.columns[**column].level);
    for (level, terms) in by_level.into_iter().sorted() {
        let count = if level > 0 { counted(table, &terms) } else { None };
        if let Some(test) = count {
            let ([name], guard) = table.binder(level) else { unreachable!("a neighbor has one name") };
            summands.push(integer(ExprKind::Sum(name.clone(), build::all([guard.clone(), test]).into())));
        } else {
            let terms = terms.iter().map(|(column, factor)| summand(table, **column, **factor));
            summands.push(table.sum(level, total(terms.collect())));
        }
    }
    total(summands)
}

/// Returns the condition that some `terms` count together, if no neighbor can count twice in them.
fn counted(table: &Table, terms: &[(&usize, &i64)]) -> Option<Expr> {
    let mut tests = Vec::new();
    for (column, factor) in terms {
        match table.parts(**column) {
            (parts, None) if **factor == 1 => tests.push(build::all(parts)),
            _ => return None,
        }
    }

    // The tests of one enumeration exclude each other.
    let tested = |test: &Expr| match &test.kind {
        ExprKind::Compare(Comparison::Equal, sides) if matches!(sides[1].kind, ExprKind::Constant(_)) => {
            sides[0].kind.variable()
        }
        _ => None,
    };
    let are_exclusive = tests.len() == 1 || matches!(tests.iter().map(tested).all_equal_value(), Ok(Some(_)));
    are_exclusive.then(|| build::any(tests))
}
