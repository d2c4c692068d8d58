//! Generates networks that pass credits around. Whether they can deadlock depends on counts, and on the ends of the
//! topology.

use super::Random;
use super::combination::{Grammar, expand};

const MODEL: &str = "\
component A { states idle, busy; init idle; $final var credit: nat = $start; }
component B { states on; init on; final on; var credit: nat = $start; }
var pool: nat = $start;
$network
action first$local
action second$local
invariant lemma = $lemma;
";

const GRAMMAR: &Grammar = &[
    ("final", &["", "", "final idle;", "final busy;"]),
    ("start", &["0", "1", "1", "2"]),
    (
        "network",
        &[
            "link next(x, y); system $shape $parts by next; $links",
            "link next(x, y); system $shape $parts by next; $links",
            "link next(x, y); link back(x, y) = <next(y, x)>; system $shape $parts by next, back; $links",
            "system $parts; action trade(a: A, b: B) when $sends $pass",
            "S() <- new a . <> (A(a)); S() <- new b . <> (B(b)); S() <- new a . <> (A(a), S());",
        ],
    ),
    ("shape", &["line", "ring"]),
    (
        "parts",
        &[
            "many A, many B",
            "A[credit = 2], many A, B",
            "B, many A",
            "many B, A[credit = 0], A[credit = 1]",
            "many A, B[credit = 1], many A",
        ],
    ),
    (
        "links",
        &[
            "action pass($pair) when next(a, b) & $sends $pass",
            "action pass(a, b: A) when next(a, b) & $sends $pass
         action leave(a: A, b: B) when next(a, b) & $sends $pass
         action enter(a: B, b: A) when next(a, b) & $sends $pass",
        ],
    ),
    ("pair", &["a, b: A", "a: A, b: B", "a: B, b: A", "a, b: B"]),
    ("sends", &["a.credit > 0", "a.credit > 0", "a.credit > b.credit", "a.credit > 0 & b.credit < 2"]),
    ("pass", &["{ a.credit -= 1; b.credit += 1; }"]),
    (
        "local",
        &[
            "(a: $type) when a.credit > 0 { a.credit -= 1; pool += 1; }",
            "(a: $type) when pool > 0 { a.credit += 1; pool -= 1; }",
            "(a: $type) when a.credit == 0 { pool := pool; }",
            "(a: $type) when a.credit > 0 { pool := pool; }",
            "(a: A) when a.state == idle & a.credit > 0 { a.state := busy; }",
            "(a: A) when a.state == busy { a.state := idle; }",
            "() when forall a in $type: a.credit == 0 { pool := pool; }",
        ],
    ),
    ("type", &["A", "A", "B"]),
    ("lemma", &["$total > 0", "$total >= #A", "sum(a in A: a.credit) > 0", "forall b in B: b.credit <= 1"]),
    ("total", &["pool + sum(a in A: a.credit) + sum(b in B: b.credit)"]),
];

/// A line, a ring or a clique of two types, of which one may be empty. Its `lemma` may be false.
pub fn text(seed: u64) -> String {
    expand(GRAMMAR, MODEL, 0, &mut Random::new(seed))
}
