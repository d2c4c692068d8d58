//! The variables that a search for lassos may ignore.

use paramcheck_rewriting_protocol::lower::load;

/// Whether the counter `x` is observed in a model with this action. The property reads `b`.
fn is_observed(action: &str) -> bool {
    let loaded = load(&format!(
        "var x, y, a[nat]: nat = 0; var b: bool = false; var n: 0..1 = 0; var q: seq of nat = [];
        action tick() {{ x += 1; }} action copy() {{ a[0] := x; }} action go() {action} live it = eventually b;"
    ));
    let protocol = loaded.protocol.unwrap_or_else(|| panic!("{action}: {:?}", loaded.diagnostics));
    let unobserved = protocol.unobserved([&protocol.responses[0].to]);
    unobserved.iter().all(|id| protocol.variables[*id].name != "x")
}

#[test]
fn a_variable_is_observed_if_it_affects_a_guard_a_fault_or_the_property() {
    for action in [
        "when x > 9;",
        "when a[0] > 9;",
        "{ b := x > 9; }",
        "{ let old = x; b := old > 9; }",
        "{ if x > 9 { b := true; } }",
        "{ for k < x { assert k < 9; } }",
        "{ assert x < 9; }",
        "{ y := x - 1; }",
        "{ a[x - 1] := 0; }",
        "{ y := q[x]; }",
        "{ if x > 9 { n += 1; } }",
        "{ if x > 9 & head(q) > 0 { y := 0; } }",
        "{ } final when x > 9;",
    ] {
        assert!(is_observed(action), "{action}");
    }

    for action in
        ["{ y := x; }", "{ q += x; }", "{ a[x] += 1; }", "{ if x > 9 { n := 1; } }", "{ x := head(q); }"]
    {
        assert!(!is_observed(action), "{action}");
    }
}
