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
//! `PARAMCHECK_UPDATE=FILE` rewrites the output in that file wherever it differs, and `PARAMCHECK_ONLY=FILE` checks
//! one file; the end of its path suffices, and `*.md` means all files.
//! The other tests here compare the models shown in the documents with their files.

use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use paramcheck_test_support::process::Watched;

use super::folder;

const TRANSCRIPTS: &str = "tests/transcripts";

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// The files with console blocks, by their path below the root.
fn pages() -> Vec<String> {
    let mut pages = crate::suite::tidy::project_files();
    pages.retain(|page| {
        let is_readme = page == "README.md" || page.starts_with("examples/");
        page.ends_with(".md") && (is_readme || page.starts_with("docs/") || page.starts_with(TRANSCRIPTS))
    });
    pages
}

/// A fenced block: the word after the fence, its lines, and the last model that is named above it.
struct Block {
    word: String,
    lines: Vec<String>,
    model: Option<String>,
}

fn blocks(page: &str) -> Vec<Block> {
    let text = fs::read_to_string(root().join(page)).unwrap();
    let mut blocks = Vec::new();
    let mut model = None;
    let mut lines = text.lines();
    while let Some(line) = lines.next() {
        if let Some((_, rest)) = line.rsplit_once("../examples/") {
            model = rest.split(')').next().map(|path| format!("examples/{path}"));
        } else if let Some((_, rest)) = line.rsplit_once("`examples/") {
            model = rest.split('`').next().map(|path| format!("examples/{path}"));
        }
        if let Some(word) = line.strip_prefix("```") {
            let inside = lines.by_ref().take_while(|line| !line.starts_with("```")).map(str::to_owned);
            blocks.push(Block { word: word.to_owned(), lines: inside.collect(), model: model.clone() });
        }
    }
    blocks
}

/// A command of a console block.
struct Call {
    command: String,
    /// The lines of the page that show its output.
    output: Range<usize>,
}

fn calls(lines: &[String]) -> Vec<Call> {
    let mut calls = Vec::<Call>::new();
    let mut is_console = false;
    let mut is_open = false;
    for (number, line) in lines.iter().enumerate() {
        let next = number + 1;
        match (line.strip_prefix("$ "), calls.last_mut()) {
            _ if line.starts_with("```") => (is_console, is_open) = (line == "```console", false),
            (Some(command), _) if is_console => {
                calls.push(Call { command: command.to_owned(), output: next..next });
                is_open = true;
            }
            (None, Some(call)) if is_open && call.output.is_empty() && call.command.ends_with('\\') => {
                *call = Call { command: format!("{}\n{line}", call.command), output: next..next };
            }
            (None, Some(call)) if is_open => call.output.end = next,
            _ => {}
        }
    }
    calls
}

/// Whether a command in a document needs only this program and a shell, not another verifier or a compiler.
fn is_ours(command: &str) -> bool {
    let others = ["--engine", "man -l", "| fdp", "paramcheck-certify"];
    let words = ["paramcheck ", "printf ", "sed "];
    words.iter().any(|word| command.starts_with(word)) && !others.iter().any(|other| command.contains(other))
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
        if matches!(unit, "ms" | "s" | "MiB") && measured {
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

/// The lines that a command prints on both streams.
fn execute(command: &str, place: &Path, with_exit_code: bool) -> Vec<String> {
    let program = Path::new(env!("CARGO_BIN_EXE_paramcheck")).parent().unwrap();
    let path = format!("{}:{}", program.display(), std::env::var("PATH").unwrap());
    let mut shell = Command::new("sh");
    shell.args(["-c", &format!("{{ {command}\n}} 2>&1")]).env("PATH", &path).current_dir(place);
    for variable in ["NO_COLOR", "CLICOLOR", "CLICOLOR_FORCE", "COLUMNS"] {
        shell.env_remove(variable);
    }
    let output = shell.stdin(Stdio::null()).output_watched().unwrap();
    let mut lines: Vec<_> = String::from_utf8(output.stdout).unwrap().lines().map(str::to_owned).collect();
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
        let Some((phrase, name)) = instruction.filter(|_| window[2].starts_with("```")) else { continue };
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
fn differences(page: &str) -> Vec<(Call, Vec<String>)> {
    let place = scratch_folder(&page.replace('/', "-"));
    let is_test = page.starts_with(TRANSCRIPTS);
    let lines = lines_of(page);
    let mut found = Vec::new();
    let mut next_line = 0;
    for call in calls(&lines) {
        apply_edits(&lines[next_line..call.output.start], &place);
        next_line = call.output.end;
        if is_test || is_ours(&call.command) {
            let printed = execute(&call.command, &place, is_test);
            if !agrees(&lines[call.output.clone()], &printed) {
                found.push((call, printed));
            }
        }
    }
    found
}

fn rewrite(page: &str) {
    let mut lines = lines_of(page);
    for (call, printed) in differences(page).into_iter().rev() {
        lines.splice(call.output, printed);
    }
    fs::write(root().join(page), lines.join("\n") + "\n").unwrap();
}

/// Checks or rewrites the pages of one of the [`GROUPS`].
fn check_group(group: &[&str]) {
    let update = std::env::var("PARAMCHECK_UPDATE").ok().filter(|page| page.ends_with(".md"));
    let only = update.clone().or_else(|| std::env::var("PARAMCHECK_ONLY").ok());
    let mut pages = pages();
    pages.retain(|page| only.as_ref().is_none_or(|only| only == "*.md" || Path::new(page).ends_with(only)));
    assert!(!pages.is_empty(), "there is no page {only:?}");
    pages.retain(|page| {
        GROUPS.iter().find(|parts| parts.iter().any(|part| page.contains(part))) == Some(&group)
    });
    assert!(!pages.is_empty() || only.is_some(), "no page belongs to {group:?}");
    if update.is_some() {
        return pages.iter().for_each(|page| rewrite(page));
    }
    let mut wrong = Vec::new();
    for page in pages {
        for (call, printed) in differences(&page) {
            wrong.push(format!("{page}:{}\n$ {}\n{}\n", call.output.start, call.command, printed.join("\n")));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Parts of the paths of the pages in the quick tier.
const QUICK: &[&str] = &[
    "guides/workflow",
    "docs/tutorial.md",
    "transcripts/calls",
    "transcripts/conditions",
    "transcripts/explain",
    "transcripts/fmt",
    "transcripts/new",
    "transcripts/evidence",
    "transcripts/report",
    "transcripts/processes",
    "transcripts/rcheck",
    "transcripts/labs-emit",
    "transcripts/translations",
    "transcripts/warnings",
];

macro_rules! console_blocks {
    ($($name:ident: $parts:expr,)*) => {
        /// Parts of paths, one list per test. A page belongs to the first list that has a part of its path.
        const GROUPS: &[&[&str]] = &[QUICK, $(&$parts),*];

        mod console_blocks {
            #[test]
            fn quick() {
                super::check_group(super::QUICK);
            }

            $(#[test]
            #[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
            fn $name() {
                super::check_group(&$parts);
            })*
        }
    };
}

console_blocks! {
    explanations: ["transcripts/why"],
    rewriting_systems: ["transcripts/all-sizes", "transcripts/instances"],
    agents_and_processes: ["transcripts/labs", "transcripts/equivalences"],
    evidence: ["transcripts/draw", "transcripts/liveness"],
    other_transcripts: ["transcripts/"],
    modeling_guides: ["guides/modeling", "guides/unknown"],
    other_documents: [".md"],
}

#[test]
#[ignore = "runs MONA and Spin"]
fn the_workflow_guide_shows_the_output_of_other_programs() {
    let place = scratch_folder("workflow-with-other-programs");
    let lines = lines_of("docs/guides/workflow.md");
    let calls: Vec<_> = calls(&lines).into_iter().filter(|call| !is_ours(&call.command)).collect();
    assert!(calls.len() >= 2);
    for call in calls {
        let printed = execute(&call.command, &place, false);
        assert!(agrees(&lines[call.output], &printed), "$ {}\n{}", call.command, printed.join("\n"));
    }
}

#[test]
fn commands_are_found() {
    let commands_of = |page: String| calls(&lines_of(&page)).into_iter().map(|call| call.command);
    let commands: Vec<String> = pages().into_iter().flat_map(commands_of).collect();
    assert!(commands.iter().filter(|command| is_ours(command)).count() > 300);
}

#[test]
fn transcripts_are_compared_line_by_line() {
    let lines = |text: &str| text.lines().map(str::to_owned).collect::<Vec<_>>();
    let printed = lines("a  (1.5 ms)\nproved  b\nc");
    assert!(agrees(&lines("a (12 s)\nproved b\nc"), &printed));
    assert!(agrees(&lines("a (12 s)\n…\nc"), &printed));
    assert!(agrees(&lines("a …\nproved…\n..."), &printed));
    assert!(!agrees(&lines("a (12 s)\nproved b"), &printed));
    assert!(!agrees(&lines("a (12 s)\nviolated b\nc"), &printed));
    assert!(!agrees(&lines("…\nd"), &printed));
}

/// The text of a model without the comment at its top.
fn body(text: &str) -> Vec<String> {
    let lines = text.lines().skip_while(|line| line.starts_with("//") || line.is_empty());
    lines.map(str::to_owned).collect()
}

/// Checks that each `text` block of the page is an excerpt of its model. Returns the paths of the models.
fn models_shown(page: &str) -> BTreeSet<String> {
    let mut shown = BTreeSet::new();
    for block in blocks(page).iter().filter(|block| block.word == "text") {
        let model = block.model.as_deref().unwrap_or_else(|| panic!("{page}: no model is named"));
        let body = body(&fs::read_to_string(root().join(model)).unwrap());
        let is_part = body.windows(block.lines.len()).any(|part| part == block.lines);
        assert!(is_part, "{page}: not in {model}:\n{}", block.lines.join("\n"));
        shown.insert(model.to_owned());
    }
    shown
}

#[test]
fn the_readme_shows_the_ring_without_its_comments() {
    let text = fs::read_to_string(root().join("examples/ring.rs")).unwrap();
    let code = |line: &str| line.split("//").next().unwrap().trim_end().to_owned();
    let code: Vec<_> = text.lines().map(code).filter(|line| !line.is_empty()).collect();
    let blocks = blocks("README.md");
    let shown = &blocks.iter().find(|block| block.word == "text").unwrap().lines;
    let shown: Vec<_> = shown.iter().filter(|line| !line.is_empty()).cloned().collect();
    pretty_assertions::assert_eq!(shown, code);
}

/// The models in a folder of `examples/`.
fn models(folder: &str) -> BTreeSet<String> {
    let names = fs::read_dir(root().join("examples").join(folder)).unwrap();
    names
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter(|name| name.ends_with(".rws"))
        .map(|name| format!("examples/{folder}/{name}"))
        .collect()
}

#[test]
fn the_guide_to_modeling_shows_all_its_models() {
    let mut expected = models("modeling");
    assert!(expected.len() >= 15);
    expected.extend(
        [
            "examples/ccs/observer.ccs",
            "examples/variables/alternating-bit.rws",
            "examples/variables/network.rws",
        ]
        .map(str::to_owned),
    );
    pretty_assertions::assert_eq!(models_shown("docs/guides/modeling.md"), expected);
}

#[test]
fn the_page_about_unknown_shows_its_models() {
    let shown = models_shown("docs/guides/unknown.md");
    let missing: Vec<_> = models("unknown").difference(&shown).cloned().collect();
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn the_usual_queries_about_structure_are_those_of_the_examples() {
    pretty_assertions::assert_eq!(models_shown("docs/reference/properties.md"), models("structure"));
}

#[test]
fn the_page_about_liveness_shows_its_models() {
    assert_eq!(models_shown("docs/guides/liveness.md").len(), 6);
}
