//! The expressions and statements of the translation. Constructors fold constants, and no expression has a
//! runtime error.

use std::fmt;
use std::sync::Arc;

use itertools::Itertools;

use crate::syntax::model::Comparison;

/// The maximum number of expression nodes that [`Expr::may_hold`] visits.
const MAX_SPLIT_WORK: usize = 300_000;

/// An expression of a rewriting system.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Expr {
    Truth(bool),
    Number(i64),
    /// A value of an enumeration.
    Symbol(String),
    /// A variable or another name, with all its possible values if they are few.
    Name(String, Option<Arc<[Expr]>>),
    Not(Box<Expr>),
    All(Vec<Expr>),
    Any(Vec<Expr>),
    Iff(Box<[Expr; 2]>),
    /// A comparison other than `!=`.
    Compare(Comparison, Box<[Expr; 2]>),
    Compute(Operation, Box<[Expr; 2]>),
    /// `exists`, with a binder such as `j in Client`.
    Exists(String, Box<Expr>),
}

/// An arithmetic operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Operation {
    Add,
    Subtract,
    Multiply,
}

impl Operation {
    /// Returns the result, or `None` if it overflows.
    pub(crate) fn apply(self, left: i64, right: i64) -> Option<i64> {
        match self {
            Operation::Add => left.checked_add(right),
            Operation::Subtract => left.checked_sub(right),
            Operation::Multiply => left.checked_mul(right),
        }
    }
}

pub(crate) const TRUE: Expr = Expr::Truth(true);
pub(crate) const FALSE: Expr = Expr::Truth(false);

pub(crate) fn name(text: impl Into<String>) -> Expr {
    Expr::Name(text.into(), None)
}

pub(crate) fn not(inner: Expr) -> Expr {
    match inner {
        Expr::Truth(truth) => Expr::Truth(!truth),
        Expr::Not(inner) => *inner,
        Expr::All(operands) => Expr::Any(operands.into_iter().map(not).collect()),
        Expr::Any(operands) => Expr::All(operands.into_iter().map(not).collect()),
        other => Expr::Not(Box::new(other)),
    }
}

pub(crate) fn all(operands: impl IntoIterator<Item = Expr>) -> Expr {
    let mut kept = Vec::new();
    for operand in operands {
        match operand {
            Expr::Truth(true) => {}
            Expr::Truth(false) => return FALSE,
            Expr::All(inner) => kept.extend(inner),
            other => kept.push(other),
        }
    }
    kept.dedup();
    if kept.len() > 1 { Expr::All(kept) } else { kept.pop().unwrap_or(TRUE) }
}

pub(crate) fn any(operands: impl IntoIterator<Item = Expr>) -> Expr {
    not(all(operands.into_iter().map(not)))
}

pub(crate) fn iff(left: Expr, right: Expr) -> Expr {
    match (left, right) {
        (Expr::Truth(true), other) | (other, Expr::Truth(true)) => other,
        (Expr::Truth(false), other) | (other, Expr::Truth(false)) => not(other),
        (left, right) => Expr::Iff(Box::new([left, right])),
    }
}

/// Compares two values that are not Booleans.
pub(crate) fn compare(comparison: Comparison, left: Expr, right: Expr) -> Expr {
    match (comparison, &left, &right) {
        (_, Expr::Number(left), Expr::Number(right)) => Expr::Truth(match comparison {
            Comparison::Equal => left == right,
            Comparison::NotEqual => left != right,
            Comparison::Less => left < right,
            Comparison::AtMost => left <= right,
            Comparison::Greater => left > right,
            Comparison::AtLeast => left >= right,
        }),
        (Comparison::NotEqual, ..) => not(equal(left, right)),
        (Comparison::Equal, ..) if left == right => TRUE,
        (Comparison::Equal, Expr::Symbol(_), Expr::Symbol(_)) => FALSE,
        (Comparison::Equal, Expr::Symbol(_) | Expr::Number(_), _) => equal(right, left),
        _ => Expr::Compare(comparison, Box::new([left, right])),
    }
}

pub(crate) fn equal(left: Expr, right: Expr) -> Expr {
    compare(Comparison::Equal, left, right)
}

pub(crate) fn compute(operation: Operation, left: Expr, right: Expr) -> Expr {
    if let (Expr::Number(left), Expr::Number(right)) = (&left, &right)
        && let Some(result) = operation.apply(*left, *right)
    {
        return Expr::Number(result);
    }
    Expr::Compute(operation, Box::new([left, right]))
}

/// Quantifies over a group, which is never empty.
pub(crate) fn exists(binder: String, body: Expr) -> Expr {
    if let Expr::Truth(_) = body { body } else { Expr::Exists(binder, Box::new(body)) }
}

impl Expr {
    fn operands(&self) -> &[Expr] {
        match self {
            Expr::Truth(_) | Expr::Number(_) | Expr::Symbol(_) | Expr::Name(..) => &[],
            Expr::Not(inner) | Expr::Exists(_, inner) => std::slice::from_ref(inner),
            Expr::All(operands) | Expr::Any(operands) => operands,
            Expr::Iff(sides) | Expr::Compare(_, sides) | Expr::Compute(_, sides) => &sides[..],
        }
    }

    /// Returns the number of nodes.
    pub(crate) fn size(&self) -> usize {
        1 + self.operands().iter().map(Expr::size).sum::<usize>()
    }

    fn reads(&self, place: &str) -> bool {
        matches!(self, Expr::Name(text, _) if text == place)
            || self.operands().iter().any(|operand| operand.reads(place))
    }

    /// Whether this condition may be satisfiable. Only `false` is certain.
    pub(crate) fn may_hold(self) -> bool {
        let mut cases = vec![self];
        let mut work = 0;
        while let Some(case) = cases.pop() {
            if case == FALSE {
                continue;
            }
            let Some((pivot, values)) = case.pivot() else { return true };
            work += case.size() * values.len();
            if work > MAX_SPLIT_WORK {
                return true;
            }
            cases.extend(values.iter().map(|value| case.replaced(pivot, value)));
        }
        false
    }

    /// Returns a subexpression outside quantifiers that has few possible values, and those values.
    fn pivot(&self) -> Option<(&Expr, &[Expr])> {
        static TRUTHS: [Expr; 2] = [FALSE, TRUE];
        match self {
            Expr::Name(_, values) => Some((self, values.as_deref()?)),
            Expr::Exists(..) => Some((self, &TRUTHS)),
            Expr::Compare(_, sides) => sides.iter().find_map(Expr::pivot).or(Some((self, &TRUTHS))),
            _ => self.operands().iter().find_map(Expr::pivot),
        }
    }

    /// Replaces a subexpression outside quantifiers.
    fn replaced(&self, old: &Expr, new: &Expr) -> Expr {
        let replace = |operand: &Expr| operand.replaced(old, new);
        match self {
            _ if self == old => new.clone(),
            Expr::Truth(_) | Expr::Number(_) | Expr::Symbol(_) | Expr::Name(..) | Expr::Exists(..) => {
                self.clone()
            }
            Expr::Not(inner) => not(replace(inner)),
            Expr::All(operands) => all(operands.iter().map(replace)),
            Expr::Any(operands) => any(operands.iter().map(replace)),
            Expr::Iff(sides) => iff(replace(&sides[0]), replace(&sides[1])),
            Expr::Compare(comparison, sides) => compare(*comparison, replace(&sides[0]), replace(&sides[1])),
            Expr::Compute(operation, sides) => compute(*operation, replace(&sides[0]), replace(&sides[1])),
        }
    }

    /// Formats an operand of `&`, `|` or `<=>`.
    fn as_operand(&self) -> String {
        if let Expr::All(_) | Expr::Any(_) = self { format!("({self})") } else { self.to_string() }
    }
}

impl fmt::Display for Expr {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Expr::Truth(truth) => truth.fmt(out),
            Expr::Number(number) => number.fmt(out),
            Expr::Symbol(text) | Expr::Name(text, _) => text.fmt(out),
            Expr::Not(inner) => match &**inner {
                Expr::Compare(Comparison::Equal, sides) => write!(out, "{} != {}", sides[0], sides[1]),
                Expr::Exists(binder, body) => write!(out, "(forall {binder}: {})", not(Expr::clone(body))),
                Expr::Name(..) | Expr::Iff(_) => write!(out, "!{inner}"),
                _ => write!(out, "!({inner})"),
            },
            Expr::All(operands) => operands.iter().map(Expr::as_operand).format(" & ").fmt(out),
            Expr::Any(operands) => operands.iter().map(Expr::as_operand).format(" | ").fmt(out),
            Expr::Iff(sides) => write!(out, "({} <=> {})", sides[0].as_operand(), sides[1].as_operand()),
            Expr::Compare(comparison, sides) => {
                let sign = match comparison {
                    Comparison::Equal => "==",
                    Comparison::NotEqual => "!=",
                    Comparison::Less => "<",
                    Comparison::AtMost => "<=",
                    Comparison::Greater => ">",
                    Comparison::AtLeast => ">=",
                };
                write!(out, "{} {sign} {}", sides[0], sides[1])
            }
            Expr::Compute(operation, sides) => {
                let sign = match operation {
                    Operation::Add => "+",
                    Operation::Subtract => "-",
                    Operation::Multiply => "*",
                };
                write!(out, "({} {sign} {})", sides[0], sides[1])
            }
            Expr::Exists(binder, body) => write!(out, "(exists {binder}: {body})"),
        }
    }
}

/// An assignment to a variable.
#[derive(Clone, Debug)]
pub(crate) struct Assignment {
    pub(crate) place: String,
    pub(crate) value: Expr,
}

/// Formats assignments that all read the state before the step. Values that would follow an assignment to one
/// of their variables are named first, since the language rejects that order.
pub(crate) fn simultaneous(assignments: &[Assignment]) -> String {
    let mut definitions = String::new();
    let mut statements = String::new();
    for (position, Assignment { place, value }) in assignments.iter().enumerate() {
        if matches!(value, Expr::Name(text, _) if text == place) {
            continue;
        }
        if assignments[..position].iter().any(|earlier| value.reads(&earlier.place)) {
            let stem = place.replace(|letter: char| !letter.is_ascii_alphanumeric(), "_");
            definitions += &format!("let {stem}_{position}' = {value}; ");
            statements += &format!("{place} := {stem}_{position}'; ");
        } else {
            statements += &format!("{place} := {value}; ");
        }
    }
    definitions + &statements
}
