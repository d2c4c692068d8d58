//! Runs the program as its users do, and measures the whole process.

use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use paramcheck::SourceFile;
use paramcheck_expected::{Case, FILE_NAME, read};

/// One run of the program.
#[derive(Clone, Copy, Debug)]
pub struct Run {
    /// From start to exit.
    pub time: Duration,
    /// The peak resident memory in KiB; 0 if the operating system does not report it.
    pub peak_kib: u64,
    /// The exit code.
    pub code: i32,
}

/// The limits at which a run is killed.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// Time from the start.
    pub time: Duration,
    /// Resident memory, in KiB.
    pub memory_kib: u64,
}

/// The top folder of the project.
pub fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the benchmarks are inside the project")
}

/// Returns the path of `paramcheck`, built with the benchmarks' profile. It is next to their folder `deps`.
pub fn program() -> PathBuf {
    let own = std::env::current_exe().expect("a benchmark has a path");
    let folder = own.parent().and_then(Path::parent).expect("the benchmark is in target/release/deps");
    let program = folder.join(format!("paramcheck{}", std::env::consts::EXE_SUFFIX));
    assert!(program.is_file(), "{} is missing: run `cargo build --release` first", program.display());
    program
}

/// Runs `paramcheck` with `arguments`, `text` on its standard input.
pub fn run(arguments: &[&str], text: &str) -> Run {
    let mut command = Command::new(program());
    command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
    watch(&mut command, text, None)
}

/// Runs a command whose streams are configured, and writes `text` to its standard input if that is piped. A
/// run that reaches a limit is killed and has the exit code -1.
pub fn watch(command: &mut Command, text: &str, limits: Option<Limits>) -> Run {
    let start = Instant::now();
    let mut child = command.spawn().expect("the program starts");
    let process = child.id();
    if let Some(mut input) = child.stdin.take() {
        input.write_all(text.as_bytes()).expect("the program reads its input");
    }
    // A separate thread polls the process, so that this thread notices its exit immediately.
    let is_over = Arc::new(AtomicBool::new(false));
    let watched = Arc::clone(&is_over);
    let watcher = std::thread::spawn(move || {
        let mut peak_kib = 0;
        let mut pause = Duration::from_micros(500);
        while !watched.load(Ordering::Relaxed) {
            peak_kib = peak(process).unwrap_or(0).max(peak_kib);
            if limits.is_some_and(|limits| start.elapsed() > limits.time || peak_kib > limits.memory_kib) {
                let _ = Command::new("kill").args(["-KILL", &process.to_string()]).status();
                break;
            }
            std::thread::sleep(pause);
            pause = (pause * 5 / 4).min(Duration::from_millis(20));
        }
        peak_kib
    });
    let status = child.wait().expect("the program can be waited for");
    let time = start.elapsed();
    is_over.store(true, Ordering::Relaxed);
    let peak_kib = watcher.join().expect("the watcher ends");
    Run { time, peak_kib, code: status.code().unwrap_or(-1) }
}

/// The processor time of all children that have ended: `cutime` and `cstime` of proc(5).
pub fn time_of_children() -> Duration {
    let stat = fs::read_to_string("/proc/self/stat").expect("this is Linux");
    let ticks = stat.split(' ').skip(15).take(2).map(|field| field.parse::<u64>().expect("a number"));
    Duration::from_millis(10 * ticks.sum::<u64>())
}

/// The peak resident memory of a process, in KiB.
fn peak(process: u32) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let line = status.lines().find(|line| line.starts_with("VmHWM:"))?;
    line.split_whitespace().nth(1)?.parse().ok()
}

/// The files that the `expected.toml` of a folder lists, each with the names of its properties.
pub fn expected(folder: &Path) -> Vec<(String, Vec<String>)> {
    let names = |case: Case| (case.file, case.results.into_iter().map(|result| result.property).collect());
    cases(folder).into_iter().map(names).collect()
}

/// The cases in the `expected.toml` of a folder.
pub fn cases(folder: &Path) -> Vec<Case> {
    let text = fs::read_to_string(folder.join(FILE_NAME)).expect("the folder has expectations");
    read(&SourceFile::new(FILE_NAME, text)).expect("they are valid").cases
}

/// Runs a command three times. Returns the run with the least CPU time, and its output, which goes to a file in
/// `folder`.
pub fn measured(folder: &std::path::Path, command: &mut Command) -> (Run, String) {
    let output = folder.join("output");
    let once = |_| {
        let before = time_of_children();
        let run = watch(command.stdout(std::fs::File::create(&output).expect("a file")), "", None);
        Run { time: time_of_children() - before, ..run }
    };
    let best = (0..3).map(once).min_by_key(|run| run.time).expect("a run");
    (best, std::fs::read_to_string(output).expect("the output is text"))
}
