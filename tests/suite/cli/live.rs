//! Live properties in the main command: verdicts, fairness, evidence, and what is left where there is no answer.

use std::fs;

use insta::assert_snapshot;
use serde_json::{Value, json};

use super::{RING, file, folder, run, run_with};

const CASES: &str = "tests/cases/liveness";
/// `back` needs no fairness, `served` strong fairness; `asks` is violated.
const ALLOCATOR: &str = "tests/cases/liveness/resource-allocator.rs";

/// The one result of a call that ends with `code`; the model `-` is `input`.
#[track_caller]
fn result(call: &[&str], input: &str, code: i32) -> Value {
    let output = run_with(&[call, &["--json"]].concat(), input).output_of(code);
    let document: Value = serde_json::from_str(&output).unwrap();
    assert_eq!(document["results"].as_array().unwrap().len(), 1);
    document["results"][0].clone()
}

#[test]
fn the_cases_have_their_verdicts_fairness_and_sizes() {
    let expected = fs::read_to_string(format!("{CASES}/expected.json")).unwrap();
    let expected: Value = serde_json::from_str(&expected).unwrap();
    let mut rows = 0;
    for (name, lives) in expected.as_object().unwrap() {
        for (live, row) in lives.as_object().unwrap() {
            let is_violated = row["verdict"] == "violated";
            let call = [&format!("{CASES}/{name}"), "--live", live];
            // The others that may be unknown are proved, and are to stay so.
            if name == "dijkstra3.rs" {
                assert!(matches!(run(&call).code, 0 | 3), "{live}");
                continue;
            }
            let found = result(&call, "", is_violated.into());
            let fairness = &found["fairness"][if is_violated { "granted" } else { "needed" }];
            assert_eq!(
                [&found["verdict"], fairness, &found["instance"]["size"], &found["rungs"]],
                [
                    &row["verdict"],
                    &row["fairness"],
                    &row["smallest_size"],
                    row.get("violated_at").unwrap_or(&json!({}))
                ],
                "{name}: {live}"
            );
            rows += 1;
        }
    }
    assert!(rows >= 68, "{rows}");
}

#[test]
fn they_are_asked_and_listed_after_the_errors() {
    assert_snapshot!("answers", run(&[ALLOCATOR]).output_of(1));
    assert_snapshot!("listed", run(&[ALLOCATOR, "--list"]).output_of(0));
    assert!(run(&[ALLOCATOR, "--list", "--json"]).output_of(0).contains("\"live\": \"served\""));
    assert_eq!(result(&[ALLOCATOR, "--error", "deadlock"], "", 0)["error"], "deadlock");
    let both = run(&[ALLOCATOR, "-q", "--live", "back", "--error", "deadlock", "--live", "back"]);
    assert_eq!(both.output_of(0).lines().count(), 2);
}

#[test]
fn the_call_chooses_the_fairness() {
    let ask = |live, fairness, code| result(&[ALLOCATOR, "--live", live, "--fairness", fairness], "", code);
    for less in ["none", "weak"] {
        let found = ask("served", less, 1);
        assert_eq!(found["rungs"], json!({ less: 3 }));
        assert_eq!(found["remarks"][0]["code"], "more-fairness-may-help");
    }
    assert_eq!(ask("served", "strong", 0)["fairness"]["needed"], "strong");
    assert_eq!(ask("back", "as-written", 0)["fairness"]["needed"], "strong");
    // What is unfair stays so.
    assert_eq!(ask("asks", "strong", 1)["instance"]["size"], 2);
}

#[test]
fn a_violation_is_found_in_the_instance_of_a_limit() {
    let found = result(&[ALLOCATOR, "--live", "served", "--fairness", "weak", "--budget", "0"], "", 1);
    assert_eq!(found["instance"]["size"], 3);
}

#[test]
fn a_proof_is_called_vacuous_if_nobody_ever_waits() {
    let remarks = |model: &str| result(&["-", "--live", "on = busy ~> idle"], model, 0)["remarks"].clone();
    assert_eq!(remarks(RING), json!([]));
    assert_eq!(remarks(&RING.replace("[busy]", ""))[0]["code"], "vacuous");
}

#[test]
fn evidence_is_written_and_accepted() {
    let path = file(&folder("live-evidence"), "evidence.json", "");
    assert_eq!(result(&[ALLOCATOR, "--live", "served", "--certificate", &path], "", 0)["certificate"], path);
    run(&["certify", ALLOCATOR, &path]).output_of(0);
    result(&[ALLOCATOR, "--live", "served", "--fairness", "weak", "--trace", &path], "", 1);
    run(&["replay", ALLOCATOR, &path]).output_of(0);
    result(&["-", "--live", "ends = terminates", "--trace", &path], RING, 1);
    run_with(&["replay", "-", &path], RING).output_of(0);
    assert!(run(&[ALLOCATOR, "--live", "asks", "--certificate", &path]).errors.contains("is not proved"));
}

#[test]
fn with_collectives_violations_are_found_and_nothing_is_proved() {
    let model = "component A { states a, b; init a; a -go-> b; a, b -hear-> a; }
                 S() <- new x . <go(x) all hear> (A(x), S()) | new x . A(x);";
    assert_eq!(result(&["-", "--live", "ends = terminates"], model, 1)["instance"]["size"], 3);
    let open = result(&["-", "--live", "home = possible some a", "--max-size", "4"], model, 3);
    assert_eq!(
        (&open["reason"]["code"], &open["explored"]["up_to_size"]),
        (&json!("unsupported"), &json!(4))
    );
}

#[test]
fn the_limit_that_is_left_is_told_and_drawn() {
    // True, but a limit does not show by which way the guest has come.
    let model = "
        component Guest { states out, paid, seated; init out; out -pay-> paid; out, paid -enter-> seated; }
        component Gate { states shut, open, left, right; init shut;
                         shut -pay-> open; open -enter-> left; left -> right; right -> left; }
        S() <- new x, g . <pay(x) pay(g) + enter(x) enter(g)> (Guest(x), Gate(g));
        live pays = out ~> paid;";
    assert_snapshot!("unknown", run_with(&["-", "--live", "pays"], model).output_of(3));
    let open = result(&["-", "--live", "pays", "--invariants", "trap"], model, 3);
    assert_eq!(open["limit"]["waiting"], "Guest#1");
    assert_eq!(open["advice"][0]["code"], "default-invariants");
    let picture = result(&["draw", "-", "--what", "limit", "--live", "pays"], model, 0)["text"].to_string();
    assert!(picture.contains("Guest#1 waits in vain") && picture.contains("for ever: Gate#1"), "{picture}");
}

#[test]
fn without_time_there_is_no_answer() {
    assert_eq!(
        result(&[ALLOCATOR, "--live", "served", "--time-limit", "0"], "", 3)["reason"]["code"],
        "time-limit"
    );
}

#[test]
fn wrong_calls() {
    let calls: [&[&str]; 9] = [
        &[ALLOCATOR, "--live", "serve"],
        &[ALLOCATOR, "--live", "deadlock"],
        &[ALLOCATOR, "--error", "served"],
        &[ALLOCATOR, "--live", "x = possible some nowhere"],
        &[ALLOCATOR, "--fairness", "week"],
        &[ALLOCATOR, "--live", "asks", "--error", "deadlock", "--trace", "trace.json"],
        &["draw", ALLOCATOR, "--what", "limit"],
        &["draw", ALLOCATOR, "--live", "back"],
        &["draw", ALLOCATOR, "--live", "back", "--size", "2"],
    ];
    assert_snapshot!("wrong-calls", calls.map(|call| run(call).errors_of(2)).join("\n"));
}

#[test]
fn the_fairness_of_a_proof_can_be_expected() {
    let folder = folder("live-expected");
    file(&folder, "a.rs", fs::read(ALLOCATOR).unwrap());
    let expected = file(
        &folder,
        "expected.toml",
        "[\"a.rs\"]\nserved = { verdict = \"proved\", fairness = \"weak\" }\n",
    );
    let test = |option, code| run(&["test", folder.to_str().unwrap(), option]).output_of(code);
    assert!(test("--quiet", 1).contains("is proved under strong fairness"));
    test("--update", 0);
    let updated = fs::read_to_string(expected).unwrap();
    assert!(
        updated.contains("fairness = \"strong\"") && updated.contains("asks = { violated = 2 }"),
        "{updated}"
    );
    assert!(test("--json", 0).contains("\"live\": \"served\""));
}

#[test]
fn proofs_are_put_into_words() {
    let asked = [
        ("token-ring.rs", "served"),
        ("resource-allocator.rs", "served"),
        ("binary-counter.rs", "ends"),
        ("philosophers-asym.rs", "eats"),
    ];
    let said = asked.map(|(model, live)| {
        let call = ["why", &format!("{CASES}/{model}"), "--live", live];
        assert_eq!(result(&call, "", 0)["why"]["is_whole"], true, "{model}");
        run(&call).output_of(0)
    });
    assert_snapshot!(said.concat());
}
