//! The files that `paramcheck report` writes. Browser tests in `web/` cover the content of the pages.

use std::fs;
use std::io::Read;

use paramcheck_test_support::process::Watched;
use pretty_assertions::assert_eq;

use super::serve::ENDLESS;
use super::{RING, command, file, folder, run};

#[test]
fn file_names_are_escaped() {
    let model = file(&folder("report-name"), "<img src=x>{{script}}.rs", RING);
    let html = run(&["report", &model]).output_of(0);
    assert!(html.contains("<title>&lt;img src=x&gt;{{script}}.rs</title>"));
    assert!(!html.contains("<img src=x>"));
    assert!(html.len() < 1_000_000);
}

#[test]
fn a_report_has_a_section_for_each_model_even_a_broken_one() {
    let folder = folder("report-folder");
    file(&folder, "good.rs", include_str!("../../cases/rewriting/commands/served.rws"));
    file(&folder, "broken.rs", "component {");
    let report = folder.join("report.html");
    let run = run(&["report", folder.to_str().unwrap(), "--output", report.to_str().unwrap()]);
    assert_eq!(run.code, 2);
    assert!(run.errors.contains("broken.rs:1:"), "{}", run.errors);
    let html = fs::read_to_string(report).unwrap();
    assert!(html.contains("<h2>broken.rs</h2>") && html.contains("<h2>good.rs</h2>"));
}

#[test]
fn a_wrong_call_overwrites_nothing() {
    let folder = folder("report-wrong");
    let [model, other, old] = ["model.txt", "other.rs", "old.html"].map(|name| file(&folder, name, RING));
    for (input, output) in [(&*model, &model), (&model, &other), ("no-such.rs", &old), ("n=3", &old)] {
        run(&["report", input, "--output", output]).errors_of(2);
        assert_eq!(fs::read_to_string(output).unwrap(), RING);
    }
}

#[test]
fn a_signal_leaves_no_report() {
    let folder = folder("report-signal");
    file(&folder, "a.rs", "component {");
    file(&folder, "b.labs", ENDLESS);
    let report = folder.join("report.html");
    let call =
        ["report", folder.to_str().unwrap(), "--output", report.to_str().unwrap(), "--time-limit", "3600"];
    let mut child = command(&call).spawn_watched().unwrap();
    // The diagnostic of the first model shows that the work has begun.
    let mut errors = child.stderr.take().unwrap();
    errors.read_exact(&mut [0]).unwrap();
    rustix::process::kill_process(rustix::process::Pid::from_child(&child), rustix::process::Signal::INT)
        .unwrap();
    let errors = std::io::read_to_string(errors).unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(130));
    assert!(errors.ends_with("interrupted: the report was not written\n") && !report.exists(), "{errors}");
}
