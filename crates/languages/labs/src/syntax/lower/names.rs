//! Diagnostics for unknown and duplicate names.

use paramcheck_text::diagnostic::{Code, Diagnostic};
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::Ident;
use rustc_hash::FxHashMap;

use crate::syntax::codes::meaning as codes;

/// Builds the diagnostic for an unknown name. It suggests a similar name if there is one, and otherwise lists
/// the known names.
pub(super) fn unknown<'n>(
    code: Code,
    what: &str,
    name: &Ident,
    known: impl Iterator<Item = &'n str> + Clone,
) -> Diagnostic {
    let message = format!("unknown {what} `{}`", name.text);
    let diagnostic = Diagnostic::new(code, message, name.span, "");
    if let Some(near) = nearest(&name.text, known.clone()) {
        return diagnostic.help(suggestion(near));
    }
    /// The maximum number of names that the diagnostic lists.
    const MAX_LISTED: usize = 12;
    let mut listed: Vec<&str> = known.collect();
    listed.sort_unstable();
    listed.dedup();
    match listed.len() {
        0 => diagnostic.help(format!("no {what} is in scope")),
        count @ 1..=MAX_LISTED => {
            let list = listed.iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ");
            diagnostic.help(if count == 1 {
                format!("the only one in scope is {list}")
            } else {
                format!("expected one of {list}")
            })
        }
        _ => diagnostic,
    }
}

/// Reports each name that repeats an earlier one.
pub(super) fn duplicates<'n>(
    what: &str,
    names: impl IntoIterator<Item = &'n Ident>,
    diagnostics: &mut Vec<Diagnostic>,
) {
    let mut seen: FxHashMap<&str, &Ident> = FxHashMap::default();
    for name in names {
        let Some(first) = seen.get(name.text.as_str()) else {
            seen.insert(&name.text, name);
            continue;
        };
        let message = format!("{what} `{}` is defined twice", name.text);
        let diagnostic = Diagnostic::new(&codes::DUPLICATE, message, name.span, "repeated here");
        diagnostics.push(diagnostic.label(first.span, "first occurrence here"));
    }
}
