//! The library, as another program sees it: these tests import only `paramcheck`.

use std::thread;
use std::time::Duration;

use paramcheck::{Budget, Bug, Check, Diagnostic, Error, Options, Selection, Settings, Verdict};

const RING: &str = include_str!("../../examples/ring.rs");
const SINGLE: &str = "system { spawn = A: 1 } agent A { interface = x: 0 Behavior = x <- 1 }";

fn ring() -> Check<'static> {
    Check::new("ring.rws", RING)
}

/// Returns the first error of an invalid request.
fn rejection(check: &Check<'_>) -> Diagnostic {
    match check.run() {
        Err(Error::Input(mut diagnostics)) => diagnostics.remove(0),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_syntax_error_is_an_error_with_a_position() {
    let diagnostic = rejection(&Check::new("bad.rws", "component P {\n    states a, 7;\n}"));
    assert_eq!(diagnostic.line_column(), Some((2, 15)));

    let text = diagnostic.to_string();
    for part in [diagnostic.code(), diagnostic.message(), "bad.rws:2:15", "states a, 7;"] {
        assert!(text.contains(part), "{text}");
    }
}

#[test]
fn no_part_of_an_invalid_request_is_ignored() {
    let settings = Settings { parameters: [("missing".to_owned(), 1)].into(), ..Settings::default() };
    for (check, expected) in [
        (ring().property("dedlock"), "did you mean `deadlock`?"),
        (ring().property("two_tokens").property("dedlock"), "did you mean `deadlock`?"),
        (ring().property("error two = #bussy > 1"), "error two = #bussy > 1"),
        (ring().engine("missing"), "`missing`"),
        (ring().settings(settings), "`missing`"),
        (ring().options(Options { reduction: Some("missing"), ..Options::default() }), "`missing`"),
        (ring().instances(Selection::Sizes(1..=1)), "no instance"),
        (Check::new("single.labs", SINGLE).instances(Selection::Typical), "a single system"),
    ] {
        let text = rejection(&check).to_string();
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn a_deep_model_needs_no_large_stack() {
    let calls: Vec<_> = (0..5_500).map(|at| format!("P{at} = x = 0 -> P{}", at + 1)).collect();
    let text = format!(
        "system {{ spawn = A: 1 }}
         agent A {{ interface = x: 0 Behavior = P0 {} P5500 = x <- 1 }}
         check {{ Zero = always forall A a, x of a = 0 }}",
        calls.join("\n")
    );

    let client = thread::Builder::new().stack_size(128 << 10);
    let client = client.spawn(|| Check::new("deep.labs", text).run().unwrap().verdict());
    assert_eq!(client.unwrap().join().unwrap(), Verdict::Violated);
}

#[test]
fn mona_does_not_start_a_client_without_the_hook() {
    // A build without MONA uses an installed one, if there is one.
    let expected = if cfg!(feature = "mona") { "paramcheck::mona_worker" } else { "`mona` was not found" };
    match ring().engine("mona").run() {
        Ok(report) => assert!(!cfg!(feature = "mona") && report.to_string().contains("by MONA"), "{report}"),
        Err(error) => assert!(error.to_string().contains(expected), "{error}"),
    }
}

#[test]
fn every_failure_converts_to_a_boxed_error() {
    type Boxed = Box<dyn std::error::Error + Send + Sync>;
    let client = || -> Result<Verdict, Boxed> { Ok(ring().property("dedlock").run()?.verdict()) };

    assert!(client().unwrap_err().to_string().contains("there is no property `dedlock`"));
    assert_eq!(Boxed::from(Bug::new("a mismatch")).to_string(), "bug in paramcheck: a mismatch");
}

#[test]
fn results_can_be_printed() {
    let report = ring().property("deadlock").property("error crowded = #idle >= 2").run().unwrap();
    let [proved, violated] = report.results() else { panic!("{report}") };

    assert_eq!(format!("{:8}{}", proved.verdict(), report.verdict()), "proved  violated");
    assert!(proved.to_string().contains("deadlock is unreachable, for all sizes"), "{proved}");
    assert!(violated.to_string().contains("crowded is reachable with 3 Node"), "{violated}");
    assert!(violated.trace().unwrap().to_string().starts_with("initial state:"));
    assert_eq!(report.to_string(), format!("{proved}\n{violated}"));
}

#[test]
fn a_report_keeps_the_warnings() {
    let report = ring().property("error it = wsks { ex1 u, spare: u in busy }").run().unwrap();
    assert_eq!(report.warnings().len(), 1);
    assert!(report.to_string().contains("unused variable"), "{report}");
}

#[test]
fn an_exhausted_budget_proves_nothing() {
    let report = ring().budget(Budget::for_duration(Duration::ZERO)).run().unwrap();
    assert_eq!(report.verdict(), Verdict::Unknown);
}

#[test]
fn a_model_without_properties_is_an_error() {
    let error = Check::new("empty.cub", "var X : bool init () { X = False } transition t () { X := True }")
        .run()
        .unwrap_err();
    assert!(error.to_string().contains("no property"), "{error}");
}
