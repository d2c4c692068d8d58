//! The symbolic engines agree with explicit search on the examples of every language.

use itertools::Itertools;
use paramcheck::languages::ALL;
use paramcheck_test_support::scale::assert_enough;
use paramcheck_test_support::symbolic::Confirmed;
use paramcheck_test_support::{corpus, scale};
use paramcheck_text::source::SourceFile;

#[test]
fn the_engines_agree_on_the_examples() {
    let entries = corpus::folders("examples").into_iter().flat_map(|folder| corpus::entries(&folder));
    let mut confirmed = Confirmed::default();
    for entry in scale::every(6, 1, entries.unique_by(|entry| entry.source.name.clone())) {
        let source = SourceFile::new(&entry.source.name, &entry.source.text);
        confirmed.compare(ALL, source, &entry.case.configuration.settings, 4);
    }
    assert_enough!(confirmed.proofs >= 5 && confirmed.counterexamples >= 1, "{confirmed:?}");
}
