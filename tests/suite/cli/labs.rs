//! LAbS on the command line: verdicts, reductions and limits. Plain output is in `tests/transcripts/labs*.md`.

use std::fs;

use paramcheck_test_support::{corpus, scale, upstream};
use serde_json::Value;

use super::{file, folder, run, run_with};

/// The results of a call that exits with `code`.
#[track_caller]
fn results(call: &[&str], code: i32) -> Vec<Value> {
    let document: Value = serde_json::from_str(&run(&[call, &["--json"]].concat()).output_of(code)).unwrap();
    document["results"].as_array().unwrap().clone()
}

fn length(result: &Value) -> Option<usize> {
    result["trace"]["steps"].as_array().map(Vec::len)
}

/// The value of the detail `key`.
fn detail<'a>(result: &'a Value, key: &str) -> &'a Value {
    &result["details"].as_array().unwrap().iter().find(|detail| detail["key"] == key).unwrap()["value"]
}

#[test]
fn variables_that_a_property_does_not_depend_on_are_sliced_away() {
    // The radio reaches every floor, so one initial state represents a million. The trace restores the floors.
    let lifts = "tests/cases/labs/models/lifts.labs";
    let tall = [lifts, "lifts=3", "floors=100", "reach=100", "--engine", "explicit", "--max-states", "10000"];
    assert_eq!(results(&[&tall[..], &["-p", "CanStop"]].concat(), 0)[0]["verdict"], "proved");
    let result = &results(&[&tall[..], &["-p", "Stopped", "--max-steps", "5"]].concat(), 1)[0];
    let variables = result["trace"]["variables"].as_array().unwrap();
    assert_eq!(length(result), Some(5));
    assert_eq!(variables.iter().filter(|it| it["internal"] == false).count(), 12);

    // A cycle is repeated until the floors return too.
    let low = [lifts, "lifts=2", "floors=3", "reach=3", "-p", "Stopped"];
    assert_eq!(results(&low, 1)[0]["trace"]["end"]["kind"], "loop");
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_flock_is_decided_without_its_positions() {
    // All birds hear each other in this grid, so 64 states represent 64 million. The trace restores the
    // positions.
    let flock = &*upstream::resolve("tests/upstream/labs/examples/flock.labs");
    let call = [flock, "birds=3", "grid=10", "delta=13", "--schedule", "round-robin"];
    let bounded = [&call[..], &["-p", "Consensus", "--max-steps", "12"]].concat();
    let result = &results(&bounded, 1)[0];
    let variables = result["trace"]["variables"].as_array().unwrap();
    assert_eq!(
        (length(result), variables.iter().filter(|it| it["internal"] == false).count()),
        (Some(12), 12)
    );
    // Under SLiVER's semantics there is no counterexample, as its authors found.
    let sliver = results(&[&bounded[..], &["--semantics", "sliver"]].concat(), 3);
    assert_eq!(sliver[0]["unknown"]["reason"], "bounded");
    // A cycle is repeated until the positions return too.
    let far = [flock, "birds=2", "grid=3", "delta=3", "-p", "Never = finally dirx of 0 = 5"];
    assert_eq!(results(&far, 1)[0]["trace"]["end"]["kind"], "loop");
}

#[test]
fn reductions_keep_verdicts_and_shortest_traces() {
    // Guests are symmetric, unless a property names one.
    let text = "system { environment = free: 2  spawn = Guest: 3 }
stigmergy News { link = true  full: 0 }
agent Guest {
  interface = inside: 0
  stigmergies = News
  Behavior = (inside = 0 and free > 0 -> { free <-- free - 1; inside <- 1; full <~ if free = 0 then 1 else 0 }; Behavior)
    ++ (inside = 1 -> { free <-- free + 1; inside <- 0; full <~ 0 }; Behavior)
}
check {
  Room = always free >= 0
  Open = fairly_inf free > 0
  Early = always exists Guest g, inside of g = 0 and full of g = 0
  First = always free > 0 or inside of 0 = 0
}
";
    let path = file(&folder("labs-alike"), "guests.labs", text);
    let with = |reduction| results(&[&path, "--reduction", reduction], 1);
    let method = |result: &Value| result["proof"]["method"].as_str().unwrap().to_owned();
    let states =
        |result: &Value| method(result).split(' ').next().unwrap().replace(',', "").parse::<u64>().unwrap();
    let all = with("none");
    let reduced = with("all");
    assert!(reduced.iter().zip(&all).all(|(one, other)| one["verdict"] == other["verdict"]));
    assert!(states(&reduced[1]) < states(&all[1]));
    assert_eq!([&reduced[2], &reduced[3]].map(length), [&all[2], &all[3]].map(length));
}

#[test]
fn simulation_reports_only_rechecked_violations() {
    let folder = folder("labs-outcomes");
    // The engine finds a violation, but the reference semantics would have to try all outcomes of the step.
    let text = "system { environment = e: 0  spawn = A: 1 }
        agent A { Behavior = e <-- [0..30000] + [0..30000] - [0..30000]; Nil } check { P = finally e = 70000 }";
    let simulate = |text, bits, code| {
        results(
            &[&file(&folder, "a.labs", text), "--simulate", "3", "--max-steps", "2", "--int-bits", bits],
            code,
        )
    };
    let result = &simulate(text, "32", 3)[0];
    assert_eq!(
        (&result["unknown"]["reason"], &detail(result, "simulation")["held"]),
        (&"work-limit".into(), &0.into())
    );
    // No property holds in a run with a runtime error.
    let text = "system { environment = e: 100  spawn = A: 1 }
        agent A { Behavior = e <-- e + 100; Nil } check { P = eventually e = 100 }";
    let [property, fault] = &simulate(text, "8", 1)[..] else { panic!() };
    assert_eq!(
        (&fault["property"], &property["unknown"]["reason"]),
        (&"fault".into(), &"runtime-error".into())
    );
    assert_eq!(detail(property, "simulation")["held"], 0);
}

#[test]
fn nothing_is_proved_where_initial_states_are_left_out() {
    let folder = folder("labs-cut");
    let text = "system { spawn = A: 1 }\n\
                agent A { interface = x: [0, 1, 2, 3]\n Behavior = x < 2 -> x <- 2; Behavior }\n\
                check { Eventually = eventually forall A a, x of a < 3\n\
                 Finally = finally forall A a, x of a < 3\n\
                 Fairly = fairly forall A a, x of a < 3\n\
                 Infinitely = fairly_inf forall A a, x of a < 3\n\
                 Always = always forall A a, x of a < 3\n\
                 Scope = from (forall A a, x of a < 9) until (forall A a, x of a > 9), thereIs forall A a, x of a < 3 }\n";
    let path = file(&folder, "cut.labs", text);
    for limit in ["1", "2", "3"] {
        let bounded = ["--max-steps", "5", "-p", "Eventually", "-p", "Always", "-p", "Scope"];
        for options in [&[][..], &bounded] {
            let call = [&["check", &path, "-q", "--max-states", limit], options].concat();
            let output = run(&call);
            assert!([1, 3].contains(&output.code), "{call:?}: {}", output.errors);
            assert!(!output.output.contains("proved"), "{call:?}: {}", output.output);
        }
    }
    let all = run(&["check", &path, "-q"]).output_of(1);
    assert_eq!(all.matches("violated").count(), 6, "{all}");
}

#[test]
fn every_case_is_emitted_and_walked_or_rejected() {
    let folder = folder("labs-walks");
    let mut saved = 0;
    let path = folder.join("walk.json");
    for part in corpus::available(&[
        "tests/cases/labs/models",
        "tests/cases/labs/points",
        "tests/cases/labs/bad",
        "tests/upstream/labs/examples",
        "tests/upstream/labs/bad",
    ]) {
        let cases = corpus::entries(part);
        let models = cases.iter().filter(|entry| entry.case.position == 0);
        for (number, entry) in scale::every(5, 1, models.enumerate()) {
            let values = &entry.case.configuration.settings.parameters;
            let mut model = vec![upstream::resolve(&entry.source.name)];
            model.extend(values.iter().map(|(name, value)| format!("{name}={value}")));
            let call = |command: &str, options: &[&str]| -> Vec<String> {
                let options = options.iter().map(|option| (*option).to_owned());
                [command.to_owned()].into_iter().chain(model.clone()).chain(options).collect()
            };
            let calls =
                [call("emit", &["--as", "triples"]), call("draw", &["--what", "triples", "--as", "dot"])];
            let emitted = run(&calls[number % 2]);
            assert_eq!(emitted.code, if emitted.output.is_empty() { 2 } else { 0 }, "{model:?}: {emitted:?}");
            let options =
                [&["--seed", "3"][..], &["--seed", "4", "--schedule", "round-robin", "--sync"]][number % 2];
            let session = run_with(&call("step", options), format!("random 60\nsave {}\n", path.display()));
            assert!(matches!(session.code, 0 | 2), "{model:?}: {session:?}");
            if path.exists() {
                let replayed = run(&call("replay", &[path.to_str().unwrap(), "-q"]));
                assert_eq!(replayed.code, 0, "{model:?}: {replayed:?}");
                fs::remove_file(&path).unwrap();
                saved += 1;
            }
        }
    }
    assert!(saved > scale::count(4, 30), "{saved}");
}
