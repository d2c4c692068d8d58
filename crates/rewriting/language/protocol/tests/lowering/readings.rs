//! Lowering keeps the meaning of a text, and a text with two readings is rejected or gets a warning.

use itertools::Itertools;
use paramcheck_rewriting_protocol::codes::{NEVER_ASSIGNED, NEVER_READ};
use paramcheck_rewriting_protocol::lower::load;

/// Checks the codes of the diagnostics for `common` followed by each case. Unused variables do not count.
pub(crate) fn assert_codes(common: &str, cases: &[(&str, &str)]) {
    let mut wrong = Vec::new();
    for (expected, case) in cases {
        let mut found = load(&format!("{common} {case}")).diagnostics;
        found.retain(|diagnostic| ![&NEVER_READ, &NEVER_ASSIGNED].contains(&diagnostic.code));
        if found.iter().map(|diagnostic| diagnostic.code.id).unique().join(" ") != *expected {
            wrong.push(format!("{case} {found:?}"));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn an_action_with_ports_is_rejected_with_the_spelling_to_use() {
    let found =
        load("component P { states a; init a; a -go-> a; } system P; action f(p: P) <go(p)>;").diagnostics;
    assert!(found[0].help.as_ref().is_some_and(|help| help.contains("d.state := full")), "{found:?}");
}

#[test]
fn the_rules_for_blocks_do_not_depend_on_the_form_of_an_operand() {
    assert_codes(
        "component P { } system many P; var s: set of P = {}; var b, x[bool]: bool = any;",
        &[
            ("E1108", "action f() { for j in P { s := s + {j}; } }"),
            ("E1108", "action f() { for j in P { s := s - {j}; } }"),
            ("", "action f() { for j in P { s += j; } }"),
            ("E1107", "action f() { x[!b] := true; b := x[!b]; }"),
            ("E1107", "action f() { x[#s > 1] := true; b := x[#s > 1]; }"),
            ("", "action f() { x[#s > 1] := true; b := x[#s <= 1]; }"),
        ],
    );
}

#[test]
fn rounds_share_no_set_that_they_update() {
    assert_codes(
        "type R = {s: set of P, b: bool}; component P { var r: R = {s: {}, b: false}; } system many P;",
        &[
            ("E1108", "action f(p: P) { for j in P { j.r := {s: {}, b: !j.r.b}; p.r.s -= j; } }"),
            ("", "action f(p: P) { for j in P { j.r := {s: {}, b: true}; p.r.s -= j; } }"),
            ("", "action f() { for j in P { j.r := {s: {}, b: !j.r.b}; } }"),
        ],
    );
}

#[test]
fn a_misspelled_value_is_never_a_declaration() {
    assert_codes(
        "component P { } system many P; type K = {ask, grant}; var kind: K = any; var s: set of K = {};",
        &[
            ("E1101", "invariant e = forall k in {ask, grnat}: kind != k;"),
            ("E1101", "init count(k in {ask, grnat}: kind == k) == 1;"),
            ("E1101", "action f() { for k in {ask, grnat} { s -= k; } }"),
            ("E1101", "live e = forall k in {ask, grnat}: eventually kind == k;"),
            ("E1101", "action f(k: {ask, grnat}) when kind == k;"),
            ("E1101", "def f(k: {ask, grnat}) = kind == k;"),
            ("E1103", "action f(k: {grnat}) when kind == k;"),
            ("", "action f(k: {ask, grant}, d: {up, down}) when kind == k & d == up;"),
            ("", "live e = forall k in {ask, grant}: eventually kind == k;"),
            ("E1116", "live e = forall k in {ask, kind}: eventually k in s;"),
        ],
    );
}

#[test]
fn a_name_has_one_meaning() {
    assert_codes(
        "component P { } system many P; type ballot = 0..3; var done: bool = any;",
        &[
            ("E1102", "var ballot: set of ballot = {};"),
            ("E1102", "def ballot = {1};"),
            ("E1102", "var P: set of P = {};"),
            ("E1102", "def f(ballot: set of ballot) = exists b in ballot: b > 1;"),
            ("E1102", "action f() { let ballot = {1}; done := exists b in ballot: b > 1; }"),
            ("", "action f(ballot: ballot) when ballot > 1;"),
            ("E1102", "invariant done = !done; error e = done;"),
            ("", "invariant done = !done;"),
            ("", "error done = done; invariant e = !done;"),
            ("", "type K = {none, one};"),
            ("E1102", "type K = {any, one};"),
        ],
    );
}

#[test]
fn no_declaration_hides_a_built_in_name() {
    for name in ["any", "bool", "deadlock", "false", "fault", "none", "self", "true"] {
        for declaration in
            ["var @: 0..1 = 0;", "const @ = 1;", "def @ = 1;", "type @ = 0..1;", "action f(@: P);"]
        {
            assert_codes("component P { } system many P;", &[("E1102", &declaration.replace('@', name))]);
        }
        assert_codes("system many P;", &[("E1102", &format!("component P {{ var {name}: 0..1 = 0; }}"))]);
    }

    let reserved = paramcheck_rewriting_rules::codes::errors::RESERVED_NAME.id;
    assert_codes(
        "component P { states a, b; init a; } system many P; var done: bool = any;",
        &[
            (reserved, "live fault = a ~> b;"),
            (reserved, "live deadlock = eventually done;"),
            (reserved, "invariant true = done;"),
        ],
    );
}

#[test]
fn a_condition_that_an_empty_range_hides_gets_a_warning() {
    assert_codes(
        "component P { var on: bool = any; } system many P; var s: set of P = {}; var c: bool = any;",
        &[
            ("W1101", "error e = exists p in s: p.on | c;"),
            ("W1101", "error e = exists p in s: p.on => c;"),
            ("W1101", "error e = exists p in s: forall q in P: p == q | c;"),
            ("W1101", "error e = forall p in s: exists q in P: p != q & c;"),
            ("W1101", "def d = exists p in s: p.on | c;"),
            ("", "error e = (exists p in s: p.on) | c;"),
            ("", "error e = exists p in s: (p.on | c);"),
            ("", "error e = exists p in s: p.on & c;"),
            ("", "error e = exists p in s: p.on | !(exists q in other P: q.on);"),
        ],
    );
}

#[test]
fn other_must_be_clear_about_what_it_skips() {
    assert_codes(
        "component P { var on: bool = any; } system many P; type M = {from: P}; var s: set of M = {};",
        &[
            ("E1120", "action f(m: M) when forall j in other P: j.on;"),
            ("E1120", "action f(p: P, m: M) { for j in other P { j.on := true; } }"),
            ("E1120", "error e = exists m in s: count(j in other P: j.on) > 1;"),
            ("E1120", "type V = {to: P?}; def f(v: V) = exists j in other P: j.on;"),
            ("W1107", "action f(p, from: P) { for j in other P { j.on := true; } }"),
            ("W1107", "var o: P = any; action f() { let p = o; p.on := exists j in other P: j.on; }"),
            ("W1107", "def f = exists j in other P: j.on;"),
            ("", "action f(m: M) when exists n in other s: n.from.on;"),
            ("", "action f(p: P) when forall i in other P: exists j in other P: i.on == j.on;"),
            ("", "error e = exists i, j in other P: i.on & j.on;"),
        ],
    );
}

#[test]
fn other_does_not_apply_to_a_sequence() {
    assert_codes(
        "component P { } system many P; var q: seq of P = []; var s: set of P = {};",
        &[
            ("E1120", "error e = exists a in q, b in other q: a == b;"),
            ("E1120", "action f(p: P) when count(a in other q: a in s) > 1;"),
            ("E1120", "action f(p: P) { for a in other q { s += a; } }"),
            ("", "error e = exists a in q, b in other P: b in s;"),
        ],
    );
}

#[test]
fn none_is_never_found_in_a_listed_set() {
    assert_codes(
        "component P { } system many P; var a, b: P? = none; var c: P = any; var s: set of P = {};",
        &[
            ("E1110", "error e = a in {b, c};"),
            ("E1110", "error e = a in {none, c};"),
            ("E1110", "error e = none in {a};"),
            ("E1110", "error e = a in s + {b};"),
            ("E1110", "def both = {b, c}; error e = a in both;"),
            ("E1110", "error e = {a} <= {b};"),
            ("E1110", "error e = {a} != {};"),
            ("E1110", "error e = s != {a};"),
            ("E1110", "error e = !({a} <= s);"),
            ("E1110", "error e = s >= {c, a};"),
            ("E1110", "error e = s + {a} <= s;"),
            ("", "error e = s <= {a, b} | {c} == s;"),
            ("", "error e = c in {a, b} | a in {c} | a in s;"),
        ],
    );
}

#[test]
fn each_rule_keeps_its_links_and_initial_values() {
    let text = "component P { var on: bool = false; } link inner(a, b); link outer(a, b) = <inner(b, a)>;
        S() <- new x, y . <outer(x, y)> (P(x), P(y)) | new u, v . <outer(u, v)> (P(u), P(v))
          | new x, y . <outer(y, x)> (P(x), P(y)) | new x, y . <outer(y, x)> (P(x), P[on = true](y));";
    let protocol = load(text).protocol.unwrap();
    let rules = &protocol.architecture.rules;
    assert_eq!(rules.iter().map(|rule| &rule.label).join(" "), "S.1 S.2 S.3 S.4");
    for rule in rules {
        assert!(rule.interactions.is_empty());
        assert!(rule.links[0].arguments.iter().eq(rule.links[1].arguments.iter().rev()));
    }

    let (rule, variable) = protocol.overrides[0].atoms[0];
    assert_eq!(rules[rule].label, "S.4");
    assert_eq!(rules[rule].variables[variable].name, "y");
}
