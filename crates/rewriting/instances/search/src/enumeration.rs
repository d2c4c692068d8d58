//! The instances of some sizes, unfolded one at a time.

use std::borrow::Cow;
use std::ops::RangeInclusive;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_interface::{Reason, Unknown};
use paramcheck_rewriting_rules::bounds::Population;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::enumerate::{Counter, Trees, trees_with_counts, trees_within};
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, NotUnfolded, try_unfold};
use paramcheck_text::counts::grouped;
use rustc_hash::FxHashSet;

use super::sizes::counts_of;
use crate::sizes::Counts;

/// The means to count the instances of an enumeration.
pub struct Census<'a> {
    /// Their sizes.
    pub sizes: RangeInclusive<usize>,
    /// The number of instances of each size.
    pub counter: Counter<'a>,
}

/// Some instances, in order of size.
pub struct Enumeration<'a> {
    system: &'a System,
    signature: Signature,
    single: Option<&'a Net>,
    /// The sizes that remain to be enumerated.
    sizes: Option<RangeInclusive<usize>>,
    /// The required number of components of each type, if there is one.
    counts: Option<Counts>,
    trees: Option<Trees<'a>>,
    /// The system with bounded types whose other components are enumerated, and its bounds.
    bounded: Option<(&'a System, &'a [usize])>,
    /// The trees so far, if their bounds are raised to the computed initial values.
    raised: Option<FxHashSet<RewritingTree>>,
    /// The current size. All smaller instances have been returned.
    pub size: usize,
}

impl<'a> Enumeration<'a> {
    /// Lists all instances of these sizes, including those that only properties with this `signature` distinguish.
    pub fn new(system: &'a System, sizes: RangeInclusive<usize>, signature: Signature) -> Self {
        Enumeration {
            system,
            signature,
            single: None,
            sizes: Some(sizes),
            counts: None,
            trees: None,
            bounded: None,
            raised: None,
            size: 0,
        }
    }

    /// Lists the instances that have as many components of each type as `tree`.
    pub fn alike(system: &'a System, tree: &RewritingTree, signature: Signature) -> Self {
        let counts = Some(counts_of(system, tree));
        Enumeration { counts, ..Enumeration::new(system, tree.size()..=tree.size(), signature) }
    }

    /// Lists one instance.
    pub fn one(system: &'a System, net: &'a Net) -> Self {
        Enumeration {
            single: Some(net),
            sizes: None,
            ..Enumeration::new(system, 0..=0, Signature::default())
        }
    }

    /// Adds values to the instances, which must be those of [`System::without_bounds`] of `system`.
    #[must_use]
    pub fn with_bounds(self, system: &'a System, bounds: &'a [usize]) -> Self {
        assert!(self.single.is_none(), "a single instance has its values already");
        Enumeration { bounded: Some((system, bounds)), ..self }
    }

    /// Raises the bounds of each instance until it has its computed initial values. It then has all its former runs.
    #[must_use]
    pub fn with_initial_values(self) -> Self {
        let is_needed = self.system.start_bounds(Population::Size(2)).iter().any(|bound| *bound > 0);
        Enumeration { raised: is_needed.then(FxHashSet::default), ..self }
    }

    /// Returns the next instance.
    ///
    /// # Errors
    /// It is too large or exceeds the greatest bound, or the budget is exhausted.
    pub fn next(&mut self, budget: &Budget) -> Result<Option<Cow<'a, Net>>, Unknown> {
        if let Some(net) = self.single.take() {
            self.size = net.tree().size();
            return Ok(Some(Cow::Borrowed(net)));
        }

        loop {
            while let Some(trees) = &mut self.trees
                && let Some(tree) = trees.next_within(budget)?
            {
                let (system, mut tree) = self.with_values(tree)?;
                if let Some(earlier) = &mut self.raised {
                    tree = system.with_initial_values(&tree);
                    if !earlier.insert(tree.clone()) {
                        continue;
                    }
                }
                let net = try_unfold(system, &tree, MAX_TRANSITIONS, budget).map_err(not_enumerated)?;
                return Ok(Some(Cow::Owned(net)));
            }

            let Some(size) = self.sizes.as_mut().and_then(Iterator::next) else { return Ok(None) };
            self.size = size;
            budget.check()?;
            self.trees = Some(self.trees_of(size, budget)?);
        }
    }

    /// Draws one of the instances, unless there is none: first a size, and then a tree of that size.
    ///
    /// # Errors
    /// As for [`Enumeration::next`].
    pub fn draw(mut self, random: &mut Random, budget: &Budget) -> Result<Option<Cow<'a, Net>>, Unknown> {
        let Some(sizes) = self.sizes.take() else { return self.next(budget) };
        let mut sizes: Vec<usize> = sizes.collect();
        while !sizes.is_empty() {
            let size = sizes.swap_remove(random.below(sizes.len() as u64) as usize);
            if let Some(tree) = self.trees_of(size, budget)?.draw(random, budget)? {
                let (system, tree) = self.with_values(tree)?;
                let net = try_unfold(system, &tree, MAX_TRANSITIONS, budget).map_err(not_enumerated)?;
                return Ok(Some(Cow::Owned(net)));
            }
        }
        Ok(None)
    }

    /// Prepares to count the instances that remain, unless only listing them can tell their number.
    pub fn census(&self) -> Option<Census<'a>> {
        Some(Census {
            sizes: self.sizes.clone()?,
            counter: Counter::new(self.system, self.counts.as_deref())?,
        })
    }

    fn trees_of(&self, size: usize, budget: &Budget) -> Result<Trees<'a>, Stop> {
        let trees = match &self.counts {
            Some(counts) => trees_with_counts(self.system, counts, budget)?,
            None => trees_within(self.system, size, budget)?,
        };
        Ok(trees.distinguished_by(&self.signature))
    }

    /// Adds the values to a tree if it lacks them, and returns it with its system.
    fn with_values(&self, tree: RewritingTree) -> Result<(&'a System, RewritingTree), Unknown> {
        let (system, tree) = match self.bounded {
            Some((system, bounds)) => (system, system.with_bounds(tree, bounds)),
            None => (self.system, tree),
        };
        check_bounds(system, &tree)?;
        Ok((system, tree))
    }
}

/// Fails if `tree` has a bound that the user could not select to replay a run. Skipping the tree would let a search claim
/// its size.
fn check_bounds(system: &System, tree: &RewritingTree) -> Result<(), Unknown> {
    for (bound, bounded) in system.bounds(tree).into_iter().zip(&system.bounded) {
        if bound > bounded.max_bound {
            let name = &system.types[bounded.ty].name;
            let text = format!("the bound of `{name}` cannot exceed {}", grouped(bounded.max_bound));
            return Err(Unknown::new(Reason::StateLimit, text));
        }
    }
    Ok(())
}

/// Converts the reason why an instance was not unfolded to a result.
pub fn not_enumerated(reason: NotUnfolded) -> Unknown {
    match reason {
        NotUnfolded::TooLarge => {
            let text = format!("an instance has more than {} transitions", grouped(MAX_TRANSITIONS));
            Unknown::new(Reason::StateLimit, text)
        }
        NotUnfolded::Stopped(stop) => stop.into(),
    }
}
