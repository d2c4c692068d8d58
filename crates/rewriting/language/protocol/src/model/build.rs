//! The constructors of expressions.
//!
//! Those of [`Expr`] simplify nothing, so they preserve faults. Lowering uses only these. The free functions are for
//! translations. They fold constants, which can remove a fault, but preserves the value of an expression that has none.

use paramcheck_base::comparison::Comparison;
use paramcheck_text::source::Span;

use crate::model::{
    Arithmetic, Domain, Expr, ExprKind, ExprOrigin, Local, NONE, Place, Protocol, Quantifier, Type,
    VariableId,
};

impl Expr {
    /// Creates an expression of any form.
    pub fn new(kind: ExprKind, ty: Type, span: Span) -> Expr {
        Expr { kind, ty, span, origin: ExprOrigin::Model }
    }

    /// Creates a Boolean expression.
    pub fn condition(kind: ExprKind, span: Span) -> Expr {
        Expr::new(kind, Type::BOOL, span)
    }

    /// Moves a condition that is written as one test to `span`, along with the tests of which it is composed. A message
    /// about any of them then quotes the written test.
    pub(crate) fn place_at(&mut self, span: Span) {
        match &mut self.kind {
            // Its position is that of its runtime error.
            ExprKind::Present(_) => return,
            ExprKind::Not(inner) | ExprKind::Quantified(_, _, inner) => inner.place_at(span),
            ExprKind::And(parts) | ExprKind::Or(parts) => {
                parts.iter_mut().for_each(|part| part.place_at(span))
            }
            _ => {}
        }
        self.span = span;
    }

    /// Returns the negation of a Boolean expression.
    #[must_use]
    pub fn negated(self) -> Expr {
        let span = self.span;
        Expr::condition(ExprKind::Not(Box::new(self)), span)
    }

    /// Creates a value of a type.
    pub fn constant(value: i64, ty: Type, span: Span) -> Expr {
        Expr::new(ExprKind::Constant(value), ty, span)
    }

    /// Creates a use of a local name.
    pub(crate) fn local(name: &Local, span: Span) -> Expr {
        Expr::new(ExprKind::Local(name.id), name.ty.clone(), span)
    }

    /// Creates a read of a place whose variable has the type `ty`.
    pub fn read(place: Place, ty: Type) -> Expr {
        let span = place.span;
        Expr::new(ExprKind::Read(place), ty, span)
    }

    /// Creates a computation on two numbers whose types are ranges.
    pub fn arithmetic(left: Expr, operator: Arithmetic, right: Expr, span: Span) -> Expr {
        let (Some(first), Some(second)) = (left.ty.ends(), right.ty.ends()) else {
            unreachable!("the types of both operands are ranges")
        };
        let ty = Type::of_results(operator, first, second);
        Expr::new(ExprKind::Arithmetic(operator, Box::new([left, right])), ty, span)
    }

    /// Creates a comparison.
    pub fn compare(left: Expr, comparison: Comparison, right: Expr, span: Span) -> Expr {
        Expr::condition(ExprKind::Compare(comparison, Box::new([left, right])), span)
    }

    /// Creates a conjunction, unless there is exactly one operand.
    pub fn all(mut operands: Vec<Expr>, span: Span) -> Expr {
        if operands.len() == 1 { operands.remove(0) } else { Expr::condition(ExprKind::And(operands), span) }
    }

    /// Creates a disjunction.
    pub fn any(operands: Vec<Expr>, span: Span) -> Expr {
        Expr::condition(ExprKind::Or(operands), span)
    }

    /// Creates a quantification.
    pub fn quantified(quantifier: Quantifier, name: Local, body: Expr, span: Span) -> Expr {
        Expr::condition(ExprKind::Quantified(quantifier, name, Box::new(body)), span)
    }
}

/// Returns a Boolean expression of exactly this form.
pub fn condition(kind: ExprKind) -> Expr {
    Expr::condition(kind, Span::default())
}

/// Returns a value of a type.
pub fn constant(value: i64, ty: &Type) -> Expr {
    Expr::constant(value, ty.clone(), Span::default())
}

/// Returns an integer, whose type has no other value.
pub fn integer(value: i64) -> Expr {
    constant(value, &Type::range(value, value))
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

/// Returns the value of a condition, if its constants determine it. It may have a fault instead.
pub(crate) fn constant_truth(condition: &Expr) -> Option<bool> {
    match &condition.kind {
        ExprKind::Constant(value) => Some(*value != 0),
        ExprKind::Not(operand) => Some(!constant_truth(operand)?),
        ExprKind::Compare(comparison, operands) => match [&operands[0].kind, &operands[1].kind] {
            [ExprKind::Constant(left), ExprKind::Constant(right)] => {
                Some(comparison.holds(left.abs_diff(i64::MIN), right.abs_diff(i64::MIN)))
            }
            _ => None,
        },
        ExprKind::And(operands) | ExprKind::Or(operands) => {
            let decisive = matches!(condition.kind, ExprKind::Or(_));
            let values = operands.iter().map(constant_truth).collect::<Vec<_>>();
            if values.contains(&Some(decisive)) {
                Some(decisive)
            } else {
                (!values.contains(&None)).then_some(!decisive)
            }
        }
        _ => None,
    }
}

/// Returns the value of a local name.
pub fn value(name: &Local) -> Expr {
    Expr::local(name, Span::default())
}

/// Returns the values of local names.
pub fn values(names: &[Local]) -> Vec<Expr> {
    names.iter().map(value).collect()
}

/// Returns the place of a variable with these [operands](Place::operands).
pub fn place(protocol: &Protocol, variable: VariableId, mut operands: Vec<Expr>) -> Place {
    let owner = protocol.variables[variable].owner.map(|_| Box::new(operands.remove(0)));
    Place { variable, owner, indices: operands, time: 0, span: Span::default() }
}

/// Returns the value of a variable with these [operands](Place::operands).
pub fn read(protocol: &Protocol, variable: VariableId, operands: Vec<Expr>) -> Expr {
    Expr::read(place(protocol, variable, operands), protocol.variables[variable].ty.clone())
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

/// Returns the conjunction of `operands` if `is_all`, and otherwise their disjunction.
pub fn junction(is_all: bool, operands: impl IntoIterator<Item = Expr>) -> Expr {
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

/// Returns the condition that `then` or `otherwise` holds, depending on `test`.
pub fn by_cases(test: &Expr, then: Expr, otherwise: Expr) -> Expr {
    all([any([not(test.clone()), then]), any([test.clone(), otherwise])])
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
    names.iter().rfold(body, |body, name| Expr::quantified(quantifier, name.clone(), body, Span::default()))
}

/// Returns the result of comparing two known values.
pub fn decided<T: Ord>(left: T, comparison: Comparison, right: T) -> Expr {
    truth(comparison.holds((left.cmp(&right) as i8 + 1) as u64, 1))
}

/// Returns a comparison.
pub fn compare(left: Expr, comparison: Comparison, right: Expr) -> Expr {
    match (&left.kind, &right.kind) {
        (ExprKind::Constant(left), ExprKind::Constant(right)) => decided(left, comparison, right),
        (ExprKind::Local(left), ExprKind::Local(right)) if left == right => decided(left, comparison, right),
        _ => Expr::compare(left, comparison, right, Span::default()),
    }
}

/// Returns an equation.
pub fn equal(left: Expr, right: Expr) -> Expr {
    compare(left, Comparison::Equal, right)
}

/// Returns a conditional expression, whose value must be in `ty`.
pub fn choice(test: Expr, then: Expr, otherwise: Expr, ty: &Type) -> Expr {
    match test.kind {
        ExprKind::Constant(0) => otherwise,
        ExprKind::Constant(_) => then,
        _ => Expr::new(ExprKind::If(Box::new([test, then, otherwise])), ty.clone(), Span::default()),
    }
}

/// Returns the condition that `value` is in `ty`, with which its type is compatible.
pub fn fits(value: &Expr, ty: &Type) -> Expr {
    let is = |comparison, other| compare(value.clone(), comparison, constant(other, ty));
    match &ty.domain {
        _ if ty.includes(&value.ty) => truth(true),
        Domain::Range { low, high } => all([is(Comparison::AtLeast, *low), is(Comparison::AtMost, *high)]),
        Domain::Enumeration(symbols) => any(symbols.iter().map(|symbol| is(Comparison::Equal, *symbol))),
        Domain::Component(_) | Domain::Sort(_) => compare(value.clone(), Comparison::NotEqual, none()),
        Domain::Bool | Domain::Subset(_) | Domain::Empty => {
            unreachable!("such a type includes all compatible ones")
        }
    }
}
