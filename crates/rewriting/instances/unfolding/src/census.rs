//! The instances of a system, counted by size.

use std::ops::RangeInclusive;

use paramcheck_base::limits::{Budget, Phase};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;

use crate::enumerate::Guide;
use crate::unfold::NotUnfolded;

/// The instances of one size.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SizeCount {
    /// The number of components.
    pub size: usize,
    /// The number of rewriting trees without idle rounds (see `enumerate`); may be 0.
    pub trees: usize,
}

/// Calls `each` with the tree of every instance of `system` with `sizes` components. Returns a count for each size
/// visited, and the reason if the budget or `each` stopped the census. The last count is then incomplete.
pub fn census(
    system: &System,
    mut sizes: RangeInclusive<usize>,
    budget: &Budget,
    mut each: impl FnMut(&RewritingTree) -> Result<(), NotUnfolded>,
) -> (Vec<SizeCount>, Result<(), NotUnfolded>) {
    budget.progress.enter(Phase::Listing);
    let guide = Guide::new(system, *sizes.end(), budget);
    let mut counts = Vec::new();
    let mut total = 0;
    let end = sizes.try_for_each(|size| {
        counts.push(SizeCount { size, trees: 0 });
        let Some(count) = counts.last_mut() else { unreachable!("a count was just added") };
        // Checked here too: most sizes may have no tree at all.
        budget.check()?;
        let mut trees = guide.as_ref().map_err(|stop| *stop)?.trees(size);
        while let Some(tree) = trees.next_within(budget)? {
            budget.check()?;
            each(&tree)?;
            count.trees += 1;
            total += 1;
            budget.progress.set(total);
        }
        Ok(())
    });
    (counts, end)
}

#[cfg(test)]
mod tests {
    use paramcheck_base::limits::Stop;

    use super::*;
    use crate::tests::token_ring;

    #[test]
    fn an_interrupted_census_keeps_its_counts() {
        let budget = Budget::unlimited();
        let (sizes, end) = census(&token_ring(), 1..=100, &budget, |tree| {
            if tree.size() == 4 {
                budget.switch.stop(Stop::Interrupted);
            }
            Ok(())
        });
        assert_eq!(end, Err(NotUnfolded::Stopped(Stop::Interrupted)));
        let counts: Vec<_> = sizes.iter().map(|count| count.trees).collect();
        assert_eq!(counts, [0, 1, 1, 1]);
    }
}
