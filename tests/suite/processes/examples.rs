//! The reference semantics gives the expected results for the processes under `examples/`.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use paramcheck::SourceFile;
use paramcheck::cli::expected;
use paramcheck_process::format::format;
use paramcheck_process::load;
use paramcheck_verdict::process::schedule;

use super::{language_of, verdict};

fn folder(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("examples").join(name)
}

fn check_folder(name: &str) {
    let text = fs::read_to_string(folder(name).join("expected.toml")).unwrap();
    let cases = expected::read(&SourceFile::new(name, text)).unwrap().cases;
    let files: BTreeSet<String> = fs::read_dir(folder(name))
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter(|file| file != "expected.toml")
        .collect();
    pretty_assertions::assert_eq!(files, cases.iter().map(|case| case.file.clone()).collect::<BTreeSet<_>>());
    for case in cases {
        let file = case.file;
        let path = folder(name).join(&file);
        let text = fs::read_to_string(&path).unwrap();
        let loaded = load(&text, language_of(&path));
        assert!(loaded.diagnostics.is_empty(), "{file}: {:#?}", loaded.diagnostics);
        let system = loaded.system.unwrap();
        for result in case.results {
            let check = system.checks.iter().find(|check| check.name == result.property).unwrap();
            let found = match verdict(&system, check, schedule(&case.configuration.settings)).0 {
                "holds" => "proved",
                other => other,
            };
            assert_eq!(found, result.outcome.verdict.name(), "{file}: {}", check.name);
        }
        // Whoever edits it can have it formatted.
        let formatted = format(&text, language_of(&path)).unwrap();
        let comments = |text: &str| text.lines().filter(|line| line.trim_start().starts_with("//")).count();
        assert!(comments(&text) > 0, "{file}: without a comment");
        assert_eq!(comments(&formatted), comments(&text));
    }
}

#[test]
fn processes_have_the_right_answers() {
    check_folder("ccs");
}

#[test]
fn choreographies_have_the_right_answers() {
    check_folder("chor");
}
