//! Sanitizes untrusted text, so that it can neither start an output line nor control the terminal.
//!
//! Models, file names, traces and certificates may come from anyone. There are two defenses. First, such text
//! is reduced to a single printable line where it enters a message: by [`escape`], by
//! [`excerpt`](crate::reading::excerpt) for a part of a model, and by [`blank_json`] for a whole document.
//! Second, all output passes through [`filter`], which cannot distinguish forged line breaks from real ones
//! but escapes the other control characters.

use std::borrow::Cow;
use std::fmt::Write;

/// Whether `character` can break a line, control a terminal or reorder the text around it: C0 and C1 controls,
/// DEL, the line and paragraph separators, and Unicode's `Bidi_Control` characters.
pub fn is_control(character: char) -> bool {
    character.is_control()
        || matches!(character, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

/// Escapes control characters in Rust syntax, such as `\n` and `\u{1b}`. Escaping twice is the same as
/// escaping once.
pub fn escape(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        match is_control(character) {
            true => escaped.extend(character.escape_default()),
            false => escaped.push(character),
        }
    }
    escaped
}

/// Replaces each control character by `replacement`.
pub fn replace(text: &str, replacement: char) -> String {
    text.chars().map(|character| if is_control(character) { replacement } else { character }).collect()
}

/// Whether output may contain color sequences.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Color {
    /// Color sequences are allowed.
    On,
    /// The output is plain text.
    Off,
}

/// Escapes the control characters of finished output, except LF and tabs. Color sequences (`ESC [ … m`) are kept
/// with [`Color::On`]. Escapes have the form `\u009b`, so a JSON document keeps its value.
pub fn filter(output: &str, color: Color) -> Cow<'_, str> {
    let is_color = |rest: &str| {
        let parameters = rest.strip_prefix("\u{1b}[");
        parameters.is_some_and(|rest| {
            rest.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';').starts_with('m')
        })
    };
    let mut filtered = String::new();
    let mut copied = 0;
    for (at, character) in output.char_indices() {
        let is_allowed = || matches!(character, '\n' | '\t') || color == Color::On && is_color(&output[at..]);
        if is_control(character) && !is_allowed() {
            let _ = write!(filtered, "{}\\u{:04x}", &output[copied..at], u32::from(character));
            copied = at + character.len_utf8();
        }
    }
    if copied == 0 { Cow::Borrowed(output) } else { Cow::Owned(filtered + &output[copied..]) }
}

/// Replaces the control characters in the strings of a JSON document by spaces, whether or not they are
/// escaped. Byte offsets and syntax errors are preserved.
pub fn blank_json(json: &str) -> Cow<'_, str> {
    let mut blanked = String::new();
    let mut copied = 0;
    let mut is_in_string = false;
    let mut characters = json.char_indices();
    while let Some((at, character)) = characters.next() {
        is_in_string ^= character == '"';
        let length = match character {
            _ if !is_in_string => continue,
            '\\' => match characters.next() {
                Some((_, 'b' | 'f' | 'n' | 'r' | 't')) => 2,
                Some((_, 'u')) if json.get(at + 2..at + 6).and_then(hexadecimal).is_some_and(is_control) => 6,
                _ => continue,
            },
            // An unescaped C0 control is a syntax error.
            ' '.. if is_control(character) => character.len_utf8(),
            _ => continue,
        };
        let _ = write!(blanked, "{}{:length$}", &json[copied..at], "");
        copied = at + length;
    }
    if copied == 0 { Cow::Borrowed(json) } else { Cow::Owned(blanked + &json[copied..]) }
}

/// Returns the character with this hexadecimal code.
fn hexadecimal(digits: &str) -> Option<char> {
    char::from_u32(digits.chars().try_fold(0, |code, digit| Some(code * 16 + digit.to_digit(16)?))?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escaped_text_is_one_printable_line() {
        let escaped = escape("ν\r\n\u{1b}[2J\u{7f}\u{9b}\u{2028}\u{202e}");
        assert_eq!(escaped, r"ν\r\n\u{1b}[2J\u{7f}\u{9b}\u{2028}\u{202e}");
        assert_eq!(escape(&escaped), escaped);
    }

    #[test]
    fn only_lines_tabs_and_colors_pass_the_filter() {
        let output = "\u{1b}[1;31ma\u{1b}[0m\t\u{1b}[2J\r\u{9b}ν\n";
        assert_eq!(filter(output, Color::On), "\u{1b}[1;31ma\u{1b}[0m\t\\u001b[2J\\u000d\\u009bν\n");
        assert_eq!(filter(output, Color::Off), "\\u001b[1;31ma\\u001b[0m\t\\u001b[2J\\u000d\\u009bν\n");
    }

    #[test]
    fn only_control_characters_in_json_strings_are_blanked() {
        assert_eq!(blank_json("{\n\"a\\n\\u001Bb\u{2028}\": 1}"), "{\n\"a        b   \": 1}");
        for unchanged in [r#"["\\n", "\"", "\u0041", "\u+00a", "\u00"#, "\"\n\"", "\\n\u{85}", "\"\\"] {
            assert_eq!(blank_json(unchanged), unchanged);
        }
    }
}
