//! Every search on a CCS process, and the rechecks of its evidence. The seeded faults rely on these tests.

use paramcheck_test_support::differential::holds;

use crate::suite::support::ALL;

/// Three agents compete for a lock. Each has a start location and four others, so the last needs the top bit.
const LOCK: &str = r"
    First = ask.'lock.work.'unlock.First;
    Other = tau.'lock.tau.'unlock.Other;
    Lock = lock.unlock.Lock;
    system (First | Other | Other | Lock) \ {lock, unlock};
    check served = ltl G F can work;";

#[test]
fn ccs_gets_every_search() {
    assert_eq!(holds(ALL, "model.ccs", LOCK), [false, false, true]);
}

#[test]
fn one_step_of_ccs_is_a_counterexample() {
    let text = "system a.0; check p = always !did a;";
    assert_eq!(holds(ALL, "model.ccs", text), [false; 3]);
}
