//! A sweep explores all instances in a range of sizes, smallest first.
//!
//! [`Sweep`] builds and explores one instance at a time, each with its own budget ([`Sweep::next_within`]),
//! and keeps totals per size. Its [`End`] reports either that all instances were explored, or why it stopped.

use std::ops::RangeInclusive;

use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Limits;
use paramcheck_rewriting_instance::enumerate::{Trees, trees_within};
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_instance::structure::Signature;
use paramcheck_rewriting_instance::unfold::{MAX_TRANSITIONS, NotUnfolded, try_unfold};
use paramcheck_rewriting_model::error::ErrorFormula;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::limits::Budget;

use crate::nets::system::Reach;
use crate::nets::system::search::{NetExploration, Reduction, Until, explore_net};
use crate::nets::system::trace::Trace;

#[cfg(test)]
mod tests;

/// A reachable error.
#[derive(Clone, Debug)]
pub struct ReachedError {
    /// The rewriting tree of the instance.
    pub tree: RewritingTree,
    /// The instance.
    pub net: Net,
    /// A firing sequence that ends in the error.
    pub trace: Trace,
    /// Whether the trace is a shortest one in this instance.
    pub is_shortest: bool,
}

/// An instance with the result of its exploration.
#[derive(Clone, Debug)]
pub struct ExploredInstance {
    /// Its rewriting tree.
    pub tree: RewritingTree,
    /// The instance.
    pub net: Net,
    /// The result of the exploration.
    pub found: NetExploration,
}

/// The totals over the instances of one size.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SizeTotal {
    /// The number of components.
    pub size: usize,
    /// The number of instances explored, the last one possibly in part. There is one per rewriting tree
    /// without idle rounds (see `enumerate`), so it may be 0.
    pub instances: usize,
    /// The number of instances explored exhaustively.
    pub exhausted: usize,
    /// The number of markings found.
    pub states: usize,
    /// For each error, whether it has been reached in some instance.
    pub reached: Vec<Reach>,
    /// Whether all instances of this size were explored exhaustively.
    pub is_complete: bool,
}

/// A sweep in progress. See the module documentation.
pub struct Sweep<'a> {
    system: &'a System,
    errors: Vec<&'a ErrorFormula>,
    signature: Signature,
    reduction: Reduction,
    until: Until,
    threads: usize,
    /// The number of markings that may still be found, in all instances together.
    left: usize,
    /// The sizes that have not been started.
    remaining: RangeInclusive<usize>,
    /// The trees that are left of the current size.
    trees: Option<Trees<'a>>,
    sizes: Vec<SizeTotal>,
    end: Option<End>,
}

impl<'a> Sweep<'a> {
    /// A sweep over the instances of `system` with `sizes` components, for all `errors` at once. It ends early after
    /// `max_states` markings in all instances together.
    pub fn new(
        system: &'a System,
        errors: Vec<&'a ErrorFormula>,
        sizes: RangeInclusive<usize>,
        max_states: usize,
    ) -> Sweep<'a> {
        Sweep {
            system,
            signature: Signature::of(errors.iter().copied()),
            errors,
            reduction: Reduction::default(),
            until: Until::Exhausted,
            threads: 1,
            left: max_states,
            remaining: sizes,
            trees: None,
            sizes: Vec::new(),
            end: None,
        }
    }

    /// Like [`Sweep::new`], but it also ends when `error` is reached, or cannot be decided in some marking.
    pub fn search(
        system: &'a System,
        error: &'a ErrorFormula,
        sizes: RangeInclusive<usize>,
        max_states: usize,
    ) -> Sweep<'a> {
        Sweep { until: Until::Reached, ..Sweep::new(system, vec![error], sizes, max_states) }
    }

    /// Sets the number of threads that explore each instance.
    pub fn with_threads(self, threads: usize) -> Sweep<'a> {
        Sweep { threads, ..self }
    }

    /// Reduces each instance as far as that is sound for the errors.
    pub fn reduced(self, reduction: Reduction) -> Sweep<'a> {
        Sweep { reduction, ..self }
    }

    /// The reason why the sweep ended, or `None` while it runs. [`End::Exhausted`] means that every instance
    /// was explored exhaustively.
    pub fn end(&self) -> Option<End> {
        self.end
    }

    /// The totals for each size, ascending and without gaps. Only the last may be incomplete.
    pub fn sizes(&self) -> &[SizeTotal] {
        &self.sizes
    }

    /// Like [`Sweep::sizes`], but consumes the sweep.
    pub fn into_sizes(self) -> Vec<SizeTotal> {
        self.sizes
    }

    /// The number of markings found in all instances.
    pub fn states(&self) -> usize {
        self.sizes.iter().map(|size| size.states).sum()
    }

    /// Explores the next instance. Returns `None` if the sweep has ended, or if a limit was reached before
    /// any marking of the instance was found.
    pub fn next_within(&mut self, budget: &Budget) -> Option<ExploredInstance> {
        if self.end.is_some() {
            return None;
        }
        self.advance(budget).unwrap_or_else(|end| {
            self.end = Some(end);
            None
        })
    }

    /// Continues up to the first instance that reaches the first error.
    pub fn find(&mut self, budget: &Budget) -> Option<Box<ReachedError>> {
        loop {
            let ExploredInstance { tree, net, mut found } = self.next_within(budget)?;
            if let Some(trace) = found.errors.first_mut()?.trace.take() {
                return Some(Box::new(ReachedError { tree, net, trace, is_shortest: true }));
            }
        }
    }

    /// Returns `Err` when the sweep ends.
    fn advance(&mut self, budget: &Budget) -> Result<Option<ExploredInstance>, End> {
        loop {
            // Checked here too: most sizes may have no tree at all, and many small instances may never reach
            // a check within one of them.
            let (Some(trees), Some(size)) = (&mut self.trees, self.sizes.last_mut()) else {
                let size = self.remaining.next().ok_or(End::Exhausted)?;
                let reached = vec![Reach::Unreached; self.errors.len()];
                self.sizes.push(SizeTotal { size, reached, ..SizeTotal::default() });
                budget.check().map_err(End::Stopped)?;
                let trees = trees_within(self.system, size, budget).map_err(End::Stopped)?;
                self.trees = Some(trees.distinguished_by(&self.signature));
                continue;
            };
            let Some(tree) = trees.next_within(budget).map_err(End::Stopped)? else {
                (size.is_complete, self.trees) = (true, None);
                continue;
            };
            let net = try_unfold(self.system, &tree, MAX_TRANSITIONS, budget).map_err(not_unfolded)?;
            let limits = Limits { threads: self.threads, max_states: self.left, ..Limits::new(budget) };
            let found = explore_net(self.system, &net, &self.errors, self.reduction, &limits, self.until);
            if found.end != End::Exhausted {
                self.end = Some(found.end);
                if found.states == 0 {
                    return Ok(None);
                }
            }
            self.left = self.left.saturating_sub(found.states);
            size.add(&found);
            return Ok(Some(ExploredInstance { tree, net, found }));
        }
    }
}

impl SizeTotal {
    fn add(&mut self, found: &NetExploration) {
        self.instances += 1;
        self.exhausted += usize::from(found.end == End::Exhausted);
        self.states += found.states;
        for (known, reach) in self.reached.iter_mut().zip(&found.errors) {
            *known = reach.so_far().max(*known);
        }
    }
}

/// Returns the end of an exploration whose instance could not be unfolded.
pub fn not_unfolded(reason: NotUnfolded) -> End {
    match reason {
        NotUnfolded::TooLarge => End::TooLarge,
        NotUnfolded::Stopped(stop) => End::Stopped(stop),
    }
}
