//! Warns about constant comparisons and contradictory ones, whose value is the same in every system.
//!
//! Only the comparisons that a conjunction directly requires are considered: its operands, the operands of
//! nested conjunctions, and the operands of negated disjunctions. Two comparisons can conflict even if their
//! sums differ, because a sum that includes all terms of another is at least as large. Conditions that
//! exclude each other for other reasons, for example because the system has only one lock, are left to the
//! verifier.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_text::diagnostic::Diagnostic;

use crate::codes::warnings;
use crate::component::{StateId, TypeId};
use crate::error::{Comparison, Count, ErrorFormula};
use crate::lower::error::span_of;
use paramcheck_rewriting_syntax::ast::{self, ErrorExpression};

/// The maximum number of comparisons in a conjunction that is checked. The check is quadratic.
const MAX_COMPARISONS: usize = 200;

/// Warns if a comparison has the same value for all counts with these weights.
pub(crate) fn constant_comparison(
    count: &ast::Count,
    weights: impl Iterator<Item = u64>,
) -> Option<Diagnostic> {
    let holds = constant(count.comparison, count.bound, weights)?;
    let message = format!("this comparison is always {holds}");
    Some(Diagnostic::new(&warnings::CONSTANT_COMPARISON, message, count.span, format!("always {holds}")))
}

/// Returns the truth value of a comparison if it is the same for all counts with these weights.
fn constant(comparison: Comparison, bound: u64, weights: impl Iterator<Item = u64>) -> Option<bool> {
    let divisor = weights.fold(0, gcd);
    let is_hit = bound.is_multiple_of(divisor);
    match comparison {
        Comparison::AtLeast if bound == 0 => Some(true),
        Comparison::Less if bound == 0 => Some(false),
        Comparison::Equal if !is_hit => Some(false),
        Comparison::NotEqual if !is_hit => Some(true),
        _ => None,
    }
}

/// Returns the greatest common divisor.
fn gcd(mut a: u64, mut b: u64) -> u64 {
    while b != 0 {
        (a, b) = (b, a % b);
    }
    a
}

/// Warns if the operands of a conjunction, given as written and as lowered, contradict each other.
pub(crate) fn contradiction(parts: &[ErrorExpression], formulas: &[ErrorFormula]) -> Option<Diagnostic> {
    let mut spans = excluding(formulas)?.into_iter().filter_map(|position| span_of(&parts[position]));
    let message = "these conditions contradict each other";
    let mut warning = Diagnostic::new(&warnings::EXCLUDED, message, spans.next()?, "this condition");
    for span in spans {
        warning = warning.label(span, "cannot hold together with this one");
    }
    Some(warning.help("no state satisfies the conjunction, so it is trivially unreachable"))
}

/// Returns the positions of operands that contradict each other: either two operands, or several that
/// constrain the same sum. A contradiction within a single operand is not reported.
fn excluding(parts: &[ErrorFormula]) -> Option<Vec<usize>> {
    let mut constraints = Vec::new();
    for (position, part) in parts.iter().enumerate() {
        collect_constraints(part, true, position, &mut constraints);
    }
    if constraints.len() > MAX_COMPARISONS {
        return None;
    }
    for (index, first) in constraints.iter().enumerate() {
        let others = constraints.iter().skip(index + 1).filter(|second| second.position != first.position);
        for second in others {
            if first.excludes(second) || second.excludes(first) {
                return Some(vec![first.position, second.position]);
            }
        }
    }
    // The comparisons are pairwise consistent, but those on the same sum may still exclude every value
    // together.
    let mut of_sum: BTreeMap<&BTreeMap<(TypeId, StateId), u64>, Vec<&Constraint>> = BTreeMap::new();
    for constraint in constraints.iter() {
        of_sum.entry(&constraint.weights).or_default().push(constraint);
    }
    let all = of_sum.into_values().find(|constraints| {
        let values = constraints.iter().map(|constraint| &constraint.values);
        values.fold(Values::any(), |all, next| all.and(next)).is_empty()
    })?;
    let positions: BTreeSet<usize> = all.iter().map(|constraint| constraint.position).collect();
    (positions.len() > 1).then(|| positions.into_iter().collect())
}

/// A comparison that must hold.
struct Constraint {
    position: usize,
    weights: BTreeMap<(TypeId, StateId), u64>,
    values: Values,
}

impl Constraint {
    /// Whether the two comparisons contradict each other, using the fact that this sum is at least the sum of
    /// `smaller`.
    fn excludes(&self, smaller: &Constraint) -> bool {
        if self.weights == smaller.weights {
            return self.values.and(&smaller.values).is_empty();
        }
        let is_smaller = smaller
            .weights
            .iter()
            .all(|(state, weight)| self.weights.get(state).is_some_and(|own| own >= weight));
        is_smaller && self.values.most.is_some_and(|most| most < smaller.values.smallest())
    }
}

/// Collects the comparisons that must hold if `formula` has the value `truth`. The recursion depth is bounded
/// by the nesting limit for formulas.
fn collect_constraints(
    formula: &ErrorFormula,
    truth: bool,
    position: usize,
    constraints: &mut Vec<Constraint>,
) {
    match formula {
        ErrorFormula::Count(count) => {
            let weights = count.weights.iter().map(|&(owner, state, weight)| ((owner, state), weight));
            constraints.push(Constraint {
                position,
                weights: weights.collect(),
                values: Values::of(count, truth),
            });
        }
        ErrorFormula::Not(inner) => collect_constraints(inner, !truth, position, constraints),
        ErrorFormula::And(parts) if truth => {
            for part in parts {
                collect_constraints(part, truth, position, constraints);
            }
        }
        ErrorFormula::Or(parts) if !truth => {
            for part in parts {
                collect_constraints(part, truth, position, constraints);
            }
        }
        ErrorFormula::And(_)
        | ErrorFormula::Or(_)
        | ErrorFormula::Deadlock
        | ErrorFormula::Pattern(_)
        | ErrorFormula::Structure(_) => {}
    }
}

/// The possible values of a sum: an interval with some values removed.
struct Values {
    least: u64,
    most: Option<u64>,
    without: BTreeSet<u64>,
}

impl Values {
    fn any() -> Self {
        Values { least: 0, most: None, without: BTreeSet::new() }
    }

    /// Returns the values for which a comparison has the value `truth`.
    fn of(count: &Count, truth: bool) -> Self {
        let bound = count.bound;
        let any = Values::any();
        let none = || Values { least: 1, most: Some(0), ..Values::any() };
        match (count.comparison, truth) {
            (Comparison::AtLeast, true) | (Comparison::Less, false) => Values { least: bound, ..any },
            (Comparison::Greater, true) | (Comparison::AtMost, false) => {
                bound.checked_add(1).map_or_else(none, |least| Values { least, ..any })
            }
            (Comparison::AtMost, true) | (Comparison::Greater, false) => Values { most: Some(bound), ..any },
            (Comparison::Less, true) | (Comparison::AtLeast, false) => {
                bound.checked_sub(1).map_or_else(none, |most| Values { most: Some(most), ..any })
            }
            (Comparison::Equal, true) | (Comparison::NotEqual, false) => {
                Values { least: bound, most: Some(bound), ..any }
            }
            (Comparison::NotEqual, true) | (Comparison::Equal, false) => {
                Values { without: BTreeSet::from([bound]), ..any }
            }
        }
    }

    fn and(&self, other: &Values) -> Values {
        Values {
            least: self.least.max(other.least),
            most: self.most.into_iter().chain(other.most).min(),
            without: &self.without | &other.without,
        }
    }

    /// Returns the smallest value, assuming that the set is not empty.
    fn smallest(&self) -> u64 {
        let mut least = self.least;
        for &hole in self.without.range(self.least..) {
            if hole != least {
                break;
            }
            least = least.saturating_add(1);
        }
        least
    }

    fn is_empty(&self) -> bool {
        self.most.is_some_and(|most| self.smallest() > most)
    }
}
