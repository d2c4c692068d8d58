//! The properties that the text of a process makes true, whatever its agents do. Lowering warns about their parts.

use paramcheck_interface::Vacuity;

use super::model::Requirement;
use crate::syntax::lower::{is_tautology, restricted};
use crate::syntax::model::{Goal, System};

/// Returns the reason why a proof of a property of `system` would be vacuous, if there is one.
pub(super) fn of(system: &System, requirement: &Requirement) -> Option<Box<Vacuity>> {
    match requirement {
        Requirement::Check(check) => of_goal(system, &check.goal),
        Requirement::Satisfaction(satisfaction) if satisfaction.is_vacuous => Some(Vacuity::new(
            "the formula names an action that the process lacks or restricts",
            "check the spelling of the action, and the restrictions",
        )),
        Requirement::Satisfaction(_) | Requirement::Comparison(_) | Requirement::Unchecked(_) => None,
    }
}

fn of_goal(system: &System, goal: &Goal) -> Option<Box<Vacuity>> {
    let restricted = restricted(system);
    if goal.is_trivial_without(|labels| labels.iter().all(|label| restricted.contains(label))) {
        return Some(Vacuity::new(
            "it names a restricted action, and no step has that label",
            "remove the action from the restriction, or let an agent signal the event with a visible action",
        ));
    }

    let (Goal::Always(condition) | Goal::Eventually(condition)) = goal else { return None };
    is_tautology(condition).then(|| {
        Vacuity::new(
            "the last step has only one label",
            "to state that one action never follows another, use an `ltl` property",
        )
    })
}
