//! Translates counts, sizes and parameters. They form linear terms, and a comparison of these becomes a threshold
//! variable. The comparison of one count with a small number becomes a formula with quantifiers instead.

use std::cmp::Ordering;

use itertools::Itertools;
use num_integer::gcd;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::{Atom, FALSE, Formula, Name, TRUE};
use paramcheck_rewriting_logic::theory::{MAX_ARITY, SortId};
use paramcheck_rewriting_logic::threshold::{Count, MAX_COUNTS, MAX_WEIGHT, Threshold};
use paramcheck_text::source::Span;

use super::conditions::weight;
use super::expression::{Cases, Condition, Term, fault, only, when};
use super::{MAX_ITEMS, NoTheory, Translated, Translation, component_sort, intervals, subsets};
use paramcheck_rewriting_protocol::model::{Arithmetic, Domain, Expr, Local, LocalId};

/// The greatest number of components that quantifiers count.
pub(super) const MAX_QUANTIFIED: i64 = 3;
/// The maximum number of threshold variables inside the counts of one comparison.
const MAX_INNER: usize = 4;
/// The greatest absolute value of a number in a linear term. No operation on two of them overflows.
pub(super) const MAX_NUMBER: i64 = 1 << 30;

/// A multiple of the number of components that satisfy a condition.
#[derive(Clone, Debug)]
struct Counted {
    factor: i64,
    /// The name of the component in the condition.
    name: Name,
    sort: SortId,
    /// The other free names of the condition.
    anchors: Vec<(Name, SortId)>,
    condition: Formula,
}

/// A linear combination of counts, parameters and sizes.
#[derive(Clone, Debug)]
pub(super) struct Linear {
    counts: Vec<Counted>,
    /// The factor of each parameter, and then of each size.
    coefficients: Vec<i64>,
    constant: i64,
    /// The position of the first count, parameter or size.
    span: Option<Span>,
}

impl Linear {
    /// Reports an unsupported use of the term. `problem` is a predicate.
    pub(super) fn declined<T>(&self, problem: &'static str) -> Translated<T> {
        Err(NoTheory::Count { span: self.span, problem })
    }

    fn numbers(&mut self) -> impl Iterator<Item = &mut i64> {
        let factors = self.counts.iter_mut().map(|count| &mut count.factor);
        factors.chain(&mut self.coefficients).chain([&mut self.constant])
    }

    fn checked(mut self) -> Translated<Linear> {
        if self.numbers().any(|number| !(-MAX_NUMBER..=MAX_NUMBER).contains(number)) {
            return self.declined("is combined with a number that is too large");
        }
        Ok(self)
    }

    fn times(mut self, factor: i64) -> Linear {
        self.numbers().for_each(|number| *number *= factor);
        self.counts.retain(|count| count.factor != 0);
        self
    }

    /// Returns the term for the case that a Boolean atom has the value `truth`.
    fn assuming(&self, atom: &Atom, truth: bool) -> Linear {
        let value = if truth { TRUE } else { FALSE };
        let mut linear = self.clone();
        for count in &mut linear.counts {
            count.condition = count.condition.map_literals(&|literal| match literal {
                Formula::Test(tested, values) if tested == atom => {
                    Formula::constant(values.bits() & value != 0)
                }
                _ => literal.clone(),
            });
        }
        linear
    }

    fn plus(mut self, other: Linear) -> Linear {
        self.counts.extend(other.counts);
        self.coefficients.iter_mut().zip(other.coefficients).for_each(|(sum, term)| *sum += term);
        self.constant += other.constant;
        self.span = self.span.or(other.span);
        self
    }
}

/// Whether quantifiers should express that a sum is at least `needed`: it is only tested for 0, or no threshold variable
/// can compare it.
fn is_small_sum(counts: &[Counted], needed: i64) -> bool {
    let is_mixed = counts.len() <= MAX_COUNTS && !counts.iter().map(|count| count.sort).all_equal();
    counts.iter().all(|count| count.factor > 0) && needed <= if is_mixed { MAX_QUANTIFIED } else { 1 }
}

impl Translation<'_> {
    fn constant_term(&self, constant: i64) -> Linear {
        Linear { counts: Vec::new(), coefficients: vec![0; self.theory.unknowns()], constant, span: None }
    }

    /// Returns the parameter or the size at this position among the unknowns.
    pub(super) fn unknown(&self, position: usize, span: Span) -> Cases {
        let mut linear = Linear { span: Some(span), ..self.constant_term(0) };
        linear.coefficients[position] = 1;
        only(Term::Linear(linear))
    }

    /// Translates `sum`, which adds up `body` for all values of `local`.
    pub(super) fn sum(&mut self, sum: &Expr, local: &Local, body: &Expr) -> Translated<Cases> {
        if local.ty.component().is_none() {
            let (_, summands) = self.for_each(local, |translation| translation.term(body))?;
            return match self.total(&summands) {
                Err(NoTheory::Unsupported(_)) => {
                    Ok(self.unknown_unless(sum, Formula::any(summands.iter().map(fault))))
                }
                exact => exact,
            };
        } else if body.ty.domain != Domain::Bool {
            return self.unknown_sum(sum, local, body);
        }

        let free =
            sum.free_names().into_iter().filter(|(_, usage)| !subsets::is_unknown(usage)).collect_vec();
        self.with_anchors(&free, Vec::new(), &|translation, anchors| {
            let (binder, mut conditions) =
                translation.for_each(local, |translation| translation.condition(body))?;
            let (name, sort) = binder.expect("a component has a name");
            let Condition { holds, fault } = conditions.remove(0);
            let fault = Formula::exists(name, sort, fault);
            let counts = vec![Counted { factor: 1, name, sort, anchors, condition: holds }];
            let linear = Linear { counts, span: Some(sum.span), ..translation.constant_term(0) };
            Ok(when([(fault.negated(), Some(Term::Linear(linear))), (fault, None)]))
        })
    }

    fn total(&mut self, summands: &[Cases]) -> Translated<Cases> {
        let mut total = only(Term::Constant(0));
        for summand in summands {
            total = self.then(total, |translation, left| {
                translation.then(summand.clone(), |translation, right| {
                    translation.arithmetic(Arithmetic::Add, &left, &right)
                })
            })?;
        }
        Ok(total)
    }

    /// Distinguishes cases until none of `locals` reads a field, and calls `next` with the elements among them.
    fn with_anchors(
        &mut self,
        locals: &[(LocalId, &Expr)],
        anchors: Vec<(Name, SortId)>,
        next: &impl Fn(&mut Self, Vec<(Name, SortId)>) -> Translated<Cases>,
    ) -> Translated<Cases> {
        let Some((&(id, usage), rest)) = locals.split_first() else { return next(self, anchors) };
        let original = self.locals[&id].clone();
        let resolved = self.then(original.clone(), |translation, term| Ok(translation.resolved(term)))?;
        let cases = self.then(resolved, |translation, term| {
            let mut anchors = anchors.clone();
            match (&term, translation.sort(&usage.ty)) {
                (Term::Element(name), Some(sort)) => anchors.push((*name, sort)),
                (Term::Linear(linear) | Term::Quotient(linear, _), _) => {
                    return linear.declined("is used inside another count");
                }
                _ => {}
            }
            translation.locals.insert(id, only(term));
            translation.with_anchors(rest, anchors, next)
        });
        self.locals.insert(id, original);
        cases
    }

    fn linear(&mut self, term: &Term) -> Translated<Linear> {
        match term {
            Term::Linear(linear) => Ok(linear.clone()),
            Term::Constant(value) => self.constant_term(*value).checked(),
            Term::Count(weights, offset) => {
                let mut linear = self.constant_term(*offset);
                // The states of one type that have the same weight share a count.
                for (ty, factor) in
                    weights.iter().map(|&(ty, state, _)| (ty, weight(weights, ty, state))).unique()
                {
                    let name = self.fresh();
                    linear.counts.push(Counted {
                        factor: i64::try_from(factor).unwrap_or(i64::MAX),
                        name,
                        sort: component_sort(ty),
                        anchors: Vec::new(),
                        condition: self.state_in((name, ty), |state| weight(weights, ty, state) == factor),
                    });
                }
                linear.checked()
            }
            _ => Err(NoTheory::Count {
                span: None,
                problem: "is combined with a variable that has many values",
            }),
        }
    }

    /// Applies an operator to terms that are not tables.
    pub(super) fn linear_arithmetic(
        &mut self,
        operator: Arithmetic,
        left: &Term,
        right: &Term,
    ) -> Translated<Linear> {
        let first = self.linear(left)?;
        let second = self.linear(right)?;
        match (operator, left, right) {
            (Arithmetic::Add, ..) => first.plus(second).checked(),
            (Arithmetic::Subtract, ..) => first.plus(second.times(-1)).checked(),
            (Arithmetic::Multiply, Term::Constant(factor), _) => second.times(*factor).checked(),
            (Arithmetic::Multiply, _, Term::Constant(factor)) => first.times(*factor).checked(),
            _ => first.declined("is in an expression that is not linear"),
        }
    }

    /// Returns the formula that the comparison of two terms has a result that satisfies `is_wanted`.
    pub(super) fn compare_linear(
        &mut self,
        left: &Term,
        right: &Term,
        is_wanted: impl Fn(Ordering) -> bool,
    ) -> Translated<Formula> {
        let difference = self.linear_arithmetic(Arithmetic::Subtract, left, right)?;
        self.has_sign(difference, [Ordering::Less, Ordering::Equal, Ordering::Greater].map(is_wanted))
    }

    /// Returns a threshold variable inside the counts of a term that has the same value for all counted components.
    fn inner_threshold(&self, linear: &Linear) -> Option<Atom> {
        let mut inner = Vec::new();
        for count in &linear.counts {
            let is_anchor = |name: &Name| count.anchors.iter().any(|(anchor, _)| anchor == name);
            let thresholds =
                count.condition.atoms().filter(|atom| self.theory.fields[atom.field].is_threshold());
            inner.extend(thresholds.filter(|atom| atom.arguments.iter().all(is_anchor)));
        }
        if inner.iter().unique().count() <= MAX_INNER { inner.first().copied().cloned() } else { None }
    }

    /// Removes the pairs of counts whose sum is 0.
    fn cancel(&self, linear: &mut Linear) {
        let normal = |count: &Counted| {
            let names = count.anchors.iter().map(|(name, _)| *name).chain([count.name]).collect_vec();
            self.theory.normalized(&count.condition, &names)
        };

        for count in std::mem::take(&mut linear.counts) {
            let opposite = linear.counts.iter().position(|other| {
                other.factor == -count.factor
                    && other.sort == count.sort
                    && other.anchors == count.anchors
                    && ![other, &count].iter().any(|summand| intervals::is_inexact(&summand.condition))
                    && normal(other) == normal(&count)
            });
            match opposite {
                Some(position) => {
                    linear.counts.remove(position);
                }
                None => linear.counts.push(count),
            }
        }
    }

    /// Returns the formula that a term has a `wanted` sign. The signs are negative, zero and positive.
    fn has_sign(&mut self, mut difference: Linear, mut wanted: [bool; 3]) -> Translated<Formula> {
        // A threshold variable cannot be defined by another, so each value of that is a separate case.
        if let Some(inner) = self.inner_threshold(&difference) {
            let mut cases = Vec::new();
            for truth in [true, false] {
                let has_sign = self.has_sign(difference.assuming(&inner, truth), wanted)?;
                cases.push(Formula::all([inner.within(TRUE).negated_if(!truth), has_sign]));
            }
            return Ok(Formula::any(cases));
        }
        self.cancel(&mut difference);

        // A comparison and its mirror image share one threshold variable.
        if difference.numbers().find(|number| **number != 0).is_some_and(|first| *first < 0) {
            difference = difference.times(-1);
            wanted.reverse();
        }
        let mut reaches = |least| self.reaches(&difference, least);
        Ok(match wanted {
            [less, equal, greater] if equal == greater => reaches(0)?.negated_if(less),
            [less, equal, _] if less == equal => reaches(1)?.negated_if(less),
            [less, ..] => Formula::all([reaches(0)?, reaches(1)?.negated()]).negated_if(less),
        })
    }

    /// Returns the formula that a term, whose first factor is positive, is at least `least`, which is 0 or 1.
    fn reaches(&mut self, linear: &Linear, least: i64) -> Translated<Formula> {
        let constant = linear.constant - least;

        // A constant needs no threshold variable. Nor does one count with a small bound, or a small sum.
        if linear.coefficients.iter().all(|coefficient| *coefficient == 0) {
            match &linear.counts[..] {
                [] => return Ok(Formula::constant(constant >= 0)),
                [count] if count.factor * MAX_QUANTIFIED + constant >= 0 => {
                    return Ok(self.several(count, -constant.div_euclid(count.factor), &[]));
                }
                counts if is_small_sum(counts, -constant) => return Ok(self.sum_reaches(counts, -constant)),
                _ => {}
            }
        }

        // The free names of the counts become the arguments of the variable.
        let (anchors, sorts): (Vec<_>, Vec<_>) =
            linear.counts.iter().flat_map(|count| count.anchors.iter().copied()).unique().unzip();
        let scale = linear.counts.iter().map(|count| count.factor).fold(0, gcd).max(1);
        self.check_threshold(linear, anchors.len(), scale)?;

        let counts = linear.counts.iter().map(|count| {
            let names = [&anchors[..], &[count.name]].concat();
            let rename = |name| names.iter().position(|other| *other == name).map_or(name, element);
            // Renaming sorts the literals, so that equal conditions get the same normal form.
            let condition = count.condition.renamed(&rename);
            let free = (0..names.len()).map(element).collect_vec();
            Count { weight: count.factor / scale, condition: self.theory.normalized(&condition, &free) }
        });
        let threshold = Threshold {
            sort: linear.counts.first().map_or(SortId::new(0), |count| count.sort),
            counts: counts.collect(),
            scale,
            coefficients: linear.coefficients.clone(),
            constant,
        };

        let field = self.theory.define_threshold(&sorts, threshold);
        self.is_strict.entry(field).or_insert(least == 1);
        Ok(Atom::new(field, anchors).within(TRUE))
    }

    /// Declines a term that no threshold variable with this arity can compare. `scale` divides the factors of its counts.
    fn check_threshold(&self, linear: &Linear, arity: usize, scale: i64) -> Translated<()> {
        let conditions = || linear.counts.iter().map(|count| &count.condition);
        if arity > MAX_ARITY {
            return linear.declined("depends on more than eight components or values");
        } else if !linear.counts.iter().map(|count| count.sort).all_equal() {
            return linear.declined("is compared with a count of another type");
        } else if linear.counts.len() > MAX_COUNTS
            || linear.counts.iter().any(|count| count.factor.abs() > MAX_WEIGHT * scale)
            || self.theory.fields.len() >= MAX_ITEMS
        {
            return linear.declined("is in a comparison that is too large");
        } else if conditions().any(|condition| self.theory.has_threshold(condition)) {
            return linear.declined("contains another count");
        } else if conditions().any(intervals::is_inexact) {
            return linear.declined("depends on a variable that has many values");
        }
        Ok(())
    }

    /// Returns the formula that a sum of counts with positive factors is at least `needed`.
    fn sum_reaches(&mut self, counts: &[Counted], needed: i64) -> Formula {
        if needed <= 0 {
            return Formula::constant(true);
        }
        let Some((first, others)) = counts.split_first() else { return Formula::constant(false) };

        let mut cases = Vec::new();
        for share in 0..=(needed + first.factor - 1) / first.factor {
            let rest = self.sum_reaches(others, needed - share * first.factor);
            cases.push(Formula::all([self.several(first, share, &[]), rest]));
        }
        Formula::any(cases)
    }

    /// Returns the formula that at least `needed` components other than `used` satisfy the condition of a count.
    fn several(&mut self, count: &Counted, needed: i64, used: &[Name]) -> Formula {
        if needed <= 0 {
            return Formula::constant(true);
        }
        let name = self.fresh();
        let distinct = used.iter().map(|other| Formula::same(*other, name, false));
        let condition = count.condition.renamed(&|other| if other == count.name { name } else { other });
        let rest = self.several(count, needed - 1, &[used, &[name]].concat());
        Formula::exists(name, count.sort, Formula::all(distinct.chain([condition, rest])))
    }
}
