//! Graph layout. A caller computes several layouts of a [`Graph`] and keeps the one with the least
//! [`clutter`].
//!
//! [`stress()`] works for every graph. [`circle()`], [`two_hubs`], [`snake`] and [`tree()`] give regular
//! layouts for rings, stars, chains and trees. All layouts are deterministic.
//!
//! Existing libraries are unsuitable: layered layouts (`layout-rs`, `rust-sugiyama`) turn a ring into a
//! ladder, force-directed layouts (`fdg`) start from random positions, and none leaves room for edge labels.

mod junctions;
mod shapes;
mod stress;
mod tree;

pub use junctions::place_junctions;
pub use shapes::{Circle, between_hubs, circle, snake, two_hubs};
pub use stress::stress;
pub use tree::{TreeNode, tree};

use crate::geometry::{Area, Point, point, segments_cross};

/// An undirected graph of boxes.
#[derive(Clone, Debug, Default)]
pub struct Graph {
    /// The width and height of each box.
    pub sizes: Vec<Point>,
    /// The edges.
    pub edges: Vec<Edge>,
}

/// An edge between two boxes.
#[derive(Clone, Copy, Debug)]
pub struct Edge {
    /// The index of one box.
    pub from: usize,
    /// The index of the other box.
    pub to: usize,
    /// The desired length between the borders of the boxes, in pixels.
    pub gap: f64,
}

impl Graph {
    /// Returns the boxes centered at `positions`.
    pub fn areas(&self, positions: &[Point]) -> Vec<Area> {
        positions.iter().zip(&self.sizes).map(|(&position, &size)| Area::new(position, size)).collect()
    }

    /// Returns the neighbors of each box, in ascending order and without duplicates.
    pub fn neighbors(&self) -> Vec<Vec<usize>> {
        let mut all = vec![Vec::new(); self.sizes.len()];
        for edge in self.edges.iter().filter(|edge| edge.from != edge.to) {
            all[edge.from].push(edge.to);
            all[edge.to].push(edge.from);
        }
        for neighbors in &mut all {
            neighbors.sort_unstable();
            neighbors.dedup();
        }
        all
    }

    /// Returns the maximum width and the maximum height of the boxes.
    pub fn max_size(&self) -> Point {
        self.sizes.iter().fold(Point::default(), |max, size| point(max.x.max(size.x), max.y.max(size.y)))
    }
}

/// Returns the candidate with the lowest cost. Ties go to the first candidate.
pub fn cheapest<T>(candidates: impl IntoIterator<Item = T>, cost: impl Fn(&T) -> f64) -> Option<T> {
    let priced = candidates.into_iter().map(|candidate| (cost(&candidate), candidate));
    priced.min_by(|first, second| first.0.total_cmp(&second.0)).map(|(_, candidate)| candidate)
}

/// Measures how hard a layout with straight edges is to read, by counting crossings and overlaps.
pub fn clutter(graph: &Graph, positions: &[Point]) -> f64 {
    let areas = graph.areas(positions);
    let mut sum = 0.0;
    for (number, edge) in graph.edges.iter().enumerate() {
        let is_end = |node: usize| node == edge.from || node == edge.to;
        let segment = [positions[edge.from], positions[edge.to]];
        let crossed = graph.edges[..number].iter().filter(|other| {
            !is_end(other.from)
                && !is_end(other.to)
                && segments_cross(segment, [positions[other.from], positions[other.to]])
        });
        let covered = (0..areas.len()).filter(|&node| !is_end(node) && areas[node].grown(4.0).meets(segment));
        sum += (crossed.count() + 3 * covered.count()) as f64;
        sum += (segment[1] - segment[0]).length() / 20_000.0;
    }
    for (number, area) in areas.iter().enumerate() {
        sum += 10.0 * areas[..number].iter().filter(|other| area.grown(4.0).overlaps(**other)).count() as f64;
    }
    sum
}

/// Scales a layout, by a factor of at most 3, until any two boxes are at least `gap` apart.
pub fn spread(graph: &Graph, positions: &[Point], gap: f64) -> Vec<Point> {
    let areas = graph.areas(positions);
    let mut factor = 1.0_f64;
    for (number, area) in areas.iter().enumerate() {
        for other in &areas[..number] {
            let actual = area.center - other.center;
            let wanted = area.half + other.half + point(gap, gap);
            factor =
                factor.max((wanted.x / actual.x.abs().max(1e-3)).min(wanted.y / actual.y.abs().max(1e-3)));
        }
    }
    positions.iter().map(|&position| position * factor.min(3.0)).collect()
}

/// Improves an order by sifting: each item in turn moves to its best position. Stops after `max_rounds` rounds, or
/// when a round changes nothing. Returns the final cost.
pub(crate) fn sift(order: &mut Vec<usize>, max_rounds: usize, cost: impl Fn(&[usize]) -> usize) -> usize {
    let mut items = order.clone();
    items.sort_unstable();
    let mut least = cost(order);
    for _ in 0..max_rounds {
        let before = least;
        for &item in &items {
            let Some(mut best) = order.iter().position(|&other| other == item) else { continue };
            order.remove(best);
            for position in 0..items.len() {
                order.insert(position, item);
                let new = cost(order);
                if new < least {
                    (least, best) = (new, position);
                }
                order.remove(position);
            }
            order.insert(best, item);
        }
        if least == before {
            break;
        }
    }
    least
}
