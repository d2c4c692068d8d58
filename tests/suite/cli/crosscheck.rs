//! `crosscheck` with several engines: their columns, their limits and their disagreements.

use itertools::Itertools;
use paramcheck_test_support::corpus;
use serde_json::Value;

use super::backends::{fake, run_with_all, run_with_tools};
use super::json::document_of;
use super::{Run, command, finish, run, run_with};

const RING: &str = "examples/ring.rs";
const PHILOSOPHERS: &str = "examples/philosophers/alt-philo-sym.rws";

fn comparisons(run: &Run) -> Vec<Value> {
    assert_eq!(run.code, 0, "{run:?}");
    let all = document_of("crosscheck", run, 0)["crosschecks"][0]["comparisons"].as_array().unwrap().clone();
    assert!(!all.is_empty());
    all
}

fn engines(columns: &Value) -> String {
    columns.as_array().unwrap().iter().map(|column| column["engine"].as_str().unwrap()).join(",")
}

fn run_without_tools(arguments: &[&str]) -> Run {
    let mut command = command(arguments);
    command.env_remove("PARAMCHECK_TOOLS").env("PATH", "");
    finish(command)
}

#[test]
fn the_emulation_agrees_by_default() {
    for (model, size) in [(RING, "5"), (PHILOSOPHERS, "6"), ("examples/variables/network.rws", "2")] {
        for row in comparisons(&run_without_tools(&["crosscheck", model, "--max-size", size, "--json"])) {
            assert_eq!([engines(&row["provers"]), engines(&row["emulations"])], ["direct", "emulation"]);
            assert_eq!(row["agrees"], true, "{row}");
            assert_eq!(row["emulations"][0]["by_size"], row["by_size"], "{row}");
        }
    }
}

#[test]
fn each_selected_engine_has_a_column() {
    for model in [&[RING][..], &["examples/rcheck/lock.rcp", "User=any"]] {
        for (list, columns) in [("ic3,direct,bdd", "bdd,ic3"), ("explicit", "")] {
            let options = ["-p", "deadlock", "--max-size", "2", "--json", "--engine", list];
            let row = &comparisons(&run(&[&["crosscheck"], model, &options].concat()))[0];
            assert_eq!(engines(&row["emulations"]), columns);
            assert!(
                row["emulations"].as_array().unwrap().iter().all(|own| own["by_size"] == row["by_size"]),
                "{row}"
            );
        }
    }
}

#[test]
fn a_missing_program_is_an_error_unless_all_are_selected() {
    let with = |list| ["crosscheck", RING, "-p", "deadlock", "--max-size", "2", "--engine", list];
    assert!(run_without_tools(&with("direct,spin")).errors_of(2).contains("Debian package spin"));
    assert!(run(&with("spinn")).errors_of(2).contains("direct, induction, mona, z3, explicit, bdd"));

    let all = comparisons(&run_without_tools(&[&with("all")[..], &["--json"]].concat()));
    assert_eq!(engines(&all[0]["emulations"]), "bdd,ic3,random,compositional");
}

#[test]
fn a_wrong_verifier_disagrees_and_a_failing_one_leaves_a_gap() {
    let with = |script| {
        let arguments =
            ["crosscheck", PHILOSOPHERS, "-p", "deadlock", "--max-size", "6", "--engine", "nusmv"];
        run_with_tools(fake("NuSMV", script).path(), &arguments)
    };
    let wrong = with("echo '-- invariant !(bad)  is true'");
    assert!(wrong.code == 101 && wrong.output.contains("DISAGREES   deadlock: in the instance"), "{wrong:?}");
    assert!(wrong.errors.contains("proved by nusmv but violated by exploration"), "{wrong:?}");

    let failing = with("exit 1").output_of(3);
    assert!(
        failing.contains("incomplete  deadlock, by nusmv:") && failing.contains("unknown\n"),
        "{failing}"
    );
}

#[test]
fn nothing_holds_in_an_instance_with_a_runtime_error() {
    let text = "var n: 0..1 = 0; component P { states a, b; init a; a -> b { n += 1; } } system many P;
        invariant few = #b <= 1;";
    let row =
        &comparisons(&run_with(&["crosscheck", "-", "-p", "few", "--max-size", "2", "--json"], text))[0];
    assert_eq!(row["agrees"], Value::Null);
    assert_eq!(row["by_size"], serde_json::json!(["proved", "unknown"]));
    assert_eq!(row["emulations"][0]["by_size"], row["by_size"]);
}

#[test]
fn properties_from_the_command_line_are_interpreted_too() {
    let mut arguments = vec!["crosscheck", RING, "--max-size", "2", "--json"];
    for property in [
        "error a = #busy == 0",
        "invariant b = #idle >= 1",
        "live c = idle ~> busy",
        "ltl d = G F #busy >= 1",
    ] {
        arguments.extend(["-p", property]);
    }
    let lowering = &document_of("crosscheck", &run(&arguments), 3)["crosschecks"][0]["lowering"];
    assert!(
        lowering["agrees"] == true && !lowering["text"].to_string().contains("not compared"),
        "{lowering}"
    );
}

#[test]
#[ignore = "runs MONA and Spin"]
fn slow_table_1_agrees_with_mona_and_spin() {
    let folder = "tests/cases/rewriting/table1";
    let models = corpus::models(folder);
    assert_eq!(models.len(), 13);
    for model in models {
        let path = format!("{folder}/{model}");
        // The smallest counterexample of this model is larger than the others.
        let size = if model == "tree-linked-leaves-generic.rws" { "8" } else { "6" };
        let arguments = ["crosscheck", &path, "--max-size", size, "--engine", "direct,mona,spin", "--json"];
        for row in comparisons(&run_with_all(&arguments)) {
            assert_eq!([engines(&row["provers"]), engines(&row["emulations"])], ["direct,mona", "spin"]);
            assert_eq!(row["agrees"], true, "{model}: {row}");
            assert_eq!(row["provers"][1]["verdict"], row["verdict"], "{model}: {row}");
            assert_eq!(row["emulations"][0]["by_size"], row["by_size"], "{model}: {row}");
        }
    }
}
