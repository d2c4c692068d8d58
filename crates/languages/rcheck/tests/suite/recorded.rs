//! The verdict of another verifier is recorded before its next query, so that the supervisor can print it.

use paramcheck_test_support::dialogue::{assert_recorded, decide_with};
use paramcheck_test_support::root;

#[test]
fn verdicts_on_rcheck_are_recorded() {
    let counter = std::fs::read_to_string(root().join("tests/cases/rcheck/models/counter.rcp")).unwrap();
    let model = counter.split("SPEC").next().unwrap();
    let text = format!("{model}SPEC G clock-n < 5;\nSPEC G clock-n < 1;\nSPEC G clock-n < 2;\n");
    let system =
        paramcheck_rcheck::syntax::load(&text, paramcheck_rcheck::syntax::parser::Options::default())
            .system
            .unwrap();
    let model = super::support::model(&system, <_>::default());
    assert_recorded(["SPEC 1", "SPEC 2"], |verifier, budget| drop(decide_with(&*model, verifier, budget)));
}
