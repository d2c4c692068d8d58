//! The search for a counterexample to one liveness property, in a sweep over all instances (smallest first)
//! and in selected instances.
//!
//! A property that holds under some fairness also holds under stronger fairness. The fairness only increases,
//! so the sweep resumes where it stopped. All limits count markings, so verdicts do not depend on the speed
//! of the machine.

use paramcheck_explicit::result::Limits;
use paramcheck_interface::Bug;
use paramcheck_rewriting_engine::nets::system::search::Reduction;
use paramcheck_rewriting_engine::system::ProtocolSystem;
use paramcheck_rewriting_instance::enumerate::{Trees, trees_within};
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_instance::unfold::{MAX_TRANSITIONS, try_unfold};
use paramcheck_rewriting_model::live::{Fairness, Liveness, NamedLiveness};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_rewriting_protocol::temporal::Assumption;
use paramcheck_rewriting_translation::plain::Exact;
use rustc_hash::FxHashSet;

use super::LivenessViolated;
use crate::bounded_exploration::{STATES_PER_INSTANCE, Sizes};
use crate::protocol::temporal::{Refutation, check};
use crate::protocol::{Found, no_system, not_built};
use crate::{Explored, Status, Tuning, net};

/// The number of steps, or of components, that cost as much as one marking.
const PER_STATE: usize = 16;

/// A search in progress.
pub(super) struct Search<'a> {
    system: &'a System,
    exact: Exact,
    live: &'a NamedLiveness,
    options: &'a Tuning,
    fairness: Fairness,
    /// The smallest counterexample found under the current fairness.
    found: Option<LivenessViolated>,
    /// The first counterexample that has failed its recheck.
    bug: Option<Bug>,
    /// The instances outside the sweep that satisfy the property.
    holding: FxHashSet<RewritingTree>,
    sizes: Sizes<'a>,
    /// The remaining trees of the current size: the tree at which the sweep was interrupted, and the rest.
    next: Option<RewritingTree>,
    trees: Option<Trees<'a>>,
    /// The instances known to satisfy the property, with and without those of the current size.
    begun: Explored,
    pub(super) explored: Explored,
}

impl<'a> Search<'a> {
    pub(super) fn new(system: &'a System, live: &'a NamedLiveness, options: &'a Tuning) -> Self {
        Search {
            system,
            live,
            options,
            fairness: Fairness::default(),
            exact: Exact::new(system),
            found: None,
            bug: None,
            holding: FxHashSet::default(),
            sizes: Sizes::new(system),
            next: None,
            trees: None,
            begun: Explored::default(),
            explored: Explored::default(),
        }
    }

    /// Continues under `fairness`, which must be at least as strong as before for every transition.
    pub(super) fn raise(&mut self, fairness: &Fairness) {
        self.fairness = fairness.clone();
        self.found = None;
    }

    pub(super) fn is_violated(&self) -> bool {
        self.found.is_some()
    }

    /// Returns the counterexample, if one was found.
    pub(super) fn violation(&mut self) -> Result<Option<LivenessViolated>, Bug> {
        self.bug.take().map_or(Ok(self.found.take()), Err)
    }

    /// Searches at most `states` markings of one instance, and returns whether the property was shown to hold
    /// in it.
    pub(super) fn holds_in(&mut self, tree: &RewritingTree, states: usize) -> bool {
        if tree.size() <= self.explored.up_to_size || self.holding.contains(tree) {
            return true;
        }
        self.instance(tree, states.min(self.options.max_states)).is_some()
            && self.holding.insert(tree.clone())
    }

    /// Continues the sweep for `states` markings, or until no instance can have a smaller counterexample.
    pub(super) fn sweep(&mut self, states: usize) {
        let mut left = states.min(self.options.sweep_states());
        while let Some(tree) = self.next_tree() {
            let Some((states, work)) = self.instance(&tree, left) else {
                self.next = Some(tree);
                return;
            };
            self.begun.instances += 1;
            self.begun.states += states;
            left = left.saturating_sub(work);
        }
    }

    /// The next tree of the sweep. Also `None` if the budget is exhausted, which the caller can see from the
    /// budget.
    fn next_tree(&mut self) -> Option<RewritingTree> {
        let Tuning { budget, max_size, .. } = self.options;
        while self.next.is_none() {
            if let Some(trees) = &mut self.trees {
                self.next = trees.next_within(budget).ok()?;
                if self.next.is_none() {
                    (self.explored, self.trees) = (self.begun, None);
                }
                continue;
            }
            let size = self.sizes.next_within(budget).ok()??;
            if size != self.begun.up_to_size + 1 || max_size.is_some_and(|most| size > most) {
                // The sweep is over.
                return None;
            }
            self.trees = Some(trees_within(self.system, size, budget).ok()?);
            self.begun.up_to_size = size;
        }
        self.next.take()
    }

    /// Searches an instance, if it is smaller than the known counterexample. If the property holds, returns
    /// the number of markings and the cost of the search in markings.
    fn instance(&mut self, tree: &RewritingTree, max_states: usize) -> Option<(usize, usize)> {
        if max_states == 0 || self.found.as_ref().is_some_and(|found| found.tree.size() <= tree.size()) {
            return None;
        }
        let net = try_unfold(self.system, tree, MAX_TRANSITIONS, &self.options.budget).ok()?;
        let limits = Limits { max_states, ..Limits::new(&self.options.budget) };
        let markings = net::search(self.system, &net, &[], Reduction::default(), &limits);
        // The search pairs each marking with the few states of a monitor.
        let limits =
            if markings.is_exhaustive() { Limits { max_states: usize::MAX, ..limits } } else { limits };
        match search_instance(&self.exact, &net, &self.live.form, &self.fairness, &limits) {
            Ok(Status::Proved(())) => {
                // Each component may need a separate search.
                let work = markings.states.max(markings.transitions as usize / PER_STATE)
                    * tree.size().div_ceil(PER_STATE);
                return Some((markings.states, work + STATES_PER_INSTANCE + net.member_count()));
            }
            Ok(Status::Violated(refutation)) => {
                self.found = Some(LivenessViolated { tree: tree.clone(), net, refutation, more: None });
            }
            Ok(Status::Unknown(_)) => {}
            Err(bug) => _ = self.bug.get_or_insert(bug),
        }
        None
    }
}

/// Decides whether `net`, an instance of the system of `exact`, satisfies `live` under `fairness`. That fairness may
/// differ from the system's own only in its strengths, because `each` determines how steps are encoded.
pub fn search_instance(
    exact: &Exact,
    net: &Net,
    live: &Liveness,
    fairness: &Fairness,
    limits: &Limits<'_>,
) -> Found<Refutation> {
    let instance = match exact.instance(net, limits.budget) {
        Ok(instance) => instance,
        Err(reason) => return Ok(Status::Unknown(not_built(reason))),
    };
    let system = match ProtocolSystem::new(&instance, limits.max_states, limits.budget) {
        Ok(system) => system,
        Err(reason) => {
            let limit = no_system(reason, limits.max_states);
            return limit
                .map(Status::Unknown)
                .ok_or_else(|| Bug::new("a system without variables has a fault"));
        }
    };
    let assumption = Assumption::PerAction(exact.fairness(fairness));
    check(&instance, &system, &instance.obligations(live), &assumption, limits).status
}
