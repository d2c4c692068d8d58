//! The checks of a process as properties of its triples.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_program::command::Commands;
use paramcheck_program::expression::terms::TRUE;
use paramcheck_program::goal::{self, Assumptions, Claim, Modality, Unit};
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_program::triple::{Structure, Triple};
use paramcheck_reference::{LabelId, Schedule};
use paramcheck_temporal::formula::Atom as AtomId;
use paramcheck_temporal::system::Fairness;
use rustc_hash::FxHashMap;

use crate::syntax::model::{Atom, Check, Formula, Goal};

/// Translates a check, unless it is an LTL property.
pub fn query_of_check(check: &Check) -> Option<Query> {
    Some(Query { name: check.name.clone(), demand: demand_of(&check.goal)? })
}

/// Translates a goal, unless it is an LTL property.
fn demand_of(goal: &Goal) -> Option<Demand> {
    let not = |condition| Condition::Not(Box::new(condition));
    Some(match goal {
        Goal::Ltl(_) => return None,
        Goal::NoDeadlock => Demand::Never(Condition::And(vec![Condition::Stuck, not(Condition::Terminated)])),
        Goal::Always(formula) => Demand::Never(not(of_formula(formula))),
        Goal::Eventually(formula) => Demand::Eventually(of_formula(formula)),
    })
}

/// Translates a goal for the `commands` that [read](Commands::of_triples) `structure`. The units of fairness are the agents.
pub(crate) fn goal_of(
    goal: &Goal,
    structure: &Structure,
    commands: &Commands,
    schedule: Schedule,
) -> goal::Goal {
    let (modality, formula) = match goal {
        Goal::NoDeadlock => return goal::Goal::NoDeadlock,
        Goal::Always(formula) => (Modality::Never, formula.clone().negated()),
        Goal::Eventually(formula) => (Modality::Eventually, formula.clone()),
        Goal::Ltl(formula) => (Modality::Ltl, formula.clone()),
    };

    let mut by_label = vec![Vec::new(); structure.labels.len()];
    for (command, label) in structure.triples.iter().filter_map(Triple::label).enumerate() {
        by_label[label.index()].push(command);
    }
    let steps = |labels: &[LabelId]| {
        let commands = labels.iter().flat_map(|label| &by_label[label.index()]);
        commands.sorted().dedup().map(|command| (*command, TRUE)).collect()
    };

    let mut numbers = FxHashMap::default();
    let mut atoms = Vec::new();
    let formula = formula.map(|atom| {
        *numbers.entry(atom.clone()).or_insert_with(|| {
            atoms.push(match atom {
                Atom::Did(labels) => goal::Atom::Took(steps(labels)),
                Atom::Can(labels) => goal::Atom::Enabled(steps(labels)),
                Atom::Takes(labels) => goal::Atom::Takes(steps(labels)),
                Atom::TakesAny => goal::Atom::Takes(steps(&structure.labels.indices().collect_vec())),
                Atom::Terminated => goal::Atom::holds(commands.is_terminated.clone()),
            });
            AtomId(atoms.len() as u32 - 1)
        })
    });
    let assumptions =
        Assumptions { units: units(structure, schedule.fairness()), optional: Vec::new(), keeps_last: true };
    goal::Goal::Runs(Claim { modality, formula, atoms }, assumptions)
}

fn units(structure: &Structure, fairness: Fairness) -> Vec<Unit> {
    if fairness == Fairness::None {
        return Vec::new();
    }
    let mut units = structure
        .agents
        .iter()
        .map(|agent| Unit { name: agent.name.clone(), fairness, steps: Vec::new() })
        .collect_vec();
    for (command, (_, triple)) in structure.steps().enumerate() {
        for agent in &triple.agents {
            units[*agent as usize].steps.push((command, TRUE));
        }
    }
    units
}

fn of_formula(formula: &Formula) -> Condition {
    match formula {
        Formula::Atom(atom) => of_atom(atom),
        Formula::Not(inside) => Condition::Not(Box::new(of_formula(inside))),
        Formula::And(parts) => Condition::And(parts.iter().map(of_formula).collect()),
        Formula::Or(parts) => Condition::Or(parts.iter().map(of_formula).collect()),
        _ => unreachable!("a condition has no other operators"),
    }
}

fn of_atom(atom: &Atom) -> Condition {
    match atom {
        Atom::Did(labels) => Condition::Did(labels.clone()),
        Atom::Can(labels) => Condition::Can(labels.clone()),
        Atom::Terminated => Condition::Terminated,
        Atom::Takes(_) | Atom::TakesAny => unreachable!("a condition is not about the next step"),
    }
}
