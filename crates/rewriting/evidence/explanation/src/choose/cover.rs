//! A branch-and-bound search for a cheap hitting set.

use std::cmp::Reverse;

use itertools::Itertools;

/// The number of branches after which the best set so far is taken.
const MAX_BRANCHES: usize = 2_000;

/// Returns a cheap set of indices into `costs` that intersects each of `needs`, none of which may be empty.
pub(super) fn cheapest(needs: &[Vec<usize>], costs: &[usize]) -> Vec<usize> {
    let uses = needs.iter().flatten().copied().counts();
    let mut needs = needs.iter().cloned().sorted_by_key(Vec::len).collect_vec();
    for need in &mut needs {
        need.sort_by_key(|index| Reverse(uses[index]));
    }

    let mut cover = Cover {
        costs,
        chosen: vec![false; costs.len()],
        best: Vec::new(),
        best_cost: usize::MAX,
        branches: 0,
    };
    cover.search(&needs, 0);
    cover.best
}

struct Cover<'a> {
    costs: &'a [usize],
    chosen: Vec<bool>,
    best: Vec<usize>,
    best_cost: usize,
    branches: usize,
}

impl Cover<'_> {
    /// Tries the extensions of the chosen set, whose cost is `cost`, that intersect each of `needs`.
    fn search(&mut self, needs: &[Vec<usize>], cost: usize) {
        let Some(first) = needs.iter().position(|need| need.iter().all(|index| !self.chosen[*index])) else {
            self.best = self.chosen.iter().positions(|is_chosen| *is_chosen).collect();
            self.best_cost = cost;
            return;
        };

        for &index in &needs[first] {
            let cost = cost + self.costs[index];
            if cost < self.best_cost && (self.branches < MAX_BRANCHES || self.best.is_empty()) {
                self.branches += 1;
                self.chosen[index] = true;
                self.search(&needs[first + 1..], cost);
                self.chosen[index] = false;
            }
        }
    }
}
