//! Advice for unknown results: every suggested command runs, and every suggested change leads to a proof.

use std::fs;

use itertools::Itertools;

use super::json::document;
use super::{THIEF, command, file, finish, folder, run};

const FOLDED: &str = "tests/cases/open/folded.rs";

/// Replaces the component types of `model` with those that `advice` suggests.
fn with_types(model: &str, advice: &str) -> String {
    let mut model = model.to_owned();
    for component in advice.split("\n  component ").skip(1) {
        let start = model.find(&format!("component {} {{", component.split(' ').next().unwrap())).unwrap();
        let end = start + model[start..].find('}').unwrap();
        model.replace_range(start..=end, &format!("component {component}"));
    }
    model
}

/// Follows each suggestion of a call. Returns its first two words and the number of types that it replaces.
fn follow(name: &str, model: &str, options: &[&str]) -> Vec<(String, usize)> {
    let folder = folder(name);
    let text = fs::read_to_string(model).unwrap();
    let document = document(&run(&[&[model, "--json"], options].concat()), 3);
    let followed = document["results"][0]["advice"].as_array().unwrap().iter().map(|advice| {
        let hint = advice["text"].as_str().unwrap();
        let types = hint.matches("\n  component ").count();
        let mut words =
            advice["command"].as_array().unwrap().iter().map(|word| word.as_str().unwrap()).collect_vec();
        let changed = file(&folder, "model.rws", with_types(&text, hint));
        if !words.is_empty() {
            words.insert(1, &changed);
            let mut call = command(&words);
            call.current_dir(&folder);
            let ran = finish(call);
            let allowed: &[i32] = if types > 0 { &[0] } else { &[0, 1, 3] };
            assert!(allowed.contains(&ran.code), "{words:?}: {ran:?}");
        }
        (hint.split(' ').take(2).join(" "), types)
    });
    followed.collect()
}

fn expected(advice: &[(&str, usize)]) -> Vec<(String, usize)> {
    advice.iter().map(|&(words, types)| (words.to_owned(), types)).collect()
}

#[test]
fn history_states_lead_to_a_proof() {
    let options = ["--error", "late", "--max-states", "2000"];
    assert_eq!(
        follow("one-history", "examples/unknown/crew.rws", &options),
        expected(&[("add history", 1), ("draw the", 0)])
    );
}

#[test]
fn commands_define_the_property_if_the_model_does_not() {
    let options =
        ["--error", "left = #done >= 1 & #Cell.item >= 1", "--invariants", "trap", "--max-states", "2000"];
    let advice = expected(&[("omit `--invariants`:", 0), ("draw the", 0)]);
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
    let advice = [("explore more", 0), ("explore that", 0), ("add history", 1), ("check whether", 0)];
    assert_eq!(follow("large-instance", FOLDED, &options), expected(&advice));
}
