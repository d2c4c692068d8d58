//! Parsing and printing of models: the corpus, the rendering of unusual lines, and property-based tests.

use std::path::PathBuf;
use std::sync::LazyLock;

use paramcheck_rewriting_syntax::ast::data::SafetyKind;
use paramcheck_rewriting_syntax::parser::parse_safety;
use paramcheck_rewriting_syntax::{format, parse, print};
use paramcheck_test_support::root;
use paramcheck_text::diagnostic::render::render;
use paramcheck_text::source::SourceFile;
use same_tree::same_tree;

mod generate;
mod properties;
mod same_tree;

/// The models under `tests/cases` with their texts.
fn corpus() -> &'static [(PathBuf, String)] {
    static FILES: LazyLock<Vec<(PathBuf, String)>> = LazyLock::new(read_corpus);
    &FILES
}

fn read_corpus() -> Vec<(PathBuf, String)> {
    let root = root().join("tests/cases/rewriting");
    let mut files = Vec::new();
    for folder in [
        "table1",
        "topologies",
        "classic",
        "bad",
        "quantified",
        "quantified/bad",
        "structure",
        "liveness",
        "variables",
    ] {
        for entry in std::fs::read_dir(root.join(folder)).unwrap() {
            let path = entry.unwrap().path();
            if path.extension().is_some_and(|extension| extension == "rs" || extension == "rws") {
                let text = std::fs::read_to_string(&path).unwrap();
                files.push((path, text));
            }
        }
    }
    files.sort();
    assert!(files.len() >= 57, "the corpus is incomplete: {} files", files.len());
    files
}

#[test]
fn the_corpus_is_read_without_diagnostics() {
    for (path, text) in corpus() {
        let parsed = parse(text);
        assert!(parsed.diagnostics.is_empty(), "{}: {:#?}", path.display(), parsed.diagnostics);
    }
}

#[test]
fn the_corpus_survives_printing() {
    for (path, text) in corpus() {
        let model = parse(text).model;
        let printed = print(&model);
        let again = parse(&printed);
        assert!(again.diagnostics.is_empty(), "{}: {:#?}", path.display(), again.diagnostics);
        assert!(same_tree(&model, &again.model), "{}:\n{printed}", path.display());
        assert_eq!(print(&again.model), printed);
        assert!(printed.lines().all(|line| line.chars().count() <= 100), "{printed}");
    }
}

#[test]
fn the_corpus_survives_formatting() {
    for (path, text) in corpus() {
        let formatted = format(text).unwrap();
        properties::assert_formatted(text, &formatted, &path.display().to_string());
    }
}

#[test]
fn primes_may_appear_after_the_first_letter() {
    let text = include_str!("../../../../../../tests/cases/rewriting/syntax/prime-inside.rws");
    let primes = ["x'y", "x''y", "x'y'", "x'1", "x'_"].map(|name| text.replace("x'y", name));
    for text in &primes {
        let formatted = format(text).unwrap();
        assert!(same_tree(&parse(text).model, &parse(&formatted).model), "{text}");
    }
    assert!(format(&text.replace("x'y", "'xy")).is_err());
}

#[test]
fn formatted_text_is_pleasant() {
    let (_, text) = corpus().iter().find(|(path, _)| path.ends_with("alt-philo-asym.rws")).unwrap();
    let formatted = format(text).unwrap();
    insta::assert_snapshot!(formatted);
}

#[test]
fn codes_are_distinct_and_ascending() {
    let ids: Vec<&str> = paramcheck_rewriting_syntax::codes::ALL.iter().map(|code| code.id).collect();
    assert!(ids.windows(2).all(|pair| pair[0] < pair[1]), "{ids:?}");
    assert!(ids.iter().all(|id| id.starts_with("E01")));
}

/// Every text with the diagnostics reported on it.
fn messages(texts: &[&str]) -> String {
    let mut shown = String::new();
    for text in texts {
        let file = SourceFile::new("model.rs", *text);
        let diagnostics = parse(text).diagnostics;
        assert!(!diagnostics.is_empty(), "nothing is said about {text}");
        shown.push_str(&std::format!("{0}\n{text}\n{0}\n", "=".repeat(60)));
        for diagnostic in diagnostics {
            shown.push_str(&render(&file, &diagnostic));
            shown.push_str("\n\n");
        }
    }
    shown
}

#[test]
fn deep_formulas_over_components() {
    let shown = messages(&[
        &format!("error a = wsks {{ {}x = y }};", "!".repeat(201)),
        &format!("error a = wsks {{ {}x = y }};", "x in a => ".repeat(201)),
    ]);
    insta::assert_snapshot!(shown);
}

#[test]
fn unreadable_characters() {
    let shown = messages(&[
        "error crowd = #busy ≥ 2;",
        "component Node { states idle; init idle; /* to be done }",
        "system \"Ring\";\n@@@ $$",
        "system Ri\u{200b}ng;\u{fffd}\u{7}",
        "component Node { states a; a −p→ a; }",
    ]);
    insta::assert_snapshot!(shown);
}

#[test]
fn a_definition_may_be_given_alone() {
    for text in ["crowd = #busy >= 2", "error crowd = #busy >= 2;", "\tcrowd=#busy>=2 // many"] {
        let (definition, diagnostics) = parse_safety(text, SafetyKind::Error);
        assert_eq!(diagnostics, []);
        let shown = print(&paramcheck_rewriting_syntax::ast::Model {
            items: vec![paramcheck_rewriting_syntax::ast::Item::Safety(definition.unwrap())],
        });
        assert_eq!(shown, "error crowd = #busy >= 2;\n");
    }
    let (definition, diagnostics) = parse_safety("x = wsks { ex1 y: y in b }", SafetyKind::Error);
    assert!(definition.is_some() && diagnostics.is_empty());
    for text in ["", "crowd", "crowd = ", "crowd = #busy >= 2 error", "a = #b >= 1; c = #d >= 1", "= #b > 1"]
    {
        let (definition, diagnostics) = parse_safety(text, SafetyKind::Error);
        assert!(definition.is_none() && diagnostics.len() == 1, "{text}: {diagnostics:?}");
    }
    // For a bare formula, the diagnostic reports the missing name.
    for text in ["#busy >= 2", "(#busy >= 2)", "!deadlock  // no"] {
        let (_, diagnostics) = parse_safety(text, SafetyKind::Error);
        let formula = text.split("  //").next().unwrap();
        let [diagnostic] = &diagnostics[..] else { panic!("{text}: {diagnostics:?}") };
        assert!(diagnostic.help.as_ref().unwrap().contains(&format!("`NAME = {formula}")), "{diagnostic:?}");
    }
    let (definition, diagnostics) = parse_safety("crowd = #busy = 2", SafetyKind::Error);
    assert!(definition.is_some() && diagnostics.len() == 1);
}

#[test]
fn formatted_protocols_fit_in_80_columns() {
    let protocols = corpus().iter().filter(|(path, _)| path.parent().unwrap().ends_with("variables"));
    let mut count = 0;
    for (path, text) in protocols {
        let formatted = format(text).unwrap();
        let mut code = formatted.lines().map(|line| line.split("//").next().unwrap().trim_end());
        assert!(code.all(|line| line.chars().count() <= 80), "{}:\n{formatted}", path.display());
        count += 1;
    }
    assert!(count >= 46, "{count}");
}
