//! The SVG writer. It draws shapes and escaped text, and tracks their bounding box. All lengths are in
//! pixels.

use std::fmt::Write;

use paramcheck_text::printable::is_control;

use crate::font::{self, Font};
use crate::geometry::{Area, Curve, Point, point};
use crate::palette::{INK, MARK, WHITE};

const FONT_FAMILY: &str = "Helvetica, Arial, 'Liberation Sans', sans-serif";
/// Makes a browser scale a fallback font, such as the wider DejaVu Sans, until its digits are as wide as Helvetica's.
/// Chromium ignores the attribute of the same name.
const FONT_ADJUSTMENT: &str = "font-size-adjust: ch-width 0.556";
/// The blank space around a picture.
const MARGIN: f64 = 12.0;

/// The horizontal alignment of a text relative to its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anchor {
    /// Left-aligned.
    Start,
    /// Centered.
    Middle,
    /// Right-aligned.
    End,
}

/// A picture under construction. Its bounds grow to cover everything that is drawn.
#[derive(Clone, Debug, Default)]
pub struct Canvas {
    body: String,
    bounds: Option<Area>,
    /// The area of each line of text.
    texts: Vec<Area>,
    /// The number of open groups.
    depth: usize,
}

/// Returns the corner radius for the boxes of a component type, so that types differ in shape.
pub fn corner_radius(type_number: usize, area: Area) -> f64 {
    [7.0, 0.0, area.half.y][type_number % 3]
}

/// Formats a number for an attribute, rounded to a tenth of a pixel.
fn number(value: f64) -> String {
    let text = format!("{value:.1}");
    let text = text.strip_suffix(".0").unwrap_or(&text);
    if text == "-0" { "0".to_owned() } else { text.to_owned() }
}

fn coordinates(point: Point) -> String {
    format!("{} {}", number(point.x), number(point.y))
}

/// Escapes `text` for use as character data or an attribute value. Characters that XML forbids become U+FFFD.
fn escaped(text: &str) -> String {
    let allowed = text.chars().map(|character| match character {
        '\t' | '\n' => character,
        '\u{fffe}' | '\u{ffff}' => '\u{fffd}',
        _ if is_control(character) => '\u{fffd}',
        _ => character,
    });
    quick_xml::escape::escape(allowed.collect::<String>()).into_owned()
}

impl Canvas {
    fn cover(&mut self, area: Area) {
        self.bounds = Some(self.bounds.map_or(area, |bounds| bounds.union(area)));
    }

    fn element(&mut self, text: &str) {
        let _ = writeln!(self.body, "{:indent$}{text}", "", indent = 2 + 2 * self.depth);
    }

    /// Returns the bounding box of everything drawn so far.
    pub fn bounds(&self) -> Area {
        self.bounds.unwrap_or_default()
    }

    /// Returns the area of each line of text written so far.
    pub(crate) fn texts(&self) -> &[Area] {
        &self.texts
    }

    /// Returns the point `gap` pixels below the bottom left corner of the picture.
    pub fn below(&self, gap: f64) -> Point {
        point(self.bounds().left(), self.bounds().bottom() + gap)
    }

    /// Opens a group with a CSS class and, unless it is empty, a tooltip.
    pub fn begin(&mut self, class: &str, tooltip: &str) {
        self.begin_keyed(class, "", tooltip);
    }

    /// Opens a group that a script can find by any of the space-separated `keys`.
    pub fn begin_keyed(&mut self, class: &str, keys: &str, tooltip: &str) {
        let keys = if keys.is_empty() { String::new() } else { format!(" data-key=\"{keys}\"") };
        self.element(&format!("<g class=\"{}\"{keys}>", escaped(class)));
        self.depth += 1;
        if !tooltip.is_empty() {
            self.element(&format!("<title>{}</title>", escaped(tooltip)));
        }
    }

    /// Closes the innermost group.
    pub fn end(&mut self) {
        self.depth = self.depth.saturating_sub(1);
        self.element("</g>");
    }

    /// Draws a rectangle with rounded corners and a black border.
    pub fn rectangle(&mut self, area: Area, radius: f64, fill: &str, stroke_width: f64) {
        self.framed(area, radius, fill, stroke_width, INK);
    }

    /// Draws a rectangle with rounded corners and a border of the given color.
    pub fn framed(&mut self, area: Area, radius: f64, fill: &str, stroke_width: f64, color: &str) {
        self.cover(area.grown(stroke_width / 2.0));
        let [x, y, width, height, radius, stroke_width] =
            [area.left(), area.top(), area.half.x * 2.0, area.half.y * 2.0, radius, stroke_width].map(number);
        self.element(&format!(
            "<rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" rx=\"{radius}\" fill=\"{fill}\" \
             stroke=\"{color}\" stroke-width=\"{stroke_width}\"/>"
        ));
    }

    /// Draws a disc.
    pub fn disc(&mut self, center: Point, radius: f64, fill: &str) {
        self.cover(Area { center, half: point(radius, radius) });
        let [x, y, radius] = [center.x, center.y, radius].map(number);
        self.element(&format!("<circle cx=\"{x}\" cy=\"{y}\" r=\"{radius}\" fill=\"{fill}\"/>"));
    }

    /// Draws a solid curve.
    pub fn line(&mut self, curve: Curve, stroke_width: f64, color: &str) {
        self.curve(curve, stroke_width, color, "");
    }

    /// Draws a dashed curve.
    pub fn dashed(&mut self, curve: Curve, stroke_width: f64, color: &str) {
        self.curve(curve, stroke_width, color, " stroke-dasharray=\"5 4\"");
    }

    /// Draws a solid curve with an arrowhead at its end.
    pub fn arrow(&mut self, curve: Curve, stroke_width: f64, color: &str) {
        self.line(curve, stroke_width, color);
        self.arrowhead(curve.to, curve.direction(1.0), color);
    }

    fn curve(&mut self, curve: Curve, stroke_width: f64, color: &str, attributes: &str) {
        curve.points().for_each(|sample| self.cover(Area::new(sample, point(stroke_width, stroke_width))));
        let [from, control, to] = [curve.from, curve.control, curve.to].map(coordinates);
        let is_straight = curve.bulge().length() < 0.05;
        let path = if is_straight { format!("M{from} L{to}") } else { format!("M{from} Q{control} {to}") };
        self.path(&path, stroke_width, color, attributes);
    }

    /// Draws a cubic Bézier curve with an arrowhead at its end.
    pub(crate) fn self_loop(&mut self, points: [Point; 4], stroke_width: f64) {
        let [from, first, second, to] = points;
        let apex = (from + to) * 0.25 + (first + second) * 0.25;
        for sample in [from, to, apex, first * 0.6 + from * 0.4, second * 0.6 + to * 0.4] {
            self.cover(Area::new(sample, point(stroke_width, stroke_width)));
        }
        let [p0, p1, p2, p3] = points.map(coordinates);
        self.path(&format!("M{p0} C{p1} {p2} {p3}"), stroke_width, INK, "");
        self.arrowhead(to, (to - second).unit(), INK);
    }

    fn path(&mut self, path: &str, stroke_width: f64, color: &str, attributes: &str) {
        let width = number(stroke_width);
        self.element(&format!(
            "<path d=\"{path}\" fill=\"none\" stroke=\"{color}\" stroke-width=\"{width}\"{attributes}/>"
        ));
    }

    /// Draws an arrowhead that points in `direction`, a unit vector.
    pub fn arrowhead(&mut self, tip: Point, direction: Point, color: &str) {
        let back = tip - direction * 8.0;
        let side = direction.perpendicular() * 3.2;
        let points = [tip, back + side, tip - direction * 6.2, back - side].map(coordinates).join(" ");
        self.element(&format!("<polygon points=\"{points}\" fill=\"{color}\"/>"));
    }

    /// Writes a name. A long name is shortened, and its tooltip shows it in full.
    pub fn name(&mut self, name: &str, at: Point, anchor: Anchor, font: Font) {
        self.abbreviation(&font::shortened(name), name, at, anchor, font);
    }

    /// Writes `shown`, with `full` as its tooltip if the two differ.
    pub fn abbreviation(&mut self, shown: &str, full: &str, at: Point, anchor: Anchor, font: Font) {
        if shown == full {
            return self.text(shown, at, anchor, font);
        }
        self.begin("name", full);
        self.text(shown, at, anchor, font);
        self.end();
    }

    /// Writes a line of text whose baseline goes through `at`.
    pub fn text(&mut self, text: &str, at: Point, anchor: Anchor, font: Font) {
        self.text_with("", text, at, anchor, font);
    }

    /// Writes the name of a state or a value, which a script may replace.
    pub fn state(&mut self, text: &str, at: Point, anchor: Anchor, font: Font) {
        self.text_with("class=\"state\" ", text, at, anchor, font);
    }

    fn text_with(&mut self, attributes: &str, text: &str, at: Point, anchor: Anchor, font: Font) {
        if text.is_empty() {
            return;
        }
        let width = font.width(text);
        let (anchor, middle) = match anchor {
            Anchor::Start => ("start", at.x + width / 2.0),
            Anchor::Middle => ("middle", at.x),
            Anchor::End => ("end", at.x - width / 2.0),
        };
        let area = Area::new(point(middle, at.y - font.size * 0.3), point(width, font.size * 1.2));
        self.cover(area);
        self.texts.push(area);

        let weight = if font.is_bold { " font-weight=\"bold\"" } else { "" };
        let [x, y, size] = [at.x, at.y, font.size].map(number);
        let text = escaped(text);
        let style = format!("x=\"{x}\" y=\"{y}\" font-size=\"{size}\" text-anchor=\"{anchor}\"{weight}");
        if font.has_outline {
            // The text is written twice because some renderers do not support `paint-order`.
            self.element(&format!(
                "<text class=\"rim\" {style} fill=\"{WHITE}\" stroke=\"{WHITE}\" stroke-width=\"3\" \
                 stroke-linejoin=\"round\" aria-hidden=\"true\">{text}</text>"
            ));
        }
        self.element(&format!("<text {attributes}{style} fill=\"{}\">{text}</text>", font.color));
    }

    /// Writes a line of text `gap` pixels below the picture.
    pub fn note(&mut self, text: &str, gap: f64) {
        self.text(text, self.below(gap), Anchor::Start, Font::NOTE);
    }

    /// Writes paragraphs above the picture. If `explains_marks` is set, the first line starts with a sample
    /// of the highlight frame, as a legend.
    pub fn caption(&mut self, paragraphs: &[String], explains_marks: bool) {
        let lines: Vec<String> = paragraphs.iter().flat_map(|paragraph| font::wrapped(paragraph)).collect();
        let mut at = point(self.bounds().left(), self.bounds().top() - 18.0 * lines.len() as f64);
        let indent = point(if explains_marks { 22.0 } else { 0.0 }, 0.0);
        for (number, line) in lines.iter().enumerate() {
            self.begin("caption", "");
            if number == 0 && explains_marks {
                self.framed(Area::new(at + point(8.0, -4.5), point(13.0, 10.0)), 3.0, "none", 2.5, MARK);
            }
            self.text(line, at + indent, Anchor::Start, Font::plain(13.0).bold());
            self.end();
            at.y += 18.0;
        }
    }

    /// Copies another picture into this one, centered at `center`.
    pub(crate) fn embed(&mut self, other: &Canvas, center: Point) {
        let bounds = other.bounds();
        self.cover(Area { center, half: bounds.half });
        self.element(&format!("<g transform=\"translate({})\">", coordinates(center - bounds.center)));
        for line in other.body.lines() {
            let _ = writeln!(self.body, "{:indent$}{line}", "", indent = 2 * self.depth + 2);
        }
        self.element("</g>");
    }

    /// Returns the SVG document.
    pub fn finish(&self, title: &str) -> String {
        let area = self.bounds().grown(MARGIN);
        let size = area.half * 2.0;
        let [x, y, width, height] =
            [area.left().floor(), area.top().floor(), size.x.ceil(), size.y.ceil()].map(number);
        format!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
             <svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" \
             viewBox=\"{x} {y} {width} {height}\" font-family=\"{FONT_FAMILY}\" \
             style=\"{FONT_ADJUSTMENT}\">\n  <title>{}</title>\n  \
             <rect x=\"{x}\" y=\"{y}\" width=\"{width}\" height=\"{height}\" fill=\"{WHITE}\"/>\n{}</svg>\n",
            escaped(title),
            self.body,
        )
    }
}
