//! Vacuity detection for processes: actions that a property mentions but no reachable state offers.
//!
//! An action is skipped if the property itself requires that it never happens (`always !did nok`).

use std::collections::BTreeSet;

use crate::syntax::model::{Atom, Goal, LabelId};

/// An action in a property, as the labels that it matches.
pub(super) type ActionLabels = Vec<LabelId>;

/// The actions that a property mentions, except those that it forbids.
pub(super) fn mentioned_in(goal: &Goal) -> BTreeSet<ActionLabels> {
    let Some(formula) = goal.formula() else { return BTreeSet::new() };
    let forbidden = if let Goal::Eventually(_) = goal { Vec::new() } else { formula.forbidden_atoms() };
    let forbidden: BTreeSet<_> = forbidden.into_iter().filter_map(Atom::labels).collect();

    let mentioned = formula.atoms().into_iter().filter_map(Atom::labels);
    mentioned.filter(|labels| !forbidden.contains(labels)).map(<[_]>::to_vec).collect()
}
