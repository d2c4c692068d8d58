//! The rules of the reference semantics on small systems.

use paramcheck_interface::{Reason, Verdict};
use paramcheck_labs::semantics::step::{Rules, Schedule};
use paramcheck_test_support::verdicts::{reason, reference, steps};

use crate::suite::support::{Space, Specimen};

fn space(system: &Specimen, rules: Rules) -> Space {
    Space::new(system, rules, 10_000, |_| false).expect("the state space is small")
}

#[test]
fn conditions_are_evaluated_from_left_to_right() {
    let verdict = |condition: &str| {
        let text = format!(
            "system {{ environment = u: undef; a[2]: 1  spawn = A: 1 }}
            agent A {{ interface = i: 2; x: 0  Behavior = {condition} -> x <- 1 }}
            check {{ P = finally forall A a, x of a = 1 }}"
        );
        let system = Specimen::new(&text);
        match reference(&system.model(Rules::default()), "P").verdict() {
            Verdict::Proved => "true",
            Verdict::Violated => "not true",
            Verdict::Unknown => "fault",
        }
    };
    assert_eq!(verdict("(a[i] = 1)"), "fault");
    assert_eq!(verdict("i < 2 and a[i] = 1"), "not true");
    assert_eq!(verdict("!(i < 2 and a[i] = 1)"), "true");
    assert_eq!(verdict("i = 2 or a[i] = 1"), "true");
    assert_eq!(verdict("!(i < 2 and u = 1)"), "not true");
    assert_eq!(verdict("u = 1 or i = 2"), "true");
    assert_eq!(verdict("!(u = 1 or i = 3)"), "not true");
    assert_eq!(verdict("!(i / 0 = 1)"), "fault");
    assert_eq!(verdict("if u = 1 then 1 else 1"), "not true");
}

#[test]
fn round_robin_waits_for_messages_and_skips_blocked_agents() {
    let text = "system { spawn = A: 1, B: 1 }
        stigmergy S { link = true  v: 0 }
        agent A { stigmergies = S  Behavior = v <~ 1; Nil }
        agent B { interface = y: 0  stigmergies = S  Behavior = y < 2 -> y <- y + 1; Behavior }
        check { P = always forall B b, y of b = 0 or v of b = 1 }";
    let system = Specimen::new(text);
    assert_eq!(reference(&system.model(Rules::default()), "P").verdict(), Verdict::Violated);
    // B's first turn may come while A's message is pending. A's second turn comes after the message is sent.
    let turns = Rules { schedule: Schedule::RoundRobin, ..Rules::default() };
    let all = space(&system, turns);
    let most = all.graph.states.iter().map(|state| state.store.cells[1]).max().flatten();
    assert_eq!(most, Some(2));
    let strict = space(&system, Rules { schedule: Schedule::StrictTurns, ..Rules::default() });
    assert!(strict.graph.states.iter().all(|state| state.store.cells[1] <= Some(1)));
}

#[test]
fn a_state_with_only_a_runtime_error_is_not_a_deadlock() {
    let text = "system { spawn = A: 1 } agent A { interface = x: 0  Behavior = x <- 1; x <- x / 0; Nil }
        check { P = finally forall A a, x of a = 5 }";
    let system = Specimen::new(text);
    let model = &system.model(Rules::default());
    assert_eq!(steps(&reference(model, "fault")), Some(1));
    for property in ["P", "deadlock"] {
        assert_eq!(reason(&reference(model, property)), Some(Reason::RuntimeError));
    }
}
