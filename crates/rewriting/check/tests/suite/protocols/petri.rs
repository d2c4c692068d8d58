//! The Petri net of an instance with variables has the instance's states and steps.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_interface::{About, Failure, Model, Options, Selection, StateSpace};
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_text::limits::Budget;

use super::{load, source};
use crate::suite::formats::petri::{reachable, read};
use crate::suite::support::random::protocol as random;
use crate::suite::support::random::protocol::Fragment;

/// The maximum number of states of an instance that is compared.
const MAX_STATES: usize = 300;

/// The work allowed for exporting a random protocol.
const MAX_WORK: u64 = 10_000;

/// Selects the first instance with two components, if there is one.
fn pair(text: &str) -> Option<Box<dyn Model>> {
    let selection = Selection::Numbered { size: 2, number: 1 };
    load(&source(text)).family().unwrap().select(&selection, None, &Budget::unlimited()).ok()
}

/// Returns `None` if the export reaches a limit.
fn emit(model: &dyn Model, format: &str, budget: &Budget) -> Option<String> {
    match model.emit(format, &About::default(), budget) {
        Ok(bytes) => Some(String::from_utf8(bytes).unwrap()),
        Err(Failure::Stopped(_)) => None,
        Err(failure) if failure.to_string().contains("too many") => None,
        Err(failure) => panic!("{failure}"),
    }
}

/// Compares the markings with the engine's states, and the edges with those of the exported state space. Returns the
/// PNML, or `None` if there is no small instance with two components.
fn compare(text: &str, export_budget: &Budget) -> Option<String> {
    let budget = Budget::unlimited();
    let model = pair(text)?;
    let options = Options { reduction: Some("none"), max_states: Some(MAX_STATES), ..Options::default() };
    let mut explored = None;
    model.explore(&options, &budget, &mut |space: StateSpace| explored = Some(space)).ok()?;
    let explored = explored.filter(|space| space.incomplete.is_none() && space.states != "0")?;

    let pnml = emit(&*model, "pnml", export_budget)?;
    let found = reachable(&read(&pnml));
    assert_eq!(found.markings.to_string(), explored.states, "{text}");

    // An added root is not a state.
    let lts = emit(&*model, "lts", &budget)?;
    let has_root = lts.contains("(0, \"tau\"");
    let mut edges = BTreeMap::new();
    for line in lts.lines().skip(1).filter(|line| !(has_root && line.starts_with("(0,"))) {
        *edges.entry(line.split('"').nth(1).unwrap().to_owned()).or_default() += 1;
    }
    assert_eq!(found.edges, edges, "{text}");
    Some(pnml)
}

#[test]
fn a_net_represents_each_kind_of_variable() {
    let cases = [
        ("var n: nat = 0; action up() { n += 1; }", ">may_exceed(nat=3)<"),
        ("var n: nat = any; action down() { n -= 1; }", ">n=3<"),
        (
            "var q: seq of bool = []; action put(b: bool) { q += b; } action get() { q := tail(q); }",
            ">q.length=2<",
        ),
        ("var s: set of nat = {}; action add(n: nat) when !(n in s) { s += n; }", ">s[2]=true<"),
        ("action back(p: P) when count(q in P: q.state == busy) > 1 { p.state := idle; }", ">P#1.idle<"),
        ("var a, b, c, d: 0..2 = any; init a < b & b != c & d == 1; action f() { a := c; c := b; }", ">a=?<"),
        ("var a: 0..3 = 3; action f(d: 0..2) { a := a + d - 1; }", ">a=0<"),
        (
            "var last: P? = none; action f(p: P) when last == none | last.state == busy { last := p; }",
            ">last=P#2<",
        ),
        (
            "type K ordered; var a, b, c: K = any; init a < b; action f(k: K) when b < k { a := k; }",
            ">a=K#1<",
        ),
        (
            "type D; var a: D? = none; var b, c: D = any; action f(d: D) when d != b { a := d; c := b; }",
            ">a=none<",
        ),
    ];
    for (items, expected) in cases {
        let text =
            format!("component P {{ states idle, busy; init idle; idle -> busy; }} {items} system many P;");
        let pnml = compare(&text, &Budget::unlimited()).unwrap_or_else(|| panic!("{text}"));
        assert!(pnml.contains(expected), "{text}\n{pnml}");
    }
}

#[test]
fn a_large_net_keeps_only_the_transitions_that_can_fire() {
    let text = "component P { } system many P; var a, b: 0..320 = 0; var c: bool = any;
        action copy() { b := a; } action up() when c & a < 3 | b == 3 & a < 5 { a += 1; }";
    assert!(compare(text, &Budget::unlimited()).unwrap().contains("omitted:   the transitions"));

    let about = About { options: Options { max_states: Some(2), ..Options::default() }, ..About::default() };
    let failure = pair(text).unwrap().emit("pnml", &about, &Budget::unlimited()).unwrap_err();
    assert!(failure.to_string().contains("too many states"), "{failure}");
}

#[test]
fn no_export_or_count_drops_a_runtime_error_among_many_initial_states() {
    let model = |condition| {
        let items = "component P { } system many P; var x, y: 0..120 = any; var a[0..1]: bool = false;";
        pair(&format!("{items} init {condition};")).unwrap()
    };
    let budget = Budget::unlimited();
    for format in ["pnml", "lts", "promela", "smv", "c"] {
        let failure = model("x < 120 | !a[y]").emit(format, &About::default(), &budget).unwrap_err();
        assert!(failure.to_string().contains("runtime error"), "{format}: {failure}");
    }
    let symbolic = Options { max_work: Some(1_000_000), ..Options::default() };
    let failure = model("x < 120 | !a[y]").explore(&symbolic, &budget, &mut |_| {}).unwrap_err();
    assert!(failure.to_string().contains("runtime error"), "{failure}");

    assert!(emit(&*model("y > 1 | !a[y]"), "pnml", &budget).is_some());

    let guarded = model("x + y + z + w > 1 | !a[x + y + z + w]; var z, w: 0..120 = any");
    assert!(emit(&*guarded, "smv", &budget).is_some());
}

#[test]
fn a_list_of_hidden_labels_is_not_split_inside_arguments() {
    let text = "component P { } system many P; var n: 0..2 = 0;
        action put(a: 0..1, b: 0..1) { n := a + b; } action reset() { n := 0; }";
    let model = pair(text).unwrap();
    let labels = |hidden: &[String]| -> BTreeSet<String> {
        let lts = model.emit("lts", &About { hidden, ..About::default() }, &Budget::unlimited()).unwrap();
        String::from_utf8(lts).unwrap().split('"').skip(1).step_by(2).map(str::to_owned).collect()
    };

    let all = labels(&[]);
    let put = all.iter().find(|label| label.contains(',')).unwrap();
    let visible = labels(&[format!("reset,{put}")]);
    assert_eq!(all.difference(&visible).count(), 2, "{visible:?}");
}

#[test]
fn the_bounds_are_hidden_only_by_name() {
    let text = "component P { } system many P; var n: nat = 0; action up(k: nat) when k == n + 1 { n := k; }";
    for (name, is_kept) in [("3", true), ("up", true), ("may_exceed", false), ("may_exceed(nat=3)", false)] {
        let about = About { hidden: &[name.to_owned()], ..About::default() };
        let lts = pair(text).unwrap().emit("lts", &about, &Budget::unlimited()).unwrap();
        assert_eq!(String::from_utf8(lts).unwrap().contains("may_exceed"), is_kept, "{name}");
    }
}

#[test]
fn the_nets_of_random_protocols_have_their_states_and_steps() {
    let seeds = seeds(20, 20);
    let mut compared = 0;
    for seed in seeds.clone() {
        let (text, _) = random::protocol(seed, Fragment::Relational);
        compared += usize::from(compare(&text, &Budget::unlimited().with_work(MAX_WORK)).is_some());
    }
    assert_enough!(compared * 4 > seeds.count(), "{compared} instances");
}
