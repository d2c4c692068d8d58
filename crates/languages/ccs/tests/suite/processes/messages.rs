//! Diagnostics for processes: the invalid files of the corpus, and arbitrary input, which must not cause a panic.

use std::path::Path;

use paramcheck_ccs::syntax::{Language, load};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{count, first_seed};
use paramcheck_text::diagnostic::codes;
use paramcheck_text::diagnostic::render::render;
use paramcheck_text::source::SourceFile;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::{FileFailurePersistence, RngSeed};

use super::{language_of, text};

fn codes_of(text: &str, language: Language) -> Vec<&'static str> {
    load(text, language).diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect()
}

#[test]
fn codes_are_distinct_and_ascending() {
    for (list, prefix) in [
        (paramcheck_ccs::syntax::codes::syntax::ALL, "E03"),
        (paramcheck_ccs::syntax::codes::meaning::ALL, "E04"),
        (codes::calls::ALL, "E05"),
    ] {
        let ids: Vec<&str> = list.iter().map(|code| code.id).collect();
        let (errors, warnings): (Vec<&str>, Vec<&str>) = ids.iter().partition(|id| id.starts_with('E'));
        assert!(
            [&errors, &warnings].iter().all(|ids| ids.windows(2).all(|pair| pair[0] < pair[1])),
            "{ids:?}"
        );
        assert!(
            errors.iter().all(|id| id.starts_with(prefix)) && warnings.iter().all(|id| id.starts_with("W04"))
        );
    }
}

#[test]
fn bad_files_are_told_what_is_bad() {
    let mut shown = String::new();
    for case in corpus::cases("ccs/bad") {
        let name = &case.file;
        let text = text(&std::format!("../bad/{}", case.file));
        let loaded = load(&text, language_of(Path::new(name)));
        let file = SourceFile::new(name, text);
        for diagnostic in &loaded.diagnostics {
            shown.push_str(&(render(&file, diagnostic) + "\n\n"));
        }
    }
    insta::assert_snapshot!(shown);
}

#[test]
fn a_deep_formula_is_rejected() {
    let deep = format!("system a.0; check p = ltl {}did a;", "X ".repeat(300));
    assert!(load(&deep, Language::Ccs).diagnostics[0].message.contains("the formula is nested too deeply"));
}

#[test]
fn too_many_peers_are_rejected() {
    let text = |count: usize| {
        let actions: Vec<String> = (0..count).map(|peer| std::format!("a@p{peer}")).collect();
        std::format!("system {};", actions.join("; "))
    };
    assert_eq!(codes_of(&text(500), Language::Chor), [""; 0]);
    assert_eq!(codes_of(&text(501), Language::Chor), ["E0413"]);
}

/// The words and symbols of both languages.
const WORDS: [&str; 40] = [
    "system",
    "check",
    "always",
    "eventually",
    "deadlock",
    "did",
    "can",
    "terminated",
    "tau",
    "a",
    "b",
    "'",
    "P",
    "Q",
    "=",
    ";",
    ";",
    ".",
    ".",
    "0",
    "+",
    "|",
    "||",
    "[",
    "]",
    "|[a]|",
    "(",
    ")",
    "*(",
    "@",
    "@x",
    "@[x,y]",
    "\\",
    "{",
    "}",
    "^",
    "2",
    "/",
    "!",
    "&",
];

fn config(cases: u32) -> ProptestConfig {
    let persistence = FileFailurePersistence::Off;
    ProptestConfig {
        cases,
        failure_persistence: Some(Box::new(persistence)),
        rng_seed: RngSeed::Fixed(first_seed()),
        ..ProptestConfig::default()
    }
}

proptest! {
    #![proptest_config(config(count(100, 1_000) as u32))]

    #[test]
    fn any_words_are_read(words in prop::collection::vec(select(&WORDS[..]), 0..60), is_chor: bool) {
        let text = words.join(" ");
        check_total(&text, if is_chor { Language::Chor } else { Language::Ccs });
    }

    #[test]
    fn any_text_is_read(text in "\\PC{0,80}", is_chor: bool) {
        check_total(&text, if is_chor { Language::Chor } else { Language::Ccs });
    }

    #[test]
    fn damaged_models_are_read(file: Index, at: Index, end: Index, word in select(&WORDS[..])) {
        let names: Vec<String> = super::models().map(|(name, _)| name).collect();
        let name = file.get(&names);
        let text = text(name);
        let letters: Vec<char> = text.chars().collect();
        let one = at.index(letters.len());
        let two = end.index(letters.len());
        let from = one.min(two);
        let to = one.max(two).min(one.min(two) + 5);
        let damaged: String = letters[..from].iter().chain(&word.chars().collect::<Vec<_>>()).chain(&letters[to..]).collect();
        check_total(&damaged, language_of(Path::new(name)));
    }
}

/// Asserts that loading yields either an error or a system, and that every diagnostic can be rendered.
fn check_total(text: &str, language: Language) {
    let loaded = load(text, language);
    let has_errors = loaded.diagnostics.iter().any(paramcheck_text::diagnostic::Diagnostic::is_error);
    assert_eq!(loaded.system.is_none(), has_errors);
    let file = SourceFile::new("model", text);
    for diagnostic in &loaded.diagnostics {
        render(&file, diagnostic);
    }
}
