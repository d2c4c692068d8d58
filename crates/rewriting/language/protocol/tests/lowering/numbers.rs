//! Lowering rejects the uses of natural numbers and sequences that an instance cannot represent.

use paramcheck_rewriting_protocol::lower::load;

use crate::readings::assert_codes;

const MODEL: &str = "type Term: nat; type Id; type M = {at: nat, id: Id};
    var x, y, a[nat]: nat = 0; var now: Term = 0; var r: 0..3 = 0; var b: bool = false;
    var used: set of nat = {}; var net: set of M = {}; var s, q: seq of nat = [];
    component P { var log: seq of bool = []; } system many P;";

#[test]
fn only_the_witnesses_of_a_violation_range_over_an_infinite_type() {
    assert_codes(
        MODEL,
        &[
            ("", "invariant v = forall p in P: p.log == [] | b & forall t in nat: a[t] >= t;"),
            ("", "invariant v = !exists t in nat: a[t] < t;"),
            ("", "error v = b & exists t in nat: exists m in M: m.at == t;"),
            ("E1111", "invariant v = exists t in nat: forall u in nat: u <= t;"),
            ("E1111", "invariant v = (forall t in nat: t in used) => b;"),
            ("E1111", "invariant v = (forall t in nat: t in used) | b;"),
            ("E1111", "invariant v = b <=> forall t in nat: t in used;"),
            ("E1111", "invariant v = exists p in P: forall t in nat: t <= #p.log;"),
            ("E1111", "invariant v = count(t in nat: t > x) < 3;"),
            ("E1111", "invariant v = count(t in nat: t > x & head(s) > 0 & t in used) < 3;"),
            ("E1111", "action f() { for t in {x + 1} { if head(s) > 0 { used -= t; } } }"),
            ("E1111", "var m[nat, 0..1]: bool = false; init exists t in nat: m[t, if t > x then r else 0];"),
            ("E1111", "error v = forall m in M: m in net;"),
            ("E1111", "invariant v = forall t in nat: t in used; error w = v;"),
            ("E1111", "def full = forall t in nat: t in used; action f() when full;"),
            ("E1111", "live v = eventually forall t in nat: t in used;"),
            ("E1111", "live v = forall t in nat: x == t ~> x > t;"),
            ("E1111", "live v = forall e in s: x == e ~> b;"),
            ("E1111", "init forall t in nat: t <= x;"),
            ("E1111", "final when forall t in nat: t <= x;"),
            ("E1111", "action f() { for t in nat { a[t] := 1; } }"),
            ("", "error v = deadlock & b;"),
            ("E1116", "invariant v = b => deadlock;"),
            ("E1116", "error v = wsks { all1 p: ex1 o: p = o };"),
        ],
    );
}

/// The elements beyond the bounds are assumed to have the declared initial value.
#[test]
fn an_atom_cannot_change_the_initial_value_of_an_unbounded_variable() {
    assert_codes(
        "component P { var a[nat]: bool = false; var used: set of nat = {}; var log: seq of bool = []; }",
        &[
            ("E1104", "system many P[a = true];"),
            ("E1104", "system many P[a = any];"),
            ("E1104", "system many P[used = any];"),
            ("E1104", "system many P[log = any];"),
            ("E1104", "system many P[log = [true]];"),
        ],
    );
}

#[test]
fn other_names_stay_within_the_stored_values() {
    assert_codes(
        MODEL,
        &[
            ("", "action f() when forall i <= max(x, #s): exists j < i - 1: a[j] == i;"),
            ("", "action f() when exists i < min(x + 3, y): i in used;"),
            ("", "action f() when [1, 2] <= s & q == append(s, x + 1);"),
            ("", "action f() { for i < #s { s[i] += 1; } used := used + {x + 1}; }"),
            ("E1111", "action f() when forall i <= x + 1: i in used;"),
            ("E1111", "action f() when forall i < max(x, 2): i in used;"),
            ("E1111", "def upto(n: nat) = forall i <= n: i in used; action f() when upto(x + 1);"),
            ("E1111", "action f() { let n = x + 2; for i < n { a[i] := 1; } }"),
            ("E1111", "action f() when exists i in {x + 1}: i > y;"),
            ("E1111", "action f() when #(used + {x + 1}) > 1;"),
            ("E1111", "action f() { used := if b then {x + 1} else used; }"),
            ("E1111", "action f() { used := any; }"),
            ("", "action f() { for t in nat - used { a[t] := 0; } }"),
            // Every instance would cut these steps in the round for its last number.
            ("E1111", "var m[nat, nat]: nat = 0; action f() { for t in nat - used { m[t, t + 1] := 0; } }"),
            (
                "E1111",
                "var m[nat, nat, nat]: nat = 0; action f() { for t in nat - used, u <= t { m[t, u, u + 1] := 0; } }",
            ),
            ("E1111", "action f() when exists e in append(append(s, 0), 1): e == 1;"),
            ("E1103", "action f() when forall i < 3: a[i] == 0;"),
        ],
    );
}

#[test]
fn only_constants_are_added() {
    assert_codes(
        MODEL,
        &[
            ("", "param W; action f() when x - y <= 2 * W & 1000 > x { x += if b then 1 else 2; }"),
            ("E1110", "action f() { x += y; }"),
            ("E1110", "action f() { x -= y; }"),
            ("E1110", "action f() when x + y < 3;"),
            ("E1110", "action f() when 2 * x > y;"),
            ("E1110", "action f() when x % 2 == 0;"),
            ("E1110", "action f() when x == none;"),
            ("E1110", "param W; action f() { x += W; }"),
            ("E1103", "action f() when x < now;"),
            ("E1103", "action f() { x += r; }"),
            ("E1103", "action f() { r := x; }"),
            ("E1103", "action f() when x < count(p in P: p.log == []);"),
            ("E1103", "action f() when x left of y;"),
            ("E1103", "action f() when x.up == y;"),
            ("E1103", "action f() when #Term > 1;"),
            ("E1110", "action f(i, j: Id) when i < j;"),
        ],
    );
}

#[test]
fn a_state_is_a_finite_object() {
    assert_codes(
        MODEL,
        &[
            ("", "var z: nat = any; var c[Id]: Term = 2;"),
            ("E1104", "var z: nat = -1;"),
            ("E1104", "var z: seq of bool = any;"),
            ("E1104", "var z: seq of bool = [true];"),
            ("E1104", "var z[nat]: bool = any;"),
            ("E1104", "var z: set of Id = any;"),
            ("E1110", "var z: nat? = none;"),
            ("E1110", "var z: set of seq of bool = {};"),
            ("E1110", "var z: seq of seq of bool = [];"),
            ("E1110", "action f(z: seq of bool);"),
            ("E1116", "action f() { s := any; }"),
        ],
    );
}

#[test]
fn a_fault_that_needs_a_parameter_beyond_the_bound_makes_a_state_open() {
    for (guard, is_open) in
        [("t > x & head(s) > 0 & t in used", true), ("t > x & t in used & head(s) > 0", false)]
    {
        let lowered = load(&format!("{MODEL} action f(t: nat) when {guard};"));
        assert_eq!(lowered.protocol.unwrap().passive.open.is_some(), is_open, "{guard}");
    }
}

#[test]
fn a_block_changes_a_sequence_once() {
    assert_codes(
        MODEL,
        &[
            ("", "action f() { let old = s[x]; s[x] := s[y]; s[y] := old; }"),
            ("E1107", "action f() { s := tail(s); s += 1; }"),
            ("E1107", "action f() { s[0] := 1; s := []; }"),
            ("E1107", "action f() { s[0] := 1; q := s; }"),
            ("E1107", "action f() { s += 1; x := s[0]; }"),
            ("E1107", "action f(p, o: P) { p.log := []; o.log[0] := true; }"),
        ],
    );
}

#[test]
#[ignore = "slow"]
fn slow_an_exponential_encoding_is_rejected() {
    let nested = |open: &str, close: &str| format!("x := {}y{};", open.repeat(18), close.repeat(18));
    let lets: String = (0..40).map(|n| format!("let v{} = max(v{n}, v{n} + 1);", n + 1)).collect();
    for block in [nested("s[", "]"), nested("a[", " + 1]"), format!("let v0 = x; {lets}")] {
        let lowered = load(&format!("{MODEL} action f() {{ {block} }}"));
        assert!(lowered.diagnostics[0].message.contains("too"), "{block}");
    }
}

#[test]
fn no_listed_member_is_negative() {
    assert_codes(
        MODEL,
        &[
            ("", "invariant v = y in {x - 1, x};"),
            ("", "action f() { used := {x + 1, last(s)}; }"),
            ("", "action f() { used -= x - 1; }"),
            ("E1103", "invariant v = forall t in used + {-1}: t >= 0;"),
            ("E1110", "invariant v = forall t in {x - 1}: t >= 0;"),
            ("E1110", "action f() { let t = x - 1; used := {t} - used; }"),
        ],
    );
}
