//! The checks of a process as properties of its triples.

use paramcheck_ccs_model::model::{Atom, Check, Formula, Goal};
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_temporal::formula::{Atom as AtomId, Formula as Ltl};
use paramcheck_temporal::system::Kind;

/// Translates a check, unless it is an LTL property.
pub fn query_of_check(check: &Check) -> Option<Query> {
    Some(Query { name: check.name.clone(), demand: demand_of(&check.goal)? })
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

/// The temporal properties of a process, as LTL formulas over shared atoms.
#[derive(Default)]
pub struct TemporalProperties {
    /// The formula of each goal; absent for deadlock and `always`.
    pub formulas: Vec<Option<Ltl<AtomId>>>,
    /// The kind of each atom.
    pub kinds: Vec<Kind>,
    /// The condition of each atom. That of an atom about a step holds after the step.
    pub conditions: Vec<Condition>,
}

impl TemporalProperties {
    /// Translates the goals `eventually` and `ltl`.
    pub fn new(goals: &[Goal]) -> Self {
        let mut properties = TemporalProperties::default();
        properties.formulas = goals.iter().map(|goal| properties.formula(goal)).collect();
        properties
    }

    fn formula(&mut self, goal: &Goal) -> Option<Ltl<AtomId>> {
        match goal {
            Goal::NoDeadlock | Goal::Always(_) => None,
            // The whole condition is one atom, so that the automaton is small whatever its Boolean structure.
            Goal::Eventually(formula) => {
                let condition = of_formula(formula);
                let in_state = Ltl::Atom(self.intern(Kind::State, condition.clone()));
                Some(if condition.concerns_last_step() {
                    Ltl::Or(vec![in_state, Ltl::Atom(self.intern(Kind::Last, condition)).finally()])
                } else {
                    in_state.finally()
                })
            }
            Goal::Ltl(formula) => Some(formula.map(|atom| self.intern(kind(atom), of_atom(atom)))),
        }
    }

    fn intern(&mut self, kind: Kind, condition: Condition) -> AtomId {
        let known = self.kinds.iter().zip(&self.conditions).position(|atom| atom == (&kind, &condition));
        let position = known.unwrap_or_else(|| {
            self.kinds.push(kind);
            self.conditions.push(condition);
            self.kinds.len() - 1
        });
        AtomId(position as u32)
    }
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
        Atom::Did(labels) | Atom::Takes(labels) => Condition::Did(labels.clone()),
        Atom::Can(labels) => Condition::Can(labels.clone()),
        Atom::Terminated => Condition::Terminated,
        Atom::TakesAny => Condition::Constant(true),
    }
}

fn kind(atom: &Atom) -> Kind {
    match atom {
        Atom::Did(_) => Kind::Last,
        Atom::Can(_) | Atom::Terminated => Kind::State,
        Atom::Takes(_) | Atom::TakesAny => Kind::Step,
    }
}
