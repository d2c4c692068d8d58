//! The errors and warnings about protocols.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_interface::Failure;
use paramcheck_test_support::corpus;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::render::render;
use paramcheck_text::source::SourceFile;

use super::{check, try_load};

/// The diagnostics of loading a model, followed by those of checking it.
fn diagnostics(source: &Arc<SourceFile>) -> Vec<Diagnostic> {
    let loaded = try_load(source);
    let checked = match loaded.model.map(|mut model| check(&mut *model, Some(2_000))) {
        None => Vec::new(),
        Some(Err(Failure::Input(error))) => vec![error],
        Some(results) => results.unwrap().into_iter().flat_map(|result| result.warnings).collect(),
    };
    [loaded.diagnostics, checked].concat()
}

#[test]
fn each_bad_model_gets_its_diagnostic() {
    let folder = "tests/cases/rewriting/variables/bad";
    let report = corpus::models(folder).into_iter().map(|name| {
        let source = Arc::new(SourceFile::new(&name, corpus::read(&format!("{folder}/{name}")).text));
        let all = diagnostics(&source);
        let errors = all.iter().filter(|it| it.is_error()).unique_by(|it| it.code.id);
        assert_eq!(errors.count(), usize::from(name.starts_with("bad-")), "{name}");
        // The models share their declarations, and leave some of the variables unused.
        let is_unused = |code| {
            [
                &paramcheck_rewriting_protocol::codes::NEVER_READ,
                &paramcheck_rewriting_protocol::codes::NEVER_ASSIGNED,
            ]
            .contains(&code)
        };
        all.iter().filter(|it| !is_unused(it.code)).map(|it| render(&source, it) + "\n\n").join("")
    });
    insta::assert_snapshot!("bad_protocols", report.collect::<String>());
}
