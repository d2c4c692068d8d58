//! Translates expressions. A Boolean expression becomes a pair of formulas. Any other becomes a list of cases, of which
//! exactly one applies in each state.

use std::cmp::Ordering;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::formula::{self, Atom, Formula, Mask, Name, TRUE, Update};
use paramcheck_rewriting_logic::theory::{FieldId, Range, SortId};

use super::arithmetic::Sign;
use super::conditions::Weights;
use super::counters::compare_with_size;
use super::counts::Linear;
use super::intervals::{Interval, inexact};
use super::{MAX_ITEMS, NoTheory, Translated, Translation, finite_values, subsets, unsupported};
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Expr, ExprKind, Local, NONE, Place, Quantifier, Type, subset_members,
};

/// The maximum number of subformulas of a formula.
const MAX_SIZE: usize = 20_000;

/// The maximum nesting depth of a formula. It bounds the recursion of all clients.
const MAX_DEPTH: usize = 100;

/// A value without case distinctions.
#[derive(Clone, Debug)]
pub(super) enum Term {
    /// A value of a finite type, or `none`.
    Constant(i64),
    Element(Name),
    Reference(Atom),
    /// A function of a finite field, with the result for each of its values.
    Table(Atom, Vec<i64>),
    /// A value that is greater than all values of the state, and than the new values with smaller numbers.
    New(usize),
    /// A weighted count of components, plus a constant.
    Count(Weights, i64),
    /// A linear combination of counts, parameters and sizes.
    Linear(Linear),
    /// An unknown value of an interval.
    Interval(Interval),
    /// A linear combination that is divided by a positive constant, and rounded down.
    Quotient(Linear, i64),
    /// An unknown integer, or an unknown element that is not `none`.
    Unknown(Sign),
}

impl Term {
    pub(super) fn is_unknown(&self) -> bool {
        matches!(self, Term::Unknown(_))
    }

    /// Returns the bounds of a number that is a constant or an interval.
    fn interval(&self) -> Option<Interval> {
        match self {
            Term::Constant(value) => Some(Interval::point(*value)),
            Term::Interval(interval) => Some(*interval),
            _ => None,
        }
    }
}

/// A part of the condition of a case.
#[derive(Clone, Debug)]
pub(super) enum Premise {
    Holds(Formula),
    /// The reference is not `none`. The rest of the case has a name for its target.
    Target(Name, Atom),
}

/// A case of an evaluation.
#[derive(Clone, Debug)]
pub(super) struct Case<T> {
    premises: Vec<Premise>,
    /// The result; `None` for a fault.
    pub(super) result: Option<T>,
}

pub(super) type Cases<T = Term> = Vec<Case<T>>;

/// A variable or an array element: its first field, unless it has none, and its arguments, which are not `none`.
pub(super) type Address = (Option<FieldId>, Vec<Term>);

/// The name that a quantifier or a loop binds; `None` if its type is finite, and it has been unrolled.
pub(super) type Binder = Option<(Name, SortId)>;

/// A Boolean expression.
pub(super) struct Condition {
    /// The value, in the states without a fault.
    pub(super) holds: Formula,
    pub(super) fault: Formula,
}

pub(super) fn only<T>(result: T) -> Cases<T> {
    vec![Case { premises: Vec::new(), result: Some(result) }]
}

/// Returns the cases for some results, each with its condition.
pub(super) fn when<T>(results: impl IntoIterator<Item = (Formula, Option<T>)>) -> Cases<T> {
    let possible = results.into_iter().filter(|(condition, _)| !condition.is(false));
    let premises =
        |condition: Formula| if condition.is(true) { Vec::new() } else { vec![Premise::Holds(condition)] };
    possible.map(|(condition, result)| Case { premises: premises(condition), result }).collect()
}

/// Returns the formula that the case that applies has a result with this property.
pub(super) fn formula<T>(cases: &Cases<T>, property: impl Fn(Option<&T>) -> Formula) -> Formula {
    Formula::any(cases.iter().map(|case| {
        case.premises.iter().rfold(property(case.result.as_ref()), |body, premise| match premise {
            Premise::Holds(condition) => Formula::all([condition.clone(), body]),
            Premise::Target(name, atom) => Formula::target(*name, atom.clone(), body),
        })
    }))
}

/// Returns the formula that the evaluation has a fault.
pub(super) fn fault<T>(cases: &Cases<T>) -> Formula {
    formula(cases, |result| Formula::constant(result.is_none()))
}

/// Returns the update that chooses by case.
pub(super) fn update(cases: &Cases, leaf: impl Fn(&Term) -> Update) -> Update {
    let choices = cases.iter().filter_map(|case| {
        Some(case.premises.iter().rfold(leaf(case.result.as_ref()?), |body, premise| match premise {
            Premise::Holds(condition) => Update::If(condition.clone(), Box::new(body)),
            Premise::Target(name, atom) => Update::Target(*name, atom.clone(), Box::new(body)),
        }))
    });
    Update::Choice(choices.collect())
}

/// Returns the formula that a reference that is not `none` denotes the element `name`.
pub(super) fn denotes(term: &Term, name: Name) -> Formula {
    match term {
        Term::Element(element) => Formula::same(*element, name, true),
        Term::Reference(atom) => atom.points_to(name),
        Term::Unknown(_) => inexact(),
        _ => Formula::constant(false),
    }
}

fn is_in_order(comparison: Comparison, ordering: Ordering) -> bool {
    comparison.holds((ordering as i8 + 1) as u64, 1)
}

fn is_deeper(formula: &Formula, depth: usize) -> bool {
    depth == 0 || formula.parts().iter().any(|part| is_deeper(part, depth - 1))
}

impl Translation<'_> {
    /// Returns `formula`, unless it exceeds the limits.
    pub(super) fn bounded(&self, formula: Formula) -> Translated<Formula> {
        self.budget.check()?;
        if formula.subformulas().nth(MAX_SIZE).is_some() || is_deeper(&formula, MAX_DEPTH) {
            return unsupported(format!("an expression in {} is too large", self.part));
        }
        Ok(formula)
    }

    /// Continues each case that has a result with `next`.
    pub(super) fn then<T, U>(
        &mut self,
        cases: Cases<T>,
        mut next: impl FnMut(&mut Self, T) -> Translated<Cases<U>>,
    ) -> Translated<Cases<U>> {
        let mut combined = Vec::new();
        for Case { premises, result } in cases {
            self.budget.check()?;
            let rest = result
                .map_or_else(|| Ok(when([(Formula::constant(true), None)])), |value| next(self, value))?;
            combined.extend(
                rest.into_iter()
                    .map(|case| Case { premises: [&premises[..], &case.premises].concat(), ..case }),
            );
            if combined.len() > MAX_ITEMS
                || combined.last().is_some_and(|case| case.premises.len() > MAX_DEPTH)
            {
                return unsupported(format!("an expression in {} has too many cases", self.part));
            }
        }
        Ok(combined)
    }

    /// Returns the formula that the value of a table satisfies `test`.
    pub(super) fn select(&self, atom: &Atom, table: &[i64], test: impl Fn(i64) -> bool) -> Formula {
        let mask: Mask =
            table.iter().positions(|value| test(*value)).fold(0, |mask, position| mask | 1 << position);
        match mask {
            0 => Formula::constant(false),
            _ if mask == self.theory.fields[atom.field].range.all() => Formula::constant(true),
            _ => atom.within(mask),
        }
    }

    /// Returns the formula that a reference is `none`.
    fn is_none(&self, atom: &Atom) -> Formula {
        match self.theory.fields[atom.field].range {
            Range::Reference { is_optional: true, .. } => atom.within(formula::NONE),
            _ => Formula::constant(false),
        }
    }

    /// Splits a term that reads a field into the cases in which it does not.
    pub(super) fn resolved(&mut self, term: Term) -> Cases {
        match term {
            Term::Table(atom, table) => when(table.iter().unique().map(|&value| {
                (self.select(&atom, &table, |entry| entry == value), Some(Term::Constant(value)))
            })),
            Term::Reference(atom) => {
                let name = self.fresh();
                let mut cases = when([(self.is_none(&atom), Some(Term::Constant(NONE)))]);
                cases.push(Case {
                    premises: vec![Premise::Target(name, atom)],
                    result: Some(Term::Element(name)),
                });
                cases
            }
            other => only(other),
        }
    }

    /// Evaluates an expression whose value must be in `ty`.
    pub(super) fn checked(&mut self, expression: &Expr, ty: &Type) -> Translated<Cases> {
        // The encoding gives such a type to a successor whose existence follows from the enclosing conditions.
        let is_known_to_exist = !expression.ty.is_optional
            && expression.kind.variable().is_some_and(|variable| self.protocol.is_arithmetic(variable));

        let cases = self.term(expression)?;
        self.then(cases, |translation, term| {
            // No field can hold an integer that depends on the size.
            if matches!(term, Term::Linear(_) | Term::Quotient(..) | Term::Unknown(_)) && ty.ends().is_some()
            {
                return translation.forgotten(expression, &term, ty);
            }

            let is_outside = match &term {
                Term::Constant(value) => Formula::constant(!ty.contains(*value)),
                Term::Table(atom, table) => translation.select(atom, table, |value| !ty.contains(value)),
                Term::Interval(interval) if !ty.includes(&expression.ty) => interval.leaves(ty),
                Term::Reference(_) if is_known_to_exist => Formula::constant(false),
                Term::Reference(atom) if !ty.is_optional => translation.is_none(atom),
                _ => Formula::constant(false),
            };
            Ok(when([(is_outside.negated(), Some(term)), (is_outside, None)]))
        })
    }

    /// Evaluates the owner and the indices of a place.
    pub(super) fn address(&mut self, place: &Place) -> Translated<Cases<Address>> {
        let variable = &self.protocol.variables[place.variable];
        let owner = variable
            .owner
            .map(|owner| Type::from(paramcheck_rewriting_protocol::model::Domain::Component(owner)));
        let mut cases = only(Vec::new());
        for (operand, ty) in place.operands().zip(owner.iter().chain(&variable.indices)) {
            let values = self.checked(operand, ty)?;
            let values = self.then(values, |translation, term| translation.index(term, ty))?;
            cases = self.then(cases, |translation, before: Vec<Term>| {
                translation.then(values.clone(), |_, term| Ok(only([&before[..], &[term]].concat())))
            })?;
        }

        // The constants select the field, and the components are its arguments.
        self.then(cases, |translation, mut operands| {
            let fixed = |term: &Term| if let Term::Constant(value) = term { Some(*value) } else { None };
            let indices = operands[usize::from(owner.is_some())..].iter().map(fixed).collect_vec();
            operands.retain(|term| fixed(term).is_none());
            Ok(only((translation.variables.get(&(place.variable, indices)).copied(), operands)))
        })
    }

    /// Splits an owner or an index, which is known to be in `ty`, into cases in which it is a constant or a component.
    fn index(&mut self, term: Term, ty: &Type) -> Translated<Cases> {
        match term {
            Term::Table(..) => {
                let mut cases = self.resolved(term);
                cases.retain(|case| matches!(case.result, Some(Term::Constant(value)) if ty.contains(value)));
                Ok(cases)
            }
            Term::Interval(interval) => {
                let Some(mut values) = finite_values(ty, MAX_ITEMS) else {
                    return unsupported("an array is too large");
                };
                values.retain(|value| interval.overlaps(Interval::point(*value)));
                Ok(when(values.into_iter().map(|value| (inexact(), Some(Term::Constant(value))))))
            }
            Term::Count(..) | Term::Linear(_) | Term::Quotient(..) => {
                unsupported("a count is used as an index")
            }
            Term::Constant(_) | Term::Element(_) | Term::Reference(_) | Term::Unknown(_) => Ok(only(term)),
            Term::New(_) => unreachable!("no index is opaque or ordered"),
        }
    }

    /// Names the targets of some references. The result is `None` if one of them is `none`.
    fn elements(&mut self, terms: Vec<Term>) -> Translated<Cases<Option<Vec<Name>>>> {
        let mut cases = only(Some(Vec::new()));
        for term in terms {
            assert!(!term.is_unknown(), "an unknown element has no name");
            cases = self.then(cases, |translation, before| {
                let Some(before) = before else { return Ok(only(None)) };
                let resolved = translation.resolved(term.clone());
                translation.then(resolved, |_, target| {
                    let Term::Element(name) = target else { return Ok(only(None)) };
                    Ok(only(Some([&before[..], &[name]].concat())))
                })
            })?;
        }
        Ok(cases)
    }

    fn read(&mut self, place: &Place) -> Translated<Cases> {
        if let Some(position) = self.protocol.parameters.variables.iter().position(|id| *id == place.variable)
        {
            return Ok(self.unknown(position, place.span));
        }

        let address = self.address(place)?;
        self.then(address, |translation, (field, arguments)| {
            // A variable without a field can have any value.
            let Some(field) = field else {
                if translation.protocol.is_arithmetic(place.variable) {
                    return unsupported(
                        "the property subtracts in an index, and is not declared in the model",
                    );
                }
                return Ok(only(Interval::of(&translation.protocol.variables[place.variable].ty).term()));
            };

            if arguments.iter().any(Term::is_unknown) {
                return Ok(translation.any_value(&translation.protocol.variables[place.variable].ty));
            }

            // The address has excluded `none`.
            let mut names = translation.elements(arguments)?;
            names.retain(|case| !matches!(case.result, Some(None)));
            translation.then(names, |translation, names| {
                Ok(translation.stored(Atom::new(field, names.into_iter().flatten())))
            })
        })
    }

    /// Evaluates some expressions from left to right.
    fn terms(&mut self, expressions: &[Expr]) -> Translated<Cases<Vec<Term>>> {
        expressions.iter().try_fold(only(Vec::new()), |cases, expression| {
            let values = self.term(expression)?;
            self.then(cases, |translation, before| {
                translation.then(values.clone(), |_, term| Ok(only([&before[..], &[term]].concat())))
            })
        })
    }

    pub(super) fn term(&mut self, expression: &Expr) -> Translated<Cases> {
        match &expression.kind {
            ExprKind::Constant(value) => Ok(only(Term::Constant(*value))),
            _ if subsets::is_unknown(expression) => Ok(only(Interval::of(&Type::BOOL).term())),
            ExprKind::Local(local) => Ok(self.locals[local].clone()),
            ExprKind::Read(place) => self.read(place),
            ExprKind::Sum(local, body) => self.sum(expression, local, body),
            ExprKind::Size(ty) => {
                Ok(self.unknown(self.theory.parameters.len() + ty.index(), expression.span))
            }
            ExprKind::Count(places) => {
                Ok(only(Term::Count(places.iter().map(|&(ty, state)| (ty, state, 1)).collect(), 0)))
            }
            ExprKind::Arithmetic(operator, both) => {
                let operands = [self.term(&both[0])?, self.term(&both[1])?];
                match self.operation(expression, *operator, &operands) {
                    Err(NoTheory::Unsupported(_)) => {
                        let own = self.protocol.has_own_fault(expression).then(inexact);
                        Ok(self
                            .unknown_unless(expression, Formula::any(operands.iter().map(fault).chain(own))))
                    }
                    exact => exact,
                }
            }
            ExprKind::Value(operand) | ExprKind::Numbered(operand) => {
                let operands = self.term(operand)?;
                Ok(self.unknown_unless(expression, fault(&operands)))
            }
            ExprKind::If(parts) => {
                let truth = self.truth(&parts[0])?;
                let results = self
                    .then(truth, |translation, truth| translation.term(&parts[if truth { 1 } else { 2 }]))?;
                Ok(self.refined(expression, results))
            }

            // A condition is the number 0 or 1.
            ExprKind::Not(_)
            | ExprKind::Present(_)
            | ExprKind::And(_)
            | ExprKind::Or(_)
            | ExprKind::Compare(..)
            | ExprKind::Quantified(..)
            | ExprKind::Member(_)
            | ExprKind::Related(..)
            | ExprKind::Formula(_)
            | ExprKind::Deadlock => {
                let truth = self.truth(expression)?;
                self.then(truth, |_, truth| Ok(only(Term::Constant(truth.into()))))
            }
        }
    }

    /// Applies the operator of `expression` to each pair of cases.
    fn operation(
        &mut self,
        expression: &Expr,
        operator: Arithmetic,
        [left, right]: &[Cases; 2],
    ) -> Translated<Cases> {
        let results = self.then(left.clone(), |translation, left| {
            translation.then(right.clone(), |translation, right| {
                if left.is_unknown() || right.is_unknown() {
                    translation.note_approximation(expression.span);
                }
                if operator.divides() {
                    translation.division(operator, &left, &right)
                } else {
                    translation.arithmetic(operator, &left, &right)
                }
            })
        })?;
        Ok(self.refined(expression, results))
    }

    fn truth(&mut self, expression: &Expr) -> Translated<Cases<bool>> {
        let Condition { holds, fault } = self.condition(expression)?;
        let case =
            |truth: bool| (Formula::all([fault.negated(), holds.clone().negated_if(!truth)]), Some(truth));
        Ok(when([case(true), case(false), (fault.clone(), None)]))
    }

    /// Applies an operator. A divisor is positive.
    pub(super) fn arithmetic(
        &mut self,
        operator: Arithmetic,
        left: &Term,
        right: &Term,
    ) -> Translated<Cases> {
        let apply = |left, right| {
            operator.apply(left, right).map_or_else(|| unsupported("a number is too large"), Ok)
        };
        Ok(only(match (left, right, operator) {
            (Term::Constant(left), Term::Constant(right), _) => Term::Constant(apply(*left, *right)?),

            (Term::Unknown(_), ..) | (_, Term::Unknown(_), _) => Term::unknown_result(operator, right),

            // A table absorbs a constant. Next to any other term, it is split into its values.
            (Term::Table(atom, table), Term::Constant(right), _) => {
                Term::Table(atom.clone(), table.iter().map(|left| apply(*left, *right)).try_collect()?)
            }
            (Term::Constant(left), Term::Table(atom, table), _) => {
                Term::Table(atom.clone(), table.iter().map(|right| apply(*left, *right)).try_collect()?)
            }
            (Term::Table(..), ..) | (_, Term::Table(..), _) => {
                return self.split_table(left, right, |translation, left, right| {
                    translation.arithmetic(operator, left, right)
                });
            }

            // A count of states keeps its form where it can, because quantifiers can compare it.
            (Term::Count(first, left), Term::Count(second, right), Arithmetic::Add) => {
                Term::Count([&first[..], second].concat(), apply(*left, *right)?)
            }
            (Term::Count(weights, left), Term::Constant(right), Arithmetic::Add | Arithmetic::Subtract)
            | (Term::Constant(left), Term::Count(weights, right), Arithmetic::Add) => {
                Term::Count(weights.clone(), apply(*left, *right)?)
            }

            // The other terms are intervals, or are linear in counts, parameters and sizes.
            _ => match left.interval().zip(right.interval()) {
                Some((left, right)) => left.apply(operator, right)?.term(),
                None => self.symbolic_result(operator, left, right)?,
            },
        }))
    }

    /// Continues with each value of the first of the two terms that is a table.
    fn split_table<T>(
        &mut self,
        left: &Term,
        right: &Term,
        mut next: impl FnMut(&mut Self, &Term, &Term) -> Translated<Cases<T>>,
    ) -> Translated<Cases<T>> {
        let is_left = matches!(left, Term::Table(..));
        let values = self.resolved(if is_left { left } else { right }.clone());
        self.then(values, |translation, value| {
            if is_left { next(translation, &value, right) } else { next(translation, left, &value) }
        })
    }

    /// Compares two terms. `sort` is that of their values, if they are not numbers.
    pub(super) fn compare(
        &mut self,
        comparison: Comparison,
        left: &Term,
        right: &Term,
        sort: Option<SortId>,
    ) -> Translated<Cases<Formula>> {
        use Term::{Constant, Count, Element, New, Reference, Table};
        let holds = |ordering| is_in_order(comparison, ordering);
        let is_equality = holds(Ordering::Less) == holds(Ordering::Greater);
        // `test` distinguishes the only two orderings that are possible.
        let by = |test: Formula, [yes, no]: [Ordering; 2]| match [holds(yes), holds(no)] {
            [yes, no] if yes == no => Formula::constant(yes),
            [_, no] => test.negated_if(no),
        };

        Ok(only(match (left, right) {
            // A new value exceeds all others. The only constant next to an element is `none`, which is least.
            (Constant(left), Constant(right)) => Formula::constant(holds(left.cmp(right))),
            (New(left), New(right)) => Formula::constant(holds(left.cmp(right))),
            (New(_), _) | (Element(_), Constant(_)) => Formula::constant(holds(Ordering::Greater)),
            (_, New(_)) | (Constant(_), Element(_)) => Formula::constant(holds(Ordering::Less)),

            // An unknown element is only known to exceed `none`, and an unknown integer may have a known sign.
            (Term::Unknown(sign), Constant(right)) => sign.compare(*right, holds),
            (Constant(left), Term::Unknown(sign)) => {
                sign.compare(*left, |ordering| holds(ordering.reverse()))
            }
            (Term::Unknown(_), _) | (_, Term::Unknown(_)) => inexact(),

            // A finite field is compared value by value.
            (Table(atom, table), Constant(right)) => self.select(atom, table, |left| holds(left.cmp(right))),
            (Constant(left), Table(atom, table)) => self.select(atom, table, |right| holds(left.cmp(&right))),
            (Table(..), _) | (_, Table(..)) => {
                return self.split_table(left, right, |translation, left, right| {
                    translation.compare(comparison, left, right, sort)
                });
            }

            // The remaining numbers are counts, linear terms and intervals.
            (Count(weights, offset), Constant(bound)) => {
                self.count(weights, bound.saturating_sub(*offset), holds)?
            }
            (Constant(bound), Count(weights, offset)) => {
                self.count(weights, bound.saturating_sub(*offset), |ordering| holds(ordering.reverse()))?
            }
            (Count(..) | Term::Linear(_) | Term::Quotient(..) | Term::Interval(_), _)
            | (_, Count(..) | Term::Linear(_) | Term::Quotient(..) | Term::Interval(_)) => {
                match left.interval().zip(right.interval()) {
                    Some((left, right)) => left.compare(right, holds),
                    None => self.compare_symbolic(left, right, holds)?,
                }
            }

            // A test for `none` or for equality needs no name for the target of a reference.
            (Reference(atom), Constant(_)) => by(self.is_none(atom), [Ordering::Equal, Ordering::Greater]),
            (Constant(_), Reference(atom)) => by(self.is_none(atom), [Ordering::Equal, Ordering::Less]),
            (other, Element(name)) | (Element(name), other) if is_equality => {
                by(denotes(other, *name), [Ordering::Equal, Ordering::Less])
            }

            (Element(left), Element(right)) => {
                let order = sort.and_then(|sort| self.theory.sorts[sort].order);
                let order = order.expect("only ordered values are compared by order");
                // The order is strict and total, so `a <= b` is `!(b < a)`.
                let (low, high) = if holds(Ordering::Less) == holds(Ordering::Equal) {
                    (right, left)
                } else {
                    (left, right)
                };
                Atom::new(order, [*low, *high]).within(TRUE).negated_if(holds(Ordering::Equal))
            }

            // Any other comparison names the targets first.
            (Reference(_), _) => {
                let targets = self.resolved(left.clone());
                return self
                    .then(targets, |translation, left| translation.compare(comparison, &left, right, sort));
            }
            (_, Reference(_)) => {
                let targets = self.resolved(right.clone());
                return self
                    .then(targets, |translation, right| translation.compare(comparison, left, &right, sort));
            }
        }))
    }

    /// Returns the results of `body` for all values of `local`. For a component type, there is one, with a name.
    pub(super) fn for_each<T>(
        &mut self,
        local: &Local,
        mut body: impl FnMut(&mut Self) -> Translated<T>,
    ) -> Translated<(Binder, Vec<T>)> {
        let bound = self.sort(&local.ty).map(|sort| (self.fresh(), sort));
        let terms = match (bound, finite_values(&local.ty, MAX_ITEMS)) {
            (Some((name, _)), _) => vec![Term::Element(name)],
            (None, Some(values)) => values.into_iter().map(Term::Constant).collect(),
            (None, None) => return unsupported(format!("`{}` has too many values", local.name)),
        };
        let results = terms.into_iter().map(|term| {
            self.budget.check()?;
            self.locals.insert(local.id, only(term));
            body(self)
        });
        Ok((bound, results.try_collect()?))
    }

    pub(super) fn condition(&mut self, expression: &Expr) -> Translated<Condition> {
        let Condition { holds, fault } = match &expression.kind {
            ExprKind::Not(inner) => {
                let Condition { holds, fault } = self.condition(inner)?;
                Condition { holds: holds.negated(), fault }
            }
            ExprKind::Present(flag) => {
                let Condition { holds, fault } = self.condition(flag)?;
                Condition { holds: Formula::constant(true), fault: Formula::any([fault, holds.negated()]) }
            }
            ExprKind::And(operands) => self.junction(true, operands)?,
            ExprKind::Or(operands) => self.junction(false, operands)?,

            ExprKind::Quantified(_, set, _) if subsets::is_eliminated(set) => {
                let Some(condition) =
                    subsets::eliminate_choice(self.protocol, expression, self.locals.keys().copied())
                else {
                    return unsupported(format!(
                        "a runtime error may depend on the choice of the set `{}`",
                        set.name
                    ));
                };
                self.condition(&condition)?
            }

            // The body is evaluated for every value, so any of them can cause a fault.
            ExprKind::Quantified(quantifier, local, body) => {
                let (bound, parts) = self.for_each(local, |translation| translation.condition(body))?;
                let (holds, faults): (Vec<_>, Vec<_>) =
                    parts.into_iter().map(|part| (part.holds, part.fault)).unzip();
                let holds = quantify(*quantifier == Quantifier::Forall, bound, holds);
                Condition { holds, fault: quantify(false, bound, faults) }
            }

            ExprKind::Formula(error) => {
                Condition { holds: self.error_formula(error)?, fault: Formula::constant(false) }
            }
            ExprKind::Deadlock => return unsupported("`deadlock` is an operand of the property"),

            _ => {
                let cases = self.literal(expression)?;
                let holds =
                    formula(&cases, |result| result.cloned().unwrap_or_else(|| Formula::constant(false)));
                Condition { holds, fault: fault(&cases) }
            }
        };
        Ok(Condition { holds: self.bounded(holds)?, fault: self.bounded(fault)? })
    }

    /// Translates a conjunction (`is_all`) or a disjunction.
    fn junction(&mut self, is_all: bool, operands: &[Expr]) -> Translated<Condition> {
        let parts: Vec<_> = operands.iter().map(|operand| self.condition(operand)).try_collect()?;

        // A fault counts only if no earlier operand has decided the result.
        let mut fault = Formula::constant(false);
        for part in parts.iter().rev() {
            let later = Formula::all([fault, part.holds.clone().negated_if(!is_all)]);
            fault = self.bounded(Formula::any([part.fault.clone(), later]))?;
        }
        let holds = Formula::junction(is_all, parts.into_iter().map(|part| part.holds));
        Ok(Condition { holds: self.with_merged_digits(holds), fault })
    }

    /// Translates the test that a value is in the subset with this `mask`.
    fn in_subset(&mut self, mask: &Term, [set, subject]: &[Expr; 2]) -> Translated<Cases<Formula>> {
        let possible = set.ty.member().and_then(|ty| finite_values(ty, MAX_ITEMS));
        let (Term::Constant(mask), Some(possible)) = (mask, possible) else {
            unreachable!("each subset of a finite type has a step of its own")
        };
        let members: Vec<_> = subset_members(*mask, possible).collect();

        let values = self.term(subject)?;
        self.then(values, |translation, value| {
            let mut equalities = Vec::new();
            for &member in &members {
                let cases = translation.compare(Comparison::Equal, &value, &Term::Constant(member), None)?;
                equalities.push(formula(&cases, |result| match result {
                    Some(holds) => holds.clone(),
                    None => unreachable!("a comparison has no fault"),
                }));
            }
            Ok(only(Formula::any(equalities)))
        })
    }

    /// Translates `expression`, which compares two terms. The result is [`inexact`] if they have too many pairs of cases.
    fn comparison(
        &mut self,
        expression: &Expr,
        comparison: Comparison,
        both: &[Expr; 2],
    ) -> Translated<Cases<Formula>> {
        let [left, right] = [self.term(&both[0])?, self.term(&both[1])?];
        let sort = both.iter().find_map(|side| self.sort(&side.ty));
        // The encoding of numbers compares a term with itself, in order to get its faults.
        let is_reflexive = comparison == Comparison::Equal && subsets::have_same_value(both);

        let exact = self.then(left.clone(), |translation, left| {
            translation.then(right.clone(), |translation, right| {
                if left.is_unknown() || right.is_unknown() {
                    if is_reflexive {
                        return Ok(only(Formula::constant(true)));
                    }
                    translation.note_approximation(expression.span);
                }
                translation.compare(comparison, &left, &right, sort)
            })
        });
        let Err(NoTheory::Unsupported(_)) = exact else { return exact };

        self.note_approximation(expression.span);
        let is_undefined = Formula::any([fault(&left), fault(&right)]);
        let result = if is_reflexive { Formula::constant(true) } else { inexact() };
        Ok(when([(is_undefined.negated(), Some(result)), (is_undefined, None)]))
    }

    /// Translates a Boolean expression whose operands are terms.
    fn literal(&mut self, expression: &Expr) -> Translated<Cases<Formula>> {
        match &expression.kind {
            ExprKind::Compare(comparison, both) => {
                if let Some(rewritten) = compare_with_size(self.protocol, *comparison, both) {
                    return self.literal(&rewritten);
                }
                if let Some(cases) = self.compare_tuples(*comparison, both)? {
                    return Ok(cases);
                }

                self.comparison(expression, *comparison, both)
            }
            ExprKind::Member(both) => {
                let masks = self.term(&both[0])?;
                self.then(masks, |translation, mask| translation.in_subset(&mask, both))
            }
            ExprKind::Related(relation, arguments) => {
                let Some(&field) = self.relations.get(relation) else {
                    return unsupported("a link has too many parameters");
                };
                let operands = self.terms(arguments)?;
                self.then(operands, |translation, operands| {
                    if operands.iter().any(Term::is_unknown) {
                        return Ok(only(inexact()));
                    }
                    let names = translation.elements(operands)?;
                    let related = |names| Atom::new(field, names).within(TRUE);
                    translation.then(names, |_, names| {
                        Ok(only(names.map_or_else(|| Formula::constant(false), related)))
                    })
                })
            }
            _ => {
                let values = self.term(expression)?;
                self.then(values, |translation, term| {
                    translation.compare(Comparison::NotEqual, &term, &Term::Constant(0), None)
                })
            }
        }
    }
}

/// Joins the results of [`Translation::for_each`].
pub(super) fn quantify(is_all: bool, bound: Binder, parts: Vec<Formula>) -> Formula {
    match (Formula::junction(is_all, parts), bound) {
        (body, None) => body,
        (body, Some((name, sort))) if is_all => Formula::forall(name, sort, body),
        (body, Some((name, sort))) => Formula::exists(name, sort, body),
    }
}
