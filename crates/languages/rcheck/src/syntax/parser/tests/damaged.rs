//! Damaged texts yield a system or an error, and never a panic.

use paramcheck_test_support::damaged::FrontEnd;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::lex;

use crate::syntax::load;
use crate::syntax::parser::Options;
use crate::syntax::vocabulary::Rcheck;

const FRONT_END: FrontEnd =
    FrontEnd { folders: &["rcheck/models", "rcheck/syntax", "rcheck/bad"], extension: "rcp", tokens, loads };

fn tokens(text: &str) -> Vec<&str> {
    lex(Rcheck::default(), text).tokens.iter().map(|token| token.text(text)).collect()
}

fn loads(text: &str) -> bool {
    let loaded = load(text, Options::default());
    assert_eq!(loaded.system.is_none(), loaded.diagnostics.iter().any(Diagnostic::is_error), "{text}");
    loaded.system.is_some()
}

#[test]
fn random_token_sequences_are_handled() {
    FRONT_END.load_random_tokens(|text| format!("SPEC {text}"));
}

#[test]
fn mutated_models_are_handled() {
    FRONT_END.load_mutated_models();
}
