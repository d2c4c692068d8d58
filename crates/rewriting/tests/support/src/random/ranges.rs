//! Generates small models around one name with infinitely many values: a natural number, or a set of components.

use super::Random;
use super::combination::{Grammar, expand};

const WITH_NUMBER: &str = "\
var x: nat = any; var r: 1..2 = any; var o: P? = any;
var used: set of nat = {}; var s: seq of bool = []; var m[nat, 0..1]: bool = false;
component P { var b: bool = true; var own: set of nat = {}; } system P;
action add() { used += x; s += true; }
$item
";

const NUMBERS: &Grammar = &[
    (
        "item",
        &[
            "def found = exists t in nat: $test & $stored; action f() when found;",
            "def found = exists t in nat: $test; action f() when !found;",
            "invariant few = count(t in nat: $test & $test & $stored) < 2;",
            "action f(t: nat) when $test & $stored;",
            "action f() { for t in {x + 1} { if $test { $removal } } }",
        ],
    ),
    ("removal", &["used -= t;", "o.own -= t;", "let known = $stored;", "if $stored { r := 1; }"]),
    ("stored", &["t in used", "t <= x", "t < #s", "t in o.own", "m[t, r]", "m[t, if $test then r else 0]"]),
    (
        "test",
        &[
            "t > x",
            "t >= #s",
            "o.b",
            "head(s)",
            "s[t]",
            "m[t - 1, 0]",
            "$stored",
            "!($test)",
            "($test & $test)",
            "($test | $test)",
            "(if $test then $test else $test)",
        ],
    ),
];

const WITH_SET: &str = "\
var lead: A? = none; var up: set of A = {};
component A { var b: bool = any; } system many A;
action pick(p: A) when lead == none { lead := p; }
action go(q, z: set of A, p: A) when $conjunct & $conjunct & $conjunct { $statement }
";

const SETS: &Grammar = &[
    ("set", &["q", "q", "q", "z"]),
    ("conjunct", &["$bound", "$test"]),
    (
        "bound",
        &[
            "(forall m in $set: $member)",
            "!(exists m in $set: $member)",
            "(forall m in A: m in $set & $member)",
            "$set <= up",
            "q <= z",
        ],
    ),
    ("member", &["m.b", "m != p", "lead.b", "(exists k in up: k != m)", "m in $set"]),
    (
        "test",
        &[
            "2 * #$set $comparison #A",
            "#A - #$set $comparison 1",
            "2 $comparison #$set",
            "p in $set",
            "lead in $set",
            "lead.b",
            "!($conjunct)",
            "($conjunct | $conjunct)",
        ],
    ),
    ("comparison", &[">", ">=", "<", "==", "!="]),
    (
        "statement",
        &["p.b := !p.b;", "up := q;", "for j in q { j.b := false; }", "p.b := $test;", "assert $test;"],
    ),
];

/// A text in which tests and runtime errors surround a name that ranges over `nat`. It is often invalid.
pub fn unbounded_name(seed: u64) -> String {
    expand(NUMBERS, WITH_NUMBER, 0, &mut Random::new(seed))
}

/// A text in which a step chooses sets of components.
pub fn chosen_sets(seed: u64) -> String {
    expand(SETS, WITH_SET, 0, &mut Random::new(seed))
}
