//! The idioms of TLA+ and Quint are accepted, or get an error that names the missing feature and an alternative.

use super::{source, try_load};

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
