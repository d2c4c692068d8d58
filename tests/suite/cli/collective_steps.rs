//! Instances with collectives in every command that is about one instance.

use super::{file, folder, run, run_with};

const COINS: &str = "tests/cases/collectives/coin-toss.rs";
const ILLINOIS: &str = "tests/cases/collectives/illinois.rs";
const MSI: &str = "tests/cases/collectives/msi-no-kill.rs";

#[test]
fn steps_name_the_picked_and_list_who_changed() {
    let call = ["step", ILLINOIS, "--size", "3"];
    insta::assert_snapshot!("collective-step", run_with(&call, "1\n5\nback\n").output_of(0));
    run_with(&[&call[..], &["--json"]].concat(), "random 9\n").output_of(0);
}

#[test]
fn a_trace_must_account_for_everybody() {
    let found = run(&["explore", COINS, "--size", "2", "--error", "differ", "--json"]).output;
    let found: serde_json::Value = serde_json::from_str(&found).unwrap();
    let mut trace = found["results"][0]["trace"].clone();
    let folder = folder("collective-trace");
    run(&["replay", COINS, &file(&folder, "whole.json", trace.to_string())]).output_of(0);
    trace["trace"][0]["all"][0]["changed"].as_array_mut().unwrap().pop();
    let refused = run(&["replay", COINS, &file(&folder, "spoilt.json", trace.to_string())]);
    let reason = "`all toss` covers Coin#2, which can't take part and stay in hand";
    assert!(refused.code != 0 && refused.output.contains(reason), "{refused:?}");
}

#[test]
fn an_instance_lists_who_is_covered() {
    let call = ["instances", MSI, "--tree", "Bus.1(Bus.1(Bus.2))"];
    insta::assert_snapshot!("collective-instance", run(&call).output_of(0));
    run(&[&call[..], &["--json"]].concat()).output_of(0);
}

#[test]
fn properties_of_runs_see_those_who_are_covered() {
    let verify = |size, property| run(&["verify", COINS, "--size", size, "--ltl", property]);
    verify("3", "p = G F did Coin#2.toss").output_of(0);
    verify("3", "p = G (Coin#1.hand -> can Coin#3.toss)").output_of(0);
    verify("3", "p = G can Coin#3.toss").output_of(1);
    verify("3", "p = F Coin#2.tails").output_of(1);
    assert!(verify("40", "p = G F did toss").output.contains("more than 65536 choices"));
}

#[test]
fn only_petri_nets_are_expanded() {
    let emit = |format, size| run(&["emit", COINS, "--as", format, "--size", size]);
    assert_eq!(emit("pnml", "3").output_of(0).matches("<transition ").count(), 16);
    insta::assert_snapshot!("collective-pnml", emit("pnml", "17").errors_of(2));
    insta::assert_snapshot!("collective-promela", emit("promela", "2").output_of(0));
    assert!(emit("smv", "100").output_of(0).len() < 100_000);
}

#[test]
fn pictures_have_a_row_per_collective() {
    let text = run(&["draw", "tests/cases/collectives/burns.rs", "--size", "3"]).output_of(0);
    let document = roxmltree::Document::parse(&text).unwrap();
    let x = |node: roxmltree::Node, words: &str| {
        let text = node.descendants().find(|one| one.has_tag_name("text") && one.text() == Some(words))?;
        text.attribute("x")?.parse::<f64>().ok()
    };
    let rows: Vec<_> =
        document.descendants().filter(|node| node.attribute("class") == Some("collective")).collect();
    // The first has nobody on its left to give way to.
    assert_eq!(rows.len(), 11);
    let sides = |port| -> Vec<bool> {
        rows.iter().filter_map(|&row| Some(x(row, "all noflag")? < x(row, port)?)).collect()
    };
    assert_eq!([sides("up"), sides("enter")], [[true; 2], [false; 2]]);
    let dot = run(&["draw", MSI, "--size", "3", "--as", "dot"]).output_of(0);
    assert_eq!(dot.matches("taillabel=\"all kill\"").count(), 6);
}

#[test]
fn the_limit_of_states_ends_the_outcomes_of_a_triple() {
    let cut = run(&["emulate", COINS, "--size", "50", "--as", "lts", "--max-states", "10"]);
    assert!(cut.errors.contains("10 states"), "{cut:?}");
}
