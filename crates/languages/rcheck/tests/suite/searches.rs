//! Every search on an R-CHECK system, and the rechecks of its evidence. The seeded faults rely on these tests.

use paramcheck_test_support::differential::holds;

use crate::suite::support::ALL;

/// Three users compete for a lock. The critical phase needs the top bit of its field.
const LOCK: &str = "
    message-structure: ENTER : bool
    agent User local: phase : 0..2 init: phase = 0
        repeat: ( {phase = 0} *! (false)()[phase := 1]
                + {phase = 1} GET@(lock)(ENTER := true)[phase := 2]
                + {phase = 2} GET@(lock)(ENTER := false)[phase := 0] )
    agent Lock local: busy : bool init: !busy
        repeat: ( {ENTER != busy} SUPPLY@(any)()[busy := ENTER] )
    system = User(one, true) || User(two, true) || User(three, true) || Lock(lock, true)
    SPEC G F one-phase = 2;";

#[test]
fn rcheck_gets_every_search() {
    assert_eq!(holds(ALL, "model.rcp", LOCK), [false, false, true]);
}

#[test]
fn one_step_of_rcheck_is_a_counterexample() {
    let text = "agent A local: x : 0..1 init: x = 0 repeat: {true} *! (false)()[x := 1]
        system = A(a, true) SPEC G a-x < 1;";
    assert_eq!(holds(ALL, "model.rcp", text), [false; 3]);
}
