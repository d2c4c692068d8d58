//! `F G p` is violated in one small model of each language whose proofs `reference` rechecks.
//!
//! With `tests/faults/explore-automaton.patch`, the search finds no counterexample, and the recheck must object.

use crate::suite::cli::{file, folder, run};

fn assert_violated(name: &str, model: &str) {
    let run = run(&[file(&folder(name), name, model)]);
    assert!(!run.output.contains("proved"), "{}", run.output);
    assert!(run.output_of(1).contains("on a cycle of"));
}

#[test]
fn in_labs() {
    let model = "\
system { spawn = A: 1 }
agent A { interface = x: 0
  Behavior = x <- (x + 1) % 3; Behavior }
check { P = ltl F G x of 0 = 1 }
";
    assert_violated("persistence.labs", model);
}

#[test]
fn in_ccs() {
    let model = "\
A = a.b.A;
system A;
check p = ltl F G can a;
";
    assert_violated("persistence.ccs", model);
}

#[test]
fn in_rcheck() {
    let model = "\
agent Lamp
    local: on : bool
    init: !on
    repeat: (flip: {true} *! (false)()[on := !on])
system = Lamp(lamp, true)
SPEC F G lamp-on;
";
    assert_violated("persistence.rcp", model);
}
