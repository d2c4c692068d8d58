//! Lemmas about the states of one or two components, and their use in the proof of another property.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_text::index::IndexVec;

use crate::component::{StateId, Transition, TypeId};
use crate::error::structure::{
    Atom, Order, Quantifier, Relation, Set, StructuralFormula, Subformula, Variable,
};
use crate::error::{ErrorFormula, NamedError};
use crate::live::Places;
use crate::system::System;

/// A claim about all reachable states of all instances.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Lemma {
    /// No component is ever in this state.
    Unreachable(TypeId, StateId),
    /// No component in one of the first states is ever left of one in one of the second.
    NeverBefore(Places, Places),
}

impl Lemma {
    /// Returns the error condition that the lemma excludes.
    pub fn error(&self, system: &System) -> NamedError {
        let sets = match self {
            Lemma::Unreachable(ty, state) => vec![vec![(*ty, *state)]],
            Lemma::NeverBefore(left, right) => vec![left.clone(), right.clone()],
        };
        let variables = (0..sets.len()).filter_map(Variable::new).collect_vec();
        let members = variables.iter().zip(sets).map(|(own, set)| Atom::In(*own, Set::States(set)));
        let order = variables.iter().tuple_windows().map(|(x, y)| Atom::Related(*x, Relation::Left, *y));
        let mut subformulas = IndexVec::new();
        let parts =
            members.chain(order).map(|atom| subformulas.push(Subformula::Literal(atom, true))).collect();
        let body = subformulas.push(Subformula::And(parts));
        let exists = Quantifier { is_universal: false, order: Order::First };
        let whole = variables
            .iter()
            .rfold(body, |body, own| subformulas.push(Subformula::Quantified(exists, *own, body)));
        let formula =
            StructuralFormula { subformulas, whole, text: format!("lemma: {}", self.statement(system)) };
        NamedError { name: "lemma".to_owned(), formula: ErrorFormula::Structure(Arc::new(formula)) }
    }

    /// Returns the lemma as a sentence.
    pub fn statement(&self, system: &System) -> String {
        let names =
            |places: &Places| places.iter().map(|&(ty, state)| system.state_name(ty, state)).join(" or ");
        match self {
            Lemma::Unreachable(ty, state) => {
                format!("no component is ever in {}", system.state_name(*ty, *state))
            }
            Lemma::NeverBefore(left, right) => {
                format!("a component in {} is never left of one in {}", names(left), names(right))
            }
        }
    }

    /// Changes `system` and `error` so that they exclude what the lemma excludes. If the lemma is true, the same
    /// markings remain reachable, and the same ones among them are errors.
    pub fn assume(&self, system: &mut System, error: &mut ErrorFormula) {
        let Lemma::Unreachable(ty, state) = *self else {
            *error = ErrorFormula::And(vec![error.clone(), self.error(system).formula.negated()]);
            return;
        };
        let interactions = system.rules.iter().flat_map(|rule| &rule.interactions);
        let quantified =
            interactions.flat_map(|own| &own.quantified).map(|term| Some(term.port)).collect_vec();
        // Quantifiers and `meets` ignore a type that lacks their port, so such a port must remain.
        let has_meets = error.relations().iter().any(|relation| matches!(relation, Relation::Meets(..)));
        let must_remain = |port: Option<_>| (has_meets && port.is_some()) || quantified.contains(&port);
        let kept = system.types[ty].transitions.iter().filter_map(|own| {
            match own.from == state || own.to == state {
                true => {
                    must_remain(own.port).then_some(Transition { from: state, port: own.port, to: state })
                }
                false => Some(own.clone()),
            }
        });
        system.types[ty].transitions = kept.unique_by(|own| (own.from, own.port, own.to)).collect();
        (system.lives, system.fairness) = Default::default();
    }
}

/// Returns `system` without its local patterns. Lemmas are proved about this system, because they do not need them.
pub fn without_patterns(system: &System) -> System {
    let mut own = System { errors: IndexVec::new(), definitions: Vec::new(), ..system.clone() };
    own.rules.iter_mut().for_each(|rule| rule.patterns.clear());
    own
}
