//! Generates small models with optional values, and with equations between values of all types.

use super::Random;
use super::combination::{Grammar, declare, expand};

/// The declarations, each with the name whose use requires it. One may use the names of later ones.
const DECLARATIONS: [(&str, &str); 18] = [
    ("total", "def total(h: Number?) = if h == none then 0 else h;"),
    ("same", "def same(h: Number, g: Msg?) = g != none & h == g.at;"),
    ("a", "var a: Number? = $start;"),
    ("b", "var b: 1..2? = none;"),
    ("x", "var x: Number = 0;"),
    ("on", "var on: bool = false;"),
    ("vote", "var vote: bool? = $absent;"),
    ("color", "var color: {red, blue}? = $absent;"),
    ("who", "var who: A? = none;"),
    ("mail", "var mail: Msg? = $letter;"),
    ("box", "type Box = {item: Msg?, mark: Number?}; var box: Box? = none;"),
    ("poll", "type Poll = {voters: set of A, to: A?}; var poll: Poll? = $absent;"),
    ("seen", "var seen: set of 0..1 = {};"),
    ("net", "type Small = {at: 0..1, by: A}; var net: set of Small = {};"),
    ("q", "var q: seq of Number? = [];"),
    ("log", "var log: seq of Msg? = [];"),
    ("grid", "var grid[0..1, bool]: Number? = none;"),
    ("table", "var table[nat], spare[nat]: Msg? = none;"),
];

/// The variables of the component type.
const FIELDS: [(&str, &str); 3] = [
    ("n", "var n: Number? = none;"),
    ("slot", "var slot: Msg? = none;"),
    ("row", "var row[bool]: Number? = none;"),
];

const ITEMS: &str = "action first$step\naction second$step\naction third$step
invariant holds = forall p in A: $condition;
type Number = $numbers; type Msg = {at: Number, by: A}; system $shape;\n";

/// The number of models of which [`small_text`] takes the shortest.
const CANDIDATES: usize = 8;

/// In a block or a condition, `p` is a component. The first alternative of each rule ends the recursion.
const GRAMMAR: &Grammar = &[
    ("numbers", &["nat", "nat", "int", "0..2", "-1..2"]),
    ("shape", &["A", "many A"]),
    ("start", &["none", "none", "1", "any"]),
    ("absent", &["none", "none", "any"]),
    ("letter", &["none", "none", "any", "{at: 1, by: any}"]),
    (
        "step",
        &[
            "(p: A) { $block }",
            "(p: A) { $block }",
            "(p: A) when $condition { $block }",
            "(p: A) when $condition { $block }",
            "(p: A, t: Number?) when t $equals $optional { $target := t; }",
            "(p: A) { $chosen := any; $statement }",
        ],
    ),
    ("chosen", &["a", "b", "p.n", "vote", "color", "poll", "box.mark"]),
    ("block", &["$statement", "$statement", "$statement $statement"]),
    (
        "statement",
        &[
            "a := 1;",
            "$target := $optional;",
            "$target := $optional;",
            "$target := none;",
            "$target $update 1;",
            "x := $number;",
            "on := $condition;",
            "vote := if $condition then none else on;",
            "color := if on then red else none;",
            "who := p;",
            "who := $mailbox.by;",
            "$mailbox := $message;",
            "$mailbox := $message;",
            "$mailbox := none;",
            "mail.by := $reference; mail.at := 0;",
            "box := {item: $message, mark: $optional};",
            "box := if on then none else {mark: none, item: $message};",
            "poll := {voters: {p}, to: none};",
            "if poll != none { poll.voters $update p; }",
            "seen $update $optional;",
            "net $update $mailbox;",
            "q += $optional;",
            "q := [none, $number];",
            "log += $message;",
            "if log != [] { mail := head(log); log := tail(log); }",
            "p.row := grid[$number];",
            "grid[$number] := p.row;",
            "spare := table;",
            "for j in A { j.slot := $message; }",
            "if $condition { $statement } else { $statement }",
            "let old = $optional; $statement p.n := old;",
            "let last = $message; $statement p.slot := last;",
        ],
    ),
    ("target", &["a", "a", "b", "p.n", "$reference.n", "p.row[on]", "grid[1, on]", "box.mark", "q[0]"]),
    ("reference", &["p", "who", "mail.by"]),
    (
        "optional",
        &[
            "a",
            "$target",
            "$target",
            "$number",
            "(if $condition then none else $number)",
            "(if $condition then $optional else $optional)",
        ],
    ),
    (
        "number",
        &[
            "x",
            "1",
            "x + 1",
            "$target",
            "$optional + 1",
            "$optional - 1",
            "total($optional)",
            "total(none)",
            "max($optional, $optional)",
            "($message).at",
        ],
    ),
    ("mailbox", &["mail", "mail", "p.slot", "who.slot", "box.item", "log[0]", "table[1]"]),
    (
        "message",
        &[
            "mail",
            "$mailbox",
            "{at: x, by: p}",
            "{by: $reference, at: $optional}",
            "(if $condition then $message else none)",
        ],
    ),
    (
        "condition",
        &[
            "a == none",
            "!on",
            "$target $equals none",
            "none $equals $mailbox",
            "$optional $equals $optional",
            "$optional < $optional",
            "(a != none & a > x)",
            "$message $equals $message",
            "(mail != none => mail.by == p)",
            "same($optional, $message)",
            "vote",
            "vote $equals on",
            "color $equals red",
            "color in {red, blue}",
            "box $equals {item: $mailbox, mark: none}",
            "poll $equals {voters: A, to: who}",
            "(poll != none & p in poll.voters)",
            "$optional in seen",
            "$mailbox in net",
            "$optional in q",
            "none in log",
            "q $equals [a]",
            "(exists e in log: e != none & e.by == p)",
            "p.row $equals grid[$number]",
            "grid[0] $equals grid[1]",
            "p.row $equals $reference.row",
            "table $equals spare",
        ],
    ),
    ("update", &["+=", "-="]),
    ("equals", &["==", "!="]),
];

/// Like [`GRAMMAR`], for steps without runtime errors. No step stores all values, so many tests are always false.
const GUARDED: &Grammar = &[
    ("numbers", &["nat", "0..2", "-1..2"]),
    ("start", &["none", "none", "1"]),
    ("absent", &["none"]),
    ("letter", &["none"]),
    ("step", &["(p: A) { $statement }", "(p: A) when $test { $statement }"]),
    ("digit", &["0", "1", "2"]),
    ("number", &["a", "a", "p.n", "p.row[true]"]),
    ("mailbox", &["mail", "mail", "p.slot"]),
    (
        "statement",
        &[
            "$number := $digit;",
            "$number := $number;",
            "$number := none; on := true;",
            "$mailbox := {at: $digit, by: p};",
            "$mailbox := {at: $digit, by: p}; who := p;",
            "$mailbox := $mailbox;",
            "box := {item: $mailbox, mark: $number};",
            "poll := {voters: {p}, to: p};",
            "vote := on;",
            "color := red;",
            "q += $number;",
        ],
    ),
    (
        "test",
        &[
            "$number == $digit",
            "(a != none & a > $digit)",
            "(a != none & p.n != none & a < p.n)",
            "$mailbox == {at: $digit, by: p}",
            "(mail != none & mail.by != who)",
            "(p.slot != none & p.slot.by != p)",
            "(box != none & box.mark == $digit)",
            "(box != none & box.item != none & box.item.at > 0)",
            "(poll != none & p in poll.voters & poll.to != p)",
            "vote == true",
            "color == blue",
            "(q != [] & head(q) == $digit)",
        ],
    ),
];

/// A model whose property is about a flag, so that a proof must infer an invariant about the optional values.
pub fn with_hidden_invariant(seed: u64) -> String {
    let steps: String = (0..6).map(|number| format!("action step{number}$step\n")).collect();
    let items = steps
        + "var alarm: bool = false; action watch(p: A) when $test { alarm := true; } invariant calm = !alarm;
        type Number = $numbers; type Msg = {at: Number, by: A}; system many A;\n";
    model(GUARDED, &items, &mut Random::new(seed))
}

/// The text of `seed`. It may be invalid.
pub fn text(seed: u64) -> String {
    model(GRAMMAR, ITEMS, &mut Random::new(seed))
}

/// Like [`text`], but small enough for a fast proof.
pub fn small_text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    (0..CANDIDATES).map(|_| model(GRAMMAR, ITEMS, random)).min_by_key(String::len).unwrap()
}

fn model(grammar: &Grammar, items: &str, random: &mut Random) -> String {
    let mut text = expand(grammar, items, 1, random);
    declare(grammar, &DECLARATIONS, &mut text, random);
    text += "component A {\n";
    declare(grammar, &FIELDS, &mut text, random);
    text + "}\n"
}
