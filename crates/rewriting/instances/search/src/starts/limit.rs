//! Finds out whether `init` limits the size of the instances.
//!
//! An instance without an initial state is harmless if a larger one has one: an `init` may need two nodes, or an even
//! number of them. But with distinct identifiers of the type `0..2`, no instance from four nodes on has one, and a proof
//! for all sizes is about three. *Larger* means at least as many components of each type, since more clients do not make up
//! for a missing server.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, try_unfold};

use super::Starts;
use crate::sizes::{Counts, counts_of, is_within, tree_with_at_least};
use crate::subject::Subject;

/// The work for one larger instance, and for all that are tried to excuse one instance.
const PROBE_WORK: u64 = 2_000;
const TOTAL_WORK: u64 = 20_000;

/// The greatest number of components that are added to each type. An `init` that allows every tenth size is recognized.
const MAX_ADDED: usize = 10;

/// The factors by which one type may have to outnumber the others.
const FACTORS: [usize; 3] = [2, 4, 16];

/// The maximum [effort](effort_for) for an instance with several types.
const MAX_EFFORT: usize = 500_000;

/// The maximum number of instances for which larger ones are tried.
const MAX_EXCUSED: usize = 8;

/// The instances that are known to have an initial state, or to have none.
#[derive(Clone, Default)]
pub struct SizeRecord {
    started: BTreeSet<Counts>,
    vacuous: BTreeMap<Counts, RewritingTree>,
}

/// The result of the search for a larger instance with an initial state.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Larger {
    Found,
    NotFound,
    /// The candidates are too large to try, so their lack shows nothing.
    OutOfReach,
}

impl SizeRecord {
    pub(super) fn add_started(&mut self, system: &System, tree: &RewritingTree) {
        self.started.insert(component_counts(system, tree));
    }

    pub(super) fn add_vacuous(&mut self, system: &System, tree: &RewritingTree) {
        self.vacuous.entry(component_counts(system, tree)).or_insert_with(|| tree.clone());
    }

    /// Adds the instances of another record.
    pub fn merge(&mut self, other: SizeRecord) {
        self.started.extend(other.started);
        self.vacuous.extend(other.vacuous);
    }

    /// Returns an instance without an initial state, such that no larger one has been found to have one. `subject`
    /// needs only the conditions on initial states.
    pub fn find_limit(&mut self, subject: Subject<'_>, budget: &Budget) -> Option<RewritingTree> {
        for _ in 0..MAX_EXCUSED {
            let (smallest, tree) = self.unexcused().min_by_key(|(counts, _)| counts.iter().sum::<usize>())?;
            let (smallest, tree) = (smallest.clone(), tree.clone());

            // One large instance may excuse all that are open.
            let open = self.unexcused().map(|(counts, _)| counts.clone());
            let largest =
                open.reduce(|left, right| left.into_iter().zip(right).map(|(a, b)| a.max(b)).collect())?;
            if largest != smallest && self.find_larger(subject, &largest, budget) == Larger::Found {
                continue;
            }
            match self.find_larger(subject, &smallest, budget) {
                Larger::Found => {}
                Larger::NotFound => return Some(tree),
                Larger::OutOfReach => return None,
            }
        }
        None
    }

    /// Returns the instances without an initial state, apart from those for which a larger one is known to have one.
    fn unexcused(&self) -> impl Iterator<Item = (&Counts, &RewritingTree)> {
        self.vacuous
            .iter()
            .filter(|(counts, _)| !self.started.iter().any(|started| is_within(counts, started)))
    }

    /// Searches for an instance with an initial state and at least these `counts`.
    fn find_larger(&mut self, subject: Subject<'_>, counts: &Counts, budget: &Budget) -> Larger {
        let system = subject.architecture();
        let budget = &budget.with_work(TOTAL_WORK);
        let sizes = larger_sizes(counts);
        let has_several_types = counts.iter().filter(|count| **count > 0).count() > 1;
        if has_several_types && sizes.iter().any(|wanted| effort_for(wanted) > MAX_EFFORT) {
            return Larger::OutOfReach;
        }
        let trees = sizes.into_iter().filter_map(|wanted| tree_with_at_least(system, &wanted));

        for tree in trees.unique() {
            let Ok(net) = try_unfold(system, &tree, MAX_TRANSITIONS, budget) else { break };
            let mut starts = Starts::default();
            let probed = budget.bounded(PROBE_WORK, |budget| starts.probe(subject, &net, budget));
            if probed.is_ok() && starts.smallest_nonvacuous.is_some() {
                self.add_started(system, &tree);
                return Larger::Found;
            } else if budget.check().is_err() {
                break;
            }
        }
        Larger::NotFound
    }
}

/// Estimates the work to build an instance with these `counts`: a round for each component, over all smaller counts.
fn effort_for(counts: &Counts) -> usize {
    counts.iter().fold(counts.iter().sum(), |effort, count| effort.saturating_mul(count + 1))
}

/// Returns the number of components of each type. The values of unbounded types do not count.
fn component_counts(system: &System, tree: &RewritingTree) -> Counts {
    let mut counts = counts_of(system, tree);
    for bounded in &system.bounded {
        counts[bounded.ty.index()] = 0;
    }
    counts
}

/// Returns sizes from `counts` on that an `init` is likely to allow, the smallest first. The rules need not have an instance for each.
fn larger_sizes(counts: &Counts) -> Vec<Counts> {
    let present = counts.iter().positions(|count| *count > 0).collect_vec();
    let greatest = counts.iter().copied().max().unwrap_or(0);
    let with = |types: &[usize], count: &dyn Fn(usize) -> usize| {
        let mut changed = counts.clone();
        for &ty in types {
            changed[ty] = count(counts[ty]);
        }
        changed
    };

    let mut sizes = vec![with(&present, &|_| greatest)];
    if present.len() > 1 {
        for (&ty, factor) in present.iter().cartesian_product([1].into_iter().chain(FACTORS)) {
            sizes.push(with(&[ty], &|_| factor * greatest));
        }
    }
    for added in 1..=MAX_ADDED {
        sizes.extend(present.iter().map(|&ty| with(&[ty], &|count| count + added)));
        sizes.push(with(&present, &|count| count + added));
    }
    sizes.into_iter().unique().sorted_by_key(|counts| counts.iter().sum::<usize>()).collect()
}
