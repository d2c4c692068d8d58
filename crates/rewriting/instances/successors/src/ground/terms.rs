//! Grounds expressions. A quantifier becomes a conjunction or a disjunction, and an access through a reference or
//! an index becomes a balanced decision tree over its values.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_program::command::Choice;
use paramcheck_program::expression::logic::{all, any, branch, not};
use paramcheck_program::expression::terms::{FALSE, TRUE, is, minus, number, plus, variable};
use paramcheck_program::expression::{Definition, DefinitionId, Expression, Operator};
use paramcheck_program::query::{Condition, Demand};
use paramcheck_program::triple::{CounterId, LocationId};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, SlotId, component};
use paramcheck_rewriting_protocol::model::{
    Domain, Expr, ExprKind, Local, LocalId, NONE, Place, Quantifier, Type,
};
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_unfolding::net::ComponentId;

use super::numbers::is_ruled_out;
use super::slot_variable;
use crate::export::query::query_of_error;

/// The number of cases between two checks of the budget. They take as long as the work of a search between two checks.
const CASES_PER_CHECK: usize = 350;

/// A ground expression, and the condition under which its evaluation has a fault. If it has, the value is arbitrary
/// within the expression's type.
pub(super) struct Term {
    pub(super) value: Expression,
    pub(super) fault: Expression,
}

impl Term {
    pub(super) fn total(value: Expression) -> Term {
        Term { value, fault: FALSE }
    }
}

/// An expression that selects one of several values.
pub(super) struct Selector {
    value: Expression,
    /// The valid values in ascending order; only the value itself if it is constant.
    cases: Vec<i64>,
}

/// The state of grounding.
pub(super) struct Grounder<'a> {
    pub(super) instance: &'a Instance<'a>,
    /// The value that reading each slot gives.
    pub(super) slots: IndexVec<SlotId, Expression>,
    pub(super) locals: Vec<Expression>,
    /// A bound on the magnitude of each name that the current command has bound by `let`.
    pub(super) magnitudes: BTreeMap<LocalId, i64>,
    /// The values of `let` that the commands so far share.
    pub(super) definitions: IndexVec<DefinitionId, Definition>,
    /// The choices of the current command.
    pub(super) choices: Vec<Choice>,
    /// The value of `deadlock`.
    pub(super) deadlock: Expression,
    budget: &'a Budget,
    size: usize,
    /// The part of the model that is being grounded, and the largest of the earlier ones.
    part: Part,
    largest: Part,
}

/// A part of the model, for the message about an instance that is too large.
#[derive(Default)]
struct Part {
    name: String,
    /// The number of subexpressions that were built for it.
    size: usize,
}

impl<'a> Grounder<'a> {
    /// Begins with the `part` of the model that has this name in messages.
    pub(super) fn new(instance: &'a Instance<'a>, part: &str, budget: &'a Budget) -> Self {
        let slots = instance.slots.indices().map(|slot| variable(slot_variable(slot))).collect();
        Grounder {
            instance,
            slots,
            locals: Vec::new(),
            magnitudes: BTreeMap::new(),
            definitions: IndexVec::new(),
            choices: Vec::new(),
            deadlock: FALSE,
            budget,
            size: 0,
            part: Part { name: part.to_owned(), size: 0 },
            largest: Part::default(),
        }
    }

    /// Goes on to another part of the model.
    pub(super) fn enter(&mut self, name: String) {
        let finished = std::mem::replace(&mut self.part, Part { name, size: 0 });
        if finished.size > self.largest.size {
            self.largest = finished;
        }
    }

    /// Starts a command that has this number of arguments.
    pub(super) fn start(&mut self, arguments: usize) -> Result<(), NotBuilt> {
        self.choices.clear();
        self.magnitudes.clear();
        self.charge(4 + arguments)
    }

    /// Accounts for `size` new subexpressions.
    pub(super) fn charge(&mut self, size: usize) -> Result<(), NotBuilt> {
        let before = self.size;
        self.size += size;
        self.part.size += size;
        if self.size > self.instance.max_cases {
            let largest = std::cmp::max_by_key(&self.largest, &self.part, |part| part.size);
            return Err(NotBuilt::TooManyCases(largest.name.clone()));
        }
        if before / CASES_PER_CHECK != self.size / CASES_PER_CHECK {
            self.budget.check()?;
        }
        Ok(())
    }

    pub(super) fn copy(&mut self, expression: &Expression) -> Result<Expression, NotBuilt> {
        self.charge(expression.size())?;
        Ok(expression.clone())
    }

    pub(super) fn bind(&mut self, local: LocalId, value: Expression) {
        self.locals.resize(self.locals.len().max(local.index() + 1), FALSE);
        self.locals[local.index()] = value;
    }

    pub(super) fn term(&mut self, expression: &Expr) -> Result<Term, NotBuilt> {
        self.charge(1)?;
        if let Some(term) = self.on_numbers(expression)? {
            return Ok(term);
        }

        let instance = self.instance;
        Ok(match &expression.kind {
            ExprKind::Constant(value) => Term::total(number(*value)),
            ExprKind::Local(local) => {
                self.charge(self.locals[local.index()].size())?;
                Term::total(self.locals[local.index()].clone())
            }
            ExprKind::Read(place) => {
                let (address, fault) = self.address(place)?;
                let value = self.select(
                    place,
                    &address,
                    &mut |grounder, slot| Ok(grounder.slots[slot].clone()),
                    branch,
                )?;
                // Without any valid case, the read always has a fault.
                Term {
                    value: value
                        .unwrap_or_else(|| number(instance.values(&expression.ty).next().unwrap_or(NONE))),
                    fault,
                }
            }
            ExprKind::Not(inner) => {
                let Term { value, fault } = self.term(inner)?;
                Term { value: not(value), fault }
            }
            ExprKind::Present(flag) => {
                let Term { value, fault } = self.term(flag)?;
                Term { value: number(1), fault: any([fault, not(value)]) }
            }
            ExprKind::And(operands) => self.junction(operands, false)?,
            ExprKind::Or(operands) => self.junction(operands, true)?,
            ExprKind::Arithmetic(operator, both) => self.arithmetic(expression, *operator, both)?,
            ExprKind::Value(reference) => {
                let Term { value, fault } = self.term(reference)?;
                Term { value: minus(value, number(instance.zero(&reference.ty))), fault }
            }
            ExprKind::Numbered(integer) => {
                let Term { value, fault } = self.term(integer)?;
                Term { value: plus(value, number(instance.zero(&expression.ty))), fault }
            }
            ExprKind::Compare(comparison, both) => {
                let left = self.term(&both[0])?;
                let right = self.term(&both[1])?;
                Term {
                    value: compare(*comparison, left.value, right.value),
                    fault: any([left.fault, right.fault]),
                }
            }
            ExprKind::If(parts) => {
                let condition = self.term(&parts[0])?;
                let then = self.term(&parts[1])?;
                let otherwise = self.term(&parts[2])?;
                let fault =
                    any([condition.fault, branch(self.copy(&condition.value)?, then.fault, otherwise.fault)]);
                Term { value: branch(condition.value, then.value, otherwise.value), fault }
            }
            ExprKind::Quantified(Quantifier::Forall, local, body) => self.unrolled(local, body, all)?,
            ExprKind::Quantified(Quantifier::Exists, local, body) => self.unrolled(local, body, any)?,
            ExprKind::Sum(local, body) => {
                self.check_magnitude(expression)?;
                let summand =
                    |value| if body.ty == Type::BOOL { branch(value, number(1), number(0)) } else { value };
                self.unrolled(local, body, |values| sum(values.into_iter().map(summand)))?
            }
            ExprKind::Member(both) => self.member(both)?,
            ExprKind::Size(ty) => Term::total(number(instance.size(*ty))),
            ExprKind::Related(relation, arguments) => {
                let mut selectors = Vec::new();
                let mut faults = Vec::new();
                for argument in arguments {
                    let Term { value, fault } = self.term(argument)?;
                    selectors.push(self.selector(value, &argument.ty)?);
                    faults.push(fault);
                }
                let holds = &mut |_: &mut Self, references: &[i64]| {
                    let components: Option<Vec<_>> = references.iter().copied().map(component).collect();
                    Ok(Some(number(
                        components.is_some_and(|components| instance.holds(*relation, &components)).into(),
                    )))
                };
                Term {
                    value: self.decide(&selectors, &mut Vec::new(), holds, branch)?.unwrap_or(FALSE),
                    fault: any(faults),
                }
            }
            ExprKind::Count(places) => {
                self.charge(instance.net.components().len())?;
                let is_counted = |component| {
                    self.is_in(component, |state| places.contains(&(instance.type_of(component), state)))
                };
                Term::total(sum(instance
                    .net
                    .components()
                    .indices()
                    .map(|component| branch(is_counted(component), number(1), number(0)))))
            }
            ExprKind::Formula(formula) => Term::total(self.formula(formula)?),
            ExprKind::Deadlock => {
                self.charge(self.deadlock.size())?;
                Term::total(self.deadlock.clone())
            }
        })
    }

    /// Tests the bit of a value in the mask of a subset.
    fn member(&mut self, [set, subject]: &[Expr; 2]) -> Result<Term, NotBuilt> {
        let Some(ty) = set.ty.member() else { unreachable!("only a subset has members") };
        let mask = self.term(set)?.value;
        let Term { value, fault } = self.term(subject)?;

        let mut cases = Vec::new();
        for (bit, member) in self.instance.values(ty).enumerate() {
            let lower_bits = Expression::binary(Operator::Remainder, mask.clone(), number(2 << bit));
            let is_subject = compare(Comparison::Equal, self.copy(&value)?, number(member));
            cases.push(all([is_subject, compare(Comparison::AtLeast, lower_bits, number(1 << bit))]));
        }
        Ok(Term { value: any(cases), fault })
    }

    /// Grounds `body` for every value of `local`, and combines the results.
    fn unrolled(
        &mut self,
        local: &Local,
        body: &Expr,
        combine: impl FnOnce(Vec<Expression>) -> Expression,
    ) -> Result<Term, NotBuilt> {
        let mut values = Vec::new();
        let mut faults = Vec::new();
        for value in self.instance.values(&local.ty) {
            self.bind(local.id, number(value));
            let Term { value, fault } = self.term(body)?;
            values.push(value);
            faults.push(fault);
        }
        Ok(Term { value: combine(values), fault: any(faults) })
    }

    /// Grounds a conjunction or, if the `decisive` value is true, a disjunction.
    pub(super) fn junction(&mut self, operands: &[Expr], decisive: bool) -> Result<Term, NotBuilt> {
        let mut values = Vec::new();
        let mut faults = Vec::new();
        for operand in operands {
            let Term { value, fault } = self.term(operand)?;
            if fault != FALSE && !is_ruled_out(&fault, &values, decisive) {
                // An operand is evaluated only if the earlier ones have not decided the result.
                let earlier: Vec<_> = values.iter().map(|value| self.copy(value)).try_collect()?;
                faults.push(all([if decisive { not(any(earlier)) } else { all(earlier) }, fault]));
            }
            let is_decided = value == number(decisive.into());
            values.push(value);
            if is_decided {
                break;
            }
        }
        Ok(Term { value: if decisive { any(values) } else { all(values) }, fault: any(faults) })
    }

    /// Grounds an expression whose value must be in `ty`.
    pub(super) fn checked(&mut self, expression: &Expr, ty: &Type) -> Result<Term, NotBuilt> {
        if !ty.is_optional && self.neighbor(expression).is_some() {
            return self.existing(expression);
        }

        let Term { value, fault } = self.term(expression)?;
        let is_outside = match (&value, &ty.domain) {
            _ if ty.includes(&expression.ty) => FALSE,
            (Expression::Constant(constant), _) => number((!ty.contains(*constant)).into()),
            (_, Domain::Range { low, high }) => any([
                compare(Comparison::Less, self.copy(&value)?, number(*low)),
                compare(Comparison::Greater, self.copy(&value)?, number(*high)),
            ]),
            _ => {
                let invalid = self.instance.values(&expression.ty).filter(|value| !ty.contains(*value));
                any(invalid
                    .map(|invalid| Ok(Expression::same(self.copy(&value)?, number(invalid))))
                    .collect::<Result<Vec<_>, NotBuilt>>()?)
            }
        };
        Ok(Term { value, fault: any([fault, is_outside]) })
    }

    fn selector(&mut self, value: Expression, ty: &Type) -> Result<Selector, NotBuilt> {
        let cases = match value {
            Expression::Constant(constant) => Vec::from_iter(ty.contains(constant).then_some(constant)),
            _ => self.instance.values(ty).collect(),
        };
        self.charge(cases.len())?;
        Ok(Selector { value, cases })
    }

    /// Returns a selector for the owner and each index of a place, and the fault of the place.
    pub(super) fn address(&mut self, place: &Place) -> Result<(Vec<Selector>, Expression), NotBuilt> {
        let declared = &self.instance.protocol.variables[place.variable];
        let owner = declared.owner.map(|owner| Type::from(Domain::Component(owner)));
        let mut selectors = Vec::new();
        let mut faults = Vec::new();
        for (operand, ty) in place.operands().zip(owner.iter().chain(&declared.indices)) {
            let Term { value, fault } = self.checked(operand, ty)?;
            selectors.push(self.selector(value, ty)?);
            faults.push(fault);
        }
        Ok((selectors, any(faults)))
    }

    /// Builds the decision tree whose leaves are `leaf` of each slot that the place can denote.
    pub(super) fn select<T>(
        &mut self,
        place: &Place,
        address: &[Selector],
        leaf: &mut impl FnMut(&mut Self, SlotId) -> Result<T, NotBuilt>,
        node: fn(Expression, T, T) -> T,
    ) -> Result<Option<T>, NotBuilt> {
        let leaf = &mut |grounder: &mut Self, values: &[i64]| {
            let (owner, indices) = values.split_at(usize::from(place.owner.is_some()));
            let slot =
                grounder.instance.slot(place.variable, owner.first().copied().and_then(component), indices);
            slot.map(|slot| leaf(grounder, slot)).transpose()
        };
        self.decide(address, &mut Vec::new(), leaf, node)
    }

    /// Builds a decision tree over the cases of `selectors`, whose first ones have the `chosen` values. Returns `None`
    /// if it has no leaf.
    fn decide<T>(
        &mut self,
        selectors: &[Selector],
        chosen: &mut Vec<i64>,
        leaf: &mut impl FnMut(&mut Self, &[i64]) -> Result<Option<T>, NotBuilt>,
        node: fn(Expression, T, T) -> T,
    ) -> Result<Option<T>, NotBuilt> {
        self.charge(1)?;
        let Some(Selector { value, cases }) = selectors.get(chosen.len()) else { return leaf(self, chosen) };
        let mut subtrees = Vec::new();
        for &case in cases {
            chosen.push(case);
            subtrees.extend(self.decide(selectors, chosen, leaf, node)?.map(|subtree| (case, subtree)));
            chosen.pop();
        }
        self.charge(value.size().saturating_mul(subtrees.len().saturating_sub(1)))?;
        let join = |(first, left), (middle, right)| {
            (first, node(compare(Comparison::Less, value.clone(), number(middle)), left, right))
        };
        Ok(subtrees.into_iter().tree_reduce(join).map(|(_, tree)| tree))
    }

    /// Returns the condition that a component is in a state that satisfies `test`.
    fn is_in(
        &self,
        component: ComponentId,
        test: impl Fn(paramcheck_rewriting_rules::component::StateId) -> bool,
    ) -> Expression {
        match self.instance.state_slot(component) {
            Some(slot) => any(self
                .instance
                .state_values(component, test)
                .into_iter()
                .map(|value| is(slot_variable(slot), value))),
            None => number(test(Idx::new(0)).into()),
        }
    }

    /// Grounds a condition on states, by way of its translation for other verifiers.
    fn formula(&mut self, formula: &ErrorFormula) -> Result<Expression, NotBuilt> {
        let error = NamedError { name: String::new(), formula: formula.clone() };
        match query_of_error(&self.instance.protocol.architecture, self.instance.net, &error)
            .map(|query| query.demand)
        {
            Ok(Demand::Never(condition)) => {
                let value = self.condition(&condition);
                self.charge(value.size())?;
                Ok(value)
            }
            _ => Err(NotBuilt::TooLarge("cases in a formula over components")),
        }
    }

    fn condition(&self, condition: &Condition) -> Expression {
        let is_at = |counter: CounterId, locations: &[LocationId]| {
            self.is_in(ComponentId::new(counter.index()), |state| {
                locations.contains(&LocationId::new(state.index()))
            })
        };
        match condition {
            Condition::Constant(value) => {
                if *value {
                    TRUE
                } else {
                    FALSE
                }
            }
            Condition::At(counter, locations) => is_at(*counter, locations),
            Condition::Count(terms, comparison, bound) => {
                let terms = terms.iter().map(|term| {
                    branch(is_at(term.counter, &term.locations), number(term.weight as i64), number(0))
                });
                compare(*comparison, sum(terms), number(*bound as i64))
            }
            Condition::Not(inner) => not(self.condition(inner)),
            Condition::And(parts) => all(parts.iter().map(|part| self.condition(part))),
            Condition::Or(parts) => any(parts.iter().map(|part| self.condition(part))),
            _ => unreachable!("the formula has no `deadlock`, and concerns no step"),
        }
    }
}

fn sum(terms: impl Iterator<Item = Expression>) -> Expression {
    let terms = terms.filter(|term| *term != number(0));
    terms.tree_reduce(|left, right| Expression::binary(Operator::Add, left, right)).unwrap_or(number(0))
}

fn compare(comparison: Comparison, left: Expression, right: Expression) -> Expression {
    match comparison {
        Comparison::Equal => Expression::same(left, right),
        Comparison::NotEqual => not(Expression::same(left, right)),
        Comparison::Less => Expression::binary(Operator::Less, left, right),
        Comparison::AtMost => Expression::binary(Operator::LessOrEqual, left, right),
        Comparison::Greater => Expression::binary(Operator::Greater, left, right),
        Comparison::AtLeast => Expression::binary(Operator::GreaterOrEqual, left, right),
    }
}
