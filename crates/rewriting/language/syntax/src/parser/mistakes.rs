//! Recognizes common mistakes in conditions, and builds their diagnostics.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::shortened;

use super::input::Input;
use crate::codes;
use crate::vocabulary::{Symbol, TokenKind};

/// Builds the diagnostic for a separately given property that does not start with a name.
pub(super) fn nameless(input: Input<'_>, keyword: &str) -> Diagnostic {
    let text = input.slice(input.peek().span.to(input.peek_at(usize::MAX).span));
    let message = format!("expected a name for the property, found {}", input.found());
    let help = format!("add a name: `{keyword}NAME = {}`", shortened(text.trim_end()));
    input.diagnose(&codes::UNEXPECTED, message, "expected a name and `=`").help(help)
}

/// Builds the diagnostic for a connective that should be spelled `right`.
pub(super) fn wrong_connective(input: Input<'_>, right: &str) -> Diagnostic {
    input.misspelled(&codes::WRONG_CONNECTIVE, right)
}

/// Whether the word `not` is used in place of `!` here.
pub(super) fn is_word_not(input: Input<'_>) -> bool {
    let token = input.peek();
    token.kind == TokenKind::Name
        && input.text_of(token).eq_ignore_ascii_case("not")
        && matches!(
            input.peek_at(1).kind,
            TokenKind::Name
                | TokenKind::Symbol(Symbol::Hash | Symbol::LeftParen | Symbol::Not | Symbol::Tilde)
        )
}

/// The words for "in every state" in temporal logics and other model checkers.
const ALWAYS: [&str; 6] = ["always", "globally", "never", "invariantly", "G", "AG"];

/// The words for temporal operators that refer to the future.
const AT_SOME_TIME: [&str; 8] = ["eventually", "finally", "sometimes", "inevitably", "F", "AF", "EF", "EG"];

/// The words that can follow an operand.
const AFTER_OPERAND: [&str; 14] =
    ["in", "left", "right", "above", "below", "within", "and", "or", "then", "else", "by", "U", "R", "W"];

/// Whether a temporal operator and its operand come next.
pub(super) fn is_temporal(input: Input<'_>) -> bool {
    let word = input.word();
    let next = input.advance();
    if matches!([word, next.word()], ["<", ">"] | ["[", "]"]) {
        return next.advance().at(Symbol::LeftParen) || begins_condition(next.advance());
    }

    // `F(x)` can be a call.
    let is_parenthesized = next.at(Symbol::LeftParen) && matches!(word, "always" | "eventually");
    (ALWAYS.contains(&word) || AT_SOME_TIME.contains(&word)) && (is_parenthesized || begins_condition(next))
}

/// Whether the next token starts a condition, and cannot continue an expression or start the next statement.
fn begins_condition(input: Input<'_>) -> bool {
    match input.kind() {
        TokenKind::Name => !input.peek().starts_line && !AFTER_OPERAND.contains(&input.word()),
        _ => matches!(input.word(), "#" | "!" | "~"),
    }
}

/// Builds the diagnostic for a temporal operator in a condition.
pub(super) fn temporal(input: Input<'_>) -> Diagnostic {
    let token = input.peek();
    let is_symbol = token.kind != TokenKind::Name;
    let span = if is_symbol { token.span.to(input.peek_at(1).span) } else { token.span };
    let is_always = ALWAYS.contains(&input.word()) || input.at(Symbol::LeftBracket);
    let message = format!("temporal operator `{}` cannot be used in a condition", input.slice(span));
    let help = match is_always {
        true => {
            "remove it: `invariant mutex = #busy <= 1;` holds always, and `error crowd = #busy >= 2;` never \
             (docs/guides/modeling.md)"
        }
        false => {
            "use a liveness property instead: `live NAME = eventually some busy;` \
             (docs/guides/liveness.md)"
        }
    };
    Diagnostic::new(&codes::UNEXPECTED, message, span, "expected a condition on a single state").help(help)
}

/// Whether a component such as `Node#1` comes next.
pub(super) fn begins_component(input: Input<'_>) -> bool {
    input.kind() == TokenKind::Name
        && input.is_ahead(1, Symbol::Hash)
        && input.peek_at(2).kind == TokenKind::Number
}

/// Returns the diagnostic for a component such as `Node#1` in a condition, if one comes next.
pub(super) fn single_component(input: Input<'_>) -> Option<Diagnostic> {
    // With spaces, `n # 1` is the inequality of TLA+.
    let number = input.peek_at(2).span;
    if !begins_component(input) || input.peek_at(1).span.end < number.start {
        return None;
    }

    let span = input.peek().span.to(number);
    let message = format!(
        "cannot refer to `{}` in a condition, which applies to all sizes",
        shortened(input.slice(span))
    );

    let has_state = input.is_ahead(3, Symbol::Dot) && input.peek_at(4).kind == TokenKind::Name;
    let state = if has_state { input.text_of(input.peek_at(4)) } else { "busy" };
    let help = format!(
        "use a count such as `#{}.{} >= 1`, or give a special component its own type (docs/guides/modeling.md)",
        shortened(input.word()),
        shortened(state)
    );
    Some(Diagnostic::new(&codes::UNEXPECTED, message, span, "an individual component").help(help))
}

/// Returns the diagnostic for `=<` or `<>`, if one comes next.
pub(super) fn wrong_comparison(input: Input<'_>) -> Option<Diagnostic> {
    let span = input.peek().span.to(input.peek_at(1).span);
    let help = match input.slice(span) {
        "=<" => "write `<=`",
        "<>" => "write `!=` for inequality",
        _ => return None,
    };
    let message = format!("`{}` is not a comparison operator", input.slice(span));
    Some(Diagnostic::new(&codes::WRONG_COMPARISON, message, span, "").help(help))
}
