//! Advice for unknown results: every suggested command runs.

use std::fs;

use itertools::Itertools;
use serde_json::Value;

use super::json::document;
use super::{THIEF, command, file, finish, folder, run, run_with};

const FOLDED: &str = "tests/cases/rewriting/lemmas/folded.rws";

/// Runs each command that a call suggests. Returns the first two words of each suggestion.
fn follow(name: &str, model: &str, options: &[&str]) -> Vec<String> {
    let folder = folder(name);
    let copy = file(&folder, "model.rws", fs::read_to_string(model).unwrap());
    let document = document(&run(&[&[model, "--json"], options].concat()), 3);
    let followed = document["results"][0]["advice"].as_array().unwrap().iter().map(|advice| {
        let mut words =
            advice["command"].as_array().unwrap().iter().map(|word| word.as_str().unwrap()).collect_vec();
        words.insert(1, &copy);
        let mut call = command(&words);
        call.current_dir(&folder);
        let ran = finish(call);
        assert!([0, 1, 3].contains(&ran.code), "{words:?}: {ran:?}");
        advice["text"].as_str().unwrap().split(' ').take(2).join(" ")
    });
    followed.collect()
}

/// Returns an unknown result, and the result of the last command that it suggests, which must exit with `code`.
fn before_and_after(model: &str, options: &[&str], code: i32) -> [Value; 2] {
    let result = |words: &[&str], code| {
        document(&run_with(&[words, &["-", "--json"]].concat(), model), code)["results"][0].take()
    };
    let first = run_with(&[options, &["-", "--json"]].concat(), model);
    let has_fault = first.output.contains(r#""reason": "runtime-error""#);
    let before = document(&first, if has_fault { 1 } else { 3 })["results"][0].take();
    let command = before["advice"].as_array().unwrap().last().unwrap()["command"].as_array().unwrap();
    let after = result(&command.iter().map(|word| word.as_str().unwrap()).collect_vec(), code);
    [before, after]
}

#[test]
fn commands_repeat_the_definition_of_every_kind_of_property() {
    let model = "component P { var done: bool = false; } system many P; action go(p: P) when !p.done { p.done := true; }";
    for [option, definition] in [
        ["-p", "error again = #P * #P == 1000"],
        ["--error", "again = #P * #P == 1000"],
        ["-p", "invariant again = #P * #P != 1000"],
        ["-p", "again = true ~> #P * #P != 1000"],
    ] {
        let [before, after] =
            before_and_after(model, &[option, definition, "--max-states", "300", "--skip", "z3"], 0);
        assert_eq!([&before["kind"], &before["formula"]], [&after["kind"], &after["formula"]]);
    }
}

#[test]
fn the_command_for_a_runtime_error_keeps_the_instances() {
    let model = "var n: 0..1 = 0; component P { } component Q { } system many P, many Q;
        action up() { n += 1; } invariant low = n <= 1;";
    for scope in ["4", "3..4", "P=3,Q=2", "5 --instance 2"] {
        let scope = ["--size"].into_iter().chain(scope.split(' ')).collect_vec();
        let [_, after] = before_and_after(model, &[&["-p", "low"], &scope[..]].concat(), 1);
        let direct = document(&run_with(&[&["-", "--json", "-p", "fault"], &scope[..]].concat(), model), 1);
        assert!(after["trace"].is_object());
        assert_eq!(after["trace"], direct["results"][0]["trace"], "{scope:?}");
    }
}

#[test]
fn larger_instances_are_suggested() {
    let options = ["--error", "late", "--max-states", "2000"];
    assert_eq!(follow("larger-instances", "examples/tricky/crew.rws", &options), ["check all", "draw the"]);
}

#[test]
fn commands_define_the_property_if_the_model_does_not() {
    let options =
        ["--error", "left = #done >= 1 & #Cell.item >= 1", "--invariants", "trap", "--max-states", "2000"];
    let advice = ["omit `--invariants`:", "draw the"];
    assert_eq!(follow("defined", FOLDED, &options), advice);
    assert_eq!(
        follow("thief", THIEF, &["--error", "lost", "--invariants", "trap", "--max-states", "2000"]),
        advice
    );
}

#[test]
#[ignore = "takes 5 s in a debug build"]
fn slow_a_large_instance_is_explored_further() {
    let options =
        ["--error", "stuck = deadlock & #Cell.empty >= 15", "--invariants", "trap", "--max-states", "5000"];
    assert_eq!(follow("large-instance", FOLDED, &options), ["omit `--invariants`:", "check the"]);
}
