//! Translates terms. This follows `semantics::evaluate`, and declines every term that could have a runtime
//! error.

use std::cell::{Cell, RefCell};

use itertools::Itertools;
use paramcheck_base::index::Idx;

use crate::replication::Problem;
use crate::replication::expression::{Expr, Operation, all, any, compare, compute, equal, iff, not};
use crate::replication::layout::{Layout, Party};
use crate::replication::names::Names;
use crate::syntax::model::{Arithmetic, Comparison, InstanceId, Term, Type};

/// The largest magnitude of a number.
const MAX_NUMBER: i64 = 1 << 60;

/// The maximum number of expression nodes that one translation creates.
const MAX_WORK: usize = 2_000_000;

/// The translation of a term.
#[derive(Clone, Debug)]
pub(crate) enum Value {
    /// Any value but a location. The type of a number is a range that contains all its possible values.
    Scalar(Type, Expr),
    /// A location that is known by name.
    Agent(Party),
    /// The parts of a location in a variable.
    Stored(Vec<Expr>),
}

/// The bounds of a number, far from an overflow.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Interval {
    pub(crate) low: i64,
    pub(crate) high: i64,
}

impl Interval {
    pub(crate) fn new(low: i64, high: i64) -> Result<Self, Problem> {
        if -MAX_NUMBER <= low && high <= MAX_NUMBER {
            Ok(Interval { low, high })
        } else {
            Err(Problem::LargeNumber)
        }
    }
}

impl Value {
    pub(crate) fn truth(condition: Expr) -> Value {
        Value::Scalar(Type::Bool, condition)
    }

    fn ty(&self) -> Type {
        if let Value::Scalar(ty, _) = self { *ty } else { Type::Location }
    }

    pub(crate) fn scalar(self) -> Expr {
        let Value::Scalar(_, expr) = self else { unreachable!("the term is well-typed") };
        expr
    }

    fn interval(&self) -> Interval {
        let Type::Range(low, high) = self.ty() else { unreachable!("the term is well-typed") };
        Interval { low, high }
    }

    /// Returns the condition that the value is outside `ty`.
    pub(crate) fn exceeds(&self, ty: Type) -> Expr {
        let Type::Range(low, high) = ty else { return Expr::Truth(false) };
        any([
            self.clone().compare_with(Comparison::Less, low),
            self.clone().compare_with(Comparison::Greater, high),
        ])
    }

    /// Compares a number with a constant.
    pub(crate) fn compare_with(self, comparison: Comparison, number: i64) -> Expr {
        compare_numbers(comparison, self, Value::Scalar(Type::Range(number, number), Expr::Number(number)))
    }
}

/// Compares two numbers, unless their bounds determine the result.
fn compare_numbers(comparison: Comparison, left: Value, right: Value) -> Expr {
    let least = left.interval().low.cmp(&right.interval().high) as i64;
    let greatest = left.interval().high.cmp(&right.interval().low) as i64;
    let mut results = (least..=greatest).map(|sign| compare(comparison, Expr::Number(sign), Expr::Number(0)));
    results.all_equal_value().unwrap_or_else(|_| compare(comparison, left.scalar(), right.scalar()))
}

/// The meaning of the names in a term.
pub(crate) trait Scope {
    /// The atoms of the terms.
    type Atom: Copy;

    /// Returns the value of an atom.
    fn atom(&self, atom: Self::Atom) -> Result<Value, Problem>;

    /// Returns the agent that a constant of type `location` denotes.
    fn instance(&self, id: InstanceId) -> Party;

    /// Returns the condition that two names denote the same agent.
    fn is_same(&self, left: &Party, right: &Party) -> Expr {
        left.is(right)
    }
}

/// The state of one translation.
pub(crate) struct Translator<'a> {
    pub(crate) layout: &'a Layout,
    names: RefCell<Names>,
    work: Cell<usize>,
}

impl<'a> Translator<'a> {
    pub(crate) fn new(layout: &'a Layout) -> Self {
        Translator { layout, names: RefCell::new(layout.names.clone()), work: Cell::new(0) }
    }

    /// Returns a new identifier that resembles `wanted`.
    pub(crate) fn fresh(&self, wanted: &str) -> String {
        self.names.borrow_mut().take(wanted)
    }

    /// Returns the identifiers in use.
    pub(crate) fn into_names(self) -> Names {
        self.names.into_inner()
    }

    /// Counts created nodes against [`MAX_WORK`].
    pub(crate) fn spend(&self, nodes: usize) -> Result<(), Problem> {
        self.work.set(self.work.get().saturating_add(nodes));
        if self.work.get() > MAX_WORK { Err(Problem::TooLarge) } else { Ok(()) }
    }

    pub(crate) fn condition<S: Scope>(&self, scope: &S, term: &Term<S::Atom>) -> Result<Expr, Problem> {
        Ok(self.value(scope, term, Type::Bool)?.scalar())
    }

    fn conditions<S: Scope>(&self, scope: &S, terms: &[Term<S::Atom>]) -> Result<Vec<Expr>, Problem> {
        terms.iter().map(|term| self.condition(scope, term)).collect()
    }

    /// Translates a term. `ty` is needed only if the term is a constant, since those do not record their
    /// types.
    pub(crate) fn value<S: Scope>(
        &self,
        scope: &S,
        term: &Term<S::Atom>,
        ty: Type,
    ) -> Result<Value, Problem> {
        self.spend(1)?;

        Ok(match term {
            Term::Constant(id) if ty == Type::Location => {
                Value::Agent(scope.instance(InstanceId::new(*id as usize)))
            }
            Term::Constant(value) => {
                Interval::new(*value, *value).map(|_| self.layout.constant(ty, *value))?
            }
            Term::Atom(atom) => {
                let value = scope.atom(*atom)?;
                if let Value::Scalar(_, expr) = &value {
                    self.spend(expr.size())?;
                }
                value
            }

            Term::Not(inner) => Value::truth(not(self.condition(scope, inner)?)),
            Term::All(operands) => Value::truth(all(self.conditions(scope, operands)?)),
            Term::Any(operands) => Value::truth(any(self.conditions(scope, operands)?)),
            Term::Implies(left, right) => {
                Value::truth(any([not(self.condition(scope, left)?), self.condition(scope, right)?]))
            }
            Term::Iff(left, right) => {
                Value::truth(iff(self.condition(scope, left)?, self.condition(scope, right)?))
            }
            Term::Compare(comparison, left, right) => {
                Value::truth(self.comparison(scope, *comparison, left, right)?)
            }

            Term::Negative(inner) => arithmetic(
                Arithmetic::Subtract,
                self.layout.constant(Type::Int, 0),
                self.value(scope, inner, Type::Int)?,
            )?,
            Term::Compute(operator, left, right) => arithmetic(
                *operator,
                self.value(scope, left, Type::Int)?,
                self.value(scope, right, Type::Int)?,
            )?,
        })
    }

    /// Translates a comparison. A constant gets the type of the other side. Two constants are compared as
    /// numbers, which is right for locations too, because the instances in one scope are distinct agents.
    fn comparison<S: Scope>(
        &self,
        scope: &S,
        comparison: Comparison,
        left: &Term<S::Atom>,
        right: &Term<S::Atom>,
    ) -> Result<Expr, Problem> {
        let mut first = self.value(scope, left, Type::Int)?;
        let second = self.value(scope, right, first.ty())?;
        if let Term::Constant(_) = left {
            first = self.value(scope, left, second.ty())?;
        }
        Ok(match comparison {
            Comparison::Equal => self.equality(scope, first, second),
            Comparison::NotEqual => not(self.equality(scope, first, second)),
            _ => compare_numbers(comparison, first, second),
        })
    }

    /// Returns the condition that two values of one type are equal.
    pub(crate) fn equality(&self, scope: &impl Scope, left: Value, right: Value) -> Expr {
        match (left, right) {
            (Value::Agent(left), Value::Agent(right)) => scope.is_same(&left, &right),
            (Value::Agent(party), Value::Stored(parts)) | (Value::Stored(parts), Value::Agent(party)) => {
                self.layout.denotes(&parts, &party)
            }
            (Value::Stored(left), Value::Stored(right)) => {
                all(left.into_iter().zip_eq(right).map(|(left, right)| equal(left, right)))
            }
            (left, right) if left.ty().is_number() => compare_numbers(Comparison::Equal, left, right),
            (left, right) if left.ty() == Type::Bool => iff(left.scalar(), right.scalar()),
            (left, right) => equal(left.scalar(), right.scalar()),
        }
    }
}

fn arithmetic(operator: Arithmetic, left: Value, right: Value) -> Result<Value, Problem> {
    let operation = match operator {
        Arithmetic::Add => Operation::Add,
        Arithmetic::Subtract => Operation::Subtract,
        Arithmetic::Multiply => Operation::Multiply,
        Arithmetic::Divide => return Err(Problem::Division),
    };
    // Each operation is monotone in one operand if the other is fixed, so its extremes are at the corners.
    let mut range = Interval { low: i64::MAX, high: i64::MIN };
    for first in [left.interval().low, left.interval().high] {
        for second in [right.interval().low, right.interval().high] {
            let corner = operation.apply(first, second).ok_or(Problem::LargeNumber)?;
            range = Interval::new(range.low.min(corner), range.high.max(corner))?;
        }
    }
    Ok(Value::Scalar(Type::Range(range.low, range.high), compute(operation, left.scalar(), right.scalar())))
}
