//! Name resolution for the expressions of the model, as opposed to properties.

use paramcheck_base::index::Idx;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashSet;

use super::context::Context;
use super::misplaced;
use super::names::{Global, Names};
use super::value::{Scope, Value};
use crate::syntax::ast::{Expr, Word};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{AgentId, Atom, MessageId, System, Term, Type};
use crate::syntax::vocabulary::Syntax;

/// The message variables that an expression may read.
#[derive(Clone, Copy)]
pub(super) enum Messages<'a> {
    None,
    All,
    /// Only the variables that the command sends.
    Sent(&'a FxHashSet<MessageId>),
}

/// The names that are in scope in one part of the model.
pub(super) struct ModelScope<'a, 'f> {
    pub(super) names: &'a Names<'f>,
    pub(super) system: &'a System,
    pub(super) agent: Option<AgentId>,
    pub(super) messages: Messages<'a>,
    pub(super) has_channel: bool,
    pub(super) has_properties: bool,
    /// The description of this part in diagnostics.
    pub(super) description: &'static str,
}

impl ModelScope<'_, '_> {
    fn misplaced(&self, context: &mut Context<'_>, what: &str, span: Span) {
        let message = format!("{what} cannot be used in {}", self.description);
        context.report(Diagnostic::new(&codes::MISPLACED_NAME, message, span, ""));
    }

    fn message(
        &self,
        context: &mut Context<'_>,
        id: MessageId,
        name: &str,
        span: Span,
    ) -> Option<Value<Atom>> {
        match self.messages {
            Messages::All => {}
            Messages::Sent(sent) if sent.contains(&id) => {}
            Messages::Sent(_) => {
                let message = format!("this command does not send `{name}`");
                context.report(
                    Diagnostic::new(&codes::NOT_SENT, message, span, "")
                        .help(format!("add `{name} := …` to its data")),
                );
                return None;
            }
            Messages::None => {
                self.misplaced(context, &format!("the message variable `{name}`"), span);
                return None;
            }
        }
        Some(Value::atom(Atom::Message(id), self.system.messages.get(id)?.ty))
    }

    fn unknown(&self, context: &mut Context<'_>, name: &str, span: Span) {
        let message = format!("unknown variable, constant or instance `{name}`");
        let diagnostic = Diagnostic::new(&codes::UNKNOWN_NAME, message, span, "not declared");
        let locals = self.agent.map(|agent| &self.system.agents[agent].locals);
        let locals = locals.into_iter().flatten().map(|local| local.name.as_str());
        let mut known: Vec<&str> = self.names.globals.keys().copied().chain(locals).collect();
        known.sort_unstable();
        let owner = self.names.agents.iter().find(|agent| agent.locals.contains_key(name));
        context.report(match (nearest(name, known), owner) {
            (_, Some(owner)) => diagnostic.help(format!(
                "`{name}` is local to `{}`; share it through a message or a property variable",
                owner.tree.name.text
            )),
            (Some(near), None) => diagnostic.help(suggestion(near)),
            (None, None) => diagnostic,
        });
    }
}

impl Scope for ModelScope<'_, '_> {
    type Atom = Atom;

    fn name(
        &self,
        context: &mut Context<'_>,
        name: &str,
        span: Span,
        is_inlined: bool,
    ) -> Option<Value<Atom>> {
        let local = if is_inlined { None } else { self.agent };
        let local = local.and_then(|agent| Some((agent, *self.names.agents[agent].locals.get(name)?)));
        if let Some((agent, local)) = local {
            return Some(Value::atom(Atom::Local(local), self.system.agents[agent].locals.get(local)?.ty));
        }
        match self.names.global(name) {
            Some(Global::Message(id)) => self.message(context, id, name, span),
            Some(Global::Property(_)) => self.property(context, name, span),
            Some(Global::Case(id, case)) => Some(constant(case, Type::Enum(id))),
            Some(Global::Channel(channel)) => Some(constant(channel, Type::Channel)),
            Some(Global::Instance(id)) => Some(constant(id.index(), Type::Location)),
            Some(other) => {
                self.misplaced(context, &format!("`{name}`, {},", other.what()), span);
                None
            }
            None if is_current_channel(self.system, name) => {
                context.channel_alias.get_or_insert(span);
                self.word(context, Word::Chan, span)
            }
            None => {
                self.unknown(context, name, span);
                None
            }
        }
    }

    fn property(&self, context: &mut Context<'_>, name: &str, span: Span) -> Option<Value<Atom>> {
        let id = self.names.property(context, self.system, name, span)?;
        if !self.has_properties {
            self.misplaced(context, &format!("the property variable `{name}`"), span);
            return None;
        }
        Some(Value::atom(Atom::Property(id), self.system.properties.get(id)?.ty))
    }

    fn word(&self, context: &mut Context<'_>, word: Word, span: Span) -> Option<Value<Atom>> {
        if word == Word::Sender && self.names.global("sender").is_some() {
            return self.name(context, "sender", span, false);
        }
        match word {
            Word::Chan if self.has_channel => Some(Value::atom(Atom::Channel, Type::Channel)),
            Word::Myself if self.agent.is_some() => Some(Value::atom(Atom::Myself, Type::Location)),
            _ => {
                let spelling = word.spelling(self.system.syntax);
                self.misplaced(context, &format!("`{spelling}`"), span);
                None
            }
        }
    }

    // The parser accepts qualified names only in properties and observations.
    fn qualified(&self, _: &mut Context<'_>, _: &Ident, _: &Ident) -> Option<Value<Atom>> {
        None
    }

    fn location(&self, _: &mut Context<'_>, _: &Ident) -> Option<Value<Atom>> {
        None
    }

    fn other(&self, _: &mut Context<'_>, expr: &Expr) {
        assert!(misplaced::what(&expr.kind).is_some(), "only misplaced operators lack a value");
    }
}

/// Whether a name that is not declared denotes the channel of the message, as `ch` does in Section 3 of the article.
/// If some agent has such a variable, that is more likely to be meant.
pub(super) fn is_current_channel(system: &System, name: &str) -> bool {
    let is_local = system.agents.iter().flat_map(|agent| &agent.locals).any(|local| local.name == name);
    name == "ch" && system.syntax == Syntax::Article && !is_local
}

pub(super) fn constant<A>(position: usize, ty: Type) -> Value<A> {
    Value::new(Term::Constant(position as i64), ty)
}
