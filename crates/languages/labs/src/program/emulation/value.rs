//! Symbolic evaluation of compiled code.
//!
//! The semantics mirrors `super::super::code`: the result is a number, undefined, a runtime error or an empty
//! choice. The case depends on the state, so each case is represented by a condition.

use paramcheck_program::expression::define::Definitions;
use paramcheck_program::expression::terms::{
    FALSE, TRUE, all, and, any, arithmetic, at_most, choose, equal, known, less, minus, not, number, or,
    plus, truth,
};
use paramcheck_program::expression::{Expression, Operator};

use super::cells::Cells;
use crate::program::Unsupported;
use crate::program::code::{Array, Choices, Code};
use crate::program::values::product;
use crate::program::word::{NO_CHOICE, fault, is_number};
use crate::syntax::ast::Operator as Sign;
use crate::syntax::number::Width;

/// The maximum number of values of one nondeterministic choice.
const MAX_CHOICE: u64 = 1 << 12;

/// A symbolic value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Value {
    /// The numeric value, which is meaningful only if the value is defined.
    pub(super) number: Expression,
    /// A lower bound of the number.
    pub(super) low: i64,
    /// An upper bound of the number.
    pub(super) high: i64,
    /// The condition that the value is not undefined. Meaningless if `fault` or `blocked` holds.
    pub(super) defined: Expression,
    /// The condition that evaluation causes a runtime error.
    pub(super) fault: Expression,
    /// The condition that a choice is empty. It excludes `fault`.
    pub(super) blocked: Expression,
}

impl Value {
    pub(super) fn of(value: Expression, low: i64, high: i64) -> Value {
        Value { number: value, low, high, defined: TRUE, fault: FALSE, blocked: FALSE }
    }

    pub(super) fn constant(value: i64) -> Value {
        Value::of(number(value), value, value)
    }

    pub(super) fn undefined() -> Value {
        Value { defined: FALSE, ..Value::constant(0) }
    }

    fn word(word: i64) -> Value {
        match word {
            _ if is_number(word) => Value::constant(word),
            _ if fault(word).is_some() => Value { fault: TRUE, ..Value::undefined() },
            NO_CHOICE => Value { blocked: TRUE, ..Value::undefined() },
            _ => Value::undefined(),
        }
    }

    fn condition(value: Expression) -> Value {
        Value::of(value, 0, 1)
    }

    /// The positions below `count` that this index may have, descending, each with the condition that it does.
    pub(super) fn positions(&self, count: usize) -> impl DoubleEndedIterator<Item = (usize, Value)> {
        let possible = (self.low.max(0)..=self.high.min(count as i64 - 1)).rev();
        possible.map(|at| (at as usize, Value::condition(equal(self.number.clone(), number(at)))))
    }

    /// Returns the condition that the value is a number.
    pub(super) fn is_number(&self) -> Expression {
        all([not(self.fault.clone()), not(self.blocked.clone()), self.defined.clone()])
    }

    /// Returns the condition that the value is a nonzero number.
    pub(super) fn is_true(&self) -> Expression {
        and(self.is_number(), self.truth())
    }

    /// Returns the condition that the value is nonzero, assuming that it is a number.
    fn truth(&self) -> Expression {
        if self.low > 0 || self.high < 0 { TRUE } else { truth(self.number.clone()) }
    }

    /// Returns 0 with the combined conditions of evaluating `self` and then `other`.
    fn both(&self, other: &Value) -> Value {
        let fault = or(self.fault.clone(), and(not(self.blocked.clone()), other.fault.clone()));
        let blocked = or(self.blocked.clone(), and(not(self.fault.clone()), other.blocked.clone()));
        Value {
            defined: and(self.defined.clone(), other.defined.clone()),
            fault,
            blocked,
            ..Value::constant(0)
        }
    }

    /// Adds a runtime error that occurs if the value is a number and `fault` holds.
    fn with_fault(mut self, fault: Expression) -> Value {
        let new_fault = and(self.is_number(), fault);
        self.blocked = and(self.blocked, not(new_fault.clone()));
        self.fault = or(self.fault, new_fault);
        self
    }
}

/// Evaluates code.
pub(super) struct Evaluator<'a> {
    /// The values of the cells.
    pub(super) cells: &'a Cells,
    /// The values of the locals.
    pub(super) locals: &'a [Value],
    /// The current choices. If `None`, the first value is always chosen.
    pub(super) choices: Option<&'a mut Choices>,
    /// The named subexpressions.
    pub(super) definitions: &'a mut Definitions,
    /// The integer width.
    pub(super) width: Width,
}

impl Evaluator<'_> {
    /// Evaluates `code`, and names large subexpressions.
    pub(super) fn value(&mut self, code: &Code) -> Result<Value, Unsupported> {
        let mut value = self.plain(code)?;
        value.number = self.definitions.shared(value.number)?;
        for condition in [&mut value.defined, &mut value.fault, &mut value.blocked] {
            *condition = self.definitions.shared(std::mem::replace(condition, FALSE))?;
        }
        Ok(value)
    }

    fn values<'c>(&mut self, codes: impl IntoIterator<Item = &'c Code>) -> Result<Vec<Value>, Unsupported> {
        codes.into_iter().map(|code| self.value(code)).collect()
    }

    fn plain(&mut self, code: &Code) -> Result<Value, Unsupported> {
        Ok(match code {
            Code::Word(word) => Value::word(*word),
            Code::Cell(cell) => self.cells.read(*cell),
            Code::Table(_, code) => self.plain(code)?,
            Code::Local(at) => self.locals.get(*at).cloned().unwrap_or_else(Value::undefined),
            Code::Foreign => return Err(Unsupported::Foreign),
            Code::Both(sign, operands) => {
                let left = self.value(&operands[0])?;
                let right = self.value(&operands[1])?;
                self.operate(*sign, &left, &right)
            }
            Code::And(operands) => {
                let left = self.value(&operands[0])?;
                let right = self.value(&operands[1])?;
                let is_number = left.is_number();
                let is_true = all([not(left.blocked.clone()), left.defined.clone(), left.truth()]);
                // If the left operand is false, a runtime error in the right operand is ignored.
                let defined = and(left.defined.clone(), or(right.fault.clone(), right.defined.clone()));
                let fault = or(left.fault.clone(), and(is_true, right.fault.clone()));
                let blocked = or(left.blocked.clone(), and(is_number, right.blocked.clone()));
                let number = and(left.truth(), right.truth());
                Value { defined, fault, blocked, ..Value::condition(number) }
            }
            Code::Or(_) | Code::Exists(_) => disjunction(&self.values(disjuncts(code))?),
            Code::Not(inner) => {
                let inner = self.value(inner)?;
                let number = not(inner.truth());
                Value { number, low: 0, high: 1, ..inner }
            }
            Code::Negative(inner) => {
                let inner = self.value(inner)?;
                let number = minus(FALSE, inner.number.clone());
                let low = -inner.high;
                let high = -inner.low;
                self.fit(Value { number, low, high, ..inner })
            }
            Code::Absolute(inner) => {
                let inner = self.value(inner)?;
                let number = absolute(inner.number.clone(), inner.low, inner.high);
                let low = inner.low.max(-inner.high).max(0);
                let high = inner.high.max(-inner.low);
                self.fit(Value { number, low, high, ..inner })
            }
            Code::Least(operands) | Code::Greatest(operands) => {
                let left = self.value(&operands[0])?;
                let right = self.value(&operands[1])?;
                let is_less = at_most(left.number.clone(), right.number.clone());
                let smaller = left.number.clone();
                let greater = right.number.clone();
                let (number, low, high) = if matches!(code, Code::Least(_)) {
                    (choose(is_less, smaller, greater), left.low.min(right.low), left.high.min(right.high))
                } else {
                    (choose(is_less, greater, smaller), left.low.max(right.low), left.high.max(right.high))
                };
                Value { number, low, high, ..left.both(&right) }
            }
            Code::If(parts) => {
                by_condition(&self.value(&parts[0])?, &self.value(&parts[1])?, &self.value(&parts[2])?)
            }
            Code::Forall(parts) => {
                let parts = self.values(parts)?;
                let number = all(parts.iter().map(Value::truth));
                Value { number, high: 1, ..in_order(&parts, |part| part.defined.clone()) }
            }
            Code::Count(parts) => {
                let parts = self.values(parts)?;
                let number = parts.iter().map(|part| choose(part.truth(), TRUE, FALSE)).fold(FALSE, plus);
                self.fit(Value { number, high: parts.len() as i64, ..in_order(&parts, |_| TRUE) })
            }
            Code::AnyOf(ends) => {
                let low = self.value(&ends[0])?;
                let high = self.value(&ends[1])?;
                self.any_of(&low, &high)?
            }
            Code::Element(array, indices) => self.element(array, indices)?,
            Code::Agent(inner, agents) => self.index(inner, *agents)?,
            Code::Of(owner, places, indices) => {
                let owner = self.index(owner, places.len())?;
                let mut cases = Vec::new();
                for (agent, is_selected) in owner.positions(places.len()) {
                    let element = places[agent].as_ref().map(|array| self.element(array, indices));
                    cases.push((is_selected, element.unwrap_or(Ok(Value::undefined()))?));
                }
                after(&owner, by_cases(cases))
            }
            Code::Picked { first, count, index } => {
                let index = self.index(index, *count)?;
                let mut sum = Value::undefined();
                for position in (0..*count).rev() {
                    let element = self.locals.get(first + position).cloned().unwrap_or_else(Value::undefined);
                    let is_selected = Value::condition(equal(index.number.clone(), number(position as i64)));
                    sum = by_condition(&is_selected, &element, &sum);
                }
                after(&index, sum)
            }
        })
    }

    /// Applies an operator to two evaluated operands.
    fn operate(&self, sign: Sign, left: &Value, right: &Value) -> Value {
        let a = || left.number.clone();
        let b = || right.number.clone();
        let both = left.both(right);
        let with = |number, low, high| Value { number, low, high, ..both.clone() };
        let compared = |number: Expression, is_always: bool, is_never: bool| match (is_always, is_never) {
            (true, _) => with(TRUE, 1, 1),
            (_, true) => with(FALSE, 0, 0),
            _ => with(number, 0, 1),
        };
        let is_apart = left.high < right.low || right.high < left.low;
        let is_same = left.low == left.high && right.low == right.high && left.low == right.low;
        let largest = left.low.saturating_abs().max(left.high.saturating_abs());
        match sign {
            Sign::Add => self.fit(with(plus(a(), b()), left.low + right.low, left.high + right.high)),
            Sign::Subtract => self.fit(with(minus(a(), b()), left.low - right.high, left.high - right.low)),
            Sign::Multiply => {
                let (low, high) = product((left.low, left.high), (right.low, right.high));
                self.fit(with(arithmetic(Operator::Multiply, a(), b()), low, high))
            }
            Sign::Equal => compared(equal(a(), b()), is_same, is_apart),
            Sign::NotEqual => compared(not(equal(a(), b())), is_apart, is_same),
            Sign::Less => compared(less(a(), b()), left.high < right.low, left.low >= right.high),
            Sign::AtMost => compared(at_most(a(), b()), left.high <= right.low, left.low > right.high),
            Sign::Greater => compared(less(b(), a()), left.low > right.high, left.high <= right.low),
            Sign::AtLeast => compared(at_most(b(), a()), left.low >= right.high, left.high < right.low),
            Sign::And => with(and(left.truth(), right.truth()), 0, 1),
            Sign::Or => with(or(left.truth(), right.truth()), 0, 1),
            Sign::Divide | Sign::RoundDivide | Sign::Modulo => {
                let is_zero = equal(b(), FALSE);
                let is_zero = if right.low > 0 || right.high < 0 { FALSE } else { is_zero };
                // Division by 0 is a runtime error, so the quotient is irrelevant in that case.
                let safe = |value| choose(is_zero.clone(), FALSE, value);
                let quotient = safe(arithmetic(Operator::Divide, a(), b()));
                let rest = safe(arithmetic(Operator::Remainder, a(), b()));
                let value = match sign {
                    Sign::Divide => with(quotient, -largest, largest),
                    Sign::Modulo => {
                        let divisor = absolute(b(), right.low, right.high);
                        let sum = plus(rest.clone(), divisor);
                        let number =
                            if left.low >= 0 { rest } else { choose(less(rest.clone(), FALSE), sum, rest) };
                        let most = right.low.saturating_abs().max(right.high.saturating_abs()) - 1;
                        with(known(number, 0, most.max(0)), 0, most.max(0))
                    }
                    _ => {
                        // Rounded to the nearest, halves away from zero.
                        let divisor = absolute(b(), right.low, right.high);
                        let rest = choose(less(rest.clone(), FALSE), minus(FALSE, rest.clone()), rest);
                        let is_up = at_most(minus(divisor, rest.clone()), rest);
                        let is_same_sign = equal(less(a(), FALSE), less(b(), FALSE));
                        let step = choose(is_same_sign, TRUE, number(-1));
                        let number = plus(quotient, choose(is_up, step, FALSE));
                        with(safe(number), -largest - 1, largest + 1)
                    }
                };
                self.fit(value.with_fault(is_zero))
            }
        }
    }

    /// Fits a value to the integer width, by wrapping around or by a runtime error.
    fn fit(&self, value: Value) -> Value {
        let (least, greatest) = self.width.bounds();
        if least <= value.low && value.high <= greatest {
            return value;
        }
        let unwrapped = value.number.clone();
        if self.width.wraps() {
            let span = greatest - least + 1;
            let rest = arithmetic(Operator::Remainder, minus(unwrapped, number(least)), number(span));
            let rest = choose(less(rest.clone(), FALSE), plus(rest.clone(), number(span)), rest);
            let number = known(plus(rest, number(least)), least, greatest);
            return Value { number, low: least, high: greatest, ..value };
        }
        let is_out = or(less(unwrapped.clone(), number(least)), less(number(greatest), unwrapped));
        let low = value.low.max(least);
        let high = value.high.min(greatest);
        let is_empty = low > high;
        let mut value = value.with_fault(is_out);
        let (low, high) = if is_empty { (least, greatest) } else { (low, high) };
        value.number = known(value.number, low, high);
        Value { low, high, ..value }
    }

    fn any_of(&mut self, low: &Value, high: &Value) -> Result<Value, Unsupported> {
        let Value { defined, fault, blocked, .. } = low.both(high);
        let most = high.high.saturating_sub(low.low).max(0).unsigned_abs();
        if most > MAX_CHOICE && self.choices.is_some() {
            return Err(Unsupported::Choices);
        }
        let chosen = match &mut self.choices {
            Some(choices) if most > 0 => choices.choose(most) as i64,
            _ => 0,
        };
        let value = plus(low.number.clone(), number(chosen));
        let is_some = match (low.high + chosen < high.low, low.low + chosen >= high.high) {
            (true, _) => TRUE,
            (_, true) => FALSE,
            _ => less(value.clone(), high.number.clone()),
        };
        let newly_blocked = all([not(fault.clone()), not(blocked.clone()), defined.clone(), not(is_some)]);
        let blocked = or(blocked, newly_blocked);
        let high = (low.high + chosen).min(high.high - 1).max(low.low + chosen);
        let low = low.low + chosen;
        Ok(Value { number: known(value, low, high), low, high, defined, fault, blocked })
    }

    /// The position in an array.
    pub(super) fn flat(&mut self, array: &Array, indices: &[Code]) -> Result<Value, Unsupported> {
        let mut flat = Value::constant(0);
        for (extent, index) in array.extents.iter().zip(indices) {
            let index = self.index(index, *extent)?;
            let extent = *extent as i64;
            let before = arithmetic(Operator::Multiply, flat.number.clone(), number(extent));
            let value = plus(before, index.number.clone());
            let low = flat.low * extent + index.low;
            let high = flat.high * extent + index.high;
            flat = Value { number: value, low, high, ..flat.both(&index) };
        }
        Ok(flat)
    }

    /// An element of an array.
    fn element(&mut self, array: &Array, indices: &[Code]) -> Result<Value, Unsupported> {
        let flat = self.flat(array, indices)?;
        Ok(after(&flat, self.cells.element(array, &flat)))
    }

    /// A number below `count`. Any other value is a runtime error.
    fn index(&mut self, code: &Code, count: usize) -> Result<Value, Unsupported> {
        let value = self.value(code)?;
        let last = count as i64 - 1;
        let below = if value.low < 0 { less(value.number.clone(), FALSE) } else { FALSE };
        let above = if value.high > last { less(number(last), value.number.clone()) } else { FALSE };
        let low = value.low.clamp(0, last.max(0));
        let high = value.high.clamp(0, last.max(0));
        let value = value.with_fault(or(below, above));
        Ok(Value { number: known(value.number, low, high), low, high, ..value })
    }
}

/// Returns the absolute value of a number between `low` and `high`.
fn absolute(value: Expression, low: i64, high: i64) -> Expression {
    match (low >= 0, high <= 0) {
        (true, _) => value,
        (_, true) => minus(FALSE, value),
        _ => choose(less(value.clone(), FALSE), minus(FALSE, value.clone()), value),
    }
}

/// Returns `second`, evaluated only if `first` is a number.
fn after(first: &Value, second: Value) -> Value {
    let is_number = first.is_number();
    Value {
        defined: and(first.defined.clone(), second.defined),
        fault: or(first.fault.clone(), and(is_number.clone(), second.fault)),
        blocked: or(first.blocked.clone(), and(is_number, second.blocked)),
        ..second
    }
}

/// The value of the last case whose condition holds, or else of the first. It is undefined without cases.
pub(super) fn by_cases(cases: impl IntoIterator<Item = (Value, Value)>) -> Value {
    let mut cases = cases.into_iter();
    let first = cases.next().map_or_else(Value::undefined, |(_, value)| value);
    cases.fold(first, |rest, (condition, value)| by_condition(&condition, &value, &rest))
}

/// Returns `then` or `otherwise`, depending on `condition`.
pub(super) fn by_condition(condition: &Value, then: &Value, otherwise: &Value) -> Value {
    let is_true = condition.truth();
    let by =
        |then: &Expression, otherwise: &Expression| choose(is_true.clone(), then.clone(), otherwise.clone());
    let inner = Value {
        number: by(&then.number, &otherwise.number),
        low: then.low.min(otherwise.low),
        high: then.high.max(otherwise.high),
        defined: by(&then.defined, &otherwise.defined),
        fault: by(&then.fault, &otherwise.fault),
        blocked: by(&then.blocked, &otherwise.blocked),
    };
    after(condition, inner)
}

/// Returns 0 with the conditions of evaluating `parts` in order, as long as each satisfies `continues`. It is defined if
/// all parts are.
///
/// The conditions nest to the right, so that each part occurs a fixed number of times.
fn in_order(parts: &[Value], continues: impl Fn(&Value) -> Expression) -> Value {
    let mut fault = FALSE;
    let mut blocked = FALSE;
    for part in parts.iter().rev() {
        fault = or(part.fault.clone(), all([not(part.blocked.clone()), continues(part), fault]));
        blocked = or(part.blocked.clone(), all([not(part.fault.clone()), continues(part), blocked]));
    }
    let defined = all(parts.iter().map(|part| part.defined.clone()));
    Value { defined, fault, blocked, ..Value::constant(0) }
}

/// Returns the operands of `exists`, or of a chain of `or`.
fn disjuncts(code: &Code) -> Vec<&Code> {
    match code {
        Code::Exists(parts) => parts.iter().collect(),
        Code::Or(operands) => {
            let mut all = disjuncts(&operands[0]);
            all.push(&operands[1]);
            all
        }
        _ => vec![code],
    }
}

/// Returns the disjunction of `parts`. It is true if one of them is, even if others are undefined.
fn disjunction(parts: &[Value]) -> Value {
    let is_true = |part: &Value| and(part.defined.clone(), part.truth());
    let number = any(parts.iter().map(is_true));
    let evaluated = in_order(parts, |part| not(is_true(part)));
    Value { defined: or(number.clone(), evaluated.defined), number, high: 1, ..evaluated }
}
