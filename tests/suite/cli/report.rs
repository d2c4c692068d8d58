//! The files that `paramcheck report` writes. Browser tests in `web/` cover the content of the pages.

use std::fs;
use std::io::Read;

use itertools::Itertools;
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
fn a_site_has_a_page_for_each_model_even_a_broken_one() {
    let folder = folder("report-site");
    file(&folder, "good.rs", include_str!("../../cases/rewriting/commands/served.rws"));
    file(&folder, "broken.rs", "component {");
    let site = folder.join("site");
    let run = run(&["report", folder.to_str().unwrap(), "--output", site.to_str().unwrap()]);
    assert_eq!(run.code, 2);
    assert!(run.errors.contains("broken.rs:1:"), "{}", run.errors);
    let pages = fs::read_dir(site).unwrap().map(|entry| entry.unwrap().file_name()).sorted().collect_vec();
    assert_eq!(pages, ["broken-rs.html", "good-rs.html", "index.html"]);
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
fn a_page_that_cannot_be_written_leaves_no_site() {
    let folder = folder("report-blocked");
    let models = ["a.rs", "b.rs"].map(|name| file(&folder, name, RING));
    let site = folder.join("site");
    let call = || run(&["report", folder.to_str().unwrap(), "--output", site.to_str().unwrap()]).errors_of(2);
    fs::create_dir_all(site.join("b-rs.html")).unwrap();
    assert!(call().contains("is a folder"));
    fs::remove_dir(site.join("b-rs.html")).unwrap();
    fs::hard_link(&models[1], site.join("index.html")).unwrap();
    assert!(call().contains("is an input"));
    assert_eq!(fs::read_dir(&site).unwrap().count(), 1);
}

#[test]
fn a_signal_leaves_no_site() {
    let folder = folder("report-signal");
    file(&folder, "a.rs", "component {");
    file(&folder, "b.labs", ENDLESS);
    let site = folder.join("site");
    let call =
        ["report", folder.to_str().unwrap(), "--output", site.to_str().unwrap(), "--time-limit", "3600"];
    let mut child = command(&call).spawn_watched().unwrap();
    // The diagnostic of the first model shows that the work has begun.
    let mut errors = child.stderr.take().unwrap();
    errors.read_exact(&mut [0]).unwrap();
    rustix::process::kill_process(rustix::process::Pid::from_child(&child), rustix::process::Signal::INT)
        .unwrap();
    let errors = std::io::read_to_string(errors).unwrap();
    assert_eq!(child.wait().unwrap().code(), Some(130));
    assert!(errors.ends_with("interrupted: the report was not written\n") && !site.exists(), "{errors}");
}
