//! The legend below an architecture, which explains every color and line style that occurs in it.

use paramcheck_base::index::Idx;
use paramcheck_picture::canvas::{Anchor, Canvas, corner_radius};
use paramcheck_picture::font::{self, Font};
use paramcheck_picture::geometry::{Area, Curve, Point, point};
use paramcheck_picture::palette::{self, CHANGED, FAINT, FRAMES, INK, MARK, REFERENCE};

use super::diagram::Diagram;
use super::table::{self, Table};
use super::waits::{self, Arrows};
use super::{THICK, THIN};
use crate::pictures::Scene;

pub(super) fn draw(canvas: &mut Canvas, diagram: &Diagram<'_>, table: Option<&Table>, arrows: &Arrows) {
    draw_states(canvas, diagram.scene);
    draw_styles(canvas, diagram, table, arrows);
    draw_frames(canvas, &diagram.view.legend);
}

/// Lists the states of each component type with their colors, below the picture.
fn draw_states(canvas: &mut Canvas, Scene { system, net, .. }: Scene<'_>) {
    let Point { x: left, mut y } = canvas.below(30.0);
    let right = canvas.bounds().right().max(left + 260.0);
    for (id, component_type) in system.types.enumerate() {
        let has_states = component_type.states.iter().any(|state| !state.name.is_empty());
        if !has_states || !net.components().iter().any(|component| component.component_type == id) {
            continue;
        }
        canvas.begin("legend", "");
        canvas.name(&component_type.name, point(left, y), Anchor::Start, Font::NOTE.bold());
        let start = left + Font::NOTE.bold().name_width(&component_type.name) + 12.0;
        let mut x = start;
        for (number, state) in component_type.states.iter().enumerate() {
            let width = Font::NOTE.name_width(&state.name) + 24.0;
            if x > start && x + width > right {
                x = start;
                y += 17.0;
            }
            let swatch = Area::new(point(x + 6.0, y - 4.0), point(12.0, 12.0));
            canvas.rectangle(
                swatch,
                corner_radius(id.index(), swatch).min(6.0) / 2.0,
                palette::state(number),
                0.8,
            );
            canvas.name(&state.name, point(x + 16.0, y), Anchor::Start, Font::NOTE);
            x += width + 6.0;
        }
        canvas.end();
        y += 17.0;
    }
}

/// Explains the styles of wires, references, values and bands.
fn draw_styles(canvas: &mut Canvas, diagram: &Diagram<'_>, table: Option<&Table>, arrows: &Arrows) {
    let Diagram { scene, wires, view, boxes, shared, .. } = diagram;
    let Point { x: left, mut y } = canvas.below(16.0);
    let mut x = left;
    let right = canvas.bounds().right().max(left + 260.0);
    let mut entry = |text: &str, sample: &dyn Fn(&mut Canvas, Area)| {
        let width = Font::NOTE.name_width(text) + 28.0;
        if x > left && x + width > right {
            x = left;
            y += 17.0;
        }
        canvas.begin("legend", "");
        sample(canvas, Area::new(point(x + 11.0, y - 4.0), point(22.0, 12.0)));
        canvas.text(text, point(x + 28.0, y), Anchor::Start, Font::NOTE);
        canvas.end();
        x += width + 16.0;
    };
    let line = |at: Area| Curve::straight(point(at.left(), at.center.y), point(at.right(), at.center.y));
    if (!view.is_animated && wires.iter().any(|wire| wire.is_enabled)) || table.is_some_and(Table::is_enabled)
    {
        entry("enabled", &|canvas, at| canvas.line(line(at), THICK, INK));
        entry("disabled", &|canvas, at| canvas.line(line(at), THIN, INK));
    }
    if wires.iter().any(|wire| wire.is_summary) {
        entry("to omitted components", &|canvas, at| canvas.dashed(line(at), THIN, FAINT));
    }
    if scene.valuation.is_some_and(|valuation| !valuation.pointers.is_empty()) {
        entry("reference", &|canvas, at| canvas.dashed(line(at), 1.3, REFERENCE));
    }
    if arrows.has_arrow() {
        entry("waits for", &|canvas, at| canvas.arrow(line(at), waits::WIDTH, MARK));
    }
    // A control state may change too, but it has no row to highlight.
    let mut slots = boxes.iter().flat_map(|item| &item.rows.slots).chain(&shared.slots);
    if scene.valuation.is_some_and(|valuation| slots.any(|slot| valuation.changed.contains(slot))) {
        entry("changed", &|canvas, at| canvas.framed(at, 0.0, CHANGED, 0.0, "none"));
    }
    for quantifier in table.into_iter().flat_map(Table::quantifiers) {
        entry(table::meaning(quantifier), &|canvas, at| table::draw_frame(canvas, at, quantifier, false));
    }
}

/// Draws the legend for the frame colors of chips, below the picture.
fn draw_frames(canvas: &mut Canvas, entries: &[String]) {
    let mut at = canvas.below(20.0);
    for (entry, color) in entries.iter().zip(FRAMES) {
        canvas.begin("set", entry);
        canvas.framed(Area::new(at + point(8.0, -4.0), point(14.0, 11.0)), 3.0, "none", 2.0, color);
        for line in font::wrapped(entry) {
            canvas.text(&line, at + point(22.0, 0.0), Anchor::Start, Font::plain(11.0));
            at.y += 14.0;
        }
        canvas.end();
        at.y += 3.0;
    }
}
