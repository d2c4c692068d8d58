//! Spin on emitted instances.

use std::fs;

use itertools::Itertools;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_successors::export::emit::promela;
use paramcheck_rewriting_test_support::formats::spin::{Found, run};
use paramcheck_rewriting_unfolding::term::parse_term;
use paramcheck_test_support::scale::is_long;
use paramcheck_test_support::tools::{Scratch, output, program};

use super::{Explored, instances, system};

pub(super) fn check(explored: &Explored) {
    let name = &explored.name;
    let text = promela(&explored.instance()).unwrap();
    let Found { states, deadlocks, violated } = run(&text);
    assert_eq!((states, deadlocks), (explored.states, explored.reached[0]), "{name}\n{text}");
    let errors = explored.errors.iter().zip(&explored.reached);
    let claimed = errors.filter(|(error, _)| error.formula != ErrorFormula::Deadlock);
    let expected = claimed.map(|(_, reached)| *reached > 0).collect_vec();
    assert_eq!(
        violated.into_iter().map(|(_, is_violated)| is_violated).collect_vec(),
        expected,
        "{name}\n{text}"
    );
}

/// Runs the commands in the header comment verbatim, and returns Spin's output for each.
fn follow(text: &str) -> Vec<String> {
    let folder = Scratch::new();
    fs::write(folder.path().join("instance.pml"), text).unwrap();
    let commands = text.lines().filter_map(|line| line.strip_prefix(" *   ")?.strip_suffix(" FILE"));
    let run = |command: &str| {
        let words = command.split(' ').skip(1).chain(["instance.pml"]);
        output(program("spin").args(words).current_dir(folder.path()))
    };
    commands.map(run).collect()
}

#[test]
#[ignore = "runs Spin"]
fn the_commands_in_the_header_work() {
    let text = include_str!("../../../../../../../examples/philosophers/alt-philo-sym.rws");
    let explored = instances("alt-philo-sym.rws", text).remove(1);
    let outputs = follow(&promela(&explored.instance()).unwrap());
    assert_eq!(outputs.len(), 3, "{outputs:?}");
    assert!(outputs[0].contains("invalid end state (at depth"), "{}", outputs[0]);
    assert!(outputs[1].contains("errors: 0"), "{}", outputs[1]);
    // The trail comes from the last run that found an error, which was the first run.
    assert!(outputs[2].contains(": first(Phil#1) take(Fork#"), "{}", outputs[2]);

    if is_long() {
        follow_the_heading_of_a_large_instance();
    }
}

/// The state vector is larger than Spin's default limit.
fn follow_the_heading_of_a_large_instance() {
    let still =
        "component C { states a, b, c; init a; } A() <- new x . B(x); B(x) <- C(x) | new y . (C(x), B(y));";
    let system = system(still);
    let tree = parse_term(&system, "A.1(B.2^1299(B.1))").unwrap();
    let explored = Explored::new("still", &system, tree).unwrap();
    let outputs = follow(&promela(&explored.instance()).unwrap());
    assert!(
        outputs[0].contains("invalid end state (at depth") && outputs[0].contains("1 states, stored"),
        "{}",
        outputs[0]
    );
}
