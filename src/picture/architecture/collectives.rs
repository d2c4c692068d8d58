//! Whom collectives cover, as a table: a column per box in document order, a row per collective.
//!
//! Lines from everybody to everybody would show nothing. In document order a region is an interval, so it is a
//! band below its components: grey for `all`, white for `some`. Who is named has its port in a dark box. Bands
//! that would overlap stand one below the other.

use std::ops::RangeInclusive;

use itertools::Itertools;

use super::items::Items;
use super::note_left_out;
use crate::picture::geometry::{Area, Curve, Point, point};
use crate::picture::svg::{Anchor, Canvas, FAINT, INK, Lettering};
use crate::picture::{MAX_LINES, TooLarge, View, font, key};
use crate::report::names;
use crate::report::text::plural;
use paramcheck_model::collective::Quantifier;
use paramcheck_model::system::System;
use paramcheck_nets::instance::choices::Roles;
use paramcheck_nets::instance::collective::{Collective, Menu};
use paramcheck_nets::instance::marking::Marking;
use paramcheck_nets::instance::net::Net;
use paramcheck_text::index::Idx;

/// No more rows are drawn, unless all are wanted.
const MAX_ROWS: usize = 40;
/// The height of a line of bands, and what is left free between bands.
const LINE: f64 = 20.0;
const GAP: f64 = 6.0;
const PLAIN: Lettering = Lettering { size: 11.0, bold: false, colour: INK, rim: false };

/// The table. Its first column begins at x = 0.
pub(super) struct Table {
    /// Per box its column.
    columns: Vec<usize>,
    /// Per box what stands above its column.
    headings: Vec<String>,
    width: f64,
    rows: Vec<Row>,
    /// How many collectives have no row.
    left_out: usize,
}

struct Row {
    key: String,
    label: String,
    title: String,
    is_enabled: bool,
    lines: Vec<Vec<Band>>,
}

/// Neighbours that take part alike.
struct Band {
    columns: RangeInclusive<usize>,
    words: String,
    /// `None` for who is named.
    quantifier: Option<Quantifier>,
}

impl Table {
    /// The table of the collectives that have a choice; `None` if there is none.
    ///
    /// # Errors
    /// `all` rows are wanted, and they are more than [`MAX_LINES`].
    pub(super) fn new(
        system: &System,
        net: &Net,
        marking: &Marking,
        items: &Items,
        &View { all, is_played, .. }: &View,
    ) -> Result<Option<Table>, TooLarge> {
        if net.roles().is_empty() {
            return Ok(None);
        }
        if all {
            TooLarge::check("collectives", net.roles().len(), MAX_LINES)?;
        }
        let mut columns = vec![0; items.items.len()];
        for (column, item) in net.document_order().iter().map(|id| items.of[id.index()]).unique().enumerate()
        {
            columns[item] = column;
        }
        let item = |menu: &Menu| items.of[menu.component.index()];
        let row = |roles: &Roles| {
            let collective = net.collective_at(roles.node, Some(roles.interaction))?;
            let rule = &system.rules[roles.rule];
            let text = names::interaction(system, rule, &rule.interactions[roles.interaction]);
            collective.named.iter().all(|menu| items.items[item(menu)].left_out.is_empty()).then(|| Row {
                key: key::collective(roles.node, roles.interaction),
                label: rule.label.clone(),
                title: format!("{}: {text}", rule.label),
                is_enabled: !is_played && roles.enabled(marking).count() > 0,
                lines: lines(system, collective, |menu| columns[item(menu)]),
            })
        };
        let rows: Vec<Row> =
            net.roles().iter().filter_map(row).take(if all { MAX_LINES } else { MAX_ROWS }).collect();
        let headings = items.items.iter().map(|item| match item.left_out.len() {
            0 => font::shortened(&net.components()[item.component].name),
            count => format!("… {count} more …"),
        });
        let headings: Vec<String> = headings.collect();
        let words = rows.iter().flat_map(|row| row.lines.iter().flatten()).map(|band| &band.words);
        let widest = words.chain(&headings).map(|words| font::width(words, PLAIN.size)).fold(0.0, f64::max);
        let left_out = net.roles().len() - rows.len();
        Ok(Some(Table { columns, headings, width: widest * 1.06 + 3.0 * GAP, rows, left_out }))
    }

    /// Puts boxes of these sizes above their columns, in place of the headings.
    pub(super) fn headed_by(&mut self, sizes: &[Point]) -> Vec<Area> {
        self.headings.clear();
        self.width = sizes.iter().map(|size| size.x + 3.0 * GAP).fold(self.width, f64::max);
        let boxes = self.columns.iter().zip(sizes);
        boxes.map(|(&column, &size)| Area::new(point(self.middle(column), 0.0), size)).collect()
    }

    fn middle(&self, column: usize) -> f64 {
        self.width * (column as f64 + 0.5)
    }

    /// Draws it below what `canvas` has.
    pub(super) fn draw(&self, canvas: &mut Canvas) {
        let (above, whole) = (canvas.covered(), self.width * self.columns.len() as f64);
        let mut corner = point(0.0, above.centre.y + above.half.y + 2.0 * GAP);
        if !self.headings.is_empty() {
            corner = point(above.centre.x - whole / 2.0, corner.y + 1.5 * LINE);
        }
        for (heading, &column) in self.headings.iter().zip(&self.columns) {
            let at = corner + point(self.middle(column), -GAP);
            canvas.text(heading, at, Anchor::Middle, Lettering { bold: true, ..PLAIN });
        }
        for row in &self.rows {
            canvas.begin_keyed("collective", &row.key, &row.title);
            canvas.curve(Curve::new(corner, corner + point(whole, 0.0), 0.0), 0.4, FAINT, false);
            corner.y += GAP / 2.0;
            let lettering =
                Lettering { bold: row.is_enabled, colour: if row.is_enabled { INK } else { FAINT }, ..PLAIN };
            canvas.name(&row.label, corner + point(-GAP, LINE / 2.0 + 4.0), Anchor::End, lettering);
            for line in &row.lines {
                line.iter().for_each(|band| self.draw_band(canvas, band, corner, row.is_enabled));
                corner.y += LINE;
            }
            corner.y += GAP / 2.0;
            canvas.end();
        }
        if self.left_out > 0 {
            note_left_out(&format!("{} not shown", plural(self.left_out, "collective")), canvas);
        }
    }

    fn draw_band(&self, canvas: &mut Canvas, band: &Band, corner: Point, is_enabled: bool) {
        let (first, last) = (self.middle(*band.columns.start()), self.middle(*band.columns.end()));
        let centre = corner + point((first + last) / 2.0, LINE / 2.0);
        let area = Area::new(centre, point(last - first + self.width - GAP, LINE - GAP / 2.0));
        let (line, frame) = if is_enabled { (1.8, INK) } else { (0.7, FAINT) };
        let (radius, fill, colour) = match band.quantifier {
            None => (2.0, frame, "#ffffff"),
            Some(Quantifier::All) => (2.0, "#dfe1e5", INK),
            Some(Quantifier::Some) => (area.half.y, "#ffffff", INK),
        };
        canvas.framed(area, radius, fill, line, frame);
        canvas.text(&band.words, centre + point(0.0, 4.0), Anchor::Middle, Lettering { colour, ..PLAIN });
    }
}

/// The bands of a collective: each participant in the first line that has room for all of it.
fn lines(system: &System, collective: &Collective, column: impl Fn(&Menu) -> usize) -> Vec<Vec<Band>> {
    let mut lines: Vec<Vec<Band>> = Vec::new();
    for (quantifier, port, members) in collective.participants(system) {
        let words = names::participant(quantifier, &font::shortened(&system.ports[port]));
        let columns: Vec<usize> = members.iter().map(&column).sorted().dedup().collect();
        let runs = columns.chunk_by(|one, next| one + 1 == *next);
        let bands =
            runs.map(|run| Band { columns: run[0]..=run[run.len() - 1], words: words.clone(), quantifier });
        let is_apart = |band: &Band| columns.iter().all(|column| !band.columns.contains(column));
        match lines.iter_mut().find(|line| line.iter().all(is_apart)) {
            Some(line) => line.extend(bands),
            None => lines.push(bands.collect()),
        }
    }
    lines
}
