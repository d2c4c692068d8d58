//! The project conventions that can be checked automatically: module docs, dependencies between crates, and links.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use paramcheck_test_support::process::Watched;
use paramcheck_test_support::{root, upstream};
use toml_edit::DocumentMut;

use crate::common::files::{project_files, project_name};

fn sources(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            sources(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            found.push(path);
        }
    }
}

/// Every Rust file of the project (`examples/ring.rs` and its stored copy are models), and its text.
fn files() -> Vec<(String, String)> {
    let root = root();
    let mut found = Vec::new();
    for folder in ["src", "crates", "mona/src", "benches", "tests"] {
        sources(&root.join(folder), &mut found);
    }
    found.retain(|path| !path.starts_with(root.join("tests/stored")));
    found.sort();
    assert!(found.len() > 400);
    found.iter().map(|path| (project_name(path), fs::read_to_string(path).unwrap())).collect()
}

#[test]
fn files_have_module_docs() {
    // Files of unit tests are next to the file that they test, and need no doc.
    let silent: Vec<_> = files()
        .into_iter()
        .filter(|(name, text)| !text.starts_with("//! ") && !name.ends_with("/tests.rs"))
        .map(|(name, _)| name)
        .collect();
    assert!(silent.is_empty(), "without a module doc: {silent:#?}");
}

#[test]
fn no_module_is_included_by_path() {
    for (name, text) in files() {
        let has_path = text.lines().any(|line| line.trim_start().starts_with("#[path"));
        assert!(!has_path, "{name}: share the module through a crate");
    }
}

#[test]
fn tests_start_processes_with_a_deadline() {
    let calls = ["spawn", "output", "status"].map(|method| format!(".{method}()"));
    for (name, text) in files() {
        if name.contains("tests") && !name.ends_with("support/src/process.rs") {
            assert!(
                !calls.iter().any(|call| text.contains(call)),
                "{name}: use `paramcheck_test_support::process::Watched`"
            );
        }
    }
}

#[test]
fn nothing_is_imported_wholesale() {
    let globs: Vec<_> = files()
        .into_iter()
        .flat_map(|(name, text)| {
            let lines: Vec<_> = text
                .lines()
                .filter(|line| line.trim_start().starts_with("pub use") && line.trim_end().ends_with("::*;"))
                .map(str::to_owned)
                .collect();
            lines.into_iter().map(move |line| (name.clone(), line))
        })
        .collect();
    assert!(globs.is_empty(), "{globs:#?}");
}

/// Returns the places where the code of the project, without its comments, has one of `patterns`.
fn lines_with(patterns: &[String]) -> Vec<String> {
    let mut found = Vec::new();
    for (name, text) in files() {
        for (number, line) in (1..).zip(text.lines()) {
            let is_comment = line.trim_start().starts_with("//");
            if !is_comment && patterns.iter().any(|pattern| line.contains(pattern)) {
                found.push(format!("{name}:{number}"));
            }
        }
    }
    found
}

#[test]
fn no_adapter_hides_a_condition() {
    let mut patterns = Vec::new();
    for adapter in ["filter", "take_if", "take_while", "skip_while", "pop_if", "pop_front_if"] {
        for closure in ["|_|", "move |_|", "|()|"] {
            patterns.push(format!(".{adapter}({closure}"));
        }
    }
    patterns.push(format!(".{}(", "inspect_err"));
    let found = lines_with(&patterns);
    assert!(
        found.is_empty(),
        "the closure ignores its argument, or has a side effect; use `if` or `match`: {found:#?}"
    );
}

#[test]
fn no_body_is_an_assignment_to_a_wildcard() {
    // The formatter puts a long body on a line of its own, after the indentation.
    let patterns = ["=>", "|", " "].map(|before| format!("{before} _ = "));
    let found = lines_with(&patterns);
    assert!(found.is_empty(), "write a block with a statement, or use `let`: {found:#?}");
}

/// The files that Git tracks. Without Git, as in an unpacked archive, these are all files of the project.
fn tracked_files() -> Vec<String> {
    let listing = Command::new("git").args(["ls-files", "-z"]).current_dir(root()).output_watched();
    let Some(output) = listing.ok().filter(|output| !output.stdout.is_empty()) else {
        return project_files();
    };
    String::from_utf8(output.stdout).unwrap().split_terminator('\0').map(str::to_owned).collect()
}

#[test]
fn no_tracked_file_is_a_model_of_another_project() {
    let mut files = tracked_files();
    files.retain(|file| root().join(file).is_file());
    assert!(files.len() > 1_000 && upstream::HASHES.len() >= 75);

    for file in files {
        let hash = upstream::hash(&root().join(&file));
        let is_listed = upstream::HASHES.values().any(|listed| *listed == hash);
        assert!(!is_listed, "{file} belongs to another project; see {}/README.md", upstream::FOLDER);
    }
}

fn manifest(folder: &str) -> DocumentMut {
    fs::read_to_string(root().join(folder).join("Cargo.toml")).unwrap().parse().unwrap()
}

fn has_doctest(text: &str) -> bool {
    let comments = text.lines().map(str::trim).filter(|line| line.starts_with("//"));
    let fences = comments.filter_map(|line| line.trim_start_matches(['/', '!', ' ']).strip_prefix("```"));
    fences.step_by(2).any(|word| ["", "rust", "no_run", "should_panic", "compile_fail"].contains(&word))
}

/// An empty test program takes seconds to build, and a test that is switched off is skipped silently.
#[test]
fn a_library_builds_exactly_the_kinds_of_tests_that_it_has() {
    let files = files();
    for folder in files.iter().filter_map(|(name, _)| name.strip_suffix("/src/lib.rs")) {
        let mut has_unit_tests = false;
        let mut has_doctests = false;
        for (_, text) in files.iter().filter(|(name, _)| name.starts_with(&format!("{folder}/src/"))) {
            has_unit_tests |= text.contains("#[test]");
            has_doctests |= has_doctest(text);
        }

        let manifest = manifest(folder);
        for (key, is_needed) in [("test", has_unit_tests), ("doctest", has_doctests)] {
            let is_on = manifest.get("lib").and_then(|lib| lib.get(key)?.as_bool()).unwrap_or(true);
            assert_eq!(is_on, is_needed, "{folder}/Cargo.toml: `lib.{key}` should be {is_needed}");
        }
    }
}

/// The crates of the workspace that each crate lists in a section of its manifest. A crate is named by its folder,
/// without `crates/`.
fn dependencies(section: &str) -> BTreeMap<String, Vec<String>> {
    let workspace = manifest(".");
    let known = workspace["workspace"]["dependencies"].as_table().unwrap();
    let folder_of = |name: &str| known.get(name)?.get("path")?.as_str().filter(|path| *path != "mona");
    let shorten = |folder: &str| folder.trim_start_matches("crates/").to_owned();
    let mut all = BTreeMap::new();
    for folder in known.iter().filter_map(|(name, _)| folder_of(name)).chain(["."]) {
        let manifest = manifest(folder);
        let names = manifest.get(section).into_iter().flat_map(|it| it.as_table().unwrap());
        all.insert(shorten(folder), names.filter_map(|(name, _)| folder_of(name)).map(shorten).collect());
    }
    assert!(all.len() > 30);
    all
}

fn group(folder: &str) -> &str {
    folder.trim_start_matches("languages/").split('/').next().unwrap()
}

/// Whether a crate is neither an engine nor a prover.
fn is_trusted(folder: &str) -> bool {
    let names = [
        "/syntax",
        "/logic",
        "/protocol",
        "/translation",
        "/rules",
        "/unfolding",
        "/certificate",
        "/cubicle",
    ];
    group(folder) == "core" || names.iter().any(|name| folder.ends_with(name))
}

#[test]
fn dependencies_follow_the_architecture() {
    for (user, used) in dependencies("dependencies") {
        for used in used {
            assert!(group(&user) != "core" || group(&used) == "core", "{user} depends on {used}");
            assert!(!is_trusted(&user) || is_trusted(&used), "{user} depends on the engine {used}");
        }
    }
}

#[test]
fn a_language_reaches_the_engines_only_through_the_checker() {
    let all = dependencies("dependencies");
    for language in ["ccs", "labs", "rcheck"] {
        let mut engines = all[&format!("languages/{language}")].clone();
        // LAbS has its own successor function.
        engines.retain(|used| {
            group(used) == "finite" && (language, used.as_str()) != ("labs", "finite/explicit")
        });
        assert!(engines.iter().eq(["finite/checker", "finite/program"]), "{language}: {engines:?}");
    }
}

#[test]
fn a_reference_semantics_is_independent_of_the_translation() {
    let is_trusted = |name: &str| {
        ["syntax", "semantics", "replication"].iter().any(|part| name.contains(&format!("/src/{part}")))
    };
    let mut files = files();
    files.retain(|(name, _)| name.starts_with("crates/languages/") && is_trusted(name));
    assert!(files.len() >= 90);

    for (name, text) in files {
        for line in text.lines().filter(|line| !line.trim_start().starts_with("//")) {
            for path in
                ["::program", "::language", "paramcheck_program", "paramcheck_checker", "paramcheck_explicit"]
            {
                assert!(!line.contains(path), "{name}: {line}");
            }
        }
    }
}

#[test]
fn an_edit_to_the_logic_recompiles_neither_the_front_end_nor_the_engine() {
    let all = dependencies("dependencies");
    let mut pending = vec![
        "rewriting/language/syntax",
        "rewriting/language/rules",
        "rewriting/language/protocol",
        "rewriting/instances/successors",
    ];
    while let Some(user) = pending.pop() {
        for used in &all[user] {
            assert_ne!(used, "rewriting/views/logic", "{user} depends on the logic");
            pending.push(used);
        }
    }
}

#[test]
fn an_edit_to_a_prover_does_not_recompile_the_test_support() {
    let all = dependencies("dependencies");
    let mut pending = vec!["rewriting/tests/support"];
    while let Some(user) = pending.pop() {
        for used in &all[user] {
            assert!(!used.contains("/provers/"), "{user} depends on {used}");
            pending.push(used);
        }
    }
}

#[test]
fn the_search_of_instances_knows_no_prover() {
    let all = dependencies("dependencies");
    let mut pending = vec!["rewriting/instances/search"];
    while let Some(user) = pending.pop() {
        for used in &all[user] {
            assert!(!used.contains("/provers/") && used != "rewriting/strategy", "{user} depends on {used}");
            pending.push(used);
        }
    }
}

/// Returns the lines of code that have one of `patterns`, in the files of the strategy whose paths start with one of `modules`.
fn in_strategy(modules: &[&str], patterns: &[&str]) -> Vec<String> {
    let patterns: Vec<_> = patterns.iter().map(|pattern| (*pattern).to_owned()).collect();
    let mut found = lines_with(&patterns);
    found.retain(|place| {
        let path = place.strip_prefix("crates/rewriting/strategy/src/");
        path.is_some_and(|path| modules.iter().any(|module| path.starts_with(module)))
    });
    found
}

#[test]
fn no_method_runs_another() {
    let found =
        in_strategy(&["methods", "views", "derivation", "facts", "table"], &["schedule::", "Scheduler"]);
    assert!(found.is_empty(), "report `Fact::Derived` or `Fact::Needs` instead: {found:#?}");
    assert!(!in_strategy(&["schedule"], &["Scheduler"]).is_empty());
}

#[test]
fn methods_share_only_facts() {
    let found =
        in_strategy(&["methods", "views", "derivation", "remarks"], &["mut Task", "mut [Task", "mut Facts"]);
    assert!(found.is_empty(), "add a `Fact` to the draft instead: {found:#?}");

    // The decider of a view caches results that depend only on that view.
    let mut found = in_strategy(&["views", "derivation"], &["RefCell", "Mutex<"]);
    found.retain(|place| !place.contains("/views/system/decider.rs"));
    assert!(found.is_empty(), "a problem is immutable: {found:#?}");
}

#[test]
fn only_the_table_says_when_a_method_begins() {
    let found = in_strategy(&["methods", "views"], &["turn.round <", "turn.round >"]);
    assert!(found.is_empty(), "give the row or the part a `first_round` instead: {found:#?}");
}

#[test]
fn the_model_of_a_protocol_is_the_lowest_layer_of_its_crate() {
    let mut files = files();
    files.retain(|(name, _)| name.starts_with("crates/rewriting/language/protocol/src/model"));
    assert!(files.len() >= 10);

    for (name, text) in files {
        let root = if name.ends_with("src/model.rs") { "super::" } else { "super::super::" };
        for line in text.lines().filter(|line| !line.trim_start().starts_with("//")) {
            for path in line.replace(root, "crate::").split("crate::").skip(1) {
                assert!(path.starts_with("model::") || path.starts_with("numbers::"), "{name}: {line}");
            }
        }
    }
}

/// Asserts that the code of one part of the adapter has none of `words`.
fn assert_adapter_lacks(part: &str, words: &[&str]) {
    let mut files = files();
    files.retain(|(name, _)| name.starts_with(&format!("crates/rewriting/adapter/src/{part}")));
    assert!(files.len() >= 10, "{part}");

    for (name, text) in files {
        for line in text.lines().filter(|line| !line.trim_start().starts_with("//")) {
            for word in line.split(|letter: char| !letter.is_alphanumeric() && letter != '_') {
                assert!(!words.contains(&word), "{name} must not use `{word}`: {line}");
            }
        }
    }
}

#[test]
fn the_report_of_the_adapter_cannot_search() {
    assert_adapter_lacks(
        "report",
        &["Budget", "Interpreter", "Problem", "Reference", "Methods", "are_unreachable"],
    );
}

#[test]
fn the_report_of_the_adapter_concludes_nothing() {
    assert_adapter_lacks("report", &["conclude", "Judge", "Provisional", "Support"]);
}

#[test]
fn an_analysis_of_the_adapter_returns_only_data() {
    let results = ["CheckResult", "Decided", "Provisional", "Status", "Verdict", "Concluded", "verdict"];
    assert_adapter_lacks("analysis", &results);
    assert_adapter_lacks("analysis", &["report", "Advice", "Detail", "Diagnostic"]);
}

#[test]
fn the_verdict_of_the_adapter_uses_neither_analyses_nor_the_report() {
    assert_adapter_lacks("verdict", &["analysis", "report"]);
}

/// Only the root, and the crates of a language itself, depend on a language or on the root.
#[test]
fn building_or_testing_one_language_compiles_no_other() {
    let all = ["dependencies", "dev-dependencies"].into_iter().flat_map(dependencies);
    for (user, used) in all.filter(|(user, _)| user != ".") {
        for used in used {
            let is_shared = ["core", "finite", "io", "tests"].contains(&group(&used));
            assert!(is_shared || group(&user) == group(&used), "{user} depends on the language {used}");
        }
    }
}

#[test]
fn the_root_has_no_engine_as_a_dev_dependency() {
    for used in &dependencies("dev-dependencies")["."] {
        let is_allowed = is_trusted(used)
            || used.contains("tests/")
            || used == "rewriting/strategy"
            || used == "rewriting/instances/search"
            || used == "finite/program";
        assert!(is_allowed, "move the tests that need {used} to a crate");
    }
}

/// The anchor that code hosting sites generate for a heading.
fn anchor(heading: &str) -> String {
    let kept = heading.trim().chars().filter(|c| c.is_alphanumeric() || matches!(c, ' ' | '-' | '_'));
    kept.map(|c| if c == ' ' { '-' } else { c }).collect::<String>().to_lowercase()
}

/// The Markdown pages for readers.
fn pages() -> Vec<PathBuf> {
    let is_page = |path: &String| {
        path.ends_with(".md")
            && (path.starts_with("docs/") || path.ends_with("README.md") || !path.contains('/'))
    };
    project_files().into_iter().filter(is_page).map(|path| root().join(path)).collect()
}

#[test]
fn links_between_documents_lead_somewhere() {
    let pages = pages();
    let mut links = 0;
    let mut broken = Vec::new();
    for page in &pages {
        let text = fs::read_to_string(page).unwrap();
        for target in text.split("](").skip(1).filter_map(|rest| rest.split(')').next()) {
            // Skip external links, and model syntax such as `Node[busy](z)`.
            let is_link = target.starts_with('#') || target.contains('.') || target.contains('/');
            if !is_link || target.contains("://") || target.contains(char::is_whitespace) {
                continue;
            }
            links += 1;
            let (file, heading) = target.split_once('#').unwrap_or((target, ""));
            let file = if file.is_empty() { page.clone() } else { page.parent().unwrap().join(file) };
            let is_there = match fs::read_to_string(&file) {
                _ if heading.is_empty() => file.exists(),
                Ok(text) => text
                    .lines()
                    .filter_map(|line| line.strip_prefix('#'))
                    .any(|line| anchor(line.trim_start_matches('#')) == heading),
                Err(_) => false,
            };
            if !is_there {
                broken.push(format!("{}: {target}", page.strip_prefix(root()).unwrap().display()));
            }
        }
    }
    assert!(links > 100, "{links}");
    assert!(broken.is_empty(), "{broken:#?}");
}
