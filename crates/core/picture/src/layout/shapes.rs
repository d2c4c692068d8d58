//! Regular layouts for rings, stars and chains.

use std::f64::consts::{FRAC_PI_2, TAU};

use super::{Graph, sift};
use crate::geometry::{Point, centroid, point};

/// The result of [`circle`].
#[derive(Clone, Debug)]
pub struct Circle {
    /// The position of each box.
    pub positions: Vec<Point>,
    /// Whether there is no hub, and adjacent boxes on the circle are all connected.
    pub is_ring: bool,
}

/// Places the boxes on a circle, and up to two hubs at its center. Returns `None` if the graph has neither a hub nor
/// a cycle through all boxes. `hints` is another layout, whose angles suggest an order.
pub fn circle(graph: &Graph, hints: &[Point], gap: f64) -> Option<Circle> {
    let count = graph.sizes.len();
    let neighbors = graph.neighbors();
    let is_hub = |&node: &usize| neighbors[node].len() >= 3 && neighbors[node].len() * 3 >= (count - 1) * 2;
    let mut hubs: Vec<usize> = (0..count).filter(is_hub).collect();
    // In a small clique, no box counts as a hub.
    if hubs.len() > 2 || hubs.len() + 3 > count {
        hubs.clear();
    }
    let rim: Vec<usize> = (0..count).filter(|node| !hubs.contains(node)).collect();
    if rim.len() < 3 {
        return None;
    }
    let rim = ordered(rim, &neighbors, hints);
    let adjacent = || rim.iter().copied().zip(rim.iter().copied().cycle().skip(1));
    if hubs.is_empty() && !adjacent().all(|(node, next)| neighbors[node].contains(&next)) {
        return None;
    }
    let mut positions = vec![Point::default(); count];
    let diagonal = |node: usize| graph.sizes[node].length();
    let mut hub_width = hubs.iter().map(|&hub| diagonal(hub)).fold(0.0, f64::max);
    if let [left, right] = hubs[..] {
        let distance = (graph.sizes[left].x + graph.sizes[right].x) / 2.0 + gap * 2.0;
        (positions[left].x, positions[right].x) = (-distance / 2.0, distance / 2.0);
        hub_width += distance;
    }
    let step = TAU / rim.len() as f64;
    let sides = adjacent().map(|(node, next)| (diagonal(node) + diagonal(next)) / 2.0 + gap * 0.7);
    let min_radius = if hubs.is_empty() { 0.0 } else { hub_width / 2.0 + gap + diagonal(rim[0]) / 2.0 };
    let radius = (sides.fold(0.0, f64::max) / (2.0 * (step / 2.0).sin())).max(min_radius);
    for (index, &node) in rim.iter().enumerate() {
        positions[node] = Point::at_angle(step * index as f64 - FRAC_PI_2) * radius;
    }
    Some(Circle { positions, is_ring: hubs.is_empty() })
}

/// Orders the boxes of `rim` clockwise so that edges are short. The first box stays first.
fn ordered(mut rim: Vec<usize>, neighbors: &[Vec<usize>], hints: &[Point]) -> Vec<usize> {
    let total_length = |order: &[usize]| -> usize {
        let mut index_of = vec![None; neighbors.len()];
        order.iter().enumerate().for_each(|(index, &node)| index_of[node] = Some(index));
        let mut sum = 0;
        for (index, &node) in order.iter().enumerate() {
            for other in neighbors[node].iter().filter_map(|&other| index_of[other]) {
                sum += index.abs_diff(other).min(order.len() - index.abs_diff(other));
            }
        }
        sum
    };
    let center = centroid(rim.iter().map(|&node| hints[node]));
    let angle = |node: usize| (hints[node] - center).angle();
    let mut hinted = rim.clone();
    hinted.sort_by(|&first, &second| angle(first).total_cmp(&angle(second)));
    // Sifting takes quartic time, and large rings are usually in the right order already.
    let rounds = if rim.len() > 40 { 0 } else { usize::MAX };
    let first = rim[0];
    if sift(&mut hinted, rounds, total_length) < sift(&mut rim, rounds, total_length) {
        rim = hinted;
    }
    let top = rim.iter().position(|&node| node == first).unwrap_or(0);
    rim.rotate_left(top);
    if rim.last() < rim.get(1) {
        rim[1..].reverse();
    }
    rim
}

/// Returns the hubs if the graph is a star with exactly two hubs and at least three leaves, each connected to
/// both hubs.
pub fn two_hubs(graph: &Graph) -> Option<[usize; 2]> {
    let neighbors = graph.neighbors();
    let count = neighbors.len();
    let hubs: Vec<usize> = (0..count).filter(|&node| neighbors[node].len() + 2 >= count).collect();
    let hubs: [usize; 2] = hubs.try_into().ok()?;
    let mut leaves = (0..count).filter(|node| !hubs.contains(node));
    (count >= 5 && leaves.all(|leaf| hubs.iter().all(|hub| neighbors[leaf].contains(hub)))).then_some(hubs)
}

/// Places the leaves of a star in a row, one hub above it and one below, so that no edges cross. Returns `None` if
/// the row would be too wide.
pub fn between_hubs(graph: &Graph, [above, below]: [usize; 2], gap: f64) -> Option<Vec<Point>> {
    const MAX_WIDTH: f64 = 1_450.0;
    let leaves = || (0..graph.sizes.len()).filter(|&node| node != above && node != below);
    let width = leaves().map(|leaf| graph.sizes[leaf].x + gap).sum::<f64>() - gap;
    if width > MAX_WIDTH {
        return None;
    }
    let mut positions = vec![Point::default(); graph.sizes.len()];
    let mut left = -width / 2.0;
    // Move the hubs far enough away that no edge passes through a neighboring leaf.
    let mut height = gap * 2.0;
    for leaf in leaves() {
        let size = graph.sizes[leaf];
        positions[leaf].x = left + size.x / 2.0;
        height = height.max(positions[leaf].x.abs() * size.y / size.x * 1.1);
        left += size.x + gap;
    }
    positions[below].y = height + graph.max_size().y;
    positions[above].y = -positions[below].y;
    Some(positions)
}

/// Places a long chain in rows of alternating direction. Returns `None` if the graph is not a chain, or if it
/// fits in one row.
pub fn snake(graph: &Graph, gap: f64) -> Option<Vec<Point>> {
    const MAX_WIDTH: f64 = 1_200.0;
    let neighbors = graph.neighbors();
    let count = neighbors.len();
    let step = graph.max_size() + point(gap + 12.0, gap);
    if step.x * count as f64 <= MAX_WIDTH || neighbors.iter().any(|adjacent| adjacent.len() > 2) {
        return None;
    }
    let mut chain = vec![neighbors.iter().position(|adjacent| adjacent.len() == 1)?];
    while chain.len() < count {
        let previous = chain.iter().nth_back(1);
        chain.push(*neighbors[*chain.last()?].iter().find(|&next| Some(next) != previous)?);
    }
    // The picture is about twice as wide as it is high, and its last row is as full as possible.
    let ideal_columns = (count as f64 * 2.0 * step.y / step.x).sqrt().max(4.0);
    let columns = count.div_ceil((count as f64 / ideal_columns).ceil() as usize);
    let mut positions = vec![Point::default(); count];
    for (index, node) in chain.into_iter().enumerate() {
        let row = index / columns;
        let column = index % columns;
        let column = if row.is_multiple_of(2) { column } else { columns - 1 - column };
        positions[node] = point(step.x * column as f64, step.y * row as f64);
    }
    Some(positions)
}
