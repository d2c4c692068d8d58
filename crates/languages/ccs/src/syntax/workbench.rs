//! The notation of CAAL and of the Edinburgh Concurrency Workbench: how it is recognized, and its lexical rules.
//!
//! It also differs in precedence, so the same text can denote another process: `|` binds tighter than `+`, and
//! restriction and relabeling bind tighter than a prefix. `;` always ends an item.

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::line::BREAKS;
use paramcheck_text::reading::{Comment, Irregular, lex};
use paramcheck_text::source::Span;

use crate::syntax::Language;
use crate::syntax::ast::{
    Action, ActionKind, Definition, Goal, Item, Model, Postfix, PostfixKind, Process, ProcessKind,
};
use crate::syntax::codes::meaning::SKIPPED_COMMAND;
use crate::syntax::codes::syntax::AMBIGUOUS_PROCESS;
use crate::syntax::parser::parse;
use crate::syntax::print;
use crate::syntax::vocabulary::{Keyword, Symbol, Token, TokenKind};

/// The commands of the Workbench, apart from `agent` and `set`.
const COMMANDS: &str = "branchingeq ccs checkprop checkpropold clear closure cong contraction cp cwb deadlocks \
    deadlocksobs derivatives dfstrong dftrace dfweak diveq diverges echo eq exit fd findinit findinitobs freevars game \
    globalmc graph help init input logic mayeq maypre min musteq mustpre normalform obs obsderivs output pb pre precong \
    prefixform print prop quit random relabel save sim size sort stable states statesexp statesobs strongeq strongpre \
    testeq testpre toggle transitions twothirdseq twothirdspre vs";

/// The commands that compare two processes, each with our operator for that relation.
const COMPARISONS: [(&str, &str); 5] = [
    ("eq", "~~"),
    ("strongeq", "~"),
    ("branchingeq", "~[branching]"),
    ("mayeq", "~[weak_trace]"),
    ("maypre", "<=[weak_trace]"),
];

/// The other commands whose result is true or false.
const OTHER_CLAIMS: &str = "checkprop checkpropold cong contraction cp diveq diverges globalmc musteq mustpre pre precong \
    stable strongpre testeq testpre twothirdseq twothirdspre";

/// The characters that only the Workbench allows in names.
const PUNCTUATION: [char; 6] = ['\'', '?', '!', '#', '^', '-'];

impl Language {
    /// Guesses the notation of a CCS text from its tokens. Comments are no evidence, since both notations have both
    /// kinds. Returns any other language unchanged.
    #[must_use]
    pub(crate) fn dialect_of(self, text: &str) -> Language {
        if self != Language::Ccs {
            return self;
        }

        // Some declarations exist in only one notation.
        let tokens = lex(Language::Workbench, text).tokens;
        let word = |token: &Token| &text[token.span.start..token.span.end];
        let mut previous = "";
        for (name, next) in tokens.iter().tuple_windows() {
            let is_declared = name.kind == TokenKind::Name && next.kind == TokenKind::Symbol(Symbol::Equal);
            let is_foreign_process = matches!(previous, "" | ";") && word(name).contains(PUNCTUATION);
            if is_declared && (matches!(previous, "agent" | "set") || is_foreign_process) {
                return Language::Workbench;
            }
            previous = word(name);
        }
        if tokens
            .iter()
            .any(|token| matches!(token.kind, TokenKind::Keyword(Keyword::System | Keyword::Check)))
        {
            return Language::Ccs;
        }

        // A list of definitions is a complete file only for CAAL, unless `P^2` shows that it is ours.
        let has_copies = tokens.iter().any(|token| word(token).contains('^'));
        let is_ours = match valid_model(text, Language::Workbench) {
            Some(model) => model.items.is_empty() || has_copies && valid_model(text, Language::Ccs).is_some(),
            None => true,
        };
        if is_ours { Language::Ccs } else { Language::Workbench }
    }
}

fn valid_model(text: &str, language: Language) -> Option<Model> {
    let parsed = parse(text, language);
    (!parsed.diagnostics.iter().any(Diagnostic::is_error)).then_some(parsed.model)
}

/// Returns an error for the first process in `text` that the two notations read differently. Its hint has both readings.
pub(crate) fn ambiguity(text: &str) -> Option<Diagnostic> {
    // A comment must not hide an ambiguity by making the text invalid in our notation.
    let mut code = String::new();
    for Comment { span, .. } in lex(Language::Workbench, text).comments {
        if text[span.start..].starts_with('*') {
            code += &text[code.len()..span.start];
            code += &" ".repeat(span.end - span.start);
        }
    }
    code += &text[code.len()..];

    let ours = valid_model(&code, Language::Ccs)?;
    let theirs = valid_model(&code, Language::Workbench)?;
    for (ours, theirs) in ours.items.iter().flat_map(processes).zip(theirs.items.iter().flat_map(processes)) {
        let Some(span) = ungrouped(ours) else { continue };
        let [ours, theirs] = [ours, theirs].map(spelling);
        let help = format!("add parentheses: write `{ours}`, or `{theirs}` for the reading of CAAL");
        return Some(
            Diagnostic::new(&AMBIGUOUS_PROCESS, "this process has two readings", span, "").help(help),
        );
    }
    None
}

/// Prints a process for a hint, with the parentheses that make both notations read it alike.
fn spelling(process: &Process) -> String {
    /// The maximum number of characters.
    const MAX_SHOWN: usize = 300;
    let text = print::process(process);
    match text.char_indices().nth(MAX_SHOWN) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

fn processes(item: &Item) -> Vec<&Process> {
    match item {
        Item::Definition(definition) => vec![&definition.body],
        Item::System(system) => vec![&system.body],
        Item::Set(_) => Vec::new(),
        Item::Check(check) => match &check.goal {
            Goal::Comparison(_, sides) => sides.iter().flatten().collect(),
            Goal::Satisfaction { process, .. } => process.iter().collect(),
            Goal::Deadlock | Goal::Always(_) | Goal::Eventually(_) | Goal::Ltl(_) => Vec::new(),
        },
    }
}

/// Finds a part of a process in our notation whose behavior depends on a precedence that the Workbench reverses.
///
/// A span includes parentheses. So a process has none if it starts where its first operand does.
fn ungrouped(process: &Process) -> Option<Span> {
    match &process.kind {
        ProcessKind::Nil | ProcessKind::Constant(_) | ProcessKind::Action(_) => None,
        ProcessKind::Prefix(_, inner) | ProcessKind::Loop(inner) => ungrouped(inner),
        ProcessKind::Sequence(parts) | ProcessKind::Choice(parts) => parts.iter().find_map(ungrouped),
        ProcessKind::Parallel(parts, _) => parts.iter().find_map(|part| match &part.kind {
            ProcessKind::Choice(choices) if choices[0].span.start == part.span.start => Some(process.span),
            _ => ungrouped(part),
        }),
        ProcessKind::Postfix(inner, operators) => match &inner.kind {
            ProcessKind::Prefix(actions, _)
                if actions[0].span.start == inner.span.start
                    && actions.iter().any(|action| affects(operators, action)) =>
            {
                Some(process.span)
            }
            _ => ungrouped(inner),
        },
    }
}

/// Whether `action` is restricted or renamed by one of the `operators` that bind tighter than a prefix in the Workbench.
fn affects(operators: &[Postfix], action: &Action) -> bool {
    let ActionKind::Visible { name, .. } = &action.kind else { return false };
    for operator in operators {
        let is_affected = match &operator.kind {
            PostfixKind::Power(_) => return false,
            PostfixKind::Restrict(names) => names.iter().any(|restricted| restricted.text == name.text),
            PostfixKind::Relabel(renamings) => {
                renamings.iter().any(|renaming| renaming.old.text == name.text)
            }
            PostfixKind::RestrictSet(_) => true,
        };
        if is_affected {
            return true;
        }
    }
    false
}

/// A definition that may serve as the system.
pub(crate) struct Candidate<'a> {
    /// The definition.
    pub definition: &'a Definition,
    /// Whether another definition uses it.
    pub is_used: bool,
}

/// Returns the definitions that may serve as the system, the most likely first. Unused ones come before the others, then
/// compositions before sequential specifications, and then later ones before earlier ones.
pub(crate) fn candidates(model: &Model) -> Vec<Candidate<'_>> {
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

/// Recognizes the `*` comments that our notation has too. A misplaced loop, as in `*(P)` or `P*`, remains an error.
pub(crate) fn comment_between_items(rest: &str, previous: Option<TokenKind>) -> Option<Irregular> {
    let begins_item = matches!(previous, None | Some(TokenKind::Symbol(Symbol::Semicolon)));
    let text = rest.strip_prefix('*')?.split(BREAKS).next()?;
    let is_loop =
        text.starts_with('(') || text.trim().starts_with('(') && (text.contains(';') || !text.contains(')'));
    if begins_item && !is_loop { irregular(rest, previous) } else { None }
}

/// Recognizes a `*` comment, a name with punctuation in it, or a command. A command counts as a comment.
pub(crate) fn irregular(rest: &str, previous: Option<TokenKind>) -> Option<Irregular> {
    if rest.starts_with('*') {
        return Some(Irregular::Comment(rest.find(BREAKS).unwrap_or(rest.len())));
    } else if !rest.starts_with(char::is_alphabetic) {
        return None;
    }
    let ends_name = |&(at, letter): &(usize, char)| {
        !(letter.is_alphanumeric() || letter == '_' || PUNCTUATION.contains(&letter))
            || rest[at..].starts_with("->")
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

/// A command whose result is true or false.
pub(crate) struct Claim<'a> {
    /// The name of the command.
    pub command: &'a str,
    /// The whole command, on one line.
    pub text: String,
    pub span: Span,
    /// The same claim in our notation, if it is a comparison.
    pub comparison: Option<String>,
}

/// Returns the name of the command that a comment stands for, if any.
fn command_at(text: &str, span: Span) -> Option<&str> {
    let comment = &text[span.start..span.end];
    comment.split(|letter: char| !letter.is_alphabetic()).next().filter(|name| !name.is_empty())
}

fn is_claim(command: &str) -> bool {
    COMPARISONS.iter().any(|(name, _)| *name == command) || OTHER_CLAIMS.split(' ').contains(&command)
}

/// Returns the claims of a text in the Workbench's notation, in source order.
pub(crate) fn claims(text: &str) -> Vec<Claim<'_>> {
    let mut claims = Vec::new();
    for Comment { span, .. } in lex(Language::Workbench, text).comments {
        let Some(command) = command_at(text, span).filter(|command| is_claim(command)) else { continue };

        // A comment inside the command ends with its line.
        let lines = text[span.start..span.end].split(BREAKS).filter_map(|line| line.split('*').next());
        let written = lines.flat_map(str::split_whitespace).join(" ");
        let written = written.trim_end_matches(';').trim_end();

        let operator = COMPARISONS.iter().find(|(name, _)| *name == command).map(|(_, operator)| operator);
        let comparison = operator
            .zip(two_arguments(&written[command.len()..]))
            .map(|(operator, [left, right])| format!("({left}) {operator} ({right})"));
        claims.push(Claim { command, text: written.to_owned(), span, comparison });
    }
    claims
}

/// Splits `(P, Q)` at the comma that is in no further brackets.
fn two_arguments(text: &str) -> Option<[&str; 2]> {
    let inside = text.trim().strip_prefix('(')?.strip_suffix(')')?;
    let mut depth = 0;
    for (at, letter) in inside.char_indices() {
        match letter {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth -= 1,
            ',' if depth == 0 => return Some([&inside[..at], &inside[at + 1..]]),
            _ => {}
        }
    }
    None
}

/// Returns the warning about the commands among `comments` that state no claim, if there are any.
pub(crate) fn skipped_commands(text: &str, comments: &[Comment]) -> Option<Diagnostic> {
    let is_skipped = |comment: &&Comment| command_at(text, comment.span).is_some_and(|name| !is_claim(name));
    let mut commands = comments.iter().filter(is_skipped);
    let first = commands.next()?;
    let message = match commands.count() {
        0 => "this Workbench command is skipped".to_owned(),
        more => format!("this Workbench command and {more} more are skipped"),
    };
    let help = "only comparisons such as `eq` are run; for the others, see `paramcheck explore` and `paramcheck step`";
    Some(Diagnostic::new(&SKIPPED_COMMAND, message, first.span, "").help(help))
}
