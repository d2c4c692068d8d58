//! Verdicts on rewriting systems: the invariants that suffice alone, determinism, and the search for violations.

use paramcheck_expected::Expectation;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_strategy::{InvariantChoice, Reach, Status, Tuning};
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::{ALONE, NetModel};
use paramcheck_rewriting_test_verdicts::{Verdict, decide};
use paramcheck_test_support::scale::{every, is_long};

/// One expected result.
struct Case {
    file: String,
    error: String,
    expected: Expectation,
}

fn cases(folder: &str) -> Vec<Case> {
    let cases: Vec<Case> = support::expected(folder)
        .into_iter()
        .map(|(file, error, expected)| Case { file, error, expected })
        .collect();
    assert!(!cases.is_empty());
    cases
}

impl Case {
    fn load(&self) -> (NetModel, NamedError) {
        let system = support::case(&self.file);
        let error =
            system.error_named(&self.error).unwrap_or_else(|| panic!("{}: no such error", self.name()));
        (system, error)
    }

    fn name(&self) -> String {
        format!("{} {}", self.file, self.error)
    }

    fn decide(&self, invariants: InvariantChoice, max_states: usize) -> Verdict {
        self.decide_as(Tuning { invariants, max_states, ..Tuning::default() })
    }

    fn decide_as(&self, options: Tuning) -> Verdict {
        let (system, error) = self.load();
        decide(&system, &error, &options).unwrap_or_else(|bug| panic!("{}: {bug:?}", self.name()))
    }
}

/// A set of invariants suffices alone exactly where the corpus states it.
#[test]
fn sufficient_invariants() {
    let cases: Vec<Case> = ["table1", "topologies", "classic"].into_iter().flat_map(cases).collect();
    let claims = cases.iter().filter_map(|case| case.expected.notes["alone"].as_object());
    assert_eq!(claims.map(|claims| claims.len()).sum::<usize>(), ALONE);
    for case in every(3, 1, cases.iter().filter(|case| is_long() || !case.file.starts_with("classic/"))) {
        for (names, suffices) in case.expected.notes["alone"].as_object().into_iter().flatten() {
            let kinds: Vec<InvariantKind> = names.split('+').map(|name| name.parse().unwrap()).collect();
            let verdict = case.decide(InvariantChoice::only(kinds), 1_000);
            let proved = matches!(verdict.status, Status::Proved(_));
            assert_eq!(proved, suffices == true, "{} with {names}", case.name());
        }
    }
}

/// Deciding a property twice gives the same certificate, or the same instance and trace.
#[test]
fn results_are_deterministic() {
    for case in cases("topologies") {
        let evidence = || match case.decide(InvariantChoice::default(), 20_000).status {
            Status::Proved(proved) => serde_json::to_string(&proved.certificate).unwrap(),
            Status::Violated(violated) => format!("{:?} {:?}", violated.tree, violated.trace),
            Status::Unknown(unknown) => format!("{unknown:?}"),
        };
        assert_eq!(evidence(), evidence(), "{}", case.name());
    }
}

/// A queue whose order no invariant captures. With two cells, it can hold both messages at once.
const QUEUE: &str = "
    component Sender { states both, one, none; init both; both -outa-> one; one -outb-> none; }
    component Cell {
      states empty, a, b; init empty;
      empty -ina-> a; a -outa-> empty; empty -inb-> b; b -outb-> empty;
    }
    component Receiver {
      states wait, gota, done, gotb, mixed; init wait;
      wait -ina-> gota; gota -inb-> done; wait -inb-> gotb; gotb -ina-> mixed;
    }
    link move(x, y) = <outa(x) ina(y) + outb(x) inb(y)>;
    Queue() <- new s, x . <move(s, x)> (Sender(s), Cells(x));
    Cells(x) <- new y . <move(x, y)> (Cell(x), Cells(y)) | new y . <move(x, y)> (Cell(x), Receiver(y));
    error overtaken = #gotb + #mixed >= 1;
    error overtaken_or_full = #gotb >= 1 | #Cell.a >= 1 & #Cell.b >= 1;";

/// Decides an error without lemmas, which would capture the order of the queue.
fn decide_queue(error: &str, mut options: Tuning) -> Verdict {
    options.invariants.clauses = false;
    let system = NetModel::load(QUEUE).unwrap();
    decide(&system, &system.error_named(error).unwrap(), &options).unwrap()
}

/// If the smallest potential counterexample is spurious, the search in order of size still finds a real one.
#[test]
fn a_spurious_counterexample_does_not_hide_a_real_one() {
    let options = Tuning { sweep_states: Some(4_000), ..Tuning::default() };
    let Status::Violated(violated) = decide_queue("overtaken_or_full", options.clone()).status else {
        panic!("not found");
    };
    assert_eq!(violated.tree.size(), 4);
    let Status::Unknown(unknown) = decide_queue("overtaken", options).status else { panic!("not unknown") };
    assert_eq!(unknown.potential_counterexample.map(|candidate| candidate.reach), Some(Reach::Unreached));
}

#[test]
fn the_smallest_instances_are_explored_as_far_as_was_asked() {
    let explored = |states| {
        let verdict = decide_queue("overtaken", Tuning { sweep_states: Some(states), ..Tuning::default() });
        assert!(matches!(verdict.status, Status::Unknown(_)));
        verdict.explored_size
    };
    let [none, few, more] = [0, 400, 4_000].map(explored);
    assert!(none == 0 && few >= 3 && more > few, "{none}, {few}, {more}");
}

/// One instance with 24,576 markings, many interactions, and a deep deadlock.
const FAR: &str = "
    component T0 {
      states s0, s1, s2, s3, s4, s5;
      init s0;
      s0 -p0-> s1;
      s0 -> s1;
      s1 -> s2;
      s2 -> s3;
      s4 -> s1;
      s5 -p0-> s2;
    }
    Sys() <- new x0, x1, x2, x3, x4, x5, x6, x7, x8, x9 .
    <p0(x1) p0(x8)
     + p0(x5) p0(x8)
     + p0(x7) p0(x8) p0(x6) p0(x9)
     + p0(x0) p0(x7)
     + p0(x0) p0(x2)
     + p0(x5) p0(x7)
     + p0(x3) p0(x4)
     + p0(x3) p0(x2) p0(x0)
     + p0(x6) p0(x3)
     + p0(x0)
     + p0(x2) p0(x5)
     + p0(x5)
     + p0(x5) p0(x4)
     + p0(x7) p0(x6) p0(x4)
     + p0(x8) p0(x2) p0(x6)
     + p0(x5) p0(x6)
     + p0(x7) p0(x3) p0(x9)
     + p0(x5) p0(x9)
     + p0(x7)
     + p0(x1) p0(x7)
     + p0(x1) p0(x5)
     + p0(x0) p0(x6) p0(x1) p0(x4)
     + p0(x5) p0(x9) p0(x1)
     + p0(x8) p0(x2)
     + p0(x3) p0(x5)
     + p0(x2) p0(x7)
     + p0(x6) p0(x7) p0(x1)
     + p0(x8) p0(x6) p0(x7) p0(x1)
     + p0(x3) p0(x2) p0(x9) p0(x4)
     + p0(x6) p0(x3) p0(x5) p0(x1)
     + p0(x8) p0(x4)>
    (T0[s3](x0), T0[s1](x1), T0[s3](x2), T0[s0](x3), T0[s0](x4), T0[s0](x5), T0[s0](x6), T0[s0](x7), T0[s2](x8), T0[s0](x9));";

#[test]
fn a_potential_counterexample_is_explored_before_expensive_invariants() {
    let system = NetModel::load(FAR).unwrap();
    let verdict = decide(&system, &System::deadlock(), &Tuning::default()).unwrap();
    let Status::Violated(violated) = verdict.status else { panic!("{:?}", verdict.status) };
    assert_eq!(violated.trace.steps.len(), 18);
}

#[cfg(feature = "mona")]
mod with_mona {
    use paramcheck_expected::Outcome;
    use paramcheck_rewriting_strategy::{EngineChoice, MonaSetup, reconcile};
    use paramcheck_rewriting_wsks::mona::Worker;

    use super::*;

    impl Case {
        #[track_caller]
        fn check(&self, status: &Status) {
            let found = match status {
                Status::Proved(_) => "proved",
                Status::Violated(_) => "violated",
                Status::Unknown(_) => "unknown",
            };
            let Outcome { verdict, or, .. } = self.expected.outcome;
            let is_allowed = verdict.name() == found || or.is_some_and(|other| other.name() == found);
            assert!(is_allowed, "{}: {found}, expected {:?}", self.name(), self.expected);
        }
    }

    fn by_mona(program: impl Into<std::path::PathBuf>) -> Tuning {
        let setup = MonaSetup { worker: Worker { program: program.into() }, memory: None };
        Tuning { engine: EngineChoice::Mona(setup), max_states: 20_000, ..Tuning::default() }
    }

    /// Each engine gives the expected verdict, and neither contradicts the other.
    #[test]
    fn both_engines_give_every_result_of_table_1() {
        for case in every(7, 1, cases("table1")) {
            let direct = case.decide(InvariantChoice::default(), 20_000);
            let mona = case.decide_as(by_mona(env!("CARGO_BIN_EXE_strategy-mona-worker")));
            case.check(&direct.status);
            case.check(&mona.status);
            reconcile(&case.error, &direct.status, &mona.status).unwrap();
        }
    }

    /// False results from MONA are detected: "unsatisfiable" for a reachable error, and a model that encodes
    /// no instance.
    #[cfg(unix)]
    #[test]
    fn false_results_from_mona_are_detected() {
        use std::fs;
        use std::os::unix::fs::PermissionsExt;
        use std::path::Path;

        let liar = |name: &str, result: &str| {
            let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
            fs::write(&path, format!("#!/bin/sh\nread question\necho '{result}'\n")).unwrap();
            fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).unwrap();
            path
        };
        let case = cases("table1").into_iter().find(|case| case.expected.outcome.size.is_some()).unwrap();
        let (system, error) = case.load();
        let lie = by_mona(liar("denies.sh", r#""Unsatisfiable""#));
        let [direct, mona] = [Tuning::default(), lie].map(|tuning| decide(&system, &error, &tuning).unwrap());
        let bug = reconcile(&case.error, &direct.status, &mona.status).unwrap_err();

        assert!(bug.message.starts_with("`mona` proves"), "{bug:?}");
        let lie = by_mona(liar("invents.sh", r#"{"Satisfiable":{"nodes":[null],"tracks":[]}}"#));
        let bug = decide(&system, &error, &lie).unwrap_err();
        assert!(bug.message.starts_with("MONA's model"), "{bug:?}");
    }
}
