//! Isomorphism of nets: equality up to renaming of components.
//!
//! Two nets of one system are *isomorphic* if a bijection between their components preserves:
//!
//! - types and initial states;
//! - transitions with their multiplicities, including each component's move and port, but not the rule or the
//!   order of participants;
//! - local patterns and their groups;
//! - quantified interactions, with the roles and moves of their members;
//! - the relations and predicates that the system's error formulas use.
//!
//! Isomorphic nets therefore have the same behavior and the same errors.
//!
//! Two nets have the same [`canonical_form`] if and only if they are isomorphic. The form is computed by
//! *individualization and refinement* (McKay and Piperno, *Practical graph isomorphism, II*, 2014): `graph`
//! turns the net into a hypergraph on components, `refine` colors vertices by neighborhood, and `search`
//! breaks ties in all ways not known to be equivalent. Colors are hashes that only guide the search; the
//! final comparison is exact.
//!
//! Rejected alternative: a library. The maintained ones are bindings to nauty or ports of it under the Apache
//! license only, which cannot be linked into a build with MONA.

use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Budget;

use crate::net::Net;
use crate::structure::Signature;

mod graph;
mod refine;
mod search;

#[cfg(test)]
mod tests;

/// The work limit of [`canonical_form`] for one net, in visits to edge ends: a fraction of a second.
pub(crate) const MAX_WORK: u64 = 20_000_000;

/// A complete invariant of a net under isomorphism. Forms of different systems are not comparable.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CanonicalForm(Box<[u32]>);

/// The canonical form of `net`, an instance of `system`; `None` if that takes more than [`MAX_WORK`], or
/// `budget` ends.
pub fn canonical_form(system: &System, net: &Net, budget: &Budget) -> Option<CanonicalForm> {
    let graph = graph::Graph::new(net, &Signature::of_system(system).tuples(system, net));
    search::least_form(&graph, MAX_WORK, budget).map(|form| CanonicalForm(form.into_boxed_slice()))
}
