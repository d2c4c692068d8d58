//! The checks of a process as properties of its triples.

use paramcheck_emulation::question::{Condition, Demand, Question};
use paramcheck_process::model::{Check, Formula, Goal};

/// Translates a check, unless it is an LTL property.
pub fn question_of_check(check: &Check) -> Option<Question> {
    Some(Question { name: check.name.clone(), demand: demand_of(&check.goal)? })
}

/// Translates a goal, unless it is an LTL property.
pub fn demand_of(goal: &Goal) -> Option<Demand> {
    let not = |condition| Condition::Not(Box::new(condition));
    Some(match goal {
        Goal::Ltl(_) => return None,
        Goal::NoDeadlock => Demand::Never(Condition::And(vec![Condition::Stuck, not(Condition::Terminated)])),
        Goal::Always(formula) => Demand::Never(not(of_formula(formula))),
        Goal::Eventually(formula) => Demand::Eventually(of_formula(formula)),
    })
}

fn of_formula(formula: &Formula) -> Condition {
    match formula {
        Formula::Did(labels) => Condition::Did(labels.clone()),
        Formula::Can(labels) => Condition::Can(labels.clone()),
        Formula::Terminated => Condition::Terminated,
        Formula::Not(inside) => Condition::Not(Box::new(of_formula(inside))),
        Formula::And(parts) => Condition::And(parts.iter().map(of_formula).collect()),
        Formula::Or(parts) => Condition::Or(parts.iter().map(of_formula).collect()),
    }
}
