//! Fixed points over finite sets.

use std::collections::BTreeSet;

/// The nodes that are reachable from `start`, including these.
pub(crate) fn reachable<T: Copy + Ord, Next: IntoIterator<Item = T>>(
    start: impl IntoIterator<Item = T>,
    successors: impl Fn(T) -> Next,
) -> BTreeSet<T> {
    let mut open = Vec::from_iter(start);
    let mut found = BTreeSet::new();
    while let Some(node) = open.pop() {
        if found.insert(node) {
            open.extend(successors(node));
        }
    }
    found
}

/// Applies a monotone function to `set` until it no longer changes.
pub(crate) fn iterate(
    mut set: BTreeSet<usize>,
    step: impl Fn(&BTreeSet<usize>) -> BTreeSet<usize>,
) -> BTreeSet<usize> {
    loop {
        let next = step(&set);
        if next == set {
            return set;
        }
        set = next;
    }
}
