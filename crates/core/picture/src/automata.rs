//! Draws automata: states are rounded boxes, and transitions are labeled arrows.
//!
//! An arrow without a source marks an initial state, and a double border marks a final state. Transitions
//! with the same source and target share one arrow.

use std::f64::consts::{PI, TAU};

use itertools::Itertools;
use paramcheck_interface::{Failure, Needs, Output};

use crate::canvas::{Anchor, Canvas};
use crate::font::{self, Font};
use crate::geometry::{Area, Curve, Point, centroid, point};
use crate::labels::Labels;
use crate::layout::{self, Edge, Graph, cheapest};
use crate::palette::{self, INK, WHITE};
use crate::{Bound, MAX_STATES, TooLarge, dot, key};

/// The label of an internal transition.
pub const INTERNAL: &str = "τ";
/// The label of the transition that leaves a parallel composition after all its operands have terminated.
pub const JOIN: &str = "λ join";
/// The declaration of this picture for [`Info::pictures`](paramcheck_interface::Info::pictures).
pub const OUTPUT: Output =
    Output::new("automata", Needs::Nothing, "the states and transitions of each type of component or agent");
/// The advice for automata that are too large to draw.
pub const HELP: &str = "`--as dot` writes the picture for Graphviz, without a limit";

const STATES: Bound = Bound { things: "states in one automaton", max: MAX_STATES, help: HELP };
const NAME: Font = Font::plain(12.5);
const LEGEND: Font = Font::plain(11.5);
const STROKE: f64 = 1.3;

/// A labeled transition system.
#[derive(Clone, Debug, Default)]
pub struct Automaton {
    /// The heading.
    pub name: String,
    /// The states. A state's index determines its color.
    pub states: Vec<State>,
    /// Whether all states are white, because no other picture refers to their colors.
    pub is_uncolored: bool,
    /// The indices of the initial states.
    pub initial: Vec<usize>,
    /// The transitions.
    pub transitions: Vec<Transition>,
    /// The meanings of abbreviated labels.
    pub legend: Vec<LegendEntry>,
    /// Paragraphs below the automaton, such as the declarations of its variables.
    pub notes: Vec<String>,
}

/// A state of an automaton.
#[derive(Clone, Debug)]
pub struct State {
    /// The text in the state's box.
    pub name: String,
    /// The full description.
    pub tooltip: String,
    /// Whether the state is final, and thus has a double border.
    pub is_final: bool,
}

/// A transition of an automaton.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transition {
    /// The index of the source state.
    pub from: usize,
    /// The index of the target state.
    pub to: usize,
    /// The label of the arrow. It may have several lines.
    pub label: String,
}

/// A line of the legend below an automaton.
#[derive(Clone, Debug)]
pub struct LegendEntry {
    /// The label of a transition.
    pub label: String,
    /// The text that the label abbreviates.
    pub meaning: String,
}

/// Checks that `picture` is `automata`, for languages that have no other picture.
///
/// # Errors
/// `picture` is any other name.
pub fn check_name(picture: &str) -> Result<(), Failure> {
    if picture == OUTPUT.name {
        return Ok(());
    }
    Err(Failure::unsupported(format!("there is no picture `{picture}`"), "see `paramcheck draw --help`"))
}

/// Returns the name of a state in which the automata named in `operands` run in parallel.
pub fn parallel_name(operands: &[String]) -> String {
    match operands {
        [first, _, _, .., last] => format!("{first} | … | {last}"),
        _ => operands.join(" | "),
    }
}

/// Draws automata side by side, as SVG or as DOT.
///
/// # Errors
/// SVG is requested, and an automaton has more than [`MAX_STATES`] states.
pub fn draw(title: &str, automata: &[Automaton], as_dot: bool) -> Result<String, TooLarge> {
    const GAP: f64 = 44.0;
    const MAX_ROW_WIDTH: f64 = 900.0;
    if as_dot {
        return Ok(dot::automata(title, automata));
    }
    automata.iter().try_for_each(|automaton| STATES.check(automaton.states.len()))?;
    let mut canvas = Canvas::default();
    let mut corner = Point::default();
    let mut row_height = 0.0_f64;
    for (number, automaton) in automata.iter().enumerate() {
        let picture = automaton.draw(number);
        let half = picture.bounds().half;
        if corner.x > 0.0 && corner.x + half.x * 2.0 > MAX_ROW_WIDTH {
            (corner, row_height) = (point(0.0, corner.y + row_height + GAP), 0.0);
        }
        canvas.embed(&picture, corner + half);
        corner.x += half.x * 2.0 + GAP;
        row_height = row_height.max(half.y * 2.0);
    }
    Ok(canvas.finish(title))
}

/// All transitions from one state to another.
struct Arrow<'a> {
    from: usize,
    to: usize,
    labels: Vec<&'a str>,
}

impl Arrow<'_> {
    /// Returns the lines of the arrow's label: three names per line, or one per line if any contains a space.
    fn lines(&self) -> Vec<String> {
        let per_line = if self.labels.iter().any(|label| label.contains(' ')) { 1 } else { 3 };
        let lines = self.labels.iter().flat_map(|label| label.split('\n')).map(font::shortened);
        lines.chunks(per_line).into_iter().map(|mut line| line.join(", ")).collect()
    }
}

impl Automaton {
    pub(crate) fn color(&self, state: usize) -> &'static str {
        if self.is_uncolored { WHITE } else { palette::state(state) }
    }

    fn arrows(&self) -> Vec<Arrow<'_>> {
        let mut arrows: Vec<Arrow<'_>> = Vec::new();
        for &Transition { from, to, ref label } in &self.transitions {
            match arrows.iter_mut().find(|arrow| (arrow.from, arrow.to) == (from, to)) {
                Some(arrow) => arrow.labels.push(label),
                None => arrows.push(Arrow { from, to, labels: vec![label] }),
            }
        }
        arrows
    }

    /// Computes the box of each state.
    fn layout(&self, arrows: &[Arrow<'_>]) -> Vec<Area> {
        let sizes = self.states.iter().map(|state| {
            let border = if state.is_final { 8.0 } else { 0.0 };
            point((NAME.name_width(&state.name) + 18.0).max(40.0) + border, 30.0 + border)
        });
        let edges = arrows.iter().filter(|arrow| arrow.from != arrow.to).map(|arrow| Edge {
            from: arrow.from,
            to: arrow.to,
            gap: (Font::LABEL.max_width(arrow.lines()) + 34.0).max(56.0),
        });
        let graph = Graph { sizes: sizes.collect(), edges: edges.collect() };
        let gap = graph.edges.iter().map(|edge| edge.gap).fold(56.0, f64::max);
        let free = layout::spread(&graph, &layout::stress(&graph), 34.0);
        let circle = layout::circle(&graph, &free, gap * 1.1).map(|circle| (circle.positions, 0.0));
        // A row has a penalty because it bends every arrow that skips a state.
        let mut candidates = vec![(row(&graph), 0.5), (free, 0.0)];
        candidates.extend(circle);
        let first = self.initial.first().copied().unwrap_or(0);
        candidates.iter_mut().for_each(|(positions, _)| orient(positions, first));
        let best = cheapest(candidates, |(positions, penalty)| layout::clutter(&graph, positions) + penalty);
        graph.areas(&best.unwrap_or_default().0)
    }

    fn draw(&self, number: usize) -> Canvas {
        let arrows = self.arrows();
        let areas = self.layout(&arrows);
        let mut canvas = Canvas::default();
        let mut labels = Labels::default();
        areas.iter().for_each(|area| labels.avoid(area.grown(2.0)));
        self.draw_arrows(&mut canvas, &mut labels, number, &arrows, &areas);
        for (index, (state, &area)) in self.states.iter().zip(&areas).enumerate() {
            canvas.begin_keyed("state", &key::state(number, index), &state.tooltip);
            if state.is_final {
                canvas.rectangle(area, 14.0, WHITE, STROKE);
                canvas.rectangle(area.grown(-3.5), 11.0, self.color(index), 1.1);
            } else {
                canvas.rectangle(area, 12.0, self.color(index), STROKE);
            }
            canvas.name(&state.name, area.center + point(0.0, 4.3), Anchor::Middle, NAME);
            canvas.end();
        }
        labels.draw(&mut canvas);
        let bounds = canvas.bounds();
        let heading = point(bounds.center.x, bounds.top() - 14.0);
        canvas.name(&self.name, heading, Anchor::Middle, Font::plain(14.0).bold());
        let mut at = canvas.below(17.0);
        let indent = point(LEGEND.max_width(self.legend.iter().map(|entry| &entry.label)) + 8.0, 0.0);
        for LegendEntry { label, meaning } in &self.legend {
            canvas.text(label, at, Anchor::Start, LEGEND);
            canvas.abbreviation(&font::truncated(meaning, 120), meaning, at + indent, Anchor::Start, LEGEND);
            at.y += 17.0;
        }
        for (number, line) in self.notes.iter().flat_map(|note| font::wrapped(note).into_iter().enumerate()) {
            let indent = point(if number == 0 { 0.0 } else { 18.0 }, 0.0);
            canvas.text(&font::truncated(&line, 140), at + indent, Anchor::Start, LEGEND);
            at.y += 15.0;
        }
        canvas
    }

    fn draw_arrows(
        &self,
        canvas: &mut Canvas,
        labels: &mut Labels,
        number: usize,
        arrows: &[Arrow<'_>],
        areas: &[Area],
    ) {
        let mut curves: Vec<Option<Curve>> = Vec::new();
        // The directions in which arrows leave or enter each state.
        let mut occupied: Vec<Vec<Point>> = vec![Vec::new(); areas.len()];
        for arrow in arrows {
            let curve = route(arrow, arrows, areas, &curves);
            if let Some(curve) = curve {
                labels.avoid_line(curve);
                occupied[arrow.from].push(curve.direction(0.0));
                occupied[arrow.to].push(curve.direction(1.0) * -1.0);
            }
            curves.push(curve);
        }
        for &state in &self.initial {
            let direction = occupy(&mut occupied[state], point(-1.0, -0.02));
            let tip = areas[state].border(direction);
            let curve = Curve::straight(tip + direction * 24.0, tip);
            labels.avoid_line(curve);
            canvas.begin("initial", "");
            canvas.arrow(curve, STROKE, INK);
            canvas.end();
        }
        let center = centroid(areas.iter().map(|area| area.center));
        for (arrow, curve) in arrows.iter().zip(curves) {
            canvas.begin_keyed(
                "transition",
                &key::edge(number, arrow.from, arrow.to),
                &arrow.labels.join(", "),
            );
            if let Some(curve) = curve {
                canvas.arrow(curve, STROKE, INK);
                // The label of a bent arrow goes on its outer side, so that it is not between two arrows.
                let outward =
                    [curve.bulge(), curve.at(0.5) - center].into_iter().find(|vector| vector.length() > 1.0);
                labels.at_middle(curve, &arrow.lines(), outward.map(Point::unit).unwrap_or_default());
            } else {
                let area = areas[arrow.from];
                let up = point(0.0, -1.0);
                let outward =
                    if (area.center - center).length() < 1.0 { up } else { (area.center - center).unit() };
                // Boxes are wider than they are high, so a self-loop fits best above or below.
                let preferred = if outward.y > 0.5 { point(0.0, 1.0) } else { up + outward * 0.3 };
                let direction = occupy(&mut occupied[arrow.from], preferred);
                draw_self_loop(canvas, labels, area, direction, &arrow.lines());
            }
            canvas.end();
        }
    }
}

/// Lays out all states in one row.
fn row(graph: &Graph) -> Vec<Point> {
    let mut x = 0.0;
    let mut positions = Vec::new();
    for (state, size) in graph.sizes.iter().enumerate() {
        let to_previous = |edge: &&Edge| edge.from.max(edge.to) == state && edge.from.abs_diff(edge.to) == 1;
        x += graph.edges.iter().filter(to_previous).map(|edge| edge.gap).fold(40.0, f64::max) + size.x / 2.0;
        positions.push(point(x, 0.0));
        x += size.x / 2.0;
    }
    positions
}

/// Centers, rotates and mirrors a layout so that the state `first` is on the left and the next one above it.
fn orient(positions: &mut [Point], first: usize) {
    let center = centroid(positions.iter().copied());
    let is_flat = positions.iter().all(|position| (position.y - center.y).abs() < 1.0);
    let Some(&start) = positions.get(first) else { return };
    let rotation = Point::at_angle(if is_flat { 0.0 } else { PI - (start - center).angle() });
    let flip_x = if is_flat && start.x > center.x + 1.0 { -1.0 } else { 1.0 };
    for position in positions.iter_mut() {
        let Point { x, y } = *position - center;
        *position = point((x * rotation.x - y * rotation.y) * flip_x, x * rotation.y + y * rotation.x);
    }
    let next = (0..positions.len()).find(|&state| state != first && positions[state].y.abs() > 1.0);
    if next.is_some_and(|state| positions[state].y > 0.0) {
        positions.iter_mut().for_each(|position| position.y = -position.y);
    }
}

fn draw_self_loop(canvas: &mut Canvas, labels: &mut Labels, area: Area, direction: Point, lines: &[String]) {
    let [from, to] = [-0.35, 0.35].map(|turn| area.border(Point::at_angle(direction.angle() + turn)));
    let side = direction.perpendicular() * 8.0;
    let first = from + direction * 30.0 - side;
    let second = to + direction * 30.0 + side;
    canvas.self_loop([from, first, second, to], STROKE);
    let apex = (from + to) * 0.125 + (first + second) * 0.375;
    labels.avoid(Area::new(apex - direction * 10.0, point(16.0, 16.0)));
    labels.beyond(apex, direction, lines);
}

/// Chooses a direction close to `preferred` but far from the `occupied` directions, and marks it as occupied.
fn occupy(occupied: &mut Vec<Point>, preferred: Point) -> Point {
    let direction = |turn: i32| Point::at_angle(preferred.angle() + f64::from(turn) * TAU / 24.0);
    let best = cheapest((0..=12).flat_map(|turn| [-turn, turn]), |&turn| {
        let proximity = occupied.iter().map(|other| direction(turn).dot(*other).max(0.0).powi(2) * 6.0);
        proximity.sum::<f64>() + f64::from(turn.abs()) * 0.1
    });
    let chosen = direction(best.unwrap_or(0));
    occupied.push(chosen);
    chosen
}

/// Returns the curve for an arrow that best avoids other states and the `earlier` arrows, or `None` for a
/// self-loop.
fn route(arrow: &Arrow<'_>, all: &[Arrow<'_>], areas: &[Area], earlier: &[Option<Curve>]) -> Option<Curve> {
    let &Arrow { from, to, .. } = arrow;
    let bends: &[f64] = if from == to {
        &[]
    } else if all.iter().any(|other| (other.from, other.to) == (to, from)) {
        &[-11.0, -26.0, -45.0, -70.0, -110.0]
    } else {
        &[0.0, -24.0, 24.0, -45.0, 45.0, -70.0, 70.0, -110.0, 110.0, -160.0, 160.0]
    };
    let curves = bends.iter().map(|&bend| (bend, Curve::between(areas[from], areas[to], bend)));
    let best = cheapest(curves, |&(bend, curve)| {
        let others = (0..areas.len()).filter(|&state| state != from && state != to);
        let covered = others.filter(|&state| curve.meets(areas[state].grown(7.0)));
        let crossed = all.iter().zip(earlier).filter(|(other, drawn)| {
            other.from != from && other.to != to && drawn.is_some_and(|drawn| curve.crosses(drawn))
        });
        (covered.count() * 10 + crossed.count() * 2) as f64 + bend.abs() / 60.0
    });
    best.map(|(_, curve)| curve)
}
