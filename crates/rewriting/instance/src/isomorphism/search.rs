//! The search for the least form over all ways to break ties, pruned by automorphisms.
//!
//! A node of the search tree is a refined coloring, and each child individualizes one vertex of a cell. At a
//! leaf all colors are unique, which determines a form. Paths are ordered by their refinement hashes, then by
//! their forms, and the least wins. Two leaves with the same form reveal an automorphism, and subtrees that
//! are images of explored ones are skipped.

use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;

use super::graph::Graph;
use super::refine::{individualize, refine, target_cell};
use crate::net::ComponentId;

/// The maximum number of automorphisms stored. They only serve for pruning.
const MAX_AUTOMORPHISMS: usize = 256;

/// The least form of `graph`; `None` if it takes more than `limit` work or `budget` ends.
pub(super) fn least_form(graph: &Graph, limit: u64, budget: &Budget) -> Option<Vec<u32>> {
    let mut colors = graph.colors.clone();
    let mut search = Search { graph, work: 0, best: None, automorphisms: Vec::new() };
    refine(graph, &mut colors, &mut search.work, limit)?;
    let Some(cell) = target_cell(&colors) else { return Some(graph.form(&colors)) };
    search.levels(Level { colors, cell, next: 0 }, limit, budget)?;
    search.best.map(|best| best.form)
}

/// The image of each vertex.
type Automorphism = IndexVec<ComponentId, ComponentId>;

struct Search<'a> {
    graph: &'a Graph,
    work: u64,
    best: Option<Leaf>,
    automorphisms: Vec<Automorphism>,
}

/// A node of the search tree.
struct Level {
    colors: Vec<u32>,
    /// The vertices to individualize in turn.
    cell: Vec<ComponentId>,
    next: usize,
}

/// The least leaf so far.
struct Leaf {
    /// The individualized vertices.
    path: Vec<ComponentId>,
    /// The refinement hash after each of them.
    seen: Vec<u64>,
    form: Vec<u32>,
    /// For each position, the vertex.
    order: Vec<ComponentId>,
}

impl Search<'_> {
    /// Searches the tree below `root`. Returns `None` if a limit is reached.
    fn levels(&mut self, root: Level, limit: u64, budget: &Budget) -> Option<()> {
        let mut levels = vec![root];
        let mut path: Vec<ComponentId> = Vec::new();
        let mut seen: Vec<u64> = Vec::new();
        while let Some(depth) = levels.len().checked_sub(1) {
            // One vertex was individualized at each level above.
            path.truncate(depth);
            seen.truncate(depth);
            let level = &mut levels[depth];
            let Some(&vertex) = level.cell.get(level.next) else {
                levels.pop();
                continue;
            };
            level.next += 1;
            if self.work > limit || budget.check().is_err() {
                return None;
            }
            let earlier = &level.cell[..level.next - 1];
            if is_known(&self.automorphisms, &path, earlier, vertex, &mut self.work) {
                continue;
            }
            let mut colors = level.colors.clone();
            individualize(&mut colors, vertex);
            path.push(vertex);
            seen.push(refine(self.graph, &mut colors, &mut self.work, limit)?);
            // No leaf below can be less than the best one, or equal to it.
            if self.best.as_ref().is_some_and(|best| *seen > best.seen[..seen.len().min(best.seen.len())]) {
                continue;
            }
            match target_cell(&colors) {
                Some(cell) => levels.push(Level { colors, cell, next: 0 }),
                None => {
                    if let Some(common) = self.leaf(&path, &seen, &colors) {
                        // The rest of the subtree below the common ancestor is an image of the best leaf's
                        // subtree.
                        levels.truncate(common + 1);
                    }
                }
            }
        }
        Some(())
    }

    /// Compares a leaf with the best one. If their forms are equal, returns the length of the common prefix
    /// of their paths.
    fn leaf(&mut self, path: &[ComponentId], seen: &[u64], colors: &[u32]) -> Option<usize> {
        self.work += self.graph.weight();
        let form = self.graph.form(colors);
        if let Some(best) = &self.best {
            match (seen, &form).cmp(&(best.seen.as_slice(), &best.form)) {
                std::cmp::Ordering::Greater => return None,
                std::cmp::Ordering::Equal => {
                    if self.automorphisms.len() < MAX_AUTOMORPHISMS {
                        let image = |&position: &u32| best.order[position as usize];
                        self.automorphisms.push(colors.iter().map(image).collect());
                    }
                    return Some(path.iter().zip(&best.path).take_while(|(one, other)| one == other).count());
                }
                std::cmp::Ordering::Less => {}
            }
        }
        let mut order = vec![ComponentId::new(0); colors.len()];
        for (vertex, &position) in colors.iter().enumerate() {
            if let Some(slot) = order.get_mut(position as usize) {
                *slot = ComponentId::new(vertex);
            }
        }
        self.best = Some(Leaf { path: path.to_vec(), seen: seen.to_vec(), form, order });
        None
    }
}

/// Whether the automorphisms that fix `path` pointwise map `vertex` to one of `earlier`.
fn is_known(
    automorphisms: &[Automorphism],
    path: &[ComponentId],
    earlier: &[ComponentId],
    vertex: ComponentId,
    work: &mut u64,
) -> bool {
    if earlier.is_empty() || automorphisms.is_empty() {
        return false;
    }
    let fixes = |map: &&Automorphism| path.iter().all(|&v| map.get(v) == Some(&v));
    // Compute the orbit of `vertex`.
    let maps: Vec<&Automorphism> = automorphisms.iter().filter(fixes).collect();
    let count = automorphisms.first().map_or(0, IndexVec::len);
    let mut is_reached = vec![false; count];
    let mut is_earlier = vec![false; count];
    for &vertex in earlier {
        if let Some(is_earlier) = is_earlier.get_mut(vertex.index()) {
            *is_earlier = true;
        }
    }
    let mut open = vec![vertex];
    while let Some(vertex) = open.pop() {
        for map in &maps {
            *work += 1;
            let Some(&image) = map.get(vertex) else { continue };
            if is_earlier.get(image.index()) == Some(&true) {
                return true;
            }
            if let Some(reached) = is_reached.get_mut(image.index())
                && !*reached
            {
                *reached = true;
                open.push(image);
            }
        }
    }
    false
}
