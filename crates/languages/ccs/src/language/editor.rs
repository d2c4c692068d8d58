//! Editor support for processes and choreographies.
//!
//! Names are classified by their surrounding tokens, so they are also found in items with syntax errors. An
//! action and its co-action share one symbol. Actions and peers have no definition.

use paramcheck_driver::editor::{Cursor, IndexBuilder, Name};
use paramcheck_interface::editor::{Category, Completion, Index, SymbolKind};
use paramcheck_text::reading::{Token, TokenKind, lex};
use paramcheck_text::source::SourceFile;

use crate::syntax::ast::{Item, Model};
use crate::syntax::parser::parse;
use crate::syntax::{Language, load, show};

const PROCESS: SymbolKind = SymbolKind::new("process", Category::Function);
const ACTION: SymbolKind = SymbolKind::new("action", Category::Field);
const PEER: SymbolKind = SymbolKind::new("peer", Category::Variable);
const PROPERTY: SymbolKind = SymbolKind::new("property", Category::Property);
const SYSTEM: SymbolKind = SymbolKind::new("system", Category::Module);

const KEYWORDS: &str = include_str!("editor/keywords.md");
/// The maximum length of a projection that is shown.
const MAX_PROJECTION_BYTES: usize = 2_000;

/// Builds the symbol index of `source`. In a well-formed choreography, peers are annotated with their
/// projections.
pub(super) fn index(language: Language, source: &SourceFile) -> Index {
    let text = &source.text;
    let model = parse(text, language).model;
    let system = (language == Language::Chor).then(|| load(text, language).system).flatten();
    let mut builder = names(language, text, &model);
    if let Some(system) = &system {
        for peer in system.peers.iter() {
            if let Some(symbol) = builder.find(PEER, "", &peer.name) {
                let projection = show::term(system, peer.projection, MAX_PROJECTION_BYTES);
                builder.note(symbol, format!("projection: `{projection}`"));
            }
        }
    }
    builder.finish(language, text, KEYWORDS)
}

fn names<'a>(language: Language, text: &'a str, model: &'a Model) -> IndexBuilder<'a> {
    let mut builder = IndexBuilder::default();
    for item in &model.items {
        match item {
            Item::Definition(definition) => {
                builder.declare(PROCESS, "", &definition.name, definition.span);
            }
            Item::Set(set) => {
                builder.declare(PROCESS, "", &set.name, set.span);
            }
            Item::System(system) => {
                builder.declare_unnamed(SYSTEM, "system", system.span);
                builder.set_system(system.span);
            }
            Item::Check(check) => match &check.name {
                Some(name) => {
                    builder.declare(PROPERTY, "", name, check.span);
                }
                None => builder.declare_unnamed(PROPERTY, "deadlock", check.span),
            },
        }
    }

    let tokens = lex(language, text).tokens;
    let spelling = |token: &Token<Language>| text.get(token.span.start..token.span.end).unwrap_or_default();
    let mut previous = "";
    let mut in_peer_list = false;
    for (token, next) in tokens.iter().zip(tokens.iter().skip(1)) {
        let name = Name { text: spelling(token), span: token.span };

        if token.kind == TokenKind::Name {
            let is_definition = spelling(next) == "=";
            let kind = match previous {
                "check" if is_definition => PROPERTY,
                _ if previous == "@" || in_peer_list => PEER,
                _ if name.text.starts_with(char::is_uppercase) => PROCESS,
                _ => ACTION,
            };
            let symbol =
                if is_definition { builder.define(kind, "", name) } else { builder.mention(kind, "", name) };

            let item =
                model.items.get(model.items.partition_point(|item| item.span().end <= name.span.start));
            if let Some(item) = item.filter(|item| kind == ACTION && item.span().start <= name.span.start) {
                builder.quote(symbol, item.span());
            }
        } else {
            in_peer_list = name.text == "[" && previous == "@" || in_peer_list && name.text == ",";
        }

        previous = name.text;
    }
    builder
}

/// Returns the completions at the byte `offset`.
pub(super) fn complete(language: Language, source: &SourceFile, offset: usize) -> Vec<Completion> {
    let text = &source.text;
    let index = names(language, text, &parse(text, language).model).finish(language, text, KEYWORDS);
    Cursor::complete(language, text, &index, offset, &|cursor| suggest(language, cursor))
}

fn suggest(language: Language, cursor: &mut Cursor<'_>) {
    let statement = cursor.before().rsplit(|&token| token == ";").next().unwrap_or_default();
    let in_property = statement.contains(&"check");
    match (cursor.back(1), cursor.back(0)) {
        (_, "@") | ("@", "[") => cursor.symbols(&[PEER]),
        (_, ",") if language == Language::Chor => cursor.symbols(&[PEER]),
        (_, "check") => cursor.keywords(&["deadlock"]),
        (_, "'" | "did" | "can") => {
            cursor.symbols(&[ACTION]);
            cursor.keywords(&["tau"]);
        }
        (_, "=") if in_property => cursor.keywords(&["always", "eventually", "ltl", "deadlock"]),
        (_, "always" | "eventually" | "ltl" | "!" | "&" | "|" | "->" | "<->" | "(" | ">>") if in_property => {
            cursor.keywords(&["did", "can", "terminated"]);
        }
        (_, "{" | "," | "[" | "/") => cursor.symbols(&[ACTION]),
        (_, "." | "=" | "+" | "|" | "||" | "(" | "system" | ";" | "") => {
            if statement.is_empty() {
                cursor.keywords(&["system", "check"]);
            }
            cursor.symbols(&[PROCESS, ACTION]);
            cursor.keywords(&["tau"]);
        }
        _ => {}
    }
}
