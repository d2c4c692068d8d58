//! Huge and deeply nested protocols end in a diagnostic or at a limit. No test sets a time limit.

use itertools::Itertools;

use crate::suite::cli::run_with;

const HEADER: &str =
    "component P { states a, b; init a; a -> b; var on: bool = false; var next: P = self; } system many P;\n";

/// Asserts the exit code for the model with these further items, and a part of what it prints.
#[track_caller]
fn assert_ends(items: &str, code: i32, part: &str) {
    assert_ends_with(&[], items, code, part);
}

/// Asserts that an engine which needs ground commands gives up with `part`.
#[track_caller]
fn assert_not_grounded(items: &str, part: &str) {
    assert_ends_with(&["--engine", "bdd"], items, 3, part);
}

#[track_caller]
fn assert_ends_with(options: &[&str], items: &str, code: i32, part: &str) {
    let arguments = ["-", "--language", "rewriting", "--quiet", "--size", "2", "--max-states", "1000"];
    let run = run_with(&[&arguments, options].concat(), format!("{HEADER}{items}"));
    let printed = run.errors + &run.output;
    assert!(run.code == code && printed.contains(part), "{}: {printed:.2000}", run.code);
}

fn names(prefix: &str, count: usize) -> String {
    (0..count).map(|number| format!("{prefix}{number}")).join(", ")
}

/// `count` items, each of which is built from the numbers of the previous one and of itself.
fn chain(count: usize, item: impl Fn(usize, usize) -> String) -> String {
    (0..count).map(|previous| item(previous, previous + 1)).join("\n")
}

#[test]
fn huge_arrays_and_numbers_are_rejected() {
    assert_ends("var m[0..999999]: bool = false;", 2, "the variable `m` is too large");
    assert_ends("var m[0..999, 0..999]: bool = false;", 2, "the variable `m` is too large");
    assert_ends("var m, n, o[0..65535], q[0..65535]: bool = false; action s();", 3, "too many variables");
    assert_not_grounded("var n: 0..2000000000 = 0; action s() when n * n * n == 0;", "may exceed 2^61");
    assert_ends("var n: 0..2000000000 = 2000000000; action s() when n * n * n == 0;", 3, "exceeds 64 bits");
    assert_ends("var n: 0..1 = 0; action s() when n + 9223372036854775807 == 0;", 2, "is 2^61 or more");
    assert_ends("var n: 0..99999999999 = 0;", 2, "is too large");
}

#[test]
fn deep_nesting_is_rejected() {
    let repeated = |text: &str| text.repeat(5_000);
    let guards = [
        repeated("(") + "true" + &repeated(")"),
        repeated("!") + "p.on",
        format!("p{}.on", repeated(".next")),
        format!("0{} == 0", repeated(" + 1")),
        repeated("if p.on then ") + "true" + &repeated(" else true"),
    ];
    let blocks = [repeated("if p.on { ") + &repeated("}"), repeated("if p.on { } else { ") + &repeated("}")];
    let bodies = guards
        .map(|guard| format!("when {guard};"))
        .into_iter()
        .chain(blocks.map(|it| format!("{{ {it} }}")));
    bodies.for_each(|body| assert_ends(&format!("action s(p: P) {body}"), 2, "nested more than 100 levels"));
}

#[test]
fn a_chain_of_else_if_is_one_level() {
    let chain = |count: usize, last: &str| "if p.on then p.on else ".repeat(count) + last;
    assert_ends(&format!("action s(p: P) when {};", chain(1_000, "true")), 0, "4 states");
    assert_ends(&format!("action s(p: P) {{ {} {{ }} }}", "if p.on { } else ".repeat(5_000)), 0, "4 states");
    for guard in
        [chain(1_001, "true"), chain(50_000, "true"), chain(600, &format!("({})", chain(600, "true")))]
    {
        assert_ends(&format!("action s(p: P) when {guard};"), 2, "more than 1000 conditions");
    }

    // Each chain is in the last branch of another.
    let nested = ("if p.on { } else ".repeat(90) + "{ ").repeat(90) + &"}".repeat(90);
    assert_ends(&format!("action s(p: P) {{ {nested} }}"), 0, "4 states");
}

#[test]
fn exponential_definitions_are_rejected() {
    let message = "too large once its definitions are expanded";
    let definitions = chain(60, |last, next| format!("def d{next}(p: P) = d{last}(p) & d{last}(p);"));
    assert_ends(&format!("def d0(p: P) = p.on; {definitions}"), 2, message);
    let calls = "twice(".repeat(60);
    let ends = ")".repeat(60);
    assert_ends(&format!("def twice(x: bool) = x & x; action s(p: P) when {calls}p.on{ends};"), 2, message);
    let aliases = chain(250, |last, next| format!("def d{next} = d{last};"));
    assert_ends(&format!("def d0 = true; {aliases}"), 2, message);
}

#[test]
fn exponential_and_deep_lets_are_shared_or_end_at_a_limit() {
    let doubling = chain(100, |last, next| format!("let x{next} = x{last} <=> !x{last};"));
    let items = format!("action s(p: P) {{ let x0 = p.on; {doubling} p.on := x100; }}");
    assert_ends_with(&["--engine", "bdd"], &items, 0, "4 states");
    assert_ends(&items, 0, "4 states");
    let deep = chain(190, |last, next| format!("let x{next} = (x{last}{}) % 2;", " + n".repeat(80)));
    let items = format!("var n: 0..1 = any; action s() {{ let x0 = n; {deep} n := x190; }}");
    assert_ends(&items, 0, "8 states");

    // The values of an opaque type are copied wherever they are used.
    let doubling =
        chain(100, |last, next| format!("let x{next} = if x{last} == id then x{last} else fresh;"));
    let items =
        format!("type Id; var id: Id = any; action s(fresh: Id) {{ let x0 = id; {doubling} id := x100; }}");
    assert_not_grounded(&items, "too many cases");
    let deep =
        chain(190, |last, next| format!("let x{next} = {}x{last};", "if p.on then id else ".repeat(3)));
    let items = format!("type Id; var id: Id = any; action s(p: P) {{ let x0 = id; {deep} id := x190; }}");
    assert_not_grounded(&items, "too many nested operations");
}

#[test]
fn very_wide_steps_end_in_a_diagnostic_or_at_a_limit() {
    assert_ends(&format!("action s({}: P);", names("p", 5_000)), 2, "more than 200 names");
    assert_ends(&format!("action s(p: P) {{ {} }}", "p.on := true;\n".repeat(2_001)), 2, "2000 assignments");
    assert_ends(&format!("action s({}: P);", names("p", 150)), 3, "too many steps");
    assert_ends(&format!("action s({}: bool) when b149 != b149;", names("b", 150)), 3, "too many steps");
    assert_ends("action s() { for i in 0..2000000000 { assert i * i != 2; } }", 3, "too many steps");
}

#[test]
fn huge_choices_end_at_a_limit() {
    assert_ends("var n: -2000000000..2000000000 = any; action s();", 3, "too many initial states");
    assert_ends("var n: 0..2000000000 = 0; action s() { n := any; }", 3, "unknown");
}

#[test]
fn a_limit_in_the_smallest_instance_is_named_for_all_sizes() {
    let text = format!("{HEADER}var m[0..65535], n[0..65535]: bool = false; action s();");
    let run =
        run_with(&["-", "--language", "rewriting", "--quiet", "--skip", "sets/control,clauses,z3"], text);
    assert!(run.code == 3 && run.output.contains("too many variables"), "{run:?}");
}

#[test]
fn instances_that_are_too_large_to_search_are_not_said_to_lack_initial_states() {
    let rules = (0..10).map(|level| format!("L{}() <- (L{level}(), L{level}());", level + 1)).join(" ");
    let text = format!("component P {{ var on: bool = any; }} L0() <- new x . (P(x)); {rules} system L10;");
    let run = run_with(&["-", "--language", "rewriting", "--quiet"], text);
    assert!(
        run.code == 1
            && run.output.starts_with("violated  deadlock")
            && !run.errors.contains("initial state"),
        "{run:?}"
    );
}

#[test]
fn a_step_with_too_many_cases_is_named_and_tried_by_one_engine() {
    let items = "action small(); action wide() { for i in 0..2000000000 { } }";
    assert_not_grounded(items, "too many cases in the step `wide`");

    let arguments = ["-", "--language", "rewriting", "--size", "2", "-p", "deadlock", "--json"];
    let output = run_with(&arguments, format!("{HEADER}{items}")).output;
    let document: serde_json::Value = serde_json::from_str(&output).unwrap();
    assert_eq!(document["results"][0]["verdict"], "proved");
    assert_eq!(document["results"][0]["engines"].as_array().map(Vec::len), Some(1));
}
