//! Very many agents: an answer or a limit, within bounded memory. And what users of SLiVER write in their calls.

use super::{file, folder, run, run_with};

const LEADER: &str = "tests/cases/labs/examples/leader.labs";

const PICK: &str = "system { extern = _n  spawn = A: _n }
agent A { interface = x: 0
  Behavior = { p[] := pick 2; x <- ((x of p[0]) + (x of p[1]) + 1) % 9 }; Behavior }
check { P = always forall A a, x of a < 1 }";

#[test]
fn a_pick_among_thousands_ends() {
    let path = file(&folder("labs-pick"), "pick.labs", PICK);
    // The first state has a billion outcomes; the replay needs one of them.
    let found = run(&["labs", &path, "n=1000", "-q", "--simulate", "1", "--steps", "5"]).output_of(1);
    assert!(found.contains(", 1 step"), "{found}");
    let late = run(&["labs", &path, "n=1000", "--timeout", "0.3"]).output_of(3);
    assert!(late.contains("the time limit was reached"), "{late}");
    let refused = run(&["labs", &path, "n=10000"]).output_of(3);
    assert!(refused.contains("too large to be explored"), "{refused}");
    let program = run(&["emulate", &path, "n=1000", "--as", "c"]).errors_of(2);
    assert!(program.contains("ways to choose"), "{program}");
    let shown = run_with(&["step", &path, "n=1000"], "").output_of(0);
    assert!(shown.contains("not looked at"), "{shown}");
}

#[test]
fn messages_among_more_copies_than_bits_are_those_of_the_rules() {
    let text = "system { spawn = A: 70 }
        stigmergy S { link = (id of 1 + id of 2 + v of 2) % 9 = 0  v, w: 0..3, 0; u: 1 }
        agent A { stigmergies = S
          Behavior = (v, w <~ (v + u) % 5, id ++ u <~ v); Behavior }
        check { Never = eventually v of 0 = 7 }";
    let path = file(&folder("labs-wide"), "wide.labs", text);
    for (rules, steps) in
        [("--semantics=paper", "400"), ("--semantics=sliver", "400"), ("--fair", "400"), ("--sync", "20")]
    {
        // A violation is told only if the rules make each of its steps.
        let found = run(&["labs", &path, "-q", rules, "--simulate", "1", "--steps", steps]).output_of(1);
        assert!(found.contains(&format!(", {steps} steps")), "{found}");
    }
    let found = run(&["labs", LEADER, "n=70", "-q", "--property", "LeaderNot0", "--steps", "2"]).output_of(1);
    assert!(found.contains(", 2 steps"), "{found}");
}

#[test]
fn options_of_sliver_work_or_say_why_not() {
    let with =
        |options: &[&str]| run(&[&["labs", LEADER, "n=2", "--property", "LeaderIs0"], options].concat());
    for option in ["--verbose", "--debug", "--keep-files", "--bv", "--no-bv"] {
        let found = with(&[option]);
        assert!(found.code == 0 && found.errors.contains(option), "{found:?}");
    }
    assert!(with(&["--simulate", "0"]).output_of(0).contains("proved"));
    assert!(with(&["--fair", "--strict-turns"]).output.contains("strict turns"));
    assert!(with(&["--rnd-seed", "-7"]).errors_of(2).contains("a whole number from 0"));
    assert!(with(&["--steps", &"9".repeat(30)]).errors_of(2).contains("too large"));
}
