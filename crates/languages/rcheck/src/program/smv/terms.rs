//! R-CHECK terms in NuSMV syntax. Values of all types are integers and conditions are Boolean, so a term is
//! written as a number or as a condition, depending on its context. No result needs further parentheses.

use crate::syntax::model::{Arithmetic, Comparison, Term};

/// The writer of terms with atoms of type `A`.
pub(super) struct Terms<'a, A> {
    /// Writes an atom as a number that needs no further parentheses.
    pub(super) number: &'a dyn Fn(A) -> String,
}

impl<A: Copy> Terms<'_, A> {
    /// Writes a term as a number. The recursion is bounded by the height of terms.
    pub(super) fn number(&self, term: &Term<A>) -> String {
        match term {
            Term::Constant(value) if *value < 0 => format!("({value})"),
            Term::Constant(value) => value.to_string(),
            Term::Atom(atom) => (self.number)(*atom),
            Term::Negative(inner) => format!("(-{})", self.number(inner)),
            Term::Compute(operation, left, right) => {
                let sign = match operation {
                    Arithmetic::Add => '+',
                    Arithmetic::Subtract => '-',
                    Arithmetic::Multiply => '*',
                    Arithmetic::Divide => '/',
                };
                format!("({} {sign} {})", self.number(left), self.number(right))
            }
            Term::Not(_)
            | Term::All(_)
            | Term::Any(_)
            | Term::Implies(..)
            | Term::Iff(..)
            | Term::Compare(..) => format!("({} ? 1 : 0)", self.condition(term)),
        }
    }

    /// Writes a term as a condition.
    pub(super) fn condition(&self, term: &Term<A>) -> String {
        let parts =
            |parts: &[Term<A>]| -> Vec<String> { parts.iter().map(|part| self.condition(part)).collect() };
        match term {
            Term::Constant(value) => truth(*value != 0),
            Term::Atom(_) | Term::Negative(_) | Term::Compute(..) => {
                compared(Comparison::NotEqual, &self.number(term), "0")
            }
            Term::Not(inner) => not(&self.condition(inner)),
            Term::All(all_of) => all(&parts(all_of)),
            Term::Any(any_of) => any(&parts(any_of)),
            Term::Implies(left, right) => any(&[not(&self.condition(left)), self.condition(right)]),
            Term::Iff(left, right) => format!("({} <-> {})", self.condition(left), self.condition(right)),
            Term::Compare(comparison, left, right) => {
                compared(*comparison, &self.number(left), &self.number(right))
            }
        }
    }
}

/// Compares two numbers, and folds the comparison if both are constants.
pub(super) fn compared(comparison: Comparison, left: &str, right: &str) -> String {
    let number = |text: &str| text.trim_matches(['(', ')']).parse::<i64>().ok();
    let (sign, holds): (_, fn(i64, i64) -> bool) = match comparison {
        Comparison::Equal => ("=", |left, right| left == right),
        Comparison::NotEqual => ("!=", |left, right| left != right),
        Comparison::Less => ("<", |left, right| left < right),
        Comparison::AtMost => ("<=", |left, right| left <= right),
        Comparison::Greater => (">", |left, right| left > right),
        Comparison::AtLeast => (">=", |left, right| left >= right),
    };
    match (number(left), number(right)) {
        (Some(left), Some(right)) => truth(holds(left, right)),
        _ => format!("({left} {sign} {right})"),
    }
}

fn truth(value: bool) -> String {
    if value { TRUE } else { FALSE }.to_owned()
}

/// Negates a condition.
pub(super) fn not(condition: &str) -> String {
    match condition {
        TRUE => truth(false),
        FALSE => truth(true),
        condition => format!("!{condition}"),
    }
}

pub(super) const TRUE: &str = "TRUE";
pub(super) const FALSE: &str = "FALSE";

/// Joins conditions with the connective `sign`. `none` is its neutral element, whose negation is absorbing.
pub(super) fn joined(parts: &[String], sign: &str, none: &str) -> String {
    let opposite = if none == TRUE { FALSE } else { TRUE };
    if parts.iter().any(|part| part == opposite) {
        return opposite.to_owned();
    }
    let parts: Vec<&str> = parts.iter().map(String::as_str).filter(|part| *part != none).collect();
    match parts.as_slice() {
        [] => none.to_owned(),
        [one] => (*one).to_owned(),
        parts => format!("({})", parts.join(sign)),
    }
}

/// Returns the conjunction of `parts`.
pub(super) fn all(parts: &[String]) -> String {
    joined(parts, " & ", TRUE)
}

/// Returns the disjunction of `parts`.
pub(super) fn any(parts: &[String]) -> String {
    joined(parts, " | ", FALSE)
}

/// Returns the condition that a number is within bounds.
pub(super) fn within(number: &str, (low, high): (i64, i64)) -> String {
    format!("({number} >= {low} & {number} <= {high})")
}
