//! The random choices of tests. A seed yields the same choices on every machine and with every version of a library.

use std::ops::Range;

/// The program's random number generator, with the kinds of choices that generators of models make.
pub struct Random(paramcheck_base::random::Random);

impl Random {
    /// Creates a generator from a seed.
    pub fn new(seed: u64) -> Self {
        Random(paramcheck_base::random::Random::new(seed))
    }

    /// Returns the next 64-bit number.
    pub fn number(&mut self) -> u64 {
        self.0.number()
    }

    /// Returns a number below `bound`.
    pub fn below(&mut self, bound: usize) -> usize {
        (self.number() % bound as u64) as usize
    }

    /// Returns a number in `range`.
    pub fn within(&mut self, range: Range<usize>) -> usize {
        range.start + self.below(range.len())
    }

    /// Returns true in `percent` of the cases.
    pub fn chance(&mut self, percent: usize) -> bool {
        self.below(100) < percent
    }

    /// Returns true in one of `count` cases.
    pub fn one_in(&mut self, count: usize) -> bool {
        self.below(count) == 0
    }

    /// Returns one of `items`.
    pub fn pick<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[self.below(items.len())]
    }
}
