//! The front end is written once: it names no language, and each shared concept has one definition.

use itertools::Itertools;

use super::files;

/// The folders that must work for every language.
const GENERIC: [&str; 5] =
    ["src/", "crates/interface/", "crates/driver/", "crates/picture/", "crates/language-server/"];
/// The other folders of the front end.
const SPECIFIC: [&str; 4] =
    ["crates/languages/", "crates/verdict/", "crates/explanation/", "crates/web-server/"];

/// The files in `folders`, without tests.
pub(super) fn sources(folders: &[&str]) -> Vec<(String, String)> {
    let is_test = |name: &str| name.ends_with("tests.rs") || name.contains("/tests/");
    let mut found = files();
    found.retain(|(name, _)| folders.iter().any(|folder| name.starts_with(folder)) && !is_test(name));
    assert!(found.len() >= folders.len());
    found
}

pub(super) fn words(text: &str) -> impl Iterator<Item = &str> + Clone {
    text.split(|c: char| !c.is_alphanumeric() && c != '_').filter(|word| !word.is_empty())
}

/// The names of the files in `folders` whose text satisfies `has`.
pub(super) fn files_with(folders: &[&str], has: impl Fn(&str) -> bool) -> Vec<String> {
    sources(folders).into_iter().filter(|(_, text)| has(text)).map(|(name, _)| name).collect()
}

#[test]
fn generic_code_names_no_language() {
    let names_one = |text: &str| {
        let text = text.to_lowercase();
        ["labs", "rcheck", "r-check", "sliver"].iter().any(|name| text.contains(name))
            || words(&text).any(|word| word == "ccs" || word.starts_with("chor"))
    };
    assert_eq!(files_with(&GENERIC, names_one), [""; 0]);
    assert!(!files_with(&SPECIFIC, names_one).is_empty());
}

#[test]
fn only_main_knows_the_list_of_languages() {
    let code = |text: &str| text.lines().filter(|line| !line.starts_with("//!")).join("\n");
    assert_eq!(files_with(&GENERIC, |text| code(text).contains("paramcheck_languages")), ["src/main.rs"]);
}

#[test]
fn languages_do_not_import_each_other() {
    let languages = ["rewriting", "process", "labs", "rcheck"];
    for (own, other) in languages.iter().cartesian_product(languages).filter(|(own, other)| *own != other) {
        let folder = format!("crates/languages/src/{own}");
        assert_eq!(files_with(&[&folder], |text| text.contains(&format!("crate::{other}"))), [""; 0]);
    }
}

#[test]
fn shared_types_are_defined_once() {
    for name in ["CheckResult", "Trace", "Options", "Settings", "Unknown"] {
        let defines = |text: &str| {
            words(text)
                .tuple_windows()
                .any(|(keyword, word)| matches!(keyword, "struct" | "enum") && word == name)
        };
        let found = files_with(&[&GENERIC[..], &SPECIFIC].concat(), defines);
        assert!(matches!(&found[..], [file] if file.starts_with("crates/interface/")), "{name}: {found:?}");
    }
}

#[test]
fn only_the_driver_runs_engines() {
    let found = files_with(&[&GENERIC[..], &SPECIFIC].concat(), |text| text.contains(".checker("));
    assert_eq!(found, ["crates/driver/src/check/engines.rs"]);
}
