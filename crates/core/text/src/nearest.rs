//! Spelling suggestions: finds the valid name that a misspelled word most resembles.
//!
//! Rewriting systems may have very many names, so `lower::names` in the crate `rules` instead compares them
//! by edit distance, within a budget.

/// The similarity that a name must exceed to be suggested.
const MIN_SIMILARITY: f64 = 0.8;

/// Returns the Jaro-Winkler similarity of two words, ignoring case. It ranges from 0 to 1, where 1 means
/// equal.
fn similarity(word: &str, name: &str) -> f64 {
    strsim::jaro_winkler(&word.to_lowercase(), &name.to_lowercase())
}

/// Returns the name that is most similar to `word`, if any is similar enough. Ties go to the alphabetically
/// first name.
///
/// ```
/// # use paramcheck_text::nearest::nearest;
/// assert_eq!(nearest("stubborm", ["none", "stubborn"]), Some("stubborn"));
/// assert_eq!(nearest("x", ["none", "stubborn"]), None);
/// ```
pub fn nearest<'a>(word: &str, names: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    names
        .into_iter()
        .map(|name| (similarity(word, name), name))
        .filter(|(similarity, _)| *similarity > MIN_SIMILARITY)
        .max_by(|left, right| left.0.total_cmp(&right.0).then_with(|| right.1.cmp(left.1)))
        .map(|(_, name)| name)
}

/// Returns the hint that suggests `name` instead of an unknown name.
pub fn suggestion(name: impl std::fmt::Display) -> String {
    format!("did you mean `{name}`?")
}
