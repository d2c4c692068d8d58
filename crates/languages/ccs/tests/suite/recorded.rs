//! The verdict of another verifier is recorded before its next query, so that the supervisor can print it.

use paramcheck_ccs::CCS;
use paramcheck_test_support::dialogue::{assert_recorded, decide_with};
use paramcheck_text::source::SourceFile;

#[test]
fn verdicts_on_processes_are_recorded() {
    let text = "P = a.P; system P; check p = always !terminated; check q = always terminated; check r = always terminated;";
    let model = CCS.finite(SourceFile::new("model.ccs", text).into(), &<_>::default()).unwrap();
    assert_recorded(["p", "q"], |verifier, budget| drop(decide_with(&*model, verifier, budget)));
}
