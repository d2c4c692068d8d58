//! Tests of the back ends on canned tool output. Only a complete report with the expected exit status counts.

use paramcheck_backends::backend::{
    ALL, BackendResult, Command, Counterexample, Next, Output, Unknown, named,
};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::Structure;
use paramcheck_program::program::Program;
use paramcheck_reference::Schedule;

use crate::program::encode;
use crate::program::query::query_of_check;
use crate::syntax::{Language, load};

/// Calls `work` on the program for the property `name` of a system that repeats `a` or stops after `b`.
fn with<T>(name: &str, schedule: Schedule, work: impl FnOnce(&Program<'_>) -> T) -> T {
    let text = "A = a.A + b.0; system A; check never = always !did b; check comes = eventually did b;";
    let system = load(text, Language::Ccs).system.unwrap();
    let structure: Structure = encode(&system, &Budget::unlimited()).unwrap();
    let query = query_of_check(system.check_named(name).unwrap()).unwrap();
    work(&Program { model: "a", structure: &structure, query: &query, schedule })
}

fn output(code: i32, stdout: &str) -> Output {
    Output { code: Some(code), stdout: stdout.to_owned(), ..Output::default() }
}

/// Returns the result after these outputs. Each output except the last must lead to another job.
fn result(backend: &str, check: &str, outputs: &[Output]) -> BackendResult {
    let backend = named(backend).unwrap();
    with(check, Schedule::Any, |program| {
        for number in 0..outputs.len() {
            let next = backend.next(program, &outputs[..number], &Budget::unlimited());
            assert!(matches!(next, Next::Run(_)), "{number}: {next:?}");
        }
        match backend.next(program, outputs, &Budget::unlimited()) {
            Next::Done(result) => result,
            Next::Run(job) => panic!("asks for {job:?}"),
        }
    })
}

fn has_failed(result: &BackendResult) -> bool {
    matches!(result, BackendResult::Unknown(Unknown::Failed(_)))
}

#[test]
fn names_are_unique_words() {
    let names: std::collections::BTreeSet<_> = ALL.iter().map(|backend| backend.about().name).collect();
    assert_eq!(names.len(), ALL.len());
    for backend in ALL {
        let about = backend.about();
        assert!(about.name.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit()));
        assert!(!["native", "all"].contains(&about.name) && !about.tools.is_empty());
        assert_eq!(named(about.name).map(|found| found.about()), Some(about));
    }
    assert!(named("native").is_none());
}

#[test]
fn dialogues_are_functions_of_outputs() {
    with("comes", Schedule::Any, |program| {
        for backend in ALL {
            let first = backend.next(program, &[], &Budget::unlimited());
            assert_eq!(first, backend.next(program, &[], &Budget::unlimited()), "{backend:?}");
            let Next::Run(job) = first else { panic!("{backend:?}: {first:?}") };
            assert!(matches!(job.command, Command::Tool(0)), "{backend:?}");
            // Garbage output must not produce a verdict.
            for output in [Output::default(), output(0, "\u{0}garbage"), output(1, "")] {
                assert!(!matches!(
                    backend.next(program, &[output], &Budget::unlimited()),
                    Next::Done(BackendResult::Proved | BackendResult::Violated(_))
                ));
            }
        }
    });
}

const CLEAN: &str = "(Spin Version 6.5.2 -- 6 December 2019)\n\nFull statespace search for:\n\nState-vector 20 byte, \
                     depth reached 2, errors: 0\n        3 states, stored\n\npan: elapsed time 0 seconds\n";

#[test]
fn spin_is_read() {
    let ok = output(0, "");
    let of = |check: &str, outputs: &[Output]| {
        result("spin", check, &[&[ok.clone(), ok.clone()], outputs].concat())
    };
    assert_eq!(of("never", &[output(0, CLEAN)]), BackendResult::Proved);
    // Truncated output, an incomplete search, a bad exit status, or no search at all.
    let early = CLEAN.replace("\n\nFull", "\nWarning: Search not completed\n\nFull");
    for invalid in [&CLEAN[..100], &early, "errors: 0\n", "", &CLEAN.replace("errors: 0", "errors: none")] {
        assert!(has_failed(&of("never", &[output(0, invalid)])), "{invalid}");
    }
    assert!(has_failed(&of("never", &[output(1, CLEAN)])));
    assert!(has_failed(&of("never", &[Output { code: None, ..output(0, CLEAN) }])));
    assert!(has_failed(&result("spin", "never", &[output(1, "spin: syntax error")])));
    assert!(has_failed(&result("spin", "never", &[ok.clone(), output(1, ""), output(1, "")])));
    assert!(has_failed(&result("spin", "comes", &[ok.clone(), output(1, "")])));
    // Only the verifier for depth-first search compiles.
    let depth_first = [ok.clone(), output(1, ""), ok.clone(), output(0, CLEAN)];
    assert_eq!(result("spin", "never", &depth_first), BackendResult::Proved);
    for reason in ["pan: out of memory", "pan: reached -DMEMLIM bound"] {
        let full = of("never", &[output(0, &format!("{reason}\n{early}"))]);
        assert_eq!(full, BackendResult::Unknown(Unknown::Stopped(paramcheck_base::limits::Stop::Memory)));
    }
    // The depth bound increases, and is then exceeded.
    let deep = format!("error: max search depth too small\n{CLEAN}");
    assert_eq!(of("comes", &[output(0, &deep), output(0, CLEAN)]), BackendResult::Proved);
    let too_deep = of("comes", &[output(0, &deep), output(0, &deep)]);
    assert!(matches!(too_deep, BackendResult::Unknown(Unknown::Inconclusive(_))), "{too_deep:?}");
    // A counterexample.
    let found =
        output(0, &format!("pan: wrote program.pml.trail\n{}", CLEAN.replace("errors: 0", "errors: 1")));
    let run = |trail: &str| of("comes", &[found.clone(), output(0, trail)]);
    let trail = "          step 1: b, A\n  <<<<<START OF CYCLE>>>>>\n          step 0: a, A\nspin: trail ends after 9 \
                 steps\n";
    let expected =
        Counterexample { initial: None, steps: vec![Idx::new(1), Idx::new(0)], loop_start: Some(1) };
    assert_eq!(run(trail), BackendResult::Violated(Some(expected)));
    let ends = "step 1: b\n<<<<<START OF CYCLE>>>>>\nspin: trail ends after 9 steps";
    assert_eq!(
        run(ends),
        BackendResult::Violated(Some(Counterexample {
            initial: None,
            steps: vec![Idx::new(1)],
            loop_start: None
        }))
    );
    assert!(has_failed(&run("step 1: b")) && has_failed(&run("step one: b\nspin: trail ends after 1 steps")));
}

/// Returns the outputs that constitute a proof for each back end.
fn proofs() -> Vec<(&'static str, Vec<Output>)> {
    let success = output(0, "VERIFICATION SUCCESSFUL\n");
    let no_proof = "sat\n(error \"line 40 column 10: proof is not available\")\n";
    vec![
        ("spin", vec![output(0, ""), output(0, ""), output(0, CLEAN)]),
        ("nusmv", vec![output(0, "*** This is NuSMV\n\n-- invariant !(bad)  is true\n")]),
        ("esbmc", vec![success.clone(), success.clone()]),
        ("z3", vec![output(1, no_proof)]),
        ("cbmc", vec![success.clone(), success]),
    ]
}

/// A crash invalidates the verdict, even if the verdict was printed first.
#[test]
fn only_a_clean_exit_proves() {
    let proofs = proofs();
    assert_eq!(proofs.len(), ALL.len());
    for (name, outputs) in proofs {
        assert_eq!(result(name, "never", &outputs), BackendResult::Proved, "{name}");
        let (last, before) = outputs.split_last().unwrap();
        let rejected = |changed: Output| {
            let found = result(name, "never", &[before, std::slice::from_ref(&changed)].concat());
            assert!(matches!(found, BackendResult::Unknown(_)), "{name}: {changed:?}: {found:?}");
        };
        rejected(Output { code: None, signal: Some(11), ..last.clone() });
        for code in [0, 1, 2, 7, 10, 101, 134, 139, 255] {
            if last.code != Some(code) {
                rejected(Output { code: Some(code), ..last.clone() });
            }
        }
        // Truncate the output at every position, with either exit code.
        for end in 0..last.stdout.len() {
            for code in [0, 1] {
                rejected(Output { code: Some(code), ..output(0, &last.stdout[..end]) });
            }
        }
    }
}

#[test]
fn nothing_is_written_once_the_budget_has_ended() {
    let budget = Budget::unlimited();
    budget.switch.stop(Stop::Memory);
    with("comes", Schedule::Any, |program| {
        for backend in ALL {
            let next = backend.next(program, &[], &budget);
            let expected = Next::Done(BackendResult::Unknown(Unknown::Stopped(Stop::Memory)));
            assert_eq!(next, expected, "{backend:?}");
        }
    });
}

#[test]
fn failures_report_the_exit_status() {
    let words = |output: Output| match output.failure("it failed") {
        BackendResult::Unknown(Unknown::Failed(words)) => words,
        other => panic!("{other:?}"),
    };
    assert_eq!(words(output(7, "no license")), "it failed: exit code 7: no license");
    let killed = Output { signal: Some(9), ..Output::default() };
    assert_eq!(words(killed), "it failed: ended by signal 9: no output");
}

#[test]
fn fairness_is_rejected_by_spin_where_it_matters() {
    let spin = named("spin").unwrap();
    let rejects = |check, schedule| {
        let begin = |program: &Program<'_>| spin.next(program, &[], &Budget::unlimited());
        matches!(with(check, schedule, begin), Next::Done(BackendResult::Unknown(Unknown::Rejected(_))))
    };
    assert!(rejects("comes", Schedule::WeaklyFair) && rejects("comes", Schedule::StronglyFair));
    assert!(!rejects("never", Schedule::WeaklyFair) && !rejects("comes", Schedule::RoundRobin));
}

#[test]
fn nusmv_is_read() {
    let of = |text: &str| result("nusmv", "comes", &[output(0, text)]);
    assert_eq!(of("-- specification  F did = 1  is true\n"), BackendResult::Proved);
    let printed = "-- specification  F did = 1  is false\n-- Loop starts here\n-> State: 1.1 <-\n  did = 0\n-> Input: 1.2 \
                <-\n  step = t1\n-> State: 1.2 <-\n";
    let found = of(printed);
    assert!(
        matches!(&found, BackendResult::Violated(Some(run)) if run.steps == [Idx::new(1)] && run.loop_start == Some(0))
    );
    assert!(has_failed(&of(&printed.replace("t1", "t99"))));
    assert!(has_failed(&of("")) && has_failed(&of("-- specification  F did = 1  is false\n")));
    assert!(has_failed(&result("nusmv", "comes", &[output(1, "-- specification  F did = 1  is true\n")])));
}

#[test]
fn verifiers_of_c_are_read() {
    let yes = output(0, "VERIFICATION SUCCESSFUL\n");
    let no = output(10, "State 5\n  choice=1u (00000000)\nVERIFICATION FAILED\n");
    assert_eq!(result("cbmc", "never", &[yes.clone(), yes.clone()]), BackendResult::Proved);
    let violated = |steps: Vec<_>| {
        BackendResult::Violated(Some(Counterexample { initial: Some(Vec::new()), steps, loop_start: None }))
    };
    // The inductive step and the candidate invariant fail before the second base case does.
    assert_eq!(
        result("cbmc", "never", &[yes.clone(), no.clone(), no.clone(), no]),
        violated(vec![Idx::new(1)])
    );
    assert!(has_failed(&result("cbmc", "never", &[output(0, "VERIFICATION FAILED\n")])));
    assert!(has_failed(&result("cbmc", "never", &[output(6, "VERIFICATION SUCCESSFUL\n")])));
}
