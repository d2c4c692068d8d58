//! Path automata against the unfolding of instances, and the names in the formulas that encode them.

use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_translation::expansion::load;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_rewriting_wsks::emit;
use paramcheck_rewriting_wsks::paths::{PathAutomata, Visit};
use paramcheck_rewriting_wsks::query::query;
use paramcheck_test_support::corpus;

fn systems() -> Vec<System> {
    let entries =
        ["table1", "topologies"].map(|name| corpus::entries(&format!("tests/cases/rewriting/{name}")));
    let systems: Vec<_> =
        entries.iter().flatten().filter_map(|entry| load(&entry.source.text).system).collect();
    assert!(systems.len() > 13);
    systems
}

#[test]
fn every_run_ends_at_the_component_of_its_variable() {
    let mut long_runs = 0;
    for system in &systems() {
        let paths = PathAutomata::new(system);
        for tree in (1..=8).flat_map(|size| trees(system, size).take(3)) {
            let net = unfold(system, &tree);
            for transition in net.transitions().iter() {
                let Some(id) = transition.interaction else { continue };
                let written = &system.rules[tree.nodes[transition.node].rule].interactions[id];
                for ((_, variable), taken) in written.participants.iter().zip(&transition.moves) {
                    let run = paths.run(&tree, transition.node, *variable);
                    let Visit { node, state } = run[run.len() - 1];
                    let atom = system.rules[state.rule]
                        .instance_atoms()
                        .position(|atom| atom.variable == state.variable);
                    assert_eq!(net.component_at(node, atom.unwrap()), Some(taken.component));
                    long_runs += usize::from(run.len() > 3);
                }
            }
        }
    }
    assert!(long_runs > 100, "{long_runs}");
}

#[test]
fn a_formula_starts_with_its_overview_and_explains_every_definition() {
    for system in &systems() {
        let query =
            query(system, &ErrorFormula::Deadlock, &[InvariantKind::TRAP, InvariantKind::MUTEX]).unwrap();
        let text = emit::formula(&query, "");
        let paragraphs: Vec<_> = text.split("\n\n").collect();
        assert!(paragraphs[0].lines().count() <= 6 && paragraphs[0].contains("∧ trap_invariant"), "{text}");
        assert!(paragraphs[1..].iter().all(|paragraph| paragraph.starts_with("//")), "{text}");
        assert!(!text.contains("case_of"), "{text}");
    }
}
