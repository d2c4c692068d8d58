//! The notation of CAAL and of the Edinburgh Concurrency Workbench: how it is recognized, and its lexical rules.
//!
//! It also differs in precedence, so the same text can denote another process: `|` binds tighter than `+`, and
//! restriction and relabeling bind tighter than a prefix. `;` always ends an item.

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::line::BREAKS;
use paramcheck_text::reading::{Comment, Irregular, lex};

use crate::Language;
use crate::ast::{Definition, Item, Model, ProcessKind};
use crate::codes::meaning::SKIPPED_COMMAND;
use crate::parser::parse;
use crate::print::print;
use crate::vocabulary::{Keyword, Symbol, Token, TokenKind};

/// The commands of the Workbench, apart from `agent` and `set`.
const COMMANDS: &str = "branchingeq ccs checkprop checkpropold clear closure cong contraction cp cwb deadlocks \
    deadlocksobs derivatives dfstrong dftrace dfweak diveq diverges echo eq exit fd findinit findinitobs freevars game \
    globalmc graph help init input logic mayeq maypre min musteq mustpre normalform obs obsderivs output pb pre precong \
    prefixform print prop quit random relabel save sim size sort stable states statesexp statesobs strongeq strongpre \
    testeq testpre toggle transitions twothirdseq twothirdspre vs";

impl Language {
    /// Returns [`Language::Workbench`] for a CCS text that is evidently in that notation, and otherwise `self`.
    #[must_use]
    pub fn dialect_of(self, text: &str) -> Language {
        if self != Language::Ccs {
            return self;
        }
        let is_valid = |language| !parse(text, language).diagnostics.iter().any(Diagnostic::is_error);
        let lexed = lex(Language::Workbench, text);
        let has_keyword = lexed.tokens.iter().tuple_windows().any(|(keyword, name, equal)| {
            matches!(&text[keyword.span.start..keyword.span.end], "agent" | "set")
                && name.kind == TokenKind::Name
                && equal.kind == TokenKind::Symbol(Symbol::Equal)
        });
        let has_comment = lexed.comments.iter().any(|comment| {
            let before = text[..comment.span.start].trim_end_matches([' ', '\t']);
            let rest = &text[comment.span.start..];
            // A misplaced loop `*(P)` of a choreography must be reported, and not skipped as a comment.
            rest.starts_with('*')
                && !rest.starts_with("*(")
                && (before.is_empty() || before.ends_with(BREAKS) || before.ends_with(';'))
        });
        let is_ours = lexed
            .tokens
            .iter()
            .any(|token| matches!(token.kind, TokenKind::Keyword(Keyword::System | Keyword::Check)));
        if has_keyword || has_comment || !is_ours && !is_valid(Language::Ccs) && is_valid(Language::Workbench)
        {
            Language::Workbench
        } else {
            Language::Ccs
        }
    }
}

/// Whether a CCS text is valid in the Workbench's notation too, but denotes other processes there.
pub fn is_ambiguous(text: &str) -> bool {
    let other = parse(text, Language::Workbench);
    !other.diagnostics.iter().any(Diagnostic::is_error)
        && print(&other.model) != print(&parse(text, Language::Ccs).model)
}

/// A definition that may serve as the system.
pub struct Candidate<'a> {
    /// The definition.
    pub definition: &'a Definition,
    /// Whether another definition uses it.
    pub is_used: bool,
}

/// Returns the definitions that may serve as the system, the most likely first. Unused ones come before the others, then
/// compositions before sequential specifications, and then later ones before earlier ones.
pub fn candidates(model: &Model) -> Vec<Candidate<'_>> {
    let definitions = model.items.iter().rev().filter_map(|item| match item {
        Item::Definition(definition) => Some(definition),
        _ => None,
    });
    let mut used = rustc_hash::FxHashSet::default();
    for definition in definitions.clone() {
        used.extend(definition.body.constants().into_iter().filter(|name| *name != definition.name.text));
    }
    let is_sequential = |definition: &Definition| {
        !matches!(definition.body.kind, ProcessKind::Parallel(..) | ProcessKind::Postfix(..))
    };
    definitions
        .map(|definition| Candidate { definition, is_used: used.contains(definition.name.text.as_str()) })
        .sorted_by_key(|candidate| (candidate.is_used, is_sequential(candidate.definition)))
        .collect()
}

/// Recognizes a `*` comment, a name with punctuation in it, or a command. A command counts as a comment.
pub(crate) fn irregular(rest: &str, previous: Option<TokenKind>) -> Option<Irregular> {
    if rest.starts_with('*') {
        return Some(Irregular::Comment(rest.find(BREAKS).unwrap_or(rest.len())));
    } else if !rest.starts_with(char::is_alphabetic) {
        return None;
    }
    let ends_name = |&(at, letter): &(usize, char)| {
        !(letter.is_alphanumeric() || "_'?!#^-".contains(letter)) || rest[at..].starts_with("->")
    };
    let length = rest.char_indices().find(ends_name).map_or(rest.len(), |(at, _)| at);
    let begins_item = matches!(previous, None | Some(TokenKind::Symbol(Symbol::Semicolon)));
    // In our notation, a sequence can continue with a prefix such as `init.P`.
    let is_prefix = rest[length..].trim_start().starts_with('.');
    if !begins_item || is_prefix || !COMMANDS.split(' ').contains(&&rest[..length]) {
        return Some(Irregular::Word(length));
    }
    let mut is_quoted = false;
    let end = rest.find(|letter| {
        is_quoted ^= letter == '"';
        letter == ';' && !is_quoted
    });
    Some(Irregular::Comment(end.map_or(rest.len(), |end| end + 1)))
}

/// Turns our reserved words into names where only an action can stand.
pub(crate) fn free_action_names(tokens: &mut [Token]) {
    use Symbol::{Comma, Dot, Greater, Quote, RightAngles, RightBrace, RightBracket, Slash};
    for at in 1..tokens.len().saturating_sub(1) {
        let is_action = tokens[at - 1].kind == TokenKind::Symbol(Quote)
            || matches!(
                tokens[at + 1].kind,
                TokenKind::Symbol(Dot | Comma | Slash | RightBrace | RightBracket | Greater | RightAngles)
            );
        if is_action && matches!(tokens[at].kind, TokenKind::Keyword(word) if word != Keyword::Tau) {
            tokens[at].kind = TokenKind::Name;
        }
    }
}

/// Returns the warning about the commands among `comments`, if there are any.
pub(crate) fn skipped_commands(text: &str, comments: &[Comment]) -> Option<Diagnostic> {
    let mut commands =
        comments.iter().filter(|comment| text[comment.span.start..].starts_with(char::is_alphabetic));
    let first = commands.next()?;
    let message = match commands.count() {
        0 => "this Workbench command is skipped".to_owned(),
        more => format!("this Workbench command and {more} more are skipped"),
    };
    let help = "give a property instead, as in `-p 'P ~~ Q'` for `eq(P, Q)`, or `-p 'P |= <a>tt'`";
    Some(Diagnostic::new(&SKIPPED_COMMAND, message, first.span, "").help(help))
}
