use paramcheck_rewriting_instance::enumerate::trees;
use paramcheck_rewriting_model::lower::load;
use paramcheck_text::limits::Stop;

use super::*;
use crate::verdict::rewriting::not_proved;
use crate::verdict::{Explored, Tuning, Unresolved, decide};

/// Rings in which all but the last two nodes start in any state. A ring of three nodes can start with `two`
/// tokens; the token is never `lost`.
const MODEL: &str = "\
component Node { states idle, busy; init *; busy -out-> idle; idle -in-> busy; }
Ring() <- new x, y . <out(y) in(x)> (Chain(x, y));
Chain(x, y) <- <out(x) in(y)> (Node[idle](x), Node[busy](y));
Chain(x, z) <- new y . <out(x) in(y)> (Node(x), Chain(y, z));
error two = #busy >= 2;
error lost = #busy == 0;
";

fn system() -> System {
    load(MODEL).system.expect("a model")
}

fn errors(system: &System) -> Vec<NamedError> {
    std::iter::once(System::deadlock()).chain(system.errors.iter().cloned()).collect()
}

fn plan(max_size: usize) -> Plan {
    Plan { max_size, max_states: 100_000, threads: 1 }
}

/// Compares a verdict on the error at `position` with the result of exploration.
fn judge(system: &System, verdict: &Verdict, position: usize) -> Result<Seen, Bug> {
    let plan = plan(5);
    let budget = Budget::unlimited();
    compare(system, verdict, &sweep(system, &errors(system), &plan, &budget), position, &plan, &budget)
}

fn result(system: &System, position: usize) -> Verdict {
    decide(system, &errors(system)[position], &Tuning::default()).expect("no bug")
}

const DEADLOCK: usize = 0;
const TWO: usize = 1;
const LOST: usize = 2;

fn unknown(up_to_size: usize) -> Status {
    let explored = Explored { up_to_size, instances: 3, states: 3 };
    Status::Unknown(Unresolved { explored, ..Unresolved::because(not_proved(true)) })
}

fn complete_sizes(observed: &Observation) -> usize {
    observed.sizes.iter().filter(|total| total.is_complete).count()
}

#[test]
fn everything_is_explored_once_for_all_errors() {
    let system = system();
    let sweep = sweep(&system, &errors(&system), &plan(4), &Budget::unlimited());
    assert_eq!(sweep.end, End::Exhausted);
    let row = |size: usize| {
        let seen = &sweep.sizes[size - 1];
        assert!(seen.is_complete);
        (seen.instances, seen.states, seen.reached.clone())
    };
    let no = Reach::Unreached;
    let yes = Reach::Reached;
    assert_eq!(row(1), (0, 0, vec![no, no, no]));
    assert_eq!(row(2), (1, 2, vec![no, no, no]));
    // One token of three, and two of three: three markings each.
    assert_eq!(row(3), (2, 6, vec![no, yes, no]));
    // One, two (twice), three tokens: 4, 6, 6, 4.
    assert_eq!(row(4), (4, 20, vec![no, yes, no]));
    let two = sweep.smallest[TWO].as_ref().expect("reached");
    assert_eq!((two.tree.size(), two.trace.steps.len()), (3, 0));
    assert_eq!(
        (sweep.seen(DEADLOCK).holds_up_to, sweep.seen(TWO).holds_up_to, complete_sizes(&sweep)),
        (4, 2, 4)
    );
}

#[test]
fn limits_end_exploration_where_they_come() {
    let system = system();
    let errors = errors(&system);
    let few = sweep(&system, &errors, &Plan { max_states: 10, ..plan(9) }, &Budget::unlimited());
    assert_eq!((few.end, complete_sizes(&few), few.sizes.len()), (End::StateLimit, 3, 4));
    assert!(!few.sizes[3].is_complete);
    // An incompletely explored size affects only the results of the errors that were reached in it.
    assert_eq!((few.seen(LOST).holds_up_to, few.seen(TWO).holds_up_to), (3, 2));
    let budget = Budget::unlimited();
    budget.switch.stop(Stop::Time);
    let none = sweep(&system, &errors, &plan(9), &budget);
    assert_eq!((none.end, complete_sizes(&none)), (End::Stopped(Stop::Time), 0));
}

#[test]
fn right_results_agree() {
    let system = system();
    let never = Seen { holds_up_to: 5, smallest: None };
    let reached = Seen { holds_up_to: 2, smallest: Some((3, 0)) };
    assert_eq!(judge(&system, &result(&system, LOST), LOST), Ok(never));
    assert_eq!(judge(&system, &result(&system, TWO), TWO), Ok(reached));
    // The counterexample is larger than every explored instance.
    let small = plan(2);
    let budget = Budget::unlimited();
    let seen = sweep(&system, &errors(&system), &small, &budget);
    let beyond = compare(&system, &result(&system, TWO), &seen, TWO, &small, &budget);
    assert_eq!(beyond, Ok(Seen { holds_up_to: 2, smallest: None }));
    // A counterexample need not have the smallest size.
    let mut larger = result(&system, TWO);
    let tree = trees(&system, 4).last().expect("a ring with three tokens");
    let Status::Violated(violated) = &mut larger.status else { panic!("violated") };
    violated.tree = tree;
    assert_eq!(judge(&system, &larger, TWO), Ok(reached));
    let open = |position, up_to_size| {
        let verdict = Verdict { status: unknown(up_to_size), ..result(&system, position) };
        judge(&system, &verdict, position)
    };
    assert_eq!(open(LOST, 7), Ok(never));
    assert_eq!(open(TWO, 2), Ok(reached));
}

/// Every kind of false verdict is detected, each with its own message.
#[test]
fn false_verdicts_are_detected() {
    let system = system();
    let errors = errors(&system);
    let assert_rejected = |verdict: &Verdict, position, expected: &str| {
        assert_eq!(judge(&system, verdict, position).unwrap_err().message, expected);
    };
    // A proof of a different property.
    let proved = Verdict { error: errors[TWO].clone(), ..result(&system, LOST) };
    assert_rejected(&proved, TWO, "`two` is proved, but exploration finds a counterexample of size 3");
    // A violation of another error.
    let violated = Verdict { error: errors[LOST].clone(), ..result(&system, TWO) };
    assert_rejected(
        &violated,
        LOST,
        "`lost` is violated at size 3, but exploration finds no such counterexample",
    );
    // A violation by an instance that has only one token.
    let mut elsewhere = result(&system, TWO);
    let Status::Violated(violated) = &mut elsewhere.status else { panic!("violated") };
    violated.tree = trees(&system, 3).next().expect("a ring with one token");
    assert_rejected(&elsewhere, TWO, "the instance of the counterexample does not reach `two`");
    // A trace that is not the shortest.
    let mut longer = result(&system, TWO);
    let Status::Violated(violated) = &mut longer.status else { panic!("violated") };
    let step = violated.net.transitions().iter().next().expect("a transition").clone();
    violated.trace.steps.push(step);
    assert_rejected(&longer, TWO, "the trace to `two` has length 1 instead of 0");
    // Sizes that are reported as explored.
    let explored = Verdict { status: unknown(3), ..result(&system, TWO) };
    assert_rejected(&explored, TWO, "`two` is reported to hold up to size 3, but it is violated at size 3");
    // A wrong smallest instance, too large or too small.
    let mut larger = result(&system, LOST);
    larger.smallest = trees(&system, 3).next().expect("a ring");
    assert_rejected(&larger, LOST, "the verdict gives the smallest size as 3, but size 2 has 1 instances");
    let mut smaller = result(&system, LOST);
    smaller.smallest.nodes[1].initial.pop();
    assert_rejected(&smaller, LOST, "the verdict gives the smallest size as 1, but size 1 has 0 instances");
}

/// Exploration is not trusted either.
#[test]
fn false_exploration_results_are_detected() {
    let system = system();
    let plan = plan(4);
    let budget = Budget::unlimited();
    let mut seen = sweep(&system, &errors(&system), &plan, &budget);
    seen.smallest[LOST] = seen.smallest[TWO].clone();
    let found = compare(&system, &result(&system, LOST), &seen, LOST, &plan, &budget);
    assert!(found.unwrap_err().message.ends_with("is invalid: it does not end in the error"));
    let trace = &mut seen.smallest[TWO].as_mut().expect("reached").trace;
    trace.markings.pop();
    let found = compare(&system, &result(&system, TWO), &seen, TWO, &plan, &budget);
    assert!(found.unwrap_err().message.starts_with("the trace by which exploration reaches `two`"));
}
