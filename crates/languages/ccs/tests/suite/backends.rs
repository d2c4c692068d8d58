//! Compares Spin and NuSMV with the interpreter on processes and choreographies, encoded as triples. The
//! reference semantics replays their counterexamples.

use std::path::PathBuf;

use paramcheck_backends::backend::{Backend, BackendResult, nusmv, spin, z3};
use paramcheck_base::limits::Budget;
use paramcheck_ccs::program::encode;
use paramcheck_ccs::program::query::query_of_check;
use paramcheck_ccs::semantics::explore::explore;
use paramcheck_ccs::syntax::Language::{Ccs, Chor};
use paramcheck_ccs::syntax::model::Goal;
use paramcheck_ccs::syntax::{Language, load};
use paramcheck_checker::{Integers, Request, Sequential};
use paramcheck_interface::Verdict;
use paramcheck_program::program::Program;
use paramcheck_program::replay::{Replayed, replay};
use paramcheck_reference::Schedule;
use paramcheck_test_support::dialogue::{holds, said};
use paramcheck_test_support::models::ccs::Generator;
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{every, is_sampled, seeds};
use paramcheck_test_support::verdicts::{id, reference};

use crate::suite::support::{BARREN, barren, scheduled};

const SCHEDULES: [Schedule; 4] =
    [Schedule::Any, Schedule::RoundRobin, Schedule::WeaklyFair, Schedule::StronglyFair];

/// Compares a back end with the interpreter under each schedule that is relevant to a property. Returns the
/// number of comparisons.
fn compare(backend: &dyn Backend, name: &str, text: &str, language: Language) -> usize {
    let budget = &Budget::unlimited();
    let system = load(text, language).system.unwrap();
    let lts = explore(&system, 20_000, budget).lts;
    assert_eq!(lts.incomplete, None, "{name}");

    let mut count = 0;
    for check in system.checks.iter().filter(|check| query_of_check(check).is_some()) {
        for &schedule in schedules_of(backend) {
            let is_fair = matches!(schedule, Schedule::WeaklyFair | Schedule::StronglyFair);
            if is_fair && !matches!(check.goal, Goal::Eventually(_)) {
                continue;
            }
            let context = format!("{backend:?}, {name}, {}, {}", check.name, schedule.words());
            let model = &*scheduled(text, language, schedule);
            let request = Request {
                property: Some(id(model, &check.name)),
                name: &check.name,
                integers: Integers::Bounded,
                max_steps: None,
                faults: paramcheck_checker::Faults::Separate,
            };
            let Sequential { structure, query, decoder, .. } = &model.program(request, budget).unwrap();

            // In this case, Spin's states correspond one to one to ours.
            let is_plain = schedule == Schedule::Any
                && check.goal == Goal::NoDeadlock
                && structure.silent().next().is_none();
            let run = ask(
                backend,
                &Program { model: name, structure, query, schedule },
                is_plain.then_some(lts.states()),
                &context,
            );
            assert_eq!(
                run.is_none(),
                reference(model, &check.name).verdict() == Verdict::Proved,
                "{context}"
            );
            if let Some(run) = run {
                assert!(
                    decoder.confirm(structure, &run, budget).expect(&context).violation().is_some(),
                    "{context}"
                );
            }
            count += 1;
        }
    }
    count
}

/// Returns the counterexample of a back end, if any, after replaying it on the structure. A proof by Spin must have
/// stored `states` states.
fn ask(
    backend: &dyn Backend,
    program: &Program<'_>,
    states: Option<usize>,
    context: &str,
) -> Option<Replayed> {
    let (result, outputs) = said(backend, program);
    match result {
        BackendResult::Proved => {
            if let Some(states) = states
                && backend.about().name == "spin"
            {
                let stored = format!("{states} states, stored");
                assert!(outputs[2].stdout.contains(&stored), "{context}: {stored}\n{}", outputs[2].stdout);
            }
            None
        }
        BackendResult::Violated(Some(run)) => Some(
            replay(program, &run, &Budget::unlimited())
                .unwrap_or_else(|mismatch| panic!("{context}: {mismatch}\n{run:?}")),
        ),
        other => panic!("{context}: {other:?}\n{outputs:#?}"),
    }
}

fn schedules_of(backend: &dyn Backend) -> &'static [Schedule] {
    if backend.about().name == "spin" { &SCHEDULES[..2] } else { &SCHEDULES }
}

/// Compares a back end with the interpreter on the processes and choreographies of the corpus.
fn check_corpus(backend: &dyn Backend) {
    let root = root();
    let folders = ["tests/cases/ccs/models", "examples/ccs", "examples/chor"];
    let entries = folders.iter().flat_map(|folder| std::fs::read_dir(root.join(folder)).unwrap());
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    let mut count = 0;
    for path in every(1, 2, paths) {
        let extension = path.extension().and_then(|extension| extension.to_str());
        let Some(language) = extension.and_then(Language::of_extension) else { continue };
        let name = path.file_name().unwrap().to_str().unwrap();
        if is_sampled(name, 8) {
            count += compare(backend, name, &std::fs::read_to_string(&path).unwrap(), language);
        }
    }
    assert!(count > 5, "{count}");
}

#[test]
#[ignore = "runs Spin"]
fn spin_agrees() {
    check_corpus(&spin::Spin);
}

#[test]
#[ignore = "runs NuSMV"]
fn nusmv_agrees() {
    check_corpus(&nusmv::NuSmv);
}

#[test]
#[ignore = "runs NuSMV and Z3"]
fn each_fairness_level_proves_more_than_the_one_below() {
    // The second agent is always enabled in the first system, and in every other state in the second.
    let cases = [
        ("A = tick.A; system A | done.0;", [false, true, true]),
        ("A = tick.(tock.A + 'go.A); system (A | go.done.0) \\ {go};", [false, false, true]),
    ];
    let backends: [&dyn Backend; 2] = [&nusmv::NuSmv, &z3::Z3];
    for (text, expected) in cases {
        let system = load(&format!("{text} check ends = eventually did done;"), Ccs).system.unwrap();
        let structure = encode(&system, &Budget::unlimited()).unwrap();
        let query = query_of_check(&system.checks[0]).unwrap();
        for backend in backends {
            let found = [Schedule::Any, Schedule::WeaklyFair, Schedule::StronglyFair]
                .map(|schedule| holds(backend, "fairness", &structure, &query, schedule));
            assert_eq!(found, expected, "{backend:?}: {text}");
        }
    }
}

/// Systems in which no agent can take any step, under any schedule.
#[test]
#[ignore = "runs Spin and NuSMV"]
fn all_agree_where_nothing_can_happen() {
    let backends: [&dyn Backend; 2] = [&spin::Spin, &nusmv::NuSmv];
    for text in every(3, 1, BARREN) {
        for backend in backends {
            compare(backend, text, &barren(text), Ccs);
        }
    }
}

/// Small random systems, most with parallel composition inside an agent.
#[test]
#[ignore = "runs Spin and NuSMV"]
fn all_agree_on_random_systems() {
    let backends: [&dyn Backend; 2] = [&spin::Spin, &nusmv::NuSmv];
    let mut count = 0;
    for seed in seeds(4, 4) {
        let mut random = Generator::new(seed);
        let (text, language, action) = match seed % 3 {
            2 => (format!("system {}; a@x;\n", random.choreography(3)), Chor, "a"),
            _ => (random.file(), Ccs, "'b"),
        };
        let checks = format!(
            "check one = eventually (did {action} | can {action} | terminated);\n\
             check two = always (!did {action} | can tau);\n\
             check deadlock;\n"
        );
        let text = text + &checks;
        let Some(system) = load(&text, language).system else { continue };
        if explore(&system, 300, &Budget::unlimited()).lts.incomplete.is_some() {
            continue;
        }
        for backend in backends {
            count += compare(backend, &format!("seed {seed}"), &text, language);
        }
    }
    assert!(count > 20, "{count}");
}
