//! Transcripts: the console blocks of the documents and of `tests/transcripts` are run and compared.
//!
//! A console block has lines `$ COMMAND`, each followed by its output. A shell runs it in a scratch folder that links
//! to the repository's folders. Times, amounts of memory and column widths may differ. A line `…` or `...` matches
//! any lines, and `…` at the end of a line matches its rest. In `tests/transcripts`, a last line `[exit N]` gives an
//! exit code other than 0.
//!
//! A page may ask its reader to type a model. If the paragraph before a code block ends with one of the
//! [`INSTRUCTIONS`], the block is written to the scratch folder before the next command runs.
//!
//! Each page is one test, which is in the thorough tier unless the page has the line [`QUICK`]. Every command runs.
//! The blocks directly below a line [`NEEDS_OTHERS`] form a second test, which is ignored by default. Only they see Z3.
//! In the output, `$PWD` stands for the scratch folder. That of the page [`UPSTREAM`] also has every upstream model.
//!
//! `PARAMCHECK_UPDATE=1` rewrites the output on the selected pages wherever it differs.

use std::fs;
use std::ops::Range;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{LazyLock, Mutex};

use paramcheck_test_support::process::Watched;
use paramcheck_test_support::scale::Tier;
use paramcheck_test_support::{root, upstream};

use super::harness::{Test, functions};
use crate::common::files::project_files;
use crate::common::program::folder;

const TRANSCRIPTS: &str = "tests/transcripts";
const UPSTREAM: &str = "tests/transcripts/upstream.md";
const QUICK: &str = "<!-- quick tier -->";
const NEEDS_OTHERS: &str = "<!-- needs other programs -->";

pub(crate) fn tests() -> Vec<Test> {
    let mut tests = functions![output_is_compared_line_by_line];
    let mut commands = 0;
    for page in project_files().into_iter().filter(|path| path.ends_with(".md")) {
        let lines = lines_of(&page);
        let calls = calls(&page, &lines);
        commands += calls.len();

        if calls.iter().any(|call| call.needs == Needs::OtherPrograms) {
            let page = page.clone();
            tests.push(Test::ignored(format!("{page}#others"), move || check(&page, Needs::OtherPrograms)));
        }
        if calls.iter().any(|call| call.needs == Needs::Shell) {
            let tier = if lines.iter().any(|line| line == QUICK) { Tier::Quick } else { Tier::Thorough };
            let needs_upstream = page == UPSTREAM;
            let test = Test::new(page.clone(), tier, move || check(&page, Needs::Shell));
            tests.push(test.with_upstream(needs_upstream));
        }
    }
    assert!(commands > 900, "only {commands} commands were found");
    tests
}

/// The programs that a command needs besides ours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Needs {
    Shell,
    OtherPrograms,
}

/// A command of a console block.
struct Call {
    command: String,
    needs: Needs,
    /// The lines of the page that show its output.
    output: Range<usize>,
}

fn calls(page: &str, lines: &[String]) -> Vec<Call> {
    let mut calls = Vec::<Call>::new();
    let mut is_console = false;
    let mut is_open = false;
    let mut needs = Needs::Shell;
    for (number, line) in lines.iter().enumerate() {
        let next = number + 1;
        if line.trim() == "```console" {
            assert_eq!(line, "```console", "{page}:{next}: the fence must have no spaces around it");
            let has_command = lines.get(next).is_some_and(|first| first.starts_with("$ "));
            assert!(has_command, "{page}:{next}: a console block must start with `$ COMMAND`");
        }

        match (line.strip_prefix("$ "), calls.last_mut()) {
            _ if line.starts_with("```") => {
                is_console = line == "```console";
                is_open = false;
                let is_marked = lines[..number].last().is_some_and(|above| above == NEEDS_OTHERS);
                needs = if is_marked { Needs::OtherPrograms } else { Needs::Shell };
            }
            (Some(command), _) if is_console => {
                calls.push(Call { command: command.to_owned(), needs, output: next..next });
                is_open = true;
            }
            (None, Some(call)) if is_open && call.output.is_empty() && call.command.ends_with('\\') => {
                *call = Call { command: format!("{}\n{line}", call.command), needs, output: next..next };
            }
            (None, Some(call)) if is_open => call.output.end = next,
            _ => {}
        }
    }
    calls
}

/// Normalizes a line by removing times, amounts of memory and column widths, which vary between runs.
fn normal(line: &str) -> String {
    let words: Vec<_> = line.split_whitespace().collect();
    let mut result: Vec<&str> = Vec::new();
    for word in &words {
        let unit = word.trim_end_matches(')');
        let measured = result.last().is_some_and(|last| {
            let number = last.trim_start_matches('(');
            !number.is_empty() && number.chars().all(|c| c.is_ascii_digit() || c == '.')
        });
        if matches!(unit, "ms" | "s" | "min" | "MiB") && measured {
            result.pop();
        } else {
            result.push(word);
        }
    }
    result.join(" ")
}

/// Whether the printed lines match those on the page.
fn agrees(shown: &[String], printed: &[String]) -> bool {
    let Some((first, rest)) = shown.split_first() else { return printed.is_empty() };
    if matches!(first.trim(), "…" | "...") {
        return (0..=printed.len()).any(|skipped| agrees(rest, &printed[skipped..]));
    }
    let Some((line, others)) = printed.split_first() else { return false };
    let is_equal = match first.strip_suffix('…') {
        Some(beginning) => normal(line).starts_with(&normal(beginning)),
        None => normal(line) == normal(first),
    };
    is_equal && agrees(rest, others)
}

/// Creates a scratch folder with links to the repository's folders.
fn scratch_folder(name: &str) -> PathBuf {
    let place = folder(name);
    for seen in ["examples", "tests", "docs"] {
        symlink(root().join(seen), place.join(seen)).unwrap();
    }
    place
}

/// A folder with a link to every program on the `PATH` except Z3, which a check uses without being asked.
static PROGRAMS_WITHOUT_Z3: LazyLock<PathBuf> = LazyLock::new(|| {
    let links = folder(&format!("programs-{}", std::process::id()));
    for source in std::env::split_paths(&std::env::var_os("PATH").unwrap()) {
        for program in fs::read_dir(source).into_iter().flatten().flatten() {
            let link = links.join(program.file_name());
            if program.file_name() != "z3" && !link.is_symlink() {
                symlink(program.path(), link).unwrap();
            }
        }
    }
    links
});

/// The lines that a command prints on both streams.
fn execute(Call { command, needs, .. }: &Call, place: &Path, with_exit_code: bool) -> Vec<String> {
    let program = Path::new(env!("CARGO_BIN_EXE_paramcheck")).parent().unwrap();
    let others = match needs {
        Needs::Shell => PROGRAMS_WITHOUT_Z3.display().to_string(),
        Needs::OtherPrograms => std::env::var("PATH").unwrap(),
    };
    let path = format!("{}:{others}", program.display());
    let mut shell = Command::new("sh");
    shell.args(["-c", &format!("{{ {command}\n}} 2>&1")]).env("PATH", &path).current_dir(place);
    for variable in ["NO_COLOR", "CLICOLOR", "CLICOLOR_FORCE", "COLUMNS"] {
        shell.env_remove(variable);
    }
    let output = shell.stdin(Stdio::null()).output_watched().unwrap();
    let absolute = place.canonicalize().unwrap().display().to_string();
    let printed = String::from_utf8(output.stdout).unwrap().replace(&absolute, "$PWD");
    let mut lines: Vec<_> = printed.lines().map(str::to_owned).collect();
    if with_exit_code && !output.status.success() {
        lines.push(format!("[exit {}]", output.status.code().unwrap()));
    }
    lines
}

fn lines_of(page: &str) -> Vec<String> {
    fs::read_to_string(root().join(page)).unwrap().lines().map(str::to_owned).collect()
}

/// A function that computes the new text of a file from its old text and a code block.
type Edit = fn(&str, &str) -> String;

/// The phrases that ask the reader to edit a file. Each is followed by the file's name in backquotes and a colon.
const INSTRUCTIONS: [(&str, Edit); 3] = [
    ("Save this as", |_, block| block.to_owned()),
    ("Append this to", |old, block| format!("{old}\n{block}")),
    ("Use this as the component in", |old, block| {
        let (before, rest) = old.split_once("component ").expect("the model has a component");
        let (_, after) = rest.split_once("\n}\n").expect("the component ends with a line `}`");
        format!("{before}{block}{after}")
    }),
];

/// Applies the edits that the given lines of a page ask for to the files in `place`.
fn apply_edits(lines: &[String], place: &Path) {
    for (number, window) in lines.windows(3).enumerate() {
        let instruction = window[0].strip_suffix("`:").and_then(|start| start.rsplit_once(" `"));
        if !window[2].starts_with("```") {
            continue;
        }
        let Some((phrase, name)) = instruction else { continue };
        if let Some((_, edit)) = INSTRUCTIONS.iter().find(|(known, _)| phrase.ends_with(known)) {
            let inside = lines[number + 3..].iter().take_while(|line| !line.starts_with("```"));
            let block = inside.fold(String::new(), |text, line| text + line + "\n");
            let path = place.join(name);
            let old = fs::read_to_string(&path).unwrap_or_default();
            fs::write(path, edit(&old, &block)).unwrap();
        }
    }
}

/// Runs the commands of a page, and returns those whose output differs from the page, each with that output.
fn differences(page: &str, needs: Needs) -> Vec<(Call, Vec<String>)> {
    let place = scratch_folder(&format!("{}-{needs:?}", page.replace('/', "-")));
    if page == UPSTREAM {
        for name in upstream::HASHES.keys() {
            symlink(upstream::resolve(&format!("{}/{name}", upstream::FOLDER)), place.join(name)).unwrap();
        }
    }

    let is_test = page.starts_with(TRANSCRIPTS);
    let lines = lines_of(page);
    let mut found = Vec::new();
    let mut next_line = 0;
    for call in calls(page, &lines) {
        apply_edits(&lines[next_line..call.output.start], &place);
        next_line = call.output.end;
        if call.needs == needs {
            let printed = execute(&call, &place, is_test);
            if !agrees(&lines[call.output.clone()], &printed) {
                found.push((call, printed));
            }
        }
    }
    found
}

fn rewrite(page: &str, needs: Needs) {
    // The two tests of a page must not rewrite it at the same time.
    static REWRITING: Mutex<()> = Mutex::new(());
    let _guard = REWRITING.lock();

    let mut lines = lines_of(page);
    for (call, printed) in differences(page, needs).into_iter().rev() {
        lines.splice(call.output, printed);
    }
    fs::write(root().join(page), lines.join("\n") + "\n").unwrap();
}

fn check(page: &str, needs: Needs) {
    if std::env::var("PARAMCHECK_UPDATE").is_ok_and(|value| value == "1") {
        return rewrite(page, needs);
    }

    let mut wrong = Vec::new();
    for (call, printed) in differences(page, needs) {
        wrong.push(format!("{page}:{}\n$ {}\n{}\n", call.output.start, call.command, printed.join("\n")));
    }
    assert!(wrong.is_empty(), "these commands print something else:\n{}", wrong.join("\n"));
}

fn output_is_compared_line_by_line() {
    let lines = |text: &str| text.lines().map(str::to_owned).collect::<Vec<_>>();
    let printed = lines("a  (1.5 ms)\nproved  b\nc");
    assert!(agrees(&lines("a (12 s)\nproved b\nc"), &printed));
    assert!(agrees(&lines("a (12 s)\n…\nc"), &printed));
    assert!(agrees(&lines("a …\nproved…\n..."), &printed));
    assert!(!agrees(&lines("a (12 s)\nproved b"), &printed));
    assert!(!agrees(&lines("a (12 s)\nviolated b\nc"), &printed));
    assert!(!agrees(&lines("…\nd"), &printed));
}
