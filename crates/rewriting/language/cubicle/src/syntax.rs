//! The syntax tree of Cubicle files. Names are unresolved, and parentheses are dropped.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::numbers::Number;
use paramcheck_rewriting_syntax::ast::data::{Operator, Quantifier};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

/// A top-level declaration.
pub(crate) struct Declaration {
    pub(crate) kind: DeclarationKind,
    pub(crate) span: Span,
}

pub(crate) enum DeclarationKind {
    /// `type t = A | B`, or `type t` without constructors.
    Type(Ident, Vec<Ident>),
    Variable(Variable),
    /// `predicate p (x, y) { … }`
    Predicate(Ident, Condition),
    /// `init (z) { … }`
    Init(Condition),
    /// `unsafe (x y) { … }` or `invariant (x y) { … }`, with the keyword. Both describe states that must be
    /// unreachable.
    Property(Ident, Condition),
    Transition(Transition),
}

/// `var X : t`, `const X : t` or `array X[proc, proc] : t`
pub(crate) struct Variable {
    pub(crate) name: Ident,
    pub(crate) dimensions: usize,
    pub(crate) sort: Ident,
    pub(crate) is_constant: bool,
}

/// A formula with parameters.
pub(crate) struct Condition {
    pub(crate) parameters: Vec<Ident>,
    pub(crate) body: Formula,
}

/// `transition t (i j) requires { … } { let x = … in … }`
pub(crate) struct Transition {
    pub(crate) name: Ident,
    pub(crate) parameters: Vec<Ident>,
    pub(crate) guard: Option<Formula>,
    pub(crate) lets: Vec<(Ident, Term)>,
    pub(crate) updates: Vec<Update>,
    /// The span of the updates, including their braces.
    pub(crate) block: Span,
}

/// `X := …` or `A[i] := …`
pub(crate) struct Update {
    pub(crate) target: Access,
    pub(crate) value: Value,
    pub(crate) span: Span,
}

/// The right-hand side of an update.
pub(crate) enum Value {
    /// `.` or `?`
    Any,
    Term(Term),
    /// `case | … : … | _ : …`: the arms with a condition, and the default if there is one.
    Case(Vec<Arm>, Option<Term>),
}

pub(crate) struct Arm {
    pub(crate) condition: Formula,
    pub(crate) value: Term,
}

/// A name, with indices if it is an array.
pub(crate) struct Access {
    pub(crate) name: Ident,
    pub(crate) indices: Vec<Ident>,
    pub(crate) span: Span,
}

pub(crate) enum Term {
    Access(Access),
    Number(i64, Span),
    Real(Number, Span),
    Sum(Box<Sum>),
}

/// `base + increment`, `base - increment` or `base + 2 * increment`. Neither summand is a sum.
pub(crate) struct Sum {
    pub(crate) base: Term,
    pub(crate) factor: i64,
    pub(crate) increment: Term,
    pub(crate) span: Span,
}

impl Term {
    /// Returns the name, if the term consists of nothing else.
    pub(crate) fn name(&self) -> Option<&Ident> {
        match self {
            Term::Access(access) if access.indices.is_empty() => Some(&access.name),
            _ => None,
        }
    }
}

/// A formula. The parser bounds its depth.
pub(crate) struct Formula {
    pub(crate) kind: FormulaKind,
    pub(crate) span: Span,
}

pub(crate) enum FormulaKind {
    Constant(bool),
    Compare(Comparison, [Term; 2]),
    Call(Ident, Vec<Term>),
    Not(Box<Formula>),
    And(Vec<Formula>),
    Or(Vec<Formula>),
    /// `=>` or `<=>`
    Arrow(Operator, Box<[Formula; 2]>),
    If(Box<[Formula; 3]>),
    Quantified(Binder, Box<Formula>),
}

/// `forall x <> y.`, `exists_other j.` and the like.
pub(crate) struct Binder {
    pub(crate) quantifier: Quantifier,
    /// Whether the parameters of the enclosing declaration are excluded.
    pub(crate) is_other: bool,
    /// The names, which stand for distinct processes.
    pub(crate) names: Vec<Ident>,
}

impl Formula {
    /// Returns the operands of a conjunction, or else the formula itself.
    pub(crate) fn conjuncts(&self) -> Vec<&Formula> {
        match &self.kind {
            FormulaKind::And(parts) => parts.iter().flat_map(Formula::conjuncts).collect(),
            _ => vec![self],
        }
    }

    /// Whether the formula has `forall_other` or `exists_other`, or a predicate that may have one.
    pub(crate) fn may_exclude_parameters(&self) -> bool {
        let any = |parts: &[Formula]| parts.iter().any(Formula::may_exclude_parameters);
        match &self.kind {
            FormulaKind::Constant(_) | FormulaKind::Compare(..) => false,
            FormulaKind::Call(..) => true,
            FormulaKind::Not(inner) => inner.may_exclude_parameters(),
            FormulaKind::And(parts) | FormulaKind::Or(parts) => any(parts),
            FormulaKind::Arrow(_, sides) => any(&sides[..]),
            FormulaKind::If(parts) => any(&parts[..]),
            FormulaKind::Quantified(binder, body) => binder.is_other || body.may_exclude_parameters(),
        }
    }

    /// Returns both orders of the operands, if the formula is this comparison.
    pub(crate) fn sides(&self, comparison: Comparison) -> impl Iterator<Item = [&Term; 2]> {
        let sides = match &self.kind {
            FormulaKind::Compare(actual, [left, right]) if *actual == comparison => {
                Some([[left, right], [right, left]])
            }
            _ => None,
        };
        sides.into_iter().flatten()
    }
}
