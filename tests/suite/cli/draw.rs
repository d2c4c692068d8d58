//! `draw`: its output files, and the figures of the documents. `tests/transcripts/draw.md` covers its options.

use std::fs;

use super::{RING, file, folder, run};

#[test]
fn an_output_file_is_replaced_only_by_a_complete_picture() {
    let folder = folder("draw-output");
    let model = file(&folder, "ring.rs", RING);
    let path = file(&folder, "ring.svg", "old");
    let printed = run(&["draw", &model, "--size", "3"]).output_of(0);
    assert_eq!(run(&["draw", &model, "--size", "3", "--output", &path]).output_of(0), "");
    assert_eq!(fs::read_to_string(&path).unwrap(), printed);
    run(&["draw", &model, "--size", "3000", "--full", "--output", &path]).errors_of(2);
    assert_eq!(fs::read_to_string(&path).unwrap(), printed);
    run(&["draw", &model, "--output", &model]).errors_of(2);
    assert_eq!(fs::read_to_string(&model).unwrap(), RING);
    let errors = run(&["draw", &model, "--output", "no-such-folder/x.svg"]).errors_of(2);
    assert!(errors.contains("E0005"), "{errors}");
}

/// `PARAMCHECK_UPDATE=docs/pictures` redraws the figures. Look at them before you commit them.
#[test]
fn the_figures_of_the_documents_are_up_to_date() {
    const PHILOSOPHERS: &str = "examples/philosophers/alt-philo-sym.rws";
    const TREE: &str = "Main.1(Tree.1(Tree.1(Tree.2, Tree.2), Tree.1(Tree.2, Tree.2)))";
    const MARKING: &str = "Root#1=gone, Inner#1=wright, Inner#3=got";
    let folder = folder("draw-docs");
    // The name of a figure, its model, the property whose counterexample it shows, and further options.
    for (name, model, property, options) in [
        ("philosophers", PHILOSOPHERS, None, &[][..]),
        ("trace", PHILOSOPHERS, Some("deadlock"), &[]),
        ("deadlock", PHILOSOPHERS, Some("deadlock"), &["--what", "architecture"]),
        ("tree", "examples/trees/tree-dfs.rws", None, &["--tree", TREE, "--marking", MARKING]),
        ("crash", "examples/rings/traffic-lights-hasty.rws", Some("crash"), &[]),
        ("long-ring", "examples/hierarchies/star-ring.rws", None, &["--size", "41"]),
        ("ring", "examples/ring.rs", None, &["--size", "4"]),
        ("ring-paths", "examples/ring.rs", None, &["--what", "paths"]),
        ("ring-runs", "examples/ring.rs", None, &["--what", "paths", "--size", "4"]),
        ("peterson", "examples/ccs/peterson.ccs", None, &[]),
        ("collectives", "examples/classic/burns.rws", None, &["--size", "3"]),
        ("handover", "examples/rcheck/handover.rcp", None, &[]),
        ("alarm", "examples/rcheck/alarm.rcp", Some("2"), &[]),
        ("lock", "examples/rcheck/lock.rcp", Some("2"), &[]),
        ("harbor", "tests/cases/rcheck/models/harbor.rcp", Some("11"), &[]),
    ] {
        let trace = folder.join(format!("{name}.json")).display().to_string();
        let mut call = [&["draw", model], options].concat();
        if let Some(property) = property {
            assert_eq!(run(&[model, "-p", property, "--trace", &trace]).code, 1, "{name}");
            call.extend(["--trace", &trace]);
        }
        let picture = run(&call).output;
        let path = format!("{}/docs/pictures/{name}.svg", env!("CARGO_MANIFEST_DIR"));
        if std::env::var("PARAMCHECK_UPDATE").is_ok_and(|value| value == "docs/pictures") {
            fs::write(&path, &picture).unwrap();
        }
        assert!(picture == fs::read_to_string(&path).unwrap(), "{path} is out of date");
    }
}
