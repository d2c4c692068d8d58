//! Abstracts the integers of a variable with many values by a few intervals.
//!
//! A comparison that the intervals do not decide becomes the [`inexact`] literal. Formulas are in negation normal form,
//! so replacing that literal and its negation by `true` weakens a formula, and replacing both by `false` strengthens it.

use std::cmp::Ordering;

use itertools::Itertools;
use paramcheck_rewriting_logic::formula::{Formula, Name, Update};

use super::expression::Term;
use super::{Translated, unsupported};
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Domain, Expr, ExprKind, Protocol, Statement, Type, VariableId,
};

/// The maximum number of intervals of a variable.
const MAX_INTERVALS: usize = 12;

/// The integers between two inclusive bounds.
#[derive(Clone, Copy, Debug)]
pub(super) struct Interval {
    pub(super) low: i64,
    pub(super) high: i64,
}

/// Returns a literal whose truth is unknown, and may differ between its occurrences.
pub(super) fn inexact() -> Formula {
    Formula::Same(Name::Witness(0), Name::Witness(1), true)
}

/// Whether a formula contains [`inexact`]. The translation has no other use for its names.
pub(super) fn is_inexact(formula: &Formula) -> bool {
    formula.subformulas().any(|part| matches!(part, Formula::Same(Name::Witness(_), ..)))
}

/// Replaces [`inexact`] and its negation by `truth`.
pub(super) fn approximated(formula: Formula, truth: bool) -> Formula {
    if !is_inexact(&formula) {
        return formula;
    }
    formula
        .map_literals(&|literal| if is_inexact(literal) { Formula::constant(truth) } else { literal.clone() })
}

/// Weakens the conditions of an update until they are without [`inexact`].
pub(super) fn widened(update: Update) -> Update {
    match update {
        Update::Choice(choices) => Update::Choice(choices.into_iter().map(widened).collect()),
        Update::If(condition, inner) => Update::If(approximated(condition, true), Box::new(widened(*inner))),
        Update::Target(name, atom, inner) => Update::Target(name, atom, Box::new(widened(*inner))),
        leaf => leaf,
    }
}

impl Interval {
    /// Returns the interval with one value.
    pub(super) fn point(value: i64) -> Interval {
        Interval { low: value, high: value }
    }

    /// Returns the least interval that contains a finite type.
    pub(super) fn of(ty: &Type) -> Interval {
        match &ty.domain {
            Domain::Bool => Interval { low: 0, high: 1 },
            &Domain::Range { low, high } => Interval { low, high },
            Domain::Enumeration(values) => Interval { low: values[0], high: values[values.len() - 1] },
            _ => unreachable!("the type is finite"),
        }
    }

    pub(super) fn overlaps(self, other: Interval) -> bool {
        self.low <= other.high && other.low <= self.high
    }

    pub(super) fn term(self) -> Term {
        if self.low == self.high { Term::Constant(self.low) } else { Term::Interval(self) }
    }

    /// Returns the formula that a value of the interval is not in `ty`.
    pub(super) fn leaves(self, ty: &Type) -> Formula {
        if ty.includes(&Type::range(self.low, self.high)) {
            Formula::constant(false)
        } else if self.overlaps(Interval::of(ty)) {
            inexact()
        } else {
            Formula::constant(true)
        }
    }

    /// Returns an interval that contains all results of an operator.
    pub(super) fn apply(self, operator: Arithmetic, other: Interval) -> Translated<Interval> {
        if operator == Arithmetic::Modulo {
            return Ok(Interval { low: 0, high: other.high - 1 });
        }
        let mut hull = Interval { low: i64::MAX, high: i64::MIN };
        for (left, right) in [self.low, self.high].into_iter().cartesian_product([other.low, other.high]) {
            let Some(corner) = operator.apply(left, right) else {
                return unsupported("a number is too large");
            };
            hull = Interval { low: hull.low.min(corner), high: hull.high.max(corner) };
        }
        Ok(hull)
    }

    /// Returns the formula that the comparison of two values has a result that satisfies `is_wanted`.
    pub(super) fn compare(self, other: Interval, is_wanted: impl Fn(Ordering) -> bool) -> Formula {
        let results = [
            (self.low < other.high).then_some(Ordering::Less),
            self.overlaps(other).then_some(Ordering::Equal),
            (self.high > other.low).then_some(Ordering::Greater),
        ];
        results
            .into_iter()
            .flatten()
            .map(is_wanted)
            .all_equal_value()
            .map_or_else(|_| inexact(), Formula::constant)
    }
}

/// Returns the least value of each interval of a variable, in ascending order. The intervals separate the constants
/// that the variable is compared or combined with. Returns `None` if nothing reads it, or it does not hold integers.
pub(super) fn cuts(protocol: &Protocol, variable: VariableId) -> Option<Vec<i64>> {
    let Domain::Range { low, high } = protocol.variables[variable].ty.domain else { return None };
    let reads = |part: &Expr| part.kind.variable() == Some(variable);

    // Collect the bounds that the variable is compared with, and the last values that an addition leaves in range.
    let mut is_read = false;
    let mut constants = Vec::new();
    let mut note = |expression: &Expr| {
        is_read |= reads(expression);
        let (ExprKind::Compare(_, both) | ExprKind::Arithmetic(_, both)) = &expression.kind else { return };
        if !expression.contains(&reads) {
            return;
        }
        for operand in both.iter() {
            match (&expression.kind, &operand.kind) {
                (ExprKind::Compare(..), ExprKind::Constant(bound)) => constants.push(*bound),
                (ExprKind::Arithmetic(Arithmetic::Add, _), ExprKind::Constant(step @ 2..)) => {
                    constants.push(high.saturating_sub(*step));
                }
                _ => {}
            }
        }
    };
    protocol.visit(&mut note);
    protocol.properties.iter().for_each(|property| property.error.visit(&mut note));
    if !is_read {
        return None;
    }

    // The constants that it is assigned come last, so they are the first to be dropped.
    for body in protocol.bodies() {
        Statement::visit(&body.block, &mut |statement| {
            if let Statement::Assign { place, value: Some(Expr { kind: ExprKind::Constant(value), .. }) } =
                statement
                && place.variable == variable
            {
                constants.push(*value);
            }
        });
    }

    // The range of a counter ends far beyond its real bound.
    let ends = if protocol.counters.bounds.contains_key(&variable) { vec![low] } else { vec![low, high] };

    // Each constant gets an interval of its own. Any choice is sound, provided that it includes `low`.
    let cuts = ends.into_iter().chain(constants).flat_map(|value| [value, value.saturating_add(1)]);
    Some(cuts.filter(|cut| (low..=high).contains(cut)).unique().take(MAX_INTERVALS).sorted().collect())
}
