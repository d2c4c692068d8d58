//! Translates the arithmetic that the logic lacks. A linear term that is divided by a constant stays exact, as in
//! `#Node / 2`. Every other result is [unknown](Term::Unknown): a comparison with it is [`inexact`], and storing it
//! assigns any value. So a computation that a property does not depend on does not cost its proof.

use std::cmp::Ordering;

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::theory::ErrorStates;
use paramcheck_rewriting_protocol::model::{Arithmetic, Expr, Local, NONE, Type, is_same};
use paramcheck_text::source::Span;

use super::counts::MAX_NUMBER;
use super::expression::{Cases, Term, fault, formula, only, quantify, when};
use super::intervals::{Interval, inexact};
use super::{NoTheory, Translated, Translation};

/// The possible signs of an unknown value. An element counts as not negative, and `none` as negative.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Sign {
    Any,
    Nonnegative,
    Positive,
}

impl Sign {
    /// Returns the signs of the values of `ty` other than `none`.
    fn of(ty: &Type) -> Sign {
        match ty.ends().map(|[low, _]| low) {
            Some(..0) => Sign::Any,
            Some(0) | None => Sign::Nonnegative,
            Some(1..) => Sign::Positive,
        }
    }

    /// Returns the formula that comparing such a value with `constant` has a result that satisfies `is_wanted`.
    pub(super) fn compare(self, constant: i64, is_wanted: impl Fn(Ordering) -> bool) -> Formula {
        let low = match self {
            Sign::Any => return inexact(),
            Sign::Nonnegative => 0,
            Sign::Positive => 1,
        };
        Interval { low, high: i64::MAX }.compare(Interval::point(constant.min(i64::MAX - 1)), is_wanted)
    }
}

impl Term {
    /// Returns the result of `operator` if nothing is known about its left operand.
    pub(super) fn unknown_result(operator: Arithmetic, right: &Term) -> Term {
        match (operator, right) {
            (Arithmetic::Modulo, Term::Constant(divisor)) => Interval { low: 0, high: divisor - 1 }.term(),
            _ => Term::Unknown(Sign::Any),
        }
    }
}

/// The computations whose results are unknown to a theory.
#[derive(Clone, Debug, Default)]
pub struct Approximations {
    /// Their positions in the model.
    pub spans: Vec<Span>,
    /// The first unsupported use of a count among them.
    pub count: Option<NoTheory>,
    /// Whether one is in a property that the model does not declare.
    pub has_undeclared: bool,
}

impl Approximations {
    /// Whether the theory computes all results.
    pub fn is_empty(&self) -> bool {
        self.spans.is_empty() && !self.has_undeclared
    }
}

impl Translation<'_> {
    /// Whether an error condition comes from the text of the model.
    pub(super) fn is_declared(&self, error: &Expr) -> bool {
        let is_it = |declared: &Expr| declared.span == error.span && is_same(declared, error, &[]);
        self.protocol.properties.iter().any(|property| is_it(&property.error))
            || is_it(&self.protocol.deadlock())
    }

    /// Translates an error condition without reporting its positions, which may refer to another text.
    pub(super) fn undeclared_error(&mut self, error: &Expr) -> Translated<ErrorStates> {
        let earlier = std::mem::take(&mut self.approximated);
        let mut goal = self.error(error);
        let own = std::mem::replace(&mut self.approximated, earlier);

        self.approximated.has_undeclared |= !own.is_empty();
        if let Err(NoTheory::Count { span, .. }) = &mut goal {
            *span = None;
        }
        goal
    }

    /// Records that the result of a computation with a count is unknown for this reason.
    fn note_count(&mut self, reason: NoTheory) {
        if let NoTheory::Count { span: Some(span), .. } = reason
            && span != Span::default()
        {
            self.note_approximation(span);
            self.approximated.count.get_or_insert(reason);
        }
    }

    /// Records that the result at `span` is unknown. Of nested positions, only the outermost is kept.
    pub(super) fn note_approximation(&mut self, span: Span) {
        let includes = |outer: Span, inner: Span| outer.start <= inner.start && inner.end <= outer.end;

        // A condition that lowering derives from a step has no position. It only repeats the expressions of that step.
        let spans = &mut self.approximated.spans;
        if span != Span::default() && !spans.iter().any(|known| includes(*known, span)) {
            spans.retain(|known| !includes(span, *known));
            spans.push(span);
        }
    }

    /// Returns an unknown value for `expression`, unless it has this `fault`.
    pub(super) fn unknown_unless(&mut self, expression: &Expr, fault: Formula) -> Cases {
        self.note_approximation(expression.span);
        when([(fault.negated(), Some(Term::Unknown(Sign::of(&expression.ty)))), (fault, None)])
    }

    /// Adds the sign that the type of `expression` implies to its unknown `results`.
    pub(super) fn refined(&mut self, expression: &Expr, mut results: Cases) -> Cases {
        for case in &mut results {
            if let Some(Term::Unknown(sign)) = &mut case.result {
                *sign = Sign::of(&expression.ty).max(*sign);
                self.note_approximation(expression.span);
            }
        }
        results
    }

    /// Returns an arbitrary value of the type of a variable.
    pub(super) fn any_value(&self, ty: &Type) -> Cases {
        let element = Term::Unknown(Sign::Nonnegative);
        match self.sort(ty) {
            None => only(Interval::of(ty).term()),
            Some(_) if ty.is_optional => {
                when([(inexact(), Some(element)), (inexact(), Some(Term::Constant(NONE)))])
            }
            Some(_) => only(element),
        }
    }

    /// Approximates `sum`, which adds up the number `body` for all components `local`.
    pub(super) fn unknown_sum(&mut self, sum: &Expr, local: &Local, body: &Expr) -> Translated<Cases> {
        let (binder, faults) = self.for_each(local, |translation| Ok(fault(&translation.term(body)?)))?;
        Ok(self.unknown_unless(sum, quantify(false, binder, faults)))
    }

    /// Tests that `term`, the value of `expression`, is in the range `ty`, and replaces it by any value of that range.
    pub(super) fn forgotten(&mut self, expression: &Expr, term: &Term, ty: &Type) -> Translated<Cases> {
        self.note_approximation(expression.span);
        let allowed = Interval::of(ty);
        let possible = Interval::of(&expression.ty);

        let mut excesses = Vec::new();
        if possible.low < allowed.low {
            excesses.push(self.exceeds(term, Comparison::Less, allowed.low)?);
        }
        if possible.high > allowed.high {
            excesses.push(self.exceeds(term, Comparison::Greater, allowed.high)?);
        }
        let is_outside = Formula::any(excesses);
        Ok(when([(is_outside.negated(), Some(allowed.term())), (is_outside, None)]))
    }

    /// Returns the formula that an integer is beyond the `end` of a range, on the side of `comparison`.
    fn exceeds(&mut self, term: &Term, comparison: Comparison, end: i64) -> Translated<Formula> {
        let is_beyond = self.compares(term, comparison, end)?;

        // The comparison with a large end is approximated, but it implies an exact one.
        let nearer =
            if comparison == Comparison::Less { end.max(-MAX_NUMBER / 2) } else { end.min(MAX_NUMBER / 2) };
        if nearer == end {
            return Ok(is_beyond);
        }
        Ok(Formula::all([is_beyond, self.compares(term, comparison, nearer)?]))
    }

    /// Returns the formula that an integer compares with `constant` in this way.
    fn compares(&mut self, term: &Term, comparison: Comparison, constant: i64) -> Translated<Formula> {
        let cases = self.compare(comparison, term, &Term::Constant(constant), None)?;
        Ok(formula(&cases, |result| result.cloned().expect("a comparison has no fault")))
    }

    /// Applies `/` or `%`, which has a fault unless the divisor is positive.
    pub(super) fn division(&mut self, operator: Arithmetic, left: &Term, right: &Term) -> Translated<Cases> {
        let divisors = self.resolved(right.clone());
        let divisors = self.then(divisors, |translation, divisor| {
            let is_positive = translation.compares(&divisor, Comparison::Greater, 0)?;
            let positive = match divisor {
                Term::Interval(Interval { low, high }) => Interval { low: low.max(1), high }.term(),
                other => other,
            };
            Ok(when([(is_positive.clone(), Some(positive)), (is_positive.negated(), None)]))
        })?;
        self.then(divisors, |translation, divisor| translation.arithmetic(operator, left, &divisor))
    }

    /// Applies an operator to terms that are not tables, of which one has a count, a size or a parameter.
    pub(super) fn symbolic_result(
        &mut self,
        operator: Arithmetic,
        left: &Term,
        right: &Term,
    ) -> Translated<Term> {
        match self.exact_result(operator, left, right) {
            Err(reason @ NoTheory::Count { .. }) => {
                self.note_count(reason);
                Ok(Term::unknown_result(operator, right))
            }
            result => result,
        }
    }

    fn exact_result(&mut self, operator: Arithmetic, left: &Term, right: &Term) -> Translated<Term> {
        use Arithmetic::{Add, Divide, Multiply, Subtract};
        let mut linear = |operator, left: &Term, right: &Term| self.linear_arithmetic(operator, left, right);

        Ok(match (left, operator, right) {
            (_, Divide, Term::Constant(divisor)) => {
                Term::Quotient(linear(Add, left, &Term::Constant(0))?, *divisor)
            }
            // a / d + b = (a + b * d) / d
            (Term::Quotient(dividend, divisor), Add | Subtract, other)
            | (other, Add, Term::Quotient(dividend, divisor)) => {
                let scaled = Term::Linear(linear(Multiply, other, &Term::Constant(*divisor))?);
                Term::Quotient(linear(operator, &Term::Linear(dividend.clone()), &scaled)?, *divisor)
            }
            // -(a / d) = (d - 1 - a) / d
            (_, Subtract, Term::Quotient(dividend, divisor)) => {
                let negated =
                    linear(Subtract, &Term::Constant(divisor - 1), &Term::Linear(dividend.clone()))?;
                self.exact_result(Add, left, &Term::Quotient(negated, *divisor))?
            }
            _ => Term::Linear(linear(operator, left, right)?),
        })
    }

    /// Returns the formula that the comparison of two such terms has a result that satisfies `is_wanted`.
    pub(super) fn compare_symbolic(
        &mut self,
        left: &Term,
        right: &Term,
        is_wanted: impl Fn(Ordering) -> bool,
    ) -> Translated<Formula> {
        match self.compare_exactly(left, right, is_wanted) {
            Err(reason @ NoTheory::Count { .. }) => {
                self.note_count(reason);
                Ok(inexact())
            }
            result => result,
        }
    }

    fn compare_exactly(
        &mut self,
        left: &Term,
        right: &Term,
        is_wanted: impl Fn(Ordering) -> bool,
    ) -> Translated<Formula> {
        let difference = self.exact_result(Arithmetic::Subtract, left, right)?;
        let Term::Quotient(dividend, divisor) = difference else {
            return self.compare_linear(&difference, &Term::Constant(0), is_wanted);
        };

        // The quotient is 0 if the dividend is from 0 to `divisor - 1`.
        let dividend = Term::Linear(dividend);
        let mut exceptions = Vec::new();
        for (side, last) in [(Ordering::Less, 0), (Ordering::Greater, divisor - 1)] {
            if is_wanted(side) != is_wanted(Ordering::Equal) {
                exceptions.push(
                    self.compare_linear(&dividend, &Term::Constant(last), |ordering| ordering == side)?,
                );
            }
        }
        Ok(Formula::any(exceptions).negated_if(is_wanted(Ordering::Equal)))
    }
}
