//! Limits and signals hold for every command on every hostile input, and for code that checks no budget.
//!
//! The exact thresholds are unit-tested beside the supervisor. The bounds here leave room for a busy machine, and
//! are still far below what any of these inputs takes without supervision.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Duration;

use itertools::iproduct;
use paramcheck_test_support::process::{Process, Watched};
use paramcheck_test_support::{corpus, root, scale};
use pretty_assertions::assert_eq;
use serde_json::Value;

use super::{HERMAN, MUX, command, file, folder, run, schema, with_enough_time};

/// Inputs that take minutes or gigabytes in some phase of some command.
fn hostile_inputs() -> Vec<PathBuf> {
    let mut inputs = Vec::new();
    for language in ["labs", "rcheck", "rewriting"] {
        let folder = format!("tests/cases/{language}/limits");
        inputs.extend(corpus::models(&folder).iter().map(|name| root().join(&folder).join(name)));
    }
    assert!(inputs.len() >= 20);
    inputs
}

/// Every command that processes a model, which is named `MODEL` here.
const CALLS: &[&str] = &[
    "MODEL --json",
    "MODEL --why",
    "MODEL --size 40",
    "MODEL --simulate 100 --max-steps 100",
    "explore MODEL --json",
    "explore MODEL --max-size 60",
    "instances MODEL --max-size 500 --json",
    "crosscheck MODEL --max-size 60 --json",
    "step MODEL",
    "step MODEL --size 40",
    "draw MODEL -o out.svg",
    "emit MODEL --as smv -o out.smv",
    "emit MODEL --as mona",
    "emit MODEL --as lts",
    "emit MODEL --as promela -o out.pml",
    "replay MODEL /dev/zero",
    "certify MODEL /dev/zero --json",
    "report MODEL -o out.html",
    "test .",
    "api check",
    "api report",
    "api step",
];

/// A sample of the pairs of an input and a call, from the pair `first` on. In the short mode, each call occurs
/// about once, each time with another input.
fn combinations(first: usize) -> impl Iterator<Item = (PathBuf, &'static str)> {
    let pairs = iproduct!(hostile_inputs(), CALLS.iter().copied());
    scale::every(CALLS.len() as u64 + 1, 3, pairs.skip(first))
}

const MEMORY_MIB: u64 = 60;

/// The resources that a process had used when it was last seen.
#[derive(Debug, Default)]
struct Used {
    peak_mib: u64,
    /// The processor time of its busiest thread.
    seconds: u64,
}

/// Waits for `child` to end, and kills it once it is clear that no limit holds.
fn observe(child: &mut Process, mut on_poll: impl FnMut(&Process)) -> (Option<i32>, Used) {
    let read = |pid: u32, name: &str| fs::read_to_string(format!("/proc/{pid}/{name}")).unwrap_or_default();
    let mut used = Used::default();
    loop {
        let status = read(child.id(), "status");
        let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.split_whitespace().next());
        used.peak_mib = peak.map_or(used.peak_mib, |kib| kib.parse::<u64>().unwrap() >> 10);
        for stat in super::signals::of_threads(child, "stat") {
            let ticks = stat.rsplit(") ").next().and_then(|fields| fields.split(' ').nth(11));
            used.seconds = used.seconds.max(ticks.map_or(0, |ticks| ticks.parse::<u64>().unwrap() / 100));
        }
        if let Some(status) = child.try_wait().unwrap() {
            return (status.code(), used);
        }
        if used.seconds > 10 || used.peak_mib > 2000 {
            child.kill().unwrap();
        }
        on_poll(child);
        std::thread::sleep(Duration::from_millis(2));
    }
}

/// Runs `call` on `model` in a folder of its own, and checks that it ends cleanly within the limits.
fn check_call(call: &str, model: &Path, limits: &[&str], on_poll: impl FnMut(&Process), scratch: &str) {
    let streams = folder(&format!("{scratch}-streams"));
    let folder = folder(scratch);
    let name = model.file_name().unwrap().to_str().unwrap();
    let text = fs::read_to_string(model).unwrap();
    file(&folder, name, &text);
    if call.starts_with("test") {
        file(&folder, "expected.toml", format!("[\"{name}\"]\ndeadlock = \"proved\"\n"));
    }
    let request = serde_json::json!({ "model": { "name": name, "text": text } });
    let input = if call.starts_with("api") { format!("{request}\n") } else { "random 1000\n".to_owned() };
    let arguments: Vec<&str> =
        call.split(' ').map(|word| if word == "MODEL" { name } else { word }).collect();
    let mut child = command(&[&arguments, limits].concat())
        .current_dir(&folder)
        .env("TMPDIR", &folder)
        .stdin(fs::File::open(file(&streams, "input", input)).unwrap())
        .stdout(fs::File::create(streams.join("output")).unwrap())
        .stderr(Stdio::null())
        .spawn_watched()
        .unwrap();
    let (code, used) = observe(&mut child, on_poll);
    let context = format!("{call} {limits:?} on {name}: {code:?}, {used:?}");
    assert!(matches!(code, Some(0..=3 | 130)), "{context}");
    assert!(used.seconds < 3 && used.peak_mib < 2 * MEMORY_MIB + 30, "{context}");
    let output = fs::read_to_string(streams.join("output")).unwrap();
    if call.contains("--json") && !output.is_empty() {
        schema::assert_valid("Document", &serde_json::from_str(&output).expect(&context));
    }
    if call.starts_with("api") {
        assert!(output.lines().all(|line| serde_json::from_str::<Value>(line).is_ok()), "{context}");
    }
    for entry in fs::read_dir(&folder).unwrap() {
        let left = entry.unwrap().file_name().into_string().unwrap();
        let is_input = left == name || left == "expected.toml";
        assert!(is_input || arguments.contains(&left.as_str()), "{context}: {left} remains");
    }
}

#[test]
fn every_command_keeps_its_limits_on_hostile_input() {
    let limits = ["--time-limit", "0.15", "--memory-limit", &MEMORY_MIB.to_string()];
    for (model, call) in combinations(0) {
        check_call(call, &model, &limits, |_| (), "hostile-limits");
    }
}

#[test]
fn every_command_obeys_sigterm_on_hostile_input() {
    for (model, call) in combinations(CALLS.len() / 2) {
        let mut polls = 0;
        let terminate = |child: &Process| {
            polls += usize::from(super::signals::catches_signals(child));
            if polls == 20 {
                Command::new("kill").args(["-TERM", &child.id().to_string()]).status_watched().unwrap();
            }
        };
        check_call(call, &model, &["--memory-limit", &MEMORY_MIB.to_string()], terminate, "hostile-signal");
    }
}

/// A named pipe. Opening it blocks forever, where no budget can be checked.
fn pipe(folder: &Path, name: &str) -> String {
    let path = folder.join(name).to_str().unwrap().to_owned();
    assert!(Command::new("mkfifo").arg(&path).status_watched().unwrap().success());
    path
}

#[test]
fn results_of_earlier_files_survive() {
    let stuck = pipe(&folder("supervisor-files"), "stuck.rs");
    let call = |limit: &str| run(&[MUX, &stuck, HERMAN, "--error", "lost", "--json", "--time-limit", limit]);
    let run = with_enough_time(call, |run| run.output.contains("\"proved\""));
    let document: Value = serde_json::from_str(&run.output_of(3)).unwrap();
    assert_eq!(document["stopped"]["reason"], "time-limit");
    assert_eq!(document["results"][0]["verdict"], "proved");
    assert_eq!(document["files"][1]["diagnostics"][0]["code"], "E0504");
    assert_eq!(document["files"][2]["file"], HERMAN);
}

#[test]
fn results_survive_although_they_are_not_reported_yet() {
    let stuck = pipe(&folder("supervisor-verdict"), "trace.json");
    let call = |limit: &str, style| {
        run(&[
            HERMAN,
            style,
            "--error",
            "one",
            "--error",
            "deadlock",
            "--trace",
            &stuck,
            "--time-limit",
            limit,
        ])
    };
    let output = with_enough_time(|limit| call(limit, "-q"), |run| run.code == 1).output_of(1);
    let lines: Vec<&str> = output.lines().collect();
    assert!(lines[0].starts_with("violated  one is reachable"), "{output}");
    assert_eq!(lines[1..], ["unknown   deadlock, for all sizes: the time limit was reached"]);
    let output = with_enough_time(|limit| call(limit, "--json"), |run| run.code == 1).output_of(1);
    let document: Value = serde_json::from_str(&output).unwrap();
    assert!(document["results"][0]["trace"]["steps"].is_array(), "{output}");
    assert_eq!(document["results"][1]["unknown"]["reason"], "time-limit");
}

#[test]
fn a_report_that_cannot_be_finished_prints_its_verdicts() {
    let stuck = pipe(&folder("supervisor-report"), "report.html");
    let call = |limit: &str| run(&["report", MUX, "--output", &stuck, "--time-limit", limit]);
    let line = format!("{MUX}: proved    deadlock\n");
    let errors = with_enough_time(call, |run| run.errors.contains(&line)).errors_of(3);
    assert!(errors.contains(&line) && errors.contains("the time limit was reached"), "{errors}");
}

#[test]
fn a_document_with_very_many_open_properties_is_well_formed() {
    let errors: String = (0..60_000).map(|number| format!("error e{number} = #busy >= 2;\n")).collect();
    let model = file(&folder("supervisor-many"), "many.rs", format!("{}{errors}", super::RING));
    // `run` parses the document.
    let run = run(&[&model, "--json", "--time-limit", "1"]);
    assert!(matches!(run.code, 1 | 3), "{}: {}", run.code, run.errors);
    let document: serde_json::Value = serde_json::from_str(&run.output).unwrap();
    let listed = document["results"].as_array().unwrap().len() as u64;
    let reported = listed + document["unlisted_results"].as_u64().unwrap_or(0);
    // On a slow machine, the limit is reached before the properties are known.
    assert!(reported >= 60_000 || reported == 0, "{reported}");
}

/// Results that are kept until the end of the call take memory, and are lost if there is no time to print them.
#[test]
fn json_results_are_printed_as_they_are_found() {
    use std::io::{BufRead, BufReader};
    // The second model never arrives.
    let mut command = super::command(&[MUX, "-", "--json", "--time-limit", "100"]);
    let piped = std::process::Stdio::piped;
    let mut child = command.stdin(piped()).stdout(piped()).spawn_watched().unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    let is_proved = lines.any(|line| line.unwrap().contains(r#""verdict": "proved""#));
    child.kill().unwrap();
    assert!(is_proved && child.wait().unwrap().code().is_none(), "the call ended before it printed");
}

#[test]
fn a_file_size_limit_leaves_no_temporary_file() {
    let folder = folder("supervisor-file-size");
    let mut shell = Command::new("sh");
    shell.args(["-c", r#"ulimit -f 1 && exec "$0" draw "$1" --output "$2/out.svg""#]);
    shell.args([env!("CARGO_BIN_EXE_paramcheck"), MUX]).arg(&folder).current_dir(env!("CARGO_MANIFEST_DIR"));
    assert!(super::output(shell.output_watched().unwrap()).errors_of(2).contains("cannot write"));
    assert_eq!(fs::read_dir(folder).unwrap().count(), 0);
}

#[test]
fn memory_is_limited_where_no_budget_is_checked() {
    let errors = run(&["certify", MUX, "/dev/zero", "--memory-limit", "50"]).errors_of(3);
    assert!(errors.contains("the memory limit was reached"), "{errors}");
}

#[test]
fn without_a_limit_the_available_memory_is_the_limit() {
    let mut shell = Command::new("sh");
    shell.args(["-c", r#"ulimit -v 1000000 && exec "$0" certify "$1" /dev/zero"#]);
    shell.args([env!("CARGO_BIN_EXE_paramcheck"), MUX]).current_dir(env!("CARGO_MANIFEST_DIR"));
    let errors = super::output(shell.output_watched().unwrap()).errors_of(3);
    assert!(errors.contains("the memory limit was reached"), "{errors}");
}

#[test]
fn limits_on_virtual_memory_hold_despite_a_larger_memory_limit() {
    for option in ["-v", "-d"] {
        let mut shell = Command::new("sh");
        shell.args(["-c", r#"ulimit "$2" 1000000 && exec "$0" certify "$1" /dev/zero --memory-limit 4000"#]);
        shell.args([env!("CARGO_BIN_EXE_paramcheck"), MUX, option]).current_dir(env!("CARGO_MANIFEST_DIR"));
        let errors = super::output(shell.output_watched().unwrap()).errors_of(3);
        assert!(errors.contains("the memory limit was reached"), "{option}: {errors}");
    }
}

#[test]
fn every_engine_works_within_a_limit_on_virtual_memory() {
    let script = r#"ulimit "$1" 4194304 && exec "$0" examples/ring.rs --size 3..6 --engine "$2""#;
    for option in ["-v", "-d"] {
        for engine in ["explicit", "bdd", "ic3"] {
            let mut shell = Command::new("sh");
            shell.args(["-c", script, env!("CARGO_BIN_EXE_paramcheck"), option, engine]);
            shell.current_dir(env!("CARGO_MANIFEST_DIR"));

            let run = super::output(shell.output_watched().unwrap());
            assert_eq!(run.code, 0, "{option}, {engine}: {run:?}");
        }
    }
}

#[test]
fn a_reader_that_does_not_read_cannot_keep_the_process_alive() {
    let call = ["emit", MUX, "--as", "pnml", "--size", "200", "--time-limit", "0.5"];
    let mut child = command(&call).spawn_watched().unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(3));
}

#[test]
fn a_signal_names_the_files_that_it_leaves_unchecked() {
    use std::io::{BufRead, BufReader};
    // The second model never arrives.
    let mut command = super::command(&[MUX, "-", "examples/ring.rs"]);
    let piped = std::process::Stdio::piped;
    let mut child = command.stdin(piped()).stdout(piped()).stderr(piped()).spawn_watched().unwrap();
    let _input = child.stdin.take();
    let mut output = BufReader::new(child.stdout.take().unwrap());
    output.read_line(&mut String::new()).unwrap();
    assert!(
        Command::new("kill").args(["-TERM", &child.id().to_string()]).status_watched().unwrap().success()
    );
    let errors = String::from_utf8(child.wait_with_output().unwrap().stderr).unwrap();
    assert!(errors.contains("examples/ring.rs: interrupted"), "{errors}");
}
