//! The command in the header of an export reports success only if the property holds and there is no runtime error.
//!
//! Each case of `tests/exports` is exported in every format, and the real tool runs the command as it is printed.

use std::time::Duration;

use paramcheck_test_support::root;
use paramcheck_test_support::tools::{self, Limits, Session};

use super::{folder, run, run_with};

/// The models, and their list `cases.txt`. The path is relative, because it is part of a header.
const FOLDER: &str = "tests/exports";

/// Each kind of program, with the verifier if there is a choice.
const FORMATS: [&str; 9] =
    ["promela", "smv", "chc", "aiger", "c/cbmc", "c/esbmc", "c-lasso/cbmc", "c-lasso/esbmc", "c-standalone"];

/// The processor time of a tool that need not reach a verdict, and may never end.
const SHORT_TIME: Duration = Duration::from_secs(3);

/// The result of the commands in a header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    Success,
    Failure,
    NoVerdict,
}

/// A line of `cases.txt`.
struct Case<'a> {
    /// The model, followed by the options that select the system and the property.
    arguments: Vec<String>,
    is_proved: bool,
    /// The formats in which the tool must confirm that. The others must not contradict it.
    formats: Vec<&'a str>,
}

impl<'a> Case<'a> {
    fn parse(line: &'a str) -> Self {
        let (call, expected) = line.split_once(" => ").unwrap();
        let (result, formats) = expected.split_once(':').unwrap();
        assert!(["proved", "fails"].contains(&result), "{line}");
        Case {
            arguments: format!("{FOLDER}/{call}").split_whitespace().map(str::to_owned).collect(),
            is_proved: result == "proved",
            formats: formats.split_whitespace().collect(),
        }
    }

    /// Runs paramcheck on the model, and returns the exit code.
    fn call(&self, command: &str, options: &[&str]) -> i32 {
        let mut call = vec![command];
        call.extend(self.arguments.iter().map(String::as_str));
        call.extend(options);
        run(&call).code
    }

    /// Exports the model to `path` and runs the command in the header. Returns `None` if there is no export or no command.
    fn outcome(&self, format: &str, path: &str, limits: Limits) -> Option<Outcome> {
        let mut options = vec!["--output", path, "--as"];
        let (kind, engine) = format.split_once('/').unwrap_or((format, ""));
        options.push(kind);
        if !engine.is_empty() {
            options.extend(["--engine", engine]);
        }
        match self.call("emit", &options) {
            0 => {}
            2 => return None,
            code => panic!("{:?} as {format}: exit code {code}", self.arguments),
        }

        let text = String::from_utf8_lossy(&std::fs::read(path).unwrap()).into_owned();
        match kind {
            "promela" => Some(spin(&text, limits)),
            "smv" => Some(nusmv(&text, limits)),
            "chc" => Some(z3(&text, limits)),
            "aiger" => Some(abc(&text, path)),
            "c-standalone" => Some(standalone(&text)),
            _ => c_verifier(&text, engine, limits),
        }
    }

    /// Describes each result that differs from the expected one. The exports are written to `path`.
    fn mismatches(&self, path: &str) -> Vec<String> {
        let mut found = Vec::new();
        let code = self.call("check", &[]);
        if !(if self.is_proved { code == 0 } else { matches!(code, 1 | 3) }) {
            found.push(format!("{:?}: exit code {code}", self.arguments));
        }

        let expected = if self.is_proved { Outcome::Success } else { Outcome::Failure };
        for format in FORMATS {
            let is_listed = self.formats.contains(&format);
            // A tool may never end on a correct program, and one random run need not find an error.
            if !is_listed && (self.is_proved || format == "c-standalone") {
                continue;
            }
            let limits =
                if is_listed { Limits::default() } else { Limits { time: SHORT_TIME, ..Limits::default() } };
            let outcome = self.outcome(format, path, limits);
            if outcome != Some(expected) && (is_listed || outcome == Some(Outcome::Success)) {
                found.push(format!("{:?} as {format}: {outcome:?}", self.arguments));
            }
        }
        found
    }
}

/// Runs the cases whose file names start with `group`. There must be at least `count`.
fn assert_cases(group: &str, count: usize) {
    let list = std::fs::read_to_string(root().join(FOLDER).join("cases.txt")).unwrap();
    let cases: Vec<Case<'_>> = list.lines().filter(|line| line.starts_with(group)).map(Case::parse).collect();
    assert!(cases.len() >= count);

    let path = folder(&format!("export-commands-{group}")).join("export");
    let mismatches: Vec<String> =
        cases.iter().flat_map(|case| case.mismatches(path.to_str().unwrap())).collect();
    assert!(mismatches.is_empty(), "{mismatches:#?}");
}

/// Returns the arguments of each command for `tool` in a header, with `file` in the place of `FILE`.
fn commands(text: &str, tool: &str, file: &str) -> Vec<Vec<String>> {
    let mut found = Vec::new();
    for line in text.lines() {
        let command = line.trim_start_matches([' ', '*', '-', ';']);
        if let Some(arguments) = command.strip_prefix(&format!("{tool} "))
            && arguments.contains("FILE")
        {
            found.push(arguments.replace("FILE", file).split(' ').map(str::to_owned).collect());
        }
    }
    found
}

/// Runs a command on a program, and returns its output. That is empty if the time is up.
fn output(text: &str, tool: &str, file: &str, arguments: &[String], limits: Limits) -> String {
    let mut session = Session::within(limits);
    session.write(file, text);
    session.run(tool, arguments).map(|output| output.stdout + &output.stderr).unwrap_or_default()
}

/// Interprets an output by the words for success, which the header must explain, and for failure.
fn read(header: &str, output: &str, success: &str, failure: &str) -> Outcome {
    assert!(header.contains(success), "the header does not explain `{success}`");
    if output.contains(failure) {
        Outcome::Failure
    } else if output.contains(success) {
        Outcome::Success
    } else {
        Outcome::NoVerdict
    }
}

/// Runs the last search in the header, which is the one for the selected property.
fn spin(text: &str, limits: Limits) -> Outcome {
    let mut all = commands(text, "spin", "m.pml").into_iter();
    let search = all.rfind(|arguments| arguments[0] == "-search").unwrap();
    read(text, &output(text, "spin", "m.pml", &search, limits), "errors: 0", "errors: 1")
}

/// Reads only the verdict on the selected property, and not that of a separate invariant about runtime errors.
fn nusmv(text: &str, limits: Limits) -> Outcome {
    let printed = output(text, "NuSMV", "m.smv", &commands(text, "NuSMV", "m.smv")[0], limits);
    let kind = if text.contains("LTLSPEC") { "-- specification" } else { "-- " };
    let mut verdicts = printed.lines().filter(|line| line.starts_with(kind));
    read(text, verdicts.next().unwrap_or_default(), "is true", "is false")
}

fn z3(text: &str, limits: Limits) -> Outcome {
    let printed = output(text, "z3", "m.smt2", &commands(text, "z3", "m.smt2")[0], limits);
    read(text, &printed, "sat", "unsat")
}

fn abc(text: &str, path: &str) -> Outcome {
    let circuit = format!("{path}.aig");
    std::fs::rename(path, &circuit).unwrap();
    let arguments = &commands(text, "berkeley-abc", &circuit)[0];
    let script = arguments[1..].join(" ").replace('"', "");
    let printed = tools::output(tools::program("berkeley-abc").args([&arguments[0], &script]));
    read(text, &printed, "Property proved", "was asserted")
}

fn c_verifier(text: &str, tool: &str, limits: Limits) -> Option<Outcome> {
    let arguments = commands(text, tool, "m.c").into_iter().next()?;
    let printed = output(text, tool, "m.c", &arguments, limits);
    Some(read(text, &printed, "VERIFICATION SUCCESSFUL", "VERIFICATION FAILED"))
}

fn standalone(text: &str) -> Outcome {
    assert!(text.contains("Exit code 0 is no proof"));
    let mut session = Session::new();
    session.write("m.c", text);
    assert_eq!(session.output("gcc", &commands(text, "gcc", "m.c")[0]), "");
    match session.run("./prog", &[""; 0]).unwrap().code {
        Some(0) => Outcome::Success,
        Some(1) => Outcome::Failure,
        _ => Outcome::NoVerdict,
    }
}

#[test]
#[ignore = "runs all verifiers"]
fn a_bug_at_step_25_is_found() {
    assert_cases("late", 5);
}

#[test]
#[ignore = "runs all verifiers"]
fn a_runtime_error_is_found() {
    assert_cases("fault", 16);
}

#[test]
#[ignore = "runs all verifiers"]
fn large_numbers_are_exact_or_rejected() {
    assert_cases("large", 5);
}

#[test]
#[ignore = "runs all verifiers"]
fn an_unreachable_runtime_error_costs_no_proof() {
    assert_cases("sound", 6);
}

#[test]
#[ignore = "runs Z3 and MONA"]
fn a_verification_condition_covers_runtime_errors() {
    for (guard, is_proof) in [("x < 1", true), ("true", false)] {
        let text = format!(
            "component P {{ }} system many P; var x: 0..1 = 0; var alarm: bool = false;
            action up() when {guard} {{ x += 1; }} error rings = alarm;"
        );
        let export = |format| run_with(&["emit", "-", "-p", "rings", "--as", format], &text).output;

        let printed = output(&export("smt"), "z3", "m.smt2", &["m.smt2".to_owned()], Limits::default());
        assert!(printed.contains("unsat") && !printed.contains("error"), "{printed}");
        assert_eq!(printed.lines().all(|line| line != "sat"), is_proof, "{printed}");

        let printed = output(&export("mona"), "mona", "m.mona", &["m.mona".to_owned()], Limits::default());
        assert_eq!(printed.contains("Formula is unsatisfiable"), is_proof, "{printed}");
    }
}
