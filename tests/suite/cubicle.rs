//! Cubicle's examples through the command line, compared with their independent results in `expected.json`.

use itertools::Itertools;
use paramcheck_test_support::{corpus, scale};
use serde_json::Value;

use super::cli::{file, folder, run};

const FOLDER: &str = "tests/cases/rewriting/cubicle";

/// Returns the path of each example with its expected verdict.
fn examples() -> Vec<(String, String)> {
    let expected: Value =
        serde_json::from_str(&corpus::read(&format!("{FOLDER}/expected.json")).text).unwrap();
    let example =
        |name: String| (format!("{FOLDER}/{name}"), expected[&name]["verdict"].as_str().unwrap().to_owned());
    let all = corpus::models(FOLDER).into_iter().map(example).collect_vec();
    assert_eq!(all.len(), 44);
    all
}

/// Returns the elements of the list `key` in the JSON output of a call.
fn listed(arguments: &[&str], key: &str) -> Vec<Value> {
    let run = run(&[arguments, &["--json"]].concat());
    let document: Value = serde_json::from_str(&run.output).unwrap();
    let list = document[key].as_array().filter(|list| !list.is_empty());
    list.unwrap_or_else(|| panic!("{arguments:?}: {}{}", run.output, run.errors)).clone()
}

/// Returns the verdicts on the `unsafe` declarations.
fn verdicts(arguments: &[&str]) -> Vec<String> {
    let results = listed(arguments, "results").into_iter();
    let own = results.filter(|result| !result["property"].as_str().unwrap().starts_with("invariant"));
    own.map(|result| result["verdict"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn printed_models_have_the_same_state_spaces() {
    let folder = folder("cubicle-printed");
    let mut complete = 0;
    for (path, _) in examples() {
        let printed = run(&["emit", &path, "--as", "rws"]);
        assert_eq!(printed.code, 0, "{}", printed.errors);
        let copy = file(&folder, "printed.rws", printed.output);
        let counts = |path: &str| {
            let spaces = listed(&["explore", path, "--size", "1..2", "--max-states", "2000"], "state_spaces");
            let counts = |space: &Value| {
                ["incomplete", "states", "transitions", "deadlocks"].map(|key| space[key].clone())
            };
            spaces.iter().map(counts).collect_vec()
        };
        let original = counts(&path);
        assert_eq!(counts(&copy), original, "{path}");
        complete += original.iter().filter(|[incomplete, ..]| incomplete.is_null()).count();
    }
    assert!(complete >= 60, "{complete}");
}

#[test]
fn safe_examples_have_no_counterexample() {
    let limit = scale::count(2_000, 200_000).to_string();
    let mut proved = 0;
    for (path, _) in examples().into_iter().filter(|(_, verdict)| verdict == "proved") {
        let verdicts = verdicts(&[&path, "--size", "1..3", "--max-states", &limit]);
        assert!(verdicts.iter().all(|verdict| verdict != "violated"), "{path}");
        proved += usize::from(verdicts.iter().all(|verdict| verdict == "proved"));
    }
    assert!(proved >= 12, "{proved}");
}

#[test]
fn unsafe_examples_have_a_counterexample() {
    // Two files have too many initial states for a test. A counterexample from some of them is one of the file too.
    let same_data = "GUniMsg_Data[c] GShWbMsg_Data GWbMsg_Data Clusters_L1s_Data[c,i] Clusters_L2_Data[c] \
        Clusters_outRpy_Data[c] Clusters_inRpy_Data[c] Clusters_WbReq_Data[c]";
    let same_process = "GUniMsg_Cluster[c] GInvMsg_Cluster[c] GShWbMsg_Cluster GWbMsg_Cluster \
        Clusters_outReq_Cluster[c] Clusters_inRpy_Dest[c]";
    let equal = |all: &str, other: &str| all.split(' ').map(|one| format!("{one} = {other} && ")).join("");
    let uniform = equal(same_data, "SysData") + &equal(same_process, "GDir_Owner");
    let cases = [
        ("crash3_mcmt_rounds.cub", "unsafe1", "4", "DecisionValue[x] = False && "),
        ("flash_buggy.cub", "unsafe1", "1", ""),
        ("futurebus.cub", "unsafe1", "2", ""),
        ("hierarchical_snoop_cygc.cub", "unsafe7", "2", &uniform),
    ];
    let expected = examples().into_iter().filter(|(_, verdict)| verdict == "violated").map(|(path, _)| path);
    assert_eq!(expected.collect_vec(), cases.map(|(name, ..)| format!("{FOLDER}/{name}")));
    let folder = folder("cubicle-unsafe");
    for (name, property, size, restriction) in cases {
        let mut text = corpus::read(&format!("{FOLDER}/{name}")).text;
        let init = text.find("\ninit").unwrap();
        text.insert_str(init + text[init..].find('{').unwrap() + 1, restriction);
        let path = file(&folder, name, text);
        assert_eq!(verdicts(&[&path, "--property", property, "--size", size]), ["violated"], "{name}");
    }
}

/// The files that take seconds, which only the nightly run checks.
const SLOW: [&str; 5] = ["chandra_toueg", "hierarchical_snoop", "hirr", "flash.cub", "flash_abstr"];

#[test]
fn the_examples_are_decided_for_all_sizes_without_options() {
    let is_checked = |path: &str| scale::is_long() || !SLOW.iter().any(|name| path.contains(name));
    for (path, expected) in
        examples().into_iter().filter(|(path, verdict)| verdict != "open" && is_checked(path))
    {
        let verdicts = verdicts(&[&path]);
        let is_safe = verdicts.iter().all(|verdict| verdict == "proved");
        assert!(
            if expected == "proved" { is_safe } else { verdicts.contains(&expected) },
            "{path}: {verdicts:?}"
        );
    }
}

#[test]
fn only_the_properties_of_the_file_are_checked() {
    let results = listed(&[&format!("{FOLDER}/germanish_data.cub"), "--size", "2"], "results");
    assert_eq!(
        results.iter().map(|result| &result["property"]).collect_vec(),
        ["unsafe1", "unsafe2", "unsafe3"]
    );
}

/// No step of `burns.cub` is ever enabled. Its component type has no states, and the model has no `final`.
#[test]
fn a_file_without_steps_has_a_deadlock_and_one_warning() {
    let path = format!("{FOLDER}/burns.cub");
    assert_eq!(verdicts(&[&path, "--error", "deadlock", "--size", "2"]), ["violated"]);
    assert_eq!(run(&[&path, "--max-states", "1000"]).errors.matches("warning[").count(), 1);
}

#[test]
fn warnings_point_into_the_file() {
    let errors = run(&[&format!("{FOLDER}/futurebus.cub"), "--list"]).errors;
    assert!(errors.starts_with("warning[W1101]") && errors.contains("futurebus.cub:55:5"), "{errors}");
    // `Home` and `Sort` are never assigned.
    run(&[&format!("{FOLDER}/flash.cub"), "--list"]).output_of(0);
}

/// Each file is unsafe with one process, unless `exists_other` skips a name that is not a parameter.
#[test]
fn only_parameters_are_excluded_from_the_other_processes() {
    let folder = folder("cubicle-other");
    for text in [
        "init { forall x. X = False || exists_other j. j = x }",
        "init { X = False } transition t () { let p = P in X := case | exists_other j. j = p : True | _ : X }",
        "predicate is (p) { exists_other j. j = p }
         init { X = False } transition t () requires { exists k. is(k) } { X := True }",
    ] {
        let path =
            file(&folder, "other.cub", format!("var X : bool var P : proc {text} unsafe {{ X = True }}"));
        assert_eq!(verdicts(&[&path, "--size", "1"]), ["violated"], "{text}");
    }
}
