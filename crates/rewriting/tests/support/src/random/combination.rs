//! Generates small models that combine the constructs which lowering removes: sets, records, ports, links and `final`.
//!
//! A text is a random derivation of a grammar. Everything uses the same few variables, so constructs interfere often.
//! Unlike the other generators, this one does not avoid what lowering must reject, so a missing rejection is noticed.

use super::Random;

/// The alternatives of each nonterminal, which is written `$name`. The first alternative is not recursive.
pub(super) type Grammar = [(&'static str, &'static [&'static str])];

/// In a block or a condition, `p` is a component of type `A`.
const GRAMMAR: &Grammar = &[
    (
        "model",
        &["type Note = {n: 0..1, on: bool};\ntype Box = {items: set of 0..1, note: Note};\n\
           var net: set of Note = {};\nvar boxes[0..1]: Box = {items: {}, note: {n: 0, on: false}};\n\
           var lead: A? = none;\n\
           def has(items: set of 0..1, k: 0..1) = k in items;\ndef flipped(m: Note) = {n: 1 - m.n, on: m.on};\n\
           component A {\n  states a0, a1; init a0; $final\n  var s: set of 0..1 = {};\n  var n: 0..1 = 0;\n  \
           a0 -give-> a1 { $own }\n  $source -take-> a1 { $own }\n}\ncomponent B { $second }\n\
           link edge(x, y)$edge;\nsystem $shape;\n\
           action first(p: A) $when { $block }\naction second(p, q: A) when $states $guard { $block }\n\
           $termination\nerror placed = $arrangement;\ninvariant holds = forall p in A: $condition;\n\
           live ends = forall p in A: $condition ~> $condition;\n\
           var memo: Note = {n: 0, on: $truth};\ndef led = lead != none;\nlive bare = $bare;\n"],
    ),
    ("truth", &["false", "true"]),
    ("bare", &["$side ~> $side", "possible $side", "true ~> $side", "A.a0 ~> a1"]),
    ("side", &["memo.on", "memo.on", "led", "holds"]),
    ("final", &["", "final a1;", "final *;"]),
    ("source", &["a0", "a0", "*"]),
    (
        "second",
        &["", "var idle: bool = false;", "states b; init b;", "states b; init b; final b; guard take: b;"],
    ),
    (
        "edge",
        &["", " = <give(x) take(y)>", " = <give(x) + take(y)>", " = <give(y) all take> forbid <a1(x) a1(y)>"],
    ),
    (
        "shape",
        &[
            "line many A by edge",
            "line B, many A by edge",
            "line many A, B by edge",
            "ring many A[n = 1], B by edge",
            "star A[a1], B, many A by edge",
            "tree B, many A by edge",
            "ring many A by edge, B",
            "line many A by edge, many B, A[n = 1]",
            "tree A, many A by edge, many B",
        ],
    ),
    ("when", &["", "when p.state == a0", "when p.state == a0 & $condition", "when $condition"]),
    ("states", &["p.state == q.state &", "p.state == a0 &", "q.state == a0 &", ""]),
    ("guard", &["edge(p, q)", "edge+(q, p)", "p above q", "p != q & $condition"]),
    ("termination", &["", "", "final when forall p in A: $condition;"]),
    (
        "arrangement",
        &[
            "some A meets some A",
            "some a1 meets some B",
            "some a0 above some A left of some a1",
            "wsks { ex1 x, y: x.give meets y & y in a1 }",
            "wsks { all1 x: ex1 y: x meets y | x edge+ y & y in a1 }",
        ],
    ),
    (
        "own",
        &[
            "",
            "",
            "s := {};",
            "s += n;",
            "s -= 0;",
            "s := {0, 1} - s;",
            "n := 1 - n;",
            "n += 1;",
            "s := any;",
        ],
    ),
    ("block", &["$statement", "$statement", "$statement $statement"]),
    (
        "statement",
        &[
            "p.s $update $number;",
            "p.s := p.s $operator $set;",
            "p.s := p.s $operator $set;",
            "$target := $set;",
            "$target $update $set;",
            "$target := any;",
            "$component.n $update $number;",
            "net $update $note;",
            "boxes[$number] := {items: $set, note: $note};",
            "boxes[0].note := {n: any, on: $condition};",
            "lead := $component;",
            "assert $condition;",
            "if $condition { $statement } else { $statement }",
            "for j in other A { j.s $update $set; }",
            "for k in ($set) { p.s $update k; }",
            "let old = $set; $statement boxes[1].items := old;",
            "let kept = $note; $statement net += kept;",
        ],
    ),
    ("update", &["+=", "-="]),
    ("operator", &["+", "-", "*"]),
    ("target", &["p.s", "$component.s", "boxes[$number].items"]),
    ("component", &["p", "p", "p", "lead"]),
    ("number", &["0", "1", "$component.n", "(p.n + 1)", "#($set)", "($note).n", "count(m in net: m.on)"]),
    (
        "set",
        &[
            "{0}",
            "{1}",
            "{1, $number}",
            "$target",
            "$target",
            "($set $operator $set)",
            "(if $condition then $set else {})",
        ],
    ),
    (
        "note",
        &[
            "boxes[1].note",
            "{on: $condition, n: $number}",
            "flipped($note)",
            "(if $condition then $note else $note)",
        ],
    ),
    (
        "condition",
        &[
            "p.state == a0",
            "$number in $set",
            "$set $comparison $set",
            "$number $comparison $number",
            "$note in net",
            "$note != $note",
            "boxes[0] == boxes[1]",
            "has($set, $number)",
            "(exists i in ($set): i > $number)",
            "(forall o in other A: o.s $comparison $set)",
            "(lead != none => $condition)",
            "!($condition & $condition)",
        ],
    ),
    ("comparison", &["==", "!=", "<=", ">="]),
];

/// The depth from which only first alternatives are chosen.
const MAX_DEPTH: usize = 6;

/// The text of `seed`. It may be invalid.
pub fn text(seed: u64) -> String {
    expand(GRAMMAR, "$model", 0, &mut Random::new(seed))
}

pub(super) fn expand(grammar: &Grammar, template: &str, depth: usize, random: &mut Random) -> String {
    let mut pieces = template.split('$');
    let mut text = pieces.next().unwrap().to_owned();
    for piece in pieces {
        let rest = piece.trim_start_matches(char::is_alphabetic);
        let name = &piece[..piece.len() - rest.len()];
        let (_, alternatives) = grammar.iter().find(|(own, _)| *own == name).unwrap();
        let chosen = if depth < MAX_DEPTH { random.pick(alternatives) } else { alternatives[0] };
        text += &expand(grammar, chosen, depth + 1, random);
        text += rest;
    }
    text
}

/// Appends those of `declarations` that `text` uses.
pub(super) fn declare(
    grammar: &Grammar,
    declarations: &[(&str, &str)],
    text: &mut String,
    random: &mut Random,
) {
    for (name, declaration) in declarations {
        if text.split(|letter: char| !letter.is_alphabetic()).any(|word| word == *name) {
            *text += &expand(grammar, declaration, 1, random);
            *text += "\n";
        }
    }
}
