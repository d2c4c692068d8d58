//! Tests of the layout of results at different widths.

use std::time::Duration;

use paramcheck_interface::{
    Advice, Event, Inclusion, Proof, Property, Settings, Step, Trace, Value, Variable,
};

use super::*;

fn example(status: Status) -> CheckResult {
    let property = Property::new("deadlock", Kind::Error, "", Inclusion::Default);
    let components = "3 Philosopher, 3 Fork and 1 Waiter".to_owned();
    let extent = Extent::Instance { instance: String::new(), size: 7, components };
    CheckResult::new(property, Scope::new(extent, &Settings::default()), status)
}

fn formatted(checked: &CheckResult, width: usize) -> String {
    result(checked, &Style { width, ..Style::default() }, &|command| command.join(" "))
}

#[test]
fn a_long_verdict_continues_below_its_claim() {
    let proved = example(Proof::new("trap invariant", CheckedBy::Certificate).into());
    assert_eq!(formatted(&proved, 200), format!("  {}\n", verdict_line(&proved, false)));
    assert_eq!(
        formatted(&proved, 60).lines().collect_vec(),
        [
            "  proved    deadlock is unreachable, with 3 Philosopher, 3",
            "            Fork and 1 Waiter  (trap invariant, 0.0 ms)",
        ]
    );
    let quiet = result(&proved, &Style { width: 60, quiet: true, ..Style::default() }, &|_| String::new());
    assert_eq!(quiet, formatted(&proved, 200));
}

#[test]
fn line_breaks_do_not_depend_on_the_elapsed_time() {
    let fast = example(Proof::new("trap and mutex invariants", CheckedBy::Certificate).into());
    let slow = CheckResult { elapsed: Duration::from_secs(12), ..fast.clone() };
    for width in 40..140 {
        let text = formatted(&fast, width);
        assert!(text.lines().all(|line| line.len() <= width), "{text}");
        assert_eq!(text.replace("0.0 ms)", "12 s)"), formatted(&slow, width));
    }
}

#[test]
fn only_a_suggested_command_exceeds_the_width() {
    let long = ["word"; 30].join(" ");
    let variable = Variable { agent: "Waiter#1".to_owned(), ..Variable::default() };
    let mut counterexample = Trace::new("", Settings::default(), vec![variable]);
    counterexample.initial = vec![Value::Text(long.clone())];
    counterexample.steps =
        vec![Step { event: Event { label: long.clone(), ..Event::default() }, ..Step::default() }];
    let mut violated = example(counterexample.into());
    violated.remarks.push(long.clone());
    violated.advice.push(Advice { text: long.clone(), command: vec![long.clone()] });
    for width in [40, 80, DEFAULT_WIDTH] {
        let text = formatted(&violated, width);
        let too_long = text.lines().filter(|line| line.len() > width).map(str::trim_start).collect_vec();
        assert_eq!(too_long, [long.as_str()], "{text}");
        assert_eq!(text.matches("word").count(), 5 * 30, "{text}");
    }
}
