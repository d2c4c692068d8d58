//! The source positions of actions. Terms carry no positions, so an action is looked up by its name and its
//! agent.

use paramcheck_interface::Participant;
use paramcheck_text::reading::{TokenKind, lex};
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use crate::syntax::Language;
use crate::syntax::ast::Item;
use crate::syntax::parser::parse;

/// The first occurrence of each action in each definition, and in the whole text.
pub(super) struct Positions<'a> {
    actions: FxHashMap<Key<'a>, Span>,
    system: Option<Span>,
}

#[derive(PartialEq, Eq, Hash)]
struct Key<'a> {
    definition: Option<&'a str>,
    action: &'a str,
    is_co: bool,
}

impl<'a> Positions<'a> {
    pub(super) fn new(text: &'a str, language: Language) -> Self {
        let mut positions = Positions { actions: FxHashMap::default(), system: None };
        let spelling = |span: Span| text.get(span.start..span.end).unwrap_or_default();
        let tokens = lex(language, text).tokens;
        for item in parse(text, language).model.items {
            let definition = match &item {
                Item::Definition(definition) => Some(spelling(definition.name.span)),
                Item::System(system) => {
                    positions.system = Some(system.span);
                    None
                }
                Item::Set(_) | Item::Check(_) => continue,
            };
            let first = tokens.partition_point(|token| token.span.start < item.span().start);
            let inside = tokens[first..].windows(2).take_while(|pair| pair[1].span.end <= item.span().end);
            for pair in inside.filter(|pair| pair[1].kind == TokenKind::Name) {
                let action = spelling(pair[1].span);
                let is_co = spelling(pair[0].span) == "'";
                for definition in [definition, None] {
                    positions.actions.entry(Key { definition, action, is_co }).or_insert(pair[1].span);
                }
            }
        }
        positions
    }

    /// The position of a participant's action, preferably in the definition that its agent is named after.
    /// For an internal step, returns the position of the `system` declaration.
    pub(super) fn of(&self, participant: &Participant) -> Option<Span> {
        let action = participant.action.trim_start_matches('\'');
        let is_co = action != participant.action;
        let action = action.split('@').next()?;
        let agent = participant.agent.split(|c: char| !c.is_alphanumeric() && c != '_').next();
        let keys = [(agent, is_co), (agent, !is_co), (None, is_co), (None, !is_co)];
        let find = |(definition, is_co)| self.actions.get(&Key { definition, action, is_co }).copied();
        keys.into_iter().find_map(find).or(self.system)
    }
}
