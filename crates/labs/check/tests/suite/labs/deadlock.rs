//! The built-in property `deadlock`.

use paramcheck_base::limits::Budget;
use paramcheck_checker::{Proof, Status};
use paramcheck_interface::{Options, Reason};
use paramcheck_labs_check::verdict::{Findings, Goal, count, decide};
use paramcheck_labs_model::semantics::step::Rules;

use super::known::{each_run, rules, until};
use super::{LONG, checked, counting, reason, small};

fn search(behavior: &str, options: &Options<'_>) -> Findings {
    let system = small(&counting(behavior, "always true").replace("x: 0", "x: 0; y: 0"));
    decide(&system, &[Goal::Deadlock], Rules::default(), options, &Budget::unlimited()).unwrap()
}

/// The length of the shortest run to a deadlock, or the proof that there is none with its number of states.
fn verdict(behavior: &str) -> Result<(Proof, usize), usize> {
    let finding = &search(behavior, &Options::default()).results[0];
    match checked(finding) {
        Status::Proved(proof) => Ok((proof.clone(), finding.states)),
        Status::Violated(violation) => Err(violation.run.labels.len()),
        Status::Unknown(unknown) => panic!("{behavior}: {unknown:?}"),
    }
}

#[test]
fn termination_is_no_deadlock() {
    assert_eq!(verdict("x <- 1; x <- 2"), Ok((Proof::Rechecked, 3)));
    assert_eq!(verdict("x <- 1; x <- 2; Nil"), Err(2));
    assert_eq!(verdict("(x <- 1; x <- 2; Nil) ++ (x <- 3; (x = 0 -> Skip))"), Err(1));
    // Two runs have the same stores, and only one of them terminates.
    assert_eq!(verdict("(x <- 1) ++ (x <- 1; Nil)"), Err(1));
}

#[test]
fn large_systems_are_decided() {
    assert!(matches!(verdict(LONG), Ok((Proof::Explored, 100_000..))));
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
    assert_eq!(faulty.fault.unwrap().run.labels.len(), 1);
}

#[test]
fn a_deadlock_is_a_state_in_which_the_engine_is_stuck() {
    let options = Options::default();
    let budget = Budget::unlimited();
    let mut deadlocks = 0;
    each_run("points", |what, system, run| {
        for rules in rules(run).into_iter().filter(|_| until(run, system).is_none()) {
            let stuck = count(system, rules, &options, &budget).unwrap().counts.unwrap().stuck_stores;
            let found = decide(system, &[Goal::Deadlock], rules, &options, &budget).unwrap();
            let is_found = matches!(checked(&found.results[0]), Status::Violated(_));
            assert!(reason(&found.results[0]).is_none() && (stuck > 0 || !is_found), "{what}");
            deadlocks += usize::from(is_found);
        }
    });
    assert!(deadlocks > 10, "{deadlocks}");
}
