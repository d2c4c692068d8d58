//! Generates small models with filters, types as sets, chosen subsets, loops that collect, and copies of arrays.

use super::Random;
use super::combination::{Grammar, expand};

const MODEL: &str = "\
type Bit = 0..1; type Note = {by: A, bit: Bit};
var net: set of Note = {}; var up: set of A = $start; var bits: set of Bit = {};
var lead: A? = none; var saved[A]: Bit = 1;
component A { var n: Bit = 0; var s: set of A = {}; var row[A]: Bit = 0; }
def peers(a: A?) = {b in other A: a == none | exists c in b.s: c.n == a.n};
system many A;
action first(p: A) { $simple }
action second(p: A) when $condition { $statement }
action third$step
invariant holds = forall p in A: $condition;
invariant follows = forall p in A, o in ($group): o.n == 1 => $condition;
";

/// In a block or a condition, `p` is a component.
const GRAMMAR: &Grammar = &[
    ("start", &["{}", "A"]),
    (
        "step",
        &[
            "(p: A) { $simple $statement }",
            "(p: A) { $statement }",
            "(z: set of A, p: A) when z $comparison $group & !(lead in z) { $target $change z; }",
            "(z: set of Bit, p: A) when z $comparison $bits | $number in z { bits $change z; }",
        ],
    ),
    ("simple", &["p.n := 1 - p.n;", "net += {by: p, bit: p.n};", "up $update p;", "lead := p;"]),
    (
        "statement",
        &[
            "$simple",
            "$target $change $group;",
            "bits $change $bits;",
            "net := {m in net: m.by in $group};",
            "net += {m in Note: m.bit in $bits};",
            "for m in net { if m.bit == $number { $target $update m.by; } }",
            "for j in ($group) { bits $update j.n; }",
            "for j in ($group) { $target $update j.s; $target $update p; }",
            "for j in up { for k in j.s { net $update {by: k, bit: j.n}; } }",
            "for j in ($group), k in j.s { $target $update k; }",
            "saved := p.row;",
            "for j in ($group) { j.row := saved; }",
            "p.row[p] := min($number, 1);",
        ],
    ),
    ("update", &["+=", "+=", "-="]),
    ("change", &[":=", "+=", "-="]),
    ("target", &["up", "p.s"]),
    (
        "group",
        &["up", "p.s", "A", "(A - $group)", "peers(lead)", "peers(p)", "{f in ($group): f.n == $number}"],
    ),
    ("bits", &["bits", "Bit", "{v in Bit: exists w in ($group): w.n == v}", "{v in 0..2: v + 1 in $bits}"]),
    ("number", &["p.n", "1", "saved[p]", "p.row[p] + 1", "max(p.n, $number)"]),
    (
        "condition",
        &[
            "p.n == 0",
            "$group $comparison $group",
            "$bits $comparison $bits",
            "lead in $group",
            "$number in $bits",
            "#($group) <= 1",
            "count(d in up, e in d.s: e.n == d.n) < 2",
            "(exists d in net, e in d.by.s: e.n == d.bit)",
            "!($condition & $condition)",
        ],
    ),
    ("comparison", &["<=", "==", "!=", ">="]),
];

/// The text of `seed`. It may be invalid.
pub fn text(seed: u64) -> String {
    expand(GRAMMAR, MODEL, 1, &mut Random::new(seed))
}
