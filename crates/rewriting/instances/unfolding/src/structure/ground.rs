//! Grounding: expands the quantifiers of a structural formula over the components of one instance.
//!
//! Relations do not depend on the marking, so only conditions on the states of single components remain
//! ([`ground`]). If the marking is given too, the result is a truth value ([`holds`]). This is the reference
//! semantics of a formula: it tries every component and every set.

use std::collections::BTreeSet;

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::error::structure::{
    Atom, MAX_VARIABLES, Order, Set, StructuralFormula, Subformula, SubformulaId, Variable,
};
use paramcheck_rewriting_rules::system::System;

use super::Relations;
use crate::net::{ComponentId, Marking, Net};

/// The maximum number of subformula evaluations for one marking.
const MAX_WORK: u64 = 5_000_000;
/// The maximum number of subformula evaluations for grounding without a marking.
const MAX_GROUND_WORK: u64 = 50_000_000;
/// The maximum number of conditions on components in a ground formula.
const MAX_CONDITIONS: usize = 100_000;

/// A formula without variables. No proper part of it is a constant.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ground {
    /// Always, or never.
    Constant(bool),
    /// The component is in one of these states. They are ascending, and a proper subset of its states.
    In(ComponentId, Vec<StateId>),
    /// All of these.
    And(Vec<Ground>),
    /// One of these.
    Or(Vec<Ground>),
}

impl Ground {
    fn size(&self) -> usize {
        match self {
            Ground::Constant(_) => 0,
            Ground::In(..) => 1,
            Ground::And(parts) | Ground::Or(parts) => parts.iter().map(Ground::size).sum(),
        }
    }
}

/// Grounds `formula` in `net`, an instance of `system`. Returns `None` if that is too expensive, or gives
/// more than [`MAX_CONDITIONS`] conditions.
pub fn ground(system: &System, net: &Net, formula: &StructuralFormula) -> Option<Ground> {
    Grounder::new(system, net, formula, None).ground(formula.whole)
}

/// Whether `formula` holds in `marking`; `None` if that is too expensive.
pub fn holds(system: &System, net: &Net, formula: &StructuralFormula, marking: &Marking) -> Option<bool> {
    Grounder::new(system, net, formula, Some(marking)).holds(formula.whole)
}

/// The components that make `formula` true in `marking`: the first witness of each `ex1` and `ex2` that is
/// not under a universal quantifier. The set is empty if the formula is false, and partial if the work limit
/// is reached.
pub fn witnesses(
    system: &System,
    net: &Net,
    formula: &StructuralFormula,
    marking: &Marking,
) -> BTreeSet<ComponentId> {
    let mut found = BTreeSet::new();
    Grounder::new(system, net, formula, Some(marking)).witness(formula.whole, &mut found);
    found
}

/// Recursion is bounded by the parser's limit on nesting.
struct Grounder<'a> {
    net: &'a Net,
    formula: &'a StructuralFormula,
    relations: Relations,
    marking: Option<&'a Marking>,
    /// For each variable, the number of its component, or a bit for each member.
    values: [usize; MAX_VARIABLES],
    work: u64,
}

impl<'a> Grounder<'a> {
    fn new(
        system: &System,
        net: &'a Net,
        formula: &'a StructuralFormula,
        marking: Option<&'a Marking>,
    ) -> Self {
        let relations = Relations::of_formula(system, net, formula);
        let work = if marking.is_some() { MAX_WORK } else { MAX_GROUND_WORK };
        Grounder { net, formula, relations, marking, values: [0; MAX_VARIABLES], work }
    }

    fn holds(&mut self, id: SubformulaId) -> Option<bool> {
        Some(self.ground(id)? == Ground::Constant(true))
    }

    fn ground(&mut self, id: SubformulaId) -> Option<Ground> {
        self.work = self.work.checked_sub(1)?;
        match &self.formula.subformulas[id] {
            Subformula::Literal(atom, sign) => self.literal(atom, *sign),
            Subformula::And(parts) => connect(true, parts.iter().map(|&part| self.ground(part))),
            Subformula::Or(parts) => connect(false, parts.iter().map(|&part| self.ground(part))),
            Subformula::Quantified(quantifier, variable, body) => {
                let values = 0..self.value_count(quantifier.order)?;
                let cases =
                    values.map(|value| self.with(*variable, value, |grounder| grounder.ground(*body)));
                connect(quantifier.is_universal, cases)
            }
        }
    }

    fn value_count(&self, order: Order) -> Option<usize> {
        let count = self.net.components().len();
        match order {
            Order::First => Some(count),
            Order::Second => 1_usize.checked_shl(u32::try_from(count).ok()?),
        }
    }

    fn with<T>(&mut self, variable: Variable, value: usize, inside: impl FnOnce(&mut Self) -> T) -> T {
        let outer = std::mem::replace(&mut self.values[variable.index()], value);
        let result = inside(self);
        self.values[variable.index()] = outer;
        result
    }

    fn literal(&mut self, atom: &Atom, sign: bool) -> Option<Ground> {
        let of = |variable: &Variable| ComponentId::new(self.values[variable.index()]);
        Some(match atom {
            Atom::In(x, set) => self.member(of(x), set, sign),
            Atom::Same(x, y) => Ground::Constant((of(x) == of(y)) == sign),
            Atom::Related(x, relation, y) => {
                Ground::Constant(self.relations.holds(of(x), *relation, of(y)) == sign)
            }
            Atom::Subset(small, large) => {
                self.work = self.work.checked_sub(self.net.components().len() as u64)?;
                let each = self.net.components().indices().map(|id| {
                    connect(!sign, [self.member(id, small, !sign), self.member(id, large, sign)].map(Some))
                });
                connect(sign, each)?
            }
        })
    }

    /// The condition that component `id` is in `set`, negated if `sign` is false.
    fn member(&self, id: ComponentId, set: &Set, sign: bool) -> Ground {
        let places = match set {
            Set::Variable(set) => {
                return Ground::Constant((self.values[set.index()] >> id.index() & 1 == 1) == sign);
            }
            Set::CreatedBy(predicate) => {
                return Ground::Constant((self.relations.creator(id) == *predicate) == sign);
            }
            Set::States(places) => places,
        };
        let component = &self.net.components()[id];
        let fits = |state: &StateId| places.contains(&(component.component_type, *state)) == sign;
        if let Some(marking) = self.marking {
            return Ground::Constant(fits(&marking[id]));
        }
        let states: Vec<StateId> = (0..component.state_count).map(StateId::new).filter(fits).collect();
        match states.len() {
            0 => Ground::Constant(false),
            count if count == component.state_count => Ground::Constant(true),
            _ => Ground::In(id, states),
        }
    }

    /// Whether a subformula holds; if so, its witnesses are added.
    fn witness(&mut self, id: SubformulaId, found: &mut BTreeSet<ComponentId>) -> Option<bool> {
        match &self.formula.subformulas[id] {
            Subformula::Quantified(quantifier, variable, body) if !quantifier.is_universal => {
                for value in 0..self.value_count(quantifier.order)? {
                    if self.with(*variable, value, |grounder| grounder.witness(*body, found))? {
                        found.extend(self.net.components().indices().filter(|id| match quantifier.order {
                            Order::First => value == id.index(),
                            Order::Second => value >> id.index() & 1 == 1,
                        }));
                        return Some(true);
                    }
                }
                Some(false)
            }
            Subformula::And(parts) | Subformula::Or(parts) => {
                let holds = self.holds(id)?;
                if holds {
                    for &part in parts {
                        self.witness(part, found)?;
                    }
                }
                Some(holds)
            }
            Subformula::Literal(..) | Subformula::Quantified(..) => self.holds(id),
        }
    }
}

/// The conjunction or disjunction of `parts`, with short-circuit evaluation.
fn connect(is_and: bool, parts: impl IntoIterator<Item = Option<Ground>>) -> Option<Ground> {
    let mut open = Vec::new();
    let mut size = 0;
    for part in parts {
        let part = part?;
        size += part.size();
        match part {
            Ground::Constant(value) if value == is_and => {}
            Ground::Constant(_) => return Some(part),
            _ if size > MAX_CONDITIONS => return None,
            Ground::And(inner) if is_and => open.extend(inner),
            Ground::Or(inner) if !is_and => open.extend(inner),
            _ => open.push(part),
        }
    }
    open.sort_unstable();
    open.dedup();
    Some(match open.len() {
        0 | 1 => open.pop().unwrap_or(Ground::Constant(is_and)),
        _ if is_and => Ground::And(open),
        _ => Ground::Or(open),
    })
}
