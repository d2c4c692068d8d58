//! The diagnostics for the mistakes of a new user, collected in `tests/cases/newcomer`.

use std::fmt::Write;
use std::path::Path;

use super::{command, finish};

#[test]
fn common_mistakes_get_helpful_messages() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cases/newcomer");
    let mut names: Vec<String> = std::fs::read_dir(&folder)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .collect();
    names.retain(|name| name != "expected.toml");
    names.sort();
    assert_eq!(names.len(), 101);
    let mut text = String::new();
    for name in names {
        let mut command = command(&[&name, "--quiet"]);
        command.current_dir(&folder);
        let run = finish(command);
        let _ = write!(text, "=== {name}: {}\n{}{}", run.code, run.errors, run.output);
    }
    insta::assert_snapshot!("newcomer", text);
}
