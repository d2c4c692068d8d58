//! Under `--max-states`, workers reach every verdict that one machine reaches, and never contradict an
//! unlimited run.

use paramcheck_test_support::scale;
use serde_json::Value;

use crate::suite::cli::{file, folder, run};

/// Each model has wide levels and one violation halfway through the search.
const MODELS: [(&str, &str); 5] = [
    (
        "wide.ccs",
        "system a.b.0 | c.d.0 | e.f.0 | g.h.0; check apart = always !(can b & can d & can e & can h);",
    ),
    (
        "wide.labs",
        "system { spawn = A: 4 } agent A { interface = x: 0 Behavior = x < 3 -> x <- x + 1; Behavior }
check { Apart = always x of 0 + 4 * x of 1 + 16 * x of 2 + 64 * x of 3 != 69 }",
    ),
    (
        "faulty.labs",
        "system { environment = s: 0 spawn = A: 4 }
agent A { interface = x: 0 Behavior = s <-- s * 4 + id + 1 + 0 / (s - 12); Behavior }
check { Positive = always s >= 0 }",
    ),
    (
        "wide.rcp",
        "agent A local: x : 0..999 init: x = 0
repeat: {x < 99 & x != 20} *! (false)()[x := 2 * x + 1] + {x < 99 & x != 20} *! (false)()[x := 2 * x + 2]
system = A(a, true)",
    ),
    ("table.rs", include_str!("../../../../examples/philosophers/alt-philo-sym.rws")),
];

/// The last verdict: that of `fault` if it is violated, or else that of the only property.
fn verdict(call: &[&str], more: &[&str]) -> Value {
    let run = run(&[call, more, &["--json"]].concat());
    let document: Value = serde_json::from_str(&run.output).unwrap_or_else(|_| panic!("{run:?}"));
    assert_ne!(run.code, 2, "{}", run.output);
    document["results"].as_array().unwrap().last().unwrap()["verdict"].clone()
}

#[test]
fn no_violation_is_lost_in_the_level_that_does_not_fit() {
    let folder = folder("cluster-state-limit");
    for (name, text) in scale::every(2, 1, MODELS) {
        let path = file(&folder, name, text);
        let mut call = vec!["check", &path];
        match name {
            "table.rs" => call.extend(["--size", "8", "--error", "deadlock"]),
            // A `SPEC` would be tried on random runs too.
            "wide.rcp" => call.extend(["--error", "deadlock"]),
            _ => {}
        }
        let right = verdict(&call, &[]);
        let limits: Vec<String> = (1..200).map(|limit| limit.to_string()).collect();
        let least = limits.partition_point(|limit| verdict(&call, &["--max-states", limit]) == "unknown");
        assert!((8..190).contains(&least), "{name}: {least}");
        for workers in ["1", "3"] {
            let within = |limit: &str| verdict(&call, &["--max-states", limit, "--workers", workers]);
            assert_eq!(within(&limits[least]), right, "{name}");
            assert_eq!(within("2"), "unknown", "{name}");
        }
    }
}
