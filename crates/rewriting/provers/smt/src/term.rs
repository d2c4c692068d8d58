//! Formulas over integers and uninterpreted functions, in negation normal form. The constructors fold constants.

use std::rc::Rc;

use paramcheck_base::define_index;
use paramcheck_rewriting_protocol::model::{Arithmetic, Quantifier, Type};

define_index! {
    /// An uninterpreted function or constant.
    pub struct SymbolId;
}

/// A name that a quantifier or a sum binds. It ranges over all integers, or over the Booleans.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Name {
    pub(crate) id: usize,
    /// The values that matter. The body of a quantifier tests for them.
    pub(crate) ty: Type,
}

/// An interpreted function.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Operator {
    Not,
    And,
    Or,
    If,
    Equal,
    Less,
    Arithmetic(Arithmetic),
}

/// The root of a [`Term`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Head {
    Integer(i64),
    Truth(bool),
    Name(Name),
    Symbol(SymbolId),
    Operator(Operator),
    /// Its only operand is the body.
    Quantifier(Quantifier, Name),
}

/// An integer or a formula. Copies share their operands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Term {
    /// The number of nodes when it is printed.
    pub(crate) size: usize,
    pub(crate) head: Head,
    pub(crate) operands: Rc<[Term]>,
}

/// The values of some names, the innermost last.
pub(crate) type Bindings = Vec<(Name, Term)>;

/// A source of distinct names.
#[derive(Clone, Default)]
pub(crate) struct Names(usize);

impl Names {
    pub(crate) fn fresh(&mut self, ty: &Type) -> Name {
        self.0 += 1;
        Name { id: self.0, ty: ty.clone() }
    }
}

impl Name {
    pub(crate) fn term(&self) -> Term {
        node(Head::Name(self.clone()), Vec::new())
    }

    pub(crate) fn value_in(&self, bindings: &Bindings) -> Option<Term> {
        bindings.iter().rfind(|(name, _)| name == self).map(|(_, value)| value.clone())
    }
}

fn node(head: Head, operands: Vec<Term>) -> Term {
    let size = operands.iter().map(|operand| operand.size).fold(1, usize::saturating_add);
    Term { size, head, operands: operands.into() }
}

pub(crate) fn integer(value: i64) -> Term {
    node(Head::Integer(value), Vec::new())
}

pub(crate) fn truth(value: bool) -> Term {
    node(Head::Truth(value), Vec::new())
}

/// Returns a value of a type. Every type but `bool` is represented by integers.
pub(crate) fn constant(value: i64, ty: &Type) -> Term {
    if *ty == Type::BOOL { truth(value != 0) } else { integer(value) }
}

pub(crate) fn apply(symbol: SymbolId, arguments: Vec<Term>) -> Term {
    node(Head::Symbol(symbol), arguments)
}

pub(crate) fn not(formula: Term) -> Term {
    let negated = || formula.operands.iter().cloned().map(not);
    match &formula.head {
        Head::Truth(value) => truth(!value),
        Head::Operator(Operator::Not) => formula.operands[0].clone(),
        Head::Operator(Operator::And) => any(negated()),
        Head::Operator(Operator::Or) => all(negated()),
        Head::Quantifier(Quantifier::Forall, name) => quantified(Quantifier::Exists, name, all(negated())),
        Head::Quantifier(Quantifier::Exists, name) => quantified(Quantifier::Forall, name, all(negated())),
        _ => node(Head::Operator(Operator::Not), vec![formula]),
    }
}

pub(crate) fn all(formulas: impl IntoIterator<Item = Term>) -> Term {
    junction(true, formulas)
}

pub(crate) fn any(formulas: impl IntoIterator<Item = Term>) -> Term {
    junction(false, formulas)
}

/// Returns a conjunction if `is_all`, and otherwise a disjunction.
pub(crate) fn junction(is_all: bool, formulas: impl IntoIterator<Item = Term>) -> Term {
    let head = Head::Operator(if is_all { Operator::And } else { Operator::Or });
    let mut flat = Vec::new();
    for formula in formulas {
        if formula.is(!is_all) {
            return formula;
        } else if formula.head == head {
            flat.extend_from_slice(&formula.operands);
        } else if !formula.is(is_all) {
            flat.push(formula);
        }
    }
    match flat.len() {
        0 => truth(is_all),
        1 => flat.remove(0),
        _ => node(head, flat),
    }
}

pub(crate) fn implies(premise: Term, conclusion: Term) -> Term {
    any([not(premise), conclusion])
}

pub(crate) fn choice(test: Term, then: Term, otherwise: Term) -> Term {
    match (&test.head, &then.head) {
        (Head::Truth(true), _) => then,
        (Head::Truth(false), _) => otherwise,
        _ if then == otherwise => then,
        (_, Head::Truth(true)) => any([test, otherwise]),
        (_, Head::Truth(false)) => all([not(test), otherwise]),
        _ => node(Head::Operator(Operator::If), vec![test, then, otherwise]),
    }
}

pub(crate) fn equal(left: Term, right: Term) -> Term {
    match (&left.head, &right.head) {
        _ if left == right => truth(true),
        (Head::Integer(_), Head::Integer(_)) | (Head::Truth(_), Head::Truth(_)) => truth(false),
        _ => node(Head::Operator(Operator::Equal), vec![left, right]),
    }
}

/// Returns the formula that two tuples of the same length are equal.
pub(crate) fn equal_tuples(left: &[Term], right: &[Term]) -> Term {
    assert_eq!(left.len(), right.len());
    all(left.iter().zip(right).map(|(left, right)| equal(left.clone(), right.clone())))
}

pub(crate) fn less(left: Term, right: Term) -> Term {
    match (&left.head, &right.head) {
        (Head::Integer(left), Head::Integer(right)) => truth(left < right),
        _ => node(Head::Operator(Operator::Less), vec![left, right]),
    }
}

pub(crate) fn at_most(left: Term, right: Term) -> Term {
    not(less(right, left))
}

/// Returns a computation. If a divisor is not positive, the result is some integer.
pub(crate) fn arithmetic(left: Term, operator: Arithmetic, right: Term) -> Term {
    use Arithmetic::{Add, Multiply, Subtract};
    match (&left.head, operator, &right.head) {
        (Head::Integer(left), _, Head::Integer(right))
            if let Some(result) = operator.apply(*left, *right) =>
        {
            integer(result)
        }
        (Head::Integer(0), Add, _) | (Head::Integer(1), Multiply, _) => right,
        (_, Add | Subtract, Head::Integer(0)) | (Head::Integer(0), Multiply, _) => left,
        _ => node(Head::Operator(Operator::Arithmetic(operator)), vec![left, right]),
    }
}

pub(crate) fn times(factor: i64, term: Term) -> Term {
    arithmetic(integer(factor), Arithmetic::Multiply, term)
}

pub(crate) fn total(summands: impl IntoIterator<Item = Term>) -> Term {
    let sum = itertools::Itertools::tree_reduce(summands.into_iter(), |left, right| {
        arithmetic(left, Arithmetic::Add, right)
    });
    sum.unwrap_or_else(|| integer(0))
}

pub(crate) fn quantified(quantifier: Quantifier, name: &Name, body: Term) -> Term {
    if let Head::Truth(_) = body.head {
        body
    } else {
        node(Head::Quantifier(quantifier, name.clone()), vec![body])
    }
}

impl Term {
    /// Whether the term is literally this truth value.
    pub(crate) fn is(&self, value: bool) -> bool {
        self.head == Head::Truth(value)
    }

    /// Returns the term with the same head and other operands.
    pub(crate) fn with(&self, operands: Vec<Term>) -> Term {
        let operand = |position: usize| operands[position].clone();
        match self.head {
            Head::Operator(Operator::Not) => not(operand(0)),
            Head::Operator(Operator::And) => all(operands),
            Head::Operator(Operator::Or) => any(operands),
            Head::Operator(Operator::If) => choice(operand(0), operand(1), operand(2)),
            Head::Operator(Operator::Equal) => equal(operand(0), operand(1)),
            Head::Operator(Operator::Less) => less(operand(0), operand(1)),
            Head::Operator(Operator::Arithmetic(operator)) => arithmetic(operand(0), operator, operand(1)),
            _ => node(self.head.clone(), operands),
        }
    }

    /// Calls `each` on the term and all its subterms.
    pub(crate) fn visit(&self, each: &mut impl FnMut(&Term)) {
        each(self);
        self.operands.iter().for_each(|operand| operand.visit(each));
    }

    /// Returns the names that the term uses and does not bind, in the order of their first use.
    pub(crate) fn free_names(&self) -> Vec<Name> {
        let mut free = Vec::new();
        for name in self.operands.iter().flat_map(Term::free_names) {
            if !free.contains(&name) {
                free.push(name);
            }
        }
        match &self.head {
            Head::Name(name) => free.push(name.clone()),
            Head::Quantifier(_, bound) => free.retain(|name| name != bound),
            _ => {}
        }
        free
    }

    /// Replaces free names by their `bindings`. All bound names are replaced by fresh ones, so none captures another.
    pub(crate) fn substituted(&self, bindings: &mut Bindings, names: &mut Names) -> Term {
        match &self.head {
            Head::Name(name) => name.value_in(bindings).unwrap_or_else(|| self.clone()),
            Head::Quantifier(quantifier, name) => {
                let renamed = names.fresh(&name.ty);
                bindings.push((name.clone(), renamed.term()));
                let body = self.operands[0].substituted(bindings, names);
                bindings.pop();
                quantified(*quantifier, &renamed, body)
            }
            _ => {
                self.with(self.operands.iter().map(|operand| operand.substituted(bindings, names)).collect())
            }
        }
    }
}
