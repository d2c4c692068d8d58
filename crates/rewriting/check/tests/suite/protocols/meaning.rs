//! Small models that each pin down one rule of the language. The engine and the reference interpreter share the
//! lowering, so the differential tests cannot find errors in it.
//!
//! A property whose name begins with `reached` must be violated, and every other declared property must hold.

use paramcheck_interface::{Failure, Verdict};
use paramcheck_test_support::traces::replay;

use super::{check, load, sized, source};
use crate::suite::ALL;

/// Checks the instances with up to four components. `built_in` lists which of `deadlock` and `fault` are violated.
#[track_caller]
fn assert_meaning(text: &str, built_in: &[&str]) {
    let source = source(text);
    for result in check(&mut *sized(&*load(&source), 1..=4).unwrap(), None).unwrap() {
        let name = result.property.name.as_str();
        let is_violated = name.starts_with("reached") || built_in.contains(&name);
        let otherwise = if built_in.contains(&"fault") { Verdict::Unknown } else { Verdict::Proved };
        assert_eq!(result.verdict(), if is_violated { Verdict::Violated } else { otherwise }, "{name}");
        result.trace().into_iter().for_each(|trace| drop(replay(ALL, &source, trace)));
    }
}

#[test]
fn operators_have_their_precedence_and_meaning() {
    let text = "
        var a, b, c: bool = any; var n: -3..3 = any; var e: {x, y, z} = any;
        component P { } system P;
        invariant implies = (a => b => c) <=> (!a | !b | c);
        invariant junctions = (a | b & c) <=> (if a then true else if b then c else false);
        invariant negation = (!n == 0) <=> n != 0;
        invariant product = 1 + 2 * n - n == n + 1 & -n * -n >= 0 & n - 1 - 1 == n - 2;
        invariant modulo = n % 3 >= 0 & (n == -1 => n % 3 == 2) & (n == -3 => n % 3 == 0) & -1 % 3 == 2;
        invariant member = (e in {x, z}) <=> e != y;
        invariant reach = (exists k in 0..3: k == n & a) <=> (a & n >= 0);
        error reached = n * n == 9 & n < 0;";
    assert_meaning(text, &["deadlock"]);
}

#[test]
fn a_closure_means_the_same_in_expressions_formulas_and_arrangements() {
    for shape in ["line many N", "ring many N", "tree N, many N"] {
        let text = format!(
            "component N {{ states a, b, c; init a; a -> b; b -> c; }} link next(x, y); system {shape} by next;
            def chain = exists x, y in N: x.state == b & y.state == c & next+(x, y);
            invariant formula = chain <=> wsks {{ ex1 x, y: x in b & y in c & x next+ y }};
            invariant arrangement = chain <=> some b next+ some c;
            invariant cycle = (exists x in N: next+(x, x)) <=> wsks {{ ex1 x: x next+ x }};
            invariant distinct = some b next+ some b next+ some b => #b >= 3;
            error reached = some b next+ some c;"
        );
        assert_meaning(&text, &["deadlock"]);
    }
    let without_variables = "component N { states a, b; init a; a -> b; } link next(x, y);
        system line many N by next; error reached = wsks { ex1 x, y: x in a & y in b & x next+ y };";
    assert_meaning(without_variables, &["deadlock"]);
}

#[test]
fn relations_agree_with_each_other_and_are_false_of_none() {
    let text = "
        var some: N? = any;
        component N { var root: bool = false; } link child(p, c); link near(x, y) = <child(x, y) + child(y, x)>;
        System() <- new x . (N[root = true](x), Below(x));
        Below(p) <- new x . <near(p, x)> (N(x)) | new x . <near(p, x)> (N(x), Below(x));
        invariant used = forall p, c in N: child(p, c) <=> near(p, c) | near(c, p);
        invariant sides = forall p, c in N: (p left of c <=> c right of p) & (p above c <=> c below p);
        invariant top = forall p in N: p.root <=> forall c in other N: p above c & p left of c;
        invariant cycle = forall p in N: child+(p, p) & (near+(p, p) <=> false);
        invariant absent = some == none => forall p in N: !(child(p, some) | near+(some, p) | p left of some);
        error reached = exists p in N: near+(p, some) & !near(p, some);";
    assert_meaning(text, &["deadlock"]);
}

#[test]
fn other_leaves_out_self_parameters_and_outer_names_but_not_let() {
    let text = "
        var seen: 0..3 = 0; var chosen: P = any;
        component P {
          states start, done; init start; final start, done;
          var mark: bool = false;
          start -> done with q: P when seen == 0 & q != self & q != chosen & self != chosen {
            let c = chosen;
            for j in other P { j.mark := true; }
            seen := 1; chosen := c;
          }
        }
        system many P;
        def alone = forall j in other P: false;
        error crowd = exists i, j in other P: i == j;
        invariant marks = seen == 1 => chosen.mark & exists i, j in other P: !i.mark & !j.mark;
        invariant spared = forall i in P: i.state == done => !i.mark;
        // Definitions and properties ignore the names that are bound where they are used.
        invariant expanded = forall i in P: !alone;
        error reached_any = exists j in other P: true;
        invariant closed = forall i in P: reached_any;";
    assert_meaning(text, &[]);
}

#[test]
fn a_fault_in_a_port_counts_only_if_the_partners_are_ready() {
    let model = |partner: &str| {
        format!(
            "component P {{ states a; init a; var n: 0..1 = 1; a -up-> a {{ n := n + 1; }} }}
             component Q {{ states ready, away; init {partner}; ready -meet-> ready; }}
             link both(p, q) = <up(p) meet(q)>; system line P, Q by both;"
        )
    };
    assert_meaning(&model("ready"), &["fault"]);
    assert_meaning(&model("away"), &["deadlock"]);
}

#[test]
fn connectives_stop_early_but_quantifiers_do_not() {
    let model = |guard: &str| {
        format!(
            "component P {{ var next: P? = none; var on: bool = false; }} system P[next = self], many P;
             action step(p: P) when {guard};"
        )
    };
    let safe = ["p.next != none & !p.next.on", "p.next == none | p.next.on", "p.next != none => p.next.on"];
    safe.into_iter().for_each(|guard| assert_meaning(&model(guard), &[]));
    assert_meaning(&model("if p.next == none then true else p.next.on"), &[]);
    assert_meaning(&model("p.next.on & p.next != none"), &["fault"]);
    assert_meaning(&model("exists q in P: !q.next.on"), &["fault"]);
}

#[test]
fn a_choice_from_a_type_without_components_does_not_hide_a_fault() {
    let text = "
        var p: Q? = none;
        component P { } component Q { var peer: Q = self; }
        System() <- new x . (P(x)) | new x . (Q(x), System(), System(), System(), System());
        action step() { p.peer := any; }";
    assert_meaning(text, &["fault"]);
}

#[test]
fn ordered_values_are_dense_and_unbounded_along_a_trace() {
    let text = "
        type T ordered;
        var low, high: T = any; var least: T? = none; var n: 0..99 = 0;
        component P { } system P;
        init low < high;
        action narrow(t: T) when n < 50 & low < t & t < high { high := t; n := n + 1; }
        action sink(t: T) when n >= 50 & n < 99 & t < low { low := t; n := n + 1; }
        invariant bottom = least < low;
        error reached = n == 99;";
    assert_meaning(text, &["deadlock"]);
}

#[test]
fn each_any_is_chosen_independently() {
    let text = "
        type D;
        var a[bool], b: D? = none; var done: bool = false;
        component P { } system P;
        action draw() when !done { for k in bool { a[k] := any; } b := any; done := true; }
        error reached_different = a[false] != a[true] & a[true] != b & b != a[false] & forall k in bool: a[k] != none & b != none;
        error reached_equal = b != none & a[false] == b & a[true] == b;
        error reached_none = done & b == none;";
    assert_meaning(text, &["deadlock"]);
}

#[test]
fn nothing_is_proved_without_an_initial_state() {
    // The search for `wide` ends at a limit, and that for the other properties finishes.
    let text = "
        var n: 0..1 = 0; component P { } system P; init n == 1;
        invariant wide = forall i in 0..2000000000: true;";
    let failure = check(&mut *load(&source(text)), None).unwrap_err();
    assert!(matches!(&failure, Failure::Input(error) if error.code.id == "E1115"), "{failure}");
}
