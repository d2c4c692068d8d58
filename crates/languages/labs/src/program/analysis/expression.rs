//! Abstract evaluation of expressions on sets of values.
//!
//! The result contains every value that the expression can take, including undefined. A runtime error ends
//! the run and contributes no value.

use paramcheck_base::index::Idx;
use rustc_hash::FxHashMap;

use super::variables::{Var, Variables};
use crate::program::values::{Values, product};
use crate::syntax::ast::Operator;
use crate::syntax::model::{AgentId, AgentRef, Expr, KindId, NameId, Target};

/// The values of the variables during one step of an agent of a given kind.
pub(super) struct View<'a> {
    pub(super) variables: &'a Variables<'a>,
    /// The kind of the agent that acts.
    pub(super) own: Option<KindId>,
    values: &'a [Values],
    /// Refined values of the agent's own variables and of the environment.
    known: FxHashMap<Var, Values>,
    /// The values that this step has assigned so far.
    added: FxHashMap<Var, Values>,
    pub(super) locals: Vec<Values>,
    /// The kinds of agents bound by quantifiers.
    bound: Vec<KindId>,
}

impl<'a> View<'a> {
    pub(super) fn new(variables: &'a Variables<'a>, own: Option<KindId>, values: &'a [Values]) -> Self {
        let (known, added, locals, bound) = Default::default();
        View { variables, own, values, known, added, locals, bound }
    }

    /// Returns the values of `var` in any agent, including those assigned in this step.
    fn any(&self, var: Var) -> Values {
        let mut values = self.values[var].clone();
        if let Some(added) = self.added.get(&var) {
            values.join(added);
        }
        values
    }

    /// The values of the agent's own cell.
    pub(super) fn own_value(&self, var: Var) -> Values {
        self.known.get(&var).cloned().unwrap_or_else(|| self.any(var))
    }

    /// Refines the values of the agent's own cell.
    pub(super) fn know(&mut self, var: Var, values: Values) {
        self.known.insert(var, values);
    }

    /// Records an assignment to a cell of the agent.
    pub(super) fn assign(&mut self, var: Var, target: &Target, values: Values) {
        self.added.entry(var).or_default().join(&values);
        if target.indices().is_empty() {
            self.known.insert(var, values);
        } else {
            self.known.remove(&var);
        }
    }

    /// Returns the variable if `expr` is a single cell of the environment or of the acting agent.
    pub(super) fn cell(&self, expr: &Expr) -> Option<Var> {
        match expr {
            Expr::Environment(at, indices) if indices.is_empty() => Some(*at),
            Expr::Of(AgentRef::First, name, indices) if indices.is_empty() => {
                self.variables.of(self.own?, *name)
            }
            _ => None,
        }
    }

    /// The values of an expression.
    pub(super) fn value(&mut self, expr: &Expr) -> Values {
        let (low, high) = self.variables.width.bounds();
        match expr {
            Expr::Number(number) => self.fitted(Values::one(*number)),
            Expr::Id(agent_ref) => self.ids_of(agent_ref),
            Expr::Environment(at, indices) if indices.is_empty() => self.own_value(*at),
            Expr::Environment(at, indices) => {
                let values = self.any(*at);
                self.indexed(values, indices)
            }
            Expr::Of(agent_ref, name, indices) => {
                let values = self.variable(agent_ref, *name, indices.is_empty());
                self.indexed(values, indices)
            }
            Expr::Local(at) => self.locals.get(*at).cloned().unwrap_or_else(Values::undefined),
            Expr::Picked(first, count, index) => {
                let is_undefined = self.value(index).is_undefined;
                Values::union(self.locals.iter().skip(*first).take(*count)).or_undefined(is_undefined)
            }

            Expr::Negative(inner) => {
                let inner = self.value(inner);
                self.fitted(Values::one(0).combine(&inner, |_, (low, high)| (-high, -low)))
            }
            Expr::Absolute(inner) => {
                let inner = self.value(inner);
                let absolute = |(low, high): (i64, i64)| match low >= 0 {
                    true => (low, high),
                    false if high <= 0 => (-high, -low),
                    false => (0, high.max(-low)),
                };
                self.fitted(Values::one(0).combine(&inner, |_, one| absolute(one)))
            }
            Expr::Not(inner) => Values::between(0, 1).or_undefined(self.value(inner).is_undefined),

            Expr::Binary(operator, operands) => {
                let left = self.value(&operands[0]);
                let right = self.value(&operands[1]);
                self.binary(*operator, &left, &right)
            }

            Expr::AnyOf(ends) => {
                let from = self.value(&ends[0]);
                let to = self.value(&ends[1]);
                let is_undefined = from.is_undefined || to.is_undefined;
                match (from.bounds(), to.bounds()) {
                    (Some((low, _)), Some((_, high))) => {
                        Values::between(low, high.saturating_sub(1)).or_undefined(is_undefined)
                    }
                    _ => Values::none().or_undefined(is_undefined),
                }
            }

            Expr::Least(operands) => {
                let left = self.value(&operands[0]);
                let right = self.value(&operands[1]);
                left.combine(&right, |left, right| (left.0.min(right.0), left.1.min(right.1)))
            }
            Expr::Greatest(operands) => {
                let left = self.value(&operands[0]);
                let right = self.value(&operands[1]);
                left.combine(&right, |left, right| (left.0.max(right.0), left.1.max(right.1)))
            }

            Expr::If(parts) => {
                let condition = self.value(&parts[0]);
                let mut values = self.value(&parts[1]);
                values.join(&self.value(&parts[2]));
                values.is_undefined |= condition.is_undefined;
                values
            }

            Expr::Foreign(..) => Values::between(low, high).or_undefined(true),
            Expr::Quantified { kind, body, .. } => self.within_quantifier(*kind, body, 1),
            Expr::Count { kind, body, .. } => {
                let agents = self.variables.system.kinds[*kind].agents.len();
                self.within_quantifier(*kind, body, crate::program::word::number(agents))
            }
        }
    }

    fn within_quantifier(&mut self, kind: KindId, body: &Expr, most: i64) -> Values {
        self.bound.push(kind);
        let is_undefined = self.value(body).is_undefined;
        self.bound.pop();
        Values::between(0, most).or_undefined(is_undefined)
    }

    /// Adds undefined to `values` if an index may be undefined.
    fn indexed(&mut self, mut values: Values, indices: &[Expr]) -> Values {
        for index in indices {
            values.is_undefined |= self.value(index).is_undefined;
        }
        values
    }

    fn ids_of(&mut self, agent_ref: &AgentRef) -> Values {
        let system = self.variables.system;
        match agent_ref {
            AgentRef::First => self.own.map_or_else(Values::none, |kind| ids(system.agents_of(kind))),
            AgentRef::Second => ids(system.agents.indices()),
            AgentRef::Bound(at) => {
                self.bound.get(*at).map_or_else(Values::none, |kind| ids(system.agents_of(*kind)))
            }
            AgentRef::Agent(number) => {
                let agents = ids(system.agents.indices());
                let number = self.value(number);
                number.meet(&agents).or_undefined(number.is_undefined)
            }
        }
    }

    fn variable(&mut self, agent_ref: &AgentRef, name: NameId, is_single: bool) -> Values {
        let kinds: Vec<KindId> = match agent_ref {
            AgentRef::First if is_single => {
                let var = self.own.and_then(|kind| self.variables.of(kind, name));
                return var.map_or_else(Values::undefined, |var| self.own_value(var));
            }
            AgentRef::First => self.own.into_iter().collect(),
            AgentRef::Bound(at) => self.bound.get(*at).copied().into_iter().collect(),
            AgentRef::Second | AgentRef::Agent(_) => self.variables.system.kinds.indices().collect(),
        };
        let mut values = Values::none();
        for kind in kinds {
            values.join(&self.variables.of(kind, name).map_or_else(Values::undefined, |var| self.any(var)));
        }
        if let AgentRef::Agent(number) = agent_ref {
            values.is_undefined |= self.value(number).is_undefined;
        }
        values
    }

    /// Restricts `values` to the integer width. Other values wrap around or cause a runtime error.
    fn fitted(&self, values: Values) -> Values {
        let (low, high) = self.variables.width.bounds();
        let fitted = values.within(low, high);
        if fitted != values && self.variables.width.fit(high.saturating_add(1)).is_ok() {
            return Values::between(low, high).or_undefined(values.is_undefined);
        }
        fitted
    }

    fn binary(&self, operator: Operator, left: &Values, right: &Values) -> Values {
        let is_undefined = left.is_undefined || right.is_undefined;
        match operator {
            Operator::Add => self.fitted(left.combine(right, |left, right| {
                (left.0.saturating_add(right.0), left.1.saturating_add(right.1))
            })),
            Operator::Subtract => self.fitted(left.combine(right, |left, right| {
                (left.0.saturating_sub(right.1), left.1.saturating_sub(right.0))
            })),
            Operator::Multiply => self.fitted(left.combine(right, product)),
            Operator::Modulo => left.combine(right, |left, right| {
                let divisor = right.0.saturating_abs().max(right.1.saturating_abs());
                // Within one period of the divisor, the remainder is monotonic.
                let is_within = right.0 == right.1
                    && divisor > 0
                    && left.0.div_euclid(divisor) == left.1.div_euclid(divisor);
                match is_within {
                    true => (left.0.rem_euclid(divisor), left.1.rem_euclid(divisor)),
                    false => (0, (divisor - 1).max(0)),
                }
            }),
            Operator::Divide | Operator::RoundDivide => self.fitted(left.combine(right, |left, _| {
                // The quotient is no further from 0 than the dividend.
                let most = left.0.saturating_abs().max(left.1.saturating_abs());
                (-most, most)
            })),
            _ => Values::between(0, 1).or_undefined(is_undefined),
        }
    }
}

/// Returns the set of the ids of `agents`.
pub(super) fn ids(agents: impl Iterator<Item = AgentId>) -> Values {
    Values::of(agents.map(|agent| crate::program::word::number(agent.index())))
}
