//! The analysis of one version of a document: diagnostics, index and properties.

use std::hint::black_box;
use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_driver::load;
use paramcheck_interface::editor::{Category, Index};
use paramcheck_interface::{Inclusion, Language, Settings};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::{BUG, TOO_LARGE};
use paramcheck_text::source::{SourceFile, Span};
use rustc_hash::{FxHashMap, FxHashSet};

/// The maximum size of a document that is analyzed, in bytes.
pub(crate) const MAX_DOCUMENT_BYTES: usize = 1 << 20;
/// The maximum number of properties of a document that are checked and shown.
const MAX_PROPERTIES: usize = 1_000;
/// Stand-in values for parameters, which have no values in an editor. A diagnostic is shown only if it occurs
/// with both values.
pub(crate) const SAMPLE_VALUES: [i64; 2] = [3, 5];

/// The results of analyzing a text.
#[derive(Default)]
pub(crate) struct Analysis {
    pub(crate) index: Index,
    pub(crate) diagnostics: Vec<Diagnostic>,
    /// The properties that are checked by default; none if the text has errors.
    pub(crate) properties: Vec<Anchor>,
    /// The properties that are checked only on request.
    pub(crate) on_request: Vec<Anchor>,
    /// The model's parameters. If there are any, no property is checked.
    pub(crate) parameters: Vec<String>,
    /// Whether the text was not analyzed, because that is too expensive or has failed.
    pub(crate) is_skipped: bool,
}

/// A property, and the position at which its result is shown.
pub(crate) struct Anchor {
    pub(crate) name: String,
    pub(crate) span: Span,
    /// The number of its group. All properties of a group are decided in one search.
    pub(crate) group: usize,
}

impl Analysis {
    /// Creates the analysis of a document that is too expensive to analyze. Its only diagnostic has this
    /// `message`.
    pub(crate) fn skipped(message: String) -> Self {
        let too_large = Diagnostic::new(&TOO_LARGE, message, Span::default(), "")
            .help("the editor does not analyze this document; run `paramcheck` on the file");
        Analysis { diagnostics: vec![too_large], is_skipped: true, ..Analysis::default() }
    }

    /// Like [`Analysis::skipped`], for a failure that is no fault of the document.
    pub(crate) fn failed(message: String) -> Self {
        let failure = Diagnostic::new(&BUG, message, Span::default(), "").help(
            "the log of the language server may show the cause; `paramcheck` on the file may still work",
        );
        Analysis { diagnostics: vec![failure], is_skipped: true, ..Analysis::default() }
    }

    /// Analyzes a text in this process, without limits.
    pub(crate) fn new(language: &'static dyn Language, source: &Arc<SourceFile>) -> Self {
        let load_with = |parameters: &[String], value: i64| {
            let parameters = parameters.iter().map(|name| (name.clone(), value)).collect();
            let settings = Settings { parameters, ..Settings::default() };
            load(&[language], language, Arc::clone(source), &settings, &Budget::unlimited())
        };
        let mut loaded = load_with(&[], 0);
        let parameters = std::mem::take(&mut loaded.parameters);
        if !parameters.is_empty() {
            let key = |diagnostic: &Diagnostic| (diagnostic.code.id, primary_span(diagnostic));
            let others: FxHashSet<_> =
                load_with(&parameters, SAMPLE_VALUES[1]).diagnostics.iter().map(key).collect();
            loaded = load_with(&parameters, SAMPLE_VALUES[0]);
            loaded.diagnostics.retain(|diagnostic| others.contains(&key(diagnostic)));
        }
        let index = language.index(source);
        // Iterate in reverse, so that the first declaration of a name wins.
        let declared: FxHashMap<&str, Span> = (index.declarations.iter().rev())
            .filter(|declaration| declaration.kind.category == Category::Property)
            .map(|declaration| (declaration.name.as_str(), declaration.span))
            .collect();
        let anchors = |inclusion: Inclusion, limit: usize| {
            let all = loaded.model.iter().flat_map(|model| model.properties());
            let mut anchors = Vec::new();
            for property in all.filter(|property| property.inclusion == inclusion).take(limit) {
                let span = declared.get(property.name.as_str()).copied().or(property.span);
                let span = span.unwrap_or(index.system);
                anchors.push(Anchor { name: property.name.clone(), span, group: property.group });
            }
            anchors
        };
        let properties = anchors(Inclusion::Default, MAX_PROPERTIES);
        let on_request = anchors(Inclusion::OnRequest, MAX_PROPERTIES - properties.len());
        Analysis {
            index,
            diagnostics: loaded.diagnostics,
            properties,
            on_request,
            parameters,
            is_skipped: false,
        }
    }
}

/// Does the work that the server does on a document in its own process, and discards the results.
pub fn analyze_and_format(language: &'static dyn Language, source: &Arc<SourceFile>) {
    let analysis = Analysis::new(language, source);
    black_box((analysis, language.format(source).is_ok()));
}

/// Returns the position at which a diagnostic is shown.
pub(crate) fn primary_span(diagnostic: &Diagnostic) -> Span {
    diagnostic.labels.first().map(|label| label.span).unwrap_or_default()
}
