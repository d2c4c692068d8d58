//! Rejects a partial initial state as soon as interval arithmetic shows that no completion satisfies the guard.
//!
//! Without this, a count over n components would be tested only after all n choices, in each of 2ⁿ combinations.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::command::{Command, Values};
use paramcheck_program::expression::bounds::{ANY, Bounds};
use paramcheck_program::expression::{Expression, Operator, Reference};

use super::variables;

/// The number of evaluated subexpressions that count as one unit of work.
const OPERATIONS_PER_UNIT: usize = 1 << 10;

/// The guard of a command, prepared for evaluation while some choices are open.
pub(super) struct Pruning {
    guard: Vec<Expression>,
    choices: Vec<Choice>,
    /// The number of variables before the first choice.
    slots: usize,
}

struct Choice {
    bounds: Bounds,
    /// The positions of the conjuncts that read both this choice and a later one.
    conjuncts: Vec<usize>,
    /// The total size of all conjuncts that read this choice.
    operations: usize,
}

impl Pruning {
    /// Prepares a command that reads none of the `slots`.
    pub(super) fn new(command: &Command, slots: usize) -> Self {
        let mut choices = Vec::new();
        for choice in &command.choices {
            let bounds = match &choice.values {
                Values::Range(low, high) => (*low, *high),
                Values::Listed(values) => {
                    values.iter().map(|value| (*value, *value)).reduce(hull).unwrap_or(ANY)
                }
                Values::Sort { .. } | Values::Among(_) => ANY,
            };
            choices.push(Choice { bounds, conjuncts: Vec::new(), operations: 0 });
        }

        for (position, conjunct) in command.guard.iter().enumerate() {
            let size = conjunct.size();
            let read = variables(conjunct);
            for variable in &read {
                let choice = &mut choices[variable - slots];
                choice.operations += size;
                if Some(variable) != read.last() {
                    choice.conjuncts.push(position);
                }
            }
        }
        Pruning { guard: command.guard.clone(), choices, slots }
    }

    /// Whether the guard may still hold after the latest choice. `values` has the slots and the choices so far.
    /// `operations` accumulates the work that has not been charged yet.
    pub(super) fn admits(
        &self,
        values: &[i64],
        operations: &mut usize,
        budget: &Budget,
    ) -> Result<bool, Stop> {
        let latest = &self.choices[values.len() - 1 - self.slots];
        *operations += latest.operations;
        while *operations >= OPERATIONS_PER_UNIT {
            *operations -= OPERATIONS_PER_UNIT;
            budget.check()?;
        }

        Ok(latest.conjuncts.iter().all(|position| self.truth(&self.guard[*position], values) != Some(false)))
    }

    /// Returns the value of a condition, if it is known to be the same for all open choices.
    fn truth(&self, condition: &Expression, values: &[i64]) -> Option<bool> {
        match self.bounds(condition, values) {
            (0, 0) => Some(false),
            (1.., _) => Some(true),
            _ => None,
        }
    }

    fn bounds(&self, expression: &Expression, values: &[i64]) -> Bounds {
        match expression {
            Expression::Constant(value) => (*value, *value),
            Expression::Atom(Reference::Variable(id)) => match values.get(id.index()) {
                Some(value) => (*value, *value),
                None => self.choices[id.index() - self.slots].bounds,
            },
            Expression::Not(inner) => of_truth(self.truth(inner, values).map(|truth| !truth)),
            Expression::All(operands) => of_truth(self.junction(operands, false, values)),
            Expression::Any(operands) => of_truth(self.junction(operands, true, values)),
            Expression::If(parts) => match self.truth(&parts[0], values) {
                Some(true) => self.bounds(&parts[1], values),
                Some(false) => self.bounds(&parts[2], values),
                None => hull(self.bounds(&parts[1], values), self.bounds(&parts[2], values)),
            },
            Expression::Binary(operator, both) => {
                binary(*operator, self.bounds(&both[0], values), self.bounds(&both[1], values))
            }
            Expression::Negate(inner) => binary(Operator::Subtract, (0, 0), self.bounds(inner, values)),
            Expression::Within(.., inner) | Expression::Known(.., inner) => self.bounds(inner, values),
            Expression::Atom(_) | Expression::Nothing => ANY,
        }
    }

    fn junction(&self, operands: &[Expression], decisive: bool, values: &[i64]) -> Option<bool> {
        let mut result = Some(!decisive);
        for operand in operands {
            match self.truth(operand, values) {
                Some(truth) if truth == decisive => return Some(decisive),
                Some(_) => {}
                None => result = None,
            }
        }
        result
    }
}

fn of_truth(truth: Option<bool>) -> Bounds {
    truth.map_or((0, 1), |truth| (truth.into(), truth.into()))
}

fn hull(left: Bounds, right: Bounds) -> Bounds {
    (left.0.min(right.0), left.1.max(right.1))
}

/// Applies an operator to two intervals. No actual value overflows, so the bounds can saturate.
fn binary(operator: Operator, left: Bounds, right: Bounds) -> Bounds {
    let are_exact = left.0 == left.1 && right.0 == right.1;
    match operator {
        Operator::Add => (left.0.saturating_add(right.0), left.1.saturating_add(right.1)),
        Operator::Subtract => (left.0.saturating_sub(right.1), left.1.saturating_sub(right.0)),
        Operator::Multiply => hull(scaled(left, right.0), scaled(left, right.1)),
        Operator::Remainder if are_exact => left.0.checked_rem(right.0).map_or(ANY, |value| (value, value)),
        Operator::Divide | Operator::Remainder => ANY,
        Operator::Equal => {
            ((are_exact && left == right).into(), (left.0 <= right.1 && right.0 <= left.1).into())
        }
        Operator::Less => ((left.1 < right.0).into(), (left.0 < right.1).into()),
        Operator::LessOrEqual => ((left.1 <= right.0).into(), (left.0 <= right.1).into()),
        Operator::Greater => binary(Operator::Less, right, left),
        Operator::GreaterOrEqual => binary(Operator::LessOrEqual, right, left),
    }
}

fn scaled((low, high): Bounds, factor: i64) -> Bounds {
    let ends = [low.saturating_mul(factor), high.saturating_mul(factor)];
    (ends[0].min(ends[1]), ends[0].max(ends[1]))
}
