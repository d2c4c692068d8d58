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

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use neighborhood::{Neighborhood, Sum};
use paramcheck_base::index::Idx;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{Marking, Net};
pub use scope::Links;
use scope::Site;
pub(crate) use scope::{Scope, ScopeKind};
use solver::Solver;

use crate::invariant::{Form, Invariant};
use crate::set::Set;

/// The weights of an invariant at every site of its scope.
#[derive(Clone, Debug)]
pub(crate) struct LocalInvariant {
    pub neighborhood: Rc<Neighborhood>,
    /// The weight of each place of the neighborhood.
    pub weights: Vec<i64>,
}

impl LocalInvariant {
    pub(crate) fn scope(&self) -> &Scope {
        &self.neighborhood.scope
    }

    /// Returns its set at each site of an instance.
    pub(crate) fn sets(&self, system: &System, net: &Net) -> Vec<Set> {
        let mut sets = Vec::new();
        for site in self.scope().sites(system, net) {
            let mut set: Set =
                net.components().iter().map(|component| vec![0; component.state_count]).collect();
            for (parameter, id) in site {
                let places = self.neighborhood.places(parameter, net.components()[id].component_type);
                set[id.index()] = self.weights[places].to_vec();
            }
            sets.push(set);
        }
        sets
    }
}

/// The search for the invariants of one scope.
pub(crate) struct LocalSearch {
    pub neighborhood: Rc<Neighborhood>,
    /// The initial markings of the sites in the examined instances.
    starts: BTreeSet<Sum>,
    solvers: BTreeMap<InvariantKind, Solver>,
    found: BTreeSet<(InvariantKind, Vec<i64>)>,
}

impl LocalSearch {
    /// Prepares the search, unless the scope has no site in `nets` or is too large.
    pub(crate) fn new(system: &System, scope: &Scope, nets: &[Net]) -> Option<LocalSearch> {
        let mut sites = Vec::new();
        for net in nets {
            sites.extend(scope.sites(system, net).into_iter().map(|site| (net, site)));
        }
        if sites.is_empty() {
            return None;
        }

        let neighborhood = Rc::new(Neighborhood::new(system, scope)?);
        let starts = sites.iter().map(|(net, site)| neighborhood.marked(net, site, &net.initial())).collect();
        Some(LocalSearch { neighborhood, starts, solvers: BTreeMap::new(), found: BTreeSet::new() })
    }

    /// Returns new invariants that exclude `marking`, from the first site that has any.
    pub(crate) fn excluding(
        &mut self,
        system: &System,
        kind: InvariantKind,
        net: &Net,
        marking: &Marking,
    ) -> Vec<Invariant> {
        let LocalSearch { neighborhood, starts, solvers, found } = self;
        let mut invariants = Vec::new();
        for site in neighborhood.scope.sites(system, net) {
            let solver = solvers.entry(kind).or_insert_with(|| Solver::new(neighborhood, kind, starts));
            let start = neighborhood.marked(net, &site, &net.initial());
            let marked = neighborhood.marked(net, &site, marking);
            for weights in solver.excluding(system, &start, &marked) {
                if found.insert((kind, weights.clone())) {
                    invariants.extend(invariant(system, neighborhood, kind, weights));
                }
            }
            if !invariants.is_empty() {
                break;
            }
        }
        invariants
    }
}

/// Returns the invariant with these weights, unless it is initially false in some instance. The steps of
/// the neighborhood must preserve it.
fn invariant(
    system: &System,
    neighborhood: &Rc<Neighborhood>,
    kind: InvariantKind,
    weights: Vec<i64>,
) -> Option<Invariant> {
    for step in &neighborhood.steps {
        let is_preserved = kind.admits_transition(step.pre().value(&weights), step.post().value(&weights));
        assert!(is_preserved, "a step violates a local {kind} invariant");
    }
    for taken in &neighborhood.quantified {
        assert_eq!(weights[taken.from], weights[taken.to], "a quantified interaction changes a local sum");
    }

    let grammar = neighborhood.grammar(system, &weights);
    let form = Form::Local(LocalInvariant { neighborhood: Rc::clone(neighborhood), weights });
    Invariant::general(system, kind, form, &grammar)
}
