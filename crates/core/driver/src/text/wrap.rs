//! Wraps lines at the width of the terminal.

use paramcheck_text::printable;

/// The width of text that does not go to a terminal, in columns.
pub const DEFAULT_WIDTH: usize = 110;

/// The additional indentation of a continuation line, in columns.
pub(super) const HANGING: usize = 2;

/// The left and right margins of a paragraph. Each character counts as one column.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Margins {
    /// The indentation of the first line.
    pub(crate) indent: usize,
    /// The maximum length of a line, including its indentation.
    pub(crate) width: usize,
}

impl Margins {
    /// Returns these margins with `columns` more indentation.
    pub(crate) fn indented(self, columns: usize) -> Self {
        Margins { indent: self.indent + columns, ..self }
    }

    /// Whether `text` fits on a line of its own.
    pub(super) fn fits(self, text: &str) -> bool {
        self.indent + text.chars().count() <= self.width
    }

    /// Escapes and indents `line`, and wraps it at spaces. A line that is already indented, such as a command
    /// or an excerpt of a model, is not wrapped.
    pub(crate) fn wrap(self, line: &str) -> String {
        let line = printable::escape(line);
        if line.starts_with(' ') {
            return format!("{}{line}\n", " ".repeat(self.indent));
        }
        self.fill(words(&line), HANGING)
    }

    /// Joins `words` with spaces, and starts a new line before each word that does not fit. Continuation
    /// lines are indented by `hanging` more columns. A word is never broken, even if it is too long.
    pub(super) fn fill<'a>(self, words: impl IntoIterator<Item = &'a str>, hanging: usize) -> String {
        let mut text = " ".repeat(self.indent);
        let mut column = self.indent;
        for (position, mut word) in words.into_iter().enumerate() {
            if position > 0 && column + 1 + word.chars().count() > self.width {
                column = self.indent + hanging;
                text += &format!("\n{:column$}", "");
                word = word.trim_start();
            } else if position > 0 {
                text.push(' ');
                column += 1;
            }
            text += word;
            column += word.chars().count();
        }
        text + "\n"
    }
}

/// Splits `line` at spaces. A command or option in backquotes counts as one word, so that it can be copied.
pub(super) fn words(line: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut start = 0;
    let mut is_command = false;
    for (offset, character) in line.char_indices() {
        if character == '`' {
            let rest = &line[offset..];
            is_command = !is_command && (rest.starts_with("`paramcheck ") || rest.starts_with("`--"));
        } else if character == ' ' && !is_command {
            words.push(&line[start..offset]);
            start = offset + 1;
        }
    }
    words.push(&line[start..]);
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    const NARROW: Margins = Margins { indent: 2, width: 16 };

    #[test]
    fn untrusted_text_never_starts_a_line() {
        assert_eq!(NARROW.wrap("a\nproved four more words"), "  a\\nproved four\n    more words\n");
    }

    #[test]
    fn commands_are_not_broken() {
        assert_eq!(
            NARROW.wrap("try `--fairness strong`, or not"),
            "  try\n    `--fairness strong`,\n    or not\n"
        );
        assert_eq!(words("`a b` `paramcheck c d` e"), ["`a", "b`", "`paramcheck c d`", "e"]);
        assert_eq!(NARROW.wrap("  paramcheck ring.rs --size 3"), "    paramcheck ring.rs --size 3\n");
    }
}
