//! Signals that arrive while files are written, and input that never arrives.

use std::fs;
use std::os::unix::process::ExitStatusExt;
use std::path::Path;
use std::process::{Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use paramcheck_base::random::Random;
use paramcheck_test_support::process::{Process, Watched};
use paramcheck_test_support::scale;
use rustix::process::{Pid, Signal, kill_process};

use super::{MUX, command, file, folder};

const UNTIDY: &str = include_str!("../../cases/rewriting/commands/temp-left.rws");

/// Every termination signal, alone and in pairs as session managers send them.
const SIGNALS: [&[&str]; 5] = [&["-TERM"], &["-INT"], &["-HUP"], &["-TERM", "-HUP"], &["-INT", "-INT"]];

/// Starts the program, and resets the signal handling inherited from the test runner.
fn start(call: &[&str]) -> Process {
    let mut child = Command::new("env");
    child.args(["--default-signal=HUP,INT,TERM", env!("CARGO_BIN_EXE_paramcheck")]).args(call);
    child.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()).spawn_watched().unwrap()
}

/// Sends the signals to a program that may already have exited, and waits for it.
fn end(mut child: Process, signals: &[&str]) -> ExitStatus {
    for &signal in signals {
        let _ = Command::new("kill")
            .args([signal, &child.id().to_string()])
            .stderr(Stdio::null())
            .status_watched();
    }
    child.wait().unwrap()
}

/// Whether the program has installed its signal handlers.
pub(super) fn catches_signals(child: &Process) -> bool {
    let status = fs::read_to_string(format!("/proc/{}/status", child.id())).unwrap();
    let caught = status.lines().find_map(|line| line.strip_prefix("SigCgt:"));
    // A zombie has no such line.
    let caught = caught.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok());
    // SIGTERM, signal 15, gets its handler last.
    caught.is_some_and(|mask| mask & 1 << 14 != 0)
}

/// Waits until the program catches signals, or has ended.
fn wait_until_it_catches(child: &mut Process) {
    while child.try_wait().unwrap().is_none() && !catches_signals(child) {
        std::thread::sleep(Duration::from_millis(1));
    }
}

/// The number of the system call `read`.
const READ: &str = if cfg!(target_arch = "x86_64") { "0" } else { "63" };

/// The contents of the file `name` in `/proc`, for each thread of the program for which it can be read.
pub(super) fn of_threads(child: &Process, name: &str) -> Vec<String> {
    let threads = fs::read_dir(format!("/proc/{}/task", child.id())).into_iter().flatten().flatten();
    threads.filter_map(|thread| fs::read_to_string(thread.path().join(name)).ok()).collect()
}

/// Waits until the program, which already catches signals, blocks on its standard input.
fn wait_until_it_reads(child: &mut Process) {
    while child.try_wait().unwrap().is_none() {
        // The number of the system call, then its arguments: the first is the file descriptor.
        let calls = of_threads(child, "syscall");
        let is_reading = |call: &String| matches!(call.split(' ').collect::<Vec<_>>()[..], [READ, "0x0", ..]);
        if calls.is_empty() || calls.iter().any(is_reading) {
            return;
        }
        std::thread::sleep(Duration::from_millis(1));
    }
}

fn names(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).unwrap();
    let mut names: Vec<String> =
        entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

#[test]
fn signals_leave_whole_files_and_no_others() {
    let folder = folder("signals-fmt");
    let tidy = super::run_with(&["fmt", "-"], UNTIDY).output_of(0);
    let mut interrupted = 0;
    for round in 0..25 {
        // A signal may arrive too late, so the short mode continues until one interrupts the program.
        if round >= SIGNALS.len() && interrupted > 0 && !scale::is_long() {
            break;
        }
        let paths: Vec<String> =
            (0..100).map(|number| file(&folder, &format!("{number}.rs"), UNTIDY)).collect();
        let call: Vec<&str> =
            ["fmt", "--write"].into_iter().chain(paths.iter().map(String::as_str)).collect();
        let before = names(&folder);
        let mut child = start(&call);
        // Wait until the program is writing files. Each round waits for a different file.
        while fs::read_to_string(&paths[round]).unwrap() == UNTIDY && child.try_wait().unwrap().is_none() {}
        let code = end(child, SIGNALS[round % SIGNALS.len()]).code();
        assert!(matches!(code, Some(0 | 130)), "{code:?}");
        interrupted += usize::from(code == Some(130));
        assert_eq!(names(&folder), before);
        for path in &paths {
            let text = fs::read_to_string(path).unwrap();
            assert!(text == UNTIDY || text == tidy, "{text}");
        }
    }
    assert!(interrupted > 0);
}

#[test]
fn signals_leave_no_partial_output() {
    let folder = folder("signals-output");
    let [output, certificate] = ["output", "certificate"].map(|name| folder.join(name));
    let [output, certificate] = [&output, &certificate].map(|path| path.to_str().unwrap());
    let calls = [
        &["emit", MUX, "--as", "pnml", "--size", "9", "--output", output][..],
        &["emit", MUX, "--as", "mona", "--output", output],
        &["emit", MUX, "--as", "c", "--size", "9", "--error", "lost", "--output", output],
        &["draw", MUX, "--output", output],
        &[MUX, "--error", "lost", "--certificate", certificate],
    ];
    for (round, call) in calls.iter().cycle().take(scale::count(15, 50) as usize).enumerate() {
        let mut child = start(call);
        wait_until_it_catches(&mut child);
        std::thread::sleep(Duration::from_micros(400 * (round as u64 % 13)));
        let code = end(child, SIGNALS[round % SIGNALS.len()]).code();
        assert!(matches!(code, Some(0 | 130)), "{code:?} {call:?}");
        let left: Vec<String> =
            names(&folder).into_iter().filter(|name| name != "output" && name != "certificate").collect();
        assert!(left.is_empty(), "{left:?}");
    }
}

#[test]
fn waiting_for_input_obeys_the_time_limit() {
    let folder = folder("signals-input");
    let pipe = folder.join("pipe.rs");
    assert!(Command::new("mkfifo").arg(&pipe).status_watched().unwrap().success());
    let pipe = pipe.to_str().unwrap();
    let limit = ["--time-limit", "0.1"];
    let calls = [
        &["-"][..],
        &[pipe],
        &["explore", "-", "--size", "3"],
        &["instances", pipe, "--size", "3"],
        &["crosscheck", "-", "--max-size", "3"],
        &["-", "--language", "ccs"],
        &["-", "--size", "3"],
        &["emit", "-", "--as", "triples", "--language", "ccs"],
        &["emit", "-", "--as", "triples", "--size", "3"],
    ];
    let waiting = calls.map(|call| {
        let mut child = command(&[call, &limit].concat()).stdin(Stdio::piped()).spawn_watched().unwrap();
        // The input stays open. Partial input makes no difference.
        let mut input = child.stdin.take().unwrap();
        let _ = std::io::Write::write_all(&mut input, b"// A text that never ends.\n");
        (call, child, input)
    });
    for (call, child, input) in waiting {
        let output = child.wait_with_output().unwrap();
        drop(input);
        let errors = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(3), "{call:?}: {errors}");
        assert!(
            errors.contains("E0504") && errors.contains("the time limit was reached"),
            "{call:?}: {errors}"
        );
    }
    // Input that ends in time is read.
    let read = super::run_with(&["-", "--time-limit", "1000", "--error", "two", "-q"], UNTIDY);
    assert!(matches!(read.code, 0 | 1), "{}", read.errors);
}

/// A JSON document is printed even if no model has arrived.
#[test]
fn an_interrupted_wait_for_input_gives_a_document() {
    let calls: [&[&str]; 9] = [
        &["-"],
        &["-", "--time-limit", "1000"],
        &["-", "--why"],
        &["explore", "-", "--size", "3"],
        &["instances", "-", "--size", "3"],
        &["-", "--language", "ccs"],
        &["replay", MUX, "-"],
        &["certify", MUX, "-"],
        &["crosscheck", "-", "--max-size", "3"],
    ];

    for (round, call) in calls.into_iter().enumerate() {
        for json in [&["--json"][..], &[]] {
            let mut process = Command::new("env");
            process.args(["--default-signal=HUP,INT,TERM", env!("CARGO_BIN_EXE_paramcheck")]);
            process.args(call).args(json).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
            let mut child = process.spawn_watched().unwrap();
            let input = child.stdin.take();

            wait_until_it_catches(&mut child);
            if !json.is_empty() {
                wait_until_it_reads(&mut child);
            }
            let signal = ["-INT", "-TERM", "-HUP"][round % 3];
            assert!(
                Command::new("kill")
                    .args([signal, &child.id().to_string()])
                    .status_watched()
                    .unwrap()
                    .success()
            );

            let output = child.wait_with_output().unwrap();
            drop(input);
            assert_eq!(output.status.code(), Some(130), "{call:?} {json:?}");
            if json.is_empty() {
                assert_eq!((output.stdout, output.stderr), (Vec::new(), Vec::new()), "{call:?}");
                continue;
            }

            let document = serde_json::from_slice(&output.stdout).unwrap();
            super::schema::assert_valid("Document", &document);
            let found = &document["files"][0]["diagnostics"][0];
            assert_eq!(found["code"], "E0504", "{call:?}: {document}");
            assert!(found["message"].as_str().unwrap().contains("interrupted"), "{call:?}: {document}");
            assert_eq!(document["results"].as_array().unwrap().len(), 0, "{call:?}");
        }
    }
}

/// Sends one signal, after `delay` returns, to a program that would wait forever. Asserts that the signal ends it.
/// `wrapper` is a command that replaces itself by the program.
fn assert_ends_on(signal: Signal, wrapper: &[&str], delay: impl FnOnce(&mut Process)) {
    let mut command = Command::new("env");
    command.arg("--default-signal=HUP,INT,TERM").args(wrapper);
    command.args([env!("CARGO_BIN_EXE_paramcheck"), "certify", MUX, "-"]);
    let mut child =
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn_watched().unwrap();
    let _open_input = child.stdin.take();
    // Until `env` has started the program, the signal may be ignored.
    let name = format!("/proc/{}/comm", child.id());
    while child.try_wait().unwrap().is_none() && fs::read_to_string(&name).unwrap() != "paramcheck\n" {}
    delay(&mut child);
    kill_process(Pid::from_child(&child), signal).unwrap();
    let status = child.wait().unwrap();
    assert!(status.code() == Some(130) || status.signal() == Some(signal.as_raw()), "{status}");
}

/// `strace` pauses the program right after each handler is installed, as a scheduler might.
#[test]
#[ignore = "runs strace"]
fn a_signal_is_not_lost_while_its_handler_is_installed() {
    let strace = ["strace", "-D", "--trace=rt_sigaction", "--inject=rt_sigaction:delay_exit=30000"];
    assert_ends_on(Signal::TERM, &strace, wait_until_it_catches);
}

/// The threads load the machine, so that the programs are preempted at arbitrary points.
#[test]
#[ignore = "starts 2,000 processes"]
fn slow_signals_at_random_times_during_startup_end_the_process() {
    let send_signals = |seed| {
        let mut random = Random::new(seed);
        let mut startup = Duration::ZERO;
        assert_ends_on(Signal::TERM, &[], |child| {
            let begin = Instant::now();
            wait_until_it_catches(child);
            startup = begin.elapsed();
        });
        for signal in [Signal::TERM, Signal::INT, Signal::HUP].into_iter().cycle().take(250) {
            let delay = startup.mul_f64(random.below(1_500) as f64 / 1_000.0);
            assert_ends_on(signal, &[], |_| std::thread::sleep(delay));
        }
    };
    std::thread::scope(|scope| {
        for seed in 0..8 {
            scope.spawn(move || send_signals(seed));
        }
    });
}

#[test]
#[should_panic(expected = "sleep 1000; true")]
fn a_process_that_outlives_its_deadline_fails_the_test() {
    let mut shell = Command::new("sh");
    shell.args(["-c", "sleep 1000; true"]).stdout(Stdio::piped());
    Process::spawn(&mut shell, Duration::from_millis(50)).unwrap().wait_with_output().unwrap();
}
