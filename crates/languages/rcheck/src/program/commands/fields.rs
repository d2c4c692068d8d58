//! Translates the fields of states to slots, and compiled code to expressions.
//!
//! A local with only one possible value becomes a constant, and equality with a value that a variable never
//! takes becomes false. This eliminates most pairs of a send and a receive.
//!
//! The translation also finds out whether an overflow is out of reach. That is so if every number is at most [`MAX_START`] in
//! magnitude, except for the results of adding or subtracting at most [`MAX_INCREMENT`].

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_checker::{Declined, Integers};
use paramcheck_program::command::Values;
use paramcheck_program::expression::logic::{all, any};
use paramcheck_program::expression::terms::{
    FALSE, TRUE, and, arithmetic, at_most, choose, equal, less, not, number, or, truth, variable, within,
};
use paramcheck_program::expression::{Expression, Operator, Reference, Variable};

use super::{Builder, Built, too_large};
use crate::program::code::{ANY, Code, compile};
use crate::program::{machine, values};
use crate::syntax::model::{Atom, InstanceId};

/// The maximum size of the expressions for one piece of code. They can blow up because divisors are
/// duplicated.
const MAX_PARTS: usize = 100_000;

/// The maximum magnitude of a number that is far from an overflow.
const MAX_START: u64 = 1 << 48;
/// The maximum magnitude of a small increment. From [`MAX_START`], an overflow takes more than 2^42 of them.
const MAX_INCREMENT: u64 = 1 << 20;

/// Compiled code as a pair of total expressions.
pub(super) struct Value {
    /// The value, unless `fails` holds.
    pub(super) value: Expression,
    /// The condition that evaluation causes a runtime error.
    pub(super) fails: Expression,
}

impl Builder<'_> {
    /// Declares the location and the locals of an instance. Returns the joint constraint on its `initial` values.
    pub(super) fn declare(
        &mut self,
        id: InstanceId,
        initial: &[Vec<i64>],
        possible: &values::Values,
    ) -> Built<Expression> {
        let instance = &self.system.instances[id];
        let agent = self.system.agent_of(id);
        let unit = self.machine.units[id];
        let declared = |name: String, field: &str, bounds, initial| Variable {
            agent: Some(id.number()),
            field: field.to_owned(),
            ..Variable::shared(name, bounds, initial)
        };
        self.field(
            declared(format!("{} at", instance.name), "(at)", self.machine.bounds[unit.base], vec![0]),
            None,
        );

        let mut combinations: usize = 1;
        for (local, variable) in agent.locals.enumerate() {
            let name = format!("{}.{}", instance.name, variable.name);
            let few: Option<Vec<i64>> = possible.of(id, local).map(|few| few.iter().copied().collect());
            let ends = few.as_ref().and_then(|few| Some((*few.first()?, *few.last()?)));
            let bounds = ends.unwrap_or(self.machine.bounds[unit.local(local)]);
            if bounds == ANY && self.integers == Integers::Bounded {
                return Err(Declined::unbounded(&name));
            }
            let starts: Vec<i64> =
                initial.iter().map(|values| values[local.index()]).sorted().dedup().collect();
            self.only_overflows_late &= starts.iter().all(|start| start.unsigned_abs() <= MAX_START);
            combinations = combinations.saturating_mul(starts.len());
            self.field(declared(name, &variable.name, bounds, starts), few);
        }
        if combinations == initial.len() {
            return Ok(TRUE);
        }

        let place = |atom: &Atom| match atom {
            Atom::Local(local) => self.fields[unit.local(*local)].clone(),
            Atom::Myself => number(machine::number(id.index())),
            Atom::Message(_) | Atom::Property(_) | Atom::Channel => Code::Nothing,
        };
        let code = Code::all([&agent.init, &instance.init].into_iter().map(|term| compile(term, &place)));
        Ok(truth(self.value(&code)?.value))
    }

    /// Declares a field. `few` lists its values, unless they are all those within its bounds.
    fn field(&mut self, declared: Variable, few: Option<Vec<i64>>) {
        if declared.least == declared.greatest {
            self.fields.push(number(declared.least));
            return;
        }
        let slot =
            self.slots.push(few.map_or(Values::Range(declared.least, declared.greatest), Values::Listed));
        self.definitions.structure.variables.push(declared);
        self.fields.push(variable(slot));
    }

    /// Returns the condition that two values are equal.
    pub(super) fn same(&self, left: Expression, right: Expression) -> Expression {
        match (self.few(&left), self.few(&right)) {
            (Some(left), Some(right)) if !left.iter().any(|element| right.contains(element)) => FALSE,
            _ if left == right => TRUE,
            _ => Expression::same(left, right),
        }
    }

    /// Returns the possible values of an expression, if they are few.
    fn few<'v>(&'v self, expression: &'v Expression) -> Option<&'v [i64]> {
        match expression {
            Expression::Constant(value) => Some(std::slice::from_ref(value)),
            Expression::Atom(Reference::Variable(id)) if let Values::Listed(few) = &self.slots[*id] => {
                Some(few)
            }
            _ => None,
        }
    }

    /// Separates the value of `code` from its runtime errors. The recursion is bounded by the height of terms.
    pub(super) fn value(&mut self, code: &Expression) -> Built<Value> {
        let mut of = |code: &Expression| self.value(code);
        let sure = |value| Value { value, fails: FALSE };
        let made = match code {
            Code::Constant(_) | Code::Atom(_) => sure(code.clone()),
            Code::Nothing => Value { value: FALSE, fails: TRUE },
            Code::Not(inner) => negated(of(inner)?),
            Code::All(parts) => conjunction(parts.iter().map(of).try_collect()?),
            Code::Any(parts) => {
                let parts: Vec<Value> = parts.iter().map(of).try_collect()?;
                let value = any(parts.iter().map(|part| truth(part.value.clone())));
                Value { value, fails: conjunction(parts.into_iter().map(negated).collect()).fails }
            }
            Code::Negate(inner) => {
                let inner = of(inner)?;
                self.binary(Operator::Subtract, sure(number(0)), inner)?
            }
            Code::Binary(operator, both) => {
                let [left, right] = both.each_ref().map(of);
                self.binary(*operator, left?, right?)?
            }
            Code::If(_) | Code::Known(..) => unreachable!("terms of R-CHECK do not compile to these"),
            Code::Within(low, high, inner) => {
                let Value { value, fails } = of(inner)?;
                Value { fails: or(fails, not(within(&value, (*low, *high)))), value }
            }
        };

        if let Code::Constant(value) = made.value {
            self.only_overflows_late &= value.unsigned_abs() <= MAX_START;
        }
        if made.value.size() + made.fails.size() > MAX_PARTS { Err(too_large()) } else { Ok(made) }
    }

    fn binary(&mut self, operator: Operator, left: Value, right: Value) -> Built<Value> {
        let mut fails = or(left.fails, right.fails);
        let left = left.value;
        let mut right = right.value;
        if operator == Operator::Divide {
            let is_zero = self.same(right.clone(), number(0));
            right = self.named("divisor", choose(is_zero.clone(), number(1), right))?;
            fails = or(fails, is_zero);
        }
        let mut value = match operator {
            Operator::Equal => return Ok(Value { value: self.same(left, right), fails }),
            Operator::Greater => less(right.clone(), left.clone()),
            Operator::GreaterOrEqual => at_most(right.clone(), left.clone()),
            _ => arithmetic(operator, left.clone(), right.clone()),
        };

        let is_increment = matches!(operator, Operator::Add | Operator::Subtract)
            && (self.is_at_most(&left, MAX_INCREMENT) || self.is_at_most(&right, MAX_INCREMENT));
        self.only_overflows_late &=
            operator.is_condition() || is_increment || self.is_at_most(&value, MAX_START);

        let structure = &self.definitions.structure;
        if operator.is_condition() || structure.estimate(&value).is_some() {
            return Ok(Value { value, fails });
        }

        if self.integers == Integers::Machine {
            let overflows = self.named("overflows", overflows(operator, &left, &right))?;
            value = self.named("value", choose(overflows.clone(), number(0), value))?;
            fails = or(fails, overflows);
        } else if !structure.is_unbounded() {
            // An overflow is a runtime error even if the value is unused, so the writers would detect it too late.
            return Err(Declined::unsupported("an expression may overflow 64-bit integers"));
        }
        Ok(Value { value, fails })
    }

    /// Whether the ranges of the variables limit `expression` to this magnitude.
    fn is_at_most(&self, expression: &Expression, magnitude: u64) -> bool {
        let Some(estimate) = self.definitions.structure.estimate(expression) else { return false };
        let (low, high) = estimate.value;
        low.unsigned_abs().max(high.unsigned_abs()) <= magnitude
    }
}

/// Returns the condition that an operation overflows 64 bits. Evaluating it from left to right does not overflow.
fn overflows(operator: Operator, left: &Expression, right: &Expression) -> Expression {
    use Operator::{Add, Divide, Multiply, Subtract};

    let is_positive = |value: &Expression| less(number(0), value.clone());
    let is_negative = |value: &Expression| less(value.clone(), number(0));
    let limit = |end, inverse, other: &Expression| Expression::binary(inverse, number(end), other.clone());
    let is_above = |limit| less(limit, left.clone());
    let is_below = |limit| less(left.clone(), limit);
    match operator {
        Add => any([
            all([is_positive(right), is_above(limit(i64::MAX, Subtract, right))]),
            all([is_negative(right), is_below(limit(i64::MIN, Subtract, right))]),
        ]),
        Subtract => any([
            all([is_negative(right), is_above(limit(i64::MAX, Add, right))]),
            all([is_positive(right), is_below(limit(i64::MIN, Add, right))]),
        ]),
        Multiply => any([
            all([is_positive(right), is_above(limit(i64::MAX, Divide, right))]),
            all([is_positive(right), is_below(limit(i64::MIN, Divide, right))]),
            all([is_negative(right), is_below(limit(i64::MAX, Divide, right))]),
            all([less(right.clone(), number(-1)), is_above(limit(i64::MIN, Divide, right))]),
        ]),
        Divide => all([equal(left.clone(), number(i64::MIN)), equal(right.clone(), number(-1))]),
        _ => unreachable!("R-CHECK has no other arithmetic"),
    }
}

fn negated(inner: Value) -> Value {
    Value { value: not(truth(inner.value)), fails: inner.fails }
}

/// Builds a short-circuit conjunction: the operands after a false operand cannot fail.
fn conjunction(parts: Vec<Value>) -> Value {
    let both = |left: Value, right: Value| {
        let holds = truth(left.value);
        Value {
            fails: or(left.fails, and(holds.clone(), right.fails)),
            value: and(holds, truth(right.value)),
        }
    };
    parts.into_iter().tree_reduce(both).unwrap_or(Value { value: TRUE, fails: FALSE })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exactly_the_operations_without_a_result_overflow() {
        let ends = [i64::MIN, i64::MIN / 2, i64::MIN / 3, -2, 0, 2, i64::MAX / 3, i64::MAX / 2, i64::MAX];
        let values =
            ends.iter().flat_map(|end| [end.saturating_sub(1), *end, end.saturating_add(1)]).collect_vec();
        let operators = [Operator::Add, Operator::Subtract, Operator::Multiply, Operator::Divide];
        for (operator, &left, &right) in itertools::iproduct!(operators, &values, &values) {
            let is_undefined =
                Expression::binary(operator, number(left), number(right)) == Expression::Nothing;
            let expected = number((is_undefined && right != 0).into());
            assert_eq!(
                overflows(operator, &number(left), &number(right)),
                expected,
                "{left} {operator:?} {right}"
            );
        }
    }
}
