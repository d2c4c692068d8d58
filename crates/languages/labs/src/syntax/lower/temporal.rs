//! Lowering of LTL formulas. Conditions become atoms, and quantifiers over temporal formulas are expanded
//! into conjunctions and disjunctions.

use std::convert::Infallible;

use indexmap::IndexSet;
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_text::diagnostic::Diagnostic;

use super::expression::{Resolver, Setting};
use crate::syntax::ast::{self, ExprKind};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{AgentId, BoundCondition, Expr, KindId, System, Temporal};

/// The maximum number of operators and atoms in a formula after its quantifiers are expanded.
const MAX_PARTS: usize = 10_000;

/// An atom of a formula whose names are resolved, but whose quantifiers are not expanded yet.
enum Part {
    /// The condition with this index.
    Condition(usize),
    /// A quantified formula: whether the quantifier is universal, the agent type, and the body.
    Quantified(bool, KindId, Box<Formula<Part>>),
}

/// Lowers the formula after `ltl`. Returns `None` after reporting an unknown agent type or an oversized
/// formula.
pub(super) fn temporal(
    system: &System,
    expr: &ast::Expr,
    diagnostics: &mut Vec<Diagnostic>,
) -> Option<Temporal> {
    let mut conditions = Vec::new();
    let resolved =
        resolved(&mut Resolver::new(system, Setting::Formula, diagnostics), expr, &mut conditions)?;
    if expanded_size(system, &resolved) > MAX_PARTS {
        let message = format!("the formula has more than {MAX_PARTS} nodes after expansion for all agents");
        let help = "refer to one agent, as in `x of 0`, or move quantifiers into conditions: `G \
             (forall Kind a, …)`";
        diagnostics.push(Diagnostic::new(&codes::TOO_LARGE, message, expr.span, "").help(help));
        return None;
    }
    let mut atoms = IndexSet::new();
    let mut number = |condition, bound: &[AgentId]| {
        Atom(atoms.insert_full(BoundCondition { condition, bound: bound.to_vec() }).0 as u32)
    };
    let formula = expanded(system, &resolved, &[], &mut number);
    Some(Temporal {
        formula,
        text: crate::syntax::print::one_line(expr),
        conditions,
        atoms: atoms.into_iter().collect(),
    })
}

/// Resolves the names in `expr` and adds its new conditions to `conditions`.
fn resolved(
    resolver: &mut Resolver<'_>,
    expr: &ast::Expr,
    conditions: &mut Vec<Expr>,
) -> Option<Formula<Part>> {
    match &expr.kind {
        // The parser rejects observations.
        ExprKind::Temporal(formula) => {
            formula.try_map(&mut |atom| resolved(resolver, atom, conditions).ok_or(()), &mut |_| Err(())).ok()
        }
        ExprKind::Quantified(quantifiers, body) if matches!(body.kind, ExprKind::Temporal(_)) => {
            let mut kinds = Vec::new();
            for quantifier in quantifiers {
                let kind = resolver.kind(&quantifier.kind)?;
                resolver.bind(&quantifier.variable, kind);
                kinds.push((quantifier.is_universal, kind));
            }
            let body = resolved(resolver, body, conditions)?;
            resolver.unbind(kinds.len());
            Some(kinds.into_iter().rfold(body, |body, (is_universal, kind)| {
                Formula::Atom(Part::Quantified(is_universal, kind, Box::new(body)))
            }))
        }
        _ => {
            let condition = resolver.expr(expr);
            let index = conditions.iter().position(|known| *known == condition).unwrap_or_else(|| {
                conditions.push(condition);
                conditions.len() - 1
            });
            Some(Formula::Atom(Part::Condition(index)))
        }
    }
}

/// Returns the number of operators and atoms after expansion, not counting the quantifiers.
fn expanded_size(system: &System, formula: &Formula<Part>) -> usize {
    match formula {
        Formula::Atom(Part::Quantified(_, kind, body)) => {
            expanded_size(system, body).saturating_mul(system.kinds[*kind].agents.len().max(1))
        }
        _ => formula.parts().map(|part| expanded_size(system, part)).fold(1, usize::saturating_add),
    }
}

/// Expands the quantifiers. `atom` returns the atom for a condition and the agents bound to its variables.
fn expanded(
    system: &System,
    formula: &Formula<Part>,
    bound: &[AgentId],
    atom: &mut dyn FnMut(usize, &[AgentId]) -> Atom,
) -> Formula<Atom> {
    let mut part = |part: &Part| match part {
        Part::Condition(index) => Formula::Atom(atom(*index, bound)),
        Part::Quantified(is_universal, kind, body) => {
            let each = system
                .agents_of(*kind)
                .map(|agent| expanded(system, body, &[bound, &[agent]].concat(), atom));
            if *is_universal { Formula::And(each.collect()) } else { Formula::Or(each.collect()) }
        }
    };
    let Ok(formula) = formula.try_map(&mut |leaf| Ok::<_, Infallible>(part(leaf)), &mut |_| Ok(Atom(0)));
    formula
}
