//! Child processes on every system: a solver ends with its check, and a worker that fails is reported as such.
//!
//! This program also plays the children, so that no shell is needed. The solver leaves its work to a process of its
//! own, which connects to the test. The connection closes when that process ends.

use std::hint::black_box;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::{Command, ExitCode, Stdio};
use std::time::Duration;
use std::{env, fs, thread};

use paramcheck_test_support::process::{Process, Watched};
use serde_json::json;

use super::harness::{Test, functions};
use super::programs::{FAILING_WORKERS, SOLVER, duplicate};
use crate::common::client::Editor;
use crate::common::program::{RING, command, file, folder, output};

/// The variables that give the solver the address of the test, and the number of MiB to use.
const ADDRESS: &str = "SOLVER_ADDRESS";
const MEBIBYTES: &str = "SOLVER_MEBIBYTES";
/// A model that only Z3 could prove.
const MODEL: &str = "var x, y: nat = 0; action raise() { x += 1; y += 2; } invariant double = y == 2 * x;";
/// The exit code of a worker that fails.
const FAILURE: u8 = 77;
/// Only a failing test waits this long.
const PATIENCE: Duration = Duration::from_secs(120);

pub(crate) fn tests() -> Vec<Test> {
    functions![
        a_canceled_check_leaves_no_solver,
        a_solver_ends_at_the_memory_limit,
        the_solver_of_a_python_environment_is_found,
        the_editor_reports_a_failed_worker,
        the_page_reports_a_failed_worker,
    ]
}

/// The `main` of a solver that never replies.
pub(super) fn solver() -> ExitCode {
    if env::args().nth(1).as_deref() != Some("work") {
        io::stdin().read_line(&mut String::new()).unwrap();
        Command::new(env::current_exe().unwrap()).arg("work").stdin(Stdio::null()).status_watched().unwrap();
        return ExitCode::FAILURE;
    }

    let mut test = TcpStream::connect(env::var(ADDRESS).unwrap()).unwrap();
    let mebibytes: usize = env::var(MEBIBYTES).unwrap().parse().unwrap();
    let memory = vec![1_u8; mebibytes << 20];
    let _ = test.read(&mut [0]);
    black_box(memory);
    ExitCode::FAILURE
}

/// The `main` of a paramcheck whose workers fail at once.
pub(super) fn failing_workers() -> ExitCode {
    if env::args().nth(1).as_deref() == Some("api") {
        return ExitCode::from(FAILURE);
    }
    paramcheck::cli::run(paramcheck::languages::ALL, env::args_os().collect()).into()
}

/// Like [`start`], and lets the command find the solver.
fn with_solver(mut command: Command, mebibytes: usize) -> (Process, thread::JoinHandle<TcpStream>) {
    command.env("PARAMCHECK_TOOLS", SOLVER.parent().unwrap());
    start(command, mebibytes)
}

/// Starts a command whose Z3 is [`solver`]. Returns it with a thread that waits for the solver's connection.
fn start(mut command: Command, mebibytes: usize) -> (Process, thread::JoinHandle<TcpStream>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    command.env(ADDRESS, listener.local_addr().unwrap().to_string());
    command.env(MEBIBYTES, mebibytes.to_string());
    (command.spawn_watched().unwrap(), thread::spawn(move || listener.accept().unwrap().0))
}

/// Waits until the solver has connected.
fn connection(accepting: thread::JoinHandle<TcpStream>) -> TcpStream {
    let begin = std::time::Instant::now();
    while !accepting.is_finished() {
        assert!(begin.elapsed() < PATIENCE, "the solver was not started");
        thread::sleep(Duration::from_millis(10));
    }
    accepting.join().unwrap()
}

#[track_caller]
fn assert_ends(mut solver: TcpStream) {
    solver.set_read_timeout(Some(PATIENCE)).unwrap();
    let end = solver.read(&mut [0]).map_err(|error| error.kind());
    assert!(
        matches!(end, Ok(0) | Err(io::ErrorKind::ConnectionReset)),
        "the solver is still running: {end:?}"
    );
}

fn a_canceled_check_leaves_no_solver() {
    let mut worker = command(&["api", "check", "--time-limit", "3600"]);
    worker.env("PARAMCHECK_ATTACHED", "1").stdin(Stdio::piped());
    let (mut worker, accepting) = with_solver(worker, 0);
    let mut input = worker.stdin.take().unwrap();
    writeln!(input, "{}", json!({ "model": { "name": "m.rws", "text": MODEL } })).unwrap();
    let solver = connection(accepting);

    // Both servers cancel a check in this way.
    drop(input);
    assert_eq!(worker.wait_with_output().unwrap().status.code(), Some(130));
    assert_ends(solver);
}

fn a_solver_ends_at_the_memory_limit() {
    let model = file(&folder("solver-memory"), "m.rws", MODEL);
    // The solver must start below the limit. Wine loads all of this program into both of its processes, over 100 MiB each.
    let (check, accepting) = with_solver(command(&[&model, "--engine", "z3", "--memory-limit", "500"]), 550);
    let solver = connection(accepting);

    let printed = output(check.wait_with_output().unwrap()).output_of(3);
    assert!(printed.contains("Z3 reached the memory limit"), "{printed}");
    assert_ends(solver);
}

/// The layout is that which `pip install paramcheck[z3]` leaves.
fn the_solver_of_a_python_environment_is_found() {
    let environment = folder("python-environment");
    let install = |program: &Path, place: &str| {
        let link = environment.join(place).join(program.file_name().unwrap());
        fs::create_dir_all(environment.join(place)).unwrap();
        duplicate(program, &link);
        link
    };
    let ours =
        install(env!("CARGO_BIN_EXE_paramcheck").as_ref(), if cfg!(windows) { "Scripts" } else { "bin" });
    install(&SOLVER, "bin");

    let mut check = Command::new(ours);
    check.args([&file(&environment, "m.rws", MODEL), "--engine", "z3"]).stdout(Stdio::null());
    check.env("PATH", "").env_remove("PARAMCHECK_TOOLS");
    let (mut check, accepting) = start(check, 0);
    drop(connection(accepting));
    check.kill().unwrap();
    check.wait().unwrap();
}

fn the_editor_reports_a_failed_worker() {
    let mut editor = Editor::of_program(&FAILING_WORKERS);
    let diagnostics = editor.open("ring.rws", RING);
    assert_eq!(Vec::from_iter(diagnostics.iter().map(|one| &one["code"])), ["E0006"]);

    let message = diagnostics[0]["message"].as_str().unwrap();
    assert!(message.starts_with("the document could not be analyzed: the child process ended"), "{message}");
    assert!(message.contains(&format!(": {FAILURE})")), "{message}");
    editor.end();
}

fn the_page_reports_a_failed_worker() {
    let mut server = Command::new(&*FAILING_WORKERS);
    let mut server =
        server.arg("serve").stdout(Stdio::piped()).stderr(Stdio::null()).spawn_watched().unwrap();
    let address = BufReader::new(server.stdout.take().unwrap()).lines().next().unwrap().unwrap();
    let (host, home) = address.strip_prefix("http://").unwrap().split_once('/').unwrap();

    let responses = ["gallery", "check"].map(|call| {
        let mut stream = TcpStream::connect(host).unwrap();
        let request =
            format!("POST /{home}api/v1/{call} HTTP/1.0\r\nHost: {host}\r\nContent-Length: 2\r\n\r\n{{}}");
        stream.write_all(request.as_bytes()).unwrap();
        io::read_to_string(stream).unwrap()
    });
    server.kill().unwrap();
    server.wait().unwrap();

    for response in responses {
        assert!(response.contains("the worker process ended without a result"), "{response}");
        assert!(response.contains(&format!(": {FAILURE})")), "{response}");
    }
}
