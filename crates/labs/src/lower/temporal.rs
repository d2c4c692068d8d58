//! Temporal formulas: conditions become atoms, and the quantifiers in front conjunctions and disjunctions.

use std::convert::Infallible;

use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::labs::meaning as codes;

use super::expression::{Resolver, Setting};
use crate::ast::{self, ExprKind};
use crate::model::{AgentId, KindId, System, Temporal};

/// The most operators and atoms of a formula whose quantifiers are written out.
const MAX_PARTS: usize = 10_000;

/// The formula behind `ltl`; `None`, with the reason reported, if it has no meaning.
pub(super) fn temporal(
    system: &System,
    expr: &ast::Expr,
    diagnostics: &mut Vec<Diagnostic>,
) -> Option<Temporal> {
    let (quantifiers, body) = match &expr.kind {
        ExprKind::Quantified(quantifiers, body) => (quantifiers.as_slice(), body.as_ref()),
        _ => (&[][..], expr),
    };
    let body = match &body.kind {
        ExprKind::Temporal(body) => body.as_ref(),
        _ => &Formula::Atom(body.clone()),
    };
    let mut resolver = Resolver::new(system, Setting::Formula, diagnostics);
    let mut kinds = Vec::new();
    for quantifier in quantifiers {
        let kind = resolver.kind(&quantifier.kind)?;
        resolver.bind(&quantifier.variable, kind);
        kinds.push((quantifier.is_universal, kind));
    }
    let sizes = kinds.iter().map(|(_, kind)| system.kinds[*kind].agents.len().max(1));
    if sizes.fold(parts(body), usize::saturating_mul) > MAX_PARTS {
        let message = format!("written out for all agents, the formula has more than {MAX_PARTS} parts");
        let help =
            "ask about one agent, as in `x of 0`, or put quantifiers into conditions: `G (forall Kind a, …)`";
        diagnostics.push(Diagnostic::new(&codes::TOO_LARGE, message, expr.span, "").help(help));
        return None;
    }
    let mut conditions = Vec::new();
    let body = numbered(body, |atom| {
        let condition = resolver.expr(atom);
        conditions.iter().position(|known| *known == condition).unwrap_or_else(|| {
            conditions.push(condition);
            conditions.len() - 1
        })
    });
    let mut bindings = Vec::new();
    let formula = written_out(system, &kinds, &[], &mut |bound| {
        let first = bindings.len() * conditions.len();
        bindings.push(bound.to_vec());
        numbered(&body, |atom| first + atom.0 as usize)
    });
    Some(Temporal { formula, conditions, bindings })
}

fn parts<A>(formula: &Formula<A>) -> usize {
    1 + formula.parts().map(parts).sum::<usize>()
}

/// The formula with a number for each atom. The parser allows no observations.
fn numbered<A>(formula: &Formula<A>, mut number: impl FnMut(&A) -> usize) -> Formula<Atom> {
    let mut atom = |atom: &A| Ok::<_, Infallible>(Formula::Atom(Atom(number(atom) as u32)));
    let Ok(formula) = formula.try_map(&mut atom, &mut |_| Ok(Atom(0)));
    formula
}

/// The body for each combination of agents, joined as the quantifiers (whether for all, of which kind) say.
fn written_out(
    system: &System,
    quantifiers: &[(bool, KindId)],
    bound: &[AgentId],
    body: &mut impl FnMut(&[AgentId]) -> Formula<Atom>,
) -> Formula<Atom> {
    let Some(((is_universal, kind), rest)) = quantifiers.split_first() else { return body(bound) };
    let each =
        system.agents_of(*kind).map(|agent| written_out(system, rest, &[bound, &[agent]].concat(), body));
    if *is_universal { Formula::And(each.collect()) } else { Formula::Or(each.collect()) }
}
