//! External programs that tests run: finding them, scratch folders, and sessions that use recorded outputs.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use paramcheck_backends::backend::Output;
use xxhash_rust::xxh3::xxh3_64;

use super::records;
use super::records::{RECORDS, Records};
use crate::process::Watched;
use crate::root;

/// A folder that is removed when it is dropped: programs write into the folder they run in.
pub struct Scratch(PathBuf);

#[allow(clippy::new_without_default, reason = "it creates a folder")]
impl Scratch {
    /// Creates an empty folder.
    pub fn new() -> Scratch {
        static NUMBER: AtomicUsize = AtomicUsize::new(0);
        let number = NUMBER.fetch_add(1, Ordering::Relaxed);
        let folder = std::env::temp_dir().join(format!("paramcheck-{}-{number}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        Scratch(folder)
    }

    /// The path of the folder.
    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// A command for a program installed by `tests/tools/install`, or else found on the `PATH`. Panics if it is
/// missing. Tests that need external programs are ignored by default.
pub fn program(name: &str) -> Command {
    Command::new(path_of(name))
}

fn path_of(name: &str) -> PathBuf {
    let own = root().join("target/tools");
    let paths = std::env::var_os("PATH").unwrap_or_default();
    let mut folders = std::iter::once(own).chain(std::env::split_paths(&paths));
    let found = folders.find_map(|folder| Some(folder.join(name)).filter(|path| path.is_file()));
    found.unwrap_or_else(|| {
        panic!("this test runs {name}, which is not installed: see tests/tools/install and .ci/run")
    })
}

/// Runs a command, and returns both output streams.
pub fn output(command: &mut Command) -> String {
    let output = command.stdin(Stdio::null()).output_watched().unwrap();
    String::from_utf8_lossy(&output.stdout).into_owned() + &String::from_utf8_lossy(&output.stderr)
}

/// The name and version of an installed tool, as in `z3-4.8.12`.
fn versioned(tool: &str) -> String {
    static KNOWN: Mutex<BTreeMap<String, String>> = Mutex::new(BTreeMap::new());
    if let Some(known) = KNOWN.lock().unwrap().get(tool) {
        return known.clone();
    }
    let option = match tool {
        "spin" => "-V",
        "tcc" => "-v",
        "NuSMV" | "mona" => "-h",
        _ => "--version",
    };
    let printed = output(program(tool).arg(option));
    let is_version = |word: &&str| word.contains('.') && word.ends_with(|last: char| last.is_ascii_digit());
    let version = printed.split_whitespace().find(is_version).unwrap_or_else(|| panic!("{tool}: {printed}"));
    KNOWN.lock().unwrap().entry(tool.to_owned()).or_insert(format!("{tool}-{version}")).clone()
}

/// The resource limits of one call.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    /// Processor time, so that the load of the machine does not matter. Rounded down to whole seconds.
    pub time: Duration,
    /// The size of the address space, in bytes.
    pub memory: u64,
}

impl Default for Limits {
    /// Limits that a call only exceeds if something is wrong.
    fn default() -> Limits {
        Limits { time: Duration::from_secs(120), memory: 8 << 30 }
    }
}

/// A sequence of calls in one scratch folder. A call is skipped if its output is [recorded](super::records).
///
/// The key of a record covers everything that the output depends on: the limits, all files written so far, and
/// all calls so far with their arguments and the versions of their tools.
pub struct Session<'a> {
    records: &'a Records,
    limits: Limits,
    folder: Scratch,
    hash: u64,
    /// The skipped calls. They run before the next real call, which may need the files that they create.
    skipped: Vec<(String, Vec<String>)>,
}

#[allow(clippy::new_without_default, reason = "it creates a folder")]
impl Session<'_> {
    /// A session with the committed records and the default limits.
    pub fn new() -> Self {
        Session::within(Limits::default())
    }

    /// A session with the committed records.
    pub fn within(limits: Limits) -> Self {
        let hash = xxh3_64(format!("{} {}", limits.time.as_secs(), limits.memory).as_bytes());
        Session { records: &RECORDS, limits, folder: Scratch::new(), hash, skipped: Vec::new() }
    }

    /// Creates a file in the folder.
    pub fn write(&mut self, name: &str, text: &str) {
        let path = self.folder.path().join(name);
        assert!(!path.exists(), "a skipped call may still need the old {name}");
        fs::write(path, text).unwrap();
        self.add_to_hash(&[name, text]);
    }

    /// Runs an installed tool, or as `./NAME` a program that an earlier call created. Returns `None` if it exceeds
    /// the time limit.
    pub fn run(&mut self, tool: &str, arguments: &[impl AsRef<str>]) -> Option<Output> {
        const SIGKILL: i32 = 9;
        let arguments: Vec<String> = arguments.iter().map(|word| word.as_ref().to_owned()).collect();
        let name = if tool.starts_with("./") { tool.to_owned() } else { versioned(tool) };
        self.add_to_hash(&[&name, &arguments.join("\0")]);
        let key = format!("{name} {:016x}", self.hash);
        let output = if let Some(recorded) = self.records.get(&key) {
            self.skipped.push((tool.to_owned(), arguments));
            recorded.clone()
        } else {
            for (tool, arguments) in std::mem::take(&mut self.skipped) {
                self.execute(&tool, &arguments);
            }
            self.execute(tool, &arguments)
        };
        let output = records::append(tool, &key, output);
        (output.signal != Some(SIGKILL)).then_some(output)
    }

    /// Like [`Session::run`] for a call that must finish. Returns both output streams.
    pub fn output(&mut self, tool: &str, arguments: &[impl AsRef<str>]) -> String {
        let output = self.run(tool, arguments).unwrap_or_else(|| panic!("{tool} exceeded its time limit"));
        output.stdout + &output.stderr
    }

    fn add_to_hash(&mut self, parts: &[&str]) {
        self.hash = xxh3_64(format!("{} {}", self.hash, parts.join("\0")).as_bytes());
    }

    fn execute(&self, tool: &str, arguments: &[String]) -> Output {
        let Limits { time, memory } = self.limits;
        let script = format!("ulimit -t {} && ulimit -v {} && exec \"$@\"", time.as_secs(), memory >> 10);
        let path = if tool.starts_with("./") { PathBuf::from(tool) } else { path_of(tool) };
        let mut shell = program("sh");
        shell.args(["-c", &script, "sh"]).arg(path).args(arguments).current_dir(self.folder.path());
        shell.env("HOME", self.folder.path());
        let output = shell.stdin(Stdio::null()).output_watched().unwrap();
        let [stdout, stderr] =
            [output.stdout, output.stderr].map(|bytes| String::from_utf8_lossy(&bytes).into_owned());

        #[cfg(unix)]
        let signal = std::os::unix::process::ExitStatusExt::signal(&output.status);
        #[cfg(not(unix))]
        let signal = None;
        Output { code: output.status.code(), signal, stdout, stderr }
    }
}

#[test]
#[ignore = "runs tcc"]
fn a_record_replaces_only_a_call_with_the_same_input() {
    let compile = |records, code: i32, option: &str| {
        let mut session = Session { records, ..Session::new() };
        session.write("main.c", &format!("int main(void) {{ return {code}; }}"));
        session.output("tcc", &[option, "-o", "main", "main.c"]);
        session
    };
    let has_compiled = |session: &Session<'_>| session.folder.path().join("main").exists();
    let none = Records::new();
    let first = compile(&none, 3, "-w");
    let records = Records::from([(format!("{} {:016x}", versioned("tcc"), first.hash), Output::default())]);
    assert!(has_compiled(&first));
    assert!(has_compiled(&compile(&records, 4, "-w")));
    assert!(has_compiled(&compile(&records, 3, "-g")));
    let mut same = compile(&records, 3, "-w");
    assert!(!has_compiled(&same));
    assert_eq!(same.run("./main", &[""; 0]).unwrap().code, Some(3));
}
