//! The R-CHECK parser, which turns source text in either syntax into a syntax tree.
//!
//! [`parse`] is total: for any text, it returns the items that it could parse and diagnostics for the rest,
//! in linear time and with bounded recursion. After an error, it resumes at the next part of the agent or at
//! the next top-level item.
//!
//! `item` parses top-level items, `agent` the parts of an agent, `process` processes, and `expression`
//! conditions and properties. `input` contains the shared helpers.
//!
//! A construct of the other syntax is reported with its translation and then accepted. The tree of a text
//! with errors is a best guess and must not be lowered.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::{self, Token};
use rustc_hash::FxHashSet;

use crate::syntax::ast::File;
use crate::syntax::vocabulary::{Keyword, Rcheck, Symbol, Syntax, TokenKind};

mod agent;
mod expression;
mod input;
mod item;
mod process;

#[cfg(test)]
mod tests;

pub use input::MAX_DEPTH;
use input::{Input, RcheckInput};

/// Options for loading a file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// Whether to follow the published tool. In the current syntax, operators and `rep` are then grouped as
    /// in that tool, and the tree gets parentheses where this differs from our grouping. The system gets the
    /// semantics of [`dialect`](crate::syntax::dialect).
    pub as_rcheck: bool,
}

/// The result of [`parse`].
#[derive(Clone, Debug)]
pub struct Parsed {
    /// The items that could be parsed, in source order.
    pub file: File,
    /// The diagnostics, in source order. There are at most [`MAX_DIAGNOSTICS`](reading::MAX_DIAGNOSTICS),
    /// plus one that reports that more were omitted.
    pub diagnostics: Vec<Diagnostic>,
}

/// Parses a file. Never fails: errors are returned in [`Parsed::diagnostics`].
pub fn parse(text: &str, options: Options) -> Parsed {
    let tokens = reading::lex(Rcheck::default(), text).tokens;
    let syntax = syntax_of(text, &tokens);
    let instances = instances(text, &tokens);
    // The published tool accepts only the current syntax.
    let as_rcheck = options.as_rcheck && syntax == Syntax::Today;
    let language = Rcheck { syntax, as_rcheck };
    let read = reading::read(language, text, |input| {
        let names = expression::Names::new(&instances);
        reading::items(input, |input| item::item(input, names), |input| input.skip_to(Input::begins_item))
    });
    Parsed { file: File { syntax, items: read.value }, diagnostics: read.diagnostics }
}

/// Detects the syntax of a file. A file that contains `channels:` uses the article's syntax.
fn syntax_of(text: &str, tokens: &[Token<Rcheck>]) -> Syntax {
    let is_article = tokens.windows(2).any(|pair| {
        pair[0].kind == TokenKind::Name
            && pair[0].text(text) == "channels"
            && pair[1].kind == TokenKind::Symbol(Symbol::Colon)
    });
    if is_article { Syntax::Article } else { Syntax::Today }
}

/// Collects the names of the instances. They determine whether `a - b` in a property is a qualified name or a
/// subtraction.
fn instances<'a>(text: &'a str, tokens: &[Token<Rcheck>]) -> FxHashSet<&'a str> {
    let mut found = FxHashSet::default();
    let mut is_system = false;
    let mut depth = 0_usize;
    for (position, token) in tokens.iter().enumerate() {
        match token.kind {
            TokenKind::Keyword(Keyword::System) => (is_system, depth) = (true, 0),
            TokenKind::Keyword(Keyword::Spec | Keyword::Agent | Keyword::Enum) => is_system = false,
            TokenKind::Symbol(Symbol::RightParen) => depth = depth.saturating_sub(1),
            TokenKind::Symbol(Symbol::LeftParen) if !is_system || depth > 0 => depth += 1,
            TokenKind::Symbol(Symbol::LeftParen) => {
                depth += 1;
                let around = [position.wrapping_sub(1), position + 1, position + 2].map(|at| tokens.get(at));
                if let [Some(agent), Some(name), Some(comma)] = around
                    && agent.kind == TokenKind::Name
                    && name.kind == TokenKind::Name
                    && comma.kind == TokenKind::Symbol(Symbol::Comma)
                {
                    found.insert(name.text(text));
                }
            }
            _ => {}
        }
    }
    found
}
