//! Cubicle files through the command line. The group `corpus::` checks their results for all sizes.

use itertools::Itertools;
use paramcheck_interface::Verdict;
use paramcheck_test_support::{corpus, scale, upstream};
use serde_json::Value;

use super::cli::{file, folder, run};

const FOLDER: &str = "tests/upstream/cubicle";

/// Returns the path of each of Cubicle's examples with its expected verdict.
fn examples() -> Vec<(String, Verdict)> {
    let mut all = Vec::new();
    for entry in corpus::entries(FOLDER) {
        all.push((entry.source.name.clone(), entry.case.results[0].outcome.verdict));
    }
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

/// Compares each model of a folder with its printed translation. Returns the number of complete state spaces.
fn compare_printed(models: &str) -> usize {
    let folder = folder(&models.replace('/', "-"));
    let mut complete = 0;
    for name in corpus::models(models) {
        let path = upstream::resolve(&format!("{models}/{name}"));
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
    complete
}

#[test]
fn printed_models_have_the_same_state_spaces() {
    let complete = compare_printed("tests/cases/rewriting/cubicle");
    assert!(complete >= 14, "{complete}");
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_models_keep_their_state_spaces_when_printed() {
    let complete = compare_printed(FOLDER);
    assert!(complete >= 60, "{complete}");
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_safe_examples_have_no_counterexample() {
    let limit = scale::count(2_000, 200_000).to_string();
    let mut proved = 0;
    for (path, _) in examples().into_iter().filter(|(_, verdict)| *verdict == Verdict::Proved) {
        let verdicts = verdicts(&[&upstream::resolve(&path), "--size", "1..3", "--max-states", &limit]);
        assert!(verdicts.iter().all(|verdict| verdict != "violated"), "{path}");
        proved += usize::from(verdicts.iter().all(|verdict| verdict == "proved"));
    }
    assert!(proved >= 12, "{proved}");
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_unsafe_examples_have_a_counterexample() {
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
    let expected =
        examples().into_iter().filter(|(_, verdict)| *verdict == Verdict::Violated).map(|(path, _)| path);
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

#[test]
fn a_later_property_cannot_observe_abstracted_integers() {
    let folder = folder("cubicle-later");
    let model =
        |init| file(&folder, "later.cub", format!("var X : int array A[proc] : int init (z) {{ {init} }}"));
    for (init, property, code) in [
        ("X >= 0", "error big = X > 1", "E1202"),
        ("X >= 1 && A[z] >= 1", "error apart = exists p in Proc: p.A - X > 1", "E1202"),
        ("X >= 0", "ltl small = G (X <= 1)", "E1202"),
        ("X = 0 && A[z] = 1", "error beyond = exists n in int: n < X", "E1202"),
        ("X < A[z]", "live ends = terminates", "unbounded numbers"),
    ] {
        let run = run(&[&model(init), "-p", property, "--size", "1"]);
        assert!(run.code == 2 && run.errors.contains(code), "{property}: {}", run.errors);
    }

    assert_eq!(verdicts(&[&model("X = 0 && A[z] = 3"), "--error", "big = X > 1"]), ["proved"]);
    assert_eq!(verdicts(&[&model("X >= 0 } unsafe () { X > 1")]), ["violated"]);
}

/// In the first two groups, `Far` can be true only if some value differs from every process.
#[test]
fn initial_states_with_a_value_that_is_no_process_are_kept_or_declined() {
    let folder = folder("cubicle-outsider");
    let model = |init| {
        let text = format!(
            "var Far : bool  var H : proc  var K : proc  array Next[proc] : proc  array F[proc] : bool
             predicate away (p) {{ H <> p }}  init (z) {{ {init} }}  unsafe () {{ Far = True }}"
        );
        file(&folder, "outsider.cub", text)
    };
    for init in [
        "not (H = z)",
        "Far = False || H <> z",
        "Far = False || away(z)",
        "Far = True => forall y. H <> y",
        "F[z] = Far && (H = z => F[z] = False)",
    ] {
        assert_eq!(verdicts(&[&model(init)]), ["violated"], "{init}");
    }

    for init in [
        "Next[z] = z && (Far = False || H <> Next[z])",
        "Next[z] = z && H <> Next[z]",
        "Next[z] = H && Next[z] <> z",
        "H <> z && K <> H && not (K = z)",
        "H <> K && forall y. y = z",
        "F[z] = False && F[H] = Far",
        "Far = False || H < z",
        "Far = False || forall y. Next[y] <> z",
    ] {
        let run = run(&[&model(init)]);
        assert!(run.code == 2 && run.errors.contains("E1202"), "{init}: {}", run.errors);
    }

    for init in ["Next[z] <> z && H <> K", "Next[z] = H && H = K"] {
        let printed = run(&["emit", &model(init), "--as", "rws"]);
        assert!(printed.output.contains("var H: Proc = any;"), "{init}: {}", printed.errors);
    }
}

/// In all cases but the last, a further value of type `proc` would enable `t`. There, `-p` could notice it.
#[test]
fn a_proof_states_its_restriction_on_values_that_are_no_process() {
    let folder = folder("cubicle-restriction");
    for (init, guard, count) in [
        ("X <> z && Y <> X", "forall_other j. j <> Y", "at most one"),
        ("X <> z", "Y <> X && away(Y)", "at most one"),
        ("Y <> X", "not (exists j. j = Y)", "no"),
        ("X = z", "Y <> X", "no"),
        ("X <> z && Y <> X", "Y = X", "at most one"),
    ] {
        let text = format!(
            "var X : proc  var Y : proc  var F : bool  predicate away (p) {{ forall j. j <> p }}
             init (z) {{ F = False && {init} }}  unsafe () {{ F = True }}
             transition t () requires {{ {guard} }} {{ F := True }}  transition stay () {{ F := F }}"
        );
        // With two processes, `X` cannot equal both.
        let sizes = if init == "X = z" { "1" } else { "1..2" };
        let result = listed(&[&file(&folder, "restricted.cub", text), "--size", sizes], "results").remove(0);
        assert_eq!(result["verdict"], "proved", "{init}");

        let expected = format!("{count} `proc` value outside the instance");
        assert_eq!(result["scope"]["symbolic"]["assumptions"][0], expected, "{init}");
    }
}
