//! Live properties of instances in `verify`, `explore` and `crosscheck`; lassos in `replay`, `step` and `draw`.

use insta::assert_snapshot;
use serde_json::{Value, json};

use super::json::document_of;
use super::{Run, file, folder, run_with};

const LOCK: &str = "tests/cases/liveness/root-lock.rs";
const TOOLS: &str = "tests/cases/liveness/ends-in-waiting.rs";

/// Runs a call whose words have no spaces.
fn call(line: &str, input: &str) -> Run {
    run_with(&line.split(' ').collect::<Vec<_>>(), input)
}

/// One worker queues and leaves again and again, the other one queues for ever.
fn lasso() -> Value {
    let run = call(&format!("verify {LOCK} --size 3 --live settles --fairness none --json"), "");
    document_of("verify", &run, 1)["results"][0]["trace"].take()
}

#[test]
fn answers_about_instances() {
    let calls = [
        (format!("verify {LOCK} --size 3 --quiet"), 1),
        (format!("verify {LOCK} --size 3 --live served --fairness weak"), 1),
        (format!("verify {LOCK} --size 3 --live settles --max-states 2"), 3),
        (format!("explore {TOOLS} --max-size 4"), 1),
        (format!("explore {LOCK} --max-size 4 --fairness weak --quiet"), 1),
        (format!("explore {LOCK} --max-size 4 --live settles --max-states 5 --quiet"), 3),
        (format!("crosscheck {LOCK} {TOOLS} --max-size 4 --quiet"), 0),
    ];
    let shown = calls.map(|(line, code)| {
        document_of(line.split(' ').next().unwrap(), &call(&format!("{line} --json"), ""), code);
        format!("$ {line}\n{}", call(&line, "").output_of(code))
    });
    assert_snapshot!("instances", shown.concat());
}

#[test]
fn wrong_calls_are_refused() {
    for (line, part) in [
        (format!("verify {LOCK} --live served"), "--size N"),
        (format!("verify {LOCK} --size 3 --live served --backend spin"), "leave --backend out"),
        (format!("verify {LOCK} --size 3 --live served --fair"), "--fairness"),
        (format!("verify {LOCK} --size 3 --live serve"), "did you mean `served`"),
        (format!("explore {LOCK} --size 3 --live serve"), "did you mean `served`"),
        ("explore any.labs --fairness weak".to_owned(), "rewriting systems"),
    ] {
        assert!(call(&line, "").errors_of(2).contains(part), "{line}");
    }
}

#[test]
fn lassos_of_every_command_and_form_replay() {
    let forms =
        ["works", "it = possible Worker.works", "it = possible some waits", "it = true ~> some waits"];
    for (model, live) in forms.map(|live| (TOOLS, live)).into_iter().chain([(LOCK, "it = terminates")]) {
        for command in [
            &[model][..],
            &["verify", model, "--size", "4", "--instance", "1"],
            &["explore", model, "--size", "4"],
        ] {
            let written = run_with(&[command, &["--live", live, "--json"]].concat(), "").output_of(1);
            assert!(
                call(&format!("replay {model} - -q"), &written).output_of(0).contains("violates"),
                "{live}"
            );
        }
    }
}

#[test]
fn forged_lassos_fail() {
    let lasso = lasso();
    let replay = |lasso: &Value| call(&format!("replay {LOCK} - --quiet"), &lasso.to_string());
    let mut lines = replay(&lasso).output_of(0);
    let forgeries = json!({
        "fairness": ["weak", "as-written", "kind", null],
        "loop_from": [0, u64::MAX, null],
        "waits_from": [0, u64::MAX],
        "component": ["Worker#2", "Lock#1", "Nobody#1", null],
        "formula": ["terminates"],
    });
    for (key, values) in forgeries.as_object().unwrap() {
        for value in values.as_array().unwrap() {
            let mut forged = lasso.clone();
            forged["live"][key] = value.clone();
            lines += &format!("{key} = {value}: {}", replay(&forged).output_of(1));
        }
    }
    assert_snapshot!("forged", lines);
}

#[test]
fn the_loop_is_marked() {
    let mut lasso = lasso();
    let path = file(&folder("lasso"), "lasso.json", lasso.to_string());
    assert_snapshot!("step", run_with(&["step", LOCK, "--trace", &path], "next 9\ngoto 1\n").output_of(0));
    let draw = |lasso: &Value| call(&format!("draw {LOCK} --trace -"), &lasso.to_string());
    let picture = draw(&lasso).output_of(0);
    for part in ["steps 2 to 3 repeat for ever", "class=\"marked\"", "Worker#1 waits"] {
        assert!(picture.contains(part), "{part}: {picture}");
    }
    lasso["live"]["loop_from"] = 0.into();
    assert!(draw(&lasso).errors_of(2).contains("does not lead back"));
}
