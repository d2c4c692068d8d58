//! Helpers that run the program.

use std::ffi::OsStr;
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use paramcheck_test_support::process::Watched;

use super::schema;

/// Traps prove `deadlock`; `lost` needs both traps and mutexes. The model has a warning about a state that is
/// never entered.
pub(crate) const THIEF: &str = "tests/cases/rewriting/classic/loose-mutex-thief.rws";
/// A model in which `deadlock`, `critical` and `lost` are proved.
pub(crate) const MUX: &str = "tests/cases/rewriting/classic/mux-array.rws";
/// A model in which `one` is violated with two components.
pub(crate) const HERMAN: &str = "tests/cases/rewriting/classic/herman-ring.rws";

/// The output and exit code of a run of the program.
#[derive(Debug)]
pub(crate) struct Run {
    /// Standard output, times redacted.
    pub output: String,
    /// Standard error.
    pub errors: String,
    /// The exit code.
    pub code: i32,
}

impl Run {
    /// Returns standard output. Asserts the exit code, and that standard error is empty.
    #[track_caller]
    pub(crate) fn output_of(self, code: i32) -> String {
        assert_eq!((self.code, self.errors.as_str()), (code, ""), "{}", self.output);
        self.output
    }

    /// Like [`Run::output_of`], but standard error must contain warnings and no errors.
    #[cfg(feature = "mona")]
    #[track_caller]
    pub(crate) fn output_beside_warnings(self, code: i32) -> String {
        assert_eq!(self.code, code, "{}", self.errors);
        assert!(self.errors.starts_with("warning[") && !self.errors.contains("error"), "{}", self.errors);
        self.output
    }

    /// Returns standard error. Asserts the exit code, and that standard output is empty.
    #[track_caller]
    pub(crate) fn errors_of(self, code: i32) -> String {
        assert_eq!((self.code, self.output.as_str()), (code, ""), "{}", self.errors);
        self.errors
    }
}

/// A command that runs the program in the repository's root, without the user's terminal settings.
pub(crate) fn command(arguments: &[impl AsRef<OsStr>]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_paramcheck"));
    command.args(arguments).current_dir(env!("CARGO_MANIFEST_DIR"));
    for variable in ["NO_COLOR", "CLICOLOR", "CLICOLOR_FORCE", "CI", "COLUMNS", "TERM"] {
        command.env_remove(variable);
    }
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// Splits a call into arguments. An argument with spaces is in double quotes.
pub(crate) fn arguments(call: &str) -> impl Iterator<Item = &str> {
    call.split('"').enumerate().flat_map(|(position, part)| match position % 2 {
        0 => part.split_whitespace().collect(),
        _ => vec![part],
    })
}

/// Runs the program without input.
pub(crate) fn run(arguments: &[impl AsRef<OsStr>]) -> Run {
    checked(arguments, finish(command(arguments)))
}

/// Runs the program with `input` on standard input.
pub(crate) fn run_with(arguments: &[impl AsRef<OsStr>], input: impl AsRef<[u8]>) -> Run {
    let mut command = command(arguments);
    let mut child = command.stdin(Stdio::piped()).spawn_watched().unwrap();
    match child.stdin.take().unwrap().write_all(input.as_ref()) {
        // The program may reject the call and exit before it reads any input.
        Err(error) if error.kind() == std::io::ErrorKind::BrokenPipe => {}
        written => written.unwrap(),
    }
    checked(arguments, output(child.wait_with_output().unwrap()))
}

/// Returns `run`. With `--json`, first asserts that the output is one document that conforms to the schema.
pub(crate) fn checked(arguments: &[impl AsRef<OsStr>], run: Run) -> Run {
    if arguments.iter().any(|argument| argument.as_ref() == "--json") && !run.output.is_empty() {
        let document = serde_json::from_str(&run.output).expect("one JSON document");
        schema::assert_valid("Document", &document);
    }
    run
}

/// Repeats a call with increasing time limits until `is_enough` accepts a run, or else returns the last run.
/// This makes a test independent of the machine's speed.
pub(crate) fn with_enough_time(call: impl Fn(&str) -> Run, is_enough: impl Fn(&Run) -> bool) -> Run {
    ["0.25", "1", "4", "16", "64"].into_iter().map(&call).find(is_enough).unwrap_or_else(|| call("256"))
}

/// Runs a [`command`], whose streams may have been redirected.
pub(crate) fn finish(mut command: Command) -> Run {
    output(command.spawn_watched().unwrap().wait_with_output().unwrap())
}

pub(crate) fn output(output: std::process::Output) -> Run {
    Run {
        output: redact(&String::from_utf8(output.stdout).unwrap()),
        errors: String::from_utf8(output.stderr).unwrap(),
        code: output.status.code().unwrap_or(-1),
    }
}

/// Replaces each time before a closing parenthesis, as in `(trap, 1.2 ms)`, by `TIME`.
pub(crate) fn redact(text: &str) -> String {
    let redact = |part: &str| {
        let number = part.strip_suffix(" ms)").or(part.strip_suffix(" s)"))?;
        let before = number.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.');
        (before != number).then(|| format!("{before}TIME)"))
    };
    text.split_inclusive(')').map(|part| redact(part).unwrap_or_else(|| part.to_owned())).collect()
}

/// A fresh folder for the files of one test.
pub(crate) fn folder(name: &str) -> PathBuf {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("cli-{name}"));
    let _ = fs::remove_dir_all(&path);
    fs::create_dir_all(&path).unwrap();
    path
}

/// Writes a file in `folder`, and returns its path.
pub(crate) fn file(folder: &Path, name: &str, contents: impl AsRef<[u8]>) -> String {
    let path = folder.join(name);
    fs::write(&path, contents).unwrap();
    path.to_str().unwrap().to_owned()
}

/// A token ring: `deadlock` and `exclusion` are proved, `moved` is violated.
pub(crate) const RING: &str = "\
component Node {
  states idle, busy;
  init idle;
  busy -out-> idle;
  idle -in-> busy;
}

Ring() <- new x, y . <out(y) in(x)> (Chain(x, y));
Chain(x, y) <- <out(x) in(y)> (Node(x), Node[busy](y));
Chain(x, z) <- new y . <out(x) in(y)> (Node(x), Chain(y, z));

error exclusion = #busy >= 2;
error moved = #idle >= 2 & #busy == 1;
";
