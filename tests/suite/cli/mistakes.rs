//! The diagnostics for the mistakes of a new user, collected in `tests/cases/*/mistakes`.

use std::fmt::Write;

use paramcheck_test_support::root;

use super::{command, finish};

#[test]
fn common_mistakes_get_helpful_messages() {
    let folders =
        ["rewriting", "ccs"].map(|language| root().join(format!("tests/cases/{language}/mistakes")));
    let mut files: Vec<_> =
        folders.iter().flat_map(|folder| std::fs::read_dir(folder).unwrap()).map(Result::unwrap).collect();
    files.retain(|file| file.file_name() != "expected.toml");
    files.sort_by_key(|file| file.file_name());
    assert_eq!(files.len(), 101);
    let mut text = String::new();
    for file in files {
        let name = file.file_name().into_string().unwrap();
        let mut command = command(&[&name, "--quiet"]);
        command.current_dir(file.path().parent().unwrap());
        let run = finish(command);
        let _ = write!(text, "=== {name}: {}\n{}{}", run.code, run.errors, run.output);
    }
    insta::assert_snapshot!("messages", text);
}
