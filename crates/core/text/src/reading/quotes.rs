//! Error recovery for quoted names, as in `states "idle", "busy"`, which no input language allows.
//!
//! The lexer drops the quotes and keeps the names. It reports one diagnostic for a whole list of quoted
//! names, or for all those of a statement on one line. [`quoted`] recognizes quoted names, and [`Groups`]
//! collects and reports them.

use super::lexer::{is_junk, is_name_continue, is_name_start};
use super::token::{Spelled, Token, TokenKind};
use super::vocabulary::{MAX_DIAGNOSTICS, Vocabulary};
use crate::diagnostic::Diagnostic;
use crate::source::Span;

/// The maximum number of characters of the corrected text in a hint.
const MAX_SPELLING: usize = 60;

/// The opening quotation marks, each with the marks that can close it.
const QUOTES: [(char, &str); 8] = [
    ('"', "\""),
    ('\'', "'"),
    ('`', "`'"),
    ('\u{201c}', "\u{201d}\u{201c}"),
    ('\u{201d}', "\u{201d}"),
    ('\u{201e}', "\u{201c}\u{201d}"),
    ('\u{2018}', "\u{2019}"),
    ('\u{ab}', "\u{bb}"),
];

/// The symbols that end a list or a statement.
const ENDS: [&str; 9] = [";", "(", ")", "[", "]", "{", "}", "=", "<-"];

/// A quoted name or list of names.
pub(super) struct Quoted {
    /// The opening and the closing quote.
    pub(super) quotes: [Span; 2],
    /// The span between the quotes.
    pub(super) inner: Span,
}

/// Recognizes a quoted name, or a quoted single-line list of names, at offset `start`. A quotation mark is
/// ignored if it is a symbol of the language, or if it follows a name and is thus a prime.
pub(super) fn quoted<V: Vocabulary>(text: &str, start: usize) -> Option<Quoted> {
    let (before, rest) = text.split_at_checked(start)?;
    let open = rest.chars().next()?;
    let (_, closing) = QUOTES.into_iter().find(|(opening, _)| *opening == open)?;
    if !is_junk::<V>(open) || before.ends_with(is_name_continue) {
        return None;
    }
    let begin = start + open.len_utf8();
    let after_quote = text.get(begin..)?;
    let is_blank = |c| matches!(c, ',' | '.' | ' ' | '\t');
    let (length, close) =
        after_quote.char_indices().find(|(_, c)| !(is_name_continue(*c) || is_blank(*c)))?;
    let inner = after_quote.get(..length)?;
    let has_names =
        inner.split(is_blank).filter(|name| !name.is_empty()).all(|name| name.starts_with(is_name_start));
    let is_list = has_names && !inner.starts_with(is_blank) && inner.ends_with(is_name_continue);
    let end = begin + length;
    (is_list && closing.contains(close)).then(|| Quoted {
        quotes: [Span::new(start, begin), Span::new(end, end + close.len_utf8())],
        inner: Span::new(begin, end),
    })
}

/// All quoted names of a text, grouped by diagnostic.
#[derive(Default)]
pub(super) struct Groups {
    /// The quotation marks that each diagnostic covers, in source order.
    groups: Vec<Vec<Span>>,
    /// The number of tokens up to the last closing quote.
    tokens: usize,
}

impl Groups {
    /// Adds a pair of quotes that follows `tokens`. `starts_line` is whether the opening quote is the first
    /// token on its line.
    pub(super) fn begin<V: Vocabulary>(&mut self, quotes: [Span; 2], tokens: &[Token<V>], starts_line: bool) {
        let between = tokens.get(self.tokens..).unwrap_or(&[]);
        match self.groups.last_mut() {
            Some(group) if continues_group(between, starts_line) => group.extend(quotes),
            _ => self.groups.push(quotes.to_vec()),
        }
    }

    /// Records that the names within the last pair of quotes have been added to `tokens`.
    pub(super) fn end<V: Vocabulary>(&mut self, tokens: &[Token<V>]) {
        self.tokens = tokens.len();
    }

    /// Adds one diagnostic per group to `diagnostics`, and keeps them in source order.
    pub(super) fn report<V: Vocabulary>(&self, text: &str, diagnostics: &mut Vec<Diagnostic>) {
        // Any further diagnostics would not be shown.
        diagnostics
            .extend(self.groups.iter().take(MAX_DIAGNOSTICS + 1).map(|quotes| message::<V>(text, quotes)));
        diagnostics.sort_by_key(|diagnostic| diagnostic.labels.first().map(|label| label.span.start));
    }
}

/// Whether a pair of quotes belongs to the previous group. This is the case if the tokens `between` them
/// continue a list, or continue a statement on the same line.
fn continues_group<V: Vocabulary>(between: &[Token<V>], starts_line: bool) -> bool {
    let is_one_of = |token: &Token<V>, spellings: &[&str]| match token.kind {
        TokenKind::Symbol(symbol) => spellings.contains(&symbol.spelling()),
        _ => false,
    };
    let is_list = between.iter().any(|token| is_one_of(token, &[","]))
        && between.iter().all(|token| token.kind == TokenKind::Name || is_one_of(token, &[","]));
    let ends_line = starts_line || between.iter().any(|token| token.starts_line);
    is_list || !ends_line && !between.iter().any(|token| is_one_of(token, &ENDS))
}

/// Creates the diagnostic for a group of alternating opening and closing quotes.
fn message<V: Vocabulary>(text: &str, quotes: &[Span]) -> Diagnostic {
    let span = match quotes {
        [first, .., last] => first.to(*last),
        _ => Span::default(),
    };
    let pieces = quotes.windows(2).map(|pair| text.get(pair[0].end..pair[1].start).unwrap_or(""));
    let whole: String = pieces.collect();
    let mut spelling = whole.split_whitespace().collect::<Vec<_>>().join(" ");
    if let Some((end, _)) = spelling.char_indices().nth(MAX_SPELLING) {
        spelling.truncate(end);
        spelling.push('…');
    }
    let message = if quotes.len() > 2 { "names must not be quoted" } else { "a name must not be quoted" };
    Diagnostic::new(V::CODES.unreadable, message, span, "")
        .help(format!("names are written without quotes: `{spelling}`"))
}
