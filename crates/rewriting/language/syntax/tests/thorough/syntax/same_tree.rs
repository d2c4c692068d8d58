//! Equality of syntax trees up to spans, and tests that it ignores nothing else.

use paramcheck_rewriting_syntax::ast::Model;
use paramcheck_rewriting_syntax::parse;

/// Whether two trees are equal except for their spans.
pub(super) fn same_tree(a: &Model, b: &Model) -> bool {
    let without_spans = |model: &Model| -> String {
        let text = format!("{model:?}");
        let mut parts = text.split("Span { start: ");
        parts.next().into_iter().chain(parts.map(|part| part.split_once('}').unwrap().1)).collect()
    };
    without_spans(a) == without_spans(b)
}

fn is_same(a: &str, b: &str) -> bool {
    let a = parse(a);
    let b = parse(b);
    assert!(a.diagnostics.is_empty() && b.diagnostics.is_empty());
    same_tree(&a.model, &b.model)
}

/// One text per kind of node, with two places where it may differ.
const TEXTS: [&str; 8] = [
    "component C { states @, b; init @; final *; @ -p-> b; a -@-> b; a -> @; }",
    "A(@, y) <- new @ . <p(@) @.q(y)> forbid @ <s(x)> (B[@](x), C[*](@));",
    "link f(@) = <@(x)> forbid <a(@)>;",
    "error e = !#@ >= 1 & @ | deadlock & #T.@ + #@.s < 3;",
    "error e = wsks { ex1 @: !(@ in T.@ & true) => all2 X: (@.s sub X | X = @ <=> x != @) };",
    "critical a, @.s, T.@;",
    "system @;",
    "@() <- A();",
];

#[test]
fn spans_are_ignored() {
    for text in TEXTS {
        assert!(is_same(&text.replace('@', "x"), &text.replace('@', "x").replace(' ', "\n  ")));
    }
}

#[test]
fn every_name_counts() {
    for text in TEXTS {
        let plain = text.replace('@', "x");
        for (place, _) in text.match_indices('@') {
            let mut changed = plain.clone();
            changed.replace_range(place..=place, "z");
            assert!(!is_same(&plain, &changed), "{changed}");
        }
    }
}

#[test]
fn operators_and_structure_count() {
    for (a, b) in [
        ("error e = #a >= 1;", "error e = #a > 1;"),
        ("error e = #a >= 1;", "error e = #a >= 2;"),
        ("error e = a & b;", "error e = a | b;"),
        ("error e = a & b & c;", "error e = (a & b) & c;"),
        ("error e = a;", "error e = deadlock;"),
        ("A() <- B[*](x);", "A() <- B(x);"),
        ("A() <- B();", "A() <- B() | B();"),
        ("component C { a -p-> b; }", "component C { a -> b; }"),
        ("component C { init a; }", "component C { final a; }"),
    ] {
        assert!(!is_same(a, b), "{a} {b}");
    }
}
