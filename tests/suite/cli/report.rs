//! `paramcheck report`: what is written where. What the pages show is tested in a browser, in `web/`.

use std::fs;

use itertools::Itertools;
use pretty_assertions::assert_eq;

use super::{RING, file, folder, run};

#[test]
fn markdown_has_verdicts_and_evidence() {
    let models = ["examples/philosophers/alt-philo-sym.rs", "examples/ccs/2pc.ccs"];
    let run = run(&["report", models[0], models[1], "--format", "markdown", "--time-limit", "3600"]);
    insta::assert_snapshot!(run.output_of(0));
}

#[test]
fn a_name_brings_no_markup_and_fills_no_gap() {
    let model = file(&folder("report-name"), "<img src=x>{{script}}.rs", RING);
    let html = run(&["report", &model]).output_of(0);
    assert!(html.contains("<title>&lt;img src=x&gt;{{script}}.rs</title>"));
    assert!(!html.contains("<img src=x>"));
    assert!(html.len() < 1_000_000);
}

#[test]
fn a_site_has_a_page_for_each_model_even_a_broken_one() {
    let folder = folder("report-site");
    file(&folder, "good.rs", RING);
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
