//! The sizes and contents of the boxes of an architecture.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_picture::canvas::{Anchor, Canvas, corner_radius};
use paramcheck_picture::font::{self, Font};
use paramcheck_picture::geometry::{Area, Point, point};
use paramcheck_picture::palette::{self, FAINT, FRAMES, MARK, WHITE};
use paramcheck_rewriting_unfolding::net::ComponentId;

use super::diagram::{ComponentBox, Diagram};
use crate::pictures::repetitions::ellipsis;
use crate::pictures::{Chip, component_key, with_state};

const STATE: Font = Font::plain(11.5);
const SMALL: Font = Font::plain(10.5);
/// The height of a box with only a name and a state.
const HEIGHT: f64 = 38.0;
/// The height of a line of small text.
const SMALL_LINE: f64 = 13.0;
/// The height of the line with the state.
const STATE_LINE: f64 = 15.0;
const CHIP_GAP: f64 = 4.0;

impl Diagram<'_> {
    pub(super) fn box_size(&self, item: &ComponentBox) -> Point {
        if !item.omitted.is_empty() {
            let heading = Font::HEADING.width(&ellipsis(item.omitted.len()));
            return point(heading.max(SMALL.width(&self.omitted_states(item))) + 18.0, HEIGHT);
        }
        // A box is wide enough for every state name, so that the layout does not depend on the current state.
        let states =
            self.scene.type_of(item.component).states.iter().map(|state| self.state_text(&state.name));
        let chips = self.chips_width(item.component);
        let name = Font::HEADING.name_width(&self.scene.net.components()[item.component].name);
        let width = name.max(STATE.max_width(states)).max(SMALL.max_width(&item.shared_labels)).max(chips);
        let height =
            HEIGHT + SMALL_LINE * item.shared_labels.len() as f64 + if chips > 0.0 { 19.0 } else { 0.0 };
        let unused = if self.scene.state_name(item.component).is_empty() { STATE_LINE } else { 0.0 };
        point((width.max(item.rows.size().x) + 18.0).max(56.0), height - unused + item.rows.size().y)
    }

    /// The name of a state as it appears in a box. Names are not shortened for the web page, which writes
    /// full names.
    fn state_text(&self, state: &str) -> String {
        if self.view.is_animated { state.to_owned() } else { font::shortened(state) }
    }

    /// The types and states that occur among omitted components.
    fn omitted_states(&self, item: &ComponentBox) -> String {
        let pairs =
            item.omitted.iter().map(|&id| (self.scene.type_of(id).name.as_str(), self.scene.state_name(id)));
        pairs
            .unique()
            .map(|(name, state)| with_state(&font::shortened(name), &font::shortened(state)))
            .join(", ")
    }

    /// The chips of a component, each with its width.
    fn chips(&self, component: ComponentId) -> impl Iterator<Item = (Chip, f64)> {
        let states = &self.scene.type_of(component).states;
        let chips = self.view.chips.iter().filter(move |chip| chip.component == component);
        chips.map(|&chip| (chip, SMALL.name_width(&states[chip.state].name) + 8.0))
    }

    fn chips_width(&self, component: ComponentId) -> f64 {
        self.chips(component).map(|(_, width)| width + CHIP_GAP).sum()
    }

    pub(super) fn draw_box(&self, canvas: &mut Canvas, item: &ComponentBox, area: Area) {
        let scene = self.scene;
        let id = item.component;
        let describe = |&id: &ComponentId| with_state(&scene.net.components()[id].name, scene.state_name(id));

        if !item.omitted.is_empty() {
            canvas.begin("left-out", &item.omitted.iter().map(describe).join("\n"));
            canvas.framed(area, 12.0, WHITE, 1.0, FAINT);
            canvas.text(
                &ellipsis(item.omitted.len()),
                area.center - point(0.0, 3.0),
                Anchor::Middle,
                Font::HEADING,
            );
            let states = self.omitted_states(item);
            canvas.text(&states, area.center + point(0.0, 11.5), Anchor::Middle, SMALL.colored(FAINT));
            return canvas.end();
        }

        let component = &scene.net.components()[id];
        let tooltip = if self.view.is_animated { component.name.clone() } else { describe(&id) };
        canvas.begin_keyed("component", &component_key(id), &tooltip);
        let max_radius = if item.rows.slots.is_empty() { f64::INFINITY } else { 15.0 };
        let radius = corner_radius(component.component_type.index(), area).min(max_radius);
        canvas.rectangle(area, radius, palette::state(scene.marking[id].index()), 1.3);
        if self.view.marked.contains(&id) {
            canvas.begin("marked", "");
            canvas.framed(area.grown(4.0), if radius > 0.0 { radius + 4.0 } else { 0.0 }, "none", 3.0, MARK);
            canvas.end();
        }

        let mut at = point(area.center.x, area.top() + 16.0);
        canvas.name(&component.name, at, Anchor::Middle, Font::HEADING);
        if !scene.state_name(id).is_empty() {
            at.y += STATE_LINE;
            canvas.state(&self.state_text(scene.state_name(id)), at, Anchor::Middle, STATE);
        }
        item.rows.draw(canvas, self, area);
        for label in &item.shared_labels {
            at.y += SMALL_LINE;
            canvas.text(label, at, Anchor::Middle, SMALL.colored(FAINT));
        }

        at = at + point((CHIP_GAP - self.chips_width(id)) / 2.0, 13.0);
        for (Chip { state, color, .. }, width) in self.chips(id) {
            let name = &scene.type_of(id).states[state].name;
            let is_current = state == scene.marking[id];
            let chip = Area::new(at + point(width / 2.0, 0.0), point(width, 14.0));
            canvas.begin("place", name);
            canvas.framed(
                chip,
                4.0,
                palette::state(state.index()),
                if is_current { 2.4 } else { 1.2 },
                FRAMES[color],
            );
            let font = Font { is_bold: is_current, ..SMALL };
            canvas.text(&font::shortened(name), chip.center + point(0.0, 3.7), Anchor::Middle, font);
            canvas.end();
            at.x += width + CHIP_GAP;
        }

        canvas.end();
    }
}
