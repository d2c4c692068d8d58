//! The variables of a protocol in an architecture: a table in each box, a box for the shared variables, and a
//! dashed arrow from the row of each reference to its target.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_picture::canvas::{Anchor, Canvas};
use paramcheck_picture::font::{self, Font};
use paramcheck_picture::geometry::{Area, Curve, Point, point};
use paramcheck_picture::labels::Labels;
use paramcheck_picture::palette::{CHANGED, FAINT, REFERENCE, WHITE};
use paramcheck_picture::{key, layout};
use paramcheck_rewriting_protocol::instance::SlotId;
use paramcheck_rewriting_protocol::model::Domain;
use paramcheck_rewriting_unfolding::net::ComponentId;

use super::BENDS;
use super::diagram::Diagram;
use crate::pictures::repetitions::ellipsis;
use crate::pictures::valuation::{ANY, Valuation};
use crate::pictures::{SHARED, View};

/// The maximum number of unchanged variables in a box, unless the picture is drawn in full.
const MAX_ROWS: usize = 24;
/// The maximum number of characters that are shown of a set. The web page has the same limit.
const MAX_SET: usize = 72;
const TEXT: Font = Font::plain(11.0);
const ROW: f64 = 14.0;
/// The space around a table, and between its columns.
const PADDING: f64 = 8.0;
/// The factor by which names may be wider than estimated, as in DejaVu Sans, without touching their values.
const NAME_SLACK: f64 = 1.15;
/// The distance between the box of the shared variables and the components.
const SHARED_GAP: f64 = 56.0;

/// The table of variables at the bottom of a box.
#[derive(Default)]
pub(super) struct Rows {
    pub slots: Vec<SlotId>,
    omitted: usize,
    name_width: f64,
    value_width: f64,
}

/// Shortens a long value of a slot.
fn shown(valuation: &Valuation<'_>, slot: SlotId, value: &str) -> String {
    if !valuation.is_collection(slot) {
        font::shortened(value)
    } else if value.chars().count() > MAX_SET {
        value.chars().take(MAX_SET - 1).chain(['…']).collect()
    } else {
        value.to_owned()
    }
}

impl Rows {
    /// The table of a component, or of the shared variables. It is empty for a model without variables.
    pub(super) fn new(valuation: Option<&Valuation<'_>>, owner: Option<ComponentId>, view: &View) -> Self {
        let Some(valuation @ Valuation { instance, changed, .. }) = valuation else { return Rows::default() };
        let all = valuation.slots(owner);
        let is_shown =
            |(row, slot): &(usize, &SlotId)| view.is_full || *row < MAX_ROWS || changed.contains(slot);
        let slots = all.iter().enumerate().filter(is_shown).map(|(_, slot)| *slot).collect_vec();
        // The column is wide enough for every value, so that the layout does not depend on the state.
        let long_values = |slot: &SlotId| {
            let ty = instance.slot_type(*slot);
            match ty.domain {
                _ if valuation.is_collection(*slot) => {
                    let none = valuation.has_flag(*slot).then(|| "none".to_owned());
                    none.into_iter().chain([valuation.full_collection(*slot)]).collect()
                }
                Domain::Range { low, high } => vec![low.to_string(), high.to_string()],
                Domain::Sort(sort) => vec![format!("{}#0.00", instance.protocol.sorts[sort].name)],
                // There can be billions. The longest are `none`, the least and the greatest.
                _ if instance.protocol.is_value_sort(ty) => {
                    let ends = instance.values(ty).take(2).chain(instance.values(ty).next_back());
                    ends.map(|value| instance.value_name(ty, value)).collect()
                }
                _ => instance.values(ty).map(|value| instance.value_name(ty, value)).collect(),
            }
        };
        let variables = slots.iter().unique_by(|slot| instance.slots[**slot].variable);
        let current = slots.iter().map(|slot| shown(valuation, *slot, &valuation.values[*slot]));
        let possible = variables
            .flat_map(|slot| long_values(slot).into_iter().map(|value| shown(valuation, *slot, &value)));
        // A set in tables has no greatest value.
        let later =
            valuation.later.iter().filter(|(slot, _)| valuation.is_collection(*slot) && slots.contains(slot));
        let later = later.map(|(slot, value)| shown(valuation, *slot, value));
        let values = possible.chain(current).chain(later).chain([ANY.to_owned()]);
        Rows {
            omitted: all.len() - slots.len(),
            name_width: NAME_SLACK
                * TEXT.max_width(slots.iter().map(|slot| font::shortened(&valuation.name(*slot)))),
            value_width: TEXT.bold().max_width(values),
            slots,
        }
    }

    /// The size of the table, including the space below it.
    pub(super) fn size(&self) -> Point {
        match self.slots.len() + usize::from(self.omitted > 0) {
            0 => Point::default(),
            count => point(self.name_width + PADDING + self.value_width, ROW * count as f64 + PADDING),
        }
    }

    /// The area of a row in the box `area`.
    fn row(&self, area: Area, number: usize) -> Area {
        let y = area.bottom() - self.size().y + ROW * (number as f64 + 0.75);
        Area::new(point(area.center.x, y), point(area.half.x * 2.0 - PADDING, ROW))
    }

    pub(super) fn draw(&self, canvas: &mut Canvas, diagram: &Diagram<'_>, area: Area) {
        let Some(valuation @ Valuation { values, changed, .. }) = diagram.scene.valuation else { return };
        for (number, &slot) in self.slots.iter().enumerate() {
            let row = self.row(area, number);
            let is_changed = changed.contains(&slot);
            let at = point(row.center.x - self.size().x / 2.0, row.center.y + 4.0);
            let class = if is_changed { "value changed" } else { "value" };
            let title = if valuation.is_collection(slot) { &values[slot] } else { "" };
            canvas.begin_keyed(class, &key::value(valuation.position(slot)), title);
            canvas.framed(row, 0.0, if is_changed { CHANGED } else { WHITE }, 0.0, "none");
            canvas.name(&valuation.name(slot), at, Anchor::Start, TEXT.colored(FAINT));
            let at = at + point(self.name_width + PADDING, 0.0);
            let font = Font { is_bold: is_changed, ..TEXT };
            canvas.state(&shown(valuation, slot, &values[slot]), at, Anchor::Start, font);
            canvas.end();
        }
        if self.omitted > 0 {
            let at = self.row(area, self.slots.len()).center + point(0.0, 4.0);
            canvas.text(&ellipsis(self.omitted), at, Anchor::Middle, Font::NOTE);
        }
    }
}

impl Diagram<'_> {
    /// Draws the box of the shared variables, if there are any, above or to the left of the picture. Then draws
    /// the references. `areas` begins with the areas of the boxes. Adds both to the obstacles of `labels`, and returns
    /// the areas of all boxes, with that of the shared variables last.
    pub(super) fn draw_shared_and_references(
        &self,
        canvas: &mut Canvas,
        areas: &[Area],
        labels: &mut Labels,
    ) -> Vec<Area> {
        let mut obstacles = areas[..self.boxes.len()].to_vec();
        let Some(Valuation { instance, pointers, .. }) = self.scene.valuation else { return obstacles };

        let bounds = canvas.bounds();
        let table = self.shared.size();
        let size = point(table.x.max(Font::HEADING.width(SHARED)) + 18.0, table.y + 22.0);
        let center = match self.wires.is_empty() || bounds.half.x > 1.5 * bounds.half.y {
            true => point(bounds.center.x, bounds.top() - SHARED_GAP - size.y / 2.0),
            false => point(bounds.left() - SHARED_GAP - size.x / 2.0, bounds.center.y),
        };
        let shared = Area::new(center, size);

        if !self.shared.slots.is_empty() {
            canvas.begin_keyed("shared", SHARED, "the shared variables");
            canvas.framed(shared, 0.0, WHITE, 1.3, FAINT);
            canvas.text(SHARED, point(center.x, shared.top() + 16.0), Anchor::Middle, Font::HEADING);
            self.shared.draw(canvas, self, shared);
            canvas.end();
            obstacles.push(shared);
            labels.avoid(shared);
        }

        for pointer in pointers {
            let owner = instance.slots[pointer.slot].owner.map(|owner| self.box_of[owner.index()]);
            let (rows, area) =
                owner.map_or((&self.shared, shared), |owner| (&self.boxes[owner].rows, areas[owner]));
            let Ok(number) = rows.slots.binary_search(&pointer.slot) else { continue };
            let y = rows.row(area, number).center.y;
            let target = areas[self.box_of[pointer.target.index()]];

            let starts = [area.left(), area.right()].map(|x| Area::new(point(x, y), point(2.0, 2.0)));
            let curves = starts.into_iter().cartesian_product(BENDS);
            let curves = curves.map(|(start, bend)| Curve::between(start, target, bend));
            let best = layout::cheapest(curves, |curve| {
                let covered = obstacles.iter().filter(|other| curve.meets(other.grown(-1.5))).count();
                covered as f64 * 1_000.0
                    + (curve.control - curve.from).length()
                    + (curve.to - curve.control).length()
            });
            let Some(curve) = best else { continue };

            let key = if self.view.is_animated { pointer.key() } else { String::new() };
            canvas.begin_keyed("reference", &key, &instance.slot_name(pointer.slot));
            canvas.disc(curve.from, 2.6, REFERENCE);
            canvas.dashed(curve, 1.3, REFERENCE);
            canvas.arrowhead(curve.to, curve.direction(1.0), REFERENCE);
            canvas.end();
            labels.avoid_line(curve);
        }

        obstacles
    }
}
