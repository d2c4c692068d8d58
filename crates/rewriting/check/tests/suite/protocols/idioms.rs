//! The idioms of TLA+ and Quint are accepted, or get an error that names the missing feature and an alternative.

use paramcheck_interface::Verdict;
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_test_support::random;
use paramcheck_rewriting_test_support::random::Random;
use paramcheck_rewriting_test_support::validation::validate;
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::{check, load, source, try_load};

#[test]
fn the_theory_includes_every_choice_of_a_set() {
    let mut compared = 0;
    for seed in seeds(12, 50) {
        let protocol = lower::load(&random::ranges::chosen_sets(seed)).protocol.unwrap();
        compared +=
            usize::from(validate(&protocol, &mut Random::new(seed), 1).translations.contains("the theory"));
    }
    assert_enough!(compared >= 8, "{compared}");
}

#[test]
fn a_chosen_quorum_is_proved_like_a_count() {
    for (quorum, verdict) in [
        ("2 * #q > #Node & forall m in q: m in votes", Verdict::Proved),
        ("q <= votes & #Node - #q < #q", Verdict::Proved),
        ("2 * #q == #Node + 1 & !exists m in q: !(m in votes)", Verdict::Proved),
        ("2 * #q > #Node & exists m in q: m in votes", Verdict::Violated),
    ] {
        let text = format!(
            "var votes: set of Node = {{}}; var won: bool = false; component Node {{}} system many Node;
            action vote(n: Node) {{ votes += n; }} action win(q: set of Node) when {quorum} {{ won := true; }}
            invariant backed = won => 2 * #votes > #Node;"
        );
        let results = check(&mut *load(&source(&text)), None).unwrap();
        assert_eq!(
            results.iter().find(|result| result.property.name == "backed").unwrap().verdict(),
            verdict,
            "{quorum}"
        );
    }
}

#[test]
fn a_step_that_chooses_a_quorum_is_known_to_be_enabled() {
    for (won, liveness) in [("nat", ""), ("0..1", "live ends = eventually won == 1;")] {
        let text = format!(
            "var won: {won} = 0; component Node {{ var voted: bool = false; }} system many Node;
            action vote(n: Node) when !n.voted {{ n.voted := true; }}
            action win(q: set of Node) when won == 0 & 2 * #q > #Node & forall m in q: m.voted {{ won += 1; }}
            final when won > 0; fair weak vote, win; {liveness}"
        );
        for result in check(&mut *load(&source(&text)), None).unwrap() {
            assert_eq!(result.verdict(), Verdict::Proved, "{}", result.property.name);
        }
    }
}

#[test]
fn a_missing_feature_is_named() {
    let common = "type Pair = {a, b: bool}; var x, a[P], b[bool]: 0..3 = 0; var s: set of P = {};
        var q: seq of bool = []; component P { var n: 0..3 = 0; } system many P;";
    for (item, feature, alternative) in [
        ("def total = sum(p in P: p.n);", "sums", "count("),
        ("def least = min(p in s: p.n);", "minima", "parameter"),
        ("def all = {p.n: p in s};", "mapped", "filter"),
        ("def one = CHOOSE p in s: true;", "no `CHOOSE`", "parameter"),
        ("def long = Len(q) > 1;", "Len", "#s"),
        ("def all = forall i in 0..#q - 1: q[i];", "positions", "i < #s"),
        ("def ones = {e in q: e};", "filtered", "for x in s"),
        ("invariant grows = x' >= x;", "primed", "assert"),
        ("action go(p: P) when p.n' == 1;", "primed", ":="),
        ("action go() { x' := 1; }", "primed", ":="),
        ("action go(p: P) { reset(p); }", "procedures", "repeat"),
        ("def reset(p: P) { p.n := 0; }", "procedures", "repeat"),
        ("procedure reset(p: P) { p.n := 0; }", "procedure", "repeat"),
        ("action go(p: P?);", "`P?`", "separately"),
        ("action go(z: set of nat);", "sets of `nat`", "each member"),
        ("action go(z: set of Pair);", "sets of", "each member"),
        ("action go(z: set of 0..16);", "sets of", "at most 16"),
        ("action go() { a := b; }", "different indices", "loop"),
        ("action go(p: P) { a := a; x := a[p]; }", "read after", "let"),
        ("action go(p: P) { for j in P { s += j; s -= p; } }", "several rounds", "exists"),
        ("var all: set of nat = {}; action go() { all := nat; }", "infinite", "parameter"),
    ] {
        let loaded = try_load(&source(&format!("{common}\n{item}")));
        let error = loaded.diagnostics.iter().find(|diagnostic| diagnostic.is_error()).expect(item);
        let text = format!("{} {:?}", error.message, error.help);
        assert!(text.contains(feature) && text.contains(alternative), "{item}: {text}");
    }
}
