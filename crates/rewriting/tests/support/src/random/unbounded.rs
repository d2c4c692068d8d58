//! Generates small models with natural numbers, sequences, and opaque values as indices.

use super::Random;
use super::combination::{Grammar, expand};

/// The declarations, each with the name whose use requires it.
const DECLARATIONS: [(&str, &str); 14] = [
    ("", "var x: nat = $start;"),
    ("y", "var y: nat = 0;"),
    ("on", "var on: bool = false;"),
    ("Id", "type Id;"),
    ("table", "var table[nat]: nat = 0;"),
    ("seen", "var seen: set of nat = {};"),
    ("q", "var q: seq of nat = [];"),
    ("log", "type Entry = {at: nat, by: A}; var log: seq of Entry = [];"),
    ("has", "def has(all: seq of nat, h, v: nat) = 0 <= h & h < #all & all[h] == v;"),
    ("", "component A {"),
    ("n", "var n: nat = 0;"),
    ("s", "var s: seq of nat = [];"),
    ("row", "var row[nat]: nat = 0;"),
    ("", "} system $shape;"),
];

const STEPS: &str = "action first$step\naction second$step\n$third\n";

const PROPERTIES: [&str; 3] = [
    "invariant holds = forall p in A: $condition;\n",
    "invariant follows = forall p in A: $condition => $condition;\n",
    "invariant everywhere = forall p in A, u in nat: $universal;\n",
];

/// The number of models of which [`small_text`] takes the shortest.
const CANDIDATES: usize = 8;

/// In a block or a condition, `p` is a component. Most partial operations are guarded, since a runtime error prevents all
/// proofs.
const GRAMMAR: &Grammar = &[
    ("start", &["0", "0", "0", "1", "2", "any"]),
    ("shape", &["A", "many A"]),
    (
        "third",
        &[
            "",
            "action third$step",
            "action third$step",
            "type Term: nat; var now: Term = 0; action tick(p: A) when now $comparison 2 { now += 1; $block }",
            "final when x $comparison $constant;",
            "var ids: set of Id = {}; action add(p: A, d: Id) when !(d in ids) & $condition { ids += d; $block }",
            "var ids: seq of Id = []; action add(d: Id) when #ids < 2 { on := d in ids; ids += d; }",
        ],
    ),
    (
        "step",
        &[
            "(p: A) { $block }",
            "(p: A) when $condition { $block }",
            "(p: A) when $condition { $block }",
            "(p: A) when x < 3 { $statement x += 1; }",
            "(p: A) when #q < 2 { $statement q += $natural; }",
            "(p: A) when q != [] { $counter := head(q); q := tail(q); }",
            "(p: A, t: nat) when $choice & $condition { $use }",
        ],
    ),
    (
        "choice",
        &[
            "t $comparison $stored",
            "t == $stored + 1",
            "t in seen",
            "!(t in seen)",
            "t in $queue",
            "table[t] $comparison y",
            "t < #q & q[t] > 0",
        ],
    ),
    (
        "use",
        &[
            "$counter := t;",
            "seen $update t;",
            "$queue += t;",
            "table[t] := $natural;",
            "on := t > y;",
            "q := take(q, t);",
        ],
    ),
    ("block", &["$statement", "$statement", "$statement $statement"]),
    (
        "statement",
        &[
            "$counter += 1;",
            "$counter := $natural;",
            "$counter := $number;",
            "if x > 0 { x -= 1; }",
            "y := any;",
            "on := $condition;",
            "table[$natural] := $natural;",
            "p.row := table;",
            "seen += $natural;",
            "seen $update $number;",
            "seen := {k in seen: k $comparison $number};",
            "$queue += $natural;",
            "$queue := $sequence;",
            "$queue := append($sequence, $natural);",
            "if y < #q { q[y] := $natural; }",
            "log += {at: $natural, by: p};",
            "if log != [] { head(log).by.n := last(log).at; log := tail(log); }",
            "for k < #log { log[k].at := $natural; }",
            "for k <= $stored { table[k] := k + $constant; }",
            "for k in $queue { seen $update k + $constant; }",
            "for j in other A { j.s += $natural; }",
            "if $condition { $statement } else { $statement }",
            "let old = $number; $statement on := old > 1;",
            "let before = $sequence; $statement p.s := before;",
        ],
    ),
    ("update", &["+=", "-="]),
    ("constant", &["0", "1", "1", "2"]),
    ("counter", &["x", "y", "p.n"]),
    ("queue", &["q", "q", "p.s"]),
    ("stored", &["x", "$counter", "$counter", "#$queue", "#log"]),
    (
        "natural",
        &[
            "x",
            "$constant",
            "$stored",
            "$stored",
            "$stored + $constant",
            "table[$natural]",
            "p.row[y]",
            "max($stored, $number)",
            "min($stored + 1, $natural)",
            "(if $condition then $stored else $natural)",
        ],
    ),
    (
        "number",
        &[
            "y",
            "$natural",
            "$natural",
            "$natural",
            "$stored - $constant",
            "$stored - $constant",
            "#($sequence)",
            "$partial",
        ],
    ),
    (
        "partial",
        &[
            "head(q)",
            "last($sequence)",
            "($sequence)[$number]",
            "table[$number]",
            "#tail($sequence)",
            "#take(q, $number)",
        ],
    ),
    (
        "sequence",
        &[
            "q",
            "$queue",
            "take($sequence, $natural)",
            "(if q == [] then p.s else tail(q))",
            "[$stored]",
            "(if $condition then $sequence else [])",
        ],
    ),
    (
        "condition",
        &[
            "!on",
            "$stored $comparison $number",
            "$stored + $constant $comparison $number",
            "$stored $comparison 3",
            "$stored - $stored $comparison $constant",
            "$stored < $stored + 5",
            "$number in seen",
            "$number in $queue",
            "$queue $relation $sequence",
            "has($sequence, $number, $number)",
            "($quantifier i < $stored: table[i + $constant] $comparison $number)",
            "($quantifier e in ($sequence): e $comparison $number)",
            "($quantifier m in seen: m $comparison $number)",
            "($quantifier w in log: w.at $comparison w.by.n)",
            "!($condition & $condition)",
        ],
    ),
    (
        "universal",
        &[
            "u in seen => u $comparison $number",
            "u > $number => table[u] == 0",
            "u $comparison $number | $condition",
            "u + 1 < #q => q[u] $comparison q[u + 1]",
            "exists g in nat: g $comparison u & g <= x + $constant",
        ],
    ),
    ("quantifier", &["forall", "exists"]),
    ("relation", &["==", "!=", "<=", ">="]),
    ("comparison", &["<=", "<", "==", "!=", ">=", ">"]),
];

/// The text of `seed`. It may be invalid.
pub fn text(seed: u64) -> String {
    model(&PROPERTIES.concat(), &mut Random::new(seed))
}

/// Like [`text`], but small enough for a fast proof.
pub fn small_text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    let property = random.pick(&PROPERTIES);
    (0..CANDIDATES).map(|_| model(property, random)).min_by_key(String::len).unwrap()
}

fn model(properties: &str, random: &mut Random) -> String {
    let mut text = expand(GRAMMAR, &[STEPS, properties].concat(), 1, random);
    let words: Vec<_> = text.split(|letter: char| !letter.is_alphabetic()).map(str::to_owned).collect();
    for (name, declaration) in DECLARATIONS {
        if name.is_empty() || words.iter().any(|word| word == name) {
            text += &expand(GRAMMAR, declaration, 1, random);
            text += "\n";
        }
    }
    text
}
