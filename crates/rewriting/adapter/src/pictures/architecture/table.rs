//! The table of quantified interactions: one row per interaction, and one column per box, in document order.
//!
//! Lines between all pairs of components would be unreadable. In document order, the range of a quantifier is
//! an interval, so it is drawn as a band: gray for `all`, white for `some`. A named participant is a dark
//! cell.

use std::ops::RangeInclusive;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_picture::canvas::{Anchor, Canvas};
use paramcheck_picture::font::{self, Font};
use paramcheck_picture::geometry::{Area, Curve, Point, point};
use paramcheck_picture::palette::{FAINT, INK, WHITE};
use paramcheck_picture::{Bound, TooLarge};
use paramcheck_rewriting_rules::quantified_interaction::Quantifier;
use paramcheck_rewriting_rules::quantified_interaction::print::print_interaction;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::choices::Roles;
use paramcheck_rewriting_unfolding::quantified_interaction::{Menu, QuantifiedInteraction};
use paramcheck_text::counts::plural;

use super::diagram::Diagram;
use crate::model::words;
use crate::pictures::repetitions::ellipsis;
use crate::pictures::{Scene, quantified_key};

const ALL_ROWS: Bound = Bound { things: "quantified interactions", max: 300, help: super::HELP };
/// The maximum number of rows, unless the picture is drawn in full.
const MAX_ROWS: usize = 40;
/// The height of a line of bands.
const LINE: f64 = 20.0;
const GAP: f64 = 6.0;
const TEXT: Font = Font::plain(11.0);

/// A table whose first column starts at x = 0.
pub(super) struct Table {
    /// The column of each box.
    columns: Vec<usize>,
    /// The heading for each box.
    headings: Vec<String>,
    column_width: f64,
    rows: Vec<Row>,
    omitted_rows: usize,
}

struct Row {
    key: String,
    rule: String,
    tooltip: String,
    is_enabled: bool,
    /// Bands that would overlap are on different lines.
    lines: Vec<Vec<Band>>,
}

/// Adjacent components that have the same role in an interaction.
struct Band {
    columns: RangeInclusive<usize>,
    label: String,
    /// The quantifier, or `None` for a named participant.
    quantifier: Option<Quantifier>,
}

impl Table {
    /// Builds the table of a diagram. Returns `None` if the instance has no quantified interactions.
    pub(super) fn new(diagram: &Diagram<'_>) -> Result<Option<Table>, TooLarge> {
        let Diagram { scene: Scene { system, net, marking, .. }, view, boxes, box_of, .. } = diagram;
        if net.roles().is_empty() {
            return Ok(None);
        }
        if view.is_full {
            ALL_ROWS.check(net.roles().len())?;
        }

        let mut columns = vec![0; boxes.len()];
        for (column, index) in net.document_order().iter().map(|id| box_of[id.index()]).unique().enumerate() {
            columns[index] = column;
        }

        let box_of = |member: &Menu| box_of[member.component.index()];
        let row = |roles: &Roles| {
            let quantified_interaction = net.quantified_at(roles.node, Some(roles.interaction))?;
            let rule = &system.rules[roles.rule];
            quantified_interaction.named.iter().all(|member| boxes[box_of(member)].omitted.is_empty()).then(
                || Row {
                    key: quantified_key(roles.node, roles.interaction),
                    rule: rule.label.clone(),
                    tooltip: format!(
                        "{}: {}",
                        rule.label,
                        print_interaction(system, rule, &rule.interactions[roles.interaction])
                    ),
                    is_enabled: !view.is_animated
                        && diagram.scene.valuation.is_none()
                        && roles.enabled(marking).count() > 0,
                    lines: lines(system, quantified_interaction, |member| columns[box_of(member)]),
                },
            )
        };

        let max_rows = if view.is_full { ALL_ROWS.max } else { MAX_ROWS };
        let rows = net.roles().iter().filter_map(row).take(max_rows).collect_vec();

        let headings = boxes.iter().map(|item| match item.omitted.len() {
            0 => font::shortened(&net.components()[item.component].name),
            count => ellipsis(count),
        });
        let headings = headings.collect_vec();
        let labels = rows.iter().flat_map(|row| row.lines.iter().flatten()).map(|band| &band.label);
        let column_width = TEXT.bold().max_width(labels.chain(&headings)) + 3.0 * GAP;

        Ok(Some(Table {
            columns,
            headings,
            column_width,
            omitted_rows: net.roles().len() - rows.len(),
            rows,
        }))
    }

    /// Removes the headings, and returns the areas where boxes of these sizes replace them.
    pub(super) fn replace_headings(&mut self, sizes: &[Point]) -> Vec<Area> {
        self.headings.clear();
        self.column_width = sizes.iter().map(|size| size.x + 3.0 * GAP).fold(self.column_width, f64::max);
        self.columns
            .iter()
            .zip(sizes)
            .map(|(&column, &size)| Area::new(point(self.middle(column), 0.0), size))
            .collect()
    }

    fn middle(&self, column: usize) -> f64 {
        self.column_width * (column as f64 + 0.5)
    }

    /// Draws the table below the picture.
    pub(super) fn draw(&self, canvas: &mut Canvas) {
        let above = canvas.bounds();
        let width = self.column_width * self.columns.len() as f64;
        let mut corner = point(0.0, above.bottom() + 2.0 * GAP);
        if !self.headings.is_empty() {
            corner = point(above.center.x - width / 2.0, corner.y + 1.5 * LINE);
        }
        for (heading, &column) in self.headings.iter().zip(&self.columns) {
            canvas.text(heading, corner + point(self.middle(column), -GAP), Anchor::Middle, TEXT.bold());
        }
        for row in &self.rows {
            canvas.begin_keyed("collective", &row.key, &row.tooltip);
            canvas.line(Curve::straight(corner, corner + point(width, 0.0)), 0.4, FAINT);
            corner.y += GAP / 2.0;
            let font = if row.is_enabled { TEXT.bold() } else { Font::NOTE };
            canvas.name(&row.rule, corner + point(-GAP, LINE / 2.0 + 4.0), Anchor::End, font);
            for line in &row.lines {
                line.iter().for_each(|band| self.draw_band(canvas, band, corner, row.is_enabled));
                corner.y += LINE;
            }
            corner.y += GAP / 2.0;
            canvas.end();
        }
        if self.omitted_rows > 0 {
            canvas.note(&format!("{} not shown", plural(self.omitted_rows, "quantified interaction")), 16.0);
        }
    }

    fn draw_band(&self, canvas: &mut Canvas, band: &Band, corner: Point, is_enabled: bool) {
        let first = self.middle(*band.columns.start());
        let last = self.middle(*band.columns.end());
        let center = corner + point((first + last) / 2.0, LINE / 2.0);
        let area = Area::new(center, point(last - first + self.column_width - GAP, LINE - GAP / 2.0));
        draw_frame(canvas, area, band.quantifier, is_enabled);
        let color = if band.quantifier.is_some() { INK } else { WHITE };
        canvas.text(&band.label, center + point(0.0, 4.0), Anchor::Middle, TEXT.colored(color));
    }

    /// Whether a row is drawn as enabled.
    pub(super) fn is_enabled(&self) -> bool {
        self.rows.iter().any(|row| row.is_enabled)
    }

    /// The kinds of bands that occur.
    pub(super) fn quantifiers(&self) -> impl Iterator<Item = Option<Quantifier>> {
        let bands = self.rows.iter().flat_map(|row| row.lines.iter().flatten());
        bands.map(|band| band.quantifier).unique_by(|quantifier| meaning(*quantifier))
    }
}

/// The text of a kind of band in the legend.
pub(super) fn meaning(quantifier: Option<Quantifier>) -> &'static str {
    match quantifier {
        None => "takes part",
        Some(Quantifier::All) => "all of these",
        Some(Quantifier::Some) => "one of these",
    }
}

/// Draws a band without its label.
pub(super) fn draw_frame(canvas: &mut Canvas, area: Area, quantifier: Option<Quantifier>, is_enabled: bool) {
    let (stroke_width, border) = if is_enabled { (1.8, INK) } else { (0.7, FAINT) };
    let (radius, fill) = match quantifier {
        None => (2.0, border),
        Some(Quantifier::All) => (2.0, "#dfe1e5"),
        Some(Quantifier::Some) => (area.half.y, WHITE),
    };
    canvas.framed(area, radius, fill, stroke_width, border);
}

/// The bands of a quantified interaction. Each participant goes on the first line that has room for all its bands.
fn lines(
    system: &System,
    quantified_interaction: &QuantifiedInteraction,
    column: impl Fn(&Menu) -> usize,
) -> Vec<Vec<Band>> {
    let mut lines: Vec<Vec<Band>> = Vec::new();
    for (quantifier, port, members) in quantified_interaction.participants(system) {
        let label = words::participant(quantifier, &font::shortened(&system.ports[port]));
        let columns = members.iter().map(&column).sorted().dedup().collect_vec();
        let intervals = columns.chunk_by(|column, next| column + 1 == *next);
        let bands = intervals.map(|run| Band {
            columns: run[0]..=run[run.len() - 1],
            label: label.clone(),
            quantifier,
        });
        let is_disjoint = |band: &Band| columns.iter().all(|column| !band.columns.contains(column));
        match lines.iter_mut().find(|line| line.iter().all(is_disjoint)) {
            Some(line) => line.extend(bands),
            None => lines.push(bands.collect()),
        }
    }
    lines
}
