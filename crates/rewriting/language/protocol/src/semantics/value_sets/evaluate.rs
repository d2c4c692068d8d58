//! Evaluates expressions and blocks over sets of values.
//!
//! A result includes every value that the expression has, without a runtime error, in a state within the sets. An
//! infinite type has all its values here, whatever the bounds of the instance are.
//!
//! An expression that always has a runtime error gets all values of its type, and so does a variable that is assigned only
//! values outside it. Otherwise, the error would act as a guard, and be reported as a dead end.

#![deny(clippy::wildcard_enum_match_arm)]

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_rules::error::structure::Relation::Left;
use smallvec::SmallVec;

use super::ValueSets;
use super::values::{ABOVE_ALL, BELOW_ALL, MAX_LISTED, Outcomes, Values};
use crate::instance::{Instance, Storage, component};
use crate::model::{
    Arithmetic, Domain, Expr, ExprKind, Initial, Local, LocalId, NONE, Place, Quantifier, Relation,
    Statement, Type, VariableId,
};
use crate::semantics::Interpreter;

/// The number of values of a large type that a quantifier tries one by one. It treats the others together.
const SINGLE_CASES: i64 = 8;

/// The owner of some elements, if they have one, and their indices.
pub(super) type Operands = SmallVec<[Values; 2]>;

/// The assignments that one statement may execute.
pub(super) struct Write {
    pub(super) variable: VariableId,
    pub(super) operands: Operands,
    pub(super) values: Values,
}

/// The form of the numbers in an expression.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    Ideal,
    /// The result is that of an instance whose bounds are large enough for the state.
    Encoded,
}

/// Some sets of values, and the values of the local names.
pub(super) struct Evaluator<'a> {
    interpreter: &'a Interpreter<'a>,
    sets: &'a ValueSets,
    form: Form,
    locals: SmallVec<[Values; 8]>,
}

/// Returns a superset of the values that a type has in the model.
pub(super) fn domain(instance: &Instance<'_>, ty: &Type) -> Values {
    let least = if ty.is_optional { NONE } else { 0 };
    match &ty.domain {
        Domain::Bool => Outcomes::BOTH.into(),
        Domain::Range { low, high } => Values::between(*low, *high),
        Domain::Enumeration(symbols) => symbols.iter().copied().collect(),
        Domain::Component(_) if instance.protocol.is_signed(ty) => Values::ALL,
        Domain::Component(_) if instance.span(ty).is_some() => Values::Between(least, ABOVE_ALL),
        Domain::Component(_) => {
            let mut references = instance.values(ty);
            let first = references.next();
            let last = references.next_back().or(first);
            first.zip(last).map_or(Values::empty(), |(first, last)| Values::between(first, last))
        }
        // Ordered values are dense, so no integer is the least of them.
        Domain::Sort(_) | Domain::Subset(_) => Values::ALL,
        Domain::Empty => Values::one(NONE),
    }
}

/// Returns `values`, or all those of the type if a runtime error leaves none.
fn or_any(values: Values, instance: &Instance<'_>, ty: &Type) -> Values {
    if values.is_empty() { domain(instance, ty) } else { values }
}

/// Whether a name of this type is bound to each of its values in turn, and not to all of them at once.
fn is_enumerated(instance: &Instance<'_>, ty: &Type) -> bool {
    match &ty.domain {
        Domain::Bool | Domain::Enumeration(_) | Domain::Empty => true,
        Domain::Range { low, high } => high.abs_diff(*low) < MAX_LISTED as u64,
        Domain::Component(_) => instance.span(ty).is_none(),
        Domain::Sort(_) | Domain::Subset(_) => false,
    }
}

/// Returns nonempty sets that together have those values of a type that are `possible`.
fn cases(instance: &Instance<'_>, ty: &Type, possible: &Values) -> Vec<Values> {
    let possible = possible.intersection(&domain(instance, ty));
    let is_enumerated = is_enumerated(instance, ty);
    match possible {
        Values::Listed(mut listed) => {
            if let Domain::Component(wanted) = ty.domain
                && is_enumerated
            {
                listed.retain(|value| component(*value).is_none_or(|id| instance.type_of(id) == wanted));
            }
            listed.into_iter().map(Values::one).collect()
        }
        Values::Between(..) if is_enumerated => {
            instance.values(ty).filter(|value| possible.contains(*value)).map(Values::one).collect()
        }
        Values::Between(..) => vec![possible],
    }
}

/// Divides an interval into its first few values, and the others.
fn split(whole: &Values) -> Vec<Values> {
    let &Values::Between(low, high) = whole else { return vec![whole.clone()] };
    if low == BELOW_ALL {
        return vec![whole.clone()];
    }

    let last = high.min(low + SINGLE_CASES - 1);
    let mut parts = (low..=last).map(Values::one).collect_vec();
    if last < high {
        parts.push(Values::between(last + 1, high));
    }
    parts
}

/// Returns `other`, if `conjunct` is `name == other`, and `other` uses none of the `unbound` names.
fn equated<'e>(conjunct: &'e Expr, name: LocalId, unbound: &[LocalId]) -> Option<&'e Expr> {
    let ExprKind::Compare(Comparison::Equal, sides) = &conjunct.kind else { return None };
    let other = &sides[1 - sides.iter().position(|side| side.is_local(name))?];
    (!other.uses(unbound)).then_some(other)
}

impl<'a> Evaluator<'a> {
    pub(super) fn new(interpreter: &'a Interpreter<'a>, sets: &'a ValueSets, form: Form) -> Self {
        Evaluator { interpreter, sets, form, locals: SmallVec::new() }
    }

    /// Binds a name, and returns its earlier values.
    pub(super) fn bind(&mut self, name: LocalId, values: Values) -> Values {
        if self.locals.len() <= name.index() {
            self.locals.resize(name.index() + 1, Values::ALL);
        }
        std::mem::replace(&mut self.locals[name.index()], values)
    }

    /// Returns the cases for a name, without the values for which one of `conjuncts` is evidently not true. The `unbound`
    /// names include this one.
    pub(super) fn candidates(
        &mut self,
        name: &Local,
        conjuncts: &[&Expr],
        unbound: &[LocalId],
    ) -> Result<Vec<Values>, Stop> {
        let possible = match conjuncts.iter().find_map(|conjunct| equated(conjunct, name.id, unbound)) {
            Some(other) => self.values(other)?,
            None => Values::ALL,
        };
        Ok(cases(self.interpreter.instance, &name.ty, &possible))
    }

    /// Evaluates `body` with a name bound to `case`.
    fn values_for(&mut self, name: &Local, case: &Values, body: &Expr) -> Result<Values, Stop> {
        let outer = self.bind(name.id, case.clone());
        let values = self.values(body);
        self.bind(name.id, outer);
        values
    }

    pub(super) fn outcomes(&mut self, condition: &Expr) -> Result<Outcomes, Stop> {
        Ok(self.values(condition)?.outcomes())
    }

    fn values(&mut self, expression: &Expr) -> Result<Values, Stop> {
        self.interpreter.tick()?;
        let instance = self.interpreter.instance;
        let values = match &expression.kind {
            // An encoded constant is a reference, whose number depends on the bounds.
            ExprKind::Constant(value)
                if self.form == Form::Encoded
                    && *value != NONE
                    && instance.span(&expression.ty).is_some() =>
            {
                Values::ALL
            }
            ExprKind::Constant(value) => Values::one(*value),
            ExprKind::Local(name) => self.locals[name.index()].clone(),
            ExprKind::Read(place) => self.read(place)?,

            ExprKind::Not(inner) => self.outcomes(inner)?.negated().into(),
            ExprKind::Present(flag) => Outcomes { may_fail: false, ..self.outcomes(flag)? }.into(),
            ExprKind::And(operands) => self.junction(operands, true)?.into(),
            ExprKind::Or(operands) => self.junction(operands, false)?.into(),
            ExprKind::If(parts) => {
                let test = self.outcomes(&parts[0])?;
                let then = if test.may_hold { self.values(&parts[1])? } else { Values::empty() };
                if test.may_fail { then.union(&self.values(&parts[2])?) } else { then }
            }

            ExprKind::Arithmetic(operator, both) => {
                self.values(&both[0])?.apply(*operator, &self.values(&both[1])?)
            }
            ExprKind::Compare(comparison, both) => {
                self.values(&both[0])?.compare(*comparison, &self.values(&both[1])?).into()
            }
            ExprKind::Value(number) => self.values(number)?,
            ExprKind::Numbered(_) => Values::ALL,

            ExprKind::Quantified(quantifier, name, body) => self.quantified(*quantifier, name, body)?.into(),
            ExprKind::Sum(name, body) => self.sum(name, body)?,
            ExprKind::Size(ty) if instance.protocol.value_sort(*ty).is_some() => {
                Values::Between(1, ABOVE_ALL)
            }
            ExprKind::Size(ty) => Values::one(instance.size(*ty)),
            ExprKind::Related(relation, arguments) => self.related(*relation, arguments)?.into(),

            ExprKind::Member(_) | ExprKind::Formula(_) | ExprKind::Deadlock => Outcomes::BOTH.into(),
            ExprKind::Count(_) => Values::Between(0, ABOVE_ALL),
        };
        Ok(or_any(values, instance, &expression.ty))
    }

    fn operands(&mut self, place: &Place) -> Result<Operands, Stop> {
        place.operands().map(|operand| self.values(operand)).collect()
    }

    fn read(&mut self, place: &Place) -> Result<Values, Stop> {
        let instance = self.interpreter.instance;
        let operands = self.operands(place)?;
        if let Storage::Computed = instance.storage[place.variable] {
            return Ok(computed(&instance.protocol.variables[place.variable].initial, &operands));
        }

        let mut union = Values::empty();
        let mut count = 0;
        self.sets.variables[place.variable].visit(&operands, &mut |values| {
            union = union.union(values);
            count += 1;
        });
        for _ in 1..count {
            self.interpreter.tick()?;
        }
        Ok(union)
    }

    /// Evaluates a conjunction if `is_all`, and otherwise a disjunction.
    fn junction(&mut self, operands: &[Expr], is_all: bool) -> Result<Outcomes, Stop> {
        // A disjunction is the negated conjunction of the negated operands.
        let signed = |outcomes: Outcomes| if is_all { outcomes } else { outcomes.negated() };
        let mut all = Outcomes::only(true);
        for operand in operands {
            all = all.and(signed(self.outcomes(operand)?));
            if !all.may_hold {
                break;
            }
        }
        Ok(signed(all))
    }

    fn quantified(&mut self, quantifier: Quantifier, name: &Local, body: &Expr) -> Result<Outcomes, Stop> {
        let is_all = quantifier == Quantifier::Forall;
        let signed = |outcomes: Outcomes| if is_all { outcomes } else { outcomes.negated() };
        let required = if is_all { Vec::new() } else { body.conjuncts() };

        let mut all = Outcomes::only(true);
        for case in self.candidates(name, &required, &[name.id])? {
            let mut outcomes = signed(self.values_for(name, &case, body)?.outcomes());
            if outcomes == Outcomes::BOTH && case.only().is_none() {
                outcomes = Outcomes::only(true);
                for part in split(&case) {
                    outcomes = outcomes.and(signed(self.values_for(name, &part, body)?.outcomes()));
                }
            }

            all = all.and(outcomes);
            if !all.may_hold {
                break;
            }
        }
        Ok(signed(all))
    }

    fn sum(&mut self, name: &Local, body: &Expr) -> Result<Values, Stop> {
        let mut sum = Values::one(0);
        for case in self.candidates(name, &[], &[])? {
            if case.only().is_none() && self.values_for(name, &case, body)?.only() == Some(0) {
                continue;
            }

            for part in split(&case) {
                let Some([low, high]) = self.values_for(name, &part, body)?.ends() else {
                    return Ok(Values::empty());
                };
                let summands = match part.only() {
                    Some(_) => Values::between(low, high),
                    None => Values::between(
                        if low < 0 { BELOW_ALL } else { 0 },
                        if high > 0 { ABOVE_ALL } else { 0 },
                    ),
                };
                sum = sum.apply(Arithmetic::Add, &summands);
            }
        }
        Ok(sum)
    }

    fn related(&mut self, relation: Relation, arguments: &[Expr]) -> Result<Outcomes, Stop> {
        let instance = self.interpreter.instance;
        let values: Operands = arguments.iter().map(|argument| self.values(argument)).try_collect()?;
        if arguments.iter().any(|argument| instance.span(&argument.ty).is_some()) {
            let are_numbers =
                arguments.iter().all(|argument| instance.protocol.natural(&argument.ty).is_some())
                    && arguments[0].ty.domain == arguments[1].ty.domain;
            if relation != Relation::Tree(Left) || !are_numbers {
                return Ok(Outcomes::BOTH);
            }
            let is_present = values[0].compare(Comparison::NotEqual, &Values::one(NONE));
            return Ok(is_present.and(values[0].compare(Comparison::Less, &values[1])));
        }

        let holds = |references: &[i64]| {
            let components: Option<SmallVec<[_; 4]>> = references.iter().map(|it| component(*it)).collect();
            Outcomes::only(components.is_some_and(|components| instance.holds(relation, &components)))
        };
        if let Some(references) = values.iter().map(Values::only).collect::<Option<SmallVec<[_; 4]>>>() {
            return Ok(holds(&references));
        }

        let mut lists = Vec::new();
        for values in &values {
            let Values::Listed(listed) = values else { return Ok(Outcomes::BOTH) };
            lists.push(listed.iter().copied());
        }
        let mut outcomes = Outcomes::default();
        for references in lists.into_iter().multi_cartesian_product() {
            self.interpreter.tick()?;
            outcomes = outcomes.union(holds(&references));
        }
        Ok(outcomes)
    }

    /// Appends the assignments that `block` may execute. It disregards that a runtime error would cancel them.
    pub(super) fn execute(&mut self, block: &[Statement], writes: &mut Vec<Write>) -> Result<(), Stop> {
        let instance = self.interpreter.instance;
        for statement in block {
            match statement {
                Statement::Assign { place, value } => {
                    let operands = self.operands(place)?;
                    let ty = &instance.protocol.variables[place.variable].ty;
                    let mut values = domain(instance, ty);
                    if let Some(value) = value {
                        values = or_any(values.intersection(&self.values(value)?), instance, ty);
                    }
                    writes.push(Write { variable: place.variable, operands, values });
                }
                Statement::Let(name, value) => {
                    let values = self.values(value)?;
                    self.bind(name.id, values);
                }
                Statement::If(test, then, otherwise) => {
                    let test = self.outcomes(test)?;
                    if test.may_hold {
                        self.execute(then, writes)?;
                    }
                    if test.may_fail {
                        self.execute(otherwise, writes)?;
                    }
                }
                Statement::For(name, body) => {
                    for case in self.candidates(name, &[], &[])? {
                        let outer = self.bind(name.id, case);
                        self.execute(body, writes)?;
                        self.bind(name.id, outer);
                    }
                }
                Statement::Fail(..) => {}
            }
        }
        Ok(())
    }
}

/// Returns the values of a variable that is [arithmetic](crate::model::Protocol::is_arithmetic).
fn computed(initial: &Initial, operands: &[Values]) -> Values {
    match initial {
        Initial::Number(number) => Values::one(*number),
        Initial::Neighbor(distance) => {
            let neighbors = operands[0].apply(Arithmetic::Add, &Values::one(*distance as i64));

            // The predecessor of 0 is `none` already. The last number of an instance has no successor.
            let may_be_last = operands[0].contains(ABOVE_ALL);
            if may_be_last { neighbors.union(&Values::one(NONE)) } else { neighbors }
        }
        Initial::Any | Initial::OneOf(_) | Initial::Owner => unreachable!("the variable is arithmetic"),
    }
}
