//! Tests of models with errors or warnings: the diagnostics, their positions, and the resulting verdicts.

use std::fs;
use std::path::PathBuf;

use paramcheck_interface::{CheckResult, End, Fairness, Reason, Verdict};
use paramcheck_rcheck::syntax::load;
use paramcheck_rcheck::syntax::parser::Options;
use paramcheck_test_support::verdicts::reason;
use paramcheck_test_support::{corpus, root};
use paramcheck_text::diagnostic::render::render;
use paramcheck_text::source::SourceFile;

use crate::suite::support::reference;

fn folder() -> PathBuf {
    root().join("tests/cases/rcheck/bad")
}

fn verdicts(text: &str, options: Options) -> Vec<&'static str> {
    let system = load(text, options).system.expect("the model is valid");
    let name = |result: &CheckResult| match result.verdict() {
        Verdict::Proved => "holds",
        _ if reason(result) == Some(Reason::RuntimeError) => "fault",
        other => other.name(),
    };
    reference(&system, Fairness::None)[..system.specs.len()].iter().map(name).collect()
}

#[test]
fn diagnostics_match_their_snapshots() {
    let names =
        fs::read_dir(folder()).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let files: Vec<String> = names.filter(|name| name.ends_with(".rcp")).collect();
    for file in &files {
        let text = fs::read_to_string(folder().join(file)).unwrap();
        let loaded = load(&text, Options::default());
        let source = SourceFile::new(file, text.as_str());
        let rendered: Vec<String> =
            loaded.diagnostics.iter().map(|diagnostic| render(&source, diagnostic)).collect();
        insta::assert_snapshot!(file.trim_end_matches(".rcp"), rendered.join("\n\n"));
    }
    assert_eq!(files.len(), 10);
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_errors_are_reported_on_the_lines_that_the_authors_list() {
    for (file, count) in [("duplicates.rcp", 17), ("ltol-in-expr.rcp", 7)] {
        let text = corpus::read(&format!("tests/upstream/rcheck/bad/{file}")).text;
        // Compare lines only, because the listed columns do not always match the file.
        let line = |comment: &str| {
            let (_, place) = comment.rsplit_once("[Ln ")?;
            place.split_once(',')?.0.parse::<usize>().ok()
        };
        let mut listed: Vec<usize> = text.lines().filter_map(line).collect();
        let source = SourceFile::new(file, text.as_str());
        let loaded = load(&text, Options::default());
        let mut reported: Vec<usize> = loaded
            .diagnostics
            .iter()
            .map(|diagnostic| source.line_column(diagnostic.labels[0].span.start).0)
            .collect();
        listed.sort_unstable();
        reported.sort_unstable();
        assert_eq!(reported, listed, "{file}");
        assert_eq!(listed.len(), count, "{file}");
    }
}

#[test]
fn an_out_of_range_assignment_is_a_runtime_error() {
    let text = fs::read_to_string(folder().join("range.rcp")).unwrap();
    let system = load(&text, Options::default()).system.unwrap();
    let fault = reference(&system, Fairness::None).pop().unwrap();
    let trace = fault.trace().expect("a runtime error is reachable");
    assert!(
        matches!(&trace.end, End::Fault { message } if message.starts_with("`n := 3` is outside the range 0..2"))
    );
    assert_eq!(trace.steps.len(), 2);
    // No run violates the properties, but the runtime error prevents a proof.
    assert_eq!(verdicts(&text, Options::default()), ["fault", "fault"]);
}
