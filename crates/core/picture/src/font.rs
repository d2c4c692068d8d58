//! Text styles, and estimates of the width of text.
//!
//! The viewer's fonts are unknown, so ASCII characters are measured in Helvetica, whose widths are close to
//! those of the common sans-serif fonts. Other characters are measured in terminal cells.

use unicode_width::UnicodeWidthChar;

use crate::palette::{FAINT, INK};

/// The widths of the printable ASCII characters, starting with the space, in thousandths of the font size.
const WIDTHS: [u16; 95] = [
    278, 278, 355, 556, 556, 889, 667, 191, 333, 333, 389, 584, 278, 333, 278, 278, 556, 556, 556, 556, 556,
    556, 556, 556, 556, 556, 278, 278, 584, 584, 584, 556, 1015, 667, 667, 722, 722, 667, 611, 778, 722, 278,
    500, 667, 556, 833, 722, 778, 667, 778, 722, 667, 611, 722, 667, 944, 667, 667, 611, 278, 278, 278, 469,
    556, 333, 556, 556, 500, 556, 556, 278, 556, 556, 222, 222, 500, 222, 833, 556, 556, 556, 556, 333, 500,
    278, 556, 500, 722, 500, 500, 500, 334, 260, 334, 584,
];

/// The maximum length of a name that is shown in full, in characters.
pub const MAX_NAME: usize = 32;

/// The style of a text.
#[derive(Clone, Copy, Debug)]
pub struct Font {
    /// The size in pixels.
    pub size: f64,
    /// Whether the text is bold.
    pub is_bold: bool,
    /// The color.
    pub color: &'static str,
    /// Whether a white outline separates the text from the lines underneath.
    pub has_outline: bool,
}

impl Font {
    /// The style of the name in a box.
    pub const HEADING: Font = Font::plain(12.5).bold();
    /// The style of a label next to a line.
    pub const LABEL: Font = Font { has_outline: true, ..Font::plain(11.0) };
    /// The style of a note outside the drawing.
    pub const NOTE: Font = Font::plain(11.0).colored(FAINT);

    /// Returns the style of regular black text of `size` pixels.
    pub const fn plain(size: f64) -> Font {
        Font { size, is_bold: false, color: INK, has_outline: false }
    }

    /// Returns this style in bold.
    pub const fn bold(self) -> Font {
        Font { is_bold: true, ..self }
    }

    /// Returns this style in another color.
    pub const fn colored(self, color: &'static str) -> Font {
        Font { color, ..self }
    }

    /// Returns the width of `text` in pixels. The estimate is slightly high, so that text does not overflow
    /// its box.
    pub fn width(self, text: &str) -> f64 {
        let width = |character: char| match WIDTHS.get((character as usize).wrapping_sub(0x20)) {
            Some(&width) => f64::from(width),
            None => character.width().unwrap_or(0) as f64 * 620.0,
        };
        let regular = text.chars().map(width).sum::<f64>() * self.size / 1000.0 * 1.04;
        if self.is_bold { regular * 1.06 } else { regular }
    }

    /// Returns the width of a name after it is [`shortened`].
    pub fn name_width(self, name: &str) -> f64 {
        self.width(&shortened(name))
    }

    /// Returns the width of the widest of `texts`.
    pub fn max_width(self, texts: impl IntoIterator<Item = impl AsRef<str>>) -> f64 {
        texts.into_iter().map(|text| self.width(text.as_ref())).fold(0.0, f64::max)
    }
}

/// Replaces the middle of a very long name by an ellipsis.
pub fn shortened(name: &str) -> String {
    const TAIL: usize = 12;
    let count = name.chars().count();
    if count <= MAX_NAME {
        return name.to_owned();
    }
    let head: String = name.chars().take(MAX_NAME - TAIL - 1).collect();
    let tail: String = name.chars().skip(count - TAIL).collect();
    format!("{head}…{tail}")
}

/// Returns the first `max` characters of `text`, followed by an ellipsis if there are more.
pub(crate) fn truncated(text: &str, max: usize) -> String {
    match text.char_indices().nth(max) {
        None => text.to_owned(),
        Some((end, _)) => format!("{}…", text[..end].trim_end()),
    }
}

/// Wraps `text` into lines of a readable width.
pub fn wrapped(text: &str) -> Vec<String> {
    const MAX_WIDTH: f64 = 620.0;
    let font = Font::plain(13.0);
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if font.width(line) + font.width(word) < MAX_WIDTH => {
                line.push(' ');
                line.push_str(word);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}
