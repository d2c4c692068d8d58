//! Encodes natural numbers as references. A small offset is a chain of successors, and a large one is compared with
//! a count of the smaller numbers. A large constant is a reference of its own. What is not such a difference is left to `integers`.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_text::source::Span;

use super::Encoder;
use super::facts::{Atom, Difference, cases, holds};
use crate::lower::values::expression::{Lowering, Scope};
use crate::model::build::integer;
use crate::model::value_sorts::{MAX_TESTED, Natural};
use crate::model::{
    Arithmetic, Expr, ExprKind, Place, Protocol, Relation, Statement, Type, VariableId, build,
};

/// The greatest offset that a comparison encodes with successors.
pub(super) const MAX_CHAIN: i64 = 4;

/// The greatest offset for which the provers show by themselves that each successor exists.
const MAX_FOLLOWED: u64 = 3;

/// Whether an ideal block adds or subtracts a constant whose chain of successors the provers cannot follow.
pub(super) fn has_long_chain(protocol: &Protocol, block: &[Statement]) -> bool {
    let is_long = |part: &Expr| {
        protocol.natural(&part.ty).is_some()
            && Difference::of(protocol, part)
                .is_some_and(|it| it.plus.is_some() && it.offset.unsigned_abs() > MAX_FOLLOWED)
    };
    let mut is_found = false;
    Statement::visit(block, &mut |statement| {
        is_found |= statement.expressions().iter().any(|expression| expression.contains(&is_long));
    });
    is_found
}

/// Removes `none` from the types of a number and of the chain of successors that leads to it.
fn mark_as_existing(protocol: &Protocol, number: &mut Expr) {
    number.ty.is_optional = false;
    if let ExprKind::Read(Place { variable, owner: Some(before), .. }) = &mut number.kind
        && protocol.is_arithmetic(*variable)
    {
        mark_as_existing(protocol, before);
    }
}

/// Returns the condition `low < high` on encoded numbers. It is false if either is `none`.
pub(in crate::lower) fn precedes(low: Expr, high: Expr) -> Expr {
    let span = low.span;
    Expr::condition(ExprKind::Related(Relation::Tree(TreeRelation::Left), vec![low, high]), span)
}

/// Returns the condition that an encoded number has a `wanted` position: below, at or above a numeral. Every number of
/// an instance lies below a numeral that is `none`.
fn compared(number: Expr, numeral: Expr, wanted: [bool; 3]) -> Expr {
    let is_at = Expr::compare(number.clone(), Comparison::Equal, numeral.clone(), number.span);
    let is_above = precedes(numeral, number);

    let [below, at, above] = wanted;
    let exceptions = [(at != below).then_some(is_at), (above != below).then_some(is_above)];
    build::having(!below, build::any(exceptions.into_iter().flatten()))
}

/// The ways to encode a number without [`cases`] that is stored or is an index.
enum Stored<'e> {
    /// The reference to a large constant, with its value.
    Numeral(Expr, i64),
    /// An atom, plus a small offset.
    Shifted(Atom<'e>, i64),
    /// Any other number.
    Computed,
}

impl Encoder<'_> {
    fn natural(&self, ty: &Type) -> Natural {
        self.protocol.natural(ty).expect("the type has natural numbers")
    }

    fn follow(&self, variable: VariableId, owner: Option<Expr>, span: Span) -> Expr {
        let place = Place { variable, owner: owner.map(Box::new), indices: Vec::new(), time: 0, span };
        Expr::read(place, self.protocol.variables[variable].ty.clone())
    }

    /// Encodes an atom of the type `ty`.
    pub(super) fn atom(&mut self, atom: Atom<'_>, ty: &Type, span: Span) -> Lowering<Expr> {
        let Some(atom) = atom else { return Ok(self.follow(self.natural(ty).zero, None, span)) };
        match &atom.kind {
            ExprKind::Read(place) if !self.protocol.is_arithmetic(place.variable) => self.read(place),
            _ => Ok(atom.clone()),
        }
    }

    /// Returns the reference to a constant, if the protocol has one.
    fn numeral(&self, ty: &Type, value: i64, span: Span) -> Option<Expr> {
        Some(self.follow(self.protocol.numeral(ty, value)?, None, span))
    }

    /// Selects the encoding of a number without [`cases`] that is stored or is an index.
    fn stored<'e>(&self, ideal: &'e Expr) -> Stored<'e> {
        let Some(Difference { plus, minus, offset, parameters }) = Difference::of(self.protocol, ideal)
        else {
            return Stored::Computed;
        };
        let is_copy = plus.is_some() && offset == 0;
        if minus.is_some() || !parameters.is_empty() || self.protocol.is_signed(&ideal.ty) && !is_copy {
            return Stored::Computed;
        }

        match self.numeral(&ideal.ty, offset, ideal.span) {
            Some(numeral) if plus.is_none() => Stored::Numeral(numeral, offset),
            _ if offset.abs() <= MAX_TESTED => Stored::Shifted(plus, offset),
            _ => Stored::Computed,
        }
    }

    /// Adds `offset` to an encoded number. One step outside the instance gives `none`, and further ones a fault.
    fn shifted(&self, number: &Expr, offset: i64) -> Expr {
        let mut shifted = number.clone();
        for _ in 0..offset.abs() {
            let Natural { up, down, .. } = self.natural(&number.ty);
            shifted = self.follow(if offset > 0 { up } else { down }, Some(shifted), number.span);
        }
        shifted
    }

    /// Encodes a number that is stored or is an index. If a natural number is negative, the result is `none` or has a fault.
    pub(super) fn number(&mut self, ideal: &Expr) -> Lowering<Expr> {
        if let Some(parts) = cases(ideal) {
            return self.branch(&parts, Self::number);
        }
        let (mut number, atom, offset) = match self.stored(ideal) {
            Stored::Numeral(numeral, value) => (numeral, None, value),
            Stored::Shifted(atom, offset) => {
                let start = self.atom(atom, &ideal.ty, ideal.span)?;
                (self.shifted(&start, offset), atom, offset)
            }
            Stored::Computed => return self.numbered(ideal),
        };

        if self.has_long_chain && offset != 0 && self.exists(atom, offset, &ideal.ty) {
            mark_as_existing(self.protocol, &mut number);
        }
        Ok(number)
    }

    /// Whether the enclosing conditions imply that the instance has the number `atom + offset` of the type `ty`.
    fn exists(&self, atom: Atom<'_>, offset: i64, ty: &Type) -> bool {
        if offset > 0 {
            return self.facts.fits(atom, offset, &ty.domain);
        }
        *self.facts.signs(&Difference { plus: atom, offset, ..Difference::default() }).start() >= 0
    }

    /// Returns the condition that `ideal` is a number beyond the bound. It has a fault only if `ideal` has one,
    /// and it is true only if `ideal` has none.
    pub(super) fn exceeds(&mut self, ideal: &Expr) -> Lowering<Expr> {
        if !self.protocol.is_unbounded_number(&ideal.ty) {
            return Ok(build::truth(false));
        }
        if let Some(parts) = cases(ideal) {
            let exceeds = self.branch(&parts, Self::exceeds)?;
            let is_never = matches!(&exceeds.kind, ExprKind::If(parts) if parts[1..].iter().all(|part| build::is(part, false)));
            return Ok(if is_never { build::truth(false) } else { exceeds });
        }

        let domain = &ideal.ty.domain;
        match self.stored(ideal) {
            Stored::Numeral(_, value) if self.facts.fits(None, value, domain) => Ok(build::truth(false)),
            Stored::Numeral(numeral, _) => Ok(build::equal(numeral, build::none())),
            Stored::Shifted(atom, offset) if offset <= 0 || self.facts.fits(atom, offset, domain) => {
                Ok(build::truth(false))
            }
            Stored::Shifted(atom, offset) => {
                let atom = self.atom(atom, &ideal.ty, ideal.span)?;
                Ok(build::any(
                    (1..=offset).map(|step| build::equal(self.shifted(&atom, step), build::none())),
                ))
            }
            Stored::Computed => self.integer_exceeds(ideal),
        }
    }

    /// Returns the count of the numbers of the instance that satisfy `condition`.
    fn count(&mut self, ty: &Type, condition: impl FnOnce(Expr) -> Expr) -> Expr {
        let local = self.fresh(ty.clone());
        let body = condition(build::value(&local));
        let span = body.span;
        Expr::new(ExprKind::Sum(local, Box::new(body)), Type::NATURAL, span)
    }

    /// Encodes a comparison of natural numbers. It is exact even if a side is outside the instance.
    pub(super) fn comparison(&mut self, ideal: &Expr) -> Lowering<Expr> {
        if let Some(parts) = cases(ideal) {
            return self.branch(&parts, Self::comparison);
        }
        let ExprKind::Compare(comparison, sides) = &ideal.kind else { unreachable!("this is a comparison") };
        let Some(difference @ Difference { plus, minus, offset, .. }) = Difference::of(self.protocol, ideal)
        else {
            return self.operands(ideal, Self::integer);
        };
        let ty = &sides[0].ty;
        let left = self.atom(plus, ty, ideal.span)?;
        let right = self.atom(minus, ty, ideal.span)?;

        // The enclosing conditions may decide the result, but a fault must not be lost.
        let is_safe = |atom: Atom<'_>, encoded| {
            atom.is_none_or(|atom| !self.can_fault(encoded) || self.facts.have_evaluated(atom))
        };
        if difference.parameters.is_empty()
            && is_safe(plus, &left)
            && is_safe(minus, &right)
            && let Ok(result) =
                self.facts.signs(&difference).map(|sign| holds(sign, *comparison, 0)).all_equal_value()
        {
            return Ok(build::truth(result));
        }

        if let Some(numeral) = difference.root().and_then(|root| self.numeral(ty, root, ideal.span)) {
            let (number, sign) = if plus.is_some() { (left, 1) } else { (right, -1) };
            let encoded = compared(number, numeral, [-sign, 0, sign].map(|sign| holds(sign, *comparison, 0)));
            self.charge(&encoded)?;
            return Ok(encoded);
        }

        // A number is the count of those below it.
        if offset.abs() > MAX_CHAIN || !difference.parameters.is_empty() {
            let mut terms = Vec::new();
            terms.extend(plus.map(|_| (Arithmetic::Add, self.count(ty, |other| precedes(other, left)))));
            terms.extend(
                minus.map(|_| (Arithmetic::Subtract, self.count(ty, |other| precedes(other, right)))),
            );
            terms.extend(difference.parameters.iter().map(|(operator, term)| (*operator, Expr::clone(term))));

            let mut total = integer(offset);
            for (operator, term) in terms {
                total = Scope::new(self.protocol).arithmetic(operator, [total, term], ideal.span)?;
                self.charge(&total)?;
            }
            return Ok(Expr::compare(total, *comparison, integer(0), ideal.span));
        }

        let encoded = match comparison {
            Comparison::Less => self.is_less(&left, offset, &right),
            Comparison::AtMost => self.is_less(&left, offset - 1, &right),
            Comparison::Greater => self.is_less(&right, -offset, &left),
            Comparison::AtLeast => self.is_less(&right, -offset - 1, &left),
            Comparison::Equal => self.is_equal(&left, offset, &right),
            Comparison::NotEqual => self.is_equal(&left, offset, &right).negated(),
        };
        self.charge(&encoded)?;
        Ok(encoded)
    }

    /// Returns the condition `left + offset < right` on encoded atoms.
    fn is_less(&self, left: &Expr, offset: i64, right: &Expr) -> Expr {
        if offset < 0 {
            return self.is_less(right, -offset - 1, left).negated();
        }

        // Each conjunct ensures that the next one reads the successor of a number.
        build::all((offset.min(1)..=offset).map(|step| precedes(self.shifted(left, step), right.clone())))
    }

    /// Returns the condition `left + offset == right` on encoded atoms.
    fn is_equal(&self, left: &Expr, offset: i64, right: &Expr) -> Expr {
        if offset < 0 {
            return self.is_equal(right, -offset, left);
        }

        let equation = Expr::compare(self.shifted(left, offset), Comparison::Equal, right.clone(), left.span);
        if offset <= 1 { equation } else { build::all([self.is_less(left, offset - 1, right), equation]) }
    }
}
