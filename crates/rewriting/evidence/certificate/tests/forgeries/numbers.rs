//! Forged arguments by rankings about models with unbounded types. Most are valid in every instance with bounds.

use paramcheck_rewriting_certificate::check::ranking::{Extent, read_set};
use paramcheck_rewriting_certificate::data::ranking::Measure::{Complement, Members};
use paramcheck_rewriting_certificate::data::ranking::{Assumed, EventualClaim, Measure};
use paramcheck_rewriting_translation::monitor::Monitor;

use crate::assert_rejected;
use crate::rankings::{argue, disabled, goal, lemma, model, set, stops_by_first};

const TICK: &str = "var n: nat = 0; action tick() { n += 1; }";

/// The numbers of a timer, whose clock is `n`.
const TIMER: &str = "param LIMIT; var n, age: nat = 0; var since: nat = any; init age <= LIMIT;";

/// Checks the argument that the only action stops, because it changes a monotone set.
fn terminates(items: &str, names: &[&str], condition: &str, measure: Measure) -> Result<(), String> {
    let constant = lemma(EventualClaim::monotone(set(names, condition), measure));
    argue(&format!("{items} live it = terminates;"), &[constant, stops_by_first(false)])
}

#[test]
fn choosing_a_large_number_ends_no_wait() {
    for action in [
        "when t > n { n := t; }",
        "when t >= n { n := t + 1; }",
        "{ n := max(n, t) + 1; }",
        "{ for k <= t { next[k] := k + 1; } }",
    ] {
        let items = format!("var n, next[nat]: nat = 0; action jump(t: nat) {action}");
        assert_rejected(argue(&items, &[]), "a helpful action");
    }
}

#[test]
fn an_action_is_enabled_by_its_written_guard_unless_it_has_a_fault() {
    let attempt = |guard, test| {
        let action = format!("action go() when {guard} {{ assert {test}; n += 1; done := true; }}");
        argue(&format!("var n: nat = 0; {action} fair weak go;"), &[disabled(0, "true", Assumed::Weak)])
    };
    attempt("!done", "!done").unwrap();
    assert_rejected(attempt("x", "!done"), "a helpful action");
    assert_rejected(attempt("!done", "x"), "a helpful action");
}

#[test]
fn a_set_of_values_must_shrink() {
    let used = "type Id; var used: set of Id = {};";
    let removes = format!("{used} action go(i: Id) when i in used {{ used -= i; }}");
    terminates(&removes, &["i in Id"], "i in used", Members).unwrap();

    let adds = format!("{used} action go(i: Id) when !(i in used) {{ used += i; }}");
    assert_rejected(terminates(&adds, &["i in Id"], "i in used", Complement), "may grow forever");
    assert_rejected(terminates(TICK, &["k in nat"], "k < n", Complement), "may grow forever");
    assert_rejected(terminates(TICK, &["p in P", "k in nat"], "k < n", Complement), "may grow forever");
}

#[test]
fn a_set_of_values_must_be_finite() {
    let fresh = "type Id; var used: set of Id = {}; action go(i: Id) when !(i in used) { used += i; }";
    let log = "var log: seq of P = []; action write(p: P) { log += p; }";
    for (items, names, condition) in [
        (fresh, &["i in Id"][..], "!(i in used)"),
        (TICK, &["k in nat"], "n <= k"),
        (log, &["k in nat"], "k >= #log"),
        (TICK, &["i in nat", "j in nat"], "i == j & n <= i"),
        (TICK, &[], "exists k in nat: n < k"),
    ] {
        assert_rejected(terminates(items, names, condition, Members), "infinitely many values");
    }
}

#[test]
fn a_number_that_an_inequality_limits_gives_a_finite_set() {
    let protocol = model(TIMER);
    let monitor = Monitor::all(&protocol, goal(&protocol)).unwrap().remove(0);
    for (names, condition) in [
        (&["k in nat"][..], "k < LIMIT"),
        (&["k in nat"], "n <= k & k - since < LIMIT"),
        (&["k in nat"], "!(k - since >= LIMIT)"),
        (&["k in nat"], "since + 2 >= k"),
        (&["k in nat"], "since - k >= n * n"),
        (&["k in nat", "j in nat"], "j <= k + 1 & k < LIMIT"),
        (&["k in nat", "p in P"], "k <= (if p.a then n + 1 else since)"),
    ] {
        assert!(read_set(&monitor, &set(names, condition), Extent::Finite).is_ok(), "{condition}");
    }
}

#[test]
fn a_set_that_only_seems_to_be_limited_is_rejected() {
    let items = format!("{TIMER} action tick() {{ n += 1; }}");
    for (names, condition) in [
        (&["k in nat"][..], "n <= k & since - k <= LIMIT"),
        (&["k in nat"], "n <= k & k - k <= LIMIT"),
        (&["k in nat"], "n <= k & k <= k + LIMIT"),
        (&["k in nat"], "n <= k & 0 * k <= LIMIT"),
        (&["k in nat"], "n <= k & k % 5 < 5"),
        (&["k in nat"], "k + 1 <= since | n <= k"),
        (&["k in nat", "j in nat"], "n <= k & k <= j + 1 & j <= k + 1"),
        (&["k in nat"], "n <= k & k != LIMIT"),
        (&["k in nat"], "n <= k & k >= LIMIT"),
        (&["k in nat"], "n <= k & !(k < LIMIT)"),
        (&["k in nat"], "k <= LIMIT & exists j in nat: n < j"),
        (&["k in nat", "j in nat"], "k <= LIMIT & n <= j"),
    ] {
        assert_rejected(terminates(&items, names, condition, Members), "infinitely many values");
    }
}

#[test]
fn an_upper_limit_leaves_infinitely_many_integers() {
    let items = "var i: int = 0; action fall() { i -= 1; }";
    assert_rejected(terminates(items, &["k in int"], "k <= i", Members), "not a condition");
}

#[test]
fn a_set_cannot_smuggle_in_a_quantifier_or_the_bound() {
    for (names, condition) in [
        (&["p in P: forall k in nat: n <= k | exists q in P", "r in P"][..], "false"),
        (&[], "#nat > 2"),
        (&[], "n.up == none"),
    ] {
        assert_rejected(terminates(TICK, names, condition, Members), "not a condition");
    }
}

#[test]
fn fairness_does_not_apply_to_each_number() {
    let items = "var n: nat = any; action serve(j: nat) { if j == n { done := true; } } fair strong serve;";
    let chosen =
        EventualClaim::Disabled { action: 0, set: set(&["j in nat"], "j == n"), by: Assumed::Strong };
    assert_rejected(argue(items, &[lemma(chosen)]), "the components of");
}

#[test]
fn a_number_is_not_taken_for_the_component_of_an_action() {
    let items =
        "action go(k: nat, p: P) { p.a := false; } fair strong go; live it = forall w in P: true ~> w.a;";
    let own =
        EventualClaim::Disabled { action: 0, set: set(&["w in P", "p in P"], "p == w"), by: Assumed::Strong };
    assert_rejected(argue(items, &[lemma(own)]), "lemma 0 for `go`");
}

#[test]
fn there_is_no_induction_over_numbers() {
    let protocol = model(&format!("{TICK} live it = (exists j < n: x) ~> done;"));
    for is_left in [false, true] {
        let mut monitor = Monitor::all(&protocol, goal(&protocol)).unwrap().remove(0);
        let assumed = monitor.assume("it", goal(&protocol), Some(is_left));
        assert_rejected(assumed.map_err(str::to_owned), "an induction needs");
    }
}

#[test]
fn a_number_does_not_wait() {
    for form in ["nat.* ~> some idle", "possible nat.*", "always eventually nat.*"] {
        let text = format!(
            "component P {{ states idle; init idle; }} system many P; var n: nat = 0; action tick() {{ n += 1; }} live it = {form};"
        );
        let protocol = &paramcheck_rewriting_protocol::lower::load(&text).protocol.unwrap();
        let goal =
            paramcheck_rewriting_protocol::goal::LiveGoal::States(&protocol.architecture.lives[0].form);
        assert!(Monitor::all(protocol, goal).is_err(), "{form}");
    }
}

#[test]
fn there_is_no_induction_with_a_quantified_number() {
    let protocol = model(&format!("{TICK} live it = forall p in P, j in nat: j < n ~> done;"));
    let mut monitor = Monitor::all(&protocol, goal(&protocol)).unwrap().remove(0);
    let assumed = monitor.assume("it", goal(&protocol), Some(true));
    assert_rejected(assumed.map_err(str::to_owned), "values other than components");
}

/// Checks the lemma that the action 1, `serve(j: nat)`, becomes disabled for the values that satisfy `condition`.
fn served(items: &str, condition: &str, by: Assumed) -> Result<(), String> {
    let claim = EventualClaim::Disabled { action: 1, set: set(&["j in nat"], condition), by };
    match argue(items, &[lemma(claim)]) {
        // That obligation comes after those of the lemma, and needs a witness for `j`.
        Err(reason) if reason.starts_with("a helpful action is enabled") => Ok(()),
        result => result,
    }
}

#[test]
fn fairness_to_each_value_is_no_fairness_to_the_whole_action() {
    let items = |step: &str, fairness: &str| {
        format!(
            "var n: nat = 0; action step() {{ {step} }} action serve(j: nat) when j == n {{ done := true; }} {fairness};"
        )
    };
    let whole = [disabled(1, "true", Assumed::Weak)];
    served(&items("x := !x;", "fair weak each serve"), "j == n", Assumed::Weak).unwrap();

    let moving = items("n += 1;", "fair weak each serve");
    assert_rejected(argue(&moving, &whole), "the components of");
    assert_rejected(served(&moving, "true", Assumed::Weak), "lemma 0 for `step`");
    assert_rejected(
        served(&items("x := !x;", "fair weak serve"), "j == n", Assumed::Weak),
        "the components of",
    );
}

#[test]
fn only_a_member_of_the_set_must_end_the_wait() {
    let items =
        "var n: nat = any; action step() { x := !x; } action serve(j: nat) { if j == n { done := true; } }
        fair weak each serve;";
    served(items, "j == n", Assumed::Weak).unwrap();
    assert_rejected(served(items, "j >= n", Assumed::Weak), "lemma 0 for `serve`");
}

/// Every job is offered once and then withdrawn, so none is enabled infinitely often.
#[test]
fn strong_fairness_to_each_value_needs_a_finite_set_that_does_not_grow() {
    let items = |step: &str| {
        format!(
            "var n: nat = any; var offered: set of nat = {{}}; action step(k: nat) {{ {step} }}
             action serve(j: nat) when j == n {{ done := true; }} fair strong each serve;"
        )
    };
    served(&items("n := k;"), "j in offered", Assumed::Strong).unwrap();

    let growing = items("n := k; offered += k;");
    assert_rejected(served(&growing, "j in offered", Assumed::Strong), "lemma 0 for `step`");
    assert_rejected(served(&growing, "true", Assumed::Strong), "infinitely many values");
}
