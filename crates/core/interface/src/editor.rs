//! The data that an editor needs about a source text: symbols and completions.

use paramcheck_text::source::Span;

/// The symbol index of a source text. The outline, hover texts, navigation and renaming are all derived from
/// it.
#[derive(Clone, Debug, Default)]
pub struct Index {
    /// The named entities.
    pub symbols: Vec<Symbol>,
    /// All definitions and uses, in text order. A name that denotes several symbols has one entry for each.
    pub occurrences: Vec<Occurrence>,
    /// The entries of the outline, in text order. An entry is the child of the entry whose span contains it.
    pub declarations: Vec<Declaration>,
    /// The declaration of the system. The results of built-in properties are shown there.
    pub system: Span,
    /// The comments, in text order.
    pub comments: Vec<Span>,
    /// The documentation of the language's keywords, as a Markdown list with items like ``- `word`: meaning``.
    pub keywords: &'static str,
}

impl Index {
    /// Returns the occurrences of the name that contains the byte `offset` or ends there.
    pub fn at(&self, offset: usize) -> &[Occurrence] {
        let end = self.occurrences.partition_point(|occurrence| occurrence.span.start <= offset);
        let earlier = &self.occurrences[..end];
        match earlier.last() {
            Some(last) if offset <= last.span.end => {
                &earlier[earlier.partition_point(|occurrence| occurrence.span < last.span)..]
            }
            _ => &[],
        }
    }

    /// Returns all occurrences of `symbol`, which is an index into [`Index::symbols`].
    pub fn of(&self, symbol: usize) -> impl Iterator<Item = &Occurrence> {
        self.occurrences.iter().filter(move |occurrence| occurrence.symbol == symbol)
    }
}

/// A named entity.
#[derive(Clone, Debug)]
pub struct Symbol {
    /// The kind of entity.
    pub kind: SymbolKind,
    /// The name.
    pub name: String,
    /// The name of the enclosing entity, such as the component type of a state; may be empty.
    pub parent: String,
    /// Paragraphs of Markdown to show on hover.
    pub notes: Vec<String>,
    /// The parts of the text to quote on hover.
    pub excerpts: Vec<Span>,
}

/// A language-specific kind of symbol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct SymbolKind {
    /// The language's term for this kind, such as `component type`.
    pub noun: &'static str,
    /// The closest concept that editors have an icon for.
    pub category: Category,
}

impl SymbolKind {
    /// Creates a kind from its term and its category.
    pub const fn new(noun: &'static str, category: Category) -> Self {
        SymbolKind { noun, category }
    }
}

/// The concepts that editors have icons for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[allow(missing_docs)] // the names are those of the language server protocol
pub enum Category {
    Module,
    Class,
    Interface,
    Enum,
    EnumMember,
    Function,
    Field,
    Variable,
    Constant,
    Keyword,
    /// The symbol of a [`Property`](crate::Property) with the same name. The property's result is shown at
    /// the symbol's declaration.
    Property,
}

/// A definition or use of a symbol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Occurrence {
    /// The position of the name.
    pub span: Span,
    /// The index into [`Index::symbols`].
    pub symbol: usize,
    /// Whether this occurrence defines the symbol.
    pub is_definition: bool,
}

/// An entry of the outline.
#[derive(Clone, Debug)]
pub struct Declaration {
    /// The kind of the declared symbol.
    pub kind: SymbolKind,
    /// The name, which need not appear in the text.
    pub name: String,
    /// The span of the whole declaration.
    pub span: Span,
    /// The part of `span` that the editor selects when the user picks the entry.
    pub selection: Span,
}

/// A word that may be inserted at the cursor.
#[derive(Clone, Debug)]
pub struct Completion {
    /// The text to insert.
    pub label: String,
    /// The category, which determines the icon.
    pub category: Category,
    /// A short description, as in `state of Node`.
    pub detail: String,
}
