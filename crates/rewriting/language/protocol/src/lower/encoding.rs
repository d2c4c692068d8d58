//! Encodes the ideal expressions of a protocol with the components of its value sorts.
//!
//! A state *fits* an instance if the instance has all values that the state stores, and if the elements at all other
//! indices have their initial value. In such a state, with local names that fit, an encoded expression has the value and
//! the faults of the ideal one. A step whose result would not fit is *cut*: its encoded guard is false,
//! unless its block has one of the `faults` of the ideal block.
//!
//! `confinement` rejects the quantifiers and loops for which that would be wrong. `numbers` encodes differences, with
//! the help of `facts` and `numerals`, and `integers` all other arithmetic.
//! `steps` encodes blocks, and derives the conditions under which an instance lacks a step.
//! `unobserved` encodes them again, without the variables that cannot affect a property.
//! `bounds` collects the constants from which the bounds of instances are chosen.

pub(super) mod beyond;
mod bounds;
pub(super) mod confinement;
mod facts;
mod faults;
mod integers;
mod lets;
pub(super) mod numbers;
mod numerals;
mod steps;
mod unobserved;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_text::source::Span;
use rustc_hash::FxHashSet;

use crate::lower::values::expression::{Lowering, MAX_DEPTH, conjunction, too_large};
use crate::lower::values::value::Measure;
use crate::model::{
    Domain, Expr, ExprKind, Local, LocalId, NONE, Place, Protocol, Response, Safety, Type, VariableId, build,
    is_same,
};
use facts::Facts;

/// The maximum number of subexpressions that the encoding of one item may visit or create.
const MAX_WORK: usize = 1_000_000;

/// Encodes the steps, the conditions and the properties of `protocol`.
pub(super) fn protocol(protocol: &mut Protocol) -> Lowering<()> {
    if !protocol.has_value_sorts() {
        return Ok(());
    }

    protocol.value_sorts.ideal_deadlock = Some(protocol.deadlock());
    numerals::declare(protocol);
    bounds::survey(protocol);

    // The steps come first, because `deadlock` depends on them.
    steps::encode(protocol, &[])?;

    protocol.value_sorts.ideal_initial = protocol.initial.clone();
    let context = protocol.clone();
    for constraint in
        protocol.initial.iter_mut().skip(context.parameters.conditions).chain(&mut protocol.termination)
    {
        *constraint = Expr {
            span: constraint.span,
            origin: constraint.origin,
            ..condition(&context, constraint, &[])?
        };
    }
    for finished in &mut protocol.finished {
        finished.body = condition(&context, &finished.body, &finished.names)?;
    }
    for property in &mut protocol.properties {
        safety(&context, property)?;
    }
    protocol.responses.iter_mut().try_for_each(|property| response(&context, property))
}

/// Encodes a condition that is not a safety property. `locals` are its free names.
pub(super) fn condition(protocol: &Protocol, condition: &Expr, locals: &[Local]) -> Lowering<Expr> {
    if !protocol.has_value_sorts() {
        return Ok(condition.clone());
    }
    confinement::check(protocol, condition, None)?;
    Encoder::new(protocol, locals, condition).expression(condition)
}

impl Protocol {
    /// Encodes an ideal condition, or a number whose type is a range, so that an instance can evaluate it. `locals` are its
    /// free names. Returns `None` if it is too large, or binds a name that is not confined.
    pub fn encoded(&self, ideal: &Expr, locals: &[Local]) -> Option<Expr> {
        condition(self, ideal, locals).ok()
    }

    /// Like [`Protocol::encoded`], for the error condition of an invariant. Its witnesses need not be confined.
    pub fn encoded_error(&self, ideal: &Expr) -> Option<Expr> {
        if !self.has_value_sorts() {
            return Some(ideal.clone());
        }
        confinement::check(self, ideal, Some(true)).ok()?;
        Encoder::new(self, &[], ideal).expression(ideal).ok()
    }
}

/// Encodes a safety property.
pub(super) fn safety(protocol: &Protocol, property: &mut Safety) -> Lowering<()> {
    if !protocol.has_value_sorts() {
        return Ok(());
    }
    let error = &property.error;
    confinement::check(protocol, error, Some(true))?;
    confinement::check_deadlock(error, Some(true))?;

    property.has_free_witness = confinement::check(protocol, error, None).is_err();
    property.ideal = Some(error.clone());
    property.error = Encoder::new(protocol, &[], error).expression(error)?;
    Ok(())
}

/// Encodes both sides of a liveness property.
pub(super) fn response(protocol: &Protocol, response: &mut Response) -> Lowering<()> {
    for side in response.from.iter_mut().chain([&mut response.to]) {
        if protocol.has_value_sorts() {
            response.ideal.push(side.clone());
        }
        *side = condition(protocol, side, &response.locals)?;
    }
    Ok(())
}

/// The state of encoding one item.
struct Encoder<'a> {
    protocol: &'a Protocol,
    /// The comparisons that hold wherever the current expression is evaluated.
    facts: Facts<'a>,
    /// The variables whose assignments are reduced to their faults.
    frozen: &'a [VariableId],
    /// Whether the step [has a long chain](numbers::has_long_chain) of successors. The types of its numbers then record
    /// which of them exist, so that no prover has to derive that.
    has_long_chain: bool,
    /// The names of the `let` statements that have not been expanded.
    kept: FxHashSet<LocalId>,
    /// A number above the ids of all local names.
    locals: usize,
    work: usize,
    /// The number of enclosing conditional expressions.
    depth: usize,
}

/// An encoding of one expression.
type Encode<'a> = fn(&mut Encoder<'a>, &Expr) -> Lowering<Expr>;

impl<'a> Encoder<'a> {
    /// Creates an encoder whose new names differ from `locals`, and from those that `expression` binds.
    fn new(protocol: &'a Protocol, locals: &[Local], expression: &Expr) -> Self {
        let mut encoder = Encoder {
            protocol,
            facts: Facts::new(protocol),
            frozen: &[],
            has_long_chain: false,
            kept: FxHashSet::default(),
            locals: 0,
            work: 0,
            depth: 0,
        };
        locals.iter().for_each(|local| encoder.reserve(local));
        encoder.reserve_names(expression);
        encoder
    }

    fn reserve(&mut self, local: &Local) {
        self.locals = self.locals.max(local.id.index() + 1);
    }

    fn reserve_names(&mut self, expression: &Expr) {
        expression
            .visit(&mut |part| part.kind.bound_name().into_iter().for_each(|local| self.reserve(local)));
    }

    fn fresh(&mut self, ty: Type) -> Local {
        self.locals += 1;
        Local::new(LocalId::new(self.locals - 1), "number".to_owned(), ty)
    }

    /// Accounts for a copy of `expression`.
    fn charge(&mut self, expression: &Expr) -> Lowering<()> {
        self.charge_at(expression, expression.span)
    }

    /// Like [`Encoder::charge`], but reports an error at `span`.
    fn charge_at(&mut self, expression: &Expr, span: Span) -> Lowering<()> {
        let Measure { size, height } = Measure::of(expression);
        self.work += size;
        if self.work > MAX_WORK || self.depth + height > MAX_DEPTH {
            return Err(too_large("this expression has too many cases", span));
        }
        Ok(())
    }

    /// Whether the types allow a fault in an encoded expression.
    fn can_fault(&self, encoded: &Expr) -> bool {
        encoded.contains(&|part| self.protocol.has_own_fault(part))
    }

    /// Runs `encode` on code that is evaluated only if `condition` has the value `truth`.
    fn assuming<T>(&mut self, condition: &Expr, truth: bool, encode: impl FnOnce(&mut Self) -> T) -> T {
        let known = self.facts.len();
        self.facts.assume(condition, truth);
        let encoded = encode(self);
        self.facts.truncate(known);
        encoded
    }

    /// Encodes an expression. An unbounded number must not [exceed](Encoder::exceeds) the bound.
    fn expression(&mut self, ideal: &Expr) -> Lowering<Expr> {
        let encoded = match &ideal.kind {
            _ if self.protocol.is_unbounded_number(&ideal.ty) => self.number(ideal)?,
            ExprKind::Value(number) => self.integer(number)?,
            ExprKind::Numbered(_) => unreachable!("no ideal expression has this form"),
            ExprKind::Read(place) => self.read(place)?,
            ExprKind::Not(inner) => build::not(self.expression(inner)?),
            ExprKind::And(operands) => return self.junction(true, operands, ideal.span),
            ExprKind::Or(operands) => return self.junction(false, operands, ideal.span),
            ExprKind::Compare(Comparison::Equal, sides) if is_same(&sides[0], &sides[1], &[]) => {
                self.evaluation(&sides[0])?
            }
            ExprKind::Compare(..) if facts::compares_numbers(self.protocol, ideal) => {
                let mut test = self.comparison(ideal)?;
                test.place_at(ideal.span);
                test
            }
            ExprKind::Compare(_, sides) if self.protocol.is_signed(&sides[0].ty) => {
                self.operands(ideal, Self::integer)?
            }
            ExprKind::Deadlock => self.deadlock(ideal)?,

            // An unused cell makes a reference optional.
            ExprKind::Constant(NONE) if !matches!(ideal.ty.domain, Domain::Range { .. }) => {
                Expr::constant(NONE, Type { is_optional: true, ..ideal.ty.clone() }, ideal.span)
            }
            ExprKind::If(parts) => {
                let mut encoded = self.branch(parts, Self::expression)?;
                encoded.ty.domain = ideal.ty.domain.clone();
                encoded
            }

            ExprKind::Constant(_)
            | ExprKind::Local(_)
            | ExprKind::Arithmetic(..)
            | ExprKind::Compare(..)
            | ExprKind::Quantified(..)
            | ExprKind::Sum(..)
            | ExprKind::Size(_)
            | ExprKind::Member(_)
            | ExprKind::Present(_)
            | ExprKind::Related(..)
            | ExprKind::Count(_)
            | ExprKind::Formula(_) => self.operands(ideal, Self::expression)?,
        };
        Ok(Expr { span: ideal.span, ..encoded })
    }

    /// Applies `encode` to the operands of an expression, and keeps its form and its type.
    fn operands(&mut self, ideal: &Expr, encode: Encode<'a>) -> Lowering<Expr> {
        self.charge(ideal)?;
        if let Some(local) = ideal.kind.bound_name()
            && self.facts.mention(local.id)
        {
            // The facts are about an outer name that this one hides.
            let outer = std::mem::replace(&mut self.facts, Facts::new(self.protocol));
            let encoded = self.operands(ideal, encode);
            self.facts = outer;
            return encoded;
        }

        let mut encoded = ideal.clone();
        for operand in encoded.operands_mut() {
            *operand = encode(self, operand)?;
        }
        Ok(encoded)
    }

    /// Encodes a conjunction (`is_all`) or a disjunction.
    fn junction(&mut self, is_all: bool, operands: &[Expr], span: Span) -> Lowering<Expr> {
        let known = self.facts.len();
        let mut encoded = Vec::new();
        for operand in operands {
            encoded.push(self.expression(operand)?);
            self.facts.assume(operand, is_all);
        }
        self.facts.truncate(known);

        encoded.retain(|operand| !build::is(operand, is_all));
        Ok(match encoded.len() {
            0 => Expr { span, ..build::truth(is_all) },
            // It keeps its position, so that a message does not quote the operands that never matter.
            1 => encoded.remove(0),
            _ if is_all => Expr::condition(conjunction(encoded), span),
            _ => Expr::any(encoded, span),
        })
    }

    /// Encodes a conditional expression, and applies `encode` to its branches.
    fn branch(&mut self, [test, then, otherwise]: &[Expr; 3], encode: Encode<'a>) -> Lowering<Expr> {
        self.charge(then)?;
        self.charge(otherwise)?;
        let encoded = self.expression(test)?;

        self.depth += 1;
        let mut branches = Vec::new();
        for (truth, branch) in [(true, then), (false, otherwise)] {
            if !build::is(&encoded, !truth) {
                branches.push(self.assuming(test, truth, |encoder| encode(encoder, branch))?);
            }
        }
        self.depth -= 1;

        let first = branches.remove(0);
        Ok(match branches.pop() {
            Some(second) if self.can_fault(&encoded) || !are_interchangeable(&first, &second) => {
                choice(encoded, first, second)
            }
            _ => first,
        })
    }

    /// Returns a condition that has the faults of `ideal`, and is true otherwise.
    fn evaluation(&mut self, ideal: &Expr) -> Lowering<Expr> {
        let encoded = match &ideal.kind {
            ExprKind::Constant(_) => return Ok(build::truth(true)),
            ExprKind::If(parts) => return self.branch(parts, Self::evaluation),
            ExprKind::Arithmetic(_, both) if !self.protocol.has_own_fault(ideal) => {
                return Ok(build::all([self.evaluation(&both[0])?, self.evaluation(&both[1])?]));
            }
            ExprKind::Arithmetic(..) | ExprKind::Sum(..) => self.integer(ideal)?,
            _ => self.expression(ideal)?,
        };
        if !self.can_fault(&encoded) {
            return Ok(build::truth(true));
        }
        self.charge(&encoded)?;
        Ok(Expr::compare(encoded.clone(), Comparison::Equal, encoded, ideal.span))
    }

    /// Encodes a place. Returns it with the condition that one of its indices exceeds the bound.
    fn place(&mut self, ideal: &Place) -> Lowering<(Place, Expr)> {
        let owner = ideal.owner.as_ref().map(|owner| self.expression(owner)).transpose()?;
        let indices = ideal.indices.iter().map(|index| self.expression(index)).try_collect()?;
        let excesses: Vec<_> = ideal.indices.iter().map(|index| self.exceeds(index)).try_collect()?;
        Ok((Place { owner: owner.map(Box::new), indices, ..*ideal }, build::any(excesses)))
    }

    /// Encodes a read. An element beyond the bound has its initial value.
    fn read(&mut self, ideal: &Place) -> Lowering<Expr> {
        let variable = &self.protocol.variables[ideal.variable];
        let (place, is_beyond) = self.place(ideal)?;
        let read = Expr::read(place, variable.ty.clone());
        self.charge(&read)?;
        if build::is(&is_beyond, false) {
            return Ok(read);
        }

        // The owner and the other indices can still have faults. So can a read at 0 in place of the excessive indices.
        let (mut probe, _) = self.place(ideal)?;
        let mut can_fault =
            probe.owner.as_ref().is_some_and(|owner| owner.ty.is_optional || self.can_fault(owner));
        let mut excessive = 0;
        for (index, written, ty) in itertools::izip!(&mut probe.indices, &ideal.indices, &variable.indices) {
            let exceeds = self.exceeds(written)?;
            if build::is(&exceeds, false) {
                can_fault |= self.can_fault(index) || !ty.includes(&index.ty);
            } else {
                excessive += 1;
                *index = choice(exceeds, self.atom(None, ty, ideal.span)?, index.clone());
            }
        }

        let initial = variable.initial.constant().expect("an infinite array starts with a constant");
        let mut initial = self.expression(&Expr::constant(initial, variable.ty.clone(), ideal.span))?;
        if can_fault || excessive > 1 {
            let probe = Expr::read(probe, variable.ty.clone());
            initial = choice(
                Expr::compare(probe.clone(), Comparison::Equal, probe, ideal.span),
                initial.clone(),
                initial,
            );
        }
        Ok(choice(is_beyond, initial, read))
    }

    /// Encodes `deadlock`, which excludes the states in which a step is cut.
    fn deadlock(&mut self, ideal: &Expr) -> Lowering<Expr> {
        let Some(mut cut) = self.protocol.value_sorts.cut.clone() else { return Ok(ideal.clone()) };
        self.charge(&cut)?;
        cut.shift_names(self.locals);
        self.reserve_names(&cut);
        Ok(Expr::all(vec![ideal.clone(), cut.negated()], ideal.span))
    }
}

/// Returns a conditional expression with compatible branches.
fn choice(test: Expr, then: Expr, otherwise: Expr) -> Expr {
    let ty = then.ty.join(&otherwise.ty).expect("the branches are compatible");
    let span = otherwise.span;
    Expr::new(ExprKind::If(Box::new([test, then, otherwise])), ty, span)
}

/// Whether either of two encoded expressions can replace the other. The type of a part may record what follows from the
/// conditions around it, such as that an index is in range or that a successor exists. It then decides whether there is a fault.
fn are_interchangeable(left: &Expr, right: &Expr) -> bool {
    let types = |expression: &Expr| {
        let mut types = Vec::new();
        expression.visit(&mut |part| {
            if !matches!(part.kind, ExprKind::Constant(_)) {
                types.push(part.ty.clone());
            }
        });
        types
    };
    is_same(left, right, &[]) && types(left) == types(right)
}
