//! Finds the constraints in `init` that let a variable of type `proc` differ from every process. The translation
//! would lose those initial states, so it rejects them. The check is syntactic.

use paramcheck_rewriting_model::syntax::ast::data::Operator;
use paramcheck_text::comparison::Comparison;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::{Global, Translator};
use crate::syntax::{Formula, FormulaKind, Term};

/// The first such constraint in a formula, and the first in its negation.
#[derive(Clone, Copy, Default)]
pub(super) struct Outsiders {
    pub(super) if_true: Option<Span>,
    if_false: Option<Span>,
}

impl Outsiders {
    fn negated(self) -> Self {
        Outsiders { if_true: self.if_false, if_false: self.if_true }
    }

    fn or(self, other: Self) -> Self {
        Outsiders { if_true: self.if_true.or(other.if_true), if_false: self.if_false.or(other.if_false) }
    }
}

impl Translator<'_> {
    /// Searches a part of `init`.
    pub(super) fn outsiders(&self, formula: &Formula) -> Outsiders {
        // In `Turn = z => A[z] = C`, the equation only selects the process whose elements are constrained.
        let unless_selecting = |condition: &Formula, dependents: &[&Formula]| {
            let is_selecting = matches!(condition.kind, FormulaKind::Compare(Comparison::Equal, _))
                && dependents.iter().copied().all(is_about_arrays);
            if is_selecting { Outsiders::default() } else { self.outsiders(condition) }
        };
        match &formula.kind {
            FormulaKind::Compare(comparison, [left, right]) => {
                let is_universal = self.meets_every_process(left, *comparison, right)
                    || self.meets_every_process(right, *comparison, left);
                let found = Outsiders { if_true: is_universal.then_some(formula.span), if_false: None };
                let is_reflexive = comparison.holds(0, 0);
                if is_reflexive { found.negated() } else { found }
            }
            FormulaKind::Not(inner) => self.outsiders(inner).negated(),
            FormulaKind::And(parts) | FormulaKind::Or(parts) => {
                parts.iter().map(|part| self.outsiders(part)).fold(Outsiders::default(), Outsiders::or)
            }
            FormulaKind::Arrow(Operator::Iff, sides) => {
                let [left, right] = &**sides;
                let found = unless_selecting(left, &[right]).or(unless_selecting(right, &[left]));
                found.or(found.negated())
            }
            FormulaKind::Arrow(_, sides) => {
                let [premise, conclusion] = &**sides;
                unless_selecting(premise, &[conclusion]).negated().or(self.outsiders(conclusion))
            }
            FormulaKind::If(parts) => {
                let [condition, then, otherwise] = &**parts;
                let found = unless_selecting(condition, &[then, otherwise]);
                found.or(found.negated()).or(self.outsiders(then)).or(self.outsiders(otherwise))
            }
            FormulaKind::Quantified(_, body) => self.outsiders(body),
            // A predicate may contain such a comparison.
            FormulaKind::Call(..) => {
                let is_process = |global: &Global<'_>| match global {
                    Global::Variable(variable) => variable.sort.text == "proc",
                    _ => false,
                };
                let span = self.globals.values().any(is_process).then_some(formula.span);
                Outsiders { if_true: span, if_false: span }
            }
            FormulaKind::Constant(_) => Outsiders::default(),
        }
    }

    /// Whether `variable` is compared with a bound process in a way that can rule out every process as its value.
    fn meets_every_process(&self, variable: &Term, comparison: Comparison, process: &Term) -> bool {
        let is_global = |name: &Ident| self.globals.contains_key(name.text.as_str());
        let (Term::Access(access), Some(process)) = (variable, process.name()) else { return false };
        // `Next[z] <> z` rules out only one process.
        let meets_only_owner = matches!(comparison, Comparison::Equal | Comparison::NotEqual)
            && access.indices.iter().any(|index| index.text == process.text);
        is_global(&access.name) && !is_global(process) && !meets_only_owner
    }
}

/// Whether the formula consists of comparisons that each read an array element.
fn is_about_arrays(formula: &Formula) -> bool {
    match &formula.kind {
        FormulaKind::Compare(_, sides) => {
            sides.iter().any(|side| matches!(side, Term::Access(access) if !access.indices.is_empty()))
        }
        FormulaKind::Not(inner) | FormulaKind::Quantified(_, inner) => is_about_arrays(inner),
        FormulaKind::And(parts) | FormulaKind::Or(parts) => parts.iter().all(is_about_arrays),
        FormulaKind::Arrow(_, sides) => sides.iter().all(is_about_arrays),
        FormulaKind::If(parts) => parts.iter().all(is_about_arrays),
        FormulaKind::Constant(_) | FormulaKind::Call(..) => false,
    }
}
