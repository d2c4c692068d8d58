//! Damaged texts yield a system or an error, and never a panic.

use std::fs;
use std::path::Path;

use paramcheck_base::random::Random;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::lex;

use crate::syntax::vocabulary::Labs;
use crate::syntax::{Parameters, load};

/// Returns the texts of the corpus.
fn corpus() -> Vec<String> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests/cases/labs");
    let mut texts = Vec::new();
    for part in ["examples", "points", "bad"] {
        let entries = fs::read_dir(folder.join(part)).unwrap().map(|entry| entry.unwrap().path());
        texts.extend(
            entries
                .filter(|path| path.extension().is_some_and(|extension| extension == "labs"))
                .map(|path| fs::read_to_string(path).unwrap()),
        );
    }
    texts.sort();
    assert!(texts.len() >= 25);
    texts
}

fn tokens(text: &str) -> Vec<&str> {
    lex(Labs, text).tokens.iter().map(|token| token.text(text)).collect()
}

#[track_caller]
fn loads(text: &str) -> bool {
    let loaded = load(text, &Parameters::new());
    assert_eq!(loaded.system.is_none(), loaded.diagnostics.iter().any(Diagnostic::is_error), "{text}");
    loaded.system.is_some()
}

#[test]
fn random_token_sequences_are_handled() {
    let texts = corpus();
    let words: Vec<&str> = texts.iter().flat_map(|text| tokens(text)).collect();
    for seed in 0..1_000 {
        let mut random = Random::new(seed);
        let soup: Vec<&str> = (0..random.below(60)).map(|_| *random.choose(&words).unwrap()).collect();
        loads(&soup.join(" "));
        loads(&format!("agent A {{ P = {} }}", soup.join(" ")));
    }
}

#[test]
fn mutated_models_are_handled() {
    let texts = corpus();
    let words: Vec<&str> = texts.iter().flat_map(|text| tokens(text)).collect();
    let mut loaded = 0;
    for seed in 0..1_000 {
        let mut random = Random::new(seed);
        let mut tokens = tokens(random.choose(&texts).unwrap());
        let at = random.below(tokens.len() as u64) as usize;
        match random.below(3) {
            0 => _ = tokens.remove(at),
            1 => tokens.insert(at, random.choose(&words).unwrap()),
            _ => tokens[at] = random.choose(&words).unwrap(),
        }
        loaded += usize::from(loads(&tokens.join(" ")));
    }
    assert!(loaded > 10, "{loaded}");
}
