//! `--shard` and `merge`: the shards of a call together answer as the call does, and nothing else is merged.

mod dealing;

use std::fs;
use std::path::Path;

use pretty_assertions::assert_eq;
use serde_json::Value;

use super::schema::{SCHEMA, problems};
use super::{RING, Run, THIEF, file, folder, run};

fn call(line: &str) -> Run {
    run(&line.split(' ').collect::<Vec<_>>())
}

/// Runs a shard; the file with its result.
fn shard(folder: &Path, line: &str, index: usize, count: usize) -> String {
    let run = call(&format!("{line} --shard {index}/{count}"));
    assert!([0, 2].contains(&run.code) && run.errors.is_empty(), "{run:?}");
    let document: Value = serde_json::from_str(&run.output).unwrap();
    assert_eq!(problems(&SCHEMA, &SCHEMA["$defs"]["shard"], &document, ""), Vec::<String>::new());
    assert!(document.get("results").is_none(), "it must not look like an answer");
    file(folder, &format!("{}.json", fs::read_dir(folder).unwrap().count()), run.output)
}

fn merged(results: &[String]) -> Run {
    run(&[&["merge".to_owned(), "--json".to_owned()], results].concat())
}

/// The document without times and memory, and the exit code.
fn answer(run: &Run) -> (Value, i32) {
    fn strip(value: &mut Value) {
        if let Value::Object(entries) = value {
            entries.retain(|key, _| key != "time_ms" && key != "bytes_per_state");
            entries.values_mut().for_each(strip);
        }
        value.as_array_mut().into_iter().flatten().for_each(strip);
    }
    let mut document = serde_json::from_str(&run.output).expect(&run.errors);
    strip(&mut document);
    (document, run.code)
}

/// The files with the results of all shards, the last first.
fn shards(folder: &Path, line: &str, count: usize) -> Vec<String> {
    (1..=count).rev().map(|index| shard(folder, line, index, count)).collect()
}

fn assert_same(folder: &Path, line: &str, code: i32) {
    let whole = answer(&call(&format!("{line} --json")));
    assert_eq!(whole.1, code, "{line}");
    // No model here has 11 sizes.
    for count in [1, 2, 3, 11] {
        assert_eq!(answer(&merged(&shards(folder, line, count))), whole, "{line}, in {count}");
    }
}

#[test]
fn shards_explore_as_one_call() {
    let folder = folder("shards-explore");
    for (line, code) in [
        ("examples/ring.rs --size 4", 0),
        ("examples/ring.rs --max-size 8 --max-states 4", 3),
        ("examples/ring.rs --max-size 8 --max-states 4 --error few=#idle==2", 1),
        ("examples/ring.rs --max-size 8 --max-states 4 --error many=#idle==6", 3),
        ("examples/ring.rs --max-size 4 --error none", 2),
        ("examples/trees/broadcast-hasty.rs --max-size 6 --limit 2", 1),
        ("examples/philosophers/bowl-between.rs --max-size 8 --reduction all", 1),
        ("examples/classic/readers-writers.rs --max-size 4 --fairness none", 1),
    ] {
        assert_same(&folder, &format!("explore {line}"), code);
    }
}

#[test]
fn shards_crosscheck_as_one_call() {
    let folder = folder("shards-crosscheck");
    for (line, code) in [
        ("examples/rings/traffic-lights.rs examples/rings/token-timeout.rs", 0),
        ("examples/ring.rs --max-states 1 --error deadlock", 3),
        ("examples/ring.rs --error now=#idle==2 --error later=#idle==7 --live served=idle~>busy", 0),
        ("examples/structure/tasks.rs examples/philosophers/alt-philo-sym.rs", 0),
        ("missing.rs examples/ring.rs --error deadlock", 2),
        (&format!("{THIEF} --error deadlock --deny warnings"), 2),
    ] {
        assert_same(&folder, &format!("crosscheck --max-size 4 {line}"), code);
    }
}

/// The first size is within the limit, the second only by itself, the third not at all.
#[test]
fn each_size_of_a_crosscheck_has_the_limit_of_states() {
    let folder = folder("shards-states");
    let line = "crosscheck examples/ring.rs --max-size 6 --max-states 3";
    let extent = |(document, code): (Value, i32)| (document["files"][0]["explored_up_to"].clone(), code);
    assert_eq!(extent(answer(&call(&format!("{line} --json")))), (2.into(), 3));
    let [one, several] = [1, 4].map(|count| answer(&merged(&shards(&folder, line, count))));
    assert_eq!(one, several);
    assert_eq!(extent(one), (3.into(), 3));
}

#[test]
fn sizes_without_instances_are_no_share() {
    for index in [1, 2] {
        let line = format!("explore examples/philosophers/bowl-between.rs --max-size 7 --shard {index}/2");
        assert!(call(&line).output_of(0).contains("\"term\""), "{index}");
    }
}

#[test]
fn a_limit_in_one_shard_leaves_the_answer_open() {
    let folder = folder("shards-limit");
    for late in [1, 2] {
        let with_limit = |command: &str| {
            answer(&merged(&[1, 2].map(|index| {
                let limit = if index == late { " --time-limit 0.000000001" } else { "" };
                shard(&folder, &format!("{command} examples/ring.rs --max-size 6{limit}"), index, 2)
            })))
        };
        let answers = ["explore", "crosscheck"].map(with_limit);
        for (document, code) in &answers {
            assert_eq!((document["files"][0]["end"].as_str(), *code), (Some("time-limit"), 3));
        }
        let results = answers[0].0["results"].as_array().unwrap();
        assert!(!results.is_empty() && results.iter().all(|result| result["verdict"] == "not-decided"));
    }
}

#[test]
fn only_all_shards_of_one_call_are_merged() {
    let folder = folder("shards-refused");
    let line = "explore examples/ring.rs --max-size 4";
    let [one, two] = [1, 2].map(|index| shard(&folder, line, index, 2));
    let text = fs::read_to_string(two).unwrap();
    let changed = |name, from, to| file(&folder, name, text.replace(from, to));
    let of = |line: &str| shard(&folder, line, 2, 2);
    let refused = |results: &[String], reason: &str| {
        let errors = merged(results).errors_of(2);
        assert!(errors.contains(reason) && errors.contains("help"), "{reason}: {errors}");
    };
    for (other, reason) in [
        (one.clone(), "overlap: both are shard 1/2"),
        (shard(&folder, line, 2, 3), "the number of shards (2 and 3)"),
        (of("crosscheck examples/ring.rs --max-size 4"), "the command"),
        (of("explore examples/trees/gossip.rs --max-size 4"), "the names or the order of the models"),
        (of("explore examples/ring.rs --max-size 5"), "differ in --max-size"),
        (changed("old", env!("CARGO_PKG_VERSION"), "0.0.0"), "written by version 0.0.0"),
        (changed("edited", "not-reached", "reached"), "checksum"),
        (changed("zero", "2/2", "0/0"), "I from 1 to N"),
        (file(&folder, "half", &text[..text.len() / 2]), "ends too early"),
        (file(&folder, "empty", ""), "ends too early"),
        (file(&folder, "whole", call(&format!("{line} --json")).output), "is no result of a shard"),
    ] {
        refused(&[one.clone(), other], reason);
    }
    for option in
        ["error deadlock", "fairness none", "reduction all", "limit 1", "max-states 9", "deny warnings"]
    {
        let name = option.split(' ').next().unwrap();
        refused(&[one.clone(), of(&format!("{line} --{option}"))], &format!("differ in --{name}"));
    }
    refused(&[shard(&folder, line, 2, 5)], "of 5 shards, the results lack 1,3-5");
    let edited = [("1/2", RING.to_owned()), ("2/2", RING.replace(">= 2", ">= 3"))].map(|(shard, model)| {
        let run = run(&["explore", &file(&folder, "ring.rs", model), "--max-size", "3", "--shard", shard]);
        file(&folder, &shard[..1], run.output_of(0))
    });
    refused(&edited, "differ in the text of");
    let model = folder.join("ring.rs");
    fs::remove_file(&model).unwrap();
    let unread = of(&format!("explore {} --max-size 3", model.display()));
    refused(&[edited[0].clone(), unread], "could be read");
}

#[test]
fn wrong_calls_are_refused() {
    for shard in [
        "0/2",
        "3/2",
        "1/0",
        "1",
        "a/b",
        "1/100001",
        "1/2 --instance 1",
        "1/2 --watch",
        "1/2 --workers 2",
        "1/2 --hosts h --process 0",
        "1/2 --checkpoint c",
    ] {
        assert!(
            call(&format!("explore examples/ring.rs --size 3 --shard {shard}"))
                .errors_of(2)
                .contains("--shard")
        );
    }
    assert!(call("explore any.labs --shard 1/2").errors_of(2).contains("agents have one size"));
}

#[test]
fn summaries() {
    let folder = folder("shards-summary");
    let summary =
        |line: &str| run(&["merge", &shard(&folder, line, 1, 2), &shard(&folder, line, 2, 2)]).output;
    insta::assert_snapshot!(
        summary("explore examples/ring.rs --max-size 8 --max-states 4 --error deadlock --error few=#idle>=2")
            + &summary("crosscheck examples/ring.rs --max-size 4")
    );
}

#[cfg(unix)]
mod scripts {
    use std::process::Command;

    use super::super::finish;
    use super::{answer, call, folder, merged};

    /// The error has what a shell would take apart.
    const LINE: &str = "explore examples/ring.rs --max-size 6 --error few=(#idle>=2)";

    fn script(name: &str) -> Command {
        let root = env!("CARGO_MANIFEST_DIR");
        let mut command = Command::new(format!("{root}/docs/sweeps/{name}"));
        command.current_dir(root).env("PARAMCHECK", env!("CARGO_BIN_EXE_paramcheck"));
        command
    }

    #[test]
    fn the_tasks_of_a_slurm_array() {
        let folder = folder("shards-slurm").join("new results");
        let results = ["1", "2", "3"].map(|task| {
            let mut script = script("slurm.sh");
            script.env("SLURM_ARRAY_TASK_ID", task).arg("3").arg(&folder).args(LINE.split(' '));
            finish(script).output_of(0);
            format!("{}/{task}.json", folder.display())
        });
        assert_eq!(answer(&merged(&results)), answer(&call(&format!("{LINE} --json"))));
    }

    #[test]
    #[cfg_attr(not(long_tests), ignore = "runs GNU parallel: PARAMCHECK_LONG=1")]
    fn gnu_parallel() {
        let home = folder("shards-parallel");
        let mut script = script("parallel.sh");
        script.env("HOME", &home).arg("3").arg(home.join("new results")).args(LINE.split(' '));
        assert_eq!(answer(&finish(script)), answer(&call(&format!("{LINE} --json"))));
    }
}
