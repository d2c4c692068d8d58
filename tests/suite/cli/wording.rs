//! The wording of results for rewriting systems: sizes per component type, witnesses, and `unfair` steps.

use itertools::Itertools;

use super::run_with;

/// One printer and any number of clients. The total size determines the number of each type.
const OFFICE: &str = "
component Client {
    states idle, waits, prints; init idle;
    idle -ask-> waits; waits -start-> prints; prints -finish-> idle;
}
component Printer { states free, busy; init free; free -lock-> busy; busy -unlock-> free; }
link use(c, p) = <ask(c) + start(c) lock(p) + finish(c) unlock(p)>;
Office() <- new p . (Printer(p), Clients(p));
Clients(p) <- new c . <use(c, p)> (Client(c)) | new c . <use(c, p)> (Client(c), Clients(p));
live served = waits ~> prints;
live used = eventually some prints;
";

/// Independent numbers of two types, which the total size does not determine.
const MIXED: &str = "
component A { states a; init a; a -> a; }
component B { states b; init b; b -> b; }
S() <- new x . (A(x)) | new x . (A(x), S()) | new x . (B(x), S());
";

/// A job that can always finish, next to a clock that never stops.
const JOB: &str = "
component Clock { states tick, tock; init tick; tick -> tock; tock -> tick; }
component Job { states waits, done; init waits; waits -go-> done; }
Main() <- new c, j . <go(j)> (Clock(c), Job(j));
live finishes = waits ~> done;
";

/// The output for `model` on one line, so that assertions do not depend on line wrapping.
#[track_caller]
fn output(model: &str, arguments: &[&str], code: i32) -> String {
    run_with(arguments, model).output_of(code).split_whitespace().join(" ")
}

#[track_caller]
fn assert_contains(output: &str, expected: &str) {
    assert!(output.contains(expected), "`{expected}` is missing from: {output}");
}

#[test]
fn sizes_are_given_per_component_type() {
    let weaker = output(&format!("{OFFICE} fair strong start;"), &["-", "-p", "served"], 0);
    assert_contains(&weaker, "without fairness (2 Client and 1 Printer)");
    let crosscheck = output(OFFICE, &["crosscheck", "-", "--error", "deadlock", "--max-size", "4"], 0);
    assert_contains(&crosscheck, "no counterexample with up to 3 Client and 1 Printer");
}

#[test]
fn an_unknown_result_counts_per_type_and_suggests_one_command() {
    let arguments = ["-", "--error", "two = #prints >= 2", "--invariants", "trap", "--max-states", "200"];
    let unknown = output(OFFICE, &arguments, 3);
    assert_contains(&unknown, "no counterexample with up to");
    assert!(!unknown.contains(" components"), "{unknown}");
    assert_eq!(unknown.matches("paramcheck ").count(), 1, "{unknown}");
}

#[test]
fn a_total_size_is_given_if_it_does_not_determine_the_counts() {
    let crosscheck = output(MIXED, &["crosscheck", "-", "--max-size", "3"], 0);
    assert_contains(&crosscheck, "no counterexample with up to 3 components");
}

#[test]
fn rule_terms_appear_only_in_verbose_output() {
    for (arguments, code) in
        [(&["-"][..], 1), (&["-", "--size", "3"], 1), (&["explore", "-", "--size", "3"], 0)]
    {
        let plain = output(OFFICE, arguments, code);
        assert!(["Office.1", "κ", "interactions"].iter().all(|word| !plain.contains(word)), "{plain}");
    }
    assert_contains(&output(OFFICE, &["explore", "-", "--size", "3", "--verbose"], 0), "Office.1(");
}

#[test]
fn a_counterexample_names_the_witnesses_of_a_formula() {
    let error = "two = wsks { ex1 x, y: x != y & x in waits & y in waits }";
    assert_contains(&output(OFFICE, &["-", "--error", error], 1), "witnesses: Client#1, Client#2");
}

#[test]
fn a_run_that_ends_because_of_an_unfair_step_names_the_step() {
    for selection in [&[][..], &["--size", "2"]] {
        let arguments = [&["-", "-p", "used"], selection].concat();
        let violated = output(&format!("{OFFICE} unfair ask;"), &arguments, 1);
        assert_contains(&violated, "only because the enabled step `ask(Client#1)` is declared `unfair`");
    }
}

#[test]
fn a_cycle_is_attributed_to_an_unfair_step_only_if_the_step_would_otherwise_fire() {
    let arguments = ["-", "-p", "finishes"];
    let caused = output(&format!("{JOB} unfair go; fair weak *;"), &arguments, 1);
    assert_contains(&caused, "`go(Job#1)` only because it is declared `unfair`");
    // Without weak fairness, the clock alone starves the job.
    let independent = output(&format!("{JOB} unfair go;"), &arguments, 1);
    assert!(!independent.contains("is declared `unfair`"), "{independent}");
}
