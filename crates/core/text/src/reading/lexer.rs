//! The lexer, which splits a text into names, numbers, symbols and comments.
//!
//! Lexing is total and takes linear time: every byte belongs to a token, a comment or white space. Each run
//! of invalid characters becomes one [`TokenKind::Junk`] token with one diagnostic, and the parser does not
//! report that token again. Comments are kept separately for the formatter.

use nom::branch::alt;
use nom::bytes::complete::{tag, take, take_until, take_while, take_while1};
use nom::character::complete::satisfy;
use nom::combinator::{map, opt, recognize};
use nom::sequence::{pair, preceded};
use nom::{IResult, Parser};

use super::lookalikes;
use super::quotes::{Groups, quoted};
use super::token::{Spelled, Token, TokenKind, shortened};
use super::vocabulary::{Comments, Irregular, MAX_DIAGNOSTICS, Vocabulary};
use crate::diagnostic::Diagnostic;
use crate::diagnostic::codes::input::TOO_LARGE;
use crate::line::BREAKS;
use crate::source::Span;

/// The maximum length of a name or number. Names are copied into every result, so they must be short enough
/// to print even after a resource limit has been reached.
const MAX_TOKEN_BYTES: usize = 128 << 10;

/// A comment in the source text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Comment {
    /// The span of the comment, including its delimiters but not trailing white space.
    pub span: Span,
    /// Whether this is a line comment, which starts with `//` or `#`.
    pub is_line: bool,
}

/// The result of [`lex`].
#[derive(Clone, Debug)]
pub struct Lexed<V: Vocabulary> {
    /// The tokens in source order. The last token, and no other, is [`TokenKind::End`].
    pub tokens: Vec<Token<V>>,
    /// The comments in source order.
    pub comments: Vec<Comment>,
    /// The lexical errors, in source order.
    pub diagnostics: Vec<Diagnostic>,
    /// Whether an unterminated comment extends to the end of the text.
    pub is_cut_short: bool,
}

impl<V: Vocabulary> Lexed<V> {
    /// Adds a diagnostic, unless there are already more than will be shown.
    fn report(&mut self, diagnostic: impl FnOnce() -> Diagnostic) {
        if self.diagnostics.len() <= MAX_DIAGNOSTICS {
            self.diagnostics.push(diagnostic());
        }
    }
}

/// The result of one step of the lexer.
enum Piece<V: Vocabulary> {
    Space,
    Comment {
        is_line: bool,
        is_closed: bool,
    },
    /// A comment in the syntax of another language.
    ForeignComment {
        is_closed: bool,
    },
    Token(TokenKind<V>),
    BadNumber,
    Unreadable,
}

/// Splits a text into tokens and comments.
pub fn lex<V: Vocabulary>(language: V, text: &str) -> Lexed<V> {
    let mut lexed =
        Lexed { tokens: Vec::new(), comments: Vec::new(), diagnostics: Vec::new(), is_cut_short: false };
    let mut rest = text.strip_prefix('\u{feff}').unwrap_or(text);
    let mut starts_line = true;
    // Whether an unmatched `*/` may still follow. This avoids scanning the rest of the text repeatedly.
    let mut may_nest = V::COMMENTS != Comments::Parentheses;
    let mut quotes = Groups::default();

    while !rest.is_empty() {
        let start = text.len() - rest.len();
        if let Some(found) = quoted::<V>(text, start) {
            if found.inner.end - found.inner.start > MAX_TOKEN_BYTES {
                lexed.report(|| too_long(found.inner));
            }
            quotes.begin(found.quotes, &lexed.tokens, starts_line);
            names(text, found.inner, starts_line, &mut lexed.tokens);
            quotes.end(&lexed.tokens);
            rest = text.get(found.quotes[1].end..).unwrap_or("");
            starts_line = false;
            continue;
        }

        let next = match language.irregular(rest, lexed.tokens.last().map(|token| token.kind)) {
            Some(Irregular::Word(length)) => Ok((&rest[length..], name_or_keyword(&rest[..length]))),
            Some(Irregular::Comment(length)) => {
                Ok((&rest[length..], Piece::Comment { is_line: true, is_closed: true }))
            }
            None => piece(rest),
        };
        // `piece` consumes at least one character of any nonempty input, so the `else` branch is never taken.
        let Ok((after, piece)) = next else { break };
        let span = Span::new(start, text.len() - after.len());
        rest = after;
        let source = text.get(span.start..span.end).unwrap_or("");

        let kind = match piece {
            Piece::Space => {
                starts_line |= source.contains(BREAKS);
                continue;
            }

            Piece::Comment { is_line, is_closed } => {
                let mut end = if is_line { start + source.trim_end().len() } else { span.end };
                if !is_line && is_closed && may_nest {
                    match nested(text, span) {
                        Some(nested) => {
                            lexed.report(|| nested_comment::<V>(&nested));
                            end = nested.end;
                            rest = text.get(end..).unwrap_or("");
                        }
                        None if inner_comments(source) > 0 => may_nest = false,
                        None => {}
                    }
                }
                starts_line |= text.get(start..end).is_some_and(|comment| comment.contains(BREAKS));
                lexed.comments.push(Comment { span: Span::new(start, end), is_line });
                if !is_closed {
                    lexed.report(|| unterminated_comment::<V>(span));
                    lexed.is_cut_short = true;
                }
                continue;
            }

            Piece::ForeignComment { is_closed } => {
                let end = start + source.trim_end().len();
                lexed.report(|| foreign_comment::<V>(Span::new(start, end)));
                starts_line |= source.contains(BREAKS);
                lexed.is_cut_short |= !is_closed;
                continue;
            }

            Piece::Token(_) if source.len() > MAX_TOKEN_BYTES => {
                lexed.report(|| too_long(span));
                TokenKind::Junk
            }
            Piece::Token(kind) => kind,
            Piece::BadNumber => {
                lexed.report(|| bad_number::<V>(span, source));
                TokenKind::Junk
            }
            Piece::Unreadable => {
                lexed.report(|| unreadable::<V>(span, source));
                TokenKind::Junk
            }
        };

        lexed.tokens.push(Token { kind, span, starts_line });
        starts_line = false;
    }

    let end = Span::new(text.len(), text.len());
    lexed.tokens.push(Token { kind: TokenKind::End, span: end, starts_line });
    lexed.diagnostics.extend(lookalikes::check(text, &lexed.tokens));
    quotes.report::<V>(text, &mut lexed.diagnostics);
    language.revise(&mut lexed.tokens);
    lexed
}

/// Adds the tokens between a pair of quotes: names and the commas between them.
fn names<V: Vocabulary>(text: &str, inner: Span, mut starts_line: bool, tokens: &mut Vec<Token<V>>) {
    let mut rest = text.get(inner.start..inner.end).unwrap_or("");
    while !rest.is_empty() {
        // As above, `piece` always consumes input.
        let Ok((after, piece)) = piece(rest) else { break };
        let span = Span::new(inner.end - rest.len(), inner.end - after.len());
        rest = after;
        if let Piece::Token(kind) = piece {
            tokens.push(Token { kind, span, starts_line });
            starts_line = false;
        }
    }
}

/// Lexes the next piece of any nonempty input. The first character selects the parser.
fn piece<V: Vocabulary>(input: &str) -> IResult<&str, Piece<V>> {
    match input.chars().next() {
        Some(c) if c.is_whitespace() => map(take_while1(char::is_whitespace), |_| Piece::Space).parse(input),
        Some(c) if c.is_ascii_digit() => number(input),
        Some(c) if is_name_start(c) => map(word::<V>, name_or_keyword).parse(input),
        Some('/' | '#' | '(') => alt((comment::<V>, sign)).parse(input),
        _ => sign(input),
    }
}

fn name_or_keyword<V: Vocabulary>(word: &str) -> Piece<V> {
    Piece::Token(V::Keyword::find(word).map_or(TokenKind::Name, TokenKind::Keyword))
}

/// Lexes a symbol or a run of invalid characters.
fn sign<V: Vocabulary>(input: &str) -> IResult<&str, Piece<V>> {
    alt((
        map(foreign::<V>, |_| Piece::Unreadable),
        map(symbol::<V>, |symbol| Piece::Token(TokenKind::Symbol(symbol))),
        map(junk::<V>, |_| Piece::Unreadable),
    ))
    .parse(input)
}

fn comment<V: Vocabulary>(input: &str) -> IResult<&str, Piece<V>> {
    match V::COMMENTS {
        Comments::Slashes => alt((
            map(line_comment("//"), |_| Piece::Comment { is_line: true, is_closed: true }),
            map(block_comment, |is_closed| Piece::Comment { is_line: false, is_closed }),
        ))
        .parse(input),
        Comments::Hash => alt((
            map(line_comment("#"), |_| Piece::Comment { is_line: true, is_closed: true }),
            map(line_comment("//"), |_| Piece::ForeignComment { is_closed: true }),
            map(block_comment, |is_closed| Piece::ForeignComment { is_closed }),
        ))
        .parse(input),
        Comments::Parentheses => {
            map(parenthesized_comment, |is_closed| Piece::Comment { is_line: false, is_closed }).parse(input)
        }
    }
}

/// Lexes a comment from `(*` to the matching `*)` or the end of the text. Returns whether it is closed.
fn parenthesized_comment(input: &str) -> IResult<&str, bool> {
    let (mut rest, _) = tag("(*")(input)?;
    let mut open = 1_usize;
    while open > 0 {
        (rest, open) = match (rest.strip_prefix("(*"), rest.strip_prefix("*)"), rest.chars().next()) {
            (Some(after), ..) => (after, open + 1),
            (_, Some(after), _) => (after, open - 1),
            (_, _, Some(c)) => (&rest[c.len_utf8()..], open),
            (_, _, None) => break,
        };
    }
    Ok((rest, open == 0))
}

/// Lexes a comment from `mark` to the end of the line.
fn line_comment<'a>(
    mark: &'static str,
) -> impl Parser<&'a str, Output = &'a str, Error = nom::error::Error<&'a str>> {
    preceded(tag(mark), take_while(|c| !BREAKS.contains(&c)))
}

/// Lexes a comment from `/*` to the first `*/` or the end of the text. Returns whether the comment is closed.
fn block_comment(input: &str) -> IResult<&str, bool> {
    let (rest, _) = tag("/*")(input)?;
    let closed: IResult<&str, &str> = recognize(pair(take_until("*/"), tag("*/"))).parse(rest);
    Ok(match closed {
        Ok((rest, _)) => (rest, true),
        Err(_) => ("", false),
    })
}

/// An attempt to nest comments: the first inner `/*`, the first unmatched `*/`, and the offset after the last
/// unmatched `*/`.
struct Nested {
    inner: Span,
    closing: Span,
    end: usize,
}

/// Counts the occurrences of `/*` inside a comment.
fn inner_comments(comment: &str) -> usize {
    comment.get(2..).unwrap_or("").matches("/*").count()
}

/// Detects whether the comment at `span` was meant to contain other comments, which leaves an unmatched `*/`
/// after it. Looks for one `*/` per inner `/*`.
fn nested(text: &str, span: Span) -> Option<Nested> {
    let comment = text.get(span.start..span.end)?;
    let inner = span.start + 2 + comment.get(2..)?.find("/*")?;
    let mut closing = None;
    let mut end = span.end;
    for _ in 0..inner_comments(comment) {
        let Some(found) = bare_closing(text, end) else { break };
        closing.get_or_insert(Span::new(found, found + 2));
        end = found + 2;
    }
    Some(Nested { inner: Span::new(inner, inner + 2), closing: closing?, end })
}

/// Returns the offset of the first `*/` from `start` on that is outside all comments.
fn bare_closing(text: &str, start: usize) -> Option<usize> {
    let mut at = start;
    loop {
        let rest = text.get(at..)?;
        let next = rest.find(['/', '*'])?;
        let found = rest.get(next..)?;
        at += next;
        if found.starts_with("*/") {
            return Some(at);
        }
        at += if found.starts_with("//") {
            found.find(BREAKS)?
        } else if found.starts_with("/*") {
            found.get(2..)?.find("*/")? + 4
        } else {
            1
        };
    }
}

/// Lexes a name or keyword: a letter or `_`, followed by letters, digits, `_` and, if the language allows
/// them, primes.
fn word<V: Vocabulary>(input: &str) -> IResult<&str, &str> {
    let continues = |c| is_name_continue(c) || V::HAS_PRIMES && c == '\'';
    recognize((satisfy(is_name_start), take_while(continues))).parse(input)
}

fn number<V: Vocabulary>(input: &str) -> IResult<&str, Piece<V>> {
    let (rest, _) = take_while1(|c: char| c.is_ascii_digit())(input)?;
    let (rest, tail) = opt(take_while1(is_name_continue)).parse(rest)?;
    Ok((rest, if tail.is_some() { Piece::BadNumber } else { Piece::Token(TokenKind::Number) }))
}

fn symbol<V: Vocabulary>(input: &str) -> IResult<&str, V::Symbol> {
    let found = V::Symbol::SPELLINGS.iter().find(|(spelling, _)| input.starts_with(spelling));
    let (spelling, symbol) = found.ok_or_else(|| nothing(input))?;
    Ok((input.get(spelling.len()..).unwrap_or(""), *symbol))
}

fn foreign<V: Vocabulary>(input: &str) -> IResult<&str, &str> {
    let found = V::FOREIGN.iter().find(|(spelling, _)| input.starts_with(spelling));
    tag(found.ok_or_else(|| nothing(input))?.0)(input)
}

fn nothing(input: &str) -> nom::Err<nom::error::Error<&str>> {
    nom::Err::Error(nom::error::Error::new(input, nom::error::ErrorKind::Tag))
}

/// Lexes one or more invalid characters, up to the next token, comment or white space.
fn junk<V: Vocabulary>(input: &str) -> IResult<&str, &str> {
    let begins_comment = |rest: &str| comment::<V>(rest).is_ok();
    let is_end =
        |(at, c): &(usize, char)| !is_junk::<V>(*c) || begins_comment(input.get(*at..).unwrap_or(""));
    let end = input.char_indices().skip(1).find(is_end).map_or(input.len(), |(at, _)| at);
    take(input.get(..end).unwrap_or(input).chars().count())(input)
}

/// Whether `c` begins neither a token nor white space. It may still begin a comment.
pub(super) fn is_junk<V: Vocabulary>(c: char) -> bool {
    !(c.is_whitespace()
        || is_name_start(c)
        || c.is_ascii_digit()
        || V::Symbol::SPELLINGS.iter().any(|(spelling, _)| spelling.starts_with(c)))
}

pub(super) fn is_name_start(c: char) -> bool {
    c == '_' || unicode_ident::is_xid_start(c)
}

/// Whether `c` may continue a name. Unicode allows the middle dot in identifiers, but it is excluded here: it
/// joins port atoms, and papers use it as the dot of a prefix.
pub(super) fn is_name_continue(c: char) -> bool {
    unicode_ident::is_xid_continue(c) && !matches!(c, '\u{b7}' | '\u{387}')
}

/// Whether `c` is invisible, like zero-width spaces and directional marks.
pub(super) fn is_invisible(c: char) -> bool {
    matches!(c, '\u{200b}'..='\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{2069}' | '\u{feff}')
}

fn unterminated_comment<V: Vocabulary>(span: Span) -> Diagnostic {
    let opening = Span::new(span.start, span.start + 2);
    Diagnostic::new(
        V::CODES.unterminated_comment,
        "unterminated comment",
        opening,
        "the comment starts here and extends to the end of the file",
    )
    .help(if V::COMMENTS == Comments::Parentheses { "end it with `*)`" } else { "end it with `*/`" })
}

fn nested_comment<V: Vocabulary>(nested: &Nested) -> Diagnostic {
    Diagnostic::new(V::CODES.unreadable, "comments do not nest", nested.closing, "this `*/` has no comment to close")
        .label(nested.inner, "this `/*` is already inside a comment")
        .help("a comment ends at the first `*/`; to comment out text that contains comments, start each line with `//`")
}

fn foreign_comment<V: Vocabulary>(span: Span) -> Diagnostic {
    let opening = Span::new(span.start, span.start + 2);
    Diagnostic::new(V::CODES.unreadable, "this comment syntax is not supported", opening, "")
        .help("comments begin with `#` and extend to the end of the line")
}

fn too_long(span: Span) -> Diagnostic {
    let message = format!("this word is longer than {} KiB", MAX_TOKEN_BYTES >> 10);
    Diagnostic::new(&TOO_LARGE, message, Span::new(span.start, span.start), "").help("use a shorter name")
}

fn bad_number<V: Vocabulary>(span: Span, source: &str) -> Diagnostic {
    let message = format!("`{}` is neither a number nor a name", shortened(source));
    Diagnostic::new(V::CODES.bad_number, message, span, "")
        .help("names begin with a letter or `_`; numbers consist of digits")
}

fn unreadable<V: Vocabulary>(span: Span, source: &str) -> Diagnostic {
    let mut characters = source.chars();
    let first = characters.next();
    let message = match (first, characters.next()) {
        (Some(c), None) if c.is_control() || is_invisible(c) => {
            format!("invalid character U+{:04X}", u32::from(c))
        }
        _ => format!("invalid text `{}`", shortened(source)),
    };
    let diagnostic = Diagnostic::new(V::CODES.unreadable, message, span, "");
    let foreign = V::FOREIGN.iter().find(|(sign, _)| *sign == source).map(|(_, hint)| *hint);
    match foreign.or_else(|| V::hint(source)).or_else(|| hint(first?)) {
        Some(help) => diagnostic.help(help),
        None => diagnostic,
    }
}

/// Returns a language-independent hint for an invalid character.
fn hint(first: char) -> Option<&'static str> {
    Some(match first {
        '"' | '\u{201c}' | '\u{201d}' => "names are written without quotes",
        '\0' => "this is not plain text; check that this is the right file and that it is encoded in UTF-8",
        '\u{fffd}' => "the file is not valid UTF-8 here",
        c if is_invisible(c) => "delete this invisible character",
        _ => return None,
    })
}
