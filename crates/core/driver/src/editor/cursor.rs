//! The context of a completion. The source is usually incomplete, so the context is a list of tokens, not a
//! syntax tree.

use paramcheck_interface::editor::{Category, Completion, Index, Symbol, SymbolKind};
use paramcheck_text::reading::{Comment, TokenKind, Vocabulary, lex};
use rustc_hash::FxHashSet;

/// A position in a text, and the completions found for it so far.
#[derive(Debug)]
pub struct Cursor<'a> {
    /// The tokens before the word that is being typed.
    before: &'a [&'a str],
    /// The tokens in `before` that are names.
    names: FxHashSet<&'a str>,
    index: &'a Index,
    /// The symbols that occur only in the word that is being typed.
    hidden: Vec<usize>,
    completions: Vec<Completion>,
}

impl<'a> Cursor<'a> {
    /// Returns the completions that `suggest` adds at the byte `offset`, without duplicates. There are no
    /// completions inside a comment.
    pub fn complete(
        vocabulary: impl Vocabulary,
        text: &str,
        index: &Index,
        offset: usize,
        suggest: &dyn Fn(&mut Cursor<'_>),
    ) -> Vec<Completion> {
        let lexed = lex(vocabulary, text);
        let is_inside = |comment: &Comment| {
            // The span of a line comment excludes trailing blanks.
            let gap = text.get(comment.span.end..offset);
            let is_after =
                comment.is_line && gap.is_some_and(|gap| gap.trim_start_matches([' ', '\t']).is_empty());
            comment.span.start < offset && (offset <= comment.span.end || is_after)
        };
        if lexed.comments.iter().any(is_inside) {
            return Vec::new();
        }
        let mut before = Vec::new();
        let mut names = FxHashSet::default();
        for token in &lexed.tokens {
            let is_word = matches!(token.kind, TokenKind::Name | TokenKind::Keyword(_));
            if token.span.end > offset || is_word && token.span.end == offset || token.kind == TokenKind::End
            {
                break;
            }
            let word = text.get(token.span.start..token.span.end).unwrap_or_default();
            before.push(word);
            if token.kind == TokenKind::Name {
                names.insert(word);
            }
        }
        let typed = index.at(offset).iter().filter(|occurrence| occurrence.span.start < offset);
        let mut hidden: Vec<usize> = typed.map(|occurrence| occurrence.symbol).collect();
        hidden.retain(|&symbol| index.of(symbol).count() == 1);
        let mut cursor = Cursor { before: &before, names, index, hidden, completions: Vec::new() };
        suggest(&mut cursor);
        let mut labels = FxHashSet::default();
        cursor.completions.retain(|completion| labels.insert(completion.label.clone()));
        cursor.completions
    }

    /// Returns the tokens before the word that is being typed.
    pub fn before(&self) -> &'a [&'a str] {
        self.before
    }

    /// Returns an earlier token, counting backward: 0 is the previous token. Returns the empty string if
    /// there is no such token.
    pub fn back(&self, count: usize) -> &'a str {
        self.before.iter().nth_back(count).copied().unwrap_or_default()
    }

    /// Whether `token` occurs before the cursor as a name, as opposed to a keyword, number or operator.
    pub fn is_name(&self, token: &str) -> bool {
        self.names.contains(token)
    }

    /// Suggests a name that need not be in the index.
    pub fn add(&mut self, kind: SymbolKind, parent: &str, name: &str) {
        let detail =
            if parent.is_empty() { kind.noun.to_owned() } else { format!("{} of {parent}", kind.noun) };
        self.completions.push(Completion { label: name.to_owned(), category: kind.category, detail });
    }

    /// Like [`Cursor::add`], and shows `ty` in the description unless it is empty.
    pub fn add_typed(&mut self, kind: SymbolKind, parent: &str, name: &str, ty: &str) {
        self.add(kind, parent, name);
        if !ty.is_empty()
            && let Some(completion) = self.completions.last_mut()
        {
            completion.detail = format!("{}: {ty}", completion.detail);
        }
    }

    /// Suggests keywords.
    pub fn keywords(&mut self, words: &[&str]) {
        words.iter().for_each(|word| self.add(SymbolKind::new("keyword", Category::Keyword), "", word));
    }

    /// Suggests all symbols of these kinds.
    pub fn symbols(&mut self, kinds: &[SymbolKind]) {
        kinds.iter().for_each(|&kind| self.matching(&|symbol| symbol.kind == kind));
    }

    /// Suggests the symbols of this kind that belong to `parent`.
    pub fn members(&mut self, kind: SymbolKind, parent: &str) {
        self.matching(&|symbol| symbol.kind == kind && (symbol.parent == parent || symbol.parent.is_empty()));
    }

    fn matching(&mut self, is_wanted: &dyn Fn(&Symbol) -> bool) {
        let index = self.index;
        for (position, symbol) in index.symbols.iter().enumerate() {
            if is_wanted(symbol) && !self.hidden.contains(&position) {
                self.add(symbol.kind, &symbol.parent, &symbol.name);
            }
        }
    }
}
