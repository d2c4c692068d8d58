//! The search for a violation of one live property: in all instances, the smallest first, and in single ones.
//!
//! What holds under some fairness holds under more. So the fairness only ever rises, and the sweep goes on where it
//! stood. All is bounded by counts of markings: an answer does not depend on how quick a machine is.

use rustc_hash::FxHashSet;

use paramcheck_interface::Bug;
use paramcheck_model::live::{Fairness, NamedLiveness};
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::enumerate::{Trees, trees_within};
use paramcheck_nets::instance::unfold::{MAX_TRANSITIONS, try_unfold};
use paramcheck_nets::system::fair::{Outcome, StateSpace};

use super::LivenessViolated;
use super::instance::recheck;
use crate::bounded_exploration::{STATES_PER_INSTANCE, Sizes};
use crate::{Explored, Tuning};

/// A marking with more steps, or more components, counts for several.
const PER_STATE: usize = 16;

/// A search in progress.
pub(super) struct Search<'a> {
    system: &'a System,
    live: &'a NamedLiveness,
    options: &'a Tuning,
    fairness: Fairness,
    /// The smallest violation under that fairness that was found.
    found: Option<LivenessViolated>,
    /// Single instances that have the property.
    holding: FxHashSet<RewritingTree>,
    sizes: Sizes<'a>,
    /// What is left of the size that the sweep is at: the tree that it broke off at, and the others.
    next: Option<RewritingTree>,
    trees: Option<Trees<'a>>,
    /// What it has seen to have the property, with that size and without.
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
            found: None,
            holding: FxHashSet::default(),
            sizes: Sizes::new(system),
            next: None,
            trees: None,
            begun: Explored::default(),
            explored: Explored::default(),
        }
    }

    /// Goes on under `fairness`, which owes no transition less than what was searched under before.
    pub(super) fn raise(&mut self, fairness: &Fairness) {
        (self.fairness, self.found) = (fairness.clone(), None);
    }

    pub(super) fn is_violated(&self) -> bool {
        self.found.is_some()
    }

    /// Takes the violation that was found, once it is rechecked.
    pub(super) fn violation(&mut self) -> Result<Option<LivenessViolated>, Bug> {
        let Some(found) = self.found.take() else { return Ok(None) };
        let Tuning { budget, .. } = self.options;
        let checked = recheck(self.system, &found.net, self.live, &self.fairness, &found.lasso, budget)?;
        Ok(checked.is_ok().then_some(found))
    }

    /// Searches one instance, within `states` markings; whether it was seen to have the property.
    pub(super) fn holds_in(&mut self, tree: &RewritingTree, states: usize) -> bool {
        if tree.size() <= self.explored.up_to_size || self.holding.contains(tree) {
            return true;
        }
        self.instance(tree, states.min(self.options.max_states)).is_some()
            && self.holding.insert(tree.clone())
    }

    /// Goes on through the instances for `states` markings, until none can have a smaller violation.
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

    /// `None` also where the run must end, which the budget tells again.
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
                // It has ended before.
                return None;
            }
            self.trees = Some(trees_within(self.system, size, budget).ok()?);
            self.begun.up_to_size = size;
        }
        self.next.take()
    }

    /// If the instance has the property: its markings, and how many the work counts for. It is not searched unless
    /// it is smaller than the known violation.
    fn instance(&mut self, tree: &RewritingTree, max_states: usize) -> Option<(usize, usize)> {
        if max_states == 0 || self.found.as_ref().is_some_and(|found| found.tree.size() <= tree.size()) {
            return None;
        }
        let net = try_unfold(self.system, tree, MAX_TRANSITIONS, &self.options.budget).ok()?;
        let mut space = StateSpace::new(&net, max_states);
        match space.search(&self.live.form, &self.fairness, &self.options.budget) {
            Outcome::Holds => {
                // Each component may be searched for by itself.
                let work = space.states().max(space.steps() / PER_STATE) * tree.size().div_ceil(PER_STATE);
                return Some((space.states(), work + STATES_PER_INSTANCE + net.member_count()));
            }
            Outcome::Violated(lasso) => {
                self.found = Some(LivenessViolated { tree: tree.clone(), net, lasso, more: None })
            }
            Outcome::Unknown(_) => {}
        }
        None
    }
}
