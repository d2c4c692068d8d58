//! The style of the models under `examples/`. The rewriting systems must also cover the whole language between them.
//! The group `corpus::` compares the verdicts with `expected.toml`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use paramcheck::page::{Example, ModelText};
use paramcheck_rewriting_strategy::{InvariantChoice, Status, Tuning};
use paramcheck_rewriting_syntax::print::format;
use paramcheck_rewriting_test_support::NetModel;
use paramcheck_rewriting_test_verdicts::decide;
use paramcheck_test_support::corpus;

/// The maximum length of a line, in characters.
const MAX_COLUMNS: usize = 80;
/// The maximum number of lines of an example.
const MAX_LINES: usize = 80;
/// The protocols that have more.
const LONG: [&str; 5] = [
    "variables/card-payment.rws",
    "variables/raft.rws",
    "variables/multi-paxos.rws",
    "variables/lamport-mutex.rws",
    "variables/directory.rws",
];

fn examples() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("examples")
}

/// Returns `examples/` and its subfolders of rewriting systems, one per family.
fn folders() -> Vec<PathBuf> {
    let mut folders = vec![examples()];
    for entry in fs::read_dir(examples()).unwrap() {
        let path = entry.unwrap().path();
        let is_other_language = ["ccs", "chor", "labs", "rcheck"].iter().any(|name| path.ends_with(name));
        if path.is_dir() && !is_other_language {
            folders.push(path);
        }
    }
    folders.sort();
    folders
}

/// Returns the file names of the rewriting systems in a folder.
fn models(folder: &Path) -> BTreeSet<String> {
    let names = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().file_name());
    names
        .map(|name| name.into_string().unwrap())
        .filter(|name| name.ends_with(".rws") || name.ends_with(".rs"))
        .collect()
}

/// Returns the text of every rewriting system, keyed by its path relative to `examples/`.
fn texts() -> BTreeMap<String, String> {
    let mut texts = BTreeMap::new();
    for folder in folders() {
        for model in models(&folder) {
            let path = folder.join(model);
            let text = fs::read_to_string(&path).unwrap();
            let name = path.strip_prefix(examples()).unwrap().to_str().unwrap();
            texts.insert(name.replace('\\', "/"), text);
        }
    }
    texts
}

/// Returns the path and the text of every example, in any language.
fn examples_of_all_languages() -> Vec<(String, String)> {
    let paths = corpus::folders("examples")
        .into_iter()
        .flat_map(|folder| corpus::models(&folder).into_iter().map(move |model| format!("{folder}/{model}")));
    paths.map(|path| (path.clone(), corpus::read(&path).text)).collect()
}

/// Parses and lowers a model, and asserts that it has no diagnostics, not even warnings.
fn system(name: &str, text: &str) -> NetModel {
    assert_eq!(paramcheck_rewriting_protocol::lower::load(text).diagnostics, [], "{name}");
    NetModel::load(text).unwrap()
}

#[test]
fn every_family_has_a_liveness_property() {
    let texts = texts();
    for folder in folders() {
        let family = folder.strip_prefix(examples()).unwrap().to_str().unwrap();
        assert!(
            texts.iter().any(|(name, text)| name.starts_with(family) && text.contains("\nlive ")),
            "{family}"
        );
    }
}

#[test]
fn no_model_has_a_warning() {
    for (name, text) in texts() {
        if name.starts_with("variables/") || name.starts_with("deadlocks/") {
            assert_eq!(paramcheck_rewriting_protocol::lower::load(&text).diagnostics, [], "{name}");
        } else {
            system(&name, &text);
        }
    }
}

#[test]
fn the_car_park_needs_bounds_of_three_or_weights() {
    let text = fs::read_to_string(examples().join("stars/car-park.rws")).unwrap();
    let system = system("car-park.rws", &text);
    let counted = |k| InvariantChoice { last_resort: vec![], clauses: false, ..InvariantChoice::up_to(k) };
    let overfull = |invariants| {
        let tuning = Tuning { invariants, max_states: 10_000, ..Tuning::default() };
        decide(&system, &system.error_named("overfull").unwrap(), &tuning).unwrap().status
    };
    assert!(matches!(overfull(counted(2)), Status::Unknown(_)));
    assert!(matches!(overfull(counted(3)), Status::Proved(_)));
    assert!(matches!(overfull(InvariantChoice::default()), Status::Proved(_)));
}

#[test]
fn models_are_in_canonical_form() {
    for (name, text) in texts() {
        let canonical = format(&text).unwrap();
        if name == "rings/paper-spelling.rws" {
            assert_ne!(text, canonical, "{name} must keep its mathematical notation");
        } else {
            pretty_assertions::assert_eq!(text, canonical, "{name}");
        }
    }
}

#[test]
fn every_example_has_a_unique_title_and_a_source() {
    let mut titles = BTreeSet::new();
    for (name, text) in examples_of_all_languages() {
        // The gallery recognizes a title only in a header that has a `Source:` line.
        let title = Example::of(ModelText::new(&name, text)).title;
        let title = title.unwrap_or_else(|| panic!("{name}: the header needs a title and a `Source:` line"));
        let file_name = name.rsplit('/').next().unwrap();
        assert!(!title.ends_with('.') && !title.contains(file_name), "{name}: `{title}` is not a title");
        assert!(titles.insert(title), "{name}: another example has the same title");
    }
}

#[test]
fn every_rewriting_system_states_its_result() {
    for (name, text) in texts() {
        assert!(text.contains("\n// Result: "), "{name}: the header needs a `Result:` line");
    }
}

#[test]
fn every_example_is_short_and_narrow() {
    for (name, text) in examples_of_all_languages() {
        for (number, line) in (1..).zip(text.lines()) {
            assert!(line.chars().count() <= MAX_COLUMNS, "{name}:{number}: more than {MAX_COLUMNS} columns");
            assert_eq!(line, line.trim_end(), "{name}:{number}: trailing whitespace");
        }
        let lines = text.lines().count();
        assert!(lines <= MAX_LINES || LONG.iter().any(|long| name.ends_with(long)), "{name}: {lines} lines");
    }
}
