//! The prose linter: documents, comments and messages use the terms of `words.txt`.
//!
//! Code blocks, text in backquotes, format placeholders and link targets are not prose. Neither are the models in
//! `tests/cases`, which are test inputs, or the strings of tests.

use std::fs;
use std::sync::LazyLock;

use regex::{Captures, Regex};

use super::{project_files, root};

/// A discouraged wording and its replacement.
struct Rule {
    pattern: Regex,
    advice: &'static str,
}

fn regex(pattern: &str) -> Regex {
    Regex::new(pattern).unwrap()
}

static RULES: LazyLock<Vec<Rule>> = LazyLock::new(|| {
    let lines = include_str!("words.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let rule = |line: &'static str| {
        let (words, advice) = line.split_once(" => ").unwrap();
        Rule { pattern: regex(&format!(r"(?i-u)\b{{start-half}}(?:{words})\b")), advice }
    };
    lines.map(rule).collect()
});

/// The comments and literals of Rust, which must be matched together because each may contain the other's marks.
static RUST_TOKEN: LazyLock<Regex> =
    LazyLock::new(|| regex(r##"(?s)//[^\n]*|r#".*?"#|r"[^"]*"|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])'"##));
static MODEL_COMMENT: LazyLock<Regex> = LazyLock::new(|| regex(r"(?s)(?://|--|# )[^\n]*|/\*.*?\*/"));
static CODE: LazyLock<Regex> =
    LazyLock::new(|| regex(r"(?s)```.*?```|`[^`\n]*`|\{[a-zA-Z0-9_:?#.<>]*\}|\]\([^)\n]*\)"));
/// The first line of a doc comment, if it starts with an interrogative instead of a noun phrase or a verb.
static INTERROGATIVE: LazyLock<Regex> = LazyLock::new(|| {
    regex(r"(?m)(?:\A|^ *(?:[^/ \n][^\n]*)?\n) *//[/!] (What|Who|Why|Where|How|When|Which) ")
});

/// Reduces code to its line breaks, so that line numbers stay the same.
fn blank(code: &str) -> String {
    format!("~{}", "\n".repeat(code.matches('\n').count()))
}

/// Keeps the matches of `pattern` that are prose, and blanks the rest of `text`.
fn keep(text: &str, pattern: &Regex, is_prose: impl Fn(&str) -> bool) -> String {
    let (mut kept, mut end) = (String::new(), 0);
    for found in pattern.find_iter(text).filter(|found| is_prose(found.as_str())) {
        kept += &blank(&text[end..found.start()]);
        kept += found.as_str();
        end = found.end();
    }
    kept
}

/// The prose of a file, or `None` for a kind of file that has none.
fn prose(path: &str, text: &str) -> Option<String> {
    let is_test = path.split(['/', '.']).any(|part| part == "tests");
    let prose = match path.rsplit_once('.')?.1 {
        "md" | "html" => text.to_owned(),
        // Text in JSX is not quoted, so all of a component counts.
        "tsx" => text.to_owned(),
        _ if path.starts_with("examples/") || path.contains("/templates/") => {
            keep(text, &MODEL_COMMENT, |_| true)
        }
        "rs" | "ts" => {
            keep(text, &RUST_TOKEN, |token| token.starts_with("//") || !is_test && token.contains(' '))
        }
        _ => return None,
    };
    Some(CODE.replace_all(&prose, |code: &Captures<'_>| blank(&code[0])).into_owned())
}

fn findings(path: &str, text: &str) -> Vec<String> {
    let Some(prose) = prose(path, text) else { return Vec::new() };
    let line = |text: &str, offset: usize| text[..offset].matches('\n').count() + 1;
    let mut findings = Vec::new();
    for Rule { pattern, advice } in RULES.iter() {
        for found in pattern.find_iter(&prose) {
            findings.push(format!(
                "{path}:{}: `{}`: use {advice}",
                line(&prose, found.start()),
                found.as_str()
            ));
        }
    }
    for found in INTERROGATIVE.captures_iter(text).filter_map(|found| found.get(1)) {
        findings.push(format!("{path}:{}: start with a noun phrase or a verb", line(text, found.start())));
    }
    findings
}

#[test]
fn prose_uses_the_standard_terms() {
    let mut paths = project_files();
    paths.retain(|path| !path.starts_with("tests/cases/") || path.ends_with("/README.md"));
    assert!(paths.len() > 1000);
    let texts = paths.iter().filter_map(|path| Some((path, fs::read_to_string(root().join(path)).ok()?)));
    let findings: Vec<_> = texts.flat_map(|(path, text)| findings(path, &text)).collect();
    assert!(findings.is_empty(), "\n{}", findings.join("\n"));
}

#[test]
fn the_linter_finds_words_in_prose_only() {
    let count = |path, text| findings(path, text).len();
    assert_eq!(
        findings("a.md", "```\nlearnt\n```\nIt waits in vain."),
        ["a.md:4: `in vain`: use starves; without success"]
    );
    assert_eq!(count("a.md", "`everybody` and [a link](question.md)"), 0);
    assert_eq!(count("a.md", "**Trap:** Everybody loops for ever."), 3);
    assert_eq!(count("a.rs", "let question = '\"'; // a live property\nf(\"no {answer} at all\");"), 1);
    assert_eq!(count("a.rs", "f(\"the call was \\\n refused\");"), 1);
    assert_eq!(count("a/tests.rs", "f(\"the call was refused\");"), 0);
    assert_eq!(count("a.rs", "}\n\n/// What it found.\n/// When it ends, it stops.\nstruct A;"), 1);
    assert_eq!(count("examples/a.rws", "error crowd = #busy > 1; // a crowd"), 1);
}
