//! Parsing and formatting of models with variables, and diagnostics for the syntax of other model checkers.

use paramcheck_rewriting_syntax::parse;
use paramcheck_rewriting_translation::expansion::load;
use paramcheck_text::diagnostic::Diagnostic;

/// A plain model, to which the tests add items.
const PLAIN: &str =
    "component P { states idle, busy; init idle; idle -> busy; busy -> idle; }\nsystem many P;\n";

/// The diagnostics of parsing and lowering.
fn diagnostics(text: &str) -> Vec<Diagnostic> {
    paramcheck_rewriting_protocol::lower::load(text).diagnostics
}

/// Checks that the first diagnostic of `items` points at `caret`, and that its help contains `fix`.
#[track_caller]
fn assert_fix(items: &str, caret: &str, fix: &str) {
    let text = std::format!("{PLAIN}{items}");
    let found = diagnostics(&text);
    let first = found.first().unwrap_or_else(|| panic!("no diagnostic for {items}"));
    let span = first.labels[0].span;
    assert_eq!(&text[span.start..span.end], caret, "{items}: {first:?}");
    assert!(first.help.as_ref().is_some_and(|help| help.contains(fix)), "{items}: {first:?}");
}

#[test]
fn first_attempts_at_data_are_valid_or_get_a_fix() {
    for items in [
        "error e = #busy >= 1 => #idle == 0;",
        "error e = 2 * #busy > 3;",
        "const N = 3; error e = 2 * #busy > N;",
    ] {
        let text = std::format!("{PLAIN}{items}");
        assert_eq!(diagnostics(&text), [], "{items}");
        assert!(load(&text).system.is_some(), "{items}");
    }
    for (items, caret, fix) in [
        ("var n: 0..3;", "var n: 0..3", "`= 0`"),
        ("bool flag = false;", "bool", "`var flag: bool = false;`"),
        ("component Q { int flag = 0; }", "int", "`var flag: bool = false;`"),
        ("component Q { states a; a -out(v)-> a; }", "(", "action send(p, q: Node)"),
        ("component Q { states a; a -out!-> a; }", "!", "action send(p, q: Node)"),
        ("link l(x, y) = <x.out y.in>;", "x.out", "`out(x)`"),
        ("Ring(n) <- for i in 1..n P(i);", "for", "system ring many Node by next;"),
        ("live l = eventually always some busy;", "eventually", "F G"),
        ("error e = 2 * #busy > N;", "N", "`const`"),
        ("error e = #busy > N;", "N", "`const`"),
    ] {
        assert_fix(items, caret, fix);
    }
    let guarded = "component P { states idle, busy; init idle; idle -> busy when n > 0; }\nsystem many P;";
    assert!(diagnostics(guarded)[0].help.as_ref().unwrap().contains("`var`"));
    assert!(!diagnostics(&std::format!("{guarded} var n: 0..3 = any;")).iter().any(Diagnostic::is_error));
}

#[test]
fn declarations_of_other_languages_get_a_fix() {
    for (items, caret, fix) in [
        ("#define N 3", "#", "`const N = 3;`"),
        ("const N: 3;", ":", "`const N = 3;`"),
        ("VARIABLES x, y", "VARIABLES", "`var flag"),
        ("var a: array [P] of bool;", "[", "`var seen[Proc]"),
        ("type T = A(bool) | B;", "(", "`type Msg = request {"),
        ("enum T {a, b};", "enum", "{idle, busy}"),
        ("def p(i: P) { true }", "{", "`def waits("),
        ("transition t(i) requires { b } { b := 1; }", "transition", "`action enter("),
        ("action t(i: P) requires { b } { b := 1; }", "requires", "when !i.flag"),
        ("action t(i: P) when b ==> b := 1;", "==>", "`when guard { … }`"),
        ("invariant #busy <= 1;", "#", "`invariant mutex ="),
        ("component Q { states a; a -> a [n > 0]; }", "[", "when n < 3"),
        ("system P | Q;", "|", "`system Lock, many Proc;`"),
    ] {
        assert_fix(items, caret, fix);
        assert_eq!(parse(&std::format!("{PLAIN}{items}")).diagnostics.len(), 1, "{items}");
    }
}

#[test]
fn statements_and_operators_of_other_languages_get_a_fix() {
    for (statement, caret, fix) in [
        ("n++", "+", "`n := n + 1;`"),
        ("n := ?", "?", "`any`"),
        ("n := b ? 1 : 2", "?", "`if c then a else b`"),
        ("n := if b then 1", ";", "`if c then a else b`"),
        ("if b then n := 1; end", "then", "`if c { … }"),
        ("for j: P do n := 1; end", ":", "`for j in Proc {"),
        ("forall j in P { n := 1; }", "forall", "`for j in Proc {"),
        ("while b { n := 1; }", "b", "single atomic step"),
        ("assert b, c", ",", "`assert n > 0;`"),
        ("b := b /\\ b", "/\\", "`&`"),
        ("b := n # 1", "#", "`!=`"),
        ("b := n <> 1", "<>", "`!=`"),
        ("b := b <-> b", "<-", "`<=>`"),
        ("b := forall i: P do b end", ":", "`forall i, j in Proc: …`"),
        ("b := n => 2", "=>", "`>=`"),
    ] {
        assert_fix(&std::format!("action a() {{ {statement}; }}"), caret, fix);
    }
    assert_fix("invariant mutex = busy <= 1;", "busy", "`#busy`");
}

#[test]
fn contextual_keywords_are_valid_names() {
    let sum = vec!["#a"; 150].join(" + ");
    for word in ["type", "var", "const", "def", "action", "invariant"] {
        let text = std::format!(
            "component C {{ {word} -> {word}; {word}, a -> a; }} {word}() <- C(x); \
             error e = wsks {{ {word} sub ordered }} & #{word} + {sum} >= 2;"
        );
        assert_eq!(parse(&text).diagnostics, [], "{word}");
    }
}

#[test]
fn expansion_is_bounded() {
    let products = |count| std::format!("{PLAIN}error e = {};", vec!["1000 * #busy > 1"; count].join(" | "));
    assert!(load(&products(10)).system.is_some());
    assert!(diagnostics(&products(10_000)).len() <= 1);
    let shape = std::format!("component P {{ }} link l(x); system {} by l;", vec!["P"; 101].join(", "));
    assert!(diagnostics(&shape)[0].message.contains("at most 100 parts"));
}
