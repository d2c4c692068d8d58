//! Chooses the values with which a search starts if a parameter is [pinned](crate::model::Pinned). This is a heuristic:
//! no proof depends on the choice, and each initial state is checked against the assumptions.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::linear::{Inequality, is_infeasible, project};

use super::parameters::MAX_VALUE;
use crate::model::{ExprKind, Parameters, Protocol, UNBOUNDED};

/// The number of values of a pinned parameter that are tried, since the assumptions may require a multiple of a number.
const MAX_TRIED: usize = 100;

impl Protocol {
    /// Returns the values of a parameter that are worth a search, given the unknowns that `point` fixes: the least three,
    /// the greatest, and those around the constants that it is compared with. The least comes first. If no value is
    /// allowed, any will do, since the instance has no initial state. Returns `None` on overflow.
    pub(super) fn telling_values(&self, position: usize, point: &[Option<i64>]) -> Option<Vec<i64>> {
        let Parameters { variables, assumptions, .. } = &self.parameters;
        let others = (0..variables.len()).filter(|other| *other != position);

        let mut least = 0;
        let mut greatest = MAX_VALUE;
        for row in project(substituted(assumptions, point)?, others)? {
            match row.coefficients[position] {
                0 => {}
                factor @ 1.. => least = least.max(-row.constant.div_euclid(factor)),
                factor => greatest = greatest.min(row.constant.div_euclid(-factor)),
            }
        }
        let least = least.min(i128::from(UNBOUNDED) - 1) as i64;
        let greatest = greatest.max(least.into()) as i64;

        let is_allowed = |value: &i64| {
            let mut point = point.to_vec();
            point[position] = Some(*value);
            substituted(assumptions, &point).is_some_and(|rows| !is_infeasible(rows))
        };
        let first = (least..UNBOUNDED).take(MAX_TRIED).find(is_allowed).unwrap_or(least);
        let Some(constants) = self.compared_constants(position) else { return Some(vec![first]) };

        let mut values = vec![first];
        values.extend((first + 1..=greatest).take(MAX_TRIED).filter(is_allowed).take(2));
        if !self.is_limited_by_bounds(position) {
            values.extend((first..=greatest).rev().take(MAX_TRIED).find(is_allowed));
        }
        for constant in constants.into_iter().filter(|constant| (first..=greatest).contains(constant)) {
            values.extend((constant - 1..=greatest).take(3).filter(is_allowed));
        }
        Some(values)
    }

    /// Whether the greatest value of a parameter depends on the bounds of the instance, and so means nothing to the user.
    fn is_limited_by_bounds(&self, position: usize) -> bool {
        let Parameters { variables, upper_bounds, .. } = &self.parameters;
        let mut pairs = upper_bounds[position].iter().cartesian_product(&self.architecture.bounded);
        pairs.any(|(row, bounded)| row.coefficients[variables.len() + bounded.ty.index()] > 0)
    }

    /// Returns the constants in the comparisons that read a parameter. Returns `None` if its value seems not to matter,
    /// since only assumptions without other parameters read it.
    fn compared_constants(&self, position: usize) -> Option<BTreeSet<i64>> {
        let Parameters { variables, assumptions, conditions, .. } = &self.parameters;
        let mut constants = BTreeSet::new();
        let mut reads = 0;
        self.visit_with_properties(&mut |part| {
            reads += usize::from(part.kind.variable() == Some(variables[position]));
            if matches!(part.kind, ExprKind::Compare(..)) && part.mentions(|id| id == variables[position]) {
                part.visit(&mut |inner| {
                    if let ExprKind::Constant(value) = inner.kind {
                        constants.insert(value);
                    }
                });
            }
        });

        for condition in &self.initial[..*conditions] {
            condition
                .visit(&mut |part| reads -= usize::from(part.kind.variable() == Some(variables[position])));
        }
        let mut rows = assumptions.iter().map(|row| &row.coefficients[..variables.len()]);
        let is_tied =
            rows.any(|row| row[position] != 0 && row.iter().filter(|factor| **factor != 0).count() > 1);
        (reads > 0 || is_tied).then_some(constants)
    }
}

/// Replaces the unknowns of `rows` that have one of these `values`. Returns `None` on overflow.
fn substituted(rows: &[Inequality], values: &[Option<i64>]) -> Option<Vec<Inequality>> {
    let point = values.iter().map(|value| value.unwrap_or(0)).collect_vec();
    let mut rows = rows.to_vec();
    for row in &mut rows {
        row.constant = row.value(&point)?;
        for position in values.iter().positions(Option::is_some) {
            row.coefficients[position] = 0;
        }
    }
    Some(rows)
}
