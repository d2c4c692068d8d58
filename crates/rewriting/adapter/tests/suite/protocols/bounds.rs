//! The bounds on infinite types never cause a verdict, and their encoding never shows.

use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_driver::{Request, check_truth, replay_on};
use paramcheck_interface::Verdict::{Proved, Unknown, Violated};
use paramcheck_interface::{
    About, Bounds, Certified, CheckResult, Model, Options, PropertyId, Selection, Status, Symbolic, Verdict,
};
use paramcheck_test_support::traces::{examine, replay};

use super::{count_states, emit, load, sized, source};
use crate::suite::ALL;

/// The instances of a model that has only one size.
fn bounded(text: &str, bound: usize) -> Box<dyn Model> {
    let selection = Selection::Bounded { instances: None, bounds: Bounds::All(bound) };
    load(&source(text)).family().unwrap().select(&selection, None, &Budget::unlimited()).unwrap()
}

fn select(model: &mut dyn Model, property: &str) -> PropertyId {
    let selected = paramcheck_driver::select(model, &[Request { text: property.to_owned(), kind: None }]);
    assert!(!selected.has_errors(), "{property}");
    selected.properties[0]
}

fn decide(model: &mut dyn Model, property: &str) -> CheckResult {
    let id = select(model, property);
    let options = Options { max_states: Some(2_000), ..Options::default() };
    check_truth(model, &[id], &options, &Budget::unlimited()).unwrap().remove(0)
}

/// Asserts the verdicts for the bounds 1, 2 and so on, and replays the counterexamples.
#[track_caller]
fn assert_verdicts(text: &str, property: &str, expected: &[Verdict]) {
    for (bound, verdict) in (1..).zip(expected) {
        let result = decide(&mut *bounded(text, bound), property);
        assert_eq!(result.verdict(), *verdict, "bound {bound}");
        assert_eq!(result.scope.bounds[0].max, Some(bound));
        if let Some(trace) = result.trace() {
            replay(ALL, &source(text), trace);
        }
    }
}

#[test]
fn a_bound_hides_no_runtime_error() {
    let variables =
        "var x: nat = 1; var y: nat = 0; var n: 0..1 = 1; var q: seq of nat = []; var m[nat]: 0..1 = 1;";
    for block in [
        "assert x < 1; x += 1;",
        "x += 1; assert n == 0;",
        "x += 1; n += 1;",
        "x += 1; y -= 1;",
        "x += 1; y := head(q);",
        "m[x + 1] += 1;",
        "for k <= x { m[k] += 1; } x += 1;",
    ] {
        let text = format!("{variables} action go() {{ {block} }}");
        assert_verdicts(&text, "fault", &[Violated, Violated]);
        assert_decoded(&format!("{:?}", decide(&mut *bounded(&text, 1), "fault").trace().unwrap().end));
    }
}

#[test]
fn default_bounds_prove_only_what_holds_without_them() {
    let stopping = "var x: nat = 0; action up() when x < 5 { x += 1; }";
    for (text, property, verdict) in [
        (stopping, "deadlock", Violated),
        ("var x: nat = 0; action jump() { x := 70; }", "invariant it = x < 2", Violated),
        (stopping, "invariant it = x <= 5", Proved),
        (stopping, "invariant it = forall t < x: t < 5", Proved),
        (stopping, "invariant it = forall t in nat: t < x + 9", Unknown),
        ("var x: nat = 0; action up() { x += 1; }", "invariant it = x < 9", Unknown),
        ("var x: nat = 0; action set(t: nat) { x := t; }", "invariant it = x < 9", Unknown),
        ("var x: nat = 0; action set(t: nat) when t < 2 { x := t; }", "invariant it = x < 9", Proved),
        ("var x: nat = 0; action set(t: nat) when 5 >= t { x := t; }", "invariant it = x < 9", Proved),
        ("var x: nat = 0; action set(t: nat) when t < 999 { x := t; }", "invariant it = x < 9", Unknown),
        ("var x: nat = 0; action set(t: nat) when t == x + 1 { x := t; }", "invariant it = x < 9", Unknown),
        ("var x: nat = 0; action set(s, t: nat) when s < 2 { x := t; }", "invariant it = x < 9", Unknown),
        ("var x: nat = 0; action set(s, t: nat) when t < s { x := t; }", "invariant it = x < 9", Unknown),
        ("var x: nat = 0; action set(t: nat) when t < 2 { x := any; }", "invariant it = x < 9", Unknown),
        ("var x: nat = any;", "invariant it = x < 9", Unknown),
        ("param W; var x: nat = 0; action stay() when x < W;", "invariant it = W < 9", Unknown),
    ] {
        let mut model = sized(&*load(&source(text)), 1..=1).unwrap();
        let id = select(&mut *model, property);
        for engine in ["explicit", "bdd"] {
            let results =
                model.checker(engine, &Options::default()).unwrap().decide(&[id], &Budget::unlimited());
            let result = results.unwrap().remove(0).unwrap();
            assert_eq!(result.verdict(), verdict, "{engine}, {property}: {text}");
            assert_eq!(result.scope.bounds[0].max.is_none(), verdict == Proved);

            let names_bound =
                result.advice.iter().flat_map(|advice| &advice.command).any(|word| word == "--bound");
            assert_eq!(names_bound, verdict == Unknown);
        }
    }
}

#[test]
fn a_limit_is_not_mistaken_for_a_run_beyond_the_bounds() {
    let text = "var x, y: nat = 0; var b: bool = false; action up() when x < 4 { x += 1; y += 1; }
        action flip() when b & y > 0 { b := !b; } invariant it = !b;";
    let mut model = sized(&*load(&source(text)), 1..=1).unwrap();
    let id = select(&mut *model, "it");

    // Some amount of work suffices for the property, but not for the bounds.
    let mut reasons = String::new();
    for exponent in 0..30 {
        let options = Options { max_work: Some(1 << exponent), ..Options::default() };
        let results = model.checker("ic3", &options).unwrap().decide(&[id], &Budget::unlimited());
        let Status::Unknown { unknown } = results.unwrap().remove(0).unwrap().status else { break };
        reasons += &unknown.text;
    }
    assert!(!reasons.contains("runs may exceed them"), "{reasons}");
    assert!(reasons.contains("it is unknown whether runs exceed them"), "{reasons}");
}

/// The search raises the bounds of an instance to its initial values, which makes it larger than the next ones.
#[test]
fn a_limited_search_claims_no_size_that_has_a_counterexample() {
    const FAILING_SIZE: u64 = 6;

    for (numbers, property) in [
        ("nat", "invariant it = x > 0 | small"),
        ("int", "invariant it = x > 0 | small"),
        ("nat", "live it = eventually x == 0 & small"),
    ] {
        let text = format!(
            "component P {{ var on: bool = false; }} system many P; def small = #P < {FAILING_SIZE};
            var x: {numbers} = 2 * #P; action take(p: P) when x > 0 {{ x -= 1; p.on := !p.on; }}"
        );
        let mut model = load(&source(&text));
        let id = select(&mut *model, property);

        let mut claimed = Vec::new();
        for max_states in (1..2_500).step_by(40) {
            let skip = Some("swarm,clauses,probe,ranking");
            let options = Options { max_states: Some(max_states), skip, ..Options::default() };
            let result = check_truth(&*model, &[id], &options, &Budget::unlimited()).unwrap().remove(0);
            if let Some(explored) = result.details.iter().find(|detail| detail.key == "explored-up-to") {
                claimed.push(explored.value.as_u64().unwrap());
            }
        }

        assert!(!claimed.is_empty(), "{numbers}, {property}");
        assert!(claimed.iter().all(|size| *size < FAILING_SIZE), "{numbers}, {property}: {claimed:?}");
    }
}

#[test]
fn default_and_suggested_bounds_include_the_initial_values() {
    for (written, value) in [
        ("5 * #P", (|size| 5 * size) as fn(usize) -> usize),
        ("#P * #P", |size| size * size),
        ("(#P + 2) * #P * #P + 7", |size| (size + 2) * size * size + 7),
    ] {
        let text = format!(
            "component P {{ }} system many P; var x: nat = {written}; action take() when x > 0 {{ x -= 1; }}"
        );
        let mut model = load(&source(&text));
        for size in 1..=10 {
            let result = decide(&mut *sized(&*model, size..=size).unwrap(), "invariant it = x == 0");
            assert_eq!(result.trace().unwrap().values_after(0)[0].to_string(), value(size).to_string());
        }

        let id = select(&mut *model, "invariant it = x > 0 | #P < 99");
        let options =
            Options { max_states: Some(50), skip: Some("swarm,clauses,probe"), ..Options::default() };
        let result = check_truth(&*model, &[id], &options, &Budget::unlimited()).unwrap().remove(0);
        let suggested = |key, name: &str| {
            let detail = result.details.iter().find(|detail| detail.key == key).unwrap();
            detail.value[name].as_u64().unwrap() as usize
        };
        assert!(suggested("next-bounds", "nat") >= value(suggested("next-sizes", "P")), "{written}");
    }
}

/// IC3's first query is the pigeonhole principle, on which resolution takes exponential time.
#[test]
fn the_work_limit_ends_a_hard_query() {
    let text = "var hole[0..20]: 0..19 = 0; action put(pigeon: 0..20) { hole[pigeon] := any; }
        invariant it = exists i, j in 0..20: i < j & hole[i] == hole[j];";
    let mut model = sized(&*load(&source(text)), 1..=1).unwrap();
    let id = select(&mut *model, "it");

    let options = Options { max_work: Some(1_000_000), ..Options::default() };
    let results = model.checker("ic3", &options).unwrap().decide(&[id], &Budget::unlimited());
    let Status::Unknown { unknown } = results.unwrap().remove(0).unwrap().status else {
        panic!("it is decided")
    };
    assert!(unknown.text.starts_with("the work limit"), "{unknown:?}");
}

#[test]
fn default_bounds_keep_the_instance_small() {
    let text = "type M = {a, b, c: nat}; var net: set of M = {}; var x: nat = 0;
        action go() when x < 200 { net += {a: x, b: x, c: x}; x += 1; } invariant it = x < 2;";
    let mut model = sized(&*load(&source(text)), 1..=1).unwrap();
    let id = select(&mut *model, "it");
    let results = model.checker("explicit", &Options::default()).unwrap().decide(&[id], &Budget::unlimited());
    assert_eq!(results.unwrap().remove(0).unwrap().verdict(), Violated);
}

/// The expansion without the counter can deadlock, and so can the instance in which the counter is at its bound.
#[test]
fn a_deadlock_of_an_expansion_is_not_mapped_to_a_cut_step() {
    let ring = "component N { states idle, busy; init idle; var c: nat = 0; idle -get-> busy { c += 1; } busy -put-> idle; }
        link next(x, y) = <put(x) get(y)>; system ring N[busy], N by next;";
    assert_ne!(decide(&mut *load(&source(ring)), "deadlock").verdict(), Violated);
}

#[test]
fn a_runtime_error_beyond_the_bounds_prevents_a_proof() {
    let text = "var x: nat = 0; var n: 0..3 = 0; action go() { x += 1; n += 1; }";
    assert_verdicts(text, "live moves = eventually n > 0", &[Unknown]);
}

#[test]
fn a_cycle_must_restore_the_variables_that_its_property_reads() {
    let text = "var x: nat = 0; action tick() { x += 1; } live it = eventually false;";
    let result = decide(&mut *bounded(text, 3), "it");
    assert_eq!(result.remarks, ["the cycle changes `x`, on which neither a guard nor the property depends"]);

    let trace = serde_json::to_string(result.trace().unwrap()).unwrap();
    let forged = serde_json::from_str(&trace.replace("eventually false", "eventually x > 2")).unwrap();
    let model = bounded(&text.replace("false", "x > 2"), 3);
    let replayed = format!("{:?}", replay_on(&*model, &forged, &Budget::unlimited()).map(|own| own.truth));
    assert!(replayed.contains("does not return"), "{replayed}");
}

#[test]
fn the_checker_rejects_the_limit_rule() {
    let text = "var x: N = 0; component P { states a, b; init a; a -> b when x == 0; } system many P; live ends = terminates;";
    let mut finite = load(&source(&format!("type N = 0..3; {text}")));
    let proved = decide(&mut *finite, "ends");
    let certificate = source(&finite.family().unwrap().certificate(&proved).unwrap());

    let infinite = load(&source(&format!("type N: nat; {text}")));
    let checked = infinite.family().unwrap().certify(&certificate, &Budget::unlimited()).unwrap();
    assert!(
        matches!(&checked, Certified::Rejected(reason) if reason.contains("every instance is finite")),
        "{checked:?}"
    );
}

/// Returns a model whose numbers of the type `N` stay below 4.
fn finite_model(random: &mut Random) -> String {
    const GUARDS: [&str; 7] = ["true", "b", "!b", "x == y", "x > 1", "y < x", "x < 2"];
    const STEPS: [&str; 9] = [
        "() when GUARD & x < 3 { x += 1; }",
        "() when GUARD & x < 2 { if b { y := x + 2; } b := !b; }",
        "() when GUARD & x > 0 { x -= 1; }",
        "() when GUARD { b := !b; }",
        "() when GUARD { let old = x; x := y; y := old; }",
        "() when GUARD { y := 3; }",
        "(t: N) when GUARD & t > x & t < 4 { x := t; }",
        "(t: N) when GUARD & t == 3 { b := true; }",
        "(t: N) when GUARD & t < x { y := t; }",
    ];
    let mut text = "var x, y: N = 0; var b: bool = false; def high = x > 1;
        component P { states start, done; init start; start -> done when y > 1; } system P;\n"
        .to_owned();
    for number in 0..3 {
        let step = random.choose(&STEPS).unwrap().replace("GUARD", random.choose(&GUARDS).unwrap());
        let fairness = random.choose(&["fair weak", "fair strong", "unfair"]).unwrap();
        text += &format!("action a{number}{step} {fairness} a{number};\n");
    }
    text
}

fn compare_with_ranges(seeds: impl Iterator<Item = u64>) {
    const PROPERTIES: [&str; 8] = [
        "deadlock",
        "live ends = terminates",
        "live reaches = eventually x > 1",
        "live responds = b ~> x < y",
        "live may = possible some done",
        "ltl ready = G (can a0 | X can a1)",
        "ltl stuck = F deadlock",
        "ltl settles = F G high | G F b",
    ];
    let mut seen = Vec::new();
    for seed in seeds {
        let text = finite_model(&mut Random::new(seed));
        let mut exact = sized(&*load(&source(&format!("type N = 0..3; {text}"))), 1..=1).unwrap();
        let truths = PROPERTIES.map(|property| decide(&mut *exact, property).verdict());
        for bound in 0..=3 {
            let mut model = bounded(&format!("type N: nat; {text}"), bound);
            for (property, truth) in PROPERTIES.into_iter().zip(truths) {
                let verdict = decide(&mut *model, property).verdict();
                let is_partial = property == "deadlock" && verdict == Proved && bound < 3;
                assert!(
                    [truth, Unknown].contains(&verdict) || is_partial,
                    "seed {seed}, bound {bound}, {property}\n{text}"
                );
                seen.push(verdict);
            }
        }
    }
    for verdict in [Proved, Violated, Unknown] {
        assert!(seen.iter().filter(|other| **other == verdict).count() > seen.len() / 20, "{verdict:?}");
    }
}

#[test]
fn verdicts_within_any_bound_agree_with_those_for_ranges() {
    compare_with_ranges(0..25);
}

#[test]
#[ignore = "slow"]
fn slow_verdicts_within_any_bound_agree_with_those_for_ranges() {
    compare_with_ranges(25..1_500);
}

#[test]
fn traces_pictures_and_exports_show_numbers_and_sequences() {
    let text = "type Data; type Term: nat; type Entry = {term: Term, from: Node, value: Data};
        component Node { var now: Term = 0; var inbox[bool]: seq of Entry = []; } system Node, Node;
        action send(n, k: Node, v: Data) when n != k { k.inbox[true] += {term: n.now, from: n, value: v}; n.now += 1; }
        invariant same = forall n in Node: forall a, b in n.inbox[true]: a.value == b.value;";
    let result = decide(&mut *bounded(text, 2), "same");
    let trace = result.trace().unwrap();
    assert_eq!(trace.variables.len(), 6);
    assert_eq!(
        trace.values_after(2)[5].to_string(),
        "[{term: 0, from: Node#1, value: Data#1}, {term: 1, from: Node#1, value: Data#2}]"
    );
    examine(ALL, &source(text), trace);

    let model = replay(ALL, &source(text), trace);
    let mut outputs = vec![serde_json::to_string(&result).unwrap()];
    for picture in ["architecture", "tree", "automata", "paths"] {
        outputs.push(
            model
                .draw(picture, &About { trace: Some(trace), ..About::default() }, &Budget::unlimited())
                .unwrap(),
        );
    }
    for graph in ["triples", "lts"] {
        let about = About { as_dot: true, ..About::default() };
        let bytes = bounded(text, 1).emit(graph, &about, &Budget::unlimited()).unwrap();
        let output = String::from_utf8(bytes).unwrap();
        assert!(output.contains("Term=1,nat=1") || graph == "triples", "{output}");
        outputs.push(output);
    }
    for format in ["promela", "smv", "triples", "lts"] {
        let output = emit(&*bounded(text, 1), format);
        assert!(output.contains("Term=1,nat=1"), "{format}: {output}");
        outputs.push(output);
    }
    outputs.iter().for_each(|output| assert_decoded(output));
}

#[track_caller]
pub(super) fn assert_decoded(output: &str) {
    let names =
        ["Term#", "nat#", "Term_1", "term_1", "nat_1", "inbox[]", ".zero", "_zero", ".up", "== the bound"];
    for hidden in
        names.into_iter().chain(["value == none", "value != none", "+ 1 != none", "topology", "in nat: j <"])
    {
        assert!(!output.contains(hidden), "{hidden}: {output}");
    }
}

#[test]
fn an_exported_state_space_is_that_of_the_instance() {
    let queue = "var q: seq of nat = []; var z, a[nat]: nat = 1; component P {} system P;
        action put() when z + 5 > #q + 4 { q += z + 1; } action get() when q != [] { a[z - 1] := head(q); z := head(q) - 1; q := tail(q); }";
    let texts = (0..20).map(|seed| format!("type N: nat; {}", finite_model(&mut Random::new(seed))));
    for text in texts.chain([queue.to_owned()]) {
        let states = count_states(&*load(&source(&text)), 1);
        let lts = emit(&*bounded(&text, 3), "lts");
        assert!(lts.lines().next().unwrap().ends_with(&format!(", {states})")), "{states}: {lts}\n{text}");
    }
}

#[test]
fn the_root_of_a_state_space_shows_that_initial_states_are_omitted() {
    let countdown = "var x: nat = any; action down() when x > 0 { x -= 1; }";
    let window = "param W; var x, y: nat = 0; action wait() when x < y + W { x := y; }";
    for text in [countdown, window, &format!("{countdown} init x > 1;")] {
        let lts = emit(&*bounded(text, 2), "lts");
        let loops: Vec<_> = lts.lines().filter(|line| line.contains("may_exceed")).collect();
        assert_eq!(loops, ["(0, \"may_exceed(nat=2)\", 0)"], "{text}");
    }
    assert!(!emit(&*bounded(&countdown.replace("any", "2"), 2), "lts").contains("may_exceed"));
}

#[test]
fn the_default_bounds_leave_each_parameter_a_value() {
    let assumptions = [
        "param W; assume W >= 50;",
        "param W; assume W > 20 * #P;",
        "param V, W; assume V >= 30 & V <= 31 & W >= V + 30;",
        "param W; assume 3 * W >= 100;",
    ];
    for numbers in ["nat", "int"] {
        for assumption in assumptions {
            let text = format!(
                "component P {{ }} system many P; {assumption}
                var x: {numbers} = 0; action wait() when x < W {{ x += 1; }}"
            );
            let result =
                decide(&mut *sized(&*load(&source(&text)), 3..=3).unwrap(), "invariant early = x < 9");
            assert_eq!(result.verdict(), Violated, "{text}");
        }
    }
}

#[test]
fn a_proof_without_bounds_does_not_limit_a_parameter() {
    let text = "component P { } system many P; param W; assume W >= 1;
        var x: int = 0; action wait() when x < W { x += 1; }";
    let result = decide(&mut *sized(&*load(&source(text)), 2..=2).unwrap(), "fault");
    assert_eq!(result.verdict(), Proved);
    assert_eq!(result.scope.bounds[0].max, None);

    let allowed = Symbolic::All {
        names: vec!["W".to_owned()],
        assumptions: vec!["W >= 1".to_owned()],
        is_stated: true,
    };
    assert_eq!(result.scope.symbolic, Some(allowed));
}

#[test]
fn a_witness_is_a_whole_record() {
    let text = "type Stamp = {at: nat, up: bool}; type Note = {stamp: Stamp, id: 0..1}; var net: set of Note = {};
        action send() { net += {stamp: {at: 1, up: true}, id: 0}; } invariant early = forall m, k in net: m.stamp.at < 1;";
    let note = "{stamp: {at: 1, up: true}, id: 0}";
    let result = decide(&mut *bounded(text, 1), "early");
    let witnesses: Vec<String> = result.trace().unwrap().witnesses.iter().map(ToString::to_string).collect();
    assert_eq!(witnesses, [format!("m = {note}"), format!("k = {note}")]);
}

#[test]
fn an_open_obligation_shows_numbers() {
    let text =
        "type Data; var s: seq of Data = []; action put(d: Data) { s += d; } invariant short = #s < 1000000;";
    let result = serde_json::to_string(&decide(&mut *load(&source(text)), "short")).unwrap();
    assert!(result.contains("open-obligation") && !result.contains("counts at a time"), "{result}");
    assert_decoded(&result);
}
