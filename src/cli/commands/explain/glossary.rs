//! Looks up terms in `docs/reference/glossary.md`, which is embedded in the binary.

use itertools::Itertools;

const GLOSSARY: &str = include_str!("../../../../docs/reference/glossary.md");

/// A row of the glossary's table.
struct Entry {
    /// One or more names separated by commas, possibly followed by a symbol in parentheses.
    term: &'static str,
    meaning: &'static str,
}

impl Entry {
    /// Returns the names of the term.
    fn names(&self) -> impl Iterator<Item = &'static str> {
        self.term.split([',', '(', ')']).map(str::trim).filter(|name| !name.is_empty())
    }
}

fn entries() -> impl Iterator<Item = Entry> {
    let rows = GLOSSARY.lines().skip_while(|line| !line.starts_with("| term")).skip(2);
    rows.map_while(|row| row.strip_prefix("| ")?.split(" | ").next_tuple())
        .map(|(term, meaning)| Entry { term, meaning })
}

/// Returns the names of all terms.
pub(super) fn names() -> impl Iterator<Item = &'static str> {
    entries().flat_map(|entry| entry.names().collect_vec())
}

/// Returns the definition of a term, followed by its example if it has one. A kind of invariant may carry a
/// bound, as in `exactly:2`.
pub(in crate::cli) fn define(word: &str) -> Option<String> {
    let word = word.trim().to_lowercase();
    let word = word.split_once(':').map_or(word.as_str(), |(kind, _)| kind);
    let word = word.strip_suffix("-one").unwrap_or(word);
    // Option values abbreviate some terms to their first word.
    let spellings = ["", " set", " pair", " interaction"].map(|noun| format!("{word}{noun}"));
    let is_named = |entry: &Entry, spelling: &str| entry.names().any(|name| name.to_lowercase() == spelling);
    let entry = (entries().find(|entry| entry.term.to_lowercase() == word)).or_else(|| {
        spellings.iter().find_map(|spelling| entries().find(|entry| is_named(entry, spelling)))
    })?;
    let definition = wrap(&format!("{}: {}", entry.term, without_links(entry.meaning)));
    let title = entry.term.split(" (").next();
    let mut sections = GLOSSARY.split("\n### ").skip(1).filter_map(|section| section.split_once('\n'));
    Some(match sections.find(|(heading, _)| Some(*heading) == title) {
        Some((_, example)) => format!("{definition}\n{}", wrap(example)),
        None => definition,
    })
}

/// Removes the targets of Markdown links, and the backslashes that escape bars in a table.
fn without_links(text: &str) -> String {
    let mut plain = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once("](") {
        plain.push_str(&before.replacen('[', "", 1));
        rest = after.split_once(')').map_or("", |(_, rest)| rest);
    }
    (plain + rest).replace("\\|", "|")
}

/// Formats a text as one paragraph.
pub(super) fn wrap(text: &str) -> String {
    const WIDTH: usize = 100;
    let join = |line: String, word: String| match line.chars().count() + word.chars().count() < WIDTH {
        true => Ok(format!("{line} {word}")),
        false => Err((line, word)),
    };
    text.split_whitespace().map(str::to_owned).coalesce(join).map(|line| line + "\n").collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_is_defined() {
        assert!(entries().count() > 90);
        for name in names() {
            assert!(define(name).is_some_and(|text| text.contains(name)), "{name}");
        }
    }

    #[test]
    fn every_example_belongs_to_a_term() {
        for heading in GLOSSARY.lines().filter_map(|line| line.strip_prefix("### ")) {
            assert!(define(heading).is_some_and(|text| text.contains("\n\n")), "{heading}");
        }
    }

    #[test]
    fn every_kind_of_invariant_has_an_example() {
        let kinds = "Trap mutex siphon at-least:2 exactly at-most at-most-one parity linear:4 modulo:3 lemma \
                     clause κ";
        for kind in kinds.split(' ') {
            assert!(define(kind).is_some_and(|text| text.contains("\n\n")), "{kind}");
        }
        assert_eq!(define("tarp"), None);
    }
}
