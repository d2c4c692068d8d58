//! Advice for unknown results: every suggested command runs.

use std::fs;

use itertools::Itertools;

use super::json::document;
use super::{THIEF, command, file, finish, folder, run};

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

#[test]
fn larger_instances_are_suggested() {
    let options = ["--error", "late", "--max-states", "2000"];
    assert_eq!(follow("larger-instances", "examples/unknown/crew.rws", &options), ["check all", "draw the"]);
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
#[ignore = "takes 10 s in a debug build"]
fn slow_a_large_instance_is_explored_further() {
    let options = ["--error", "stuck = deadlock & #Cell.empty >= 15", "--max-states", "5000"];
    assert_eq!(follow("large-instance", FOLDED, &options), ["check whether"]);
}
