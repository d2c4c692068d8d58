//! Lays out and draws a sequence chart. All lengths are in pixels.

use itertools::Itertools;
use paramcheck_interface::{End, Event, Form};
use paramcheck_text::counts::plural;

use super::deliveries::Delivery;
use super::{Chart, Lifeline, LocalState, MAX_LINE, Move, Row, violation};
use crate::canvas::{Anchor, Canvas, corner_radius};
use crate::font::{self, Font};
use crate::geometry::{Area, Curve, Point, point};
use crate::key;
use crate::labels::Labels;
use crate::palette::{self, FAINT, INK, MARK, REFERENCE, WHITE};

const ROW_HEIGHT: f64 = 44.0;
/// The distance between the lines of a text.
const LEADING: f64 = 12.5;
/// Half the height of the band that represents omitted steps.
const BAND: f64 = 11.0;
/// Half the width of a lifeline.
const LIFELINE: f64 = 5.0;
/// The distance from the middle of a lifeline to the texts next to it.
const INDENT: f64 = LIFELINE + 4.0;
const STATE: Font = Font::LABEL.colored(FAINT);
const MARKED: Font = Font::plain(11.5).bold().colored(MARK);
const NUMBER: Font = Font::plain(12.0).bold();

/// The box at the top of each lifeline, by agent; absent for agents that are not drawn.
type Heads = [Option<Area>];

impl Chart<'_> {
    pub(super) fn render(&self) -> String {
        let heads = self.heads();
        let mut canvas = Canvas::default();
        for &agent in &self.order {
            if let Some(head) = heads[agent] {
                self.draw_lifeline(&mut canvas, agent, head);
            }
        }

        let mut arrows = Vec::new();
        for delivery in &self.deliveries {
            if let Some(curve) = self.draw_message(&mut canvas, &heads, delivery) {
                arrows.push((curve, delivery.message.variant()));
            }
        }
        for (number, row) in self.rows.iter().enumerate() {
            match row.event {
                Some(event) => self.draw_step(&mut canvas, &heads, row, event, self.row_y(number)),
                None => self.draw_band(&mut canvas, &heads, row, self.row_y(number)),
            }
        }
        self.label_arrows(&mut canvas, &heads, &arrows);
        if let End::Loop { from } = self.trace.end {
            self.draw_loop(&mut canvas, from);
        }

        let has_witness = self.order.iter().any(|&agent| self.lifelines[agent].witness_state.is_some());
        let mut y = self.bottom() + if has_witness { 40.0 } else { 24.0 };
        for note in &self.notes {
            canvas.text(note, point(0.0, y), Anchor::Start, Font::NOTE);
            y += 16.0;
        }
        canvas.caption(&Vec::from_iter(self.trace.property.as_ref().map(violation)), has_witness);
        canvas.finish(&format!("A trace of {}", plural(self.trace.steps.len(), "step")))
    }

    /// Returns the y coordinate of a row.
    fn row_y(&self, row: usize) -> f64 {
        let extra_lines: usize = self.rows[..row].iter().map(|row| row.extra_lines).sum();
        ROW_HEIGHT * (row + 1) as f64 + LEADING * extra_lines as f64
    }

    fn bottom(&self) -> f64 {
        self.row_y(self.rows.len()) - 8.0
    }

    /// Whether the values of an agent are written to the left of its lifeline. There, no arrow runs through the shared ones.
    fn has_text_on_left(&self, agent: usize) -> bool {
        !self.deliveries.is_empty() && self.index.get("") == Some(&agent)
    }

    /// Writes the values of an agent beside its lifeline, which is at `x`.
    fn draw_state(&self, canvas: &mut Canvas, agent: usize, state: &LocalState, Point { x, y }: Point) {
        let (first, anchor) = match self.has_text_on_left(agent) {
            true => (point(x - INDENT, y + 3.0), Anchor::End),
            false => (point(x + INDENT, y), Anchor::Start),
        };
        for (number, line) in state.lines.iter().enumerate() {
            canvas.name(line, first + point(0.0, LEADING * number as f64), anchor, STATE);
        }
    }

    /// Lays out the lifelines from left to right, starting at x = 0, with room for labels to the right of
    /// each.
    fn heads(&self) -> Vec<Option<Area>> {
        let mut heads = vec![None; self.lifelines.len()];
        // Labels are below the heads, so they only have to end before the next lifeline.
        let mut next_head = 0.0;
        let mut next_lifeline = 0.0;
        for &agent in &self.order {
            let Lifeline { name, initial, witness_state, .. } = &self.lifelines[agent];
            let half = Font::HEADING.name_width(name) / 2.0 + 9.0;
            let moves = || self.rows.iter().flat_map(|row| &row.moves).filter(|step| step.agent == agent);
            let states = moves()
                .flat_map(|step| &step.target)
                .chain([initial])
                .flat_map(|state| &state.lines)
                .map(String::as_str);
            let mut widest =
                STATE.max_width(states.chain(moves().map(|step| step.action)).map(font::shortened));
            if self.has_text_on_left(agent) {
                widest = 0.0;
            }
            let variants = self.deliveries.iter().filter_map(|delivery| delivery.message.variant());
            widest = widest.max(2.0 * Font::LABEL.max_width(variants.map(font::shortened)));
            // The final state of a witness is centered below its lifeline.
            let room = half.max(witness_state.as_ref().map_or(0.0, |state| MARKED.name_width(state) / 2.0));
            let x = f64::max(next_head + room, next_lifeline);
            heads[agent] = Some(Area { center: point(x, -18.0), half: point(half, 12.0) });
            next_head = x + room + 16.0;
            next_lifeline = x + INDENT + widest + 22.0;
        }
        heads
    }

    /// Draws the head of a lifeline, and one colored segment for each control state.
    fn draw_lifeline(&self, canvas: &mut Canvas, agent: usize, head: Area) {
        let Lifeline { name, shape, initial, witness_state, .. } = &self.lifelines[agent];
        let x = head.center.x;
        let radius = corner_radius(*shape, head);
        let segment = |top: f64, bottom: f64| {
            Area::new(point(x, (top + bottom) / 2.0), point(LIFELINE * 2.0, bottom - top))
        };
        canvas.begin("life", name);
        // The page keeps this group in view while the chart scrolls.
        canvas.begin("head", "");
        canvas.rectangle(head, radius, WHITE, 1.3);
        canvas.name(name, head.center + point(0.0, 4.3), Anchor::Middle, Font::HEADING);
        canvas.end();
        self.draw_state(canvas, agent, initial, point(x, 10.0));
        let mut color = initial.color;
        let mut top = head.bottom();
        for (number, row) in self.rows.iter().enumerate() {
            let target =
                row.moves.iter().find(|step| step.agent == agent).and_then(|step| step.target.as_ref());
            let next = target.map_or(color, |state| state.color);
            if next != color {
                canvas.rectangle(segment(top, self.row_y(number)), 0.0, palette::state(color), 0.9);
                (color, top) = (next, self.row_y(number));
            }
        }
        let bottom = self.bottom();
        canvas.rectangle(segment(top, bottom), 0.0, palette::state(color), 0.9);
        if let Some(state) = witness_state {
            canvas.begin("marked", "");
            canvas.framed(head.grown(3.5), radius + 3.0, "none", 2.6, MARK);
            canvas.framed(segment(bottom - 16.0, bottom).grown(3.0), 3.0, "none", 2.6, MARK);
            canvas.name(state, point(x, bottom + 19.0), Anchor::Middle, MARKED);
            canvas.end();
        }
        canvas.end();
    }

    fn draw_step(&self, canvas: &mut Canvas, heads: &Heads, row: &Row<'_>, event: &Event, y: f64) {
        let number = row.steps.end;
        canvas.begin_keyed("step", &key::steps(number - 1..number), &format!("{number}. {}", event.label));
        canvas.text(&number.to_string(), point(-14.0, y + 4.0), Anchor::End, NUMBER);
        let at = point(-14.0 - NUMBER.width("000"), y + 4.0);
        canvas.text(&font::truncated(message(event), MAX_LINE / 2), at, Anchor::End, Font::NOTE);
        let moves = positioned(heads, row);
        let xs = moves.iter().map(|&(x, _)| x).collect_vec();
        if let (Form::Rendezvous | Form::Action, itertools::MinMaxResult::MinMax(&left, &right)) =
            (event.form, xs.iter().minmax())
        {
            canvas.line(Curve::straight(point(left, y), point(right, y)), 1.6, INK);
        }
        for (position, &(x, step)) in moves.iter().enumerate() {
            match (event.form, position) {
                (Form::Local, 0) => {
                    canvas.rectangle(Area::new(point(x, y), point(14.0, 11.0)), 1.5, WHITE, 1.4)
                }
                (Form::Rendezvous | Form::Action, _) | (_, 0) => canvas.disc(point(x, y), 4.4, INK),
                (form, _) => draw_arrow(canvas, &xs, point(x, y), form == Form::Broadcast),
            }
            canvas.name(step.action, point(x + INDENT, y - 5.0), Anchor::Start, Font::LABEL);
            if let Some(state) = &step.target {
                self.draw_state(canvas, step.agent, state, point(x, y + 14.0));
            }
        }
        canvas.end();
    }

    /// Returns the point of a step on the lifeline of an agent, unless either is omitted.
    fn point_of(&self, heads: &Heads, step: usize, agent: &str) -> Option<Point> {
        let row = self.rows.iter().position(|row| row.event.is_some() && row.steps.start == step)?;
        Some(point(heads[*self.index.get(agent)?]?.center.x, self.row_y(row)))
    }

    /// Draws an arrow from the step that sends a message to the step that takes it. Returns it, unless an end is omitted.
    fn draw_message(&self, canvas: &mut Canvas, heads: &Heads, delivery: &Delivery<'_>) -> Option<Curve> {
        let Delivery { message, sender, receiver } = delivery;
        let from = self.point_of(heads, message.sent, sender)?;
        let to = self.point_of(heads, message.taken, receiver)?;

        // An arrow along one lifeline bends to the side that has no text.
        let side = if self.has_text_on_left(self.index[*sender]) { -1.0 } else { 1.0 };
        let bend = if sender == receiver { 5.0 * LIFELINE * side } else { 0.0 };
        let [from, to] = [from, to].map(|center| Area::new(center, point(2.0 * LIFELINE, 2.0 * LIFELINE)));
        let [sender, receiver] = [*sender, *receiver].map(|agent| &self.lifelines[self.index[agent]].name);
        let curve = Curve::between(from, to, bend);
        canvas.begin("message", &format!("{}, from {sender} to {receiver}", message.value));
        canvas.arrow(curve, 1.2, REFERENCE);
        canvas.end();
        Some(curve)
    }

    /// Writes the variant of each message on its arrow, where it covers no other text and is on the line of no step.
    fn label_arrows(&self, canvas: &mut Canvas, heads: &Heads, arrows: &[(Curve, Option<&str>)]) {
        let mut labels = Labels::default();
        for text in canvas.texts() {
            labels.avoid(text.grown(1.0));
        }
        for head in heads.iter().flatten() {
            labels.avoid_line(Curve::straight(head.center, point(head.center.x, self.bottom())));
        }
        for (curve, _) in arrows {
            labels.avoid_line(*curve);
        }
        for (number, row) in self.rows.iter().enumerate() {
            let xs = positioned(heads, row).into_iter().map(|(x, _)| x);
            if let Some((left, right)) = xs.minmax().into_option() {
                let center = point(left.midpoint(right), self.row_y(number));
                labels.avoid(Area::new(center, point(right - left + 2.0 * LIFELINE, LIFELINE)));
            }
        }

        for (curve, variant) in arrows {
            if let Some(variant) = variant {
                labels.on_curve(*curve, &[font::shortened(variant)]);
            }
        }
        labels.draw_colored(canvas, REFERENCE);
    }

    /// Draws the band that represents omitted steps, and below it the values that those steps change.
    fn draw_band(&self, canvas: &mut Canvas, heads: &Heads, row: &Row<'_>, y: f64) {
        let steps = &row.steps;
        let text = format!("… {} …", plural(steps.len(), "more step"));
        let keys = if self.style.is_animated { key::steps(steps.clone()) } else { String::new() };
        canvas.begin_keyed("left-out", &keys, &format!("steps {} to {}", steps.start + 1, steps.end));
        let width =
            heads.iter().flatten().map(|head| head.right()).fold(Font::HEADING.width(&text) + 18.0, f64::max);
        let band = Area::new(point(width / 2.0, y), point(width, BAND * 2.0));
        canvas.framed(band, 8.0, WHITE, 1.0, FAINT);
        canvas.text(&text, band.center + point(0.0, 4.3), Anchor::Middle, Font::HEADING);
        for (x, step) in positioned(heads, row) {
            if let Some(state) = &step.target {
                self.draw_state(canvas, step.agent, state, point(x, y + BAND + 12.0));
            }
        }
        canvas.end();
    }

    /// Draws an arrow on the right, from the end of a lasso back to the start of its cycle.
    fn draw_loop(&self, canvas: &mut Canvas, from: usize) {
        let first = self.rows.partition_point(|row| row.steps.end <= from);
        let [top, bottom] = [first, self.rows.len()].map(|row| self.row_y(row) - ROW_HEIGHT / 2.0);
        let left = canvas.bounds().left();
        let near = canvas.bounds().right() + 4.0;
        let far = near + 22.0;
        let start = from.saturating_add(1);
        let end = self.trace.steps.len();
        canvas.begin("loop", &format!("steps {start} to {end} repeat forever"));
        canvas.dashed(Curve::straight(point(left, top), point(near, top)), 1.0, MARK);
        canvas.line(Curve::straight(point(near, bottom), point(far, bottom)), 1.8, MARK);
        canvas.line(Curve::straight(point(far, bottom), point(far, top)), 1.8, MARK);
        canvas.arrow(Curve::straight(point(far, top), point(near, top)), 1.8, MARK);
        canvas.text("forever", point(far + 7.0, (top + bottom) / 2.0 + 4.0), Anchor::Start, MARKED);
        canvas.end();
    }
}

/// Returns the text in the margin: the label of an action, or the payload of a message. The payload is the
/// label without the participants and the sender's action, which the chart shows elsewhere.
fn message(event: &Event) -> &str {
    let (Form::Message | Form::Broadcast, Some(sender)) = (event.form, event.participants.first()) else {
        return if event.form == Form::Action { &event.label } else { "" };
    };
    let label = event.label.rsplit_once(" -> ").map_or(event.label.as_str(), |(sent, _)| sent);
    label.strip_prefix(&format!("{}: {}", sender.agent, sender.action)).unwrap_or(label).trim_start()
}

/// Returns the moves of a row whose agents are drawn, each with the x coordinate of its lifeline.
fn positioned<'a>(heads: &Heads, row: &'a Row<'a>) -> Vec<(f64, &'a Move<'a>)> {
    row.moves.iter().filter_map(|step| Some((heads[step.agent]?.center.x, step))).collect()
}

/// Draws the arrow to the receiver at `to`. The arrow starts at the sender, whose lifeline is at `xs[0]`, or
/// at the nearest receiver in between.
fn draw_arrow(canvas: &mut Canvas, xs: &[f64], to: Point, is_dashed: bool) {
    let Some(&sender) = xs.first() else { return };
    let sign = (to.x - sender).signum();
    let distances = xs.iter().map(|x| (to.x - x) * sign).filter(|&distance| distance > 0.5);
    let length = distances.fold((to.x - sender).abs(), f64::min);
    let curve =
        Curve::straight(to - point((length - LIFELINE) * sign, 0.0), to - point(LIFELINE * sign, 0.0));
    if is_dashed {
        canvas.dashed(curve, 1.4, INK);
    } else {
        canvas.line(curve, 1.4, INK);
    }
    canvas.arrowhead(curve.to, curve.direction(1.0), INK);
}
