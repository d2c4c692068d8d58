//! Constructors of expressions, which fold constants.
//!
//! Folding can remove a fault, but it preserves the value of an expression that has none.

use paramcheck_text::comparison::Comparison;
use paramcheck_text::source::Span;

use crate::model::{Domain, Expr, ExprKind, Local, NONE, Place, Protocol, Quantifier, Type, VariableId};

fn condition(kind: ExprKind) -> Expr {
    Expr::condition(kind, Span::default())
}

/// Returns a value of a type.
pub fn constant(value: i64, ty: &Type) -> Expr {
    Expr { kind: ExprKind::Constant(value), ty: ty.clone(), span: Span::default() }
}

/// Returns `true` or `false`.
pub fn truth(value: bool) -> Expr {
    constant(value.into(), &Type::BOOL)
}

/// Returns `none`.
pub fn none() -> Expr {
    constant(NONE, &Domain::Empty.into())
}

/// Whether a condition is literally this constant.
pub fn is(condition: &Expr, value: bool) -> bool {
    matches!(condition.kind, ExprKind::Constant(literal) if literal == i64::from(value))
}

/// Returns the value of a local name.
pub fn value(name: &Local) -> Expr {
    Expr { kind: ExprKind::Local(name.id), ty: name.ty.clone(), span: Span::default() }
}

/// Returns the values of local names.
pub fn values(names: &[Local]) -> Vec<Expr> {
    names.iter().map(value).collect()
}

/// Returns the place of a variable with these [operands](Place::operands).
pub fn place(protocol: &Protocol, variable: VariableId, mut operands: Vec<Expr>) -> Place {
    let owner = protocol.variables[variable].owner.map(|_| Box::new(operands.remove(0)));
    Place { variable, owner, indices: operands, span: Span::default() }
}

/// Returns the value of a variable with these [operands](Place::operands).
pub fn read(protocol: &Protocol, variable: VariableId, operands: Vec<Expr>) -> Expr {
    let kind = ExprKind::Read(place(protocol, variable, operands));
    Expr { kind, ty: protocol.variables[variable].ty.clone(), span: Span::default() }
}

/// Returns a negation.
pub fn not(operand: Expr) -> Expr {
    match operand.kind {
        ExprKind::Constant(value) => truth(value == 0),
        ExprKind::Not(inner) => *inner,
        _ => operand.negated(),
    }
}

/// Returns the claim that `condition` has this value.
pub fn having(value: bool, condition: Expr) -> Expr {
    if value { condition } else { not(condition) }
}

/// Returns a conjunction.
pub fn all(operands: impl IntoIterator<Item = Expr>) -> Expr {
    junction(true, operands)
}

/// Returns a disjunction.
pub fn any(operands: impl IntoIterator<Item = Expr>) -> Expr {
    junction(false, operands)
}

pub(super) fn junction(is_all: bool, operands: impl IntoIterator<Item = Expr>) -> Expr {
    let mut flat = Vec::new();
    for operand in operands {
        match operand.kind {
            _ if is(&operand, !is_all) => return operand,
            ExprKind::Constant(_) => {}
            ExprKind::And(inner) if is_all => flat.extend(inner),
            ExprKind::Or(inner) if !is_all => flat.extend(inner),
            _ => flat.push(operand),
        }
    }
    match flat.len() {
        0 => truth(is_all),
        1 => flat.remove(0),
        _ if is_all => condition(ExprKind::And(flat)),
        _ => condition(ExprKind::Or(flat)),
    }
}

/// Returns an existential quantification.
pub fn exists(names: &[Local], body: Expr) -> Expr {
    quantified(Quantifier::Exists, names, body)
}

/// Returns a universal quantification.
pub fn forall(names: &[Local], body: Expr) -> Expr {
    quantified(Quantifier::Forall, names, body)
}

fn quantified(quantifier: Quantifier, names: &[Local], body: Expr) -> Expr {
    // With the other constant, the result depends on whether the instance has a component of the type.
    if is(&body, quantifier == Quantifier::Forall) {
        return body;
    }
    names
        .iter()
        .rfold(body, |body, name| condition(ExprKind::Quantified(quantifier, name.clone(), Box::new(body))))
}

/// Returns the result of comparing two known values.
pub(super) fn decided<T: Ord>(left: T, comparison: Comparison, right: T) -> Expr {
    truth(comparison.holds((left.cmp(&right) as i8 + 1) as u64, 1))
}

/// Returns a comparison.
pub fn compare(left: Expr, comparison: Comparison, right: Expr) -> Expr {
    match (&left.kind, &right.kind) {
        (ExprKind::Constant(left), ExprKind::Constant(right)) => decided(left, comparison, right),
        (ExprKind::Local(left), ExprKind::Local(right)) if left == right => decided(left, comparison, right),
        _ => condition(ExprKind::Compare(comparison, Box::new([left, right]))),
    }
}

/// Returns an equation.
pub fn equal(left: Expr, right: Expr) -> Expr {
    compare(left, Comparison::Equal, right)
}

/// Returns a conditional expression, whose value must be in `ty`.
pub(super) fn choice(test: Expr, then: Expr, otherwise: Expr, ty: &Type) -> Expr {
    match test.kind {
        ExprKind::Constant(0) => otherwise,
        ExprKind::Constant(_) => then,
        _ => Expr {
            kind: ExprKind::If(Box::new([test, then, otherwise])),
            ty: ty.clone(),
            span: Span::default(),
        },
    }
}

/// Returns the condition that `value` is in `ty`, with which its type is compatible.
pub(super) fn fits(value: &Expr, ty: &Type) -> Expr {
    let is = |comparison, other| compare(value.clone(), comparison, constant(other, ty));
    match &ty.domain {
        _ if ty.includes(&value.ty) => truth(true),
        Domain::Range { low, high } => all([is(Comparison::AtLeast, *low), is(Comparison::AtMost, *high)]),
        Domain::Enumeration(symbols) => any(symbols.iter().map(|symbol| is(Comparison::Equal, *symbol))),
        Domain::Component(_) | Domain::Sort(_) => compare(value.clone(), Comparison::NotEqual, none()),
        Domain::Bool | Domain::Empty => unreachable!("such a type includes all compatible ones"),
    }
}
