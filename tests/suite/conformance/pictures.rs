//! The pictures of runs. Rewriting systems and LAbS, which need sizes and parameters, have tests of their own.

use paramcheck::Settings;
use paramcheck::languages::ALL;
use paramcheck_picture::ChartStyle;
use paramcheck_test_support::picture::{check_chart, check_keys, example_paths, read, walk};
use paramcheck_test_support::{load, scale};

#[test]
fn every_step_is_shown() {
    let paths = example_paths(&["ccs", "chor", "rcp"]);
    let arrows = paths
        .iter()
        .map(|path| check_chart(path, &walk(&*load(ALL, path, &read(path), &Settings::default()), 12)));
    assert!(arrows.sum::<usize>() > 20);
}

#[test]
fn the_keys_of_a_run_are_in_the_pictures() {
    for path in scale::every(3, 1, example_paths(&["ccs", "chor", "rcp"])) {
        check_keys(&path, &*load(ALL, &path, &read(&path), &Settings::default()));
    }
}

#[test]
fn too_many_lifelines_are_rejected() {
    let model = load(ALL, "wide.ccs", &format!("system {};", ["a.0"; 61].join(" | ")), &Settings::default());
    let style = ChartStyle { is_full: true, is_animated: false };
    assert_eq!(paramcheck_picture::chart(&walk(&*model, 61), &style).unwrap_err().found, 61);
}
