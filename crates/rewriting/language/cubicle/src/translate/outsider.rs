//! Decides whether `init` may need an *outsider*: a value of type `proc` that differs from every process.
//!
//! A conjunct that reads no variable of type `proc` cannot need one. Nor can the others, in two cases:
//!
//! - All are equations. They stay true if every outsider is replaced by one fixed process.
//! - `init` constrains each process separately, and all compare either two shared variables or two values of one
//!   process. Then an outsider can join the instance, as a copy of some process.
//!
//! In every other case, `none` represents the outsider. That is exact for one shared variable, and anything more is
//! declined.
//!
//! Apart from that, an arbitrary value of type `proc` is a process. A quantifier, an index or `deadlock` could notice a
//! further outsider, so verdicts state the restriction.

use paramcheck_base::comparison::Comparison;
use paramcheck_text::reading::Ident;

use super::{Translation, Translator};
use crate::syntax::{Formula, FormulaKind, Term, Variable};
use crate::unsupported;

/// A conjunct of `init`, with the variables of type `proc` that it reads, also through predicates.
pub(super) struct Constraint<'a> {
    pub(super) formula: &'a Formula,
    pub(super) variables: Vec<&'a Variable>,
}

/// A comparison by `=` or `<>` in which every index is a parameter of `init`.
struct Literal {
    is_equation: bool,
    /// Whether a parameter occurs on both sides or on neither.
    is_local: bool,
}

impl Literal {
    fn of(formula: &Formula, parameters: &[Ident]) -> Option<Literal> {
        let FormulaKind::Compare(comparison, [Term::Access(left), Term::Access(right)]) = &formula.kind
        else {
            return None;
        };
        let is_parameter = |name: &Ident| parameters.iter().any(|parameter| parameter.text == name.text);
        if !matches!(comparison, Comparison::Equal | Comparison::NotEqual)
            || !left.indices.iter().chain(&right.indices).all(is_parameter)
        {
            return None;
        }

        let has_parameter = [left, right].map(|side| is_parameter(&side.name) || !side.indices.is_empty());
        Some(Literal {
            is_equation: *comparison == Comparison::Equal,
            is_local: has_parameter[0] == has_parameter[1],
        })
    }
}

impl<'a> Translator<'a> {
    /// Lets a variable start as `none` if the `constraints` may need that. They are all conjuncts of `init` that have
    /// not become initial values.
    ///
    /// # Errors
    /// The constraints may need several outsiders.
    pub(super) fn admit_outsider(
        &mut self,
        parameters: &[Ident],
        constraints: &[Constraint<'a>],
    ) -> Translation<()> {
        let is_separate = |Constraint { formula, variables }: &Constraint<'_>| match variables[..] {
            [] => !may_quantify(formula),
            _ => Literal::of(formula, parameters).is_some_and(|literal| literal.is_local),
        };
        if parameters.len() <= 1 && constraints.iter().all(is_separate) {
            return Ok(());
        }

        for Constraint { formula, variables } in constraints {
            if Literal::of(formula, parameters).is_some_and(|literal| literal.is_equation) {
                continue;
            }
            for variable in variables {
                let outsider = self.outsider.get_or_insert(&variable.name);
                if variable.dimensions > 0 || outsider.text != variable.name.text {
                    return Err(unsupported(
                        "a condition under which several values may differ from every process",
                        formula.span,
                        "if `X` is no process, write `X <> z` as a conjunct of `init (z)`; \
                         otherwise let a first transition choose the processes",
                    ));
                }
            }
        }
        Ok(())
    }

    /// Describes the restriction on outsiders, if the file has arbitrary values of type `proc`.
    pub(super) fn restriction(&self) -> Option<String> {
        let count = if self.outsider.is_some() { "at most one" } else { "no" };
        self.chooses_processes.then(|| format!("{count} `proc` value outside the instance"))
    }
}

/// Whether the formula has a quantifier, or a predicate that may have one.
fn may_quantify(formula: &Formula) -> bool {
    match &formula.kind {
        FormulaKind::Constant(_) | FormulaKind::Compare(..) => false,
        FormulaKind::Quantified(..) | FormulaKind::Call(..) => true,
        FormulaKind::Not(inner) => may_quantify(inner),
        FormulaKind::And(parts) | FormulaKind::Or(parts) => parts.iter().any(may_quantify),
        FormulaKind::Arrow(_, sides) => sides.iter().any(may_quantify),
        FormulaKind::If(parts) => parts.iter().any(may_quantify),
    }
}
