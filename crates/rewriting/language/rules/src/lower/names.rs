//! Collects diagnostics, and suggests similar names for unknown ones.

use paramcheck_text::diagnostic::{Code, Diagnostic};
use paramcheck_text::nearest::suggestion;
use paramcheck_text::source::Span;
use rustc_hash::FxHashSet;

use crate::lint::relations::Mention;

/// The maximum number of name comparisons, after which no more suggestions are made. Without a limit, a model
/// with many unknown names would take quadratic time.
const COMPARISONS: usize = 200_000;

/// The maximum number of names that a hint lists.
const MAX_LISTED: usize = 5;

/// The maximum length of a name for which a suggestion is made.
const MAX_NAME_LENGTH: usize = 60;

/// The collector for diagnostics.
#[derive(Default)]
pub(super) struct Report {
    diagnostics: Vec<Diagnostic>,
    has_errors: bool,
    comparisons: usize,
    unknown: FxHashSet<(&'static str, String)>,
    /// The relations and predicates that error conditions use, with their spans. They are checked after the
    /// system is built.
    pub(crate) mentions: Vec<(Mention, Span)>,
}

impl Report {
    /// Adds a diagnostic.
    pub(crate) fn add(&mut self, diagnostic: Diagnostic) {
        self.has_errors |= diagnostic.is_error();
        self.diagnostics.push(diagnostic);
    }

    /// Adds several diagnostics.
    pub(crate) fn extend(&mut self, diagnostics: impl IntoIterator<Item = Diagnostic>) {
        for diagnostic in diagnostics {
            self.add(diagnostic);
        }
    }

    /// Whether some diagnostic is an error.
    pub(crate) fn has_errors(&self) -> bool {
        self.has_errors
    }

    /// Returns all diagnostics in the order in which they were added.
    pub(crate) fn into_diagnostics(self) -> Vec<Diagnostic> {
        self.diagnostics
    }

    /// Whether this is the first diagnostic with this code for `name`. This ensures that a consistently
    /// misspelled name is reported only once.
    pub(crate) fn is_first(&mut self, code: Code, name: &str) -> bool {
        self.unknown.insert((code.id, name.to_owned()))
    }

    /// Returns the hint `did you mean …?` if some candidate is similar to `name`.
    pub(crate) fn did_you_mean<'c>(
        &mut self,
        name: &str,
        candidates: impl IntoIterator<Item = &'c str>,
    ) -> Option<String> {
        self.nearest(name, candidates).map(suggestion)
    }

    /// Returns the candidate with the smallest edit distance from `name`. The distance may be at most a third
    /// of the name's length, but a distance of 1 is always allowed. Ties are broken alphabetically.
    fn nearest<'c>(&mut self, name: &str, candidates: impl IntoIterator<Item = &'c str>) -> Option<&'c str> {
        let length = name.chars().count();
        if length > MAX_NAME_LENGTH {
            return None;
        }
        let bound = (length / 3).max(1);
        let mut best: Option<(usize, &str)> = None;
        for candidate in candidates {
            if self.comparisons >= COMPARISONS {
                return None;
            }
            self.comparisons += 1;
            let difference = if candidate.len().abs_diff(name.len()) > 4 * bound || candidate == name {
                continue;
            } else if candidate.to_lowercase() == name.to_lowercase() {
                0
            } else if length < 2 {
                continue; // any two single letters would count as similar
            } else {
                strsim::damerau_levenshtein(name, candidate)
            };
            if difference <= bound && best.is_none_or(|old| (difference, candidate) < old) {
                best = Some((difference, candidate));
            }
        }
        best.map(|(_, candidate)| candidate)
    }
}

/// Lists the known names, as in ``the ports are `in`, `out` ``, using the given singular or plural noun.
/// Returns `None` if there are no names.
pub(super) fn listed<'n>(
    singular: &str,
    plural: &str,
    names: impl IntoIterator<Item = &'n str>,
) -> Option<String> {
    let mut names = names.into_iter();
    let shown: Vec<String> = names.by_ref().take(MAX_LISTED).map(|name| format!("`{name}`")).collect();
    let more = if names.next().is_some() { ", …" } else { "" };
    match shown.as_slice() {
        [] => None,
        [only] if more.is_empty() => Some(format!("the only {singular} is {only}")),
        _ => Some(format!("the {plural} are {}{more}", shown.join(", "))),
    }
}

/// Builds the diagnostic for a duplicate definition of `what`, whose name is at the span `name`.
pub(super) fn defined_twice(code: Code, what: &str, name: Span, first: Span) -> Diagnostic {
    Diagnostic::new(code, format!("{what} is defined twice"), name, "defined again here")
        .label(first, "first defined here")
}

/// Adds `help` to a diagnostic, if present.
pub(super) fn with_help(diagnostic: Diagnostic, help: Option<String>) -> Diagnostic {
    match help {
        Some(text) => diagnostic.help(text),
        None => diagnostic,
    }
}

/// Formats `count` followed by the singular or plural noun.
pub(super) fn counted(count: usize, singular: &str, plural: &str) -> String {
    format!("{count} {}", if count == 1 { singular } else { plural })
}
