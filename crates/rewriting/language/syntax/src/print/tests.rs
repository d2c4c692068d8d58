//! Tests of the printer: line breaks and the placement of comments.

use pretty_assertions::assert_eq;

use super::{format, one_line};
use crate::ast::Item;
use crate::parse;

#[track_caller]
fn formats_to(text: &str, expected: &str) {
    assert_eq!(format(text).unwrap(), expected);
    assert_eq!(format(expected).unwrap(), expected, "not stable");
}

#[test]
fn an_empty_text_stays_empty() {
    formats_to("", "");
    formats_to(" \n\n", "");
    formats_to("// only\n\n\n\n/* comments */", "// only\n\n/* comments */\n");
}

#[test]
fn a_text_with_errors_is_not_formatted() {
    assert_eq!(format("A() = B();").unwrap_err().len(), 1);
}

#[test]
fn spelling_becomes_canonical() {
    formats_to(
        "\u{feff}A ( x )←ν y ν z.⟨ p( x )·q(y) +r(z)⟩ forbid m⟨ ⟩ ( (B[ * ](x) );\r\n"
            .replace("( (B", "(B")
            .as_str(),
        "A(x) <- new y, z . <p(x) q(y) + r(z)> forbid m <> (B[*](x));\r\n",
    );
    formats_to(
        "critical a,N.b , ;error e=!(#a+#N.b>=2);",
        "critical a, N.b;\nerror e = !(#a + #N.b >= 2);\n",
    );
    formats_to("link f ( x ) = < > ;link g()=forbid<a(x)>;", "link f(x);\nlink g() = forbid <a(x)>;\n");
}

#[test]
fn groups_are_separated_and_single_blank_lines_are_kept() {
    formats_to(
        "component A{}component B{states s;\n\n\n\nfinal *;}A()<-B();\nB()<-C();\n\n\nC()<-D();system A;",
        "component A {\n}\n\ncomponent B {\n    states s;\n\n    final *;\n}\n\n\
         A() <- (B());\nB() <- (C());\n\nC() <- (D());\n\nsystem A;\n",
    );
}

#[test]
fn comments_stay_with_their_lines() {
    formats_to(
        "// file\n\n// A\ncomponent A { // open\n  // s\n  states s; // after s\n\n  /* t */ // u\n  init s;\n  // last\n} // closed\n\
         // rule\nA() <- B(); /* one */ /* two */ // three\n// end\n",
        "// file\n\n// A\ncomponent A { // open\n    // s\n    states s; // after s\n\n    /* t */ // u\n    init s;\n    // last\n} // closed\n\
         \n// rule\nA() <- (B()); /* one */ /* two */ // three\n// end\n",
    );
}

#[test]
fn comments_break_the_enclosing_construct() {
    formats_to(
        "A(x) <- // head\n new y . <p(x) // pass\n + q(y)\n // next\n + r(x)> // here\n (B(x), // b\n C(y)) // c\n;",
        "A(x) <- new y . // head\n    <p(x) // pass\n      + q(y)\n      // next\n      + r(x)> // here\n    \
         (B(x), // b\n      C(y)); // c\n",
    );
    formats_to(
        "component A { states idle, // rests\n busy; // works\n }",
        "component A {\n    states idle, // rests\n        busy; // works\n}\n",
    );
    formats_to(
        "error e = // both\n #a >= 2 /* many */ & deadlock;",
        "error e = // both\n    #a >= 2 /* many */\n    & deadlock;\n",
    );
}

#[test]
fn comments_in_small_constructs_move_to_the_end() {
    formats_to("system /* which? */ P /* that */ ;", "system P; /* which? */ /* that */\n");
    formats_to("component A { a -/* port */p-> b; }", "component A {\n    a -p-> b; /* port */\n}\n");
}

#[test]
fn multiline_comments_are_unchanged() {
    formats_to("/* a\n   b */\nsystem P; /* c\nd */ // e", "/* a\n   b */\nsystem P; /* c\nd */ // e\n");
}

#[test]
fn long_rules_are_broken_before_their_parts() {
    let interaction = "a_long_port(x) another_port(y)";
    formats_to(
        &format!(
            "Chain(x) <- new y . <{0} + {0} + {0}> forbid <s(x) s(y)> (Node(x), Chain(y)) | Node(x);",
            interaction
        ),
        &format!(
            "Chain(x) <-\n    new y .\n    <{0} + {0}\n      + {0}>\n    forbid <s(x) s(y)>\n    \
             (Node(x), Chain(y))\n  | (Node(x));\n",
            interaction
        ),
    );
}

#[test]
fn long_lists_are_filled() {
    let names: Vec<String> = (0..30).map(|number| format!("state{number}")).collect();
    let formatted = format(&format!("component A {{ states {}; }}", names.join(","))).unwrap();
    assert!(formatted.lines().all(|line| line.chars().count() <= 80));
    assert_eq!(formatted.lines().count(), 6, "{formatted}");
    let sum = names.join(" + #");
    let formatted = format(&format!("error e = deadlock & #{sum} >= 2 | a;")).unwrap();
    assert!(formatted.lines().all(|line| line.chars().count() <= 80));
    assert_eq!(formatted.lines().count(), 8, "{formatted}");
}

#[test]
fn short_blocks_stay_on_one_line() {
    formats_to(
        "action a(){x:=1;let y=2;z:=y;}action b();action c(){}action d(){w:=0;x:=1;y:=2;z:=3;}\
         action e(){if x{y:=1;}else{}\n\n\nfor j in other P{j.x[0,1]:=-1;}}action f();",
        "\
action a() { x := 1; let y = 2; z := y; }
action b();
action c() {}

action d() {
    w := 0;
    x := 1;
    y := 2;
    z := 3;
}

action e() {
    if x { y := 1; } else {}

    for j in other P { j.x[0, 1] := -1; }
}

action f();
",
    );
}

#[test]
fn long_guards_and_formulas_are_broken_before_their_operators() {
    let text = "\
link child(p, c);
system tree Node[idle, root = true, right = M, granted = M, wanted = M],
    many Node by child;

action give(p, c: Node)
    when child(p, c) & c.wanted > c.granted & c.down == empty & !c.answered
        & p.right >= c.wanted
        & forall d in other Node: child(p, d) => compatible(c.wanted, d.granted)
{
    c.down :=
        if c.wanted == shared then grantShared
        else if c.wanted == exclusive then grantExclusive
        else empty;
}

invariant coherent = forall x, y in Node:
    x != y & !(x above y) & !(x below y) & x.right in {shared, exclusive}
    => compatible(x.right, y.right);
";
    formats_to(&text.replace('\n', " "), text);
}

#[test]
fn comments_in_guards_and_blocks_keep_their_place() {
    let text = "\
component P {
    guard free: idle when !locked; // free
    idle -> busy // enter
        when a // first
            // second
            & b
    { // open
        if a { x := 1; } // then
        else { x := 2; }

        // last
    }
}
";
    let expected = text.replace("if a { x := 1; } //", "if a {\n            x := 1;\n        } //");
    formats_to(text, &expected.replace("{ x := 2; }", "{\n            x := 2;\n        }"));
}

#[test]
fn expressions_print_on_one_line() {
    let guard = ["p.waiting[i, j] != none"; 8].join(" & ");
    let model = parse(&format!("invariant e = {guard};")).model;
    let [Item::Safety(safety)] = &model.items[..] else { panic!("{model:?}") };
    assert_eq!(one_line(&safety.body), guard);
}
