//! Looks up terms, and the phrases of verdicts, in `docs/reference/glossary.md`. That page is embedded in the binary.

use itertools::Itertools;

const GLOSSARY: &str = include_str!("../../../../docs/reference/glossary.md");

/// The heading of the table whose terms are phrases that occur within the reasons for unknown results.
const REASONS: &str = "Reasons for unknown results";

/// A row of one of the glossary's tables.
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

    /// Returns the definition, followed by the example if there is one.
    fn text(&self) -> String {
        let definition = wrap(&format!("{}: {}", self.term, without_links(self.meaning)));
        let title = self.term.split(" (").next();
        let mut sections = GLOSSARY.split("\n### ").skip(1).filter_map(|section| section.split_once('\n'));
        match sections.find(|(heading, _)| Some(*heading) == title) {
            Some((_, example)) => format!("{definition}\n{}", wrap(example)),
            None => definition,
        }
    }
}

fn entries() -> impl Iterator<Item = Entry> {
    entries_in(GLOSSARY)
}

fn entries_in(text: &'static str) -> impl Iterator<Item = Entry> {
    text.lines()
        .filter_map(|row| row.strip_prefix("| ")?.strip_suffix(" |")?.split_once(" | "))
        .map(|(term, meaning)| Entry { term, meaning })
        .filter(|entry| !matches!(entry.term, "term" | "---"))
}

/// Returns the names of all terms.
pub(super) fn names() -> impl Iterator<Item = &'static str> {
    entries().flat_map(|entry| entry.names().collect_vec())
}

/// Returns the definition of a term, followed by its example if it has one.
pub(in crate::cli) fn define(word: &str) -> Option<String> {
    find(word).map(|entry| entry.text())
}

/// Returns the definitions of all terms in a phrase of a verdict, such as `recurrent sets, trap invariant`.
/// Returns `None` if some part of the phrase is unknown, unless the phrase is a whole result or the reason for an unknown one.
pub(super) fn define_phrase(phrase: &str) -> Option<String> {
    let found = find_parts(phrase).or_else(|| find_in_result(phrase)).unwrap_or_else(|| find_reasons(phrase));
    let text = found.iter().unique_by(|entry| entry.term).map(Entry::text).join("\n");
    (!text.is_empty()).then_some(text)
}

/// Whether all of a phrase is a term, a method or a scope. A sentence that only mentions a reason is none of these.
pub(super) fn is_term(phrase: &str) -> bool {
    find_parts(phrase).is_some()
}

/// Looks up each part of a method or a scope. Returns `None` if some part is unknown.
fn find_parts(phrase: &str) -> Option<Vec<Entry>> {
    let mut found = Vec::new();
    let phrase = phrase.trim().trim_matches(['(', ')']);
    for part in phrase.split("; ").flat_map(|part| part.split(", ")) {
        let part = part.strip_prefix("or ").unwrap_or(part);
        if let Some(entry) = find_printed(part) {
            found.push(entry);
            continue;
        }
        for item in part.split(" and ").filter(|item| !stems(item).is_empty()) {
            found.push(find_printed(item)?);
        }
    }
    Some(found)
}

/// Looks up the parts of a line that begins with a verdict. It ignores those that name the property or the model's types.
fn find_in_result(line: &str) -> Option<Vec<Entry>> {
    let (verdict, rest) = line.trim().split_once(' ')?;
    if !["proved", "violated", "unknown"].contains(&verdict) {
        return None;
    }

    let mut found = vec![find(verdict)?];
    for part in
        rest.split(['(', ')', ';']).flat_map(|part| part.split(", ")).flat_map(|part| part.split(": "))
    {
        found.extend(find_parts(part).unwrap_or_default());
    }
    if verdict == "unknown" {
        found.extend(find_reasons(rest));
    }
    Some(found)
}

/// Returns the reasons for unknown results that `text` mentions. Such a text is a sentence about the model at hand, so
/// its other words are ignored.
fn find_reasons(text: &str) -> Vec<Entry> {
    let words = stems(text);
    let is_mentioned = |name: &str| {
        let name = stems(name);
        (0..words.len()).any(|start| words[start..].starts_with(&name))
    };
    let table = GLOSSARY.split("\n## ").find(|section| section.starts_with(REASONS)).unwrap_or_default();
    entries_in(table).filter(|entry| entry.names().any(is_mentioned)).collect()
}

/// Looks up a term by one of its names. A kind of invariant may carry a bound, as in `exactly:2`.
fn find(word: &str) -> Option<Entry> {
    let word = word.trim().to_lowercase();
    let word = match word.split_once(':') {
        Some((kind, bound)) if !bound.contains(' ') => kind,
        _ => word.as_str(),
    };
    let word = word.strip_suffix("-one").unwrap_or(word);
    // Option values abbreviate some terms to their first word.
    let spellings = ["", " set", " interaction"].map(|noun| format!("{word}{noun}"));
    let is_named = |entry: &Entry, spelling: &str| entry.names().any(|name| name.to_lowercase() == spelling);
    entries()
        .find(|entry| entry.term.to_lowercase() == word)
        .or_else(|| spellings.iter().find_map(|spelling| entries().find(|entry| is_named(entry, spelling))))
}

/// Looks up a term as a verdict prints it, such as `mutex invariant` or `decision diagram of 64 states`.
fn find_printed(text: &str) -> Option<Entry> {
    let kind = text.strip_suffix(" invariants").or_else(|| text.strip_suffix(" invariant"));
    let words = stems(text);
    let is_match = |name: &str| match name.strip_suffix(" …") {
        Some(start) => words.starts_with(&stems(start)),
        None => words == stems(name),
    };
    find(text).or_else(|| kind.and_then(find)).or_else(|| entries().find(|entry| entry.names().any(is_match)))
}

/// Returns the words of a phrase in a form that is the same for all verdicts: in lowercase, without the suffix of a
/// plural, and with `n` for each number. Names in backquotes are omitted.
fn stems(phrase: &str) -> Vec<String> {
    let mut stems = Vec::new();
    for word in phrase.split_whitespace().filter(|word| !word.starts_with('`')) {
        let word = word.trim_matches(['(', ')', ',', ';', ':']).to_lowercase();
        let is_number = word.starts_with(|letter: char| letter.is_ascii_digit());
        let stem = if is_number { "n" } else { word.trim_end_matches(['e', 's']) };
        stems.push(stem.to_owned());
    }
    stems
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
    fn the_phrases_of_verdicts_are_defined() {
        // `tests/suite/book.rs` tries the methods and reasons of all verdicts in the book and in the transcripts.
        let phrases = [
            ("(recurrent sets, trap invariant, 33 ms)", "a liveness proof by recurrent sets"),
            ("exactly:2, at-most-one and linear:4 invariants", "linear: "),
            ("counter equation and ranking, or clause invariant", "clause: "),
            ("no further invariant needed; `a`, `b` and `c` by Z3", "by z3, z3: "),
            ("clause invariant; `fault` by induction, by Z3", "induction, by induction: "),
            ("3 instances, 1,024 states under partial symmetry reduction", "counted separately"),
            ("1 state up to symmetry, rechecked", "permutation"),
            ("exhaustive search", "one by one"),
            ("proved    safe holds, for all sizes  (trap invariant, 5 ms)", "covers every instance"),
            ("proved    safe holds, for all sizes  (trap invariant, 5 ms)", "trap: "),
            ("unknown   safe, for all sizes: not proved  (2.1 s)", "no prover has found"),
            ("any number of Client, unbounded nat", "infinitely many values"),
            ("decision diagram of 1.07e304 states, not rechecked", "symbolically"),
            ("inductive invariant of 1 clause", "ic3, "),
            ("composition of 3 components, 12 states", "minimizes"),
            ("bisimulation of 1 class", "bisimilarity, "),
            ("not recorded", "abruptly"),
            ("by Spin, by NuSMV, by ESBMC, by CBMC, by Z3 (Spacer)", "back end, "),
            ("for all sizes, without fairness", "fairness level, "),
            ("for all instances with 3 Phil and 3 Fork, in runs with nat up to 3", "bound, "),
            ("in this system, scheduled round-robin, under the declared fairness", "schedule, "),
            ("for any number of User, assuming that no `int` overflows 64 bits", "no-overflow, "),
            ("proved    safe holds, for all sizes, with BUG=0  (5 ms)", "a value from the command line"),
            ("nor in an instance with 1 Cell and 6 Thread", "no violation"),
            ("the values of `cur` were ignored", "a liveness proof has ignored"),
            ("needs fairness", "weaker fairness levels"),
            ("except for instances without an initial state", "a caveat"),
            ("within 5 steps, in 1 step", "the length of a counterexample"),
            ("on a lasso: prefix of 1 step, cycle of 8", "an infinite run"),
            ("not proved; no counterexample with up to 5 Node", "no prover has found"),
            ("not proved; no counterexample with up to 5 Node", "no violation"),
            ("the limit of 1,000 states was reached (--max-states)", "stopped at a limit"),
            ("holds vacuously, because the left side of `~>` is never true", "trivially true"),
        ];
        for (phrase, expected) in phrases {
            let text = define_phrase(phrase).unwrap_or_default().to_lowercase().replace('\n', " ");
            assert!(text.contains(expected), "{phrase}: {text}");
        }
        for phrase in ["", "`late`", "trap and tarp invariants", "by the way"] {
            assert_eq!(define_phrase(phrase), None, "{phrase}");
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
