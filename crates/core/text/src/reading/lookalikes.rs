//! Finds the names of a text that differ only in their Unicode form, such as a ligature and its two letters.
//!
//! Actions, ports and enumeration values need no declaration, so a second spelling would silently be a second name. The
//! lexer reports such a pair. A text that keeps to one spelling of each name is valid, whichever that is.

use std::collections::{BTreeMap, BTreeSet};

use unicode_normalization::UnicodeNormalization;

use super::lexer::is_invisible;
use super::token::{Token, TokenKind, shortened};
use super::vocabulary::{MAX_DIAGNOSTICS, Vocabulary};
use crate::diagnostic::Diagnostic;

/// Returns an error at the first use of each further spelling of a name.
pub(super) fn check<V: Vocabulary>(text: &str, tokens: &[Token<V>]) -> Vec<Diagnostic> {
    let names = tokens.iter().filter(|token| token.kind == TokenKind::Name);
    if names.clone().all(|name| name.text(text).is_ascii()) {
        return Vec::new();
    }

    let mut spellings = BTreeSet::new();
    let mut first_uses = BTreeMap::new();
    let mut errors = Vec::new();
    for name in names {
        if !spellings.insert(name.text(text)) {
            continue;
        }
        let first = *first_uses.entry(normal_form(name.text(text))).or_insert(name);
        if first.span != name.span && errors.len() <= MAX_DIAGNOSTICS {
            errors.push(spelled_twice(text, first, name));
        }
    }
    errors
}

/// Returns the compatibility composition (NFKC) of the visible characters of a name.
fn normal_form(name: &str) -> String {
    name.chars().filter(|c| !is_invisible(*c) && !is_blank_in_names(*c)).nfkc().collect()
}

/// Whether `c` is a variation selector, a filler or another character that Unicode allows in names, but does not display.
fn is_blank_in_names(c: char) -> bool {
    matches!(
        c,
        '\u{34f}'
            | '\u{115f}'..='\u{1160}'
            | '\u{17b4}'..='\u{17b5}'
            | '\u{180b}'..='\u{180f}'
            | '\u{3164}'
            | '\u{fe00}'..='\u{fe0f}'
            | '\u{ffa0}'
            | '\u{e0100}'..='\u{e01ef}'
    )
}

fn spelled_twice<V: Vocabulary>(text: &str, first: &Token<V>, second: &Token<V>) -> Diagnostic {
    let name = shortened(&normal_form(first.text(text)));
    let message = format!("the name `{name}` is written in two Unicode forms");
    Diagnostic::new(
        V::CODES.unreadable,
        message,
        second.span,
        difference(second.text(text), first.text(text)),
    )
    .label(first.span, difference(first.text(text), second.text(text)))
    .help("copy one spelling over the other; if they are meant to differ, rename one")
}

/// Names the first character in which `name` differs from `other`.
fn difference(name: &str, other: &str) -> String {
    let common = name.chars().zip(other.chars()).take_while(|(own, theirs)| own == theirs).count();
    match name.chars().nth(common) {
        Some(c) if c.is_ascii() => format!("with a plain `{c}`"),
        Some(c) => format!("with U+{:04X}", u32::from(c)),
        None => "without a further character".to_owned(),
    }
}
