//! Diagnoses error conditions written in other notations, which use quantifiers, predicates or individual
//! components instead of counts.
//!
//! Each function takes the input at the start of an operand or a count. It returns a diagnostic that suggests
//! the correct syntax with the user's own states, or `None` if it recognizes no other notation.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::shortened;

use crate::codes;
use crate::parser::input::Input;
use crate::parser::item::begins_item;
use crate::vocabulary::{Symbol, TokenKind};

/// The maximum number of tokens after a quantifier to search for the state.
const MAX_AHEAD: usize = 24;

/// The meaning of a quantifier word, in terms of the number of components in a state.
enum Quantifier {
    /// At least this many components.
    Some(&'static str),
    None,
    All,
}

/// Recognizes the quantifiers of other notations. None of them is a keyword, so each can also name an error
/// condition.
fn quantifier(word: &str) -> Option<Quantifier> {
    Some(match word {
        "exists" | "exist" | "some" | "any" | "ex" | "ex1" | "ex2" | "there" | "one" => Quantifier::Some("1"),
        "two" | "both" | "several" | "multiple" | "many" => Quantifier::Some("2"),
        "three" => Quantifier::Some("3"),
        "no" | "none" | "nowhere" => Quantifier::None,
        "all" | "forall" | "every" | "each" | "all1" | "all2" | "everywhere" => Quantifier::All,
        _ => return None,
    })
}

/// Diagnoses a formula in another notation that starts at the next word.
pub(super) fn formula(input: Input<'_>) -> Option<Diagnostic> {
    let ahead = input.peek_at(1);
    match ahead.kind {
        // The `;` before the next item may simply be missing.
        TokenKind::Name if begins_item(input.advance()) => None,
        TokenKind::Name => quantified(input, quantifier(input.word())?),
        TokenKind::Symbol(Symbol::LeftParen) if !begins_item(input) => Some(predicate(input)),
        TokenKind::Symbol(Symbol::LeftBracket) if input.peek_at(2).kind == TokenKind::Number => {
            single_component(input, 0)
        }
        TokenKind::Symbol(Symbol::Hash) if input.peek_at(2).kind == TokenKind::Number => {
            single_component(input, 0)
        }
        TokenKind::Symbol(Symbol::Dot) => qualified(input),
        _ => None,
    }
}

/// Diagnoses a count of an individual component, such as `#Node#1.busy`.
pub(super) fn count(input: Input<'_>) -> Option<Diagnostic> {
    if !input.at(Symbol::Hash) {
        return None;
    }
    let is_indexed = input.peek_at(1).kind == TokenKind::Name
        && (input.is_ahead(2, Symbol::Hash) || input.is_ahead(2, Symbol::LeftBracket))
        && input.peek_at(3).kind == TokenKind::Number;
    if is_indexed { single_component(input, 1) } else { None }
}

/// Diagnoses a state in brackets, such as `#(busy)`. Also returns the number of tokens in the state.
pub(super) fn bracketed(input: Input<'_>) -> Option<(Diagnostic, usize)> {
    if !input.at(Symbol::Hash) {
        return None;
    }
    let is_open = [Symbol::LeftParen, Symbol::LeftBrace, Symbol::LeftBracket]
        .into_iter()
        .any(|symbol| input.is_ahead(1, symbol));
    if !is_open || input.peek_at(2).kind != TokenKind::Name {
        return None;
    }
    let length = if input.is_ahead(3, Symbol::Dot) { 3 } else { 1 };
    let is_closed = [Symbol::RightParen, Symbol::RightBrace, Symbol::RightBracket]
        .into_iter()
        .any(|symbol| input.is_ahead(2 + length, symbol));
    if !is_closed {
        return None;
    }
    let state = shortened(state(input, 2));
    let span = input.peek().span.to(input.peek_at(1).span);
    let message = format!("expected a state, found `{}`", input.slice(input.peek_at(1).span));
    let help = format!("remove the brackets: `#{state}`; for a sum, write `#a + #b`");
    let diagnostic = Diagnostic::new(&codes::UNEXPECTED, message, span, "expected `#` and a state");
    Some((diagnostic.help(help), length))
}

/// Returns the text of the state that starts `ahead` tokens from here, including any qualifier.
fn state<'a>(input: Input<'a>, ahead: usize) -> &'a str {
    let is_qualified = input.is_ahead(ahead + 1, Symbol::Dot)
        && input.peek_at(ahead + 2).kind == TokenKind::Name
        && !input.is_ahead(ahead + 3, Symbol::LeftParen);
    let last = if is_qualified { ahead + 2 } else { ahead };
    input.slice(input.peek_at(ahead).span.to(input.peek_at(last).span))
}

/// Diagnoses a quantifier, such as `exists x . busy(x)` or `all busy`.
fn quantified(input: Input<'_>, quantifier: Quantifier) -> Option<Diagnostic> {
    // In `all and e`, `all` is the name of an error condition.
    if ["and", "or"].iter().any(|word| input.advance().word().eq_ignore_ascii_case(word)) {
        return None;
    }
    let state = shortened(quantified_state(input));
    let help = match quantifier {
        Quantifier::Some(bound) => format!("use a count: `#{state} >= {bound}`"),
        Quantifier::None => format!("use a count: `#{state} == 0`"),
        Quantifier::All => format!(
            "use counts: `#{state} >= 1` means that some component is in `{state}`, and \
             `#other == 0` for every other state means that all are"
        ),
    };
    let token = input.peek();
    let message = match input.word() {
        "some" => "`some` requires a relation, as in `some a left of some b`".to_owned(),
        "forall" | "exists" => format!("{} requires a name and `in` with a type", input.found()),
        _ => format!("{} cannot be used in an error condition", input.found()),
    };
    Some(
        Diagnostic::new(&codes::UNEXPECTED, message, token.span, "expected a count such as `#busy`")
            .help(help + "; or quantify, as in `exists p in Proc: p.state == busy`"),
    )
}

/// Guesses the state that the quantifier at the next word refers to: the first name with an argument, or else
/// the last name.
fn quantified_state(input: Input<'_>) -> &str {
    let mut last = 1;
    for ahead in 1..MAX_AHEAD {
        let token = input.peek_at(ahead);
        match token.kind {
            TokenKind::Name if input.is_ahead(ahead + 1, Symbol::LeftParen) => {
                return input.text_of(token);
            }
            TokenKind::Name => last = ahead,
            TokenKind::End | TokenKind::Keyword(_) | TokenKind::Symbol(Symbol::Semicolon) => break,
            _ => {}
        }
    }
    input.text_of(input.peek_at(last))
}

/// The names of counting functions in other languages.
const COUNTING: [&str; 7] = ["count", "card", "size", "number", "len", "sum", "num"];

/// Diagnoses function syntax, such as `busy(x)` or `count(busy) >= 2`.
fn predicate(input: Input<'_>) -> Diagnostic {
    let word = input.word();
    let inner = input.peek_at(2);
    let is_count = COUNTING.contains(&word.to_lowercase().as_str()) && inner.kind == TokenKind::Name;
    let (state, bound) = match is_count {
        true => (state(input, 2), "2"),
        false => (word, "1"),
    };
    let message = format!("expected a count, found `{}(…)`", shortened(word));
    let span = input.peek().span.to(input.peek_at(1).span);
    let help = format!("count the components in the state: `#{} >= {bound}`", shortened(state));
    Diagnostic::new(&codes::UNEXPECTED, message, span, "expected a count such as `#busy`").help(help)
}

/// Diagnoses a qualified state without `#` and without a comparison, such as `Node.busy` or `Node.busy(x)`. A
/// state with a comparison is reported elsewhere, as a count without `#`.
fn qualified(input: Input<'_>) -> Option<Diagnostic> {
    if input.peek_at(2).kind != TokenKind::Name {
        return None;
    }
    let after = input.peek_at(3).kind;
    let is_end = matches!(
        after,
        TokenKind::End
            | TokenKind::Symbol(
                Symbol::Semicolon
                    | Symbol::LeftParen
                    | Symbol::RightParen
                    | Symbol::Ampersand
                    | Symbol::Bar
                    | Symbol::DoubleAmpersand
                    | Symbol::DoubleBar
            )
    );
    if !is_end {
        return None;
    }
    let span = input.peek().span.to(input.peek_at(2).span);
    let state = input.slice(span);
    let message = format!("`{}` is a state, not an error condition", shortened(state));
    let help = format!("count the components in the state: `#{} >= 1`", shortened(state));
    Some(Diagnostic::new(&codes::UNCOUNTED_STATE, message, span, "expected a count").help(help))
}

/// Diagnoses a reference to an individual component that starts `ahead` tokens from here. It may be written
/// `Node#1`, as in counterexamples, or `Node[1]`, as in other languages.
fn single_component(input: Input<'_>, ahead: usize) -> Option<Diagnostic> {
    let is_bracket = input.is_ahead(ahead + 1, Symbol::LeftBracket);
    if is_bracket && !input.is_ahead(ahead + 3, Symbol::RightBracket) {
        return None;
    }
    let last = ahead + if is_bracket { 3 } else { 2 };
    let name = input.peek_at(ahead);
    let span = name.span.to(input.peek_at(last).span);
    let message = format!(
        "cannot refer to `{}` in an error condition, which applies to all sizes",
        shortened(input.slice(span))
    );
    let name = shortened(input.text_of(name));
    let is_state = input.is_ahead(last + 1, Symbol::Dot) && input.peek_at(last + 2).kind == TokenKind::Name;
    let counted = match is_state {
        true => format!("{name}.{}", shortened(input.text_of(input.peek_at(last + 2)))),
        false => format!("{name}.busy"),
    };
    let help = format!(
        "use a count such as `#{counted} >= 1`, or give a special component its own \
         type (docs/guides/modeling.md)"
    );
    Some(Diagnostic::new(&codes::UNEXPECTED, message, span, "an individual component").help(help))
}
