//! Caches shared across properties: small instances and their invariants.
//!
//! The cached data depends only on the system and equals what would be recomputed. Results and certificates
//! therefore do not depend on earlier queries. Learned states would break this, so they are not cached.

use std::cell::RefCell;
use std::rc::Rc;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::{NotUnfolded, try_unfold};
use rustc_hash::FxHashMap;

use super::refute::catalog::{Catalog, Refuting};
use super::refute::{self, Joins};
use crate::kind::InvariantKind;
use crate::tuning::catalogs::SEARCHES_BEFORE_CATALOG;

/// The maximum number of cached instances, and of places and transitions in each.
const MAX_INSTANCES: usize = 64;
const MAX_NET: usize = 10_000;

/// The caches for one system.
#[derive(Default)]
pub(super) struct Memory {
    instances: RefCell<FxHashMap<RewritingTree, Rc<SearchedInstance>>>,
}

/// An instance that is searched for invariants.
pub(super) struct SearchedInstance {
    pub(super) net: Net,
    /// For each kind, the number of searches so far and the catalog of all invariants of that kind.
    searched: RefCell<FxHashMap<InvariantKind, (usize, Option<Catalog>)>>,
}

impl Memory {
    /// The instance of a tree.
    pub(super) fn instance(
        &self,
        system: &System,
        tree: &RewritingTree,
        budget: &Budget,
    ) -> Result<Rc<SearchedInstance>, NotUnfolded> {
        let mut instances = self.instances.borrow_mut();
        if let Some(known) = instances.get(tree) {
            return Ok(Rc::clone(known));
        }
        let net = try_unfold(system, tree, usize::MAX, budget)?;
        let is_small = net.place_count() + net.transitions().len() + net.member_count() <= MAX_NET;
        let instance = Rc::new(SearchedInstance { net, searched: RefCell::default() });
        if is_small {
            if instances.len() == MAX_INSTANCES {
                instances.clear();
            }
            instances.insert(tree.clone(), Rc::clone(&instance));
        }
        Ok(instance)
    }
}

impl SearchedInstance {
    /// See [`refute::find`].
    pub(super) fn refute(
        &self,
        joins: &Joins<'_>,
        kind: InvariantKind,
        marking: &Marking,
        budget: &Budget,
    ) -> Result<Option<Vec<i8>>, Stop> {
        let mut searched = self.searched.borrow_mut();
        let (searches, catalog) = searched.entry(kind).or_default();
        if *searches == SEARCHES_BEFORE_CATALOG {
            *catalog = Catalog::new(&self.net, kind, budget)?;
        }
        *searches += 1;
        match catalog.as_ref().map(|all| all.refuting(&self.net, marking)) {
            Some(Refuting::None) => return Ok(None),
            Some(Refuting::Least(set)) => return Ok(Some(set.to_vec())),
            Some(Refuting::Several) | None => {}
        }
        refute::find(&self.net, joins, kind, marking, budget)
    }
}
