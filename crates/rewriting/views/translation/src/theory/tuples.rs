//! Translates the comparison of a count over several names with a small number, such as `#net <= 1` for a set of records.
//!
//! A threshold variable counts single components. But "at least k tuples" is a formula with quantifiers, which is built
//! from the innermost name outward.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_logic::formula::{Formula, Name};
use paramcheck_rewriting_logic::theory::SortId;
use paramcheck_rewriting_protocol::model::{Domain, Expr, ExprKind};

use super::counts::MAX_QUANTIFIED;
use super::expression::{Cases, Condition, when};
use super::{NoTheory, Translated, Translation};

/// The maximum number of subformulas of a [`Tally`].
const MAX_SUBFORMULAS: usize = 2_000;

/// A count in unary, up to some limit.
struct Tally {
    /// Entry `k` says that the count is at least `k`.
    at_least: Vec<Formula>,
    fault: Formula,
}

impl Tally {
    fn zero(limit: usize) -> Tally {
        Tally {
            at_least: (0..=limit).map(|k| Formula::constant(k == 0)).collect(),
            fault: Formula::constant(false),
        }
    }

    fn plus(self, other: Tally) -> Tally {
        let mut at_least = Vec::new();
        for total in 0..self.at_least.len() {
            let shares = (0..=total)
                .map(|share| [self.at_least[share].clone(), other.at_least[total - share].clone()]);
            at_least.push(Formula::any(shares.map(Formula::all)));
        }
        Tally { at_least, fault: Formula::any([self.fault, other.fault]) }
    }
}

/// Whether `expression` is a count in which one component can contribute more than 1.
fn counts_tuples(expression: &Expr) -> bool {
    let ExprKind::Sum(local, body) = &expression.kind else { return false };
    body.is_count() && (local.ty.component().is_some() || counts_tuples(body))
}

impl Translation<'_> {
    /// Translates a comparison, or returns `None` unless it compares a count of tuples with a small number.
    pub(super) fn compare_tuples(
        &mut self,
        comparison: Comparison,
        sides: &[Expr; 2],
    ) -> Translated<Option<Cases<Formula>>> {
        let Some(side) = sides.iter().position(counts_tuples) else { return Ok(None) };
        let ExprKind::Constant(bound @ 0..MAX_QUANTIFIED) = sides[1 - side].kind else { return Ok(None) };
        let bound = bound as usize;

        // The results for a count that is less than the bound, equal to it, and greater.
        let mut results = [0, 1, 2].map(|count| comparison.holds(count, 1));
        if side == 1 {
            results.reverse();
        }
        let [less, equal, greater] = results;

        let Tally { at_least, fault } = self.tally(&sides[side], bound + 1)?;
        let differs_from_less = if equal == greater {
            at_least[bound].clone()
        } else if equal == less {
            at_least[bound + 1].clone()
        } else {
            Formula::all([at_least[bound].clone(), at_least[bound + 1].negated()])
        };
        Ok(Some(when([(fault.negated(), Some(differs_from_less.negated_if(less))), (fault, None)])))
    }

    /// Translates a sum, or the condition inside it. `limit` is positive.
    fn tally(&mut self, count: &Expr, limit: usize) -> Translated<Tally> {
        let mut total = Tally::zero(limit);
        let ExprKind::Sum(local, body) = &count.kind else {
            assert_eq!(count.ty.domain, Domain::Bool, "the body of a count is a condition or another count");
            let Condition { holds, fault } = self.condition(count)?;
            total.at_least[1] = holds;
            return Ok(Tally { fault, ..total });
        };

        let (binder, summands) = self.for_each(local, |translation| translation.tally(body, limit))?;
        for mut summand in summands {
            if let Some((name, sort)) = binder {
                let at_least =
                    (0..=limit).map(|needed| self.contribute(&summand, name, sort, needed, &[])).collect();
                summand = Tally { at_least, fault: Formula::exists(name, sort, summand.fault) };
            }

            total = total.plus(summand);
            if total.at_least.iter().flat_map(Formula::subformulas).nth(MAX_SUBFORMULAS).is_some() {
                return Err(NoTheory::Count {
                    span: Some(count.span),
                    problem: "is in a comparison that is too large",
                });
            }
        }
        Ok(total)
    }

    /// Returns the formula that the components other than `used` contribute at least `needed` together. `each` is the
    /// contribution of the component `name`.
    fn contribute(
        &mut self,
        each: &Tally,
        name: Name,
        sort: SortId,
        needed: usize,
        used: &[Name],
    ) -> Formula {
        if needed == 0 {
            return Formula::constant(true);
        }

        let next = self.fresh();
        let mut ways = Vec::new();
        for share in 1..=needed {
            let of_next = each.at_least[share].renamed(&|other| if other == name { next } else { other });
            let rest = self.contribute(each, name, sort, needed - share, &[used, &[next]].concat());
            ways.push(Formula::all([of_next, rest]));
        }

        let distinct = used.iter().map(|other| Formula::same(*other, next, false));
        Formula::exists(next, sort, Formula::all(distinct.chain([Formula::any(ways)])))
    }
}
