//! The classic systems: the table of what decides them, and their proofs in words.

use insta::assert_snapshot;
use itertools::Itertools;

use super::run;
use crate::suite::support;

/// The row of a case, from the lines of its answers.
fn row(model: &str) -> String {
    let answers = run(&[&format!("tests/cases/{model}"), "--quiet", "--max-states", "10000"]).output;
    let (mut proved, mut open) = (Vec::new(), Vec::new());
    for line in answers.lines() {
        let words = line.split_whitespace().collect_vec();
        let by = line.split_once(", by ").and_then(|(_, rest)| rest.split("  (").next());
        match words[0] {
            "proved" => proved.push((by.unwrap_or("no invariant"), format!("`{}`", words[1]))),
            "violated" => open.push(format!("`{}` ({})", words[1], words[2])),
            verdict => open.push(format!("`{}` {verdict}", words[1])),
        }
    }
    let proved = proved.into_iter().into_group_map().into_iter().sorted();
    let proved = proved.map(|(by, errors)| format!("{} by {by}", errors.join(", "))).join("; ");
    format!("| [{model}](../../tests/cases/{model}) | {proved} | {} |", open.join(", "))
}

#[test]
fn the_table_says_what_decides_each_case() {
    let models =
        ["classic", "collectives"].into_iter().flat_map(support::expected).map(|entry| entry.0).dedup();
    let right = models.map(|model| row(&model)).join("\n");
    let page = include_str!("../../../examples/classic/README.md");
    assert!(page.lines().filter(|line| line.starts_with("| [")).eq(right.lines()), "the rows are:\n{right}");
}

#[test]
fn sets_are_said_without_the_tree() {
    let why =
        |model, error| run(&["why", &format!("examples/classic/{model}.rs"), "--error", error]).output_of(0);
    assert_snapshot!("why-crowds", why("mesi", "stale") + &why("bakery", "critical"));
}
