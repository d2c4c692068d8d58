//! Hover texts in Markdown: for symbols, for keywords, and for technical terms in comments.

use itertools::Itertools;
use lsp_types::{Hover, HoverContents, MarkupContent, MarkupKind};
use paramcheck_interface::editor::{Category, Symbol};
use paramcheck_text::line;
use paramcheck_text::source::Span;

use crate::analysis::Anchor;
use crate::document::Document;
use crate::worker::Reports;

/// The maximum number of notes in a hover text, and of lines in a code block.
const MAX_LINES: usize = 40;

/// Returns the hover text at the byte `offset`. For a property, it includes the result, because some editors
/// have no code lenses.
pub(crate) fn hover(
    document: &Document,
    offset: usize,
    reports: &Reports,
    glossary: fn(&str) -> Option<String>,
) -> Option<Hover> {
    let analysis = document.analysis();
    let text = document.source.text.as_str();
    let index = &analysis.index;
    let results = |is_wanted: &dyn Fn(&Anchor) -> bool| -> Vec<String> {
        let wanted =
            analysis.properties.iter().chain(&analysis.on_request).filter(|anchor| is_wanted(anchor));
        let finished = wanted.filter_map(|anchor| reports.get(&anchor.name)?.as_ref());
        finished.map(|report| code_block("text", line::split(report.text.trim_end()))).collect()
    };
    let mut paragraphs = Vec::new();
    let span = if let names @ [first, ..] = index.at(offset) {
        for symbol in names.iter().filter_map(|name| index.symbols.get(name.symbol)) {
            paragraphs.extend(describe(document, symbol));
            if symbol.kind.category == Category::Property {
                paragraphs.extend(results(&|anchor| anchor.name == symbol.name));
            }
        }
        first.span
    } else if index.comments.iter().any(|comment| comment.start <= offset && offset <= comment.end) {
        let (span, word) = word_at(text, offset, '-')?;
        let singulars = ["", "s", "es"].iter().filter_map(|suffix| word.strip_suffix(suffix));
        paragraphs.push(singulars.into_iter().find_map(glossary)?.trim_end().to_owned());
        span
    } else {
        // Some keywords contain a hyphen, and others may be followed by one, so try both ways to delimit the
        // word.
        let mut words = ['-', '_'].into_iter().filter_map(|joiner| word_at(text, offset, joiner));
        let (span, word, meaning) =
            words.find_map(|(span, word)| Some((span, word, keyword(index.keywords, word)?)))?;
        paragraphs.push(meaning);
        paragraphs.extend(results(&|anchor| anchor.span.start == span.start || anchor.name == word));
        span
    };
    let contents = MarkupContent { kind: MarkupKind::Markdown, value: paragraphs.join("\n\n") };
    Some(Hover { contents: HoverContents::Markup(contents), range: Some(document.range(span)) })
}

/// Returns the paragraphs that describe a symbol.
fn describe(document: &Document, symbol: &Symbol) -> Vec<String> {
    let parent = if symbol.parent.is_empty() { String::new() } else { format!(" of `{}`", symbol.parent) };
    let mut paragraphs = vec![format!("{} `{}`{parent}", symbol.kind.noun, symbol.name)];
    paragraphs.extend(symbol.notes.iter().take(MAX_LINES).cloned());
    if !symbol.excerpts.is_empty() {
        let lines = symbol.excerpts.iter().flat_map(|&span| excerpt(&document.source.text, span));
        paragraphs.push(code_block(document.language.info().name, lines));
    }
    paragraphs
}

/// Returns the lines of `span`, with the indentation of the first line removed from each.
fn excerpt(text: &str, span: Span) -> impl Iterator<Item = &str> {
    let before = text.get(line::start_of(text, span.start)..span.start).unwrap_or_default();
    let indentation = &before[..before.len() - before.trim_start().len()];
    let lines = line::split(text.get(span.start..span.end).unwrap_or_default().trim_end());
    lines.map(move |line| line.strip_prefix(indentation).unwrap_or(line))
}

/// Looks up a word in [`Index::keywords`](paramcheck_interface::editor::Index::keywords).
fn keyword(keywords: &str, word: &str) -> Option<String> {
    let mut items = keywords.split("\n- `").skip(1).filter_map(|item| item.split_once("`: "));
    let (_, meaning) =
        items.find(|(spellings, _)| spellings.split("`, `").any(|spelling| spelling == word))?;
    Some(meaning.trim_end().replace("\n  ", " "))
}

/// Returns the word at the byte `offset`. A word consists of letters, digits and `joiner`.
fn word_at(text: &str, offset: usize, joiner: char) -> Option<(Span, &str)> {
    let is_part = |character: char| character.is_alphanumeric() || character == joiner;
    let (before, after) = text.split_at_checked(offset)?;
    let span = Span::new(
        before.trim_end_matches(is_part).len(),
        text.len() - after.trim_start_matches(is_part).len(),
    );
    Some((span, text.get(span.start..span.end).filter(|word| !word.is_empty())?))
}

fn code_block<'a>(language: &str, mut lines: impl Iterator<Item = &'a str>) -> String {
    let shown = lines.by_ref().take(MAX_LINES).join("\n");
    let rest = if lines.next().is_some() { "\n…" } else { "" };
    format!("```{language}\n{shown}{rest}\n```")
}
