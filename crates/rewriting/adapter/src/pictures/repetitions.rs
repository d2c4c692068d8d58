//! Detection of long repetitions in a rewriting tree. A picture may omit their middle.
//!
//! A repetition is a downward path on which all nodes apply the same rule and have identical side branches.

use std::hash::Hash;

use paramcheck_rewriting_rules::tree::RewritingTree;
use rustc_hash::FxHashMap;

/// The number of nodes that are drawn at each end of a repetition.
const KEPT: usize = 3;
/// The minimum number of path nodes that are worth omitting.
const MIN_OMITTED: usize = 3;

/// Finds the nodes to omit: the middle of each long repetition, with its side branches. For each node,
/// returns the id of the repetition that omits it, if any. Nodes with different `signature`s are never
/// considered identical.
pub(super) fn omitted<S: Eq + Hash>(
    tree: &RewritingTree,
    signature: impl Fn(usize) -> S,
) -> Vec<Option<usize>> {
    let nodes = &tree.nodes;
    let mut sizes = vec![1_usize; nodes.len()];
    // The child on which a path continues: the root of the largest subtree that starts with the same rule.
    let mut next = vec![None; nodes.len()];
    // Identical subtrees get the same number in `subtrees`. The numbers in `links` ignore the child on which
    // the path continues.
    let mut subtrees = vec![0; nodes.len()];
    let mut links = vec![0; nodes.len()];
    let mut numbers = FxHashMap::default();
    for (index, node) in nodes.iter().enumerate().rev() {
        let children = || node.children.iter().copied();
        sizes[index] += children().map(|child| sizes[child]).sum::<usize>();
        next[index] =
            children().filter(|&child| nodes[child].rule == node.rule).max_by_key(|&child| sizes[child]);
        let mut number = |ignored: Option<usize>| {
            let below: Vec<_> =
                children().map(|child| (Some(child) != ignored).then(|| subtrees[child])).collect();
            let fresh = numbers.len();
            *numbers.entry((node.rule, signature(index), below)).or_insert(fresh)
        };
        (subtrees[index], links[index]) = (number(None), number(next[index]));
    }
    let mut is_visited = vec![false; nodes.len()];
    let mut groups = vec![None; nodes.len()];
    for start in 0..nodes.len() {
        if is_visited[start] || groups[start].is_some() {
            continue;
        }
        let successor = |&node: &usize| next[node].filter(|&child| links[child] == links[node]);
        let path: Vec<usize> = std::iter::successors(Some(start), successor).collect();
        path.iter().for_each(|&node| is_visited[node] = true);
        if path.len() < 2 * KEPT + MIN_OMITTED {
            continue;
        }
        let mut pending = vec![path[KEPT]];
        let resumed = path[path.len() - KEPT];
        while let Some(node) = pending.pop() {
            groups[node] = Some(start);
            pending.extend(nodes[node].children.iter().filter(|&&child| child != resumed));
        }
    }
    groups
}

/// Assigns items to boxes, in order. Items of the same group share a box, and every other item gets its own.
/// Returns the items of each box, and the box of each item.
pub(super) fn into_boxes(groups: impl Iterator<Item = Option<usize>>) -> (Vec<Vec<usize>>, Vec<usize>) {
    let mut boxes = Vec::new();
    let mut box_of = Vec::new();
    let mut box_of_group = FxHashMap::default();
    for (item, group) in groups.enumerate() {
        let index = group.map_or(boxes.len(), |group| *box_of_group.entry(group).or_insert(boxes.len()));
        if index == boxes.len() {
            boxes.push(Vec::new());
        }
        boxes[index].push(item);
        box_of.push(index);
    }
    (boxes, box_of)
}

/// The placeholder for omitted nodes or components.
pub(super) fn ellipsis(count: usize) -> String {
    format!("… {count} more …")
}
