//! Over-approximates unbounded numbers by ordered values.
//!
//! Each constant becomes a shared variable, and `init` orders them. Each sum becomes a further parameter of its
//! action, and the guard states facts that hold for the exact sum. So every run with numbers is a run of the
//! translation.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison::{self, AtLeast, AtMost, Equal, Greater, Less};
use paramcheck_rewriting_protocol::numbers::{self, Number, NumberType, Operand};
use paramcheck_rewriting_syntax::ast::Item;
use paramcheck_rewriting_syntax::ast::data::{self, Expression, Operator, Parameters, TypeBody};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::formula::{Scope, Typed};
use super::{Sort, Translation, Translator};
use crate::build::{self, ident};
use crate::syntax::{Sum, Term};
use crate::{invalid, out_of_range, too_large, unsupported};

/// The maximum number of constants of an ordered type. Each adds a variable, and a fact to every sum.
const MAX_CONSTANTS: usize = 32;

/// The maximum number of different sums in a transition. The steps are exponential in it.
const MAX_SUMS: usize = 8;

/// The sums of one transition.
#[derive(Default)]
pub(super) struct Sums {
    pub(super) exact: Vec<numbers::Sum>,
    /// The parameter that stands for each sum.
    pub(super) parameters: Vec<Parameters>,
    /// The conditions on these parameters.
    pub(super) facts: Vec<Expression>,
}

/// A comparison with a constant.
#[derive(Clone, Copy, Debug)]
struct Bound(Comparison, Number);

/// A bound on a number, and a bound that follows for its sum with a constant.
#[derive(Debug)]
struct Shift {
    base: Bound,
    sum: Bound,
}

/// Returns what the position of a number among the `constants` implies for its position after `step` is added.
fn shifts(ty: NumberType, constants: &BTreeSet<Number>, step: Number) -> Vec<Shift> {
    let mut shifts = Vec::new();
    for &constant in constants {
        let mut add = |base, sum| shifts.push(Shift { base: Bound(base, constant), sum });
        match constant.plus(1, step) {
            Some(moved) if constants.contains(&moved) => {
                [Less, Equal, Greater].into_iter().for_each(|order| add(order, Bound(order, moved)));
            }
            Some(moved) => {
                // A bound by `constant` itself follows from the sign of the step.
                if let Some(&above) = constants.range(moved..).next().filter(|above| **above != constant) {
                    add(AtMost, Bound(Less, above));
                }
                if let Some(&below) = constants.range(..moved).next_back().filter(|below| **below != constant)
                {
                    add(AtLeast, Bound(Greater, below));
                }
            }
            None => {}
        }
        // A counter skips no integer.
        if ty == NumberType::Integer && step == Number::ONE {
            add(Less, Bound(AtMost, constant));
        } else if ty == NumberType::Integer && step.plus(1, Number::ONE) == Some(Number::ZERO) {
            add(Greater, Bound(AtLeast, constant));
        }
    }
    shifts
}

/// Returns the comparison of `x + increment` with `x`, given the sign of the increment.
fn direction(sign: i64) -> Comparison {
    match sign {
        ..0 => Less,
        0 => Equal,
        1.. => Greater,
    }
}

fn compare(comparison: Comparison, left: &Expression, right: &Expression) -> Expression {
    build::binary(Operator::Compare(comparison), [left.clone(), right.clone()], left.span)
}

fn sort_of(ty: NumberType) -> Sort<'static> {
    match ty {
        NumberType::Integer => Sort::INT,
        NumberType::Real => Sort::REAL,
    }
}

/// Returns the variable for a constant, such as `Int'0` or `Real'minus0_5`. Names in Cubicle have no primes.
fn constant_name(ty: NumberType, number: Number) -> String {
    let prefix = if ty == NumberType::Integer { "Int" } else { "Real" };
    format!("{prefix}'{number}").replace('-', "minus").replace('.', "_")
}

pub(super) fn integer(value: i64, span: Span) -> Translation<Number> {
    Number::ZERO.plus(value, Number::ONE).ok_or_else(|| out_of_range(span))
}

impl<'a> Translator<'a> {
    /// Translates a constant of a type that is over-approximated.
    pub(super) fn constant(&mut self, ty: NumberType, number: Number, span: Span) -> Translation<Typed<'a>> {
        let constants = self.approximated.entry(ty).or_default();
        if constants.len() == MAX_CONSTANTS && !constants.contains(&number) {
            let construct = format!("arithmetic with more than {MAX_CONSTANTS} different constants");
            return Err(unsupported(
                &construct,
                span,
                "use an enumeration for the numbers that only name states",
            ));
        }
        constants.insert(number);
        Ok(Typed { expression: build::name(constant_name(ty, number), span), sort: sort_of(ty) })
    }

    /// Translates a sum to a parameter of the current action.
    pub(super) fn sum(&mut self, scope: &mut Scope<'a>, sum: &'a Sum) -> Translation<Typed<'a>> {
        let span = sum.span;
        let Some(mut sums) = scope.sums.take() else {
            let help = "let a transition store the sum in a variable, and use that variable here";
            return Err(unsupported("arithmetic outside a transition", span, help));
        };
        let Typed { expression: base, sort } = self.term(scope, &sum.base)?;
        let Some(ty) = [NumberType::Integer, NumberType::Real].into_iter().find(|ty| sort_of(*ty) == sort)
        else {
            return Err(invalid(
                format!("the type `{}` has no arithmetic", sort.0),
                span,
                "use `int` or `real`",
            ));
        };
        self.approximated.entry(ty).or_default();
        // A constant increment needs no variable.
        let increment = match (&sum.increment, ty) {
            (Term::Number(..), _) | (Term::Real(..), NumberType::Real) => None,
            (term, _) => Some(self.term(scope, term)?.of_sort(sort)?),
        };
        let exact = numbers::Sum {
            base: operand(scope, &sum.base)?,
            factor: sum.factor,
            increment: operand(scope, &sum.increment)?,
        };
        let earlier = sums.exact.iter().position(|earlier| *earlier == exact);
        // A constant base can have either type.
        let earlier = if matches!(exact.base, Operand::Read { .. }) { earlier } else { None };
        let name = format!("Sum'{}", earlier.unwrap_or(sums.exact.len()) + 1);
        let result = build::name(&name, span);
        if earlier.is_none() {
            if sums.exact.len() == MAX_SUMS {
                return Err(too_large(&format!("a transition with more than {MAX_SUMS} sums"), span));
            }
            if let Operand::Number(number) = exact.increment {
                let step = Number::ZERO.plus(sum.factor, number).ok_or_else(|| out_of_range(span))?;
                sums.facts.extend(self.facts_of_step(ty, step, &base, &result));
            } else if let Some(increment) = increment {
                let zero = self.constant(ty, Number::ZERO, span)?.expression;
                for sign in [1, 0, -1] {
                    let premise = compare(direction(sign), &increment, &zero);
                    let conclusion = compare(direction(sign * sum.factor.signum()), &result, &base);
                    sums.facts.push(build::binary(Operator::Implies, [premise, conclusion], span));
                }
            }
            sums.exact.push(exact);
            sums.parameters
                .push(Parameters { names: vec![ident(name, span)], domain: sort.translated(span) });
        }
        scope.sums = Some(sums);
        Ok(Typed { expression: result, sort })
    }

    /// Returns conditions that hold if `sum` is `base + step`.
    fn facts_of_step(
        &self,
        ty: NumberType,
        step: Number,
        base: &Expression,
        sum: &Expression,
    ) -> Vec<Expression> {
        let bounded = |value, Bound(comparison, number)| {
            compare(comparison, value, &build::name(constant_name(ty, number), sum.span))
        };
        let mut facts = vec![compare(direction(step.cmp(&Number::ZERO) as i64), sum, base)];
        for shift in shifts(ty, &self.approximated[&ty], step) {
            let sides = [bounded(base, shift.base), bounded(sum, shift.sum)];
            facts.push(build::binary(Operator::Implies, sides, sum.span));
        }
        facts
    }

    /// Declares the ordered type for `ty` and its constants at `span`, and orders the constants at `init`.
    pub(super) fn define_ordered(&mut self, ty: NumberType, span: Span, init: Span) {
        let sort = sort_of(ty);
        self.define_type(sort.0, TypeBody::Ordered, span);
        let Some(constants) = self.approximated.get(&ty) else { return };
        let names = constants.iter().map(|number| constant_name(ty, *number)).collect_vec();
        self.numbers.types.insert(sort.0.to_owned(), ty);
        self.numbers.constants.extend(names.iter().cloned().zip(constants.iter().copied()));
        // The constants come first, so that the search for initial states can prune early.
        let declarations = names.iter().map(|name| data::Variables {
            declared: vec![data::Declared { name: ident(name, span), indices: Vec::new() }],
            domain: sort.translated(span),
            initial: Some(build::name("any", span)),
            span,
        });
        self.items.splice(0..0, declarations.map(|variables| (span.start, Item::Variables(variables))));
        let pairs = names.iter().map(|name| build::name(name, init)).tuple_windows();
        if let Some(condition) = build::and(pairs.map(|(low, high)| compare(Less, &low, &high))) {
            self.items.push((init.start, Item::Initial(data::Constraint { condition, span: init })));
        }
    }
}

/// Returns a well-typed summand. It must have one value per step, since it determines a parameter.
fn operand(scope: &Scope<'_>, term: &Term) -> Translation<Operand> {
    let access = match term {
        Term::Number(value, span) => return integer(*value, *span).map(Operand::Number),
        Term::Real(number, _) => return Ok(Operand::Number(*number)),
        Term::Access(access) => access,
        Term::Sum(_) => unreachable!("sums are not nested"),
    };
    let declined = |name: &Ident| {
        let help = "add only variables, and array elements whose indices are parameters of the transition";
        unsupported(&format!("a sum that depends on `{}`", name.text), name.span, help)
    };
    if scope.local(&access.name).is_some() {
        return Err(declined(&access.name));
    }
    let position = |index| {
        let local = scope.local(index)?;
        scope.excluded.iter().position(|parameter| parameter.text == local.translated)
    };
    let parameters = access.indices.iter().map(|index| position(index).ok_or_else(|| declined(index)));
    Ok(Operand::Read { variable: access.name.text.clone(), parameters: parameters.try_collect()? })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn holds(Bound(comparison, constant): Bound, number: Number) -> bool {
        match comparison {
            AtMost => number <= constant,
            AtLeast => number >= constant,
            strict => strict == direction(number.cmp(&constant) as i64),
        }
    }

    #[test]
    fn every_fact_holds_for_the_exact_sum() {
        for (ty, unit) in [(NumberType::Integer, "1"), (NumberType::Real, "0.5")] {
            let number = |count| Number::ZERO.plus(count, Number::parse(unit).unwrap()).unwrap();
            for (constants, step) in (-2..4).map(number).powerset().cartesian_product((-3..4).map(number)) {
                for shift in shifts(ty, &BTreeSet::from_iter(constants), step) {
                    for base in (-7..8).map(number).filter(|base| holds(shift.base, *base)) {
                        assert!(holds(shift.sum, base.plus(1, step).unwrap()), "{base} + {step}: {shift:?}");
                    }
                }
            }
        }
    }
}
