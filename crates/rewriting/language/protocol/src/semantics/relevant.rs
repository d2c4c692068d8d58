//! Finds the values of a name that matter in one state, so that an interned instance need not try its whole type.
//!
//! A value is *irrelevant* to an expression if the result is then a given neutral one, without a runtime error, whatever
//! the other unbound names are. It is irrelevant to a block that then changes nothing and has no runtime error. Each function
//! returns a superset of the relevant values. Where no rule applies, that is all of them.

use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use smallvec::SmallVec;

use super::arguments::MANY;
use super::evaluate::{Evaluator, Write, compare};
use super::intervals::Intervals;
use super::{Halt, MAX_STEPS, UNSET};
use crate::instance::{Instance, Storage, component};
use crate::model::{
    Arithmetic, Domain, Expr, ExprKind, Initial, Local, NONE, Place, Quantifier, Statement, Type,
};

/// The number of values that are cheaper to try than to analyze.
const FEW: u64 = 4;

type Relevant = Result<Intervals, Stop>;

/// An expression that equals a name plus `offset`, unless the name is less than `margin` away from an end of its type.
#[derive(Clone, Copy)]
struct Shifted {
    offset: i64,
    margin: i64,
}

impl Instance<'_> {
    /// Like [`Instance::values`].
    pub(super) fn intervals(&self, ty: &Type) -> Intervals {
        let present = match &ty.domain {
            Domain::Range { low, high } => Intervals::between(*low, *high),
            _ if let Some(span) = self.span(ty) => Intervals::between(span.start, span.end - 1),
            _ => return self.values(ty).collect(),
        };
        if ty.is_optional { present.union(Intervals::between(NONE, NONE)) } else { present }
    }
}

impl Evaluator<'_> {
    /// Returns the values that a quantifier or a sum must try, if it ignores the `neutral` value of its body.
    pub(super) fn range(&mut self, name: &Local, body: &Expr, neutral: i64) -> Relevant {
        self.narrowed(name, body.kind.bound_name().is_some(), |this| this.relevant(name, body, neutral))
    }

    /// Returns the values for which a loop must run, after the `earlier` assignments of its block.
    pub(super) fn rounds(&mut self, name: &Local, body: &[Statement], earlier: &[Write]) -> Relevant {
        self.narrowed(name, matches!(body, [Statement::For(..)]), |this| this.block(name, body, earlier))
    }

    /// Returns the values of `name`, or in an interned instance the `relevant` ones. It gives up if these are too many.
    fn narrowed(
        &mut self,
        name: &Local,
        has_inner_name: bool,
        relevant: impl FnOnce(&mut Self) -> Relevant,
    ) -> Relevant {
        let instance = self.interpreter.instance;
        let all = instance.intervals(&name.ty);
        if !instance.is_interned() || all.size() <= FEW && !has_inner_name {
            return Ok(all);
        }

        let values = self.unbinding(name, relevant)?.intersection(&all);
        if values.size() > MAX_STEPS as u64 { Err(Stop::Work) } else { Ok(values) }
    }

    /// Runs `task` while `name` has no value.
    fn unbinding<T>(&mut self, name: &Local, task: impl FnOnce(&mut Self) -> T) -> T {
        let outer = self.locals.get(name.id.index()).copied().unwrap_or(UNSET);
        self.bind(name, UNSET);
        let result = task(self);
        self.bind(name, outer);
        result
    }

    /// Returns the value of an expression, unless it needs an unbound name, has a runtime error or is too large.
    #[inline(always)]
    pub(super) fn closed(&mut self, expression: &Expr) -> Result<Option<i64>, Stop> {
        match self.value(expression) {
            // A sum over the set of an unbound owner seems to range over the whole type.
            Err(Halt::Stopped(Stop::Work)) => self.interpreter.budget.check().map(|()| None),
            Err(Halt::Stopped(stop)) => Err(stop),
            result => Ok(result.ok()),
        }
    }

    /// Whether an expression has no runtime error, whatever the unbound names are.
    fn is_safe(&mut self, expression: &Expr) -> Result<bool, Stop> {
        let protocol = self.interpreter.instance.protocol;
        Ok(!expression.contains(&|part| protocol.has_own_fault(part)) || self.closed(expression)?.is_some())
    }

    /// Returns the values of the unbound `name` that are relevant to an expression.
    pub(super) fn relevant(&mut self, name: &Local, expression: &Expr, neutral: i64) -> Relevant {
        self.interpreter.tick()?;
        match (&expression.kind, neutral) {
            (ExprKind::Not(inner), _) => self.relevant(name, inner, 1 - neutral),
            (ExprKind::And(operands), 0) | (ExprKind::Or(operands), 1) => {
                self.until_neutral(name, operands, neutral)
            }
            (ExprKind::And(operands) | ExprKind::Or(operands), _) => {
                let mut relevant = Intervals::default();
                for operand in operands {
                    if !relevant.is_all() {
                        relevant = relevant.union(self.relevant(name, operand, neutral)?);
                    }
                }
                Ok(relevant)
            }
            (ExprKind::If(parts), _) => {
                self.branches(name, &parts[0], [&parts[1], &parts[2]], |this, branch| {
                    this.relevant(name, branch, neutral)
                })
            }
            (ExprKind::Quantified(Quantifier::Forall, inner, body), 1)
            | (ExprKind::Quantified(Quantifier::Exists, inner, body) | ExprKind::Sum(inner, body), 0)
                if inner.id != name.id =>
            {
                self.unbinding(inner, |this| this.below(inner, name, body, neutral))
            }
            _ if let Some(value) = self.closed(expression)? => {
                Ok(if value == neutral { Intervals::default() } else { Intervals::all() })
            }
            (ExprKind::Read(place), _) => self.rows(name, place, neutral, &[]),
            (ExprKind::Compare(comparison, both), _) => {
                self.comparison(name, *comparison, both.each_ref(), neutral)
            }
            _ if let Some(sides) = self.ordered_numbers(expression) => {
                // Unlike `<`, the relation is false of `none`.
                if name.ty.is_optional || self.closed(sides[0])? == Some(NONE) {
                    return Ok(Intervals::all());
                }
                self.comparison(name, Comparison::Less, sides, neutral)
            }
            _ => Ok(Intervals::all()),
        }
    }

    /// Handles the body of a binder of `inner`. Its value may confine `name`, as the owner of a set or a position does.
    fn below(&mut self, inner: &Local, name: &Local, body: &Expr, neutral: i64) -> Relevant {
        let instance = self.interpreter.instance;
        let for_any = self.relevant(name, body, neutral)?;
        if for_any.intersection(&instance.intervals(&name.ty)).size() <= MANY || inner.ty.sort().is_some() {
            return Ok(for_any);
        }

        let values = self.relevant(inner, body, neutral)?.intersection(&instance.intervals(&inner.ty));
        if values.size() > MANY && !instance.protocol.is_actor(&inner.ty) {
            return Ok(for_any);
        }

        let mut relevant = Intervals::default();
        for value in values {
            self.bind(inner, value);
            relevant = relevant.union(self.relevant(name, body, neutral)?);
        }
        Ok(relevant)
    }

    /// Handles a junction that ends at its first neutral operand. That decides nothing if an earlier one may fail.
    fn until_neutral(&mut self, name: &Local, operands: &[Expr], neutral: i64) -> Relevant {
        let mut relevant = Intervals::all();
        for (position, operand) in operands.iter().enumerate() {
            if relevant.size() <= FEW || position > 0 && !self.is_safe(&operands[position - 1])? {
                break;
            }
            relevant = relevant.intersection(&self.relevant(name, operand, neutral)?);
        }
        Ok(relevant)
    }

    /// Handles a conditional expression or statement.
    fn branches<B>(
        &mut self,
        name: &Local,
        test: &Expr,
        [then, otherwise]: [B; 2],
        relevant: impl Fn(&mut Self, B) -> Relevant,
    ) -> Relevant {
        if let Some(truth) = self.closed(test)? {
            return relevant(self, if truth != 0 { then } else { otherwise });
        }

        let unless_false = self.relevant(name, test, 0)?;
        let unless_true = self.relevant(name, test, 1)?;
        let may_fail =
            if self.is_safe(test)? { Intervals::default() } else { unless_false.intersection(&unless_true) };
        let then = relevant(self, then)?.intersection(&unless_false);
        Ok(relevant(self, otherwise)?.intersection(&unless_true).union(then).union(may_fail))
    }

    /// Returns the values for which `place` may differ from `neutral`, now or after the `earlier` assignments.
    fn rows(&mut self, name: &Local, place: &Place, neutral: i64, earlier: &[Write]) -> Relevant {
        let instance = self.interpreter.instance;
        let Storage::Tables { dimensions, absent } = instance.storage[place.variable] else {
            return Ok(Intervals::all());
        };

        // Each index must be known, or else be an unbound name within its type.
        let mut pattern = SmallVec::<[i64; 16]>::new();
        for (index, ty) in place.indices.iter().zip(&instance.protocol.variables[place.variable].indices) {
            match self.closed(index)? {
                Some(value) if ty.contains(value) => pattern.push(value),
                None if pattern.len() >= dimensions
                    && matches!(index.kind, ExprKind::Local(_))
                    && ty.includes(&index.ty) =>
                {
                    pattern.push(UNSET)
                }
                _ => return Ok(Intervals::all()),
            }
        }
        let (leading, pattern) = pattern.split_at(dimensions);
        let owner =
            place.owner.as_ref().map(|owner| self.closed(owner)).transpose()?.flatten().and_then(component);
        let Some(slot) = instance.slot(place.variable, owner, leading) else {
            return Ok(Intervals::all());
        };
        if absent != neutral {
            return Ok(Intervals::all());
        }

        let table = instance.table(self.state, slot);
        let written = earlier.iter().filter(|write| write.slot == slot).map(|write| &write.key[..]);
        let fits = |row: &&[i64]| {
            pattern.iter().zip(*row).all(|(wanted, index)| *wanted == UNSET || wanted == index)
        };
        let mut rows = table.rows().chain(written).filter(fits);
        Ok(match place.indices[dimensions..].iter().position(|index| index.is_local(name.id)) {
            Some(column) => rows.map(|row| row[column]).collect(),
            None => rows.next().map_or_else(Intervals::default, |_| Intervals::all()),
        })
    }

    /// Handles a comparison between a known value and the name, to which a known value may be added.
    fn comparison(
        &mut self,
        name: &Local,
        comparison: Comparison,
        [left, right]: [&Expr; 2],
        neutral: i64,
    ) -> Relevant {
        for (own, other, direction) in [(left, right, 1), (right, left, -1)] {
            let Some(Shifted { offset, margin }) = self.shifted(name, own)? else { continue };
            let Some(pivot) = self.closed(other)?.and_then(|value| value.checked_sub(offset)) else {
                continue;
            };

            let mut relevant = Intervals::default();
            for (sign, first, last) in [
                (-1, i64::MIN, pivot.saturating_sub(1)),
                (0, pivot, pivot),
                (1, pivot.saturating_add(1), i64::MAX),
            ] {
                if i64::from(compare(comparison, sign * direction, 0)) != neutral {
                    relevant = relevant.union(Intervals::between(first, last));
                }
            }
            if margin > 0 {
                let (first, last) = self.interpreter.instance.numbers(&name.ty).into_inner();
                relevant = relevant
                    .union(Intervals::between(first, first + margin - 1))
                    .union(Intervals::between(last - margin + 1, last));
            }
            return Ok(relevant);
        }
        Ok(Intervals::all())
    }

    /// Recognizes the forms in which the encoding of numbers adds to a name.
    fn shifted(&mut self, name: &Local, number: &Expr) -> Result<Option<Shifted>, Stop> {
        let instance = self.interpreter.instance;
        let (base, added, margin) = match &number.kind {
            ExprKind::Local(id) => return Ok((*id == name.id).then_some(Shifted { offset: 0, margin: 0 })),
            _ if name.ty.is_optional => return Ok(None),
            ExprKind::Value(base) => (&**base, Some(-instance.zero(&base.ty)), 0),
            ExprKind::Read(Place { variable, owner: Some(base), .. })
                if let Initial::Neighbor(distance) = instance.protocol.variables[*variable].initial =>
            {
                (&**base, Some(distance as i64), 1)
            }
            ExprKind::Sum(counted, order)
                if let Some([low, base]) = self.ordered_numbers(order)
                    && low.is_local(counted.id)
                    && !base.uses(&[counted.id]) =>
            {
                (base, Some(-instance.numbers(&base.ty).start()), 0)
            }
            ExprKind::Arithmetic(Arithmetic::Add, both) => {
                let own = usize::from(!both[0].uses(&[name.id]));
                (&both[own], self.closed(&both[1 - own])?, 0)
            }
            ExprKind::Arithmetic(Arithmetic::Subtract, both) => {
                (&both[0], self.closed(&both[1])?.and_then(i64::checked_neg), 0)
            }
            _ => return Ok(None),
        };
        let Some((inner, added)) = self.shifted(name, base)?.zip(added) else { return Ok(None) };
        Ok(inner.offset.checked_add(added).map(|offset| Shifted { offset, margin: inner.margin + margin }))
    }

    /// Returns the values of `name` that are relevant to a block, after the `earlier` assignments.
    fn block(&mut self, name: &Local, block: &[Statement], earlier: &[Write]) -> Relevant {
        let mut relevant = Intervals::default();
        for statement in block {
            relevant = relevant.union(match statement {
                Statement::Assign { place, value: Some(value) }
                    if self.interpreter.instance.has_tables(place.variable)
                        && let Some(value) = self.closed(value)? =>
                {
                    self.rows(name, place, value, earlier)?
                }
                Statement::If(test, then, otherwise) => {
                    self.branches(name, test, [then, otherwise], |this, branch| {
                        this.block(name, branch, earlier)
                    })?
                }
                Statement::For(inner, body) if inner.id != name.id => {
                    self.unbinding(inner, |this| this.block(name, body, earlier))?
                }
                Statement::Assign { .. } | Statement::For(..) | Statement::Let(..) | Statement::Fail(..) => {
                    return Ok(Intervals::all());
                }
            });
        }
        Ok(relevant)
    }
}
