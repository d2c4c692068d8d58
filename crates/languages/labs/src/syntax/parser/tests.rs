//! Tests of the parser: accepted syntax, precedence and diagnostics.

mod damaged;

use std::fs;
use std::path::{Path, PathBuf};

use paramcheck_text::reading::MAX_DIAGNOSTICS;
use pretty_assertions::assert_eq;

use super::input::MAX_DEPTH;
use super::{parse, parse_property};
use crate::syntax::ast::File;

fn corpus() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/cases/labs")
}

/// Returns the name and text of each model in a folder of the corpus, sorted by name.
fn models(folder: &str) -> Vec<(String, String)> {
    let mut models: Vec<(String, String)> = fs::read_dir(corpus().join(folder))
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .filter(|path| path.extension().is_some_and(|extension| extension == "labs"))
        .map(|path| {
            (path.file_name().unwrap().to_str().unwrap().to_owned(), fs::read_to_string(&path).unwrap())
        })
        .collect();
    models.sort();
    models
}

/// Returns the code and line of each diagnostic for `text`.
fn found(text: &str) -> Vec<(&'static str, usize)> {
    let line = |at: usize| text.get(..at).unwrap_or(text).matches('\n').count() + 1;
    let diagnostics = parse(text).diagnostics;
    diagnostics.iter().map(|diagnostic| (diagnostic.code.id, line(diagnostic.labels[0].span.start))).collect()
}

fn codes(text: &str) -> Vec<&'static str> {
    found(text).into_iter().map(|(code, _)| code).collect()
}

#[test]
fn the_corpus_parses() {
    let models: Vec<_> = ["models", "points"].iter().flat_map(|folder| models(folder)).collect();
    assert_eq!(models.len(), 9 + 23);
    for (name, text) in models {
        assert_eq!(parse(&text).diagnostics, [], "{name}");
    }
}

#[test]
fn syntax_errors_are_reported_on_the_right_line() {
    // The other models in the folder have semantic errors only.
    let right = [
        ("chained.labs", "E0616", 2),
        ("comma-tuples.labs", "E0612", 2),
        ("local-outside.labs", "E0619", 2),
        ("not-comparison.labs", "E0617", 2),
        ("single-bar.labs", "E0615", 2),
    ];
    let models = models("bad");
    assert_eq!(models.len(), 18);
    let mut rejected = Vec::new();
    for (name, text) in &models {
        rejected.extend(found(text).into_iter().map(|(code, line)| (name.as_str(), code, line)));
    }
    assert_eq!(rejected, right);
}

#[test]
fn codes_are_consecutive() {
    let ids: Vec<_> = crate::syntax::codes::syntax::ALL.iter().map(|code| code.id).collect();
    let expected: Vec<_> = (1..=29).map(|number| format!("E06{number:02}")).collect();
    assert_eq!(ids, expected);
}

/// Returns a system with one agent that has this behavior.
fn agent(behavior: &str) -> String {
    format!(
        "system {{ spawn = A: 1 }}\nagent A {{ interface = x: 0; y: 0  Behavior = {behavior} }}\ncheck {{ }}"
    )
}

/// Returns the debug representation of a tree, without spans.
fn shape(file: &File) -> String {
    let text = format!("{file:?}");
    let mut shape = String::new();
    let mut rest = text.as_str();
    while let Some(at) = rest.find("Span {") {
        shape.push_str(&rest[..at]);
        rest = &rest[at..];
        rest = &rest[rest.find('}').unwrap() + 1..];
    }
    shape + rest
}

/// Like [`shape`], but also omits parentheses.
fn bare_shape(file: &File) -> String {
    const OPEN: &str = "Parenthesized(";
    let mut text = shape(file);
    while let Some(at) = text.rfind(OPEN) {
        let inside = at + OPEN.len();
        let mut depth = 1;
        let length = text[inside..]
            .find(|letter| {
                depth += i32::from(letter == '(') - i32::from(letter == ')');
                depth == 0
            })
            .unwrap();
        let operand = text[inside..inside + length].to_owned();
        let kind = operand.split_once("kind: ").unwrap().1.strip_suffix(" }").unwrap();
        text.replace_range(at..=inside + length, kind);
    }
    text
}

/// Checks that `text` parses like its fully parenthesized form `explicit`.
#[track_caller]
fn means(text: &str, explicit: &str) {
    let bare = |text: &str| {
        let parsed = parse(&agent(text));
        assert_eq!(parsed.diagnostics, [], "{text}");
        bare_shape(&parsed.file)
    };
    assert_eq!(bare(text), bare(explicit), "{text}");
}

#[test]
fn process_operators_have_the_documented_precedence() {
    means("x <- 1; Skip ++ Nil || Skip", "((x <- 1; Skip) ++ Nil) || Skip");
    means("x = 0 -> x <- 1 ++ x = 1 -> x <- 0", "x = 0 -> (x <- 1 ++ (x = 1 -> x <- 0))");
    means("x = 0 => Skip; x <- 1 || Skip", "(x = 0 => ((Skip; x <- 1) || Skip))");
    means("Skip; x = 0 -> y = 0 -> Skip", "Skip; (x = 0 -> (y = 0 -> Skip))");
    means("(x = 0 -> Skip); Skip", "((x = 0 -> Skip); Skip)");
    means("x, y <- 1, 2; Skip", "(x, y <- 1, 2); Skip");
}

#[test]
fn a_parenthesis_is_a_process_or_a_part_of_a_guard() {
    means("(Behavior); Behavior", "Behavior; Behavior");
    means("(true) -> Behavior; Behavior", "true -> (Behavior; Behavior)");
    means("(1) = 1 -> Behavior; Behavior", "1 = 1 -> (Behavior; Behavior)");
    means("((1) = 1) -> Behavior", "1 = 1 -> Behavior");
    means("(true -> Behavior); Behavior", "(true -> Behavior); Behavior");
    means("Skip; (x = 3) -> y <- 1; Skip", "Skip; (x = 3 -> (y <- 1; Skip))");
    means("(x + 1) * 2 > (3) and (y = 0) -> Skip", "(((x + 1) * 2) > 3) and (y = 0) -> Skip");
    means("((((x <- 1))))", "x <- 1");
}

#[test]
fn expression_operators_have_the_documented_precedence() {
    means("x <- 1 + 2 * 3 - 4", "x <- (1 + (2 * 3)) - 4");
    means("x <- -x * 2 : 3 % 4", "x <- ((((-x) * 2) : 3) % 4)");
    means("x = 1 or y = 2 and x = 3 -> Skip", "((x = 1) or (y = 2)) and (x = 3) -> Skip");
    means("!x and !!y or !(x = 1) -> Skip", "(((!x) and (!(!y))) or (!(x = 1))) -> Skip");
    means("!x + 1 -> Skip", "!(x + 1) -> Skip");
    means("x = !y -> Skip", "x = (!y) -> Skip");
    means("x <- x of y + 1 * 2", "x <- x of (y + (1 * 2))");
    means("x of y = 1 -> Skip", "(x of y) = 1 -> Skip");
    means("x <- 2 * if x = 1 then 1 else 2 + 3", "x <- 2 * (if (x = 1) then 1 else (2 + 3))");
    means("if x then 1 else 2 = 2 -> Skip", "(if x then 1 else 2) = 2 -> Skip");
    means("x < -1 -> Skip", "x < (-1) -> Skip");
    means("{ t := x = 1 and y = 2; x <- t }", "{ t := ((x = 1) and (y = 2)); x <- t }");
}

#[test]
fn parts_may_appear_in_any_order() {
    assert_eq!(
        codes("check { }\nagent A { Behaviour = P  stigmergies = S  P = Nil  interface = x: 0 }"),
        [""; 0]
    );
    assert_eq!(codes("system { P = x <- 1  spawn = A: 1  extern = _n, _m  environment = x: _n }"), [""; 0]);
    assert_eq!(codes("stigmergy S { a, b: 0, [1, 2] c: undef link = true }"), [""; 0]);
    let text = "agent A { interface = x: {0, 1}; y: [0..3]  Behaviour = Nil }";
    let usual = "agent A { interface = x: [0, 1]; y: 0..3  Behavior = Nil }";
    assert_eq!(shape(&parse(text).file), shape(&parse(usual).file));
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn depth_is_limited_and_length_is_not() {
    let nested = |open: &str, inside: &str, close: &str, depth: usize| {
        codes(&agent(&format!("{}{inside}{}", open.repeat(depth), close.repeat(depth))))
    };
    for (open, inside, close) in [
        ("(", "Skip", ")"),
        ("x = 0 -> ", "Skip", ""),
        ("x = 0 -> (", "Skip", ")"),
        ("Skip ++ (Skip; x = 0 => ", "Skip", ")"),
    ] {
        let levels = open.matches(['(', '>']).count();
        assert_eq!(nested(open, inside, close, MAX_DEPTH / levels), [""; 0], "{open}");
        assert_eq!(nested(open, inside, close, MAX_DEPTH / levels + 1), ["E0605"], "{open}");
        assert_eq!(nested(open, inside, close, 2_000), ["E0605"], "{open}");
        assert!(nested(open, "", "", 2_000).contains(&"E0605"), "{open}");
    }
    assert_eq!(nested("(", "Skip", ")", 30_000), ["E0605"]);
    assert_eq!(nested("(", "", "", 30_000), ["E0605"]);
    let number = |open: &str, close: &str, depth: usize| {
        codes(&agent(&format!("x <- {}1{}", open.repeat(depth), close.repeat(depth))))
    };
    for (open, close) in [
        ("(", ")"),
        ("-", ""),
        ("x of ", ""),
        ("x[", "]"),
        ("abs(", ")"),
        ("max(1, ", ")"),
        ("if x then ", " else 1"),
        ("1 + 2 * (3 = ", ")"),
        ("(1 or 1 = 1 + 1 * ", ")"),
        ("[0..", "]"),
        ("$f(1, ", ")"),
    ] {
        assert_eq!(number(open, close, MAX_DEPTH), [""; 0], "{open}");
        assert_eq!(number(open, close, MAX_DEPTH + 1), ["E0605"], "{open}");
        assert_eq!(number(open, close, 2_000), ["E0605"], "{open}");
        assert_eq!(number(open, "", 2_000), ["E0605"], "{open}");
    }
    assert_eq!(codes(&agent(&format!("{}x -> Skip", "!".repeat(20_000)))), ["E0605"]);
    let quantified = |count: usize| {
        let quantifiers = "forall A a, ".repeat(count);
        codes(&format!(
            "system {{ spawn = A: 1 }} agent A {{ Behavior = Skip }} check {{ P = always {quantifiers}true }}"
        ))
    };
    assert_eq!(quantified(MAX_DEPTH), [""; 0]);
    assert_eq!(quantified(MAX_DEPTH + 1), ["E0605"]);
    assert_eq!(quantified(20_000), ["E0605"]);
    for part in ["Skip; ", "Skip ++ ", "Skip || ", "(x = 1 -> Skip) ++ ", "{ x <- 1; y <- 2 }; "] {
        assert_eq!(codes(&agent(&format!("{}Skip", part.repeat(4_000)))), [""; 0], "{part}");
    }
    // Tall trees are rejected too, because later passes may recurse on them.
    for sum in ["1 + ", "1 - 2 * ", "(1 + 2) * ", "x[2] + ", "if x then 1 else "] {
        let many = codes(&agent(&format!("x <- {}1", sum.repeat(4_000))));
        assert_eq!(many, ["E0605"], "{sum}");
        assert_eq!(codes(&agent(&format!("x <- {}1", sum.repeat(400)))), [""; 0], "{sum}");
    }
    let chain = "x[1".to_owned() + &" + 1".repeat(900);
    assert_eq!(number(&(chain + " + "), "]", MAX_DEPTH), ["E0605"]);
    assert_eq!(codes(&agent(&format!("{}x = 1 -> Skip", "x = 1 and ".repeat(900)))), [""; 0]);
}

#[test]
fn long_texts_are_parsed() {
    let lines = |line: &str| line.repeat(3_000);
    for (text, right) in [
        (format!("agent A {{ {} }}", lines("P = x <- x + 1; P\n")), None),
        (format!("agent A {{ {} }}", lines("P = (\n")), Some("E0606")),
        (format!("agent A {{ {} }}", lines("P = { (x[ \n")), Some("E0606")),
        (format!("agent A {{ P = {} }}", lines("(x = 1 -> ")), Some("E0605")),
        (format!("check {{ {} }}", lines("P = always (\n")), Some("E0606")),
        (lines("agent A {\n"), Some("E0606")),
        (lines("}\n"), Some("E0606")),
        (lines("stigmergy S { link = true a: 0 b: 0 }\n"), None),
        (format!("stigmergy S {{ {} }}", lines("a, b: 0, 0; c: 0\n")), None),
        (lines("# a comment\n"), None),
        (lines("/* a comment */\n"), Some("E0606")),
        (lines("/* "), Some("E0601")),
    ] {
        let found = codes(&text);
        assert_eq!(found.last().copied(), right, "{}", &text[..40]);
        assert!(found.len() <= MAX_DIAGNOSTICS + 1);
    }
}

#[test]
fn a_standalone_property_parses() {
    for text in ["P = always forall A a, x of a = 0", "P = between (x) and (y), thereIs z;"] {
        let (property, diagnostics) = parse_property(text);
        assert!(
            property.is_some_and(|property| property.name.text == "P") && diagnostics.is_empty(),
            "{text}"
        );
    }
    for (text, code) in [
        ("always x = 0", "E0626"),
        ("forall A a, x of a = 0", "E0626"),
        ("P = x = 0", "E0626"),
        ("P always x = 0", "E0626"),
        ("P = always x = 0 Q = always y = 0", "E0607"),
        ("", "E0607"),
    ] {
        let (property, diagnostics) = parse_property(text);
        assert!(property.is_none(), "{text}");
        assert_eq!(
            diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect::<Vec<_>>(),
            [code],
            "{text}"
        );
    }
}
