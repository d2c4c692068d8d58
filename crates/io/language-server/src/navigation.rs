//! Definitions, references, highlights, the outline and completions, as LSP types.

use itertools::Itertools;
use lsp_types::{
    CompletionItem, CompletionItemKind, DocumentHighlight, DocumentHighlightKind, DocumentSymbol, SymbolKind,
};
use paramcheck_interface::editor::{Category, Completion, Occurrence};
use paramcheck_text::source::Span;

use crate::document::Document;
use crate::messages::{FlatSymbol, Location};

/// Returns all occurrences of the symbols that the name at `offset` denotes, in text order.
fn occurrences(document: &Document, offset: usize) -> impl Iterator<Item = &Occurrence> {
    let index = &document.analysis().index;
    let names = index.at(offset);
    let all = index
        .occurrences
        .iter()
        .filter(|occurrence| names.iter().any(|name| name.symbol == occurrence.symbol));
    all.dedup_by(|left, right| left.span == right.span)
}

/// Returns the locations of as many occurrences as fit in a response.
fn locations<'a>(document: &Document, found: impl Iterator<Item = &'a Occurrence>) -> Vec<Location> {
    let mut allowance = document.allowance();
    let mut locations = Vec::new();
    for occurrence in found {
        if !allowance.admits(1, 0) {
            break;
        }
        locations.push(document.location(occurrence.span));
    }
    locations
}

/// Returns the definitions of the name at `offset`, or its first use if it has no definition.
pub(crate) fn definitions(document: &Document, offset: usize) -> Vec<Location> {
    let mut found = occurrences(document, offset).filter(|occurrence| occurrence.is_definition).collect_vec();
    if found.is_empty() {
        found.extend(occurrences(document, offset).next());
    }
    locations(document, found.into_iter())
}

/// Returns the uses of the name at `offset`, and optionally its definitions.
pub(crate) fn references(document: &Document, offset: usize, with_definitions: bool) -> Vec<Location> {
    let found =
        occurrences(document, offset).filter(|occurrence| with_definitions || !occurrence.is_definition);
    locations(document, found)
}

/// Returns a highlight for each occurrence of the name at `offset`.
pub(crate) fn highlights(document: &Document, offset: usize) -> Vec<DocumentHighlight> {
    let highlight = |occurrence: &Occurrence| DocumentHighlight {
        range: document.range(occurrence.span),
        kind: Some(if occurrence.is_definition {
            DocumentHighlightKind::WRITE
        } else {
            DocumentHighlightKind::READ
        }),
    };
    let mut allowance = document.allowance();
    let mut highlights = Vec::new();
    for occurrence in occurrences(document, offset) {
        if !allowance.admits(0, 0) {
            break;
        }
        highlights.push(highlight(occurrence));
    }
    highlights
}

/// Returns the declarations of a document as a two-level tree.
pub(crate) fn outline(document: &Document) -> Vec<DocumentSymbol> {
    let mut outline = Vec::<DocumentSymbol>::new();
    let mut outer = Span::default();
    let declarations = &document.analysis().index.declarations;
    let mut allowance = document.allowance();
    for declaration in
        declarations.iter().take_while(|declaration| allowance.admits(0, declaration.name.len()))
    {
        #[allow(deprecated)] // the protocol still has the field
        let symbol = DocumentSymbol {
            name: declaration.name.clone(),
            detail: Some(declaration.kind.noun.to_owned()),
            kind: icons(declaration.kind.category).0,
            tags: None,
            deprecated: None,
            range: document.range(declaration.span),
            selection_range: document.range(declaration.selection),
            children: None,
        };
        match outline.last_mut() {
            Some(parent) if declaration.span.end <= outer.end => {
                parent.children.get_or_insert_default().push(symbol)
            }
            _ => {
                outer = declaration.span;
                outline.push(symbol);
            }
        }
    }
    outline
}

/// Returns the declarations of [`outline`] as a list, in which each names its parent.
pub(crate) fn flat_outline(document: &Document) -> Vec<FlatSymbol> {
    let mut symbols = Vec::new();
    let mut allowance = document.allowance();
    for outer in &outline(document) {
        let children = outer.children.iter().flatten().map(|child| (child, Some(&outer.name)));
        for (symbol, parent) in [(outer, None)].into_iter().chain(children) {
            if !allowance.admits(1, symbol.name.len() + parent.map_or(0, String::len)) {
                return symbols;
            }
            symbols.push(FlatSymbol {
                name: symbol.name.clone(),
                kind: symbol.kind,
                location: Location { uri: document.uri.clone(), range: symbol.range },
                container_name: parent.cloned(),
            });
        }
    }
    symbols
}

/// Returns the completions at `offset`. The editor filters them by the prefix that the user has typed.
pub(crate) fn completions(document: &Document, offset: usize) -> Vec<CompletionItem> {
    if document.analysis().is_skipped {
        return Vec::new();
    }
    let item = |Completion { label, category, detail }| CompletionItem {
        label,
        kind: Some(icons(category).1),
        detail: Some(detail),
        ..CompletionItem::default()
    };
    document.language.complete(&document.source, offset).into_iter().map(item).collect()
}

/// Returns the icons of a category, for the outline and for the completion list.
fn icons(category: Category) -> (SymbolKind, CompletionItemKind) {
    match category {
        Category::Module => (SymbolKind::MODULE, CompletionItemKind::MODULE),
        Category::Class => (SymbolKind::CLASS, CompletionItemKind::CLASS),
        Category::Interface => (SymbolKind::INTERFACE, CompletionItemKind::INTERFACE),
        Category::Enum => (SymbolKind::ENUM, CompletionItemKind::ENUM),
        Category::EnumMember => (SymbolKind::ENUM_MEMBER, CompletionItemKind::ENUM_MEMBER),
        Category::Function => (SymbolKind::FUNCTION, CompletionItemKind::FUNCTION),
        Category::Field => (SymbolKind::FIELD, CompletionItemKind::FIELD),
        Category::Variable => (SymbolKind::VARIABLE, CompletionItemKind::VARIABLE),
        Category::Constant => (SymbolKind::CONSTANT, CompletionItemKind::CONSTANT),
        Category::Keyword => (SymbolKind::KEY, CompletionItemKind::KEYWORD),
        Category::Property => (SymbolKind::EVENT, CompletionItemKind::EVENT),
    }
}
