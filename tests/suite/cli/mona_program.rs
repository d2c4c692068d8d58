//! The standalone program `mona` decides Table 1, as an engine and on emitted files. These tests use no records.

use paramcheck::Verdict;
use paramcheck::interface::Options;
use paramcheck_rewriting_strategy::{EngineChoice, MonaProgram, Status, Tuning};
use paramcheck_rewriting_test_support::{case, expected};
use paramcheck_rewriting_test_verdicts::decide;
use paramcheck_test_support::scale::every;
use paramcheck_test_support::tools::{output, program};

use super::{file, folder, run};

#[test]
#[ignore = "runs the program mona"]
fn table1_by_the_program_mona() {
    let options = Options { host: Some(&paramcheck::cli::Machine), ..Options::default() };
    let engine = EngineChoice::MonaProgram(MonaProgram::find(&options).expect("mona is installed"));
    let tuning = Tuning { engine, ..Tuning::default() };
    let mut decided = 0;
    for (model, error, entry) in every(6, 1, expected("table1")) {
        let system = case(&model);
        let verdict = decide(&system, &system.error_named(&error).unwrap(), &tuning).unwrap();
        let found = match &verdict.status {
            Status::Proved(_) => Verdict::Proved,
            Status::Violated(_) => Verdict::Violated,
            Status::Unknown(_) => Verdict::Unknown,
        };
        assert_eq!(found, entry.outcome.verdict, "{model}: {error}");
        assert!(verdict.has_run_mona, "{model}: {error}");
        decided += 1;
    }
    assert!(decided >= 3, "{decided}");
}

#[test]
#[ignore = "runs the program mona"]
fn emitted_queries_get_their_results() {
    let folder = folder("emitted-mona");
    let mut decided = 0;
    for (model, error, entry) in every(12, 2, expected("table1")) {
        let emitted =
            run(&["emit", &format!("tests/cases/rewriting/{model}"), "--as", "mona", "--error", &error]);
        assert_eq!(emitted.errors, "");
        let path = file(&folder, "emitted.mona", emitted.output_of(0));
        let printed = output(program("mona").args(["-q", &path]));
        let expected = if entry.outcome.verdict == Verdict::Proved {
            "Formula is unsatisfiable"
        } else {
            "satisfying example"
        };
        assert!(printed.contains(expected), "{model}: {error}: {printed}");
        decided += 1;
    }
    assert!(decided > 0);
}
