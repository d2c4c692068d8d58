//! Expands the wildcards `*` and `?` in a file name, which the shells of Windows leave to the program.

use std::ffi::OsString;
use std::path::PathBuf;

use glob::{MatchOptions, Pattern};

/// Whether `word` has a wildcard. No file name on Windows contains one.
pub(super) fn is_pattern(word: &str) -> bool {
    word.contains(['*', '?'])
}

/// Returns the paths that match `pattern` in alphabetical order, or else the pattern itself, as a POSIX shell does.
/// Case is ignored, and brackets are ordinary characters.
pub(super) fn expand(pattern: &str) -> Vec<OsString> {
    let mut escaped = String::new();
    for character in pattern.chars() {
        match character {
            '[' | ']' => escaped += &Pattern::escape(&character.to_string()),
            _ => escaped.push(character),
        }
    }

    let options =
        MatchOptions { case_sensitive: false, require_literal_leading_dot: true, ..MatchOptions::new() };
    let matches = glob::glob_with(&escaped, options).into_iter().flatten().flatten();
    let mut words: Vec<OsString> = matches.map(PathBuf::into_os_string).collect();
    if words.is_empty() {
        words.push(pattern.into());
    }
    words
}

#[cfg(test)]
#[allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_names_the_visible_files_that_match() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| folder.path().join(name).into_os_string();
        for name in ["b.rws", "a.RWS", "a[1].rws", "a1.rws", ".hidden.rws", "c.ccs"] {
            std::fs::write(path(name), "").unwrap();
        }

        for (pattern, names) in [
            ("*.rws", &["a.RWS", "a1.rws", "a[1].rws", "b.rws"][..]),
            ("?.???", &["a.RWS", "b.rws", "c.ccs"]),
            ("a[1].*", &["a[1].rws"]),
            ("*.labs", &["*.labs"]),
            ("***", &["***"]),
        ] {
            let expected: Vec<_> = names.iter().map(|name| path(name)).collect();
            assert_eq!(expand(path(pattern).to_str().unwrap()), expected, "{pattern}");
        }
    }
}
