//! Files written for the published R-CHECK engine: their semantics under `--as-rcheck`.

use serde_json::Value;

use super::{file, folder, run, run_with};

/// The verdicts on a model, one letter each (proved, violated, unknown), and its messages.
fn verdicts(path: &str, options: &[&str]) -> (String, String) {
    let found = run(&[&["check", path, "--json"], options].concat());
    let document: Value = serde_json::from_str(&found.output).unwrap();
    let results = document["results"].as_array().unwrap().iter();
    let letters = results.map(|result| &result["verdict"].as_str().unwrap()[..1]).collect();
    (letters, run(&[&["check", path], options].concat()).errors)
}

/// A model of two agents, `a` and `b`, whose counters start at 1, their maximum.
fn pair(a: &str, b: &str, spec: &str) -> String {
    let agent =
        |name: &str, process: &str| format!("agent {name} local: n: 0..1 init: n == 1 repeat: {process}\n");
    let agents = agent("A", a) + &agent("B", b);
    format!(
        "channels: c\nmessage-structure: f: boolean, m: 0..1\n{agents}system = A(a, TRUE) | B(b, TRUE)\nSPEC {spec};"
    )
}

const SEND: &str = "s: <TRUE> c! (TRUE)()[]";
const CHOOSE: &str = "s: <TRUE> c! (TRUE)()[] + t: <TRUE> c! (TRUE)(f := TRUE)[]";
const RECEIVE: &str = "r: <TRUE> c? []";
const SUPPLY: &str = "s: <TRUE> SUPPLY@TRUE()[]";
const GET: &str = "r: <TRUE> GET@TRUE []";
const OVERFLOW: &str = "r: <TRUE> c? [n := n + 1]";

/// The commands of `a` and `b`, a property, and its verdict by default and with `--as-rcheck`. `uv` is a fault.
const CASES: [[&str; 5]; 19] = [
    [CHOOSE, RECEIVE, "a-s && a-t", "v", "p"],
    [CHOOSE, RECEIVE, "G !(a-s && a-t)", "p", "v"],
    [CHOOSE, RECEIVE, "G (a-s -> X b-r)", "p", "p"],
    [SEND, "<FALSE> c? [] + <TRUE> *! (FALSE)()[]", "G !a-s", "p", "p"],
    [SUPPLY, GET, "G (a-s == b-r)", "v", "p"],
    [SEND, RECEIVE, "<!f> TRUE", "p", "v"],
    [SEND, RECEIVE, "[f | channel == c] FALSE", "v", "p"],
    [SEND, RECEIVE, "<f> TRUE", "v", "v"],
    ["<TRUE> c! (TRUE)(f := FALSE)[]", RECEIVE, "<!f> TRUE", "p", "p"],
    ["<TRUE> c! (TRUE)()[n := n - 1]", RECEIVE, "X G (a-n == 0 && !PROGRESS)", "uv", "p"],
    ["<TRUE> c! (TRUE)(m := n + 1)[]", RECEIVE, "!PROGRESS", "uv", "p"],
    [SEND, OVERFLOW, "!PROGRESS && !a-s", "uv", "p"],
    ["<TRUE> *! (TRUE)()[]", "r: <TRUE> *? [n := n + 1]", "G (PROGRESS && !b-r)", "uv", "p"],
    [SEND, "<TRUE> c? [n := n + 1] + r: <TRUE> c? []", "X G b-r", "uv", "p"],
    ["<TRUE> SUPPLY@TRUE()[n := 2]", GET, "!PROGRESS", "uv", "p"],
    ["<TRUE> SUPPLY@TRUE(m := 2)[]", GET, "!PROGRESS", "uv", "p"],
    [SUPPLY, "<TRUE> GET@a [n := 2]", "!PROGRESS", "uv", "p"],
    [SUPPLY, "<TRUE> GET@a(m := 2)[]", "!PROGRESS", "uv", "p"],
    ["<TRUE> c! (TRUE)()[n := 1 / (n - 1)]", RECEIVE, "PROGRESS", "uv", "uv"],
];

#[test]
fn as_rcheck_follows_the_engine_and_the_default_warns_of_a_difference() {
    let folder = folder("rcheck-dialect");
    for [a, b, spec, ours, theirs] in CASES {
        let text = pair(a, b, spec);
        let path = file(&folder, "m.rcp", &text);
        let (found, warnings) = verdicts(&path, &[]);
        assert_eq!(found, ours, "{text}");
        assert_eq!(warnings.contains("warning[W1005]"), ours != theirs, "{text}\n{warnings}");
        assert_eq!(verdicts(&path, &["--as-rcheck"]), (theirs.to_owned(), String::new()), "{text}");
    }
}

#[test]
fn a_trace_is_replayed_with_the_semantics_that_produced_it() {
    let folder = folder("rcheck-dialect-trace");
    let trace = file(&folder, "trace.json", "");
    for text in [pair(CHOOSE, RECEIVE, "G !(a-s && a-t)"), pair(SEND, OVERFLOW, "F b-r")] {
        let path = file(&folder, "m.rcp", text);
        run(&["check", &path, "--as-rcheck", "--trace", &trace]).output_of(1);
        assert!(run(&["replay", &path, &trace]).output_of(0).contains("a counterexample to"));
    }
}

#[test]
fn other_commands_take_the_option() {
    let path = file(&folder("rcheck-dialect-commands"), "m.rcp", pair(SEND, OVERFLOW, "G !a-s"));
    let why = run_with(&["step", &path, "--as-rcheck"], "why\n").output_of(0);
    assert!(why.contains("would assign a value that is out of range"), "{why}");
    for call in [&["explore"][..], &["emit", "--as", "smv"], &["emit", "--as", "promela", "-p", "1"]] {
        let theirs = run(&[call, &[&path, "--as-rcheck"]].concat()).output_of(0);
        assert_ne!(run(&[call, &[&path]].concat()).output, theirs);
    }
}
