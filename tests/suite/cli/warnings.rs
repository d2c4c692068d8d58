//! Every command that checks a property reports the warnings of that check, and `--deny` counts them.

use std::path::Path;

use super::{Run, command, file, finish, folder};

/// Free of deadlocks, although a `Client` can get stuck.
const STUCK: &str = include_str!("../../cases/rewriting/local/busy-server.rws");

/// The action `set` never fires.
const IDLE: &str = "component P { var on: bool = false; }
    system many P;
    action set(p: P) when p.on { p.on := true; }
    action reset(p: P) { p.on := false; }";

/// The calls that apply to any model. The first creates the `expected.toml` for the later ones.
const CALLS: [&str; 7] = [
    "test . --update",
    "test .",
    "test . --json",
    "m.rws",
    "crosscheck m.rws --max-size 2",
    "crosscheck m.rws --max-size 2 --json",
    "report m.rws -o report.html",
];

fn call(folder: &Path, line: &str) -> Run {
    let mut command = command(&Vec::from_iter(line.split(' ')));
    command.current_dir(folder);
    finish(command)
}

fn assert_reported_once(model: &str, code: &str, calls: &[&str]) {
    let folder = folder(&format!("warnings-{code}"));
    file(&folder, "m.rws", model);

    for line in calls {
        let run = call(&folder, line);
        let stream = if line.ends_with("--json") { &run.output } else { &run.errors };
        assert_eq!((run.code, stream.matches(code).count()), (0, 1), "{line}: {run:?}");

        let denied = call(&folder, &format!("{line} --deny {code}"));
        assert_eq!(denied.code, 2, "{line}: {denied:?}");
    }
}

#[test]
fn every_command_reports_an_action_that_never_fires() {
    assert_reported_once(IDLE, "W1104", &CALLS);
}

#[test]
fn every_command_reports_a_stuck_component() {
    let calls = [&CALLS[..], &["draw m.rws -p deadlock --what proof"]].concat();
    assert_reported_once(STUCK, "W1110", &calls);
}
