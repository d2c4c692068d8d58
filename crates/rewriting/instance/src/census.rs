//! The instances of a system, counted by size.

use std::ops::RangeInclusive;

use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::limits::{Budget, Phase};
use rustc_hash::FxHashMap;

use crate::enumerate::Guide;
use crate::isomorphism::{CanonicalForm, canonical_form};
use crate::net::Net;
use crate::unfold::{MAX_TRANSITIONS, NotUnfolded, try_unfold};

/// The instances of one size.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SizeCount {
    /// The number of components.
    pub size: usize,
    /// The number of rewriting trees without idle rounds (see `enumerate`); may be 0.
    pub trees: usize,
    /// Bounds on the number of their nets up to isomorphism. The bounds differ if a canonical form was too
    /// expensive.
    pub nets: RangeInclusive<usize>,
    /// The range of the number of places; `None` if there is no tree.
    pub places: Option<RangeInclusive<usize>>,
    /// The range of the number of transitions.
    pub transitions: Option<RangeInclusive<usize>>,
    /// Whether the count is complete; `false` for the size at which the census stopped.
    pub is_complete: bool,
}

impl SizeCount {
    /// An empty count.
    pub fn none(size: usize) -> Self {
        SizeCount { size, trees: 0, nets: 0..=0, places: None, transitions: None, is_complete: false }
    }
}

/// Enumerates the instances of `system` with `sizes` components. Calls `each` with the tree, the net and its
/// isomorphism class. The classes of each size are numbered from 1 in order of first occurrence; the class is
/// `None` if it is too expensive to compute. Returns a count for each size visited, and the reason if the
/// census stopped early.
pub fn census(
    system: &System,
    mut sizes: RangeInclusive<usize>,
    budget: &Budget,
    mut each: impl FnMut(&RewritingTree, &Net, Option<usize>),
) -> (Vec<SizeCount>, Result<(), NotUnfolded>) {
    budget.progress.enter(Phase::Listing);
    let guide = Guide::new(system, *sizes.end(), budget);
    let mut counts = Vec::new();
    let mut total = 0;
    let end = sizes.try_for_each(|size| {
        counts.push(SizeCount::none(size));
        let Some(count) = counts.last_mut() else { unreachable!("a count was just added") };
        // Checked here too: most sizes may have no tree at all.
        budget.check()?;
        let mut classes = Classes::default();
        let mut trees = guide.as_ref().map_err(|stop| *stop)?.trees(size);
        while let Some(tree) = trees.next_within(budget)? {
            let net = try_unfold(system, &tree, MAX_TRANSITIONS, budget)?;
            let class = classes.class(system, &net, budget);
            budget.check()?;
            count.trees += 1;
            count.nets = classes.counted();
            widen(&mut count.places, net.place_count());
            widen(&mut count.transitions, net.transition_count());
            each(&tree, &net, class);
            classes.first.get_or_insert(net);
            total += 1;
            budget.progress.set(total);
        }
        count.is_complete = true;
        Ok(())
    });
    (counts, end)
}

/// The isomorphism classes of the nets of one size. The first net's canonical form is computed only when
/// there is a second net, because many systems have one instance per size.
#[derive(Default)]
struct Classes {
    first: Option<Net>,
    /// The class numbers by canonical form. Empty until the second net.
    known: FxHashMap<CanonicalForm, usize>,
    /// The number of nets whose canonical form was too expensive, and whether the first net is among them.
    undecided: usize,
    is_first_undecided: bool,
}

impl Classes {
    /// The number of the next net; see [`census`].
    fn class(&mut self, system: &System, net: &Net, budget: &Budget) -> Option<usize> {
        let Some(first) = &self.first else { return Some(1) };
        if self.known.is_empty() && self.undecided == 0 {
            self.is_first_undecided = self.number(canonical_form(system, first, budget)).is_none();
        }
        self.number(canonical_form(system, net, budget))
    }

    fn number(&mut self, form: Option<CanonicalForm>) -> Option<usize> {
        // The first net has number 1 even if its form is unknown.
        let next = self.known.len() + 1 + usize::from(self.is_first_undecided);
        let class = form.map(|form| *self.known.entry(form).or_insert(next));
        self.undecided += usize::from(class.is_none());
        class
    }

    /// Bounds on the number of classes.
    fn counted(&self) -> RangeInclusive<usize> {
        self.known.len().max(1)..=(self.known.len() + self.undecided).max(1)
    }
}

fn widen(range: &mut Option<RangeInclusive<usize>>, number: usize) {
    *range = Some(match range {
        Some(known) => number.min(*known.start())..=number.max(*known.end()),
        None => number..=number,
    });
}

#[cfg(test)]
mod tests {
    use paramcheck_rewriting_model::lower::load;
    use paramcheck_text::limits::Stop;

    use super::*;
    use crate::enumerate::trees;
    use crate::tests::token_ring;
    use crate::unfold::unfold;

    /// A ring of nodes, each in one of two states.
    fn ring() -> System {
        let text = "component N { states a, b; init a, b; a -p-> b; b -q-> a; }
             R() <- new x, y . <p(y) q(x)> (C(x, y));
             C(x, y) <- <p(x) q(y)> (N(x), N(y)) | new z . <p(x) q(z)> (N(x), C(z, y));";
        load(text).system.expect("a model")
    }

    #[test]
    fn rings_are_counted_as_necklaces() {
        // A ring of n nodes with two states each has 2^n trees. Up to rotation, these are the binary
        // necklaces (OEIS A000031).
        let system = ring();
        let mut seen = 0;
        let (sizes, end) = census(&system, 1..=8, &Budget::unlimited(), |_, _, class| {
            assert!(class.is_some());
            seen += 1;
        });
        assert_eq!(end, Ok(()));
        let counts: Vec<_> = sizes.iter().map(|count| (count.trees, count.nets.clone())).collect();
        let necklaces = [0, 3, 4, 6, 8, 14, 20, 36];
        let expected = necklaces.iter().enumerate().map(|(size, &nets)| match nets {
            0 => (0, 0..=0),
            nets => (2 << size, nets..=nets),
        });
        assert_eq!(counts, expected.collect::<Vec<_>>());
        assert_eq!(seen, sizes.iter().map(|count| count.trees).sum::<usize>());
        assert!(sizes.iter().all(|count| count.is_complete));
    }

    #[test]
    fn an_interrupted_census_is_incomplete() {
        let budget = Budget::unlimited();
        let mut seen = 0;
        let (sizes, end) = census(&token_ring(), 1..=100, &budget, |_, _, class| {
            assert_eq!(class, Some(1));
            seen += 1;
            if seen == 3 {
                budget.switch.stop(Stop::Interrupted);
            }
        });
        assert_eq!(end, Err(NotUnfolded::Stopped(Stop::Interrupted)));
        let complete: Vec<_> =
            sizes.iter().map(|count| (count.size, count.trees, count.is_complete)).collect();
        assert_eq!(complete, [(1, 0, true), (2, 1, true), (3, 1, true), (4, 1, false)]);
    }

    #[test]
    fn the_first_of_a_size_has_number_one_though_nothing_is_known_about_it() {
        // All nodes look alike, so a canonical form needs a search, which an exhausted budget prevents.
        let system = ring();
        let [two, three, four] = [2, 3, 4].map(|size| unfold(&system, &trees(&system, size).next().unwrap()));
        let unlimited = Budget::unlimited();
        let stopped = Budget::unlimited();
        stopped.switch.stop(Stop::Interrupted);
        let mut classes = Classes::default();
        // The first net needs no form yet, so the exhausted budget does not matter.
        assert_eq!((classes.class(&system, &two, &stopped), classes.counted()), (Some(1), 1..=1));
        classes.first = Some(two.clone());
        assert_eq!((classes.class(&system, &three, &stopped), classes.counted()), (None, 1..=2));
        // This net may equal either earlier one, so it gets a new number.
        assert_eq!((classes.class(&system, &three, &unlimited), classes.counted()), (Some(2), 1..=3));
        assert_eq!((classes.class(&system, &four, &unlimited), classes.counted()), (Some(3), 2..=4));
        assert_eq!((classes.class(&system, &two, &unlimited), classes.counted()), (Some(4), 3..=5));
        assert_eq!((classes.class(&system, &four, &unlimited), classes.counted()), (Some(3), 3..=5));
    }
}
