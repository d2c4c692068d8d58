//! Large LAbS systems give a verdict or reach a limit, within bounded memory.

use paramcheck_test_support::scale;

use super::{file, folder, run, run_with};

const MEETING: &str = "tests/cases/labs/models/meeting.labs";

const PICK: &str = "system { extern = _n  spawn = A: _n }
agent A { interface = x: 0
  Behavior = { p[] := pick 2; x <- ((x of p[0]) + (x of p[1]) + 1) % 9 }; Behavior }
check { P = always forall A a, x of a < 1 }";

#[test]
fn a_pick_among_thousands_ends() {
    let path = file(&folder("labs-pick"), "pick.labs", PICK);
    // The first state has a billion outcomes; the replay needs one of them.
    let found = run(&["check", &path, "n=1000", "-q", "--simulate", "1", "--max-steps", "5"]).output_of(1);
    assert!(found.contains("in 1 step"), "{found}");
    let late = run(&["check", &path, "n=1000", "--time-limit", "0.3"]).output_of(3);
    assert!(late.contains("the time limit was reached"), "{late}");
    let rejected = run(&["check", &path, "n=10000"]).output_of(3);
    assert!(rejected.contains("too large to be explored"), "{rejected}");
    let program = run(&["emit", &path, "n=1000", "--as", "c"]).errors_of(2);
    assert!(program.contains("combinations of choices"), "{program}");
    let agents = format!("n={}", scale::count(20, 1000));
    let shown = run_with(&["step", &path, &agents], "").output_of(0);
    assert!(!shown.contains("deadlock"), "{shown}");
}

#[test]
fn messages_among_more_copies_than_bits_are_those_of_the_rules() {
    let text = "system { spawn = A: 70 }
        stigmergy S { link = (id of 1 + id of 2 + v of 2) % 9 = 0  v, w: 0..3, 0; u: 1 }
        agent A { stigmergies = S
          Behavior = (v, w <~ (v + u) % 5, id ++ u <~ v); Behavior }
        check { Never = eventually v of 0 = 7 }";
    let path = file(&folder("labs-wide"), "wide.labs", text);
    for (rules, steps) in [
        ("--semantics=paper", "400"),
        ("--semantics=sliver", "400"),
        ("--schedule=round-robin", "400"),
        ("--sync", "20"),
    ] {
        // A violation is reported only after each of its steps has been replayed.
        let found = run(&["check", &path, "-q", rules, "--simulate", "1", "--max-steps", steps]).output_of(1);
        assert!(found.contains(&format!("in {steps} steps")), "{found}");
    }
    let found = run(&["check", MEETING, "n=70", "-q", "-p", "Undecided", "--max-steps", "2"]).output_of(1);
    assert!(found.contains("in 2 steps"), "{found}");
}

#[test]
fn steps_with_very_many_outcomes_are_cut() {
    let text = "system { spawn = A: 1 }\nagent A { interface = x: 0; y: 0; z: 0..30000  \
                Behavior = x, y <- [0..30000], [0..30000]; Behavior }\n";
    let wide = file(&folder("labs-wide-step"), "wide.labs", text);
    let session = run_with(&["step", &wide], "29999\nrandom 3\n").output_of(0);
    assert!(session.matches("A 0: x, y <- ").count() > 3 && !session.contains("deadlock"), "{session}");
    let limited = run(&["emit", &wide, "--as", "lts", "--max-states", "40000"]);
    assert!(limited.output.is_empty() && limited.errors.contains("the limit of 40000 states"), "{limited:?}");
}

#[test]
fn many_agents_are_emitted_drawn_and_walked() {
    let agents = format!("n={}", scale::count(150, 1000));
    for call in [
        &["emit", "--as", "triples"][..],
        &["draw", "--what", "triples", "--as", "dot"],
        &["draw"],
        &["step"],
    ] {
        assert_eq!(run_with(&[call, &[MEETING, &agents]].concat(), "random 3\n").code, 0, "{call:?}");
    }
}

#[test]
fn deeply_nested_processes_are_rejected() {
    for text in ["agent".repeat(4000), "(".repeat(20_000), "x -> ".repeat(20_000)] {
        let model = format!("system {{ spawn = A: 1 }} agent A {{ interface = x: 0  Behavior = {text} }}");
        assert!(run_with(&["-", "--language", "labs"], model).errors_of(2).contains("error["));
    }
}
