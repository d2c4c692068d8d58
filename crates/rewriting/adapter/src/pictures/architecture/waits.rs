//! The labeled arrows from the stuck components of an architecture to what they wait for.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_interface::Wait;
use paramcheck_picture::canvas::Canvas;
use paramcheck_picture::geometry::{Area, Curve, centroid, point};
use paramcheck_picture::labels::Labels;
use paramcheck_picture::palette::MARK;
use paramcheck_picture::{font, key, layout};
use rustc_hash::FxHashMap;

use super::BENDS;
use super::diagram::Diagram;

/// The maximum number of arrows. With more, none is drawn.
const MAX_ARROWS: usize = 60;
/// The maximum number of lines of a label.
const MAX_LINES: usize = 3;
/// The width of an arrow.
pub(super) const WIDTH: f64 = 1.8;
/// The distance from a box to the outside of its mark.
const MARGIN: f64 = 6.0;

/// The waits of one box for another.
#[derive(Default)]
struct Arrow {
    label: Vec<String>,
    tooltip: Vec<String>,
}

/// The arrows of a picture. A box is given by its position, and that of the shared variables comes last.
#[derive(Default)]
pub(super) struct Arrows {
    between: BTreeMap<[usize; 2], Arrow>,
    /// The waits for no box.
    open: BTreeMap<usize, Arrow>,
}

/// Returns the label of a wait: the unmet need, or else the awaited step.
pub(super) fn label(wait: &Wait) -> String {
    match &wait.step {
        None => "no step was found".to_owned(),
        Some(step) if wait.needs.is_empty() => font::shortened(step),
        Some(_) => font::shortened(&wait.needs.join(", ")),
    }
}

impl Arrows {
    pub(super) fn new(diagram: &Diagram<'_>) -> Self {
        let components = diagram.scene.net.components().enumerate();
        let boxes: FxHashMap<_, _> = components
            .map(|(id, component)| (&component.name, diagram.box_of[id.index()]))
            .filter(|(_, position)| diagram.boxes[*position].omitted.is_empty())
            .collect();
        let shared = (!diagram.shared.slots.is_empty()).then_some(diagram.boxes.len());

        let mut arrows = Arrows::default();
        for wait in &diagram.view.waits {
            let mut targets = wait.awaited.iter().filter_map(|name| boxes.get(name).copied()).collect_vec();
            if wait.awaited.is_empty() && wait.awaits_shared {
                targets.extend(shared);
            }
            for &from in wait.agents.iter().filter_map(|name| boxes.get(name)) {
                for &to in &targets {
                    arrows.between.entry([from, to]).or_default().add(label(wait), wait);
                }
                if targets.is_empty() && wait.awaited.is_empty() {
                    let verb = if wait.step.is_some() { "needs " } else { "" };
                    arrows.open.entry(from).or_default().add(format!("{verb}{}", label(wait)), wait);
                }
            }
        }
        arrows
    }

    /// Whether some arrow is drawn.
    pub(super) fn has_arrow(&self) -> bool {
        (1..=MAX_ARROWS).contains(&self.between.len())
    }

    /// Draws the arrows among the boxes in `areas`. `labels` has the obstacles, and no label yet.
    pub(super) fn draw(&self, canvas: &mut Canvas, areas: &[Area], mut labels: Labels, is_animated: bool) {
        if self.between.is_empty() && self.open.is_empty() {
            return;
        }
        canvas.begin_keyed("waits", if is_animated { key::WAITS } else { "" }, "");

        let mut curves = Vec::new();
        if self.has_arrow() {
            for (&ends, arrow) in &self.between {
                let curve = route(ends, areas, &labels);
                labels.avoid_line(curve);
                curves.push((curve, arrow));

                canvas.begin("wait", &arrow.tooltip.join("\n"));
                canvas.arrow(curve, WIDTH, MARK);
                canvas.end();
            }
        }

        let center = centroid(areas.iter().map(|area| area.center));
        for (curve, arrow) in curves {
            labels.at_middle(curve, &arrow.label, curve.control - (curve.from + curve.to) * 0.5);
        }
        for (&position, arrow) in &self.open {
            labels.around(areas[position].grown(MARGIN), &arrow.label, areas[position].center - center);
        }
        labels.draw_colored(canvas, MARK);

        if self.between.len() > MAX_ARROWS {
            canvas.note("the waits are too many to draw", 20.0);
        }
        canvas.end();
    }
}

impl Arrow {
    fn add(&mut self, label: String, wait: &Wait) {
        if self.label.len() < MAX_LINES && !self.label.contains(&label) {
            self.label.push(label);
        }
        self.tooltip.push(wait.text.clone());
    }
}

/// Returns the curve between two boxes that best avoids the other boxes, the lines and their labels.
fn route(ends: [usize; 2], areas: &[Area], labels: &Labels) -> Curve {
    let [from, to] = ends.map(|end| areas[end].grown(MARGIN));
    let curves = BENDS.map(|bend| (bend, Curve::between(from, to, bend)));
    let best = layout::cheapest(curves, |(bend, curve)| {
        let others = (0..areas.len()).filter(|other| !ends.contains(other));
        let covered = others.filter(|&other| curve.meets(areas[other].grown(MARGIN))).count();
        let samples = [0.2, 0.35, 0.5, 0.65, 0.8].map(|t| Area::new(curve.at(t), point(16.0, 16.0)));
        let crowded = samples.into_iter().filter(|sample| !labels.is_free(*sample)).count();
        covered as f64 * 1_000.0 + crowded as f64 * 30.0 + bend.abs()
    });
    best.expect("there are bends").1
}
