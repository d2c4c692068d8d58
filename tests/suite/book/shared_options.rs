//! Formats the help of commands for the book, so that an option with the same description appears only once.

use std::collections::BTreeMap;

use itertools::Itertools;

/// The descriptions of the options so far, each with the first command that has it.
#[derive(Default)]
pub(super) struct Described(BTreeMap<String, String>);

impl Described {
    /// Returns the section for a command. It only names the options that an earlier section has described.
    pub(super) fn section(&mut self, command: &str, help: &str) -> String {
        let mut kept: Vec<String> = Vec::new();
        let mut shared: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for item in items(help) {
            if let Some(name) = option_name(&item) {
                let first = self.0.entry(item.trim_end().to_owned()).or_insert_with(|| command.to_owned());
                if first.as_str() != command {
                    // The introduction of the page mentions `--help`.
                    if name != "--help" {
                        shared.entry(first.clone()).or_default().push(format!("`{name}`"));
                    }
                    continue;
                }
            } else {
                drop_empty_group(&mut kept);
            }
            kept.push(item);
        }
        drop_empty_group(&mut kept);

        let mut text = format!("\n## {command}\n\n```text\n{}\n```\n", kept.concat().trim_end());
        for (first, names) in shared {
            text += &format!("\nOptions as for [`{first}`](#{first}): {}.\n", names.iter().join(", "));
        }
        text
    }
}

/// Splits a help text before each option, and before each line that is not indented.
fn items(help: &str) -> Vec<String> {
    let mut items = Vec::new();
    let mut item = String::new();
    for line in help.lines() {
        if option_name(line).is_some() || line.starts_with(|letter: char| letter != ' ') {
            items.push(std::mem::take(&mut item));
        }
        item += line;
        item.push('\n');
    }
    items.push(item);
    items
}

/// Returns the long name of the option with which `text` begins, such as `--quiet` for `  -q, --quiet`.
fn option_name(text: &str) -> Option<&str> {
    let is_option = text.starts_with("  -") || text.starts_with("      --");
    if is_option { text.split_whitespace().find(|word| word.starts_with("--")) } else { None }
}

/// Removes the last item if it is the heading of a group, such as `Limits:`, without any option.
fn drop_empty_group(items: &mut Vec<String>) {
    if items.last().is_some_and(|item| item.lines().count() == 1 && item.ends_with(":\n")) {
        items.pop();
    }
}
