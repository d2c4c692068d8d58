//! Reachability and strongly connected components in directed graphs, computed without recursion.

use std::hash::Hash;

use rustc_hash::FxHashSet;

/// Returns the nodes that are reachable from `starts`, including `starts` themselves.
///
/// ```
/// # use paramcheck_base::graph::reachable;
/// let found = reachable([2], |node: u32| [(node + 2) % 6]);
/// assert!(found.len() == 3 && found.contains(&0));
/// ```
pub fn reachable<N: Copy + Eq + Hash, S: IntoIterator<Item = N>>(
    starts: impl IntoIterator<Item = N>,
    successors: impl Fn(N) -> S,
) -> FxHashSet<N> {
    let mut found = FxHashSet::default();
    let mut open = Vec::from_iter(starts);
    while let Some(node) = open.pop() {
        if found.insert(node) {
            open.extend(successors(node));
        }
    }
    found
}

/// Extends a set of nodes, which has one entry for each node, by those that can reach it along some `edges`.
pub fn reaching(mut set: Vec<bool>, edges: impl Iterator<Item = (u32, u32)> + Clone) -> Vec<bool> {
    let sources = Lists::new(set.len(), edges.map(|(source, target)| (target, source)));
    let mut open: Vec<u32> = (0..set.len() as u32).filter(|node| set[*node as usize]).collect();
    while let Some(node) = open.pop() {
        open.extend(
            sources.of(node).iter().filter(|source| !std::mem::replace(&mut set[**source as usize], true)),
        );
    }
    set
}

/// One list for each number in a range, all stored in one vector. It usually holds the edges of a graph.
#[derive(Clone, Debug)]
pub struct Lists<T> {
    starts: Vec<usize>,
    items: Vec<T>,
}

impl<T: Copy + Default> Lists<T> {
    /// Sorts items into `count` lists. Each item comes with the number of its list.
    pub fn new(count: usize, items: impl Iterator<Item = (u32, T)> + Clone) -> Self {
        let mut starts = vec![0; count + 2];
        items.clone().for_each(|(list, _)| starts[list as usize + 2] += 1);
        (2..count + 2).for_each(|list| starts[list] += starts[list - 1]);
        let mut sorted = vec![T::default(); starts[count + 1]];
        items.for_each(|(list, item)| {
            sorted[starts[list as usize + 1]] = item;
            starts[list as usize + 1] += 1;
        });
        Lists { starts, items: sorted }
    }

    /// Returns the items of one list, in their original order.
    pub fn of(&self, list: u32) -> &[T] {
        &self.items[self.starts[list as usize]..self.starts[list as usize + 1]]
    }
}

/// Returns the number of the strongly connected component of each node in `0..count`.
///
/// Components are numbered in reverse topological order: every edge leads to the same component or to one
/// with a smaller number. This is Tarjan's algorithm with an explicit stack, and it takes linear time.
pub fn components<'a, S>(count: usize, successors: S) -> Vec<u32>
where
    S: Fn(usize) -> &'a [u32],
{
    const UNSEEN: u32 = u32::MAX;
    let mut search = Search {
        component: vec![UNSEEN; count],
        number: vec![UNSEEN; count],
        low: vec![0; count],
        open: Vec::new(),
        next_number: 0,
        next_component: 0,
    };
    // The current search path: each node with the number of its successors visited so far.
    let mut path: Vec<(usize, usize)> = Vec::new();

    for root in 0..count {
        if search.number[root] != UNSEEN {
            continue;
        }

        search.enter(root);
        path.push((root, 0));
        while let Some((node, position)) = path.last_mut() {
            let node = *node;
            let Some(&next) = successors(node).get(*position) else {
                path.pop();
                search.leave(node);
                if let Some(&(parent, _)) = path.last() {
                    search.low[parent] = search.low[parent].min(search.low[node]);
                }
                continue;
            };

            *position += 1;
            let next = next as usize;
            if search.number[next] == UNSEEN {
                search.enter(next);
                path.push((next, 0));
            } else if search.component[next] == UNSEEN {
                search.low[node] = search.low[node].min(search.number[next]);
            }
        }
    }
    search.component
}

struct Search {
    component: Vec<u32>,
    number: Vec<u32>,
    low: Vec<u32>,
    /// The visited nodes that have no component yet.
    open: Vec<usize>,
    next_number: u32,
    next_component: u32,
}

impl Search {
    fn enter(&mut self, node: usize) {
        self.number[node] = self.next_number;
        self.low[node] = self.next_number;
        self.next_number += 1;
        self.open.push(node);
    }

    /// Finishes `node` after all its successors. If it is the root of a component, pops and numbers that
    /// component.
    fn leave(&mut self, node: usize) {
        if self.low[node] != self.number[node] {
            return;
        }
        while let Some(member) = self.open.pop() {
            self.component[member] = self.next_component;
            if member == node {
                break;
            }
        }
        self.next_component += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::components;

    #[test]
    fn components_are_in_reverse_topological_order() {
        // 0 -> 1 <-> 2 -> 3, 4 -> 4, and 5 is isolated.
        let edges: Vec<Vec<u32>> = vec![vec![1], vec![2], vec![1, 3], vec![], vec![4], vec![]];
        let found = components(edges.len(), |node| edges[node].as_slice());
        assert_eq!(found, [2, 1, 1, 0, 3, 4]);
    }

    #[test]
    fn a_long_chain_needs_no_stack() {
        let edges: Vec<Vec<u32>> =
            (0..200_000).map(|node| if node == 199_999 { vec![0] } else { vec![node + 1] }).collect();
        assert!(components(edges.len(), |node| edges[node].as_slice()).iter().all(|found| *found == 0));
    }
}
