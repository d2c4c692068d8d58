//! The classic systems: the table of what decides them, and their proofs in words.

use insta::assert_snapshot;
use itertools::Itertools;

use super::{file, folder, run, run_with};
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
fn sets_and_pairs_are_said_without_the_tree() {
    let why =
        |model, error| run(&["why", &format!("examples/classic/{model}.rs"), "--error", error]).output_of(0);
    assert_snapshot!("why-crowds", why("mesi", "stale") + &why("bakery", "critical"));
    assert_snapshot!("why-facts", why("szymanski", "critical") + &why("illinois", "stale"));
}

/// Any number of coins, of which one throws itself and `others`.
fn coins(name: &str, others: &str) -> String {
    let text = format!(
        "component Coin {{ states head, tail; init head; * -throw-> head; * -throw-> tail; }}
         link coin(x) = <throw(x) {others}>;
         Coins() <- new x . <coin(x)> (Coin(x), Coins()) | new x . <coin(x)> Coin(x);"
    );
    file(&folder(name), "coins.rws", text)
}

#[test]
fn steps_beyond_counting_are_not_counted() {
    let said = run_with(&["step", &coins("many-choices", "all throw"), "--size", "70"], "").output_of(0);
    assert!(said.contains("more than can be counted") && !said.contains("1844674407"), "{said}");
}

#[test]
fn an_instance_with_too_many_ways_to_pick_is_not_made() {
    let model = coins("many-picks", &"some throw ".repeat(5));
    assert!(run_with(&["step", &model, "--size", "1000"], "").errors_of(2).contains("transitions"));
}
