//! Support for languages that implement [`Model::define`](paramcheck_interface::Model::define) by loading their text
//! again with one more declaration at its end.

use paramcheck_interface::{Defined, Property};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::INVALID_VALUE;
use paramcheck_text::source::Span;

/// A declaration of the form `[KEYWORD] [NAME =] FORMULA [;]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Declaration<'a> {
    /// The name, if one is given. A keyword with a number, such as `SPEC 2`, is a name.
    pub name: Option<&'a str>,
    /// The formula.
    pub formula: &'a str,
    /// The position of the formula in the text.
    offset: usize,
}

impl<'a> Declaration<'a> {
    /// Splits a text into its parts.
    pub fn new(text: &'a str, keyword: &str) -> Self {
        let text = text.trim_end().strip_suffix(';').unwrap_or(text).trim_end();
        let after_keyword = |text: &'a str| text.strip_prefix(keyword).filter(|rest| rest.starts_with(' '));
        let is_name = |name: &'a str| match after_keyword(name) {
            Some(number) => number.trim().parse::<usize>().is_ok(),
            None => {
                name.starts_with(|letter: char| letter.is_alphabetic() || letter == '_')
                    && name.chars().all(|letter| letter.is_alphanumeric() || letter == '_')
                    && !["true", "false"].contains(&name.to_lowercase().as_str())
            }
        };
        let named = |text: &'a str| {
            let (name, formula) = text.split_once('=')?;
            (is_name(name.trim()) && !formula.starts_with('=')).then(|| (Some(name.trim()), formula))
        };
        let rest = after_keyword(text.trim_start()).unwrap_or(text);
        let (name, formula) = named(text).or_else(|| named(rest)).unwrap_or((None, rest));
        let formula = formula.trim_start();
        Declaration { name, formula, offset: text.len() - formula.len() }
    }

    /// The rejection of the declaration if one of `properties` has its name.
    pub fn duplicate(&self, properties: &[Property]) -> Option<Defined> {
        let name = self.name.filter(|name| properties.iter().any(|property| property.name == *name))?;
        let message = format!("the model already has a property `{name}`");
        let error = Diagnostic::new(&INVALID_VALUE, message, Span::new(0, self.offset), "");
        Some(Defined { property: None, diagnostics: vec![error.help("choose another name")] })
    }

    /// The diagnostics about the formula, given those of a text in which it begins at byte `start`. Their labels refer
    /// to the declaration.
    pub fn diagnostics(&self, mut diagnostics: Vec<Diagnostic>, start: usize) -> Vec<Diagnostic> {
        let moved = |position: usize| self.offset + position.saturating_sub(start).min(self.formula.len());
        diagnostics.retain_mut(|diagnostic| {
            let is_own = diagnostic.labels.first().is_some_and(|label| label.span.end > start);
            diagnostic.labels.retain(|label| label.span.end > start);
            for label in &mut diagnostic.labels {
                label.span = Span::new(moved(label.span.start), moved(label.span.end));
            }
            is_own || diagnostic.is_error()
        });
        diagnostics
    }
}

#[cfg(test)]
mod tests {
    use super::Declaration;

    #[test]
    fn keyword_name_and_semicolon_are_optional() {
        for (text, name, formula) in [
            (" SPEC 2 = G a-x = 1; ", Some("SPEC 2"), "G a-x = 1"),
            ("SPEC safe = G a-x", Some("safe"), "G a-x"),
            ("SPEC a-x = 1", None, "a-x = 1"),
            ("false = a-x", None, "false = a-x"),
            ("red == a-x", None, "red == a-x"),
        ] {
            let found = Declaration::new(text, "SPEC");
            assert_eq!((found.name, found.formula), (name, formula));
            assert!(text[found.offset..].starts_with(formula));
        }
    }
}
