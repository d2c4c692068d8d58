//! Tests of the cost of reading triples as commands, and of its budget. `crates/languages/ccs/tests/suite/processes/triples.rs` compares the
//! result with the reference semantics.

use std::time::Duration;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::Structure;
use paramcheck_program::command::{Commands, Linked};
use paramcheck_reference::Schedule;

use super::structure;

/// Counts the links that are examined for all steps of a structure.
fn looks(structure: &Structure) -> usize {
    let mut count = 0;
    let mut linked = Linked::new(structure, structure.silent().map(|(_, triple)| triple).collect());
    for (_, triple) in structure.steps() {
        let found = linked.enabled_by(triple, &mut || {
            count += 1;
            Ok(())
        });
        let all = structure.silent().map(|(_, triple)| triple).enumerate();
        let direct = all.filter(|(_, other)| triple.may_enable(structure, other));
        let found = found.unwrap();
        assert!(direct.into_iter().all(|(position, _)| found.contains(&position)));
    }
    count
}

/// Each of n alternatives returns to the location that offers all n.
#[test]
fn linking_takes_linear_time() {
    let sum = |count: usize| {
        let parts: Vec<String> = (0..count).map(|number| format!("a{number}.P")).collect();
        structure(&format!("P = {};\nsystem P;", parts.join(" + ")))
    };
    assert_eq!(looks(&sum(50)), 0);
    let joins = |count: usize| structure(&format!("system {}c.0;", "(a.0 | b.0); ".repeat(count)));
    let [few, many] = [20, 40].map(|count| looks(&joins(count)));
    assert!(few > 0 && many <= 2 * few + 2, "{few} {many}");
}

#[test]
fn reading_ends_with_the_budget() {
    let structure = structure("P = a.b.P;\nsystem P | P;");
    let none = Budget::for_duration(Duration::ZERO);
    assert_eq!(Commands::of_triples(&structure, Schedule::Any, &none).map(|_| ()), Err(Stop::Time));
}
