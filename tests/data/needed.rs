//! Every method has a case that needs it. The note `lost-without` of a result lists values of `--skip`, and each gives a
//! nightly test: without that method, the property must stay unknown, or take over three times the work.
//!
//! The only known case for `clauses/backward-long` is one of Cubicle's examples, so its test needs `PARAMCHECK_UPSTREAM`.

use std::collections::BTreeSet;
use std::sync::Arc;

use paramcheck::cli::test;
use paramcheck::languages::ALL;
use paramcheck::{Budget, Options};
use paramcheck_expected::Case;
use paramcheck_rewriting_strategy::table::method_names;
use paramcheck_test_support::{attempts, corpus, upstream};
use serde_json::Value;

use super::harness::{Test, functions};

/// The values of `--skip` that have no case. This list may only shrink.
const WITHOUT_CASE: [&str; 9] = [
    // It runs only on request.
    "mona",
    "recurrent-sets/control",
    "search/exhaustive",
    "sets/at-least:2",
    "sets/at-most-one",
    "sets/at-most:2",
    "sets/control",
    "sets/exactly:2",
    "sets/siphon",
];

pub(crate) fn tests() -> Vec<Test> {
    let mut tests = functions![every_method_has_a_case];
    for need in needs() {
        let name = format!("slow_{} for {} of {}", need.method, need.property(), need.path);
        let needs_upstream = upstream::contains(&need.path);
        tests.push(Test::ignored(name, move || need.check()).with_upstream(needs_upstream));
    }
    tests
}

/// The claim that a property needs a method.
struct Need {
    method: String,
    path: String,
    /// The case, with only that property.
    case: Case,
}

/// Returns the claims of the whole corpus.
fn needs() -> Vec<Need> {
    let mut needs = Vec::new();
    for folder in super::corpus::folders() {
        for case in corpus::expectations(&folder).cases {
            for result in &case.results {
                for method in result.notes["lost-without"].as_array().into_iter().flatten() {
                    let method = method.as_str().unwrap().to_owned();
                    let path = format!("{folder}/{}", case.file);
                    let mut case = Case { results: vec![result.clone()], ..case.clone() };
                    case.configuration.is_partial = true;
                    needs.push(Need { method, path, case });
                }
            }
        }
    }
    needs
}

impl Need {
    fn property(&self) -> &str {
        &self.case.results[0].property
    }

    /// Returns the result for the property, in JSON.
    fn result(&self, skip: Option<&str>) -> Value {
        let usual =
            if corpus::needs_z3(&self.case) { paramcheck::default_options() } else { Options::default() };
        let source = Arc::new(corpus::read(&self.path));
        let findings =
            test::run(ALL, &self.case, source, Options { skip, ..usual }, &Budget::unlimited()).unwrap();

        let result = findings.results.iter().find(|result| result.property.name == self.property());
        serde_json::to_value(result.unwrap()).unwrap()
    }

    fn check(self) {
        let with = self.result(None);
        assert_ne!(with["verdict"], "unknown", "the property is not decided on its own");

        let without = self.result(Some(&self.method));
        let [usual, found] = [&with, &without].map(|result| attempts::work(attempts::listed(result)));
        assert!(
            attempts::is_lost(&with, &without),
            "the work is {usual} with `{}`, and {found} without it. Move the note `lost-without` to a case that \
             needs this method; `cargo measure methods` looks for one",
            self.method
        );
    }
}

fn every_method_has_a_case() {
    let mut lacking: BTreeSet<_> = method_names().into_iter().collect();
    let noted: BTreeSet<_> = needs().into_iter().map(|need| need.method).collect();
    for method in &noted {
        assert!(lacking.remove(method), "a note `lost-without` names `{method}`, which is not a method");
    }
    assert_eq!(lacking, WITHOUT_CASE.map(str::to_owned).into(), "the methods without a case have changed");
}
