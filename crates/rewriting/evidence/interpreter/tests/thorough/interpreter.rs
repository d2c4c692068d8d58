//! Lowering keeps the meaning that the interpreter gives to the syntax tree, for random models and for the corpus.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_interpreter::comparison::{Coverage, Failure, Lowering, Replay};
use paramcheck_rewriting_protocol::instance::{Instance, State, signature};
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};
use paramcheck_rewriting_test_support::lowering::with_lowering;
use paramcheck_rewriting_test_support::random;
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_unfolding::enumerate::{smallest_tree, trees};
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::scale::{assert_enough, count, is_sampled, seeds};
use paramcheck_test_support::{corpus, root};

/// The omissions that do not point to a gap in the interpreter.
const KNOWN_OMISSIONS: [&str; 6] = [
    "fairness",
    " rules",
    "(too large)",
    "initial states (runtime error)",
    "runtime errors inside sets and records",
    "the predicates of a shape",
];

/// Compares the syntax tree of `written` with the lowering of `lowered`. Returns `None` if that is rejected.
fn compare(written: &str, lowered: &str, states: usize) -> Option<Result<Coverage, Failure>> {
    with_lowering(written, lowered, |lowering| lowering.compare(states, &Budget::unlimited()))
}

/// Validates the lowering of a text. Returns whether it is accepted, and some state was compared.
fn validate(label: &str, text: &str) -> bool {
    let Some(compared) = compare(text, text, count(10, 30) as usize) else { return false };
    let coverage = compared.unwrap_or_else(|failure| panic!("{label}: {failure:?}\n{text}"));
    for omitted in &coverage.omitted {
        assert!(KNOWN_OMISSIONS.iter().any(|known| omitted.ends_with(known)), "{label}: {omitted}\n{text}");
    }
    coverage.states > 0
}

#[test]
fn random_protocols_keep_their_meaning() {
    for fragment in
        [Fragment::Relational, Fragment::Whole, Fragment::Notation, Fragment::Thresholds, Fragment::Progress]
    {
        let texts = seeds(15, 50).map(|seed| (seed, random::protocol::text(seed, fragment)));
        let compared = texts.filter(|(seed, text)| validate(&format!("seed {seed}"), text)).count();
        assert_enough!(compared >= 10, "{fragment:?}: {compared}");
    }
}

#[test]
fn past_failures_keep_their_meaning() {
    for model in corpus::regressions("lowering") {
        assert!(validate(&model.name, &model.text), "{}", model.name);
    }
}

#[test]
fn random_combinations_of_constructs_keep_their_meaning() {
    let texts = seeds(120, 250).map(|seed| (seed, random::combination::text(seed)));
    let compared = texts.filter(|(seed, text)| validate(&format!("seed {seed}"), text)).count();
    assert_enough!(compared >= 50, "{compared}");
}

#[test]
fn random_numbers_and_sequences_keep_their_meaning() {
    let texts = seeds(30, 150).map(|seed| (seed, random::unbounded::text(seed)));
    let compared = texts.filter(|(seed, text)| validate(&format!("seed {seed}"), text)).count();
    assert_enough!(compared >= 10, "{compared}");
}

#[test]
fn random_optional_values_keep_their_meaning() {
    let texts = seeds(100, 300).map(|seed| (seed, random::optional::text(seed)));
    let compared = texts.filter(|(seed, text)| validate(&format!("seed {seed}"), text)).count();
    assert_enough!(compared >= 60, "{compared}");
}

#[test]
fn random_variants_and_procedures_keep_their_meaning() {
    let texts = seeds(150, 1_500).map(|seed| (seed, random::messages::text(seed)));
    let compared = texts.filter(|(seed, text)| validate(&format!("seed {seed}"), text)).count();
    assert_enough!(compared >= 60, "{compared}");
}

#[test]
fn random_arithmetic_keeps_its_meaning() {
    let texts = seeds(60, 1_100).map(|seed| (seed, random::arithmetic::text(seed)));
    let compared = texts.filter(|(seed, text)| validate(&format!("seed {seed}"), text)).count();
    assert_enough!(compared >= 50, "{compared}");
}

#[test]
fn random_arrays_keep_their_meaning() {
    for seed in seeds(random::arrays::ELEMENTS.len() as u64, 100) {
        let text = random::arrays::text(seed);
        assert!(validate(&format!("seed {seed}"), &text), "seed {seed}: {text}");
    }
}

/// The interpreter executes the statements in order. The lowered step must have the same result.
#[test]
fn random_blocks_run_in_order() {
    let mut compared = 0;
    for seed in seeds(900, 3_000) {
        let text = random::blocks::text(seed);
        for error in load(&text).diagnostics.iter().filter(|diagnostic| diagnostic.is_error()) {
            // A read of an assigned sequence may also make an expression too long or too large.
            assert!(
                matches!(error.code.id, "E1107" | "E1108" | "E1111" | "E0229"),
                "seed {seed}: {error:?}\n{text}"
            );
        }
        compared += usize::from(validate(&format!("seed {seed}"), &text));
    }
    assert_enough!(compared >= 300, "{compared}");
}

#[test]
fn a_statement_sees_every_earlier_assignment() {
    let common = "type R = {a, b: bool}; system P, P; var x, y: nat = 0; var m[nat]: nat = 0;
        component P { var n: 0..2 = 1; var s: seq of bool = []; var t: set of P = {}; var r: R = {a: true, b: true}; var row[nat]: nat = 0; }
        var done: bool = false; def inc(e: P) = e.n + 1; def next(k: 0..2) = k + 1; def get(e: P) = e.n;";
    for block in [
        "p.n -= 1; q.n += 1;",
        "p.n := 0; q.n := 2 - q.n;",
        "for j in P { j.s += true; } p.s := take(p.s, 1);",
        "for j in P { if j.r.a { j.s += true; } } p.s := take(p.s, 1);",
        "p.s := []; for j in P { j.s += true; }",
        "if p.n == 0 { } else { let e = p; e.n := 0; } q.n += 1;",
        "p.t += p; q.t := q.t - {q};",
        "p.r.a := false; q.r := {a: q.r.b, b: q.r.a};",
        "m[x + 9] := 1; m[y + 9] += 1;",
        "p.row := m; q.row[x + 1] += 1;",
        "let rest = take(p.s, 1); for j in P { j.s += true; } p.s := rest;",
        "let old = q.n; p.n -= 1; q.n := old + 1;",
        "let both = {k: q.n + 1}; p.n -= 1; q.n := both.k;",
        "let k = q; p.n -= 1; k.n := q.n + 1;",
        "p.n -= 1; q.n := inc(q);",
        "p.n -= 1; q.n := next(get(q));",
        "p.row[0] += 1; q.row[0] := (q).row[0] + 1;",
        "for j in P { j.n += 1; } for j in P { if j == p { j.n := p.n - 1; } }",
        "for j in P { if j.r.a { j.n += 1; } } for j in P { if j == p { j.n := p.n - 1; } }",
        "p.row := m; p.row[x + 1] += 1;",
        "p.n := 2; let unused = q.n;",
        "let old = q.t; p.t += p; q.t := {j in old: j != q};",
        "p.n -= 1; q.n := q.n;",
        "p.n -= 1; if q.n == 1 { q.n := 2; }",
        "p.n -= 1; if q.n == 0 { } else if !done { q.n := 2; }",
        "p.n := 2; for j in P { if j.n == 1 { j.n := 0; } }",
        "p.n := 2; for j in P { if get(j) == 1 { j.r.a := false; } }",
        "p.n := 2; assert q.n == 1;",
        "p.t += p; let old = q.t; q.t := old;",
        "p.n := 2; p.r.a := exists j in P: j.r.b & j.n == 2;",
        "for j in P { j.r.a := p.n == 1; j.n := 2; }",
        "p.n := 2; p.r.a := forall j in P: j == p | j.n == 2;",
        "let old = p.t; p.t := q.t; q.t := old;",
        "p.n := 2; for j in P { if j != p & j.n == 1 { j.n := 0; } }",
        "for j in P { if j.n == 1 { j.n := 0; } } p.n := 2;",
        "p.n -= 1; if !done { q.n := 2; } else if q.n == 1 { } q.n := 0;",
        "let old = p.n; p.n := q.n; q.n := old;",
        "let old = get(p); p.n := get(q); q.n := (old);",
        "let old = m[x]; m[x] := m[y]; m[y] := old;",
        "let low = p.n - 1; p.n := low; if p == q { p.n := low + 2; }",
        "let n = 1; p.n := 0; q.n := n + 1;",
        "if p != q { p.n -= 1; q.n += 1; }",
        "if p == q { } else { p.n -= 1; } q.n += 1;",
        "for j in P { if j left of p { j.s += true; } } p.s += false;",
        "p.n += 1; q.n := 0;",
        "p.t += p; q.t -= q;",
        "p.r.a := false; q.r.b := !q.r.b;",
        "m[x + 1] := 1; m[y + 2] += 1;",
        "for j in P { p.t += j; } p.r.a := q in p.t;",
        "for j in other P { j.n := any; } q.n := 0; p.r.a := p.n == 1;",
        "p.n := any; if p != q { q.n += 1; }",
        "p.s += true; q.s := tail(q.s); p.s := tail(p.s); p.r.a := head(q.s);",
        "x += 1; x -= 1; x += 2; m[x] := x; y := m[x - 1];",
        "for i in 0..2 { m[i + 1] := m[i] + 1; }",
        "let old = m; for i in 0..2 { m[i + 1] := old[i] + 1; } y := old[1] + m[1];",
        "let old = p.row; p.row := m; q.row[0] += 1; m := old;",
        "let old = p.s; for i in 0..1 { p.s := append(old, i == 0); }",
        "for i in 0..1, j in P { j.n := (j.n + i + p.n) % 3; }",
        "for j in P, i in 0..1 { j.n := (j.n + i + 1) % 3; }",
    ] {
        let text = format!("{common} action go(p, q: P) when !done {{ {block} done := true; }}");
        assert!(validate(block, &text), "{block}");
    }
}

#[test]
fn longer_keeps_its_meaning() {
    let model = |operands: &str| {
        format!(
            "component P {{ var on: bool = any; var peer: P? = none; }} system many P;
             action flip(p: P) {{ p.on := !p.on; }} action point(p, q: P) {{ p.peer := if p.on then q else none; }}
             action spread(p: P) {{ for j in P {{ if j.peer == p {{ j.on := true; }} }} }}
             action poke(p: P) {{ p.peer.on := false; }}
             def order(p, q: P) = longer({operands}); error e = exists p in P: order(p, p.peer);"
        )
    };
    for operands in
        ["p.on, q.on", "p.peer.on, !q.peer.on", "p.peer == q, forall j in P: j.on", "true, p left of q"]
    {
        assert!(validate(operands, &model(operands)));
    }
    assert!(matches!(
        compare(&model("p.on, q.on"), &model("q.on, p.on"), 10),
        Some(Err(Failure::Mismatch(_)))
    ));
}

/// The encoding of numbers replaces the name of each `let`, so the update of `longer` must not reuse one.
#[test]
fn longer_keeps_its_meaning_beside_unbounded_numbers() {
    let blocks = ["let q = p; let r = q; r.on := true;", "let k = n + 1; n := k; p.on := true;"];
    let operands = ["a.on, b.on", "exists j in P: j.on, forall j in P: j.on"];
    for (block, operands) in itertools::iproduct!(blocks, operands) {
        let text = format!(
            "var n: nat = 0; component P {{ var on: bool = false; }} system many P;
             action up(p: P) when n < 2 {{ {block} }}
             def older(a, b: P) = longer({operands}); error e = exists a, b in P: older(a, b);"
        );
        assert!(validate(block, &text));
    }
}

/// The random models have no ports, no `param` and no arrays with several numeric indices.
#[test]
fn rare_uses_of_numbers_and_sequences_keep_their_meaning() {
    let two = "system P, P; component P { var s: seq of bool = []; } action put(p: P, v: bool) { p.s += v; }";
    let counters = "var x, y: nat = any; var b: bool = false;";
    let cases = [
        (two, "action f(p, q: P) { p.s := tail(p.s); q.s += true; }"),
        (two, "action f(p, q: P) { p.s[0] := true; q.s := take(q.s, 1); }"),
        (two, "action f(p, q: P) { p.s[0] := true; q.s[1] := false; }"),
        (two, "action f(p, q: P) { p.s := tail(append(q.s, head(p.s))); }"),
        (
            two,
            "var o: P? = any; var r: seq of P = []; action f() { r += o; } action g() { last(r).s := []; }",
        ),
        (counters, "var q: seq of nat = []; action f() when [1, x] != q { q := append([1], x); }"),
        (
            counters,
            "var q: seq of nat = []; action f() when [1] != [x] { q := if x > y then [1] else tail([0, 2]); }",
        ),
        (counters, "var s: set of nat = {}; action f() when y in {1, x, 2} - s { s += x; }"),
        (
            counters,
            "var m[nat, nat]: bool = false; action f() when count(i < x, j <= i: m[i, j]) < 2 { for i < y, j <= i { m[i, j] := true; } }",
        ),
        (two, "live l = forall p in P, v in bool: v in p.s ~> p.s == [];"),
        (counters, "var a[nat, nat]: nat = 1; action f() { a[x + 1, y - 1] := a[y + 2, x - 1] + 1; }"),
        (counters, "var a[nat, nat]: bool = true; action f() { b := a[x + 1, if b then y + 1 else y - 1]; }"),
        (
            counters,
            "component P { var a[nat]: bool = true; } system P; var o: P? = any; action f() { b := o.a[x + 1]; }",
        ),
        (counters, "param W; assume W <= 2; action f() when x - y < W { x += 1; } error e = y + W == x + 1;"),
        (
            counters,
            "action f() when x + 3 == y | x - 6 < y - 5 { x += 5; } error e = x + 7 <= y | x != y - 2;",
        ),
        (
            counters,
            "type R = {s: seq of -1..0, n: nat}; var r: R = {s: [], n: 2}; action f(v: -1..1) { r := {s: append(r.s, v), n: x}; }",
        ),
        (
            counters,
            "component P { states a; init a; final a; } S() <- new p . (P(p)) | new p . (P(p), S()); action f() when x < y;",
        ),
        (
            counters,
            "component P { states a, c; init a; var s: seq of nat = []; a -go-> c { s += 1; } } link each(p) = <go(p)>;
            system P by each; action f(p: P) { x := head(p.s) + 1; } action g(p: P) { p.s += y; }",
        ),
    ];
    for (common, case) in cases {
        assert!(validate(case, &format!("{common} {case}")), "{case}");
    }
}

/// Lowering must reject a name unless its values beyond the bound affect neither a result nor a runtime error.
#[test]
fn random_unbounded_names_are_rejected_or_keep_their_meaning() {
    let texts = seeds(70, 300).map(|seed| (seed, random::ranges::unbounded_name(seed)));
    let compared = texts.filter(|(seed, text)| validate(&format!("seed {seed}"), text)).count();
    assert_enough!(compared >= 8, "{compared}");
}

#[test]
fn random_idioms_keep_their_meaning() {
    let texts = seeds(25, 100).map(|seed| (seed, random::idioms::text(seed)));
    let compared = texts.filter(|(seed, text)| validate(&format!("seed {seed}"), text)).count();
    assert_enough!(compared >= 10, "{compared}");
}

/// Within the bounds of the comparison, each of these pairs has the same steps.
#[test]
fn a_mismatch_beyond_the_bounds_is_found() {
    for (written, lowered, problem) in [
        ("() { x += 4; }", "() when x < x;", "overlooks a step beyond the bounds"),
        ("(t: nat) when t > 3;", "(t: nat) when t < x & x < t;", "overlooks a step beyond the bounds"),
        ("() when x < x;", "() { x += 4; }", "cuts a step that does not exist"),
    ] {
        let [written, lowered] = [written, lowered].map(|step| format!("var x: nat = 0; action go{step}"));
        let failure = compare(&written, &lowered, 10).unwrap().expect_err(problem);
        assert!(matches!(&failure, Failure::Mismatch(text) if text.contains(problem)), "{failure:?}");
    }
}

#[test]
fn a_mismatch_at_a_large_constant_is_found() {
    let written = "var x: nat = 0; action go() { x := min(x + 1, 10); }";
    assert!(matches!(compare(written, &written.replace("10", "9"), 30), Some(Err(Failure::Mismatch(_)))));
}

/// A condition that never holds makes a text take the path of models with variables.
#[test]
fn random_systems_keep_their_meaning_with_and_without_variables() {
    let mut compared = 0;
    for seed in seeds(15, 50) {
        let generators =
            [random::structure::system, random::quantified_interaction::system, random::live::system];
        let texts = generators.map(|generate| generate(seed).0).into_iter().chain([random::text(seed)]);
        for (text, suffix) in texts.cartesian_product(["", "\nfinal when false;"]) {
            compared += usize::from(validate(&format!("seed {seed}"), &(text + suffix)));
        }
    }
    assert_enough!(compared >= 90, "{compared}");
}

#[test]
fn the_corpus_keeps_its_meaning() {
    let mut compared = 0;
    for folder in corpus::all_folders() {
        for file in corpus::models(&folder).into_iter().filter(|file| is_sampled(file, 12)) {
            let path = format!("{folder}/{file}");
            let text = match file.rsplit('.').next() {
                Some("rws" | "rs") => std::fs::read_to_string(root().join(&path)).ok(),
                Some("cub") => {
                    paramcheck_rewriting_cubicle::import(&corpus::read(&path).text).ok().map(|it| it.print())
                }
                _ => None,
            };
            compared += usize::from(text.is_some_and(|text| validate(&path, &text)));
        }
    }
    assert!(compared >= 20, "{compared}");
}

/// The lowering of a slightly different text simulates a fault.
#[test]
fn each_kind_of_mismatch_is_found() {
    let right = "type Id ordered; var last: Id = any; var seen: set of P = {};
        component P { states a, b; init a; final b; var n: 0..1 = any; }
        link next(x, y); system line many P by next;
        action step(p: P, i: Id) when p.state == a & i > last {
          assert #seen < 2; seen += p; last := i; p.state := b; p.n := 0;
        }
        invariant chain = forall p in P: !next+(p, p);
        live moves = a ~> b; live joins = forall p in P: p.n == 1 ~> p in seen;
        // LTL: often = G F #b >= 1";
    assert!(compare(right, right, 30).unwrap().unwrap().omitted.is_empty());

    let changes = [
        ("0..1 = any", "0..1 = 0", "lacks the initial state"),
        ("init a", "init *", "has the additional initial state"),
        ("var last", "var spare, last", "has the additional variable `spare`"),
        ("many P", "P, many P", "the parts of the shape"),
        ("n := 0", "n := 1", "lacks the step `step(P#1"),
        ("last := i;", "", "lacks the step `step(P#1"),
        ("i > last", "i >= last", "has the additional step"),
        ("#seen < 2", "#seen < 9", "lacks the runtime error"),
        ("final b", "final a", "disagrees about `deadlock`"),
        ("line", "ring", "disagrees about `chain`"),
        ("a ~> b", "a ~> some b", "disagrees about `moves`"),
        ("p.n == 1", "p.n == 0", "disagrees about `joins`"),
        ("#b >= 1", "#b >= 2", "disagrees about `often`"),
    ];
    for (old, new, problem) in changes {
        let failure = compare(right, &right.replace(old, new), 30).unwrap().expect_err(old);
        assert!(matches!(&failure, Failure::Mismatch(text) if text.contains(problem)), "{old}: {failure:?}");
    }
}

/// Calls `run` on the smallest instance of the lowered model, its only initial state, and the steps from there.
fn with_first_steps<T>(lowering: &Lowering<'_>, run: impl FnOnce(&Instance<'_>, &State, &[Step]) -> T) -> T {
    let budget = &Budget::unlimited();
    let protocol = lowering.protocol;
    let net = unfold(&protocol.architecture, &smallest_tree(&protocol.architecture).unwrap());
    let instance = Instance::new(protocol, &net, &signature(protocol, []), budget).unwrap();

    let reference = Interpreter::new(&instance, budget);
    let initial = reference.partial();
    run(&instance, &initial, &reference.steps(&initial, &reference.known(&initial)).unwrap())
}

/// Replays the first step of the lowering of `lowered` on the text `written`, as a counterexample to `property`.
fn replay_first_step(written: &str, lowered: &str, property: &str) -> Replay {
    let replayed = with_lowering(written, lowered, |lowering| {
        let properties = [(property, lowering.properties[property])].into();
        with_first_steps(lowering, |instance, initial, steps| {
            Lowering { properties, ..*lowering }.replay(instance, initial, &steps[..1])
        })
    });
    replayed.unwrap()
}

#[test]
fn a_counterexample_of_another_text_is_rejected() {
    let text = "component P { } system P; var x: 0..3 = 0; action go(p: P) when x < 1 { x += 1; }
        invariant low = x != 1; live high = eventually x == 3;";
    for (property, old, new) in [
        ("low", "3 = 0", "3 = 2"),
        ("low", "x < 1", "x > 1"),
        ("low", "+= 1", "+= 2"),
        ("low", "!= 1", "!= 2"),
        ("deadlock", "x < 1", "x < 2"),
        ("high", "x < 1", "x < 2"),
        ("high", "== 3", "== 1"),
    ] {
        assert_eq!(replay_first_step(text, text, property), Replay::Confirmed, "{property}");
        let replayed = replay_first_step(&text.replace(old, new), text, property);
        assert!(matches!(replayed, Replay::Mismatch(_)), "{property}, {new}: {replayed:?}");
    }

    let failing = &text.replace("when x < 1 {", "{ assert x < 1;");
    assert_eq!(replay_first_step(failing, failing, "fault"), Replay::Confirmed);
    assert!(matches!(replay_first_step(text, failing, "fault"), Replay::Mismatch(_)));
}

#[test]
fn wide_choices_and_both_meanings_of_none_are_replayed() {
    for text in [
        "var x: 0..9999 = 1; action go() when x == 1 { x := any; } invariant same = x == 1;",
        "var e: {none, one} = none; action go(x: bool?) when x == none { e := one; } invariant same = e != one;",
        "var e: {none, one} = one; var p: P? = none; action go() when p == none { e := none; } invariant same = e == one;",
    ] {
        let text = &format!("component P {{ }} system P; {text}");
        assert_eq!(replay_first_step(text, text, "same"), Replay::Confirmed, "{text}");
    }
}

#[test]
fn a_counterexample_with_wide_messages_is_replayed() {
    let text = "component P { } system P;
        type Msg = {a: 0..19, b: 0..19, c: 0..19}; var net: set of Msg = {};
        action send(m: Msg) when net == {} & m.a == 7 & m.b == 8 & m.c == 9 { net += m; }
        action receive(m: Msg) when m in net & m.a != 7 { net -= m; }
        invariant quiet = net == {};";
    for (property, old, new) in [("quiet", "m.c == 9", "m.c == 10"), ("deadlock", "!= 7", "== 7")] {
        assert_eq!(replay_first_step(text, text, property), Replay::Confirmed, "{property}");
        let replayed = replay_first_step(&text.replace(old, new), text, property);
        assert!(matches!(replayed, Replay::Mismatch(_)), "{property}: {replayed:?}");
    }
}

#[test]
fn omissions_are_reported() {
    let text =
        "var wide: 0..9999 = any; component P { states a, b; init a; a -> b when wide > 0; } system many P;
        fair weak *; live it = a ~> b;";
    let omitted = compare(text, text, 10).unwrap().unwrap().omitted;
    assert_eq!(Vec::from_iter(omitted), ["fairness", "the set of initial states (too large)"]);

    // Whether these steps follow `none` depends on the possible members of the set.
    for step in ["{ o.s := {}; }", "{ o.s += {}; }", "when #o.s == 0;"] {
        let text = format!(
            "component A {{ var s: set of B = {{}}; }} component B {{}} var o: A? = none;
            S() <- new x . A(x) | new x, y . (A(x), B(y)); action go() {step}"
        );
        let omitted = compare(&text, &text, 10).unwrap().unwrap().omitted;
        assert_eq!(Vec::from_iter(omitted), ["runtime errors inside sets and records"]);
    }
}

#[test]
fn a_write_beyond_the_bounds_that_changes_nothing_may_be_cut_or_kept() {
    for write in ["for t in {x + 1} { m[t] := false; }", "m[x + 1] := false;", "m[x + 1] := true;"] {
        let text = format!(
            "var x: nat = 0; var m[nat]: bool = false; action go() {{ x += 1; }} action put() {{ {write} }}"
        );
        assert!(compare(&text, &text, 30).unwrap().is_ok(), "{write}");
    }
}

#[test]
fn the_bounds_of_an_instance_may_limit_a_parameter() {
    for declared in ["param W;", "param W; assume W >= 2;", "param W, K; assume K <= 9;"] {
        let text = format!("{declared} var x, y: nat = 0; action go() when x - y < W {{ x += 1; }}");
        assert!(compare(&text, &text, 30).unwrap().is_ok(), "{declared}");
    }
}

/// The counts come from an independent implementation.
#[test]
fn the_interpreter_finds_the_known_numbers_of_states() {
    for (path, size, bounds, states) in [
        ("tests/cases/rewriting/unbounded/ticket.rws", 3, &[4][..], 179),
        ("tests/cases/rewriting/unbounded/bakery.rws", 2, &[3], 165),
        ("examples/variables/lamport-mutex.rws", 2, &[3, 3], 188),
        ("examples/variables/raft.rws", 2, &[2, 2], 425),
        ("tests/cases/rewriting/unbounded/raft-messages.rws", 2, &[2, 1], 249),
    ] {
        let text = corpus::read(path).text;
        let found = with_lowering(&text, &text, |lowering| {
            let system = &lowering.protocol.architecture;
            let tree = system.with_bounds(trees(&system.without_bounds(), size).next().unwrap(), bounds);
            Lowering { properties: BTreeMap::new(), ..*lowering }.explore(&tree, states, &Budget::unlimited())
        });
        let found = found.flatten().unwrap();
        assert_eq!((found.states, found.is_complete), (states, true), "{path}");
    }
}
