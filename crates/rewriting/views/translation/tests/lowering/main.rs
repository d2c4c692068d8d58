//! Tests of the way from a text to its translations, grouped by topic.
#![cfg(test)]

use paramcheck_text::source::SourceFile;

use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_translation::expansion::load;

mod digits;
mod errors;
mod links;
mod ownership;
mod robust;
mod rules;
mod types;
mod validation;

/// A component type that suffices for most tests.
const NODE: &str = "component Node { states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }\n";

/// The warnings that `tests/diagnostics/rewriting/never.rws` tests. They are ignored here because many test
/// models have only idle nodes.
const NEVER: [&str; 2] = ["W0215", "W0216"];

/// Loads a model that must be valid and free of warnings.
fn system(text: &str) -> System {
    assert!(codes(text).is_empty(), "{}", show(text));
    load(text).system.unwrap()
}

/// Returns the codes of a model's diagnostics.
fn codes(text: &str) -> Vec<&'static str> {
    let codes = load(text).diagnostics.into_iter().map(|diagnostic| diagnostic.code.id);
    codes.filter(|code| !NEVER.contains(code)).collect()
}

/// Renders a model and its diagnostics for a failed assertion.
fn show(text: &str) -> String {
    let file = SourceFile::new("", text);
    let mut shown = format!("{text}\n");
    let loaded = load(text);
    for diagnostic in &loaded.diagnostics {
        shown += &format!("\n{} {}\n", diagnostic.code.id, diagnostic.message);
        for label in &diagnostic.labels {
            let (line, column) = file.line_column(label.span.start);
            let place = text.get(label.span.start..label.span.end).unwrap_or("?");
            shown += &format!("  {line}:{column} {place}  -- {}\n", label.text);
        }
        if let Some(help) = &diagnostic.help {
            shown += &format!("  help: {help}\n");
        }
    }
    if loaded.system.is_some() {
        shown += "\n(a system)\n";
    }
    shown
}
