//! Vacuity detection for processes: actions that a property mentions but no reachable state offers.
//!
//! An action is skipped if the property itself requires that it never happens (`always !did nok`).

use std::collections::BTreeSet;

use crate::syntax::model::{Atom, Formula, Goal, LabelId};

/// An action in a property, as the labels that it matches.
pub(super) type ActionLabels = Vec<LabelId>;

/// The actions that a property mentions, except those that it merely forbids.
pub(super) fn mentioned_in(goal: &Goal) -> BTreeSet<ActionLabels> {
    let mut actions = BTreeSet::new();
    if let Goal::Ltl(formula) = goal {
        return mentioned_in_ltl(formula);
    }
    // Each formula is paired with the truth value that the property always requires of it, if any.
    let mut waiting = match goal {
        Goal::NoDeadlock | Goal::Ltl(_) => Vec::new(),
        Goal::Always(formula) => vec![(formula, Some(true))],
        Goal::Eventually(formula) => vec![(formula, None)],
    };
    while let Some((formula, demand)) = waiting.pop() {
        match (formula, demand) {
            // The verdict itself states that this action never happens.
            (Formula::Atom(_), Some(false)) => {}
            (Formula::Atom(Atom::Did(labels) | Atom::Can(labels)), _) => {
                actions.insert(labels.clone());
            }
            (Formula::Not(inner), _) => waiting.push((inner, demand.map(|holds| !holds))),
            (Formula::And(parts), Some(true)) | (Formula::Or(parts), Some(false)) => {
                waiting.extend(parts.iter().map(|part| (part, demand)));
            }
            _ => waiting.extend(formula.parts().map(|part| (part, None))),
        }
    }
    actions
}

/// The actions that a temporal formula mentions, except directly under `!`.
fn mentioned_in_ltl(formula: &Formula) -> BTreeSet<ActionLabels> {
    let mut actions = BTreeSet::new();
    let mut open = vec![formula];
    while let Some(formula) = open.pop() {
        match formula {
            Formula::Not(inner) if matches!(**inner, Formula::Atom(_)) => {}
            Formula::Atom(atom) | Formula::Observation(_, atom, _) => {
                if let Atom::Did(labels) | Atom::Can(labels) | Atom::Takes(labels) = atom {
                    actions.insert(labels.clone());
                }
                open.extend(formula.parts());
            }
            _ => open.extend(formula.parts()),
        }
    }
    actions
}
