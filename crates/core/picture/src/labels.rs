//! Label placement: each label goes next to its line, at the position where it overlaps the least.

use crate::canvas::{Anchor, Canvas};
use crate::font::Font;
use crate::geometry::{Area, Curve, Point, Segment, point};

/// The distance between baselines.
const LEADING: f64 = 12.5;

/// The obstacles in a picture, and the labels that have been placed among them.
#[derive(Clone, Debug, Default)]
pub struct Labels {
    areas: Vec<Area>,
    segments: Vec<Segment>,
    placed: Vec<Label>,
}

#[derive(Clone, Debug)]
struct Label {
    area: Area,
    lines: Vec<String>,
}

/// A possible center for a label, with a penalty for its distance from the ideal position.
struct Candidate {
    center: Point,
    penalty: f64,
}

fn size(lines: &[String]) -> Point {
    point(Font::LABEL.max_width(lines) + 2.0, LEADING * lines.len() as f64)
}

/// Returns half the extent of a label in the direction of a unit vector.
fn reach(lines: &[String], direction: Point) -> f64 {
    let half = size(lines) * 0.5;
    half.x * direction.x.abs() + half.y * direction.y.abs()
}

/// Returns candidates on both sides of a curve. Each entry of `positions` is a curve parameter with its
/// penalty. The side that faces `outward` is preferred.
fn beside(curve: Curve, lines: &[String], outward: Point, positions: &[(f64, f64)]) -> Vec<Candidate> {
    let mut candidates = Vec::new();
    for &(t, penalty) in positions {
        let normal = curve.direction(t).perpendicular();
        let reach = reach(lines, normal);
        // If neither side faces outward, the upper one is preferred.
        let preferred = if normal.dot(outward).abs() < 0.1 { point(0.0, -1.0) } else { outward };
        let sign = if normal.dot(preferred) < 0.0 { -1.0 } else { 1.0 };
        for (side, side_penalty) in [(sign, 0.0), (-sign, 1.0)] {
            for (gap, gap_penalty) in [(2.5, 0.0), (8.0, 1.5), (16.0, 4.0)] {
                let center = curve.at(t) + normal * (side * (reach + gap));
                candidates.push(Candidate { center, penalty: penalty + side_penalty + gap_penalty });
            }
        }
    }
    candidates
}

impl Labels {
    /// Adds a box that labels must not cover.
    pub fn avoid(&mut self, area: Area) {
        self.areas.push(area);
    }

    /// Adds a line that labels should not cover.
    pub fn avoid_line(&mut self, curve: Curve) {
        self.segments.extend(curve.segments());
    }

    /// Returns the cost of the boxes and labels that a label in `area` would cover.
    fn overlap_cost(&self, area: Area) -> usize {
        let area = area.grown(-0.5);
        let boxes = self.areas.iter().filter(|other| area.overlaps(**other)).count();
        boxes * 40 + self.placed.iter().filter(|label| area.overlaps(label.area)).count() * 30
    }

    /// Returns the label at the cheapest candidate position. Ties go to the first candidate.
    fn best(&self, lines: &[String], candidates: impl IntoIterator<Item = Candidate>) -> Option<Label> {
        let size = size(lines);
        let mut least = f64::INFINITY;
        let mut best = None;
        for Candidate { center, penalty } in candidates {
            if penalty >= least {
                continue;
            }
            let area = Area::new(center, size);
            let crossed = self.segments.iter().filter(|segment| area.grown(-0.5).meets(**segment)).count();
            let cost = penalty + (self.overlap_cost(area) + crossed * 4) as f64;
            if cost < least {
                (least, best) = (cost, Some(area));
            }
        }
        Some(Label { area: best?, lines: lines.to_vec() })
    }

    /// Places a label near the start of a curve, or drops it if there is no room.
    pub fn at_start(&mut self, curve: Curve, lines: &[String], outward: Point) {
        let length = (curve.to - curve.from).length().max(1.0);
        let nearest = reach(lines, curve.direction(0.0)) + 3.0;
        let position = |step: f64| (((nearest + 7.0 * step) / length).clamp(0.02, 0.9), step * 0.45);
        let positions: Vec<_> = (0..22).map(f64::from).map(position).collect();
        let label = self.best(lines, beside(curve, lines, outward, &positions));
        let label = label.filter(|label| self.overlap_cost(label.area) == 0);
        self.placed.extend(label);
    }

    /// Places a label near the middle of a curve.
    pub fn at_middle(&mut self, curve: Curve, lines: &[String], outward: Point) {
        let positions =
            [(0.5, 0.0), (0.42, 0.6), (0.58, 0.6), (0.34, 1.5), (0.66, 1.5), (0.25, 3.0), (0.75, 3.0)];
        self.placed.extend(self.best(lines, beside(curve, lines, outward, &positions)));
    }

    /// Places a label on a curve, preferably near its start, or drops it if there is no room.
    pub fn on_curve(&mut self, curve: Curve, lines: &[String]) {
        const POSITIONS: u32 = 60;
        let parameters = (1..POSITIONS).map(|step| f64::from(step) / f64::from(POSITIONS));
        let candidates =
            parameters.map(|t| Candidate { center: curve.at(t), penalty: 6.0 * (t - 0.35).abs() });
        let label = self.best(lines, candidates);
        self.placed.extend(label.filter(|label| self.overlap_cost(label.area) == 0));
    }

    /// Places a label next to a point, roughly in the given direction.
    pub fn beyond(&mut self, from: Point, direction: Point, lines: &[String]) {
        let candidates = [0.0, 0.4, -0.4, 0.8, -0.8].map(|turn: f64| {
            let direction = Point::at_angle(direction.angle() + turn);
            let reach = Area::new(Point::default(), size(lines)).border(direction).length();
            Candidate { center: from + direction * (reach + 3.0), penalty: turn.abs() * 3.0 }
        });
        self.placed.extend(self.best(lines, candidates));
    }

    /// Places a label next to a box, preferably on the side that faces `outward`.
    pub fn around(&mut self, area: Area, lines: &[String], outward: Point) {
        let distance = area.half + size(lines) * 0.5 + point(2.0, 2.0);
        let sides = [point(0.0, -1.0), point(0.0, 1.0), point(1.0, 0.0), point(-1.0, 0.0)];
        let candidates = sides.map(|side| Candidate {
            center: area.center + point(side.x * distance.x, side.y * distance.y),
            penalty: side.x.abs() + if side.dot(outward) > 0.0 { 0.0 } else { 2.0 },
        });
        self.placed.extend(self.best(lines, candidates));
    }

    /// Whether `area` covers no box, label or line.
    pub fn is_free(&self, area: Area) -> bool {
        self.overlap_cost(area) == 0 && !self.segments.iter().any(|segment| area.meets(*segment))
    }

    /// Returns the obstacles for another layer of labels, which include the labels of this one.
    #[must_use]
    pub fn next_layer(mut self) -> Labels {
        self.areas.extend(self.placed.drain(..).map(|label| label.area));
        self
    }

    /// Draws all labels.
    pub fn draw(&self, canvas: &mut Canvas) {
        self.draw_colored(canvas, Font::LABEL.color);
    }

    /// Like [`Labels::draw`], in any color.
    pub fn draw_colored(&self, canvas: &mut Canvas, color: &'static str) {
        for Label { area, lines } in &self.placed {
            for (number, line) in lines.iter().enumerate() {
                let at = point(area.center.x, area.top() + LEADING * (number as f64 + 0.78));
                canvas.text(line, at, Anchor::Middle, Font::LABEL.colored(color));
            }
        }
    }
}
