//! The outline of a system in R-CHECK: what the file defines, with locals and labels below their agent.

use lsp_types::{DocumentSymbol, SymbolKind};
use paramcheck_rcheck::ast::{Declaration, File, ItemKind};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::symbol;
use crate::document::Document;

/// The symbols of a file.
pub(super) fn outline(tree: &File, document: &Document) -> Vec<DocumentSymbol> {
    let named = |name: &Ident, kind, detail, whole: Span| {
        symbol(document, &name.text, kind, detail, name.span.to(whole), name.span)
    };
    let declared = |one: &Declaration, detail| named(&one.name, SymbolKind::VARIABLE, detail, one.span);
    let (mut symbols, mut specs) = (Vec::new(), 0);
    for item in &tree.items {
        match &item.kind {
            ItemKind::Channels(all) => {
                symbols.extend(all.iter().map(|one| named(one, SymbolKind::ENUM_MEMBER, "channel", one.span)))
            }
            ItemKind::Enum(name, _) => symbols.push(named(name, SymbolKind::ENUM, "type", item.span)),
            ItemKind::Messages(all) => {
                symbols.extend(all.iter().map(|one| declared(one, "message variable")))
            }
            ItemKind::Properties(all) => {
                symbols.extend(all.iter().map(|one| declared(one, "property variable")))
            }
            ItemKind::Guard(guard) => {
                symbols.push(named(&guard.name, SymbolKind::FUNCTION, "guard", item.span))
            }
            ItemKind::Agent(agent) => {
                let commands = agent.commands().into_iter();
                let labels = commands
                    .filter_map(|(span, one)| named(one.label.as_ref()?, SymbolKind::METHOD, "label", span));
                let children =
                    Some(agent.locals().filter_map(|one| declared(one, "local")).chain(labels).collect());
                let head = named(&agent.name, SymbolKind::CLASS, "kind of agents", item.span);
                symbols.push(head.map(|head| DocumentSymbol { children, ..head }));
            }
            ItemKind::System(all) => symbols
                .extend(all.iter().map(|one| named(&one.name, SymbolKind::OBJECT, "instance", one.span))),
            ItemKind::Spec(_) => {
                specs += 1;
                symbols.push(symbol(
                    document,
                    &format!("SPEC {specs}"),
                    SymbolKind::EVENT,
                    "property",
                    item.span,
                    item.span,
                ));
            }
        }
    }
    symbols.into_iter().flatten().collect()
}
