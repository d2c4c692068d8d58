//! Top-down tree layout: subtrees are as close together as their contours allow (after Reingold and Tilford,
//! *Tidier drawings of trees*, 1981, with nodes of different widths).

use crate::geometry::{Point, point};

/// A node of a tree.
#[derive(Clone, Debug, Default)]
pub struct TreeNode {
    /// The width; 0 for an invisible node that occupies no level.
    pub width: f64,
    /// The children from left to right. Their indices are greater than the node's.
    pub children: Vec<usize>,
}

/// The horizontal extent of one level of a subtree, relative to its root.
#[derive(Clone, Copy)]
struct Extent {
    left: f64,
    right: f64,
}

impl Extent {
    fn shifted(self, offset: f64) -> Extent {
        Extent { left: self.left + offset, right: self.right + offset }
    }
}

/// Computes the centers of the nodes, with `gap` pixels between neighbors and `level` pixels between levels.
/// Node 0 is the root.
pub fn tree(nodes: &[TreeNode], gap: f64, level: f64) -> Vec<Point> {
    // Each node's offset from its parent, and the contour of its subtree.
    let mut offsets = vec![0.0; nodes.len()];
    let mut contours: Vec<Vec<Extent>> = vec![Vec::new(); nodes.len()];
    for (index, node) in nodes.iter().enumerate().rev() {
        let mut merged: Vec<Extent> = Vec::new();
        let mut offset = 0.0;
        for &child in &node.children {
            let contour = std::mem::take(&mut contours[child]);
            offset = merged
                .iter()
                .zip(&contour)
                .map(|(old, new)| old.right + gap - new.left)
                .fold(offset, f64::max);
            offsets[child] = offset;
            for (depth, extent) in contour.into_iter().enumerate() {
                match merged.get_mut(depth) {
                    Some(old) => old.right = old.right.max(extent.right + offset),
                    None => merged.push(extent.shifted(offset)),
                }
            }
        }
        node.children.iter().for_each(|&child| offsets[child] -= offset / 2.0);
        let root_extent =
            (node.width > 0.0).then_some(Extent { left: -node.width / 2.0, right: node.width / 2.0 });
        contours[index] = root_extent
            .into_iter()
            .chain(merged.iter().map(|extent| extent.shifted(-offset / 2.0)))
            .collect();
    }
    let mut positions = vec![Point::default(); nodes.len()];
    for (index, node) in nodes.iter().enumerate() {
        let drop = if node.width > 0.0 { level } else { 0.0 };
        for &child in &node.children {
            positions[child] = positions[index] + point(offsets[child], drop);
        }
    }
    positions
}
