//! Damaged texts yield a system or an error, and never a panic.

use paramcheck_test_support::damaged::FrontEnd;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::lex;

use crate::syntax::vocabulary::Labs;
use crate::syntax::{Parameters, load};

const FRONT_END: FrontEnd =
    FrontEnd { folders: &["labs/models", "labs/points", "labs/bad"], extension: "labs", tokens, loads };

fn tokens(text: &str) -> Vec<&str> {
    lex(Labs, text).tokens.iter().map(|token| token.text(text)).collect()
}

fn loads(text: &str) -> bool {
    let loaded = load(text, &Parameters::new());
    assert_eq!(loaded.system.is_none(), loaded.diagnostics.iter().any(Diagnostic::is_error), "{text}");
    loaded.system.is_some()
}

#[test]
fn random_token_sequences_are_handled() {
    FRONT_END.load_random_tokens(|text| format!("agent A {{ P = {text} }}"));
}

#[test]
fn mutated_models_are_handled() {
    FRONT_END.load_mutated_models();
}
