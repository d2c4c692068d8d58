//! What is known of a name in R-CHECK: what it is, and its definition as it is written.

use paramcheck_rcheck::ast::{Declaration, File, ItemKind};
use paramcheck_rcheck::model::System;
use paramcheck_text::source::Span;

use super::code;
use crate::index::{Index, Kind, Symbol};

/// The text about a symbol.
pub(super) fn describe(
    symbol: &Symbol,
    (tree, system): (&File, Option<&System>),
    index: &Index,
    text: &str,
) -> String {
    let mut head = format!("{} `{}`", symbol.kind.word(), symbol.name);
    if matches!(symbol.kind, Kind::Local | Kind::Label) {
        head += &format!(" of `{}`", symbol.container);
    }
    let agent = system.and_then(|system| system.agents.iter().find(|agent| agent.name == symbol.container));
    let mut commands = agent.into_iter().flat_map(|agent| &agent.commands);
    if let Some(command) = commands.find(|command| command.label.as_ref() == Some(&symbol.name)) {
        let when = if command.action.produces() { "before" } else { "after" };
        head += &format!(
            ", from location {} to {}; in a property it is true just {when} its step",
            command.source, command.target
        );
    }
    let id = index.symbols.iter().position(|other| other == symbol);
    let defined = id.and_then(|id| definition(tree, *index.definitions(id).first()?));
    match defined.and_then(|span| text.get(span.start..span.end)) {
        Some(written) => format!("{head}\n\n{}", code("rcheck", written)),
        None => head,
    }
}

/// The declaration, command, instance or item in which a name is defined.
fn definition(tree: &File, name: Span) -> Option<Span> {
    let is_around = |span: &Span| span.start <= name.start && name.end <= span.end;
    let declared = |one: &Declaration| one.name.span.to(one.span);
    let item = tree.items.iter().find(|item| is_around(&item.span))?;
    let inner = match &item.kind {
        ItemKind::Messages(all) | ItemKind::Properties(all) => all.iter().map(declared).find(is_around),
        ItemKind::Guard(guard) => guard.parameters.iter().map(declared).find(is_around),
        ItemKind::Agent(agent) => agent
            .locals()
            .map(declared)
            .chain(agent.commands().into_iter().map(|(span, _)| span))
            .find(is_around),
        ItemKind::System(all) => all.iter().map(|one| one.span).find(is_around),
        ItemKind::Channels(_) | ItemKind::Enum(..) | ItemKind::Spec(_) => None,
    };
    inner.or(Some(item.span))
}
