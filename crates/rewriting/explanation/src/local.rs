//! Local invariants: one statement that holds for each application of a link or a rule, or for each
//! component of a type, or one sum over component types.
//!
//! The invariants of a certificate follow the rewriting tree, so one fact about a link takes a different form
//! in each rule that applies it. This module therefore searches for invariants afresh, of the kinds that the
//! certificate has. A [`Scope`] names some components. Its [`Neighborhood`] lists every step of every instance
//! that moves one of them, and a [`Solver`] finds weights that all these steps preserve.

mod neighborhood;
mod scope;
mod solver;

use std::rc::Rc;

pub(crate) use neighborhood::{Neighborhood, Sum};
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_model::system::System;
pub use scope::Links;
pub(crate) use scope::{Scope, ScopeKind, Site};
pub(crate) use solver::Solver;

use crate::family::Family;
use crate::grammar::Grammar;
use crate::starts::starts;

/// An invariant that holds at every site of its scope, in every instance.
#[derive(Debug)]
pub(crate) struct LocalInvariant {
    pub neighborhood: Rc<Neighborhood>,
    /// The weight of each place of the neighborhood.
    pub weights: Vec<i64>,
    /// A grammar that derives the invariant's set at each site, and nothing else.
    pub grammar: Rc<Grammar>,
    /// The whole of `grammar`.
    pub family: Family,
}

impl LocalInvariant {
    /// Returns the invariant with these weights, unless it is initially false in some instance. The steps of
    /// the neighborhood must preserve it.
    pub(crate) fn new(
        system: &System,
        neighborhood: &Rc<Neighborhood>,
        kind: InvariantKind,
        weights: Vec<i64>,
    ) -> Option<LocalInvariant> {
        for step in &neighborhood.steps {
            let is_preserved =
                kind.admits_transition(step.pre().value(&weights), step.post().value(&weights));
            assert!(is_preserved, "a step violates a local {kind} invariant");
        }

        let grammar = Rc::new(neighborhood.grammar(system, kind, &weights));
        let family = Family { root: 0, productions: (0..grammar.productions.len()).collect() };
        let holds_initially = kind.is_weighted()
            || starts(&grammar, &family)?.into_iter().all(|start| kind.admits_initial(start));
        holds_initially.then(|| LocalInvariant {
            neighborhood: Rc::clone(neighborhood),
            weights,
            grammar,
            family,
        })
    }

    pub(crate) fn scope(&self) -> &Scope {
        &self.neighborhood.scope
    }
}
