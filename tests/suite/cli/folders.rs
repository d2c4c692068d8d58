//! The commands that search a folder leave out no model silently. Only Unix lets every user create symbolic links.

use std::fs;
use std::os::unix::fs::symlink;

use super::{Run, file, folder, run};

const MODEL: &str = "P = a.P; system P;";

#[test]
fn a_subfolder_that_cannot_be_read_is_an_error() {
    let top = folder("folders-unreadable");
    let name = top.to_str().unwrap();
    file(&top, "m.ccs", MODEL);
    run(&["test", name, "--update"]).output_of(0);

    // Permissions do not stop root, but a path that is too long does. It has to be built from the inside.
    fs::create_dir(top.join("deep")).unwrap();
    for _ in 0..25 {
        fs::create_dir(top.join("outer")).unwrap();
        fs::rename(top.join("deep"), top.join("outer").join("x".repeat(200))).unwrap();
        fs::rename(top.join("outer"), top.join("deep")).unwrap();
    }
    let junit = top.join("results.xml");
    let tested = run(&["test", name, "--junit", junit.to_str().unwrap()]);
    let updated = run(&["test", name, "--update"]);
    let reported = run(&["report", name]);
    fs::remove_dir_all(top.join("deep")).unwrap();

    assert!(tested.output.contains("1 result as expected"), "{tested:?}");
    assert!(fs::read_to_string(junit).unwrap().contains(r#"errors="1""#));
    for run in [tested, updated, reported] {
        assert!(run.code == 2 && run.errors.contains("cannot read the folder"), "{run:?}");
    }
}

#[test]
fn a_link_to_a_model_is_a_model() {
    let top = folder("folders-links");
    let models = top.join("models");
    let name = models.to_str().unwrap();
    fs::create_dir(&models).unwrap();
    file(&models, "m.ccs", MODEL);
    run(&["test", name, "--update"]).output_of(0);

    symlink("m.ccs", models.join("inside.ccs")).unwrap();
    symlink("..", models.join("folder.ccs")).unwrap();
    assert!(run(&["test", name]).output_of(1).contains("inside.ccs: deadlock: not listed"));
    let report = top.join("report.html");
    let report = || run(&["report", name, "-o", report.to_str().unwrap()]);
    assert!(report().output_of(0).contains("2 models"));

    // A report is shared with others, so it includes nothing but the models in its folder.
    symlink(file(&top, "other.ccs", MODEL), models.join("outside.ccs")).unwrap();
    symlink(file(&models, ".private", MODEL), models.join("private.ccs")).unwrap();
    assert!(run(&["test", name, "--update"]).output_of(0).contains("outside.ccs: deadlock: added"));
    let Run { code, output, errors } = report();
    assert!(code == 2 && output.contains("2 models"), "{output}");
    assert!(
        errors.contains("leads out of the folder") && errors.contains("does not lead to a model"),
        "{errors}"
    );

    symlink("missing.ccs", models.join("broken.ccs")).unwrap();
    let broken = run(&["test", name]);
    assert!(broken.code == 2 && broken.errors.contains("broken.ccs"), "{broken:?}");
}
