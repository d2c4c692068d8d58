//! Open documents. Edits are applied immediately, but the analysis is deferred until it is needed.

use std::cell::OnceCell;
use std::sync::Arc;

use lsp_types::{Position, Range, TextDocumentContentChangeEvent, TextEdit};
use paramcheck_base::limits::Stop;
use paramcheck_driver::matches_extension;
use paramcheck_interface::Language;
use paramcheck_text::source::{SourceFile, Span};

use crate::Configuration;
use crate::analysis::{Analysis, MAX_DOCUMENT_BYTES};
use crate::job::{self, JobError};
use crate::messages::{Item, Location, file_name};
use crate::positions::{Encoding, Lines};

/// An open document.
pub(crate) struct Document {
    pub(crate) uri: String,
    pub(crate) language: &'static dyn Language,
    pub(crate) version: i32,
    pub(crate) source: Arc<SourceFile>,
    /// The reason why the text was discarded, if it was. Edits are then ignored until one of them replaces
    /// the whole text.
    dropped: Option<String>,
    lines: Lines,
    encoding: Encoding,
    configuration: Configuration,
    analysis: OnceCell<Analysis>,
}

/// The remaining memory budget of one response. Lists are truncated when it is exhausted.
pub(crate) struct Allowance {
    bytes: u64,
    uri_bytes: usize,
}

impl Allowance {
    /// Reserves memory for an item with the given number of locations and bytes of text. Returns whether the
    /// item fits.
    pub(crate) fn admits(&mut self, locations: usize, text_bytes: usize) -> bool {
        /// An upper estimate of an item's size as a JSON value, in bytes, excluding its strings.
        const ITEM_BYTES: usize = 4_000;
        let cost = locations.max(1) * ITEM_BYTES + 6 * (locations * self.uri_bytes + text_bytes);
        let left = self.bytes.checked_sub(cost as u64);
        self.bytes = left.unwrap_or(self.bytes);
        left.is_some()
    }
}

impl Document {
    /// Opens a document. Returns `None` if its language is not supported.
    pub(crate) fn open(item: Item, encoding: Encoding, configuration: &Configuration) -> Option<Self> {
        let name = file_name(&item.uri);
        let mut document = Document {
            language: language_of(configuration.languages, &item.language_id, name)?,
            version: item.version,
            dropped: None,
            lines: Lines::new("", encoding),
            source: Arc::new(SourceFile::new(name, "")),
            uri: item.uri,
            encoding,
            configuration: configuration.clone(),
            analysis: OnceCell::new(),
        };
        let whole = TextDocumentContentChangeEvent { range: None, range_length: None, text: item.text };
        document.change(item.version, vec![whole]);
        Some(document)
    }

    /// Applies changes in order.
    pub(crate) fn change(&mut self, version: i32, changes: Vec<TextDocumentContentChangeEvent>) {
        for change in changes {
            if self.dropped.is_some() && change.range.is_some() {
                continue;
            }
            let text = &mut Arc::make_mut(&mut self.source).text;
            let span = change.range.map_or(Span::new(0, text.len()), |range| self.lines.span(text, range));
            text.replace_range(span.start..span.end, &change.text);
            match rejection(text, &self.configuration) {
                Some(reason) => self.drop_text(reason),
                None => (self.lines, self.dropped) = (Lines::new(text, self.encoding), None),
            }
        }
        self.version = version;
        self.analysis.take();
    }

    /// Discards the text, and shows `reason` instead of its diagnostics.
    fn drop_text(&mut self, reason: String) {
        self.source = Arc::new(SourceFile::new(&self.source.name, ""));
        (self.lines, self.dropped) = (Lines::new("", self.encoding), Some(reason));
        self.analysis.take();
    }

    /// Returns the analysis of the current text, computing it on first use.
    pub(crate) fn analysis(&self) -> &Analysis {
        self.analysis.get_or_init(|| self.analyze(&self.source))
    }

    /// Analyzes `source` in the document's language. The analysis is skipped if a trial run in a child
    /// process exceeds a limit or fails.
    pub(crate) fn analyze(&self, source: &Arc<SourceFile>) -> Analysis {
        if let Some(reason) = self.dropped.clone().or_else(|| rejection(&source.text, &self.configuration)) {
            return Analysis::skipped(format!("{reason}; it is ignored until it is opened again"));
        }
        match job::trial(&job::request(self.language, source), &self.configuration) {
            Ok(()) => Analysis::new(self.language, source),
            Err(JobError::Limit(stop)) => Analysis::skipped(format!("the document is too complex ({stop})")),
            Err(error) => Analysis::failed(format!("the document could not be analyzed: {error}")),
        }
    }

    /// Returns the edit that formats the document. There is no edit if the document is already formatted, has
    /// a syntax error or was not analyzed.
    pub(crate) fn format(&self) -> Vec<TextEdit> {
        if self.analysis().is_skipped {
            return Vec::new();
        }
        let text = &self.source.text;
        let formatted = self.language.format(&self.source).ok();
        let range = self.range(Span::new(0, text.len()));
        formatted
            .filter(|new_text| new_text != text)
            .map(|new_text| TextEdit { range, new_text })
            .into_iter()
            .collect()
    }

    /// Returns the allowance for a new response: half of the server's free memory, but at least 6 MiB.
    pub(crate) fn allowance(&self) -> Allowance {
        let bytes = ((self.configuration.memory_left)() / 2).max(6 << 20);
        Allowance { bytes, uri_bytes: self.uri.len() }
    }

    /// Converts an LSP position to a byte offset.
    pub(crate) fn offset(&self, position: Position) -> usize {
        self.lines.offset(&self.source.text, position)
    }

    /// Converts a span to an LSP range.
    pub(crate) fn range(&self, span: Span) -> Range {
        self.lines.range(&self.source.text, span)
    }

    /// Converts a span to an LSP location.
    pub(crate) fn location(&self, span: Span) -> Location {
        Location { uri: self.uri.clone(), range: self.range(span) }
    }
}

/// Returns the reason why the server cannot keep `text`, if there is one.
fn rejection(text: &str, configuration: &Configuration) -> Option<String> {
    if text.len() > MAX_DOCUMENT_BYTES {
        return Some(format!("the document is larger than {} MiB", MAX_DOCUMENT_BYTES >> 20));
    }
    ((configuration.memory_left)() == 0).then(|| format!("{} before the document was analyzed", Stop::Memory))
}

/// Finds a language by the editor's identifier, or else by the file's extension.
fn language_of(
    languages: &[&'static dyn Language],
    id: &str,
    file_name: &str,
) -> Option<&'static dyn Language> {
    if id == "paramcheck" {
        return languages.first().copied();
    }
    let id = id.strip_prefix("paramcheck-").unwrap_or(id);
    let by_id = |language: &&dyn Language| {
        language.info().name == id || language.info().extensions.first() == Some(&id)
    };
    let by_extension = |language: &&dyn Language| matches_extension(language.info(), file_name.as_ref());
    languages.iter().copied().find(by_id).or_else(|| languages.iter().copied().find(by_extension))
}
