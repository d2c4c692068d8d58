//! Differences of natural numbers, and the bounds on them that follow from the enclosing conditions.
//!
//! The encoding omits the tests that these bounds decide. For example, `i < #s & s[i] == x` needs no test of the index.
//! Such tests would be redundant in an instance, but they make proofs for all sizes much harder to find.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;

use super::numbers::MAX_CHAIN;
use crate::model::{Arithmetic, Domain, Expr, ExprKind, LocalId, MAX_COUNT, Protocol, Type, build, is_same};

/// The maximum number of facts. Further ones are ignored.
const MAX_FACTS: usize = 32;

/// The maximum number of [`cases`] into which a computation is split.
const MAX_CASES: usize = 256;

/// A local name or a read, whose value is a natural number that fits the instance; `None` for 0.
pub(super) type Atom<'e> = Option<&'e Expr>;

/// The integer `plus - minus + offset`, with further terms that consist of parameters.
#[derive(Default)]
pub(super) struct Difference<'e> {
    pub(super) plus: Atom<'e>,
    pub(super) minus: Atom<'e>,
    pub(super) offset: i64,
    /// The further terms, each with the operator before it.
    pub(super) parameters: Vec<(Arithmetic, &'e Expr)>,
}

impl<'e> Difference<'e> {
    /// Returns the value of a natural number, or the difference of the sides of a comparison, if it has this form.
    pub(super) fn of(protocol: &Protocol, ideal: &'e Expr) -> Option<Self> {
        let mut difference = Difference::default();
        difference.add(protocol, ideal, true).then_some(difference)
    }

    /// Returns the value of the only atom for which the difference is 0, if all other terms are constants.
    pub(super) fn root(&self) -> Option<i64> {
        match (self.plus, self.minus, &self.parameters[..]) {
            (Some(_), None, []) => Some(-self.offset),
            (None, Some(_), []) => Some(self.offset),
            _ => None,
        }
    }

    /// Adds or subtracts a term. Returns whether the result is still a difference.
    fn add(&mut self, protocol: &Protocol, term: &'e Expr, is_positive: bool) -> bool {
        match &term.kind {
            _ if term.ty.is_optional => false,
            ExprKind::Constant(value) => {
                self.offset = self.offset.saturating_add(if is_positive { *value } else { -value });
                (-MAX_COUNT..=MAX_COUNT).contains(&self.offset)
            }
            _ if term.ty.ends().is_some() => {
                self.parameters
                    .push((if is_positive { Arithmetic::Add } else { Arithmetic::Subtract }, term));
                is_linear_in_parameters(protocol, term)
            }
            ExprKind::Arithmetic(Arithmetic::Add, both) => {
                self.add(protocol, &both[0], is_positive) && self.add(protocol, &both[1], is_positive)
            }
            ExprKind::Arithmetic(Arithmetic::Subtract, both) | ExprKind::Compare(_, both) => {
                self.add(protocol, &both[0], is_positive) && self.add(protocol, &both[1], !is_positive)
            }
            ExprKind::Local(_) | ExprKind::Read(_) => {
                let side = if is_positive { &mut self.plus } else { &mut self.minus };
                side.replace(term).is_none()
            }
            _ => false,
        }
    }
}

/// Whether a number is a linear term in the parameters.
fn is_linear_in_parameters(protocol: &Protocol, term: &Expr) -> bool {
    match &term.kind {
        ExprKind::Constant(_) => true,
        ExprKind::Read(place) => protocol.parameters.variables.contains(&place.variable),
        ExprKind::Arithmetic(operator, both) => {
            let is_linear = match operator {
                Arithmetic::Add | Arithmetic::Subtract => true,
                Arithmetic::Multiply => {
                    both.iter().any(|factor| matches!(factor.kind, ExprKind::Constant(_)))
                }
                Arithmetic::Divide | Arithmetic::Modulo => false,
            };
            is_linear && both.iter().all(|operand| is_linear_in_parameters(protocol, operand))
        }
        _ => false,
    }
}

/// Returns the number of results into which repeated calls of [`cases`] would split an expression, without a limit.
fn case_count(ideal: &Expr) -> usize {
    match (&ideal.kind, ideal.ty.ends()) {
        (ExprKind::Constant(_), _) => 1,
        (ExprKind::If(parts), _) => case_count(&parts[1]).saturating_add(case_count(&parts[2])),
        (_, Some([low, high])) if high - low <= MAX_CHAIN => (high - low + 1) as usize,
        (
            ExprKind::Arithmetic(Arithmetic::Add | Arithmetic::Subtract, both) | ExprKind::Compare(_, both),
            None,
        ) => case_count(&both[0]).saturating_mul(case_count(&both[1])),
        _ => 1,
    }
}

/// Splits a number or a comparison at its first summand that is an `if`, or that has few values. Returns the
/// condition, and the two results, which are more likely to be differences.
pub(super) fn cases(ideal: &Expr) -> Option<[Expr; 3]> {
    match (&ideal.kind, ideal.ty.ends()) {
        (ExprKind::If(parts), _) => Some((**parts).clone()),
        _ if !(2..=MAX_CASES).contains(&case_count(ideal)) => None,
        (_, Some([low, high])) => {
            let is =
                |value| Expr::compare(ideal.clone(), Comparison::Equal, build::integer(value), ideal.span);
            let rest = (low + 1..high).rfold(build::integer(high), |greater, value| {
                build::choice(is(value), build::integer(value), greater, &Type::range(value, high))
            });
            Some([is(low), build::integer(low), rest])
        }
        (ExprKind::Arithmetic(_, both) | ExprKind::Compare(_, both), None) => {
            let (side, [test, then, otherwise]) =
                (0..2).find_map(|side| Some((side, cases(&both[side])?)))?;
            let [then, otherwise] = [then, otherwise].map(|branch| {
                let mut whole = ideal.clone();
                *whole.operands_mut()[side] = branch;
                whole
            });
            Some([test, then, otherwise])
        }
        _ => unreachable!("any other form has one case"),
    }
}

/// Whether `ideal` is a comparison of natural numbers.
pub(super) fn compares_numbers(protocol: &Protocol, ideal: &Expr) -> bool {
    matches!(&ideal.kind, ExprKind::Compare(_, sides) if sides.iter().any(|side| protocol.natural(&side.ty).is_some()))
}

/// Whether `left` compares with `right` in this way.
pub(super) fn holds(left: i64, comparison: Comparison, right: i64) -> bool {
    build::is(&build::decided(left, comparison, right), true)
}

fn is_same_atom(left: Atom<'_>, right: Atom<'_>) -> bool {
    match (left, right) {
        (Some(left), Some(right)) => is_same(left, right, &[]),
        _ => left.is_none() && right.is_none(),
    }
}

/// The fact `high - low >= gap`. Both atoms have been evaluated without a fault.
struct Fact {
    high: Option<Expr>,
    low: Option<Expr>,
    gap: i64,
}

/// A stack of facts.
pub(super) struct Facts<'a> {
    protocol: &'a Protocol,
    facts: Vec<Fact>,
}

impl<'a> Facts<'a> {
    pub(super) fn new(protocol: &'a Protocol) -> Self {
        Facts { protocol, facts: Vec::new() }
    }

    pub(super) fn len(&self) -> usize {
        self.facts.len()
    }

    pub(super) fn truncate(&mut self, length: usize) {
        self.facts.truncate(length);
    }

    /// Adds consequences of the fact that `condition` has no fault, and has the value `truth`.
    pub(super) fn assume(&mut self, condition: &Expr, truth: bool) {
        match (&condition.kind, truth) {
            _ if self.facts.len() >= MAX_FACTS => {}
            (ExprKind::Not(inner), _) => self.assume(inner, !truth),
            (ExprKind::And(operands), true) | (ExprKind::Or(operands), false) => {
                operands.iter().for_each(|operand| self.assume(operand, truth));
            }
            (ExprKind::Compare(comparison, _), _) if compares_numbers(self.protocol, condition) => {
                if let Some([test, then, otherwise]) = cases(condition) {
                    if self.always_faults(&otherwise) {
                        self.assume(&test, true);
                        self.assume(&then, truth);
                    }
                } else if let Some(difference) = Difference::of(self.protocol, condition)
                    && difference.parameters.is_empty()
                {
                    self.assume_sign(&difference, |sign| holds(sign, *comparison, 0) == truth);
                }
            }
            _ => {}
        }
    }

    /// Whether a number or a comparison evidently reads through `none`.
    fn always_faults(&self, ideal: &Expr) -> bool {
        match &ideal.kind {
            ExprKind::Read(place) => self.protocol.is_arithmetic(place.variable),
            ExprKind::Arithmetic(_, both) | ExprKind::Compare(_, both) => {
                both.iter().any(|side| self.always_faults(side))
            }
            _ => false,
        }
    }

    fn assume_sign(&mut self, difference: &Difference<'_>, is_possible: impl Fn(i64) -> bool) {
        let Difference { plus, minus, offset, .. } = *difference;
        let signs = self.signs(difference).filter(|sign| is_possible(*sign));
        let Some((least, greatest)) = signs.minmax().into_option() else { return };
        if least >= 0 {
            self.facts.push(Fact { high: plus.cloned(), low: minus.cloned(), gap: least - offset });
        }
        if greatest <= 0 {
            self.facts.push(Fact { high: minus.cloned(), low: plus.cloned(), gap: offset - greatest });
        }
    }

    /// Returns the signs that a difference without parameters can have.
    pub(super) fn signs(&self, difference: &Difference<'_>) -> std::ops::RangeInclusive<i64> {
        let Difference { plus, minus, offset, .. } = *difference;
        let least = self.least_gap(plus, minus).map_or(-1, |gap| (offset + gap).signum());
        let greatest = self.least_gap(minus, plus).map_or(1, |gap| (offset - gap).signum());
        least..=greatest
    }

    /// Whether `atom + offset` is at most some number of the type with this domain that fits the instance.
    pub(super) fn fits(&self, atom: Atom<'_>, offset: i64, domain: &Domain) -> bool {
        let mut above = self.gaps(atom).into_iter();
        above.any(|(high, gap)| gap >= offset && high.is_none_or(|high| high.ty.domain == *domain))
    }

    fn least_gap(&self, high: Atom<'_>, low: Atom<'_>) -> Option<i64> {
        gap_of(&self.gaps(low), high)
    }

    /// Returns some atoms, each with a lower bound on its difference from `low`, by the Bellman-Ford algorithm.
    fn gaps<'e>(&'e self, low: Atom<'e>) -> Vec<(Atom<'e>, i64)> {
        let mut gaps = vec![(low, 0)];
        for _ in 0..self.facts.len() {
            let mut has_changed = false;
            for fact in &self.facts {
                let high = fact.high.as_ref();
                if let Some(gap) = gap_of(&gaps, fact.low.as_ref())
                    && Some(gap + fact.gap) > gap_of(&gaps, high)
                {
                    gaps.retain(|(other, _)| !is_same_atom(*other, high));
                    gaps.push((high, gap + fact.gap));
                    has_changed = true;
                }
            }
            if !has_changed {
                break;
            }
        }
        gaps
    }

    fn atoms(&self) -> impl Iterator<Item = &Expr> {
        self.facts.iter().flat_map(|fact| fact.high.iter().chain(&fact.low))
    }

    /// Whether `atom` is known to have no fault.
    pub(super) fn have_evaluated(&self, atom: &Expr) -> bool {
        self.atoms().any(|other| is_same(other, atom, &[]))
    }

    /// Whether some fact uses a local name.
    pub(super) fn mention(&self, local: LocalId) -> bool {
        self.atoms().any(|atom| atom.contains(&|part| part.is_local(local)))
    }
}

/// Returns the best of `gaps` that applies to `atom`. That of 0 applies to every atom.
fn gap_of(gaps: &[(Atom<'_>, i64)], atom: Atom<'_>) -> Option<i64> {
    gaps.iter().filter(|(other, _)| other.is_none() || is_same_atom(*other, atom)).map(|(_, gap)| *gap).max()
}
