//! The lexer and parser infrastructure that all input languages share.
//!
//! A language provides a [`Vocabulary`]: its reserved words and symbols, its diagnostic codes, and hints for
//! invalid characters. [`lex`] splits a text into tokens and comments, and parsers read the tokens through an
//! [`Input`]. [`read`] runs a parser on a text, [`items`] parses a sequence of items with error recovery, and
//! [`operators`] parses expressions by precedence. Each grammar is in the crate of its language.

use crate::diagnostic::Diagnostic;
use crate::printable;
use crate::source::Span;

mod input;
mod lexer;
mod lookalikes;
pub mod operators;
mod quotes;
mod token;
mod vocabulary;

pub use input::{Failure, Input, ParseResult, SyntaxError, items};
pub use lexer::{Comment, Lexed, lex};
pub use token::{Ident, Spelled, Token, TokenKind, shortened};
pub use vocabulary::{Codes, Comments, Irregular, MAX_DIAGNOSTICS, Vocabulary};

/// Declares an enum that implements [`Spelled`], from lines such as `New = "new" | "ν",`. The lexer tries
/// the spellings of symbols in this order.
#[macro_export]
macro_rules! define_spellings {
    ($(#[$meta:meta])* pub enum $name:ident {
        $($(#[$remark:meta])* $variant:ident = $canonical:literal $(| $other:literal)*,)*
    }) => {
        $(#[$meta])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum $name {
            $(#[doc = concat!("`", $canonical, "`")] $(#[$remark])* $variant,)*
        }

        impl $name {
            /// Returns the canonical spelling.
            pub fn spelling(self) -> &'static str {
                match self {
                    $(Self::$variant => $canonical,)*
                }
            }
        }

        impl $crate::reading::Spelled for $name {
            const SPELLINGS: &'static [(&'static str, Self)] =
                &[$(($canonical, Self::$variant), $(($other, Self::$variant),)*)*];
        }
    };
}

/// The result of [`read`].
#[derive(Clone, Debug)]
pub struct Reading<T> {
    /// The result of the parser.
    pub value: T,
    /// The comments of the text, in source order.
    pub comments: Vec<Comment>,
    /// The diagnostics, in source order. After [`MAX_DIAGNOSTICS`] of them, a final one reports that there
    /// are more.
    pub diagnostics: Vec<Diagnostic>,
}

/// Runs a parser on the tokens of a text.
pub fn read<V: Vocabulary, T>(language: V, text: &str, parser: impl FnOnce(Input<'_, V>) -> T) -> Reading<T> {
    let lexed = lex(language, text);
    let sink = input::Sink::new(lexed.is_cut_short);
    let value = parser(Input::new(text, &lexed.tokens, language, &sink));
    let diagnostics = merged::<V>(lexed.diagnostics, sink.into_diagnostics());
    Reading { value, comments: lexed.comments, diagnostics }
}

/// Parses a text that consists of one construct. The construct is returned even if the parser had to recover
/// from errors in it.
pub fn single<V: Vocabulary, T>(
    language: V,
    text: &str,
    construct: impl for<'a> FnOnce(Input<'a, V>) -> ParseResult<'a, V, T>,
) -> (Option<T>, Vec<Diagnostic>) {
    let read = read(language, text, |input| match construct(input) {
        Ok((_, value)) => Some(value),
        Err(error) => {
            input.recover(error);
            None
        }
    });
    (read.value, read.diagnostics)
}

/// Quotes the part of `text` at `span` as one printable line: comments are removed, and each run of white space
/// becomes one space. All source text in results, pictures and generated programs is quoted this way.
pub fn excerpt<V: Vocabulary>(language: V, text: &str, span: Span) -> String {
    let text = text.get(span.start..span.end).unwrap_or_default();
    let mut words = Vec::new();
    let mut start = 0;
    for comment in lex(language, text).comments {
        words.extend(text[start..comment.span.start].split_whitespace());
        start = comment.span.end;
    }
    words.extend(text[start..].split_whitespace());
    printable::escape(&words.join(" "))
}

/// Merges the diagnostics of the lexer and the parser in source order, and truncates them at the limit.
fn merged<V: Vocabulary>(mut diagnostics: Vec<Diagnostic>, more: Vec<Diagnostic>) -> Vec<Diagnostic> {
    diagnostics.extend(more);
    diagnostics.sort_by_key(|diagnostic| diagnostic.span().start);
    if let Some(first_hidden) = diagnostics.get(MAX_DIAGNOSTICS) {
        let span = first_hidden.span();
        diagnostics.truncate(MAX_DIAGNOSTICS);
        diagnostics.push(
            Diagnostic::new(V::CODES.too_many, "further errors are not shown", span, "")
                .help("fix the errors above and try again"),
        );
    }
    diagnostics
}
