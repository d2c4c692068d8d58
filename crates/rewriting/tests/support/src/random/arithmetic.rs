//! Generates small models that compute with all kinds of numbers, some of which are optional.

use super::Random;
use super::combination::{Grammar, expand};

/// The declarations, of which a model has only those whose name it uses.
const VARIABLES: [(&str, &str); 11] = [
    ("x", "var x: nat = 1;"),
    ("y", "var y: nat = 0;"),
    ("z", "var z: int = -1;"),
    ("r", "var r: -1..2 = 1;"),
    ("o", "var o: nat? = none;"),
    ("b", "var b: bool = false;"),
    ("a", "var a[nat]: nat = 0;"),
    ("s", "var s: set of nat = {};"),
    ("q", "var q: seq of int = [];"),
    ("m", "type Money: nat; var m: Money = #P;"),
    ("d", "type Debt: int; var d: Debt = 0;"),
];

const MODEL: &str = "\
component P { var v: nat = 0; } system many P;
action f(p: P) when $condition { $statement }
action g(p: P$step
invariant first = forall p in P: $claim;
invariant second = forall p in P: $claim;
";

const GRAMMAR: &Grammar = &[
    (
        "step",
        &[
            ") { $statement }",
            ") { if $condition { $statement } else { $statement } }",
            ") { let t = $number; if t > 0 { $target := t; } }",
            ", n: nat) when n <= x { x -= n; p.v += n; }",
            ", n: nat) when n + $atom <= x { y := n; }",
            ", n: 1..2) when n <= x { x -= n; y += n; }",
            ", n: int) when -1 <= n & n <= 1 { z += n; }",
        ],
    ),
    (
        "statement",
        &[
            "$target := $number;",
            "$target += $atom;",
            "$target := max(0, $number);",
            "$target := $number % 2;",
            "x += p.v; p.v := 0;",
            "b := $condition;",
            "s += $number;",
            "s -= $number;",
            "q += $number;",
            "if q != [] { z += head(q); q := tail(q); }",
            "a[$number] := $atom;",
            "o := none;",
            "m := m $operator $ranged;",
            "r := d % 3; d := $ranged $operator d;",
        ],
    ),
    ("target", &["x", "y", "z", "z", "r", "o", "p.v"]),
    (
        "claim",
        &[
            "$condition",
            "$condition | $condition",
            "$atom $comparison $constant",
            "x + sum(j in P: j.v) $comparison 1",
            "x + y $comparison 1",
        ],
    ),
    (
        "condition",
        &[
            "$number $comparison $atom",
            "$atom $comparison $number",
            "$atom $comparison $constant",
            "!b",
            "m $operator $ranged $comparison m",
            "d $operator $ranged $comparison $ranged",
            "$number in s",
            "(o == none | o $comparison $number)",
            "count(j in P: j.v > 0) $comparison #P / 2",
            "(exists i < x / 2: a[i] $comparison $atom)",
        ],
    ),
    (
        "number",
        &[
            "$atom",
            "($atom + $number)",
            "($number - $atom)",
            "($atom * $atom)",
            "($number / $divisor)",
            "($number % $divisor)",
            "min($atom, $number)",
            "abs($atom - $number)",
            "(if $atom < $atom then $atom else -$atom)",
            "a[$number]",
            "$sum",
        ],
    ),
    (
        "sum",
        &[
            "sum(j in P: j.v)",
            "sum(j in other P: j.v - $atom)",
            "sum(j in s: j)",
            "sum(j in q: j)",
            "sum(j in 0..1: j * $atom)",
        ],
    ),
    // A declared type mixes with no other unbounded one.
    ("ranged", &["2", "r", "#P", "$constant"]),
    ("operator", &["+", "+", "-", "-", "*", "/", "%"]),
    ("divisor", &["2", "3", "(y + 1)", "$atom"]),
    ("atom", &["x", "x", "y", "y", "z", "r", "p.v", "#P", "$constant", "(if o == none then 0 else o)"]),
    ("constant", &["1", "0", "2", "3", "5"]),
    ("comparison", &["<", "<=", "<=", "==", "!=", ">=", ">=", ">"]),
];

/// A text with two actions and two invariants. It is rarely invalid.
pub fn text(seed: u64) -> String {
    let items = expand(GRAMMAR, MODEL, 0, &mut Random::new(seed));

    let mut text = String::new();
    for (name, declaration) in VARIABLES {
        if items.split(|letter: char| !letter.is_alphabetic()).any(|word| word == name) {
            text += &format!("{declaration}\n");
        }
    }
    text + &items
}
