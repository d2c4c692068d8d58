//! The encoding of natural numbers and sequences: its open states, and its size.

use paramcheck_rewriting_protocol::lower::load;

const MODEL: &str = "type Term: nat; type Id; type M = {at: nat, id: Id};
    var x, y, a[nat]: nat = 0; var now: Term = 0; var r: 0..3 = 0; var b: bool = false;
    var used: set of nat = {}; var net: set of M = {}; var s, q: seq of nat = [];
    component P { var log: seq of bool = []; } system many P;";

#[test]
fn a_fault_that_needs_a_parameter_beyond_the_bound_makes_a_state_open() {
    for (guard, is_open) in
        [("t > x & head(s) > 0 & t in used", true), ("t > x & t in used & head(s) > 0", false)]
    {
        let lowered = load(&format!("{MODEL} action f(t: nat) when {guard};"));
        assert_eq!(lowered.protocol.unwrap().value_sorts.open.is_some(), is_open, "{guard}");
    }
}

#[test]
#[ignore = "slow"]
fn slow_an_exponential_encoding_is_rejected() {
    let nested = |open: &str, close: &str| format!("x := {}y{};", open.repeat(18), close.repeat(18));
    let lets: String = (0..40).map(|n| format!("let v{} = max(v{n}, v{n} + 1);", n + 1)).collect();
    for block in [nested("s[", "]"), nested("a[", " + 1]"), format!("let v0 = x; {lets} x := v40;")] {
        let lowered = load(&format!("{MODEL} action f() {{ {block} }}"));
        assert!(lowered.diagnostics[0].message.contains("too"), "{block}");
    }
}
