//! The rewriting systems under `examples/`: they are tidy, and together they show the whole language. The conformance
//! suite compares their verdicts with `expected.toml`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use paramcheck_model::lower::lower;
use paramcheck_model::syntax::parse;
use paramcheck_model::syntax::print::format;
use paramcheck_model::system::System;
use paramcheck_verdict::{InvariantChoice, Status, Tuning, decide};

mod constructs;
mod index;

fn examples() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("examples")
}

/// `examples/` and the folders of rewriting systems in it, one per family.
fn folders() -> Vec<PathBuf> {
    let mut folders = vec![examples()];
    for entry in fs::read_dir(examples()).unwrap() {
        let path = entry.unwrap().path();
        // Processes, choreographies and agents are looked at elsewhere.
        let is_of_others = ["ccs", "chor", "labs", "rcheck"].iter().any(|name| path.ends_with(name));
        if path.is_dir() && !is_of_others {
            folders.push(path);
        }
    }
    folders.sort();
    folders
}

/// The models in a folder.
fn models(folder: &Path) -> BTreeSet<String> {
    let names = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().file_name());
    names
        .map(|name| name.into_string().unwrap())
        .filter(|name| name.ends_with(".rws") || name.ends_with(".rs"))
        .collect()
}

/// All models with their text, by their path below `examples/`.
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

/// The system that a model means; not even a warning is accepted.
fn system(name: &str, text: &str) -> System {
    let parsed = parse(text);
    let lowered = lower(&parsed.model);
    let diagnostics: Vec<_> = parsed.diagnostics.iter().chain(&lowered.diagnostics).collect();
    assert!(diagnostics.is_empty(), "{name}: {diagnostics:#?}");
    lowered.system.unwrap()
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
        system(&name, &text);
    }
}

#[test]
fn the_car_park_needs_bounds_of_three_or_weights() {
    let text = fs::read_to_string(examples().join("stars/car-park.rws")).unwrap();
    let system = system("car-park.rws", &text);
    let counted = |k| InvariantChoice { last_resort: vec![], exclusive: false, ..InvariantChoice::up_to(k) };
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
            assert_ne!(text, canonical, "{name} is there to show the other spelling");
        } else {
            pretty_assertions::assert_eq!(text, canonical, "{name}");
        }
    }
}

#[test]
fn every_model_explains_itself_and_is_short() {
    for (name, text) in texts() {
        assert!(text.starts_with("//") || text.starts_with("/*"), "{name} has no header");
        assert!(text.contains("Answer: "), "{name} does not say the answer");
        for (number, line) in text.lines().enumerate() {
            assert!(line.chars().count() <= 100, "{name}:{}: longer than 100 characters", number + 1);
            assert_eq!(line, line.trim_end(), "{name}:{}: space at the end", number + 1);
        }
        let lines = text.lines().count();
        assert!(lines <= 60, "{name}: {lines} lines");
    }
}

#[test]
fn every_construct_is_shown() {
    let shown: BTreeSet<_> = texts().values().flat_map(|text| constructs::of(text)).collect();
    let missing: Vec<_> = constructs::ALL.iter().filter(|construct| !shown.contains(*construct)).collect();
    assert!(missing.is_empty(), "no example shows: {missing:?}");
    let unlisted: Vec<_> = shown.iter().filter(|construct| !constructs::ALL.contains(construct)).collect();
    assert!(unlisted.is_empty(), "not in the list of constructs: {unlisted:?}");
}
