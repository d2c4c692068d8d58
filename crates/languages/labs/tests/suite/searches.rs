//! Every search on a LAbS system, and the rechecks of its evidence. The seeded faults rely on these tests.

use paramcheck_test_support::differential::holds;

use crate::suite::support::ALL;

/// The worker is enabled only in every fourth tick. Both variables use the top bit of their fields.
const MODEL: &str = "
system { environment = tick: 0  spawn = Clock: 1, Worker: 1 }
agent Clock { Behavior = tick <-- (tick + 1) % 4; Behavior }
agent Worker { interface = busy: 0  Behavior = tick = 3 -> busy <- 1; busy <- 0; Behavior }
check { Served = ltl G F busy of 1 = 1 }";

#[test]
fn labs_gets_every_search() {
    assert_eq!(holds(ALL, "model.labs", MODEL), [false, false, true]);
}

#[test]
fn one_step_of_labs_is_a_counterexample() {
    let text = "system { spawn = A: 1 } agent A { interface = x: 0  Behavior = x <- 1 }
        check { P = ltl F G x of 0 < 1 }";
    assert_eq!(holds(ALL, "model.labs", text), [false; 3]);
}
