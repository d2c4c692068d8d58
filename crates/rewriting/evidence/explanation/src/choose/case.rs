//! One instance, and the error markings that some invariants leave in it.

use batsat::Lit;
use itertools::Itertools;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{Marking, Net};

use crate::invariant::Invariant;
use crate::search::Search;
use crate::set::{Set, weight};
use crate::{Claim, NotExplained};

/// The sets of an invariant in one instance.
struct Members {
    claim: Claim,
    sets: Vec<Set>,
    /// The assumption under which the search respects them.
    guard: Lit,
}

impl Members {
    /// Returns a set that excludes `marking`.
    fn violated(&self, net: &Net, marking: &Marking) -> Option<&Set> {
        let initial = net.initial();
        self.sets.iter().find(|set| self.claim.is_violated(weight(set, &initial), weight(set, marking)))
    }
}

/// An instance during the selection. It refers to invariants by the order in which they were added.
pub(super) struct Case<'a> {
    pub net: &'a Net,
    /// The invariants that were found for this instance alone.
    pub singles: Vec<usize>,
    /// Whether it has an error marking for which no invariant was found.
    pub is_open: bool,
    search: Search<'a>,
    members: Vec<Members>,
}

impl<'a> Case<'a> {
    pub(super) fn new(net: &'a Net, search: Search<'a>) -> Self {
        Case { net, singles: Vec::new(), is_open: false, search, members: Vec::new() }
    }

    pub(super) fn add(&mut self, system: &System, invariant: &Invariant) {
        let sets = invariant.sets(system, self.net);
        self.members.push(Members { claim: invariant.claim, sets, guard: self.search.fresh() });
    }

    pub(super) fn has_members(&self, invariant: usize) -> bool {
        !self.members[invariant].sets.is_empty()
    }

    pub(super) fn excludes(&self, invariant: usize, marking: &Marking) -> bool {
        self.members[invariant].violated(self.net, marking).is_some()
    }

    /// Returns an error marking that satisfies the `general` invariants and those of this instance. A set is encoded
    /// only once a marking violates it.
    pub(super) fn unexcluded(&mut self, general: &[usize]) -> Result<Option<Marking>, NotExplained> {
        let assumed = general.iter().chain(&self.singles).map(|at| &self.members[*at]).collect_vec();
        let guards = assumed.iter().map(|members| members.guard).collect_vec();
        while let Some(marking) = self.search.next(&guards)? {
            let violated = assumed
                .iter()
                .find_map(|invariant| Some((invariant, invariant.violated(self.net, &marking)?)));
            let Some((members, set)) = violated else { return Ok(Some(marking)) };
            self.search.keep(members.guard, members.claim, set)?;
        }
        Ok(None)
    }

    /// Removes the invariants of this instance that are not needed beside the `general` ones.
    pub(super) fn prune(&mut self, general: &[usize]) -> Result<(), NotExplained> {
        for at in (0..self.singles.len()).rev() {
            let single = self.singles.remove(at);
            if self.unexcluded(general)?.is_some() {
                self.singles.insert(at, single);
            }
        }
        Ok(())
    }
}
