//! The diagnostics for `by` and `longer`, and the history variables that a model gets.

use paramcheck_rewriting_protocol::lower::load;

use crate::readings::assert_codes;

const COMMON: &str =
    "component P { states a, b; init a; var on: bool = false; var peer: P? = none; a -> b { on := true; } }
    system many P; var flag: bool = false; def lit(p: P) = p.on;";

const ORDER: &str = "def older(p, q: P) = longer(p.on, q.on);";

#[test]
fn a_hint_is_a_set_of_components_or_a_liveness_lemma() {
    assert_codes(
        COMMON,
        &[
            ("", "live l = a ~> b by lit, l; invariant i = !flag by lit; error e = #b >= 2 by lit;"),
            ("", "def phase = flag; live l = terminates by phase, m; live m = always eventually b;"),
            ("", "def by(p: P) = p.on; live longer = a ~> b by by; live l = eventually flag by longer;"),
            ("", "var n: nat = 0; def d(p: P, k: nat) = p.on & k < n; live l = a ~> b by d;"),
            ("E1101", "live l = a ~> b by lid;"),
            ("E1125", "live l = a ~> b by flag;"),
            ("E1125", "def d(p: P) = p.peer; live l = a ~> b by d;"),
            ("E1125", "def d(v: bool) = v; live l = a ~> b by d;"),
            ("E1125", "def d(p: P?) = p == none; live l = a ~> b by d;"),
            ("E1125", "invariant i = !flag; live l = a ~> b by i;"),
            ("E1125", "live l = a ~> b by l, m; live m = a ~> b by n; live n = a ~> b by l;"),
            ("E1125", "live l = a ~> b by m; live m = eventually flag;"),
            ("E1125", "live l = a ~> b by m; live m = eventually some b;"),
            ("E1125", "live l = a ~> b by m; live m = terminates;"),
            ("E1125", "live l = a ~> b by m; live m = possible b;"),
            ("E1125", "live l = possible b by m; live m = a ~> b;"),
            ("E1125", "invariant i = !flag by m; live m = a ~> b;"),
            ("E1102", "live lit = a ~> b; live l = a ~> b by lit;"),
        ],
    );
}

#[test]
fn longer_is_a_whole_definition_that_only_properties_and_hints_use() {
    assert_codes(
        &format!("{COMMON} {ORDER}"),
        &[
            (
                "",
                "def first(p: P) = forall q in P: !older(q, p); invariant i = exists p in P: first(p) by first;",
            ),
            ("", "def d = longer(flag, exists p in P: p.peer.on); live l = d ~> flag;"),
            ("E1126", "action f(p, q: P) when older(p, q) { flag := true; }"),
            ("E1126", "def d(p: P) = older(p, p); action f(p: P) { flag := d(p); }"),
            ("E1126", "init forall p in P: !older(p, p);"),
            ("E1126", "final when forall p in P: !older(p, p);"),
            ("E1126", "def d = !longer(flag, flag);"),
            ("E1126", "def d = longer(flag);"),
            ("E1126", "invariant i = longer(flag, flag);"),
            ("E1126", "def d(v: bool) = longer(flag, v);"),
            ("E1126", "def d(p, q: P) = longer(older(p, q), flag);"),
            ("E1126", "def d = longer(d, flag);"),
            ("E1103", "def d(p: P) = longer(p, flag);"),
            ("E1126", "action f(p: P) { p.on := any; }"),
            ("E1126", "var n: nat = 0;"),
            ("E1126", "var n: seq of bool = [];"),
            ("", "def longer(v, w: bool) = v & !w; action f(p, q: P) when older(p, q) { flag := true; }"),
        ],
    );
    let ports = "component P { states a; init a; var on: bool = false; a -go-> a { on := true; } } S() <- new p . <go(p)> (P(p));";
    assert_codes(ports, &[("E1126", ORDER)]);
}

#[test]
fn only_a_property_causes_a_history_variable() {
    for (items, count) in
        [("", 0), ("live l = a ~> b by older;", 0), ("error e = exists p in P: older(p, p);", 1)]
    {
        let protocol =
            load(&format!("{COMMON} def unused = longer(flag, flag); {ORDER} {items}")).protocol.unwrap();
        assert_eq!(protocol.histories.len(), count, "{items}");
        assert_eq!(protocol.variables.len(), 4 + count, "{items}");
    }
}
