//! The Petri net of an instance with variables has the instance's states.

use std::collections::BTreeSet;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, Failure, Model, Options, Selection, StateSpace};
use paramcheck_rewriting_test_support::formats::petri::{reachable, read};

use super::{load, source};

/// The maximum number of states of an instance that is compared.
const MAX_STATES: usize = 300;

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

/// Returns two components with states, and further `items`.
fn pair_with(items: &str) -> Box<dyn Model> {
    pair(&format!("component P {{ states idle, busy; init idle; idle -> busy; }} {items} system many P;"))
        .unwrap()
}

#[test]
fn a_net_has_the_states_of_its_instance() {
    let budget = Budget::unlimited();
    let options = Options { reduction: Some("none"), max_states: Some(MAX_STATES), ..Options::default() };

    // The numbers count the markings in which an initial value is yet to be chosen.
    for (items, unchosen) in [
        ("var a: 0..3 = 3; action f(d: 0..2) { a := a + d - 1; }", 0),
        ("var last: P? = none; action f(p: P) when last == none | last.state == busy { last := p; }", 0),
        ("var s: set of P = {}; action f(p: P) when forall q in s: q.state == busy { s += p; }", 0),
        ("var a: 0..2 = any; action f(p: P) when a == 1 { p.state := idle; }", 4),
    ] {
        let model = pair_with(items);
        let mut states = String::new();
        model.explore(&options, &budget, &mut |space: StateSpace| states = space.states).unwrap();

        let net = read(&emit(&*model, "pnml", &budget).unwrap());
        assert_eq!((reachable(&net) - unchosen).to_string(), states, "{items}");
    }
}

#[test]
fn a_model_outside_the_finite_fragment_has_no_net() {
    for items in [
        "var n: nat = 0; action up() { n += 1; } action down() when n > 0 { n -= 1; }",
        "var q: seq of bool = []; action put(b: bool) { q += b; }",
        "type K ordered; var a: K = any; action f(k: K) when a < k { a := k; }",
        "type D; var a, b: D = any; action f() when a != b { a := b; }",
        "param T; assume T <= #P; action f(p: P) when T > 1 { p.state := idle; }",
        "var next[P]: P? = none; action f(p, q: P) when next[p] != q { next[p] := q; }",
    ] {
        let failure = pair_with(items).emit("pnml", &About::default(), &Budget::unlimited()).unwrap_err();
        assert!(failure.to_string().contains("cannot be exported"), "{items}: {failure}");
    }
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

    assert!(emit(&*model("y > 1 | !a[y]"), "promela", &budget).is_some());

    let guarded = model("x + y + z + w > 1 | !a[x + y + z + w]; var z, w: 0..120 = any");
    assert!(emit(&*guarded, "smv", &budget).is_some());
}

#[test]
fn a_list_of_hidden_labels_is_not_split_inside_arguments() {
    let text = "component P { } system many P; var n: 0..2 = 0;
        action put(a: 0..1, b: 0..1) { n := a + b; } action reset() { n := 0; }";
    let model = pair(text).unwrap();
    let labels = |hidden: &[String]| -> BTreeSet<String> {
        let lts = model
            .emit("lts", &About { hidden, engine: Some("mcrl2"), ..About::default() }, &Budget::unlimited())
            .unwrap();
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
        let about = About { hidden: &[name.to_owned()], engine: Some("mcrl2"), ..About::default() };
        let lts = pair(text).unwrap().emit("lts", &about, &Budget::unlimited()).unwrap();
        assert_eq!(String::from_utf8(lts).unwrap().contains("may_exceed"), is_kept, "{name}");
    }
}
