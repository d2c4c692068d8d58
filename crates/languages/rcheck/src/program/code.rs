//! Compiles terms of the model to expressions over places, and folds constants.

pub(super) use paramcheck_program::expression::bounds::{ANY, Bounds};
use paramcheck_program::expression::{Expr, Operator};

use crate::syntax::model::{Arithmetic, Comparison, Term};

/// A term over places `A`.
pub(super) type Code<A> = Expr<A>;

/// Compiles a term, with `atom` for the codes of its atoms. Recursion is bounded by the height of the term.
pub(super) fn compile<A, B>(term: &Term<B>, atom: &impl Fn(&B) -> Code<A>) -> Code<A> {
    let code = |term: &Term<B>| compile(term, atom);
    let (operator, left, right) = match term {
        Term::Constant(value) => return Code::Constant(*value),
        Term::Atom(one) => return atom(one),
        Term::Not(inner) => return code(inner).negated(),
        Term::Negative(inner) => return Code::Negate(Box::new(code(inner))).folded(),
        Term::All(operands) => return Code::all(operands.iter().map(code)),
        Term::Any(operands) => return Code::any(operands.iter().map(code)),
        Term::Implies(left, right) => return Code::any([code(left).negated(), code(right)]),
        Term::Iff(left, right) | Term::Compare(Comparison::Equal, left, right) => {
            return Code::same(code(left), code(right));
        }
        Term::Compare(Comparison::NotEqual, left, right) => {
            return Code::same(code(left), code(right)).negated();
        }
        Term::Compare(Comparison::Less, left, right) => (Operator::Less, left, right),
        Term::Compare(Comparison::AtMost, left, right) => (Operator::LessOrEqual, left, right),
        Term::Compare(Comparison::Greater, left, right) => (Operator::Greater, left, right),
        Term::Compare(Comparison::AtLeast, left, right) => (Operator::GreaterOrEqual, left, right),
        Term::Compute(Arithmetic::Add, left, right) => (Operator::Add, left, right),
        Term::Compute(Arithmetic::Subtract, left, right) => (Operator::Subtract, left, right),
        Term::Compute(Arithmetic::Multiply, left, right) => (Operator::Multiply, left, right),
        Term::Compute(Arithmetic::Divide, left, right) => (Operator::Divide, left, right),
    };
    Code::binary(operator, code(left), code(right))
}
