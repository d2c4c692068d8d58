//! Tests of the parser: precedence, both syntaxes, and limits.

mod damaged;

use pretty_assertions::assert_eq;

use super::{MAX_DEPTH, Options, parse};

const OURS: Options = Options { as_rcheck: false };

fn codes(text: &str) -> Vec<&'static str> {
    parse(text, OURS).diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect()
}

/// Returns the tree of a property as text, without spans and parentheses.
fn shown(formula: &str, head: &str) -> String {
    let text = format!("{head}SPEC {formula}");
    let parsed = parse(&text, OURS);
    assert_eq!(parsed.diagnostics, [], "{text}");
    format!("{:?}", without_spans(&format!("{:?}", parsed.file.items.last())))
}

fn without_spans(text: &str) -> String {
    let mut shape = text.to_owned();
    while let Some(at) = shape.find("Span {") {
        let end = at + shape[at..].find('}').unwrap();
        shape.replace_range(at..=end, "_");
    }
    while let Some(at) = shape.find("Parenthesized(Expr { span: _, kind: ") {
        let start = at + "Parenthesized(Expr { span: _, kind: ".len();
        let mut depth = 1;
        let length = shape[start..]
            .find(|letter| {
                depth +=
                    i32::from(letter == '(' || letter == '{') - i32::from(letter == ')' || letter == '}');
                depth == 0
            })
            .unwrap();
        let inner = shape[start..start + length].trim_end().to_owned();
        shape.replace_range(at..start + length + " })".len() - 1, &inner);
    }
    shape
}

#[track_caller]
fn same(text: &str, other: &str) {
    assert_eq!(shown(text, ""), shown(other, ""));
}

#[test]
fn operators_bind_as_usual() {
    same("a | b & c", "a | (b & c)");
    same("a -> b | c & d", "a -> (b | (c & d))");
    same("a <-> b -> c", "a <-> (b -> c)");
    same("x + 1 < y * 2 & a", "((x + 1) < (y * 2)) & a");
    same("!a U b & c", "((!a) U b) & c");
    same("a = b U c = d", "(a = b) U (c = d)");
}

#[test]
fn prefix_operators_extend_to_the_right() {
    same("G a -> b", "G (a -> b)");
    same("F a & F b", "F (a & (F b))");
    same("a & <<x>> b | c", "a & (<<x>> (b | c))");
    same("forall k : A . a -> b", "forall k : A . (a -> b)");
}

#[test]
fn prefix_operators_take_one_comparison_in_the_article_syntax() {
    let head = "channels: c\n";
    let same = |text: &str, other: &str| assert_eq!(shown(text, head), shown(other, head));
    same("G a = b & c", "(G (a = b)) & c");
    same("F <x> a = b -> c", "(F (<x> (a = b))) -> c");
    same("G [x] F <y> a", "G ([x] (F (<y> a)))");
    same("/\\ k : A . a & b", "/\\ k : A . (a & b)");
}

#[test]
fn a_hyphen_after_an_instance_forms_a_qualified_name() {
    let qualified = |spec: &str| shown(spec, "system = A(one, g(two, 1))\n").matches("Qualified(").count();
    assert_eq!(qualified("one-x - one-y < 2"), 2);
    // `two` is an argument, not an instance.
    assert_eq!(qualified("two - x"), 0);
    // Without spaces, this is a qualified name. Lowering reports the unknown instance.
    assert_eq!(qualified("two-x"), 1);
    assert_eq!(qualified("forall two : A . two - x"), 1);
}

#[test]
fn the_published_tool_groups_differently() {
    let theirs = parse("SPEC a | b & c -> d -> e U f", Options { as_rcheck: true });
    let tree = format!("{:?}", without_spans(&format!("{:?}", theirs.file.items.last())));
    assert_eq!(tree, shown("((((a | b) & c) -> d) -> e) U f", ""));
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn the_nesting_limit_is_exact() {
    let nested = |open: &str, inner: &str, close: &str, depth: usize| {
        format!("{}{inner}{}", open.repeat(depth), close.repeat(depth))
    };
    for (open, inner, close) in [
        ("(", "a", ")"),
        ("!", "a", ""),
        ("G ", "a", ""),
        ("<<a>> ", "a", ""),
        ("forall k : A . ", "a", ""),
        ("g(", "a", ")"),
        ("a -> (", "a", ")"),
    ] {
        let text = |depth| format!("SPEC {}", nested(open, inner, close, depth));
        assert_eq!(codes(&text(MAX_DEPTH)), [""; 0], "{open}");
        for depth in [MAX_DEPTH + 1, 20_000] {
            assert_eq!(codes(&text(depth))[0], "E0906", "{open}");
        }
    }
    for (open, close) in [("(", ")"), ("rep ", "")] {
        let text = |depth| format!("agent A repeat: {}", nested(open, "{x} c? []", close, depth));
        assert_eq!(codes(&text(MAX_DEPTH)), [""; 0], "{open}");
        assert_eq!(codes(&text(20_000))[0], "E0906", "{open}");
    }
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn long_texts_are_parsed() {
    let long = |part: &str, count: usize| vec![part; count].join("");
    assert_eq!(codes(&format!("SPEC a{}", long(" & a", 50_000))), [""; 0]);
    assert_eq!(codes(&format!("SPEC a{}", long(" + a", 50_000))), ["E0906"]);
    assert_eq!(codes(&format!("SPEC a{}", long(" -> a", 50_000))), ["E0906"]);
    assert_eq!(codes(&format!("SPEC a{}", long(" U a", 50_000))), ["E0906"]);
    assert_eq!(
        codes(&format!("agent A repeat: {{x}} c? []{}", long("; {x} c? [] + {x} c? []", 20_000))),
        [""; 0]
    );
    assert_eq!(codes(&"(".repeat(100_000)).len(), 1);
}
