//! Parsing and printing of models: the corpus, diagnostics for typical mistakes, and property-based tests.

use std::path::PathBuf;
use std::sync::LazyLock;

use paramcheck_driver::codes::explanation;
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

/// The indented lines that follow a heading in an explanation.
fn example(explanation: &str, heading: &str) -> String {
    let (_, after) = explanation.split_once(heading).unwrap();
    let lines = after.trim_start_matches('\n').lines().take_while(|line| line.starts_with("    "));
    lines.map(|line| std::format!("{}\n", &line[4..])).collect()
}

#[test]
fn examples_in_explanations_give_their_codes() {
    for code in paramcheck_rewriting_syntax::codes::ALL {
        if matches!(code.id, "E0107" | "E0108") {
            continue; // too long to be shown in full
        }
        let found = |heading: &str| {
            let mut text = example(explanation(code), heading);
            assert!(!text.is_empty(), "{}: no example for {heading}", code.id);
            let is_statement = text.starts_with("states") || text.starts_with("idle");
            if is_statement {
                text = std::format!("component C {{ {text} }}");
            }
            parse(&text).diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect::<Vec<_>>()
        };
        let wrong = found("Wrong:\n");
        assert!(!wrong.is_empty() && wrong.iter().all(|id| *id == code.id), "{}: {wrong:?}", code.id);
        assert_eq!(found("Right:\n"), [""; 0], "{}", code.id);
    }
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
fn slips_in_components() {
    let shown = messages(&[
        "component Node {\n  states idle, busy\n  init idle;\n}",
        "component Node {\n  states idle busy;\n  init idle;\n}",
        "component Node {\n  state idle, busy;\n  init idle;\n}",
        "component Node {\n  states idle, busy;\n  idle -in> busy;\n  busy out-> idle;\n  busy -out idle;\n}",
        "component Node {\n  states a, b;\n  a --> b;\n  a -> p -> b;\n  a b;\n  a - b;\n}",
        "component Node {\n  states idle;\n  init idle;\n\nRing() <- new x . (Node(x));",
        "component Node { states idle; init idle; } }",
        "component system { states new, old; init old; }",
        "component { states idle; init; }",
        "component Node states idle; init idle; }",
        "Component Node { states idle; init idle; }",
        "component Node { states 1st, 2; }",
        "final idle;",
    ]);
    insta::assert_snapshot!(shown);
}

#[test]
fn slips_in_rules() {
    let shown = messages(&[
        "Ring() <- new x . (Chain(x))\nChain(x) <- (Node(x));",
        "Ring() = new x . (Node(x));\nA() -> B();\nC() <= B();\nD() := B();",
        "Chain(x) new y . (Node(x));\nRing <- (Node(x));",
        "Ring() <- new x, y <out(x) in(y)> (Node(x), Node(y));\nRing() <- new x y . (Node(x), Node(y));",
        "Ring() <- new x, y . <out(x) in(y) (Node(x), Node(y));",
        "Ring() <- new x, y . <out(x in(y)> (Node(x), Node(y);",
        "Ring() <- new x, y . <out(x), in(y)> (Node(x), Node(y));",
        "Ring() <- new x, y . <out(x) in(y) | in(x)> (Node(x) Node(y));",
        "Ring() <- new x . <out(x)>;\nA() <- ();\nB() <- | (Node(x));",
        "Chain(x) <- new y . Node(x), Chain(y);",
        "Chain(x) <- <out(x) in(y)> new y . forbid <b(x)> <in(x)> (Node(x)) forbid <a(x)>;",
        "Chain(x) <- νy . (Node(x), Chain(y)) || (Node(x));",
        "Chain(x) <- (Node[](x));\nChain(x) <- (Node[busy(x));",
        "link pass(x, y) <- <give(x) get(y)>;\nlink pass = <give(x)>;\nlink p(x) = (Node(x));",
        "system Ring();",
        "rule Chain(x) <- (Node(x));\n<out(x)>;",
        "Ring() <- exists x . <out(x)> (Node(x));",
    ]);
    insta::assert_snapshot!(shown);
}

#[test]
fn slips_in_errors() {
    let shown = messages(&[
        "error crowd = #busy = 2;\nerror a = #b => 2;\nerror a = #b =< 2;\nerror a = #b <> 2;",
        "error crowd = #busy >= 2 && !deadlock || #idle == 0;\nerror a = not b and c or d;",
        "error a = #b >= 99999999999999999999;",
        "error crowd = (#a >= 2 | #b >= 1;\nerror = #a >= 2;\nerror a #b >= 2;\nerror a <- #b >= 2;",
        "error far = wsks { ex1 x: x in busy;",
        "critical #busy, ;\ncritical;",
        "invariant crowd = #busy < 2;\nsafety a = #busy < 2;",
    ]);
    insta::assert_snapshot!(shown);
}

#[test]
fn slips_in_formulas_over_components() {
    let shown = messages(&[
        "error a = wsks { exists x, y x in busy };\nerror a = wsks { ex1 x y: x = y };\nerror a = wsks { ex1 x. x in b };",
        "error a = wsks { busy(x) };\nerror a = wsks { x == y };\nerror a = wsks { x not in b };\nerror a = wsks { X subset Y };",
        "error a = wsks { ex1 x: #busy >= 2 };\nerror a = wsks { deadlock };\nerror a = wsks { x };\nerror a = wsks { ex1 x: };",
        "error a = wsks { x = y -> y = x && x in b <-> y in b };\nerror a = wsks { a = b => c = d <=> e = f };",
        "error a = wsks { a = b <=> c = d <=> e = f };\nerror a = wsks { not a = b or (c in d };",
        "error a = wsks { a = b c = d };\nerror a = wsks { a = b) & c = d };\nerror a = wsks { a = b; };\nerror a = wsks { };",
        "error a = wsks { ∃x: x ∈ busy };\nerror a = wsks { all1 in, true: in in true };\nerror a = wsks { { x = y } };",
        "error a = wsks { EX1 x: x in b };\nerror a = wsks { wsks { true } };\nerror a = wsks { X <= Y };",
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
fn names_in_quotes() {
    let shown = messages(&[
        "component Cell { states \"a\", \"b\"; init \"a\"; a -> b; }",
        "component Cell {\n  states \"empty\",\n    full,\n    \"closed\";\n  init 'empty';\n  \"empty\" -\"put\"-> \"full\";\n}",
        "component Cell { states \"a, b\"; init `a`; final \u{201c}b\u{201d}, \u{2018}a\u{2019}; }",
        "Chain(\"x\", \"z\") <- new \"y\" . <pass(\"x\", \"y\")> (Cell(x), Chain(y, \"z\"));",
        "critical \"busy\", \"Node.idle\";",
        "component Cell { states \"a\" \"b\"; init \"c; }",
        &format!("component Cell {{ states {}\"z\"; }}", "\"state\", ".repeat(20)),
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
        assert!(diagnostic.help.as_ref().unwrap().contains(&format!("'NAME = {formula}")), "{diagnostic:?}");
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
