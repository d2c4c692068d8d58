//! Runs in R-CHECK as a user handles them: the interpreter, `verify --trace`, `replay` and `draw`.

use std::fs;

use insta::assert_snapshot;
use serde_json::{Value, json};

use super::{file, folder, run, run_with};

const ALLOCATION: &str = "tests/cases/rcheck/models/allocation-seed.rcp";

fn example(name: &str) -> String {
    format!("examples/rcheck/{name}.rcp")
}

/// The run that `verify` writes about a check, in the folder of a test.
fn written(test: &str, model: &str, check: &str) -> (String, Value) {
    let path = file(&folder(test), "run.json", "");
    let verified = run(&["verify", model, "--check", check, "--trace", &path]);
    assert_eq!(verified.code, 1, "{}", verified.errors);
    let document = serde_json::from_str(&fs::read_to_string(&path).unwrap()).unwrap();
    (path, document)
}

#[test]
fn commands_are_obeyed() {
    let sessions = [
        (
            example("market"),
            "start\nwhy 1\nstart 3\nstart buyer-limit = 2\nlist supplier-price = 2\ntake store-stock = 0\nspecs\nuntil false\nwhy\nback 2\nstate\n",
        ),
        (
            example("barrier"),
            "why\nwhy 1\nwhy 9\ntake chan = gate\ntake an-ready\ntake chan = gat\ntake F ann-ready\ntake\ntake (\nuntill x\nuntil starter-go\nload\nload -\n",
        ),
        (
            example("overflow"),
            "take east-look\ntake east-admit\ntake east-look\ntake west-look\ntake east-admit\nwhy\n",
        ),
        (ALLOCATION.to_owned(), "take sender = client2 && MSG == reserve\nwhy 1\nuntil manager-state = 2\n"),
    ];
    let all = sessions.map(|(model, commands)| {
        // This holds the document against the schema.
        run_with(&["step", &model, "--json"], commands).output_of(0);
        run_with(&["step", &model], commands).output_of(0)
    });
    assert_snapshot!("sessions", all.join("\n"));
}

#[test]
fn a_counterexample_is_loaded_with_its_loop_and_saved_again() {
    let model = example("lock");
    let (path, original) = written("rcheck-loop", &model, "2");
    let copy = format!("{path}.copy");
    let commands = format!("load {path}\nnext 99\nsave {copy}\ngoto 0\ntake getter = bob\n");
    let output = run_with(&["step", &model, "--json"], commands).output_of(0);
    let results = &serde_json::from_str::<Value>(&output).unwrap()["results"];
    let seen = |at: usize| json!([results[at]["loop_start"], results[at]["specs"][1]["status"]]);
    let begin = original["run"]["loop_start"].as_u64().unwrap();
    assert_eq!(
        [0, 1, 4].map(seen),
        [json!([begin, "open"]), json!([begin, "violated"]), json!([null, "open"])]
    );
    assert_eq!(results[4]["state"]["bob"]["inside"], "true");
    let saved: Value = serde_json::from_str(&fs::read_to_string(&copy).unwrap()).unwrap();
    assert_eq!(saved["run"], original["run"]);
    run(&["replay", &model, &copy, "--check", "2", "--json"]).output_of(0);
    run_with(&["replay", &model, "-"], output).output_of(0);
}

#[test]
fn every_violation_replays() {
    let mut count = 0;
    for (folder, option) in [
        ("examples/rcheck", "--fair"),
        ("tests/cases/rcheck/models", "--quiet"),
        ("tests/cases/rcheck/upstream", "--as-rcheck"),
    ] {
        let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path().display().to_string());
        for model in paths.filter(|path| path.ends_with(".rcp")) {
            let output = run(&["verify", &model, "--json", "--error", "deadlock", option]).output;
            let document: Value = serde_json::from_str(&output).unwrap();
            for result in
                document["results"].as_array().unwrap().iter().filter(|one| one["verdict"] == "violated")
            {
                let check = result["check"].as_str().unwrap();
                let replayed = run_with(&["replay", &model, "-", "-q", "--check", check], &output);
                assert_eq!(replayed.code, 0, "{model} {option} {check}: {replayed:?}");
                count += 1;
            }
        }
    }
    assert!(count > 50, "{count}");
}

#[test]
fn forged_runs_are_refused() {
    let forgeries = [
        ("lock", "2", "/run/initial/ann/inside", json!("true")),
        ("lock", "2", "/run/initial/ann/automaton-state", json!("1")),
        ("lock", "2", "/run/steps/0/reply/KIND", json!("release")),
        ("lock", "2", "/run/steps/0/receivers", json!([])),
        ("lock", "2", "/run/steps/1/changes", json!({})),
        ("lock", "2", "/run/steps/1/sender/command", json!(u64::MAX)),
        ("lock", "2", "/run/steps", json!([])),
        ("lock", "2", "/run/loop_start", json!(1)),
        ("lock", "2", "/run/end", json!("stuck")),
        ("lock", "2", "/schedule", json!("fair-strong")),
        ("lock", "2", "/check", json!("deadlock")),
        ("lock", "2", "/check", json!("fault")),
        ("lock", "2", "/check", json!("SPEC 1")),
        ("newsletter", "3", "/schedule", json!("fair")),
        ("barrier", "4", "/run/end", json!("stuck")),
        ("barrier", "4", "/run/steps", json!([])),
        ("barrier", "4", "/run/steps/0/sender", json!({"agent": "starter", "label": "go", "command": 0})),
        ("overflow", "fault", "/fault/agent", json!("east")),
    ];
    let mut refusals = String::new();
    for (name, check, place, value) in forgeries {
        let model = example(name);
        let (path, mut document) = written("rcheck-forged", &model, check);
        *document.pointer_mut(place).unwrap() = value;
        fs::write(&path, document.to_string()).unwrap();
        refusals += &format!("{name} {place}: {}", run(&["replay", &model, &path, "-q"]).output_of(1));
        for command in ["step", "draw"] {
            assert!(run(&[command, &model, "--trace", &path]).errors_of(2).contains("the run fails at"));
        }
    }
    let (path, _) = written("rcheck-forged", &example("lock"), "2");
    refusals += &run(&["replay", &example("lock"), &path, "-q", "--check", "1"]).output_of(1);
    assert_snapshot!("forged", refusals);
}

#[test]
fn the_pictures_of_the_guide_are_what_is_drawn() {
    let is_drawn = |name: &str, call: &[&str]| {
        let path = format!("docs/pictures/{name}.svg");
        assert!(
            run(call).output_of(0) == fs::read_to_string(&path).unwrap(),
            "{path} is drawn in another way now"
        );
    };
    is_drawn("handover", &["draw", &example("handover")]);
    for (name, model) in
        [("alarm", example("alarm")), ("lock", example("lock")), ("allocation", ALLOCATION.to_owned())]
    {
        is_drawn(name, &["draw", &model, "--trace", &written("rcheck-pictures", &model, "2").0]);
    }
    assert!(run(&["draw", ALLOCATION, "--as", "dot"]).output_of(0).contains("sReserve!"));
}

#[test]
fn a_new_model_is_proved_and_never_overwritten() {
    let path = folder("rcheck-new").join("team.rcp").display().to_string();
    run(&["new", &path]).output_of(0);
    run(&["verify", &path, "--trace", &path]).errors_of(2);
    assert!(run_with(&["step", &path], format!("save {path}")).output_of(2).contains("not saved"));
    assert_eq!(run(&["fmt", &path]).output_of(0), fs::read_to_string(&path).unwrap());
    assert!(!run(&["verify", &path, "--error", "deadlock"]).output_of(0).contains("remark"));
    assert!(run(&["verify", &path, "--list"]).output_of(0).ends_with("  SPEC 3  G bob-link = nowhere\n"));
}

#[test]
fn a_system_that_can_not_begin_is_an_error() {
    let text = "agent A local: x : bool init: x repeat: {true} *! (true)()[]\nsystem = A(one, !x)";
    let path = file(&folder("rcheck-no-start"), "none.rcp", text);
    for command in ["verify", "explore", "step"] {
        assert!(run(&[command, &path]).errors_of(2).contains("error[E1021]"), "{command}");
    }
}

#[test]
fn formulas_are_read_as_the_article_prints_them() {
    let model = fs::read_to_string(ALLOCATION).unwrap();
    let verify = |spec: &str| {
        let path = file(&folder("rcheck-article"), "article.rcp", format!("{model}SPEC {spec}"));
        run(&["verify", &path, "--check", "6"])
    };
    verify(r"\/ k : Client . F <sender=k & MSG=complete>True & G !False").output_of(0);
    assert!(verify("G [ch = *] true").errors_of(2).contains("`channel`"));
    assert!(verify("G Client-cLink = c").errors_of(2).contains("it is a kind of agents"));
}
