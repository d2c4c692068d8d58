//! The atoms of properties, and the meaning of a scope in LTL.

use paramcheck_reference::alphabet::{Alphabet, letter};
use paramcheck_temporal::formula::{Atom, Binary, Formula};
use paramcheck_temporal::letter::Letter;
use paramcheck_temporal::system::Kind;

use super::evaluate::{Choices, Evaluator, Halt};
use super::step::Rules;
use super::store::Store;
use crate::syntax::model::{AgentId, Expr, Modality, Property, System, Within};

impl Property {
    /// Returns the condition of each atom, and the agents that are bound to its variables. A scope has the conditions
    /// that open and close it, the property's formula, and the left operand of `precedes`.
    pub(crate) fn atoms(&self) -> Vec<(&Expr, &[AgentId])> {
        match &self.modality {
            Modality::Ltl(temporal) => temporal.atoms().collect(),
            Modality::Scope { opens, closes, within, .. } => {
                let conditions = [opens, closes, &self.formula].into_iter().chain(within.first());
                conditions.map(|condition| (condition, [].as_slice())).collect()
            }
            _ => vec![(&self.formula, &[])],
        }
    }

    /// Returns the set of atoms that are true in `store`.
    ///
    /// # Errors
    /// Evaluating an atom fails.
    pub fn letter(&self, system: &System, store: &Store, rules: &Rules) -> Result<Letter, Halt> {
        let mut values = Vec::new();
        for (condition, bound) in self.atoms() {
            let mut evaluator = Evaluator::new(system, &store.cells, rules.width);
            evaluator.bound = bound.to_vec();
            values.push(evaluator.is_true(condition, &mut Choices::default())?);
        }
        Ok(letter(values.into_iter()))
    }

    /// Returns the alphabet, in which every atom is a state predicate.
    pub(crate) fn alphabet(&self) -> Alphabet {
        Alphabet::new(&vec![Kind::State; self.atoms().len()])
    }

    /// Returns the equivalent formula of LTL over the atoms. `fairly` and `fairly_inf` have none.
    pub(crate) fn to_ltl(&self) -> Option<Formula<Atom>> {
        match &self.modality {
            Modality::Always => Some(Formula::Atom(Atom(0)).globally()),
            Modality::Eventually { .. } => Some(Formula::Atom(Atom(0)).finally()),
            Modality::Scope { is_open, within, .. } => Some(scope(*is_open, within)),
            Modality::Ltl(temporal) => Some(temporal.formula.clone()),
            Modality::Fairly | Modality::FairlyInfinite => None,
        }
    }
}

/// Returns the formula for a scope. If `is_open`, it also applies to a scope that never closes.
fn scope(is_open: bool, within: &Within) -> Formula<Atom> {
    let [opens, closes, holds, first] = [0, 1, 2, 3].map(|atom| Formula::Atom(Atom(atom)));
    let until = |operator, left, right| Formula::Binary(operator, Box::new(left), Box::new(right));
    let stays = || closes.clone().negated();

    let pattern = match within {
        Within::Always => until(Binary::WeakUntil, holds, closes.clone()),
        Within::Precedes(_) => {
            until(Binary::WeakUntil, holds.negated(), Formula::Or(vec![first, closes.clone()]))
        }
        Within::ThereIs => {
            let operator = if is_open { Binary::Until } else { Binary::WeakUntil };
            until(operator, stays(), Formula::And(vec![holds, stays()]))
        }
    };
    let pattern = if is_open { pattern } else { Formula::Or(vec![stays().globally(), pattern]) };

    // Only the first opening of a run, and the first after each closing, begins a scope.
    let begins = Formula::And(vec![opens, stays()]);
    let next_scope = until(Binary::WeakUntil, begins.clone().negated(), Formula::And(vec![begins, pattern]));
    Formula::And(vec![next_scope.clone(), Formula::Or(vec![stays(), next_scope]).globally()])
}
