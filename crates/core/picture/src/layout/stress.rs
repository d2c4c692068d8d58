//! Stress majorization: distances in the picture approximate distances in the graph.
//!
//! Classical multidimensional scaling gives the overall shape. Then each node in turn moves to its optimal position
//! (Gansner, Koren and North, *Graph drawing by stress majorization*, GD 2004).

use super::Graph;
use crate::geometry::{Point, centroid, point};

const MAX_ROUNDS: usize = 300;
const POWER_ITERATIONS: usize = 60;

/// Computes a layout that is centered at the origin, with its principal axis horizontal.
pub fn stress(graph: &Graph) -> Vec<Point> {
    let distances = distances(graph);
    let mut positions = classical_scaling(&distances);
    for _ in 0..MAX_ROUNDS {
        let mut max_move = 0.0_f64;
        for node in 0..positions.len() {
            let mut sum = Point::default();
            let mut weights = 0.0;
            for (other, &wanted) in distances[node].iter().enumerate().filter(|(other, _)| *other != node) {
                let weight = 1.0 / (wanted * wanted);
                let direction = (positions[node] - positions[other]).unit();
                sum = sum + (positions[other] + direction * wanted) * weight;
                weights += weight;
            }
            if weights > 0.0 {
                let position = sum * (1.0 / weights);
                max_move = max_move.max((position - positions[node]).length());
                positions[node] = position;
            }
        }
        if max_move < 0.05 {
            break;
        }
    }
    align(&mut positions);
    positions
}

/// Computes all shortest-path lengths (Floyd–Warshall), including the sizes of the boxes. Disconnected nodes
/// are slightly farther apart than any connected nodes.
fn distances(graph: &Graph) -> Vec<Vec<f64>> {
    let count = graph.sizes.len();
    let mut matrix = vec![vec![f64::INFINITY; count]; count];
    for edge in &graph.edges {
        let diagonal = (graph.sizes[edge.from].length() + graph.sizes[edge.to].length()) / 2.0;
        let length = (diagonal * 0.8 + edge.gap).max(1.0).min(matrix[edge.from][edge.to]);
        matrix[edge.from][edge.to] = length;
        matrix[edge.to][edge.from] = length;
    }
    for (node, row) in matrix.iter_mut().enumerate() {
        row[node] = 0.0;
    }
    for via in 0..count {
        let from_via = matrix[via].clone();
        for row in &mut matrix {
            let to_via = row[via];
            row.iter_mut()
                .zip(&from_via)
                .for_each(|(distance, rest)| *distance = distance.min(to_via + rest));
        }
    }
    let finite = matrix.iter().flatten().copied().filter(|distance| distance.is_finite());
    let far = finite.fold(120.0, f64::max) * 1.1;
    matrix.iter_mut().flatten().for_each(|distance| *distance = distance.min(far));
    matrix
}

fn dot(first: &[f64], second: &[f64]) -> f64 {
    first.iter().zip(second).map(|(a, b)| a * b).sum()
}

/// Scales a vector to length 1. Returns `false` for the zero vector.
fn normalize(vector: &mut [f64]) -> bool {
    let length = dot(vector, vector).sqrt();
    if length > 1e-9 {
        vector.iter_mut().for_each(|entry| *entry /= length);
    }
    length > 1e-9
}

/// Projects onto the two leading eigenvectors of the double-centered squared distances.
fn classical_scaling(distances: &[Vec<f64>]) -> Vec<Point> {
    let count = distances.len();
    let means: Vec<f64> = distances.iter().map(|row| dot(row, row) / count as f64).collect();
    let total_mean = means.iter().sum::<f64>() / count.max(1) as f64;
    let centered = |(row, row_mean): (&Vec<f64>, &f64)| -> Vec<f64> {
        row.iter()
            .zip(&means)
            .map(|(entry, mean)| -0.5 * (entry * entry - row_mean - mean + total_mean))
            .collect()
    };
    let matrix: Vec<Vec<f64>> = distances.iter().zip(&means).map(centered).collect();
    let (xs, x_scale) = eigenvector(&matrix, 0.0, &[]);
    let (ys, y_scale) = eigenvector(&matrix, 0.7, &xs);
    // The tiny offset keeps nodes from coinciding.
    (0..count).map(|node| point(xs[node] * x_scale, ys[node] * y_scale + node as f64 * 1e-3)).collect()
}

/// Computes the leading eigenvector orthogonal to `known` by power iteration. Also returns the square root of
/// its eigenvalue.
fn eigenvector(matrix: &[Vec<f64>], phase: f64, known: &[f64]) -> (Vec<f64>, f64) {
    // An irregular start vector is unlikely to be orthogonal to the result.
    let mut vector: Vec<f64> =
        (0..matrix.len()).map(|node| (node as f64 * 2.399 + phase + 0.3).sin()).collect();
    let mut eigenvalue = 0.0;
    for _ in 0..POWER_ITERATIONS {
        let projection = dot(known, &vector);
        vector.iter_mut().zip(known).for_each(|(entry, other)| *entry -= projection * other);
        if !normalize(&mut vector) {
            break;
        }
        let product: Vec<f64> = matrix.iter().map(|row| dot(row, &vector)).collect();
        eigenvalue = dot(&vector, &product);
        vector = product;
    }
    normalize(&mut vector);
    (vector, eigenvalue.max(0.0).sqrt())
}

/// Rotates and mirrors a layout so that its principal axis is horizontal and the first node is at the top left.
fn align(positions: &mut [Point]) {
    let center = centroid(positions.iter().copied());
    let mut xx = 0.0;
    let mut xy = 0.0;
    let mut yy = 0.0;
    for position in positions.iter_mut() {
        *position = *position - center;
        xx += position.x * position.x;
        xy += position.x * position.y;
        yy += position.y * position.y;
    }
    let axis = Point::at_angle(0.5 * (2.0 * xy).atan2(xx - yy));
    positions.iter_mut().for_each(|position| *position = point(position.dot(axis), axis.cross(*position)));
    let first = positions.first().copied().unwrap_or_default();
    let [flip_x, flip_y] = [first.x, first.y].map(|coordinate| if coordinate > 1e-6 { -1.0 } else { 1.0 });
    positions.iter_mut().for_each(|position| *position = point(position.x * flip_x, position.y * flip_y));
}
