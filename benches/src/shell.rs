//! Runs shell commands in the repository, and measures their processes.

use std::ffi::OsString;
use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use paramcheck_test_support::upstream;
use serde_json::Value;
use tempfile::TempDir;
use wait4::Wait4;

/// A command is repeated until it has had this number of runs, or this time in all.
const MAX_RUNS: usize = 9;
const MAX_REPEATED: Duration = Duration::from_millis(500);

/// One run of a command, including its child processes.
pub(crate) struct Run {
    pub(crate) cpu: Duration,
    pub(crate) elapsed: Duration,
    /// The peak resident memory of the largest process, in bytes.
    pub(crate) memory: u64,
    /// The exit code, unless a signal has ended the command.
    pub(crate) code: Option<i32>,
    pub(crate) output: String,
    pub(crate) errors: String,
}

impl Run {
    /// Returns the output of a command with `--json`, or `null` for other output.
    pub(crate) fn document(&self) -> Value {
        serde_json::from_str(&self.output).unwrap_or(Value::Null)
    }
}

/// The environment that `tables.toml` describes.
pub(crate) struct Shell {
    scratch: TempDir,
    path: OsString,
}

impl Shell {
    pub(crate) fn new(program: &Path) -> Shell {
        let scratch = TempDir::new().expect("a temporary folder");
        let runner = std::env::current_exe().expect("the runner has a path");
        symlink(program, scratch.path().join("paramcheck")).expect("a link");
        symlink(runner, scratch.path().join("measure")).expect("a link");

        let mut folders = vec![scratch.path().to_owned(), crate::root().join("target/tools")];
        folders.extend(std::env::split_paths(&std::env::var_os("PATH").expect("PATH is set")));
        Shell { scratch, path: std::env::join_paths(folders).expect("the paths have no colon") }
    }

    pub(crate) fn scratch(&self) -> &Path {
        self.scratch.path()
    }

    /// Runs a command once, with `words` as `$1`, `$2` and so on. An upstream model is replaced by its location.
    pub(crate) fn run(&self, command: &str, words: &[String]) -> Run {
        let streams = ["output", "errors"].map(|name| self.scratch().join(name));
        let [output, errors] = streams.each_ref().map(|path| File::create(path).expect("a temporary file"));

        let mut shell = Command::new("sh");
        shell.args(["-ec", command, "sh"]).args(words.iter().map(|word| upstream::resolve(word)));
        shell.env("PATH", &self.path).env("TMP", self.scratch());
        shell.stdin(Stdio::null()).stdout(output).stderr(errors);

        let begin = Instant::now();
        let ended = shell.spawn().and_then(Wait4::wait4).expect("the shell runs");
        let elapsed = begin.elapsed();

        let [output, errors] = streams.map(|path| fs::read_to_string(path).expect("the output is text"));
        Run {
            cpu: ended.rusage.utime + ended.rusage.stime,
            elapsed,
            memory: ended.rusage.maxrss,
            // The shell reports the signal of a child as a code above 128.
            code: ended.status.code().filter(|code| *code <= 128),
            output,
            errors,
        }
    }

    /// Like [`Shell::run`], for a command that must succeed.
    pub(crate) fn require(&self, command: &str, words: &[String]) -> Run {
        let run = self.run(command, words);
        assert_eq!(run.code, Some(0), "{command}, with {words:?}:\n{}", run.errors);
        run
    }

    /// Returns the fastest of several runs, which is the least disturbed by other programs.
    pub(crate) fn fastest(&self, command: &str, words: &[String]) -> Run {
        let begin = Instant::now();
        let mut runs = vec![self.run(command, words)];
        while runs.len() < MAX_RUNS && begin.elapsed() < MAX_REPEATED {
            runs.push(self.run(command, words));
        }
        runs.into_iter().min_by_key(|run| run.cpu).expect("there is a run")
    }
}
