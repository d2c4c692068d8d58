//! Reading a text: what the languages of paramcheck (rewriting systems; processes) share between characters
//! and syntax trees.
//!
//! A language is a [`Vocabulary`]: its reserved words and signs, the codes of its diagnostics, hints about
//! what it can't read. [`lex`] makes tokens and comments of a text, [`Input`] is how parsers read the
//! tokens, [`read`] runs a parser on a text, [`items`] one item after the other, going on behind errors.
//! [`operators`] parses by precedence. The grammars themselves are in the crates of the languages.

use crate::diagnostic::Diagnostic;
use crate::printable;
use crate::source::Span;

mod input;
mod lexer;
pub mod operators;
mod quotes;
mod token;
mod vocabulary;

pub use input::{Failure, Input, ParseResult, SyntaxError, items};
pub use lexer::{Comment, Lexed, lex};
pub use token::{Ident, Spelled, Token, TokenKind, shortened};
pub use vocabulary::{Codes, Comments, MAX_DIAGNOSTICS, Vocabulary};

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
            /// The canonical spelling.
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

/// What [`read`] makes of a text.
#[derive(Clone, Debug)]
pub struct Reading<T> {
    /// The result of the parser.
    pub value: T,
    /// The comments of the text, in source order.
    pub comments: Vec<Comment>,
    /// What is wrong, by place; at most [`MAX_DIAGNOSTICS`] and one that reports that there are more.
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

/// Reads a text that consists of one construct. The construct is returned even if mistakes in it were repaired.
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
    let (mut words, mut start) = (Vec::new(), 0);
    for comment in lex(language, text).comments {
        words.extend(text[start..comment.span.start].split_whitespace());
        start = comment.span.end;
    }
    words.extend(text[start..].split_whitespace());
    printable::escape(&words.join(" "))
}

/// The diagnostics of lexer and parser by place, cut off at the limit.
fn merged<V: Vocabulary>(mut diagnostics: Vec<Diagnostic>, more: Vec<Diagnostic>) -> Vec<Diagnostic> {
    diagnostics.extend(more);
    diagnostics.sort_by_key(|diagnostic| diagnostic.span().start);
    if let Some(first_hidden) = diagnostics.get(MAX_DIAGNOSTICS) {
        let span = first_hidden.span();
        diagnostics.truncate(MAX_DIAGNOSTICS);
        diagnostics.push(
            Diagnostic::new(V::CODES.too_many, "there are more errors from here on", span, "")
                .help("repair the first ones and try again"),
        );
    }
    diagnostics
}
