//! Tests of processes: the cases with known results, random processes, and diagnostics.

mod checks;
mod examples;
mod laws;
mod ltl;
mod messages;
mod runs;
mod traces;
pub(super) mod triples;

use std::path::Path;

use paramcheck_base::limits::Budget;
use paramcheck_ccs::semantics::explore::explore;
use paramcheck_ccs::syntax::model::{Check, Goal, System};
use paramcheck_ccs::syntax::{Language, load};
use paramcheck_equivalence::compare::minimize_with_termination;
use paramcheck_expected::{Case, Expectation};
use paramcheck_interface::End;
use paramcheck_reference::Schedule;
use paramcheck_reference::lts::Lts;
use paramcheck_test_support::corpus;
use paramcheck_test_support::verdicts::{reference, steps};

use crate::suite::support::scheduled;

fn language_of(path: &Path) -> Language {
    Language::of_extension(path.extension().unwrap().to_str().unwrap()).unwrap()
}

/// The text of a file of the corpus.
fn text(name: &str) -> String {
    corpus::read_case(&format!("ccs/models/{name}")).text
}

/// The system of a corpus file, which must load without diagnostics.
fn system(name: &str) -> System {
    let loaded = load(&text(name), language_of(Path::new(name)));
    assert!(loaded.diagnostics.is_empty(), "{name}: {:#?}", loaded.diagnostics);
    loaded.system.unwrap()
}

/// The cases of the corpus. A model has several, under different schedules.
fn cases() -> Vec<Case> {
    corpus::cases("ccs/models")
}

/// The name of each model of the corpus, with the notes about its size.
fn models() -> impl Iterator<Item = (String, serde_json::Value)> {
    cases().into_iter().filter(|case| case.position == 0).map(|case| (case.file, case.configuration.notes))
}

/// Compares the results of a case with the verdicts and counterexample lengths that `decide` returns.
fn compare(case: &Case, system: &System, decide: impl Fn(&Check, Schedule) -> (&'static str, Option<usize>)) {
    assert!(case.position > 0 || case.results.len() == system.checks.len(), "{}", case.file);
    let schedule = paramcheck_ccs::schedule(&case.configuration.settings);
    for Expectation { property, outcome, .. } in &case.results {
        let (verdict, steps) = decide(system.check_named(property).unwrap(), schedule);
        let about = format!("{}: {property}, {schedule:?}", case.file);
        assert_eq!((verdict, outcome.steps.and(steps)), (outcome.verdict.name(), outcome.steps), "{about}");
    }
}

#[test]
fn the_corpus_has_the_right_sizes() {
    for (name, results) in models() {
        let space = explore(&system(&name), 1_000_000, &Budget::unlimited());
        let lts = &space.lts;
        assert_eq!(results["agents"], lts.agents.len(), "{name}");
        assert_eq!(lts.incomplete, None);
        let classes = minimize_with_termination(lts, &Budget::unlimited()).unwrap().blocks;
        let found = [
            lts.states(),
            lts.transition_count(),
            classes.iter().max().map_or(0, |class| *class as usize + 1),
            class_transitions(lts, &classes),
        ];
        let right = ["states", "transitions", "classes", "class-transitions"]
            .map(|key| results[key].as_u64().unwrap() as usize);
        assert_eq!(found, right, "{name}: states, transitions, classes, transitions between classes");
    }
}

/// The verdict on a property, as spelled in `expected.toml`, and the length of a finite counterexample.
fn verdict(name: &str, text: &str, check: &Check, schedule: Schedule) -> (&'static str, Option<usize>) {
    let result = reference(&*scheduled(text, language_of(Path::new(name)), schedule), &check.name);
    let is_lasso = result.trace().is_some_and(|trace| matches!(trace.end, End::Loop { .. }));
    let length = if is_lasso { None } else { steps(&result) };
    (result.verdict().name(), length)
}

#[test]
fn the_corpus_has_the_right_results() {
    let cases = cases();
    assert!(cases.iter().map(|case| case.results.len()).sum::<usize>() >= 198);
    for case in &cases {
        let system = system(&case.file);
        compare(case, &system, |check, schedule| {
            let found = verdict(&case.file, &text(&case.file), check, schedule);
            // Fairness excludes no finite run.
            if schedule == Schedule::Any && !matches!(check.goal, Goal::Eventually(_)) {
                for fair in [Schedule::WeaklyFair, Schedule::StronglyFair] {
                    assert_eq!(
                        verdict(&case.file, &text(&case.file), check, fair).0,
                        found.0,
                        "{}: {}",
                        case.file,
                        check.name
                    );
                }
            }
            found
        });
    }
}

/// Milner's scheduler with the given number of cells, as in `scheduler-4.ccs`.
pub(super) fn scheduler(cells: usize) -> String {
    let mut text = String::new();
    for cell in 1..=cells {
        let next = cell % cells + 1;
        text.push_str(&format!(
            "W{cell} = t{cell}.S{cell};\n\
             S{cell} = a{cell}.(b{cell}.'t{next}.W{cell} + 't{next}.R{cell});\n\
             R{cell} = b{cell}.W{cell};\n"
        ));
    }
    let others: Vec<String> = (2..=cells).map(|cell| format!("W{cell}")).collect();
    let tokens: Vec<String> = (1..=cells).map(|cell| format!("t{cell}")).collect();
    text + &format!("system (S1 | {}) \\ {{{}}};\n", others.join(" | "), tokens.join(", "))
}

/// The number of transitions in the quotient by `classes`.
fn class_transitions(lts: &Lts, classes: &[u32]) -> usize {
    let mut seen = vec![false; classes.len()];
    let mut count = 0;
    for state in 0..lts.expanded() as u32 {
        if std::mem::replace(&mut seen[classes[state as usize] as usize], true) {
            continue;
        }
        let mut leads: Vec<_> = lts
            .transitions(state)
            .iter()
            .map(|transition| (transition.label, classes[transition.target as usize]))
            .collect();
        leads.sort_unstable();
        leads.dedup();
        count += leads.len();
    }
    count
}
