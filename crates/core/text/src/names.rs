//! Generates identifiers for other languages that are valid, distinct and not reserved.
//!
//! A requested name is kept unchanged if possible. Invalid characters are replaced: `Node#3` becomes
//! `Node_3`, `x'` becomes `x_prime`, and any other character becomes its code point (`ν` becomes `u3bd`). A
//! very long name is truncated. A reserved word gets a trailing `_`, and a name that is already in use gets a
//! numeric suffix.

use std::collections::{HashMap, HashSet};

/// The maximum length of a name, excluding its numeric suffix. Spin overflows its buffers from about 512
/// characters on, and MONA accepts at most 2,048.
const MAX_NAME_LENGTH: usize = 200;

/// The set of names used in one generated text.
#[derive(Clone, Debug)]
pub struct Names {
    reserved: HashSet<&'static str>,
    used: HashSet<String>,
    /// The next suffix to try for each name, so that many requests for the same name stay cheap.
    numbers: HashMap<String, usize>,
    /// The valid characters besides ASCII letters, digits and `_`; `None` if every string is a valid name.
    others: Option<&'static str>,
}

impl Names {
    /// Creates a generator of names that start with a letter, consist of ASCII letters, digits and `_`, and
    /// are not in `reserved`.
    pub fn new(reserved: &[&'static str]) -> Names {
        Names {
            reserved: reserved.iter().copied().collect(),
            used: HashSet::new(),
            numbers: HashMap::new(),
            others: Some(""),
        }
    }

    /// Also allows the characters in `others`, except at the start of a name.
    pub fn with_others(self, others: &'static str) -> Names {
        Names { others: Some(others), ..self }
    }

    /// Creates a generator for which every string is a valid name.
    pub fn unrestricted() -> Names {
        Names { others: None, ..Names::new(&[]) }
    }

    /// Returns an unused name that resembles `wanted`, and marks it as used.
    pub fn take(&mut self, wanted: &str) -> String {
        let mut base = match self.others {
            Some(others) => identifier(wanted, others),
            None => wanted.to_owned(),
        };
        while self.reserved.contains(base.as_str()) {
            base.push('_');
        }
        if self.used.insert(base.clone()) {
            return base;
        }
        let number = self.numbers.entry(base.clone()).or_insert(2);
        loop {
            let name = format!("{base}_{number}");
            *number += 1;
            if !self.reserved.contains(name.as_str()) && self.used.insert(name.clone()) {
                return name;
            }
        }
    }
}

/// Converts `wanted` to a name that starts with a letter and consists of ASCII letters, digits, `_` and
/// `others`.
fn identifier(wanted: &str, others: &str) -> String {
    let mut name = String::with_capacity(wanted.len());
    let mut is_number_open = false;
    for character in wanted.chars() {
        let is_plain = character.is_ascii_alphanumeric() || others.contains(character);
        if is_plain && std::mem::take(&mut is_number_open) {
            name.push('_');
        }
        match character {
            _ if is_plain => name.push(character),
            '_' | '#' | '.' => name.push('_'),
            '\'' => name.push_str("_prime"),
            _ => name.push_str(&format!("_u{:x}", u32::from(character))),
        }
        is_number_open = !is_plain && !matches!(character, '_' | '#' | '.');
    }
    // The target languages reserve names that start with `_`.
    let mut name = match name.trim_start_matches('_') {
        rest if rest.starts_with(|first: char| first.is_ascii_alphabetic()) => rest.to_owned(),
        rest => format!("n{rest}"),
    };
    // The name is ASCII, so any byte offset is a character boundary.
    name.truncate(MAX_NAME_LENGTH);
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_stay_readable() {
        let mut names = Names::new(&["init", "x_2"]);
        let wanted =
            ["Node#3", "x'", "ν", "init", "Node_3", "Node_3", "_", "_1", "größe", "x", "x", "init", "'"];
        assert_eq!(
            wanted.map(|name| names.take(name)),
            [
                "Node_3",
                "x_prime",
                "u3bd",
                "init_",
                "Node_3_2",
                "Node_3_3",
                "n",
                "n1",
                "gr_uf6_udf_e",
                "x",
                "x_3",
                "init__2",
                "prime"
            ]
        );
    }

    #[test]
    fn valid_characters_depend_on_the_language() {
        let mut names = Names::new(&["in"]).with_others("'");
        assert_eq!(["x'", "in", "ν'a"].map(|name| names.take(name)), ["x'", "in_", "u3bd_'a"]);
        let mut names = Names::unrestricted();
        assert_eq!(["ν'", "ν'"].map(|name| names.take(name)), ["ν'", "ν'_2"]);
    }
    #[test]
    fn long_names_are_truncated_and_stay_distinct() {
        let mut names = Names::new(&[]);
        for letter in ["x", "ν", "#", "'"] {
            let long = letter.repeat(10 * MAX_NAME_LENGTH);
            let taken = [&long[..], &format!("{long}y"), &format!("{long}z")].map(|name| names.take(name));
            assert!(taken.iter().all(|name| name.len() <= MAX_NAME_LENGTH + 2), "{taken:?}");
            let [one, two, three] = &taken;
            assert!(one != two && two != three && one != three, "{taken:?}");
        }
        let as_long = "x".repeat(MAX_NAME_LENGTH);
        assert_eq!(Names::new(&[]).take(&as_long), as_long);
        let long = "ν".repeat(10 * MAX_NAME_LENGTH);
        assert_eq!(Names::unrestricted().take(&long), long);
    }
}
