//! The built-in property `deadlock`.

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Options, Reason};
use paramcheck_labs::semantics::step::Rules;
use paramcheck_test_support::symbolic::method;
use paramcheck_test_support::verdicts::{id, is_rechecked, reason, reference, steps};

use super::known::{POINTS, each_run, rules, until};
use super::{LONG, counting};
use crate::suite::support::{Findings, Specimen};

fn search(behavior: &str, options: &Options<'_>) -> Findings {
    let system = Specimen::new(&counting(behavior, "always true").replace("x: 0", "x: 0; y: 0"));
    let model = &system.model(Rules::default());
    Findings::new(model, &[id(model, "deadlock")], options, &Budget::unlimited()).unwrap()
}

/// The length of the shortest run to a deadlock, or the method of the proof and whether it was rechecked.
fn verdict(behavior: &str) -> Result<(String, bool), usize> {
    let result = &search(behavior, &Options::default()).results[0];
    steps(result).map_or_else(|| Ok((method(result).to_owned(), is_rechecked(result))), Err)
}

#[test]
fn termination_is_no_deadlock() {
    assert_eq!(verdict("x <- 1; x <- 2"), Ok(("3 states".to_owned(), true)));
    assert_eq!(verdict("x <- 1; x <- 2; Nil"), Err(2));
    assert_eq!(verdict("(x <- 1; x <- 2; Nil) ++ (x <- 3; (x = 0 -> Skip))"), Err(1));
    // Two runs have the same stores, and only one of them terminates.
    assert_eq!(verdict("(x <- 1) ++ (x <- 1; Nil)"), Err(1));
}

#[test]
fn large_systems_are_decided() {
    // No guard reads `y`, so the search omits it.
    assert_eq!(verdict(LONG), Ok(("401 states".to_owned(), false)));
    assert_eq!(verdict("x < 6000 -> x <- x + 1; Behavior"), Err(6_000));
}

#[test]
fn limits_and_runtime_errors_leave_no_proof() {
    let counter = "x < 9 -> x <- x + 1; Behavior";
    let with = |max_states, max_steps| {
        reason(&search(counter, &Options { max_states, max_steps, ..Options::default() }).results[0])
    };
    assert_eq!([with(Some(9), None), with(Some(10), None)], [Some(Reason::StateLimit), None]);
    assert_eq!([with(None, Some(8)), with(None, Some(9))], [Some(Reason::Bounded), None]);
    let faulty = search("x <- 1; x <- x / y; Behavior", &Options::default());
    assert_eq!(reason(&faulty.results[0]), Some(Reason::RuntimeError));
    assert_eq!(steps(&faulty.fault.unwrap()), Some(1));
}

#[test]
fn deadlocks_are_those_of_the_reference_semantics() {
    let options = Options::default();
    let budget = Budget::unlimited();
    let mut deadlocks = 0;
    each_run(POINTS, |what, system, run| {
        if until(run, system).is_some() {
            return;
        }
        for rules in rules(run) {
            let model = &system.model(rules);
            let found =
                &Findings::new(model, &[id(model, "deadlock")], &options, &budget).unwrap().results[0];
            assert_eq!((reason(found), steps(found)), (None, steps(&reference(model, "deadlock"))), "{what}");
            deadlocks += usize::from(found.trace().is_some());
        }
    });
    assert!(deadlocks > 10, "{deadlocks}");
}
