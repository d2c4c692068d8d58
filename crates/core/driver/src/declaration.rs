//! Support for languages that implement [`Model::define`](paramcheck_interface::Model::define) by appending
//! the new declaration to their source and reloading it.

use paramcheck_interface::{Defined, Property};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::INVALID_VALUE;
use paramcheck_text::source::Span;

/// A declaration of the form `[KEYWORD] [NAME =] FORMULA [;]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Declaration<'a> {
    /// The name, if one is given. A keyword followed by a number, such as `SPEC 2`, counts as a name.
    pub name: Option<&'a str>,
    /// The formula.
    pub formula: &'a str,
    /// The byte offset of the formula in the declaration.
    offset: usize,
}

impl<'a> Declaration<'a> {
    /// Splits `text` into name and formula. `keyword` is the language's keyword for a property.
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

    /// Returns an error result if one of `properties` already has the name of this declaration.
    pub fn duplicate(&self, properties: &[Property]) -> Option<Defined> {
        let name = self.name.filter(|name| properties.iter().any(|property| property.name == *name))?;
        let message = format!("the model already has a property `{name}`");
        let error = Diagnostic::new(&INVALID_VALUE, message, Span::new(0, self.offset), "");
        Some(Defined { property: None, diagnostics: vec![error.help("choose another name")] })
    }

    /// Returns the error result for a formula that goes on to declare further properties.
    pub fn several(&self) -> Defined {
        let span = Span::new(self.offset, self.offset + self.formula.len());
        let error = Diagnostic::new(&INVALID_VALUE, "expected a single property", span, "");
        Defined { property: None, diagnostics: vec![error.help("give each property its own option")] }
    }

    /// Maps the diagnostics of the extended source, in which the formula begins at byte `start`, to the
    /// declaration. Labels and warnings that concern the original source are dropped.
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
