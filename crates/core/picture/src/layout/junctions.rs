//! Places junctions, the dots at which the lines of a hyperedge meet.

use std::f64::consts::TAU;

use super::Graph;
use crate::geometry::{Area, Point, centroid, point, segments_cross};

/// Appends the positions of the junctions to `positions`, which initially holds those of the boxes. The boxes
/// are the first nodes of `graph`, and all remaining nodes are junctions. A junction must be the `to` end of
/// each of its edges.
pub fn place_junctions(graph: &Graph, positions: &mut Vec<Point>) {
    let boxes = graph.areas(positions);
    let center = centroid(positions.iter().copied());
    let junctions: Vec<Junction<'_>> = (boxes.len()..graph.sizes.len())
        .map(|node| {
            let ends = graph.edges.iter().filter(|edge| edge.to == node).map(|edge| edge.from).collect();
            Junction { graph, boxes: &boxes, node, ends }
        })
        .collect();
    positions.extend(junctions.iter().map(Junction::centroid));
    for is_first_round in [true, false] {
        for junction in &junctions {
            // In the first round, later junctions have no meaningful position yet.
            let known = if is_first_round { junction.node } else { positions.len() };
            positions[junction.node] = junction.best_position(&positions[..known], center);
        }
    }
}

struct Junction<'a> {
    graph: &'a Graph,
    boxes: &'a [Area],
    node: usize,
    /// The boxes that the junction connects.
    ends: Vec<usize>,
}

impl Junction<'_> {
    fn centroid(&self) -> Point {
        centroid(self.ends.iter().map(|&end| self.boxes[end].center))
    }

    fn best_position(&self, known: &[Point], center: Point) -> Point {
        let start = self.centroid();
        // Angles are relative to the center of the picture, which preserves its symmetry.
        let first_angle = (start - center).angle();
        let around = [14.0, 26.0, 38.0, 50.0, 64.0, 80.0, 100.0].into_iter().flat_map(|radius| {
            (0..16)
                .map(move |step| start + Point::at_angle(first_angle + TAU * f64::from(step) / 16.0) * radius)
        });
        let mut least = f64::INFINITY;
        let mut best = start;
        for position in std::iter::once(start).chain(around) {
            let cost = self.cost(position, known, least);
            if cost < least {
                (least, best) = (cost - 1e-9, position);
            }
        }
        best
    }

    /// Returns the cost of a position. Stops early, with a value of at least `limit`, if the cost reaches
    /// that limit.
    fn cost(&self, position: Point, known: &[Point], limit: f64) -> f64 {
        let Junction { graph, boxes, node, ends } = self;
        let mut cost = 0.0;
        for &end in ends {
            let length = (boxes[end].border(position - boxes[end].center) - position).length();
            // A short line has no room for its label.
            let shortfall = if ends.len() > 1 { (40.0 - length).max(0.0) } else { 0.0 };
            cost += (length / 70.0).powi(2) + shortfall / 10.0;
        }
        cost += boxes.iter().filter(|area| area.grown(16.0).contains(position)).count() as f64 * 50.0;
        let others = (boxes.len()..known.len()).filter(|other| other != node);
        cost += others.filter(|&other| (known[other] - position).length() < 22.0).count() as f64 * 30.0;
        let edges = || graph.edges.iter().filter(|edge| edge.to != *node && edge.to < known.len());
        for &end in ends {
            if cost >= limit {
                return cost;
            }
            let segment = [boxes[end].center, position];
            let covered =
                (0..boxes.len()).filter(|&other| other != end && boxes[other].grown(6.0).meets(segment));
            let crossed = edges().filter(|edge| {
                edge.from != end
                    && edge.to != end
                    && segments_cross(segment, [known[edge.from], known[edge.to]])
            });
            cost += (covered.count() * 12 + crossed.count() * 4) as f64;
        }
        // A junction on an unrelated line would look like a part of that line.
        let vicinity = Area::new(position, point(16.0, 16.0));
        cost + edges().filter(|edge| vicinity.meets([known[edge.from], known[edge.to]])).count() as f64 * 8.0
    }
}
