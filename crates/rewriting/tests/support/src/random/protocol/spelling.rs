//! Equivalent spellings of one model. A *template* is a text with marked alternatives, which may be nested.

use itertools::Itertools;

/// A change of a text that preserves its meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Spelling {
    /// The text as it was generated.
    Original,
    /// Each use of a `def` is replaced by its body.
    Inlined,
    /// The parameters of actions are in another order.
    Permuted,
    /// Variables, parameters, definitions, actions and values have other names, in another alphabetical order.
    Renamed,
    /// Records are several variables, and sets are Boolean arrays.
    Expanded,
}

impl Spelling {
    fn mark(self) -> char {
        ['①', '②', '③', '④', '⑤'][self as usize]
    }

    /// Returns the template that is `changed` in this spelling, and `original` in the others.
    pub(super) fn either(self, original: &str, changed: &str) -> String {
        format!("«{}{original}¦{changed}»", self.mark())
    }

    /// Returns the text of a template in this spelling.
    pub fn of(self, template: &str) -> String {
        let mut text = String::new();
        // For each enclosing alternative, whether its current side is chosen.
        let mut chosen = Vec::new();
        let mut characters = template.chars();
        while let Some(character) = characters.next() {
            match character {
                '«' => chosen.push(characters.next() != Some(self.mark())),
                '¦' => *chosen.last_mut().unwrap() ^= true,
                '»' => {
                    chosen.pop();
                }
                _ if chosen.contains(&false) => {}
                _ => text.push(character),
            }
        }
        if self == Spelling::Renamed { map_words(&text, renamed) } else { text }
    }
}

fn renamed(word: &str) -> String {
    let number =
        ["v", "x", "is", "act"].iter().find_map(|prefix| word.strip_prefix(prefix)?.parse::<u32>().ok());
    match (number, word) {
        (Some(number), _) => format!("n{}", 9_999 - number),
        (None, "red") => "amber".to_owned(),
        (None, "a0") => "z0".to_owned(),
        // The expansion invents these names.
        (None, "A") => "Shared".to_owned(),
        (None, "give") => "started".to_owned(),
        (None, _) => word.to_owned(),
    }
}

/// Replaces each word of a text, and each gap between words.
pub(super) fn map_words(text: &str, map: impl Fn(&str) -> String) -> String {
    let words = text.chars().chunk_by(char::is_ascii_alphanumeric);
    words.into_iter().map(|(_, word)| map(&word.collect::<String>())).collect()
}
