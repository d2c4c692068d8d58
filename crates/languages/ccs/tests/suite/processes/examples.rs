//! The reference semantics gives the expected results for the processes under `examples/`.

use std::path::Path;

use paramcheck_ccs::schedule;
use paramcheck_ccs::syntax::load;
use paramcheck_test_support::corpus;
use paramcheck_test_support::corpus::Entry;

use super::{language_of, verdict};

fn check_folder(name: &str) {
    let entries = corpus::entries(&format!("examples/{name}"));
    assert!(entries.len() >= 8);
    for Entry { source, case, .. } in entries {
        let file = &case.file;
        let text = source.text.as_str();
        let path = Path::new(file);
        let loaded = load(text, language_of(path));
        assert!(loaded.diagnostics.is_empty(), "{file}: {:#?}", loaded.diagnostics);
        let system = loaded.system.unwrap();
        // The reference checker decides no comparisons. The group `corpus::` covers them.
        let is_comparison = |name: &String| system.comparisons.iter().any(|own| own.name == *name);
        for result in case.results.iter().filter(|result| !is_comparison(&result.property)) {
            let check = system.checks.iter().find(|check| check.name == result.property).unwrap();
            let (found, _) = verdict(file, text, check, schedule(&case.configuration.settings));
            assert_eq!(found, result.outcome.verdict.name(), "{file}: {}", check.name);
        }
        assert!(text.starts_with("//"), "{file}: without a comment");
    }
}

#[test]
fn processes_have_the_right_results() {
    check_folder("ccs");
}

#[test]
fn choreographies_have_the_right_results() {
    check_folder("chor");
}
