//! Color refinement: splits color classes by neighborhood until they are stable.
//!
//! In a *coloring*, the color of a vertex is the number of vertices with a smaller color. So a unique color
//! is also the vertex's position in a form. All functions here are invariant under isomorphism.

use paramcheck_text::index::{Idx, IndexVec};

use super::graph::{EdgeId, Graph, mix};
use crate::net::ComponentId;

/// Refines `colors` until they are stable. Returns a hash of the refinement steps, which almost always
/// differs for other graphs or other individualized vertices. Adds the number of edge ends visited to `work`,
/// and returns `None` if that exceeds `limit`.
pub(super) fn refine(graph: &Graph, colors: &mut [u32], work: &mut u64, limit: u64) -> Option<u64> {
    let mut seen = 0_u64;
    let mut count = distinct(colors);
    loop {
        *work += graph.weight();
        if *work > limit {
            return None;
        }
        let edges: IndexVec<EdgeId, u64> =
            graph.edges.iter().map(|edge| graph.edge_hash(edge, colors)).collect();
        let hashes: Vec<u64> = graph
            .incident
            .iter()
            .map(|incident| {
                let parts =
                    incident.iter().map(|&(edge, label)| mix(edges[edge] ^ mix(label.index() as u64)));
                parts.fold(0, u64::wrapping_add)
            })
            .collect();
        let mut keys: Vec<(u32, u64)> = colors.iter().copied().zip(hashes).collect();
        let own = keys.clone();
        keys.sort_unstable();
        for (color, key) in colors.iter_mut().zip(&own) {
            *color = keys.partition_point(|other| other < key) as u32;
        }
        for (color, hash) in own {
            seen = seen.wrapping_add(mix(hash ^ mix(color.into())));
        }
        seen = mix(seen);
        let refined = distinct(colors);
        if refined == count {
            return Some(seen);
        }
        count = refined;
    }
}

/// Gives `vertex` a unique color, ordered before the rest of its class.
pub(super) fn individualize(colors: &mut [u32], vertex: ComponentId) {
    let Some(&own) = colors.get(vertex.index()) else { return };
    for (other, color) in colors.iter_mut().enumerate() {
        if *color == own && other != vertex.index() {
            *color += 1;
        }
    }
}

/// The number of distinct colors.
fn distinct(colors: &[u32]) -> usize {
    let mut is_used = vec![false; colors.len()];
    for &color in colors {
        if let Some(used) = is_used.get_mut(color as usize) {
            *used = true;
        }
    }
    is_used.into_iter().filter(|used| *used).count()
}

/// The smallest color class with several vertices, with ties broken by color. Returns `None` if all colors
/// are unique.
pub(super) fn target_cell(colors: &[u32]) -> Option<Vec<ComponentId>> {
    let mut sizes = vec![0_usize; colors.len()];
    for &color in colors {
        if let Some(size) = sizes.get_mut(color as usize) {
            *size += 1;
        }
    }
    let (color, _) =
        sizes.iter().enumerate().filter(|(_, size)| **size > 1).min_by_key(|(_, size)| **size)?;
    Some(
        (0..colors.len())
            .filter(|&vertex| colors.get(vertex).is_some_and(|&other| other as usize == color))
            .map(ComponentId::new)
            .collect(),
    )
}
