//! Lowering is trusted, so each notation is compared with an expansion by hand, in random states.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::instance::{Instance, State, signature};
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Origin};
use paramcheck_rewriting_rules::linear::{Inequality, is_infeasible};
use paramcheck_rewriting_test_support::random::protocol::{Fragment, Spelling, valid_template};
use paramcheck_rewriting_test_support::validation::validate;
use paramcheck_rewriting_test_support::{Context, nets};
use paramcheck_test_support::random::Random;

/// The same variables, with and without records and sets.
const DECLARATIONS: [&str; 2] = [
    "type Msg = {src: P, kind: Kind}; type Cell = {at: Pair, seen: set of P}; type Pair = {n: 0..2, to: P?};
     var net: set of Msg = {}; var s, t: set of P = any; var low: set of 0..1 = {}; var r: Pair = {to: none, n: any};
     component P { states idle, busy; init *; var c[bool]: Cell = {seen: {}, at: {n: 1, to: self}}; }
     def has(q: set of P, m: Msg) = m.src in q; def reply(x: P) = {kind: ack, src: x};",
    "var net[P, Kind]: bool = false; var s[P], t[P]: bool = any; var low[0..1]: bool = false;
     var rn: 0..2 = any; var rto: P? = none;
     component P { states idle, busy; init *;
       var cn[bool]: 0..2 = 1; var cto[bool]: P? = self; var seen[bool, P]: bool = false; }",
];

/// Conditions on `p: P`, each followed by its expansion.
const CONDITIONS: &str = "
    p in s                                 ~ s[p]
    r.to in s                              ~ rto != none & s[rto]
    r.n in low                             ~ rn < 2 & low[rn]
    p in r.to.c[true].seen                 ~ rto.seen[true, p]
    {kind: ack, src: p} in net             ~ net[p, ack]
    {src: p, kind: k} in net               ~ k != lost & net[p, k]
    reply(r.to) in net                     ~ rto != none & net[rto, ack]
    has(s - t, reply(p))                   ~ s[p] & !t[p]
    p in s + t                             ~ s[p] | t[p]
    p in s * t                             ~ s[p] & t[p]
    p in (if r.n == 0 then s else {r.to})  ~ if rn == 0 then s[p] else p == rto
    s == {}                                ~ forall j in P: !s[j]
    {} != net                              ~ exists j in P: net[j, req] | net[j, ack]
    s == {j in P: j in {p, r.to}}          ~ forall j in P: s[j] <=> j == p | j == rto
    s != t                                 ~ exists j in P: s[j] != t[j]
    s <= t                                 ~ forall j in P: s[j] => t[j]
    s >= t - {p}                           ~ forall j in P: t[j] & j != p => s[j]
    r == p.c[false].at                     ~ rn == p.cn[false] & rto == p.cto[false]
    r in {{to: p, n: 1}, {n: 0, to: none}} ~ rn == 1 & rto == p | rn == 0 & rto == none
    (if p in s then r else {to: p, n: 2}).n == 2 ~ !s[p] | rn == 2
    forall j in other s: j in t            ~ forall j in P: j != p & s[j] => t[j]
    exists j in p.c[true].seen: j != p     ~ exists j in other P: p.seen[true, j]
    forall m in net: m.kind == ack         ~ forall j in P: !net[j, req]
    exists m in Msg: !(m in net)           ~ exists j in P: !net[j, req] | !net[j, ack]
    exists l, m in other net: l.src == m.src ~ exists j in P: net[j, req] & net[j, ack]
    #s >= 2                                ~ exists i, j in P: i != j & s[i] & s[j]
    #low == 1                              ~ low[0] != low[1]
    #{p, p} + #{} == r.n                   ~ rn == 1
    #net == 2 * #P                         ~ forall j in P: net[j, req] & net[j, ack]
    #p.c[true].seen == #P                  ~ forall j in P: p.seen[true, j]
    #busy == 0                             ~ forall j in P: j.state == idle
    #P.busy > 1                            ~ exists i, j in P: i != j & i.state == busy & j.state == busy
    count(j in other P: j in s) == #P - 1  ~ forall j in other P: s[j]
    count(i, j in s: i != j) > 1           ~ exists i, j in P: i != j & s[i] & s[j]
    count(m in net: m.src == p) == 2       ~ net[p, req] & net[p, ack]
    count(j in P: j.c[true].at.to.state == idle) == #P ~ forall j in P: j.cto[true].state == idle";

/// Blocks with the parameter `p: P`, each followed by its expansion.
const BLOCKS: &str = "
    r.n += 1;                              ~ rn := rn + 1;
    r.n -= p.c[true].at.n - 1;             ~ rn := rn - (p.cn[true] - 1);
    s += p; s -= r.to;                     ~ s[p] := true; if rto != none { s[rto] := false; }
    s += r.to;                             ~ s[rto] := true;
    low -= r.n;                            ~ if rn < 2 { low[rn] := false; }
    low := {r.n};                          ~ low[0] := false; low[1] := false; low[rn] := true;
    s += t;                                ~ for j in P { s[j] := s[j] | t[j]; }
    s -= t + {p};                          ~ for j in P { s[j] := s[j] & !t[j] & j != p; }
    s := s + {p};                          ~ s[p] := true;
    s := s - t;                            ~ for j in P { s[j] := s[j] & !t[j]; }
    s := t - s;                            ~ for j in P { s[j] := t[j] & !s[j]; }
    s += p; s := t;                        ~ for j in P { s[j] := t[j]; }
    let o = s; s -= p; s := o + t;         ~ for j in P { s[j] := s[j] | t[j]; }
    let o = s; s := t; t := o;             ~ for j in P { let o = s[j]; s[j] := t[j]; t[j] := o; }
    s := any;                              ~ for j in P { s[j] := any; }
    net -= reply(p); net += {src: p, kind: k}; ~ net[p, ack] := false; net[p, k] := true;
    for j in s { net += reply(j); }        ~ for j in P { if s[j] { net[j, ack] := true; } }
    for m in net { if m.src == p { net -= m; } } ~ net[p, req] := false; net[p, ack] := false;
    r := {to: any, n: #low};               ~ rn := (if low[0] then 1 else 0) + (if low[1] then 1 else 0); rto := any;
    r := any;                              ~ rn := any; rto := any;
    r := {n: 0, to: if r.n == 0 then p else none}; ~ rto := if rn == 0 then p else none; rn := 0;
    let o = r; r.n := 0; p.c[true].at := o; ~ p.cn[true] := rn; p.cto[true] := rto; rn := 0;
    p.c[true] := {at: r, seen: s};         ~ p.cn[true] := rn; p.cto[true] := rto; for j in P { p.seen[true, j] := s[j]; }
    assert p in s; t += p;                 ~ if !s[p] { low[if s[p] then 0 else 2] := true; } t[p] := true;";

/// The behavior of a model in one state. `None` stands for a fault.
#[derive(Debug, PartialEq)]
struct Behavior {
    is_initial: Option<bool>,
    steps: BTreeSet<(Origin, Vec<i64>, Option<Vec<i64>>)>,
    errors: Vec<Option<bool>>,
}

impl Behavior {
    fn of(instance: &Instance<'_>, state: &State) -> Self {
        let interpreter = Interpreter::new(instance, &Budget::unlimited());
        let steps = interpreter.steps(state, &interpreter.known(state)).unwrap().into_iter();
        let properties = instance.protocol.properties.iter();
        Behavior {
            is_initial: interpreter.is_initial(state).ok(),
            steps: steps
                .map(|step| {
                    (step.origin, step.arguments, step.target.ok().map(|state| state.as_slice().to_vec()))
                })
                .collect(),
            errors: properties
                .map(|property| interpreter.holds(&property.error, state).unwrap().ok())
                .collect(),
        }
    }
}

fn lowered(text: &str) -> Protocol {
    let loaded = load(text);
    loaded.protocol.unwrap_or_else(|| panic!("{text}\n{:#?}", loaded.diagnostics))
}

/// Compares two models with the same slots in `count` random states of size 3. Returns their common behaviors.
fn compare(texts: [String; 2], count: usize) -> Vec<Behavior> {
    let _context = Context(0, &texts[0]);
    let protocols = texts.each_ref().map(|text| lowered(text));
    let nets = protocols.each_ref().map(|protocol| nets(&protocol.architecture, 3).next().unwrap());
    let [short, long] = [0, 1].map(|side| {
        let protocol = &protocols[side];
        let signature = signature(protocol, protocol.properties.iter().map(|property| &property.error));
        Instance::new(protocol, &nets[side], &signature, &Budget::unlimited()).unwrap()
    });
    itertools::assert_equal(
        short.slots.iter().map(|slot| &slot.initial),
        long.slots.iter().map(|slot| &slot.initial),
    );
    let values =
        long.slots.indices().map(|slot| long.values(long.slot_type(slot)).collect_vec()).collect_vec();
    let mut random = Random::new(1);
    let mut behaviors = Vec::new();
    if !values.contains(&Vec::new()) {
        for round in 0..count {
            // Some rounds prefer empty or full sets.
            let pick = |values: &Vec<i64>| match round % 4 {
                0 if random.chance(80) => values[0],
                1 if random.chance(80) => values[values.len() - 1],
                _ => *random.pick(values),
            };
            let state = values.iter().map(pick).collect();
            let behavior = Behavior::of(&short, &state);
            assert_eq!(behavior, Behavior::of(&long, &state), "{state:?}");
            for entry in short.entries() {
                let parsed = short.entry_named(entry, &short.entry_value(entry, &state));
                assert_eq!(parsed, Some(short.entry_slots(entry).map(|slot| state[slot]).collect()));
            }
            behaviors.push(behavior);
        }
    }
    behaviors
}

fn compare_items(items: [String; 2]) -> Vec<Behavior> {
    let common = "type Kind = {req, ack}; var k: {req, ack, lost} = any; system many P;";
    compare([0, 1].map(|side| format!("{common}\n{}\n{}", DECLARATIONS[side], items[side])), 60)
}

fn rows(table: &str) -> impl Iterator<Item = [&str; 2]> {
    table.trim().lines().map(|line| line.split(" ~ ").map(str::trim).collect_array().unwrap())
}

#[test]
fn conditions_mean_their_expansions() {
    for row in rows(CONDITIONS) {
        let behaviors = compare_items(row.map(|guard| format!("action a(p: P) when {guard};")));
        assert!(!behaviors.iter().map(|behavior| behavior.steps.len()).all_equal(), "{row:?} is constant");
    }
}

#[test]
fn blocks_mean_their_expansions() {
    for row in rows(BLOCKS) {
        let behaviors = compare_items(row.map(|block| format!("action a(p: P) {{ {block} }}")));
        assert!(
            behaviors.iter().flat_map(|behavior| &behavior.steps).any(|(.., target)| target.is_some()),
            "{row:?}"
        );
    }
}

#[test]
fn record_parameters_and_final_when_mean_their_expansions() {
    let items = [
        "action a(m: Msg) when m in net { s += m.src; } final when s != {}; final when r.n == 1;
         error e = deadlock; error f = exists p in P: !deadlock & p in t;",
        "action a(p: P, kind: Kind) when net[p, kind] { s[p] := true; }
         error e = deadlock & !(exists j in P: s[j]) & rn != 1; error f = exists p in P: !e & t[p];",
    ];
    let behaviors = compare_items(items.map(str::to_owned));
    let dead = behaviors.iter().filter(|behavior| behavior.steps.is_empty());
    assert_eq!(dead.map(|behavior| behavior.errors[0]).unique().count(), 2);
}

#[test]
fn the_translations_of_assertions_sets_and_final_when_are_valid() {
    let protocol = lowered(
        "var s: set of P = {}; var n: 0..2 = 0;
         component P { states idle, busy; init idle; var on: bool = any;
           idle -> busy when #busy == 0 { if on { assert n < 1; } n += 1; s += self; }
           busy -go-> idle { assert on; } }
         action reset(p: P) { for j in s { assert j.on; } s := {p}; }
         link each(p) = <go(p)>; system many P by each; final when n == 2 & s != {};
         error stuck = deadlock & n > 0; invariant runs = deadlock | s == {};",
    );
    let translations = validate(&protocol, &mut Random::new(0), u64::MAX).translations;
    for name in
        ["the theory", "the expansion for `fault`", "the expansion for `stuck`", "the expansion for `runs`"]
    {
        assert!(translations.contains(name), "{name}: {translations:?}");
    }
}

#[test]
fn random_models_mean_their_expansions() {
    let mut steps = 0;
    for seed in 0..40 {
        let (template, _) = valid_template(seed, Fragment::Notation);
        let behaviors =
            compare([Spelling::Original, Spelling::Expanded].map(|spelling| spelling.of(&template)), 8);
        steps += behaviors.iter().map(|behavior| behavior.steps.len()).sum::<usize>();
    }
    assert!(steps > 1_000, "{steps}");
}

#[test]
fn an_instance_has_exactly_the_parameters_that_the_assumptions_allow() {
    type Meaning = fn(i64, i64, i64) -> bool;
    let cases: [(&str, Meaning); 4] = [
        ("R + W > #P & R <= #P & W <= #P", |r, w, n| r + w > n && r <= n && w <= n),
        ("#P > R * 3 & W < R", |r, w, n| n > 3 * r && w < r),
        ("2 * (R - W) == #P & -W >= -2", |r, w, n| 2 * (r - w) == n && w <= 2),
        ("R <= 2 * W & W + 1 <= 2 * #P - R", |r, w, n| r <= 2 * w && w < 2 * n - r),
    ];
    for ((assumption, meaning), size) in cases.into_iter().cartesian_product(1..=7) {
        let protocol = lowered(&format!("param R, W; assume {assumption}; component P {{ }} system many P;"));
        let net = nets(&protocol.architecture, size).next().unwrap();
        let instance =
            Instance::new(&protocol, &net, &signature(&protocol, []), &Budget::unlimited()).unwrap();
        let expected = (0..20).cartesian_product(0..20).filter(|(r, w)| meaning(*r, *w, size as i64));
        let expected = expected.map(|(r, w)| vec![r, w]).collect_vec();
        assert_eq!(instance.parameter_values(), expected, "{assumption}, size {size}");
        let interpreter = Interpreter::new(&instance, &Budget::unlimited());
        let mut initial = Vec::new();
        let add = &mut |state: State| {
            initial.push(state.as_slice().to_vec());
            true
        };
        interpreter.initial_states(&interpreter.partial(), add).unwrap();
        assert_eq!(initial, expected);
    }
}

#[test]
fn elimination_refutes_only_systems_without_solutions() {
    let mut random = Random::new(1);
    let mut number = || random.below(9) as i128 - 4;
    let mut refuted = 0;
    for _ in 0..500 {
        let rows = (0..4)
            .map(|_| Inequality { coefficients: vec![number(), number()], constant: number() })
            .collect_vec();
        if is_infeasible(rows.clone()) {
            let is_solution = |(x, y)| rows.iter().all(|row| row.value(&[x, y]).unwrap() >= 0);
            assert!(!(-10..=10).cartesian_product(-10..=10).any(is_solution), "{rows:?}");
            refuted += 1;
        }
    }
    assert!(refuted > 100, "{refuted}");
}

#[test]
fn exponential_and_deep_values_are_rejected() {
    for (first, step) in
        [("s", "@ + @"), ("{a: 1}", "{a: @, b: @}"), ("s", "@ - s"), ("true", "{@} == {true}")]
    {
        let step = |level| step.replace('@', &format!("x{level}"));
        let chain = (0..300).map(|level| format!("let x{} = {};", level + 1, step(level))).join(" ");
        let text = format!(
            "var s: set of P = any; component P {{ }} system many P; action a() {{ let x0 = {first}; {chain} }}"
        );
        let codes = load(&text).diagnostics.into_iter().map(|error| error.code).collect_vec();
        assert_eq!(codes, [&paramcheck_rewriting_rules::codes::errors::TOO_LARGE]);
    }
}
