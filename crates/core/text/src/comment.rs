//! Embeds arbitrary text in the comments of other languages, so that it can neither end the comment nor begin
//! another.
//!
//! The text comes from models (names and terms) and from the command line (file names). There is one function
//! per comment syntax.

/// The maximum number of characters of text in a comment line. MONA rejects comments longer than 8,192 bytes.
const MAX_LINE_CHARS: usize = 1_000;

/// Returns one line comment for each line of `text`, splitting very long lines. Each comment starts with
/// `mark`, such as `"// "`, `"-- "` or `"# "`.
pub fn lines(mark: &str, text: &str) -> String {
    let mut comments = String::new();
    for line in text.lines() {
        let line = one_line(line);
        let mut rest = line.as_str();
        loop {
            let end = rest.char_indices().nth(MAX_LINE_CHARS).map_or(rest.len(), |(at, _)| at);
            let (part, after) = rest.split_at(end);
            comments.push_str(format!("{mark}{part}").trim_end());
            comments.push('\n');
            rest = after;
            if rest.is_empty() {
                break;
            }
        }
    }
    comments
}

/// Like [`one_line`], but truncates a very long text.
pub fn brief_line(text: &str) -> String {
    let mut characters = text.chars();
    let mut line = one_line(&characters.by_ref().take(MAX_LINE_CHARS).collect::<String>());
    if characters.next().is_some() {
        line.push('…');
    }
    line
}

/// Makes `text` safe for a line comment by replacing control characters with spaces.
pub fn one_line(text: &str) -> String {
    crate::printable::replace(text, ' ')
}

/// Returns a multi-line C or Promela comment with the lines of `text`.
pub fn block(text: &str) -> String {
    format!("/*\n{} */\n", lines(" * ", &without_delimiters(text)))
}

/// Returns a single-line C or Promela comment.
pub fn remark(text: &str) -> String {
    format!("/* {} */", in_block(text))
}

/// Makes `text` a single line that is safe between `/*` and `*/` in C and Promela.
pub fn in_block(text: &str) -> String {
    one_line(&without_delimiters(text))
}

/// Breaks up comment delimiters, C trigraphs and line continuations.
fn without_delimiters(text: &str) -> String {
    // Backslashes come first, because the slash that replaces one may complete a delimiter.
    text.replace('\\', "/").replace("*/", "* /").replace("/*", "/ *").replace("??", "? ?")
}

/// Makes `text` safe between `<!--` and `-->` in XML.
pub fn in_xml(text: &str) -> String {
    // Two hyphens in a row end the comment.
    text.replace("--", "- - ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_text_escapes_its_comment() {
        assert_eq!(lines("-- ", "a\n\nb\rc"), "-- a\n--\n-- b c\n");
        let long = "ν".repeat(2 * MAX_LINE_CHARS + 1);
        let found = lines("# ", &format!("{long}\na"));
        assert_eq!(found.lines().map(|line| line.chars().count()).collect::<Vec<_>>(), [1_002, 1_002, 3, 3]);
        assert_eq!(found.replace("# ", "").replace('\n', ""), format!("{long}a"));
        assert_eq!(brief_line(&long).chars().count(), MAX_LINE_CHARS + 1);
        assert_eq!(brief_line("a\nb"), "a b");
        assert_eq!(block("a*/ b\n??/"), "/*\n * a* / b\n * ? ?/\n */\n");
        assert_eq!(remark("/*\na\\\n*/"), "/* / * a/ * / */");
        assert_eq!(remark("*\\ a \\*"), "/* * / a / * */");
        assert!(!remark("*//*/**/").trim_end_matches("*/").contains("*/"));
        for text in ["-->", "--->", "----"] {
            assert!(!in_xml(text).contains("--"), "{text}");
        }
    }
}
