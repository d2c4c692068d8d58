//! Translates the fields of states to variables, and compiled code to expressions.
//!
//! A local with only one possible value becomes a constant, and equality with a value that a variable never
//! takes becomes false. This eliminates most pairs of a send and a receive.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_program::expression::terms::{
    FALSE, TRUE, and, arithmetic, at_most, choose, equal, less, not, number, or, truth, variable, within,
};
use paramcheck_program::expression::{Expression, Operator, Reference};
use paramcheck_rcheck_model::model::{Atom, InstanceId};
use paramcheck_rcheck_model::semantics::initial::{Quota, initial_values};

use super::{Builder, Built, Integers, NotProgrammed};
use crate::code::{Code, compile};
use crate::machine;
use crate::values::Values;

/// The maximum size of the expressions for one piece of code. They can blow up because divisors are
/// duplicated.
const MAX_PARTS: usize = 100_000;

/// Compiled code as a pair of total expressions.
pub(super) struct Value {
    /// The value, unless `fails` holds.
    pub(super) value: Expression,
    /// The condition that evaluation causes a runtime error.
    pub(super) fails: Expression,
}

/// Builds a disjunction of logarithmic depth, because the writers are recursive.
pub(super) fn any(parts: impl IntoIterator<Item = Expression>) -> Expression {
    parts.into_iter().tree_reduce(or).unwrap_or(FALSE)
}

/// Builds a conjunction of logarithmic depth.
pub(super) fn all(parts: impl IntoIterator<Item = Expression>) -> Expression {
    parts.into_iter().tree_reduce(and).unwrap_or(TRUE)
}

impl Builder<'_, '_> {
    /// Declares the location and the locals of each instance, with their initial values.
    pub(super) fn declare_fields(&mut self, integers: Integers) -> Built<()> {
        let system = self.engine.system;
        let values = Values::new(system);
        let assumptions: Vec<Expression> =
            system.instances.indices().map(|id| self.declare(id, &values, integers)).try_collect()?;
        self.definitions.structure.assumption =
            Some(all(assumptions)).filter(|assumption| !assumption.is_true());
        Ok(())
    }

    /// Declares the fields of an instance. Returns the joint constraint on its initial values.
    fn declare(&mut self, id: InstanceId, values: &Values, integers: Integers) -> Built<Expression> {
        let system = self.engine.system;
        let instance = &system.instances[id];
        let agent = system.agent_of(id);
        let initial = initial_values(system, id, Quota::ALL).map_err(|_| NotProgrammed::TooLarge)?;
        let layout = &self.engine.machine.layout;
        let unit = self.engine.machine.units[id];
        self.field(id, [&format!("{} at", instance.name), "(at)"], layout.bounds(unit.base), vec![0]);

        let mut combinations: usize = 1;
        for (local, variable) in agent.locals.enumerate() {
            let name = format!("{}.{}", instance.name, variable.name);
            let few: Option<Vec<i64>> = values.of(id, local).map(|few| few.iter().copied().collect());
            let ends = few.as_ref().and_then(|few| Some((*few.first()?, *few.last()?)));
            let bounds = ends.unwrap_or(layout.bounds(unit.local(local)));
            if bounds == crate::code::ANY && integers == Integers::Bounded {
                return Err(NotProgrammed::Unbounded(name));
            }
            let own: Vec<i64> = initial.iter().map(|values| values[local.index()]).sorted().dedup().collect();
            combinations = combinations.saturating_mul(own.len());
            self.field(id, [&name, &variable.name], bounds, own);
            if let (Some(Expression::Atom(Reference::Variable(variable))), Some(few)) =
                (self.fields.get(unit.local(local)), few)
            {
                self.values.insert(*variable, few);
            }
        }
        if combinations == initial.len() {
            return Ok(TRUE);
        }
        let place = |atom: &Atom| match atom {
            Atom::Local(local) => Code::Atom(unit.local(*local)),
            Atom::Myself => Code::Constant(machine::number(id.index())),
            Atom::Message(_) | Atom::Property(_) | Atom::Channel => Code::Nothing,
        };
        let code = Code::all([&agent.init, &instance.init].into_iter().map(|term| compile(term, &place)));
        Ok(truth(self.value(&code, &|field| Ok(self.fields[field].clone()))?.value))
    }

    /// Declares a field of an instance, given its name with and without the instance.
    fn field(&mut self, id: InstanceId, [name, field]: [&str; 2], bounds: (i64, i64), initial: Vec<i64>) {
        let first = self.definitions.structure.variables.len();
        let value = match bounds.0 == bounds.1 {
            true => number(bounds.0),
            false => variable(self.state_variable(name, bounds, initial)),
        };
        self.fields.push(value);
        for variable in self.definitions.structure.variables.iter_mut().skip(first) {
            (variable.agent, variable.field) = (Some(id.index() as u32), field.to_owned());
        }
    }

    /// Returns the condition that two values are equal.
    pub(super) fn same(&self, left: Expression, right: Expression) -> Expression {
        let few = |expression: &Expression| match expression {
            Expression::Constant(value) => Some(vec![*value]),
            Expression::Atom(Reference::Variable(id)) => self.values.get(id).cloned(),
            _ => None,
        };
        match (few(&left), few(&right)) {
            (Some(left), Some(right)) if !left.iter().any(|element| right.contains(element)) => FALSE,
            _ => equal(left, right),
        }
    }

    /// Translates `code`, with `place` for its atoms. The recursion is bounded by the height of terms.
    pub(super) fn value<A: Copy>(
        &self,
        code: &Code<A>,
        place: &dyn Fn(A) -> Built<Expression>,
    ) -> Built<Value> {
        let of = |code: &Code<A>| self.value(code, place);
        let sure = |value| Value { value, fails: FALSE };
        let made = match code {
            Code::Constant(value) => sure(number(*value)),
            Code::Atom(one) => sure(place(*one)?),
            Code::Nothing => Value { value: FALSE, fails: TRUE },
            Code::Not(inner) => negated(of(inner)?),
            Code::All(parts) => conjunction(parts.iter().map(of).try_collect()?),
            Code::Any(parts) => {
                let parts: Vec<Value> = parts.iter().map(of).try_collect()?;
                let value = any(parts.iter().map(|part| truth(part.value.clone())));
                Value { value, fails: conjunction(parts.into_iter().map(negated).collect()).fails }
            }
            Code::Negate(inner) => self.binary(Operator::Subtract, sure(number(0)), of(inner)?)?,
            Code::Binary(operator, both) => self.binary(*operator, of(&both[0])?, of(&both[1])?)?,
            Code::If(_) | Code::Known(..) => unreachable!("terms of R-CHECK do not compile to these"),
            Code::Within(low, high, inner) => {
                let Value { value, fails } = of(inner)?;
                Value { fails: or(fails, not(within(&value, (*low, *high)))), value }
            }
        };
        if made.value.size() + made.fails.size() > MAX_PARTS {
            Err(NotProgrammed::TooLarge)
        } else {
            Ok(made)
        }
    }

    fn binary(&self, operator: Operator, left: Value, right: Value) -> Built<Value> {
        let mut fails = or(left.fails, right.fails);
        let left = left.value;
        let mut right = right.value;
        if operator == Operator::Divide {
            let is_zero = self.same(right.clone(), number(0));
            right = choose(is_zero.clone(), number(1), right);
            fails = or(fails, is_zero);
        }
        let value = match operator {
            Operator::Equal => self.same(left, right),
            Operator::Greater => less(right, left),
            Operator::GreaterOrEqual => at_most(right, left),
            _ => arithmetic(operator, left, right),
        };
        // An overflow is a runtime error even if the value is unused, so the writers would detect it too
        // late.
        let structure = &self.definitions.structure;
        if structure.estimate(&value).is_none() && !structure.is_unbounded() {
            return Err(NotProgrammed::Overflow);
        }
        Ok(Value { value, fails })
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
