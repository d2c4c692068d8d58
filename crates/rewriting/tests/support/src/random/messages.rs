//! Generates small models with variants, procedures, `let` in expressions, and fairness to each value.

use super::Random;
use super::combination::{Grammar, declare, expand};

/// The declarations, each with the name whose use requires it. One may use the names of later ones.
const DECLARATIONS: [(&str, &str); 19] = [
    ("relay", "def relay(m: Msg.req) { send(ack {id: m.id}); touch(m.by); }"),
    ("swap", "def swap(m: Msg) { cur := stop; mail := m; }"),
    ("send", "def send(m: Msg) { net += m; }"),
    ("spare", "def spare(p: A) { for j in other A { j.up := true; } }"),
    ("touch", "def touch(p: A) { p.up := !p.up; }"),
    ("ignore", "def ignore(k: Id, m: Msg?) { on := true; }"),
    ("bump", "def bump(k: Id) { x := 0; on := k == 0; }"),
    ("number", "def number(m: Msg) = if m is stop then 0 else m.id;"),
    ("x", "var x: Id = 0;"),
    ("on", "var on: bool = false;"),
    ("who", "var who: A? = none;"),
    ("cur", "var cur: Msg = $start;"),
    ("latest", "var latest: Msg.ack = ack {id: 0};"),
    ("mail", "var mail: Msg? = none;"),
    ("box", "type Box = {item: Msg, full: bool}; var box: Box = {item: stop, full: false};"),
    ("net", "var net: set of Msg = {};"),
    ("lost", "var lost: set of Msg = {};"),
    ("acks", "var acks: set of Msg.ack = {};"),
    ("q", "var q: seq of Msg = [];"),
];

/// The variables of the component type.
const FIELDS: [(&str, &str); 3] = [
    ("up", "var up: bool = false;"),
    ("slot", "var slot: Msg? = none;"),
    ("inbox", "var inbox: set of Msg = {};"),
];

const ITEMS: &str = "action first$step\naction second$step\naction third$step
invariant holds = forall p in A: $condition;
$fairness
type Id = $ids; type Msg = req {id: Id, by: A} | ack {id: Id} | stop; system $shape;\n";

/// The number of models of which [`small_text`] takes the shortest.
const CANDIDATES: usize = 4;

/// In a block or a condition, `p` is a component. The first alternative of each rule ends the recursion.
const GRAMMAR: &Grammar = &[
    ("ids", &["nat", "0..1", "0..1"]),
    ("shape", &["A", "many A"]),
    ("start", &["stop", "ack {id: 1}"]),
    ("fairness", &["", "fair weak each first;", "fair strong each second, third;"]),
    (
        "step",
        &[
            "(p: A) { $block }",
            "(p: A) { $block }",
            "(p: A) when $condition { $block }",
            "(p: A, m: Msg) when m in $set $filter { $handling }",
            "(p: A, m: Msg.req) when m in net { relay(m); }",
            "(p: A, m: Msg) when m == $message { $handling }",
        ],
    ),
    (
        "filter",
        &[
            "",
            "",
            "& (exists k in other net.ack: true)",
            "& m is ack",
            "& !(m is stop) & m.id == x",
            "& m.id == 0",
            "& m != cur",
        ],
    ),
    (
        "handling",
        &[
            "net -= m;",
            "cur := m;",
            "x := m.id;",
            "swap(m);",
            "q += m;",
            "if m is req { touch(m.by); } else { lost += m; }",
            "p.slot := m; $statement",
        ],
    ),
    ("block", &["$statement", "$statement", "$statement $statement"]),
    (
        "statement",
        &[
            "send(req {id: x, by: p});",
            "send($message);",
            "$place := $message;",
            "$place := $message;",
            "mail := none;",
            "latest := ack {id: $number};",
            "box := {item: $message, full: $condition};",
            "$store $update $message;",
            "$store $update $set;",
            "$store := $set;",
            "acks := net.ack;",
            "q += $message;",
            "if q != [] { cur := head(q); q := tail(q); }",
            "x := $number;",
            "on := $condition;",
            "who := p;",
            "touch($reference);",
            "spare($reference);",
            "for j in A { touch(j); }",
            "for j in A { j.inbox += req {id: x, by: j}; }",
            "for r in net.req { lost += ack {id: r.id}; }",
            "swap($message);",
            "bump($number);",
            "ignore($number, $message);",
            "if $condition { $statement } else { $statement }",
            "let old = $message; $statement p.slot := old;",
        ],
    ),
    ("place", &["cur", "mail", "p.slot", "$reference.slot", "box.item"]),
    ("store", &["net", "net", "lost", "p.inbox"]),
    ("reference", &["p", "p", "who", "cur.by"]),
    (
        "number",
        &["x", "1", "($message).id", "number($message)", "(let k = $number: min(k, x))", "min(#($set), 1)"],
    ),
    (
        "message",
        &[
            "stop",
            "ack {id: $number}",
            "req {by: $reference, id: $number}",
            "$place",
            "$place",
            "latest",
            "q[0]",
            "(if $condition then $message else $message)",
        ],
    ),
    (
        "set",
        &[
            "net",
            "$store",
            "net.ack",
            "acks",
            "{$message, $message}",
            "($set $operator $set)",
            "{e in net: !(e is stop) & e.id == x}",
        ],
    ),
    (
        "condition",
        &[
            "!on",
            "p.up",
            "$message is $variant",
            "$message $equals $message",
            "mail $equals none",
            "$message in $set",
            "$message in q",
            "$set $equals $set",
            "$set <= $set",
            "$number < $number",
            "(exists e in ($set): e is $variant)",
            "(forall e in net: e.id <= x)",
            "(exists e in net.ack: exists k in other $everything: true)",
            "(forall e in net.req: e.by != p)",
            "count(e in net: e != cur) > 1",
            "(let c = $message: c is req & c.by == p)",
            "(let unused = $number: on)",
            "(let c = $reference: exists j in other A: j == c)",
        ],
    ),
    ("everything", &["net", "lost", "(net.stop + net.ack + net.req)"]),
    ("variant", &["req", "ack", "stop"]),
    ("operator", &["+", "-", "*"]),
    ("update", &["+=", "-="]),
    ("equals", &["==", "!="]),
];

/// The model of [`with_fairness`]. Its numbers are only 0 and 1, so no bound cuts a step.
const HANDLERS: &str = "type Id = $ids;
type Msg = ping {id: Id} | pong {id: Id, to: A} | stop;
var net: set of Msg = {}; var turn: Id = 0; var started, done: bool = false;
component A { var up: bool = false; } system many A;
def flipped(k: Id) = let first = k == 0: if first then 1 else 0;
def replace(old, next: Msg) { net -= old; net += next; }
action start(p: A) when !started { started := true; net := $first; }
action noise$noise
action answer$answer
action serve$serve
fair weak start;
fair $strength $each answer;
fair $strength $each serve;
live goal = started ~> done;
";

/// The grammar of [`HANDLERS`].
const HANDLING: &Grammar = &[
    ("ids", &["nat", "nat", "0..1"]),
    ("strength", &["weak", "strong"]),
    ("each", &["each", "each", ""]),
    (
        "first",
        &[
            "{ping {id: 0}}",
            "{ping {id: 0}, ping {id: 1}}",
            "{ping {id: 0}, ping {id: 1}}",
            "{ping {id: 1}, stop}",
            "{ping {id: 0}, pong {id: 1, to: p}}",
        ],
    ),
    (
        "noise",
        &[
            "() { turn := turn; }",
            "() { turn := flipped(turn); }",
            "(p: A) { p.up := !p.up; }",
            "(m: Msg.ping) when m in net { replace(m, ping {id: flipped(m.id)}); }",
            "(m: Msg.pong) when m in net { net -= m; }",
        ],
    ),
    (
        "answer",
        &[
            "(m: Msg.ping, p: A) when m in net { net += pong {id: m.id, to: p}; }",
            "(m: Msg.ping, p: A) when m in net & m.id == turn { net += pong {id: m.id, to: p}; }",
            "(k: Id) when k <= 1 { net += ping {id: k}; }",
            "(b: bool) { if b { net += stop; } }",
        ],
    ),
    (
        "serve",
        &[
            "(m: Msg) when m in net { if $awaited { done := true; } }",
            "(m: Msg.ping) when m in net { if m.id == 1 { done := true; } }",
            "(k: Id) when k <= 1 { if k == 1 & $awaiting { done := true; } }",
            "(m: Msg) when m in net & $awaited { done := true; }",
            "(m: Msg.ping) when m in net & m.id == turn { done := true; }",
            "(m: Msg.pong) when m in net & !m.to.up { if m.id == 0 { done := true; } }",
            "(k: Id) when k == turn { done := true; }",
        ],
    ),
    ("awaiting", &["started", "stop in net", "net.pong != {}", "turn == 0"]),
    ("awaited", &["m is stop", "m is ping", "m == ping {id: 1}", "(m is pong & m.id == 0)", "!(m is stop)"]),
];

/// The text of `seed`. It may be invalid.
pub fn text(seed: u64) -> String {
    model(&mut Random::new(seed))
}

/// Like [`text`], but small enough for a fast proof.
pub fn small_text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    (0..CANDIDATES).map(|_| model(random)).min_by_key(String::len).unwrap()
}

/// A valid model without runtime errors, whose property `goal` depends on fairness. Each declaration of fairness is a line
/// about one action.
pub fn with_fairness(seed: u64) -> String {
    expand(HANDLING, HANDLERS, 1, &mut Random::new(seed))
}

fn model(random: &mut Random) -> String {
    let mut text = expand(GRAMMAR, ITEMS, 1, random);
    declare(GRAMMAR, &DECLARATIONS, &mut text, random);
    text += "component A {\n";
    declare(GRAMMAR, &FIELDS, &mut text, random);
    text + "}\n"
}
