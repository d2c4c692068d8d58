//! Helpers that a language uses to build its [`Index`] and to find completions.

mod cursor;

pub use cursor::Cursor;
use itertools::Itertools;
use paramcheck_interface::editor::{Declaration, Index, Occurrence, Symbol, SymbolKind};
use paramcheck_text::reading::{Ident, Vocabulary, lex};
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

/// The maximum number of parents with a member of the same name. Above this threshold, the members are merged
/// into one symbol. An ambiguous use is recorded once per parent, so the limit keeps the index linear in the
/// size of the text.
const MAX_PARENTS: usize = 16;

/// An occurrence of a name in the source.
#[derive(Clone, Copy, Debug)]
pub struct Name<'a> {
    /// The text of the name.
    pub text: &'a str,
    /// The position in the source.
    pub span: Span,
}

impl<'a> From<&'a Ident> for Name<'a> {
    fn from(name: &'a Ident) -> Self {
        Name { text: &name.text, span: name.span }
    }
}

/// An [`Index`] under construction. A symbol is identified by its kind, parent and name, unless it is a bound
/// variable. Methods that record an occurrence return the symbol's position in the index.
#[derive(Debug, Default)]
pub struct IndexBuilder<'a> {
    index: Index,
    symbols: FxHashMap<(SymbolKind, &'a str, &'a str), usize>,
    /// The announced parents of each kind and name. If there are too many, the list holds only the empty
    /// string.
    parents: FxHashMap<(SymbolKind, &'a str), Vec<&'a str>>,
    /// The variables in scope by name, the innermost last.
    variables: FxHashMap<&'a str, Vec<usize>>,
    /// The names of the variables in scope, in the order in which they were bound.
    bindings: Vec<&'a str>,
}

impl<'a> IndexBuilder<'a> {
    /// Registers a symbol in a first pass, so that uses before its definition can be resolved.
    pub fn announce(&mut self, kind: SymbolKind, parent: &'a str, name: &'a Ident) {
        let parents = self.parents.entry((kind, &name.text)).or_default();
        if *parents != [""] && !parents.contains(&parent) {
            parents.push(parent);
        }
        if parents.len() > MAX_PARENTS {
            *parents = vec![""];
        }
    }

    /// Returns the parents for which a symbol of this kind and name was announced.
    pub fn parents(&self, kind: SymbolKind, name: &'a str) -> &[&'a str] {
        self.parents.get(&(kind, name)).map_or(&[], Vec::as_slice)
    }

    /// Whether a symbol of this kind and name was announced.
    pub fn has(&self, kind: SymbolKind, name: &'a str) -> bool {
        !self.parents(kind, name).is_empty()
    }

    /// Returns a symbol's position in the index, if an occurrence of the symbol has been recorded.
    pub fn find(&self, kind: SymbolKind, parent: &'a str, name: &'a str) -> Option<usize> {
        self.symbols.get(&self.key(kind, parent, name)).copied()
    }

    /// Records a use of a symbol.
    pub fn mention(&mut self, kind: SymbolKind, parent: &'a str, name: impl Into<Name<'a>>) -> usize {
        self.record(kind, parent, name.into(), false)
    }

    /// Records a definition of a symbol.
    pub fn define(&mut self, kind: SymbolKind, parent: &'a str, name: impl Into<Name<'a>>) -> usize {
        self.record(kind, parent, name.into(), true)
    }

    /// Records a definition and lists it in the outline. The source text at `span` is quoted on hover.
    pub fn declare(&mut self, kind: SymbolKind, parent: &'a str, name: &'a Ident, span: Span) -> usize {
        let symbol = self.define(kind, parent, name);
        let span = span.to(name.span);
        if span != name.span {
            self.quote(symbol, span);
        }
        let declaration = Declaration { kind, name: name.text.clone(), span, selection: name.span };
        self.index.declarations.push(declaration);
        symbol
    }

    /// Adds an outline entry whose name does not appear in the source.
    pub fn declare_unnamed(&mut self, kind: SymbolKind, name: &str, span: Span) {
        self.index.declarations.push(Declaration { kind, name: name.to_owned(), span, selection: span });
    }

    /// Sets [`Index::system`].
    pub fn set_system(&mut self, span: Span) {
        self.index.system = span;
    }

    /// Defines a variable, which shadows other variables of the same name until its scope ends.
    pub fn bind(&mut self, kind: SymbolKind, name: &'a Ident) -> usize {
        let symbol = self.create(kind, "", &name.text);
        self.variables.entry(&name.text).or_default().push(symbol);
        self.bindings.push(&name.text);
        self.index.occurrences.push(Occurrence { span: name.span, symbol, is_definition: true });
        symbol
    }

    /// Records a use of the innermost variable of this name, if there is one.
    pub fn mention_bound(&mut self, name: impl Into<Name<'a>>) -> Option<usize> {
        let Name { text, span } = name.into();
        let symbol = *self.variables.get(text)?.last()?;
        self.index.occurrences.push(Occurrence { span, symbol, is_definition: false });
        Some(symbol)
    }

    /// Starts a scope. Pass the result to [`IndexBuilder::leave`].
    pub fn enter(&self) -> usize {
        self.bindings.len()
    }

    /// Removes the variables that were bound since `scope` was entered.
    pub fn leave(&mut self, scope: usize) {
        for name in self.bindings.drain(scope.min(self.bindings.len())..) {
            self.variables.get_mut(name).and_then(Vec::pop);
        }
    }

    /// Adds an excerpt of the source to a symbol's hover text.
    pub fn quote(&mut self, symbol: usize, span: Span) {
        let excerpts = &mut self.index.symbols[symbol].excerpts;
        if excerpts.last() != Some(&span) {
            excerpts.push(span);
        }
    }

    /// Adds a paragraph to a symbol's hover text.
    pub fn note(&mut self, symbol: usize, note: String) {
        let notes = &mut self.index.symbols[symbol].notes;
        if notes.last() != Some(&note) {
            notes.push(note);
        }
    }

    /// Treats the selected symbols that have the same name as one entity: each occurrence of one of them becomes
    /// an occurrence of all.
    pub fn unite(&mut self, is_selected: impl Fn(&Symbol) -> bool) {
        let Index { symbols, occurrences, .. } = &mut self.index;
        let selected = symbols.iter().positions(&is_selected);
        let groups = selected.into_group_map_by(|&symbol| symbols[symbol].name.as_str());
        let (shared, others): (Vec<_>, _) =
            occurrences.iter().partition(|occurrence| is_selected(&symbols[occurrence.symbol]));
        *occurrences = others;
        for occurrence in shared.into_iter().unique_by(|occurrence: &Occurrence| occurrence.span.start) {
            let group = groups[symbols[occurrence.symbol].name.as_str()].iter().take(MAX_PARENTS + 1);
            occurrences.extend(group.map(|&symbol| Occurrence { symbol, ..occurrence }));
        }
    }

    /// Returns the finished index of `text`. For the format of `keywords`, see [`Index::keywords`].
    pub fn finish(self, vocabulary: impl Vocabulary, text: &str, keywords: &'static str) -> Index {
        let comments = lex(vocabulary, text).comments.iter().map(|comment| comment.span).collect();
        Index { comments, keywords, ..self.sorted() }
    }

    fn sorted(self) -> Index {
        let mut index = self.index;
        index.occurrences.sort_by_key(|occurrence| (occurrence.span, occurrence.symbol));
        index.occurrences.dedup();
        index.declarations.retain(|declaration| !declaration.name.is_empty());
        index.declarations.sort_by_key(|declaration| declaration.span.start);
        index
    }

    fn key(&self, kind: SymbolKind, parent: &'a str, name: &'a str) -> (SymbolKind, &'a str, &'a str) {
        let is_merged = self.parents(kind, name) == [""];
        (kind, if is_merged { "" } else { parent }, name)
    }

    fn record(&mut self, kind: SymbolKind, parent: &'a str, name: Name<'a>, is_definition: bool) -> usize {
        let key = self.key(kind, parent, name.text);
        let symbol = self.symbols.get(&key).copied().unwrap_or_else(|| self.create(kind, key.1, name.text));
        self.symbols.insert(key, symbol);
        self.index.occurrences.push(Occurrence { span: name.span, symbol, is_definition });
        symbol
    }

    fn create(&mut self, kind: SymbolKind, parent: &str, name: &str) -> usize {
        let name = name.to_owned();
        let parent = parent.to_owned();
        self.index.symbols.push(Symbol { kind, name, parent, notes: Vec::new(), excerpts: Vec::new() });
        self.index.symbols.len() - 1
    }
}
