//! Warnings about vacuous properties: those that mention a restricted action or have a constant subformula.
//!
//! Only the outermost restrictions are considered. An action that is restricted further inside may still be
//! performed by another part of the system. Actions that are never enabled for other reasons are detected
//! only after the state space has been explored.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;

use super::property::checks;
use super::report::Report;
use crate::syntax::ast::{self, Action, Model};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{Atom, Formula, Goal, LabelId, System, Term};

/// The maximum number of operands of a conjunction or disjunction that are compared pairwise.
const MAX_PARTS: usize = 200;

/// Warns about the vacuous properties of `system`.
pub(crate) fn warn(model: &Model, system: &System, report: &mut Report) {
    let restricted = restricted(system);
    let items = checks(model)
        .filter(|item| !matches!(item.goal, ast::Goal::Comparison(..) | ast::Goal::Satisfaction { .. }));
    for (item, check) in items.zip(&system.checks) {
        let (ast::Goal::Always(written) | ast::Goal::Eventually(written) | ast::Goal::Ltl(written)) =
            &item.goal
        else {
            continue;
        };
        let (Goal::Always(formula) | Goal::Eventually(formula) | Goal::Ltl(formula)) = &check.goal else {
            continue;
        };
        for (written, atom) in written.atoms().into_iter().zip(formula.atoms()) {
            if let (
                ast::Atom::Did(action) | ast::Atom::Can(action) | ast::Atom::Takes(action),
                Atom::Did(labels) | Atom::Can(labels) | Atom::Takes(labels),
            ) = (written, atom)
            {
                warn_if_restricted(action, labels, &restricted, report);
            }
        }
        if !matches!(check.goal, Goal::Ltl(_))
            && let Some((holds, first, second)) = constant(written, formula)
        {
            let message = match holds {
                true => "one of these conditions always holds, regardless of the system",
                false => "these conditions never hold together, regardless of the system",
            };
            let label = "the last step cannot be both of these actions";
            let diagnostic = Diagnostic::new(&codes::CONSTANT_FORMULA, message, first.span, label);
            report.push(diagnostic.label(second.span, "the other action"));
        }
    }
}

/// Returns the labels that the outermost restrictions forbid.
pub(crate) fn restricted(system: &System) -> BTreeSet<LabelId> {
    let mut restricted = BTreeSet::new();
    let mut root = system.root;
    // This terminates because a term has a greater id than its operands.
    while let Term::Restrict(inside, set) = &system.terms[root] {
        restricted.extend(&system.restrictions[*set]);
        root = *inside;
    }
    restricted
}

/// Warns about `action` if all its labels are restricted.
pub(super) fn warn_if_restricted(
    action: &Action,
    labels: &[LabelId],
    restricted: &BTreeSet<LabelId>,
    report: &mut Report,
) {
    if labels.is_empty() || !labels.iter().all(|label| restricted.contains(label)) {
        return;
    }
    let message = format!(
        "the action `{}` is restricted, so no step has this label",
        crate::syntax::print::action(action)
    );
    let label = "restricted by the system";
    let diagnostic = Diagnostic::new(&codes::RESTRICTED_ACTION, message, action.span, label);
    report.push(diagnostic.help("when two agents synchronize on it, the step is labeled `tau`"));
}

/// Finds a subformula that is constant because each step has only one label. Returns its value and the two
/// actions responsible. The parser's nesting limit bounds the recursion.
fn constant<'a>(written: &'a ast::Formula, formula: &Formula) -> Option<(bool, &'a Action, &'a Action)> {
    match (written, formula) {
        (ast::Formula::Not(written), Formula::Not(formula)) => constant(written, formula),
        (ast::Formula::And(written), Formula::And(formula)) => {
            let did = written.iter().zip(formula).filter_map(|(written, formula)| did(written, formula));
            let pair = disjoint(&did.collect::<Vec<_>>()).map(|(first, second)| (false, first, second));
            pair.or_else(|| written.iter().zip(formula).find_map(|(written, part)| constant(written, part)))
        }
        (ast::Formula::Or(written), Formula::Or(formula)) => {
            let did_not = written.iter().zip(formula).filter_map(|pair| match pair {
                (ast::Formula::Not(written), Formula::Not(formula)) => did(written, formula),
                _ => None,
            });
            let pair = disjoint(&did_not.collect::<Vec<_>>()).map(|(first, second)| (true, first, second));
            pair.or_else(|| written.iter().zip(formula).find_map(|(written, part)| constant(written, part)))
        }
        _ => None,
    }
}

/// Whether a condition is true in every state of every system, because each step has only one label.
pub(crate) fn is_tautology(condition: &Formula) -> bool {
    let done = condition.atoms().into_iter().filter(|atom| matches!(atom, Atom::Did(_)));
    let labels: BTreeSet<_> = done.filter_map(Atom::labels).flatten().collect();
    if labels.len() > MAX_PARTS {
        return false;
    }

    // The last step has one of these labels, or another.
    let mut cases = labels.into_iter().map(Some).chain([None]);
    cases.all(|last| {
        condition.is_trivial_given(&|atom| match atom {
            Atom::Did(labels) => Some(last.is_some_and(|last| labels.iter().contains(last))),
            _ => None,
        })
    })
}

/// Returns the action and its labels if the formula is `did a`.
fn did<'a, 'f>(written: &'a ast::Formula, formula: &'f Formula) -> Option<(&'a Action, &'f [LabelId])> {
    match (written, formula) {
        (ast::Formula::Atom(ast::Atom::Did(action)), Formula::Atom(Atom::Did(labels))) => {
            Some((action, labels))
        }
        _ => None,
    }
}

/// Finds two actions that have no label in common.
fn disjoint<'a>(all: &[(&'a Action, &[LabelId])]) -> Option<(&'a Action, &'a Action)> {
    if all.len() > MAX_PARTS {
        return None;
    }
    all.iter().enumerate().find_map(|(position, (first, labels))| {
        let mut later = all.iter().skip(position + 1);
        let (second, _) = later.find(|(_, other)| labels.iter().all(|label| !other.contains(label)))?;
        Some((*first, *second))
    })
}
