//! External verifiers as engines: real ones, and fakes that fail or report wrong verdicts.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use paramcheck_test_support::process::{Process, Watched};
use paramcheck_test_support::scale::{count, is_long};
use paramcheck_test_support::tools::Scratch;

use super::json::document_of;
use super::{Run, redact};

const TWO_PHASE: &str = "examples/ccs/2pc.ccs";
const PHILOSOPHERS: &str = "examples/philosophers/alt-philo-sym.rws";

/// Runs the program with only the tools in `folder` and the standard system programs.
pub(super) fn run_with_tools(folder: &Path, arguments: &[&str]) -> Run {
    let output = Command::new(env!("CARGO_BIN_EXE_paramcheck"))
        .args(arguments)
        .env("PARAMCHECK_TOOLS", folder)
        .env("PATH", "/usr/bin:/bin")
        .env("TMPDIR", folder)
        .stdin(Stdio::null())
        .output_watched()
        .unwrap();
    Run {
        output: redact(&String::from_utf8(output.stdout).unwrap()),
        errors: String::from_utf8(output.stderr).unwrap(),
        code: output.status.code().unwrap(),
    }
}

/// Creates a folder with an executable shell script called `name`.
pub(super) fn fake(name: &str, script: &str) -> Scratch {
    let folder = Scratch::new();
    add_fake(&folder, name, script);
    folder
}

/// Adds an executable shell script to `folder`.
pub(super) fn add_fake(folder: &Scratch, name: &str, script: &str) {
    let path = folder.path().join(name);
    fs::write(&path, format!("#!/bin/sh\n{script}\n")).unwrap();
    fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).unwrap();
}

/// Lists the files in `folder` other than the tool. Only bug reports may remain after a run.
pub(super) fn left_in(folder: &Path, tool: &str) -> Vec<String> {
    let names = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap());
    names.filter(|name| name != tool).collect()
}

/// Checks the reachable deadlock of 2PC with a fake NuSMV. Returns the reason and the text of the unknown
/// result.
fn reason_with(script: &str, more: &[&str]) -> (String, String) {
    let folder = fake("NuSMV", script);
    let arguments = ["check", TWO_PHASE, "-p", "deadlock", "--engine", "nusmv", "--json"];
    let run = run_with_tools(folder.path(), &[&arguments[..], more].concat());
    let document = document_of("check", &run, 3);
    let result = &document["results"][0];
    assert_eq!(result["verdict"], "unknown");
    assert_eq!(result["engines"][0]["unknown"], result["unknown"]);
    assert_eq!(left_in(folder.path(), "NuSMV"), Vec::<String>::new(), "{script}");
    let text = |key: &str| result["unknown"][key].as_str().unwrap().to_owned();
    (text("reason"), text("text"))
}

/// Checks 2PC with a fake tool that fails. Returns the text of the unknown result.
fn unknown_with(backend: &str, tool: &str, script: &str) -> String {
    unknown_in(&fake(tool, script), backend, script)
}

/// Like [`unknown_with`], but uses the fake tools in `folder`.
fn unknown_in(folder: &Scratch, backend: &str, script: &str) -> String {
    let arguments = ["check", TWO_PHASE, "-p", "no_rollback", "--engine", backend, "--json"];
    let run = run_with_tools(folder.path(), &arguments);
    let document = document_of("check", &run, 3);
    let reason = &document["results"][0]["unknown"];
    assert_eq!(reason["reason"], "engine-failed", "{script}: {reason}");
    reason["text"].as_str().unwrap().to_owned()
}

#[test]
fn a_proof_from_a_tool_that_crashes_does_not_count() {
    let no_proof = "(error \"line 40 column 10: proof is not available\")";
    for script in [
        "echo sat; kill -SEGV $$",
        "printf sat; exit 1",
        "echo sat; exit 139",
        "echo sat",
        "echo sat; echo '(error \"out of memory\")'; exit 101",
        "echo sat; echo '(error \"out of memory\")'; exit 1",
        &format!("echo sat; echo '{no_proof}'; kill -ABRT $$"),
        &format!("echo sat; printf '{no_proof}'; exit 1"),
    ] {
        let words = unknown_with("z3", "z3", script);
        assert!(!script.contains("SEGV") || words.contains("ended by signal 11: sat"), "{words}");
    }
    let proved = fake("z3", &format!("echo sat; echo '{no_proof}'; exit 1"));
    run_with_tools(proved.path(), &["check", TWO_PHASE, "-p", "no_rollback", "--engine", "z3"]).output_of(0);
}

#[test]
fn a_missing_output_file_is_reported() {
    let words = unknown_with("spin", "spin", "echo 'model read'");
    assert!(words.contains("spin writes no pan.c: exit code 0: model read"), "{words}");
    let folder = fake("spin", "touch pan.c");
    add_fake(&folder, "tcc", "exit 0");
    let words = unknown_in(&folder, "spin", "exit 0");
    assert!(words.contains("tcc writes no verifier: exit code 0: no output"), "{words}");
}

/// A script that prints NuSMV's output for a run with these steps.
fn claim(verdict: &str, steps: &[&str]) -> String {
    let mut text = format!("cat <<'END'\n-- invariant !(bad)  is {verdict}\n-> State: 1.1 <-\n");
    for (number, step) in steps.iter().enumerate() {
        text += &format!("-> Input: 1.{0} <-\n  step = {step}\n-> State: 1.{0} <-\n", number + 2);
    }
    text + "END"
}

#[test]
fn invalid_tool_output_is_detected() {
    let code = |script: &str| reason_with(script, &[]).0;
    // The tool prints nothing, prints garbage, fails after its verdict, or prints two verdicts.
    assert_eq!(code("exit 0"), "engine-failed");
    assert_eq!(code("head -c 100000 /dev/urandom"), "engine-failed");
    assert_eq!(code("echo '-- invariant !(bad)  is true'; exit 1"), "engine-failed");
    assert_eq!(code("echo '-- invariant a  is true'; echo '-- invariant b  is false'"), "engine-failed");
    assert_eq!(code("echo '-- invariant !(bad)  is true'; kill -9 $$"), "engine-failed");
    let (kind, words) = reason_with("echo 'no license' >&2; exit 7", &[]);
    assert_eq!(kind, "engine-failed");
    assert!(words.contains("exit code 7: no license"), "{words}");
    // The tool claims a violation with no trace, or with unknown, reordered or missing steps.
    assert_eq!(code("echo '-- invariant !(bad)  is false'"), "engine-failed");
    assert_eq!(code(&claim("false", &["t9999"])), "engine-failed");
    assert_eq!(code(&claim("false", &["tausend"])), "engine-failed");
    assert!(reason_with(&claim("false", &[]), &[]).1.contains("its run is not a counterexample"));
    let (kind, words) = reason_with(&claim("false", &["t1", "t1"]), &[]);
    assert_eq!(kind, "engine-failed");
    assert!(
        words.contains("NuSMV claims a violation, but its run is not a counterexample: step 1"),
        "{words}"
    );
}

#[test]
fn a_tool_that_exceeds_a_limit_is_killed() {
    let limited = ["--time-limit", "1"];
    // The tool and its children hang, and ignore signals.
    assert_eq!(reason_with("trap '' TERM INT; sleep 600 & sleep 600", &limited).0, "time-limit");
    // The tool writes forever.
    let (code, words) = reason_with("yes", &[]);
    assert_eq!(code, "engine-failed");
    assert!(words.contains("wrote more than 64 MiB"), "{words}");
    // The tool exhausts memory: `tail` buffers a line that never ends.
    assert_eq!(reason_with("exec tail /dev/zero", &["--memory-limit", "200"]).0, "memory-limit");
}

#[test]
fn no_child_process_survives() {
    let folder = fake("NuSMV", "sleep 321 & echo $! > ../child; sleep 321");
    let arguments = ["check", TWO_PHASE, "-p", "deadlock", "--engine", "nusmv", "--time-limit"];
    let call = |limit: &str| run_with_tools(folder.path(), &[&arguments[..], &[limit]].concat());
    assert_eq!(super::with_enough_time(call, |_| folder.path().join("child").exists()).code, 3);
    let child = fs::read_to_string(folder.path().join("child")).unwrap();
    wait_until_gone(&child);
}

/// Starts a call whose tool never ends, and waits until the tool has started a child. Resets the signal
/// handling inherited from the test runner.
fn start_endless(folder: &Path) -> Process {
    let child = Command::new("env")
        .args(["--default-signal=HUP,INT,TERM,QUIT,TSTP", env!("CARGO_BIN_EXE_paramcheck")])
        .args(["check", TWO_PHASE, "--engine", "nusmv", "--json"])
        .env("PARAMCHECK_TOOLS", folder)
        .env("TMPDIR", folder)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .spawn_watched()
        .unwrap();
    while !folder.join("begun").exists() {
        std::thread::sleep(Duration::from_millis(5));
    }
    child
}

const ENDLESS: &str = "sleep 654 & echo $$ $! > ../pids; mv ../pids ../begun; sleep 654";

fn send(signal: &str, child: &Process) {
    assert!(Command::new("kill").args([signal, &child.id().to_string()]).status_watched().unwrap().success());
}

/// After any termination signal, or several at once, the tools end and no files remain.
#[test]
fn signals_end_tools_too() {
    for signals in
        [&["-INT"][..], &["-TERM"], &["-HUP"], &["-QUIT"], &["-TERM", "-HUP", "-TERM"], &["-HUP", "-HUP"]]
    {
        let folder = fake("NuSMV", ENDLESS);
        let mut child = start_endless(folder.path());
        for signal in signals {
            send(signal, &child);
        }
        assert_eq!(child.wait().unwrap().code(), Some(130), "{signals:?}");
        let begun = fs::read_to_string(folder.path().join("begun")).unwrap();
        for pid in begun.split_whitespace() {
            wait_until_gone(pid);
        }
        let mut left = left_in(folder.path(), "NuSMV");
        left.retain(|name| name != "begun");
        assert_eq!(left, Vec::<String>::new(), "{signals:?}");
    }
}

#[test]
#[cfg(target_os = "linux")] // it reads the state of processes in `/proc`
fn tools_are_suspended_and_continued_with_the_program() {
    let folder = fake("NuSMV", &format!("trap '' TSTP; {ENDLESS}"));
    let mut child = start_endless(folder.path());
    let tools = fs::read_to_string(folder.path().join("begun")).unwrap();
    let own = child.id().to_string();
    for (signal, is_stopped) in [("-TSTP", true), ("-CONT", false), ("-TSTP", true), ("-CONT", false)] {
        send(signal, &child);
        // The shell of the tool may be waiting for a child that was stopped before it could start.
        for pid in tools.split_whitespace().skip(1).chain([own.as_str()]) {
            let begin = Instant::now();
            while fs::read_to_string(format!("/proc/{pid}/stat")).unwrap().contains(") T ") != is_stopped {
                assert!(begin.elapsed() < Duration::from_secs(60), "{signal} does not reach {pid}");
                std::thread::sleep(Duration::from_millis(5));
            }
        }
    }

    send("-TERM", &child);
    assert_eq!(child.wait().unwrap().code(), Some(130));
    tools.split_whitespace().for_each(wait_until_gone);
}

#[test]
fn a_hangup_is_ignored_under_nohup() {
    let folder = fake("NuSMV", "touch ../begun; while ! test -e ../heard; do sleep 0.01; done; exit 0");
    let mut child = Command::new("nohup")
        .arg(env!("CARGO_BIN_EXE_paramcheck"))
        .args(["check", TWO_PHASE, "-p", "deadlock", "--engine", "nusmv", "--json"])
        .env("PARAMCHECK_TOOLS", folder.path())
        .env("TMPDIR", folder.path())
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn_watched()
        .unwrap();
    while !folder.path().join("begun").exists() {
        std::thread::sleep(Duration::from_millis(5));
    }
    send("-HUP", &child);
    fs::write(folder.path().join("heard"), "").unwrap();
    // The exit code is not 130: the tool finished, and printed nothing.
    assert_eq!(child.wait().unwrap().code(), Some(3));
}

/// Waits until the process `pid` is gone or is a zombie.
fn wait_until_gone(pid: &str) {
    let state = || fs::read_to_string(format!("/proc/{}/stat", pid.trim()));
    let begin = Instant::now();
    while state().is_ok_and(|stat| !stat.contains(") Z ")) {
        assert!(begin.elapsed() < Duration::from_secs(60), "the child of a tool still runs");
        std::thread::sleep(Duration::from_millis(20));
    }
}

#[test]
fn contradictions_are_bugs() {
    // 2PC does deadlock, so this verdict is wrong.
    let folder = fake("NuSMV", "echo '-- invariant !(bad)  is true'");
    let arguments = ["check", TWO_PHASE, "-p", "deadlock", "--engine", "all"];
    let run = run_with_tools(folder.path(), &arguments);
    assert_eq!(run.code, 101, "{}", run.errors);
    assert!(run.errors.contains("nusmv proves `deadlock`, explicit refutes it"), "{}", run.errors);
    assert!(!run.output.contains("deadlock "), "{}", run.output);
    let files = left_in(folder.path(), "NuSMV");
    assert_eq!(files.len(), 1, "{files:?}");
    let text = fs::read_to_string(folder.path().join(&files[0])).unwrap();
    for part in ["MODULE main", "-- invariant !(bad)  is true", "COORD", "-p deadlock"] {
        assert!(text.contains(part), "{part}: {text}");
    }
    // The report describes the exit status of each tool in words, and has no trailing spaces.
    assert!(text.contains("NuSMV -s -source commands: exit code 0, standard output\n"), "{text}");
    assert!(!text.contains("Some(") && !text.lines().any(|line| line.ends_with(' ')), "{text}");
}

#[test]
fn a_missing_engine_is_reported() {
    let nothing = Scratch::new();
    let with = |arguments: &[&str]| {
        let output = Command::new(env!("CARGO_BIN_EXE_paramcheck"))
            .args(arguments)
            .env_remove("PARAMCHECK_TOOLS")
            .env("PATH", nothing.path())
            .output_watched()
            .unwrap();
        let text = |bytes| redact(&String::from_utf8(bytes).unwrap());
        Run { output: text(output.stdout), errors: text(output.stderr), code: output.status.code().unwrap() }
    };
    let errors = with(&["check", TWO_PHASE, "--engine", "spin", "-q"]).errors_of(2);
    assert!(errors.contains("error[E0507]: the engine spin is not installed"), "{errors}");
    assert!(errors.contains("needs spin: Debian package spin"), "{errors}");
    let all = with(&["check", TWO_PHASE, "-p", "done", "--engine", "all", "--json"]);
    let document = document_of("check", &all, 0);
    assert_eq!(document["results"][0]["engines"].as_array().unwrap().len(), 5);
    let errors = with(&["check", TWO_PHASE, "--engine", "spinn", "-q"]).errors_of(2);
    assert!(errors.contains("explicit, bdd, ic3, random, compositional, spin"), "{errors}");
}

/// Runs the program with the real verifiers.
pub(super) fn run_with_all(arguments: &[&str]) -> Run {
    let own = Path::new(env!("CARGO_MANIFEST_DIR")).join("target/tools");
    let output = Command::new(env!("CARGO_BIN_EXE_paramcheck"))
        .args(arguments)
        .env("PARAMCHECK_TOOLS", own)
        .output_watched()
        .unwrap();
    let text = |bytes| redact(&String::from_utf8(bytes).unwrap());
    Run { output: text(output.stdout), errors: text(output.stderr), code: output.status.code().unwrap() }
}

#[test]
#[ignore = "runs Spin and NuSMV"]
fn all_engines_agree() {
    let cases = [
        (&["check", TWO_PHASE][..], 1),
        (&["check", "examples/chor/repair.chor"], 1),
        (&["check", "examples/ccs/flags-only.ccs", "--fairness=strong", "-p", "somebody"], 1),
        (&["check", PHILOSOPHERS, "--size", "6"], 1),
        (&["check", "examples/ring.rs", "--tree", "Ring(Chain.2(Chain.1))", "--error", "two_tokens"], 0),
    ];
    for (arguments, code) in cases.into_iter().step_by(count(2, 1) as usize) {
        let with = |backend: &str, code| {
            let run = run_with_all(&[arguments, &["--engine", backend, "--json"]].concat());
            document_of("check", &run, code)["results"].as_array().unwrap().clone()
        };
        let native = with("explicit", code);
        for backend in ["spin", "nusmv"] {
            let rejected = backend == "spin" && arguments.contains(&"--fairness=strong");
            for (own, other) in native.iter().zip(with(backend, if rejected { 3 } else { code })) {
                assert_eq!(own["property"], other["property"]);
                assert_eq!(other["engines"][0]["engine"], backend);
                if rejected {
                    assert_eq!(other["unknown"]["reason"], "unsupported");
                    continue;
                }
                assert_eq!(own["verdict"], other["verdict"], "{backend}: {other}");
                let is_violated = other["verdict"] == "violated";
                assert_eq!(other["trace"].is_null(), !is_violated);
            }
        }
    }
}

/// Tests of the binary use no recorded outputs, so this one calls every verifier on every run.
#[test]
#[ignore = "runs Spin, NuSMV, ESBMC, CBMC and Z3"]
fn every_installed_verifier_is_called() {
    let text = "A = a.A; system A; check runs = always !terminated;";
    let path = super::file(&super::folder("all-engines"), "loop.ccs", text);
    let all = run_with_all(&["check", &path, "-p", "runs", "--engine", "all", "--json"]);
    let all = document_of("check", &all, 0);
    let backends = all["results"][0]["engines"].as_array().unwrap();
    for name in ["explicit", "bdd", "ic3", "spin", "nusmv", "esbmc", "cbmc", "z3"] {
        assert!(backends.iter().any(|one| one["engine"] == name && one["verdict"] == "proved"), "{name}");
    }
}

/// k-induction alone has no verdict on the ring of 4.
#[test]
#[ignore = "runs CBMC"]
fn cbmc_checks_the_reachable_states_of_a_small_system() {
    let ring = "tests/cases/rewriting/commands/two-keys.rws";
    let limit = "--time-limit=100";
    let run = run_with_all(&["crosscheck", ring, "--max-size=4", "--engine=cbmc", limit, "--json"]);
    let document = document_of("crosscheck", &run, 0);
    let comparisons = document["crosschecks"][0]["comparisons"].as_array().unwrap();
    assert_eq!(comparisons.len(), 2);
    for comparison in comparisons {
        assert_eq!(comparison["emulations"][0]["by_size"][3], "proved");
    }

    // It rejects those of a faulty system, and a later base case finds the counterexample.
    let philosophers = "tests/cases/rewriting/table1/alt-philo-sym.rws";
    let output = run_with_all(&[philosophers, "--size=8", "-p", "deadlock", "--engine=cbmc"]).output_of(1);
    assert!(output.contains("in 4 steps"), "{output}");
}

#[test]
#[ignore = "runs Spin"]
fn spin_finds_shortest_counterexamples() {
    // Both find a shortest counterexample.
    let trace = |engine: &str| {
        let run =
            run_with_all(&[PHILOSOPHERS, "--size", "6", "--error", "deadlock", "--engine", engine, "--json"]);
        document_of("check", &run, 1)["results"][0]["trace"]["steps"].as_array().unwrap().len()
    };
    assert_eq!(trace("spin"), trace("explicit"));
    let output = run_with_all(&[TWO_PHASE, "--engine", "spin"]).output_of(1);
    assert!(output.contains("by Spin") && output.contains("in 5 steps"), "{output}");
}

#[test]
#[ignore = "runs Spin, NuSMV, ESBMC, CBMC and Z3"]
fn each_verifier_proves_an_rcheck_property_and_finds_a_lasso() {
    let path = super::file(&super::folder("rcheck-engines"), "choice.rcp", super::rcheck::CHOICE);
    // ESBMC takes six seconds.
    for engine in ["spin", "nusmv", "z3", "cbmc"].into_iter().chain(is_long().then_some("esbmc")) {
        let document = document_of("check", &run_with_all(&[&path, "--engine", engine, "--json"]), 1);
        let [safe, live] = [0, 1].map(|at| &document["results"][at]);
        assert_eq!(
            [&safe["verdict"], &live["verdict"], &live["trace"]["end"]["kind"]],
            ["proved", "violated", "loop"]
        );
        assert_eq!(live["trace"]["steps"][0]["participants"][1]["action"], "no");
    }
}

#[test]
#[ignore = "runs Spin"]
fn spin_searches_long_runs_and_whole_states() {
    let long = "tests/cases/rewriting/searches/long-count.rws";
    for (arguments, code) in [
        (&[long, "--size", "1", "-p", "low"][..], 1),
        (&[long, "--size", "1", "--error", "high = n > 20000"], 0),
        (&["tests/cases/labs/searches/unread-variable.labs", "-p", "Ends"], 1),
    ] {
        let found = super::run(&[arguments, &["--engine", "spin", "--quiet"]].concat());
        assert_eq!(found.code, code, "{found:?}");
    }
}

#[test]
#[ignore = "runs all external verifiers"]
fn a_counterexample_may_start_in_any_initial_state() {
    let folder = super::folder("backends-initial");
    let assert_refuted = |agents: usize, coin: usize, engine: &str| {
        let text = format!(
            "system {{ spawn = Player: 1, Other: {agents} }}
            agent Player {{ interface = coin: 0..3; score: 0  Behavior = coin = {coin} -> score <- 1; score <- 2 }}
            agent Other {{ interface = x: 0..100  Behavior = x < 0 -> x <- 0 }}
            check {{ Low = always forall Player p, score of p < 2 }}"
        );
        let run = run_with_all(&[&super::file(&folder, "coin.labs", text), "-p", "Low", "--engine", engine]);
        assert_eq!(run.code, 1, "{engine}, coin {coin}: {run:?}");
    };

    for coin in [0, 2] {
        // Only Spin enumerates the initial states. The others get more than 10^10.
        assert_refuted(1, coin, "spin");
        for engine in ["z3", "nusmv", "esbmc", "cbmc"] {
            assert_refuted(5, coin, engine);
        }
    }
}
